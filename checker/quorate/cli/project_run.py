"""The work of `quorate ci`: plans the jobs of a project, and runs those that have no cached verdict."""

from __future__ import annotations

import os
import signal
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

from quorate.ci.checked import JobVerdict
from quorate.ci.git_changes import files_changed_since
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
from quorate.ci.model_jobs import is_tla_file, models_at, plan_models, project_models, unchecked_configurations
from quorate.ci.plan import JobPlan, find_specs, order_jobs, plan_specs
from quorate.ci.settings import ProjectSettings
from quorate.cli.errors import usage_error
from quorate.cli.exit_codes import Exit, exit_code_for, worst_exit_code
from quorate.cli.interrupts import debounce_sigterm
from quorate.cli.output.console import Console
from quorate.cli.output.report_files import report_of, utc_timestamp
from quorate.report.formats.cache import VerdictCache, untrusted_cache_warnings
from quorate.report.results import Report, Result
from quorate.source import Diagnostic, did_you_mean
from quorate.verdict import Outcome

if TYPE_CHECKING:
    from quorate.ci.pool import Pool

_MAX_NAMED = 20


class ProjectRun:
    """Runs the jobs for a set of files, and reuses cached verdicts."""

    def __init__(self, settings: ProjectSettings, cache: bool, console: Console, slots: int, fail_fast: bool) -> None:
        self.settings, self.console, self.slots, self.fail_fast = settings, console, slots, fail_fast
        self.cache = VerdictCache.default() if cache else VerdictCache(None)
        self._search_warnings: dict[tuple[object, ...], Diagnostic] = {}
        console.diagnose(untrusted_cache_warnings() if cache else ())

    def run_and_report(
        self, paths: Sequence[str], revision: str | None, names: Sequence[str] = (), edited: Sequence[str] = ()
    ) -> Report:
        """The results for the specs and models at these paths, or of the project, that differ from a revision.

        With `names`, jobs of other names are skipped. With `edited` files of TLA+, only the paths count, and the models
        of the project that read one of these files.
        """
        started, settings, changed = utc_timestamp(), self.settings, _changed_files(self.settings, revision)
        others = [each for each in paths if not is_tla_file(each)]
        models = project_models(settings, () if edited else others)
        specs = find_specs(settings, others) if others or not (paths or edited) else ()
        if edited:
            touched = frozenset(Path(each).resolve() for each in (*edited, *filter(os.path.isdir, others)))
            own = plan_models(settings, models, self.cache, touched)
        else:
            own = plan_models(settings, chosen := models_at(models, paths), self.cache, changed)
            self._note_unlisted_configs(unchecked_configurations(settings, chosen, paths))
        planned = plan_specs(settings, specs, self.cache, changed) + own
        results, warnings = self._run_plan(planned, names, whole=not (paths or names or edited) and changed is None)
        if not results and (revision is not None or edited):
            self.console.note(
                "no model of the project reads these files" if edited else f"no spec differs from {revision}"
            )
        report = report_of(results, warnings, started=started)
        return _with_exit_code(settings, report, nothing_is_fine=revision is not None or bool(edited))

    def _note_unlisted_configs(self, files: Sequence[str]) -> None:
        if files:
            more = f" and {len(files) - _MAX_NAMED} more" * (len(files) > _MAX_NAMED)
            advice = "`quorate init` proposes settings for them"
            self.console.note(
                f"not checked, because no `[[module]]` lists them: {', '.join(files[:_MAX_NAMED])}{more}; {advice}"
            )

    def _run_plan(
        self, planned: JobPlan, names: Sequence[str], *, whole: bool
    ) -> tuple[list[Result], list[Diagnostic]]:
        """The results in order of files and instances, and all warnings. `whole`: these are all jobs of the project."""
        self.console.diagnose([*(d for r in planned.refused for d in r.diagnostics), *planned.warnings])
        found = {job: skipped_result(job) for job in planned.jobs if job.skipped}
        found |= self._cached_results(planned)
        if names:
            if planned.names is not None:
                _check_names(names, planned.names)
            others = (job for job in planned.jobs if job.name not in names)
            found |= {job: replace(skipped_result(job), message="not selected by `--instance`") for job in others}
        rest = [job for job in planned.jobs if job not in found]
        failed = bool(planned.refused) or any(map(is_failure, found.values()))
        found |= self._run_jobs(rest, stopped=self.fail_fast and failed)
        results = [*planned.refused, *(found[job] for job in planned.jobs)]
        unused = list(stale_settings(self.settings, planned.jobs, results, whole))
        self.console.diagnose(unused)
        return [*results, *planned.gaps], [*planned.warnings, *self._search_warnings.values(), *unused]

    def _cached_results(self, planned: JobPlan) -> dict[Job, Result]:
        found = {}
        for job in (each for each in planned.jobs if not each.skipped):
            if (known := JobVerdict.from_cache(self.cache, job.key)) is not None:
                found[job] = job_result(self.settings, job, known, cached=True)
                self._print_new_warnings(known)
        return found

    def _print_new_warnings(self, checked: JobVerdict) -> None:
        """Prints the warnings that no other instance has had."""
        new = {each.order: each for each in checked.warnings if each.order not in self._search_warnings}
        self._search_warnings.update(new.items())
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
                return {job: found.get(job) or job_result(self.settings, job, JobInterrupted()) for job in jobs}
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
                result = job_result(self.settings, event.job, event.answer)
                if isinstance(event.answer, JobVerdict):
                    event.answer.store_if_final(self.cache, event.job.key, result.known)
                    self._print_new_warnings(event.answer)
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


def _changed_files(settings: ProjectSettings, revision: str | None) -> frozenset[Path] | None:
    """The files that differ from a revision, or None to check all, which includes a change of the settings."""
    if revision is None:
        return None
    differing = files_changed_since(revision, Path.cwd())
    return None if settings.file is not None and settings.file.resolve() in differing else differing


def _with_exit_code(settings: ProjectSettings, report: Report, *, nothing_is_fine: bool) -> Report:
    """The report with its exit code. With `deny-warnings`, each file with warnings is a failure."""
    if settings.deny_warnings:
        report = replace(report, results=(*report.results, *warning_failures(report)))
    codes = [exit_code_for(r.outcome) for r in report.results if r.outcome is not Outcome.SKIPPED]
    code = Exit.OK if not report.results and nothing_is_fine else worst_exit_code(codes)
    return replace(report, exit_code=int(code))
