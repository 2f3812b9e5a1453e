"""Failures of earlier runs, so that an unchanged obligation does not take the same time to fail again.

An undecided obligation is recalled as long as its formulas stay the same. A counterexample also quotes lines of the
spec and depends on its other steps and properties, so it is recalled only while no file changes.

A failure is recalled only for the same seed and no more work, and is not stored if a solver was stopped.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from typing import Protocol

from quorate.prove.planning.obligations import Obligation, ProofPlan
from quorate.prove.solver.budget import Budget
from quorate.prove.solver.cache import CachedProofs, proof_digest
from quorate.prove.solver.results import DischargeResult, to_obligation_result
from quorate.support.digests import digest
from quorate.verdict import ObligationResult


class FailureStore(Protocol):
    """Keeps failures between runs."""

    def load_failure(self, key: str) -> ObligationResult | None: ...

    def store_failure(self, key: str, failed: ObligationResult) -> None: ...


@dataclass
class EarlierFailures:
    """The stored failures of the obligations of one plan. Without a store, there are none.

    The last four options can change whether and how an obligation fails. `is_partial_proof`: only some obligations are
    tried.
    """

    plan: ProofPlan
    proofs: CachedProofs
    store: FailureStore | None
    timeout: float
    seed: int
    budget: Budget
    is_partial_proof: bool

    def find_failure(self, o: Obligation) -> DischargeResult | None:
        """The counterexample to the obligation, or the result of an attempt with at least as much work."""
        for r in filter(None, map(self.store.load_failure, self._lookup_keys(o))) if self.store else ():
            if r.failure is not None:
                return DischargeResult(o, "refuted", tried=r.tried, failure=r.failure, recalled=True)
            if r.diagnosis is not None and r.diagnosis.work >= self.timeout:
                return DischargeResult(
                    o, "unknown", tried=r.tried, reason=r.message, diagnosis=r.diagnosis, recalled=True
                )
        return None

    def store_failure(self, found: DischargeResult) -> None:
        """Store a failure that was not cut short."""
        if self.store is not None:
            o = found.obligation
            key = self._undecided_key(o, self.is_partial_proof) if found.failure is None else self._refuted_key(o)
            self.store.store_failure(key, to_obligation_result(found))

    def _lookup_keys(self, o: Obligation) -> Iterator[str]:
        yield self._refuted_key(o)
        yield self._undecided_key(o, in_part=False)
        if self.is_partial_proof:  # not the other way round: a whole proof learns from its other obligations
            yield self._undecided_key(o, in_part=True)

    def _refuted_key(self, o: Obligation) -> str:
        return proof_digest("refuted", self._query_digest(o), self._files_digest, repr(self.budget))

    def _undecided_key(self, o: Obligation, in_part: bool) -> str:
        return proof_digest("undecided", self._query_digest(o), str(in_part))

    def _query_digest(self, o: Obligation) -> str:
        labels = "\n".join([o.name, str(o.named), *(fact.name for fact in o.facts)])
        return digest(self.proofs.obligation_key(o), self._vocabulary_text, str(self.seed), labels)

    @cached_property
    def _files_digest(self) -> str:
        spec = self.plan.spec
        sources = (spec.source, *spec.bases, *spec.source.invariants)
        return digest(*(part for source in sources for part in (source.name, source.text)))

    @cached_property
    def _vocabulary_text(self) -> str:
        """What the axioms of orders and enums depend on."""
        words = self.plan.vocabulary
        return repr([sorted(map(repr, each)) for each in (words.orders.items(), words.enums.items(), words.stepped)])
