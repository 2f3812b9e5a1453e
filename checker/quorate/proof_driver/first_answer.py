"""The answer that a proof of a module gets before its translation, if the search near reachable states refutes it."""

from dataclasses import replace
from typing import TYPE_CHECKING

from quorate.check.algorithms import decide_with_algorithm
from quorate.interpret.spans import span_place
from quorate.proof_driver.prover import Observer
from quorate.support.budget import Budget, Stopwatch
from quorate.support.plurals import count
from quorate.tla.direct.near.answers import Counterexamples, find_counterexamples, load_for_search
from quorate.tla.direct.near.confirming import describe_sizes
from quorate.tla.direct.near.model import find_liveness_properties
from quorate.tla.loading import LoadedModule
from quorate.tla.reporting.watching import ModuleWatcher
from quorate.verdict import Assurance, ObligationResult, ProofGraph, PropertyResult, Status, Verdict
from quorate.verdict.agenda import WHOLE_PROOF, Item, Topic
from quorate.verdict.check import ERROR_NAMES, FAILED_ASSERTION

if TYPE_CHECKING:
    from collections.abc import Sequence

    from quorate.prove.options import ProofOptions

_NOT_ASKED = "the solver was not asked"
_NOTE = f"{_NOT_ASKED}, so there may be more failures; `--full` asks it, and shows what is proved so far"


class _NoCounterexample(Exception):
    pass


def find_first_answer(
    module: LoadedModule, watches: Sequence[str], options: ProofOptions, observer: Observer
) -> Verdict | None:
    """Return the verdict about a module from `load_for_search`, or None if only the solver can answer.

    If its algorithm of PlusCal differs from its translation, both must fail. Raises Stopped.
    """

    def decide(subject: LoadedModule, budget: Budget) -> Verdict:
        clock = Stopwatch()
        with observer.stage("testing", budget):
            found = find_counterexamples(subject, options.seed, budget, observer.tick)
        if not (found.false or found.open):
            raise _NoCounterexample
        verdict = replace(_build_verdict(subject, found), seconds=clock.seconds, seed=options.seed)
        return _add_watched_values(verdict, ModuleWatcher(subject, watches))

    try:
        return decide_with_algorithm(module, module, load_for_search, decide, options.total)
    except _NoCounterexample:
        return None


def _build_verdict(module: LoadedModule, found: Counterexamples) -> Verdict:
    model, results = module.model, found.properties
    for o in (o for o in found.false if o.kind == "defined" and o.failure):
        assert o.failure is not None and o.failure.clause is not None
        error = PropertyResult(ERROR_NAMES["undefined"], "undefined", Status.VIOLATED, o.place, o.failure.run)
        results += (replace(error, message=o.failure.clause.text, code=FAILED_ASSERTION),)
    has, open_ = "has" if len(found.open) == 1 else "have", count(len(found.open), "obligation")
    liveness = find_liveness_properties(model, module.request.without).items()
    return Verdict(
        model.modules.root.name,
        "every size",
        "prover",
        Assurance.VIOLATED if found.false else Assurance.INCONCLUSIVE,
        results,
        describe_sizes(model) if found.false else (),
        reason=f"{open_} {has} a counterexample to induction; {_NOT_ASKED}" if found.open else _NOT_ASKED,
        obligations=(*found.false, *found.open),
        graph=ProofGraph(),
        notes=(*module.describe_copies(), _NOTE),
        agenda=(*(Item(Topic.PROPERTY, each.name, each.place) for each in found.properties), WHOLE_PROOF),
        left_out=tuple(Item(Topic.PROPERTY, name, span_place(span) if span else None) for name, span in liveness),
        stale_translations=module.stale_translations,
    )


def _add_watched_values(verdict: Verdict, watcher: ModuleWatcher) -> Verdict:
    def add_values(o: ObligationResult) -> ObligationResult:
        assert o.failure is not None
        trace, run = watcher.add_to_trace(o.failure.trace), o.failure.run and watcher.add_to_trace(o.failure.run)
        return replace(o, failure=replace(o.failure, trace=trace, run=run))

    return replace(watcher.add_to_verdict(verdict), obligations=tuple(map(add_values, verdict.obligations)))


def may_hide_proof(first: Verdict, module: LoadedModule, options: ProofOptions, observer: Observer) -> bool:
    """Whether a first answer has a false lemma, and the proof may succeed without the lemmas that fail."""
    failed = {o.property for o in first.obligations}
    if not (first.violations and failed <= module.lemmas):
        return False
    if all(o.failure and o.failure.run and o.name.split()[0] == o.property for o in first.obligations):
        return True  # the search has assumed no part of these lemmas
    rest = find_first_answer(load_for_search(module.request_without_lemmas(failed)), (), options, observer)
    return rest is None or {o.property for o in rest.obligations} <= module.lemmas


def add_first_answer(solved: Verdict, first: Verdict) -> Verdict:
    """Return the solver's verdict with the counterexamples of a first answer that it has missed.

    A run is missed if its property is not violated, and any other if its property and action have no counterexample.
    """
    if solved.stale_translations or not solved.obligations:  # it can be about the algorithm, or have only runs
        return solved
    open_ = {result.name for result in solved.properties if result.status is Status.UNKNOWN}
    runs = {result.name: result for result in first.violations if result.name in open_}
    answered = {(o.property, o.action) for o in solved.obligations if o.failure}
    missed = [
        o
        for o in first.obligations
        if o.failure and o.property in open_ and (o.failure.run or (o.property, o.action) not in answered)
    ]
    replaced = {*map(_identify, missed)}
    kept = (o for o in solved.obligations if o.status is not Status.UNKNOWN or _identify(o) not in replaced)
    return replace(
        solved,
        assurance=Assurance.VIOLATED if runs else solved.assurance,
        properties=tuple(runs.get(result.name, result) for result in solved.properties),
        obligations=(*kept, *missed),
    )


def _identify(o: ObligationResult) -> object:
    """Return a key for an obligation that does not depend on how the conjuncts are numbered."""
    return o.property, o.action, o.place and o.place.location
