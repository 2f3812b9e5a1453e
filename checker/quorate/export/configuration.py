"""The configuration of an instance for TLC: the values of the constants, and the properties to check."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.export.names import Names
from quorate.export.unsupported import unsupported
from quorate.interpret.display import element
from quorate.interpret.domains import Domains, Value
from quorate.interpret.instance import Instance
from quorate.language import ir
from quorate.language import types as ty
from quorate.source import Span


def configuration_text(instance: Instance, names: Names, constants: frozenset[str]) -> str:
    """The configuration of an instance. `constants` are those that the module declares besides its types."""
    spec, decl = instance.spec, instance.decl
    checked = [p for p in spec.properties if p.kind in ("invariant", "lemma")]
    unreachable = {e.name for e in decl.expected if isinstance(e, ir.ExpectUnreachable)}
    invariants = ["TypeOK", *(names["property", p.name] for p in checked)]
    invariants += [names["never", p.name] for p in spec.properties if p.kind == "reachable" and p.name in unreachable]
    reachable = [names["never", p.name] for p in spec.properties if p.kind == "reachable" and p.name not in unreachable]
    temporal = [names["property", p.name] for p in spec.claims if p.kind in ("step", "liveness")]
    lines = ["SPECIFICATION Spec", "CONSTANTS", *(f"    {line}" for line in _values(instance, names, constants))]
    lines += ["INVARIANTS", *(f"    {name}" for name in invariants)]
    lines += ["PROPERTIES", *(f"    {name}" for name in temporal)] if temporal else []
    lines += ["\\* TLC shows how to reach a situation if you add one of these to the invariants:"] if reachable else []
    lines += [f"\\*  {name}" for name in reachable]
    return "\n".join([*lines, f"CHECK_DEADLOCK {'TRUE' if checks_deadlock(decl) else 'FALSE'}", ""])


def checks_deadlock(decl: ir.InstanceDecl) -> bool:
    """Whether a deadlock is an error in the instance."""
    return not decl.allow_deadlock and (decl.only is None or "Deadlock" in decl.only)


def _values(instance: Instance, names: Names, constants: frozenset[str]) -> Iterator[str]:
    spec, world = instance.spec, instance.worlds[0]
    domains = world.domains
    for sort in spec.sorts:
        elements = (element(spec, ty.Sort(sort.name), i) for i in range(domains.sizes[sort.name]))
        yield f"{names['type', sort.name]} = {{{', '.join(elements)}}}"
    for order in spec.orders:
        yield f"{names['last', order.name]} = {domains.sizes[order.name] - 1}"
    for quorum in spec.quorums:
        members = (_set(domains, quorum.of, member, quorum.span) for member in domains.families[quorum.name])
        yield f"{names['type', quorum.name]} = {{{', '.join(members)}}}"
    for constant in spec.constants:
        if constant.name not in instance.open:
            value = _value(domains, constant.type, world.constants[constant.name], constant.span)
            yield f"{names['value', constant.name]} = {value}"
    for name, most in instance.decl.limits:
        if names.given.get(("limit", name)) in constants:  # a spec can have nothing that the limit counts
            yield f"{names['limit', name]} = {most}"
    yield from (f"{name} = {name}" for name in ("None", "Unreached") if name in constants)


def _value(domains: Domains, type_: ty.Type, value: Value, span: Span) -> str:
    """A value as configurations can contain it. They have no functions, records, sequences or negative numbers."""
    match type_:
        case ty.Bool():
            return "TRUE" if value else "FALSE"
        case ty.Int() | ty.Range() | ty.Order() if value >= 0:
            return str(value)
        case ty.Sort():
            return element(domains.spec, type_, value)
        case ty.Enum(name):
            return f'"{domains.enumerators(name)[value]}"'
        case ty.Option(item) if value is not None:
            return _value(domains, item, value, span)
        case ty.Option(item) if not isinstance(item, ty.Order):
            return "None"
        case ty.Set(item):
            return _set(domains, item, value, span)
        case _:
            raise unsupported(f"a constant of type `{ty.show(type_)}` with this value", span)


def _set(domains: Domains, item: ty.Type, values: frozenset[Value], span: Span) -> str:
    return f"{{{', '.join(_value(domains, item, value, span) for value in sorted(values, key=domains.key(item)))}}}"
