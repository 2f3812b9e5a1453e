"""A whole test: the seeds in order until one fails, which is then repeated and shrunk."""

import json
import statistics
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from itertools import chain
from random import Random

from quorate.harness.options import Campaign, HarnessOptions, prepare_campaign
from quorate.harness.plan import describe_item, round_time
from quorate.harness.pool import Pool, WorkerKilled, WorkerLost
from quorate.harness.reduction import Reduction, without_late_copies
from quorate.harness.simulation import Record
from quorate.harness.tally import Tally
from quorate.harness.trials import Job, Trial, files_of
from quorate.harness.workloads import draw_arguments, find_workload
from quorate.language import ir
from quorate.source import SpecError
from quorate.support.budget import STOPS, Budget, cause_of
from quorate.support.machine import cores
from quorate.support.plurals import count
from quorate.support.resource_limits import lacking_resource
from quorate.verdict import Conforms
from quorate.verdict.outcome import Cut, Outcome, cut_text
from quorate.verdict.program import Judgement, ProgramRun, ProgramVerdict

_RUNS_FOR_EACH_PARTIAL = 20
"""Only one in so many runs may count with its first part alone. More of them may be the sign of a bug."""

_WORK_OF_HALF = 0.1
"""The least share of the time of an undecided check that the first half of its run must need, to count in its place."""

_SHORTEST = 0.1
"""The least share of `--seconds` to which runs are shortened."""

_BURST = 0.75
"""If half of the events come after this share of a run, they may be a bug, which a shorter run would hide."""

_CALM_AND_LAST_REQUESTS = 1.4
"""The usual time from the last fault to the end of a run, as a multiple of the calm."""


def run_campaign(
    spec: ir.Spec, command: Sequence[str], options: HarnessOptions, progress: Callable[[str], None] = lambda _: None
) -> ProgramVerdict:
    """Test a program. `progress` often gets a few words about the work. Raises SpecError."""
    return _Tester(prepare_campaign(spec, command, options), tuple(command), progress).test()


class _Tester:
    def __init__(self, campaign: Campaign, command: tuple[str, ...], progress: Callable[[str], None]) -> None:
        self.campaign, self.command = campaign, command
        self.checker = campaign.subject.open_checker()
        self.budget = Budget(campaign.options.timeout)
        self.stage = "starting"
        self.pool = Pool(campaign.subject, campaign.options.jobs or cores(), self.budget, lambda: progress(self.stage))
        self.tally = Tally(campaign)
        self.failed: Trial | None = None
        self.undecided: Trial | None = None  # the first
        self.undecided_runs = 0
        self.drawn = 0
        self.repeats: bool | None = None
        self.shortened = ""
        self.partial_runs = 0
        self.warnings = dict.fromkeys(_describe_unsent_parameters(campaign))

    def test(self) -> ProgramVerdict:
        cut: Cut = ""
        lost = stopped = ""
        try:
            with self.pool:
                self._try_seeds()
                if self.failed is not None:
                    self._reduce(self.failed)
        except STOPS as error:
            cut = cause_of(error)
        except SpecError as error:
            if self.failed is None:
                raise
            self.repeats = False
            stopped = f"another run of it ends with an error: {error.diagnostics[0].message}"
        except WorkerLost as error:
            lost = f"a worker has failed: {error}"
        except WorkerKilled:
            stopped = "a worker was killed, perhaps because memory ran out; use fewer `--jobs`"
        except OSError as error:
            if not (resource := lacking_resource(error)):
                raise
            stopped = f"the system is out of {resource}; use fewer `--jobs` or `--nodes`"
        return self._verdict(cut, lost, stopped)

    def _try_seeds(self) -> None:
        first: Trial | None = None
        self.stage = f"0 of {count(self.campaign.size, 'seed')}"
        for trial in self._trials():
            first = first or trial
            for what in trial.record.unsimulated:
                self.warnings[f"the program uses {what}, which the preload does not simulate"] = None
            if self.campaign.is_replay and (unused := len(trial.job.plan.items) - len(trial.record.plan.items)):
                self.warnings[f"{count(unused, 'item')} of the plan had no effect in this run"] = None
            if trial.judgement.fault:
                self.failed, self.drawn = trial, len(trial.record.plan.items)
                return
            if trial.judgement.doubt:
                self.undecided = self.undecided or trial
                self.undecided_runs += 1
            self.tally.add(trial)
            self.stage = f"{self.tally.runs:,} of {count(self.campaign.size, 'seed')}"
        assert first is not None
        again = self._repeat(first, first.record.until)
        if again.judgement.fault:
            self.failed, self.drawn = again, len(again.record.plan.items)
        if again.record.messages != first.record.messages:
            self._note_no_repeat(first, again)

    def _trials(self) -> Iterator[Trial]:
        """Return a trial for each seed. One that reaches a limit or is undecided is made again in a shorter form."""
        done = 0
        while done < self.campaign.size:
            for trial in map(_require_trial, self.pool.try_jobs(map(Job, self.campaign.plans(done)))):
                final = self._retry_hang(trial)
                if not final.judgement.fault and self._shorten_runs(final):
                    break
                is_too_long = self._is_too_long_to_judge(final)
                yield self._retry_first_part(final) if is_too_long else final
                done += 1
                if is_too_long or final is not trial:  # the pool has discarded the later jobs
                    break

    def _is_too_long_to_judge(self, trial: Trial) -> bool:
        """Whether a check is undecided although it has rejected no event, which would be the sign of a bug."""
        judgement = trial.judgement
        has_other_cause = judgement.fault or judgement.limit or judgement.trace.fault or judgement.trace.deviations
        return bool(judgement.doubt) and not has_other_cause and not self.campaign.is_replay

    def _retry_first_part(self, trial: Trial) -> Trial:
        """Return the first half of an undecided run if it fails, or may count in its place. Else return the run."""
        seed, until = trial.job.plan.seed, round_time(trial.record.trace.times[-1] / 2)
        self.stage = f"repeating half of seed {seed}"
        part = _require_trial(next(self.pool.try_jobs([Job(trial.record.plan, until)])))
        if part.judgement.fault and part.judgement.fault != "hang":
            return part
        if (
            part.judgement.fault
            or part.judgement.doubt
            or not _is_slow_throughout(trial.judgement, part.judgement)
            or self.partial_runs >= self.campaign.size // _RUNS_FOR_EACH_PARTIAL
        ):
            return trial
        self.partial_runs += 1
        self.warnings[f"seed {seed} counts only until {until:g} s, because {trial.judgement.doubt}"] = None
        return part

    def _retry_hang(self, trial: Trial) -> Trial:
        """Return a second trial in place of a hang, because a first start may compile, and a machine may be busy."""
        if trial.judgement.fault != "hang" or trial.judgement.failure is None:
            return trial
        seed = trial.job.plan.seed
        self.stage = f"repeating a hang of seed {seed}"
        again = _require_trial(next(self.pool.try_jobs([replace(trial.job, is_patient=True)])))
        if again.judgement.fault != "hang":
            self.warnings[f"with seed {seed}, {trial.judgement.failure.message}, but this has not come again"] = None
        return again

    def _shorten_runs(self, trial: Trial) -> bool:
        """Return whether later runs have fewer seconds with faults. The calm stays, because the nodes may need it."""
        plan, overrun = trial.job.plan, trial.record.overrun
        if overrun is None or self.campaign.is_replay:
            return False
        trace = trial.judgement.trace
        is_stuck = trace.answer is not Conforms.YES and (trace.fault or trace.deviations or not trace.cut)
        if overrun.hides_failure or is_stuck:  # a shorter run may lack this sign of a bug
            return False
        if statistics.median(trial.record.trace.times) > _BURST * overrun.time:
            return False
        seconds = float(f"{min(plan.seconds / 2, 0.9 * overrun.time - _CALM_AND_LAST_REQUESTS * plan.calm):.2g}")
        if seconds < self.campaign.options.seconds * _SHORTEST:
            return False
        self.campaign = replace(self.campaign, first=replace(self.campaign.first, seconds=seconds))
        self.shortened = f"faults lasted as little as {seconds:g} s instead of {self.campaign.options.seconds:g} s"
        self.warnings[
            f"from seed {plan.seed} on, a run has faults for {seconds:g} s instead of {plan.seconds:g} s, because "
            f"{overrun.message}; a lower `--seconds` is faster"
        ] = None
        return True

    def _repeat(self, trial: Trial, until: float | None) -> Trial:
        self.stage = f"repeating seed {trial.job.plan.seed}"
        job = Job(without_late_copies(trial.record.plan, until), until)
        return self._retry_hang(_require_trial(next(self.pool.try_jobs([job]))))

    def _reduce(self, failed: Trial) -> None:
        """Repeat a failure, and shrink it if it comes again. A hang is left as it is, because each try would wait."""
        if self.repeats is False or failed.judgement.fault == "hang":
            return
        until = failed.failure_time
        again = self._repeat(failed, until)
        lines = again.record.trace.lines
        is_prefix = lines == failed.record.trace.lines[: len(lines)]
        self.repeats = is_prefix and again.judgement.fault == failed.judgement.fault
        if not self.repeats:
            self._note_no_repeat(failed, again)
            return
        reduction = Reduction(
            self.pool, failed.record.cost, 0 if self.campaign.is_replay else self.campaign.options.shrink
        )
        for best in chain([again], reduction.smaller_trials(again)):
            self.failed = best
            self.stage = f"shrinking seed {best.job.plan.seed}: {count(len(best.record.plan.items), 'item')}"
        if reduction.is_cut_short:
            self.warnings["the failure may not be the smallest: `--shrink 200` tries more plans"] = None
        if best.job.until != best.failure_time:
            last = self._repeat(best, best.failure_time)
            if last.judgement.fault == best.judgement.fault:
                self.failed = last
            else:
                self._note_no_repeat(best, last)

    def _note_no_repeat(self, trial: Trial, again: Trial) -> None:
        self.repeats = False
        self.warnings[_describe_unrepeatable(trial.record, again.record)] = None

    def _verdict(self, cut: Cut, lost: str, stopped: str) -> ProgramVerdict:
        """`lost` describes a bug in a worker, and `stopped` what else has ended the test early."""
        tally, campaign = self.tally, self.campaign
        done = f"after {tally.runs:,} of {count(campaign.size, 'run')}"
        if self.failed is not None and self.failed.record.unsimulated and not _fails_at_any_speed(self.failed):
            outcome, used = Outcome.UNKNOWN, ", ".join(self.failed.record.unsimulated)
            reason = f"a run fails, but the cause may be what the preload does not simulate: {used}"
        elif self.failed is not None:
            outcome, reason = Outcome.VIOLATED, ""
            if cut or lost or stopped:
                self.warnings[f"the failure may not be the smallest: {lost or stopped or cut_text(cut)}"] = None
        elif lost:
            outcome, reason = Outcome.INTERNAL, f"{lost}, {done}"
        elif stopped:
            outcome, reason = Outcome.BUDGET, f"{done}, {stopped}"
        elif cut:
            outcome = Outcome.INTERRUPTED if cut == "interrupted" else Outcome.BUDGET
            reason = f"{cut_text(cut)}, {done}"
        elif self.undecided:
            outcome = Outcome.UNKNOWN
            reason = f"{self.undecided_runs:,} of {count(tally.runs, 'run')} could not be decided, and none has failed"
        elif reason := tally.why_vacuous():
            outcome = Outcome.NOTHING
        elif reason := tally.why_open():
            outcome = Outcome.UNKNOWN
        else:
            outcome = Outcome.PASSED
        partial = f"only the first half of {count(self.partial_runs, 'run')} could be checked"
        shown = self.failed or self.undecided
        workload = find_workload(campaign.first.workload)
        has_coverage = self.failed is None and tally.runs > self.undecided_runs
        return ProgramVerdict(
            spec=campaign.subject.spec.name,
            command=self.command,
            outcome=outcome,
            nodes=tuple(campaign.first.groups.items()),
            runs=tally.runs,
            events=tally.events,
            operations=tally.succeeded.total() + tally.accepted_calls,
            faults=tally.faults,
            level="" if workload is None else workload.level,
            run=None if shown is None else self._show(shown),
            reason=reason,
            missed_steps=self.checker.missed_steps(tally.coverage) if has_coverage else (),
            branches=self.checker.branch_coverage(tally.coverage) if has_coverage else (),
            not_covered=tuple(tally.list_gaps()) if has_coverage else (),
            warnings=(*self.warnings, *(tally.warnings if has_coverage else ())),
            seconds=self.budget.clock.seconds,
            cut=cut,
            shortened=" and ".join(filter(None, (self.shortened, partial * bool(self.partial_runs)))),
        )

    def _show(self, trial: Trial) -> ProgramRun:
        judgement, plan = trial.judgement, trial.record.plan
        blamed = judgement.trace.fault or judgement.failure
        stderr = trial.record.excerpts.get(blamed.node or "", "") if blamed else ""
        items = tuple(map(describe_item, plan.items))
        drawn = max(self.drawn, len(items))
        return ProgramRun(plan.seed, judgement, items, drawn, files_of(trial.record), stderr, self.repeats)


def _is_slow_throughout(whole: Judgement, half: Judgement) -> bool:
    """Whether a check has run out of time because its run is long. One that is stuck at an event may have met a bug."""
    stopped, done = (whole.history, half.history) if whole.trace.answer is Conforms.YES else (whole.trace, half.trace)
    if stopped is None or done is None:
        return False
    return bool(stopped.cut) and done.seconds >= _WORK_OF_HALF * stopped.seconds


def _fails_at_any_speed(trial: Trial) -> bool:
    """Whether a run is wrong however long each wait takes: it deviates, or its history is not linearizable."""
    workload, fault = find_workload(trial.job.plan.workload), trial.judgement.fault
    must_be_linearizable = workload is not None and workload.level == "linearizable"
    return fault.startswith("deviation") or (fault == "inconsistency" and must_be_linearizable)


def _require_trial(answer: Trial | SpecError) -> Trial:
    if isinstance(answer, SpecError):
        raise answer
    return answer


def _describe_unsent_parameters(campaign: Campaign) -> Iterator[str]:
    for action in campaign.calls:
        sent = draw_arguments(campaign.subject.spec, action, campaign.first.groups, Random(0), 0)
        if unsent := [f"`{each.name}`" for each in action.parameters[1:] if each.name not in sent]:
            yield (
                f"a call of `{action.name}` has no {', '.join(unsent)}, so the node must choose that. A client sends "
                "only nodes, elements of a sort, Booleans, cases of an enum and numbers of a range"
            )


def _describe_unrepeatable(first: Record, again: Record) -> str:
    traces = (map(json.dumps, each.trace.lines) for each in (first, again))
    files = {"messages": (first.messages, again.messages), "trace": traces}
    differences = (
        f" Line {number:,} of the {name} was {one:.300}, and then {other:.300}."
        for name, lines in files.items()
        for number, (one, other) in enumerate(zip(*lines, strict=False), 1)
        if one != other
    )
    return (
        f"seed {first.plan.seed} does not repeat: the same inputs gave other outputs.{next(differences, '')} "
        "To shrink and replay a failure, take all times from `now` and all random numbers from QUORATE_SEED, "
        "and keep files only in QUORATE_DATA"
    )
