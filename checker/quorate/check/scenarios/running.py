"""Runs the scenarios of an instance in the interpreter.

A scenario stands for all runs that have its steps, from any initial state. A step must continue at least one of these
runs, and drops the others. `blocked` and `assert` must be true at the end of each, so they stay undecided
once a bound has cut a run.
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cached_property
from itertools import islice
from typing import NamedTuple

from quorate.bounds import EndOf
from quorate.check.beyond.instances import LargerSettings, Settings, setting_words
from quorate.check.scenarios.patterns import StepPattern, resolve_line
from quorate.check.steps.thread_patterns import ServedCalls, list_names, split_joined_steps
from quorate.check.steps.why import explain_action, explain_thread_steps
from quorate.conform.stepping.obstacles import receives_from_queue
from quorate.conform.stepping.single_step import Driver
from quorate.hunt.growing import AllowedSizes
from quorate.interpret.evaluation_errors import EvaluationError, guard_recursion
from quorate.interpret.instance import Instance, instantiate
from quorate.interpret.interpreter import CutStep, EnabledStep, FailedStep, Interpreter, State
from quorate.interpret.process_events import is_of_process
from quorate.interpret.replay import TraceWriter, trace_of_steps
from quorate.interpret.runs import Run
from quorate.interpret.spans import span_place
from quorate.interpret.witness import explain_false
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.unbounded_orders import node_orders
from quorate.language.load import make_expression_reader
from quorate.language.passes.claims import without_liveness
from quorate.language.passes.pipelines import prepare_for_scenarios
from quorate.language.syntax import tree as s
from quorate.report.text.threads import request_text
from quorate.report.text.trace import event_text
from quorate.search.problem import first_state
from quorate.source import Span, SpecError
from quorate.support.budget import Budget, Stopped
from quorate.verdict import Clause, Obstacle, PropertyResult, Status, Trace, show

MAX_STATES = 10_000
"""In which the runs of a scenario can be after one of its lines."""

_MAX_OBSTACLES = 3
_MAX_EXPLAINED_STATES = 20


def run_scenarios(
    spec: ir.Spec, decl: ir.InstanceDecl, scenarios: Sequence[s.ScenarioBlock], budget: Budget
) -> tuple[PropertyResult, ...]:
    """Return a result for each scenario. Raises SpecError if one misspells a step.

    In an instance that was changed from outside the file, such a scenario is unknown: its node or value may be gone.
    """
    with guard_recursion(spec):
        runner = _Runner(spec, decl, budget)
        return tuple(map(runner.decide, scenarios))


def scenario_traces(
    spec: ir.Spec, decl: ir.InstanceDecl, scenarios: Sequence[s.ScenarioBlock], budget: Budget
) -> list[Trace | None]:
    """Return a run with the steps of each scenario, or None if the instance has none. Raises Stopped."""
    with guard_recursion(spec):
        runner = _Runner(spec, decl, budget)
        return list(map(runner.first_trace, scenarios))


def _unknown(scenario: s.ScenarioBlock, message: str) -> PropertyResult:
    return PropertyResult(
        scenario.name.text, "scenario", Status.UNKNOWN, span_place(scenario.name.span), message=message
    )


def _resolve_steps(instance: Instance, line: s.StepLine) -> list[StepPattern]:
    """Return the pattern of a line, or two if it has a procedure and its reply. `blocked` is about the first one."""
    first, *replies = (resolve_line(instance, replace(line, step=text)) for text in split_joined_steps(line.step))
    return [first, *(each.as_joined_reply() for each in replies)]


class _End(NamedTuple):
    """All that later lines can ask about a run."""

    state: State
    calls: ServedCalls = ServedCalls()


type _Runs = dict[_End, Run]


def _calls_text(calls: ServedCalls) -> str:
    """Say which calls can end, for a line that the state alone would allow."""
    texts = (
        " → ".join([f"{each.thread.name} {request_text(each.request)}", *map(show, each.result)])
        for each in calls.events
        if each.thread is not None and each.request is not None
    )
    return f"it does not end a call that has run: {list_names(sorted(texts)) or 'there is none'}"


class _NotPassed(Exception):
    """A line fails at the end of a run. Without a run, the line cannot be decided."""

    def __init__(self, message: str, run: Run | None = None, clauses: Sequence[Clause] = ()) -> None:
        super().__init__(message)
        self.message, self.run, self.clauses = message, run, tuple(clauses)


class _Runner:
    def __init__(self, spec: ir.Spec, decl: ir.InstanceDecl, budget: Budget) -> None:
        self._spec, self._decl, self._budget = spec, decl, budget
        self._interpreter = Interpreter(instantiate(without_liveness(prepare_for_scenarios(spec, decl)), decl))
        self._read = make_expression_reader(spec, self._interpreter.domains(first_state(self._interpreter)).sizes)
        self._larger = LargerSettings(AllowedSizes(spec), decl)
        self._last_nodes = frozenset(map(EndOf, node_orders(spec)))

    def decide(self, scenario: s.ScenarioBlock) -> PropertyResult:
        """The result in this instance. It holds only if it also does with more room."""
        try:
            result = self._run(scenario)
            return self._confirm_with_room(scenario, result) if result.status is Status.HOLDS else result
        except Stopped as stop:
            return _unknown(scenario, f"out of {stop.limit}")
        except SpecError as error:
            if self._decl in self._spec.instances:
                raise
            return _unknown(scenario, f"it does not fit the changed instance: {error.diagnostics[0].message}")

    def first_trace(self, scenario: s.ScenarioBlock) -> Trace | None:
        runs = {_End(start): Run(start) for start in islice(self._interpreter.initial(), MAX_STATES)}
        try:
            for line in scenario.lines:
                if isinstance(line, s.StepLine) and not line.is_blocked:
                    for pattern in _resolve_steps(self._interpreter.instance, line):
                        runs, _ = self._take_step(pattern, runs, "")
        except _NotPassed, SpecError:
            return None
        return self._trace_of(next(iter(runs.values())))

    def _confirm_with_room(self, scenario: s.ScenarioBlock, result: PropertyResult) -> PropertyResult:
        """A quantifier or a choice meets the end of an order without a cut, so only a second run can notice that."""
        claims = [i for i, line in enumerate(scenario.lines) if isinstance(line, s.AssertLine) or line.is_blocked]
        if not claims or not self._room:
            return result
        options = " ".join(f"--set {word}" for word in setting_words(self._room))
        try:
            other = self._runner_with_room._run(replace(scenario, lines=scenario.lines[: claims[-1] + 1]))
        except SpecError as error:
            other = _unknown(scenario, error.diagnostics[0].message)
        if other.status is Status.HOLDS:
            return result
        message = f"it passes in this instance, but not with `{options}`: {other.message}"
        return replace(result, status=Status.UNKNOWN, place=other.place, message=message)

    @cached_property
    def _room(self) -> Settings:
        """Longer orders and higher bounds of numbers, where the spec allows them."""
        return self._larger.with_room({})

    @cached_property
    def _runner_with_room(self) -> _Runner:
        return _Runner(self._spec, self._larger.instance(self._room), self._budget)

    def _run(self, scenario: s.ScenarioBlock) -> PropertyResult:
        instance = self._interpreter.instance
        lines = scenario.lines
        patterns = {line: _resolve_steps(instance, line) for line in lines if isinstance(line, s.StepLine)}
        if (starts := self._interpreter.initial_if_few(MAX_STATES)) is None:
            return _unknown(
                scenario, f"the instance has more than {MAX_STATES:,} initial states; give its constants values"
            )
        result = PropertyResult(scenario.name.text, "scenario", Status.HOLDS, span_place(scenario.name.span))
        runs, missing = {_End(start): Run(start) for start in starts}, ""
        if (beyond := self._interpreter.cut_interpreter) and next(beyond.initial(), None):
            missing = "a constraint of the instance excludes an initial state"
        blocked = list[str]()
        for line in lines:
            is_step = isinstance(line, s.StepLine) and not line.is_blocked
            try:
                if isinstance(line, s.AssertLine):
                    self._require_true(line, runs)
                elif line.is_blocked:
                    self._require_blocked(patterns[line][0], runs)
                    blocked.append(f"line {line.span.line}: {self._explain_blocked(patterns[line][0], runs)}")
                else:
                    for pattern in patterns[line]:
                        runs, missing = self._take_step(pattern, runs, missing)
                if missing and not is_step:
                    raise _NotPassed(f"it is true in the runs that remain, but {missing}")
            except _NotPassed as end:
                if end.run is not None or result.status is Status.HOLDS:
                    result = self._not_passed(result, line.span, end)
                # An undecided `blocked` or `assert` changes no run, so it need not hide a later failure.
                if end.run is not None or is_step:
                    break
        return replace(result, message="; ".join(blocked)) if result.status is Status.HOLDS else result

    def _not_passed(self, result: PropertyResult, span: Span, end: _NotPassed) -> PropertyResult:
        return replace(
            result,
            status=Status.UNKNOWN if end.run is None else Status.VIOLATED,
            place=span_place(span),
            trace=None if end.run is None else self._trace_of(end.run),
            clauses=end.clauses,
            message=f"line {span.line}: {end.message}",
        )

    def _trace_of(self, run: Run) -> Trace:
        return trace_of_steps(self._interpreter, run.start, run.steps)

    # --- the three kinds of lines -------------------------------------------------------------------

    def _take_step(self, pattern: StepPattern, runs: _Runs, missing: str) -> tuple[_Runs, str]:
        """Return a run to each state that the step can lead to, and the reason why others are `missing`, if any are."""
        following: _Runs = {}
        cut: CutStep | None = None
        for end, run, step in self._attempts(pattern, runs):
            if isinstance(step, CutStep):
                cut = step
            else:
                following.setdefault(self._end_after(end, step), Run(run.start, (*run.steps, step)))
            if len(following) > MAX_STATES:
                raise _NotPassed(f"`{pattern.text}` leads to more than {MAX_STATES:,} states; add arguments")
        if following:
            if cut is not None and not missing:
                missing = f"a bound of the instance ({cut.bound}) stops a run at `{pattern.text}`; raise it"
            return following, missing
        if cut is not None:
            raise _NotPassed(f"`{pattern.text}` is stopped by a bound of the instance ({cut.bound}); raise it")
        if missing:
            raise _NotPassed(f"`{pattern.text}` is not possible in the runs that remain, but {missing}")
        end, run = next(iter(runs.items()))
        obstacles = self._obstacles(pattern, end)
        reasons = dict.fromkeys(text for each in obstacles for text in each.differences)
        clauses = [each.clause for each in obstacles if each.clause is not None]
        raise _NotPassed("; ".join([f"`{pattern.text}` is not possible", *reasons]), run, clauses)

    def _require_blocked(self, pattern: StepPattern, runs: _Runs) -> None:
        cut: CutStep | None = None
        for _, run, step in self._attempts(pattern, runs):
            if isinstance(step, EnabledStep):
                longer = Run(run.start, (*run.steps, step))
                name = event_text(self._trace_of(longer).steps[-1])
                raise _NotPassed(f"`{pattern.text}` must be blocked, but step {len(longer.steps)} is `{name}`", longer)
            cut = step
        if cut is not None:
            raise _NotPassed(f"only a bound of the instance ({cut.bound}) blocks `{pattern.text}`; raise it")

    def _explain_blocked(self, pattern: StepPattern, runs: _Runs) -> str:
        """Say what blocks a step, so that a line which passes for the wrong reason is noticed."""
        obstacles = (x for end in islice(runs, _MAX_EXPLAINED_STATES) for x in self._obstacles(pattern, end))
        reasons = dict.fromkeys(
            f"`{' '.join(each.clause.text.split())}` is false" if each.clause else each.differences[0]
            for each in obstacles
        )
        scope = f" (in {_MAX_EXPLAINED_STATES} of {len(runs):,} states)" if len(runs) > _MAX_EXPLAINED_STATES else ""
        return f"`{pattern.text}` is blocked because {', or '.join(reasons)}{scope}"

    def _require_true(self, line: s.AssertLine, runs: _Runs) -> None:
        formula, place = self._read(line.condition.span.text, ty.Bool()), span_place(line.span)
        for (state, _), run in runs.items():
            self._budget.check_time()
            try:
                clauses = explain_false(self._interpreter, [formula], state)
            except EvaluationError as error:
                raise _NotPassed(f"the assertion is undefined: {error.message}", run) from None
            if clauses:
                raise _NotPassed("the assertion is false", run, [replace(each, place=place) for each in clauses])

    # --- steps --------------------------------------------------------------------------------------

    def _end_after(self, end: _End, step: EnabledStep) -> _End:
        if not self._spec.processes:
            return _End(step.state)
        event = TraceWriter(self._interpreter, end.state).show_step(end.state, step).process
        return _End(step.state, end.calls.after(event))

    def _attempts(self, pattern: StepPattern, runs: _Runs) -> Iterator[tuple[_End, Run, EnabledStep | CutStep]]:
        """Yield the fitting steps that no guard disables. An undefined one fails the scenario."""
        for end, run in runs.items():
            self._budget.check_time()
            for step in pattern.attempts(self._interpreter, *end):
                if isinstance(step, FailedStep):
                    clause = Clause(step.error.span.text, place=span_place(step.error.span))
                    raise _NotPassed(f"`{pattern.text}` has an error: {step.error.message}", run, [clause])
                if not (isinstance(step, CutStep) and step.bound in self._last_nodes):
                    yield end, run, step

    def _obstacles(self, pattern: StepPattern, end: _End) -> list[Obstacle]:
        driver, state = Driver(self._interpreter.instance), end.state
        found: list[Obstacle] = []
        if pattern.events is not None and is_of_process(driver.spec, driver.spec.actions[pattern.actions[0]]):
            found += explain_thread_steps(driver, state, pattern.events, pattern.text).obstacles
            return found[:_MAX_OBSTACLES] or [Obstacle(pattern.text, "guard", differences=(_calls_text(end.calls),))]
        for number in pattern.actions:
            with suppress(SpecError):  # the action has no such choice in this state
                found += explain_action(driver, state, number, pattern.text).obstacles
        action = driver.spec.actions[pattern.actions[0]]
        is_received = action.message is not None and not pattern.picks
        place = "first in its queue" if receives_from_queue(driver.spec, action) else "in transit"
        absent = f"no such message is {place}" if is_received else "this state has no such message or choice"
        return found[:_MAX_OBSTACLES] or [Obstacle(pattern.text, "message", differences=(absent,))]
