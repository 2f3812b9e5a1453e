"""An inconsistent part of a history in words."""

from __future__ import annotations

from dataclasses import replace
from operator import attrgetter

from quorate.history.objects.base import Object
from quorate.history.operations import Inconsistency, Operation
from quorate.history.values import content, literal
from quorate.verdict import Answered, Consistency

_MOST = 1000
"""The most operations in an answer."""


def described(fault: Inconsistency, of: Object, about: Consistency) -> Consistency:
    """The answer for a fault."""
    last = fault.operations[-1]
    notes = list(about.notes)
    if fault.cut:
        notes.append("the search for a small part was stopped, so some of these operations may be irrelevant")
    if len(fault.operations) > _MOST:
        notes.append(f"the inconsistent part has {len(fault.operations):,} operations, of which these are the last")
    operations = sorted(fault.operations[-_MOST:], key=attrgetter("begin"))
    numbers = {name: i for i, name in enumerate(dict.fromkeys(o.process for o in operations))}

    def answered(o: Operation) -> Answered:
        text = " ".join(filter(None, (o.f, _key(o), of.text(o))))
        number, name = (o.process, None) if isinstance(o.process, int) else (numbers[o.process], o.process)
        return Answered(number, text, o.begin, o.end, at_fault=o is last, name=name)

    message = fault.message if last.key is None else f"{fault.message} {fault.preposition} key {_key(last)}"
    part = tuple(map(answered, operations))
    return replace(
        about, answer="inconsistent", part=part, key=_key(last), message=message, notes=tuple(notes), cut=fault.cut
    )


def _key(operation: Operation) -> str | None:
    key = content(operation.key)
    return key if key is None or isinstance(key, str) else literal(key)
