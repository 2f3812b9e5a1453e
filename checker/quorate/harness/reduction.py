"""Smaller plans with the same failure, for a cost in proportion to that of one run."""

import math
from collections.abc import Iterator
from dataclasses import replace
from itertools import chain

from quorate.harness.faults import MessageFault
from quorate.harness.plan import Item, Plan, kind_of
from quorate.harness.pool import Pool
from quorate.harness.shrink import deletions, shrink
from quorate.harness.trials import Job, Trial

_TRIES, _RUNS, _COST = 50, 6, 12_000
"""By default, shrinking ends after these tries, or when they cost more than so many full runs and so many inputs."""

_SLACK = 0.05
"""The share of a run's seconds by which a smaller plan may fail later."""


class Reduction:
    """The shrinking of one failure, whose full run had this `cost`. Without a number of `tries`, the cost limits it."""

    def __init__(self, pool: Pool, cost: int, tries: int | None) -> None:
        self._pool, self._tries = pool, _TRIES if tries is None else tries
        self._cost_left = max(_RUNS * cost, _COST) if tries is None else math.inf
        self.is_cut_short = False

    def smaller_trials(self, trial: Trial) -> Iterator[Trial]:
        """Return ever smaller trials that fail in the same way."""
        if self._tries and (until := _end_of_inconsistency(trial)) is not None:
            job = Job(without_late_copies(trial.record.plan, until), until)
            if cut := next(self._try_jobs(trial, [job])):
                yield (trial := cut)
        yield from shrink(trial, _simpler_plans, self._try_plans, self._tries)

    def _try_plans(self, best: Trial, plans: list[Plan]) -> Iterator[Trial | None]:
        until, plan = best.failure_time, best.record.plan
        if until is not None and best.judgement.fault != "inconsistency":  # that has no time to which it is cut again
            until = min(until + _SLACK * plan.seconds, plan.seconds + plan.calm)
        return self._try_jobs(best, [Job(each, until) for each in plans])

    def _try_jobs(self, best: Trial, jobs: list[Job]) -> Iterator[Trial | None]:
        """Return the trial of each job that fails like the best one, and None for each other."""
        trials = self._pool.try_jobs(jobs)
        for _ in jobs:
            self.is_cut_short = self._cost_left <= 0
            if not self.is_cut_short and isinstance(trial := next(trials), Trial):
                self._cost_left -= trial.record.cost
                yield trial if trial.judgement.fault == best.judgement.fault else None
            else:
                yield None


def without_late_copies(plan: Plan, until: float | None) -> Plan:
    """Return the plan without the duplications that have no effect until this time."""

    def is_late(item: Item) -> bool:
        if until is None or plan.keeps_order or not isinstance(item, MessageFault):
            return False
        return item.mishap == "duplication" and min(item.at + item.late, plan.seconds) > until

    return replace(plan, items=tuple(item for item in plan.items if not is_late(item)))


def _end_of_inconsistency(trial: Trial) -> float | None:
    """Return the time of the last operation that makes the history inconsistent, if the run could end there."""
    history, plan = trial.judgement.history, trial.record.plan
    if trial.judgement.fault != "inconsistency" or history is None or history.level == "eventual":
        return None
    end = trial.record.history_times[max(each.end or each.begin for each in history.part)]
    return end if end < (trial.record.until or plan.seconds + plan.calm) else None


def _simpler_plans(trial: Trial) -> Iterator[Plan]:
    """Return the plan without each kind of its items, and then without each stretch."""
    items = trial.record.plan.items
    kinds = sorted({*map(kind_of, items)}, key=lambda kind: (kind == "request", kind))
    without_kind = [tuple(item for item in items if kind_of(item) != kind) for kind in kinds]
    shorter = (each for each in deletions(items) if each not in without_kind)
    return (replace(trial.record.plan, items=each) for each in chain(without_kind, shorter))
