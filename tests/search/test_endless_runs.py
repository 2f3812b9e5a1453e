"""Runs that only the bounds of an instance end: they use ever more ballots, timeouts, crashes or messages."""

import pytest
from quorate.check.engines import EVALUATOR, engine
from quorate.report.formats.json import verdict_from_json, verdict_to_json
from quorate.report.results import PLAIN
from quorate.report.text.verdicts import answer, report
from quorate.search.liveness.disproving.unbounded import find, near
from quorate.verdict import Outcome, Repetition, Status

from tests.edits import replaced
from tests.prove import proving
from tests.search.exploring import result, verdict_of

DUEL = """
sort Proposer
order Ballot from zero
state highest: Ballot = zero
state owner: Proposer? = none
state chosen: Bool = false
action prepare(p in Proposer)
    fair
    require not chosen and owner != p
    highest := highest.next
    owner := p
action accept(p in Proposer)
    fair
    require not chosen and owner == p
    chosen := true
liveness L
    eventually chosen
instance two
    Proposer = 2
    Ballot = 4
    allow deadlock
"""

NEXT = "highest := highest.next"
BY_PICK = replaced(DUEL, (NEXT, "pick b in Ballot where b > highest\n    highest := b"))
BY_PARAMETER = replaced(
    DUEL,
    ("prepare(p in Proposer)", "prepare(p in Proposer, b in Ballot)"),
    (NEXT, "require b > highest\n    highest := b"),
)
BY_TIMEOUTS = replaced(DUEL, ("action prepare", "timeout prepare"), (f"    {NEXT}\n", "")) + "    timeouts <= 1\n"
OWNED = replaced(BY_PARAMETER, ("b > highest", "b > highest and of[b] == p")) + "constant of: Map[Ballot, Proposer]\n"

DUELS = {
    "next": DUEL,
    "two ballots": replaced(DUEL, ("Ballot = 4", "Ballot = 2")),
    "one ballot": replaced(DUEL, ("Ballot = 4", "Ballot = 1")),
    "pick": BY_PICK,
    "parameter": BY_PARAMETER,
    "sequence": replaced(DUEL, (NEXT, "log := append(log, p)")) + "state log: Seq[Ballot, Proposer] = []\n",
    "map": replaced(DUEL, (NEXT, f"{NEXT}\n    by_whom[highest] := p"))
    + "state by_whom: Map[Ballot, Proposer?] = [b in Ballot -> none]\n",
    "old ballot": replaced(DUEL, (NEXT, f"{NEXT}\n    if first == none\n        first := highest"))
    + "state first: Ballot? = none\n",
}


@pytest.mark.costly(per_commit=4)
@pytest.mark.parametrize("text", DUELS.values(), ids=DUELS)
def test_a_duel_repeats_forever(text: str) -> None:
    verdict = verdict_of(text)
    trace = result(verdict, "L").trace
    assert verdict.outcome is Outcome.VIOLATED and trace is not None and trace.repeats is not None
    assert trace.repeats == Repetition(trace.repeats.start, "a higher Ballot", forever=True)
    assert [step.action for step in trace.steps[trace.repeats.start :]] == ["prepare", "prepare"]
    assert verdict_from_json(verdict_to_json(verdict)) == verdict


def test_timeouts_without_end_are_a_loop() -> None:
    found = result(verdict_of(BY_TIMEOUTS), "L")
    assert found.status is Status.VIOLATED and found.trace is not None and len(found.trace.loop) == 2
    assert "more timeouts" in found.message and "assuming no" not in found.message  # `prepare` is fair


@pytest.mark.parametrize(
    "text",
    [OWNED, replaced(DUEL, (NEXT, f"require size({{b in Ballot | b < highest}}) >= 0\n    {NEXT}"))],
    ids=["a constant for each ballot", "a count of ballots"],
)
def test_a_run_that_is_not_shown_to_be_endless_is_undecided(text: str) -> None:
    verdict = verdict_of(text)
    assert verdict.outcome is Outcome.UNKNOWN and [p.name for p in verdict.doubts] == ["L"]
    assert "L may be violated: steps" in report(verdict, PLAIN)


COUNTER = """
order Ballot from zero
state now: Ballot = zero
action tick
    fair
    now := now.next
liveness L
    eventually above16(now)
instance three
    Ballot = 3
    allow deadlock
define above0(b in Ballot) = true
"""

ONE_MORE = {
    "a set among sets": "{c in Ballot | c < b and (forall d in Ballot: d <= c or d >= b) and ABOVE(c)} not in {{}}",
    "a neighbour in a set": "b != zero and b.prev in {c in Ballot | c < b and (c.next != b or ABOVE(c))}",
}


@pytest.mark.parametrize("formula", ONE_MORE.values(), ids=ONE_MORE)
def test_a_goal_that_counts_rounds_by_membership_is_not_violated(formula: str) -> None:
    """The goal is reached in round 16."""
    definitions = (
        f"define above{n + 1}(b in Ballot) = {replaced(formula, ('ABOVE', f'above{n}'))}\n" for n in range(16)
    )
    assert result(verdict_of(COUNTER + "".join(definitions)), "L").status is Status.UNKNOWN


IN_TURNS = """
sort Proposer
order Ballot from zero
state highest: Ballot = zero
state own: Map[Proposer, Ballot] = [p in Proposer -> zero]
state chosen: Bool = false
action prepare(p in Proposer)
    fair
    require not chosen and forall o in Proposer: own[p] <= own[o]
    highest := highest.next
    own[p] := highest
action accept(p in Proposer)
    fair
    require own[p] == highest and highest != zero
    chosen := true
liveness L
    eventually chosen
instance four
    Proposer = 4
    Ballot = 2
    allow deadlock
"""

STALE = """
sort Node
order Epoch from zero
message Alarm(epoch: Epoch) from Node to Node
network lossy, duplicating, reordering
role Node
    durable epoch: Epoch = zero
    durable calm: Bool = true
    durable done: Bool = false
    action advance
        epoch := epoch.next
    action wind
        send Alarm(epoch) to self
    on Alarm(m)
        require m.epoch < epoch
        epoch := epoch.next
        calm := false
    action settle
        fair
        calm := true
    action finish
        fair
        require calm
        done := true
liveness L
    forall n in Node: eventually n.done
instance one
    Node = 1
    Epoch = 3
    allow deadlock
"""

LATE_START = replaced(DUEL, ("owner != p", "owner != p and (owner == none or highest > zero.next.next.next)"))
COUNTED = "define full = size({b in Ballot | b <= highest}) == size(Ballot)\nreachable Full\n    full\n"

GAP = """
order B from zero
state a: B = zero
state b: B = zero
define wide = exists x, y in B: b < x and x < y and y < a
action lead
    fair
    require not wide
    a := a.next
action follow
    fair
    require wide
    b := a
liveness L
    eventually a < b
instance three
    B = 3
    allow deadlock
"""


@pytest.mark.parametrize("stride", [1, 5])
def test_a_livelock_can_depend_on_wide_gaps(stride: int) -> None:
    text = replaced(GAP, ("    a := a.next\n", "    a := a.next\n" * stride))
    assert result(verdict_of(text, stop_at_first=False), "L").trace.repeats is not None


HIDDEN = {
    "more proposers than ballots": IN_TURNS,
    "many more proposers": replaced(IN_TURNS, ("Proposer = 4", "Proposer = 5")),
    "an old message": STALE,
    "a late start": LATE_START + f"action tick\n    {NEXT}\n",
    "a count in another property": DUEL + COUNTED,
    "a count and a choice": BY_PICK + COUNTED,
}


@pytest.mark.parametrize("text", HIDDEN.values(), ids=HIDDEN)
def test_a_livelock_is_found_although_the_first_search_does_not_show_it(text: str) -> None:
    found = result(verdict_of(text, stop_at_first=False), "L")
    assert found.status is Status.VIOLATED and found.trace.repeats.forever


@pytest.mark.parametrize("text", [DUEL, BY_PICK, BY_TIMEOUTS, *HIDDEN.values()])
def test_a_search_that_finds_nothing_does_not_clear_a_property(text: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(find.UnboundedRunSearch, "find", lambda *_: None)
    monkeypatch.setattr(find.UnboundedRunSearch, "replay_approximate_runs", lambda *_: None)
    assert result(verdict_of(text, stop_at_first=False), "L").only_within_bounds


@pytest.mark.parametrize("name", ["interpreter", pytest.param("plain", marks=pytest.mark.slow)])
@pytest.mark.parametrize("most", [0, 1])
def test_a_limit_does_not_enable_a_step_that_changes_nothing(name: str, most: int) -> None:
    text = f"""
        state asked: Bool = {"false" if most else "true"}
        timeout retry
            fair
            asked := true
        liveness L
            eventually false
        instance one
            timeouts <= {most}
            allow deadlock
        """
    trace = result(verdict_of(text, engine=engine(name)), "L").trace
    assert trace is not None and trace.loop_from == len(trace.steps) == most


VACUOUS = """
state lit: Bool = true
action off
    fair
    require lit
    lit := false
liveness L
    assuming lit
    eventually false
proof L
    decreases {b in Bool | lit}
instance one
    allow deadlock
"""

LOSSY = """
sort Node
message Note from Node to Node
network lossy, duplicating, reordering
role Node
    durable knows: Bool = false
    action tell
        send Note to each n in Node
    on Note(m)
        fair
        knows := true
liveness L
    forall a, b in Node: sent Note() from a to b leads to b.knows
proof L
    decreases {n in Node | not n.knows}
instance two
    Node = 2
    allow deadlock
"""


def test_a_property_without_a_fair_run_is_unknown() -> None:
    assert answer(verdict_of(VACUOUS))[0].startswith("unknown: L is not decided: no fair run satisfies")


def test_a_vacuous_property_is_not_proved() -> None:
    found = proving.verdict(f"spec Vacuous{VACUOUS}")
    assert answer(found)[0] == "unknown: not proved: no proof of L"
    assert ["no fair run satisfies" in p.message for p in found.properties if p.vacuous] == [True]


def test_the_verdict_says_what_a_fair_handler_assumes() -> None:
    for verdict in (verdict_of(LOSSY), proving.verdict(f"spec Lossy{LOSSY}")):
        assert any("no Note is lost, and each arrives again and again" in note for note in verdict.notes)


BY_A_LEAD = """
order B from zero
state x: B = zero
state done: Bool = false
state n: 0..5 = 0
state t: 0..2 = 0
action up
    fair
    pick b in B where b > x
    x := b
    n := min(n + 1, 5)
action spin
    fair
    t := (t + 1) % 3
action fin
    fair
    require n < 1
    done := true
liveness L
    eventually done
instance i
    B = 3
    allow deadlock
"""


@pytest.mark.costly
def test_a_finer_search_does_not_replace_the_run_of_a_lead() -> None:
    found = result(verdict_of(BY_A_LEAD, EVALUATOR), "L")
    assert found.status is Status.VIOLATED and len(found.trace.steps) == 12


LATE = replaced(
    BY_A_LEAD, ("0..5", "0..9"), ("n + 1, 5", "n + 1, 9"), ("n < 1", "n < 9"), ("t := (t + 1) % 3", "require false")
)
LATE_FORMS = {
    "a pick": LATE,
    "a parameter": replaced(LATE, ("action up", "action up(b in B)"), ("pick b in B where", "require")),
    "a premise": replaced(LATE, ("eventually done", "n == 1 leads to done")),
    "a timeout": replaced(LATE, ("action up", "timeout up")) + "    timeouts <= 2\n",
    "many rounds": replaced(LATE, ("pick b in B where b > x", "let b = x.next")).replace("9", "30"),
}


@pytest.mark.parametrize("text", LATE_FORMS.values(), ids=LATE_FORMS)
def test_a_livelock_can_begin_after_more_rounds_than_the_order_has(text: str) -> None:
    found = result(verdict_of(text), "L")
    assert found.status is Status.VIOLATED and found.trace.repeats.forever
    repaired = result(verdict_of(replaced(text, ("require n <", "require n <="))), "L")
    assert repaired.status is Status.HOLDS and repaired.only_within_bounds == ("x.next" not in text)


def test_costly_steps_end_the_search_for_a_late_livelock(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(near, "_REFINEMENT_WORK", 100)
    assert result(verdict_of(LATE), "L").only_within_bounds


TWINS = """
order B from zero
single role R
    fault crash
    durable x: B = zero
    durable n: 0..3 = 0
    volatile busy: Bool = false
    timeout give_up
        busy := false
    action begin
        fair
        require not busy
        busy := true
        x := x.next
        n := min(n + 1, 3)
action end
    fair
    R.busy := false
liveness L
    eventually false
instance i
    B = 3
    timeouts <= 0
    crashes <= {crashes}
    allow deadlock
"""


@pytest.mark.parametrize("crashes", [0, 1])
def test_a_step_beyond_its_limit_does_not_stand_in_for_one_with_the_same_effect(crashes: int) -> None:
    found = result(verdict_of(TWINS.format(crashes=crashes)), "L")
    kinds = [step.kind for step in found.trace.steps]
    assert found.status is Status.VIOLATED and "timeout" not in kinds and kinds.count("crash") <= crashes


LATER_CRASH = """
order B from zero
single role R
    fault crash
    durable x: B = zero
    durable n: 0..2 = 0
    volatile busy: Bool = false
    action begin
        fair
        require not busy and n < 2
        busy := true
        n := n + 1
    action spin
        fair
        require not busy and n == 2
        x := x.next
state done: Bool = false
action release
    fair
    require R.n == 1
    R.busy := false
action finish
    fair
    require R.n == 2 and R.busy
    done := true
liveness Done
    eventually done
instance i
    B = 3
    crashes <= 1
    allow deadlock
"""


def test_a_run_saves_its_only_crash_for_the_step_that_needs_it() -> None:
    (found,) = verdict_of(LATER_CRASH).violations
    assert [step.kind for step in found.trace.steps].count("crash") == 1


BROADCAST = """
sort Cache
type Time = 0..
message Beat(at: Time, is_last: Bool) from Origin to Cache
message Ack from Cache to Origin
network reordering
single role Origin
    durable now: Time = 0
    durable waiting: Set[Cache] = {}
    action tick
        fair
        require waiting == {}
        now := now + 1
        waiting := {c in Cache | true}
        forall c in Cache where now > 0: send Beat(now, false) to c
    on Ack(m)
        fair
        waiting := waiting minus {m.from}
role Cache
    durable done: Bool = false
    on Beat(m)
        fair
        done := m.is_last
        send Ack to Origin
liveness L
    eventually exists c in Cache: c.done
instance two
    Cache = 2
    Time <= 3
    messages <= 2
    allow deadlock
"""


def test_a_livelock_can_broadcast_a_growing_number() -> None:
    assert result(verdict_of(BROADCAST), "L").trace.repeats.forever


@pytest.mark.parametrize(("is_last", "status"), [("now > 20", Status.HOLDS), ("now / 7 > 2", Status.UNKNOWN)])
def test_a_broadcast_can_end_a_loop_after_many_rounds(is_last: str, status: Status) -> None:
    found = result(verdict_of(replaced(BROADCAST, ("Beat(now, false)", f"Beat(now, {is_last})"))), "L")
    assert found.status is status and found.trace is None  # the goal is beyond the bound of the instance


THREE_LOOPS = """
order Ballot from zero
message Ping from R to R
network reordering
single role R
    fault crash
    durable ballot: Ballot = zero
    volatile turn: Bool = false
    action ping
        require turn
        turn := false
        send Ping to R
    action prepare
        require turn
        turn := false
        ballot := ballot.next
    action wait
        fair
        turn := true
    on Ping
        require false
state done: Bool = false
action finish
    fair
    require R.turn
    done := true
liveness L
    eventually done
instance two
    Ballot = 2
    messages <= 1
    crashes <= 1
    allow deadlock
"""


def test_higher_ballots_come_before_a_flood_of_messages_and_endless_crashes() -> None:
    repeats = result(verdict_of(THREE_LOOPS, stop_at_first=False), "L").trace.repeats
    assert repeats == Repetition(repeats.start, "a higher Ballot", forever=True)


def test_a_strongly_fair_step_can_be_about_another_ballot_in_each_round() -> None:
    text = """
order Ballot from zero
state ballot: Ballot = zero
state open: Bool = false
state chosen: Bool = false
action begin
    fair
    require not open
    ballot := ballot.next
    open := true
action give_up
    fair
    open := false
action accept(b in Ballot)
    strongly fair
    require open and b == ballot
    chosen := true
liveness L
    eventually chosen
instance two
    Ballot = 2
    allow deadlock
"""
    assert result(verdict_of(text), "L").trace.repeats.forever
