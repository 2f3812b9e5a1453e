"""Why a formula is false: the part that fails, the values of its bound names, and what it reads."""

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import NamedTuple

from quorate.source import Span
from quorate.tla.errors import Refusal, Undefined
from quorate.tla.reference.calls import TRANSPARENT, compile_entry, evaluate_primed, unfold
from quorate.tla.reference.machine import Machine
from quorate.tla.reference.sets import binder_frames
from quorate.tla.reference.temporal import Witnesses, bound_values, is_temporal, move_to_position
from quorate.tla.reference.terms import Frame, Term
from quorate.tla.values.forms import Value

_MAX_TERMS = 300  # that are searched for reads
_BINDERS = frozenset({"forall", "exists", "choose", "set_map", "set_filter", "function_literal", "except"})


class Read(NamedTuple):
    """A variable, or its entry at some keys, in the state or after the step."""

    variable: str
    keys: tuple[Value, ...]
    is_primed: bool
    value: Value


class Change(NamedTuple):
    """A part of the subscript of an action, before and after a step."""

    span: Span
    before: Value
    after: Value


class Reason(NamedTuple):
    """`clause` is the first false conjunct, and `core` the innermost part of it that is false for the `witnesses`."""

    clause: Span
    witnesses: Witnesses
    core: Span
    reads: tuple[Read, ...] = ()
    changes: tuple[Change, ...] = ()


def reason_for(m: Machine, t: Term, frame: Frame, witnesses: Witnesses) -> Reason:
    """Return the reason for a term that is false at the beginning of the machine's run."""
    clause, changes, shown = None, tuple[Change, ...](), t
    while True:
        t, frame = unfold(m, t, frame)
        shown = shown if t.scope.module.in_library else t
        clause = clause or (None if t.kind == "\\land" else shown.span)
        if t.kind == "step_expr_or_stutter":
            changes = (*_subscript_changes(m, t.parts[1], frame),)
        if t.scope.module.in_library or (inner := _false_part(m, t, frame)) is None:
            break
        witnesses += bound_values(*inner) if t.kind == "forall" else ()
        t, frame = inner
    reads = () if is_temporal(m, t, set()) else _collect_reads(m, t, frame)
    return Reason(clause or shown.span, witnesses, shown.span, reads, changes)


class FalseConjunct(NamedTuple):
    """A part of a formula that is not true, and not a conjunction. `within` has the places of the conjuncts around it.

    It has no `reason` if it is undefined, or may be false only because `Nat` is listed up to a last number.
    """

    within: tuple[Span, ...]
    reason: Reason | None


@contextmanager
def with_last_number(m: Machine, number: int | None) -> Iterator[None]:
    """Make the machine list `Nat` and `Int` up to a number during a `with` block. With None, it refuses to."""
    last, m.last_number = m.last_number, number
    try:
        yield
    finally:
        m.last_number = last


def find_false_conjuncts(
    m: Machine, t: Term, frame: Frame, witnesses: Witnesses = (), within: tuple[Span, ...] = ()
) -> Iterator[FalseConjunct]:
    """Yield the conjuncts of a state formula that are not true, also behind definitions, `\\A` and `=>`."""
    whole = unfold(m, t, frame)[0]
    clause = t.span if whole.scope.module.in_library else whole.span
    try:
        yield from _find_false_parts(m, t, frame, witnesses, within, clause)
    except Undefined:  # it may rely on an earlier conjunct
        yield FalseConjunct(within, None)


def _find_false_parts(
    m: Machine, t: Term, frame: Frame, witnesses: Witnesses, within: tuple[Span, ...], clause: Span
) -> Iterator[FalseConjunct]:
    whole, inner = unfold(m, t, frame)
    if whole.kind == "\\land":
        for part in whole.parts:
            yield from find_false_conjuncts(m, part, inner, witnesses, (*within, part.span))
    elif whole.kind == "forall":
        body = whole.parts[-1]
        for each in binder_frames(m, whole)(inner):
            yield from _find_false_parts(m, body, each, witnesses + bound_values(body, each), within, clause)
    elif whole.kind == "\\implies":
        is_true, is_certain = _test_with_certainty(m, whole.parts[0], inner)
        for false in _find_false_parts(m, whole.parts[1], inner, witnesses, within, clause) if is_true else ():
            yield false if is_certain else false._replace(reason=None)
    else:
        is_true, is_certain = _test_with_certainty(m, t, frame)
        if not is_true:
            reason = reason_for(m, t, frame, witnesses)._replace(clause=clause) if is_certain else None
            yield FalseConjunct(within, reason)


def _test_with_certainty(m: Machine, t: Term, frame: Frame) -> tuple[bool, bool]:
    """Return the value of a formula, and whether it was found without listing an infinite set."""
    with suppress(Refusal), with_last_number(m, None):
        return bool(m.compile_test(t)(frame)), True
    return bool(m.compile_test(t)(frame)), False


def _false_part(m: Machine, t: Term, frame: Frame) -> tuple[Term, Frame] | None:
    match t.kind:
        case "\\land":
            return next(
                ((each, frame) for each in t.parts if not m.compile_test(each)(frame)), None
            )  # it can be random
        case "forall":
            false = (
                (t.parts[-1], each) for each in binder_frames(m, t)(frame) if not m.compile_test(t.parts[-1])(each)
            )
            return next(false, None)
        case "\\implies":
            return t.parts[1], frame
        case "step_expr_or_stutter":
            return t.parts[0], frame
        case "\\always" if not is_temporal(m, t.parts[0], set()):
            for position in range(m.position, len(m.run)):
                move_to_position(m, position)
                if not m.compile_test(t.parts[0])(frame):
                    return t.parts[0], frame
    return None


def _subscript_changes(m: Machine, t: Term, frame: Frame) -> Iterator[Change]:
    whole, inner = unfold(m, t, frame)
    if whole.kind == "tuple_literal":
        yield from (change for each in whole.parts for change in _subscript_changes(m, each, inner))
    elif whole.kind != "variable" and not t.scope.module.in_library:  # a trace shows the variables already
        with suppress(Refusal):
            before, after = m.compile(t)(frame), evaluate_primed(m, m.compile(t), frame)
            yield from [Change(t.span, before, after)] * (before != after)


def _collect_reads(m: Machine, root: Term, root_frame: Frame) -> tuple[Read, ...]:
    """Return the parts of the state that a term mentions outside of binders, as far as they have a value."""
    reads = dict[Read, None]()
    todo = [(root, root_frame, False)]
    for t, frame, is_primed in todo:
        with suppress(Refusal):
            if read := _as_read(m, t, frame, is_primed):
                reads[read] = None
            elif len(todo) < _MAX_TERMS and t.kind in TRANSPARENT:
                todo.append((*compile_entry(m, t)(frame), is_primed))
            elif len(todo) < _MAX_TERMS:
                outside = t.parts[: 1 if t.kind in _BINDERS else None]
                todo += ((each, frame, is_primed or t.kind == "\\prime") for each in outside)
    return tuple(reads)


def _as_read(m: Machine, whole: Term, whole_frame: Frame, is_primed: bool) -> Read | None:
    def value(t: Term, frame: Frame) -> Value:
        result: Value = evaluate_primed(m, m.compile(t), frame) if is_primed else m.compile(t)(frame)
        return result

    t, frame, keys, has_prime = whole, whole_frame, list[Value](), is_primed
    while t.kind in ("function_evaluation", "\\prime") and (t.kind != "\\prime" or not has_prime):
        given = [value(each, frame) for each in t.parts[1:]]
        keys[:0] = given if len(given) < 2 else [tuple(given)]
        has_prime |= t.kind == "\\prime"
        t, frame = unfold(m, t.parts[0], frame)
    return Read(t.detail.name, tuple(keys), has_prime, value(whole, whole_frame)) if t.kind == "variable" else None
