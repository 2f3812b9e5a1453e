"""`quorate ci`: checks all instances and proofs of a project, and writes reports for CI systems."""

from __future__ import annotations

import os
import signal
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from quorate.cli.exit_codes import Exit, of_outcome, worst
from quorate.cli.options import console_options, duration, memory
from quorate.cli.output.console import Console
from quorate.cli.output.report_files import Formats, JsonCommand, format_options, now, report_of
from quorate.support.machine import cores

if TYPE_CHECKING:
    from quorate.ci.cache import VerdictCache
    from quorate.ci.jobs import Job
    from quorate.ci.plan import JobPlan
    from quorate.ci.pool import Pool
    from quorate.ci.settings import ProjectSettings
    from quorate.report.results import Report, Result
    from quorate.source import Diagnostic


@click.command("ci", cls=JsonCommand)
@click.argument("paths", nargs=-1, type=click.Path(), metavar="[PATH]...")
@click.option(
    "--config", type=click.Path(), metavar="FILE", help="Settings file; default: quorate.toml or pyproject.toml."
)
@click.option("--jobs", type=click.IntRange(1, 256), metavar="N", help="Number of parallel jobs; default: all cores.")
@click.option("--timeout", callback=duration, metavar="SECONDS", help="Time limit for each instance and proof: 90, 5m.")
@click.option("--memory", callback=memory, metavar="SIZE", help="Memory limit for each instance, such as 2G.")
@click.option(
    "--assurance",
    type=click.Choice(["bounded", "exhaustive", "proved"]),
    help="Required assurance of each verdict; `proved` requires a proof of each spec.",
)
@click.option("--fail-fast", is_flag=True, help="Stop after the first failure.")
@click.option(
    "--changed", metavar="REV", help="Check only specs that changed since the merge base with the git revision REV."
)
@click.option("--cache/--no-cache", default=True, help="Reuse verdicts of specs that did not change.")
@click.option(
    "--github/--no-github", default=None, help="Write annotations and a summary for GitHub Actions; default: detect."
)
@format_options
@console_options
def command(
    paths: tuple[str, ...],
    config: str | None,
    jobs: int | None,
    fail_fast: bool,
    changed: str | None,
    cache: bool,
    github: bool | None,
    formats: Formats,
    console: Console,
    **limits: Any,
) -> Exit:
    """Check all instances and proofs of all specs in each PATH.

    Without PATH, checks the specs named in the settings, or all below the working directory. Specs that did not change
    since the last check are not checked again. For the settings, see `quorate explain ci`.
    """
    from quorate.ci.cache import VerdictCache, distrusted
    from quorate.ci.plan import find_specs

    started = now()
    here = os.environ.get("GITHUB_ACTIONS") == "true" if github is None else github
    settings = _settings(config, limits)
    store = VerdictCache.default() if cache else VerdictCache(None)
    console.diagnose(distrusted() if cache else ())
    session = ProjectRun(settings, store, console, jobs or cores(), fail_fast)
    results, warnings = session.run(find_specs(settings, paths), _changed(settings, changed), whole=not paths)
    if not results and changed is not None:
        console.note(f"no spec differs from {changed}")
    report = _finished(settings, report_of(results, warnings, started=started), nothing_is_fine=changed is not None)
    if not formats.fill_stdout:
        _print(console, report)
    formats.write(console, report)
    if here:
        _report_to_github(console, report, formats)
    return Exit(report.exit_code)


def _settings(config: str | None, limits: dict[str, Any]) -> ProjectSettings:
    """The settings of the project, overridden by the options of the command line."""
    from quorate.ci.settings import Override, find_settings

    settings = find_settings(Path.cwd(), None if config is None else Path(config))
    given = {name: value for name, value in limits.items() if value is not None}
    return replace(settings, overrides=(*settings.overrides, Override("*", given))) if given else settings


def _changed(settings: ProjectSettings, revision: str | None) -> frozenset[Path] | None:
    """The files that differ from a revision, or None to check all, which includes a change of the settings."""
    from quorate.ci.git_changes import changed_since

    if revision is None:
        return None
    differing = changed_since(revision, Path.cwd())
    return None if settings.file is not None and settings.file.resolve() in differing else differing


def _finished(settings: ProjectSettings, report: Report, *, nothing_is_fine: bool) -> Report:
    """The report with its exit code. With `deny-warnings`, each file with warnings is a failure."""
    from quorate.ci.job_results import denied
    from quorate.verdict import Outcome

    if settings.deny_warnings:
        report = replace(report, results=(*report.results, *denied(report)))
    codes = [of_outcome(r.outcome) for r in report.results if r.outcome is not Outcome.SKIPPED]
    code = Exit.OK if not report.results and nothing_is_fine else worst(codes)
    return replace(report, exit_code=int(code))


# --- jobs -----------------------------------------------------------------------------------------


@dataclass
class ProjectRun:
    """Runs the jobs for a set of files, and reuses cached verdicts."""

    settings: ProjectSettings
    cache: VerdictCache
    console: Console
    slots: int
    fail_fast: bool

    def run(
        self, files: Iterable[str], changed: frozenset[Path] | None, *, whole: bool
    ) -> tuple[list[Result], list[Diagnostic]]:
        """The results in order of files and instances, and all warnings. `whole`: these are all files of the
        project.
        """
        from quorate.ci.job_results import skipped, stale
        from quorate.ci.plan import plan

        planned = plan(self.settings, files, self.cache, changed)
        self.console.diagnose([*(d for r in planned.refused for d in r.diagnostics), *planned.warnings])
        found = {job: skipped(job) for job in planned.jobs if job.skipped}
        found |= self._cached(planned)
        rest = [job for job in planned.jobs if job not in found]
        failed = bool(planned.refused) or self._has_failure(found.values())
        found |= self._done(rest, stopped=self.fail_fast and failed)
        results = [*planned.refused, *(found[job] for job in planned.jobs)]
        unused = list(stale(self.settings, planned.jobs, results, whole and changed is None))
        self.console.diagnose(unused)
        return results, [*planned.warnings, *unused]

    def _has_failure(self, results: Iterable[Result]) -> bool:
        from quorate.ci.job_results import is_failure

        return any(map(is_failure, results))

    def _cached(self, planned: JobPlan) -> dict[Job, Result]:
        from quorate.ci.job_results import result_of

        known = {job: self.cache.verdict(job.key) for job in planned.jobs if not job.skipped}
        return {job: result_of(self.settings, job, v, cached=True) for job, v in known.items() if v is not None}

    def _done(self, jobs: list[Job], *, stopped: bool) -> dict[Job, Result]:
        """Runs jobs and returns their results. With `--fail-fast`, stops after the first failure."""
        from quorate.ci.job_events import Interrupted
        from quorate.ci.job_results import not_run, result_of
        from quorate.ci.plan import in_order
        from quorate.ci.pool import Pool

        found: dict[Job, Result] = {}
        if jobs and not stopped:
            ordered = jobs if self.fail_fast else in_order(jobs)
            pool = Pool(ordered, min(self.slots, len(jobs)))
            with _interrupts(pool):
                for result in self._results(pool, len(jobs)):
                    found[result[0]] = result[1]
                    stopped = self.fail_fast and self._has_failure([result[1]])
                    if stopped:
                        pool.stop()
            if pool.interrupted:
                return {job: found.get(job) or result_of(self.settings, job, Interrupted()) for job in jobs}
        if not stopped:
            return found
        why = "another check failed, and `--fail-fast` is set"
        return {job: found.get(job) or not_run(job, why) for job in jobs}

    def _results(self, pool: Pool, number: int) -> Iterator[tuple[Job, Result]]:
        """Yields each result when it arrives, after it has been cached and shown."""
        from quorate.ci.job_events import Finished
        from quorate.ci.job_results import result_of
        from quorate.cli.output.ci_progress import Board
        from quorate.verdict import Verdict

        with Board(self.console, number) as board:
            for event in pool.events():
                if not isinstance(event, Finished):
                    board.show(event)
                    continue
                if isinstance(event.answer, Verdict):
                    self.cache.keep_verdict(event.job.key, event.answer)
                result = result_of(self.settings, event.job, event.answer)
                self.console.diagnose(result.diagnostics)
                board.done(event.job, result)
                yield event.job, result


@contextmanager
def _interrupts(pool: Pool) -> Iterator[None]:
    """While the pool runs, the first SIGINT or SIGTERM asks it to stop with partial results. A second one ends the
    command.
    """

    def stop(number: int, _: Any) -> None:
        if pool.interrupted:
            pool.stop()
            raise KeyboardInterrupt
        pool.interrupt()

    before = {each: signal.signal(each, stop) for each in (signal.SIGINT, signal.SIGTERM)}
    try:
        yield
    finally:
        for each, handler in before.items():
            signal.signal(each, handler)


# --- output --------------------------------------------------------------------------------------


def _print(console: Console, report: Report) -> None:
    """Prints the failures with their traces, a table of all results, and a summary line."""
    from quorate.report.findings import remarks
    from quorate.report.text.summary import failures, overview, tally

    look = console.look
    if not console.quiet:
        blocks = [*failures(report, look), overview(report, look)]
        blocks += ["\n".join(f"warning: {f.title} ({f.source}:{f.line})" for f in remarks(report.results))]
        if text := "\n\n".join(block for block in blocks if block):
            console.out(text + "\n")
    console.out(tally(report, look))


def _report_to_github(console: Console, report: Report, formats: Formats) -> None:
    """Prints annotations, and appends the summary and the outcome to the files of the GitHub runner.

    Annotations go to stderr if stdout is used by a report. The runner reads both.
    """
    from quorate.report.formats.github import summary, workflow_commands

    console.commands(workflow_commands(report), on_stderr=formats.fill_stdout)
    _append("GITHUB_STEP_SUMMARY", summary(report))
    _append("GITHUB_OUTPUT", f"exit-code={report.exit_code}\noutcome={Exit(report.exit_code).name.lower()}\n")


def _append(variable: str, text: str) -> None:
    """Appends to the file in an environment variable of the runner. Raises SpecError (Q0715) if it fails."""
    from quorate.cli.errors import usage

    if not (path := os.environ.get(variable)):
        return
    try:
        with open(path, "a", encoding="utf-8") as file:
            file.write(text)
    except OSError as error:
        raise usage(
            "Q0715", f"`{path}` cannot be written: {error.strerror}", f"check the environment variable `{variable}`"
        ) from None
