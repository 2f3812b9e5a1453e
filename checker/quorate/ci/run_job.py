"""Runs one job in this process: explores an instance or proves a spec, within the limits of the job."""

from collections.abc import Callable, Iterable
from dataclasses import replace
from fnmatch import fnmatchcase
from typing import TYPE_CHECKING

from quorate.check.checker import Checker, Method
from quorate.ci.checked import JobVerdict
from quorate.ci.jobs import Job
from quorate.search.progress import Progress
from quorate.source import Diagnostic, Source, SpecError, digests
from quorate.support.budget import Budget
from quorate.support.machine import cores
from quorate.verdict.agenda import Item
from quorate.verdict.check import ERROR_NAMES

if TYPE_CHECKING:
    from quorate.language.ir import Spec
    from quorate.proof_driver.prover import Prover

MODULES = {
    "proof": ("quorate.language.load", "quorate.proof_driver.specs"),
    "instance": ("quorate.language.load", "quorate.check.specs", "quorate.check.instance", "quorate.native.engine"),
    "model": ("quorate.check.modules",),
}
"""The large modules that each kind of job imports. For a small job, this takes longer than the job itself."""


def perform_job(job: Job, threads: int | None = None, progress: Callable[[Progress], None] | None = None) -> JobVerdict:
    """Run a job, and return its verdict. Raises SpecError if the spec or its instance has errors.

    Also raises SpecError (Q0734) if the spec has changed since the job was planned, because the verdict is cached under
    the old digest.
    """
    if job.kind == "instance":
        return _check_instance(job, threads, progress)
    return _prove(job, threads)


def open_checker(job: Job) -> Checker:
    """Load the instance of a job. Raises SpecError as `perform_job`."""
    if job.request is not None:
        from quorate.check.modules import ModuleInstance

        instance = ModuleInstance(job.request)
        _require_unchanged(job, instance.sources)
        return instance
    from quorate.check.specs import SpecChecker
    from quorate.interpret.instance import find_instance

    spec = _load_spec(job)
    return SpecChecker(spec, find_instance(spec, job.name), job.file)


def _open_prover(job: Job) -> Prover:
    """Load the proof of a job. The liveness of a module is left to its instance, unless the settings demand a proof."""
    if job.request is not None:
        from quorate.proof_driver.modules import ModuleProver

        return ModuleProver(job.request, has_liveness=job.limits.assurance == "proved")
    from quorate.proof_driver.specs import SpecProver

    return SpecProver(_load_spec(job), job.file)


def _load_spec(job: Job) -> Spec:
    from quorate.language.load import load

    loaded = load(job.file)
    _require_unchanged(job, loaded.sources)
    return loaded.spec


def _require_unchanged(job: Job, sources: Iterable[Source]) -> None:
    if digests(sources) != job.outline.sources:
        hint = "run the command again"
        raise SpecError([Diagnostic("Q0734", f"`{job.file}` changed while the command was running", hint=hint)])


def _check_instance(job: Job, threads: int | None, progress: Callable[[Progress], None] | None) -> JobVerdict:
    from quorate.search.options import Options

    limits, checker = job.limits, open_checker(job)
    is_hunted = limits.hunt or job.name in job.outline.hunted
    depth = None if is_hunted else limits.depth  # the settings give one depth for many instances
    known_names = _known_violations(checker.property_names, job)
    options = Options(depth, Budget(limits.timeout, limits.memory), known=known_names, threads=threads)
    if limits.hunt:
        verdict = checker.sample(limits.hunt, options, progress)
    else:
        options = replace(options, denies_warnings=job.denies_warnings, proved=frozenset(job.proved))
        verdict = checker.check(options, progress, Method(looks=limits.look)).look_beyond(progress)
    return JobVerdict(replace(verdict, agenda=verdict.agenda or checker.agenda()), checker.warnings)


def _prove(job: Job, threads: int | None) -> JobVerdict:
    """Prove the file of a job. Its instances are other jobs, so the proof neither searches them nor hunts."""
    from quorate.prove.options import ProofOptions, Variant

    prover = _open_prover(job)
    budget, variant = Budget(job.limits.timeout), Variant(job.left_out)
    verdict = prover.prove(ProofOptions(explore=0.0, total=budget, jobs=threads or cores(), variant=variant))
    _require_unchanged(job, prover.sources)
    return JobVerdict(verdict, prover.warnings)


def job_agenda(spec: Spec, job: Job) -> tuple[Item, ...]:
    """Return the items that a job must decide."""
    from quorate.check.scenarios.verdicts import scenario_agenda
    from quorate.interpret.instance import find_instance
    from quorate.search.agenda import instance_agenda, proof_agenda

    if job.kind == "proof":
        return proof_agenda(spec.without_liveness_properties(job.left_out))
    decl = find_instance(spec, job.name)
    return *instance_agenda(spec, decl), *scenario_agenda(spec, decl)


def _known_violations(properties: Iterable[str], job: Job) -> frozenset[str]:
    """Return the names of the properties and errors whose violation the job's baseline lists."""
    names = [*properties, "Deadlock", *ERROR_NAMES.values()]
    return frozenset(name for name in names if any(fnmatchcase(name, pattern) for pattern in job.known))
