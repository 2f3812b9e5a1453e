"""Comparison of the hunt for liveness with the search of all fair runs by the interpreter."""

from dataclasses import replace
from itertools import count

from quorate.hunt.liveness import BEYOND_ROUNDS, LivenessHunt
from quorate.hunt.rounds import Hunt
from quorate.verdict import PropertyResult, Status

from tests.fuzz.accounts import Engine
from tests.fuzz.case import ALL_FINDINGS, INCOMPLETE, Case, Finding
from tests.fuzz.combined_specs import combined_text
from tests.fuzz.liveness_specs import links_text, liveness_text
from tests.fuzz.temporal_specs import temporal_text

STEPS = 4_000

MISSED = "the hunt misses a fair run"
BEYOND = "only the hunt finds a run beyond the bounds"


def hunted_text(seed: int, number: int) -> str:
    """In turn, a spec of each kind that has liveness properties."""
    text_of = (liveness_text, links_text, temporal_text, combined_text)[number % 4]
    texts = (text_of(seed, each) for each in count(number * 100))
    return next(text for text in texts if "\nliveness " in text)


def hunted_runs_are_fair(case: Case) -> Finding | None:
    """The exhaustive check clears no property that a hunt reports as violated, and a hunt clears none at all.

    The interpreter confirms each run of the hunt, which raises NotARun if compiled code has another idea of fairness.
    """
    if not case.spec.liveness:
        return case.skip("no liveness property")
    plan = Hunt(rounds=BEYOND_ROUNDS * sum(len(p.clauses) for p in case.spec.liveness), steps=STEPS)
    hunt = LivenessHunt(case.spec, case.decl, plan, replace(ALL_FINDINGS, threads=1))
    while not (hunt.is_over or hunt.is_idle):
        hunt.take_turn()
    if case.whole is None:
        return case.skip(f"the runs are only replayed: {INCOMPLETE}")
    checked, hunted = {p.name: p for p in case.whole.properties}, hunt.results().properties
    for found in hunted:
        expected = checked[found.name]
        if found.status is Status.VIOLATED and expected.only_within_bounds and _is_beyond(found):
            case.excuse(BEYOND)
        elif Status.HOLDS is (expected.status if found.status is Status.VIOLATED else found.status):
            return Finding("hunted liveness", "", f"{found.name}: check {expected.status}, hunt {found.status}")
        elif found.message.startswith("not checked"):
            case.skip(found.message)
        elif expected.status is Status.VIOLATED and found.status is not Status.VIOLATED:
            case.skip(MISSED)
    return case.compared(Engine.HUNT, [p for p in hunted if not p.message.startswith("not checked")])


def _is_beyond(found: PropertyResult) -> bool:
    return "the bounds of th" in found.message
