"""The division of a problem into nodes and the centre, and advice about what keeps the centre large."""

from collections.abc import Iterator, Sequence

from quorate.interpret.spans import span_text
from quorate.language import ir
from quorate.language.traverse import walk_with_callees
from quorate.reduction import ghost_fields, locality, polarity
from quorate.reduction.lifetimes import lifetimes
from quorate.reduction.native.task import ObservedPattern, Split
from quorate.reduction.polarity import Cause, SentUse, exact_kinds, uses_of_sent
from quorate.search.engine import require_supported
from quorate.search.problem import Goal, Problem
from quorate.source import Span


def split(problem: Problem) -> Split:
    """The nodes and the centre of a problem on the set network. Raises Unavailable."""
    require_supported(polarity.ALLOWED, problem)
    require_supported(locality.ALLOWED, problem)
    spec = problem.interpreter.spec
    places = locality.locality(spec)
    uses = uses_of_sent(spec, problem.goals, problem.stop_on)
    observed = (ObservedPattern(use.kind, use.pattern, use.cause is not None) for use in uses)
    mortal = lifetimes(spec, problem.goals, places, uses)
    return Split(
        places.local, places.owners, tuple(dict.fromkeys(observed)), mortal, _delayable_actions(spec, places, uses)
    )


def _delayable_actions(spec: ir.Spec, places: locality.Locality, uses: Sequence[SentUse]) -> frozenset[int]:
    """The actions that no step of another node can disable or change. Their steps can be silent, like a handler's."""
    shared = {v.name for v in spec.variables if v.kind != "sent"} - places.local

    def is_delayable(action: ir.ActionDecl) -> bool:
        if {use.cause for use in uses if use.owner is action} != {None}:
            return False
        accesses = (part for part in walk_with_callees(spec, action) if isinstance(part, ir.Read | ir.Assign))
        return shared.isdisjoint(part.name if isinstance(part, ir.Read) else part.variable for part in accesses)

    return frozenset(i for i, a in enumerate(spec.actions) if places.owners[i] is not None and is_delayable(a))


_FIELD = "let a handler store what the step needs in a field of its node"
_APART = "check this property in an instance of its own"
_ADVICE = {
    Cause.GUARD: ("a new message can disable the step", "record in a field of the node that it has sent the message"),
    Cause.BRANCH: ("it selects a branch", f"write one action for each branch, or {_FIELD}"),
    Cause.VALUE: ("a value depends on it", f"use `sent` only in `require` and `pick`, or {_FIELD}"),
    Cause.PROPERTY: ("a new message can undo a finding", _APART),
    Cause.STEP_PROPERTY: ("a step property reads it", _APART),
    Cause.PARTIAL: ("an operation that may be undefined depends on it", "evaluate that operation before `sent`"),
}


def obstacle_notes(problem: Problem) -> Iterator[str]:
    """A note for each kind of messages that is exact, and for each step that makes a field of a role shared."""
    spec = problem.interpreter.spec
    if unknown := ghost_fields.ALLOWED.obstacle(spec, *problem.goals):
        yield f"all fields of ghost records are kept: {unknown}"
    places, uses = locality.locality(spec), uses_of_sent(spec, problem.goals, problem.stop_on)
    mortal = {each.message for each in lifetimes(spec, problem.goals, places, uses)}
    yield from (_exact_kind_note(use, use.kind in mortal) for use in exact_kinds(uses).values())
    steps = {access.action.qualified: access for access in places.foreign if access.variable.role is not None}
    for name, access in steps.items():
        yield (
            f"`{access.variable.name}` is not reduced: `{name}` uses it at a "
            f"second node ({_file_and_line(access.span)}). "
            "To reduce it, let the nodes exchange a message"
        )


def _exact_kind_note(use: SentUse, can_die: bool) -> str:
    assert use.cause is not None
    why, advice = _ADVICE[use.cause]
    match use.owner:
        case ir.ActionDecl(qualified=name):
            pass
        case Goal(name=name):
            advice = _APART
    written = " ".join(span_text(use.span).split())
    place = f"`{f'sent {written}' if written == use.kind else written}` in `{name}` ({_file_and_line(use.span)})"
    until = " while a step can read them" if can_die else ""
    return f"`{use.kind}` messages are not reduced{until}, because of {place}: {why}. To reduce them, {advice}"


def _file_and_line(span: Span) -> str:
    return f"{span.source.name}:{span.line}"
