"""A short check of the liveness properties that a proof has left open. No ranking helps against a violation."""

from dataclasses import replace

from quorate.language import ir
from quorate.search.engine import Engine
from quorate.search.options import Options
from quorate.search.progress import OnProgress
from quorate.search.short_checks import try_instances
from quorate.support.budget import Budget
from quorate.verdict import Assurance, ProofGraph, Status, Verdict

_STATES, _SECONDS = 20_000, 15.0  # for all instances together


def find_liveness_refutation(
    spec: ir.Spec, proof: Verdict, engine: Engine, budget: Budget, progress: OnProgress = None
) -> Verdict | None:
    """Search the declared instances for a fair run that violates an unproved liveness property.

    Returns the verdict with that run, or None. A violation that an instance expects is known, and is left out. Raises
    KeyboardInterrupt, and Stopped if the time of the `budget` is up.
    """
    expected = {name for decl in spec.instances for name in decl.expected_violations}
    unproved = [p.name for p in proof.properties if p.kind == "liveness" and p.status is Status.UNKNOWN]
    decls = (
        replace(decl, only=names, expected=())
        for decl in spec.instances
        if (names := tuple(n for n in unproved if n not in expected and (decl.only is None or n in decl.only)))
    )
    options = Options(budget=budget.sub_budget(_SECONDS), states=_STATES)
    for decl, verdict in try_instances(spec, decls, options, engine, progress):
        if violated := {p.name: p for p in verdict.violations if p.name in (decl.only or ()) and p.trace is not None}:
            note = f"found by checking the instance {decl.name}; `--no-hunt` skips this check"
            return replace(
                proof,
                instance=decl.name,
                sizes=verdict.sizes,
                assurance=Assurance.VIOLATED,
                reason="",
                properties=tuple(violated.get(p.name, p) for p in proof.properties),
                obligations=(),
                graph=ProofGraph(),
                seconds=verdict.seconds,
                notes=(*proof.notes, note),
            )
        budget.check_time()
    return None
