"""Chooses what the proof of a module is about: every size, or else the sets that its configuration has.

A set of strings or numbers, such as `Node = {1, 2}`, is first made a sort, so that the *wide* proof covers any number
of nodes. If that fails, the *narrow* proof keeps the configured set. A narrow proof could hide a bug that needs a third
node, so `_refute_narrow_proof` hunts for such a run, whatever `Diagnosis` the caller has chosen.
`try_scopes` has that rule for proofs, and for the searches for lemmas and rankings.

Both proofs keep the other sets, the functions and the operators of the configuration. So `_try_free_constants` comes
first, with all values that the assumptions allow. Authors rarely write all of these, so only its success is a verdict.
"""

from collections.abc import Callable
from contextlib import nullcontext, suppress
from dataclasses import replace
from typing import TYPE_CHECKING, NamedTuple

from quorate.check.algorithms import decide_with_algorithm
from quorate.proof_driver.prover import NO_DIAGNOSIS, NO_OBSERVER, Diagnosis, Observer
from quorate.proof_driver.translation import ModuleTranslation, is_refuted, is_safety_proved
from quorate.prove.options import TRIAL, ProofOptions
from quorate.source import SpecError
from quorate.support.budget import Budget, Stopped, Stopwatch, cause_of
from quorate.tla.errors import Difference
from quorate.tla.proof_mapping.free_constants import (
    describe_failed_attempt,
    find_freeable_values,
    propose_limits_of_sets,
)
from quorate.verdict import Assurance, Cut, Verdict
from quorate.verdict.check import UNSUPPORTED
from quorate.verdict.repair import ProofRepair

if TYPE_CHECKING:
    from quorate.proof_driver.module_lemmas import ModuleLemmaSearch


class Scope(NamedTuple):
    """The translation for one attempt, whether a weaker one can follow, and the open result of a wider one."""

    translation: ModuleTranslation
    has_weaker: bool
    wider: ProofRepair | None


def try_scopes(
    widest: ModuleTranslation, attempt: Callable[[Scope], tuple[ProofRepair, bool]], *, hunt: ProofOptions | None
) -> ProofRepair:
    """Return the first result that `attempt` calls final, or else the widest one that was not cut short.

    A narrow proof gets the cut of the wide one, so that no cache keeps it. `hunt` has the options for refuting it.
    """
    wider: ProofRepair | None = None
    cut: Cut = ""
    for keeps_sets in (False, True):
        has_weaker = widest.has_identifier_sorts and not keeps_sets
        is_only_chance = wider is None and not has_weaker
        with nullcontext() if is_only_chance else suppress(SpecError):
            result, is_final = attempt(
                Scope(widest.with_configured_sets() if keeps_sets else widest, has_weaker, wider)
            )
            if is_final or is_only_chance:
                break
            if has_weaker and not (cut := result.verdict.cut):
                wider = result
    else:
        assert wider is not None
        return wider
    if hunt is None or (wider is None and not cut) or not is_safety_proved(result.final_verdict):
        return result
    if (refuted := _refute_narrow_proof(widest, hunt)) is not None:
        return ProofRepair(refuted, result.text)
    return replace(result, verdict=replace(result.verdict, cut=cut)) if cut else result


def prove_with_algorithm(
    translation: ModuleTranslation,
    options: ProofOptions,
    diagnosis: Diagnosis = NO_DIAGNOSIS,
    observer: Observer = NO_OBSERVER,
) -> Verdict:
    """Prove the widest scope of a module. If its algorithm of PlusCal differs from it, the worse verdict counts."""

    def decide(subject: ModuleTranslation, total: Budget) -> Verdict:
        return _prove_widest(subject, replace(options, total=total), diagnosis, observer)

    return decide_with_algorithm(translation.module, translation, translation.for_request, decide, options.total)


def _prove_widest(
    translation: ModuleTranslation, options: ProofOptions, diagnosis: Diagnosis, observer: Observer
) -> Verdict:
    """Return the proof with free constants if it succeeds, and else the verdict for the configured ones."""
    attempt = _try_free_constants(translation, options, observer)
    if attempt.final is not None:
        return attempt.final
    return attempt.explain(_prove_sizes(translation, options, diagnosis, observer))


class _FreeAttempt(NamedTuple):
    """The proof with free constants: its verdict if no other proof should follow, or else why it has failed."""

    final: Verdict | None = None
    notes: tuple[str, ...] = ()
    cut: Cut = ""

    def explain(self, configured: Verdict) -> Verdict:
        """Return a proof for the configured constants with the notes, and with the cut, so that no cache keeps it."""
        if not is_safety_proved(configured):
            return configured
        return replace(configured, notes=(*configured.notes, *self.notes), cut=configured.cut or self.cut)


def _try_free_constants(translation: ModuleTranslation, options: ProofOptions, observer: Observer) -> _FreeAttempt:
    """Try the proof with free sets, functions and operators, in half of the time.

    If a counterexample has an empty set or a number of another sign than the configured ones, it is tried again with
    an assumption against that. The verdict states each such assumption as a limit.
    """
    trial = replace(_with_half_the_time(options), explore=0.0, effort=TRIAL).without_explanations()
    try:
        if (wider := translation.with_free_constants()) is None:
            return _FreeAttempt()
        verdict, limits = wider.prove(trial, observer=observer), list[str]()
        while more := [x for x in propose_limits_of_sets(verdict, wider.runs.translation) if x not in limits]:
            limits += more
            if verdict.cut or (narrower := translation.with_free_constants(limits)) is None:
                break
            verdict = narrower.prove(trial, observer=observer)
    except Stopped as stop:
        return _FreeAttempt(cut=cause_of(stop))
    except SpecError, Difference:  # an operator can be called outside of the set that its assumption has
        return _FreeAttempt()
    if is_safety_proved(verdict):
        return _FreeAttempt(verdict)
    if verdict.cut == "interrupted":
        raise KeyboardInterrupt  # its failures are not verdicts about the module
    return _FreeAttempt(None, tuple(describe_failed_attempt(verdict, wider.runs.translation)), verdict.cut)


def _with_half_the_time(options: ProofOptions) -> ProofOptions:
    seconds = options.total.seconds_left
    return replace(options, total=Budget(seconds and seconds / 2, options.total.memory))


def _prove_sizes(
    translation: ModuleTranslation, options: ProofOptions, diagnosis: Diagnosis, observer: Observer
) -> Verdict:
    """Return the verdict of the wide proof, which gets half of the time, or of the narrow one if that proves more."""

    def attempt(scope: Scope) -> tuple[ProofRepair, bool]:
        limits = options if scope.wider is None else replace(options, explore=0.0)
        try:
            if scope.has_weaker:
                verdict = translation.prove(_with_half_the_time(options), replace(diagnosis, hunt=True), observer)
            else:
                verdict = scope.translation.prove(
                    limits, diagnosis, observer, shows_failures=scope.translation is translation
                )
        except Stopped as stop:
            if scope.wider is None and not scope.has_weaker:
                raise
            verdict = Verdict("", "", "prover", Assurance.INCONCLUSIVE, (), cut=cause_of(stop))
        is_decided = is_safety_proved(verdict) or (scope.has_weaker and is_refuted(verdict))
        return ProofRepair(verdict, ""), is_decided or verdict.cut == "interrupted"

    return try_scopes(translation, attempt, hunt=options).verdict


def infer_widest(translation: ModuleTranslation, options: ProofOptions, search: ModuleLemmaSearch) -> ProofRepair:
    """Try the proof with free constants. Otherwise search for lemmas with the configured ones, and try it again."""
    with search.observer.stage("checking", options.total):
        attempt = _try_free_constants(translation, options, search.observer)
    if attempt.final is not None:
        return ProofRepair(attempt.final, translation.sources[0].text, seconds=attempt.final.seconds)
    repair = _infer_for_sizes(translation, options, search)
    if repair.repaired is None:
        return replace(repair, verdict=attempt.explain(repair.verdict))
    if not (repair.proved and find_freeable_values(translation.runs.translation)) or repair.false_lemmas:
        return repair
    with suppress(SpecError), search.observer.stage("proving", options.total):
        bodies = [lemma.text.partition("\n")[2] for lemma in repair.lemmas]
        repaired = translation.with_formulas(assumptions=repair.assumptions, lemmas=bodies)
        attempt = _try_free_constants(repaired, options, search.observer)
        return replace(repair, repaired=attempt.explain(repair.repaired) if attempt.final is None else attempt.final)
    return repair


def _infer_for_sizes(translation: ModuleTranslation, options: ProofOptions, search: ModuleLemmaSearch) -> ProofRepair:
    """Search for the lemmas of the wide proof, or else try the narrow one.

    The narrow proof gets a search of its own only if the wide one has a false lemma, is refused, or is abstracted.
    """
    observer, text = search.observer, translation.sources[0].text
    clock = Stopwatch()
    if translation.has_identifier_sorts:
        with observer.stage("checking", options.total), suppress(SpecError):
            if translation.with_configured_sets().is_evidently_inductive(options, observer):
                verdict = _prove_sizes(translation, options, NO_DIAGNOSIS, observer)
                return ProofRepair(verdict, text, seconds=clock.seconds)

    def attempt(scope: Scope) -> tuple[ProofRepair, bool]:
        if (wide := scope.wider) is None:
            repair = search.run(scope.translation, options)
            is_enough = is_safety_proved(repair.final_verdict) and not repair.false_lemmas
            return repair, is_enough or is_refuted(repair.verdict) or bool(repair.verdict.cut)
        is_refused = any(row.code == UNSUPPORTED and row.kind != "liveness" for row in wide.verdict.properties)
        with suppress(Stopped):
            if wide.verdict.violations or is_refused or translation.runs.translation.abstracted:
                repair = search.run(scope.translation, options)
            else:
                with observer.stage("proving", options.total):
                    trial = replace(options, explore=0.0, effort=TRIAL)
                    repair = ProofRepair(scope.translation.prove(trial, observer=observer), text)
            is_better = is_safety_proved(repair.final_verdict) or bool(repair.verdict.cut and wide.repaired is None)
            return repair, is_better and not (repair.false_lemmas and wide.proved)
        return wide, False

    return replace(try_scopes(translation, attempt, hunt=options), seconds=clock.seconds)


def _refute_narrow_proof(wide: ModuleTranslation, options: ProofOptions) -> Verdict | None:
    """Hunt for a run with other sets that violates safety or is undefined. Return it if the module confirms it."""
    from quorate.refute.growing import ShortSearches
    from quorate.refute.suspects import MAX_HUNT_SECONDS, find_refutation

    names = [claim.name for claim in wide.spec.properties if claim.kind in ("invariant", "step")]
    with suppress(SpecError, Stopped), wide.errors_in_module():
        searches = ShortSearches(wide.spec, options.seed, options.jobs, None)
        found = find_refutation(searches, names, options.total.sub_budget(MAX_HUNT_SECONDS), or_undefined=True)
        if found is not None:
            verdict = wide.convert_refutation(found, options)
            return verdict if is_refuted(verdict) else None
    return None
