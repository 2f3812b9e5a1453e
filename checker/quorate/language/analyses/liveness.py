"""The formulas on which only liveness depends: those of liveness properties, their proofs, and fairness."""

from collections.abc import Iterator

from quorate.language import ir
from quorate.language.ir import build
from quorate.language.traverse import subterms


def liveness_formulas(spec: ir.Spec) -> Iterator[ir.Expr]:
    """All outermost formulas, including the domains of bound names."""
    yield from (binder.domain for binder in liveness_binders(spec) if binder.domain is not None)
    for action in spec.actions:
        for fairness in action.fairness_conditions:
            yield from filter(None, (fairness.where, fairness.outcome))
    for property_ in spec.liveness:
        yield from (*property_.assumed, *(each.goal for each in property_.recurring))
        yield from filter(None, (each.condition for each in property_.slow))
        for step in monitored_steps(property_):
            yield from filter(None, (step.where, step.condition))
        for clause in property_.clauses:
            yield from (part for part in (clause.initially, clause.premise, clause.goal) if part is not None)
    for ranking in spec.rankings:
        yield from (part for part in (ranking.condition, *(each.where for each in ranking.sets)) if part is not None)
        yield from (hint.order for hint in ranking.least)
        yield from ranking.strong.arguments if ranking.strong is not None else ()


def is_about_steps(formula: ir.Expr) -> bool:
    return any(isinstance(part, ir.Old) for part in subterms(formula))


def match_any_step(condition: ir.Expr) -> ir.StepMatch:
    """The steps of all actions for which a formula with `Old` is true."""
    return ir.StepMatch(None, build.boolean(True, condition.span), condition)


def monitored_steps(property_: ir.Liveness) -> tuple[ir.StepMatch, ...]:
    """The steps that a property names with `taken`, or describes with `old`."""
    return (
        *(step for clause in property_.clauses for step in (*clause.trigger, *clause.taken)),
        *(step for each in property_.recurring for step in each.taken),
        *map(match_any_step, property_.assumed_of_steps),
    )


def liveness_binders(spec: ir.Spec) -> Iterator[ir.Binder]:
    """The names that clauses, rankings and hints bind outside of their formulas."""
    for property_ in spec.liveness:
        for clause in property_.clauses:
            yield from clause.binders
        for recurrence in property_.recurring:
            yield from recurrence.binders
    for ranking in spec.rankings:
        for each in ranking.sets:
            yield from each.binders
        for hint in ranking.least:
            yield from (hint.least, hint.other)


def fairness_representatives(spec: ir.Spec) -> list[int]:
    """For each action, the number of the action that stands for it in fairness groups: the first one of its choice."""
    choices = [a.fairness.choice if a.fairness is not None else None for a in spec.actions]
    names = [number if choice is None else (choice.actions, choice.number) for number, choice in enumerate(choices)]
    return [names.index(name) for name in names]


def original_action_numbers(spec: ir.Spec) -> dict[str, int]:
    """For each qualified name, the number of the action of which the others with this name are copies."""
    found: dict[str, int] = {}
    for number, action in enumerate(spec.actions):
        found.setdefault(action.qualified, number)
    return found


def checked_liveness(spec: ir.Spec, decl: ir.InstanceDecl) -> tuple[ir.Liveness, ...]:
    """The liveness properties that the instance checks."""
    return tuple(p for p in spec.liveness if decl.only is None or p.name in decl.only)
