"""The comparison of the obligations of liveness properties with the interpreter.

An obligation states a condition of the proof rule. If the interpreter finds the premises of this condition true, the
facts of the obligation must be true. If it finds the conclusion false, the goal must be false. No finite state can
refute that a set has some bound. So such a goal must have the form "there is a limit", and a wrong limit must fail.
"""

from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from functools import partial

from quorate.interpret.closures import Env
from quorate.interpret.domains import Domains, Value
from quorate.interpret.evaluation_errors import CutOff, EvaluationError
from quorate.interpret.interpreter import EnabledStep
from quorate.language import ir
from quorate.language import types as ty
from quorate.prove.liveness.claim import LivenessClaim, liveness_claims, needs_bounds
from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import BoundName, FairParameter, Owner, SampleElement
from quorate.prove.logic.terms import Term
from quorate.prove.planning.assumptions import Basis
from quorate.prove.planning.obligations import Obligation, ProofPlan
from quorate.prove.planning.transitions import ObligationKind, Transition
from quorate.prove.validation.progress import Helpfulness, RankingValues
from quorate.prove.validation.rules import ValidationRules
from quorate.prove.validation.samples import NoValue, Sampler
from quorate.prove.validation.situations import Situation

type _Condition = Callable[[], tuple[bool, bool]]
"""Chooses the arbitrary values of an obligation, and tells whether its premises are true, and its conclusion."""

type _Conditions = Iterator[tuple[ObligationKind, _Condition]]
"""Those of one kind are in the order of their obligations."""

_OBLIGATIONS_PER_TEST = 4  # obligations
_FAR_DISTANCE = 10**9  # a limit this far from an element tells an upper bound from a lower one


class RankingRules(ValidationRules):
    """Also compares the obligations of rankings, in each state and step for one property."""

    def __init__(self, plan: ProofPlan, sampler: Sampler, one_test: int, text: bool = False) -> None:
        super().__init__(plan, sampler, one_test, text)
        self.claims = liveness_claims(plan.spec)
        self.liveness_obligations: dict[tuple[str, int], list[Obligation]] = defaultdict(list)
        """The obligations by the name of their claim and the identity of their path."""
        names = {(claim.liveness.name, claim.ranking.clause): name for name, claim in self.claims.items()}
        for o in plan.obligations:
            if (o.about, o.clause) in names and o.kind != "refused":
                self.liveness_obligations[names[o.about, o.clause], id(o.path)].append(o)
        self.planned = [claim for name, claim in self.claims.items() if (name, id(None)) in self.liveness_obligations]
        self.step_premises = {claim.name: claim.step_premises(plan.spec) for claim in self.planned}
        self.fair_specs = {claim.name: claim.with_fair_steps(plan.spec) for claim in self.planned}
        self.shared = {id(fact) for fact in (*plan.axioms, *plan.ranges, *plan.initial)}

    def compare_as_initial_state(self) -> None:
        super().compare_as_initial_state()
        self._compare_some_obligations(None, self._state_conditions)

    def compare_current_state(self) -> None:
        super().compare_current_state()
        self._compare_some_obligations(None, self._state_conditions)

    def compare_step(self, step: EnabledStep) -> Situation | None:
        path = super().compare_step(step)
        if path is not None:
            self._compare_some_obligations(path.transition, partial(self._step_conditions, step))
        return path

    # --- comparisons

    def _compare_some_obligations(
        self, step: Transition | None, conditions: Callable[[RankingValues], _Conditions]
    ) -> None:
        """Compare some obligations of one property, for random values of its names."""
        if not self.planned:
            return
        claim = self.rng.choice(self.planned)
        name, own = claim.name, self.liveness_obligations[claim.name, id(step and step.path)]
        with (
            self.meter.limit_work(_OBLIGATIONS_PER_TEST * self.work_per_test),
            suppress(EvaluationError, CutOff, NoValue),
        ):
            names = self._draw_bindings(claim.clause.binders, {}, partial(BoundName, name))
            progress = RankingValues(claim, self.reference.with_steps_of(self.fair_specs[name]), names)
            if step is None:
                self._compare_definedness(progress, [o for o in own if o.kind == "defined"])
                with self.meter.limit_work(self.work_per_test):
                    self._compare_set_bounds(progress, [o for o in own if o.kind == "finite"])
            pairs, left = dict[Obligation, _Condition](), list(own)
            for kind, condition in conditions(progress):
                if (o := next((o for o in left if o.kind == kind), None)) is None:
                    raise self._mismatch_error(f"`{name}` lacks an obligation of the kind {kind}")
                left.remove(o)
                pairs[o] = condition
            for o in self._pick_least_tested(pairs, _OBLIGATIONS_PER_TEST):
                with self.meter.limit_work(self.work_per_test), suppress(EvaluationError, CutOff, NoValue):
                    self._compare_obligation(o, step, *pairs[o]())

    def _compare_obligation(self, o: Obligation, step: Transition | None, premises: bool, conclusion: bool) -> None:
        """Compare one obligation. A goal that is true by its form may rely on the premises, as for a frame."""
        known = self.shared.union(map(id, step.guards if step else ()))
        for fact in o.givens if premises else ():
            if id(fact) not in known and fact.basis is not Basis.CHECKED and not self.formulas.holds(fact.formula):
                raise self._mismatch_error(
                    f"the fact `{fact.name}` of `{o.name}` is false, although what it states is true"
                )
        if not conclusion and (premises or not o.decided):
            if not self.formulas.holds(t.not_(o.goal)):
                raise self._mismatch_error(f"the goal of `{o.name}` is true, although the interpreter refutes it")
            self.tests[id(o)] += 1

    def _compare_definedness(self, p: RankingValues, obligations: Sequence[Obligation]) -> None:
        clause, ranking = p.claim.clause, p.claim.ranking
        try:
            for formula in (
                clause.initially,
                clause.premise,
                clause.goal,
                ranking.condition,
                *p.claim.liveness.assumed,
            ):
                p.is_true(formula, self.state)
            for each in ranking.sets if p.needs_progress(self.state) else ():
                p.set_elements(each, self.state)
        except EvaluationError, CutOff:
            self._require_failing_check(obligations, f"a formula of `{p.claim.liveness.name}` is undefined")

    def _compare_set_bounds(self, p: RankingValues, obligations: Sequence[Obligation]) -> None:
        """Check that each integer in an element of a set has an obligation of its own for each direction."""
        ranking, domains = p.claim.ranking, self.reference.domains
        if not obligations or not p.needs_progress(self.state):
            return
        self._compare_obligation(self.rng.choice(obligations), None, premises=True, conclusion=True)
        each = self.rng.choice([*ranking.sets, *(ir.RankingSet((h.least,), None, h.span) for h in ranking.least)])
        if not (elements := sorted(p.set_elements(each, self.state), key=repr)):
            return
        element = [*zip(each.binders, self.rng.choice(elements), strict=True)]
        self.formulas.interpretation.integers.update(
            n for b, x in element for n in _integers_in_value(domains, b.type, x)
        )
        unbounded = ((b, x) for b, x in element if needs_bounds(b, each))
        numbers = [n for b, x in unbounded for n in _integers_in_value(domains, b.type, x)]
        sign = self.rng.choice((1, -1))
        left = [o for o in obligations if o.goal.op == "exists" and [v.sort for v in o.goal.bound] == [t.INT]]
        left = [o for o in left if o.place == each.span]
        for n in sorted(numbers, reverse=sign > 0):  # an obligation that fits one integer also fits the later ones
            position = self.formulas.find_true_alternative(
                [_limit_fails_formula(o, n - sign * far) for far in (1, _FAR_DISTANCE)] for o in left
            )
            if position is None:
                side = "above" if sign > 0 else "below"
                raise self._mismatch_error(f"nothing bounds {n} from {side} in the set in line {each.span.line}")
            self.tests[id(left.pop(position))] += 1

    def _draw_bindings(self, binders: Sequence[ir.Binder], names: Env, owner: Callable[[str], Owner]) -> Env:
        """The names together with random values for the binders, which their symbols get too. Raises NoValue."""
        for binder in binders:
            if not (values := self.reference.binder_values(binder, self.state, names)):
                raise NoValue
            names = {**names, binder.uid: self.rng.choice(values)}
            self.formulas.interpretation.assign(owner(binder.name), binder.type, names[binder.uid])
        return names

    # --- the conditions about one state

    def _state_conditions(self, p: RankingValues) -> _Conditions:
        ranking, state = p.claim.ranking, self.state
        if ranking.condition is not None:
            yield "start", partial(self._evaluate_start_condition, p)
        for hint in ranking.least:
            yield from (
                ("order", partial(self._evaluate_order_condition, p, hint, is_total)) for is_total in (True, False)
            )
        if ranking.strong is None:
            yield "helpful", lambda: (p.needs_progress(state) and p.has_least_elements(state), p.can_progress(state))
        else:
            yield from self._strong_source_conditions(p, ranking.strong, self.claims[ranking.strong.source])

    def _evaluate_start_condition(self, p: RankingValues) -> tuple[bool, bool]:
        clause, state = p.claim.clause, self.state
        if clause.premise is None and self.reference.with_initial_values(state) != state:
            return False, True
        first = (
            (clause.premise,)
            if clause.premise is not None
            else (*self.reference.known_start_spec.initially, clause.initially)
        )
        starts = all(p.is_true(formula, state) for formula in first)
        return starts and not p.is_true(clause.goal, state), p.is_true(p.claim.ranking.condition, state)

    def _evaluate_order_condition(self, p: RankingValues, hint: ir.Least, is_total: bool) -> tuple[bool, bool]:
        drawn = (self._draw_bindings((hint.least,), p.names, partial(_sample_element_owner, i)) for i in range(3))
        a, b, c = (names[hint.least.uid] for names in drawn)
        before, is_pending = partial(p.is_before, hint, self.state), p.needs_progress(self.state)
        if is_total:
            return is_pending, before(a, b) or before(b, a)
        return is_pending and before(a, b) and before(b, c), before(a, c)

    def _strong_source_conditions(self, p: RankingValues, strong: ir.StrongStep, source: LivenessClaim) -> _Conditions:
        """The conditions that the source has its premise and assumptions, and that its goal enables the step."""
        state, binders = self.state, source.clause.binders
        own = {(b.name, ty.erase_ranges(b.type)): p.names[b.uid] for b in p.claim.clause.binders}
        shared = {
            b.uid: own[b.name, ty.erase_ranges(b.type)] for b in binders if (b.name, ty.erase_ranges(b.type)) in own
        }

        def has_premise(premise: ir.Expr) -> tuple[bool, bool]:
            agreeing = (names for names in p.bindings(binders, state, {}) if shared.items() <= names.items())
            return p.needs_progress(state), any(self.reference.value(premise, state, names) for names in agreeing)

        def assumes(formula: ir.Expr) -> tuple[bool, bool]:
            return p.needs_progress(state), p.is_true(formula, state)

        def enables() -> tuple[bool, bool]:
            free = [b for b in binders if b.uid not in shared]
            names = self._draw_bindings(free, {**shared}, partial(BoundName, strong.source))
            reached = p.needs_progress(state) and self.reference.value(source.clause.goal, state, names)
            return reached, bool(
                p.fair_step_outcomes(p.action_index(strong.action), p.strong_step_arguments(strong, state), state)
            )

        assert source.clause.premise is not None
        yield "strong", partial(has_premise, source.clause.premise)
        yield from (("strong", partial(assumes, formula)) for formula in source.liveness.assumed)
        yield "strong", enables

    # --- the conditions about a step

    def _step_conditions(self, step: EnabledStep, p: RankingValues) -> _Conditions:
        claim, before, after = p.claim, self.state, step.state
        clause, strong, action = claim.clause, claim.ranking.strong, self.spec.actions[step.action]

        def is_assumed() -> bool:
            slow = self.step_premises[claim.name].get(action.qualified)
            names = {binder.uid: value for binder, value in step.choices}
            return p.satisfies_assumptions(after) and (slow is None or bool(p.reference.value(slow, before, names)))

        def stays_pending() -> bool:
            return p.needs_progress(before) and not p.is_true(clause.goal, after) and is_assumed()

        def stable() -> tuple[bool, bool]:
            reached = p.is_true(clause.premise, before) and p.is_true(clause.goal, before)
            return reached and p.satisfies_assumptions(before) and is_assumed(), p.is_true(clause.goal, after)

        def never_grows(position: int) -> tuple[bool, bool]:
            *earlier, own = claim.ranking.sets[: position + 1]
            return stays_pending() and not p.loses_element(earlier, before, after), not p.loses_element(
                [own], after, before
            )

        def stays_helpful(fair: int) -> tuple[bool, bool]:
            parameters = p.reference.spec.actions[fair].parameters
            names = self._draw_bindings(parameters, {}, FairParameter)
            helps = partial(p.classify_helpfulness, fair, tuple(names[b.uid] for b in parameters))
            stays = p.loses_element(claim.ranking.sets, before, after) or helps(after) is not Helpfulness.NO
            return stays_pending() and helps(before) is Helpfulness.SHRINKS, stays

        def is_smaller(arguments: ir.StrongStep) -> tuple[bool, bool]:
            is_it = p.strong_step_arguments(arguments, before) == tuple(
                x for _, x in step.choices[: len(action.parameters)]
            )
            return is_it and stays_pending(), p.loses_element(claim.ranking.sets, before, after)

        if claim.condition is not None:
            yield (
                "pending",
                lambda: (
                    p.is_goal_pending(before) and not p.is_true(clause.goal, after),
                    p.is_true(claim.condition, after),
                ),
            )
        if action.qualified in claim.liveness.excluded:
            return
        if clause.form == "eventually always":
            yield "stable", stable
        yield from (("ranking", partial(never_grows, i)) for i in range(len(claim.ranking.sets)))
        if strong is None:
            yield from (("stays", partial(stays_helpful, fair)) for fair in p.fair_actions)
        elif strong.action == action.qualified:
            yield "strong", partial(is_smaller, strong)


def _limit_fails_formula(o: Obligation, limit: int) -> Term:
    return t.not_(t.substitute(o.goal.args[0], {o.goal.bound[0].name: t.integer(limit)}))


def _integers_in_value(domains: Domains, type_: ty.Type, value: Value) -> Iterator[int]:
    """The integers in an element of a ranking. It has none inside of sets, maps or sequences."""
    if isinstance(type_, ty.Int | ty.Range):
        yield value
    elif isinstance(type_, ty.Option) and value is not None:
        yield from _integers_in_value(domains, type_.item, value)
    elif isinstance(type_, ty.Record | ty.Message):
        for (_, field), part in zip(domains.fields(type_), value, strict=True):
            yield from _integers_in_value(domains, field, part)


def _sample_element_owner(number: int, name: str) -> Owner:
    return SampleElement(number)
