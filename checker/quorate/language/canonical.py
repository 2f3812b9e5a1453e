"""A form of the parts of a spec in which only their meaning counts. It serves to compare them, and for digests."""

from dataclasses import MISSING, fields, is_dataclass, replace
from functools import cache
from typing import Any

from quorate.language import ir
from quorate.language.traverse import is_position_field, walk_parts, walk_with_callees
from quorate.source import Source, Span
from quorate.support.digests import digest

VERSION = 1
"""Increase it if the form of an unchanged spec changes, for example with the name of a class or a field. A new field
with a default changes nothing."""


def canonical_form(root: object) -> tuple[object, ...]:
    """The content of a part as a flat tuple of plain values, without positions and fields that have their default.

    The names that the part binds are numbered in order.
    """
    bound = dict.fromkeys(part.uid for part in walk_parts(root) if isinstance(part, ir.Binder))
    numbers = {uid: number for number, uid in enumerate(bound)}
    found: list[object] = []
    todo = [root]
    while todo:
        kind: Any = type(part := todo.pop())
        if isinstance(part, tuple | list):
            found.append((len(part),))
            todo += part
        elif isinstance(part, ir.Binder | ir.Local):
            found.append((type(part).__name__, numbers.get(part.uid, f"free {part.uid}")))
            todo += [part.type, getattr(part, "domain", None)]
        elif (defaults := _content_defaults(kind)) is None:
            found.append(part)
        elif not isinstance(part, Span | Source):
            used = [name for name, default in defaults if default is MISSING or getattr(part, name) != default]
            found.append((type(part).__name__, *used))
            todo += [getattr(part, name) for name in used]
    return tuple(found)


@cache
def _content_defaults(kind: Any) -> tuple[tuple[str, object], ...] | None:
    """The fields of a class that are not positions, each with its default. None for the class of a plain value."""
    return tuple((f.name, f.default) for f in fields(kind) if not is_position_field(f)) if is_dataclass(kind) else None


def digest_with_callees(spec: ir.Spec, root: object) -> str:
    """A digest of a part of the spec and of the definitions that it uses. The names that they bind count too."""
    parts = [*walk_with_callees(spec, root)]
    called = {part.name for part in parts if isinstance(part, ir.Call)}
    form = canonical_form((root, [each for each in spec.definitions if each.name in called]))
    return digest(repr(form), *(part.name for part in parts if isinstance(part, ir.Binder)))


def protocol_digest(spec: ir.Spec) -> str:
    """A digest of a spec that stays the same if only its claims, their definitions or their proofs change."""
    assumptions = tuple(p for p in spec.properties if p.kind == "assume")
    protocol = replace(
        spec, definitions=(), properties=assumptions, liveness=(), proofs=(), step_proofs=(), rankings=()
    )
    return digest_with_callees(spec, protocol)
