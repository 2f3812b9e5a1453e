"""Temporal formulas, on a behaviour that ends in a loop. They are evaluated at the machine's `position` in it."""

from collections.abc import Collection, Iterator
from enum import Enum, auto
from typing import NamedTuple

from quorate.tla.errors import Unsupported
from quorate.tla.reference.calls import TRANSPARENT, argument_cells, compile_entry, unfold, used_parts
from quorate.tla.reference.expressions import compile_arm_choice
from quorate.tla.reference.machine import AFTER, NOW, Machine, Rule, with_arity, with_place
from quorate.tla.reference.scopes import Slot
from quorate.tla.reference.sets import binder_frames
from quorate.tla.reference.steps import is_constant
from quorate.tla.reference.terms import Code, Frame, Term
from quorate.tla.values.forms import Value

type Witnesses = tuple[tuple[str, Value], ...]

_MAX_DEPTH = 50  # ends a recursion


class Form(Enum):
    """A formula P without time, `[]P`, or any other."""

    NOW = auto()
    ALWAYS = auto()
    LIVENESS = auto()


class Conjunct(NamedTuple):
    """A conjunct of a property, with the values of the quantifiers around it."""

    is_liveness: bool
    term: Term
    frame: Frame
    witnesses: Witnesses


def move_to_position(m: Machine, position: int) -> None:
    m.position, m.now = position, m.run[position]
    m.after = m.run[position + 1 if position + 1 < len(m.run) else m.loop_from]


def is_temporal(m: Machine, t: Term, seen: set[Term]) -> bool:
    if t in seen:
        return False
    seen.add(t)
    if t.kind in RULES or (t.kind == "unsupported" and any(c.type.startswith("temporal") for c in t.node.children)):
        return True
    bodies = [m.body(t.detail, len(t.parts))] if t.kind == "definition" else []
    return any(is_temporal(m, each, seen) for each in (*used_parts(m, t), *bodies))


def is_temporal_in(m: Machine, t: Term, frame: Frame) -> bool:
    if t not in m.temporal_terms:
        m.temporal_terms[t] = is_temporal(m, t, set())
    cells = argument_cells(m, t, frame, set()) if len(frame) > 1 else ()  # the frame of a module has no arguments
    return m.temporal_terms[t] or any(is_temporal_in(m, each.term, each.frame) for each in cells)


def uses_time(m: Machine, t: Term, frame: Frame, depth: int = _MAX_DEPTH) -> bool:
    """Whether a term is temporal. Unlike `is_temporal_in`, it follows each argument to see whether it is used."""
    if not is_temporal_in(m, t, frame):
        return False
    t, frame = unfold(m, t, frame)
    if t.kind in RULES or not depth:
        return True
    if t.kind == "unsupported":
        return is_temporal_in(m, t, frame)
    unbound = (None,)  # the value of a bound name does not matter
    return any(uses_time(m, x, frame + unbound * (x.scope.depth - len(frame)), depth - 1) for x in t.parts)


def bare_formula(m: Machine, t: Term, frame: Frame) -> tuple[Term, Frame]:
    t, frame = unfold(m, t, frame)
    return bare_formula(m, t.parts[0], frame) if t.kind == "\\lor" and len(t.parts) == 1 else (t, frame)


def form_of(m: Machine, t: Term, frame: Frame) -> Form:
    whole, inner = bare_formula(m, t, frame)
    if not uses_time(m, whole, inner):
        return Form.NOW
    return Form.LIVENESS if whole.kind != "\\always" or uses_time(m, whole.parts[0], inner) else Form.ALWAYS


def is_false_for_step(m: Machine, t: Term, frame: Frame) -> bool:
    """Whether a term is `[]A`, where A reads the next state and is false at the machine's position."""
    if form_of(m, t, frame) is not Form.ALWAYS:
        return False
    always, inner = bare_formula(m, t, frame)
    m.reads = 0
    return not m.compile_test(always.parts[0])(inner) and bool(m.reads & AFTER)


def bound_values(body: Term, frame: Frame) -> Witnesses:
    """Return the names of a binder with their values, from its body."""
    slots = [(name, entry) for name, entry in body.scope.entries.items() if isinstance(entry, Slot)]
    return tuple(
        (name, frame[slot.index][slot.component[0]] if slot.component else frame[slot.index]) for name, slot in slots
    )


def conjuncts(m: Machine, t: Term, frame: Frame, specification: Term | None) -> list[Conjunct]:
    """Split a property. As in TLC, `Spec => P` counts as `P` if `Spec` is the `specification`."""
    assumed = specification and bare_formula(m, specification, frame)[0]

    def split(t: Term, frame: Frame, witnesses: Witnesses) -> list[Conjunct]:
        whole, inner = bare_formula(m, t, frame)
        if form_of(m, t, frame) is not Form.LIVENESS:
            return [Conjunct(False, t, frame, witnesses)]
        if whole.kind == "\\implies" and bare_formula(m, whole.parts[0], inner)[0] is assumed:
            return split(whole.parts[1], inner, witnesses)
        if whole.kind == "\\land":
            return [part for each in whole.parts for part in split(each, inner, witnesses)]
        if whole.kind == "forall":
            body, frames = whole.parts[-1], binder_frames(m, whole)(inner)
            return [part for each in frames for part in split(body, each, witnesses + bound_values(body, each))]
        return [Conjunct(True, t, frame, witnesses)]

    return split(t, frame, ())


def is_left_out(m: Machine, t: Term, frame: Frame, names: Collection[str]) -> bool:
    """Whether a temporal formula stands for a definition with one of the names, or is the fairness of one."""
    if not names or not is_temporal_in(m, t, frame):
        return False
    while t.kind in TRANSPARENT and _called_name(t) not in names:
        t, frame = compile_entry(m, t)(frame)
    if t.kind == "fairness":
        t = t.parts[1]
        while t.kind == "let_in":
            t = t.parts[0]
    return _called_name(t) in names


def _called_name(t: Term) -> str:
    return t.path[-1][0] if t.kind == "definition" and t.path else ""


def holds_without(m: Machine, t: Term, frame: Frame, left_out: Collection[str]) -> bool:
    """Evaluate a formula in which the fairness that is `left_out` is true, unless a run would lose by that."""
    if is_left_out(m, t, frame, left_out):
        return True
    whole, inner = unfold(m, t, frame)
    match whole.kind if left_out and is_temporal_in(m, t, frame) else "":
        case "\\land" | "\\lor" as kind:
            return (all if kind == "\\land" else any)(holds_without(m, x, inner, left_out) for x in whole.parts)
        case "forall" | "exists" as kind:
            values = (holds_without(m, whole.parts[-1], x, left_out) for x in binder_frames(m, whole)(inner))
            return all(values) if kind == "forall" else any(values)
        case "\\implies":
            return not m.compile_test(whole.parts[0])(inner) or holds_without(m, whole.parts[1], inner, left_out)
        case "if_then_else" | "case":
            return holds_without(m, compile_arm_choice(m, whole, lambda arm: arm)(inner), inner, left_out)
    return bool(m.compile_test(t)(frame))


def evaluate_parts(m: Machine, t: Term, frame: Frame, left_out: Collection[str]) -> None:
    """Evaluate each formula without time within a term, except those that a name or a constant condition leaves out."""
    if is_left_out(m, t, frame, left_out):
        return
    t, frame = unfold(m, t, frame)
    if not is_temporal_in(m, t, frame):
        m.compile_test(t)(frame)
    elif t.kind == "fairness":
        for part in _fairness_terms(t):
            m.compile_test(part)(frame)
    elif t.kind in ("forall", "exists"):
        for inner in binder_frames(m, t)(frame):
            evaluate_parts(m, t.parts[-1], inner, left_out)
    elif t.kind in ("\\implies", "if_then_else") and is_constant(m, t.parts[0], frame):
        for arm in t.parts[1:2] if m.compile_test(t.parts[0])(frame) else t.parts[2:]:
            evaluate_parts(m, arm, frame, left_out)
    else:
        for part in t.parts:
            evaluate_parts(m, part, frame, left_out)


def _values_along_run(m: Machine, t: Term, test: Code, frame: Frame, start: int) -> Iterator[bool]:
    """Yield the value of a test at each position that the behaviour reaches from `start`."""
    if not m.run:
        raise with_place(Unsupported("a temporal formula has no value in a state", None, "list it under `PROPERTY`"), t)
    m.reads |= NOW | AFTER
    for position in (*range(start, len(m.run)), *range(m.loop_from, start)):
        m.spend_work(1)
        saved = m.position, m.now, m.after
        move_to_position(m, position)
        try:
            value = test(frame)
        finally:
            m.position, m.now, m.after = saved
        yield value


def _compile_modal(m: Machine, t: Term, loose: bool) -> Code:
    (inner,), join = t.parts, all if t.kind == "\\always" else any
    test = m.compile_test(inner)
    if {t.kind, inner.kind} == {"\\always", "\\eventually"}:  # only the loop matters
        return lambda frame: next(_values_along_run(m, t, test, frame, m.loop_from))
    return lambda frame: join(_values_along_run(m, t, test, frame, m.position))


def _compile_leads_to(m: Machine, t: Term, loose: bool) -> Code:
    cause, effect = map(m.compile_test, t.parts)

    def run(frame: Frame) -> bool:
        if any(_values_along_run(m, t, effect, frame, m.loop_from)):
            return True
        is_waiting = False
        for is_cause, is_effect in zip(
            *(_values_along_run(m, t, each, frame, m.position) for each in (cause, effect)), strict=True
        ):
            is_waiting = (is_waiting or is_cause) and not is_effect
        return not is_waiting

    return run


def _fairness_terms(fairness: Term) -> tuple[Term, Term]:
    """Return `<<A>>_v` and `ENABLED <<A>>_v` for `WF_v(A)` or `SF_v(A)`."""
    action = Term("step_expr_no_stutter", fairness.node, fairness.scope, fairness.parts[::-1])
    return action, Term("\\enabled", fairness.node, fairness.scope, [action])


def _unless_drawn(m: Machine, is_enabled: Code) -> Code:
    """Return a test that is also true if it draws a fresh random value, because another one may enable the action."""
    if (host := m.host) is None or not host.may_draw:
        return is_enabled

    def run(frame: Frame) -> bool:
        draws = host.draws
        return bool(is_enabled(frame)) or host.draws > draws

    return run


def _compile_fairness(m: Machine, t: Term, loose: bool) -> Code:
    step, enabled = _fairness_terms(t)
    is_taken, is_enabled = m.compile(step), _unless_drawn(m, m.compile(enabled))
    is_owed = any if t.detail else all
    return lambda frame: (
        any(_values_along_run(m, t, is_taken, frame, m.loop_from))
        or not is_owed(_values_along_run(m, t, is_enabled, frame, m.loop_from))
    )


RULES: dict[str, Rule] = {
    "\\always": with_arity(1, _compile_modal),
    "\\eventually": with_arity(1, _compile_modal),
    "\\leads_to": with_arity(2, _compile_leads_to),
    "fairness": with_arity(2, _compile_fairness),
}
