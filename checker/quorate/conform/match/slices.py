"""Refutation by slicing: a few events that fit in no order show that the whole trace does not conform.

A slice *tracks* some cells for some events. It has these events, and each event that may write a tracked cell or an
input of an event in the slice. So a behaviour gives the tracked cells the same values as its events in the slice alone
do. The other cells have meaningless values, so a guard or a logged value counts only if tracked cells refute it. If no
order of the slice passes, the trace is not a behaviour. If one passes, the slice tracks what else was false in it.

A slice never accepts a trace.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress

from quorate.conform.match.conflicts import cell_of, contradicted_cells
from quorate.conform.match.successors import Successors
from quorate.conform.read.events import EventSource
from quorate.conform.resolve.events import ResolvedEvent
from quorate.conform.stepping.cells import ANY, Cell, Cells, Effect, overlap
from quorate.conform.stepping.single_step import TakenStep
from quorate.interpret.closures import Env
from quorate.interpret.domains import Value
from quorate.interpret.evaluate import OLD
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import State
from quorate.language import ir

type _CellsByEvent = dict[int, set[Cell]]
"""Cells, by the position of an event."""

type _Evidence = tuple[tuple[int, set[Cell]], ...]
"""Events, each with cells that refuted it but were not tracked."""


class _NoSlice(Exception):
    """The slice cannot be evaluated exactly, or has too many states."""


class CellWriters:
    """The events, by position, that may write each cell. `unlogged` are the actions that can occur without an event."""

    def __init__(
        self, steps: Successors, cells: Cells, events: Mapping[int, ResolvedEvent], unlogged: Iterable[int]
    ) -> None:
        self.events, self.cells, self._spec, self._ordered = events, cells, steps.driver.spec, steps.survey.ordered
        self.unknown = cells.unknown | {cell[0] for number in unlogged for cell in cells.effect(number, {}).writes}
        self.unknown |= {i for i, variable in enumerate(self._spec.variables) if variable.holds_messages}
        self.inputs: _CellsByEvent = defaultdict(set)
        self._writes: dict[int, dict[Value, list[tuple[Cell, int]]]] = defaultdict(dict)  # by variable and first key
        for place, resolved in events.items():
            steps.budget.check_time()
            for effect in self._effects(resolved):
                self.inputs[place] |= effect.inputs
                for cell in effect.writes:
                    self._writes[cell[0]].setdefault((*cell, ANY)[1], []).append((cell, place))

    def _effects(self, resolved: ResolvedEvent) -> Iterator[Effect]:
        yield from (self.cells.effect(each.action, each.given) for each in resolved.candidates)
        if not _is_single_step(resolved):  # its values can be applied unchecked
            yield Effect({cell_of(self.cells, each) for each in (*resolved.set, *resolved.present)}, set())
        if resolved.restored and resolved.node is not None:  # it can follow lost steps, or give a first state
            role, node = resolved.node
            yield Effect({(i, node) for i, v in enumerate(self._spec.variables) if v.role == role}, set())
            for number, action in enumerate(self._spec.actions):
                if action.role == role:
                    yield self.cells.effect(number, {action.parameters[0].uid: node})

    def events_writing(self, cell: Cell) -> set[int]:
        by_key, key = self._writes[cell[0]], (*cell, ANY)[1]
        keys = by_key if key is ANY else (key, ANY)
        return {place for each in keys for other, place in by_key.get(each, ()) if overlap(cell, other)}

    def lane(self, place: int) -> EventSource:
        return "" if self._ordered else self.events[place].event.lane


def _is_single_step(resolved: ResolvedEvent) -> bool:
    """Whether the event is exactly one step of a candidate, or no step if it is `idle`."""
    is_fault = resolved.restored or resolved.event.action == "crash"
    return resolved.received is None and resolved.core is None and not is_fault


class Slicer:
    """Slices of the events that are `pending` in the `first` states. They share `max_states` alternatives.

    If it is `lenient`, undecided guards refute nothing, and neither does an order that cannot continue after one.
    """

    def __init__(
        self,
        steps: Successors,
        writers: CellWriters,
        first: Sequence[State],
        pending: Callable[[int], bool],
        lenient: bool = False,
    ) -> None:
        self._lenient = lenient
        self._steps, self._writers, self._first, self._pending = steps, writers, first, pending
        self._left = steps.max_states

    def refutes(self, place: int, cells: set[Cell], wide: bool = False) -> bool:
        """Whether a slice that begins with these cells of an event fits in no order.

        With `wide`, the fault can also be in an event of the slice that shares no cell with another lane.
        """
        tracked: _CellsByEvent = defaultdict(set, {place: set(cells)})
        with suppress(_NoSlice, EvaluationError):
            while evidence := self._find_passing_order(tracked, wide):
                for other, more in evidence:
                    tracked[other] |= more
            return evidence is None
        return False

    def _build_slice(self, tracked: _CellsByEvent) -> tuple[list[list[int]], set[int]]:
        """The events of the slice by lane, and those that share a cell with another lane."""
        writers, todo = self._writers, list(tracked)
        inside, users = set(todo), dict[Cell, set[int]]()
        while todo:
            self._steps.budget.check_time()
            place = todo.pop()
            cells = tracked[place] | writers.inputs[place]
            if not _is_single_step(writers.events[place]) or any(cell[0] in writers.unknown for cell in cells):
                raise _NoSlice
            for cell in cells:
                if cell not in users:
                    users[cell] = set(filter(self._pending, writers.events_writing(cell)))
                    todo += users[cell] - inside
                    inside |= users[cell]
                users[cell].add(place)
        lanes: dict[EventSource, list[int]] = {}
        for place in sorted(inside):
            lanes.setdefault(writers.lane(place), []).append(place)
        shared = {place for each in users.values() if len(set(map(writers.lane, each))) > 1 for place in each}
        return list(lanes.values()), shared

    def _find_passing_order(self, tracked: _CellsByEvent, wide: bool) -> _Evidence | None:
        """The evidence against shared events in an order that passes; None if there is no such order."""
        lanes, shared = self._build_slice(tracked)
        todo: list[tuple[tuple[int, ...], State, _Evidence]] = [((0,) * len(lanes), s, ()) for s in self._first]
        known = set()
        while todo:
            taken, state, evidence = todo.pop()
            heads = {lane[n]: i for i, (lane, n) in enumerate(zip(lanes, taken, strict=True)) if n < len(lane)}
            if not heads:
                return evidence
            self._left -= bool(todo)
            if self._left < 0:
                raise _NoSlice
            stuck, excused = True, list[tuple[int, set[Cell]]]()
            for place in sorted(heads.keys() - shared)[:1] or sorted(heads, reverse=True):
                following = tuple(n + (i == heads[place]) for i, n in enumerate(taken))
                untracked: set[Cell] = set()
                states, is_excused = self._apply_event(state, self._writers.events[place], tracked[place], untracked)
                if is_excused and states:
                    raise _NoSlice
                stuck = stuck and not states
                excused += [(place, untracked)] * is_excused
                for after in states:
                    if (following, after) not in known:
                        known.add((following, after))
                        new = ((place, untracked),) if untracked and (wide or place in shared) else ()
                        todo.append((following, after, evidence + new))
            if stuck and excused:
                return (*evidence, *(each for each in excused if each[1]))
        return None

    def _apply_event(
        self, state: State, resolved: ResolvedEvent, tracked: set[Cell], untracked: set[Cell]
    ) -> tuple[list[State], bool]:
        """The states after an event, and whether an attempt has failed after an undecided guard that may be false.

        Cells that refute the event or decide such a guard, but are not tracked, are added to `untracked`.
        """
        steps, failed = self._steps, False
        waived: list[tuple[ir.Expr, State, Env]] = []

        def counts(cells: set[Cell]) -> bool:
            if not any(cell[0] in self._writers.unknown for cell in cells):
                untracked.update(cells - tracked)
            return cells <= tracked

        def passes(guard: ir.Expr, here: State, names: Env) -> bool:
            if self._lenient and steps.guards.reason(guard):
                waived.append((guard, here, dict(names)))
                return True
            with suppress(EvaluationError):
                if not steps.driver.evaluate(guard, here, names, names[OLD]):
                    return not counts(self._writers.cells.deciding_cells(guard, False, here, names))
            return True

        def surely_holds(guard: ir.Expr, here: State, names: Env) -> bool:
            holds = bool(steps.driver.evaluate(guard, here, names, names[OLD]))
            return counts(self._writers.cells.deciding_cells(guard, holds, here, names)) and holds

        found = [state] if resolved.idle else []
        for candidate in resolved.candidates:
            for result in steps.attempt(state, candidate, candidate.given, passes):
                if steps.driver.folded_choice(result) if isinstance(result, TakenStep) else result.stop:
                    raise _NoSlice
                failed = failed or not isinstance(result, TakenStep)
                if isinstance(result, TakenStep) and not steps.matcher.mismatched_picks(resolved, result):
                    found.append(result.taken.state)
        states = [s for s in found if not any(counts({cell}) for cell in contradicted_cells(steps.cells, resolved, s))]
        return states, (failed or not states) and not all(surely_holds(*each) for each in waived)
