"""The limits of the test of a view, and the claims that a verdict loses if a view hides behaviour."""

from dataclasses import replace

from quorate.verdict import Assurance, Status, Verdict

MAX_DEPTH = 1_000
"""A view often hides a counter without a bound, so a deeper search would only find the end of its declared range. And
the interpreter takes over if a queue grows too long for compiled code, so its states may grow with the depth."""

MAX_STARTS = 200  # initial states


def with_refuted_view(verdict: Verdict) -> Verdict:
    """Return the verdict without its claims about all states, which assume that the view hides nothing."""
    return without_claims(verdict, f"`{verdict.view}` hides behaviour")


def without_claims(verdict: Verdict, reason: str) -> Verdict:
    """Return the verdict without its claims about all states. It is inconclusive for this reason, unless it fails."""
    assumed = {p.name for p in verdict.properties if p.status in (Status.HOLDS, Status.UNREACHED)}
    verdict = replace(
        verdict,
        properties=tuple(
            replace(p, status=Status.UNKNOWN, message="") if p.name in assumed and not p.is_error else p
            for p in verdict.properties
        ),
        expectations=tuple(replace(e, met=None) if e.about in assumed else e for e in verdict.expectations),
        error_free=None,
    )
    if verdict.failures:
        return verdict
    return replace(verdict, assurance=Assurance.INCONCLUSIVE, reason=reason)
