"""The sizes of a spec: those of its sorts and orders, and numbers that take their place, as `N` in `Map[1..N, T]`."""

from collections.abc import Mapping
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import walk_with_callees


def size_constants(spec: ir.Spec) -> frozenset[str]:
    """The numbers on which the last key of a stored map depends."""
    keys = (part.key for v in spec.variables for part in ty.types_in(v.type, spec) if isinstance(part, ty.Map))
    ends = [key.high for key in keys if isinstance(key, ty.Range)]
    read = {part.name for part in walk_with_callees(spec, ends) if isinstance(part, ir.Read)}
    numbers = (c for c in spec.constants if c.type == ty.Int() and c.origin is not ir.Origin.BOUND)
    return frozenset(c.name for c in numbers if c.name in read)


def all_sizes(spec: ir.Spec, decl: ir.InstanceDecl) -> dict[str, int]:
    names = size_constants(spec)
    return dict(decl.sizes) | {name: x.value for name, x in decl.constants if name in names and isinstance(x, ir.Const)}


def with_sizes(decl: ir.InstanceDecl, sizes: Mapping[str, int]) -> ir.InstanceDecl:
    """The instance with other values for some of `all_sizes`."""
    constants = tuple(
        (name, replace(x, value=sizes.get(name, x.value)) if isinstance(x, ir.Const) else x)
        for name, x in decl.constants
    )
    return replace(decl, sizes=tuple((name, sizes.get(name, size)) for name, size in decl.sizes), constants=constants)
