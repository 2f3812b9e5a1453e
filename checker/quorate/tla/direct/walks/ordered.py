"""Random walks with the reference evaluator, for the models of `by_reference`, and to test liveness on samples.

A walk is closed in these ways: it stops in its last state, or repeats the steps since an earlier visit of that state.
The reference evaluates the fairness and the properties on each such run, so none needs a replay.
"""

import sys
from collections.abc import Sequence
from dataclasses import replace
from random import Random

from quorate.search.answer import Answer, End
from quorate.search.extent import Extent
from quorate.search.options import Options
from quorate.search.progress import OnProgress
from quorate.search.walks import ENGINE, Walks, extent_of_walks
from quorate.tla.direct.model.system import Claim, ClaimLevel, System
from quorate.tla.direct.results.replay import undecided_result
from quorate.tla.direct.results.verdicts import mark_if_violated, with_results, with_violations_of
from quorate.tla.direct.search.by_reference import OrderedSearch, Visit
from quorate.tla.effects.host import Host
from quorate.tla.reference import Evaluator
from quorate.tla.reference.temporal import Form
from quorate.tla.values.forms import ExactKey, State
from quorate.verdict import Assurance, Status, Verdict

LIVENESS_WORK = 2_000_000
"""Walks that only add liveness to other walks end after this work, which takes some seconds."""


class OrderedWalks(OrderedSearch):
    """Takes some walks, or fewer if they need more `work`. They test all steps from each of their states."""

    def __init__(
        self, system: System, reference: Evaluator, host: Host, options: Options, walks: Walks, work: int = sys.maxsize
    ) -> None:
        super().__init__(system, reference, host, options, uses_view=False)
        self._walks, self._rng, self._max_work = walks, Random(walks.seed), reference.work + work
        self._walks_taken = self._states = self._depth = 0
        self._run: list[State] = []  # of the current walk
        self._depths: dict[ExactKey, list[int]] = {}  # at which it was in each state

    def simulate(self, verdict: Verdict, progress: OnProgress) -> Verdict:
        """Return the verdict of the walks. Raises as `decide`."""
        verdict = self.decide(verdict, progress)
        unseen = self._extent_of(self._current_answer(End.COMPLETE)).open_message
        of_runs = (each for each in verdict.properties if each.kind == ClaimLevel.IN_RUNS.kind)
        verdict = with_results(verdict, [replace(x, message=unseen) for x in of_runs if x.status is Status.UNKNOWN])
        return replace(verdict, engine=ENGINE, seed=self._walks.seed, agenda=())

    def _search(self, progress: OnProgress, *, has_deadlock: bool) -> End:
        if self._store_initial_states(progress):
            return End.FOUND
        starts = self._visits
        while starts and self._walks_taken < self._walks.number and not self._is_over():
            self._walk(self._rng.choice(starts), progress, has_deadlock=has_deadlock)
            self._walks_taken += 1
        return End.FOUND if self._should_stop() else End.COMPLETE

    def _is_over(self) -> bool:
        return self._should_stop() or self._host.has_exited or self._reference.work > self._max_work

    def _walk(self, visit: Visit, progress: OnProgress, *, has_deadlock: bool) -> None:
        self._run, self._depths = [], {}
        self._go_to(visit)
        for _ in range(self._walks.length):
            if self._is_over():
                return
            self._visits, draws = [], self._host.draws
            self._expand(visit, progress, has_deadlock=has_deadlock)
            by_action = dict[str, list[Visit]]()
            for after in self._visits:
                if after.choice and self._key_of(after) != self._key_of(visit):
                    by_action.setdefault(after.choice.action, []).append(after)
            if by_action:
                visit = self._rng.choice(self._rng.choice([*by_action.values()]))
                self._go_to(visit)
            elif self._host.draws == draws:  # or else the next draw may change the state
                return

    def _key_of(self, visit: Visit) -> ExactKey:
        return ExactKey(visit.row[: len(self._system.model.variables)])

    def _go_to(self, visit: Visit) -> None:
        self._current = visit
        self._states += 1
        self._depth = max(self._depth, visit.depth)
        if claims := self._system.liveness_claims:
            self._run.append(self._claims.state_of(visit.row))
            self._test_liveness(visit, claims)

    def _test_liveness(self, visit: Visit, claims: Sequence[Claim]) -> None:
        """Test the run that stops with the last visit, and the shortest and the longest loop that this closes."""
        earlier = self._depths.setdefault(self._key_of(visit), [])
        for loop_from in dict.fromkeys([visit.depth, *earlier[-1:], *earlier[:1]]):
            lasso = self._run[: max(loop_from + 1, visit.depth)]
            if self._reference.violated_fairness(lasso, loop_from):
                continue
            for claim in (each for each in claims if each.name not in self._results):
                if reason := self._reference.explain_violation(claim.origin, lasso, loop_from, {Form.LIVENESS}):
                    trace = replace(self._trace_to(visit), loop_from=loop_from)
                    clauses = (self._wording.clause(reason, is_of_step=False),)
                    result = replace(undecided_result(claim), status=Status.VIOLATED, trace=trace, clauses=clauses)
                    self._results[claim.name] = result
        earlier.append(visit.depth)

    def _store_if_new(self, visit: Visit) -> bool:
        """Keep each initial state, or each successor of the current one."""
        self._visits.append(visit)
        return True

    def _current_answer(self, end: End) -> Answer:
        """Count each visit of a walk as a state, because none is stored."""
        return replace(super()._current_answer(end), states=self._states, depth=self._depth, frontier=0)

    def _extent_of(self, answer: Answer) -> Extent:
        return extent_of_walks(answer, self._walks, self._walks_taken)


def with_sampled_liveness(verdict: Verdict, of_walks: Verdict) -> Verdict:
    """Return the verdict of some walks for safety with the results of others, which have tested liveness."""
    results = [x for x in of_walks.properties if x.kind == ClaimLevel.IN_RUNS.kind or x.is_error]
    verdict = with_violations_of(with_results(verdict, results), of_walks)
    if verdict.assurance is Assurance.SAMPLED:
        assurance = Assurance.SAMPLED if of_walks.assurance is Assurance.SAMPLED else Assurance.INCONCLUSIVE
        verdict = replace(verdict, assurance=assurance, reason=of_walks.reason, cut=of_walks.cut, agenda=())
    return mark_if_violated(replace(verdict, error_free=None))
