"""Each `fair any` as one weakly fair action, which picks one of its steps.

The parameters of that action are the names of the `forall`. It picks a member of the choice and the other parameters of
this member, runs its body, and requires its `where`. So for given values of the names, its outcomes are exactly the
steps that the fairness condition counts. If it stays enabled, and each outcome changes the state, the choice stays
enabled, so one of these steps happens. It need not be the same member that stays enabled.

No member may be left out, since its step would satisfy the condition in place of a helpful one. The exception is a step
under `assuming no`: from some point on, it does not happen, so one of the others does.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from functools import partial, reduce
from typing import NamedTuple

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.liveness import match_any_step
from quorate.language.ir import build
from quorate.language.passes.step_tests import StepTests
from quorate.language.traverse import Body, body_with_fresh_uids, with_fresh_uids

_MAX_NAMED = 3  # members in the name of a choice


class _Member(NamedTuple):
    """An action with its part of a fairness condition. `places` has the positions of the names of the `forall`."""

    action: ir.ActionDecl
    fairness: ir.Fairness
    places: tuple[int, ...]


def choice_actions(spec: ir.Spec, actions: Iterable[ir.ActionDecl]) -> Iterator[ir.ActionDecl]:
    """One action for each choice between these actions. No obligation says that a condition with `old` is defined, so
    a choice is left out if that may be undefined.
    """
    choices, names = defaultdict[object, list[_Member]](list), list[str]()
    for action in actions:
        for fairness in action.fairness_conditions:
            if (choice := fairness.choice) is not None:
                choices[choice.actions, choice.number].append(_Member(action, fairness, choice.parameters))
    for members in choices.values():
        if not any(has_partial_outcome(spec, member.fairness) for member in members):
            names.append(name := _choice_name(members))
            yield _merge(spec, members, name if names.count(name) == 1 else f"{name} ({names.count(name)})")


def has_partial_outcome(spec: ir.Spec, fairness: ir.Fairness) -> bool:
    return fairness.outcome is not None and not Analysis(spec).is_total(fairness.outcome)


def _choice_name(members: Sequence[_Member]) -> str:
    names = [*dict.fromkeys(member.action.qualified for member in members)]
    return "any " + " or ".join(names if len(names) <= _MAX_NAMED else (names[0], "…", names[-1]))


def _merge(spec: ir.Spec, members: Sequence[_Member], name: str) -> ir.ActionDecl:
    span = members[0].fairness.span
    shared = tuple(_shared_parameter(members, number) for number in range(len(members[0].places)))
    numbers = [ir.Const(number, type=ty.Int(), span=span) for number in range(len(members))]
    member = ir.Binder("member", ty.Int(), ir.Interval(numbers[0], numbers[-1], type=ty.Set(ty.Int()), span=span), span)
    branches = tuple(
        (build.compare(build.use(member), "==", number), body_with_fresh_uids(_member_body(spec, each, shared), {}))
        for number, each in zip(numbers, members, strict=True)
    )
    body = (ir.Pick(member, None, span), ir.Choice(branches, (ir.Require(build.boolean(False, span), span),), span))
    return ir.ActionDecl(name, span, "action", None, shared, body, fairness=ir.Fairness("weak", None, span))


def _shared_parameter(members: Sequence[_Member], number: int) -> ir.Binder:
    """A parameter for a name of the `forall`. It has each value that the parameter of some member can have."""
    prefixes = [member.action.parameters[: member.places[number] + 1] for member in members]
    first = prefixes[0][-1]
    if any(prefix[-1].domain is None for prefix in prefixes):
        return ir.Binder(first.name, first.type, None, first.span)
    type_ = ty.Set(ty.erase_ranges(first.type))
    domains = (ir.SetOf(prefix, None, build.use(prefix[-1]), type=type_, span=first.span) for prefix in prefixes)
    domain = reduce(partial(build.set_operation, "union"), map(with_fresh_uids, domains))
    return ir.Binder(first.name, first.type, domain, first.span)


def _member_body(spec: ir.Spec, member: _Member, shared: Sequence[ir.Binder]) -> Body:
    action, fairness, places = member
    start: list[ir.Statement] = []
    for place, parameter in enumerate(action.parameters):
        values = [build.use(name) for name, own in zip(shared, places, strict=True) if own == place]
        tests = [build.compare(build.use(parameter), "==", value) for value in values]
        if len(values) == 1 and parameter.domain is None:
            start.append(ir.Let(parameter, values[0], parameter.span))
        else:
            start.append(ir.Pick(parameter, build.all_of(tests) if tests else None, parameter.span))
    if fairness.where is not None:  # it may be undefined if a guard is false
        action = replace(action, body=(*action.body, ir.Require(build.old(fairness.where), fairness.span)))
    if fairness.outcome is not None:  # a step that only sends a message again changes nothing here, but it counts
        return (*start, *action.body, *StepTests(spec, [match_any_step(fairness.outcome)]).match_statements(action))
    return (*start, *action.body)
