"""Simplification of quantified formulas: narrower scopes, and variables with a known value.

Conditions for steps to be enabled have many existential quantifiers with equations, which a solver would have to guess.
"""

from functools import reduce
from typing import Literal

from quorate.language import types as ty
from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import CollectionSort, Uninterpreted
from quorate.prove.logic.terms import Term


def simplify_quantifiers(formula: Term) -> Term:
    """An equivalent formula in which quantifiers have small scopes. All terms in the formula must be defined."""
    return t.map_quantified(formula, _narrow_quantifier)


def _narrow_quantifier(f: Term, args: tuple[Term, ...]) -> Term:
    if f.op not in ("forall", "exists"):
        return t.rebuild(f, args)
    return reduce(lambda body, variable: _push_quantifier_inwards(f.op == "exists", variable, body), f.bound, args[0])


def _push_quantifier_inwards(exists: bool, v: Term, body: Term) -> Term:
    """The body with a quantifier for one variable, moved inwards. `forall` is treated as the dual of `exists`."""
    if v.name not in body.free:
        return body
    apart: Literal["and", "or"] = "or" if exists else "and"
    op, args = _split_junction(body)
    if op == apart:
        return _make_junction(op, [_push_quantifier_inwards(exists, v, a) for a in args])
    parts = args if op in ("and", "or") else [body]
    for part in parts:
        value = _forced_value(exists, v, part)
        if value is not None:
            rest = _make_junction("and" if exists else "or", [other for other in parts if other is not part])
            return t.substitute(rest, {v.name: value})
    is_map = isinstance(v.sort, CollectionSort) and isinstance(v.sort.type, ty.Map)
    if is_map and (known := _eliminate_map_variable(exists, v, parts)) is not None:
        return known
    inside = [part for part in parts if v.name in part.free]
    outside = [part for part in parts if v.name not in part.free]
    if outside:
        inner = _push_quantifier_inwards(exists, v, _make_junction("and" if exists else "or", inside))
        return _make_junction("and" if exists else "or", [*outside, inner])
    return t.exists((v,), body) if exists else t.forall((v,), body)


def _split_junction(f: Term) -> tuple[str, list[Term]]:
    """The operator and arguments of a conjunction or disjunction, also of a negated one."""
    if f.op == "not" and f.args[0].op in ("and", "or"):
        return ("or" if f.args[0].op == "and" else "and"), [t.not_(a) for a in f.args[0].args]
    return f.op, list(f.args)


def _make_junction(op: str, parts: list[Term]) -> Term:
    return t.and_(*parts) if op == "and" else t.or_(*parts)


def _forced_value(exists: bool, v: Term, part: Term) -> Term | None:
    """The value that a part of a conjunction requires for the variable, or that a part of a disjunction excludes."""
    equation = part if exists else t.not_(part)
    if equation.op == "eq":
        a, b = equation.args
        for side, other in ((a, b), (b, a)):
            if side.op == "var" and side.name == v.name and v.name not in other.free:
                return other
    return None


# --- maps that a step sends


def _eliminate_map_variable(exists: bool, v: Term, parts: list[Term]) -> Term | None:
    """The formula without a variable for a map, if a part defines all values of the map. Such a map always exists,
    but a solver has no axiom that says so. This needs that only its entries matter, and not which map it is."""
    both: Literal["and", "or"] = "and" if exists else "or"
    for i, part in enumerate(parts):
        others = parts[:i] + parts[i + 1 :]
        definition = _find_map_definition(exists, v, part)
        if definition is not None:
            if not all(_reads_only_entries(other, v) for other in others):
                return None
            rest = _substitute_map_entries(_make_junction(both, others), v, *definition)
            return _eliminate_map_variable(exists, v, _junction_parts(both, rest)) if v.name in rest.free else rest
        op, cases = _split_junction(part)
        if op not in ("and", "or") or op == both:
            continue
        if any(_find_map_definition(exists, v, each) for case in cases for each in _junction_parts(both, case)):
            return _make_junction(
                op, [_push_quantifier_inwards(exists, v, _make_junction(both, [*others, case])) for case in cases]
            )
    return None


def _reads_only_entries(formula: Term, v: Term) -> bool:
    """Whether the variable occurs only as the map of which an entry is read."""
    if v.name not in formula.free:
        return True
    others = formula.args[1:] if _is_entry(formula, v) else formula.args
    return formula != v and all(_reads_only_entries(each, v) for each in others)


def _is_entry(x: Term, v: Term) -> bool:
    return isinstance(x.name, Uninterpreted) and x.name.owner == v.sort and x.args[:1] == (v,)


def _junction_parts(op: str, f: Term) -> list[Term]:
    found, args = _split_junction(f)
    return args if found == op else [f]


def _find_map_definition(exists: bool, v: Term, part: Term) -> tuple[Term, Term] | None:
    """The value of the map for any key, if the part states it: terms for `v[key]` and the value."""
    equation, keys = part if exists else t.not_(part), set[Term]()
    while equation.op == "forall":
        keys |= {*equation.bound}
        equation = equation.args[0]
    if equation.op in ("eq", "iff"):
        a, b = equation.args
        for item, value in ((a, b), (b, a)):
            any_key = {*item.args[1:]} == keys and len(item.args) == len(keys) + 1
            if _is_entry(item, v) and any_key and v.name not in value.free:
                return item, value
    return None


def _substitute_map_entries(formula: Term, v: Term, item: Term, value: Term) -> Term:
    """The formula with the values of the map in place of `v[key]`."""
    if v.name not in formula.free:
        return formula
    args = tuple(_substitute_map_entries(arg, v, item, value) for arg in formula.args)
    if formula.op == "app" and formula.name == item.name and args[0] == v:
        return t.substitute(value, {key.name: arg for key, arg in zip(item.args[1:], args[1:], strict=True)})
    return t.rebuild(formula, args)
