"""Planning: finds the specs of a project and the jobs for each of them.

Loading a spec can take longer than checking it, so the outline of each spec is cached.
"""

import os
import sys
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING, Literal

from quorate.ci.git_changes import is_affected
from quorate.ci.jobs import Job, LivenessOutline, Outline
from quorate.ci.settings import ProjectSettings, matches_pattern
from quorate.ci.spec_files import specs_at
from quorate.report.formats.cache import VerdictCache
from quorate.report.results import Result, invalid_result, out_of_budget_result
from quorate.source import Diagnostic, SpecError, digests, has_spec_suffix
from quorate.support.budget import Stopped
from quorate.support.frozen import frozen
from quorate.support.resource_limits import ResourceGuard
from quorate.verdict import Outcome, Place

if TYPE_CHECKING:
    from quorate.language.ir import Spec

PROOF = "proof"
"""The name of the job that proves a spec. Other jobs have the name of their instance."""


@frozen
class JobPlan:
    """The jobs of all files in order, the results of files that cannot be read, and the warnings of the others.

    `names` has the names of all jobs, also of specs that did not change. It is None if a spec has errors that the
    results show. `gaps` has a result for each spec or liveness property that no job is about.
    """

    jobs: tuple[Job, ...] = ()
    refused: tuple[Result, ...] = ()
    warnings: tuple[Diagnostic, ...] = ()
    names: frozenset[str] | None = frozenset()
    gaps: tuple[Result, ...] = ()

    def __add__(self, other: JobPlan) -> JobPlan:
        names = None if self.names is None or other.names is None else self.names | other.names
        lists = self.jobs + other.jobs, self.refused + other.refused, self.warnings + other.warnings
        return JobPlan(*lists, names, self.gaps + other.gaps)


def plan_specs(
    settings: ProjectSettings, files: Sequence[str], cache: VerdictCache, changed: frozenset[Path] | None = None
) -> JobPlan:
    """Return the plan with all jobs of the files.

    A spec is proved if it has lemmas or proofs, or if the settings require it. Unless they do, the proof leaves out the
    liveness properties without a ranking. With `changed`, the plan has only the specs with a source among these
    absolute paths.
    """
    jobs: list[Job] = []
    refused: list[Result] = []
    warnings: list[Diagnostic] = []
    names: set[str] = set()
    gaps: list[Result] = []
    for file in files:
        limits = settings.limits_of(settings.relative(file), "")
        try:
            with ResourceGuard(limits.timeout, limits.memory):
                outline = outline_of(file, cache)
        except Stopped as reason:
            refused.append(out_of_budget_result(file, "", "file", str(reason)))
            continue
        except SpecError as error:  # the specs that it extends are unknown
            if changed is None or is_affected(file, changed) or any(map(_may_be_base, changed)):
                refused.append(invalid_result(error.diagnostics, file))
            continue
        file_jobs = list(_jobs_of_spec(settings, file, outline, cache))
        names.update(job.name for job in file_jobs)
        if changed is not None and not any(is_affected(name, changed) for name, _ in outline.sources):
            continue
        warnings += outline.warnings
        jobs += file_jobs
        if not (file_jobs or settings.skips(file) or _is_used_by_another(settings, file, files, cache)):
            why = "not checked: add an instance, or put the file into `skip`"
            gaps.append(Result(file, "instance", "file", Outcome.NOTHING, message=why))
        gaps += _liveness_gaps(settings, file, outline, [job for job in file_jobs if not job.skipped])
    return JobPlan(tuple(jobs), tuple(refused), tuple(warnings), None if refused else frozenset(names), tuple(gaps))


def _is_used_by_another(settings: ProjectSettings, file: str, files: Sequence[str], cache: VerdictCache) -> bool:
    """Return whether a spec is a source of another, among these files or in the project."""
    own = os.path.realpath(file)
    places = filter(os.path.exists, (settings.root / path for path in settings.paths))
    for other in (*files, *specs_at(places, settings)):
        with suppress(SpecError):
            sources = {os.path.realpath(name) for name, _ in outline_of(other, cache).sources}
            if os.path.realpath(other) != own and own in sources:
                return True
    return False


def _may_be_base(path: Path) -> bool:
    """Return whether a path may be a spec that others extend, or a directory with one."""
    return has_spec_suffix(path) or not path.suffix


def _jobs_of_spec(settings: ProjectSettings, file: str, outline: Outline, cache: VerdictCache) -> Iterator[Job]:
    """Yield a job for each instance of a spec, and one for its proof if it has or needs one."""
    path = settings.relative(file)

    def job(name: str, kind: Literal["instance", "proof"], place: Place | None = None) -> Job:
        limits = settings.limits_of(path, name)
        limits = limits if kind == "instance" and name not in outline.hunted else replace(limits, hunt=0)
        known_patterns = settings.baseline_patterns(path, name)
        denies = settings.deny_warnings and kind == "instance"
        key = cache.key("verdict", file, kind, name, limits.depth, limits.hunt, known_patterns, denies, outline.digest)
        key = cache.key(key, "look") if limits.look and kind == "instance" else key
        skipped = any(matches_pattern(pattern, path, name) for pattern in settings.skip)
        return Job(
            file,
            name,
            kind,
            limits,
            outline,
            key,
            known=known_patterns,
            place=place,
            skipped=skipped,
            denies_warnings=denies,
        )

    instances = [job(name, "instance", place) for name, place in outline.instances]
    proof = job(PROOF, "proof")
    is_inherited = settings.limits_of(path, "").assurance == "proved"  # an override for the proof can then lower it
    asking = (proof, *(instance_job for instance_job in instances if not instance_job.skipped and not is_inherited))
    is_required = any(asking_job.limits.assurance == "proved" for asking_job in asking)
    if not is_required and (left_out := tuple(p.name for p in outline.liveness if not p.is_in_proof)):
        proof = replace(proof, left_out=left_out, key=cache.key(proof.key, left_out))
    helped = {name for p in outline.liveness if p.is_in_proof and not proof.skipped for name in p.instances}
    yield from (replace(instance, proof=proof) if instance.name in helped else instance for instance in instances)
    if is_required or outline.proves:
        yield proof


def _liveness_gaps(settings: ProjectSettings, file: str, outline: Outline, jobs: Sequence[Job]) -> Iterator[Result]:
    """Yield a result for each liveness property that none of these jobs proves or checks.

    It is a failure if a proof has left the property to the instances, and there is none or warnings are denied.
    """
    for p in outline.liveness if jobs else ():
        if not any(job.name in p.instances if job.kind == "instance" else p.name not in job.left_out for job in jobs):
            why = "`skip` excludes each instance that checks it" if p.instances else "no instance checks it"
            fails = (settings.deny_warnings or not outline.instances) and any(job.left_out for job in jobs)
            outcome = Outcome.WEAK if fails else Outcome.SKIPPED
            yield Result(file, p.name, "file", outcome, message=f"neither proved nor checked: {why}", place=p.place)


def order_jobs(jobs: Iterable[Job]) -> list[Job]:
    """Return the jobs in an order that keeps all processors busy: proofs first, those of large specs before others.

    A spec comes after those that it extends, because it reuses their proofs.
    """

    def place(job: Job) -> tuple[int, int]:
        if job.kind == "instance":
            return sys.maxsize, 0
        size = 0
        with suppress(OSError):
            size = sum(os.path.getsize(name) for name, _ in job.outline.sources)
        return len(job.outline.sources), -size

    return sorted(jobs, key=place)


def outline_of(file: str, cache: VerdictCache) -> Outline:
    """Return the outline of a spec, from the cache if that is current. Raises SpecError with all its errors."""
    key = cache.key("outline", file)
    if (stored := cache.read(key)) is not None and (cached := Outline.from_json(stored)).is_current:
        return cached
    from quorate.interpret.spans import span_place
    from quorate.language.analyses.liveness import checked_liveness
    from quorate.language.load import load
    from quorate.search.liveness.assumptions import assumes_delivery

    loaded = load(file)
    spec = loaded.spec
    in_proof = _liveness_in_proof(spec)
    checked = [(d.name, p.name) for d in spec.instances for p in checked_liveness(spec, d)]
    outline = Outline(
        digests(loaded.sources),
        tuple(
            (d.name, Place(file, d.span.line, d.span.column, d.span.source.line(d.span.line))) for d in spec.instances
        ),
        spec.has_proof,
        loaded.warnings,
        tuple(d.name for d in spec.instances if d.is_hunted),
        tuple(
            LivenessOutline(
                p.name,
                span_place(p.span),
                tuple(d for d, name in checked if name == p.name),
                p.name in in_proof,
                assumes_delivery(spec, p),
            )
            for p in spec.liveness
        ),
    )
    if outline.is_current and not outline.warnings:  # warnings must be reported each time, and are not cached
        cache.write(key, outline.to_json())
    return outline


def _liveness_in_proof(spec: Spec) -> set[str]:
    """Return the liveness properties that a proof cannot leave to the instances."""
    from quorate.language.analyses.unbounded_orders import unbounded_orders

    def endless_orders(kept: set[str]) -> frozenset[str]:
        return unbounded_orders(spec.without_liveness_properties(names - kept))

    names = {p.name for p in spec.liveness}
    ranked = {r.name for r in spec.rankings} | {r.strong.source for r in spec.rankings if r.strong is not None}
    if not ranked or (endless := endless_orders(ranked)) == unbounded_orders(spec):
        return ranked
    return ranked | {name for name in names if endless_orders({*ranked, name}) != endless}
