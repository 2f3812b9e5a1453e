"""Projection: the facts at a write, restated without the unknowns of its step.

The equations among the facts divide the terms into classes. The *names* of a term are the shortest members of its class
that have only the keys and fields of the antecedent.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from itertools import combinations, islice, product

from quorate.infer.clauses.derivation.antecedents import place_value_pairs
from quorate.infer.clauses.derivation.chaining import WriteSite
from quorate.infer.clauses.derivation.facts import Fact, pointwise_facts
from quorate.infer.clauses.derivation.terms import Term
from quorate.language import ir
from quorate.language import types as ty

_NAMES = 3  # for one term
_FORMS = 8  # for one fact
_HOPS = 2  # the equations that are used within each other

_LEMMA_OPERATIONS = (
    *(ir.Const, ir.NoneValue, ir.Read, ir.At, ir.FieldOf, ir.Lift, ir.Unwrap, ir.Construct, ir.Length, ir.Prefix),
    *(ir.Not, ir.And, ir.Or, ir.Quantified, ir.SetOf, ir.SetLiteral, ir.Size, ir.SizeOf, ir.SentMatch, ir.Binary),
    *(ir.Divide, ir.Call),
)
"""The operations that a lemma can have. The others describe a change, or cannot be tested in the sample."""


class Projection:
    def __init__(self, site: WriteSite, chained: Sequence[Fact] = ()) -> None:
        self.site, self.terms, antecedent = site, site.terms, site.antecedent
        self._facts = list(dict.fromkeys((*site.guards, *site.effects, *chained)))
        pairs = zip((*antecedent.place.variables, antecedent.value), site.written, strict=True)
        self._parts = [each for name, value in pairs for each in place_value_pairs(self.terms, name, value)]
        self.parts = [name for name, _ in self._parts]
        """The keys and fields of the antecedent."""
        self._classes: dict[Term, dict[Term, None]] = {}
        for premises, claim in self._facts:
            if claim.operation == "==" and not premises and self.terms.universals.isdisjoint(claim.variables):
                for a, b in (
                    *place_value_pairs(self.terms, *claim.parts),
                    *place_value_pairs(self.terms, *claim.parts[::-1]),
                ):
                    self._merge(a, b)
        self._own: defaultdict[Term, list[Term]] = defaultdict(list)
        """For a term, the keys and fields of the antecedent that have its value."""
        for name, value in self._parts:
            for each in () if value.is_literal else self._equivalence_class(value):
                self._own[each].append(name)
            for each in self._equivalence_class(value.parts[0]) if value.operation is ir.Unwrap else ():
                self._own[each].append(self.terms.lift(name))
        self._known: dict[tuple[Term, int], list[Term]] = {}

    def _equivalence_class(self, term: Term) -> dict[Term, None]:
        return self._classes.get(term) or {term: None}

    def _merge(self, a: Term, b: Term) -> None:
        if not a.is_literal and not b.is_literal:
            both = self._equivalence_class(a) | self._equivalence_class(b)
            self._classes |= dict.fromkeys(both, both)

    def facts(self) -> Iterator[Fact]:
        """The restated facts. The only unknown that can remain is a quorum, in a premise that names its member."""
        terms = self.terms
        for name, value in self._parts:
            if value.operation in (ir.If, ir.MapOf):
                for fact in pointwise_facts(terms, Fact((), terms.compare(name, "==", value))):
                    yield from self._restate_fact(fact)
            else:
                others = (*self._own.get(value, ()), *self._compound_names(value, _HOPS))
                yield from (Fact((), terms.compare(name, "==", other)) for other in others)
        for fact in self._facts:
            match fact:
                case (), Term("==", (a, b)) if b in self._equivalence_class(a):
                    pairs = () if a in self._own else combinations(self._names(a), 2)
                    yield from (Fact((), terms.compare(x, "==", y)) for x, y in pairs)
                case _:
                    yield from self._restate_fact(fact)

    def _restate_fact(self, fact: Fact) -> Iterator[Fact]:
        """The fact with those premises that have a name."""
        if claims := self._some_entry_forms(fact.claim) or self._names(fact.claim) or self._sent_patterns(fact.claim):
            unused = self.terms.universals.difference(fact.claim.variables)
            related = (each for each in fact.premises if unused.isdisjoint(each.variables))
            premises = (self._names(each) or [each] * self._is_of_a_quorum(each) for each in related)
            for *chosen, claim in islice(product(*filter(None, premises), claims), _FORMS):
                yield Fact(tuple(each for each in chosen if each is not self.terms.true), claim)

    def _is_of_a_quorum(self, test: Term) -> bool:
        return (
            test.operation == "in"
            and test.parts[0] in self.terms.universals
            and test.parts[1] in self.site.step.quorums
        )

    def _some_entry_forms(self, claim: Term) -> list[Term]:
        """Return the forms of "some entry of a sequence has these values", with the values that have names."""
        if not (tests := claim.tests_of_entry()):
            return []
        positions, sequence = claim.parts[0], claim.parts[0].parts[1].parts[0]
        named = [self._tests_of_entry(test, sequence) for test in tests]
        if 2 * named.count([]) > len(named):
            return []
        found = []
        for name, chosen in islice(product(self._names_from_parts(sequence, 0), product(*filter(None, named))), _FORMS):
            whole = self.terms.with_parts(claim, (positions, self.terms.all_of(chosen)))
            found.append(self.terms.substitute(whole, {sequence: name}))
        return found

    def _tests_of_entry(self, test: Term, sequence: Term) -> list[Term]:
        """Return the forms of an equation for an entry. The other side does not read the sequence."""
        if test.operation != "==":
            return []
        entry, value = test.parts if sequence in test.parts[0].subterms() else test.parts[::-1]
        names = [value] if value.is_literal else self._names(value)
        return [self.terms.compare(entry, "==", name) for name in names if sequence not in name.subterms()]

    def _sent_patterns(self, claim: Term) -> list[Term]:
        """`sent M(x, _)` for a message of which at least half of the fields have names."""
        match claim:
            case Term("in", (Term(ir.Construct, fields, type=ty.Message()), Term(ir.Read) as sent)):
                if not any(isinstance(each.type, ty.Map | ty.Seq | ty.Set) for each in fields):
                    given = tuple(next((name.expr for name in self._names(each)), None) for each in fields)
                    if 2 * given.count(None) <= len(given):
                        return [self.terms.intern(ir.SentMatch(sent.expr, given, type=ty.Bool(), span=sent.expr.span))]
        return []

    def _names(self, term: Term, hops: int = _HOPS) -> list[Term]:
        if (found := self._known.get((term, hops))) is None:
            most = _FORMS if isinstance(term.type, ty.Bool) else _NAMES
            found = self._known[term, hops] = self._own.get(term) or self._compound_names(term, hops)[:most]
        return found

    def _compound_names(self, term: Term, hops: int) -> list[Term]:
        """The names that are made of the names of parts, the shortest first."""
        equal = self._equivalence_class(term) if hops else (term,)
        found = (name for each in equal for name in self._names_from_parts(each, hops - (each is not term)))
        return sorted(dict.fromkeys(found), key=lambda name: name.rank)[:_FORMS]

    def _names_from_parts(self, term: Term, hops: int) -> Iterable[Term]:
        if term.operation is ir.Local:
            return () if term in self.site.step.unknowns else (term,)
        if not isinstance(term.expr, _LEMMA_OPERATIONS):
            return ()
        choices = product(*(self._names(part, hops) for part in term.parts))
        usable = (
            parts for parts in islice(choices, 2 * _FORMS) if term.operation is not ir.At or self._is_key(parts[1])
        )
        return (self.terms.with_parts(term, parts) for parts in usable)

    def _is_key(self, name: Term) -> bool:
        """Whether a name is short enough for a key. Otherwise chaining piles up terms such as `f[g[f[x].key]]`."""
        (variable, _), keys = (name.parts[0] if name.operation in (ir.Length, ir.Unwrap) else name).location()
        is_entry = variable.operation is ir.Read and all(key in self.parts or not key.reads for key in keys)
        return is_entry or name in self.parts or not name.reads
