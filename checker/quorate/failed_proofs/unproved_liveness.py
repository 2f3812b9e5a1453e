"""A short check of the liveness properties that a proof has left open. No ranking helps against a violation."""

from __future__ import annotations

from dataclasses import replace

from quorate.language import ir
from quorate.search.check import check
from quorate.search.engine import Engine
from quorate.search.options import Options
from quorate.search.progress import OnProgress
from quorate.source import SpecError
from quorate.support.budget import Budget, stop_for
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
    options, left = Options(budget=budget.sub_budget(_SECONDS), deadlock=False, threads=1), _STATES
    for decl in spec.instances:
        names = tuple(name for name in unproved if name not in expected and (decl.only is None or name in decl.only))
        if not names or left <= 0 or options.budget.is_late:
            continue
        plain = replace(decl, only=names, expected=(), engine=None, view=None)
        try:
            verdict = check(spec, plain, replace(options, states=left), progress, engine=engine)
        except SpecError:  # `check` reports errors of instances; proofs do not depend on them
            continue
        if verdict.cut == "interrupted":
            raise stop_for(verdict.cut)
        if violated := {p.name: p for p in verdict.violations if p.name in names and p.trace is not None}:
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
        left -= verdict.census.states
    return None
