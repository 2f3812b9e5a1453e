"""Makes the results of a module unknown if they may be unsound, and no further search can settle that.

Examples are a `CHOOSE` whose value in TLC is not known, and an `ASSUME` that cannot be evaluated.
"""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from quorate.search.reporting.view_claims import without_claims
from quorate.source import Diagnostic
from quorate.tla.effects.operators import Effect
from quorate.tla.loading import CompatibilityWarning
from quorate.tla.resolve.termination import UNCHECKED_TERMINATION
from quorate.verdict import Assurance, Status, Verdict

NO_BEHAVIOUR = "vacuous: the specification has no behaviour"
_FAIRNESS_ADVICE = "make each fair action a part of `Next`, and check the other temporal conjuncts"


def without_unsound_claims(verdict: Verdict, warnings: Iterable[Diagnostic]) -> Verdict:
    """Return the verdict without the claims that may be unsound. Its violations stay, because their runs are real."""
    for reason in _describe_soundness_warnings(warnings):
        return without_claims(verdict, verdict.reason or reason)
    vacuous = [each for each in verdict.properties if each.status is Status.HOLDS and each.message == NO_BEHAVIOUR]
    if not vacuous:
        return verdict
    message = f"the specification has no behaviour; {_FAIRNESS_ADVICE}"
    results = (
        replace(each, status=Status.UNKNOWN, message=message, vacuous=False) if each in vacuous else each
        for each in verdict.properties
    )
    names = {each.name for each in vacuous}
    expectations = (replace(each, met=None) if each.about in names else each for each in verdict.expectations)
    verdict = replace(verdict, properties=(*results,), expectations=(*expectations,))
    if verdict.failures:
        return verdict
    return replace(verdict, assurance=Assurance.INCONCLUSIVE, reason=f"{vacuous[0].name} is not decided: {message}")


def _describe_soundness_warnings(warnings: Iterable[Diagnostic]) -> Iterator[str]:
    """Yield a reason for each warning that makes all results unsound.

    An unchecked `ASSUME` with `TLCGet("…")` does not count, because it is about TLC's settings and not about the
    design.
    """
    for code, span in ((each.code, each.span) for each in warnings if each.span):
        if code == CompatibilityWarning.TIE.value[0]:
            yield f"the result at {span.place} depends on an order of values that is not known, and one was tried"
        elif code == CompatibilityWarning.UNCHECKED.value[0] and f'{Effect.GET.value}("' not in span.text:
            yield f"the assumption at {span.place} cannot be evaluated; to take it on trust, write `AXIOM`"
        elif code == UNCHECKED_TERMINATION:
            yield f"the option `termination` at {span.place} is not checked"
