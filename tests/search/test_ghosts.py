"""Ghost state never disables a step. All engines report an undefined ghost update as a fault."""

from collections.abc import Callable

import pytest
from quorate.language.ir import Spec
from quorate.prove.instance.bounded_check import ENGINE
from quorate.prove.instance.induction import prove_instance
from quorate.prove.options import ProofOptions
from quorate.prove.prove import prove
from quorate.search.check import check
from quorate.search.options import Options
from quorate.verdict import Assurance, Status, Verdict

from tests.edits import replaced
from tests.native.agreeing import both
from tests.search.exploring import first, result, spec_of, verdict_of

COUNTING = """
order Tick from zero
state n: 0..3 = 0
ghost seen: Tick = zero
ghost log: Seq[Tick, 0..3] = []

define later(t in Tick) = t.next

action count
    require n < 3
    n := n + 1

after count
    {}

invariant Small
    n < 3

lemma Remembered
    seen == zero or log == [] or n > 0

instance few
    Tick = {}
    allow deadlock
"""

PAST_THE_END = (
    "seen := seen.next",
    "seen := later(seen)",
    "log := append(log, n)",
    "let t = later(seen) / seen := t",
    "if seen.next != zero / {}seen := seen.next",
    "if n == 1 / {}seen := seen.next / else / {}seen := seen.next",
)


def counting(update: str, ticks: int = 2) -> Spec:
    return spec_of(COUNTING.format(update.format("    ", "    ").replace(" / ", "\n    "), ticks))


def by_exploring(spec: Spec) -> Verdict:
    return check(spec, first(spec), Options())


def by_bounded_runs(spec: Spec) -> Verdict:
    return check(spec, first(spec), Options(depth=3, deadlock=False), engine=ENGINE)


# Regression: a ghost update past the end of its order disabled the step, so `Small` held depending on the lemma.
@pytest.mark.parametrize("engine", [by_exploring, by_bounded_runs])
@pytest.mark.parametrize("update", PAST_THE_END)
def test_ghost_update_past_the_end_of_an_order_is_a_fault(update: str, engine: Callable[[Spec], Verdict]) -> None:
    verdict = engine(counting(update))
    fault = result(verdict, "Undefined")
    assert verdict.assurance is Assurance.VIOLATED
    assert fault.code == "Q0607" and fault.place is not None and fault.trace is not None
    assert len(fault.trace.steps) == 1


@pytest.mark.compiler
@pytest.mark.parametrize("update", PAST_THE_END)
def test_compiled_code_finds_the_same_faults_in_ghost_updates(update: str) -> None:
    spec = counting(update)
    interpreted, compiled = both(spec, first(spec))
    assert interpreted == compiled and not interpreted.bounds


def test_induction_finds_faults_in_ghost_updates() -> None:
    spec = counting(PAST_THE_END[0])
    verdict = prove_instance(spec, first(spec), 1, 10.0)
    found = {o.name: o.status for o in verdict.obligations}
    assert found["steps are defined"] is Status.VIOLATED


# Regression: proofs treated steps as disabled if a ghost update reached the end of its order.
def test_proof_does_not_assume_that_ghost_updates_stay_within_their_orders() -> None:
    verdict = prove(counting(PAST_THE_END[0]), ProofOptions(timeout=5.0, explore=0.0, cache=False, jobs=1))
    open_ = [o for o in verdict.obligations if o.status is not Status.HOLDS]
    assert any(o.kind == "defined" for o in open_)
    assert verdict.assurance is not Assurance.PROVED


LIMITED = """
sort Node
message Note from Node
network lossy, duplicating, reordering

role Node
    volatile up: Bool = true
    action write
        send Note
    timeout expire
        skip

ghost crashes_seen: 0..1 = 0
ghost notes: 0..1 = 0
ghost expired: 0..1 = 0

after Node.crash(n)
    crashes_seen := crashes_seen + 1

after Node.write(n)
    notes := size(sent Note)

after Node.expire(n)
    expired := expired + 1

invariant Counted
    crashes_seen + notes + expired <= 3

instance two
    Node = 2
    crashes <= 1
    timeouts <= 1
    messages <= 1
"""


@pytest.mark.compiler
def test_compiled_code_checks_limits_before_ghost_updates() -> None:
    spec = spec_of(LIMITED)
    interpreted, compiled = both(spec, first(spec))
    assert interpreted == compiled


UNREAD = """
order Tick from zero
state now: Tick = zero
state n: 0..3 = 0
ghost soon: Tick = zero

action tick
    now := now.next

action count
    require n < 3
    n := n + 1

after count
    let t = now.next
    if t != zero
        soon := t

invariant Counts
    n <= 3

instance few
    Tick = 2
    allow deadlock
"""


# Regression: computations in ghost updates disabled steps even if no property read the ghost state.
def test_unread_ghost_state_disables_no_step_and_hides_no_error() -> None:
    assert [p.code for p in verdict_of(UNREAD).violations] == ["Q0607"]
    verdict = verdict_of(replaced(UNREAD, ("let t = now.next", "let t = now")))
    assert verdict.violations == () and verdict.census.states == 8
