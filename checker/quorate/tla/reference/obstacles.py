"""Why the actions of a module are disabled in a state: the conjunct at which each of their choices fails."""

from collections.abc import Iterator
from contextlib import suppress
from typing import NamedTuple

from quorate.tla.errors import Refusal
from quorate.tla.reference.calls import TRANSPARENT, compile_entry, unfold, variable_key
from quorate.tla.reference.machine import Machine
from quorate.tla.reference.reasons import Reason, reason_for
from quorate.tla.reference.sets import binder_frames
from quorate.tla.reference.steps import compile_step
from quorate.tla.reference.temporal import Witnesses, bound_values
from quorate.tla.reference.terms import Frame, Term
from quorate.tla.values.forms import State


class Choice(NamedTuple):
    """An action with its arguments and later choices. While it `is_open`, a definition within it gives the name."""

    action: str
    arguments: Witnesses = ()
    is_open: bool = True


class DisabledChoice(NamedTuple):
    choice: Choice
    reason: Reason


def find_disabled_choices(
    m: Machine, t: Term, frame: Frame, choice: Choice, assigned: State
) -> Iterator[DisabledChoice]:
    """Yield each choice of an action that gives no step. `assigned` has the values of the new state so far."""
    m.after = assigned
    if t.kind in TRANSPARENT and not variable_key(m, t) and not t.scope.module.in_library:
        choice = _choice_for_call(m, t, frame) if t.kind == "definition" and choice.is_open else choice
        yield from find_disabled_choices(m, *compile_entry(m, t)(frame), choice, assigned)
    elif t.kind == "\\lor":
        yield from (
            disabled for each in t.parts for disabled in find_disabled_choices(m, each, frame, choice, assigned)
        )
    elif t.kind == "exists" and (frames := [*binder_frames(m, t)(frame)]):
        for each in frames:
            inner = choice._replace(arguments=choice.arguments + bound_values(t.parts[-1], each))
            yield from find_disabled_choices(m, t.parts[-1], each, inner, assigned)
    elif t.kind == "\\land":
        yield from _disabled_in_conjunction(m, t, frame, choice, assigned)
    elif not any(True for _ in compile_step(m, t)(frame, assigned)):
        reason = Reason(t.span, (), t.span)
        with suppress(Refusal):
            m.after = assigned
            reason = reason_for(m, t, frame, ())
        yield DisabledChoice(choice, reason)


def _disabled_in_conjunction(
    m: Machine, t: Term, frame: Frame, choice: Choice, assigned: State
) -> Iterator[DisabledChoice]:
    """Yield the disabled choices of a conjunction. A conjunct of `Next` itself can choose among actions."""
    states = [assigned]
    for part in t.parts:
        following = [after for state in states for after in compile_step(m, part)(frame, state)]
        is_choice = unfold(m, part, frame)[0].kind in ("\\lor", "exists")
        is_open = choice.is_open and (len(t.parts) == 1 or (choice == Choice("Next") and is_choice))
        if is_open or not following:
            yield from find_disabled_choices(m, part, frame, choice._replace(is_open=is_open), states[0])
        if not (states := following):
            return


def split_actions(m: Machine, t: Term, frame: Frame, choice: Choice) -> Iterator[tuple[Choice, Term, Frame]]:
    """Yield the branches of an action, each with its last definition and its bound names. No argument is evaluated."""
    if t.kind in TRANSPARENT and not variable_key(m, t) and not t.scope.module.in_library:
        named = choice._replace(action=t.path[-1][0]) if t.kind == "definition" and t.path else choice
        yield from split_actions(m, *compile_entry(m, t)(frame), named)
    elif t.kind == "\\lor" or (t.kind == "\\land" and len(t.parts) == 1):
        yield from (branch for part in t.parts for branch in split_actions(m, part, frame, choice))
    elif t.kind == "exists":
        for inner in binder_frames(m, t)(frame):
            arguments = choice.arguments + bound_values(t.parts[-1], inner)
            yield from split_actions(m, t.parts[-1], inner, choice._replace(arguments=arguments))
    else:
        yield choice, t, frame


def _choice_for_call(m: Machine, t: Term, frame: Frame) -> Choice:
    arguments: Witnesses = ()
    for name, part in zip(t.detail.parameters or (), t.parts, strict=False):
        with suppress(Refusal):
            arguments += ((name, m.compile(part)(frame)),)
    return Choice(t.path[-1][0] if t.path else "Next", arguments)
