"""The goals of a search: obligations of the spec, and those of the clauses that might become lemmas."""

from collections.abc import Iterator, Mapping
from dataclasses import field
from functools import cache, cached_property

from quorate.infer.clauses.conjectures import Conjecture
from quorate.language import ir
from quorate.language.traverse import walk_parts
from quorate.prove.counting.first_order import has_count
from quorate.prove.counting.sums import totals_as_integers
from quorate.prove.failures.from_lists import circular_premises
from quorate.prove.logic import terms as t
from quorate.prove.logic.environment import Environment, SymbolicState
from quorate.prove.logic.symbols import SpecVariable, Uninterpreted
from quorate.prove.logic.terms import Name, Term
from quorate.prove.logic.values import NotInLogic
from quorate.prove.planning.obligations import Obligation, ProofPlan
from quorate.support.frozen import frozen_by_identity

type Premise = Conjecture | str
"""A formula that a goal may use besides its facts: a new clause, or a property that its `proof` does not name yet."""


@frozen_by_identity
class InductionGoal:
    """The goal that `formula` follows from the `facts` and some premises."""

    origin: Obligation | Conjecture
    """The obligation or the clause to which it belongs."""
    formula: Term = field(repr=False)
    facts: tuple[Term, ...] = field(repr=False)
    about: tuple[ir.Expr | ir.ActionDecl, ...] = field(default=(), repr=False)
    """Its formula and its action, as the spec has them."""
    initial: bool = False
    """Whether it is about the initial states. Then it has no premises."""
    action: str = ""
    guards: tuple[Term, ...] = field(default=(), repr=False)

    @property
    def preservation(self) -> tuple[ir.Expr, ir.ActionDecl] | None:
        """The formula and the action, if the goal is that a step keeps an invariant or a clause."""
        match self.about:
            case formula, ir.ActionDecl() as action if not isinstance(formula, ir.ActionDecl):
                return (formula, action) if isinstance(self.origin, Conjecture) or self.origin.kind == "kept" else None
        return None

    @cached_property
    def counters(self) -> frozenset[Name] | None:
        """The integers in its formula and its guards. None if it is about a range, a size or a sum."""
        whole = t.and_(self.formula, *self.guards)
        is_range = isinstance(self.origin, Obligation) and self.origin.kind in ("range", "defined")
        return None if is_range or has_count(whole) else _counters(whole)


def _counters(formula: Term) -> frozenset[Name]:
    """The stored integers that a formula reads outside of sizes and sums, except for lengths."""
    parts = (x for x in t.subterms(totals_as_integers(formula)) if x.sort == t.INT)
    return frozenset(x.name for x in parts if isinstance(x.name, Uninterpreted) and "length" not in x.name.path)


class Goals:
    """Translates obligations and clauses of one plan."""

    def __init__(self, plan: ProofPlan) -> None:
        self.plan = plan
        self.actions = {action.qualified: action for action in plan.spec.actions}
        explicit = {p.name for p in plan.spec.properties if p.explicit}
        self.offered = tuple(fact for fact in plan.invariants if fact.source not in explicit)
        """The hypotheses of an obligation without a `proof`."""
        self.has_choose = any(isinstance(part, ir.First) for part in walk_parts(plan.spec))
        self.clause_goals = cache(lambda clause: tuple(self._build_clause_goals(clause)))
        self.obligation_goal = cache(self._build_obligation_goal)
        self.formula, self._counters = cache(self._formula), cache(_counters)
        self._constants = {Uninterpreted(SpecVariable(constant.name)) for constant in plan.spec.constants}

    def _formula(self, premise: Premise) -> Term:
        """The formula of a premise, about the state before a step."""
        if isinstance(premise, str):
            return t.and_(*(fact.formula for fact in self.plan.invariants if fact.source == premise))
        return self.clause_term(premise, self.plan.state.__getitem__)

    def has_formula(self, clause: Conjecture) -> bool:
        """Whether proofs support the clause. A sample can also evaluate others, such as the size of a set of sets."""
        try:
            self.formula(clause)
        except NotInLogic:
            return False
        return True

    def is_direct(self, clause: Conjecture, goal: InductionGoal) -> bool:
        """Whether a goal can use a clause without an argument from sums to single elements, which solvers find hard."""
        if goal.counters is None or not clause.is_fitted or not has_count(formula := self.formula(clause)):
            return True
        return bool((goal.counters & self._counters(formula)) - self._constants)

    def clause_term(self, clause: Conjecture, state: SymbolicState) -> Term:
        return self.plan.evaluator.truth(clause.formula, Environment({}, state))

    def _build_obligation_goal(self, o: Obligation) -> InductionGoal:
        clauses = [p.clauses[o.clause] for p in self.plan.spec.properties if p.name == o.about]
        about = (*clauses, *([self.actions[o.action]] if o.action in self.actions else ()))
        facts, guards = tuple(f.formula for f in o.facts), tuple(f.formula for f in o.givens if f.is_guard)
        return InductionGoal(o, o.goal, facts, about, o.initial, o.action, guards)

    def _build_clause_goals(self, clause: Conjecture) -> Iterator[InductionGoal]:
        """The goals of a clause: it is true initially, and kept by each step that writes what it reads."""
        plan, reads = self.plan, self.plan.evaluator.analysis.variables_read(clause.formula)
        start = tuple(fact.formula for fact in (*plan.axioms, *plan.initial))
        yield InductionGoal(clause, self.clause_term(clause, plan.start.__getitem__), start, initial=True)
        for step in plan.transitions:
            if not step.path.writes.isdisjoint(reads):
                known = (*plan.axioms, *plan.ranges, *step.guards, *self.offered)
                facts = (*(f.formula for f in known), *(c.formula for c in step.checks), self.formula(clause))
                about = (clause.formula, self.actions[step.path.action])
                formula, guards = self.clause_term(clause, step.after.state), tuple(f.formula for f in step.guards)
                yield InductionGoal(clause, formula, facts, about, action=step.path.action, guards=guards)

    def implication_goal(self, clause: Conjecture) -> InductionGoal:
        """The goal that the properties of the spec imply a clause."""
        known = (*self.plan.axioms, *self.plan.ranges, *self.offered)
        return InductionGoal(clause, self.formula(clause), tuple(fact.formula for fact in known))

    def nameable_properties(self, o: Obligation, added: Mapping[str, frozenset[str]]) -> list[str]:
        """The properties that the `proof` of an obligation could name too, without becoming circular.

        `added` has the premises that derived properties have got so far.
        """
        barred = {fact.source for fact in o.hypotheses} | circular_premises(self.plan, o, added)
        return list(dict.fromkeys(f.source for f in self.plan.invariants if f.source not in barred))
