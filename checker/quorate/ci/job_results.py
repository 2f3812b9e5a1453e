"""Results of jobs: compares the answer of a job with the requirements of the project.

A result is a success only if the answer has the required assurance and meets all expectations.
"""

import glob
from collections.abc import Collection, Iterable, Iterator
from dataclasses import replace

from quorate.ci.checked import JobVerdict
from quorate.ci.job_events import JobAnswer, JobInterrupted, Overrun
from quorate.ci.jobs import Job
from quorate.ci.settings import JobLimits, ProjectSettings, Required, matches_pattern
from quorate.ci.spec_files import is_tla_file
from quorate.report.findings import collect_findings
from quorate.report.results import Report, Result, invalid_result
from quorate.report.text.unchecked import unchecked_warning
from quorate.source import Diagnostic, Severity, SpecError
from quorate.support.children import Crash
from quorate.verdict import Assurance, Outcome, Status, Verdict
from quorate.verdict.agenda import NO_ERRORS, WHOLE_PROOF, Standing, Topic
from quorate.verdict.check import COMPLETE, ERROR_NAMES, Entry, checklist, outcome, uncovered

_ACCEPTED: dict[Required, frozenset[Assurance]] = {
    "sampled": COMPLETE | {Assurance.BOUNDED, Assurance.SAMPLED},
    "bounded": COMPLETE | {Assurance.BOUNDED},
    "exhaustive": COMPLETE,
    "proved": COMPLETE,  # the proof is a job of its own
}

_FINISHED = (Outcome.PASSED, Outcome.KNOWN, Outcome.NOTHING)
"""After any other outcome, the search may have ended before a known violation."""


def job_result(settings: ProjectSettings, job: Job, answer: JobAnswer, *, cached: bool = False) -> Result:
    """Return the result of a job. If the job fails despite an entry in the baseline, the message says why."""
    result = _answer_to_result(settings, job, answer, cached=cached)
    if settings.baseline_patterns(settings.relative(job.file), job.name) and (why := _why_not_excused(result)):
        return replace(result, message="; ".join(filter(None, (result.message, why))))
    return result


def _answer_to_result(settings: ProjectSettings, job: Job, answer: JobAnswer, *, cached: bool) -> Result:
    plain = Result(
        job.file, job.name, job.kind, Outcome.INTERNAL, place=job.place, cached=cached, digest=job.outline.digest
    )
    match answer:
        case SpecError():
            return replace(invalid_result(answer.diagnostics, job.file, job.name), kind=job.kind, place=job.place)
        case Crash():
            diagnostics = (_internal_error(answer, job),)
            return replace(plain, message=answer.message, diagnostics=diagnostics)
        case Overrun():
            return replace(plain, outcome=Outcome.BUDGET, message=answer.message)
        case JobInterrupted():
            return replace(plain, outcome=Outcome.INTERRUPTED, message="interrupted")
        case JobVerdict(verdict):
            return _assess_verdict(settings, job, plain, verdict)


def _internal_error(crash: Crash, job: Job) -> Diagnostic:
    """Return the error for a job that crashed."""
    hint = "please report it with the spec; `quorate check --debug` or `quorate prove --debug` shows the traceback"
    return Diagnostic("Q0720", f"internal error in {job.file} {job.name} ({crash.message})", hint=hint)


def _assess_verdict(settings: ProjectSettings, job: Job, result: Result, verdict: Verdict) -> Result:
    """Return the result with its outcome, given the baseline and the required assurance."""
    path = settings.relative(job.file)
    is_sample = bool(job.limits.hunt) or _has_drawn_values(verdict)  # `_weakening_text` then names the cause
    verdict = replace(verdict, accepts_sample=job.limits.assurance == "sampled" or is_sample)
    names = dict.fromkeys((*(p.name for p in verdict.failures), *_excusable_gaps(verdict)))
    excused = tuple(name for name in names if any(matches_pattern(b, path, job.name, name) for b in settings.baseline))
    result = replace(result, verdict=verdict, outcome=outcome(verdict, excused), known=excused)
    result = replace(result, accepted=_ACCEPTED[job.limits.assurance])
    if result.outcome is not verdict.outcome and (entries := uncovered(verdict, excused)):
        return replace(result, message=unchecked_warning(entries, verdict))  # the verdict knows no baseline
    holding = {p.name for p in verdict.properties if p.status is Status.HOLDS}
    relying = tuple(p.name for p in job.outline.liveness if p.assumes_delivery and p.name in holding)
    result = replace(result, assume_delivery=relying)
    if result.unchecked_entries and (weakness := _weakening_text(job.limits, verdict, result.unchecked_entries)):
        return replace(
            result, outcome=Outcome.WEAK, message=f"{weakness}, but the settings require {job.limits.assurance}"
        )
    return result


def _excusable_gaps(verdict: Verdict, excused: Collection[str] = ()) -> Iterator[str]:
    """Yield the names of the undecided entries that a baseline can excuse."""
    entries = () if verdict.cut else checklist(verdict, excused)
    undecided = (entry for entry in entries if entry.standing is Standing.UNDECIDED)
    return (entry.item.name for entry in undecided if entry.result or entry.item == WHOLE_PROOF)


def _why_not_excused(result: Result) -> str:
    """Return why the baseline does not excuse a failure.

    Empty for a success, and for a new violation, which has its run.
    """
    verdict = result.verdict
    cannot = "`baseline` cannot excuse"
    if result.outcome is Outcome.BUDGET:
        return f"{cannot} a limit, so raise it or use `skip`"
    if result.outcome is Outcome.WEAK:
        return f"{cannot} this, so lower `assurance`"
    if result.outcome is Outcome.INVALID:
        return f"{cannot} an error, so correct it or use `skip`"
    if verdict is None or result.outcome not in (Outcome.VIOLATED, Outcome.UNKNOWN):
        return ""
    if any(map(result.is_new, verdict.failures)):
        return ""
    if any(p.is_error for p in verdict.failures):
        return f"{cannot} an error in a step or formula, because no search continues after it"
    failing = [entry.item for entry in result.entries if entry.standing in (Standing.FAILED, Standing.UNDECIDED)]
    if lines := [item.name for item in failing if item.topic is Topic.EXPECTATION]:
        return f"{cannot} `{lines[0]}`, so correct or delete this line"
    is_covered = NO_ERRORS not in failing or verdict.error_free_but_liveness
    if is_covered and (names := list(_excusable_gaps(verdict, result.known))):
        return f"`baseline` does not list {', '.join([name for name in names if name != WHOLE_PROOF.name] or names)}"
    return f"{cannot} a search that has not covered all states"


def _has_drawn_values(verdict: Verdict) -> bool:
    return verdict.assurance is Assurance.SAMPLED and verdict.seed is None  # walks have a seed


def _weakening_text(limits: JobLimits, verdict: Verdict, unchecked: Iterable[Entry]) -> str:
    """How the settings or a module have weakened the search, or an empty text."""
    if limits.hunt:
        return "sampled by a hunt"
    if _has_drawn_values(verdict):
        return "sampled with the random values of the module"
    is_bounded = verdict.depth_bound is not None or any(entry.assurance is Assurance.BOUNDED for entry in unchecked)
    depth = limits.depth if verdict.depth_bound is None else verdict.depth_bound
    return f"bounded to depth {depth}" if is_bounded and limits.assurance != "bounded" else ""


def skipped_result(job: Job) -> Result:
    """Return the result of a job that the settings exclude."""
    return Result(job.file, job.name, job.kind, Outcome.SKIPPED, message="excluded by `skip`", place=job.place)


def not_run_result(job: Job, why: str) -> Result:
    """Return the result of a job that was not started, or was stopped without an answer."""
    return Result(job.file, job.name, job.kind, Outcome.NOT_RUN, message=why, place=job.place)


def is_failure(result: Result) -> bool:
    """Return whether a result ends a run with `--fail-fast`."""
    return result.outcome not in (Outcome.PASSED, Outcome.KNOWN, Outcome.SKIPPED)


# --- results for the whole project ----------------------------------------------------------------------------------


def warning_failures(report: Report) -> Iterator[Result]:
    """Yield a failure for each file with warnings, for projects with `deny-warnings`."""
    titles: dict[str, list[str]] = {}
    for finding in collect_findings(report):
        if finding.level == "warning":
            titles.setdefault(finding.source, []).append(finding.title)
    for file, file_titles in titles.items():
        yield Result(file, "warnings", "file", Outcome.VIOLATED, message="; ".join(file_titles))


def stale_settings(
    settings: ProjectSettings, jobs: Iterable[Job], results: Iterable[Result], whole: bool, others: Iterable[str] = ()
) -> Iterator[Diagnostic]:
    """Yield warnings about settings without effect.

    These are known violations that no longer occur and, if the `whole` project was checked, patterns without a match.
    `skip` can also be meant for `others`, which have no job.
    """
    jobs = list(jobs)
    excluded = {(job.file, job.name) for job in jobs if job.skipped}
    results = [r for r in results if (r.file, r.name) not in excluded]
    checked = [(settings.relative(r.file), r) for r in results if r.verdict is not None]
    for entry in settings.baseline:
        matching = [r for path, r in checked if matches_pattern(entry, path, r.name)]
        is_covered = whole or (matching and not glob.has_magic(entry.partition(":")[0]))
        if is_covered and all(_rules_out(r, settings.relative(r.file), entry) for r in results):
            yield _stale_warning(settings, f"`{entry}` in `baseline` was not violated", "delete it")
    if whole:
        places = [(settings.relative(job.file), job.name) for job in jobs]
        places += [(settings.relative(file), "") for file in others]
        patterns = [("skip", p) for p in settings.skip]
        patterns += [("override", o.match) for o in settings.overrides if o.match != "*"]  # as for the command line
        for setting, pattern in patterns:
            is_left_out = setting == "skip" and is_tla_file(pattern) and glob.glob(pattern, root_dir=settings.root)
            if not is_left_out and not any(matches_pattern(pattern, path, name) for path, name in places):
                yield _stale_warning(
                    settings, f"`{pattern}` in `{setting}` has no match", "write FILE or FILE:INSTANCE"
                )


def _rules_out(result: Result, path: str, entry: str) -> bool:
    """Return whether a result shows that its job has none of the violations that an entry of the baseline matches.

    This is also true if the entry is not about the job.
    """
    look = result.verdict.look if result.verdict is not None else None
    if result.outcome not in _FINISHED or (look and (look.run or look.cut)):  # a look ends at its first run
        return not _entry_concerns_job(entry, path, result.name)
    return not any(matches_pattern(entry, path, result.name, name) for name in _possible_violations(result))


def _possible_violations(result: Result) -> Iterator[str]:
    """Yield the names of the violations that the result does not exclude. The known ones are among them."""
    for entry in result.entries:
        if entry.assurance not in COMPLETE:
            yield from ERROR_NAMES.values() if entry.item == NO_ERRORS else [entry.item.name]


def _entry_concerns_job(entry: str, path: str, name: str) -> bool:
    """Return whether an entry matches a job or, without a `name`, may match one of a file that was not loaded."""
    return matches_pattern(":".join(entry.split(":")[: 2 if name else 1]), path, name)


def _stale_warning(settings: ProjectSettings, message: str, hint: str) -> Diagnostic:
    return Diagnostic("Q0733", f"`{settings.file}`: {message}", hint=hint, severity=Severity.WARNING)
