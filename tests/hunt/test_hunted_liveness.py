"""Hunts for liveness: stuck states and fair cycles are found by the rules of `check`, and nothing is cleared."""

import subprocess
from dataclasses import replace

import pytest
from quorate.check.instance import check_instance
from quorate.hunt import fair_walker
from quorate.hunt.hunt import hunt, run_expected_hunt
from quorate.hunt.liveness import LivenessHunt
from quorate.hunt.rounds import Hunt
from quorate.hunt.sampled import run_sample_hunt
from quorate.native import build
from quorate.search.liveness import replay
from quorate.search.options import Options
from quorate.support.budget import Budget
from quorate.verdict import Outcome, Status

from tests.edits import replaced
from tests.search.exploring import first, result, spec_of, verdict_of

pytestmark = pytest.mark.compiler

PLAN = Hunt(seed=1, rounds=8, steps=20_000)


def hunted(text, plan=PLAN, progress=None, **options):
    spec = spec_of(text)
    return hunt(spec, first(spec), plan, Options(**options), progress)


def violated(verdict):
    return {p.name for p in verdict.violations}


GOSSIP = """
sort Node
message Beat(informed: Bool) from Node to Node
message News from Node to Node
network fair lossy, duplicating, reordering
role Node
    durable informed: Bool = false
    action learn
        informed := true
        send News to each n in Node where n != self
    action beat(n in Node)
        fair
        require n != self
        send Beat(informed) to n
    on News(m)
        informed := true
    on Beat(m)
        {repair}
liveness Spreads
    assuming no Node.learn
    (exists n in Node: n.informed) leads to (forall n in Node: n.informed)
instance i
    Node = {nodes}
    allow deadlock
"""


@pytest.mark.costly
@pytest.mark.slow
def test_a_lost_message_is_found_among_more_states_than_a_search_can_store():
    trace = result(hunted(GOSSIP.format(repair="skip", nodes=5)), "Spreads").trace
    assert trace.loop_from is not None and any(step.kind == "lose" for step in trace.steps)
    assert {"Node.beat", "Node.on Beat"} <= {step.action for step in trace.steps[trace.loop_from :]}


@pytest.mark.slow
def test_finding_no_fair_run_proves_nothing():
    verdict = hunted(GOSSIP.format(repair="informed := informed or m.informed", nodes=4))
    assert (verdict.outcome, result(verdict, "Spreads").status) == (Outcome.BUDGET, Status.UNKNOWN)
    assert "the hunt found no fair run that violates Spreads, which proves nothing" in verdict.notes


REPLICATED = """
type Entry = 0..255
order Index from zero
message Append(log: Seq[Index, Entry]) from Leader to Follower
network fifo
single role Leader
    durable log: Seq[Index, Entry] = []
    action write
        fair
        require length(log) < zero.next.next
        log := append(log, 200)
        send Append(log) to Follower
single role Follower
    durable log: Seq[Index, Entry] = []
    on Append(m)
        fair
        if {accepts}
            log := m.log
liveness CatchesUp
    eventually always Follower.log == Leader.log
instance i
    Index = 10
    allow deadlock
"""


@pytest.mark.slow
@pytest.mark.parametrize(("accepts", "violations"), [("log == []", {"CatchesUp"}), ("true", set())])
def test_a_fair_step_may_have_more_choices_than_a_number_can_count(accepts, violations):
    verdict = hunted(REPLICATED.format(accepts=accepts))
    assert violated(verdict) == violations and "not checked" not in result(verdict, "CatchesUp").message


LOCK = """
sort Process
state holder: Process? = none
state waiting: Set[Process] = {}
action ask(p in Process)
    require holder != p
    waiting := waiting union {p}
action enter(p in waiting)
    FAIRNESS
    require holder == none
    holder := p
action work(p in waiting)
    fair
    require holder == p
    waiting := waiting minus {p}
action leave(p in Process)
    fair
    require holder == p and p not in waiting
    holder := none
liveness Served
    forall p in Process: p in waiting leads to p not in waiting
liveness ServedInQuiet
    assuming no ask
    forall p in Process: p in waiting leads to p not in waiting
liveness Settles
    eventually always holder == none
liveness SettlesIfNobodyWaits
    assuming waiting == {}
    eventually always holder == none
instance i
    Process = 3
"""

BOUNDED = """
order Ballot from zero
state ballot: Ballot = zero
state won: Bool = false
state phase: 0..40 = 0
action bid
    fair
    require phase == 0 and not won
    pick b in Ballot where b > ballot
    ballot := b
    won := true
action outbid(b in Ballot)
    require phase == 0 and b > ballot
    ballot := b
action wander
    require DEEP and phase < 12
    phase := phase + 1
action come_back
    fair
    require 0 < phase < 12
    phase := 0
liveness Wins
    assuming no outbid
    assuming no wander
    eventually won
instance i
    Ballot = 4
    allow deadlock
"""

LIMITED = """
sort Node
role Node
    durable tries: 0..3 = 0
    timeout retry
        fair
        require tries < 3
        tries := tries + 1
liveness Ends
    forall n in Node: eventually n.tries == 3
instance i
    Node = 2
    timeouts <= 2
    allow deadlock
"""

ROUNDS = """
sort Node
message Hello from Node to Node
network synchronous
role Node
    durable heard: Set[Node] = {}
    action greet
        send Hello to each n in Node
    on Hello(m)
        heard := heard union {m.from}
liveness AllHear
    eventually forall n in Node: size(n.heard) == 2
liveness NobodyHears
    always eventually forall n in Node: n.heard == {}
instance i
    Node = 2
    allow deadlock
"""

DUEL = """
order Ballot from zero
state ballot: Ballot = zero
state chosen: Bool = false
action propose
    require not chosen
    pick preempted in Bool
    if preempted
        ballot := ballot.next
    else
        chosen := true
fair propose
liveness Chooses
    eventually chosen
instance i
    Ballot = 3
    allow deadlock
"""

OBSERVED = """
state on: Bool = any
action flip
    fair
    on := not on
action idle
    require false
liveness Flips
    always eventually taken flip
liveness Idles
    always eventually taken idle
liveness StaysOn
    initially on: always on
"""

CASES = {
    "weak fairness": (replaced(LOCK, ("FAIRNESS", "fair")), {"Served", "Settles"}),
    "strong fairness": (replaced(LOCK, ("FAIRNESS", "strongly fair")), {"Settles"}),
    "the end of an order": (replaced(BOUNDED, ("DEEP", "false")), set()),
    "behind the end of an order": (replaced(BOUNDED, ("DEEP", "true")), {"Wins"}),
    "a limit": (LIMITED, set()),
    "rounds": (ROUNDS, {"NobodyHears"}),
    "ever higher ballots": (DUEL, {"Chooses"}),
    "observers": (OBSERVED, {"Idles", "StaysOn"}),
}
FAST = ("weak fairness", "behind the end of an order")


@pytest.mark.parametrize("case", [c if c in FAST else pytest.param(c, marks=pytest.mark.slow) for c in CASES])
def test_a_hunt_has_the_violations_of_the_exhaustive_check(case):
    text, expected = CASES[case]
    spec = spec_of(text)
    fair = LivenessHunt(spec, first(spec), replace(PLAN, rounds=48, steps=5_000), Options(threads=1))
    while not (fair.is_over or fair.is_idle):
        fair.take_turn()
    assert fair.violated.keys() == expected == violated(verdict_of(text, stop_at_first=False))
    assert Status.HOLDS not in {p.status for p in fair.results().properties}


WEAK = CASES["weak fairness"][0]


def test_the_interpreter_rejects_a_run_that_is_not_fair(monkeypatch):
    monkeypatch.setattr(fair_walker.fair_runs, "strong_actions", lambda each: [False] * len(each.spec.actions))
    with pytest.raises(replay.NotARun, match="not fair"):
        hunted(CASES["strong fairness"][0])


@pytest.mark.slow
def test_a_seed_repeats_the_hunt_on_any_number_of_threads():
    one, three = (replace(hunted(WEAK, threads=n, stop_at_first=False), seconds=0) for n in (1, 3))
    assert one == three and violated(one) == {"Served", "Settles"}


def test_the_first_violation_ends_the_hunt():
    verdict = hunted(WEAK)
    assert (verdict.outcome, len(verdict.violations)) == (Outcome.VIOLATED, 1)


def test_an_instance_can_expect_a_fair_run():
    spec = spec_of(WEAK + "    expect violated Served by hunt\n    expect violated Settles by hunt\n")
    verdict = check_instance(spec, first(spec), Options())
    assert (verdict.engine, verdict.outcome, violated(verdict)) == ("hunt", Outcome.PASSED, {"Served", "Settles"})


@pytest.mark.slow
def test_an_instance_that_expects_no_fair_run_is_not_hunted_for_one():
    text = replaced(WEAK, ("instance i", "invariant Free\n    holder == none\ninstance i"))
    spec = spec_of(text + "    expect violated Free by hunt\n")
    verdict = run_expected_hunt(spec, first(spec), Options())
    assert (violated(verdict), result(verdict, "Served").message) == ({"Free"}, "not checked")
    assert violated(check_instance(spec, first(spec), Options())) == {"Free", "Served", "Settles"}  # by the follow-up


@pytest.mark.slow
def test_a_limit_or_an_interrupt_leaves_the_properties_open():
    def interrupt(progress):
        if progress.stage == "fair runs":
            raise KeyboardInterrupt

    text = WEAK + "    check ServedInQuiet\n"
    for verdict, cut in ((hunted(text, progress=interrupt), "interrupted"), (hunted(text, budget=Budget(0)), "time")):
        assert (verdict.cut, result(verdict, "ServedInQuiet").status) == (cut, Status.UNKNOWN)


def test_the_search_compiles_without_warnings():
    command = [*build.find_compiler().command, "-Wall", "-Wextra", "-Werror", "-fsyntax-only", f"-I{build.SOURCES}"]
    subprocess.run([*command, fair_walker.FairWalker.RUNTIME], check=True)


STAIRS = """
state x: 0..2 = 0
action up
    fair
    require x < 2
    x := x + 1
liveness First
    {goal}
liveness Second
    eventually x == 2
instance one
    allow deadlock
"""


@pytest.mark.parametrize(
    ("goal", "outcome"),
    [("eventually x == 1", Outcome.PASSED), ("always eventually 2 / (2 - x) > 0", Outcome.UNKNOWN)],
)
def test_a_sample_passes_only_if_its_liveness_formulas_are_defined(goal, outcome):
    spec = spec_of(STAIRS.format(goal=goal))
    assert run_sample_hunt(spec, first(spec), 1, Options()).outcome is outcome


LONG = """\
state x: 0..300 = 0
action up
    fair
    x := min(x + 1, 300)
invariant Early
    x != 1
invariant Late
    x != 299
liveness Returns
    always eventually x == 0
instance i
"""


@pytest.mark.parametrize(("checked", "expected"), [("Early", "Early"), ("Early, Returns", "Returns")])
def test_a_sample_goes_on_after_an_expected_violation(checked, expected):
    lines = "".join(f"    expect violated {name}\n" for name in dict.fromkeys(("Early", expected)))
    spec = spec_of(f"{LONG}    check Late, {checked}\n{lines}")
    assert [p.name for p in run_sample_hunt(spec, first(spec), 1, Options()).failures] == ["Late"]


def test_a_sample_has_its_rounds_for_each_property():
    spec = spec_of(replaced(STAIRS.format(goal="eventually x == 1"), ("eventually x == 2", "always eventually x == 0")))
    assert violated(run_sample_hunt(spec, first(spec), 1, Options())) == {"Second"}


@pytest.mark.slow
@pytest.mark.parametrize("clause", ["eventually x == 1", "x == 0 leads to x == 1"])
def test_a_hunt_leaves_out_the_constants_that_a_property_excludes(clause):
    text = STAIRS.format(goal=f"forall b in Bool where b and honest: {clause}") + "    check First\n"
    spec = spec_of(text + "constant honest: Bool\naction cheat\n    require not honest\n    x := 2\n")
    fair = LivenessHunt(spec, first(spec), PLAN, Options(threads=1))
    fair.take_turn()
    assert fair.taken["up"] and not fair.taken["cheat"]


UNDEFINED_FINISH = """
state on: Bool = false
state level: (0..2)? = none
state done: Bool = false
action flip
    fair
    on := not on
action finish
    {finish}
    done := true
liveness L
    eventually done
instance i
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    "finish",
    [
        "fair\n    require the level > 0",
        "fair where the level > 0",
        "strongly fair\n    require on\n    level := the level + 1",
    ],
    ids=["guard", "fairness", "update"],
)
def test_an_undefined_step_does_not_count_as_disabled(finish):
    spec = spec_of(UNDEFINED_FINISH.format(finish=finish))
    hunting = LivenessHunt(spec, first(spec), PLAN, Options(threads=1))
    hunting.take_turn()
    assert hunting.rounds and not hunting.violated and not hunting.suspected_names
