"""The earlier events that a rejected one conflicts with: the last ones that changed what it depends on."""

from collections.abc import Iterable, Sequence
from contextlib import suppress
from typing import NamedTuple

from quorate.conform.match.successors import Attempt
from quorate.conform.read.events import TraceLine
from quorate.conform.resolve.events import ResolvedEvent
from quorate.conform.resolve.places import KnownValue, value_at
from quorate.conform.stepping.cells import Cell, Cells, overlap
from quorate.conform.stepping.single_step import TakenStep
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import State
from quorate.language import ir
from quorate.verdict import EarlierEvent

_MAX_EARLIER_EVENTS = 3  # earlier events for one obstacle

RECENT_STEPS = 2000
"""A shortened trail has this many of the last steps."""


class Trail(NamedTuple):
    """The steps of a run, as a list from the last to the first. `where` is None for a step without an event."""

    before: Trail | None
    where: TraceLine | None
    changed: Sequence[Cell]
    sent: Sequence[str] = ()
    received: object = None


def shorten_trail(trail: Trail | None) -> Trail | None:
    """The trail with only the recent steps, and the last change of each cell."""
    kept, seen = list[Trail](), set[Cell]()
    while trail is not None:
        if len(kept) < RECENT_STEPS or not seen.issuperset(trail.changed):
            kept.append(trail)
            seen.update(trail.changed)
        trail = trail.before
    for step in reversed(kept):
        trail = step._replace(before=trail)
    return trail


def cell_of(cells: Cells, value: KnownValue) -> Cell:
    return cells.cell_at(value.variable, (at.number for at in value.path))


def contradicted_cells(cells: Cells, resolved: ResolvedEvent, state: State) -> set[Cell]:
    """The cells for which the event gives other values than the state has. Raises UndecidedStep."""
    values = (*resolved.set, *resolved.present)
    return {cell_of(cells, each) for each in values if value_at(state[each.variable], each.path) != each.value}


def cells_at_fault(cells: Cells, resolved: ResolvedEvent, attempt: Attempt) -> set[Cell]:
    """The cells because of which an attempt has failed."""
    _, result = attempt
    with suppress(EvaluationError):
        if isinstance(result, TakenStep):
            names = {binder.uid: value for binder, value in result.taken.choices}
            return (
                contradicted_cells(cells, resolved, result.taken.state)
                or cells.effect(result.taken.action, names).inputs
            )
        if result.condition is not None:
            return cells.deciding_cells(result.condition, False, result.state, result.env)
        if result.binder is not None:
            return cells.reads([result.binder.domain], result.env)
    return set()


def last_changes(spec: ir.Spec, trail: Trail | None, cells: Iterable[Cell]) -> tuple[EarlierEvent, ...]:
    """The events that have last changed these cells, the latest first."""
    left, found = {cell for cell in cells if not spec.variables[cell[0]].holds_messages}, list[EarlierEvent]()
    while trail is not None and left and len(found) < _MAX_EARLIER_EVENTS:
        changed = {cell for cell in left for other in trail.changed if overlap(cell, other)}
        if changed and trail.where is not None:
            names = sorted({f"`{spec.variables[cell[0]].short_name}`" for cell in changed})
            found.append(_earlier_event(trail.where, f"changed {', '.join(names)}"))
        left, trail = left - changed, trail.before
    return tuple(found)


def last_message_event(trail: Trail | None, message: str) -> tuple[EarlierEvent, ...]:
    """The last event that has sent or received the message with this id, if there is one."""
    while trail is not None:
        if trail.where is not None and (message == trail.received or message in trail.sent):
            return (_earlier_event(trail.where, f"{'sent' if message in trail.sent else 'received'} {message}"),)
        trail = trail.before
    return ()


def _earlier_event(where: TraceLine, effect: str) -> EarlierEvent:
    return EarlierEvent(where.file, where.line, where.text, effect)
