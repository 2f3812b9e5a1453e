"""Failures of earlier runs, so that an unchanged obligation does not take the same time to fail again.

An undecided obligation is recalled as long as its formulas stay the same. A counterexample also quotes lines of the
spec and depends on its other steps and properties, so it is recalled only while no file changes.

A failure is recalled only for the same seed and no more work, and is not stored if a solver was stopped.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from typing import Protocol

from quorate.prove.planning.obligations import Obligation, ProofPlan
from quorate.prove.solver.budget import Budget
from quorate.prove.solver.cache import CachedProofs, seal
from quorate.prove.solver.results import Discharged, result
from quorate.support.digests import digest
from quorate.verdict import ObligationResult


class FailureStore(Protocol):
    """Keeps failures between runs."""

    def failure(self, key: str) -> ObligationResult | None: ...

    def keep_failure(self, key: str, failed: ObligationResult) -> None: ...


@dataclass
class EarlierFailures:
    """The stored failures of the obligations of one plan. Without a store, there are none.

    The last four options can change whether and how an obligation fails. `in_part`: only some obligations are tried.
    """

    plan: ProofPlan
    proofs: CachedProofs
    store: FailureStore | None
    timeout: float
    seed: int
    budget: Budget
    in_part: bool

    def find(self, o: Obligation) -> Discharged | None:
        """The counterexample to the obligation, or the result of an attempt with at least as much work."""
        for r in filter(None, map(self.store.failure, self._keys(o))) if self.store else ():
            if r.failure is not None:
                return Discharged(o, "refuted", tried=r.tried, failure=r.failure, recalled=True)
            if r.diagnosis is not None and r.diagnosis.work >= self.timeout:
                return Discharged(o, "unknown", tried=r.tried, reason=r.message, diagnosis=r.diagnosis, recalled=True)
        return None

    def keep(self, found: Discharged) -> None:
        """Store a failure that was not cut short."""
        if self.store is not None:
            o = found.obligation
            key = self._undecided(o, self.in_part) if found.failure is None else self._refuted(o)
            self.store.keep_failure(key, result(found))

    def _keys(self, o: Obligation) -> Iterator[str]:
        yield self._refuted(o)
        yield self._undecided(o, in_part=False)
        if self.in_part:  # not the other way round: a whole proof learns from its other obligations
            yield self._undecided(o, in_part=True)

    def _refuted(self, o: Obligation) -> str:
        return seal("refuted", self._query(o), self._files, repr(self.budget))

    def _undecided(self, o: Obligation, in_part: bool) -> str:
        return seal("undecided", self._query(o), str(in_part))

    def _query(self, o: Obligation) -> str:
        labels = "\n".join([o.name, str(o.named), *(fact.name for fact in o.facts)])
        return digest(self.proofs.key(o), self._vocabulary, str(self.seed), labels)

    @cached_property
    def _files(self) -> str:
        spec = self.plan.spec
        sources = (spec.source, *spec.bases, *spec.source.invariants)
        return digest(*(part for source in sources for part in (source.name, source.text)))

    @cached_property
    def _vocabulary(self) -> str:
        """What the axioms of orders and enums depend on."""
        words = self.plan.vocabulary
        return repr([sorted(map(repr, each)) for each in (words.orders.items(), words.enums.items(), words.stepped)])
