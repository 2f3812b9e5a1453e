"""A run of one instance that a person extends step by step, and questions about its current state.

A `Session` does not read commands or print. So tests and editors can use it in the same way as `quorate explore`.
"""

from collections.abc import Callable, Iterable
from contextlib import AbstractContextManager
from functools import cached_property, reduce
from itertools import islice

from quorate.check.steering.saved_runs import SavedRun, replay_run
from quorate.check.steering.waypoints import unrecorded_sent_errors
from quorate.check.steps.names import actions_named
from quorate.check.steps.thread_patterns import EventPattern, ServedCalls, UnknownPart, resolve_thread_steps
from quorate.check.steps.why import StepReasons, explain_action, explain_thread_steps
from quorate.conform.stepping.single_step import Driver
from quorate.debugger.until import search_nearest
from quorate.debugger.walk import DisabledSteps, NamedStep, Walk, command_error
from quorate.interpret.display import to_value
from quorate.interpret.evaluation_errors import EvaluationError, guard_recursion
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import CutStep, EnabledStep, FailedStep, Interpreter, State
from quorate.interpret.process_events import is_of_process, written_step_names
from quorate.interpret.replay import TraceWriter, trace_of_steps
from quorate.interpret.spans import span_place
from quorate.interpret.watching import Watcher, property_named
from quorate.interpret.witness import deadlock_note, explain_false, explain_true
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.load import make_expression_reader
from quorate.language.passes.claims import without_liveness
from quorate.language.passes.pipelines import prepare_for_stepping
from quorate.report.text.trace import event_text
from quorate.search.answer import Answer
from quorate.search.problem import first_state
from quorate.search.progress import Progress
from quorate.source import SpecError
from quorate.verdict import Clause, PropertyResult, ShownValue, Status, Trace
from quorate.verdict.values import sizes_text


class Session(Walk[EnabledStep]):
    """A run of a spec."""

    def __init__(self, spec: ir.Spec, decl: ir.InstanceDecl) -> None:
        super().__init__()
        self.spec, self.decl = spec, decl
        # Ghost state is kept, unlike in a search, so that expressions can use it.
        bounded = without_liveness(prepare_for_stepping(spec, decl))
        self._interpreter = Interpreter(instantiate(bounded, decl))
        self._start = first_state(self._interpreter)
        self._cut_off: tuple[State, tuple[EnabledStep, ...]] | None = None

    @property
    def sizes(self) -> tuple[tuple[str, str], ...]:
        """The sizes, constants and limits of the instance, as text."""
        return self._interpreter.instance.sizes

    @property
    def title(self) -> str:
        return f"{self.spec.name}, instance {self.decl.name}: {sizes_text(self.sizes)}"

    def recursion_guard(self) -> AbstractContextManager[object]:
        """The block for a command, in which too deep a recursion is an error."""
        return guard_recursion(self.spec)

    @property
    def names(self) -> frozenset[str]:
        """The names that commands and expressions can contain."""
        spec = self.spec
        types = (*spec.sorts, *spec.orders, *spec.records, *spec.messages)
        declared = (*types, *spec.variables, *spec.constants, *spec.definitions)
        actions = (each for each in spec.actions if not is_of_process(spec, each))
        names = *(each.name for each in (*declared, *actions)), *(written_step_names(spec) if spec.processes else ())
        return frozenset(word for name in names for word in name.replace(".", " ").split())

    @property
    def trace(self) -> Trace:
        """The run up to the current position."""
        return trace_of_steps(self._interpreter, self._start, self._taken[: self.position])

    @property
    def watched_trace(self) -> Trace:
        """The run up to the current position, with the values of the watched expressions."""
        return Watcher(self.spec, self.watched).annotate_trace(self.trace)

    @property
    def _state(self) -> State:
        return self._taken[self.position - 1].state if self.position else self._start

    @property
    def _is_cut_off(self) -> bool:
        """Whether a constraint cuts the run off here. A saved counterexample can end like this."""
        return (self._start, self._taken[: self.position]) == self._cut_off

    def _require_steps(self) -> None:
        if self._is_cut_off:
            raise command_error("the run is outside of a constraint, so no step follows", "go to the state before")

    # --- steps --------------------------------------------------------------------------------------

    def steps(self) -> tuple[NamedStep[EnabledStep], ...]:
        """The enabled steps, always in the same order."""
        if self._is_cut_off:
            return ()
        state = self._state
        writer = TraceWriter(self._interpreter, state)
        return tuple(NamedStep(each, writer.show_step(state, each)) for each in self._interpreter.enabled_steps(state))

    def disabled_steps(self) -> DisabledSteps:
        """The steps that would be enabled in a larger instance, and those that are undefined."""
        found = [] if self._is_cut_off else list(self._interpreter.steps(self._state))
        bounds = dict.fromkeys(each.bound for each in found if isinstance(each, CutStep))
        return DisabledSteps(tuple(bounds), tuple(each.error for each in found if isinstance(each, FailedStep)))

    def preview(self, step: NamedStep[EnabledStep]) -> Trace:
        """The trace of this step alone, from the current state."""
        return trace_of_steps(self._interpreter, self._state, [step.taken], from_anywhere=True)

    def is_step(self, text: str) -> bool:
        """Whether the text names steps of the spec, enabled or not."""
        return bool(actions_named(self._interpreter.spec, text) or self._thread_patterns(text))

    def steps_named(self, text: str) -> tuple[NamedStep[EnabledStep], ...]:
        if not (patterns := self._thread_patterns(text)):
            return super().steps_named(text)
        events = ((step, step.shown.process) for step in self.steps() if step.taken.action in patterns)
        calls = reduce(ServedCalls.after, (step.process for step in self.trace.steps), ServedCalls())
        fitting = [step for step, event in events if event and patterns[step.taken.action].fits_after(calls, event)]
        equal = [step for step in fitting if text in (step.name, event_text(step.shown, "scenario"))]
        return tuple(equal or fitting)

    def _thread_patterns(self, text: str) -> dict[int, EventPattern]:
        try:
            return resolve_thread_steps(self._interpreter.instance, text)
        except UnknownPart as error:
            if actions_named(self._interpreter.spec, text):
                return {}
            raise command_error(error.message, error.hint) from None

    def restart(self, number: int) -> None:
        """Begin a new run in the initial state with this number, from 1."""
        found = next(islice(self._interpreter.initial(), number - 1, None), None) if number > 0 else None
        if found is None:
            raise command_error(f"there is no initial state {number}", "`start` goes to the start of the run")
        self._start, self._taken, self.position = found, (), 0

    @property
    def has_other_starts(self) -> bool:
        """Whether there are several initial states."""
        return len(list(islice(self._interpreter.initial(), 2))) > 1

    # --- questions ----------------------------------------------------------------------------------

    def value(self, text: str) -> tuple[ShownValue, tuple[Clause, ...]]:
        """The value of an expression in the current state, and for a condition the reason why it is true or false."""
        expr, state = self._expression(text), self._state
        try:
            value = self._interpreter.evaluate(expr, state)
            shown = to_value(self._interpreter.domains(state), expr.type, value)
            if not isinstance(expr.type, ty.Bool):
                return shown, ()
            explain = explain_true if value else explain_false
            return shown, explain(self._interpreter, [expr], state)
        except EvaluationError as error:
            raise SpecError([error.diagnostic]) from None

    def explain_steps(self, text: str = "") -> tuple[StepReasons, ...]:
        """For each action that the text names, why the steps that it fits are enabled or disabled.

        Without a text, the actions are those without an enabled step.
        """
        self._require_steps()
        driver, state = Driver(self._interpreter.instance), self._state
        if patterns := self._thread_patterns(text):
            return (explain_thread_steps(driver, state, patterns, text),)
        if text:
            actions = actions_named(driver.spec, text)
            if not actions:
                labels = (
                    written_step_names(driver.spec) if driver.spec.processes else [x.label for x in driver.spec.actions]
                )
                names = ", ".join(f"`{label}`" for label in labels[:8])
                raise command_error(f"`{text}` does not name a step", f"the steps are {names}")
            return _valid_results(lambda action: explain_action(driver, state, action, text), actions)
        enabled = {step.taken.action for step in self.steps()}
        idle = [(i, is_of_process(driver.spec, each)) for i, each in enumerate(driver.spec.actions) if i not in enabled]
        of_threads = (
            explain_thread_steps(driver, state, {i: EventPattern()}) for i, is_generated in idle if is_generated
        )
        others = (explain_action(driver, state, i) for i, is_generated in idle if not is_generated)
        return *others, *(each for each in of_threads if each.obstacles)

    def properties(self) -> tuple[PropertyResult, ...]:
        """The results of all invariants and lemmas in the current state, and of `step` properties for the last step."""
        checked = ("invariant", "lemma", "step") if self.position else ("invariant", "lemma")
        found = [self._property_result(p) for p in self.spec.properties if p.kind in checked]
        if not self._is_cut_off and self._interpreter.is_stuck(self._state):
            found.append(self._deadlock_result())
        return tuple(found)

    def _deadlock_result(self) -> PropertyResult:
        """The result for a state in which only faults can be enabled."""
        try:
            status = Status.HOLDS if self._interpreter.may_stop(self._state) else Status.VIOLATED
        except EvaluationError as error:
            return PropertyResult("Deadlock", "deadlock", Status.UNKNOWN, message=error.message)
        return PropertyResult("Deadlock", "deadlock", status, message=deadlock_note(self._interpreter, self._state))

    def _property_result(self, declared: ir.Property) -> PropertyResult:
        old = self._taken[self.position - 2].state if self.position > 1 else self._start
        before = old if declared.kind == "step" else None
        at = span_place(declared.span)
        try:
            clauses = explain_false(self._interpreter, declared.clauses, self._state, before)
        except EvaluationError as error:
            return PropertyResult(declared.name, declared.kind, Status.UNKNOWN, at, message=error.message)
        status = Status.VIOLATED if clauses else Status.HOLDS
        return PropertyResult(declared.name, declared.kind, status, at, clauses=clauses)

    def run_until(self, text: str, most: int | None, progress: Callable[[Progress], None] | None = None) -> Answer:
        """Search breadth-first for the nearest state in which a condition is true, and go there if it is found.

        The search ends after about `most` states, or with a keyboard interrupt.
        """
        condition = self._expression(text, ty.Bool())
        self._require_steps()
        answer, steps = search_nearest(self.spec, self._interpreter, self._state, condition, most, progress)
        self._extend(steps)
        return answer

    # --- expressions --------------------------------------------------------------------------------

    def watch(self, text: str) -> None:
        super().watch(text.strip())

    @cached_property
    def _read_expression(self) -> Callable[[str, ty.Type | None], ir.Expr]:
        return make_expression_reader(self.spec, self._interpreter.domains(self._start).sizes)

    def _expression(self, text: str, wanted: ty.Type | None = None) -> ir.Expr:
        expr = property_named(self.spec, text) or self._read_expression(text, wanted)
        if errors := list(unrecorded_sent_errors(self.spec, expr, "Q0741")):
            raise SpecError(errors)
        return expr

    # --- saved runs ---------------------------------------------------------------------------------

    def adapt_saved_run(self, run: SavedRun) -> SavedRun:
        """A saved run without the steps that only fair runs have."""
        return run.without_fair_steps(self.spec)

    def repeat_saved_run(self, run: SavedRun) -> int:
        """Repeat the steps of a saved run as far as possible, and return their number."""
        done = replay_run(self._interpreter, run)
        self._start, self._taken, self.position = done.start, done.steps, len(done.steps)
        self._cut_off = (done.start, done.steps) if done.is_cut_off else None
        return self.position


def _valid_results(function: Callable[[int], StepReasons], arguments: Iterable[int]) -> tuple[StepReasons, ...]:
    """The results for all arguments that are valid. Raises SpecError if there are none."""
    found: list[StepReasons] = []
    errors: list[SpecError] = []
    for argument in arguments:
        try:
            found.append(function(argument))
        except SpecError as error:
            errors.append(error)
    if not found:
        raise errors[0]
    return tuple(found)
