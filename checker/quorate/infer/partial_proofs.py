"""The proof of an unfinished search: the properties and the new lemmas that are proved so far."""

from collections.abc import Sequence
from dataclasses import replace

from quorate.infer.clauses.conjectures import Conjecture
from quorate.infer.search.strengthening import StrengtheningSearch
from quorate.infer.search.unfinished import find_blocker, inductive_clauses
from quorate.infer.text.patch import Patch, make_patch
from quorate.infer.verifier import Verifier, holding_properties
from quorate.support.budget import Budget
from quorate.verdict import Verdict
from quorate.verdict.repair import Blocker

_PATIENCE_SECONDS = 120.0  # of processor time, before which no search counts as diverging
_GROWING_UPDATES = 4


class PartialProof:
    """The `verdict` is about the spec with the `patch`, which adds the `clauses`. These are proved, and only grow."""

    def __init__(self, verifier: Verifier) -> None:
        self._verifier = verifier
        self.verdict: Verdict | None = None
        self.patch: Patch | None = None
        self.clauses: Sequence[Conjecture] = ()
        self._has_first_proof = False
        self._last_offer: set[Conjecture] = set()
        self._history: list[tuple[Blocker | None, int]] = []
        """The blocker and the number of needed clauses, at each update."""

    @property
    def has_diverged(self) -> bool:
        """Whether a long search has gained clauses over its last updates, while the same goal has blocked it."""
        last, clock = self._history[-_GROWING_UPDATES:], self._verifier.options.total.clock
        if len(last) < _GROWING_UPDATES or clock.processor_seconds < _PATIENCE_SECONDS:
            return False
        goals = {blocker and (blocker.obligation, blocker.clause, blocker.step) for blocker, _ in last}
        first, *later = (clauses for _, clauses in last)
        return len(goals) == 1 and None not in goals and first < min(later)

    def update(self, search: StrengtheningSearch | None, budget: Budget) -> None:
        """Prove as much as the budget allows: first the spec as it is, and then with the clauses of a search."""
        if not (self._has_first_proof or self.patch or self._verifier.false):
            first = self._verifier.prove_inductive_part(None, budget)
            self._has_first_proof = first is not None
            if first is not None:
                self.verdict = first
            elif self.verdict is None:
                self.verdict = self._verifier.verdict  # the quick proof has counterexamples too
        if search is not None:
            self._history.append((find_blocker(search), len(search.needed_clauses())))
        if search is not None and (offer := self._find_offer(search, budget)) and set(offer) != self._last_offer:
            self._add_lemmas(offer, budget)
        self._explain_one_failure()

    def _find_offer(self, search: StrengtheningSearch, budget: Budget) -> Sequence[Conjecture]:
        """The clauses that are worth a proof; none if half of the budget is not enough to find them."""
        half = budget.sub_budget((budget.seconds_left or 0.0) / 2)

        def tick() -> None:
            self._verifier.tick()
            half.check_time()

        with half.suppress_own_stop():
            return inductive_clauses(search, tick)
        return ()

    def _add_lemmas(self, offer: Sequence[Conjecture], budget: Budget) -> None:
        new = [clause for clause in offer if clause not in self.clauses]
        while new:
            clauses = [*new, *self.clauses]
            patch = make_patch(self._verifier.spec, [c.formula for c in clauses], (), list(self._verifier.false))
            if (verdict := self._verifier.prove_inductive_part(patch, budget)) is None:
                return
            holding = holding_properties(verdict)
            if holding.issuperset(patch.names):
                self.verdict, self.patch, self.clauses = verdict, patch, clauses
            proved = [clause for clause, name in zip(new, patch.names, strict=False) if name in holding]
            new = proved if proved != new else []
        self._last_offer = set(offer)

    def _explain_one_failure(self) -> None:
        """Give the verdict a counterexample that is small, and has the facts that matter."""
        failed = [o for o in self.verdict.obligations if o.failure] if self.verdict is not None else []
        if self.verdict is None or not failed or any(o.failure and o.failure.relevant for o in failed):
            return
        if found := self._verifier.explain_failure(self.patch, failed[0]):
            obligations = tuple(found if o is failed[0] else o for o in self.verdict.obligations)
            self.verdict = replace(self.verdict, obligations=obligations)
