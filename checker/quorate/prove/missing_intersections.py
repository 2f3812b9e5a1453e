"""The advice to assume that sets of sets intersect, if a proof fails and they do in each instance."""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import combinations_with_replacement, count, product

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.load import make_expression_reader
from quorate.prove.logic.environment import Environment
from quorate.prove.missing_assumptions import assumption_note
from quorate.prove.prove import build_full_plan
from quorate.prove.reporting.size_limits import is_quickly_provable
from quorate.source import SpecError
from quorate.verdict import Assurance, SetValue, Status, Verdict

_Family = frozenset[frozenset[object]]


def add_intersection_advice(spec: ir.Spec, verdict: Verdict) -> Verdict:
    """Return the verdict with a note for each missing assumption of intersection.

    An assumption that each violation satisfies gets no note.
    """
    if verdict.assurance not in (Assurance.INCONCLUSIVE, Assurance.VIOLATED) or verdict.cut == "interrupted":
        return verdict
    if verdict.properties and all(result.status is Status.HOLDS for result in verdict.properties):
        return verdict
    runs = [_families_in_trace(dict(violation.trace.constants)) for violation in verdict.violations if violation.trace]
    pairs = [
        pair
        for pair in _intersecting_pairs(spec)
        if not runs or not all(_do_families_intersect(families, *pair) for families in runs)
    ]
    formulas = _unassumed_formulas(spec, pairs)
    notes = (assumption_note(formula, f"`assume {formula}`, which each instance satisfies") for formula in formulas)
    return replace(verdict, notes=(*verdict.notes, *notes))


def missing_intersections(spec: ir.Spec) -> list[str]:
    """Return the formulas of intersection that each instance satisfies and that the spec does not assume."""
    return _unassumed_formulas(spec, [*_intersecting_pairs(spec)])


def _unassumed_formulas(spec: ir.Spec, pairs: Sequence[tuple[str, str]]) -> list[str]:
    """Return the formula of intersection for each pair of constants, unless the axioms imply it."""
    formulas = list[str]()
    with suppress(SpecError):
        plan = build_full_plan(spec, wanted=lambda _: False) if pairs else None
        for formula in (_intersection_formula(spec, *pair) for pair in pairs):
            assert plan is not None
            claim = make_expression_reader(spec, {})(formula, ty.Bool())
            if not is_quickly_provable(
                plan, plan.axioms, plan.evaluator.truth(claim, Environment({}, plan.state.__getitem__))
            ):
                formulas.append(formula)
    return formulas


def _intersecting_pairs(spec: ir.Spec) -> Iterator[tuple[str, str]]:
    """Yield the pairs of constants whose sets intersect in all instances."""
    families = [x for x in spec.constants if isinstance(x.type, ty.Set) and isinstance(x.type.item, ty.Set)]
    settings = [_families_in_instance(dict(instance.constants)) for instance in spec.instances]
    for a, b in combinations_with_replacement(families, 2):
        if (
            settings
            and a.type == b.type
            and all(_do_families_intersect(constants, a.name, b.name) for constants in settings)
        ):
            yield a.name, b.name


def _do_families_intersect(families: Mapping[str, _Family], first: str, second: str) -> bool:
    """Whether both families are given, and each set of the first intersects each set of the second."""
    return {first, second} <= families.keys() and all(p & q for p, q in product(families[first], families[second]))


def _families_in_instance(constants: Mapping[str, object]) -> dict[str, _Family]:
    def items(literal: object) -> tuple[ir.Expr, ...]:
        return literal.items if isinstance(literal, ir.SetLiteral) else ()

    return {
        name: frozenset(
            frozenset(x.value for x in items(inner_set) if isinstance(x, ir.Const)) for inner_set in items(value)
        )
        for name, value in constants.items()
        if items(value)
    }


def _families_in_trace(constants: Mapping[str, object]) -> dict[str, _Family]:
    return {
        name: frozenset(frozenset(inner_set.items) for inner_set in value.items if isinstance(inner_set, SetValue))
        for name, value in constants.items()
        if isinstance(value, SetValue)
    }


def _intersection_formula(spec: ir.Spec, first: str, second: str) -> str:
    """Return the source text that says that each set in `first` intersects each set in `second`."""
    taken = {decl.name for decl in (*spec.constants, *spec.variables, *spec.definitions)}
    p, q = (next(x for n in count() if (x := f"{stem}{n or ''}") not in taken) for stem in "pq")
    binders = f"{p}, {q} in {first}" if first == second else f"{p} in {first}, {q} in {second}"
    return f"forall {binders}: {p} intersect {q} != {{}}"
