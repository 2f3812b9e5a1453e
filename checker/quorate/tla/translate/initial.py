"""The initial predicate as initial values, and as conditions on the other variables."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from itertools import cycle, islice
from typing import Any

from quorate.source import Span
from quorate.tla.resolve.closures import Closure, known
from quorate.tla.resolve.expressions import Definition, Level, Op
from quorate.tla.translate import functions, logic, membership, sets
from quorate.tla.translate.formulas import Formulas
from quorate.tla.translate.substitution import Substitution
from quorate.tla.translate.terms import TRUE, Form, Term, truth
from quorate.tla.translate.types import (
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
    has_many_domains,
)
from quorate.tla.values import Value, function


@dataclass
class Start:
    """The variables with one initial value, and the conditions on the others.

    `extremes` has values for some of these, which together have the greatest and least numbers and lengths.
    It `is_plain` if each of them is chosen by a conjunct of its own, and has a simple type with known ranges.
    In a proof, the numbers of the `signed` variables have no least value, because a guess could exclude some.
    `domains` has the `S` of each conjunct `f \\in [S -> T]`, for a proof.
    """

    values: dict[str, Term] = field(default_factory=dict)
    conditions: list[tuple[Term, Span | None]] = field(default_factory=list)
    extremes: dict[str, list[Value]] = field(default_factory=dict)
    is_plain: bool = True
    signed: set[str] = field(default_factory=set)
    domains: dict[str, Term] = field(default_factory=dict)


def initial(formulas: Formulas, conjuncts: Sequence[Closure], variables: Iterable[str], *, unbounded: bool) -> Start:
    """An initial value outside of a guessed range would be no error. So settings that could cause one are fixed."""
    start, todo, ty, given = Start(), [*conjuncts][::-1], formulas.ty, set[str | None]()

    def depend_on(settings: Collection[Definition], names: Iterable[str]) -> None:
        if formulas.parameters.for_proof:
            start.signed.update(names)
        else:
            formulas.parameters.fix(settings)

    while todo:
        closure = todo.pop()
        if closure.op is Op.AND or (closure.level is Level.STATE and _is_plain_call(closure)):
            todo += closure.parts[::-1] if closure.op is Op.AND else [closure.behind() or closure]
            continue
        variable = closure.parts[0].variable() if closure.op in (Op.EQUAL, Op.IN) else None
        if variable is None or variable in given:
            chosen = sorted(closure.variables({}, primed=False) - given)
            valid = (_is_valid(ty, formulas.variable(name)) for name in chosen)
            condition = logic.conjunction([*valid, formulas.formula(closure)])
            start.is_plain &= not chosen
            given.update(chosen)
        elif closure.op is Op.IN:
            whole = formulas.variable(variable)
            condition = logic.conjunction([_choice(formulas, whole, closure.parts[1]), _is_valid(ty, whole)])
            start.is_plain &= _is_plain_set(closure.parts[1])
            if (
                formulas.parameters.for_proof
                and (among := formulas.parameters.unfolded(closure.parts[1])).op is Op.FUNCTIONS
            ):
                start.domains[variable] = formulas.set(among.parts[0])
            if ty.has_ranges(ty.variable(variable)):
                extremes = _Extremes(formulas, variable, unbounded)
                with suppress(LookupError):
                    start.extremes[variable] = extremes.of(closure.parts[1])
                depend_on(extremes.settings, [variable] * bool(extremes.settings))
        elif (value := formulas.term(closure.parts[1])).reads <= start.values.keys():
            start.values[variable], condition = Substitution(before=start.values)(value), TRUE
        else:
            condition = Term(Form.EQUAL, BOOL, (whole := formulas.variable(variable), value), whole.type)
        given.add(variable)
        start.conditions += ((part, closure.expr.span) for part in logic.conjuncts(condition))
    for name in {*variables} - start.values.keys():
        whole = formulas.variable(name)
        is_mixed = ty.mixes_kinds(whole.type) or any(map(has_many_domains, ty.parts(whole.type)))
        start.is_plain &= not is_mixed and _is_valid(ty, whole) is TRUE
    if others := [x for x in {*variables} - {*start.values, *start.extremes} if ty.has_ranges(ty.variable(x))]:
        depend_on([setting for each in conjuncts for setting in each.settings], others)
        start.is_plain = False
    start.is_plain &= not any(each.asserts for each in conjuncts)
    return start


def _is_plain_set(among: Closure) -> bool:
    if not among.is_unlisted():
        return True
    if (among := among.unfolded()).op is Op.FILTER:
        return _is_plain_set(among.parts[0])
    return among.op in (Op.FUNCTIONS, Op.RECORDS, Op.PRODUCT, Op.SUBSETS) and all(map(_is_plain_set, among.parts))


def _is_valid(ty: Types, place: Term) -> Term:
    """Whether a value from `any` has its type. The written type also allows other domains, and fills empty parts."""

    def of(one: Term) -> Term:
        member = one.type[0]
        if isinstance(member, SetOf | Seq | Map) and not all(components(member)):
            return logic.equality(ty, one, sets.NO_ELEMENTS if isinstance(member, SetOf) else functions.NO_ENTRIES)
        if isinstance(member, SetOf):
            return sets.for_all(one, partial(_is_valid, ty))
        if isinstance(member, Record | Tuple):
            return logic.conjunction(_is_valid(ty, each) for each in functions.parts(ty, one))
        if not isinstance(member, Seq | Map):
            return TRUE
        keys = functions.keys(ty, one)
        entries = sets.for_all(keys, lambda key: _is_valid(ty, functions.applied(ty, one, key)), "k")
        if isinstance(member, Seq) or ty.is_total(member):
            return entries
        if not isinstance(domain := member.domain, Elements):
            return logic.conjunction([_is_valid(ty, keys), entries])
        values = [truth(v) if isinstance(v, bool) else logic.atom(ty, v) for v in ty.order.sorted(domain.values)]

        def is_exact(key: Term) -> Term:
            has_key, listed = Term(Form.HAS_KEY, BOOL, (one, key)), sets.enumeration(ty, values)
            is_key = logic.holds_for(
                ty, key, lambda it: TRUE if ty.covers(domain, it.type) else sets.contains(ty, listed, it)
            )
            return logic.conditional(ty, is_key, has_key, logic.negation(has_key))

        every = Term(Form.KEY_TYPE, (SetOf(member.key),), data=member)
        return logic.conjunction([sets.for_all(every, is_exact, "k"), entries])

    return logic.holds_for(ty, place, of)


class _Extremes:
    """Finds the `Start.extremes` of a variable, and the `settings` on which they depend."""

    def __init__(self, formulas: Formulas, variable: str, unbounded: bool) -> None:
        ty, self._formulas, self._parameters = formulas.ty, formulas, formulas.parameters
        parts = ty.parts(ty.variable(variable))
        is_partial = any(isinstance(each, Map) and not ty.is_total(each) for each in parts)
        self._has_extents = is_partial or any(isinstance(each, Seq) for each in parts)
        self._has_ends = not (self._parameters.for_proof or (unbounded and _loses_its_ends(ty, ty.variable(variable))))
        self.settings: list[Definition] = []

    def of(self, among: Closure) -> list[Any]:
        """At least one value, so that an empty part hides no other. Raises LookupError if the set reads the state."""
        return self._listed(self._parameters.unfolded(among)) or [()]

    def _listed(self, among: Closure) -> list[Any]:
        parts = among.parts
        match among.op:
            case Op.FILTER | Op.DIFFERENCE:
                return self.of(parts[0])
            case Op.RANGE:
                return [self._value(parts[0]), self._value(parts[1], matters=self._has_ends)]
            case Op.SUBSETS:
                return [frozenset(self.of(parts[0]))]
            case Op.FUNCTIONS:
                keys = self._value(parts[0], matters=self._has_extents)
                return [function(dict.fromkeys(keys, each)) for each in self.of(parts[1])]
            case Op.FLATTEN if among.is_unlisted() and parts[0].op is Op.IMAGE and len(parts[0].parts) == 2:
                self.settings += among.settings
                return [end for at in self._value(parts[0].parts[0]) for end in self.of(parts[0].inside(known(at)))]
            case Op.RECORDS | Op.PRODUCT:
                columns, fields = [*map(self.of, parts)], among.expr.data
                rows = islice(zip(*map(cycle, columns), strict=False), max(map(len, columns)))
                return [function(dict(zip(fields, each, strict=True))) if fields else each for each in rows]
        values = self._value(among, matters=False)
        items = sets.item_type(self._formulas.set(among))
        if not values or not all(isinstance(each, Sort | Enum | Boolean) for each in items):
            self.settings += among.settings
        return [*values]

    def _value(self, closure: Closure, *, matters: bool = True) -> Any:
        if (found := self._parameters.values.value(closure)) is None:
            raise LookupError
        self.settings += closure.settings if matters else ()
        return found


def _loses_its_ends(ty: Types, type_: Type) -> bool:
    """Whether all numbers in the type are sure to have no upper end in an unbounded spec."""
    match type_:
        case (Boolean() | Integer() | Sort() | Enum(),):
            return True
        case (SetOf(item),):
            return _loses_its_ends(ty, item)
        case (Map(value=value) as member,) if ty.is_total(member):
            return _loses_its_ends(ty, value)
        case (Record(fields) as record,) if not ty.is_in_keys(record):
            return all(_loses_its_ends(ty, ty.field(record, name)) for name in fields)
    return False


def _is_plain_call(closure: Closure) -> bool:
    return closure.behind() is not None and not (closure.op is Op.CALL and closure.operator()[0].is_recursive)


def _choice(formulas: Formulas, place: Term, choices: Closure) -> Term:
    """`place \\in choices` in a form that is solved without trying all values of the type of the place."""
    ty, among = formulas.ty, formulas.parameters.unfolded(choices)
    member, parts = place.type[0] if len(place.type) == 1 else None, among.parts
    match among.op, member:
        case Op.FILTER, _ if parts[0].is_unlisted():
            return logic.conjunction(
                [_choice(formulas, place, parts[0]), logic.as_kind(formulas.inside(among, place), Boolean)]
            )
        case Op.SUBSETS, SetOf():
            whole = formulas.set(parts[0])
            return Term(Form.SUBSET, BOOL, (place, whole), ty.join(place.type, whole.type))
        case Op.FLATTEN | Op.FUNCTIONS, Seq() if choices.is_unlisted():
            formulas.set(choices)  # it must be finite
            return membership.member(formulas, place, choices)
        case Op.RECORDS, Record(fields) if fields == among.expr.data:
            values = (functions.applied(ty, place, logic.atom(ty, name)) for name in fields)
            return logic.conjunction(_choice(formulas, *pair) for pair in zip(values, parts, strict=True))
        case Op.FUNCTIONS, Map() if ty.is_total(member):
            return sets.for_all(
                functions.keys(ty, place),
                lambda key: _choice(formulas, functions.applied(ty, place, key), parts[1]),
                "k",
            )
        case Op.FUNCTIONS, Map() if not any(isinstance(each, SetOf | Seq | Map) for each in ty.parts(member.key)):

            def entry(key: Term) -> Term:
                has_key, value = Term(Form.HAS_KEY, BOOL, (place, key)), functions.applied(ty, place, key)
                is_right = logic.conjunction([has_key, sets.contains(ty, formulas.set(parts[1]), value)])
                return logic.conditional(
                    ty, sets.contains(ty, formulas.set(parts[0]), key), is_right, logic.negation(has_key)
                )

            entries = sets.for_all(Term(Form.KEY_TYPE, (SetOf(member.key),), data=member), entry, "k")
            if not any(isinstance(each, Integer) for each in ty.parts(member.key)):
                return entries
            keys = functions.keys(ty, place)  # a guessed range of keys can lack some of the domain
            return logic.conjunction([entries, sets.related(ty, Form.SUBSET, formulas.set(parts[0]), keys)])
    return sets.contains(ty, formulas.set(choices), place)
