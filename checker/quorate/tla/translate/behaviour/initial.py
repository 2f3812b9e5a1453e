"""The initial predicate as initial values, and as conditions on the other variables."""

from collections.abc import Collection, Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from itertools import cycle, islice
from typing import Any

from quorate.source import Span
from quorate.tla.resolve.closures import Closure, closure_of_value
from quorate.tla.resolve.expressions import Definition, Level, Op
from quorate.tla.translate.expressions import membership
from quorate.tla.translate.expressions.formulas import Formulas
from quorate.tla.translate.operations import functions, sets
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.substitution import Substitution
from quorate.tla.translate.typed.terms import TRUE, Form, Term, boolean
from quorate.tla.translate.typed.types import (
    BOOL,
    Boolean,
    Elements,
    Enum,
    Integer,
    Map,
    Record,
    Seq,
    SetOf,
    Sort,
    Tuple,
    Type,
    Types,
    components,
    has_varying_domain,
)
from quorate.tla.values.forms import Value, make_function


@dataclass
class InitialStates:
    """The variables with one initial value, and the conditions on the others.

    `extremes` has values for some of these, which together have the greatest and least numbers and lengths.
    It `is_plain` if each of them is chosen by a conjunct of its own, and has a simple type with known ranges.
    In a proof, the numbers of the `signed` variables have no least value, because a guess could exclude some.
    `domains` has the `S` of each conjunct `f \\in [S -> T]`, for a proof. `spans` has the place of each value.
    """

    values: dict[str, Term] = field(default_factory=dict)
    conditions: list[tuple[Term, Span | None]] = field(default_factory=list)
    extremes: dict[str, list[Value]] = field(default_factory=dict)
    is_plain: bool = True
    signed: set[str] = field(default_factory=set)
    domains: dict[str, Term] = field(default_factory=dict)
    spans: dict[str, Span | None] = field(default_factory=dict)


def translate_init(
    formulas: Formulas, conjuncts: Sequence[Closure], variables: Iterable[str], *, unbounded: bool
) -> InitialStates:
    """Translate the conjuncts of the initial predicate to initial values and conditions.

    An initial value outside of a guessed range would be no error. So settings that could cause one are fixed.
    """
    start, todo, ty, given = InitialStates(), [*conjuncts][::-1], formulas.ty, set[str | None]()

    def depend_on(settings: Collection[Definition], names: Iterable[str]) -> None:
        if formulas.parameters.for_proof:
            start.signed.update(names)
        else:
            formulas.parameters.fix(settings)

    while todo:
        closure = todo.pop()
        if closure.op is Op.AND or (closure.level is Level.STATE and _is_plain_call(closure)):
            todo += closure.parts[::-1] if closure.op is Op.AND else [closure.unfold_once() or closure]
            continue
        variable = closure.parts[0].variable_name() if closure.op in (Op.EQUAL, Op.IN) else None
        if variable is None or variable in given:
            chosen = sorted(closure.variables({}, primed=False) - given)
            valid = (type_condition(ty, formulas.variable(name)) for name in chosen)
            condition = logic.conjunction([*valid, formulas.formula(closure)])
            start.is_plain &= not chosen
            given.update(chosen)
        elif closure.op is Op.IN:
            whole = formulas.variable(variable)
            condition = logic.conjunction(
                [_solvable_membership(formulas, whole, closure.parts[1]), type_condition(ty, whole)]
            )
            start.is_plain &= _is_plain_set(closure.parts[1])
            if (
                formulas.parameters.for_proof
                and (among := formulas.parameters.unfold(closure.parts[1])).op is Op.FUNCTIONS
            ):
                start.domains[variable] = formulas.set(among.parts[0])
            if ty.has_ranges(ty.variable_type(variable)):
                extremes = _Extremes(formulas, variable, unbounded)
                with suppress(LookupError):
                    start.extremes[variable] = extremes.find(closure.parts[1])
                depend_on(extremes.settings, [variable] * bool(extremes.settings))
        elif (value := formulas.term(closure.parts[1])).reads <= start.values.keys():
            start.values[variable], condition = Substitution(before=start.values)(value), TRUE
            start.spans[variable] = closure.expr.span
        else:
            condition = Term(Form.EQUAL, BOOL, (whole := formulas.variable(variable), value), whole.type)
        given.add(variable)
        start.conditions += ((part, closure.expr.span) for part in logic.conjuncts(condition))
    for name in {*variables} - start.values.keys():
        whole = formulas.variable(name)
        is_mixed = ty.mixes_kinds(whole.type) or any(map(has_varying_domain, ty.all_members(whole.type)))
        start.is_plain &= not is_mixed and type_condition(ty, whole) is TRUE
    if others := [x for x in {*variables} - {*start.values, *start.extremes} if ty.has_ranges(ty.variable_type(x))]:
        depend_on([setting for conjunct in conjuncts for setting in conjunct.settings], others)
        start.is_plain = False
    start.is_plain &= not any(conjunct.asserts for conjunct in conjuncts)
    return start


def _is_plain_set(among: Closure) -> bool:
    """Whether a set is listed, or is built only of filters, functions, records, products and subsets."""
    if not among.is_lazy_set():
        return True
    if (among := among.unfold()).op is Op.FILTER:
        return _is_plain_set(among.parts[0])
    return among.op in (Op.FUNCTIONS, Op.RECORDS, Op.PRODUCT, Op.SUBSETS) and all(map(_is_plain_set, among.parts))


def type_condition(ty: Types, place: Term) -> Term:
    """Return the condition that a value from `any` has its type.

    The written type also allows other domains, and fills empty parts.
    """

    def of_member(one: Term) -> Term:
        member = one.type[0]
        if isinstance(member, SetOf | Seq | Map) and not all(components(member)):
            return logic.equality(ty, one, sets.NO_ELEMENTS if isinstance(member, SetOf) else functions.NO_ENTRIES)
        if isinstance(member, SetOf):
            return sets.for_all(one, partial(type_condition, ty))
        if isinstance(member, Record | Tuple):
            return logic.conjunction(type_condition(ty, part) for part in functions.all_fields(ty, one))
        if not isinstance(member, Seq | Map):
            return TRUE
        keys = functions.domain_of(ty, one)
        entries = sets.for_all(keys, lambda key: type_condition(ty, functions.apply(ty, one, key)), "k")
        if isinstance(member, Seq) or ty.is_total(member):
            return entries
        if not isinstance(domain := member.domain, Elements):
            return logic.conjunction([type_condition(ty, keys), entries])
        values = [boolean(v) if isinstance(v, bool) else logic.atom(ty, v) for v in ty.order.sorted(domain.values)]

        def is_exact(key: Term) -> Term:
            has_key = Term(Form.HAS_KEY, BOOL, (one, key))
            listed = sets.enumeration(ty, values)
            is_key = logic.test_by_member(
                ty, key, lambda it: TRUE if ty.covers(domain, it.type) else sets.contains(ty, listed, it)
            )
            return logic.conditional(ty, is_key, has_key, logic.negation(has_key))

        every = Term(Form.KEY_TYPE, (SetOf(member.key),), data=member)
        return logic.conjunction([sets.for_all(every, is_exact, "k"), entries])

    return logic.test_by_member(ty, place, of_member)


class _Extremes:
    """Finds the `InitialStates.extremes` of a variable, and the `settings` on which they depend."""

    def __init__(self, formulas: Formulas, variable: str, unbounded: bool) -> None:
        ty = formulas.ty
        self._formulas = formulas
        self._parameters = formulas.parameters
        parts = ty.all_members(ty.variable_type(variable))
        is_partial = any(isinstance(member, Map) and not ty.is_total(member) for member in parts)
        self._has_extents = is_partial or any(isinstance(member, Seq) for member in parts)
        self._has_ends = not (
            self._parameters.for_proof or (unbounded and _becomes_unbounded(ty, ty.variable_type(variable)))
        )
        self.settings: list[Definition] = []

    def find(self, among: Closure) -> list[Any]:
        """Return values of a set that together have its greatest and least numbers and lengths.

        There is at least one, so that an empty part hides no other. Raises LookupError if the set reads the state.
        """
        return self._find_by_structure(self._parameters.unfold(among)) or [()]

    def _find_by_structure(self, among: Closure) -> list[Any]:
        parts = among.parts
        match among.op:
            case Op.FILTER | Op.DIFFERENCE:
                return self.find(parts[0])
            case Op.RANGE:
                return [self._evaluate(parts[0]), self._evaluate(parts[1], matters=self._has_ends)]
            case Op.SUBSETS:
                return [frozenset(self.find(parts[0]))]
            case Op.FUNCTIONS:
                keys = self._evaluate(parts[0], matters=self._has_extents)
                return [make_function(dict.fromkeys(keys, value)) for value in self.find(parts[1])]
            case Op.FLATTEN if among.is_lazy_set() and parts[0].op is Op.IMAGE and len(parts[0].parts) == 2:
                self.settings += among.settings
                return [
                    end
                    for at in self._evaluate(parts[0].parts[0])
                    for end in self.find(parts[0].bind(closure_of_value(at)))
                ]
            case Op.RECORDS | Op.PRODUCT:
                columns = [*map(self.find, parts)]
                fields = among.expr.data
                rows = islice(zip(*map(cycle, columns), strict=False), max(map(len, columns)))
                return [make_function(dict(zip(fields, row, strict=True))) if fields else row for row in rows]
        values = self._evaluate(among, matters=False)
        items = sets.item_type(self._formulas.set(among))
        if not values or not all(isinstance(member, Sort | Enum | Boolean) for member in items):
            self.settings += among.settings
        return [*values]

    def _evaluate(self, closure: Closure, *, matters: bool = True) -> Any:
        """Return a constant value, and record its settings if it `matters`. Raises LookupError if it has none."""
        if (value := self._parameters.values.value(closure)) is None:
            raise LookupError
        self.settings += closure.settings if matters else ()
        return value


def _becomes_unbounded(ty: Types, type_: Type) -> bool:
    """Whether all numbers in the type are sure to have no upper end in an unbounded spec."""
    match type_:
        case (Boolean() | Integer() | Sort() | Enum(),):
            return True
        case (SetOf(item),):
            return _becomes_unbounded(ty, item)
        case (Map(value=value) as member,) if ty.is_total(member):
            return _becomes_unbounded(ty, value)
        case (Record(fields) as record,) if not ty.is_in_keys(record):
            return all(_becomes_unbounded(ty, ty.field_type(record, name)) for name in fields)
    return False


def _is_plain_call(closure: Closure) -> bool:
    return closure.unfold_once() is not None and not (closure.op is Op.CALL and closure.operator()[0].is_recursive)


def _solvable_membership(formulas: Formulas, place: Term, choices: Closure) -> Term:
    """Return `place \\in choices` in a form that is solved without trying all values of the place's type."""
    ty = formulas.ty
    among = formulas.parameters.unfold(choices)
    member = place.type[0] if len(place.type) == 1 else None
    parts = among.parts
    match among.op, member:
        case Op.FILTER, _ if parts[0].is_lazy_set():
            return logic.conjunction(
                [
                    _solvable_membership(formulas, place, parts[0]),
                    logic.as_kind(formulas.body_with_value(among, place), Boolean),
                ]
            )
        case Op.SUBSETS, SetOf():
            whole = formulas.set(parts[0])
            if ty.for_proof and not whole.can_fail and ty.covers(sets.static_domain(whole), member.item):
                return TRUE  # the states of a variable without a condition are never listed
            return Term(Form.SUBSET, BOOL, (place, whole), ty.join(place.type, whole.type))
        case Op.FLATTEN | Op.FUNCTIONS, Seq() if choices.is_lazy_set():
            formulas.set(choices)  # it must be finite
            return membership.translate_membership(formulas, place, choices)
        case Op.RECORDS, Record(fields) if fields == among.expr.data:
            values = (functions.apply(ty, place, logic.atom(ty, name)) for name in fields)
            return logic.conjunction(_solvable_membership(formulas, *pair) for pair in zip(values, parts, strict=True))
        case Op.FUNCTIONS, Map() if ty.is_total(member):
            return sets.for_all(
                functions.domain_of(ty, place),
                lambda key: _solvable_membership(formulas, functions.apply(ty, place, key), parts[1]),
                "k",
            )
        case Op.FUNCTIONS, Map() if not any(isinstance(part, SetOf | Seq | Map) for part in ty.all_members(member.key)):

            def entry(key: Term) -> Term:
                has_key = Term(Form.HAS_KEY, BOOL, (place, key))
                value = functions.apply(ty, place, key)
                is_right = logic.conjunction([has_key, sets.contains(ty, formulas.set(parts[1]), value)])
                return logic.conditional(
                    ty, sets.contains(ty, formulas.set(parts[0]), key), is_right, logic.negation(has_key)
                )

            entries = sets.for_all(Term(Form.KEY_TYPE, (SetOf(member.key),), data=member), entry, "k")
            if not any(isinstance(part, Integer) for part in ty.all_members(member.key)):
                return entries
            keys = functions.domain_of(ty, place)  # a guessed range of keys can lack some of the domain
            return logic.conjunction([entries, sets.set_relation(ty, Form.SUBSET, formulas.set(parts[0]), keys)])
    return sets.contains(ty, formulas.set(choices), place)
