"""Terms for sets, and loops over them."""

from collections.abc import Callable, Hashable, Mapping, Sequence
from typing import Any, NamedTuple

from quorate.source import Span
from quorate.tla.errors import Unsupported
from quorate.tla.translate.operations.numbers import is_unbounded
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.terms import (
    FALSE,
    TRUE,
    UNDEFINED,
    Choice,
    Constant,
    Form,
    Local,
    Routine,
    Term,
    is_same_term,
    number,
)
from quorate.tla.translate.typed.types import (
    BOOL,
    EMPTY,
    INT,
    Domain,
    Elements,
    Integer,
    Interval,
    Product,
    SetOf,
    Type,
    Types,
    find_member,
)
from quorate.tla.values.forms import Value

_MAX_WIDENINGS = 20
_CONFIGURED: Mapping[Constant, Value] = {}

NO_ELEMENTS = Term(Form.SET, (SetOf(EMPTY),))


def item_type(term: Term) -> Type:
    return member.item if (member := find_member(term.type, SetOf)) else EMPTY


def element_name(word: str, among: Term) -> Local:
    """Return a bound name for an element of a set."""
    return Local(word, item_type(among), among)


def enumeration(ty: Types, items: Sequence[Term]) -> Term:
    item = ty.join(*(element.type for element in items))
    return Term(Form.SET, (SetOf(item),), tuple(items)) if all(element.type for element in items) else UNDEFINED


def interval(low: Term, high: Term) -> Term:
    return Term(Form.RANGE, (SetOf(INT),), (low, high)) if low.type and high.type else UNDEFINED


def size(among: Term) -> Term:
    return Term(Form.SIZE, INT, (among,)) if item_type(among) else logic.if_empty(among, number(0))


def subsets(ty: Types, among: Term) -> Term:
    return Term(Form.SUBSETS, (SetOf(among.type),), (among,)) if item_type(among) else enumeration(ty, [among])


def image(bounds: Sequence[tuple[Local, Term]], item: Term, condition: Term = TRUE) -> Term:
    """Return the set of the items for all values of the bound names that satisfy a condition."""
    names, sets = zip(*bounds, strict=True)
    if not names[0].type:
        return logic.if_empty(sets[0], NO_ELEMENTS)
    for position, name in enumerate(names):
        if not name.type:
            return image(bounds[:position], UNDEFINED, logic.if_empty(sets[position], FALSE))
    if condition is FALSE:
        return NO_ELEMENTS
    if len(bounds) == 1 and condition is TRUE and item.data is names[0]:
        return bounds[0][1]
    return Term(Form.IMAGE, (SetOf(item.type),), (*sets, condition, item), binds=names)


def filter_set(among: Term, test: Callable[[Term], Term], word: str = "e") -> Term:
    name = element_name(word, among)
    return image([(name, among)], name.term, test(name.term)) if name.type else among


def for_all(among: Term, test: Callable[[Term], Term], word: str = "e") -> Term:
    name = element_name(word, among)
    return logic.quantifier(Form.FORALL, name, among, test(name.term) if name.type else TRUE)


def union(ty: Types, left: Term, right: Term) -> Term:
    if not left.type or not right.type:
        return UNDEFINED
    if left is NO_ELEMENTS or right is NO_ELEMENTS:
        return right if left is NO_ELEMENTS else left
    return Term(Form.UNION, ty.join(left.type, right.type), (left, right))


def set_relation(ty: Types, form: Form, left: Term, right: Term) -> Term:
    """Return the intersection or the difference of two sets, or whether the first is a subset."""
    if not left.type or not right.type:
        return UNDEFINED
    if form is not Form.MINUS and item_type(left) and ty.covers(static_domain(right), item_type(left)):
        return TRUE if form is Form.SUBSET else left
    both = ty.join(left.type, right.type)
    if item_type(left) and item_type(right) and (both == left.type or (form is Form.SUBSET and both == right.type)):
        return Term(form, BOOL if form is Form.SUBSET else both, (left, right), both)
    if is_unbounded(right):  # it must not become a value
        return relation_by_test(form, left, lambda item: contains(ty, right, item))
    return logic.evaluate_once(
        right, lambda it: relation_by_test(form, left, lambda item: contains(ty, it, item)), "others"
    )


def relation_by_test(form: Form, among: Term, is_inside: Callable[[Term], Term]) -> Term:
    """Return an intersection, a difference or a subset test whose second set is given by `is_evident_subset`."""
    if form is Form.SUBSET:
        return for_all(among, is_inside)
    return filter_set(among, lambda item: logic.negation(is_inside(item)) if form is Form.MINUS else is_inside(item))


def contains(ty: Types, among: Term, item: Term) -> Term:
    if not among.type or not item.type:
        return UNDEFINED
    if not ty.overlap(item_type(among), item.type):
        return FALSE if item_type(among) else logic.if_empty(among, FALSE)
    if ty.covers(static_domain(among), item.type):
        return TRUE
    if among.form is Form.SET and len(among.args) == 1:
        return logic.equality(ty, item, among.args[0])
    both = ty.join(item_type(among), item.type)
    if both != item_type(among) and among.form is Form.UNION:
        return logic.evaluate_once(item, lambda it: logic.disjunction([contains(ty, part, it) for part in among.args]))
    if both != item_type(among) and len(item.type) > 1 == len(item_type(among)):
        return logic.evaluate_once(item, lambda it: logic.test_by_member(ty, it, lambda one: contains(ty, among, one)))
    return Term(Form.IN, BOOL, (item, among), both)


# --- sets that can be the keys of a type ------------------------------------------------------------


def static_domain(term: Term) -> Domain | None:
    """Return the set as a domain that is known for every instance, or None if it is not."""
    plain = term.without_names
    match plain.form:
        case Form.WHOLE:
            return Elements(sorts=frozenset([plain.data.word]))
        case Form.KEYS:
            return plain.args[0].type[0].domain  # type: ignore[union-attr]
        case Form.RANGE:
            (low, first), (high, last) = map(_interval_bound, plain.args)
            return Interval(low, high, term) if first is not None and last is not None and first <= last else None
        case Form.IMAGE if plain.args[-2] is TRUE and (item := plain.args[-1]).form is Form.TUPLE:
            factors = [factor.without_names for factor in plain.args[:-2]]
            if all(factor.form is Form.WHOLE for factor in factors) and tuple(x.data for x in item.args) == plain.binds:
                return Product(tuple(factor.data.word for factor in factors))
        case Form.UNION:
            left, right = map(static_domain, plain.args)
            if isinstance(left, Elements) and isinstance(right, Elements):
                return Elements(left.sorts | right.sorts, left.values | right.values)
    values = _literals(plain)
    if not values or None in values:
        return None
    if item_type(plain) == INT:
        low, high = min(values), max(values)
        return Interval(low, high, interval(number(low), number(high))) if high - low + 1 == len(values) else None
    return None if find_member(item_type(plain), Integer) else Elements(values=frozenset(values))


def interval_values(bounds: Interval, settings: Mapping[Constant, Value]) -> range:
    """Return the elements of an interval in the instance, or with these other settings."""
    (_, first), (_, last) = (_interval_bound(end, settings) for end in bounds.term.without_names.args)
    assert first is not None and last is not None
    return range(first, last + 1)


def surely_contains(ty: Types, among: Term, item: Term) -> bool:
    """Whether the item is in the set in every instance and state."""
    static, value = static_domain(among), item.literal
    if isinstance(static, Interval):
        low, high = static.low, static.high
        return type(low) is int and type(high) is int and type(value) is int and low <= value <= high
    return ty.covers(static, item.type) or (
        isinstance(static, Elements) and item.type != INT and value in static.values
    )


def _literals(term: Term) -> set[Any]:
    """Return the values in a union of enumerations, with None for anything that is not a literal."""
    if term.without_names.form is Form.UNION:
        return set[Any]().union(*map(_literals, term.without_names.args))
    return {item.literal for item in term.without_names.args} if term.without_names.form is Form.SET else {None}


def _interval_bound(term: Term, settings: Mapping[Constant, Any] = _CONFIGURED) -> tuple[Hashable, int | None]:
    """Return a key for a formula that can be a bound in a type, and its value. Another term has no value."""
    term = term.without_names
    if term.type != INT:
        return None, None
    if term.form is Form.LITERAL:
        return term.data, term.data
    if term.form is Form.CONSTANT:
        return term.data, settings.get(term.data, term.data.value)
    if term.form is Form.SIZE and (whole := term.args[0].without_names).form is Form.WHOLE:
        return whole.data, len(settings.get(whole.data, whole.data.value))
    if term.form is Form.ARITHMETIC:
        (left, first), (right, second) = (_interval_bound(operand, settings) for operand in term.args)
        if first is not None and second is not None and (second > 0 or term.data in "+-*"):
            results = {"+": first + second, "-": first - second, "*": first * second}
            value = results[term.data] if term.data in results else divmod(first, second)[term.data == "%"]
            return (term.data, left, right), value
    return None, None


# --- loops ------------------------------------------------------------------------------------------


def choose_element(name: Local, among: Term, condition: Term) -> Term:
    """Return a `CHOOSE`. A greatest or least number is written as such, which proofs understand."""
    if not name.type:
        return UNDEFINED
    if condition.form is Form.FORALL and name.type == INT and is_same_term(condition.args[0], among):
        test, names = condition.args[1], [name, *condition.binds]
        if test.form is Form.COMPARE and test.data in ("<=", ">=") and {side.data for side in test.args} == {*names}:
            word = "max" if (test.data == ">=") == (test.args[0].data is name) else "min"
            return Term(Form.EXTREME, INT, (among,), word, (name,))
    return Term(Form.CHOOSE, name.type, (among, condition), Choice.FIRST, (name,))


def choose_any(name: Local, among: Term, condition: Term) -> Term:
    """Return a `CHOOSE` for which it does not matter which element it takes."""
    return Term(Form.CHOOSE, name.type, (among, condition), Choice.ANY, (name,))


class Fold(NamedTuple):
    """For each `item` that is `among` a set, the `step` gives the next `result`."""

    item: Local
    among: Term
    result: Local
    step: Term


def fold(
    ty: Types,
    among: Term,
    first: Term,
    words: Sequence[str],
    step: Callable[[Term, Term], Term],
    choose: Callable[[Local, Term, Term], Term] = choose_element,
    span: Span | None = None,
    simplify: Callable[[Types, Fold, Term], Term | None] | None = None,
) -> Term:
    """Return a term that applies `step(element, result)` to the elements in the order of `choose`.

    `words` name the two arguments.
    """
    item = element_name(words[0], among)
    result = Local(words[1], first.type)
    if not item.type or not first.type:
        return logic.if_empty(among, first) if first.type else UNDEFINED
    for _ in range(_MAX_WIDENINGS):
        body = step(item.term, result.term)
        if (joined := ty.join(result.type, body.type)) == result.type:
            break
        result = Local(result.word, joined)
    else:
        raise Unsupported("the result of this fold is nested ever more deeply", None, "types cannot be recursive")
    if simplify and (simpler := simplify(ty, Fold(item, among, result, body), first)):
        return simpler
    if item.type == INT:
        return Term(Form.FOLD, result.type, (among, first, body), binds=(item, result))
    if body.open:
        message, hint = "a recursion calls itself within this fold", "fold over a range of numbers instead"
        ty.refusals.append(Unsupported(message, span, hint))
    rest = Local("rest", among.type)
    routine = Routine("folded", span, (rest, result), None, is_recursive=True, measure=size(rest.term))
    least = choose(element_name(item.word, among), rest.term, TRUE)
    others = Term(Form.MINUS, among.type, (rest.term, enumeration(ty, [least])), among.type)
    following = Term(Form.LET, body.type, (least, body), binds=(item,))
    again = Term(Form.RECUR, result.type, (others, following), routine)
    routine.body = logic.conditional(ty, logic.equality(ty, rest.term, NO_ELEMENTS), result.term, again)
    return logic.call(routine, [among, first])
