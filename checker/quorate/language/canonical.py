"""A form of the parts of a spec in which only their meaning counts. It serves to compare them, and for digests."""

from dataclasses import fields, is_dataclass

from quorate.language import ir
from quorate.language.traverse import is_position_field, walk_parts
from quorate.source import Source, Span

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
        part = todo.pop()
        if isinstance(part, tuple | list):
            found.append((len(part),))
            todo += part
        elif isinstance(part, ir.Binder | ir.Local):
            found.append((type(part).__name__, numbers.get(part.uid, f"free {part.uid}")))
            todo += [part.type, getattr(part, "domain", None)]
        elif not is_dataclass(part):
            found.append(part)
        elif not isinstance(part, Span | Source):
            used = [f.name for f in fields(part) if not is_position_field(f) and getattr(part, f.name) != f.default]
            found.append((type(part).__name__, *used))
            todo += [getattr(part, name) for name in used]
    return tuple(found)
