"""Antecedents of lemmas: what a write leaves behind in the state."""

from collections.abc import Iterator
from dataclasses import field

from quorate.infer.clauses.derivation.facts import Fact
from quorate.infer.clauses.derivation.steps import Write
from quorate.infer.clauses.derivation.terms import Location, Term, Terms
from quorate.language import ir
from quorate.language import types as ty
from quorate.support.frozen import frozen_by_identity


@frozen_by_identity
class Antecedent:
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


def place_value_pairs(terms: Terms, place: Term, value: Term) -> Iterator[tuple[Term, Term]]:
    """A place and its value, and the same for the parts of a new option or record."""
    yield place, value
    if value.operation is ir.Lift:
        yield from place_value_pairs(terms, terms.content(place), value.parts[0])
    elif value.operation is ir.Construct:
        is_union = ty.union_decl(terms.spec, value.type) is not None
        for part, item in zip(terms.fields(place), value.parts, strict=True):
            if not (is_union and item.operation is ir.NoneValue):  # the case says that it lacks this field
                yield from place_value_pairs(terms, part, item)


def is_tag(value: Term) -> bool:
    return value.operation is ir.Const and isinstance(value.type, ty.Bool | ty.Enum)


class Antecedents:
    """The antecedents of the writes so far."""

    def __init__(self, terms: Terms) -> None:
        self._terms = terms
        self._declared = {terms.intern(terms.make.read(each)): each for each in terms.spec.variables}
        self._places: dict[tuple[Location, bool], tuple[Term, Term | None]] = {}
        self._antecedents: dict[tuple[Location, bool], dict[tuple[Term, ...], Antecedent]] = {}

    def for_write(self, write: Write) -> Antecedent | None:
        """The antecedent of a write; None if it leaves nothing behind, or if the writes of its entries cover it."""
        terms, (location, _) = self._terms, write.place.location()
        is_blank = write.value.is_literal and not is_tag(write.value) and not isinstance(write.value.type, ty.Int)
        if not write.adds and (is_blank or isinstance(write.place.type, ty.Map | ty.Set)):
            return None
        if (kind := (location, write.adds)) not in self._places:
            self._places[kind] = self._place_with_variables(*kind)
        place, member = self._places[kind]
        parts = place_value_pairs(terms, member or place, write.value)
        tags = tuple(terms.compare(part, "==", value) for part, value in parts if is_tag(value))
        if member is not None:
            written = [terms.compare(member, "in", place)]
        elif isinstance(place.type, ty.Option):
            written = [terms.is_present(place)]
        else:
            written = [] if tags else self._differs_from_initial(place)
        antecedent = Antecedent(place, member, (*terms.needs(place), *written, *tags), tags)
        return self._antecedents.setdefault(kind, {}).setdefault(tags, antecedent)

    def member_antecedents(self) -> list[Antecedent]:
        """Return the antecedents that are members of sets."""
        return [
            antecedent for (_, adds), by_tags in self._antecedents.items() if adds for antecedent in by_tags.values()
        ]

    def matching_antecedents(
        self, place: Term, member: Term | None = None
    ) -> Iterator[tuple[Antecedent, dict[Term, Term]]]:
        """The antecedents for an entry or for its member, each with the values of its variables."""
        location, keys = place.location()
        for antecedent in self._antecedents.get((location, member is not None), {}).values():
            yield antecedent, dict(zip(antecedent.variables, (*keys, *([member] if member else [])), strict=True))

    def _place_with_variables(self, location: Location, adds: bool) -> tuple[Term, Term | None]:
        terms, place, type_ = self._terms, location.variable, self._declared[location.variable].type
        for name in location.path:
            if name is None:
                key, type_ = ty.component_types(type_)
                place = terms.at(place, terms.variable(key))
            else:
                assert isinstance(type_, ty.Record | ty.Message)
                place, type_ = terms.field(place, name), dict(ty.fields(terms.spec, type_))[name]
        return place, terms.variable(ty.component_types(type_)[0]) if adds else None

    def _differs_from_initial(self, place: Term) -> list[Term]:
        terms, variable = self._terms, place.location()[0].variable
        if (initial := self._declared[variable].initial) is None:
            return []
        start = terms.substitute(place, {variable: terms.intern(initial)})
        return [terms.compare(place, "!=", start)] if start.operation is ir.Const else []
