"""The reasons why the steps of an action are disabled in a state."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Literal

from quorate.check.steps.names import matching_indices, notation_of
from quorate.check.steps.thread_patterns import EventPattern
from quorate.conform.stepping.obstacles import blocked_obstacle
from quorate.conform.stepping.single_step import BlockedStep, Driver
from quorate.interpret.closures import Env
from quorate.interpret.evaluate import PICKS
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import EnabledStep, State
from quorate.interpret.process_events import ProcessEvents, describe_thread_variables, process_of
from quorate.interpret.replay import TraceWriter
from quorate.interpret.witness import bindings
from quorate.language import ir
from quorate.language.traverse import walk_parts
from quorate.report.text.threads import place_text
from quorate.source import Diagnostic, SpecError
from quorate.support.frozen import frozen
from quorate.verdict import Obstacle, Step

_MAX_REASONS = 3
_OTHER_STEPS = ir.Origin.ADDRESSED, ir.Origin.OTHER_ENDING  # guards that select between generated steps


@frozen
class StepReasons:
    """The names of the steps that are `enabled`, and the obstacles of the others.

    There is one obstacle for each reason. The obstacles that an action checks last are listed first.
    """

    enabled: tuple[str, ...]
    obstacles: tuple[Obstacle, ...]


def explain_action(driver: Driver, state: State, action: int, text: str = "") -> StepReasons:
    """The reasons for the steps of an action that `text` fits, by default all.

    Raises SpecError (Q0741) if the action has other choices of its parameters, but none that the text fits.
    """
    picks = frozenset(part.binder.name for part in walk_parts(driver.spec) if isinstance(part, ir.Pick))
    steps = _ActionSteps(driver, state, action, text, picks, TraceWriter(driver, state))
    choices = list(bindings(driver, steps.decl.parameters, state, {}))
    if not choices:
        return StepReasons((), _obstacles(driver, steps.attempts({})[:1]))
    names = [steps.name(choice) for choice in choices]
    fitting = steps.matching_indices(names)
    if not fitting:
        hint = f"it can be {', '.join(f'`{name}`' for name in names[:3])}{', …' * (len(names) > 3)}"
        raise SpecError([Diagnostic("Q0741", f"`{text}` is not a possible step in this state", hint=hint)])
    found = [attempt for i in fitting for attempt in steps.decisive_attempts(choices[i])]
    enabled = dict.fromkeys(attempt.name for attempt in found if attempt.blocked is None)
    blocked = [attempt for attempt in found if attempt.blocked is not None]
    # A node does not receive the messages for other nodes, so these are not steps in any state.
    possible = [each for each in blocked if each.blocked and each.blocked.origin is not ir.Origin.ADDRESSED]
    return StepReasons(tuple(enabled), _obstacles(driver, possible if possible or enabled else blocked))


def explain_thread_steps(
    driver: Driver, state: State, patterns: Mapping[int, EventPattern], text: str = ""
) -> StepReasons:
    """The reasons for the steps of processes that fit the patterns of their actions.

    If no thread is at such a step, the obstacle of the `text` says what the threads can do instead, or where they are.
    """
    writer, fitting, others, places = TraceWriter(driver, state), list[_Attempt](), list[str](), list[str]()
    for number, pattern in patterns.items():
        steps = _ActionSteps(driver, state, number, "", frozenset(), writer)
        for choice in bindings(driver, steps.decl.parameters, state, {}):
            event = steps.show(choice).process
            if event is None or not pattern.has_thread(event):
                continue
            if event.thread is not None and (place := _other_place(driver, state, steps.decl, choice)):
                places.append(f"{event.thread.name} {place}")
                continue
            for attempt in steps.attempts(choice):
                tried = attempt.step.process if attempt.step else None
                if tried is not None and pattern.fits(tried, is_complete=attempt.blocked is None):
                    fitting.append(attempt)
                elif attempt.blocked is None:
                    others.append(f"`{attempt.name}` is enabled instead")
    if enabled := tuple(dict.fromkeys(each.name for each in fitting if each.blocked is None)):
        return StepReasons(enabled, ())
    if fitting or not text:
        real = [each for each in fitting if each.blocked and each.blocked.origin not in _OTHER_STEPS]
        return StepReasons((), _obstacles(driver, real or fitting))
    reasons = tuple(dict.fromkeys(others or places))[:_MAX_REASONS] or ("no such request is in transit",)
    return StepReasons((), (Obstacle(text, "guard", differences=reasons),))


def _other_place(driver: Driver, state: State, action: ir.ActionDecl, choice: Env) -> str:
    """Return where the thread of a step is, or an empty text if the step begins there."""
    process = process_of(driver.spec, action)
    assert process is not None and action.process_step is not None
    keys = [choice[binder.uid] for binder in action.parameters[: len(process.parameters)]]
    if (position := ProcessEvents(driver, state).position_of(process, keys)) == action.process_step.position:
        return ""
    return place_text(describe_thread_variables(driver.spec)[process.variable].pauses[position])


@frozen
class _Attempt:
    """An attempt to take a step. `blocked` is None if the step is enabled."""

    name: str
    step: Step | None
    blocked: BlockedStep | None


@frozen
class _ActionSteps:
    """The steps of an action in a state, enabled or not, and the text that their names should fit."""

    driver: Driver
    state: State
    number: int
    text: str
    picks: frozenset[str]
    writer: TraceWriter

    @property
    def decl(self) -> ir.ActionDecl:
        return self.driver.spec.actions[self.number]

    def name(self, choice: Env) -> str:
        """The name of a step that may be disabled, with the values that it has picked."""
        return self._attempt(choice, None).name

    def _attempt(self, choice: Env, blocked: BlockedStep | None) -> _Attempt:
        if any(binder.uid not in choice for binder in self.decl.parameters):
            return _Attempt(self.decl.qualified, None, blocked)
        step = self.show(choice)
        return _Attempt(notation_of(self.text)(step), step, blocked)

    def show(self, choice: Env) -> Step:
        chosen = tuple((binder, choice[binder.uid]) for binder in self.decl.parameters)
        taken = EnabledStep(self.number, chosen + choice.get(PICKS, ()), self.state)
        return self.writer.show_step(self.state, taken)

    def matching_indices(self, names: Sequence[str]) -> Sequence[int]:
        """The indices of the step names that match the user's text."""
        if not self.text:
            return range(len(names))
        return matching_indices(self.text, names, self.picks)

    def attempts(self, choice: Env) -> list[_Attempt]:
        """One attempt for each value that the step can pick."""
        found: list[_Attempt] = []
        for result in self.driver.try_action(self.state, self.number, choice):
            if isinstance(result, BlockedStep):
                found.append(self._attempt({**result.env, **choice}, result))
            else:
                found.append(self._attempt(choice | {PICKS: result.taken.choices[len(choice) :]}, None))
        return found or [self._attempt(choice, BlockedStep(self.number, choice, self.state))]

    def decisive_attempts(self, choice: Env) -> list[_Attempt]:
        """The attempts that succeed, or else the one that came closest to it."""
        attempts = self.attempts(choice)
        wanted = [attempts[i] for i in self.matching_indices([attempt.name for attempt in attempts])] or attempts
        return [each for each in wanted if each.blocked is None] or [max(wanted, key=_failure_position)]


def _obstacles(driver: Driver, attempts: Sequence[_Attempt]) -> tuple[Obstacle, ...]:
    """One obstacle for each reason, with the number of steps that have the same one."""
    groups: dict[tuple[object, ...], list[_Attempt]] = {}
    for attempt in sorted(attempts, key=_failure_position, reverse=True):
        assert attempt.blocked is not None
        groups.setdefault((id(attempt.blocked.condition), str(attempt.blocked.stop)), []).append(attempt)
    return tuple(_obstacle(driver, group) for group in groups.values())


def _obstacle(driver: Driver, group: Sequence[_Attempt]) -> Obstacle:
    blocked = group[0].blocked
    assert blocked is not None
    kind: Literal["guard", "undefined"] = "undefined" if isinstance(blocked.stop, EvaluationError) else "guard"
    reason = blocked_obstacle(driver, blocked)
    return replace(reason, kind=kind, action=group[0].name, arguments=(), others=len(group) - 1)


def _failure_position(attempt: _Attempt) -> tuple[int, int]:
    """The position in the file of the condition that is false, or of the operation that stopped the step."""
    cause = attempt.blocked and (attempt.blocked.condition or attempt.blocked.stop)
    return (cause.span.line, cause.span.column) if cause else (0, 0)
