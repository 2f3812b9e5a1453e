"""The replay of the run that fits a trace: it evaluates the invariants, and records the branches that the steps take.

The search forgets messages and has no ghost state. The replay has the sets of sent messages that invariants read.
"""

from collections import deque
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import field, replace
from functools import cached_property

from quorate.conform.match.last_steps import last_steps
from quorate.conform.match.messages import KEPT_STEPS, ChosenStep, RunPath
from quorate.conform.match.trace_instance import instance_for_trace
from quorate.conform.pieces.piece_check import FittingRun, PieceJob
from quorate.conform.read.events import Event
from quorate.conform.stepping.single_step import Driver, TakenStep
from quorate.conform.stepping.sparse_evaluation import NarrowEvaluator
from quorate.interpret.closures import Env, StateValues
from quorate.interpret.domains import Value
from quorate.interpret.evaluate import OLD
from quorate.interpret.evaluation_errors import CutOff, EvaluationError
from quorate.interpret.interpreter import State, state_readers
from quorate.interpret.witness import explain_false
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.first_elements import sorts_ordered_by_choose
from quorate.language.analyses.unbounded_types import unbounded_types_in
from quorate.language.passes.branches import SpecWithBranchFlags, with_branch_flags
from quorate.language.passes.pipelines import prepare_for_traces
from quorate.language.traverse import binders, computed_binders, walk_with_callees
from quorate.source import SpecError
from quorate.support.frozen import frozen
from quorate.verdict import Clause, Trace

MAX_VALUES, MAX_VALUES_PER_STEP = 100_000, 20
"""The quantifiers of one line of an invariant may try this many values in a run, and more for each step and event."""

LONG = "the trace is long or followed"
INEXACT = "the trace starts in the middle, or has large numbers"


@frozen
class InvariantClause:
    """One line of an invariant, and the variables that it reads."""

    name: str
    formula: ir.Expr = field(repr=False)
    reads: frozenset[str]


@frozen
class Violation:
    """A false clause, with its `explanation` and the last steps. The `event` is the one of the last step, or the next.

    `events` and `steps` count those before it.
    """

    clause: InvariantClause
    explanation: Clause
    trace: Trace | None
    event: Event
    events: int
    steps: int


@frozen
class ReplayResult:
    """The result of a replay. `untested` has the reason for each invariant that was not tested in full."""

    untested: Mapping[str, str]
    branches: frozenset[int] = frozenset()
    violation: Violation | None = None


class TraceSpec:
    """A spec as it is `written`, and its forms for traces. They are computed once for any number of traces."""

    def __init__(self, written: ir.Spec, invariants: bool, branches: bool = False) -> None:
        self.written, self.searched, self._has_branches = written, prepare_for_traces(written), branches
        self.clauses: list[InvariantClause] = []
        self.untested: dict[str, str] = {}
        analysis = Analysis(written)
        for each in (p for p in written.properties if p.kind == "invariant" and invariants):
            for formula in each.clauses:
                clause = InvariantClause(each.name, formula, analysis.variables_read(formula))
                if reason := _why_untestable(written, clause):
                    self.untested[each.name] = reason
                else:
                    self.clauses.append(clause)

    @property
    def needs_replay(self) -> bool:
        return bool(self.clauses) or self._has_branches

    @cached_property
    def with_history(self) -> ir.Spec:
        """Like `searched`, with all that the clauses read. It has the same steps, and so no further assertion."""
        spec = prepare_for_traces(self.written, [clause.formula for clause in self.clauses])
        pairs = zip(spec.actions, self.searched.actions, strict=True)
        return replace(spec, actions=tuple(replace(new, ghost_updates=old.ghost_updates) for new, old in pairs))

    @cached_property
    def ordered_sorts(self) -> list[set[str]]:
        """For each clause, the sorts whose order `choose` needs."""
        return [set(sorts_ordered_by_choose(self.with_history, clause.formula)) for clause in self.clauses]

    @cached_property
    def flagged(self) -> SpecWithBranchFlags:
        """The spec of a replay."""
        spec = self.with_history
        if not self._has_branches:
            return SpecWithBranchFlags(spec, (), frozenset())
        found = with_branch_flags(spec)
        flags = (replace(each, kind="observer") for each in found.spec.variables[len(spec.variables) :])  # not shown
        return replace(found, spec=replace(found.spec, variables=(*spec.variables, *flags)))

    def result_without_replay(self, reason: str) -> ReplayResult:
        return ReplayResult({**{clause.name: reason for clause in self.clauses}, **self.untested})

    def notes(self, replayed: ReplayResult) -> Iterator[str]:
        """The sentences that say which invariants hold in the run, and which were not tested."""
        if held := dict.fromkeys(clause.name for clause in self.clauses if clause.name not in replayed.untested):
            yield f"invariants that hold in this run: {', '.join(held)}"
        for reason in dict.fromkeys(replayed.untested.values()):
            names = ", ".join(name for name, each in replayed.untested.items() if each == reason)
            yield f"invariants not tested in full ({reason}): {names}"


def _why_untestable(spec: ir.Spec, clause: InvariantClause) -> str:
    kinds = {variable.kind for variable in spec.variables if variable.name in clause.reads}
    if "ghost" in kinds:
        return "ghost state"
    if kinds & {"flying", "channels"} and any(action.kind == "lose" for action in spec.actions):
        return "a trace does not show which messages are still in transit"
    parts = (part for part in walk_with_callees(spec, clause.formula) if isinstance(part, ir.Node))
    listed = (b for part in parts for b in binders(part) if b.domain is None and b not in computed_binders(part))
    return "a quantifier over an unbounded type" if any(unbounded_types_in(b.type, spec) for b in listed) else ""


class _TooManyValues(Exception):
    """A clause has used up its values."""


class _CountingEvaluator(NarrowEvaluator):
    """Subtracts the values that quantifiers try from `left`."""

    left = 0

    def choices(self, binder: ir.Binder) -> Callable[[StateValues, Env], Sequence[Value]]:
        choices = super().choices(binder)

        def counted(s: StateValues, e: Env) -> Sequence[Value]:
            values = choices(s, e)
            self.left -= len(values)
            if self.left < 0:
                raise _TooManyValues
            return values

        return counted


def replay(job: PieceJob, prepared: TraceSpec, run: FittingRun) -> ReplayResult:
    """Take the steps of the run again, up to the first violation. Raises Stopped."""
    return _Replay(job, prepared, run).result()


class _Replay:
    def __init__(self, job: PieceJob, prepared: TraceSpec, run: FittingRun) -> None:
        self._job, self._run, spec = job, run, prepared.flagged.spec
        self._driver = Driver(
            instance_for_trace(spec, job.trace.header, run.survey, run.slack, job.overrides), None, False
        )
        self._first, *self._items = reversed(list(_items(run.path)))
        self._untested = dict(prepared.untested)
        self._flags = range(len(prepared.with_history.variables), len(spec.variables))
        # The steps get only the message that they handle, because they would search all others.
        searched = {variable.name for variable in run.spec.variables} - run.forgotten
        self._trimmed = {
            i: v.message for i, v in enumerate(spec.variables) if v.kind == "sent" and v.name not in searched
        }
        self._clauses = prepared.clauses
        self._left = dict.fromkeys(range(len(self._clauses)), MAX_VALUES + MAX_VALUES_PER_STEP * len(self._items))
        for number, sorts in enumerate(prepared.ordered_sorts):
            if unlisted := sorts - job.trace.header.nodes.keys():
                del self._left[number]
                reason = f"`choose` needs the elements of {min(unlisted)} in `nodes` of the header"
                self._untested.setdefault(self._clauses[number].name, reason)
        self._reads = [[i for i, v in enumerate(spec.variables) if v.name in each.reads] for each in self._clauses]
        instance = self._driver.instance
        self._evaluator = _CountingEvaluator(instance.valuations[0].domains, state_readers(instance))
        self._tests: dict[int, Callable[[StateValues, Env], Value]] = {}

    def result(self) -> ReplayResult:
        state, branches = self._first_state(), set[int]()
        past: deque[tuple[State, TakenStep]] = deque(maxlen=KEPT_STEPS)
        false, position = self._false_clause(None, state), 0
        for position, item in enumerate(self._items if false is None else ()):  # noqa: B007
            if isinstance(item, ChosenStep):
                self._job.budget.check_time()
                before, done = state, self._take_step(state, item)
                past.append((before, done))
                state = done.taken.state
                branches.update(number for number, i in enumerate(self._flags) if state[i])
                if (false := self._false_clause(before, state)) is not None:
                    break
        violation = None if false is None else self._violation(false, state, past, position)
        return ReplayResult(self._untested, frozenset(branches), violation)

    def _first_state(self) -> State:
        assert isinstance(self._first, tuple)
        names = [variable.name for variable in self._driver.spec.variables]
        known = {names.index(variable.name): self._first[i] for i, variable in enumerate(self._run.spec.variables)}
        initial = self._driver.initial_values(self._first[-1])
        return tuple(known.get(i, value) for i, value in enumerate(initial))

    def _take_step(self, state: State, chosen: ChosenStep) -> TakenStep:
        parameters = self._driver.spec.actions[chosen.action].parameters
        given = dict(zip(parameters, chosen.values, strict=False))
        work = list(state)
        for i, kind in self._trimmed.items():
            work[i] = frozenset(value for binder, value in given.items() if binder.type == ty.Message(str(kind)))
        steps = self._driver.try_action(tuple(work), chosen.action, {b.uid: value for b, value in given.items()})
        done = next(
            s for s in steps if isinstance(s, TakenStep) and tuple(v for _, v in s.taken.choices) == chosen.values
        )
        work, needed = list(done.taken.state), {i for number in self._left for i in self._reads[number]}
        for i in self._trimmed.keys() & needed:
            work[i] = state[i] if work[i] <= state[i] else state[i] | work[i]
        return replace(done, taken=replace(done.taken, state=tuple(work)))

    def _false_clause(self, before: State | None, state: State) -> InvariantClause | None:
        for number in list(self._left):
            if before is not None and all(before[i] is state[i] or before[i] == state[i] for i in self._reads[number]):
                continue
            clause, self._evaluator.left = self._clauses[number], self._left.pop(number)
            try:
                if number not in self._tests:
                    self._tests[number] = self._evaluator.compile(clause.formula)
                if not self._tests[number](state, {OLD: None}):
                    return clause
                self._left[number] = self._evaluator.left
            except _TooManyValues, SpecError:
                self._untested.setdefault(clause.name, "too many values for each state")
            except CutOff, EvaluationError:
                self._untested.setdefault(clause.name, "undefined in a state, with the sizes of the trace")
        return None

    def _violation(
        self, clause: InvariantClause, state: State, past: Sequence[tuple[State, TakenStep]], position: int
    ) -> Violation:
        events = [each for each in self._items if isinstance(each, Event)]
        before = sum(isinstance(each, Event) for each in self._items[:position])
        (explanation,) = explain_false(self._driver, [clause.formula], state)
        trace = last_steps(self._driver, list(past))
        steps = position - before + bool(past)
        return Violation(clause, explanation, trace, events[min(before, len(events) - 1)], before, steps)


def _items(path: RunPath | None) -> Iterator[State | ChosenStep | Event]:
    while path is not None:
        yield path.item
        path = path.before
