"""The work of `quorate ci`: plans the jobs of its projects, and runs those that have no cached verdict."""

import signal
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

from quorate.ci.checked import JobVerdict
from quorate.ci.git_changes import files_changed_since, is_affected
from quorate.ci.job_events import JobFinished, JobInterrupted
from quorate.ci.job_results import (
    is_failure,
    job_result,
    not_run_result,
    skipped_result,
    stale_settings,
    warning_failures,
)
from quorate.ci.jobs import Job
from quorate.ci.model_jobs import plan_models
from quorate.ci.plan import JobPlan, order_jobs, plan_specs
from quorate.ci.projects import Project, Projects
from quorate.ci.settings import FILES, ProjectSettings
from quorate.cli.errors import usage_error
from quorate.cli.exit_codes import Exit, exit_code_for, worst_exit_code
from quorate.cli.interrupts import debounce_sigterm
from quorate.cli.output.console import Console
from quorate.cli.output.report_files import report_of, utc_timestamp
from quorate.report.formats.cache import VerdictCache, untrusted_cache_warnings
from quorate.report.results import Report, Result
from quorate.source import Diagnostic, did_you_mean
from quorate.support.cache_directory import work_tree
from quorate.verdict import Outcome

if TYPE_CHECKING:
    from quorate.ci.pool import Pool


class ProjectRun:
    """Runs the jobs for a set of files, and reuses cached verdicts."""

    def __init__(self, cache: bool, console: Console, slots: int, fail_fast: bool) -> None:
        self.console, self.slots, self.fail_fast = console, slots, fail_fast
        self.cache = VerdictCache.default() if cache else VerdictCache(None)
        self._settings: dict[Job, ProjectSettings] = {}
        self._search_warnings: dict[Job, tuple[Diagnostic, ...]] = {}
        self._printed: set[tuple[object, ...]] = set()
        console.diagnose(untrusted_cache_warnings() if cache else ())

    def run_and_report(
        self,
        projects: Projects,
        revision: str | None,
        names: Sequence[str] = (),
        touched: frozenset[Path] | None = None,
    ) -> Report:
        """The results for the specs and models of the projects that differ from a revision.

        With `names`, jobs of other names are skipped. With the `touched` paths of a commit, only the specs among them
        count, and the models that read one of them.
        """
        started = utc_timestamp()
        changed = None if revision is None else _changed_files(projects, revision)
        plans = self._plan(projects, changed, touched)
        found = self._run_plans(plans, names)
        complete = [x for x in projects.whole if not (names or touched) and _changes_for(x, changed) is None]
        reports = [
            self._report_of(project, plan, found, projects if project in complete else None)
            for project, plan in plans.items()
        ]
        results = {id(result): result for report in reports for result in report.results}.values()
        if not results and (revision is not None or touched):
            self.console.note(
                "no model of the project reads these files" if touched else f"no spec differs from {revision}"
            )
        codes = [exit_code_for(r.outcome) for r in results if r.outcome is not Outcome.SKIPPED]
        code = Exit.OK if not results and (revision is not None or touched) else worst_exit_code(codes)
        return report_of(results, [warning for report in reports for warning in report.warnings], int(code), started)

    def _plan(
        self, projects: Projects, changed: frozenset[Path] | None, touched: frozenset[Path] | None
    ) -> dict[Project, JobPlan]:
        specs = [(file, owner) for file, owner in projects.specs if not touched or is_affected(file, touched)]
        unlisted = list(projects.find_unlisted_configurations(touched))
        plans = {}
        for project in projects.all:
            settings = project.settings
            own_changes = _changes_for(project, changed)
            files = [file for file, owner in specs if owner is project]
            models = [model for model, owner in projects.models if owner is project]
            plans[project] = (
                plan_specs(settings, files, self.cache, own_changes)
                + plan_models(settings, models, self.cache, touched or own_changes)
                + JobPlan(refused=tuple(error for error, owner in unlisted if owner is project))
                + JobPlan(warnings=tuple(projects.describe_outward_links(project)))
            )
        return plans

    def _run_plans(self, plans: Mapping[Project, JobPlan], names: Sequence[str]) -> dict[Job, Result]:
        """Returns the result of each job. The jobs of all projects share the processors."""
        self._settings = {job: project.settings for project, plan in plans.items() for job in plan.jobs}
        planned = sum(plans.values(), JobPlan())
        self.console.diagnose([*(d for r in planned.refused for d in r.diagnostics), *planned.warnings])
        found = {job: skipped_result(job) for job in planned.jobs if job.skipped}
        found |= self._cached_results(job for job in planned.jobs if not job.skipped)
        if names:
            if planned.names is not None:
                _check_names(names, planned.names)
            others = (job for job in planned.jobs if job.name not in names)
            found |= {job: replace(skipped_result(job), message="not selected by `--instance`") for job in others}
        rest = [job for job in self._settings if job not in found]
        rest = [job.with_proof_verdict(found[job.proof].verdict) if job.proof in found else job for job in rest]
        found |= self._cached_results(job for job in rest if job.proved)
        rest = [job for job in rest if job not in found]
        failed = bool(planned.refused) or any(map(is_failure, found.values()))
        return found | self._run_jobs(rest, stopped=self.fail_fast and failed)

    def _report_of(
        self, project: Project, plan: JobPlan, found: Mapping[Job, Result], projects: Projects | None
    ) -> Report:
        """The results of one project in order, and its warnings. With `deny-warnings`, each file with one is a failure.

        The `projects` are given if the plan has all jobs of this one.
        """
        settings, results = project.settings, [*plan.refused, *(found[job] for job in plan.jobs)]
        others = projects.skippable_files(project) if projects and settings.skip else ()
        unused = list(stale_settings(settings, plan.jobs, results, projects is not None, others))
        self.console.diagnose(unused)
        of_searches = {warning.order: warning for job in plan.jobs for warning in self._search_warnings.get(job, ())}
        report = Report((*results, *plan.gaps), (*plan.warnings, *of_searches.values(), *unused))
        failures = warning_failures(report) if settings.deny_warnings else ()
        return replace(report, results=(*report.results, *failures))

    def _cached_results(self, jobs: Iterable[Job]) -> dict[Job, Result]:
        found = {}
        for job in jobs:
            if (known := JobVerdict.from_cache(self.cache, job.verdict_key)) is not None:
                found[job] = job_result(self._settings[job], job, known, cached=True)
                self._record_warnings(job, known)
        return found

    def _record_warnings(self, job: Job, checked: JobVerdict) -> None:
        """Keeps the warnings of a search, and prints those that no other instance has had."""
        self._search_warnings[job] = checked.warnings
        new = {each.order: each for each in checked.warnings if each.order not in self._printed}
        self._printed.update(new)
        self.console.diagnose(new.values())

    def _run_jobs(self, jobs: list[Job], *, stopped: bool) -> dict[Job, Result]:
        """Runs jobs and returns their results. With `--fail-fast`, stops after the first failure."""
        from quorate.ci.pool import Pool

        found: dict[Job, Result] = {}
        if jobs and not stopped:
            ordered = jobs if self.fail_fast else order_jobs(jobs)
            pool = Pool(ordered, min(self.slots, len(jobs)))
            with _forward_interrupts(pool):
                for job, result in self._stream_results(pool, len(jobs)):
                    found[job] = result
                    stopped = self.fail_fast and is_failure(result)
                    if stopped:
                        pool.stop()
            if pool.interrupted:
                return {job: found.get(job) or job_result(self._settings[job], job, JobInterrupted()) for job in jobs}
        if not stopped:
            return found
        why = "another check failed, and `--fail-fast` is set"
        return {job: found.get(job) or not_run_result(job, why) for job in jobs}

    def _stream_results(self, pool: Pool, number: int) -> Iterator[tuple[Job, Result]]:
        """Yields each result when it arrives, after it has been cached and shown."""
        from quorate.cli.output.ci_progress import Board

        with Board(self.console, number) as board:
            for event in pool.events():
                if not isinstance(event, JobFinished):
                    board.show_event(event)
                    continue
                result = job_result(self._settings[event.job], event.job, event.answer)
                if isinstance(event.answer, JobVerdict):
                    event.answer.store_if_final(self.cache, event.job.verdict_key, result.known)
                    self._record_warnings(event.job, event.answer)
                self.console.diagnose(result.diagnostics)
                board.show_result(event.job, result)
                yield event.job, result


def _check_names(names: Iterable[str], known: frozenset[str]) -> None:
    """Raises SpecError (Q0501) for a name that no job has."""
    for name in names:
        if name not in known:
            hint = did_you_mean(name, known) or "`quorate lint --outline` lists the instances"
            raise usage_error("Q0501", f"`--instance`: no spec has an instance or proof `{name}`", hint)


@contextmanager
def _forward_interrupts(pool: Pool) -> Iterator[None]:
    """While the pool runs, the first SIGINT or SIGTERM asks it to stop with partial results. A second one ends the
    command.
    """

    def stop() -> None:
        if pool.interrupted:
            pool.stop()
            raise KeyboardInterrupt
        pool.interrupt()

    before = {each: signal.signal(each, debounce_sigterm(stop)) for each in (signal.SIGINT, signal.SIGTERM)}
    try:
        yield
    finally:
        for each, handler in before.items():
            signal.signal(each, handler)


def _changes_for(project: Project, changed: frozenset[Path] | None) -> frozenset[Path] | None:
    """The changed paths, or None to check everything, as after a change of the settings.

    A file without settings may have had those of any folder, since their `paths` can lead out of it.
    """
    file = project.settings.file
    may_have_lost_settings = file is None and any(path.name in FILES for path in changed or ())
    return (
        None if may_have_lost_settings or (changed and is_affected(file or project.settings.root, changed)) else changed
    )


def _changed_files(projects: Projects, revision: str) -> frozenset[Path]:
    """The files that differ from a revision, and the directories in which anything may.

    These are the directories whose settings may have come or gone, and the places outside of the repository.
    """
    differing = files_changed_since(revision, Path.cwd())
    settings = (path for path in differing if path.name in FILES)
    directories = (path.parent for path in settings if path.name == FILES[0] or not path.with_name(FILES[0]).exists())
    repository = work_tree(Path.cwd()) or Path.cwd()
    places = (place.resolve() for place, _ in projects.places)
    return differing.union(directories, (place for place in places if not place.is_relative_to(repository)))
