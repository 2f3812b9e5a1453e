"""The result of a module whose algorithm of PlusCal differs from its translation. It passes only if both do.

The searches and proofs of modules all go through `decide_with_algorithm`, so each caller gets one result about both.
"""

from collections.abc import Callable, Collection
from dataclasses import replace

from quorate.source import SpecError
from quorate.support.budget import Budget
from quorate.tla.errors import Refusal
from quorate.tla.loading import LoadedModule
from quorate.tla.request import Request
from quorate.verdict import Assurance, Outcome, Status, Verdict
from quorate.verdict.check import outcome, unchecked
from quorate.verdict.repair import ProofRepair
from quorate.verdict.translations import UNCHECKED_ALGORITHM, StaleTranslation

_SUCCESSES = Outcome.PASSED, Outcome.KNOWN
_SEVERITY = {Outcome.PASSED: 0, Outcome.KNOWN: 1, Outcome.INTERRUPTED: 3, Outcome.VIOLATED: 4}
_OTHER_SEVERITY = 2


def decide_with_algorithm[Subject, Result: (Verdict, ProofRepair)](
    module: LoadedModule,
    translation: Subject,
    load: Callable[[Request], Subject],
    decide: Callable[[Subject, Budget], Result],
    budget: Budget,
    known: Collection[str] = (),
) -> Result:
    """Return what `decide` gives for the `translation` of a module, or for its algorithm if that result is worse.

    If the two differ, `load` gets the request for the algorithm, which has the first half of the time. If the algorithm
    cannot be loaded, the result of the translation does not pass. `known` names the results that a baseline excuses.
    """
    if not module.stale_translations or module.request.replaces_tlc:
        return decide(translation, budget)
    if (request := module.algorithm_request) is None:
        return _withhold_success(decide(translation, budget), UNCHECKED_ALGORITHM, known)
    try:
        algorithm = load(request)
    except Refusal as error:
        place = f" at {error.span.place}" if error.span else ""
        reason = f"{UNCHECKED_ALGORITHM}, because{place} {error.message}"
        return _withhold_success(decide(translation, budget), reason, known)
    seconds = budget.seconds_left
    try:
        of_algorithm = decide(algorithm, budget if seconds is None else budget.sub_budget(seconds / 2))
    except SpecError as error:
        raise SpecError([replace(x, message=f"in the algorithm, {x.message}") for x in error.diagnostics]) from None
    if _verdict_of(of_algorithm).cut == "interrupted":
        return _name_subject(of_algorithm, module, is_algorithm=True, other=Outcome.INTERRUPTED)
    if _verdict_of(of_algorithm).stale_translations:
        of_algorithm = _withhold_success(of_algorithm, UNCHECKED_ALGORITHM, known)
    of_translation = decide(translation, budget)
    is_algorithm = _severity(of_algorithm, known) > _severity(of_translation, known)
    worse, other = (of_algorithm, of_translation) if is_algorithm else (of_translation, of_algorithm)
    return _name_subject(worse, module, is_algorithm=is_algorithm, other=outcome(_verdict_of(other), known))


def _severity(result: Verdict | ProofRepair, known: Collection[str]) -> tuple[int, ...]:
    """Return a key by which a result is greater if it fails, or else if it claims less."""
    verdict = _verdict_of(result)
    lacks_repair = isinstance(result, ProofRepair) and not result.proved
    limits = len(unchecked(verdict, known)), len(verdict.qualified), len(verdict.open_runs), len(verdict.size_limit)
    return _SEVERITY.get(outcome(verdict, known), _OTHER_SEVERITY), lacks_repair, *limits


def _name_subject[Result: (Verdict, ProofRepair)](
    result: Result, module: LoadedModule, *, is_algorithm: bool, other: Outcome
) -> Result:
    """Return the result with the one of the two that it is about, and with the outcome of the other."""
    verdict = _verdict_of(result)
    stale: list[StaleTranslation] = [
        replace(each, is_algorithm_shown=is_algorithm, other=other) for each in module.stale_translations
    ]
    stale += verdict.stale_translations if is_algorithm else ()
    return _with_verdict(result, replace(verdict, stale_translations=tuple(stale)))


def _withhold_success[Result: (Verdict, ProofRepair)](result: Result, reason: str, known: Collection[str]) -> Result:
    """Return an undecided result in place of one that passes."""
    if outcome(verdict := _verdict_of(result), known) not in _SUCCESSES:
        return result
    properties = tuple(
        replace(each, status=Status.UNKNOWN, message=UNCHECKED_ALGORITHM) if each.status is Status.HOLDS else each
        for each in verdict.properties
    )
    undecided = replace(verdict, assurance=Assurance.INCONCLUSIVE, reason=reason, properties=properties, scope=None)
    return _with_verdict(result, replace(undecided, error_free=None))


def _verdict_of(result: Verdict | ProofRepair) -> Verdict:
    return result.verdict if isinstance(result, ProofRepair) else result


def _with_verdict[Result: (Verdict, ProofRepair)](result: Result, verdict: Verdict) -> Result:
    if isinstance(result, Verdict):
        return verdict  # type: ignore[return-value]
    return replace(result, verdict=verdict)
