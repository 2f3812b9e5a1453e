"""The steps that could prevent the violation of a liveness property, and the line that makes them fair."""

from collections.abc import Callable, Sequence
from functools import partial
from itertools import islice

from quorate.interpret.display import to_value
from quorate.interpret.domains import Value
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import EnabledStep, Interpreter, State
from quorate.interpret.process_events import process_of, step_title, written_name
from quorate.interpret.replay import consumed_message
from quorate.interpret.runs import Run
from quorate.language import ir
from quorate.language.passes.recurrences import is_recurrence_action
from quorate.language.passes.slow_steps import is_slow
from quorate.search.liveness.assumptions import join_words
from quorate.search.liveness.fairness_trials import FairnessTrials
from quorate.search.liveness.ignored_messages import describe_ignored
from quorate.search.liveness.replay import Loop, Violation
from quorate.verdict import show
from quorate.verdict.notes import Note, note_text

_MAX_NAMED_STEPS = 3  # steps that a text names
_ADDED = ir.Origin.FAULTS_END, ir.Origin.TURNS


def fairness_advice(interpreter: Interpreter, loop: Loop, violation: Violation, run: Run | None = None) -> str:
    """Return advice on the steps that could prevent this violation: a sentence without a full stop, or nothing.

    `run` ends with the loop.
    """
    edges = zip(loop.enabled, loop.states[1:], strict=False)  # a run names only one of the copies of a step
    taken = {group for enabled, after in edges for step, group in enabled.steps if step.state == after}
    stops = len(loop.states) == 1
    steps = [(step, group) for enabled in loop.enabled for step, group in enabled.steps]
    added = {n for n, a in enumerate(interpreter.spec.actions) if a.origin in _ADDED or is_recurrence_action(a)}
    steps = [(step, group) for step, group in steps if step.action not in added]
    allowed = [(step, group) for step, group in steps if _fits_assumptions(step, violation)]
    if not stops and _prolongs_round(interpreter.spec, loop):
        return "the round never ends, because handlers or actions outside of roles always send another message"
    if not stops and (kind := _kind_never_first_in_queue(interpreter.spec, loop)):
        hint = "if these faults eventually stop for good in the real system, write `assuming no`"
        fact = f"`{kind}` need not arrive, because its connection always breaks before it is first in its queue"
        return note_text(Note(fact, hint))
    if not stops and (starved := _starved_slow_step(interpreter.spec, loop)):
        return f"`{starved}` is slow, and is never enabled in the loop; other fair steps may keep it waiting"
    weak = [step for step, group in allowed if group is not None and group not in taken]
    unfair = [step for step, group in steps if group is None and step.state not in loop.states]
    wanted = [s for s in unfair if interpreter.spec.actions[s.action].may_be_fair and (s, None) in allowed]
    if weak or wanted:
        trials = FairnessTrials(interpreter, loop, violation)
        weak, wanted = (sorted(each, key=trials.distance_to_goal) for each in (weak, wanted))
        if note := _advise_strength(interpreter, loop, trials, weak) or _advise_fair(interpreter, loop, trials, wanted):
            return note_text(note)
    if wanted:
        names, verb, _ = _step_names_phrase(interpreter, loop, wanted)
        they = "it" if verb == "is" else "they"
        why = f"{names} {verb} enabled {_where(loop)}, but a run can still miss the goal if {they} {verb} fair"
    else:
        why = _why_stuck(interpreter, loop, unfair, added)
    ignored = describe_ignored(interpreter, run) if run and _changes_only_messages(interpreter.spec, loop) else ""
    return "; ".join(filter(None, (why, ignored)))


def changing_messages_advice(spec: ir.Spec, steps: Sequence[EnabledStep]) -> str:
    """Return the advice on `fair lossy by kind`, if these steps lose all messages of a kind on some link.

    They are one round of a run that never comes back to a state, so its messages can differ in each round.
    """
    lost, received = set[tuple[str, Value]](), set[tuple[str, Value]]()
    for step in steps:
        action = spec.actions[step.action]
        if (taken := consumed_message(action, step)) is None:
            continue
        kind, message = taken
        fields = next(len(decl.fields) for decl in spec.messages if decl.name == kind)
        is_duplicated = any(value for binder, value in step.choices if binder.origin is ir.Origin.DUPLICATED)
        if fields and (network := spec.network_of(kind)).fair and not network.by_kind and not is_duplicated:
            (lost if action.kind == "lose" else received).add((kind, message[fields:]))
    if not (kinds := sorted({f"`{kind}`" for kind, _ in lost - received})):
        return ""
    fact = f"a link loses each new {join_words(kinds)}, because only equal messages count as sent again"
    hint = "if real links deliver some of them whatever they contain, write `fair lossy by kind` in the network line"
    return note_text(Note(fact, hint))


def _advise_strength(
    interpreter: Interpreter, loop: Loop, trials: FairnessTrials, weak: list[EnabledStep]
) -> Note | None:
    """Return the advice to make some of these weakly fair steps strongly fair, if that helps."""
    actions = _actions_of(weak)
    helpful, needs_all = _select_helpful(actions, partial(trials.prevents_violation, are_strong=True, weak=actions))
    if not helpful:
        return None
    names, verb, it = _step_names_phrase(
        interpreter, loop, [step for step in weak if step.action in helpful], needs_all
    )
    hint = f"`strongly fair` would claim that the real system cannot miss all these chances to take {it}"
    return Note(f"{names} {verb} enabled again and again, but not always", hint)


def _advise_fair(
    interpreter: Interpreter, loop: Loop, trials: FairnessTrials, unfair: list[EnabledStep]
) -> Note | None:
    """Return the advice to make some of these steps fair, if that helps. It prefers weak fairness."""
    for word, are_strong in (("fair", False), ("strongly fair", True)):
        helps = partial(trials.prevents_violation, are_strong=are_strong)
        helpful, needs_all = _select_helpful(_actions_of(unfair), helps)
        if helpful:
            steps = [step for step in unfair if step.action in helpful]
            names, verb, it = _step_names_phrase(interpreter, loop, steps, needs_all)
            fix = _fairness_fix([interpreter.spec.actions[action] for action in helpful], word, needs_all)
            claim = f"the real system always takes {it} in the end, without an outside request or a fault"
            fact = f"{names} {verb} enabled {_where(loop)}, but not fair"
            return Note(fact, f"only if {claim}, {fix}")
    return None


def _select_helpful(actions: list[int], helps: Callable[[Sequence[int]], bool]) -> tuple[list[int], bool]:
    """Return the first actions that help alone, or else some that help together, and whether all of them are needed."""
    if alone := [*islice((action for action in actions if helps([action])), _MAX_NAMED_STEPS)]:
        return alone, False
    if len(actions) < 2 or not helps(actions):
        return [], False
    needed = actions
    for action in reversed(actions):
        if helps(others := [other for other in needed if other != action]):
            needed = others
    return needed, True


def _actions_of(steps: list[EnabledStep]) -> list[int]:
    return [*dict.fromkeys(step.action for step in steps)]


def _where(loop: Loop) -> str:
    return "in the last state" if len(loop.states) == 1 else "in the loop"


def _why_stuck(interpreter: Interpreter, loop: Loop, unfair: list[EnabledStep], added: set[int]) -> str:
    """Describe a loop that no fairness would end. The `unfair` steps leave it. `added` actions do not count."""
    stops = len(loop.states) == 1
    if stops and any(interpreter.spec.actions[step.action].may_be_fair for step in unfair):
        return "no fair step is enabled in the last state"
    idle = stops and any(after == loop.states[0] for _, after in interpreter.expand(loop.states[0]).steps)
    has_fair_links = any(network.fair for network in interpreter.spec.networks)
    if idle and unfair and has_fair_links:
        return "only faults change the last state; messages that are sent or received again have no effect"
    if not stops and has_fair_links and _changes_only_messages(interpreter.spec, loop):
        return "messages that are sent or received again have no effect"
    if stops and not unfair and any(action not in added for action, _ in interpreter.expand(loop.states[0]).steps):
        return "no step changes the last state"
    if stops:
        return f"{'only faults are' if unfair else 'no step is'} enabled in the last state"
    return ""


def _fits_assumptions(step: EnabledStep, violation: Violation) -> bool:
    """Return whether the assumptions allow the step in a loop.

    To make any other step fair would only leave fewer runs to check.
    """
    try:
        return step.action not in violation.excluded and violation.assumed(step.state)
    except EvaluationError:
        return False


def _starved_slow_step(spec: ir.Spec, loop: Loop) -> str:
    """Return the name of a fair step that is slow, if the loop enables no slow step. Otherwise an empty text."""
    slow = [number for number, action in enumerate(spec.actions) if is_slow(action)]
    if any(step.action in slow for enabled in loop.enabled for step, _ in enabled.steps):
        return ""
    return next((written_name(spec.actions[number]) for number in slow if spec.actions[number].fairness), "")


def _kind_never_first_in_queue(spec: ir.Spec, loop: Loop) -> str:
    """Return a kind of message that the loop sends over fair-lossy links and drops with its queue, if any."""
    channels = [number for number, variable in enumerate(spec.variables) if variable.kind == "channels"]
    queues = [[queue for number in channels for row in state[number] for queue in row] for state in loop.states]
    waiting = [{message for queue in state_queues for message in queue} for state_queues in queues]
    first = {queue[0] for state_queues in queues for queue in state_queues if queue}
    dropped = set.union(*waiting) - set.intersection(*waiting) - first
    return min((kind for kind, _ in dropped if spec.network_of(kind).fair), default="")


def _changes_only_messages(spec: ir.Spec, loop: Loop) -> bool:
    """Whether a loop changes only the messages in transit."""
    others = [number for number, variable in enumerate(spec.variables) if not _is_link_variable(variable)]
    return all(state[number] == loop.states[0][number] for state in loop.states for number in others)


def _is_link_variable(variable: ir.VariableDecl) -> bool:
    return variable.holds_messages or variable.origin is ir.Origin.ARRIVALS


def _prolongs_round(spec: ir.Spec, loop: Loop) -> bool:
    """Return whether a loop receives messages, all within one synchronous round."""
    actions = [spec.actions[step.action] for step in loop.steps]
    is_synchronous = spec.network is not None and spec.network.synchronous
    return (
        is_synchronous
        and any(a.is_handler for a in actions)
        and all(a.origin is not ir.Origin.NEXT_ROUND for a in actions)
    )


def _fairness_fix(actions: Sequence[ir.ActionDecl], word: str, needs_all: bool) -> str:
    """Return advice on how to make one or all of these actions fair, with this `word`.

    It suggests a line outside of the step, since that also works for a step of a base, and for `heal`.
    """
    action = actions[0]
    if action.fairness is not None and action.fairness.choice is not None:
        span = action.fairness.span
        return f"widen its arguments or its condition in the `fair any` at {span.source.name}:{span.line}"
    if action.fairness is not None:
        return f"weaken the condition after `fair where` for `{action.family_name}`"
    lines = dict.fromkeys(f"`{word} {each.family_name}`" for each in actions if each.fairness is None)
    if needs_all and len(lines) > 1:
        return f"add the lines {join_words(lines)} at the end of the spec"
    return f"add the line {' or '.join(lines)} at the end of the spec"


def _step_names_phrase(
    interpreter: Interpreter, loop: Loop, steps: list[EnabledStep], needs_all: bool = False
) -> tuple[str, str, str]:
    """Return a phrase that names the first step of each action, with the verb and the pronoun that agree with it."""
    first: dict[int, str] = {}
    for step in steps:
        first.setdefault(step.action, step_name(interpreter, loop.states[0], step))
    *others, last = list(dict.fromkeys(first.values()))[: None if needs_all else _MAX_NAMED_STEPS]
    if not others:
        return last, "is", "it"
    return f"{', '.join(others)} and {last}", "are", "each of them" if needs_all else "one of them"


def step_name(interpreter: Interpreter, state: State, step: EnabledStep) -> str:
    """Return the step as traces name it: `enter(p0)`, `s0 grant(c0)`, or `c0 on Grant` without the message."""
    action = interpreter.spec.actions[step.action]
    domains = interpreter.domains(state)
    chosen = step.choices[: len(action.parameters) - (action.is_handler or action.sends_queued_message)]
    values = [show(to_value(domains, binder.type, value)) for binder, value in chosen]
    if (process := process_of(interpreter.spec, action)) is not None:
        thread = f"{values[0]} {process.name}" + (f"({', '.join(values[1:])})" if values[1:] else "")
        return f"`{thread}{step_title(interpreter.spec, action).removeprefix(process.qualified)}`"
    if action.process_step is not None:
        return f"`{step_title(interpreter.spec, action)}`"
    node = f"{values.pop(0)} " if action.role and values else ""
    return f"`{node}{action.label}" + (f"({', '.join(values)})`" if values else "`")
