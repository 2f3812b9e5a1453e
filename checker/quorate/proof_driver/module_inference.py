"""`infer` for a module. If its algorithm of PlusCal differs from its translation, the lemmas must prove both."""

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace

from quorate.check.algorithms import decide_with_algorithm
from quorate.proof_driver.lemma_search import LemmaSearch
from quorate.proof_driver.module_lemmas import ModuleLemmaSearch
from quorate.proof_driver.prover import InferOptions, Observer
from quorate.proof_driver.scopes import infer_widest, prove_with_algorithm
from quorate.proof_driver.translation import ModuleTranslation, is_refuted
from quorate.prove.options import ProofOptions
from quorate.source import SpecError
from quorate.support.budget import Budget
from quorate.verdict import Assurance
from quorate.verdict.repair import ProofRepair
from quorate.verdict.translations import UNCHECKED_ALGORITHM


def infer_with_algorithm(
    translation: ModuleTranslation,
    options: ProofOptions,
    infer_options: InferOptions,
    observer: Observer,
    guesses: Sequence[str] = (),
) -> ProofRepair:
    """Return the assumptions and the lemmas that the module lacks. Raises SpecError and Stopped.

    `guesses` names definitions that the search may use as lemmas.
    """
    is_stale = bool(translation.module.stale_translations)
    # An early answer would be about only the algorithm, or only its translation.
    search = ModuleLemmaSearch(LemmaSearch(infer_options, observer), shows_checkpoints=not is_stale, guesses=guesses)

    def decide(subject: ModuleTranslation, total: Budget) -> ProofRepair:
        return infer_widest(subject, replace(options, total=total), search)

    repair = decide_with_algorithm(translation.module, translation, translation.for_request, decide, options.total)
    if repair.repaired is None or not is_stale:
        return repair
    with observer.stage("proving", options.total):
        return _confirm_with_algorithm(translation, repair, options, observer)


def _confirm_with_algorithm(
    translation: ModuleTranslation, repair: ProofRepair, options: ProofOptions, observer: Observer
) -> ProofRepair:
    """Return lemmas of an algorithm or of its stale translation if they prove both, and else only as candidates."""
    bodies = [lemma.text.partition("\n")[2] for lemma in repair.lemmas]
    verdict = replace(repair.verdict, reason="no repair proves both the algorithm and its translation")
    if repair.proved:
        with suppress(SpecError):
            with_lemmas = translation.with_formulas(assumptions=repair.assumptions, lemmas=bodies)
            if (both := prove_with_algorithm(with_lemmas, options, observer=observer)).assurance is Assurance.PROVED:
                return replace(repair, repaired=both)
            if is_refuted(both):
                verdict = both
            elif both.reason.startswith(UNCHECKED_ALGORITHM):
                verdict = replace(verdict, reason=f"{both.reason}, although the repair proves its translation")
    candidates = (*repair.candidates, *repair.assumptions, *(" ".join(body.split()) for body in bodies))
    return replace(repair, verdict=verdict, repaired=None, lemmas=(), assumptions=(), candidates=candidates)
