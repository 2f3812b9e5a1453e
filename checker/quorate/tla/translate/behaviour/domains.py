"""Lemmas that a function keeps its domain, as `pc` keeps `ProcSet`, where the type of the function cannot say so.

The prover proves them like any other lemma, so no verdict depends on this analysis.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from enum import Enum
from functools import partial
from typing import NamedTuple

from quorate.tla.translate.behaviour.initial import InitialStates
from quorate.tla.translate.operations import functions, sets
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.statements import Statement, Verb, walk_statements
from quorate.tla.translate.typed.terms import Form, Local, Term, is_same_term
from quorate.tla.translate.typed.types import Map, Record, Seq, Type, Types


class _Step(Enum):
    EACH_ENTRY = "each entry"


type _Path = tuple[_Step | str, ...]
"""The entries and fields that lead from a value to some functions in it."""


class _Place(NamedTuple):
    variable: str
    path: _Path


type _Source = Term | _Place | None
"""Where a domain comes from: a constant set, the functions at a place, or something unknown."""


def find_domain_lemmas(
    ty: Types, variables: Sequence[str], start: InitialStates, statements: Sequence[Statement]
) -> dict[str, list[Term]]:
    """Return the lemmas about domains for each variable that has some. The statements are not yet scheduled."""
    assignments = [statement for statement in walk_statements(statements) if statement.verb is Verb.ASSIGN]

    def direct_sources(place: _Place) -> Iterator[_Source]:
        if initial := start.values.get(place.variable):
            yield from _Tracer(ty, {}).sources(initial, place.path)
        else:
            yield None if place.path else _constant_or_none(start.domains.get(place.variable))
        for assignment in (statement for statement in assignments if statement.variable == place.variable):
            yield from _Tracer(ty, {}).sources(assignment.terms[0], place.path)

    maps = {_Place(name, path): map_ for name in variables for path, map_ in _maps_in(ty, ty.variable_type(name))}
    sources = {place: [*direct_sources(place)] for place in maps}
    lemmas: dict[str, list[Term]] = {}
    for place, map_ in maps.items():
        if not ty.is_total(map_) and (domain := _common_domain(place, sources)):
            whole = Term(Form.VARIABLE, ty.variable_type(place.variable), data=place.variable)
            lemmas.setdefault(place.variable, []).append(_has_domain(ty, domain, place.path, whole))
    return lemmas


def _maps_in(ty: Types, type_: Type, path: _Path = ()) -> Iterator[tuple[_Path, Map]]:
    """Yield the types of the functions that each value of a type has, outside of sets and unions."""
    match type_:
        case (Map() | Seq() as member,):
            if isinstance(member, Map):
                yield path, member
            yield from _maps_in(ty, ty.value_type(member), (*path, _Step.EACH_ENTRY))
        case (Record(fields) as record,):
            for name in fields:
                yield from _maps_in(ty, ty.field_type(record, name), (*path, name))


def _common_domain(place: _Place, sources: Mapping[_Place, Sequence[_Source]]) -> Term | None:
    """Return the set that all functions which can reach a place have as their domain, if there is one."""
    places, domains = [place], list[Term]()
    for source in (source for reached in places for source in sources.get(reached, [None])):
        if source is None:
            return None
        if isinstance(source, Term):
            domains.append(source)
        elif source not in places:
            places.append(source)
    return domains[0] if domains and all(is_same_term(domain, domains[0]) for domain in domains) else None


def _has_domain(ty: Types, domain: Term, path: _Path, whole: Term) -> Term:
    """Return the formula that all functions at a path within a value have this domain."""
    keys = functions.domain_of(ty, whole)
    if not path:
        return logic.equality(ty, keys, domain)
    of_part: Callable[[Term], Term] = partial(_has_domain, ty, domain, path[1:])
    if isinstance(path[0], str):
        return of_part(functions.field(ty, whole, path[0]))
    return sets.for_all(keys, lambda key: of_part(functions.apply(ty, whole, key)), "k")


def _constant_or_none(among: Term | None) -> Term | None:
    return among if among and not (among.may_read_state or among.free or among.can_fail) else None


class _Tracer:
    """Follows functions back through a term. `names` has the terms of its free names, each with its own tracer."""

    def __init__(self, ty: Types, names: Mapping[Local, tuple[Term, _Tracer]]) -> None:
        self._ty, self._names = ty, names
        self._visited: set[tuple[Term, _Path]] = set()

    def sources(self, term: Term, path: _Path) -> Iterator[_Source]:
        """Yield the sources of the domains of the functions at a path, except those that it has yielded before."""
        if (term, path) in self._visited or not term.type:
            return
        self._visited.add((term, path))
        match term.form, term.args, path:
            case Form.VARIABLE | Form.NEXT, _, _:
                yield _Place(term.data, path)
            case Form.LOCAL, _, _ if term.data in self._names:
                value, tracer = self._names[term.data]
                yield from tracer.sources(value, path)
            case Form.NAMED | Form.AS | Form.PRIMED, (operand,), _:
                yield from self.sources(operand, path)
            case Form.LET, (value, body), _:
                yield from self._with_names(term.binds, [value]).sources(body, path)
            case Form.CALL, arguments, _ if not term.data.is_recursive:
                yield from self._with_names(term.data.parameters, arguments).sources(term.data.body, path)
            case Form.IF, (test, Term(Form.UPDATED, args=(whole, key, _)), no), () if self._is_domain_test(
                test, whole, key
            ):
                yield from (*self.sources(whole, path), *self.sources(no, path))
            case Form.IF, (_, yes, no), _:
                yield from (*self.sources(yes, path), *self.sources(no, path))
            case Form.INDEX, (whole, _), _:
                yield from self.sources(whole, (_Step.EACH_ENTRY, *path))
            case Form.FIELD, (whole,), _ if isinstance(term.data, str):
                yield from self.sources(whole, (term.data, *path))
            case _:
                yield from self._sources_of_constructor(term, path)

    def _sources_of_constructor(self, term: Term, path: _Path) -> Iterator[_Source]:
        member = term.type[0]
        match term.form, term.args, path:
            case Form.FUNCTION, (Term(Form.KEYS, args=(whole,)), _), ():
                yield from self.sources(whole, path)
            case Form.FUNCTION, (keys, _), ():
                yield _constant_or_none(keys)
            case Form.UPDATED, (whole, _, _), () if isinstance(member, Map) and member.domain is not None:
                yield from self.sources(whole, path)
            case Form.FUNCTION, (_, value), (_Step.EACH_ENTRY, *_):
                yield from self.sources(value, path[1:])
            case Form.TUPLE, items, (_Step.EACH_ENTRY, *_):
                yield from (source for item in items for source in self.sources(item, path[1:]))
            case Form.UPDATED | Form.APPEND, (whole, *_, value), (_Step.EACH_ENTRY, *_):
                yield from (*self.sources(whole, path), *self.sources(value, path[1:]))
            case Form.TAIL, (whole,), (_Step.EACH_ENTRY, *_):
                yield from self.sources(whole, path)
            case Form.RECORD | Form.WITH, _, (str(name), *_) if isinstance(member, Record) and name in member.fields:
                if term.form is Form.RECORD or name == term.data:
                    yield from self.sources(term.args[member.fields.index(name) if term.data is None else 1], path[1:])
                else:
                    yield from self.sources(term.args[0], path)
            case _:
                yield None

    def _with_names(self, names: Sequence[Local], values: Sequence[Term]) -> _Tracer:
        bound = {name: (value, self) for name, value in zip(names, values, strict=True)}
        return _Tracer(self._ty, {**self._names, **bound})

    def _is_domain_test(self, test: Term, whole: Term, key: Term) -> bool:
        return is_same_term(test, sets.contains(self._ty, functions.domain_of(self._ty, whole), key))
