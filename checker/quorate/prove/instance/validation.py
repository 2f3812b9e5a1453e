"""The validation of an unrolled run. What the interpreter sees, the solver must be able to assume.

The values of a state are assumptions for the solver that has done the proof. So this also tests the grounding, and
the integers of the scope.
"""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from random import Random

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import EnabledStep, FailedStep, Interpreter, State
from quorate.prove.instance.queries import Statement, StatementKind
from quorate.prove.instance.unrolling import Unrolling
from quorate.prove.logic.symbols import SpecVariable, Uninterpreted
from quorate.prove.logic.terms import Name
from quorate.prove.planning.transitions import clause_name
from quorate.prove.solver.finite_scope import FiniteModel
from quorate.prove.solver.grounding import NO
from quorate.prove.validation.directed import SeedState
from quorate.prove.validation.interpretation import Interpretation
from quorate.prove.validation.reference import Choices, ReferenceInterpreter
from quorate.prove.validation.rules import mismatch_error
from quorate.prove.validation.samples import NoValue, Sampler
from quorate.prove.validation.search import StateTester
from quorate.prove.validation.situations import ClauseKey, Situation
from quorate.support.work import Meter, TooCostly
from quorate.verdict import Validation

_BASE_WORK, _WORK_PER_PATH = 30_000, 6_000  # units of work for random states
_QUERY_COST, _WORK_PER_TEST, _ROUND_COST = 1_000, 20_000, 100
_SAMPLED_VALUATIONS = 4
_SECONDS = 0.5  # of the solver's work for one query


def is_sampled(unrolling: Unrolling) -> bool:
    """Whether its interpretation of the constants is one of the few to validate. The first and the last one are."""
    last = len(unrolling.interpreter.instance.valuations) - 1
    return any(unrolling.valuation == last * i // (_SAMPLED_VALUATIONS - 1) for i in range(_SAMPLED_VALUATIONS))


def validate_run(unrolling: Unrolling) -> Validation:
    """Compare the formulas of a run with at least one step with the interpreter. Raises FalseProof."""
    if (beyond := unrolling.interpreter.cut_interpreter) is not None:
        _RunRules(unrolling, beyond).run()
    return _RunRules(unrolling, unrolling.interpreter).run()


def merge_validations(found: Sequence[Validation]) -> Validation:
    """What the validations for several interpretations of the constants have covered."""
    return replace(
        found[0],
        states=sum(each.states for each in found),
        steps=sum(each.steps for each in found),
        untested=tuple(name for name in found[0].untested if all(name in each.untested for each in found)),
        refuted=max(each.refuted for each in found),
        abandoned=sum(each.abandoned for each in found),
    )


class _RunRules:
    """The comparisons of `ValidationRules`, each at a random position of the run.

    The interpreter is that of the instance, or the one for what its constraints cut off.
    """

    work_per_test = _WORK_PER_TEST

    def __init__(self, unrolling: Unrolling, interpreter: Interpreter) -> None:
        self.unrolling, self.spec, self.last = unrolling, interpreter.spec, len(unrolling.taken)
        is_cut = interpreter is not unrolling.interpreter
        self.ways = unrolling.cut if is_cut else unrolling.taken
        self.entering = (StatementKind.SEEN,) if is_cut else (StatementKind.SEEN, StatementKind.ENTERED)
        self.meter, self.rng = Meter(0), Random(unrolling.valuation)
        self.sampler = Sampler(self.spec, self.rng, self.meter)
        self.interpretation = Interpretation(self.sampler, (), unrolling.e.signature.is_wide)
        valuation = interpreter.instance.valuations[unrolling.valuation]
        self.reference = ReferenceInterpreter(replace(interpreter.instance, valuations=(valuation,)), self.sampler)
        self.state: State = ()
        self.start, self.states, self.refuted = Situation(), 0, set[ClauseKey]()
        self.steps = [Situation(way) for way in self.ways[0]]
        self.paths: dict[str, list[Situation]] = {action.qualified: [] for action in self.spec.actions}
        for way, situation in zip(self.ways[0], self.steps, strict=True):
            self.paths[way.path.action].append(situation)
        self.properties = [p for p in self.spec.properties if p.kind in ("invariant", "lemma", "step")]

    def run(self) -> Validation:
        """Compare random states, and then states from the solver for the situations that have no tests."""
        search, meter, situations = StateTester(self, self.sampler, self.paths), self.meter, (self.start, *self.steps)
        meter.limit = work = _BASE_WORK + _WORK_PER_PATH * len(self.steps)
        while meter.left > _ROUND_COST:
            with meter.limit_work(meter.left, is_test=False), suppress(NoValue, RecursionError):
                search.compare_random_states(self.reference, work, meter.abandoned)
            meter.record_spent(_ROUND_COST)
        for situation in (each for each in situations if not each.tests):
            meter.limit = meter.spent + search.work_per_state
            with meter.limit_work(meter.left), suppress(NoValue, RecursionError):
                if seed := self._solve_for_seed(situation):
                    search.compare_around_seed(situation, seed, meter.spent + _WORK_PER_PATH)
        return Validation(
            states=self.states,
            steps=sum(each.tests for each in self.steps),
            paths=len(self.steps),
            untested=tuple(each.name for each in situations if not each.tests),
            goals=sum(len(p.clauses) for p in self.properties),
            refuted=len(self.refuted),
            abandoned=meter.abandoned,
        )

    def _solve_for_seed(self, situation: Situation) -> SeedState | None:
        u, way = self.unrolling, situation.transition
        wanted = u.statement_formula(Statement(self.entering[-1], 0)) if way is None else u.transition_formula(way, 1)
        model = self._find_model(
            [self._statement_literal(StatementKind.RANGES, 0), u.ground_formula(wanted)], values=True
        )
        if model is None:
            return None
        choices: Choices = ()
        if way is not None:
            decode = u.decoder(model).decode
            choices = tuple((b, decode(u.domains, b.type, way.inside.locals[b.uid])) for b in situation.binders)
        return SeedState(self.reference.instance, (*u.decode_run(model, 0)[0][:-1], 0), choices)

    # --- comparisons

    def enter_state(self, reference: ReferenceInterpreter, state: State) -> None:
        self.reference, self.state = reference, state
        self.interpretation.load(reference, state)

    def compare_instance(self) -> None:
        """Compare nothing: an instance has no axioms, since its constants have their values."""

    def compare_as_initial_state(self) -> None:
        with suppress(EvaluationError):  # `Unrolling.initial_formula` reports it
            self.state = self.reference.with_initial_values(self.state)
            if all(self.reference.value(formula, self.state) for formula in self.spec.initially):
                seen = {
                    "an initial state": self._conjunction([self._statement_literal(says, 0) for says in self.entering])
                }
                self._require_satisfiable(seen | self._clause_literals(0, self.state), {0: self.state})
                self.start.tests += 1

    def compare_current_state(self) -> None:
        with self.meter.limit_work(4 * self.work_per_test):
            n = self.rng.randrange(self.last)
            seen = {"a state within the ranges": self._statement_literal(StatementKind.RANGES, n)}
            self._require_satisfiable(seen | self._clause_literals(n, self.state), {n: self.state})
            self.states += 1

    def compare_step(self, step: EnabledStep) -> None:
        u, n, action = self.unrolling, self.rng.randint(1, self.last), self.spec.actions[step.action].qualified
        seen = {
            f"a step of `{action}`": self._conjunction([self._statement_literal(says, n) for says in self.entering])
        }
        seen |= self._clause_literals(n, step.state, self.state)
        ways = [pair for pair in zip(self.steps, self.ways[n - 1], strict=True) if pair[1].path.action == action]
        paths = {
            path: u.ground_formula(u.transition_formula(way, n))
            for path, way in ways
            if len(path.binders) == len(step.choices)
        }
        states = {n - 1: self.state, n: step.state}
        given = self._conjunction([*seen.values(), *self._state_value_literals(states)])
        for path in sorted(paths, key=lambda path: path.tests):
            if self._find_model([given, paths[path]]):
                path.tests += 1
                return
        self._require_satisfiable(seen, states, step.choices)
        raise mismatch_error(f"no path of `{action}` has a step", self.reference, self.state, step.choices)

    def compare_failed_step(self, step: FailedStep) -> None:
        n, action = self.rng.randint(1, self.last), self.spec.actions[step.action].qualified
        seen = {
            f"an undefined step of `{action}` ({step.error.message})": -self._statement_literal(
                StatementKind.DEFINED, n
            )
        }
        self._require_satisfiable(seen, {n - 1: self.state}, step.choices)

    def _clause_literals(self, n: int, state: State, old: State | None = None) -> dict[str, int]:
        """The literals for the values that the interpreter gives the clauses. An undefined one does not hold."""
        found = {}
        for p in (p for p in self.properties if old is not None or p.kind != "step"):
            for i, clause in enumerate(p.clauses):
                with self.meter.limit_work(self.work_per_test):
                    holds = bool(self.reference.clause_truth(clause, state, old=old))
                    literal = self._statement_literal(StatementKind.CLAUSE, n, (p.name, i))
                    what = f"that `{clause_name(p, i)}` {'holds' if holds else 'fails'}"
                    found[what] = literal if holds else -literal
                    self.refuted |= set() if holds else {(p.name, i)}
        return found

    # --- the solver

    def _require_satisfiable(self, seen: Mapping[str, int], states: Mapping[int, State], choices: Choices = ()) -> None:
        """Check that the solver can assume all that the interpreter has seen in these states."""
        values = self._conjunction([*self._state_value_literals(states)])
        if not self._find_model([values, self._conjunction([*seen.values()])]):
            what = next((what for what, x in seen.items() if not self._find_model([values, x])), " and ".join(seen))
            raise mismatch_error(f"the solver excludes {what}", self.reference, self.state, choices)

    def _state_value_literals(self, states: Mapping[int, State]) -> Iterator[int]:
        """The literals stating that the states with these numbers have these values, as far as they are grounded."""
        grounder, tables = self.unrolling.check.grounder, self.interpretation.tables
        for n, state in states.items():
            for v, value in zip(self.spec.variables, state, strict=False):
                self.interpretation.assign(SpecVariable(v.name, n), v.type, value)

        def table(name: Name) -> Mapping[tuple[int, ...], int] | None:
            if isinstance(name, Uninterpreted) and isinstance(name.owner, SpecVariable) and name.owner.moment in states:
                return tables[name]
            return None

        for (name, row), literal in grounder.truths.items():
            if (known := table(name)) is not None:
                yield literal if known.get(row) else -literal
        for (name, row, _), cases in grounder.scalars.items():
            if (known := table(name)) is not None and row in known:
                yield cases.get(known[row], NO)

    def _statement_literal(self, says: StatementKind, n: int, clause: ClauseKey = ("", 0)) -> int:
        return self.unrolling.ground_formula(self.unrolling.statement_formula(Statement(says, n, clause)))

    def _conjunction(self, literals: Sequence[int]) -> int:
        return self.unrolling.check.grounder.circuit.all_of(literals)

    def _find_model(self, literals: Sequence[int], *, values: bool = False) -> FiniteModel | None:
        """A structure in which the literals are true, or None if there is none. Raises TooCostly."""
        self.meter.record_spent(_QUERY_COST)
        answer = self.unrolling.check.solve(literals, model=values, work=_SECONDS)
        if answer["answer"] not in ("sat", "unsat"):
            raise TooCostly
        is_possible = answer["answer"] == "sat"
        return FiniteModel(self.unrolling.check.scope, frozenset(answer.get("model", ()))) if is_possible else None
