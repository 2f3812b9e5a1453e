"""Membership in lazy sets, such as `Nat`, `Seq(S)` and `[S -> T]`, by their structure."""

from collections.abc import Callable

from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Definition, Level, Op
from quorate.tla.translate.expressions.context import Context
from quorate.tla.translate.operations import functions, sets
from quorate.tla.translate.operations.incomparable import kind_of, may_be_incomparable
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.definedness import with_operands
from quorate.tla.translate.typed.logic import conjunction, disjunction, equality
from quorate.tla.translate.typed.terms import FALSE, TRUE, Form, Term, boolean, number
from quorate.tla.translate.typed.types import Boolean, Enum, Indexed, Integer, Map, Record, SetOf, Tuple, is_sequence


def translate_membership(formulas: Context, item: Term, among: Closure) -> Term:
    """Return the formula for `item \\in among`, without listing a lazy set."""
    ty, definition = formulas.ty, among.expr.data
    if not among.is_lazy_set() or not item.type:
        listed = formulas.set(among) if item.type else item
        ty.has_mixed_tests |= may_be_incomparable(ty, item.type, sets.item_type(listed))
        return with_operands(ty, [listed], sets.contains(ty, listed, item))
    if among.op is Op.CALL and isinstance(definition, Definition):
        if formulas.parameters.term(definition):
            return sets.contains(ty, formulas.set(among), item)
        if not among.expr.facts.free and not among.expr.args and among.level is Level.CONSTANT:
            inside = among.call_body()
            return logic.call_helper(
                ty,
                f"in{definition.name}",
                {"x": item},
                lambda it: translate_membership(formulas, it, inside),
                definition,
            )
    if (following := among.unfold_once()) is not None:
        return translate_membership(formulas, item, following)
    return logic.evaluate_once(item, lambda it: _membership_by_structure(formulas, it, among))


def _membership_by_structure(formulas: Context, item: Term, among: Closure) -> Term:
    """Return the membership in a lazy set from that in the sets that it is made of."""
    parts = among.parts
    match among.op:
        case Op.UNION:
            return disjunction(translate_membership(formulas, item, part) for part in parts)
        case Op.INTERSECTION:
            return conjunction(translate_membership(formulas, item, part) for part in parts)
        case Op.DIFFERENCE:
            return conjunction(
                [
                    translate_membership(formulas, item, parts[0]),
                    logic.negation(translate_membership(formulas, item, parts[1])),
                ]
            )
        case Op.FILTER:
            return conjunction(
                [
                    translate_membership(formulas, item, parts[0]),
                    logic.as_kind(formulas.body_with_value(among, item), Boolean),
                ]
            )
        case Op.FLATTEN if parts[0].op is Op.SET:
            return disjunction(translate_membership(formulas, item, part) for part in parts[0].parts)
        case Op.FLATTEN:
            bounds, body = formulas.bind_names(parts[0])
            result = translate_membership(formulas, item, body) if all(name.type for name, _ in bounds) else FALSE
            for name, choices in reversed(bounds):
                result = logic.quantifier(Form.EXISTS, name, choices, result)
            return result
    return logic.test_by_member(formulas.ty, item, lambda one: _membership_of_one_kind(formulas, one, among))


def _membership_of_one_kind(formulas: Context, item: Term, among: Closure) -> Term:
    """Return the membership in a set such as `Nat` or `[S -> T]`, for an item whose type has one member."""
    ty, parts, kind = formulas.ty, among.parts, item.type[0]

    def inside(position: int) -> Callable[[Term], Term]:
        return lambda part: translate_membership(formulas, part, parts[position])

    def has_keys(keys: Term) -> Term:
        if isinstance(kind, Map) and kind.domain is not None and kind.domain == sets.static_domain(keys):
            return TRUE
        return equality(ty, functions.domain_of(ty, item), keys)

    def all_values(test: Callable[[Term], Term]) -> Term:
        return sets.for_all(functions.domain_of(ty, item), lambda key: test(functions.apply(ty, item, key)), "k")

    def has_entries(keys: list[Term], fits: Term) -> Term:
        entries = (inside(position)(functions.apply(ty, item, key)) for position, key in enumerate(keys))
        return FALSE if fits is FALSE else conjunction([fits, *entries])

    match among.op, kind:
        case Op.INT, Integer():
            return TRUE
        case Op.NAT, Integer():
            return logic.comparison(">=", item, number(0))
        case Op.STRINGS, Enum():
            others = [logic.atom(ty, atom) for atom in ty.atoms(kind) if not isinstance(atom, str)]
            ty.meetings.add((kind, None))
            return logic.negation(sets.contains(ty, sets.enumeration(ty, others), item))
        case Op.SUBSETS, SetOf() if parts[0].is_lazy_set():
            return sets.for_all(item, inside(0))
        case Op.SUBSETS, SetOf():
            whole = formulas.set(parts[0])
            ty.has_mixed_tests |= may_be_incomparable(ty, item.type, whole.type)
            return with_operands(ty, [whole], sets.set_relation(ty, Form.SUBSET, item, whole))
        case Op.SEQUENCES, _ if isinstance(kind, Indexed):
            fits = TRUE if is_sequence(kind) else has_keys(sets.interval(number(1), functions.length(ty, item)))
            return conjunction([fits, all_values(inside(0))])
        case Op.FUNCTIONS, _ if isinstance(kind, Indexed | Record):
            fits = with_operands(ty, [domain := formulas.set(parts[0])], has_keys(domain))
            return FALSE if fits is FALSE else conjunction([fits, all_values(inside(1))])
        case Op.PRODUCT, _ if isinstance(kind, Indexed):
            positions = [number(i) for i in range(1, len(parts) + 1)]
            if isinstance(kind, Tuple):
                return has_entries(positions, boolean(len(kind.items) == len(parts)))
            return has_entries(positions, has_keys(sets.interval(positions[0], positions[-1])))
        case Op.RECORDS, Record(fields):
            names = [logic.atom(ty, name) for name in fields]
            return has_entries(names, boolean(fields == among.expr.data))
        case Op.RECORDS, Map(key) if ty.has_strings(key):
            names = [logic.atom(ty, name) for name in among.expr.data]
            return has_entries(names, has_keys(sets.enumeration(ty, names)))
        case Op.RECORDS, Map(key):
            ty.mark_inspected(key)
            ty.meetings.add((kind, Record(among.expr.data)))
        case Op.NAT | Op.INT | Op.STRINGS, _:
            ty.mark_inspected(item.type)
    ty.meetings.add((kind, Integer() if among.op in (Op.NAT, Op.INT) else None))
    ty.has_mixed_tests |= kind_of(ty, kind) is not None
    return FALSE
