"""The attempts of a search, in their order."""

from dataclasses import replace

from quorate.infer.search.strengthening import AttemptLimits, StrengtheningSearch
from quorate.prove.planning.obligations import Obligation

ATTEMPTS = (
    AttemptLimits(effort=0, counterexamples=60, max_failures=7),
    AttemptLimits(effort=1, counterexamples=150, max_failures=12),
    AttemptLimits(effort=1, counterexamples=400, max_failures=20),
    AttemptLimits(effort=2, counterexamples=600, max_failures=32),
)
"""The limits of each attempt. They grow, so that wrong clauses are given up early, and hard proofs get their work."""
_HEAD_START_SECONDS = 7.0
"""The work of the first attempt before causes are tried. The grammar finishes most proofs in less."""
_WITH_CAUSES = AttemptLimits(effort=0, counterexamples=4, max_failures=7, seconds=15.0, uses_causes=True)


def run_numbered_attempt(search: StrengtheningSearch, number: int) -> Obligation | None:
    """Run one of the `ATTEMPTS`. If it fails, the result is an obligation that lacks a support.

    The first one pauses for an attempt with causes. This has its own pools, or cheap accidental clauses would win.
    """
    if number > 0:
        search.restart()
        return search.run_attempt(ATTEMPTS[number])
    blamed = search.run_attempt(replace(ATTEMPTS[0], seconds=_HEAD_START_SECONDS))
    is_paused = search.is_out_of_work
    if blamed is None or search.run_separate_attempt(_WITH_CAUSES) is None:
        return None
    return search.run_attempt(ATTEMPTS[0]) if is_paused else blamed
