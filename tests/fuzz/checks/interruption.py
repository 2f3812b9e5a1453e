"""Interruption: a proof that is cut at an obligation is never "proved", then or from the cache."""

import os
import time
from collections import Counter
from collections.abc import Iterable
from random import Random
from tempfile import TemporaryDirectory
from unittest.mock import patch

from quorate.prove.prove import ProofProgress
from quorate.report.formats.cache import is_final
from quorate.support.budget import Budget
from quorate.verdict import Assurance, ObligationResult, Status, Verdict

from tests.fuzz.case import NO_RANKING, Case, Finding

CUTS = 2
"""How often one proof is cut. Each attempt continues with the cache of the one before."""

LIMIT = 1e6
"""The time limit in seconds. Only a jump of the clock reaches it."""


def cuts_prove_nothing(case: Case) -> Finding | None:
    """A cut proof claims only the results that it had, is not a final answer, and leaves nothing wrong in the cache."""
    if not case.has_proofs:
        return case.skip(NO_RANKING)
    whole, random = case.proof.verdict, Random(case.text)
    stated = sum(o.kind != "refused" for o in whole.obligations)  # the others never get a result
    places = range(1, stated)
    cuts = sorted({*random.sample(places, min(CUTS - 1, len(places))), *places[-1:]})
    with TemporaryDirectory() as cache, patch.dict(os.environ, QUORATE_CACHE=cache):
        for count in cuts:
            by = random.choice(("interrupt", "time"))
            found, had = _cut(case, count, by)
            was_cut = len(had) < stated
            if not was_cut:
                case.skip("the proof ended before the cut")
            elif wrong := _claims_too_much(found, had) or _contradicts(found, whole):
                return Finding("cut", wrong, f"prove, cut by {by} after {len(had)} obligations: {wrong}")
        if cuts and (wrong := _contradicts(case.prove(cache=True), whole)):
            return Finding("cut", "cache", f"prove, with the cache of cuts after {cuts} obligations: {wrong}")
    return None


def _cut(case: Case, count: int, by: str) -> tuple[Verdict, list[ObligationResult]]:
    """The verdict of a proof that is cut when it has `count` results, and the results that it has reported.

    It is cut earlier if two obligations have one label and one of them has a result.
    """
    had: list[ObligationResult] = []
    labels, clock = Counter(o.name for o in case.proof.verdict.obligations), time.monotonic

    def is_due() -> bool:
        return len(had) >= count or any(labels[o.name] > 1 for o in had)

    def progress(now: ProofProgress) -> None:
        if now.latest is not None:
            had.append(now.latest)
        if by == "interrupt" and is_due():
            raise KeyboardInterrupt

    with patch.object(time, "monotonic", lambda: clock() + 2 * LIMIT * (by == "time" and is_due())):
        return case.prove(progress, cache=True, total=Budget(LIMIT)), had


def _claims_too_much(found: Verdict, had: list[ObligationResult]) -> str:
    if found.assurance is Assurance.PROVED or is_final(found):
        return "the verdict is final"
    if _about(found.obligations, Status.HOLDS) - _about(had, Status.HOLDS):
        return "an obligation without a result counts as proved"
    if any(p.status is Status.HOLDS and p.name in _about(found.obligations, Status.UNKNOWN) for p in found.properties):
        return "a property with an undecided obligation counts as proved"
    return ""


def _about(results: Iterable[ObligationResult], status: Status) -> Counter[str]:
    """For each property, the number of its obligations with this status."""
    return Counter(o.property for o in results if o.status is status)


def _contradicts(found: Verdict, whole: Verdict) -> str:
    """The obligations are paired by name, because a ranking is tried again without the fair steps that do not help."""
    ours, theirs = _statuses(found), _statuses(whole)
    opposite = any({status, theirs.get(key)} == {Status.HOLDS, Status.VIOLATED} for key, status in ours.items())
    return "an obligation has the opposite result of the whole proof" if opposite else ""


def _statuses(verdict: Verdict) -> dict[tuple[str, int], Status]:
    """By the name of an obligation, and its place among those of that name."""
    seen, statuses = Counter[str](), {}
    for obligation in verdict.obligations:
        statuses[obligation.name, seen[obligation.name]] = obligation.status
        seen[obligation.name] += 1
    return statuses
