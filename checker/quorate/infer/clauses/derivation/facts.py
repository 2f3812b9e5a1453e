"""Facts: implications with one claim, which are universally quantified."""

from collections.abc import Iterable, Iterator, Mapping
from typing import NamedTuple

from quorate.infer.clauses.derivation.terms import Term, Terms
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.ir import build


class Fact(NamedTuple):
    """The premises imply the claim, for all values of the `Terms.universals` in them."""

    premises: tuple[Term, ...]
    claim: Term

    @property
    def terms(self) -> tuple[Term, ...]:
        return *self.premises, self.claim

    @property
    def variables(self) -> tuple[Term, ...]:
        return tuple(dict.fromkeys(x for term in self.terms for x in term.variables))

    def with_premises(self, premises: Iterable[Term]) -> Fact:
        return Fact(tuple(dict.fromkeys((*premises, *self.premises))), self.claim)

    def substitute(self, terms: Terms, values: Mapping[Term, Term]) -> Fact:
        premises = (terms.substitute(premise, values) for premise in self.premises)
        return Fact(tuple(each for each in premises if each is not terms.true), terms.substitute(self.claim, values))


def conjuncts(formula: Term) -> tuple[Term, ...]:
    return formula.parts if formula.operation is ir.And else (formula,)


def disjunct_cases(formula: Term) -> list[tuple[Term, ...]]:
    """The conjuncts of each disjunct."""
    return [conjuncts(each) for each in (formula.parts if formula.operation is ir.Or else (formula,))]


def pointwise_facts(terms: Terms, fact: Fact) -> Iterator[Fact]:
    """The fact without an equation of maps or of a conditional value."""
    match fact.claim:
        case Term("==", (Term(ir.If, (test, a, b)), other) | (other, Term(ir.If, (test, a, b)))):
            for condition, value in ((test, a), (terms.negated(test), b)):
                for case in disjunct_cases(condition):
                    yield from pointwise_facts(terms, Fact((*fact.premises, *case), terms.compare(other, "==", value)))
        case Term("==", (Term(type=ty.Map(keys)) as a, b)):
            key = terms.universal(keys, fact.terms)
            yield from pointwise_facts(
                terms, Fact(fact.premises, terms.compare(terms.at(a, key), "==", terms.at(b, key)))
            )
        case _:
            yield fact


def add_definedness_guards(terms: Terms, fact: Fact) -> Fact:
    """The fact with the tests that make it defined. Those for its claim are claimed too."""
    premises = dict.fromkeys(each for premise in fact.premises for each in (*terms.needs(premise), premise))
    claims = [each for each in (*terms.needs(fact.claim), fact.claim) if each not in premises]
    return Fact(tuple(premises), terms.all_of(claims))


def fact_body(fact: Fact) -> ir.Expr:
    """The fact without its quantifier."""
    premises = [premise.expr for premise in fact.premises]
    return build.compare(build.all_of(premises), "=>", fact.claim.expr) if premises else fact.claim.expr
