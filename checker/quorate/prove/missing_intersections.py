"""The advice to assume that sets of sets intersect, if a proof fails and they do in each instance."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import combinations_with_replacement, count, product

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.load import make_expression_reader
from quorate.prove.logic.environment import Environment
from quorate.prove.missing_assumptions import advice_to_assume
from quorate.prove.prove import planned
from quorate.prove.reporting.size_limits import follows
from quorate.source import SpecError
from quorate.verdict import Assurance, SetValue, Status, Verdict

_Family = frozenset[frozenset[object]]


def with_intersections(spec: ir.Spec, found: Verdict) -> Verdict:
    """The verdict with a note for each such assumption that the spec lacks, unless a violation satisfies it."""
    if found.assurance not in (Assurance.INCONCLUSIVE, Assurance.VIOLATED) or found.cut == "interrupted":
        return found
    if found.properties and all(each.status is Status.HOLDS for each in found.properties):
        return found
    runs = [_shown_families(dict(each.trace.constants)) for each in found.violations if each.trace]
    pairs = [pair for pair in _meeting(spec) if not runs or not all(_meet(each, *pair) for each in runs)]
    formulas = _not_assumed(spec, pairs)
    notes = (advice_to_assume(each, f"`assume {each}`, which each instance satisfies") for each in formulas)
    return replace(found, notes=(*found.notes, *notes))


def missing_intersections(spec: ir.Spec) -> list[str]:
    """Return the formulas for all such assumptions that the spec lacks."""
    return _not_assumed(spec, [*_meeting(spec)])


def _not_assumed(spec: ir.Spec, pairs: Sequence[tuple[str, str]]) -> list[str]:
    formulas = list[str]()
    with suppress(SpecError):
        plan = planned(spec, wanted=lambda _: False) if pairs else None
        for formula in (_formula(spec, *pair) for pair in pairs):
            assert plan is not None
            claim = make_expression_reader(spec, {})(formula, ty.Bool())
            if not follows(plan, plan.axioms, plan.evaluator.truth(claim, Environment({}, plan.state.__getitem__))):
                formulas.append(formula)
    return formulas


def _meeting(spec: ir.Spec) -> Iterator[tuple[str, str]]:
    """The pairs of constants whose sets meet in all instances."""
    families = [x for x in spec.constants if isinstance(x.type, ty.Set) and isinstance(x.type.item, ty.Set)]
    settings = [_written_families(dict(each.constants)) for each in spec.instances]
    for a, b in combinations_with_replacement(families, 2):
        if settings and a.type == b.type and all(_meet(each, a.name, b.name) for each in settings):
            yield a.name, b.name


def _meet(families: Mapping[str, _Family], first: str, second: str) -> bool:
    return {first, second} <= families.keys() and all(p & q for p, q in product(families[first], families[second]))


def _written_families(constants: Mapping[str, object]) -> dict[str, _Family]:
    def items(literal: object) -> tuple[ir.Expr, ...]:
        return literal.items if isinstance(literal, ir.SetLiteral) else ()

    return {
        name: frozenset(frozenset(x.value for x in items(each) if isinstance(x, ir.Const)) for each in items(value))
        for name, value in constants.items()
        if items(value)
    }


def _shown_families(constants: Mapping[str, object]) -> dict[str, _Family]:
    return {
        name: frozenset(frozenset(each.items) for each in value.items if isinstance(each, SetValue))
        for name, value in constants.items()
        if isinstance(value, SetValue)
    }


def _formula(spec: ir.Spec, first: str, second: str) -> str:
    taken = {each.name for each in (*spec.constants, *spec.variables, *spec.definitions)}
    p, q = (next(x for n in count() if (x := f"{stem}{n or ''}") not in taken) for stem in "pq")
    binders = f"{p}, {q} in {first}" if first == second else f"{p} in {first}, {q} in {second}"
    return f"forall {binders}: {p} intersect {q} != {{}}"
