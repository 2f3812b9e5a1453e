"""The derived clauses of one spec."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Container, Iterator
from dataclasses import replace

from quorate.infer.clauses.conjectures import Conjecture
from quorate.infer.clauses.grammar.phrases import ExpressionMaker
from quorate.infer.clauses.source import ClauseSource, ObservedState
from quorate.infer.derivation.anchors import Anchor, Anchors
from quorate.infer.derivation.chaining import Site
from quorate.infer.derivation.facts import Fact, body, guarded
from quorate.infer.derivation.rules import AnchorRules
from quorate.infer.derivation.steps import Step
from quorate.infer.derivation.terms import Term, Terms
from quorate.language import control_paths as cp
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.ir import build
from quorate.language.traverse import free, freshened

_ROUNDS = 2
"""Of chaining. In each, a fact can pass through at least one more message or variable."""
_SIZE_COST, _ROUND_COST = 0.1, 0.2
"""The cost of a clause grows with its size, and with its distance from the guards."""


class DerivedClauses:
    """`clauses` is an ordered set, with the cheapest first."""

    def __init__(self, source: ClauseSource) -> None:
        self._source, self._terms = source, Terms(ExpressionMaker(source.spec))
        self._truths: dict[Fact, bool] = {}
        self._found: dict[Fact, Conjecture] = {}
        anchors = Anchors(self._terms)
        rules = [AnchorRules(sites, self._holds) for sites in self._sites(anchors)]
        for number in range(1 + _ROUNDS):
            for each in rules:
                for fact in each.chained(anchors) if number else each.direct():
                    self._add(self._canonical(fact), number)
        self.clauses = dict.fromkeys(sorted(self._found.values(), key=lambda clause: clause.cost))

    def excluding(self, observed: ObservedState, without: Container[Conjecture]) -> Iterator[Conjecture]:
        """The clauses that are false in a state and true in the whole sample, the cheapest first."""
        source = self._source
        return (c for c in self.clauses if c not in without and source.excludes(c, observed) and source.survives(c))

    def _sites(self, anchors: Anchors) -> Iterator[list[Site]]:
        """The writes of each anchor."""
        spec, sites = self._source.spec, defaultdict[Anchor, list[Site]](list)
        for path in (path for action in spec.actions for path in cp.paths(spec, action)):
            step = Step(self._terms, path)
            for write in step.writes:
                if anchor := anchors.of(write):
                    sites[anchor].append(Site(step, write, anchor))
        return iter(sites.values())

    def _add(self, fact: Fact, number: int) -> None:
        if fact not in self._found:
            cost = _SIZE_COST * sum(each.size for each in fact.terms) + _ROUND_COST * number
            formula = freshened(self._formula(fact), self._terms.make.uids)
            self._found[fact] = Conjecture(f"derived {len(self._found):05}", formula, cost)

    def _holds(self, fact: Fact) -> bool:
        if fact not in self._truths:
            if (canonical := self._canonical(fact)) not in self._truths:
                self._truths[canonical] = self._source.admits(self._formula(canonical))
            self._truths[fact] = self._truths[canonical]
        return self._truths[fact]

    def _canonical(self, fact: Fact) -> Fact:
        """It is equal for facts that differ only in their variables."""
        terms, names = self._terms, dict[Term, Term]()
        for variable in fact.variables:
            names[variable] = terms.universal(terms.binders[variable].type, names.values())
        return fact.replaced(terms, names)

    def _formula(self, fact: Fact) -> ir.Expr:
        """The closed formula. A variable for a message or a record ranges over the set of which it is a member."""
        fact = guarded(self._terms, fact)
        plain, members, premises = {x: self._terms.binders[x] for x in fact.variables}, [], []
        for premise in fact.premises:
            match premise:
                case Term("in", (Term(type=ty.Message() | ty.Record()) as item, group)) if item in plain:
                    members.append(replace(plain.pop(item), domain=group.expr))
                case _:
                    premises.append(premise)
        inner = body(Fact(tuple(premises), fact.claim))
        binders = [*plain.values(), *members]
        if not any(member.domain and free(member.domain) for member in members):
            binders = [*members, *plain.values()]
        return build.quantified("forall", binders, inner) if binders else inner
