"""The manual's recipe for a call that can fail finds the bugs of a lock file whose requests are repeated."""

import pytest
from quorate.verdict import Outcome, Status

from tests.edits import replaced
from tests.search.exploring import engine_named, verdict_of

pytestmark = [pytest.mark.slow, pytest.mark.compiler]

STATE_LOCK = """
sort Run
constant if_match: Bool                 # a write or delete needs the object that the run has seen
constant numbered: Bool                 # a lock is created only if no other was since the run looked
enum Phase = looking, locking, reading, writing, checking, unlocking, done
enum Call = create, put, delete
record Request(call: Call, run: Run, seen: Set[Run], number: 0..3)

state lock: Run? = none
state locks: 0..3 = 0
state resources: Set[Run] = {}
state late: Set[Request] = {}

role Run
    durable phase: Phase = looking
    durable number: 0..3 = 0
    durable seen: Set[Run] = {}
    durable applied: Bool = false

procedure apply(q in Request)
    if q.call == create and lock == none and q.number == locks
        lock := q.run
        locks := if numbered then locks + 1 else 0
    if q.call == put and (not if_match or resources == q.seen)
        resources := q.seen union {q.run}
    if q.call == delete and (not if_match or lock == q.run)
        lock := none

procedure request(q in Request, ok in Bool)
    if ok
        apply(q)
    else
        late := late union {q}

action arrive(q in late)
    apply(q)

action look(r in Run)
    require r.phase == looking and lock == none
    r.number := locks
    r.phase := locking

action create_lock(r in Run)
    require r.phase == locking
    pick ok in Bool
    let was_free = lock == none
    request(Request(create, r, {}, r.number), ok)
    if ok
        r.phase := if lock == r and (was_free or numbered) then reading else done

action get_state(r in Run)
    require r.phase == reading
    r.seen := resources
    r.phase := writing

action put_state(r in Run)
    require r.phase == writing
    pick ok in Bool
    request(Request(put, r, r.seen, 0), ok)
    if ok
        r.applied := r in resources
        r.phase := checking

action get_lock(r in Run)
    require r.phase == checking
    r.phase := if lock == r then unlocking else done

action delete_lock(r in Run)
    require r.phase == unlocking
    pick ok in Bool
    request(Request(delete, r, {}, 0), ok)
    if ok
        r.phase := done

invariant OneHolder
    forall a, b in Run: a.phase in {reading, writing} and b.phase in {reading, writing} => a == b
invariant NoOrphanLock
    forall r in Run: r.phase == done => lock != r
invariant AppliedIsKept
    forall r in Run: r.applied => r in resources
reachable AllApplied
    forall r in Run: r.applied

instance only
    Run = 3
    allow deadlock
"""


def violated(text: str, if_match: str = "false", numbered: str = "false") -> set[str]:
    text += f"    if_match = {if_match}\n    numbered = {numbered}\n"
    verdict = verdict_of(text, engine_named("evaluator"), stop_at_first=False)
    assert {p.status for p in verdict.properties} <= {Status.HOLDS, Status.VIOLATED, Status.REACHED}
    assert (verdict.outcome is Outcome.PASSED) is not bool(verdict.violations)
    return {p.name for p in verdict.violations}


def test_a_failure_without_an_effect_hides_the_bugs() -> None:
    assert not violated(replaced(STATE_LOCK, ("late := late union {q}", "skip")))


def test_late_requests_break_each_invariant() -> None:
    assert violated(STATE_LOCK) == {"OneHolder", "NoOrphanLock", "AppliedIsKept"}


def test_conditional_requests_repair_all_but_the_lock_that_is_left_behind() -> None:
    assert violated(STATE_LOCK, if_match="true") == {"NoOrphanLock"}


def test_numbered_locks_repair_the_rest() -> None:
    assert not violated(STATE_LOCK, if_match="true", numbered="true")
