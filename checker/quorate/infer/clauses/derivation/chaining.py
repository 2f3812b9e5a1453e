"""Forward chaining: all that is known at one write of a step."""

from collections import defaultdict
from collections.abc import Iterator, Sequence

from quorate.infer.clauses.derivation.antecedents import Antecedent, Antecedents, place_value_pairs
from quorate.infer.clauses.derivation.facts import Fact
from quorate.infer.clauses.derivation.steps import Step, Write
from quorate.infer.clauses.derivation.terms import Term
from quorate.language import ir
from quorate.language import types as ty


class WriteSite:
    """One write of a step, with the facts from the `guards` and from the `effects` of all its writes."""

    def __init__(self, step: Step, write: Write, anchor: Antecedent) -> None:
        self.step, self.antecedent, self.terms = step, anchor, step.terms
        terms, written = step.terms, (*write.place.location()[1], write.value)
        variables = dict.fromkeys(x for each in (*written, *write.conditions) for x in each.variables)
        one = {x: step.new_unknown(terms.binders[x].type) for x in variables if x in terms.universals}
        tests = [terms.substitute(each, one) for each in write.conditions]
        self.guards = [*step.guards, *(fact for test in tests for fact in step.facts(test))]
        self.effects = [fact for each in step.writes for fact in self._effects(each)]
        self.written = [terms.substitute(each, one) for each in written]
        """The keys and the value."""
        while values := next(self._solutions(), None):
            self.guards = [fact.substitute(terms, values) for fact in self.guards]
            self.effects = [fact.substitute(terms, values) for fact in self.effects]
            self.written = [terms.substitute(each, values) for each in self.written]
        self.true = {fact.claim: None for fact in self.guards if not fact.premises}
        self.effects = list(map(self._drop_true_premises, self.effects))

    def _effects(self, write: Write) -> Iterator[Fact]:
        terms = self.terms
        if write.adds:
            yield Fact(write.conditions, terms.compare(write.value, "in", write.place))
            return
        if write.value.operation is ir.Append and isinstance(ty.component_types(write.place.type)[0], ty.Range):
            yield Fact(write.conditions, terms.sequence_contains(write.value.parts[1], write.place))
        for place, value in place_value_pairs(terms, write.place, write.value):
            yield Fact(write.conditions, terms.compare(place, "==", value))
            if value.operation is ir.Lift:
                yield Fact(write.conditions, terms.is_present(place))

    def _solutions(self) -> Iterator[dict[Term, Term]]:
        """The values of unknowns that the guards determine."""
        terms = self.terms
        true = [f.claim for f in self.guards if not f.premises and terms.universals.isdisjoint(f.claim.variables)]
        for claim in true:
            match claim:
                case Term("==", (Term(expr=ir.FieldOf(field=ty.CASE), parts=(x,)), Term(expr=ir.Const(case)))):
                    is_union = (
                        x in self.step.unknowns and (union := ty.union_decl(terms.spec, x.type)) and union.untagged
                    )
                    pairs = [(x, self.step.unknown_member(x.type, case))] if is_union else []
                case Term("==" | "<=" as how, (a, b)) if how == "==" or terms.compare(b, "<=", a) in true:
                    pairs = [(b, a), (a, b)]
                case Term(ir.Not, (a,)):
                    pairs = [(a, terms.false)]
                case _:
                    pairs = [(claim, terms.true)]
            yield from ({x: value} for x, value in pairs if x in self.step.unknowns and x not in value.variables)

    def _drop_true_premises(self, fact: Fact) -> Fact:
        return Fact(tuple(each for each in fact.premises if each not in self.true), fact.claim)

    def consequences(self, antecedents: Antecedents) -> list[Fact]:
        """The instances of the lemmas so far, for the entries and members that the step reads."""
        reads = (*self.guards, *(Fact((), each) for each in self.written))
        found = list(dict.fromkeys(x for fact in reads for x in self._lemma_instances(antecedents, fact)))
        found += self._range_instances(found)
        return [*found, *self._transitive_facts([*self.guards, *found])]

    def _lemma_instances(self, antecedents: Antecedents, fact: Fact) -> Iterator[Fact]:
        terms, claim = self.terms, fact.claim
        matches = list(antecedents.matching_antecedents(*claim.parts[::-1])) if claim.operation == "in" else []
        free = set(claim.variables)
        entries = (x for x in dict.fromkeys(claim.subterms()) if x.reads and free.issuperset(x.variables))
        for antecedent, values in (
            *matches,
            *(match for entry in entries for match in antecedents.matching_antecedents(entry)),
        ):
            known = {terms.true, claim, *self.true}
            if any(terms.substitute(tag, values) not in known for tag in antecedent.tags):
                continue
            is_general = any(x in terms.universals for each in values.values() for x in each.variables)
            premises = fact.premises if is_general or antecedent.member or antecedent.tags else ()
            for lemma in antecedent.lemmas:
                if not is_general or terms.universals.isdisjoint(lemma.variables):
                    yield self._drop_true_premises(lemma.substitute(terms, values)).with_premises(premises)

    def _range_instances(self, facts: Sequence[Fact]) -> list[Fact]:
        """Each fact about a range, for the terms that the guards put into it."""
        terms, found = self.terms, []
        for fact in facts:
            for premise in fact.premises:
                match premise:
                    case Term("<=" | "in", (x, end)) if x in terms.universals:
                        inside = (
                            c.parts[0] for c in self.true if c.operation == premise.operation and c.parts[1] is end
                        )
                        found += [self._drop_true_premises(fact.substitute(terms, {x: each})) for each in inside]
        return found

    def _transitive_facts(self, facts: Sequence[Fact]) -> Iterator[Fact]:
        terms = self.terms
        above: defaultdict[Term, list[Fact]] = defaultdict(list)
        for fact in facts:
            if fact.claim.operation in ("<", "<=") and not any(each.is_literal for each in fact.claim.parts):
                above[fact.claim.parts[0]].append(fact)
        for low, lower in above.items():
            for first in lower:
                for second in above.get(first.claim.parts[1], ()):
                    yield Fact(second.premises, terms.compare(low, "<=", second.claim.parts[1])).with_premises(
                        first.premises
                    )
