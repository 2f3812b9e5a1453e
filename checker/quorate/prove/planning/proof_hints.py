"""The hints of a `proof`, applied to an obligation: folded definitions, instances of premises, and induction.

The guided obligation implies the plain one. A folded definition is an unknown symbol, which the definition itself can
stand for. An instance follows from its premise. If a clause is false, it is false for a least element of an order,
because orders are well-founded. So a hint can make a proof fail, but it cannot make a false one succeed.

A counterexample comes only from the plain obligation. A folded definition has one symbol, for the state before the
step. Where the step changes what it reads, its body is used, so no axiom has to connect two states.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from collections.abc import Set as AbstractSet
from contextlib import contextmanager
from dataclasses import replace
from functools import cache

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import expressions, leading_forall_binders, statements, walk_with_callees
from quorate.prove.logic import terms as t
from quorate.prove.logic.definedness import has_value_condition
from quorate.prove.logic.environment import Environment
from quorate.prove.logic.evaluate import SymbolicEvaluator
from quorate.prove.logic.symbols import BoundName, FoldedDefinition
from quorate.prove.logic.terms import Term
from quorate.prove.logic.values import SymbolicValue, as_term
from quorate.prove.planning.assumptions import Assumption, Basis
from quorate.prove.planning.transitions import Transition, clause_name
from quorate.support.frozen import frozen_by_identity


@frozen_by_identity
class ClauseGoal:
    """A clause of the property `owner` in an environment. For an `assert`, the formula is its condition on `step`."""

    of: ir.Property
    clause: int
    formula: ir.Expr
    env: Environment
    step: Transition | None = None


@frozen_by_identity
class HintedFormulas:
    """The formulas of an obligation with hints, and the definitions that are folded in them."""

    goal: Term
    givens: tuple[Assumption, ...]
    hypotheses: tuple[Assumption, ...]
    folded: tuple[str, ...]


class HintApplier:
    """Applies the hints of one spec. `state` is the state before a step, in which the premises are true.

    It ignores the assertions among the `refused` properties.
    """

    def __init__(self, e: SymbolicEvaluator, state: Mapping[str, SymbolicValue], refused: AbstractSet[str]) -> None:
        self.e, self.state = e, state
        self.pre_state_env = Environment({}, state.__getitem__)
        self.properties = {p.name: p for p in e.spec.properties}
        self.assertions = {p.asserted: p for p in e.spec.properties if p.asserted and p.name not in refused}
        self.clauses = {clause_name(p, i): c for p in e.spec.properties for i, c in enumerate(p.clauses)}
        self.folded_premise = cache(self._translate_premise)
        self.definitions_called_by = cache(self._find_definitions_called_by)

    def assertions_in(self, step: Transition) -> list[tuple[ir.Property, ir.Expr]]:
        """Return the assertions of a step with their conditions, in order."""
        return [(self.assertions[u.variable], u.value) for u in step.path.updates if u.variable in self.assertions]

    def assertion_fact(self, p: ir.Property, condition: ir.Expr, step: Transition) -> Assumption:
        """Return the fact that the condition of an assertion is true in the step."""
        return Assumption(f"{p.name} asserted", self.e.truth(condition, step.inside), p.name, Basis.NEXT)

    def apply_hints(
        self, proof: ir.Proof, goal: ClauseGoal, givens: Sequence[Assumption], hypotheses: Sequence[Assumption]
    ) -> HintedFormulas | None:
        """Return the formulas of the obligation as the hints of the proof change them, or None if nothing changes."""
        hints = proof.hints
        clause_hints = hints.clauses[goal.clause] if hints.clauses else ir.ClauseHints()
        folded = self._folded_definitions(proof, goal) if self.e.spec.folded else frozenset()
        if not (folded or hints.instantiated or clause_hints.instances or clause_hints.induction):
            return None
        whole = [f for f in hypotheses if f.source not in hints.instantiated]
        facts = [
            replace(f, formula=self.folded_premise(f.name, folded)) if folded and f.name in self.clauses else f
            for f in whole
        ]
        with self._fold_definitions(folded):
            values = self._skolem_values(goal) if clause_hints.instances or clause_hints.induction else []
            formula = self._instantiate_clause(goal.formula, values, goal.env)
            env = self._argument_environment(proof, clause_hints, goal, values)
            facts += [self._instantiate_premise(instantiation, env) for instantiation in clause_hints.instances]
            if clause_hints.induction:
                hypothesis = self._induction_hypothesis(goal, clause_hints.induction, values)
                facts.append(Assumption("induction", hypothesis, goal.of.name, Basis.INDUCTION, goal.clause))
            folded_assertions = {f.name: f for f in self._assertion_facts(goal.step)} if folded and goal.step else {}
        given = tuple(folded_assertions.get(f.name, f) if f.source in self.properties else f for f in givens)
        return HintedFormulas(formula, given, tuple(facts), tuple(sorted(folded)))

    def _assertion_facts(self, step: Transition) -> Iterator[Assumption]:
        return (self.assertion_fact(p, condition, step) for p, condition in self.assertions_in(step))

    # --- folded definitions

    def _folded_definitions(self, proof: ir.Proof, goal: ClauseGoal) -> frozenset[str]:
        """Return the names of the definitions that stay folded in an obligation.

        A step unfolds those that it calls, and those that the property calls if it changes their state. Otherwise
        nothing would connect them with the guards, or with the goal.
        """
        spec, unfolded = self.e.spec, set(proof.hints.unfolded)
        if goal.step is not None:
            path = goal.step.path
            called = self._called_definitions(self._written_conditions(path.action, goal.of.asserted) or goal.formula)
            unfolded |= {name for name in called if self.e.analysis.definition_reads(name) & path.writes}
            unfolded |= self.definitions_called_by(path.action)
        premises = tuple(self.properties[name].clauses for name in proof.premises)
        used = self._called_definitions((goal.formula, premises, proof.hints.clauses))
        return frozenset(name for name in spec.folded if name in used and name not in unfolded)

    def _called_definitions(self, part: object) -> set[str]:
        return {node.name for node in walk_with_callees(self.e.spec, part) if isinstance(node, ir.Call)}

    def _action_named(self, name: str) -> ir.ActionDecl:
        return next(action for action in self.e.spec.actions if action.qualified == name)

    def _written_conditions(self, action: str, variable: str | None) -> tuple[ir.Expr, ...]:
        """Return the condition of an `assert` as it is written.

        On a path, definitions may be replaced by their bodies.
        """
        updates = (
            statement
            for statement in statements(self._action_named(action).ghost_updates)
            if isinstance(statement, ir.Assign)
        )
        return tuple(update.value for update in updates if update.variable == variable)

    def _find_definitions_called_by(self, name: str) -> set[str]:
        """Return the definitions that an action calls, other than in its assertions."""
        action = self._action_named(name)
        updates = (
            s
            for s in statements(action.ghost_updates)
            if not (isinstance(s, ir.Assign) and s.variable in self.assertions)
        )
        return self._called_definitions(
            (action.parameters, action.body, *(expr for update in updates for expr in expressions(update)))
        )

    @contextmanager
    def _fold_definitions(self, names: AbstractSet[str]) -> Iterator[None]:
        """Make these definitions unknown symbols in the block, wherever they read the state before the step."""

        def unknown(definition: ir.DefinitionDecl, env: Environment) -> SymbolicValue | None:
            reads = self.e.analysis.definition_reads(definition.name)
            if definition.name not in names or any(env.state(v) is not self.state[v] for v in reads):
                return None
            type_ = definition.type
            for parameter in reversed(definition.parameters):
                type_ = ty.Map(parameter.type, type_)
            return self.e.signature.unknown_value(type_, FoldedDefinition(definition.name))

        outer, self.e.folded_value = self.e.folded_value, unknown
        try:
            with self.e.signature.sharing_results():  # those from outside have the bodies
                yield
        finally:
            self.e.folded_value = outer

    def _translate_premise(self, clause: str, folded: frozenset[str]) -> Term:
        """Translate the named clause in the state before the step, with these definitions folded."""
        with self._fold_definitions(folded):
            return self.e.truth(self.clauses[clause], self.pre_state_env)

    # --- instances

    def _skolem_values(self, goal: ClauseGoal) -> list[SymbolicValue]:
        """Return an arbitrary value for each name of the goal's leading `forall`s."""
        label = clause_name(goal.of, goal.clause)
        names = enumerate(leading_forall_binders(goal.formula))
        return [self.e.signature.unknown_value(b.type, BoundName(f"{label} {i}", b.name)) for i, b in names]

    def _argument_environment(
        self, proof: ir.Proof, clause_hints: ir.ClauseHints, goal: ClauseGoal, values: Sequence[SymbolicValue]
    ) -> Environment:
        """Return the environment for the arguments of instances.

        A crash within a step has more parameters than the crash.
        """
        names = {binder.uid: value for binder, value in zip(clause_hints.binders, values, strict=False)}
        if goal.step is not None:
            pairs = zip(proof.hints.parameters, goal.step.path.parameters, strict=False)
            names |= {written.uid: goal.step.inside.locals[binder.uid] for written, binder in pairs}
        return Environment(names, self.pre_state_env.state)

    def _instantiate_premise(self, instance: ir.Instantiation, env: Environment) -> Assumption:
        """Return the premise for the values of the arguments. It says nothing where one of them is undefined."""
        e, premise = self.e, self.properties[instance.premise]
        defined = t.and_(
            *(has_value_condition(argument, env, e) for argument in instance.arguments if argument is not None)
        )
        values = [None if argument is None else e.value(argument, env) for argument in instance.arguments]
        formula = self._instantiate_clause(premise.clauses[instance.clause], values, self.pre_state_env)
        shown = ", ".join(
            "_" if argument is None else " ".join(argument.span.text.split()) for argument in instance.arguments
        )
        name = f"{clause_name(premise, instance.clause)}({shown})"
        return Assumption(name, t.implies(defined, formula), premise.name, Basis.CURRENT, instance.clause)

    def _instantiate_clause(
        self,
        clause: ir.Expr,
        values: Sequence[SymbolicValue | None],
        env: Environment,
        only: Callable[[Environment], Term] = lambda _: t.TRUE,
    ) -> Term:
        """Return the clause with values for the names of its leading `forall`s, where `only` is true of them.

        A name whose value is None stays quantified.
        """
        e = self.e
        if not values:
            return t.implies(only(env), e.truth(clause, env))
        assert isinstance(clause, ir.Quantified) and clause.kind == "forall"

        def bound(position: int, inner: Environment) -> Term:
            if position == len(clause.binders):
                return t.implies(
                    e.where_condition(clause, inner),
                    self._instantiate_clause(clause.body, values[position:], inner, only),
                )
            binder, value = clause.binders[position], values[position]
            if value is None:
                return e.quantify_over("forall", (binder,), inner, lambda extended: bound(position + 1, extended))
            return t.implies(e.member(binder, value, inner), bound(position + 1, inner.bind(binder.uid, value)))

        return bound(0, env)

    def _induction_hypothesis(
        self, goal: ClauseGoal, positions: Sequence[int], values: Sequence[SymbolicValue]
    ) -> Term:
        """Return the goal for all choices that are less at these positions, in lexicographic order."""
        binders = leading_forall_binders(goal.formula)

        def less(env: Environment) -> Term:
            is_less = t.FALSE
            for i in reversed(positions):
                other, value = as_term(env.locals[binders[i].uid]), as_term(values[i])
                is_less = t.or_(t.lt(other, value), t.and_(t.eq(other, value), is_less))
            return is_less

        return self._instantiate_clause(goal.formula, [None] * len(binders), goal.env, less)
