"""Lemmas that the numbers at a place are elements of constant sets, as those in `alive` are of `Node == 1..N`.

A type says that of a sort, but not of numbers. The analysis follows each value back to the sets that it was taken from,
and gives up on a computed one. Each place that a value has passed gets a lemma too, so together they are inductive.

The prover proves them like any other lemma, so no verdict depends on this analysis.
"""

from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from enum import Enum, auto
from functools import cache, partial
from typing import NamedTuple

from quorate.tla.translate.behaviour.cases import Case
from quorate.tla.translate.behaviour.initial import InitialStates
from quorate.tla.translate.operations import functions, sets
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.statements import Statement, Verb, walk_statements
from quorate.tla.translate.typed.terms import TRUE, Form, Local, Term, is_same_term, subterms
from quorate.tla.translate.typed.types import (
    INT,
    Integer,
    Interval,
    Map,
    Member,
    Record,
    Seq,
    SetOf,
    Tuple,
    Type,
    Types,
    find_member,
)

_MAX_ORIGINS = 6
_SIMPLE_FORMS = frozenset({
    Form.NAMED, Form.LITERAL, Form.CONSTANT, Form.ARITHMETIC, Form.SIZE, Form.WHOLE, Form.RANGE, Form.SET, Form.UNION,
})  # fmt: skip


class _CollectionPart(Enum):
    ELEMENT, KEY, ENTRY = auto(), auto(), auto()


class _Field(NamedTuple):
    record: Record
    name: str


type _Step = _CollectionPart | _Field | int
type _Path = tuple[_Step, ...]
"""The way from a value to some numbers in it. A number is a position in a tuple."""


class _Place(NamedTuple):
    """`owner`: the name of a variable, or a constant."""

    owner: Hashable
    path: _Path


type _Source = Term | _Place | None
"""Where numbers come from: a constant set, a constant number, another place, or something unknown."""


def find_membership_lemmas(
    ty: Types,
    variables: Sequence[str],
    start: InitialStates,
    actions: Iterable[tuple[Case, Sequence[Statement]]],
    assumptions: Iterable[Term],
) -> dict[str, list[Term]]:
    """Return the lemmas for each variable that has some. The statements are not yet scheduled."""
    outermost = _Tracer(_TypePaths(ty), {})
    values = {name: [(value, outermost)] for name, value in start.values.items()}
    for name, value, tracer in _assignments(outermost, actions):
        values.setdefault(name, []).append((value, tracer))
    conditions = (*assumptions, *(condition for condition, _ in start.conditions))
    bounds = dict(bound for condition in conditions for bound in _bounds_in(condition, {}))
    sources: dict[_Place, list[_Source]] = {x: [among] for x, among in bounds.items() if x.owner not in variables}
    places = [_Place(name, path) for name in variables for path in _paths_to_numbers(ty, ty.variable_type(name))]
    for place in places:
        given = values.get(str(place.owner), ())
        sources[place] = [source for value, tracer in given for source in tracer.sources(value, place.path)]
        sources[place] += [] if place.owner in start.values else [bounds.get(place)]
    needed = set[_Place]()
    for place in (
        place for place in places if _CollectionPart.KEY not in place.path
    ):  # the lemmas about domains cover keys
        passed, origins = _trace_back(place, sources)
        needed.update(passed if any(map(_is_named_or_parametric_set, origins)) else ())
    lemmas: dict[str, list[Term]] = {}
    for place in filter(needed.__contains__, places):
        whole = Term(Form.VARIABLE, ty.variable_type(name := str(place.owner)), data=name)
        lemmas.setdefault(name, []).append(_has_only(ty, _trace_back(place, sources)[1], place.path, whole))
    return lemmas


def _assignments(
    outermost: _Tracer, actions: Iterable[tuple[Case, Sequence[Statement]]]
) -> Iterator[tuple[str, Term, _Tracer]]:
    """Yield each variable that gets a value, that value, and a tracer that knows the choices of its action."""
    for case, block in actions:
        statements = [*walk_statements(block)]
        picks = ((x.name, x.terms[0]) for x in statements if x.verb is Verb.PICK and x.name)
        tracer = outermost
        for name, among in (*case.parameters, *picks):
            tracer = tracer.with_names([name], [among], (_CollectionPart.ELEMENT,))
        yield from ((x.variable, x.terms[0], tracer) for x in statements if x.verb is Verb.ASSIGN)


def _parts(ty: Types, member: Member) -> dict[_Step, Type]:
    """Return the steps into the values of a type, with the type after each."""
    match member:
        case SetOf(item):
            return {_CollectionPart.ELEMENT: item}
        case Seq(item):
            return {_CollectionPart.ENTRY: item}
        case Map(key, value):
            return {_CollectionPart.KEY: key, _CollectionPart.ENTRY: value}
        case Tuple(items):
            return dict(enumerate(items, 1))
        case Record(fields):
            return {_Field(member, name): ty.field_type(member, name) for name in fields}
    return {}


def _paths_to_numbers(ty: Types, type_: Type) -> Iterator[_Path]:
    for member in type_:
        if isinstance(member, Integer):
            yield ()
        for step, part in _parts(ty, member).items():
            yield from ((step, *path) for path in _paths_to_numbers(ty, part))


def _trace_back(place: _Place, sources: Mapping[_Place, Sequence[_Source]]) -> tuple[list[_Place], list[Term]]:
    """Return the places from which numbers reach a place, and their origins. Both are empty if one is unknown."""
    places, origins = [place], list[Term]()
    for source in (source for reached in places for source in sources.get(reached, [None])):
        if isinstance(source, Term):
            origins += [] if any(is_same_term(source, origin) for origin in origins) else [source]
        elif source and source not in places:
            places.append(source)
        if source is None or len(origins) > _MAX_ORIGINS:
            return [], []
    return places, origins


def _is_simple(term: Term) -> bool:
    """Whether it is a constant that is always defined, and easy for the solver."""
    if term.may_read_state or term.free or term.can_fail:
        return False
    return all(part.form in _SIMPLE_FORMS for part in subterms(term))


def _is_named_or_parametric_set(origin: Term) -> bool:
    """Whether it is a set that has a name or depends on a constant. `{0, 1}` is not worth a lemma."""
    is_special = origin.form is Form.NAMED or any(part.form in (Form.CONSTANT, Form.WHOLE) for part in subterms(origin))
    return origin.type != INT and is_special


def _has_only(ty: Types, origins: Sequence[Term], path: _Path, whole: Term) -> Term:
    """Return the formula that each number at a path within a value is one of the origins, or an element of one."""

    def of_member(one: Term) -> Term:
        if not path:
            tests = (logic.equality(ty, one, x) if x.type == INT else sets.contains(ty, x, one) for x in origins)
            return logic.disjunction(tests) if one.type == INT else TRUE
        of_part = partial(_has_only, ty, origins, path[1:])
        match path[0]:
            case step if step not in _parts(ty, one.type[0]):
                return TRUE
            case _CollectionPart.ELEMENT:
                return sets.for_all(one, of_part)
            case _CollectionPart.KEY:
                return sets.for_all(functions.domain_of(ty, one), of_part, "k")
            case _CollectionPart.ENTRY:
                return sets.for_all(functions.domain_of(ty, one), lambda k: of_part(functions.apply(ty, one, k)), "k")
            case step:
                return of_part(functions.field(ty, one, step.name if isinstance(step, _Field) else step))

    return logic.conjunction(
        logic.implication(logic.has_member_type(whole, member), of_member(logic.as_type(whole, (member,))))
        for member in whole.type
    )


def _bounds_in(condition: Term, bound: Mapping[Local, _Place]) -> Iterator[tuple[_Place, Term]]:
    """Yield the places that a condition confines to a constant set. Each `bound` name ranges over a whole place."""
    match (condition := condition.without_names).form, condition.args:
        case Form.AND, parts:
            yield from (pair for part in parts for pair in _bounds_in(part, bound))
        case Form.FORALL, (among, body) if place := _place_of_elements(among, bound):
            yield from _bounds_in(body, {**bound, condition.binds[0]: place})
        case Form.IN, (item, among) if _is_simple(among) and (place := _place_of(item, bound)):
            yield place, among
        case Form.SUBSET, (items, among) if _is_simple(among) and (place := _place_of_elements(items, bound)):
            yield place, among


def _place_of(term: Term, bound: Mapping[Local, _Place]) -> _Place | None:
    """Return the place all of whose values a term stands for, or None."""
    match term.form, term.args:
        case Form.VARIABLE | Form.CONSTANT, _:
            return _Place(term.data, ())
        case Form.LOCAL, _:
            return bound.get(term.data)
        case Form.INDEX, (whole, key) if (place := _place_of(whole, bound)) and key.form is Form.LOCAL:
            if bound.get(key.data) == _Place(place.owner, (*place.path, _CollectionPart.KEY)):
                return _Place(place.owner, (*place.path, _CollectionPart.ENTRY))
    return None


def _place_of_elements(among: Term, bound: Mapping[Local, _Place]) -> _Place | None:
    whole, step = (among.args[0], _CollectionPart.KEY) if among.form is Form.KEYS else (among, _CollectionPart.ELEMENT)
    return (place := _place_of(whole, bound)) and _Place(place.owner, (*place.path, step))


class _TypePaths:
    """The paths to the numbers in each type. A union of messages has many, and most terms have one of a few types."""

    def __init__(self, ty: Types) -> None:
        self._ty = ty
        self.convertible_to = cache(self._find_convertible)
        self.has_positions = cache(self._has_positions)

    def _find_convertible(self, type_: Type, path: _Path) -> list[_Path]:
        return [own for own in _paths_to_numbers(self._ty, type_) if _may_convert(own, path)]

    def _has_positions(self, type_: Type) -> bool:
        """Whether it has tuples or sequences, whose keys are on no path."""
        return any(isinstance(x, Tuple | Seq) and self._ty.value_type(x) for x in self._ty.all_members(type_))


def _may_convert(own: _Path, other: _Path) -> bool:
    """Whether two paths can lead to the same numbers. A field or a position can become an entry."""
    return len(own) == len(other) and all(
        a == b or {a, b} & {*_CollectionPart} == {_CollectionPart.ENTRY} for a, b in zip(own, other, strict=True)
    )


class _Tracer:
    """Follows numbers back through a term. Each of its free `names` is at a path within a term that has a tracer."""

    def __init__(self, paths: _TypePaths, names: Mapping[Local, tuple[Term, _Path, _Tracer]]) -> None:
        self._paths, self._names = paths, names
        self._known: dict[tuple[Term, _Path], list[_Source]] = {}

    def with_names(self, names: Sequence[Local], values: Sequence[Term], path: _Path = ()) -> _Tracer:
        bound = {name: (value, path, self) for name, value in zip(names, values, strict=True)}
        return _Tracer(self._paths, {**self._names, **bound})

    def sources(self, term: Term, path: _Path) -> list[_Source]:
        """Return the sources of the numbers at a path. The path can be that of a wider type, to which it converts."""
        if (term, path) not in self._known:
            paths = self._paths.convertible_to(term.type, path)
            found = [source for own in paths for source in self._sources_at(term, own)]
            is_position = path[-1:] == (_CollectionPart.KEY,) and self._paths.has_positions(term.type)
            self._known[term, path] = [None] if is_position else [*dict.fromkeys(found)]
        return self._known[term, path]

    def _sources_in(self, terms: Iterable[Term], path: _Path) -> list[_Source]:
        return [source for term in terms for source in self.sources(term, path)]

    def _sources_at(self, term: Term, path: _Path) -> Sequence[_Source]:
        """Return the sources of the numbers at a path of the term's own type."""
        if path == (_CollectionPart.KEY,) and isinstance(domain := find_member(term.type, Map).domain, Interval):
            return [domain.term if _is_simple(domain.term) else None]
        is_whole = path == (_CollectionPart.ELEMENT,) and term.form in (Form.NAMED, Form.RANGE, Form.CONSTANT)
        if (is_whole or term.type == INT) and _is_simple(term):
            return [term]
        match term.form, term.args:
            case Form.VARIABLE | Form.NEXT | Form.CONSTANT, _:
                return [_Place(term.data, path)]
            case Form.LOCAL, _ if term.data in self._names:
                value, inner, tracer = self._names[term.data]
                return tracer.sources(value, (*inner, *path))
            case Form.NAMED | Form.AS | Form.PRIMED | Form.MINUS, (first, *_):
                return self.sources(first, path)
            case Form.LET, (value, body):
                return self.with_names(term.binds, [value]).sources(body, path)
            case Form.CALL, arguments if not term.data.is_recursive:
                return self.with_names(term.data.parameters, arguments).sources(term.data.body, path)
            case (Form.IF, (_, *operands)) | (Form.UNION | Form.MERGE | Form.CONCAT, [*operands]):
                return self._sources_in(operands, path)
            case Form.INTERSECT, operands:
                return next((found for x in operands if None not in (found := self.sources(x, path))), [None])
            case Form.CHOOSE | Form.EXTREME, (among, *_):
                return self.sources(among, (_CollectionPart.ELEMENT, *path))
            case Form.INDEX, (whole, _):
                return self.sources(whole, (_CollectionPart.ENTRY, *path))
            case Form.FIELD, (whole,) if isinstance(term.data, str):
                records = (x for x in whole.type if isinstance(x, Record) and term.data in x.fields)
                return [source for x in records for source in self.sources(whole, (_Field(x, term.data), *path))]
            case Form.FIELD, (whole,):
                return self.sources(whole, (term.data, *path))
        return self._sources_of_constructor(term, path[0], path[1:]) if path else [None]

    def _sources_of_constructor(self, term: Term, step: _Step, rest: _Path) -> Sequence[_Source]:
        path = (step, *rest)
        match term.form, term.args, step:
            case Form.SET, items, _:
                return self._sources_in(items, rest)
            case Form.KEYS, (whole,), _:
                return self.sources(whole, (_CollectionPart.KEY, *rest))
            case Form.SUBSETS, (among,), _:
                return self.sources(among, rest)
            case Form.FUNCTION, (keys, _), _CollectionPart.KEY:
                return self.sources(keys, (_CollectionPart.ELEMENT, *rest))
            case Form.IMAGE | Form.FUNCTION | Form.SELECT, (*operands, item), _:
                tracer, inner = self, _CollectionPart.ENTRY if term.form is Form.SELECT else _CollectionPart.ELEMENT
                for name, among in zip(term.binds, operands, strict=False):
                    tracer = tracer.with_names([name], [among], (inner,))
                return tracer.sources(item, rest)
            case Form.TUPLE, items, int():
                return self.sources(items[step - 1], rest)
            case Form.RECORD, items, _Field(record, name):
                return self.sources(items[record.fields.index(name)], rest)
            case Form.WITH, (whole, value), _Field(_, name):
                return self.sources(value, rest) if name == term.data else self.sources(whole, path)
            case (Form.UPDATED, (whole, new, _), _CollectionPart.KEY) | (
                Form.UPDATED | Form.APPEND,
                (whole, *_, new),
                _,
            ):
                return [*self.sources(whole, path), *self.sources(new, rest)]
            case Form.TAIL | Form.SLICE, (whole, *_), _:
                return self.sources(whole, path)
        return [None]
