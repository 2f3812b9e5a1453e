"""Membership in sets that are not listed, such as `Nat`, `Seq(S)` and `[S -> T]`, by their structure."""

from __future__ import annotations

from collections.abc import Callable

from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Definition, Level, Op
from quorate.tla.translate import functions, logic, sets
from quorate.tla.translate.clashes import kind_of, may_clash
from quorate.tla.translate.context import Context
from quorate.tla.translate.definedness import with_operands
from quorate.tla.translate.logic import conjunction, disjunction, equality
from quorate.tla.translate.terms import FALSE, TRUE, Form, Term, number, truth
from quorate.tla.translate.types import Boolean, Enum, Indexed, Integer, Map, Record, SetOf, Tuple, is_sequence


def member(formulas: Context, item: Term, among: Closure) -> Term:
    """`item \\in among`"""
    ty, definition = formulas.ty, among.expr.data
    if not among.is_unlisted() or not item.type:
        listed = formulas.set(among) if item.type else item
        ty.has_mixed_tests |= may_clash(ty, item.type, sets.item_type(listed))
        return with_operands(ty, [listed], sets.contains(ty, listed, item))
    if among.op is Op.CALL and isinstance(definition, Definition):
        if formulas.parameters.term(definition):
            return sets.contains(ty, formulas.set(among), item)
        if not among.expr.facts.free and not among.expr.args and among.level is Level.CONSTANT:
            inside = among.entered()
            return logic.helper(
                ty, f"in{definition.name}", {"x": item}, lambda it: member(formulas, it, inside), definition
            )
    if (following := among.behind()) is not None:
        return member(formulas, item, following)
    return logic.shared(item, lambda it: _by_structure(formulas, it, among))


def _by_structure(formulas: Context, item: Term, among: Closure) -> Term:
    parts = among.parts
    match among.op:
        case Op.UNION:
            return disjunction(member(formulas, item, each) for each in parts)
        case Op.INTERSECTION:
            return conjunction(member(formulas, item, each) for each in parts)
        case Op.DIFFERENCE:
            return conjunction([member(formulas, item, parts[0]), logic.negation(member(formulas, item, parts[1]))])
        case Op.FILTER:
            return conjunction([member(formulas, item, parts[0]), logic.as_kind(formulas.inside(among, item), Boolean)])
        case Op.FLATTEN if parts[0].op is Op.SET:
            return disjunction(member(formulas, item, each) for each in parts[0].parts)
        case Op.FLATTEN:
            bounds, body = formulas.bounds(parts[0])
            result = member(formulas, item, body) if all(name.type for name, _ in bounds) else FALSE
            for name, choices in reversed(bounds):
                result = logic.quantified(Form.EXISTS, name, choices, result)
            return result
    return logic.holds_for(formulas.ty, item, lambda one: _of_one_kind(formulas, one, among))


def _of_one_kind(formulas: Context, item: Term, among: Closure) -> Term:
    ty, parts, kind = formulas.ty, among.parts, item.type[0]

    def inside(position: int) -> Callable[[Term], Term]:
        return lambda part: member(formulas, part, parts[position])

    def has_keys(keys: Term) -> Term:
        if isinstance(kind, Map) and kind.domain is not None and kind.domain == sets.domain(keys):
            return TRUE
        return equality(ty, functions.keys(ty, item), keys)

    def all_values(test: Callable[[Term], Term]) -> Term:
        return sets.for_all(functions.keys(ty, item), lambda key: test(functions.applied(ty, item, key)), "k")

    def has_entries(keys: list[Term], fits: Term) -> Term:
        entries = (inside(position)(functions.applied(ty, item, key)) for position, key in enumerate(keys))
        return FALSE if fits is FALSE else conjunction([fits, *entries])

    match among.op, kind:
        case Op.INT, Integer():
            return TRUE
        case Op.NAT, Integer():
            return logic.comparison(">=", item, number(0))
        case Op.STRINGS, Enum():
            others = [logic.atom(ty, each) for each in ty.atoms(kind) if not isinstance(each, str)]
            return logic.negation(sets.contains(ty, sets.enumeration(ty, others), item))
        case Op.SUBSETS, SetOf() if parts[0].is_unlisted():
            return sets.for_all(item, inside(0))
        case Op.SUBSETS, SetOf():
            whole = formulas.set(parts[0])
            ty.has_mixed_tests |= may_clash(ty, item.type, whole.type)
            return with_operands(ty, [whole], sets.related(ty, Form.SUBSET, item, whole))
        case Op.SEQUENCES, _ if isinstance(kind, Indexed):
            fits = TRUE if is_sequence(kind) else has_keys(sets.interval(number(1), functions.length(ty, item)))
            return conjunction([fits, all_values(inside(0))])
        case Op.FUNCTIONS, _ if isinstance(kind, Indexed | Record):
            fits = with_operands(ty, [domain := formulas.set(parts[0])], has_keys(domain))
            return FALSE if fits is FALSE else conjunction([fits, all_values(inside(1))])
        case Op.PRODUCT, _ if isinstance(kind, Indexed):
            positions = [number(i) for i in range(1, len(parts) + 1)]
            if isinstance(kind, Tuple):
                return has_entries(positions, truth(len(kind.items) == len(parts)))
            return has_entries(positions, has_keys(sets.interval(positions[0], positions[-1])))
        case Op.RECORDS, Record(fields):
            names = [logic.atom(ty, name) for name in fields]
            return has_entries(names, truth(fields == among.expr.data))
        case Op.RECORDS, Map(key) if ty.has_strings(key):
            names = [logic.atom(ty, name) for name in among.expr.data]
            return has_entries(names, has_keys(sets.enumeration(ty, names)))
        case Op.RECORDS, Map(key):
            ty.inspect(key)
        case Op.NAT | Op.INT | Op.STRINGS, _:
            ty.inspect(item.type)
    ty.has_mixed_tests |= kind_of(ty, kind) is not None
    return FALSE
