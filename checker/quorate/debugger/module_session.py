"""A run of a module of TLA+ that a person extends step by step. Its expressions are in TLA+."""

import re
from collections import defaultdict
from contextlib import AbstractContextManager, ExitStack
from dataclasses import replace
from functools import cached_property
from itertools import islice

from quorate.bounds import Constraint
from quorate.check.modules import ModuleInstance
from quorate.check.steering.module_runs import replay_module_run
from quorate.check.steering.saved_runs import SavedRun
from quorate.check.steps.names import matching_indices
from quorate.check.steps.why import StepReasons
from quorate.debugger.until import COMPILED_STATES
from quorate.debugger.walk import DisabledSteps, NamedStep, Walk, command_error
from quorate.report.text.trace import event_text
from quorate.search.answer import Answer, End, SearchFinding
from quorate.search.options import Options
from quorate.search.progress import OnProgress
from quorate.tla.direct.evaluator.interface import Row, Successor
from quorate.tla.direct.model.system import Claim, ClaimLevel
from quorate.tla.direct.results.replay import DEADLOCK_RESULT, undecided_result
from quorate.tla.direct.walks.stepping import ModuleStepper
from quorate.tla.errors import Undefined
from quorate.tla.loading import allow_deep_calls
from quorate.tla.read.configuration import Word
from quorate.tla.reference.temporal import Form
from quorate.tla.reporting.shown import to_shown
from quorate.tla.reporting.watching import ModuleWatcher
from quorate.tla.values.forms import State
from quorate.verdict import Clause, Obstacle, PropertyResult, ShownValue, Status, Step, Trace
from quorate.verdict.values import sizes_text


class ModuleSession(Walk[Successor]):
    """It loads the evaluator at its first use, and keeps it until `close`."""

    def __init__(self, instance: ModuleInstance) -> None:
        super().__init__()
        self._instance, self._module, self._resources = instance, instance.module, ExitStack()
        self._model, self._reference = instance.module.model, instance.module.reference
        self._expressions: dict[str, Word] = {}
        self._model.behaviour()

    @cached_property
    def _stepper(self) -> ModuleStepper:
        return self._resources.enter_context(self._instance.open_stepper("explore", Options()))

    @cached_property
    def _start(self) -> Row:
        return next(self._stepper.initial_states())

    def close(self) -> None:
        self._resources.close()

    def recursion_guard(self) -> AbstractContextManager[object]:
        return allow_deep_calls(self._instance.request.path)

    @property
    def title(self) -> str:
        sizes = sizes_text(self._model.sizes())
        return f"{self._instance.name}, instance {self._instance.request.instance}" + f": {sizes}" * bool(sizes)

    @property
    def names(self) -> frozenset[str]:
        values = (each.name for each in self._model.config.model_values(self._model.order))
        added = {each.text for each in self._expressions.values()}
        return frozenset(each for each in (*self._model.root.names, *values) if each.isidentifier()) - added

    @property
    def _run(self) -> list[Row]:
        return [self._start, *(each.values for each in self._taken[: self.position])]

    @property
    def _state(self) -> State:
        return self._stepper.replay.state_of(self._run[-1])

    @property
    def trace(self) -> Trace:
        return self._stepper.replay.traces.trace_with_steps(self._run, self._taken[: self.position])

    @property
    def watched_trace(self) -> Trace:
        return ModuleWatcher(self._module, self.watched).add_to_trace(self.trace)

    # --- steps --------------------------------------------------------------------------------------

    def _last_cut(self) -> str | None:
        """The constraint that cuts the last step. A saved run can end with such a step."""
        return self._stepper.cutting_constraint(*self._run[-2:]) if self.position else None

    def _all_steps(self) -> list[tuple[Successor, str | None]]:
        """Each with the constraint that cuts it. None follows a step that is cut."""
        stepper, row = self._stepper, self._run[-1]
        if self._last_cut():
            return []
        return [(each, stepper.cutting_constraint(row, each.values)) for each in stepper.expand(row).steps]

    def steps(self) -> tuple[NamedStep[Successor], ...]:
        traces = self._stepper.replay.traces
        return tuple(NamedStep(each, traces.step(each)) for each, cut in self._all_steps() if not cut)

    def disabled_steps(self) -> DisabledSteps:
        bounds = tuple(dict.fromkeys(Constraint(cut) for _, cut in self._all_steps() if cut))
        try:
            if self._stepper.expand(self._run[-1]).has_error:
                list(self._reference.successors(self._state))
        except Undefined as error:
            return DisabledSteps(bounds, (error,))
        return DisabledSteps(bounds, ())

    def preview(self, step: NamedStep[Successor]) -> Trace:
        return self._stepper.replay.traces.trace_with_steps([self._run[-1], step.taken.values], [step.taken])

    def is_step(self, text: str) -> bool:
        return any(label.name == re.split(r"\W", text)[0] for label in self._stepper.system.actions.labels)

    def restart(self, number: int) -> None:
        found = next(islice(self._stepper.initial_states(), number - 1, None), None) if number > 0 else None
        if found is None:
            raise command_error(f"there is no initial state {number}", "`start` goes to the start of the run")
        self._start, self._taken, self.position = found, (), 0

    @property
    def has_other_starts(self) -> bool:
        return len([*islice(self._stepper.initial_states(), 2)]) > 1

    # --- questions ----------------------------------------------------------------------------------

    def _expression(self, text: str) -> Word:
        if text not in self._expressions:
            self._expressions[text] = self._module.define_expression("<command>", text)
        return self._expressions[text]

    def value(self, text: str) -> tuple[ShownValue, tuple[Clause, ...]]:
        name, state, traces = self._expression(text).text, self._state, self._stepper.replay.traces
        value = self._reference.value(name, state)
        reason = self._reference.explain_violation(name, [state], 0, {Form.NOW}) if value is False else None
        return to_shown(value, self._model.order), () if reason is None else (traces.clause(reason, is_of_step=False),)

    def explain_steps(self, text: str = "") -> tuple[StepReasons, ...]:
        if text and not self.is_step(text):
            known = ", ".join(dict.fromkeys(f"`{x.name}`" for x in islice(self._stepper.system.actions.labels, 8)))
            raise command_error(f"`{text}` does not name a step", f"the steps are {known}")
        enabled = self.steps_named(text) if text else self.steps()
        groups: dict[tuple[str, object], list[Obstacle]] = defaultdict(list)
        for (action, arguments, _), reason in self._reference.disabled_choices(self._state):
            step = Step(action, "action", tuple((name, to_shown(x, self._model.order)) for name, x in arguments))
            if (
                matching_indices(text, [event_text(step)])
                if text
                else all(each.shown.action != action for each in enabled)
            ):
                clause = self._stepper.replay.traces.clause(reason, is_of_step=False)
                groups[action, clause.place].append(Obstacle(event_text(step), "guard", clause=clause))
        obstacles = tuple(replace(first, others=len(others)) for first, *others in groups.values())
        names = tuple(dict.fromkeys(each.name for each in enabled if text))
        if text and not (names or obstacles):
            raise command_error(
                f"`{text}` is not a possible step in this state", "`steps` lists those that a constraint cuts"
            )
        return (StepReasons(names, obstacles),) if names or obstacles else ()

    def properties(self) -> tuple[PropertyResult, ...]:
        skipped = ClaimLevel.INITIALLY if self.position else ClaimLevel.IN_STEPS
        found = [self._claim_result(each) for each in self._stepper.system.safety_claims if each.level is not skipped]
        steps, has_error = self._stepper.expand(self._run[-1])
        is_stuck = self._model.config.check_deadlock and not (steps or has_error)
        return *found, *[replace(DEADLOCK_RESULT, status=Status.VIOLATED)] * is_stuck

    def _claim_result(self, claim: Claim) -> PropertyResult:
        """The replay only adds the reason, because it evaluates the whole property and not this part."""
        value, result = self._stepper.satisfies(claim, self._run), undecided_result(claim)
        if value:
            return replace(result, status=Status.HOLDS)
        violated, message = None, "the search cannot evaluate it here; try `eval`"
        try:
            violated = self._stepper.replay.violation_at_end(claim, self._run)
        except Undefined as error:
            message = error.message
        if value is None:
            return replace(result, message=message)
        return violated or replace(result, status=Status.VIOLATED)

    def run_until(self, text: str, most: int | None, progress: OnProgress = None) -> Answer:
        stepper, options = self._stepper, Options(states=most or COMPILED_STATES)
        is_true = self._reference.value((word := self._expression(text)).text, self._state)
        if not isinstance(is_true, bool):
            raise command_error(f"`{text}` is not a condition", "compare it with a value")
        if is_true:
            return Answer(End.FOUND, 1, 0, 0, 1, (), (), {}, (SearchFinding(0, ()),))
        if cut := self._last_cut():
            return Answer(End.COMPLETE, 1, 0, 0, 0, (), (), {Constraint(cut): 1}, ())
        answer, run = stepper.shortest_run_to(self._run[-1], stepper.system.state_formula(word), options, progress)
        self._extend(stepper.replay.traces.steps_of(run))
        return answer

    # --- saved runs ---------------------------------------------------------------------------------

    def adapt_saved_run(self, run: SavedRun) -> SavedRun:
        return run

    def repeat_saved_run(self, run: SavedRun) -> int:
        self._start, steps = replay_module_run(self._stepper, run)
        self._taken, self.position = tuple(steps), len(steps)
        return self.position
