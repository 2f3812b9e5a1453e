"""The work for one plan: run it, and judge the run."""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import Any

from quorate.conform.conformance import ConformanceOptions, make_inconclusive
from quorate.conform.resolve.map_file import NameMap
from quorate.conform.runs import RunChecker, RunCoverage
from quorate.harness.faults import Crash
from quorate.harness.judge import CHECK_SECONDS, HISTORY_FILE, TRACE_FILE, judge_run, lines_text
from quorate.harness.plan import Plan
from quorate.harness.plan_file import plan_text
from quorate.harness.simulation import Program, Record, simulate
from quorate.harness.workloads import WORKLOADS
from quorate.language import ir
from quorate.source import Diagnostic, SpecError
from quorate.support.budget import ProcessorStopwatch
from quorate.support.frozen import frozen
from quorate.verdict import Conforms
from quorate.verdict.program import Judgement

type Files = tuple[tuple[str, str], ...]

PLAN_FILE, MESSAGES_FILE, STDERR_FILE = "plan.json", "messages.ndjson", "nodes.stderr"

_MISFIT_HINT = "if the program's messages differ from those of the spec, translate them: `quorate explain testing`"
_PATIENCE = 3


class UnreadableRun(SpecError):
    """The error for a run whose trace or history is malformed. It refers to the `files` of the run."""

    def __init__(self, diagnostics: Iterable[Diagnostic], files: Files) -> None:
        super().__init__(diagnostics)
        self.files = files

    def __reduce__(self) -> Any:
        return UnreadableRun, (self.diagnostics, self.files)


@frozen
class Subject:
    """The parts that all runs of a test share. A failure is saved in `directory`."""

    spec: ir.Spec
    program: Program
    renaming: NameMap
    overrides: Mapping[str, str]
    max_states: int
    directory: str

    def open_checker(self) -> RunChecker:
        options = ConformanceOptions(self.max_states, CHECK_SECONDS, self.overrides, clock=ProcessorStopwatch)
        return RunChecker(self.spec, self.renaming, options)


@frozen
class Job:
    """A plan to run, perhaps only `until` a time. If it `is_patient`, each start of a node gets more real time."""

    plan: Plan
    until: float | None = None
    is_patient: bool = False


@frozen
class Trial:
    """A run and its judgement. `untested` has the reason for each invariant that was not tested in full."""

    job: Job
    record: Record
    judgement: Judgement
    coverage: RunCoverage
    untested: Mapping[str, str]

    @property
    def failure_time(self) -> float | None:
        """The time until which the run must go on to fail; None if it needs its last requests."""
        trace, failure = self.judgement.trace, self.judgement.failure
        if self.judgement.fault.startswith("deviation") and trace.fault is not None:
            time = self.record.trace.times[trace.fault.line - 1]
        elif failure is not None and self.judgement.fault == failure.kind:
            time = failure.time
        else:
            return self.record.until
        return time if time < self.job.plan.seconds + self.job.plan.calm else None


def files_of(record: Record) -> Files:
    """Return the name and the text of each file in which a run is saved."""
    return (
        (PLAN_FILE, plan_text(record.plan)),
        (TRACE_FILE, lines_text(record.trace.lines)),
        (HISTORY_FILE, lines_text(record.history)),
        (MESSAGES_FILE, "".join(f"{line}\n" for line in record.messages)),
        (STDERR_FILE, "".join(f"==> {node} <==\n{text}\n" for node, text in record.stderr.items())),
    )


def try_job(subject: Subject, checker: RunChecker, job: Job) -> Trial:
    """Raises SpecError if the program cannot be started, or its run cannot be read.

    A crash can hide an exception that its node would never have handled. If so, return the trial without that crash.
    """
    start_seconds = subject.program.answer_seconds * (_PATIENCE if job.is_patient else 1)
    program = replace(subject.program, start_seconds=start_seconds)
    trial = _judge(subject, checker, job, simulate(subject.spec, program, job.plan, job.until))
    if trial.record.until is None and not trial.judgement.fault:
        for crash in trial.record.hiding_crashes:
            plan = _without_crashes_from(crash, trial.record.plan)
            record = simulate(subject.spec, program, plan)
            if record.failure is not None or (record.overrun is not None and record.overrun.hides_failure):
                return _judge(subject, checker, replace(job, plan=plan), record)
    return trial


def _without_crashes_from(first: Crash, plan: Plan) -> Plan:
    """Return the plan without this crash, and the later ones of its node."""
    kept = (x for x in plan.items if not (isinstance(x, Crash) and x.node == first.node and x.at >= first.at))
    return replace(plan, items=tuple(kept))


def _judge(subject: Subject, checker: RunChecker, job: Job, record: Record) -> Trial:
    workload = WORKLOADS[job.plan.workload or "lin-kv"]  # without one, there is no history
    history = record.history if record.has_last_reads or workload.level != "eventual" else []
    try:
        judgement, checked = judge_run(
            checker, record.trace.lines, history, workload.model, workload.level, subject.directory
        )
    except SpecError as error:
        raise UnreadableRun((_add_seed(each, job.plan.seed) for each in error.diagnostics), files_of(record)) from None
    fault = judgement.trace.fault
    if (
        judgement.trace.answer is Conforms.NO
        and fault
        and (doubt := record.trace.describe_doubt(subject.spec, fault.line))
    ):
        judgement = replace(judgement, trace=make_inconclusive(judgement.trace, doubt))
    judgement = replace(judgement, failure=record.failure, limit=record.overrun.message if record.overrun else "")
    return Trial(job, record, judgement, checked.coverage, dict(checked.untested))


def _add_seed(diagnostic: Diagnostic, seed: int) -> Diagnostic:
    is_misfit = diagnostic.code in ("Q1002", "Q1003")
    hints = filter(None, (diagnostic.hint, _MISFIT_HINT * is_misfit))
    return replace(
        diagnostic, message=f"in the run of seed {seed}, {diagnostic.message}", hint="; ".join(hints) or None
    )
