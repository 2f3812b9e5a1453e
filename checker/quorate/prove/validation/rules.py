"""The comparisons of formulas with the interpreter.

All have one form: what the interpreter sees, the solver must be able to assume. If it cannot, it overlooks a real case.

* An instance satisfies the axioms. An initial state satisfies the initial conditions, and has the initial values.
* A step satisfies the guards and updates of a path. An undefined step refutes a check of its action.
* A true clause satisfies its premises. A false or undefined clause refutes its goal.
* The sets that a goal counts, before and after its step, satisfy the laws of sizes.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from functools import cache

from quorate.interpret.display import to_value
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import EnabledStep, FailedStep, State
from quorate.language import types as ty
from quorate.prove.counting.first_order import has_count
from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import Parameter, SpecVariable
from quorate.prove.logic.terms import Term
from quorate.prove.logic.values import NotInLogic
from quorate.prove.planning.assumptions import Assumption, Basis
from quorate.prove.planning.obligations import Obligation, ProofPlan
from quorate.prove.planning.transitions import DEFINEDNESS, range_subject
from quorate.prove.solver.strategies import ENCODINGS
from quorate.prove.validation.cross_check import FalseProof
from quorate.prove.validation.formulas import FormulaChecker, abstract_arbitrary_values
from quorate.prove.validation.reference import Choices, ReferenceInterpreter
from quorate.prove.validation.samples import Sampler
from quorate.prove.validation.situations import ClauseKey, Situation, Situations, is_premise
from quorate.support.work import TooCostly
from quorate.verdict import show

type Truth = Callable[[ClauseKey], bool | None]
"""The interpreter's value of each clause in some state; None if it is undefined."""


_POST_STATE_MOMENT = 1  # the moment of the symbols that have the state after a step
_AXIOMS_PER_TEST, _PREMISES_PER_TEST, _GOALS_PER_TEST, _FRAMES_PER_TEST = (
    10,
    6,
    8,
    1,
)  # the most that are tried at a time
_LAW_COST = 100  # units of work to state one
_MAX_SCRIPT_WORK = 200_000  # the most units of work for the text of one obligation
_DEFAULT_HEADLINE = "the formulas of the proof differ from the spec"


class ValidationRules:
    """Applies the comparisons to states and steps, and raises FalseProof at the first difference.

    `tests` counts the comparisons of each fact and obligation, by identity. `work_per_test` limits the work of each.
    With `text`, the solver's text of true facts and refuted obligations is tested too.
    """

    reference: ReferenceInterpreter
    before: Truth

    def __init__(self, plan: ProofPlan, sampler: Sampler, one_test: int, text: bool = False) -> None:
        self.work_per_test = one_test
        self.plan, self.spec, self.rng, self.meter = plan, plan.spec, sampler.rng, sampler.meter
        self.situations, self.formulas, self.text = Situations(plan), FormulaChecker(plan, sampler), text
        self.tests: Counter[int] = Counter()
        self.state: State = ()
        self.choices: Choices = ()
        self._tried: Counter[int] = Counter()
        self._asked: Counter[int] = Counter()
        self._made: dict[object, Term | None] = {}
        self._reads = cache(lambda key: plan.evaluator.analysis.variables_read(self.situations.clause(key)))
        self._laws = cache(self._laws_of_sizes)
        groups = (self.situations.start, self.situations.state, *self.situations.steps)
        self._partial = {(o.about, o.clause) for each in groups for o in each.goals if o.kind == "defined"}
        self._incomplete = {path.action for path in plan.left_out}

    # --- instances and states

    def enter_state(self, reference: ReferenceInterpreter, state: State) -> None:
        """Make this the current state. Proofs take earlier assertions to have been true."""
        asserted = {p.asserted for p in self.spec.properties}
        state = (*(v.name in asserted or x for v, x in zip(self.spec.variables, state, strict=False)), 0)
        self.reference, self.state, self.choices = reference, state, ()
        self.before = self._make_clause_evaluator(state)
        self.formulas.interpretation.load(reference, state)

    def compare_instance(self) -> None:
        """Compare the assumptions, and some axioms."""
        assumed = self.reference.satisfies_assumptions
        if assumed is None and not any(p.name in self.plan.refused for p in self.spec.properties if p.kind == "assume"):
            self._require_failing_check(self.situations.assumed.checks, "an assumption is undefined")
        for axiom in self._pick_least_tested(self.plan.axioms if assumed else (), _AXIOMS_PER_TEST):
            self._require_fact_true(axiom)

    def compare_as_initial_state(self) -> None:
        """Give the current state the declared initial values, and compare it as an initial state."""
        start = self.situations.start
        try:
            self.enter_state(self.reference, self.reference.with_initial_values(self.state))
            is_initial = all(
                self.reference.value(formula, self.state) for formula in self.reference.known_start_spec.initially
            )
        except EvaluationError as error:
            subjects = [DEFINEDNESS, *(range_subject(v.name) for v in self.spec.variables)]
            if self.plan.refused.keys().isdisjoint(subjects) and self._must_fail_an_obligation(error):
                self._require_failing_check(start.checks, error.message)
            return
        self._load_post_state(self.state, self.plan.start)
        for v in self.spec.variables:
            if not self.formulas.holds(self._post_value_equation(start, v.name)):
                raise self._mismatch_error(f"the initial value of `{v.name}` differs")
        for fact in start.givens.values() if is_initial else ():
            self._require_fact_true(fact)
        start.tests += is_initial and bool(self.reference.satisfies_assumptions)
        self._compare_clauses(start, self.before, is_real=is_initial)

    def compare_current_state(self) -> None:
        """Compare the ranges, premises and goals that are about one state."""
        situation = self.situations.state
        situation.tests += 1
        for fact in self._pick_least_tested(situation.givens.values(), _PREMISES_PER_TEST):
            self._require_fact_true(fact)
        self._compare_clauses(situation, self.before)

    # --- steps

    def compare_step(self, step: EnabledStep) -> Situation | None:
        """Compare a step from the current state, and return its path. None if the proof leaves that out."""
        action, variables = self.spec.actions[step.action].qualified, self.spec.variables
        changed = {v.name for v, old, new in zip(variables, self.state, step.state, strict=False) if old != new}
        paths = [
            each
            for each in self._load_choices_and_match_paths(action, step.choices)
            if len(each.binders) == len(step.choices)
        ]
        self._load_post_state(step.state, changed.union(*map(_written_variables, paths)))

        def formulas(path: Situation) -> Iterable[Term]:
            yield from path.givens
            yield from (self._post_value_equation(path, name) for name in sorted(changed | _written_variables(path)))

        position = self.formulas.find_true_alternative(map(formulas, paths))
        if position is None:
            if action in self._incomplete:
                return None
            raise self._mismatch_error(f"no path of `{action}` has the guards and updates of a step")
        path = paths[position]
        path.tests += 1
        self._compare_clauses(path, self._make_clause_evaluator(step.state, self.state), changed)
        return path

    def compare_failed_step(self, step: FailedStep) -> None:
        """Compare an undefined step from the current state."""
        action = self.spec.actions[step.action].qualified
        if action not in self._incomplete and self._must_fail_an_obligation(step.error):
            checks = [o for path in self._load_choices_and_match_paths(action, step.choices) for o in path.checks]
            self._require_failing_check(checks, f"a step of `{action}` is undefined ({step.error.message})")

    def _must_fail_an_obligation(self, error: EvaluationError) -> bool:
        """Whether an obligation must fail because of the error. A plan can be without the ends of some ranges."""
        return error.kind != "range" or not self.plan.evaluator.kept_ends

    def _load_choices_and_match_paths(self, action: str, choices: Choices) -> list[Situation]:
        """Give values to the symbols of the choices. Returns the paths that begin with such choices."""
        self.choices, counts = choices, Counter[str]()
        for binder, value in choices:
            counts[binder.name] += 1
            self.formulas.interpretation.assign(Parameter(binder.name, counts[binder.name]), binder.type, value)
        made = [(binder.name, binder.type) for binder, _ in choices]
        return [p for p in self.situations.paths[action] if [(b.name, b.type) for b in p.binders[: len(made)]] == made]

    def _load_post_state(self, state: State, names: Iterable[str]) -> None:
        wanted = set(names)
        for v, value in zip(self.spec.variables, state, strict=False):
            if v.name in wanted:
                self.formulas.interpretation.assign(SpecVariable(v.name, _POST_STATE_MOMENT), v.type, value)

    def _post_value_equation(self, situation: Situation, name: str) -> Term:
        """The formula stating that a variable has its symbolic value at the start, or after the step."""
        if (found := self._made.get((situation, name))) is None:
            self.meter.spend(150)
            signature, step = self.plan.evaluator.signature, situation.transition
            type_ = next(v.type for v in self.spec.variables if v.name == name)
            value = self.plan.start[name] if step is None else step.after.state(name)
            try:
                found = signature.equal(
                    type_, value, signature.unknown_value(type_, SpecVariable(name, _POST_STATE_MOMENT))
                )
            except NotInLogic:  # the entries of a map or a set are translated only if a formula reads them
                raise TooCostly from None
            self._made[situation, name] = found
        return found

    def _require_failing_check(self, checks: Sequence[Obligation], what: str) -> None:
        """Require a check with a false goal and true facts. Axioms and premises have tests of their own."""
        axioms = {id(fact) for fact in self.plan.axioms}

        def formulas(o: Obligation) -> Iterable[Term]:
            yield t.not_(o.goal)
            yield from (fact.formula for fact in o.facts if not is_premise(fact) and id(fact) not in axioms)

        position = self.formulas.find_true_alternative(map(formulas, checks))
        if position is None:
            raise self._mismatch_error(f"{what}, but no obligation fails")
        self.tests[id(checks[position])] += 1
        if checks[position].path is not None:
            self._require_obligation_unprovable(checks[position], self.before)

    # --- clauses

    def _make_clause_evaluator(self, state: State, old: State | None = None) -> Truth:
        reference = self.reference

        @cache
        def truth(key: ClauseKey) -> bool | None:
            value = reference.clause_truth(self.situations.clause(key), state, old=old)
            if value is None and key not in self._partial:
                raise self._mismatch_error(f"`{key[0]}` is undefined, but has no obligation to be defined")
            return value

        return truth

    def _compare_clauses(
        self, situation: Situation, now: Truth, changed: set[str] | None = None, is_real: bool = True
    ) -> None:
        """Compare some premises and goals. `now` is the state that goals are about; a step has `changed` variables."""
        for fact in self._pick_least_tested(situation.premises.values(), _PREMISES_PER_TEST):
            with self.meter.limit_work(self.work_per_test):
                if (now if fact.basis is Basis.NEXT else self.before)((fact.source, fact.clause)):
                    self._require_fact_true(fact)
        goals = [o for o in situation.goals if o.decided != "frame"]
        frames = [o for o in situation.goals if o.decided == "frame"]
        touched_frames = [o for o in frames if changed and changed & self._reads((o.about, o.clause))]
        for o in (
            *self._pick_least_tested(goals, _GOALS_PER_TEST),
            *self._pick_least_tested(frames, _FRAMES_PER_TEST),
            *touched_frames,
        ):
            with self.meter.limit_work(self.work_per_test):
                key, wrong = (o.about, o.clause), None if o.kind == "defined" else False
                if now(key) is wrong and (o.decided != "frame" or self.before(key) is not wrong):
                    self._require_goal_false(o, now if is_real else None)
                for law in (law for kind in self._laws(o) for law in self._pick_least_tested(kind, 1)):
                    if not self.formulas.holds(law):
                        raise self._mismatch_error(f"a law of sizes is false for the sets of `{o.name}`")

    def _laws_of_sizes(self, o: Obligation) -> list[list[Term]]:
        if o.decided or o.unguided is not None or not has_count(o.goal):
            return []
        laws = self.formulas.laws_of_sizes(o.goal, [f.formula for f in o.hypotheses if f.source == o.about])
        self.meter.record_spent(_LAW_COST * sum(map(len, laws)))
        return laws

    def _pick_least_tested[T](self, items: Iterable[T], count: int) -> list[T]:
        """Some of the items. One that was tested waits longer than one whose clause had the wrong value for a test."""
        listed, luck = [*items], self.rng.random
        self.meter.spend(2 + len(listed) // 2)
        chosen = sorted(listed, key=lambda x: self._tried[id(x)] + 3 * self.tests[id(x)] + 2 * luck())[:count]
        self._tried.update(map(id, chosen))
        return chosen

    def _require_fact_true(self, fact: Assumption) -> None:
        """Check that the fact is true, for all values that hints leave arbitrary."""
        with self.meter.limit_work(self.work_per_test):
            if (formula := self._made.get(id(fact))) is None:
                found = abstract_arbitrary_values(fact.formula)
                formula = self._made[id(fact)] = fact.formula if found is None else t.forall(*found)
            if not self.formulas.holds(formula):
                raise self._mismatch_error(f"the fact `{fact.name}` is false, although what it states is true")
            self.tests[id(fact)] += 1
        if self.text:
            self._require_solver_fails(
                fact, [fact], t.FALSE, f"refutes the fact `{fact.name}`, although what it states is true"
            )

    def _require_goal_false(self, o: Obligation, now: Truth | None) -> None:
        """Check that the goal is false for some values that hints leave arbitrary and are least in an induction."""
        if id(o) not in self._made:
            found: tuple[tuple[Term, ...], Term] | None = (), t.not_(o.goal)
            if o.unguided is not None:
                below = (fact.formula for fact in o.facts if fact.basis is Basis.INDUCTION)
                found = abstract_arbitrary_values(t.and_(t.not_(o.goal), *below))
            self._made[id(o)] = found and t.exists(*found)
        formula = self._made[id(o)]
        if formula is not None:
            if not self.formulas.holds(formula):
                raise self._mismatch_error(f"the goal of `{o.name}` is true, although the interpreter refutes it")
            self.tests[id(o)] += 1
        if now is not None:
            self._require_obligation_unprovable(o, now)

    def _require_obligation_unprovable(self, o: Obligation, now: Truth) -> None:
        """Check that the solver does not prove an obligation from facts that are true here."""

        def is_true(fact: Assumption) -> bool:
            truth = now if fact.basis is Basis.NEXT else self.before
            return not is_premise(fact) or bool(truth((fact.source, fact.clause)))

        if self.text and not o.decided and self.reference.satisfies_assumptions:
            self._require_solver_fails(
                o, filter(is_true, o.facts), o.goal, f"proves `{o.name}`, although the interpreter refutes it"
            )

    def _require_solver_fails(
        self, about: Assumption | Obligation, facts: Iterable[Assumption], goal: Term, what: str
    ) -> None:
        """Ask the solver in some encoding. This is slow, so it happens the first, second, fourth, … time."""
        self._asked[id(about)] += 1
        if self._asked[id(about)].bit_count() == 1:
            with self.meter.limit_work(_MAX_SCRIPT_WORK):
                encoding = self.rng.choice([*ENCODINGS])
                if self.formulas.solver.proves([*facts], goal, ENCODINGS[encoding].style):
                    raise self._mismatch_error(f"in the encoding `{encoding}`, the solver {what}")

    # --- errors

    def _mismatch_error(self, what: str) -> FalseProof:
        return mismatch_error(what, self.reference, self.state, self.choices)


def mismatch_error(
    what: str, reference: ReferenceInterpreter, state: State, choices: Choices, headline: str = _DEFAULT_HEADLINE
) -> FalseProof:
    """The error for a difference, with the values for which it occurs."""
    domains, constants = reference.domains, reference.instance.valuations[0].constants
    values: list[tuple[str, ty.Type, object]] = [(c.name, c.type, constants[c.name]) for c in reference.spec.constants]
    values += [(v.name, v.type, value) for v, value in zip(reference.spec.variables, state, strict=False)]
    values += [(binder.name, binder.type, value) for binder, value in choices]
    shown = [f"{name} = {size}" for name, size in domains.sizes.items()]
    shown += [f"{name} = {[sorted(each) for each in family]}" for name, family in domains.families.items()]
    shown += [f"{name} = {show(to_value(domains, type_, value))}" for name, type_, value in values]
    return FalseProof(f"{headline}: {what}, with {', '.join(shown)}")


def _written_variables(path: Situation) -> frozenset[str]:
    assert path.transition is not None
    return path.transition.path.writes
