"""The conditions under which the ghost variables that start with `any` have a value in each initial state.

Ghost state must not restrict the runs. It would if its type were empty, or if `initially` had no solution for it.
"""

from collections.abc import Sequence
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.expressions import Analysis, conjuncts
from quorate.language.analyses.ranges import in_range_conditions, nonempty_type_conditions
from quorate.language.ir import build
from quorate.language.traverse import free_uids, rewrite_bottom_up, substitute, subterms, with_fresh_uids
from quorate.support.frozen import frozen


@frozen
class GhostStart:
    """The `conditions` must be true in each initial state of the `protocol`, which lacks these ghost variables."""

    protocol: ir.Spec
    conditions: tuple[tuple[ir.VariableDecl, ir.Expr], ...] = ()


def ghost_start(spec: ir.Spec) -> GhostStart:
    """The conditions of a spec. Ghost variables that a formula connects have one condition, with the first of them."""
    ghosts = {v.name: v for v in spec.variables if v.kind == "ghost" and v.initial is None}
    if not ghosts:
        return GhostStart(spec)
    analysis = Analysis(spec)
    formulas = [part for formula in spec.initially for part in conjuncts(formula)]
    groups = [{name} for name in ghosts]
    for names in map(analysis.variables_read, formulas):
        joined = set[str]().union(*(group for group in groups if group & names))
        groups = [group for group in (*(group for group in groups if not group & names), joined) if group]
    conditions = []
    for group in groups:
        chosen = [ghost for name, ghost in ghosts.items() if name in group]
        about = [
            part for f in formulas if analysis.variables_read(f) & group for part in conjuncts(analysis.inline_calls(f))
        ]
        unknowns = [ir.Binder(v.short_name, v.type, None, v.span) for v in chosen]
        for ghost, unknown in zip(chosen, unknowns, strict=True):
            about = [
                _replace_by_binder(formula, ir.Read(ghost.name, type=ghost.type, span=ghost.span), unknown)
                for formula in about
            ]
        if needed := _solvability_conditions(unknowns, about, spec):
            conditions.append((chosen[0], build.all_of(needed)))
    protocol = replace(
        spec,
        variables=tuple(v for v in spec.variables if v.name not in ghosts),
        definitions=tuple(d for d in spec.definitions if analysis.definition_reads(d.name).isdisjoint(ghosts)),
        initially=tuple(formula for formula in formulas if analysis.variables_read(formula).isdisjoint(ghosts)),
    )
    return GhostStart(protocol, tuple(conditions))


def _solvability_conditions(unknowns: Sequence[ir.Binder], formulas: Sequence[ir.Expr], spec: ir.Spec) -> list[ir.Expr]:
    """Formulas that are all true if and only if some values of the unknowns satisfy the given ones.

    They avoid quantifiers over maps and sets where they can, because proofs for every size have none.
    """
    formulas = [part for formula in formulas for part in conjuncts(formula)]
    for x in unknowns:
        others = [other for other in unknowns if other is not x]
        if not any(x.uid in free_uids(formula) for formula in formulas):
            return [*nonempty_type_conditions(x.type, spec, x.span), *_solvability_conditions(others, formulas, spec)]
        for formula in formulas:
            if (value := _solution(formula, x)) is not None:
                rest = [with_fresh_uids(substitute(f, {x.uid: value})) for f in formulas if f is not formula]
                return _solvability_conditions(others, [*in_range_conditions(value, x.type, spec), *rest], spec)
    if not unknowns:
        return list(formulas)
    by_key = _solvability_conditions_per_key(unknowns, formulas, spec)
    return by_key if by_key is not None else [build.quantified("exists", unknowns, build.all_of(formulas))]


def _solution(formula: ir.Expr, x: ir.Binder) -> ir.Expr | None:
    """The value of the unknown, if the formula is an equation for it."""
    if isinstance(formula, ir.Binary) and formula.operator == "==":
        for one, other in (formula.left, formula.right), (formula.right, formula.left):
            if isinstance(one, ir.Local) and one.uid == x.uid and x.uid not in free_uids(other):
                return other
    return None


def _solvability_conditions_per_key(
    maps: Sequence[ir.Binder], formulas: Sequence[ir.Expr], spec: ir.Spec
) -> list[ir.Expr] | None:
    """Like `_solvability_conditions`, if each formula is `forall k`, and reads the maps only at k."""
    if not isinstance(first := maps[0].type, t.Map):
        return None
    key, bodies, entries = ir.Binder("key", first.key, None, maps[0].span), [], []
    for formula in formulas:
        match formula:
            case ir.Quantified("forall", (k,), None, body) if k.domain is None and k.type == key.type:
                bodies.append(substitute(body, {k.uid: replace(build.use(key), type=t.erase_ranges(key.type))}))
            case _:
                return None
    for x in maps:
        if not isinstance(x.type, t.Map) or x.type.key != key.type:
            return None
        entries.append(entry := replace(x, uid=ir.new_uid(), type=x.type.value))
        bodies = [_replace_by_binder(body, build.at(build.use(x), build.use(key)), entry) for body in bodies]
        if any(x.uid in free_uids(body) for body in bodies):
            return None
    return [build.quantified("forall", (key,), each) for each in _solvability_conditions(entries, bodies, spec)]


def _replace_by_binder(formula: ir.Expr, old: ir.Expr, new: ir.Binder) -> ir.Expr:
    """The formula with a bound name in place of a variable or of an entry."""

    def shape(expr: ir.Expr) -> list[object]:
        return [(type(part), getattr(part, "uid", getattr(part, "name", None))) for part in subterms(expr)]

    def changed(part: ir.Expr) -> ir.Expr:
        is_old = type(part) is type(old) and shape(part) == shape(old)
        return ir.Local(new.name, new.uid, type=part.type, span=part.span) if is_old else part

    return rewrite_bottom_up(formula, changed)
