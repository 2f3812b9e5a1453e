"""Finds the steps of the next-state relation that pass a given action with given arguments.

It follows the structure of the relation as `steps` does, but only into the branches that can contain the action with
these arguments. An error ends only the branch in which it occurs.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cache, partial
from itertools import product
from typing import Any, NamedTuple, Protocol

from quorate.source import Span
from quorate.tla.errors import FalseAssertion, IncompleteAction, Refusal, Unsupported
from quorate.tla.reference.action_index import (
    WILDCARDS,
    ActionIndex,
    Mark,
    Pick,
    action_parts,
    call_names,
    is_call,
    picks_of,
)
from quorate.tla.reference.calls import compile_entry, too_deep_error
from quorate.tla.reference.demands import DemandFinder, uses_local_name
from quorate.tla.reference.expressions import compile_arm_choice
from quorate.tla.reference.lazy_sets import MAX_ELEMENTS, AnySet
from quorate.tla.reference.machine import Cell, Machine, with_place
from quorate.tla.reference.reasons import Reason, reason_for
from quorate.tla.reference.sets import binder_frames
from quorate.tla.reference.steps import compile_step
from quorate.tla.reference.temporal import Witnesses, bound_values
from quorate.tla.reference.terms import Frame, Term, resolve_name
from quorate.tla.values.forms import State, Value

_Marks = frozenset[Mark]
_NONE: _Marks = frozenset()


class WantedValue(Protocol):
    def describes(self, value: Value) -> bool: ...

    def find_in(self, items: frozenset[Any] | range) -> Iterable[Value]:
        """Return the elements that it describes."""


class WantedAction(NamedTuple):
    """An action, or None for any, with the values of some of its parameters and picks."""

    action: str | None = None
    arguments: Mapping[str, WantedValue] = {}


class PartialStep(NamedTuple):
    """A part of a step: the new values so far, and what it must still pass.

    It is named after a `call` and the later `picks`. While it `is_open`, a definition within that gives the name.
    """

    after: State
    missing: _Marks
    call: tuple[Term, Frame] | None = None
    picks: Witnesses = ()
    is_open: bool = True


class DeadEnd(NamedTuple):
    """A partial step that ends at a term. That is false, has an `error`, or is a call or pick with other arguments.

    `is_certain` is false if the error can hide a step.
    """

    way: PartialStep
    term: Term
    frame: Frame
    error: Refusal | None = None
    others: Witnesses = ()
    is_certain: bool = True


@dataclass(slots=True)
class _Search:
    """A search for the steps from one state. It follows each branch until `details` more dead ends are reported."""

    wanted: WantedAction
    on_dead_end: Callable[[DeadEnd], None]
    details: int


class _Plan(NamedTuple):
    """How a term is walked.

    It `is_sought` if it can pass something that is missing. It `may_choose` if it has parts and gives values. One that
    `is_plain` has no other action and no pick. A disjunction has the `branches` that can pass all that is needed.
    """

    is_sought: bool
    may_choose: bool
    is_plain: bool
    branches: Sequence[Term]


class NamedSteps:
    """If it `skips_guards`, it leaves out the values that cannot be wanted even where a guard reads them first.

    No step is lost, but once it `has_skipped_guards`, an error or a tie in such a guard may be.
    """

    def __init__(self, m: Machine, relation: Term, frame: Frame, variables: Sequence[str]) -> None:
        self._machine, self._relation, self._frame, self._variables = m, relation, frame, variables
        self._outline = ActionIndex(m, relation)
        self.actions, self.rivals = self._outline.actions, cache(self._outline.rivals)
        self._names = cache(call_names)
        self._entry = cache(partial(compile_entry, m))
        self._bindings = cache(partial(binder_frames, m))
        self._arm = cache(lambda t: compile_arm_choice(m, _as_conditional(t), lambda arm: arm))
        self._stutter = cache(lambda t: Term("\\unchanged", t.node, t.scope, t.parts[1:]))
        self._demands = cache(DemandFinder(m, self._outline).find_demands)
        self._sets = cache(lambda t: [_compile_domain(m, each) for each in t.parts[:-1]])
        self._plan = cache(self._make_plan)
        self._search = _Search(WantedAction(), list[DeadEnd]().append, 0)
        self.skips_guards, self.has_skipped_guards = True, False

    def find_steps(
        self, state: State, wanted: WantedAction, report: Callable[[DeadEnd], None], details: int = 0
    ) -> Iterator[PartialStep]:
        """Yield the wanted steps from a state, and `report` the dead ends. A new state can occur several times.

        After so many `details`, dead ends without an error can be left out or imprecise, which is much faster.
        """
        search = self._search = _Search(wanted, report, details)
        start = PartialStep({}, _NONE if wanted.action is None else frozenset({wanted.action}))
        if unseen := self._outline.unseen:
            for name, mark in ((wanted.action, wanted.action), *((each, Pick(each)) for each in wanted.arguments)):
                if mark is not None and (place := unseen.get(mark)):
                    message = f"`{name}` is within an expression, where its steps are not followed"
                    doubt = Unsupported(message, place.span)
                    self._report(DeadEnd(start, self._relation, self._frame, doubt, is_certain=False))
        found = self._walk(self._relation, self._frame, start, _NONE)
        while True:
            self._set_states(state, {})
            self._search = search
            if (way := next(found, None)) is None:
                return
            if len(way.after) < len(self._variables):
                name = next(each for each in self._variables if each not in way.after)
                message, hint = f"`{self.name(way)}` gives `{name}` no value", f"add `UNCHANGED {name}`"
                error = IncompleteAction(message, self.action_span(way), hint)
                self._report(DeadEnd(way, self._relation, self._frame, error, is_certain=False))
            else:
                yield way

    # --- words for reports --------------------------------------------------------------------------

    def name(self, way: PartialStep) -> str:
        return self._names(way.call[0])[0] if way.call else "Next"

    def action_span(self, way: PartialStep) -> Span:
        """Return the place of the action after which a way is named."""
        if way.call is None:
            return self._relation.span
        definition = way.call[0].detail
        span: Span = definition.scope.module.span(definition.node.parent)
        return span

    def arguments(self, state: State, way: PartialStep) -> Witnesses:
        """Return the arguments of a way from a state, as far as they are values, and its picks."""
        arguments: Witnesses = ()
        if way.call is not None:
            call, frame = way.call
            for name, part in zip(call.detail.parameters or (), call.parts, strict=False):
                self._set_states(state, way.after)
                with suppress(Refusal):
                    arguments += ((name, self._machine.compile(part)(frame)),)
        return arguments + way.picks

    def why_false(self, state: State, stop: DeadEnd) -> Reason:
        """Return why the term at which a way from a state ends is false."""
        self._set_states(state, stop.way.after)
        with suppress(Refusal, StopIteration):
            return reason_for(self._machine, stop.term, stop.frame, ())
        return Reason(stop.term.span, (), stop.term.span)

    def _set_states(self, state: State, after: State) -> None:
        m = self._machine
        m.now, m.after, m.is_initial, m.run = state, after, False, ()

    # --- the walk -----------------------------------------------------------------------------------

    def _report(self, stop: DeadEnd) -> None:
        self._search.details -= 1
        self._search.on_dead_end(stop)

    def _make_plan(self, t: Term, missing: _Marks, later: _Marks) -> _Plan | None:
        """Return None if a term cannot pass all that is missing and that the `later` conjuncts lack."""
        outline, marks = self._outline, self._outline.marks(t)
        if not _may_cover(marks, missing, later):
            return None
        branches = [each for each in t.parts if t.kind == "\\lor" and _may_cover(outline.marks(each), missing, later)]
        is_sought = bool(marks & WILDCARDS or marks & missing) and _has_parts(t)
        is_plain = not is_sought and all(isinstance(each, str) and each not in self.actions for each in marks)
        return _Plan(is_sought, _has_parts(t) and outline.is_action(t), is_plain, branches)

    def _walk(self, t: Term, frame: Frame, way: PartialStep, later: _Marks) -> Iterator[PartialStep]:
        """Yield each way through a term that has then passed all that the `later` conjuncts cannot."""
        if (plan := self._plan(t, way.missing, later)) is None:
            return
        is_leaf = not plan.is_sought and not (plan.may_choose and len(way.after) < len(self._variables))
        try:
            if plan.is_plain and not (is_leaf or way.is_open) and self._search.details <= 0:
                with suppress(Refusal, RecursionError):  # the walk below finds the branch of the error
                    yield from self._walk_leaf(t, frame, way)
                    return
            self._machine.after = way.after
            for each in self._whole(t, frame, way, later) if is_leaf else self._walk_parts(t, frame, way, later):
                if not each.missing or _may_cover(_NONE, each.missing, later):
                    yield each
        except Refusal as error:
            is_certain = isinstance(error, FalseAssertion) and _is_assertion(t)
            self._report(DeadEnd(way, t, frame, with_place(error, t), is_certain=is_certain))
        except RecursionError:
            self._report(DeadEnd(way, t, frame, with_place(too_deep_error(), t), is_certain=False))

    def _whole(self, t: Term, frame: Frame, way: PartialStep, later: _Marks) -> Iterator[PartialStep]:
        """Evaluate a term at once. If it has parts, it is a guard, and a false `Assert` ends only one branch of it."""
        try:
            yield from self._walk_leaf(t, frame, way)
        except FalseAssertion:
            if not _has_parts(t):
                raise
            self._machine.after = way.after
            if next(self._walk_parts(t, frame, way, later), None):
                yield way

    def _walk_leaf(self, t: Term, frame: Frame, way: PartialStep) -> Iterator[PartialStep]:
        is_false = True
        for after in compile_step(self._machine, t)(frame, way.after):
            is_false = False
            yield PartialStep(after, *way[1:])
        if is_false:
            self._report(DeadEnd(way, t, frame))

    def _walk_parts(self, t: Term, frame: Frame, way: PartialStep, later: _Marks) -> Iterator[PartialStep]:
        match t.kind:
            case "definition":
                return self._walk_call(t, frame, way, later)
            case "exists" | "let_in":
                return self._walk_exists(t, frame, way, later)
            case "\\lor":
                branches = plan.branches if (plan := self._plan(t, way.missing, later)) else ()
                return (found for each in branches for found in self._walk(each, frame, way, later))
            case "\\land":
                return self._walk_conjuncts([(each, frame) for each in t.parts], way, later)
            case "forall":
                return self._walk_conjuncts([(t.parts[-1], each) for each in self._bindings(t)(frame)], way, later)
            case "parameter":
                return self._walk(*self._entry(t)(frame), way, later)
            case "step_expr_or_stutter":
                parts = t.parts[0], self._stutter(t)
                return (found for each in parts for found in self._walk(each, frame, way, later))
            case "step_expr_no_stutter":
                steps = self._walk(t.parts[0], frame, way, later)
                return (found for each in steps for found in self._walk_leaf(t, frame, each))
        if not _may_cover(self._outline.marks(arm := self._arm(t)(frame)), way.missing, later):
            self._report(DeadEnd(way, t, frame))
        return self._walk(arm, frame, way, later)

    def _walk_call(self, t: Term, frame: Frame, way: PartialStep, later: _Marks) -> Iterator[PartialStep]:
        self._machine.spend_work(1)
        (action, wanted), (body, inner) = self._search.wanted, self._entry(t)(frame)
        if action in way.missing and action in self._names(t):
            given = dict(zip(t.detail.parameters or (), t.parts, strict=False))
            values = [(name, self._machine.compile(part)(frame)) for name, part in given.items() if name in wanted]
            if all(wanted[name].describes(value) for name, value in values):
                picks = frozenset(map(Pick, wanted.keys() - given.keys()))
                yield from self._walk(body, inner, PartialStep(way.after, picks, (t, frame), (), False), _NONE)
            else:
                self._report(DeadEnd(way, t, frame, others=(*values,)))
        elif way.is_open and t.detail.scope.depth == 1 and self._outline.is_action(t):
            way = PartialStep(way.after, way.missing, (t, frame))
        yield from self._walk(body, inner, way, later)  # a later call can be the wanted one, too

    def _walk_exists(self, t: Term, frame: Frame, way: PartialStep, later: _Marks) -> Iterator[PartialStep]:
        body, is_empty = t.parts[-1], True
        after, missing, call, picks, is_open = way
        for inner, bound in self._choices(t, frame, way, later):
            is_empty, rest = False, missing
            if way.call and (sought := [(name, value) for name, value in bound if Pick(name) in missing]):
                found = {Pick(name) for name, value in sought if self._search.wanted.arguments[name].describes(value)}
                if len(found) < len(sought):
                    self._report(DeadEnd(way, t, frame, others=(*sought,)))
                rest = missing - found
            yield from self._walk(body, inner, PartialStep(after, rest, call, picks + bound, is_open), later)
            self._machine.after = after
        if is_empty:
            self._report(DeadEnd(way, t, frame))

    def _choices(self, t: Term, frame: Frame, way: PartialStep, later: _Marks) -> Iterator[tuple[Frame, Witnesses]]:
        """Yield each frame for the body of a term, with its picks. Those of a `LET` are evaluated only if sought."""
        m, body = self._machine, t.parts[-1]
        if t.kind == "exists":
            yield from ((inner, bound_values(body, inner)) for inner in self._frames(t, frame, way, later))
        else:
            _, inner = self._entry(t)(frame)
            names = [each.name for each in picks_of(t) if each in way.missing]
            yield (
                inner,
                tuple((name, m.compile(resolve_name([(name, ())], t.node, body.scope))(inner)) for name in names),
            )

    def _frames(self, t: Term, frame: Frame, way: PartialStep, later: _Marks) -> Iterator[Frame]:
        """Yield the frames for the body of an `\\E`. Without `details`, they have only values that can be wanted."""
        search, demands = self._search, self._demands(t, way.missing, later)
        wanted = [
            [search.wanted.arguments[x] for x in names if x in search.wanted.arguments] for names in demands.arguments
        ]
        if not any(wanted) or (demands.has_guards and not self.skips_guards):
            yield from self._bindings(t)(frame)
            return
        tried: set[Frame] = set()
        if search.details > 0:
            for inner in self._bindings(t)(frame):
                if search.details <= 0:
                    break
                tried.add(inner[len(frame) :])
                yield inner
            else:
                return
        self.has_skipped_guards |= demands.has_guards
        choices = [self._wanted_elements(items(frame), each) for items, each in zip(self._sets(t), wanted, strict=True)]
        for choice in product(*reversed(choices)):  # as in `binder_frames`
            self._machine.spend_work(1)
            if choice[::-1] not in tried:
                yield frame + choice[::-1]

    def _wanted_elements(self, items: frozenset[Any] | range, wanted: Sequence[WantedValue]) -> Sequence[Value]:
        """Return the elements that can be wanted, or else one other, which meets the errors that all would meet."""
        if wanted and (found := [*wanted[0].find_in(items)]):
            return self._machine.order.sorted(found) if len(found) > 1 else found
        ordered = items if isinstance(items, range) else self._machine.sorted(items)
        return ordered[:1] if wanted else ordered

    def _walk_conjuncts(
        self, conjuncts: Sequence[tuple[Term, Frame]], way: PartialStep, later: _Marks
    ) -> Iterator[PartialStep]:
        laters = [later]
        for t, _ in conjuncts[:0:-1]:
            laters.append(laters[-1] | self._outline.marks(t) if way.missing else later)
        is_whole = way.call is None or way.call[0] is self._relation  # a conjunct of `Next` can choose among actions
        stack: list[Iterator[PartialStep]] = [
            iter([way if is_whole or len(conjuncts) == 1 else way._replace(is_open=False)])
        ]
        while stack:
            if (found := next(stack[-1], None)) is None:
                stack.pop()
            elif len(stack) > len(conjuncts):
                yield found
            else:
                stack.append(self._walk(*conjuncts[len(stack) - 1], found, laters[-len(stack)]))


def _compile_domain(m: Machine, t: Term) -> Callable[[Frame], frozenset[Any] | range]:
    """Return a function from a frame to the set of a binder. A set that does not change is computed only once."""
    checked = Term("given", t.node, t.scope, codes=[m.compile_set(t), m.compile_set(t, True)])
    kept = None if uses_local_name(t) else Cell(checked, ())

    def run(frame: Frame) -> frozenset[Any] | range:
        cell = kept or Cell(checked, frame)
        cell.frame = frame
        items: AnySet = cell.get(m, True)
        if isinstance(items, frozenset):
            return items
        return items.numbers if items.numbers and (items.size or 0) <= MAX_ELEMENTS else cell.get(m, False)

    return run


def _has_parts(t: Term) -> bool:
    return bool(action_parts(t)) or is_call(t) or t.kind == "parameter"


def _is_assertion(t: Term) -> bool:
    return t.path is not None and t.path[-1][0] == "Assert" and not _has_parts(t)


def _may_cover(marks: _Marks, missing: Iterable[Mark], later: _Marks) -> bool:
    """Whether all that is missing can be among the marks of a term, or of the later ones."""
    return all(each in marks or each in later for each in missing) or bool(marks & WILDCARDS or later & WILDCARDS)


def _as_conditional(t: Term) -> Term:
    if t.kind != "\\implies":
        return t
    return Term("if_then_else", t.node, t.scope, [*t.parts, Term("literal", t.node, t.scope, detail=True)])
