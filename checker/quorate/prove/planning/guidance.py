"""The hints of a `proof`, applied to an obligation: folded definitions, instances of premises, and induction.

The guided obligation implies the plain one. A folded definition is an unknown symbol, which the definition itself can
stand for. An instance follows from its premise. If a clause is false, it is false for a least element of an order,
because orders are well-founded. So a hint can make a proof fail, but it cannot make a false one succeed.

A counterexample comes only from the plain obligation. A folded definition has one symbol, for the state before the
step. Where the step changes what it reads, its body is used, so no axiom has to connect two states.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from collections.abc import Set as AbstractSet
from contextlib import contextmanager
from dataclasses import replace
from functools import cache

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import expressions, leading_forall_binders, statements, walk_with_callees
from quorate.prove.logic import terms as t
from quorate.prove.logic.definedness import has_value
from quorate.prove.logic.environment import Environment
from quorate.prove.logic.evaluate import SymbolicEvaluator
from quorate.prove.logic.symbols import Folded, Quantified
from quorate.prove.logic.terms import Term
from quorate.prove.logic.values import SymbolicValue, as_term
from quorate.prove.planning.assumptions import Assumption, Basis
from quorate.prove.planning.transitions import Transition, clause_name
from quorate.support.frozen import frozen_by_identity


@frozen_by_identity
class ClauseGoal:
    """A clause `of` a property in an environment. For an `assert`, the formula is its condition on this `step`."""

    of: ir.Property
    clause: int
    formula: ir.Expr
    env: Environment
    step: Transition | None = None


@frozen_by_identity
class Guided:
    """The formulas of an obligation with hints, and the definitions that are folded in them."""

    goal: Term
    givens: tuple[Assumption, ...]
    hypotheses: tuple[Assumption, ...]
    folded: tuple[str, ...]


class Guide:
    """Applies the hints of one spec. `state` is the state before a step, in which the premises are true.

    It ignores the assertions among the `refused` properties.
    """

    def __init__(self, e: SymbolicEvaluator, state: Mapping[str, SymbolicValue], refused: AbstractSet[str]) -> None:
        self.e, self.state = e, state
        self.here = Environment({}, state.__getitem__)
        self.properties = {p.name: p for p in e.spec.properties}
        self.assertions = {p.asserted: p for p in e.spec.properties if p.asserted and p.name not in refused}
        self.clauses = {clause_name(p, i): c for p in e.spec.properties for i, c in enumerate(p.clauses)}
        self.premise = cache(self._premise)
        self.called_by = cache(self._called_by)

    def asserted(self, step: Transition) -> list[tuple[ir.Property, ir.Expr]]:
        """The assertions of a step with their conditions, in order."""
        return [(self.assertions[u.variable], u.value) for u in step.path.updates if u.variable in self.assertions]

    def assertion(self, p: ir.Property, condition: ir.Expr, step: Transition) -> Assumption:
        return Assumption(f"{p.name} asserted", self.e.truth(condition, step.inside), p.name, Basis.NEXT)

    def guided(
        self, proof: ir.Proof, goal: ClauseGoal, givens: Sequence[Assumption], hypotheses: Sequence[Assumption]
    ) -> Guided | None:
        """The obligation with these facts, changed by the hints of the proof. None if they change nothing."""
        hints = proof.hints
        own = hints.clauses[goal.clause] if hints.clauses else ir.ClauseHints()
        folded = self._folded(proof, goal) if self.e.spec.folded else frozenset()
        if not (folded or hints.instantiated or own.instances or own.induction):
            return None
        whole = [f for f in hypotheses if f.source not in hints.instantiated]
        facts = [
            replace(f, formula=self.premise(f.name, folded)) if folded and f.name in self.clauses else f for f in whole
        ]
        with self._folding(folded):
            values = self._arbitrary(goal) if own.instances or own.induction else []
            formula = self._at(goal.formula, values, goal.env)
            env = self._arguments(proof, own, goal, values)
            facts += [self._instance(each, env) for each in own.instances]
            if own.induction:
                below = self._below(goal, own.induction, values)
                facts.append(Assumption("induction", below, goal.of.name, Basis.INDUCTION, goal.clause))
            again = {f.name: f for f in self._assertions(goal.step)} if folded and goal.step else {}
        given = tuple(again.get(f.name, f) if f.source in self.properties else f for f in givens)
        return Guided(formula, given, tuple(facts), tuple(sorted(folded)))

    def _assertions(self, step: Transition) -> Iterator[Assumption]:
        return (self.assertion(p, condition, step) for p, condition in self.asserted(step))

    # --- folded definitions

    def _folded(self, proof: ir.Proof, goal: ClauseGoal) -> frozenset[str]:
        """The folded definitions in an obligation.

        A step unfolds those that it calls, and those that the property calls if it changes their state. Otherwise
        nothing would connect them with the guards, or with the goal.
        """
        spec, unfolded = self.e.spec, set(proof.hints.unfolded)
        if goal.step is not None:
            path = goal.step.path
            own = self._calls(self._conditions(path.action, goal.of.asserted) or goal.formula)
            unfolded |= {name for name in own if self.e.analysis.definition_reads(name) & path.writes}
            unfolded |= self.called_by(path.action)
        premises = tuple(self.properties[name].clauses for name in proof.premises)
        used = self._calls((goal.formula, premises, proof.hints.clauses))
        return frozenset(name for name in spec.folded if name in used and name not in unfolded)

    def _calls(self, part: object) -> set[str]:
        return {each.name for each in walk_with_callees(self.e.spec, part) if isinstance(each, ir.Call)}

    def _action(self, name: str) -> ir.ActionDecl:
        return next(action for action in self.e.spec.actions if action.qualified == name)

    def _conditions(self, action: str, variable: str | None) -> tuple[ir.Expr, ...]:
        """The condition of an `assert` as it is written. On a path, definitions may be replaced by their bodies."""
        updates = (each for each in statements(self._action(action).ghost_updates) if isinstance(each, ir.Assign))
        return tuple(each.value for each in updates if each.variable == variable)

    def _called_by(self, name: str) -> set[str]:
        """The definitions that an action calls, other than in its assertions."""
        action = self._action(name)
        updates = (
            s
            for s in statements(action.ghost_updates)
            if not (isinstance(s, ir.Assign) and s.variable in self.assertions)
        )
        return self._calls((action.parameters, action.body, *(expr for each in updates for expr in expressions(each))))

    @contextmanager
    def _folding(self, names: AbstractSet[str]) -> Iterator[None]:
        """In the block, these definitions are unknown symbols wherever they read the state before the step."""

        def unknown(definition: ir.DefinitionDecl, env: Environment) -> SymbolicValue | None:
            reads = self.e.analysis.definition_reads(definition.name)
            if definition.name not in names or any(env.state(v) is not self.state[v] for v in reads):
                return None
            type_ = definition.type
            for parameter in reversed(definition.parameters):
                type_ = ty.Map(parameter.type, type_)
            return self.e.signature.symbol(type_, Folded(definition.name))

        outer, self.e.folded = self.e.folded, unknown
        try:
            yield
        finally:
            self.e.folded = outer

    def _premise(self, clause: str, folded: frozenset[str]) -> Term:
        with self._folding(folded):
            return self.e.truth(self.clauses[clause], self.here)

    # --- instances

    def _arbitrary(self, goal: ClauseGoal) -> list[SymbolicValue]:
        """An arbitrary value for each name of the goal's leading `forall`s."""
        label = clause_name(goal.of, goal.clause)
        names = enumerate(leading_forall_binders(goal.formula))
        return [self.e.signature.symbol(b.type, Quantified(f"{label} {i}", b.name)) for i, b in names]

    def _arguments(
        self, proof: ir.Proof, own: ir.ClauseHints, goal: ClauseGoal, values: Sequence[SymbolicValue]
    ) -> Environment:
        """The environment of the arguments of instances. A crash within a step has more parameters than the crash."""
        names = {binder.uid: value for binder, value in zip(own.binders, values, strict=False)}
        if goal.step is not None:
            pairs = zip(proof.hints.parameters, goal.step.path.parameters, strict=False)
            names |= {written.uid: goal.step.inside.locals[binder.uid] for written, binder in pairs}
        return Environment(names, self.here.state)

    def _instance(self, instance: ir.Instantiation, env: Environment) -> Assumption:
        """The premise for the values of the arguments. It says nothing where one of them is undefined."""
        e, premise = self.e, self.properties[instance.premise]
        defined = t.and_(*(has_value(each, env, e) for each in instance.arguments if each is not None))
        values = [None if each is None else e.value(each, env) for each in instance.arguments]
        formula = self._at(premise.clauses[instance.clause], values, self.here)
        shown = ", ".join("_" if each is None else " ".join(each.span.text.split()) for each in instance.arguments)
        name = f"{clause_name(premise, instance.clause)}({shown})"
        return Assumption(name, t.implies(defined, formula), premise.name, Basis.CURRENT, instance.clause)

    def _at(
        self,
        clause: ir.Expr,
        values: Sequence[SymbolicValue | None],
        env: Environment,
        only: Callable[[Environment], Term] = lambda _: t.TRUE,
    ) -> Term:
        """The clause with values for the names of its leading `forall`s, where `only` is true of them."""
        e = self.e
        if not values:
            return t.implies(only(env), e.truth(clause, env))
        assert isinstance(clause, ir.Quantified) and clause.kind == "forall"

        def bound(position: int, inner: Environment) -> Term:
            if position == len(clause.binders):
                return t.implies(e.where(clause, inner), self._at(clause.body, values[position:], inner, only))
            binder, value = clause.binders[position], values[position]
            if value is None:
                return e.over("forall", (binder,), inner, lambda each: bound(position + 1, each))
            return t.implies(e.member(binder, value, inner), bound(position + 1, inner.bind(binder.uid, value)))

        return bound(0, env)

    def _below(self, goal: ClauseGoal, positions: Sequence[int], values: Sequence[SymbolicValue]) -> Term:
        """The goal for all choices that are less at these positions, in lexicographic order."""
        binders = leading_forall_binders(goal.formula)

        def less(env: Environment) -> Term:
            found = t.FALSE
            for i in reversed(positions):
                other, own = as_term(env.locals[binders[i].uid]), as_term(values[i])
                found = t.or_(t.lt(other, own), t.and_(t.eq(other, own), found))
            return found

        return self._at(goal.formula, [None] * len(binders), goal.env, less)
