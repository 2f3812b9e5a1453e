"""Runs one job in this process: explores an instance or proves a spec, within the limits of the job."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import replace
from fnmatch import fnmatchcase
from functools import partial

from quorate.ci.checked import JobVerdict
from quorate.ci.jobs import Job
from quorate.interpret.instance import find_instance
from quorate.language.ir import Spec
from quorate.search.agenda import instance_agenda, proof_agenda
from quorate.search.progress import Progress
from quorate.source import Diagnostic, Source, SpecError, digests
from quorate.support.budget import Budget
from quorate.support.machine import cores
from quorate.tla.request import Request
from quorate.verdict import Verdict
from quorate.verdict.agenda import Item
from quorate.verdict.check import ERROR_NAMES

MODULES = {
    "proof": ("quorate.language.load", "quorate.prove.prove"),
    "instance": ("quorate.language.load", "quorate.check.instance", "quorate.native.engine"),
    "model": ("quorate.check.modules",),
}
"""The large modules that each kind of job imports. For a small job, this takes longer than the job itself."""


def perform_job(job: Job, threads: int | None = None, progress: Callable[[Progress], None] | None = None) -> JobVerdict:
    """Run a job, and return its verdict. Raises SpecError if the spec or its instance has errors.

    Also raises SpecError (Q0734) if the spec has changed since the job was planned, because the verdict is cached under
    the old digest.
    """
    if job.request is not None:
        is_proof = job.kind == "proof"
        return (
            _prove_model(job, job.request, threads) if is_proof else _check_model(job, job.request, threads, progress)
        )
    from quorate.language.load import load

    loaded = load(job.file)
    _require_unchanged(job, loaded.sources)
    return JobVerdict(
        replace(_check_or_prove_spec(loaded.spec, job, threads, progress), agenda=job_agenda(loaded.spec, job))
    )


def _require_unchanged(job: Job, sources: Iterable[Source]) -> None:
    if digests(sources) != job.outline.sources:
        hint = "run the command again"
        raise SpecError([Diagnostic("Q0734", f"`{job.file}` changed while the command was running", hint=hint)])


def _check_model(
    job: Job, request: Request, threads: int | None, progress: Callable[[Progress], None] | None
) -> JobVerdict:
    from quorate.check.modules import ModuleInstance
    from quorate.search.problem import Options

    limits, instance = job.limits, ModuleInstance(request)
    known_names = _known_violations((item.name for item in instance.agenda()), job)
    options = Options(limits.depth, Budget(limits.timeout, limits.memory), known=known_names, threads=threads)
    if limits.hunt:
        verdict = instance.sample(limits.hunt, replace(options, depth=None), progress)
    else:
        verdict = instance.check(options, progress)
    verdict = replace(verdict, agenda=verdict.agenda or instance.agenda())  # a sample has none
    _require_unchanged(job, instance.module.sources)
    return JobVerdict(verdict, instance.warnings)


def _prove_model(job: Job, request: Request, threads: int | None) -> JobVerdict:
    """Prove the module of a job.

    As for a spec, liveness is left to the instance, unless the settings demand a proof of each property.
    """
    from quorate.check.module_proofs import ModuleProof
    from quorate.prove.solver.discharge import ProofOptions

    proof = ModuleProof(request)
    options = ProofOptions(explore=0.0, total=Budget(job.limits.timeout), jobs=threads or cores())
    verdict = proof.prove(options, has_liveness=job.limits.assurance == "proved")
    _require_unchanged(job, proof.sources)
    return JobVerdict(verdict, proof.warnings)


def job_agenda(spec: Spec, job: Job) -> tuple[Item, ...]:
    """Return the items that a job must decide."""
    if job.kind == "proof":
        return proof_agenda(spec.without_liveness_properties(job.left_out))
    return instance_agenda(spec, find_instance(spec, job.name))


def _check_or_prove_spec(
    spec: Spec, job: Job, threads: int | None, progress: Callable[[Progress], None] | None
) -> Verdict:
    limits = job.limits
    if job.kind == "proof":
        from quorate.prove.prove import prove
        from quorate.prove.solver.discharge import ProofOptions

        jobs = threads or cores()
        return prove(spec, ProofOptions(explore=0.0, total=Budget(limits.timeout), jobs=jobs, left_out=job.left_out))
    from quorate.check.instance import check_and_look_beyond, check_instance
    from quorate.search.problem import Options

    decl = find_instance(spec, job.name)
    depth = None if decl.is_hunted else limits.depth  # the settings give one depth for many instances
    known_names = _known_violations((p.name for p in spec.claims), job)
    options = Options(depth, Budget(limits.timeout, limits.memory), known=known_names, threads=threads)
    if limits.hunt:
        from quorate.hunt.sampled import run_sample_hunt

        return run_sample_hunt(spec, decl, limits.hunt, replace(options, depth=None), progress)
    options = replace(options, denies_warnings=job.denies_warnings)
    check = partial(check_instance, spec, decl, progress=progress)
    return check_and_look_beyond(spec, decl, options, progress, check) if limits.look else check(options)


def _known_violations(properties: Iterable[str], job: Job) -> frozenset[str]:
    """Return the names of the properties and errors whose violation the job's baseline lists."""
    names = [*properties, "Deadlock", *ERROR_NAMES.values()]
    return frozenset(name for name in names if any(fnmatchcase(name, pattern) for pattern in job.known))
