"""Candidates about queues that carry consecutive numbers, or consecutive items of a sequence."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import product

from quorate.infer.clauses.arithmetic.quantities import Guarded, Quantities
from quorate.infer.clauses.derivation.facts import Fact
from quorate.infer.clauses.derivation.terms import Term, Terms
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.transit import copies_of, flying, stores


def streams(terms: Terms, found: Quantities) -> Iterator[Fact]:
    """Facts that give a field of a message by its position in its queue, and by the state of the two ends."""
    spec, one = terms.spec, terms.constant(ty.Int(), 1)
    for kind, store in stores(spec).items():
        if store.kind == "channels":
            m, i = terms.universal(ty.Message(kind)), terms.universal(ty.Int())
            positions = terms.of(ir.Positions(copies_of(spec, m.expr), type=ty.Set(ty.Int()), span=spec.span))
            premises = terms.compare(m, "in", terms.of(flying(spec, store, kind))), terms.compare(i, "in", positions)
            *fields, sender, receiver = terms.fields(m)
            numbers = [*_at_ends(terms, found.numbers, (sender, receiver))]
            places = [terms.computed(number, "+", i) for number in numbers]
            places += [i, *(terms.computed(place, "-", one) for place in places)]
            items = [terms.at(x.parts[0], place) for x, place in product(numbers, places) if x.operation is ir.Length]
            items += [part for item in items if _is_plain_record(terms, item) for part in terms.fields(item)]
            for field, value in product(fields, (*places, *items)):
                if field.type == value.type:
                    yield Fact(premises, terms.compare(field, "==", value))


def _is_plain_record(terms: Terms, term: Term) -> bool:
    return isinstance(term.type, ty.Record) and not ty.union(terms.spec, term.type)


def _at_ends(terms: Terms, numbers: Sequence[Guarded], ends: Sequence[Term]) -> Iterator[Term]:
    """The numbers with the ends of a link as their keys."""
    for number, guards in numbers:
        for keys in () if guards else product(*([end for end in ends if end.type == x.type] for x in number.variables)):
            yield terms.replaced(number, dict(zip(number.variables, keys, strict=True)))
