"""The search for a counterexample to an obligation in finite scopes. Where there is none, it learns the premises."""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import closing
from dataclasses import replace
from functools import cached_property
from itertools import islice

from quorate.prove.logic import terms as t
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.planning.obligations import ProofPlan
from quorate.prove.solver.budget import Budget
from quorate.prove.solver.finite_scope import (
    FiniteCheck,
    FiniteModel,
    FiniteResult,
    FiniteUnknown,
    UnsatCore,
    affordable_scopes,
    growing_scopes_for_counting,
    scopes_for_assumptions,
    scopes_with_more_slots,
    smallest_scopes,
    uniform_scope,
)
from quorate.prove.solver.grounding import FiniteScope
from quorate.prove.solver.model_integers import scopes_from_model
from quorate.prove.solver.profile import Profile
from quorate.prove.solver.queries import ObligationWork
from quorate.prove.solver.results import DischargeResult
from quorate.prove.solver.slots import with_slots

_MAX_QUERY_SECONDS = 10.0  # seconds of work for one query
_MIN_GROUNDING_SECONDS = 1.0  # for its formulas, most of which later queries share
# For one whose core is not needed: most structures are found at once, but their absence can take long.
_BRIEF_QUERY_SECONDS = 0.3
_SECONDS_AFTER_UNKNOWN = 2.0  # for one about an obligation that a smaller scope did not decide
_AXIOMS_SECONDS = 0.03  # for a model of the axioms; to show that too few elements have none can take very long
_COUNTED_SCOPE_SECONDS = 0.5  # for one with many elements of a sort that is counted


class Refuter:
    """The finite scopes of one plan, and the work that is left for explaining counterexamples."""

    def __init__(self, plan: ProofPlan, timeout: float, budget: Budget, profile: Profile) -> None:
        self.plan, self.seconds = plan, min(_MAX_QUERY_SECONDS, timeout)
        self.grounding = max(_MIN_GROUNDING_SECONDS, timeout)
        scopes = {n: with_slots(uniform_scope(plan, n), plan.spec) for n in (2, 3)}
        self.checks = {n: FiniteCheck(each, self.seconds, profile, self.grounding) for n, each in scopes.items()}
        self.budget = replace(budget, shrink=min(budget.shrink, self.grounding))
        self.min_explore_seconds = budget.explore / 10

    def find_falsifying_model(self, work: ObligationWork, size: int) -> FiniteModel | None:
        """A structure in which the obligation is false without its hints. If it holds, record the facts that it needs.

        The premises of a `from` need no core, so the smallest scope gets little work.
        """
        if size in work.scopes:
            return None
        work.scopes.add(size)
        o, check = work.obligation, self.checks[size]
        limit = _BRIEF_QUERY_SECONDS if o.named and size == 2 else _work_limit_seconds(work)
        outcome = check.decide(o.facts, o.goal, smallest=size > 2 and work.steps_left > 0, work=limit)
        work.seconds += outcome.seconds
        work.resists_scopes |= isinstance(outcome, FiniteUnknown)
        if isinstance(outcome, UnsatCore):
            work.core = frozenset(o.facts[i].name for i in outcome.facts).union(work.core or ())
            work.minimal_core = frozenset(outcome.minimized)
        if isinstance(outcome, FiniteModel) and o.unguided is not None:
            outcome = check.decide(o.unguided.facts, o.unguided.goal, smallest=False)
            work.seconds += outcome.seconds
            work.fails_with_hints, work.core = True, frozenset() if isinstance(outcome, UnsatCore) else None
        if isinstance(outcome, UnsatCore):
            work.unrefuted_scopes.append(check.scope)
        return outcome if isinstance(outcome, FiniteModel) else None

    def search_smallest_scopes(self, work: ObligationWork) -> Iterator[DischargeResult | None]:
        """The result of each scope with one element of a sort or an order."""
        return self._search_affordable_scopes(smallest_scopes(self.plan), work)

    def search_other_scopes(self, work: ObligationWork) -> Iterator[DischargeResult | None]:
        """The result of each further scope, for an obligation that holds with two and with three elements."""
        o = work.obligation.unguided or work.obligation
        for other in scopes_with_more_slots(self.checks.values()):
            yield self._search_scope(other, work, _work_limit_seconds(work))[1]
        yield from self._search_affordable_scopes((uniform_scope(self.plan, 4), *self._scopes_for_assumptions), work)
        for other in growing_scopes_for_counting(self.plan, o.facts, o.goal):
            outcome, found = self._search_scope(other, work, _COUNTED_SCOPE_SECONDS)
            yield found
            if isinstance(outcome, FiniteUnknown):
                break
        for other in scopes_from_model(self.plan, o.facts, o.goal):
            yield self._search_scope(other, work, _COUNTED_SCOPE_SECONDS)[1]

    def is_plausible(self, work: ObligationWork) -> bool:
        """Whether some scope has a structure that satisfies the premises, and none has one that violates the goal."""
        facts = (work.obligation.unguided or work.obligation).facts
        scopes = [] if work.is_suspect else work.unrefuted_scopes
        return any(self._has_model(each, facts, _BRIEF_QUERY_SECONDS) for each in scopes)

    @cached_property
    def _scopes_for_assumptions(self) -> list[FiniteScope]:
        """If three elements are too few for the axioms: the two least scopes that are found to be large enough."""
        axioms = self.plan.axioms
        if not axioms or self._has_model(self.checks[3].scope, axioms, _AXIOMS_SECONDS):
            return []
        larger = affordable_scopes([f.formula for f in axioms], scopes_for_assumptions(self.plan))
        return [*islice((each for each in larger if self._has_model(each, axioms, _AXIOMS_SECONDS)), 2)]

    def _has_model(self, scope: FiniteScope, facts: Sequence[Assumption], seconds: float) -> bool:
        with closing(FiniteCheck(scope, seconds, grounding=self.grounding)) as check:
            return isinstance(check.decide(facts, t.FALSE, smallest=False, model=False), FiniteModel)

    def _search_affordable_scopes(
        self, scopes: Iterable[FiniteScope], work: ObligationWork
    ) -> Iterator[DischargeResult | None]:
        o = work.obligation.unguided or work.obligation
        for other in affordable_scopes([*(f.formula for f in o.facts), o.goal], scopes):
            yield self._search_scope(other, work, _work_limit_seconds(work))[1]

    def _search_scope(
        self, other: FiniteScope, work: ObligationWork, limit: float | None
    ) -> tuple[FiniteResult, DischargeResult | None]:
        o = work.obligation.unguided or work.obligation
        with closing(FiniteCheck(other, self.seconds, grounding=self.grounding)) as check:
            outcome = check.decide(o.facts, o.goal, smallest=False, work=limit)
            work.seconds += outcome.seconds
            if isinstance(outcome, UnsatCore):
                work.unrefuted_scopes.append(other)
            return outcome, self.refute_with_model(work, outcome, check) if isinstance(outcome, FiniteModel) else None

    def refute_with_model(self, work: ObligationWork, model: FiniteModel, check: FiniteCheck) -> DischargeResult | None:
        """The refuted obligation with its counterexample, if the structure represents one."""
        from quorate.prove.failures.counterexample import build_induction_failure  # most proofs do not need it

        o = work.obligation
        broken = build_induction_failure(self.plan, o.unguided or o, model, check, self.budget)
        if broken is None:
            work.is_suspect = True
            return None
        if broken.reachable is None and o.kind in ("kept", "step", "derived"):  # later searches rarely end either
            self.budget = replace(self.budget, explore=max(self.budget.explore / 2, self.min_explore_seconds))
        return DischargeResult(o, "refuted", seconds=work.seconds, failure=broken, tried=tuple(work.tried))


def _work_limit_seconds(work: ObligationWork) -> float | None:
    return _SECONDS_AFTER_UNKNOWN if work.resists_scopes else None
