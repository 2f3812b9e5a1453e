"""The reasons why the steps of an action are disabled in a state."""

from collections.abc import Sequence
from dataclasses import replace
from typing import Literal

from quorate.check.steps.names import matching_indices, notation_of
from quorate.conform.stepping.obstacles import blocked_obstacle
from quorate.conform.stepping.single_step import BlockedStep, Driver
from quorate.interpret.closures import Env
from quorate.interpret.evaluate import PICKS
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import EnabledStep, State
from quorate.interpret.replay import TraceWriter
from quorate.interpret.witness import bindings
from quorate.language import ir
from quorate.language.traverse import walk_parts
from quorate.source import Diagnostic, SpecError
from quorate.support.frozen import frozen
from quorate.verdict import Obstacle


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


@frozen
class _Attempt:
    """An attempt to take a step. `blocked` is None if the step is enabled."""

    name: str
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
        if any(binder.uid not in choice for binder in self.decl.parameters):
            return self.decl.qualified
        chosen = tuple((binder, choice[binder.uid]) for binder in self.decl.parameters)
        taken = EnabledStep(self.number, chosen + choice.get(PICKS, ()), self.state)
        return notation_of(self.text)(self.writer.show_step(self.state, taken))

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
                found.append(_Attempt(self.name({**result.env, **choice}), result))
            else:
                found.append(_Attempt(self.name(choice | {PICKS: result.taken.choices[len(choice) :]}), None))
        return found or [_Attempt(self.name(choice), BlockedStep(self.number, choice, self.state))]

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
