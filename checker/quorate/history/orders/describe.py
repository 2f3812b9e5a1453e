"""An inconsistent part of a history in words."""

from dataclasses import replace
from operator import attrgetter

from quorate.history.objects.base import ObjectModel
from quorate.history.operations import Inconsistency, Operation
from quorate.history.values import to_literal, untag
from quorate.verdict import Answered, Consistency

_MAX_OPERATIONS = 1000
"""The most operations in an answer."""


def describe_fault(fault: Inconsistency, of: ObjectModel, about: Consistency) -> Consistency:
    """The answer for a fault."""
    last = fault.operations[-1]
    notes = list(about.notes)
    if fault.cut:
        notes.append("the search for a small part was stopped, so some of these operations may be irrelevant")
    if len(fault.operations) > _MAX_OPERATIONS:
        notes.append(f"the inconsistent part has {len(fault.operations):,} operations, of which these are the last")
    operations = sorted(fault.operations[-_MAX_OPERATIONS:], key=attrgetter("begin"))
    numbers = {name: i for i, name in enumerate(dict.fromkeys(o.process for o in operations))}

    def answered(o: Operation) -> Answered:
        text = " ".join(filter(None, (o.f, _key_text(o), of.describe_operation(o))))
        number, name = (o.process, None) if isinstance(o.process, int) else (numbers[o.process], o.process)
        return Answered(number, text, o.begin, o.end, at_fault=o is last, name=name)

    message = fault.message if last.key is None else f"{fault.message} {fault.preposition} key {_key_text(last)}"
    part = tuple(map(answered, operations))
    return replace(
        about, answer="inconsistent", part=part, key=_key_text(last), message=message, notes=tuple(notes), cut=fault.cut
    )


def _key_text(operation: Operation) -> str | None:
    key = untag(operation.key)
    return key if key is None or isinstance(key, str) else to_literal(key)
