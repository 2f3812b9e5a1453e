"""Recurrences as weak fairness, so that each search for fair runs handles them.

A *tick* is an added step that changes only an observer. It is weakly fair where the goal is false, and the property
excludes it. A fair run must then disable it again and again, so the goal is true infinitely often.

If the goal is to take some steps, the tick is always enabled, and forms a fair choice with copies of these steps. So
one of them is taken infinitely often. The bound names are parameters of the tick and of the copies.
"""

from collections.abc import Iterator
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.liveness import original_action_numbers
from quorate.language.ir import build
from quorate.language.passes.step_tests import StepTests

_TICKED = "has ticked"
_OF_VIOLATION = "tick of the violation"


def recurrences_as_fairness(spec: ir.Spec, violation: ir.Recurrence | None = None) -> ir.Spec:
    """The spec whose only property has ticks in place of its recurrences, and one for what a `violation` repeats."""
    (property_,) = spec.liveness
    named = {f"tick {number}": each for number, each in enumerate(property_.recurring)}
    named |= {} if violation is None else {_OF_VIOLATION: violation}
    if not named:
        return spec
    observer = ir.VariableDecl(_TICKED, spec.span, t.Bool(), build.boolean(False, spec.span), "observer")
    return replace(
        spec,
        variables=(*spec.variables, observer),
        actions=(
            *spec.actions,
            *(action for name, each in named.items() for action in _tick_and_copies(spec, name, each)),
        ),
        liveness=(replace(property_, recurring=(), excluded=(*property_.excluded, *named)),),
    )


def without_violation_tick(property_: ir.Liveness) -> ir.Liveness:
    """The property with only its own assumptions. A tick that a run may take demands nothing."""
    return replace(property_, excluded=tuple(name for name in property_.excluded if name != _OF_VIOLATION))


def is_recurrence_action(action: ir.ActionDecl) -> bool:
    """Whether the action is a tick, or a copy in its choice."""
    return action.fairness is not None and action.fairness.of_recurrence


def _tick_and_copies(spec: ir.Spec, name: str, recurrence: ir.Recurrence) -> Iterator[ir.ActionDecl]:
    span, binders = recurrence.span, recurrence.binders

    def fair(action: ir.ActionDecl, where: ir.Expr) -> ir.ActionDecl:
        at = int(action.role is not None)  # the node stays the first parameter, and a message the last
        choice = ir.FairChoice((name,), tuple(range(at, at + len(binders))))
        parameters = (*action.parameters[:at], *binders, *action.parameters[at:])
        fairness = ir.Fairness("weak", where, span, choice, of_recurrence=True)
        return replace(action, parameters=parameters, fairness=fairness)

    negate = ir.Assign(_TICKED, build.not_(ir.Read(_TICKED, type=t.Bool(), span=span)), span)
    tick, pending = ir.ActionDecl(name, span, "action", None, (), (negate,)), build.not_(recurrence.goal)
    yield fair(tick, pending)
    tests = StepTests(spec, recurrence.taken)
    for action in (spec.actions[number] for number in original_action_numbers(spec).values()):
        if tests.applies_to(action):
            yield fair(tests.restrict_action(action), pending)
