"""Proof obligations for liveness properties, from a ranking: finite sets that shrink until the goal is reached.

While the goal is not reached, no step lets the ranking grow, and some fair step is *helpful*: it is enabled, and every
outcome of it makes the ranking smaller. A helpful step stays helpful until it is taken or the ranking is smaller
anyway. So fairness makes the ranking smaller again and again, which is impossible for finite sets.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from functools import cached_property
from typing import NamedTuple

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.control_paths import Path, control_paths_of
from quorate.language.ir import build
from quorate.prove.liveness.claim import LivenessClaim, needs_bounds
from quorate.prove.liveness.footprints import Footprint, read_footprint, write_footprint
from quorate.prove.liveness.helpful import FairAction, HelpfulSteps
from quorate.prove.liveness.order_ends import ending_orders
from quorate.prove.liveness.ranking import RankingSetFormulas, unrestricted_binder
from quorate.prove.liveness.simplify import simplify_quantifiers
from quorate.prove.logic import terms as t
from quorate.prove.logic.definedness import has_value_condition
from quorate.prove.logic.environment import Environment
from quorate.prove.logic.symbols import BoundName, FairParameter, Parameter, SampleElement
from quorate.prove.logic.terms import Term
from quorate.prove.logic.values import SymbolicValue, ValuePattern
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.planning.obligations import Obligation, ProofPlan
from quorate.prove.planning.transitions import ObligationKind, Transition, locate_errors_at
from quorate.source import Span

Facts = tuple[Assumption, ...]


class _HelpingStep(NamedTuple):
    """A fair step with arbitrary parameters in `env`, the fact that it `helps`, and what this `reads`."""

    step: FairAction
    env: Environment
    helps: Assumption
    reads: Footprint


class RankingObligations:
    """Generates the obligations for one clause."""

    def __init__(self, plan: ProofPlan, claim: LivenessClaim, others: Mapping[str, LivenessClaim]) -> None:
        self.plan, self.claim, self.others = plan, claim, others
        self.e = plan.evaluator
        self.sets = RankingSetFormulas(self.e)
        symbol = self.e.signature.unknown_value
        names = {b.uid: symbol(b.type, BoundName(claim.name, b.name)) for b in claim.clause.binders}
        self.pre_state_env = Environment(names, plan.state.__getitem__)
        self.helpful = HelpfulSteps(self.e, self.progress_formula, frozenset(map(ty.Order, ending_orders(plan.spec))))
        self.step_premises = claim.step_premises(plan.spec)
        self.obligations: list[Obligation] = []

    def generate_all(self) -> tuple[Obligation, ...]:
        self.add_definedness()
        self.add_start()
        self.add_finiteness()
        self.add_least_order_obligations()
        if self.claim.ranking.strong is None:
            self.add_helpful_step_exists()
        else:
            self.add_strong_fairness(self.claim.ranking.strong)
        for step in self.plan.transitions:
            self.add_step_obligations(step)
        return tuple(self.obligations)

    # --- facts

    @cached_property
    def fair_steps(self) -> tuple[FairAction, ...]:
        """The fair steps that the proof uses."""
        spec = self.claim.with_fair_steps(self.plan.spec)
        return tuple(FairAction(a, a.fairness, control_paths_of(spec, a)) for a in spec.actions if a.fairness)

    @cached_property
    def domain_facts(self) -> tuple[Assumption, ...]:
        """The domains of the names that the property binds."""
        binders = self.claim.clause.binders
        return tuple(
            Assumption(f"domain of {b.name}", self.sets.in_domain_formula(b, self.pre_state_env)) for b in binders
        )

    def post_state_env(self, step: Transition) -> Environment:
        """The state after a step."""
        return replace(self.pre_state_env, state=step.after.state)

    def truth(self, expr: ir.Expr | None, env: Environment) -> Term:
        if expr is None:
            return t.TRUE
        with locate_errors_at(expr.span):
            return self.e.truth(expr, env)

    def goal_pending_facts(self, env: Environment, when: str = "") -> tuple[Assumption, ...]:
        """The facts in a state in which the goal is not reached."""
        condition = Assumption(f"condition{when}", self.truth(self.claim.condition, env))
        return condition, Assumption(f"no goal{when}", t.not_(self.truth(self.claim.clause.goal, env)))

    def assumption_facts(self, env: Environment, when: str = "") -> tuple[Assumption, ...]:
        formulas = enumerate(self.claim.liveness.assumed, start=1)
        return tuple(Assumption(f"assumption {i}{when}", self.truth(formula, env)) for i, formula in formulas)

    def premise_facts(self) -> tuple[Assumption, ...]:
        """The facts in a state from which the property demands its goal."""
        return (*self.domain_facts, Assumption("premise", self.truth(self.claim.clause.premise, self.pre_state_env)))

    @cached_property
    def waiting_state_facts(self) -> tuple[Assumption, ...]:
        """All facts in a state in which the assumptions hold and the goal is not reached."""
        return (
            *self.plan.ranges,
            *self.domain_facts,
            *self.goal_pending_facts(self.pre_state_env),
            *self.assumption_facts(self.pre_state_env),
        )

    @cached_property
    def ranked_variables(self) -> frozenset[str]:
        return frozenset[str]().union(*map(self.sets.read_variables, self.claim.ranking.sets))

    @cached_property
    def set_footprints(self) -> list[tuple[ir.RankingSet, Footprint]]:
        return [(each, self.sets.footprint(each)) for each in self.claim.ranking.sets]

    def shrinks_formula(self, path: Path, before: Environment, after: Environment) -> Term:
        """The formula stating that a step on the path, whose guards are true, takes an element out of some set."""
        writes = write_footprint(path)
        touched = (each for each, reads in self.set_footprints if not reads.isdisjoint(writes))
        return t.or_(*(self.sets.loses_element_formula(each, before, after, writes) for each in touched))

    def progress_formula(self, path: Path, before: Environment, after: Environment) -> Term:
        """The formula stating that a step makes the ranking smaller.

        A step that cannot do this because of the variables that it writes may reach the goal instead.
        """
        if not self.ranked_variables.isdisjoint(path.writes):
            return self.shrinks_formula(path, before, after)
        goal = self.claim.clause.goal
        return t.FALSE if self.e.analysis.variables_read(goal).isdisjoint(path.writes) else self.truth(goal, after)

    # --- obligations

    def add_obligation(
        self,
        kind: ObligationKind,
        text: str,
        place: Span,
        goal: Term,
        facts: Iterable[Assumption],
        path: Path | None = None,
        fair_step: str = "",
    ) -> None:
        """Add an obligation. All invariants and lemmas that are not explicit can be used to prove it."""
        name = f"{self.claim.name}: {text}"
        givens = tuple(fact for fact in (*self.plan.axioms, *facts) if fact.formula.op != "true")
        about = self.claim.liveness.name
        names = tuple((b, self.pre_state_env.locals[b.uid]) for b in self.claim.clause.binders)
        o = Obligation(name, kind, place, goal, givens, self.plan.offered, about, path=path, names=names)
        o = replace(o, clause=self.claim.ranking.clause, fair_step=fair_step)
        self.obligations.append(replace(o, decided="form") if goal.op == "true" else o)

    def add_definedness(self) -> None:
        """Add the obligations that all formulas have a value in the states in which the proof uses them."""
        clause, ranking = self.claim.clause, self.claim.ranking
        always = (*self.plan.ranges, *self.domain_facts)
        self.add_expression_definedness(None, self.claim.liveness.span, clause.binders, self.plan.ranges)
        for expr in (clause.initially, clause.premise, clause.goal, *self.claim.liveness.assumed, ranking.condition):
            if expr is not None:
                self.add_expression_definedness(expr, expr.span, (), always)
        for argument in ranking.strong.arguments if ranking.strong is not None else ():
            self.add_expression_definedness(argument, argument.span, (), self.waiting_state_facts)
        for each in ranking.sets:
            self.add_expression_definedness(each.where, each.span, each.binders, self.waiting_state_facts)
        for hint in ranking.least:
            self.add_expression_definedness(hint.order, hint.span, (hint.least, hint.other), self.waiting_state_facts)

    def add_expression_definedness(
        self, expr: ir.Expr | None, span: Span, binders: tuple[ir.Binder, ...], facts: Facts
    ) -> None:
        """Add the obligation that an expression over some names is defined, and that the domains of these names are."""
        whole = build.quantified("forall", binders, expr or build.boolean(True, span)) if binders else expr
        if whole is not None and not self.e.analysis.is_total(whole):
            with locate_errors_at(span):
                condition = has_value_condition(whole, self.pre_state_env, self.e)
            self.add_obligation("defined", f"line {span.line} is defined", span, condition, facts)

    def add_start(self) -> None:
        """Add the obligation that the condition of `while` is true when the premise is."""
        condition, premise = self.claim.ranking.condition, self.claim.clause.premise
        if condition is None:
            return
        text = "the condition of `while` is true from the start"
        if premise is not None:
            facts = (*self.plan.ranges, *self.premise_facts())
            goal, env = self.truth(condition, self.pre_state_env), self.pre_state_env
        else:
            env = replace(self.pre_state_env, state=self.plan.start.__getitem__)
            first = Assumption("initially", self.truth(self.claim.clause.initially, env))
            facts, goal = (*self.plan.initial, *self.domain_facts, first), self.truth(condition, env)
        no_goal = Assumption("no goal", t.not_(self.truth(self.claim.clause.goal, env)))
        self.add_obligation("start", text, condition.span, goal, (*facts, no_goal))

    def add_finiteness(self) -> None:
        """Add the obligations that each set is finite. Integers and the elements of unbounded orders need a bound."""
        for number, each in enumerate(self.claim.ranking.sets, start=1):
            self.add_set_bounds(each, f"set {number}")
        for hint in self.claim.ranking.least:
            self.add_set_bounds(ir.RankingSet((hint.least,), None, hint.span), "the set of `least`")

    def add_set_bounds(self, each: ir.RankingSet, name: str) -> None:
        for binder in each.binders:
            if not needs_bounds(binder, each):
                continue
            with locate_errors_at(each.span):
                for shape in self.e.signature.shapes(ty.erase_ranges(binder.type)):
                    for variable in shape.variables:
                        for bound, goal in self.bound_goals(each, binder, shape, variable):
                            text = f"{name} has {bound} for {binder.name}"
                            self.add_obligation("finite", text, each.span, goal, self.waiting_state_facts)

    def bound_goals(
        self, each: ir.RankingSet, binder: ir.Binder, shape: ValuePattern, variable: Term
    ) -> Iterator[tuple[str, Term]]:
        """The formulas stating that a part of the elements has an upper bound, and for integers also a lower one."""
        limit = self.e.signature.fresh_variable(variable.sort)
        others = [unrestricted_binder(b) for b in each.binders if b is not binder]
        env = self.pre_state_env.bind(binder.uid, shape.value)

        def every(within: Term) -> Term:
            def member(inner: Environment) -> Term:
                return self.sets.contains(each, inner)

            some = self.e.quantify_over("exists", others, env, member) if others else member(env)
            return t.exists((limit,), t.forall(shape.variables, t.implies(some, within)))

        if variable.sort == t.INT or variable.sort in self.plan.vocabulary.stepped & self.plan.vocabulary.unbounded:
            yield "an upper bound", every(t.le(variable, limit))
        if variable.sort == t.INT:
            yield "a lower bound", every(t.le(limit, variable))

    def add_least_order_obligations(self) -> None:
        """Add the obligations that the order of each hint is total and transitive on its set."""
        for hint in self.claim.ranking.least:

            def before(a: SymbolicValue, b: SymbolicValue, hint: ir.Least = hint) -> Term:
                return self.truth(hint.order, self.pre_state_env.bind(hint.least.uid, a).bind(hint.other.uid, b))

            values = [self.e.signature.unknown_value(hint.least.type, SampleElement(i)) for i in range(3)]
            members = [
                Assumption(
                    f"element {i}",
                    self.sets.in_domain_formula(hint.least, self.pre_state_env.bind(hint.least.uid, value)),
                )
                for i, value in enumerate(values)
            ]
            a, b, c = values
            total, facts = t.or_(before(a, b), before(b, a)), (*self.waiting_state_facts, *members)
            self.add_obligation("order", "the order of `least` is total", hint.span, total, facts)
            chain = (Assumption("first before second", before(a, b)), Assumption("second before third", before(b, c)))
            text = "the order of `least` is transitive"
            self.add_obligation("order", text, hint.span, before(a, c), (*facts, *chain))

    def least_element_facts(self) -> Iterator[Assumption]:
        """The facts that a nonempty finite set with a total order has a least element."""
        for i, hint in enumerate(self.claim.ranking.least, start=1):

            def first(env: Environment, hint: ir.Least = hint) -> Term:
                return self.e.quantify_over("forall", (hint.other,), env, lambda inner: self.truth(hint.order, inner))

            some = self.e.quantify_over("exists", (hint.least,), self.pre_state_env, lambda _: t.TRUE)
            yield Assumption(
                f"least {i}", t.implies(some, self.e.quantify_over("exists", (hint.least,), self.pre_state_env, first))
            )

    def add_helpful_step_exists(self) -> None:
        """Add the obligation that a fair step is helpful until the goal is reached."""
        facts = (*self.waiting_state_facts, *self.least_element_facts())
        goal, place = self.some_step_is_helpful_formula(), self.claim.ranking.span
        self.add_obligation("helpful", "a fair step is enabled and makes the ranking smaller", place, goal, facts)

    def some_step_is_helpful_formula(self) -> Term:
        return t.or_(*map(self.helpful_for_some_parameters, self.fair_steps))

    def helpful_for_some_parameters(self, step: FairAction) -> Term:
        """The formula stating that the step is helpful for some parameters."""
        parameters = [unrestricted_binder(binder) for binder in step.action.parameters]
        if not parameters:
            return self.helpful.helpful_formula(step, self.pre_state_env)
        return simplify_quantifiers(
            self.e.quantify_over(
                "exists", parameters, self.pre_state_env, lambda env: self.helpful.helpful_formula(step, env)
            )
        )

    def add_step_obligations(self, step: Transition) -> None:
        """Add the obligations for a path of any step, fair or not."""
        path, after = step.path, self.post_state_env(step)
        where = path.action + (f" [{path.label}]" if path.label else "")
        taken = (*self.plan.ranges, *self.domain_facts, *step.guards, *step.conditions)
        facts = (*taken, *self.goal_pending_facts(self.pre_state_env))
        no_goal = self.goal_pending_facts(after, " after")[1]
        self.add_defined_fairness(step, where)
        self.add_condition_stays_true(path, after, where, (*facts, no_goal))
        if path.action in self.claim.liveness.excluded:
            return
        assumed = (*self.assumption_facts(self.pre_state_env), *self.assumption_facts(after, " after"))
        if (slow := self.step_premises.get(path.action)) is not None:
            before = replace(step.inside, state=self.pre_state_env.state)
            assumed = (*assumed, Assumption("slow step", self.truth(slow, before)))
        if self.claim.clause.form == "eventually always":
            self.add_goal_stays_true(path, after, where, (*taken, *assumed))
        facts = (*facts, no_goal, *assumed)
        self.add_never_grows(path, after, where, facts)
        strong = self.claim.ranking.strong
        if strong is None:
            self.add_stays_helpful(path, after, where, facts)
        elif strong.action == path.action:
            self.add_strong_step(strong, path, where, after, facts)

    def add_defined_fairness(self, step: Transition, where: str) -> None:
        """Add the obligation that `fair where` is defined if the step is enabled. Else no run is fair or unfair."""
        action = next(a for a in self.plan.spec.actions if a.qualified == step.path.action)
        for formula in (fairness.where for fairness in action.fairness_conditions):
            if formula is not None and not self.e.analysis.is_total(formula):
                with locate_errors_at(formula.span):
                    condition = has_value_condition(formula, step.inside, self.e)
                text, facts = f"line {formula.span.line} is defined for {where}", (*self.plan.ranges, *step.guards)
                self.add_obligation("defined", text, formula.span, condition, facts, step.path)

    def add_condition_stays_true(self, path: Path, after: Environment, where: str, facts: Facts) -> None:
        """Add the obligation that the condition stays true until the goal, also before the assumptions are true."""
        condition = self.claim.condition
        if condition is None:
            return
        untouched = self.e.analysis.variables_read(condition).isdisjoint(path.writes)
        goal = t.TRUE if untouched else self.truth(condition, after)
        word = "premise" if self.claim.ranking.condition is None else "condition"
        self.add_obligation("pending", f"the {word} stays true after {where}", condition.span, goal, facts, path)

    def add_goal_stays_true(self, path: Path, after: Environment, where: str, facts: Facts) -> None:
        """Add the obligation that the goal, which is true again and again, stays true once the assumptions are."""
        clause = self.claim.clause
        before = Assumption(
            "goal", t.and_(self.truth(clause.premise, self.pre_state_env), self.truth(clause.goal, self.pre_state_env))
        )
        goal = (
            t.TRUE
            if self.e.analysis.variables_read(clause.goal).isdisjoint(path.writes)
            else self.truth(clause.goal, after)
        )
        self.add_obligation(
            "stable", f"the goal stays true after {where}", clause.goal.span, goal, (*facts, before), path
        )

    def add_never_grows(self, path: Path, after: Environment, where: str, facts: Facts) -> None:
        """Add the obligations that no element enters a set, unless one leaves an earlier set."""
        writes = write_footprint(path)
        for number, each in enumerate(self.claim.ranking.sets, start=1):
            with locate_errors_at(each.span):
                grows = self.sets.loses_element_formula(each, after, self.pre_state_env, writes)
                shrinks = self.sets.loses_element_formula(each, self.pre_state_env, after, writes)
            self.add_obligation(
                "ranking", f"set {number} does not grow by {where}", each.span, t.not_(grows), facts, path
            )
            facts = (*facts, Assumption(f"set {number} does not shrink", t.not_(shrinks)))

    def add_stays_helpful(self, path: Path, after: Environment, where: str, facts: Facts) -> None:
        """Add the obligations that a helpful step stays helpful, unless the ranking becomes smaller."""
        smaller, writes = self.shrinks_formula(path, self.pre_state_env, after), write_footprint(path)
        for step, here, helps, reads in self.helping_steps:
            goal, name = t.TRUE, step.action.qualified
            if helps.formula.op != "false" and not reads.isdisjoint(writes):
                goal = t.or_(smaller, self.helpful.helpful_formula(step, replace(here, state=after.state)))
            text = f"{name} stays helpful after {where}"
            self.add_obligation("stays", text, self.claim.ranking.span, goal, (*facts, helps), path, name)

    @cached_property
    def helping_steps(self) -> list[_HelpingStep]:
        goal, found = read_footprint(self.e.analysis, [self.claim.clause.goal]), []
        for step in self.fair_steps:
            env = self.pre_state_env
            for b in step.action.parameters:
                env = env.bind(b.uid, self.e.signature.unknown_value(b.type, FairParameter(b.name)))
            helps = Assumption("helpful", replace(self.helpful, strict=True).helpful_formula(step, env))
            writes = [*map(write_footprint, step.paths)]
            touched = (reads for _, reads in self.set_footprints if not all(map(reads.isdisjoint, writes)))
            found.append(_HelpingStep(step, env, helps, goal.union(self.helpful.footprint(step), *touched)))
        return found

    # --- strong fairness

    def add_strong_fairness(self, strong: ir.StrongStep) -> None:
        """Add the obligations that the other property enables the step again and again, so that it is taken."""
        other, place = self.others[strong.source], strong.span
        same = {b.name: b for b in self.claim.clause.binders}
        shared = [
            b
            for b in other.clause.binders
            if b.name in same and ty.erase_ranges(same[b.name].type) == ty.erase_ranges(b.type)
        ]
        locals_ = {**self.pre_state_env.locals, **{b.uid: self.pre_state_env.locals[same[b.name].uid] for b in shared}}
        env = replace(self.pre_state_env, locals=locals_)
        free = [b for b in other.clause.binders if b not in shared]

        def premise(inner: Environment) -> Term:
            return t.and_(
                *(self.sets.in_domain_formula(b, inner) for b in shared), self.truth(other.clause.premise, inner)
            )

        goal = self.e.quantify_over("exists", free, env, premise) if free else premise(env)
        self.add_obligation("strong", f"the premise of {strong.source} is true", place, goal, self.waiting_state_facts)
        for i, formula in enumerate(other.liveness.assumed, start=1):
            text = f"assumption {i} of {strong.source} is true"
            self.add_obligation(
                "strong", text, place, self.truth(formula, self.pre_state_env), self.waiting_state_facts
            )
        for b in free:
            env = env.bind(b.uid, self.e.signature.unknown_value(b.type, BoundName(strong.source, b.name)))
        reached = (
            *(Assumption(f"domain of {b.name} in {strong.source}", self.sets.in_domain_formula(b, env)) for b in free),
            Assumption(f"goal of {strong.source}", self.truth(other.clause.goal, env), strong.source),
        )
        step = next(step for step in self.fair_steps if step.action.qualified == strong.action)
        values = [self.e.value(argument, self.pre_state_env) for argument in strong.arguments]
        taken = {b.uid: value for b, value in zip(step.action.parameters, values, strict=True)}
        enabled = self.helpful.enabled_formula(
            step, replace(self.pre_state_env, locals={**self.pre_state_env.locals, **taken})
        )
        text = f"{strong.action} is enabled when {strong.source} reaches its goal"
        self.add_obligation("strong", text, place, enabled, (*self.waiting_state_facts, *reached))

    def add_strong_step(self, strong: ir.StrongStep, path: Path, where: str, after: Environment, facts: Facts) -> None:
        """Add the obligation that the strongly fair step always reaches the goal or makes the ranking smaller."""
        same = []
        for binder, argument in zip(path.parameters, strong.arguments, strict=True):
            actual = self.e.signature.unknown_value(binder.type, Parameter(binder.name))
            equal = self.e.signature.equal(
                ty.erase_ranges(binder.type), actual, self.e.value(argument, self.pre_state_env)
            )
            same.append(Assumption(f"argument {binder.name}", equal))
        text = f"{where} reaches the goal or makes the ranking smaller"
        self.add_obligation(
            "strong", text, strong.span, self.shrinks_formula(path, self.pre_state_env, after), (*facts, *same), path
        )
