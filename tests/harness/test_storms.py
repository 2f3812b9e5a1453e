"""Faults and requests that follow the run."""

import sys
from collections import Counter

import pytest
import quorate
from quorate.harness import simulation
from quorate.harness.plan import Request, kind_of
from quorate.harness.plan_file import plan_text, read_plan
from quorate.harness.tally import Tally
from quorate.harness.trials import Job, try_job
from quorate.harness.workloads import WORKLOADS

from tests.harness.running import PROGRAMS, SPEC, failure_of, prepare, python

pytestmark = pytest.mark.slow

NETWORK = "lossy, duplicating, reordering"
TIGHT = SPEC.replace("0..999", "0..998")
UNBOUNDED = SPEC.replace("0..999", "Count") + "type Count = 0..\n"
BUSY = """
if kind == "init":
    peers, wake = [each for each in body["node_ids"] if each != me], now + 0.2
elif kind is None:
    wake = now + 0.2
    for peer in peers:
        send(peer, type="Tell", count=0)
elif kind == "Tell" and now % 3 < 0.2:
    send(line["src"], type="Rare")
elif line["src"].startswith("c"):
    reply(value=None, messages=[], id=now)
"""


def storm(seed=1, text=SPEC, **options):
    """Return the record of a seed, and a function that runs another plan."""
    prepared = prepare(python(BUSY), text, seed=seed, seeds=1, **options)

    def run(plan, until=None):
        return simulation.simulate(prepared.subject.spec, prepared.subject.program, plan, until)

    return run(next(prepared.plans())), run


def kinds(record):
    return Counter(map(kind_of, record.plan.items))


def test_a_crash_between_a_message_and_its_save_is_found_by_default():
    verdict = quorate.load(PROGRAMS / "tokens.spec").test([sys.executable, "-S", PROGRAMS / "late_save.py"], jobs=1)
    assert verdict.run.judgement.fault.startswith("deviation"), quorate.as_text(verdict)
    assert [item.partition(": ")[2] for item in verdict.run.plan] == ["Service crashes, and restarts at once"]


@pytest.mark.costly(per_commit=3)
@pytest.mark.parametrize(
    ("seed", "network", "options"),
    [
        (1, NETWORK, {"calls": ("bump",)}),
        (3, "duplicating, reordering", {"calls": ("bump",), "workload": "lin-kv"}),
        (5, "lossy, fifo", {"calls": ("bump",)}),
        (7, NETWORK, {"calls": ("bump",), "without": ("reordering",)}),
        *((seed, NETWORK, {"workload": name}) for seed in (1, 2) for name in WORKLOADS),
    ],
)
def test_the_saved_plan_of_a_storm_gives_the_same_run(seed, network, options, tmp_path):
    first, run = storm(seed, SPEC.replace(NETWORK, network), **options)
    assert (first.failure, kinds(first)["request"] > 20) == (None, True)
    (path := tmp_path / "plan.json").write_text(plan_text(first.plan))
    assert run(read_plan(str(path)), first.until) == first


@pytest.mark.costly(per_commit=2)
@pytest.mark.parametrize(
    ("network", "without", "faults"),
    [
        (NETWORK, (), {"duplication", "delay", "partition", "crash"}),
        ("lossy, reordering", ("crash",), {"delay", "partition"}),
        (NETWORK, ("reordering", "partition"), {"delay", "crash"}),
        (NETWORK, ("duplication", "delay", "partition", "crash"), set()),
    ],
)
def test_a_storm_has_only_the_faults_that_are_allowed(network, without, faults):
    assert kinds(storm(1, SPEC.replace(NETWORK, network), without=without)[0]).keys() == faults


@pytest.mark.parametrize(
    ("text", "operations", "planned", "most"),
    [(SPEC, None, 20, 150), (SPEC, 7, 4, 7), (TIGHT, None, 10, 20), (UNBOUNDED, None, 20, 150)],
)
def test_a_storm_exceeds_neither_the_operations_nor_the_ranges_that_fit_them(text, operations, planned, most):
    record, _ = storm(1, text, workload="lin-kv", operations=operations, without=("crash",))
    requests = [item for item in record.plan.items if isinstance(item, Request)]
    assert planned < len(requests) <= most
    assert max(each.body.get("value", 0) for each in requests) <= most


@pytest.mark.parametrize(
    ("seed", "options", "has_calm"),
    [(1, {}, False), (2, {}, True), (1, {"workload": "g-set"}, True), (1, {"nodes": 2}, True)],
)
def test_only_long_storms_that_need_not_converge_end_without_the_calm(seed, options, has_calm):
    assert (storm(seed, without=("crash",), **options)[0].until is None) == has_calm


def test_a_long_storm_with_an_unanswered_call_has_its_calm_and_fails():
    mute = python(BUSY.replace("reply(", "dict("))
    assert failure_of(mute, seed=1, calls=("bump",), without=("crash",)).kind == "no answer"


@pytest.mark.parametrize("until", [None, 1.0])
def test_the_gaps_count_the_runs_that_end_early(until):
    campaign = prepare(python(""), seeds=1, without=("crash",))
    tally = Tally(campaign)
    tally.add(try_job(campaign.subject, campaign.subject.open_checker(), Job(next(campaign.plans()), until)))
    assert ("recovery in the calm phase, which 1 of 1 run did not complete" in tally.list_gaps()) == bool(until)


@pytest.mark.parametrize(("more_steps", "runs"), [(0, 20), (4, 40), (40, 100)])
def test_the_default_number_of_seeds_grows_with_the_spec(more_steps, runs):
    text = SPEC + "".join(f"\n    action set{number}\n        count := {number}\n" for number in range(more_steps))
    assert (prepare(text=text).size, prepare(text=text, seeds=3).size) == (runs, 3)
