"""Candidates about queues that carry consecutive numbers, or consecutive items of a sequence."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import islice, product

from quorate.infer.clauses.arithmetic.quantities import Guarded, Quantities
from quorate.infer.clauses.derivation.facts import Fact
from quorate.infer.clauses.derivation.terms import Term, Terms
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.transit import copies_of, counted, flying, on_link, positions, stores

_MOST = 1_000  # for one kind of messages


def streams(terms: Terms, found: Quantities) -> Iterator[Fact]:
    """Facts that give a field of a message by its position in its queue, the state of its ends, and the answers."""
    spec, one = terms.spec, terms.constant(ty.Int(), 1)
    kinds, tables = stores(spec), [terms.of(terms.make.read(constant)) for constant in spec.constants]
    for kind, store in kinds.items():
        if store.kind == "channels":
            m, i = terms.universal(ty.Message(kind)), terms.universal(ty.Int())
            own = terms.of(positions(copies_of(spec, m.expr)))
            premises = terms.compare(m, "in", terms.of(flying(spec, store, kind))), terms.compare(i, "in", own)
            *fields, sender, receiver = terms.fields(m)
            numbers = [*_at_ends(terms, found.numbers, (sender, receiver))]
            answers = (d.name for d in spec.messages if (d.sender, d.receiver) == (receiver.type, sender.type))
            back = [terms.of(counted(on_link(spec, x, receiver.expr, sender.expr))) for x in answers if x in kinds]
            places = [terms.computed(number, "+", i) for number in (*numbers, *back)]
            places += [i, *(terms.computed(place, "-", one) for place in places)]
            items = [terms.at(x.parts[0], place) for x, place in product(numbers, places) if x.operation is ir.Length]
            items += [part for item in items if _is_plain_record(terms, item) for part in terms.fields(item)]
            items += [terms.at(table, item) for table, item in product(tables, items) if _has_key(table, item)]
            claims = [terms.compare(x, "==", y) for x, y in product(fields, (*places, *items)) if x.type == y.type]
            tests = [
                (x,) for test in _at_ends(terms, found.tests, (sender, receiver)) for x in (test, terms.negated(test))
            ]
            yield from islice((Fact((*premises, *test), x) for test, x in product([(), *tests], claims)), _MOST)


def _has_key(table: Term, key: Term) -> bool:
    return isinstance(table.type, ty.Map) and table.type.key == key.type


def _is_plain_record(terms: Terms, term: Term) -> bool:
    return isinstance(term.type, ty.Record) and not ty.union(terms.spec, term.type)


def _at_ends(terms: Terms, numbers: Sequence[Guarded], ends: Sequence[Term]) -> Iterator[Term]:
    """The numbers or tests with the ends of a link as their keys."""
    for number, guards in numbers:
        for keys in () if guards else product(*([end for end in ends if end.type == x.type] for x in number.variables)):
            yield terms.replaced(number, dict(zip(number.variables, keys, strict=True)))
