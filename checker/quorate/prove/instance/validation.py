"""The validation of an unrolled run. What the interpreter sees, the solver must be able to assume.

The values of a state are assumptions for the solver that has done the proof. So this also tests the grounding, and
the integers of the scope.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from random import Random

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import EnabledStep, FailedStep, Interpreter, State
from quorate.prove.instance.queries import Says, Statement
from quorate.prove.instance.unrolling import Unrolling
from quorate.prove.logic.symbols import Stored, Uninterpreted
from quorate.prove.logic.terms import Name
from quorate.prove.planning.transitions import clause_name
from quorate.prove.solver.finite_scope import FiniteModel
from quorate.prove.solver.grounding import NO
from quorate.prove.validation.directed import Seed
from quorate.prove.validation.interpretation import Interpretation
from quorate.prove.validation.reference import Choices, Reference
from quorate.prove.validation.rules import alarm
from quorate.prove.validation.samples import NoValue, Sampler
from quorate.prove.validation.search import StateSampling
from quorate.prove.validation.situations import ClauseKey, Situation
from quorate.support.work import Meter, TooCostly
from quorate.verdict import Validation

_WORK, _PER_PATH = 30_000, 6_000  # units of work for random states
_QUERY, _ONE_TEST, _ROUND = 1_000, 20_000, 100
_WORLDS = 4
_SECONDS = 0.5  # of the solver's work for one query


def is_sampled(unrolling: Unrolling) -> bool:
    """Whether its interpretation of the constants is one of the few to validate. The first and the last one are."""
    last = len(unrolling.interpreter.instance.valuations) - 1
    return any(unrolling.world == last * i // (_WORLDS - 1) for i in range(_WORLDS))


def validate_run(unrolling: Unrolling) -> Validation:
    """Compare the formulas of a run with at least one step with the interpreter. Raises FalseProof."""
    if (beyond := unrolling.interpreter.cut_interpreter) is not None:
        _RunRules(unrolling, beyond).run()
    return _RunRules(unrolling, unrolling.interpreter).run()


def together(found: Sequence[Validation]) -> Validation:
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
    """The comparisons of `Rules`, each at a random position of the run.

    The interpreter is that of the instance, or the one for what its constraints cut off.
    """

    one_test = _ONE_TEST

    def __init__(self, unrolling: Unrolling, interpreter: Interpreter) -> None:
        self.unrolling, self.spec, self.last = unrolling, interpreter.spec, len(unrolling.taken)
        is_cut = interpreter is not unrolling.interpreter
        self.ways = unrolling.cut if is_cut else unrolling.taken
        self.entering = (Says.SEEN,) if is_cut else (Says.SEEN, Says.ENTERED)
        self.meter, self.chance = Meter(0), Random(unrolling.world)
        self.sampler = Sampler(self.spec, self.chance, self.meter)
        self.interpretation = Interpretation(self.sampler, (), unrolling.e.signature.is_wide)
        world = interpreter.instance.valuations[unrolling.world]
        self.reference = Reference(replace(interpreter.instance, valuations=(world,)), self.sampler)
        self.state: State = ()
        self.start, self.states, self.refuted = Situation(), 0, set[ClauseKey]()
        self.steps = [Situation(way) for way in self.ways[0]]
        self.paths: dict[str, list[Situation]] = {action.qualified: [] for action in self.spec.actions}
        for way, situation in zip(self.ways[0], self.steps, strict=True):
            self.paths[way.path.action].append(situation)
        self.properties = [p for p in self.spec.properties if p.kind in ("invariant", "lemma", "step")]

    def run(self) -> Validation:
        """Compare random states, and then states from the solver for the situations that have no tests."""
        search, meter, situations = StateSampling(self, self.sampler, self.paths), self.meter, (self.start, *self.steps)
        meter.limit = work = _WORK + _PER_PATH * len(self.steps)
        while meter.left > _ROUND:
            with meter.at_most(meter.left, is_test=False), suppress(NoValue, RecursionError):
                search.states(self.reference, work, meter.abandoned)
            meter.spent_already(_ROUND)
        for situation in (each for each in situations if not each.tests):
            meter.limit = meter.spent + search.one_state
            with meter.at_most(meter.left), suppress(NoValue, RecursionError):
                if seed := self._seed(situation):
                    search.around(situation, seed, meter.spent + _PER_PATH)
        return Validation(
            states=self.states,
            steps=sum(each.tests for each in self.steps),
            paths=len(self.steps),
            untested=tuple(each.name for each in situations if not each.tests),
            goals=sum(len(p.clauses) for p in self.properties),
            refuted=len(self.refuted),
            abandoned=meter.abandoned,
        )

    def _seed(self, situation: Situation) -> Seed | None:
        u, way = self.unrolling, situation.transition
        wanted = u.formula(Statement(self.entering[-1], 0)) if way is None else u.leads(way, 1)
        model = self._model([self._literal(Says.RANGES, 0), u.literal(wanted)], values=True)
        if model is None:
            return None
        choices: Choices = ()
        if way is not None:
            decode = u.decoder(model).decode
            choices = tuple((b, decode(u.domains, b.type, way.inside.locals[b.uid])) for b in situation.binders)
        return Seed(self.reference.instance, (*u.run(model, 0)[0][:-1], 0), choices)

    # --- comparisons

    def enter(self, reference: Reference, state: State) -> None:
        self.reference, self.state = reference, state
        self.interpretation.load(reference, state)

    def instance(self) -> None:
        """Compare nothing: an instance has no axioms, since its constants have their values."""

    def initial(self) -> None:
        with suppress(EvaluationError):  # `Unrolling.initial` reports it
            self.state = self.reference.with_initial_values(self.state)
            if all(self.reference.value(formula, self.state) for formula in self.spec.initially):
                seen = {"an initial state": self._all([self._literal(says, 0) for says in self.entering])}
                self._require(seen | self._clauses(0, self.state), {0: self.state})
                self.start.tests += 1

    def any_state(self) -> None:
        with self.meter.at_most(4 * self.one_test):
            n = self.chance.randrange(self.last)
            seen = {"a state within the ranges": self._literal(Says.RANGES, n)}
            self._require(seen | self._clauses(n, self.state), {n: self.state})
            self.states += 1

    def step(self, step: EnabledStep) -> None:
        u, n, action = self.unrolling, self.chance.randint(1, self.last), self.spec.actions[step.action].qualified
        seen = {f"a step of `{action}`": self._all([self._literal(says, n) for says in self.entering])}
        seen |= self._clauses(n, step.state, self.state)
        ways = [pair for pair in zip(self.steps, self.ways[n - 1], strict=True) if pair[1].path.action == action]
        paths = {path: u.literal(u.leads(way, n)) for path, way in ways if len(path.binders) == len(step.choices)}
        states = {n - 1: self.state, n: step.state}
        given = self._all([*seen.values(), *self._values(states)])
        for path in sorted(paths, key=lambda path: path.tests):
            if self._model([given, paths[path]]):
                path.tests += 1
                return
        self._require(seen, states, step.choices)
        raise alarm(f"no path of `{action}` has a step", self.reference, self.state, step.choices)

    def failure(self, step: FailedStep) -> None:
        n, action = self.chance.randint(1, self.last), self.spec.actions[step.action].qualified
        seen = {f"an undefined step of `{action}` ({step.error.message})": -self._literal(Says.DEFINED, n)}
        self._require(seen, {n - 1: self.state}, step.choices)

    def _clauses(self, n: int, state: State, old: State | None = None) -> dict[str, int]:
        """The literals for the values that the interpreter gives the clauses. An undefined one does not hold."""
        found = {}
        for p in (p for p in self.properties if old is not None or p.kind != "step"):
            for i, clause in enumerate(p.clauses):
                with self.meter.at_most(self.one_test):
                    holds = bool(self.reference.truth(clause, state, old=old))
                    literal = self._literal(Says.CLAUSE, n, (p.name, i))
                    what = f"that `{clause_name(p, i)}` {'holds' if holds else 'fails'}"
                    found[what] = literal if holds else -literal
                    self.refuted |= set() if holds else {(p.name, i)}
        return found

    # --- the solver

    def _require(self, seen: Mapping[str, int], states: Mapping[int, State], choices: Choices = ()) -> None:
        """Check that the solver can assume all that the interpreter has seen in these states."""
        values = self._all([*self._values(states)])
        if not self._model([values, self._all([*seen.values()])]):
            what = next((what for what, x in seen.items() if not self._model([values, x])), " and ".join(seen))
            raise alarm(f"the solver excludes {what}", self.reference, self.state, choices)

    def _values(self, states: Mapping[int, State]) -> Iterator[int]:
        """The literals stating that the states with these numbers have these values, as far as they are grounded."""
        grounder, tables = self.unrolling.check.grounder, self.interpretation.tables
        for n, state in states.items():
            for v, value in zip(self.spec.variables, state, strict=False):
                self.interpretation.assign(Stored(v.name, n), v.type, value)

        def table(name: Name) -> Mapping[tuple[int, ...], int] | None:
            if isinstance(name, Uninterpreted) and isinstance(name.owner, Stored) and name.owner.moment in states:
                return tables[name]
            return None

        for (name, row), literal in grounder.truths.items():
            if (known := table(name)) is not None:
                yield literal if known.get(row) else -literal
        for (name, row, _), cases in grounder.scalars.items():
            if (known := table(name)) is not None and row in known:
                yield cases.get(known[row], NO)

    def _literal(self, says: Says, n: int, clause: ClauseKey = ("", 0)) -> int:
        return self.unrolling.literal(self.unrolling.formula(Statement(says, n, clause)))

    def _all(self, literals: Sequence[int]) -> int:
        return self.unrolling.check.grounder.circuit.all_of(literals)

    def _model(self, literals: Sequence[int], *, values: bool = False) -> FiniteModel | None:
        """A structure in which the literals are true, or None if there is none. Raises TooCostly."""
        self.meter.spent_already(_QUERY)
        answer = self.unrolling.check.solve(literals, model=values, work=_SECONDS)
        if answer["answer"] not in ("sat", "unsat"):
            raise TooCostly
        is_possible = answer["answer"] == "sat"
        return FiniteModel(self.unrolling.check.scope, frozenset(answer.get("model", ()))) if is_possible else None
