"""A failure is shrunk for a cost in proportion to that of its run."""

from dataclasses import replace
from types import SimpleNamespace

import pytest
from quorate.harness import reduction
from quorate.harness.faults import MessageFault
from quorate.harness.plan import Request
from quorate.harness.trials import Job, try_job

from tests.harness.running import prepare

pytestmark = pytest.mark.slow


def reduce_stale_read(tries):
    """Return the failing trial, the smaller ones, the cost of all tries, and the reduction."""
    prepared, costs = prepare(workload="lin-kv", nodes=2), []
    checker = prepared.subject.open_checker()

    def try_jobs(jobs):
        for job in jobs:
            costs.append((trial := try_job(prepared.subject, checker, job)).record.cost)
            yield trial

    reads = (Request(at, "n2", f"c{at}", {"type": "read", "key": 0}) for at in (1, 2, 4, 5, 6))
    items = (*reads, Request(3, "n1", "c3", {"type": "write", "key": 0, "value": 3}))
    failed = try_job(prepared.subject, checker, Job(replace(prepared.first, items=items)))
    shrinking = reduction.Reduction(SimpleNamespace(try_jobs=try_jobs), failed.record.cost, tries)
    return failed, [*shrinking.smaller_trials(failed)], sum(costs), shrinking


def test_an_inconsistent_run_is_cut_at_the_stale_read_first():
    _, (cut, *_, smallest), _, shrinking = reduce_stale_read(None)
    assert (cut.record.until, len(cut.record.plan.items)) == (4, 4)
    assert ([item.at for item in smallest.record.plan.items], shrinking.is_cut_short) == ([3, 4], False)


@pytest.mark.parametrize("tries", [None, 50])
def test_only_a_given_number_of_tries_lifts_the_limit_on_the_cost(monkeypatch, tries):
    monkeypatch.setattr(reduction, "_COST", 0)
    monkeypatch.setattr(reduction, "_RUNS", 2)
    failed, _, cost, shrinking = reduce_stale_read(tries)
    assert (cost < 3 * failed.record.cost) == shrinking.is_cut_short == (tries is None)


def test_a_copy_that_arrives_after_the_failure_is_left_out():
    early, late, delay = (
        MessageFault(1, mishap, "n1", "n2", "Tell", late=late)
        for mishap, late in (("duplication", 1), ("duplication", 5), ("delay", 5))
    )
    plan = replace(prepare().first, items=(early, late, delay))
    assert reduction.without_late_copies(plan, 3).items == (early, delay)
    assert reduction.without_late_copies(replace(plan, keeps_order=True), 3).items == plan.items
