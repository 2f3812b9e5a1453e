"""Anchors: what a write leaves behind in the state."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import field

from quorate.infer.clauses.derivation.facts import Fact
from quorate.infer.clauses.derivation.steps import Write
from quorate.infer.clauses.derivation.terms import Location, Term, Terms
from quorate.language import ir
from quorate.language import types as ty
from quorate.support.frozen import frozen_by_identity


@frozen_by_identity
class Anchor:
    """The entry `place` of a variable, or a member of it, where the premises hold. Its keys are variables."""

    place: Term
    member: Term | None
    premises: tuple[Term, ...]
    tags: tuple[Term, ...]
    """The premises that name a case, such as `m.granted` or `n.mode == leader`."""
    lemmas: dict[Fact, None] = field(default_factory=dict)
    """The facts about it that are true in the sample, as an ordered set."""

    @property
    def value(self) -> Term:
        return self.member or self.place

    @property
    def variables(self) -> tuple[Term, ...]:
        return *self.place.variables, *([self.member] if self.member else [])


def components(terms: Terms, place: Term, value: Term) -> Iterator[tuple[Term, Term]]:
    """A place and its value, and the same for the parts of a new option or record."""
    yield place, value
    if value.operation is ir.Lift:
        yield from components(terms, terms.content(place), value.parts[0])
    elif value.operation is ir.Construct:
        is_union = ty.union(terms.spec, value.type) is not None
        for part, item in zip(terms.fields(place), value.parts, strict=True):
            if not (is_union and item.operation is ir.NoneValue):  # the case says that it lacks this field
                yield from components(terms, part, item)


def is_tag(value: Term) -> bool:
    return value.operation is ir.Const and isinstance(value.type, ty.Bool | ty.Enum)


class Anchors:
    """The anchors of the writes so far."""

    def __init__(self, terms: Terms) -> None:
        self._terms = terms
        self._declared = {terms.of(terms.make.read(each)): each for each in terms.spec.variables}
        self._places: dict[tuple[Location, bool], tuple[Term, Term | None]] = {}
        self._anchors: dict[tuple[Location, bool], dict[tuple[Term, ...], Anchor]] = {}

    def of(self, write: Write) -> Anchor | None:
        """The anchor of a write; None if it leaves nothing behind, or if the writes of its entries cover it."""
        terms, (location, _) = self._terms, write.place.location()
        is_blank = write.value.is_literal and not is_tag(write.value) and not isinstance(write.value.type, ty.Int)
        if not write.adds and (is_blank or isinstance(write.place.type, ty.Map | ty.Set)):
            return None
        if (kind := (location, write.adds)) not in self._places:
            self._places[kind] = self._place(*kind)
        place, member = self._places[kind]
        parts = components(terms, member or place, write.value)
        tags = tuple(terms.compare(part, "==", value) for part, value in parts if is_tag(value))
        if member is not None:
            written = [terms.compare(member, "in", place)]
        elif isinstance(place.type, ty.Option):
            written = [terms.present(place)]
        else:
            written = [] if tags else self._not_initial(place)
        anchor = Anchor(place, member, (*terms.needs(place), *written, *tags), tags)
        return self._anchors.setdefault(kind, {}).setdefault(tags, anchor)

    def of_members(self) -> list[Anchor]:
        """Return the anchors that are members of sets."""
        return [anchor for (_, adds), by_tags in self._anchors.items() if adds for anchor in by_tags.values()]

    def matching(self, place: Term, member: Term | None = None) -> Iterator[tuple[Anchor, dict[Term, Term]]]:
        """The anchors for an entry or for its member, each with the values of its variables."""
        location, keys = place.location()
        for anchor in self._anchors.get((location, member is not None), {}).values():
            yield anchor, dict(zip(anchor.variables, (*keys, *([member] if member else [])), strict=True))

    def _place(self, location: Location, adds: bool) -> tuple[Term, Term | None]:
        terms, place, type_ = self._terms, location.variable, self._declared[location.variable].type
        for name in location.path:
            if name is None:
                key, type_ = ty.component_types(type_)
                place = terms.at(place, terms.variable(key))
            else:
                assert isinstance(type_, ty.Record | ty.Message)
                place, type_ = terms.field(place, name), dict(ty.fields(terms.spec, type_))[name]
        return place, terms.variable(ty.component_types(type_)[0]) if adds else None

    def _not_initial(self, place: Term) -> list[Term]:
        terms, variable = self._terms, place.location()[0].variable
        if (initial := self._declared[variable].initial) is None:
            return []
        start = terms.replaced(place, {variable: terms.of(initial)})
        return [terms.compare(place, "!=", start)] if start.operation is ir.Const else []
