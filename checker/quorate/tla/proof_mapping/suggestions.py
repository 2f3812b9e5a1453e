"""Suggested lemmas are true in samples with small numbers. A brief check of the configuration often reaches further."""

from dataclasses import replace

from quorate.search.capabilities import Unavailable
from quorate.search.options import Options
from quorate.source import SpecError
from quorate.tla.direct.check import DirectCheck
from quorate.tla.request import ForCheck, Request
from quorate.verdict import ObligationResult, Verdict
from quorate.verdict.proof import UNPROVED_SUGGESTIONS

_MAX_STATES = 20_000


def drop_false_suggestions(verdict: Verdict, request: Request) -> Verdict:
    """Return the verdict without the suggestions that the module cannot read, or that its configuration violates."""

    def screen(o: ObligationResult) -> ObligationResult:
        if not (o.failure and o.failure.suggestions):
            return o
        unrefuted = tuple(lemma for lemma in o.failure.suggestions if not _is_refuted(lemma, request))
        return replace(o, failure=replace(o.failure, suggestions=unrefuted))

    verdict = replace(verdict, obligations=tuple(map(screen, verdict.obligations)))
    if any(o.failure and o.failure.suggestions for o in verdict.obligations):
        return verdict
    return replace(verdict, notes=tuple(note for note in verdict.notes if note != UNPROVED_SUGGESTIONS))


def _is_refuted(formula: str, request: Request) -> bool:
    """Whether the module cannot read a formula, or a brief check of the configuration violates it."""
    try:
        check = DirectCheck(replace(request, purpose=ForCheck(), invariants=[formula], deadlock=False))
        verdict = check.check(Options(states=_MAX_STATES, threads=1, stop_at_first=False), liveness=False)
    except Unavailable:
        return False
    except SpecError as error:
        return any(diagnostic.span and diagnostic.span.source.name == "--invariant" for diagnostic in error.diagnostics)
    name = check.module.model.config.invariants[-1].text
    return any(violation.name == name for violation in verdict.violations)
