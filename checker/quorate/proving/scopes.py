"""Chooses what the proof of a module is about: every size, or else the sets that its configuration has.

A set of strings or numbers, such as `Node = {1, 2}`, is first made a sort, so that the *wide* proof covers any number
of nodes. If that fails, the *narrow* proof keeps the configured set. A narrow proof could hide a bug that needs a third
node, so `_refute_narrow_proof` hunts for such a run, whatever `Diagnosis` the caller has chosen.

A proof and a search for lemmas share that rule. They differ in their use of time, since a search takes minutes.

Both keep the other sets, the functions and the operators of the configuration. So `_try_free_constants` comes first,
with all values that the assumptions allow. Authors rarely write all assumptions, so only its success is a verdict.
"""

from contextlib import suppress
from dataclasses import replace
from typing import TYPE_CHECKING, NamedTuple

from quorate.check.algorithms import decide_with_algorithm
from quorate.prove.options import TRIAL, ProofOptions
from quorate.proving.prover import NO_DIAGNOSIS, NO_OBSERVER, Diagnosis, Observer
from quorate.proving.translation import ModuleTranslation, is_refuted, is_safety_proved
from quorate.source import SpecError
from quorate.support.budget import Budget, Stopped, Stopwatch, cause_of
from quorate.tla.errors import Difference
from quorate.tla.proofs.free_constants import describe_failed_attempt, find_freeable_values, propose_limits_of_sets
from quorate.verdict import Cut, Verdict
from quorate.verdict.check import UNSUPPORTED
from quorate.verdict.repair import ProofRepair

if TYPE_CHECKING:
    from quorate.proving.module_lemmas import ModuleLemmaSearch


def prove_with_algorithm(
    translation: ModuleTranslation,
    options: ProofOptions,
    diagnosis: Diagnosis = NO_DIAGNOSIS,
    observer: Observer = NO_OBSERVER,
) -> Verdict:
    """Prove the widest scope of a module. If its algorithm of PlusCal differs from it, the worse verdict counts."""

    def decide(subject: ModuleTranslation, total: Budget) -> Verdict:
        return _prove_widest(subject, replace(options, total=total), diagnosis, observer)

    return decide_with_algorithm(translation.module, translation, translation.for_algorithm, decide, options.total)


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
    """Return the verdict of the wide proof, or else of the narrow one if that proves more and hides no run.

    The wide proof gets half of the time. If it is stopped and the narrow one succeeds, the verdict has its cut, so that
    no cache keeps it.
    """
    if not translation.has_identifier_sorts:
        return translation.prove(options, diagnosis, observer, shows_failures=True)
    wide = None
    cut: Cut = ""
    try:
        wide = translation.prove(_with_half_the_time(options), replace(diagnosis, hunt=True), observer)
        cut = wide.cut
    except Stopped as stop:
        cut = cause_of(stop)
    except SpecError:
        pass
    if wide is not None and (cut == "interrupted" or is_refuted(wide) or is_safety_proved(wide)):
        return wide
    if wide is None or cut:
        narrow = translation.with_configured_sets().prove(options, diagnosis, observer)
        if cut and is_safety_proved(narrow):
            refuted = _refute_narrow_proof(translation, options)
            return replace(narrow, cut=cut) if refuted is None else refuted
        return narrow
    with suppress(SpecError, Stopped):
        narrow = translation.with_configured_sets().prove(replace(options, explore=0.0), diagnosis, observer)
        if narrow.cut == "interrupted":
            return narrow
        if is_safety_proved(narrow):
            refuted = _refute_narrow_proof(translation, options)
            return narrow if refuted is None else refuted
    return wide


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
    if not translation.has_identifier_sorts:
        return search.run(translation, options)
    observer, text = search.observer, translation.sources[0].text
    clock = Stopwatch()
    with observer.stage("checking", options.total), suppress(SpecError):
        if translation.with_configured_sets().is_evidently_inductive(options, observer):
            return ProofRepair(_prove_sizes(translation, options, NO_DIAGNOSIS, observer), text, seconds=clock.seconds)
    try:
        wide = search.run(translation, options)
    except SpecError:
        return search.run(translation.with_configured_sets(), options)
    is_enough = is_safety_proved(wide.final_verdict) and not wide.false_lemmas
    if is_refuted(wide.verdict) or wide.verdict.cut or is_enough:
        return wide
    is_refused = any(result.code == UNSUPPORTED and result.kind != "liveness" for result in wide.verdict.properties)
    with suppress(SpecError, Stopped):
        if wide.verdict.violations or is_refused or translation.runs.translation.abstracted:
            narrow = search.run(translation.with_configured_sets(), options)
        else:
            with observer.stage("proving", options.total):
                trial = replace(options, explore=0.0, effort=TRIAL)
                narrow = ProofRepair(translation.with_configured_sets().prove(trial, observer=observer), text)
        if narrow.false_lemmas and wide.proved:
            return wide
        is_proved = is_safety_proved(narrow.final_verdict)
        if is_proved and (refuted := _refute_narrow_proof(translation, options)) is not None:
            return ProofRepair(refuted, text, seconds=clock.seconds)
        if is_proved or (narrow.verdict.cut and wide.repaired is None):
            return replace(narrow, seconds=clock.seconds)
    return wide


def _refute_narrow_proof(wide: ModuleTranslation, options: ProofOptions) -> Verdict | None:
    """Hunt for a run with other sets that violates safety or is undefined. Return it if the module confirms it."""
    from quorate.failed_proofs.growing import ShortSearches
    from quorate.failed_proofs.suspects import MAX_HUNT_SECONDS, find_refutation

    names = [claim.name for claim in wide.spec.properties if claim.kind in ("invariant", "step")]
    with suppress(SpecError, Stopped), wide.errors_in_module():
        searches = ShortSearches(wide.spec, options.seed, options.jobs, None)
        if (
            found := find_refutation(searches, names, options.total.sub_budget(MAX_HUNT_SECONDS), or_undefined=True)
        ) is not None:
            verdict = wide.convert_refutation(found, options)
            return verdict if is_refuted(verdict) else None
    return None
