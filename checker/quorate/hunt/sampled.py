"""A hunt of a fixed length in an instance that should be correct. If it finds nothing, it passes as a sample."""

from collections.abc import Collection
from dataclasses import replace

from quorate.hunt.hunt import liveness_names, run_hunt
from quorate.hunt.rounds import Hunt
from quorate.language import ir
from quorate.search.options import Options
from quorate.search.progress import OnProgress
from quorate.support.plurals import count
from quorate.verdict import Assurance, Status, Verdict


def run_sample_hunt(
    spec: ir.Spec, decl: ir.InstanceDecl, rounds: int, options: Options, progress: OnProgress = None
) -> Verdict:
    """The verdict of a hunt with this many rounds, and always the same seed.

    It goes on after the expected violations and witnesses, or the other properties would have no sample.
    It is inconclusive if it is cut short, or suspects a violation of a liveness property or could not check one.
    """
    options = replace(options, ends_early=False)
    verdict, fair_runs = run_hunt(spec, decl, Hunt(rounds=rounds), options, progress, (), liveness_names(spec, decl))
    if {p.name for p in verdict.properties if p.kind == "liveness" and p.status is Status.UNKNOWN} - fair_runs.unseen:
        return verdict
    return accept_as_sample(verdict, rounds, options.known)


def accept_as_sample(verdict: Verdict, rounds: int, known: Collection[str]) -> Verdict:
    """The verdict of a hunt. It passes if the hunt has had all its rounds, and has only `known` violations."""
    is_suspected = bool(verdict.open_runs) or any(p.is_error for p in verdict.doubts)
    if verdict.cut not in ("", "states") or is_suspected or any(p.name not in known for p in verdict.failures):
        return verdict
    note = f"a hunt of at most {count(rounds, 'round')} proves nothing about the states that it has not seen"
    return replace(verdict, assurance=Assurance.SAMPLED, reason="", cut="", notes=(*verdict.notes, note))
