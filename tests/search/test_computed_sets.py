"""Liveness if a step stores a set or map whose entries have a quantifier over an order, like `NOT EXISTS` in SQL."""

from collections import Counter
from random import Random

import pytest
from quorate.verdict import Status

from tests.catalogue import seeds
from tests.edits import replaced
from tests.search.exploring import result, verdict_of
from tests.search.random_liveness import scanning_spec

pytestmark = pytest.mark.slow

STUCK_JOB = """
order Job
enum Status = absent, todo, doing, succeeded
enum Phase = idle, scanned, running
state jobs: Map[Job, Status] = [j in Job -> absent]
state phase: Phase = idle
state found: Set[Job] = {}
state job: Job? = none
action defer(j in Job)
    require jobs[j] == absent
    jobs[j] := todo
action scan
    fair
    require phase == idle
    found := SCAN
    phase := scanned
action claim
    fair
    require phase == scanned
    if found == {}
        phase := idle
    else
        job := min j in found
        jobs[the job] := doing
        phase := running
    found := {}
action finish
    fair
    require phase == running
    pick ok in Bool
    if ok
        jobs[the job] := succeeded
    job := none
    phase := idle
liveness JobsEnd
    forall j in Job: jobs[j] == todo leads to jobs[j] == succeeded
instance small
    Job = 2
"""
FIRST = "{j in Job | jobs[j] == todo and not exists k in Job: k < j and jobs[k] == todo}"
SCANS = {
    "not exists": FIRST,
    "forall": "{j in Job | jobs[j] == todo and forall k in Job: jobs[k] == todo => k <= j}",
    "two levels": "{j in Job | jobs[j] == todo and forall k in Job: jobs[k] == doing => exists l in Job: l < k}",
    "an inner set": "{j in Job | jobs[j] == todo and {k in Job | k < j and jobs[k] == todo} == {}}",
    "a definition": "{j in Job | is_first(j)}\n    is_next := [j in Job -> is_first(j)]",
    "all further elements": f"{FIRST}\n    late := {{j in Job | forall k in Job: jobs[k] != absent => k < j}}",
}
MORE = """state is_next: Map[Job, Bool] = [j in Job -> false]
state late: Set[Job] = {}
define is_first(j in Job) = jobs[j] == todo and not exists k in Job: k < j and jobs[k] == todo
"""


@pytest.mark.parametrize("scan", SCANS.values(), ids=SCANS)
def test_a_job_that_stays_in_progress_violates_liveness(scan: str) -> None:
    assert result(verdict_of(replaced(STUCK_JOB, ("SCAN", scan)) + MORE), "JobsEnd").status is Status.VIOLATED


def test_a_job_that_always_finishes_violates_nothing() -> None:
    text = replaced(STUCK_JOB, ("SCAN", FIRST), ("ok in Bool", "ok in {true}"))
    assert result(verdict_of(text), "JobsEnd").status is Status.HOLDS


@pytest.mark.parametrize("first", seeds(range(0, 600, 15), 1))
def test_a_random_scan_is_violated_only_if_it_is_with_many_numbers(first: int) -> None:
    statuses = Counter[Status]()
    for seed in range(first, first + 15):
        short, long = scanning_spec(Random(seed))
        statuses[status := result(verdict_of(short), "L").status] += 1
        assert status is not Status.VIOLATED or result(verdict_of(long), "L").status is Status.VIOLATED, seed
    assert statuses[Status.VIOLATED] >= 1


FORTY_STEPS = """
order Job from zero
state jobs: Set[Job] = {}
state steps: 0..40 = 0
state done: Bool = false
action work
    fair
    require steps < 40
    steps := steps + 1
    WORK
action finish(i in Job)
    fair
    require i == zero and steps == 40 and LEFT
    done := true
liveness L
    eventually done
instance small
    Job = 2
    allow deadlock
"""
FILL = "if steps == 1\n        jobs := {j in Job | true}\n    else\n        "
TAKE = "if exists j in Job: j not in jobs\n        jobs := jobs union {min j in Job where j not in jobs}"
USING_UP = {
    "filter": (FILL + "jobs := {j in jobs | exists k in jobs: k < j}", "jobs != {}", ""),
    "remove": (FILL + "if jobs != {}\n            jobs := jobs minus {min j in jobs}", "jobs != {}", ""),
    "allocate": (TAKE, "exists j in Job: j not in jobs", ""),
    "table": (TAKE, "exists j in late: j not in jobs", "state late: Set[Job] = {j in Job | j != zero}\n"),
}


@pytest.mark.parametrize(("work", "left", "more"), USING_UP.values(), ids=USING_UP)
def test_a_run_that_uses_up_the_further_elements_is_no_violation(work: str, left: str, more: str) -> None:
    """With over 40 jobs, one is left, and `finish` is enabled."""
    text = replaced(FORTY_STEPS, ("WORK", work), ("LEFT", left)) + more
    assert result(verdict_of(text), "L").status is Status.UNKNOWN


TABLES = {
    "ids": (
        "state ids: Map[Job, Job?] = [j in Job -> j]\n",
        "if exists j in Job: ids[j] != none\n        ids[min j in Job where ids[j] != none] := none",
        "exists j in Job: ids[j] != none",
    ),
    "parity": (
        "state even: Set[Job] = any\ninitially zero in even and forall j, k in Job: "
        "j < k and (not exists l in Job: j < l and l < k) => (j in even <=> k not in even)\n",
        "if even != {}\n        even := even minus {min j in even}",
        "even != {}",
    ),
}


@pytest.mark.parametrize(("table", "work", "left"), TABLES.values(), ids=TABLES)
def test_a_table_with_a_pattern_gives_a_violation_only_if_it_is_not_used_up(table: str, work: str, left: str) -> None:
    """With over 80 jobs, an entry is left, and `finish` is enabled."""
    using_up = replaced(FORTY_STEPS, ("WORK", work), ("LEFT", left)) + table
    assert result(verdict_of(using_up), "L").status is Status.UNKNOWN
    once = replaced(FORTY_STEPS, ("WORK", work.replace("if ", "if steps == 1 and ")), ("LEFT", f"not ({left})")) + table
    assert result(verdict_of(replaced(once, ("steps == 40", "steps == 0"))), "L").status is Status.VIOLATED


BATCH = """
order Job from zero
state jobs: Set[Job] = {j in Job | true}
state is_taken: Bool = false
state done: Bool = false
action take
    require not is_taken
    is_taken := true
    TAKE
action finish(i in Job)
    fair
    require i <= zero and is_taken and jobs != {}
    done := true
liveness L
    is_taken leads to done
instance small
    Job = 2
    allow deadlock
"""
BATCHES = {
    "limit": "jobs := {j in jobs | size({k in jobs | k < j}) >= 40}",
    "let": "let all = {j in Job | true}\n    jobs := {j in all | size({k in all | k < j}) >= 40}",
    "threshold": "if size(jobs) < 40\n        jobs := {}",
}


@pytest.mark.parametrize("take", BATCHES.values(), ids=BATCHES)
def test_a_step_that_is_not_fair_and_counts_all_elements_gives_no_violation(take: str) -> None:
    """With over 40 jobs, one is left, and `finish` is enabled."""
    assert result(verdict_of(replaced(BATCH, ("TAKE", take))), "L").status is Status.UNKNOWN


REPEATED = {
    "allocate": ("{}", TAKE, "exists j in Job: j not in jobs"),
    "filter": ("{j in Job | true}", "jobs := {j in jobs | exists k in jobs: k < j}", "jobs != {}"),
}


@pytest.mark.parametrize(("start", "statement", "left"), REPEATED.values(), ids=REPEATED)
def test_the_statements_of_a_step_that_is_not_fair_see_further_together(start: str, statement: str, left: str) -> None:
    """With eight jobs, one is left, and `finish` is enabled."""
    take = "\n    ".join([statement] * 7)
    text = replaced(BATCH, ("{j in Job | true}", start), ("jobs != {}", left), ("TAKE", take))
    assert result(verdict_of(text), "L").status is Status.UNKNOWN


@pytest.mark.parametrize("left", ["size(old(jobs)) > 40", "size({j in Job | j not in old(jobs)}) > 40"])
def test_the_outcome_of_a_fair_choice_that_counts_all_elements_gives_no_violation(left: str) -> None:
    """With over 40 jobs, `finish` has to be taken."""
    start = "{}" if "not in" in left else "{j in Job | true}"
    choice = f"fair any (finish where done != old(done) and {left})\nliveness L"
    edits = ("    TAKE\n", ""), ("    fair\n", ""), (" and jobs != {}", ""), ("{j in Job | true}", start)
    assert result(verdict_of(replaced(BATCH, *edits, ("liveness L", choice))), "L").status is Status.UNKNOWN
