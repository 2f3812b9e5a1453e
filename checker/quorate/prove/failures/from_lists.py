"""Whether a `from` list is to blame for a counterexample: the obligation is tried again with all properties."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import replace

from quorate.prove.planning.obligations import Obligation, ProofPlan
from quorate.prove.solver.results import DischargeResult


def retry_with_all_properties(
    plan: ProofPlan,
    results: Sequence[DischargeResult],
    discharge: Callable[[list[Obligation]], Sequence[DischargeResult]],
) -> tuple[DischargeResult, ...]:
    """The results, with a second look at each counterexample that a property outside of its `from` excludes.

    The obligation stays refuted. It gets the names that `from` lacks, or a counterexample that none excludes.
    """
    suspects = [r for r in results if r.failure is not None and r.failure.excluded_by and not r.failure.reachable]
    again = discharge([_with_all_properties(plan, r.obligation) for r in suspects]) if suspects else ()
    better = {
        first.obligation: _merge_retry_result(first, second) for first, second in zip(suspects, again, strict=True)
    }
    return tuple(better.get(r.obligation, r) for r in results)


def circular_premises(plan: ProofPlan, o: Obligation, added: Mapping[str, Iterable[str]] | None = None) -> set[str]:
    """The properties that the `from` of an obligation cannot name without a cycle. `added` has further premises."""
    below = [*((proof.name, proof.premises) for proof in plan.spec.proofs), *(added or {}).items()]
    circular = {o.about} if o.kind == "derived" else set()
    while more := {name for name, premises in below if circular.intersection(premises)} - circular:
        circular |= more
    return circular


def _with_all_properties(plan: ProofPlan, o: Obligation) -> Obligation:
    """The obligation without hints, and with all hypotheses that its `from` could name without a cycle."""
    o = o.unguided or o
    circular = circular_premises(plan, o)
    named = {f.name for f in o.hypotheses}
    others = (f for f in plan.invariants if f.name not in named and f.source not in circular)
    return replace(o, name=f"{o.name}, with all properties", hypotheses=(*o.hypotheses, *others), named=False)


def _merge_retry_result(first: DischargeResult, second: DischargeResult) -> DischargeResult:
    assert first.failure is not None
    if second.failure is not None:
        return replace(first, failure=second.failure)
    named = {f.source for f in (first.obligation.unguided or first.obligation).hypotheses}
    used = (f.source for f in second.obligation.hypotheses if f.name in second.used and f.source not in named)
    return replace(first, failure=replace(first.failure, missing=tuple(dict.fromkeys(used))))
