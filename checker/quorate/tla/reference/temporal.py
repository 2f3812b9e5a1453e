"""Temporal formulas, on a behaviour that ends in a loop. They are evaluated at the machine's `position` in it."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.tla.errors import Unsupported
from quorate.tla.reference.calls import unfolded
from quorate.tla.reference.machine import AFTER, NOW, Machine, Rule, placed, taking
from quorate.tla.reference.sets import bindings
from quorate.tla.reference.terms import Code, Frame, Term


def move(m: Machine, position: int) -> None:
    m.position, m.now = position, m.run[position]
    m.after = m.run[position + 1 if position + 1 < len(m.run) else m.loop_from]


def is_temporal(m: Machine, t: Term, seen: set[Term]) -> bool:
    if t in seen:
        return False
    seen.add(t)
    if t.kind in RULES or (t.kind == "unsupported" and any(c.type.startswith("temporal") for c in t.node.children)):
        return True
    bodies = [m.body(t.detail, len(t.parts))] if t.kind == "definition" else []
    return any(is_temporal(m, each, seen) for each in (*t.parts, *bodies))


def conjuncts(m: Machine, t: Term, frame: Frame) -> list[tuple[bool, Term, Frame]]:
    """The conjuncts of a property, each after whether it is more than a formula P without time, or `[]P`."""
    whole, inner = unfolded(m, t, frame)
    if not is_temporal(m, whole, set()):
        return [(False, t, frame)]
    if whole.kind == "\\land":
        return [part for each in whole.parts for part in conjuncts(m, each, inner)]
    if whole.kind == "forall":
        return [part for each in bindings(m, whole)(inner) for part in conjuncts(m, whole.parts[-1], each)]
    return [(whole.kind != "\\always" or is_temporal(m, whole.parts[0], set()), t, frame)]


def _values(m: Machine, t: Term, test: Code, frame: Frame, start: int) -> Iterator[bool]:
    """The value of a test at each position that the behaviour reaches from `start`."""
    if not m.run:
        raise placed(Unsupported("a temporal formula has no value in a state", None, "list it under `PROPERTY`"), t)
    m.reads |= NOW | AFTER
    for position in (*range(start, len(m.run)), *range(m.loop_from, start)):
        m.spend(1)
        saved = m.position, m.now, m.after
        move(m, position)
        try:
            value = test(frame)
        finally:
            m.position, m.now, m.after = saved
        yield value


def _modal(m: Machine, t: Term, loose: bool) -> Code:
    (inner,), join = t.parts, all if t.kind == "\\always" else any
    test = m.test(inner)
    if {t.kind, inner.kind} == {"\\always", "\\eventually"}:  # only the loop matters
        return lambda frame: next(_values(m, t, test, frame, m.loop_from))
    return lambda frame: join(_values(m, t, test, frame, m.position))


def _leads_to(m: Machine, t: Term, loose: bool) -> Code:
    cause, effect = map(m.test, t.parts)

    def run(frame: Frame) -> bool:
        if any(_values(m, t, effect, frame, m.loop_from)):
            return True
        is_waiting = False
        for is_cause, is_effect in zip(
            *(_values(m, t, each, frame, m.position) for each in (cause, effect)), strict=True
        ):
            is_waiting = (is_waiting or is_cause) and not is_effect
        return not is_waiting

    return run


def _fairness(m: Machine, t: Term, loose: bool) -> Code:
    action = Term("step_expr_no_stutter", t.node, t.scope, t.parts[::-1])
    is_taken, is_enabled = m.code(action), m.code(Term("\\enabled", t.node, t.scope, [action]))
    is_owed = any if t.detail else all
    return lambda frame: (
        any(_values(m, t, is_taken, frame, m.loop_from)) or not is_owed(_values(m, t, is_enabled, frame, m.loop_from))
    )


RULES: dict[str, Rule] = {
    "\\always": taking(1, _modal),
    "\\eventually": taking(1, _modal),
    "\\leads_to": taking(2, _leads_to),
    "fairness": taking(2, _fairness),
}
