"""The counterexamples that the search near reachable states finds in a module."""

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace
from itertools import islice
from random import Random
from typing import NamedTuple

from quorate.interpret.spans import span_place
from quorate.search.capabilities import Unavailable
from quorate.support.budget import UNLIMITED, Budget
from quorate.tla.direct.assumptions import check_long_assumptions
from quorate.tla.direct.evaluator.interface import FlaggedPlaces, Kernel, NoValue, Row, Runtime, Successor, open_runtime
from quorate.tla.direct.model.system import Claim
from quorate.tla.direct.near.confirming import Confirmer, Finding
from quorate.tla.direct.near.edits import Editor
from quorate.tla.direct.near.model import SearchedModel
from quorate.tla.direct.near.search import ERROR, Failure, NearSearch
from quorate.tla.direct.near.stepper import CountingStepper
from quorate.tla.direct.results.traces import TraceBuilder
from quorate.tla.effects.printing import on_print
from quorate.tla.errors import PerhapsUndefined, Refusal, Undefined
from quorate.tla.loading import LoadedModule, allow_deep_calls
from quorate.tla.request import ForProof, Request
from quorate.tla.values.forms import State
from quorate.verdict import ObligationResult, PropertyResult, Status

_LAST_NUMBER = 6  # of `Nat` in a replay: more than most configurations have
_MAX_STARTS, _MAX_WORK_FOR_STARTS = 32, 100_000
_MIN_MICROSECONDS, _MAX_MICROSECONDS = 30_000, 2_200_000
_MAX_EDITED = 6  # counterexamples that are confirmed
_MAX_REJECTED = 6


class Counterexamples(NamedTuple):
    """The failed obligations: those of `false` conjuncts have runs, and the smallest `open` ones come first.

    The states of the open ones satisfy all conjuncts but the false ones. `properties` has a result for each claim of
    safety, which is violated or unknown. `undefined` has lemmas with their error in a state that seems reachable.
    """

    false: tuple[ObligationResult, ...] = ()
    open: tuple[ObligationResult, ...] = ()
    properties: tuple[PropertyResult, ...] = ()
    undefined: tuple[tuple[str, Undefined], ...] = ()


def load_for_search(request: Request) -> LoadedModule:
    """Return a module as its proof reads it, with its lemmas and without limits. Raises a Refusal."""
    with allow_deep_calls(request.path):
        return LoadedModule(replace(request, purpose=ForProof()), is_exact=True, last_number=_LAST_NUMBER)


def find_counterexamples(
    module: LoadedModule, seed: int = 0, budget: Budget = UNLIMITED, tick: Callable[[], None] = lambda: None
) -> Counterexamples:
    """Search a module from `load_for_search`. Its size bounds the work, and the same `seed` gives the same result.

    It finds nothing in a module that the evaluator cannot search. It calls `tick` several times a second, and raises
    Stopped.
    """
    with suppress(Refusal, Unavailable, NoValue), _suppress_printing(), allow_deep_calls(module.request.path):
        if module.unchecked:
            check_long_assumptions(module, FlaggedPlaces(), budget)
        model = SearchedModel(module)
        if model.conjuncts and (starts := _draw_starts(model, Random(seed))):
            lowering, order = model.system.lowering, model.system.model.order
            with open_runtime(Kernel.PLAIN, lowering, order, budget, FlaggedPlaces()) as runtime:
                return _Search(module, model, runtime, starts).run(Random(seed), budget, tick)
    return Counterexamples()


@contextmanager
def _suppress_printing() -> Iterator[None]:
    printer = on_print.set(None)
    try:
        yield
    finally:
        on_print.reset(printer)


def _draw_starts(model: SearchedModel, rng: Random) -> list[Row]:
    """Return all initial states if they are few, and otherwise random ones."""
    reference, states = model.reference, list[State]()
    with suppress(Refusal), reference.work_limit(_MAX_WORK_FOR_STARTS // 4):
        states += islice(reference.initial_states(), _MAX_STARTS + 1)
    if not 0 < len(states) <= _MAX_STARTS:
        states = [*states[:1], *reference.random_initial_states(_MAX_STARTS, _MAX_WORK_FOR_STARTS, rng)]
    return [*dict.fromkeys((*state.values(), *[1] * model.system.has_level) for state in states)]


class _Search:
    def __init__(self, module: LoadedModule, model: SearchedModel, runtime: Runtime, starts: Sequence[Row]) -> None:
        self._module, self._model, self._runtime, self._starts = module, model, runtime, starts
        self._stepper = CountingStepper(model, runtime)
        self._undefined: dict[str, Row] = {}
        self._effort = min(_MAX_MICROSECONDS, _MIN_MICROSECONDS + len(runtime.nodes) ** 3 // 60)  # as for the solver
        self._confirmer = Confirmer(module, model.conjuncts, TraceBuilder(model.system, runtime))

    def run(self, rng: Random, budget: Budget, tick: Callable[[], None]) -> Counterexamples:
        runs, near, states = self._runtime.run_queries(lambda: self._explore(rng), tick)
        undefined = (*self._confirm_undefined(),)
        if not (runs or near):
            return Counterexamples(undefined=undefined)
        shortest = self._stepper.find_shortest_runs(self._starts, states, budget, lambda _: tick())
        for number, rows in shortest.items():
            if number not in runs or len(rows) <= len(runs[number].steps):
                runs[number] = Finding(self._model.conjuncts[number], rows[0], self._runtime.steps_along(rows))
        false = [*self._confirm_each(sorted(runs.values(), key=lambda run: len(run.steps)), tick, len(runs))]
        unrefuted = [finding for finding in near if not self._confirmer.is_refuted(finding.conjunct)]
        open_ = [*islice(self._confirm_each(_with_variety(unrefuted), tick, _MAX_REJECTED), _MAX_EDITED)]
        results = (self._result_of(claim, false, open_) for claim in self._model.system.safety_claims)
        return Counterexamples((*false,), (*open_,), (*results,), undefined)

    def _confirm_undefined(self) -> Iterator[tuple[str, Undefined]]:
        reference = self._module.reference
        for name, row in self._undefined.items():
            try:
                with reference.work_limit(_MAX_WORK_FOR_STARTS):
                    reference.value(name, dict(zip(self._module.model.variables, row, strict=False)))
            except Refusal as error:
                if isinstance(error, Undefined) and not isinstance(error, PerhapsUndefined):
                    yield name, error

    def _explore(self, rng: Random) -> tuple[dict[int, Finding], list[Finding], int]:
        """Return the runs, the other failures by their size, and the number of states for a hunt."""
        model, runtime = self._module.model, self._runtime
        search = NearSearch(self._stepper, self._effort, rng, has_assertions=model.behaviour().next.asserts)
        reachable = search.walk_from([*map(runtime.words_of, self._starts)])
        for number, state in search.undefined.items():
            if (name := self._model.conjuncts[number].claim.name) in self._module.lemmas:
                self._undefined[name] = (*map(runtime.value_of, state),)
        if not self._model.has_other_premises:
            sets = (each.value for each in model.config.settings if isinstance(each.value, frozenset))
            search.try_edits(Editor(runtime.codec, reachable, len(model.variables), frozenset().union(*sets), rng))
        runs = {
            number: self._read(search, failure) for number, failure in search.runs.items() if search.is_clear(failure)
        }
        near = [
            self._read(search, failure)
            for failure in sorted(filter(search.is_clear, search.near.values()), key=search.size)
        ]
        return runs, near, self._stepper.affordable_states(self._effort // 8)

    def _read(self, search: NearSearch, failure: Failure) -> Finding:
        """Return a failure with values in place of words."""
        runtime, first = self._runtime, search.first_state(failure)
        assert first is not None
        steps = [
            Successor(label, runtime.items_of(arguments) if arguments else (), (*map(runtime.value_of, after),))
            for label, arguments, after in failure.steps
        ]
        conjunct = None if failure.conjunct == ERROR else self._model.conjuncts[failure.conjunct]
        reachable = (*map(runtime.value_of, failure.base),) if failure.edits else None
        return Finding(conjunct, (*map(runtime.value_of, first),), steps, reachable)

    def _confirm_each(
        self, findings: Sequence[Finding], tick: Callable[[], None], max_rejected: int
    ) -> Iterator[ObligationResult]:
        for finding in findings:
            tick()
            if confirmed := self._confirmer.confirm(finding):
                yield confirmed
            elif not (max_rejected := max_rejected - 1):
                return

    def _result_of(
        self, claim: Claim, false: Sequence[ObligationResult], open_: Sequence[ObligationResult]
    ) -> PropertyResult:
        kind = "lemma" if claim.name in self._module.lemmas else claim.level.kind
        result = PropertyResult(claim.name, kind, Status.UNKNOWN, span_place(claim.span) if claim.span else None)
        for o in (o for o in (*false, *open_) if o.property == claim.name):
            if o.failure and o.failure.run:
                return replace(result, status=Status.VIOLATED, trace=o.failure.run, clauses=o.failure.run_clauses)
            denial = "does not follow for" if o.kind == "step" else "is not preserved by"
            return replace(result, message=f"it {denial} {o.action}")
        return replace(result, message="no proof was attempted")


def _with_variety(findings: Sequence[Finding]) -> list[Finding]:
    """Return the findings in their order, except that the first one of each conjunct comes before all others."""
    firsts = {finding.conjunct: finding for finding in reversed(findings)}
    return sorted(findings, key=lambda finding: firsts[finding.conjunct] is not finding)
