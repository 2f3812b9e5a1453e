"""Tests liveness on the first levels of a graph, while its search goes on and when that has reached a limit.

A test is a search for fair runs of its own, without a view or a symmetry. Its graph has only the states that it has
expanded. A step to any other state stays enabled, as one that a constraint cuts. So each run of that graph is one of
the module. A test can find a violation, but never clears a property.
"""

from collections.abc import Iterable
from dataclasses import replace

from quorate.search.capabilities import Unavailable
from quorate.search.first_levels import FIRST_TEST_STATES, GROWTH, budget_after_time_limit
from quorate.search.progress import stage_progress
from quorate.support.budget import STOPS, Budget, cause_of
from quorate.tla.direct.evaluator.interface import NoValue
from quorate.tla.direct.model.system import Claim
from quorate.tla.direct.results.fair_verdicts import LivenessCheck
from quorate.tla.direct.results.verdicts import mark_if_violated, with_results
from quorate.tla.direct.search.liveness import FairRunSearch, UndefinedInGraph
from quorate.tla.direct.search.safety import NO_BREAKS, Breaks
from quorate.tla.errors import Refusal
from quorate.verdict import Assurance, PropertyResult, Status, Verdict

SHARE = 64
"""A search has stored so many states for each one of a test. So the tests add under a tenth to a check."""


class UnfinishedTests:
    """The tests of some claims, with growing numbers of states."""

    def __init__(self, liveness: LivenessCheck, claims: list[Claim]) -> None:
        self._liveness, self._claims, self._options = liveness, claims, liveness.options
        self._violations: list[PropertyResult] = []
        self._tested_states = 0

    @property
    def ends_check(self) -> bool:
        """Whether a violation was found after which no search must go on."""
        return self._options.stop_at_first and any(each.name not in self._options.known for each in self._violations)

    @property
    def claims(self) -> list[Claim]:
        """The claims without a violation so far."""
        return self._claims

    def record(self, violations: Iterable[PropertyResult]) -> None:
        """Keep violations that were found in another way, and do not test their claims again."""
        self._violations += (each for each in violations if not each.is_error)
        self._claims = [claim for claim in self._claims if all(claim.name != each.name for each in self._violations)]

    @property
    def breaks(self) -> Breaks:
        """The breaks in which the next search lets the tests run."""
        if self.ends_check:
            return Breaks(0)
        return Breaks(SHARE * self._next_states, on_break=self._test_in_break) if self._claims else NO_BREAKS

    def add_violations(self, verdict: Verdict) -> Verdict:
        """Return the verdict with the violations that only the tests have found."""
        shown = {(each.name, each.kind) for each in verdict.violations}
        missed = [each for each in self._violations if (each.name, each.kind) not in shown]
        return mark_if_violated(with_results(verdict, missed))

    def test_at_limit(self, verdict: Verdict) -> Verdict:
        """After a search that reached a limit, make tests up to its size, and at least one. Return the verdict."""
        if verdict.assurance is not Assurance.BOUNDED and verdict.cut not in ("time", "memory", "states", "disk"):
            return verdict
        if self._options.stop_at_first and any(each.name not in self._options.known for each in verdict.violations):
            return verdict
        budget = budget_after_time_limit(self._options.budget) if verdict.cut == "time" else self._options.budget
        return self.test_up_to(max(1, verdict.census.states), verdict, budget)

    def test_up_to(self, states: int, verdict: Verdict, budget: Budget) -> Verdict:
        """Go on until a test has so many states or reaches a limit. Return the verdict with the violations."""
        undecided = {each.name for each in verdict.properties if each.status is Status.UNKNOWN}
        self._claims = [claim for claim in self._claims if claim.name in undecided]
        try:
            while self._claims and not self.ends_check and self._tested_states < states:
                self._test(self._next_states, budget)
        except STOPS as stop:
            if cause_of(stop) == "interrupted":
                verdict = replace(verdict, cut="interrupted")
        return self.add_violations(verdict)

    def _test(self, states: int, budget: Budget) -> None:
        """Look for violations in the levels that have at most so many states together. Raises `STOPS`."""
        liveness, claims = self._liveness, self._claims
        self._tested_states = states
        options = replace(self._options, budget=budget, symmetry=False, states=None)
        last = Breaks(states, options.depth)
        progress = stage_progress(liveness.progress, "fair runs so far", is_brief=True)
        try:
            with liveness.open_runtime(budget) as runtime:
                runs = FairRunSearch(liveness.system, runtime, claims, None, lambda: last, is_test=True)
                runs.search(options, progress)
                results = liveness.confirm_violations(runtime, runs)
        except UndefinedInGraph, NoValue, Unavailable, Refusal:  # only the whole check reports these
            self._claims = []
        else:
            self._violations += (each for each in results.values() if not each.is_error)
            self._claims = [claim for claim in claims if claim not in results]

    @property
    def _next_states(self) -> int:
        return max(FIRST_TEST_STATES, GROWTH * self._tested_states)

    def _test_in_break(self, stored: int, initial: int) -> Breaks:
        if stored < SHARE * initial:  # the test would only list the initial states
            return Breaks(SHARE * initial, on_break=self._test_in_break)
        try:
            self._test(stored // SHARE, self._options.budget)
        except STOPS as stop:
            if cause_of(stop) != "memory":  # the search itself may still fit
                raise
        return self.breaks
