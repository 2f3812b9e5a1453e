"""Explanations of rejected events: for each candidate action, the obstacle and the relevant values."""

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import islice

from quorate.conform.match.conflicts import cells_at_fault, contradicted_cells, last_changes, last_message_event
from quorate.conform.match.differences import count_differences, describe_message, differences
from quorate.conform.match.event_matching import EventMatcher
from quorate.conform.match.search import Rejection
from quorate.conform.match.successors import Successors
from quorate.conform.resolve.calls import is_call_named
from quorate.conform.resolve.events import ResolvedEvent
from quorate.conform.resolve.patterns import MessagePattern
from quorate.conform.stepping.decisions import explain_effects
from quorate.conform.stepping.folding import UndecidedStep
from quorate.conform.stepping.obstacles import blocked_obstacle, shown_arguments
from quorate.conform.stepping.single_step import BlockedStep, TakenStep
from quorate.interpret.closures import Env
from quorate.interpret.interpreter import State
from quorate.interpret.spans import span_place
from quorate.language import types as ty
from quorate.language.passes.call_records import ended_call
from quorate.verdict import EventAtFault, Obstacle

_MAX_OBSTACLES = 12  # obstacles in a report


def rejected_event(steps: Successors, rejection: Rejection) -> EventAtFault:
    """The event at which a search ended, with its obstacles."""
    resolved, event = rejection.ordered.resolved, rejection.ordered.resolved.event
    names = ", ".join(steps.driver.spec.actions[c.action].qualified for c in resolved.candidates)
    action = names or event.action or "no step"
    obstacles: tuple[Obstacle, ...] = (Obstacle(action, "undefined", differences=tuple(steps.undecided.values())),)
    if rejection.ordered.order_error:
        obstacles = (Obstacle(action, "message", differences=(rejection.ordered.order_error,)),)
    elif resolved.outside:
        obstacles = (Obstacle(event.action or "each action", "value", differences=(resolved.outside,)),)
    else:
        with suppress(UndecidedStep):
            obstacles = _obstacles(steps, rejection)
    where, node = event.where, None if event.node is None else str(event.node)
    return EventAtFault(where.file, where.line, where.text, node, event.action, obstacles, event.code)


def _obstacles(steps: Successors, rejection: Rejection) -> tuple[Obstacle, ...]:
    """The obstacles, without repetitions. Attempts that came closest to the event are first."""
    if (left := steps.left_of_input.get(rejection.ordered.resolved.place)) is not None and left.core is not None:
        rejection = replace(rejection, ordered=replace(rejection.ordered, resolved=left))
    alike: dict[tuple[object, ...], list[tuple[State, TakenStep | BlockedStep]]] = {}
    for state, result in rejection.tried:
        alike.setdefault(_failure_key(result), []).append((state, result))
    found = [_obstacle(steps, rejection, attempts) for attempts in islice(alike.values(), _MAX_OBSTACLES)]
    found = found or [_obstacle_without_attempt(steps, rejection)]
    closest = {"effect": 0, "guard": 1, "message": 2, "undefined": 3}
    return tuple(sorted(found, key=lambda obstacle: (closest[obstacle.kind], len(obstacle.fields))))


def summarize_obstacle(obstacle: Obstacle) -> str:
    """The obstacle in a few words and without values, so that it is the same for all events of one kind."""
    if obstacle.clause is not None:
        return f"`{' '.join(obstacle.clause.text.split())}` is false"
    if obstacle.fields:
        return f"differs in {', '.join(obstacle.fields)}"
    if obstacle.kind == "value":
        return "a value is outside of its type"
    if obstacle.kind == "guard":
        return obstacle.differences[0]
    return "no such message or step" if obstacle.kind == "message" else "the step cannot be evaluated"


def _obstacle(
    steps: Successors, rejection: Rejection, attempts: Sequence[tuple[State, TakenStep | BlockedStep]]
) -> Obstacle:
    """The obstacle of attempts that failed in the same way. Of steps with other effects, it shows the closest one."""
    matcher, resolved, (state, result) = steps.matcher, rejection.ordered.resolved, attempts[0]
    if isinstance(result, BlockedStep):
        found = blocked_obstacle(matcher.driver, result, _describe_absent_message(matcher, resolved, result))
    else:
        taken = [(state, done) for state, done in attempts if isinstance(done, TakenStep)]
        state, result = min(taken, key=lambda step: count_differences(matcher, resolved, *step))
        found = _effect_obstacle(matcher, resolved, state, result)
    trail = rejection.trails.get(id(result), rejection.point.trail)
    earlier = last_changes(steps.driver.spec, trail, cells_at_fault(steps.cells, resolved, (state, result)))
    return replace(found, others=len(attempts) - 1, earlier=earlier)


def _obstacle_without_attempt(steps: Successors, rejection: Rejection) -> Obstacle:
    resolved, state, trail = rejection.ordered.resolved, rejection.point.run.state, rejection.point.trail
    found = _no_step_obstacle(
        steps.matcher, resolved, state, steps.messages.why_not_receivable(rejection.runs, resolved)
    )
    if isinstance(resolved.received, str):
        return replace(found, earlier=last_message_event(trail, resolved.received))
    with suppress(UndecidedStep):
        return replace(
            found, earlier=last_changes(steps.driver.spec, trail, contradicted_cells(steps.cells, resolved, state))
        )
    return found


def _failure_key(result: TakenStep | BlockedStep) -> tuple[object, ...]:
    if isinstance(result, TakenStep):
        return (result.taken.action, "effect")
    return (result.action, id(result.condition), id(result.binder), str(result.stop))


def _effect_obstacle(matcher: EventMatcher, resolved: ResolvedEvent, state: State, done: TakenStep) -> Obstacle:
    action = matcher.driver.spec.actions[done.taken.action]
    fields, sentences = differences(matcher, resolved, state, done)
    names: Env = {binder.uid: value for binder, value in done.taken.choices}
    return Obstacle(
        ended_call(action) or action.qualified,
        "effect",
        shown_arguments(matcher.driver, state, done.taken.action, names),
        differences=sentences,
        place=span_place(action.span),
        fields=fields,
        conditions=explain_effects(matcher.driver, state, done.taken, fields),
    )


def _describe_absent_message(matcher: EventMatcher, resolved: ResolvedEvent, blocked: BlockedStep) -> str:
    """The description of the message that the step would receive, or an empty text."""
    binder = blocked.binder
    if binder is None or not isinstance(binder.type, ty.Message) or binder.uid not in blocked.env:
        return ""
    message = describe_message(matcher, MessagePattern(binder.type.name, tuple(enumerate(blocked.env[binder.uid]))))
    name = f" ({resolved.received})" if isinstance(resolved.received, str) else ""
    return f"{message}{name} {_not_in_transit_text(matcher, binder.type.name)}"


def _not_in_transit_text(matcher: EventMatcher, kind: str) -> str:
    queued = kind in matcher.transit_kinds and matcher.driver.spec.network_of(kind).kind == "fifo"
    return "is not in transit" + ", or not first in its queue" * queued


def _no_step_obstacle(matcher: EventMatcher, resolved: ResolvedEvent, state: State, received: str) -> Obstacle:
    """The obstacle if no step could be tried: there is no candidate action, or no such message."""
    names = [matcher.driver.spec.actions[c.action].qualified for c in resolved.candidates]
    is_input = resolved.core is not None and resolved.received is None
    if is_input and resolved.sent:
        unsent = dict.fromkeys(f"none sends {describe_message(matcher, pattern)}" for _, pattern in resolved.sent)
        fields = tuple(sorted({pattern.kind for _, pattern in resolved.sent}))
        return Obstacle("each sequence of steps", "effect", differences=tuple(unsent), fields=fields)
    if is_input or (resolved.idle and (resolved.event.action or not resolved.set)):
        fields, sentences = differences(matcher, resolved, state, None)
        return Obstacle(resolved.event.action or "no step", "effect", differences=sentences, fields=fields)
    if (call := resolved.event.action) and any(
        is_call_named(matcher.driver.spec.actions[each.action], call) for each in resolved.candidates
    ):
        reason = f"no such thread of {resolved.event.node} can reach the end of a call of `{call}` here"
        return Obstacle(call, "guard", differences=(reason,))
    if resolved.candidates and not matcher.possible_candidates(resolved, state):
        changed, kinds = matcher.required_effects(resolved, state)
        fields = tuple(matcher.driver.spec.variables[i].short_name for i in sorted(changed))
        effects = [*(f"changes `{name}`" for name in fields), *(f"sends {kind}" for kind in sorted(kinds))]
        reason = f"no action that fits the event {' and '.join(effects)}"
        return Obstacle("each action", "effect", differences=(reason,), fields=(*fields, *sorted(kinds)))
    if isinstance(resolved.received, str):
        reason = received
    elif resolved.received is not None:
        reason = (
            f"{describe_message(matcher, resolved.received)} {_not_in_transit_text(matcher, resolved.received.kind)}"
        )
    else:
        reason = "no step of the spec matches the event"
    return Obstacle(", ".join(names) or (resolved.event.action or "no step"), "message", differences=(reason,))
