"""Candidates about two nodes that take turns: a message in transit excludes other messages, and states of its ends.

The steps do not show these facts, because no guard tests that a message is absent.
"""

from collections.abc import Iterator
from itertools import permutations, product

from quorate.infer.clauses.arithmetic.quantities import Quantities
from quorate.infer.clauses.derivation.facts import Fact
from quorate.infer.clauses.derivation.terms import Terms
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.transit import (
    in_transit_copies_of,
    in_transit_on_link,
    in_transit_set,
    transit_variables,
)


def exchange_facts(terms: Terms, found: Quantities) -> Iterator[Fact]:
    """Facts about a message in a queue: it is not ahead of another, none comes back, or a test of its link holds."""
    spec = terms.spec
    queues = {kind: store for kind, store in transit_variables(spec).items() if store.kind == "channels"}
    for kind, store in queues.items():
        m = terms.universal(ty.Message(kind))
        is_in_transit = terms.compare(m, "in", terms.intern(in_transit_set(spec, store, kind)))
        *_, sender, receiver = terms.fields(m)
        for (test, guards), ends in product(found.tests, permutations((sender, receiver))):
            if not guards and [x.type for x in test.variables] == [end.type for end in ends]:
                claim = terms.substitute(test, dict(zip(test.variables, ends, strict=True)))
                yield from (Fact((is_in_transit,), each) for each in (claim, terms.negated(claim)))
        for other, its_store in queues.items():
            n = terms.universal(ty.Message(other), [m])
            both = is_in_transit, terms.compare(n, "in", terms.intern(in_transit_set(spec, its_store, other)))
            *_, source, target = terms.fields(n)
            if its_store is store:
                ahead = ir.Ahead(
                    in_transit_copies_of(spec, m.expr),
                    in_transit_copies_of(spec, n.expr),
                    type=ty.Bool(),
                    span=spec.span,
                )
                yield Fact(both, terms.negated(terms.intern(ahead)))
            if kind <= other and (source.type, target.type) == (receiver.type, sender.type):
                fields = in_transit_on_link(spec, other, receiver.expr, sender.expr).fields
                back = ir.SentMatch(in_transit_set(spec, its_store, other), fields, type=ty.Bool(), span=spec.span)
                yield Fact((is_in_transit,), terms.negated(terms.intern(back)))
