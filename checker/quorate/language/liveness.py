"""The formulas on which only liveness depends: those of liveness properties, their proofs, and fairness."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from quorate.language import ir


def formulas(spec: ir.Spec) -> Iterator[ir.Expr]:
    """All outermost formulas, including the domains of bound names."""
    yield from (binder.domain for binder in bound_names(spec) if binder.domain is not None)
    for action in spec.actions:
        if action.fairness is not None and action.fairness.where is not None:
            yield action.fairness.where
    for property_ in spec.liveness:
        yield from property_.assumed
        for clause in property_.clauses:
            yield from (part for part in (clause.initially, clause.premise, clause.goal) if part is not None)
            yield from (step.where for step in clause.taken)
    for ranking in spec.rankings:
        yield from (part for part in (ranking.condition, *(each.where for each in ranking.sets)) if part is not None)
        yield from (hint.order for hint in ranking.least)
        yield from ranking.strong.arguments if ranking.strong is not None else ()


def bound_names(spec: ir.Spec) -> Iterator[ir.Binder]:
    """The names that clauses, rankings and hints bind outside of their formulas."""
    for property_ in spec.liveness:
        for clause in property_.clauses:
            yield from clause.binders
    for ranking in spec.rankings:
        for each in ranking.sets:
            yield from each.binders
        for hint in ranking.least:
            yield from (hint.least, hint.other)


def fair_leaders(spec: ir.Spec) -> list[int]:
    """For each action, the number of the action that stands for it in fairness groups: the first one of its choice."""
    choices = [a.fairness.choice if a.fairness is not None else None for a in spec.actions]
    names = [number if choice is None else choice.actions for number, choice in enumerate(choices)]
    return [names.index(name) for name in names]


def with_weak_copies(spec: ir.Spec) -> ir.Spec:
    """The spec with a weakly fair copy of each action that is `also_weak`, so that each has one kind of fairness.

    The fair runs are the same: a run that takes such a step again and again can alternate between the two.
    """
    copies = (
        replace(action, fairness=ir.Fairness("weak", None, action.fairness.span))
        for action in spec.actions
        if action.fairness is not None and action.fairness.also_weak
    )
    return replace(spec, actions=(*spec.actions, *copies))


def checked_liveness(spec: ir.Spec, decl: ir.InstanceDecl) -> tuple[ir.Liveness, ...]:
    """The liveness properties that the instance checks."""
    return tuple(p for p in spec.liveness if decl.only is None or p.name in decl.only)


def without_liveness(spec: ir.Spec) -> ir.Spec:
    """The spec without liveness properties, their proofs, and fairness. All other properties keep their meaning."""
    return replace(
        spec, liveness=(), rankings=(), actions=tuple(replace(action, fairness=None) for action in spec.actions)
    )
