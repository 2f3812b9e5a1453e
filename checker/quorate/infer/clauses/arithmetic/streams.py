"""Candidates about queues and links whose items are different, sorted or consecutive."""

from collections.abc import Iterator, Sequence
from itertools import islice, product

from quorate.infer.clauses.arithmetic.quantities import GuardedTerm, Quantities
from quorate.infer.clauses.derivation.facts import Fact
from quorate.infer.clauses.derivation.terms import Term, Terms
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.transit import (
    count_expression,
    in_transit_copies_of,
    in_transit_on_link,
    in_transit_set,
    positions_expression,
    transit_variables,
)

_ORDERS: tuple[ir.BinaryOperator, ...] = ("!=", "<", "<=")
_MAX_FACTS = 1_000  # for one kind of messages


def stored_queue_facts(terms: Terms, found: Quantities) -> Iterator[Fact]:
    """Facts that compare two items of a sequence, or an item with its position plus a number."""
    numbers = [number for number, guards in found.numbers if not guards]
    for queue in (number.parts[0] for number in numbers if number.operation is ir.Length):
        index = ty.component_types(queue.type)[0]
        i = terms.universal(index, [queue])
        j = terms.universal(index, [queue, i])
        first, second = terms.at(queue, i), terms.at(queue, j)
        both = (*terms.needs(first), terms.compare(i, "<", j), *terms.needs(second))
        for a, b in zip(_term_and_fields(terms, first), _term_and_fields(terms, second), strict=True):
            yield from (Fact(both, terms.compare(a, how, b)) for how in _ORDERS[: 3 if ty.is_ordered(a.type) else 1])
            for n in (n for n in numbers if a.type == ty.Int() and {*n.variables} <= {*queue.variables}):
                for side in (a, terms.arithmetic(a, "+", terms.length(queue))):  # from the start, or from the end
                    yield Fact(terms.needs(first), terms.compare(side, "==", terms.arithmetic(n, "+", i)))


def stream_facts(terms: Terms, found: Quantities) -> Iterator[Fact]:
    """Facts that give a field of a message by its position in its queue, the state of its ends, and the answers."""
    spec, one = terms.spec, terms.constant(ty.Int(), 1)
    kinds, tables = transit_variables(spec), [terms.intern(terms.make.read(constant)) for constant in spec.constants]
    for kind, store in kinds.items():
        if store.kind == "channels":
            m, i = terms.universal(ty.Message(kind)), terms.universal(ty.Int())
            own = terms.intern(positions_expression(in_transit_copies_of(spec, m.expr)))
            premises = (
                terms.compare(m, "in", terms.intern(in_transit_set(spec, store, kind))),
                terms.compare(i, "in", own),
            )
            *fields, sender, receiver = terms.fields(m)
            numbers = [*_terms_at_link_ends(terms, found.numbers, (sender, receiver))]
            answers = (d.name for d in spec.messages if (d.sender, d.receiver) == (receiver.type, sender.type))
            back = [
                terms.intern(count_expression(in_transit_on_link(spec, x, receiver.expr, sender.expr)))
                for x in answers
                if x in kinds
            ]
            places = [terms.arithmetic(number, "+", i) for number in (*numbers, *back)]
            places += [i, *(terms.arithmetic(place, "-", one) for place in places)]
            items = [terms.at(x.parts[0], place) for x, place in product(numbers, places) if x.operation is ir.Length]
            items = [part for item in items for part in _term_and_fields(terms, item)]
            items += [terms.at(table, item) for table, item in product(tables, items) if _has_key(table, item)]
            claims = [terms.compare(x, "==", y) for x, y in product(fields, (*places, *items)) if x.type == y.type]
            tests = [
                (x,)
                for test in _terms_at_link_ends(terms, found.tests, (sender, receiver))
                for x in (test, terms.negated(test))
            ]
            yield from islice((Fact((*premises, *test), x) for test, x in product([(), *tests], claims)), _MAX_FACTS)


def _has_key(table: Term, key: Term) -> bool:
    return isinstance(table.type, ty.Map) and table.type.key == key.type


def _term_and_fields(terms: Terms, term: Term) -> list[Term]:
    is_record = isinstance(term.type, ty.Record) and not ty.union_decl(terms.spec, term.type)
    return [term, *(terms.fields(term) if is_record else ())]


def _terms_at_link_ends(terms: Terms, numbers: Sequence[GuardedTerm], ends: Sequence[Term]) -> Iterator[Term]:
    """The numbers or tests with the ends of a link as their keys."""
    for number, guards in numbers:
        for keys in () if guards else product(*([end for end in ends if end.type == x.type] for x in number.variables)):
            yield terms.substitute(number, dict(zip(number.variables, keys, strict=True)))
