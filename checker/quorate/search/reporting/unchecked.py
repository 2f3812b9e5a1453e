"""Properties that an engine does not check. A verdict lists them, and is then never a success."""

from dataclasses import replace

from quorate.interpret.spans import span_place
from quorate.language import ir
from quorate.verdict import Assurance, PropertyResult, Status, Verdict

_COMPLETE = (Assurance.EXHAUSTIVE, Assurance.INDUCTIVE, Assurance.PROVED)


def with_unchecked_liveness(verdict: Verdict, spec: ir.Spec) -> Verdict:
    """Return the verdict with all liveness properties of the spec as undecided."""
    if not spec.liveness:
        return verdict
    open_ = tuple(
        PropertyResult(p.name, p.kind, Status.UNKNOWN, span_place(p.span), message="not checked") for p in spec.liveness
    )
    return _with_undecided(
        verdict, open_, f"only an exhaustive search checks liveness: {', '.join(p.name for p in open_)}"
    )


def with_unchecked_deadlock(verdict: Verdict) -> Verdict:
    """Return the verdict with deadlocks as undecided, for an instance whose `check` line names `Deadlock`."""
    open_ = PropertyResult("Deadlock", "deadlock", Status.UNKNOWN, message="not checked")
    return _with_undecided(verdict, (open_,), "the instance names `Deadlock`, which this engine does not check")


def with_undecided_deadlock(verdict: Verdict, reason: str) -> Verdict:
    """Return the verdict with the absence of deadlocks as undecided, although the search has found none."""
    open_ = PropertyResult("Deadlock", "deadlock", Status.UNKNOWN, message="not decided")
    others = tuple(result for result in verdict.properties if result.kind != "deadlock")
    return _with_undecided(replace(verdict, properties=others), (open_,), reason)


def _with_undecided(verdict: Verdict, open_: tuple[PropertyResult, ...], reason: str) -> Verdict:
    verdict = replace(verdict, properties=(*verdict.properties, *open_))
    as_expected = verdict.assurance is Assurance.VIOLATED and not verdict.failures
    if verdict.assurance not in _COMPLETE and not as_expected:
        return verdict
    return replace(verdict, assurance=Assurance.INCONCLUSIVE, reason=reason)
