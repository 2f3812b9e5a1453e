"""Specs that tell many elements of an order apart. Each property is true with a long order, so no run violates it."""

import pytest
from quorate.search.liveness.disproving.unbounded import ends
from quorate.verdict import Status

from tests.edits import replaced
from tests.search.exploring import result, verdict_of

HEAD = """
order Level from zero
state now: Level = zero
state done: Bool = false
define far = {b in Level | size({x in Level | x < b}) == 50}
instance short
    Level = 3
    allow deadlock
"""
CLIMB = "action climb\n    fair\n    now := now.next\n"
FINISH = "action finish(b in marked)\n    fair\n    done := true\nliveness L\n    eventually done\n"
JUMP = "action jump(b in Level)\n    fair\n    require b > now\n    now := b\n    done := not done\n"
LAST = "liveness L\n    eventually forall b in Level: b <= now\n"
IS_LAST = "forall c in Level: c <= b"
AFTER = "state after_: Map[Level, Level?] = [b in Level -> if (exists c in Level: c > b) then b.next else none]\n"
AGAIN = "liveness L\n    always eventually done\n"
STEPPED = "action back\n    require false\n    now := now.next\n"
CHAIN = "".join(f"exists x{n + 1} in Level: x{n + 1} > x{n} and " for n in range(8))
UP = "".join(f"define up{2 * n}(b in Level) = up{n}(up{n}(b))\n" for n in (1, 2, 4, 8, 16))

TRUE = {
    "an initial value in a goal": f"state marked: Set[Level] = far\n{CLIMB}liveness L\n    eventually now in marked\n",
    "an initial value in a fair step": f"state marked: Set[Level] = far\n{STEPPED}{FINISH}",
    "a set that another step computes": f"""state marked: Set[Level] = {{zero}}
action mark
    require marked == {{zero}}
    marked := far
{STEPPED}{FINISH}""",
    "a set that each step moves further": """state marked: Set[Level] = {zero}
state moves: 0..40 = 0
action spread
    fair
    require moves < 40
    moves := moves + 1
    marked := {b in Level | b == zero or b.prev in marked}
action finish
    fair
    require exists b in Level: not b in marked
    done := true
liveness L
    eventually done
""",
    "a fold along a table": f"""{AFTER}state first: Level? = zero
action finish
    fair
    require (fold k in 1..150 from a = first: if a == none then a else after_[the a]) != none
    done := true
liveness L
    eventually done
""",
    "a closure along a table": f"""{AFTER}state free: Set[Level] = {{}}
action scan
    free := reach x in {{now}} by after_[x]
action finish
    fair
    require size(free) >= 140
    done := true
liveness L
    free != {{}} leads to done
""",
    "the greatest element": f"define top = max b in Level\n{CLIMB}liveness L\n    eventually now == top\n",
    "an assumed last element": f"assume exists b in Level: forall c in Level: c <= b\n{CLIMB}{LAST}",
    "a test for a last element": f"""{CLIMB}action finish
    fair
    require forall b in Level: exists c in Level: c > b
    done := true
liveness L
    eventually done
""",
    "lookups": f"""state below: Map[Level, Level] = [b in Level -> zero]
define up1(b in Level) = below[b]
{UP}{CLIMB}    below[now] := now.prev
liveness L
    eventually up32(now) != zero
""",
    "neighbours from both sides": f"""state low: Level = zero
{CLIMB}liveness L
    eventually {" and ".join(f"now{'.prev' * n} != zero" for n in range(20))} and now{".prev" * 20} == low{".next" * 20}
""",
    "a last element in a premise": f"{CLIMB}liveness L\n    (exists b in Level: {IS_LAST}) leads to done\n",
    "a count in a premise": f"{CLIMB}liveness L\n    size({{b in Level | b > now}}) < 200 leads to done\n",
    "a name for the last element": f"{CLIMB}liveness L\n    forall x in {{b in Level | {IS_LAST}}}: eventually done\n",
    "a choice near the end": f"""state begun: Bool = false
{CLIMB}    require begun
action begin(b in Level)
    require not begun and forall c in Level: c <= b or c.prev == b or c.prev.prev == b or c.prev.prev.prev == b
    begun := true
liveness L
    begun leads to done
""",
    "an assumed size": f"assume size(Level) >= 2\n{JUMP}{AGAIN}",
    "an assumed greatest size": f"assume size(Level) <= 100\n{CLIMB}{LAST}",
    "an assumed greatest element": f"assume far == {{}}\n{CLIMB}{LAST}",
    "a size in another property": f"{JUMP}{AGAIN}liveness Other\n    eventually size(Level) > 0\n",
    "a size in an initial value": f"state long: Bool = size(Level) > 1\n{JUMP}{AGAIN}",
    "a count beside deep quantifiers": f"""state seen: Set[Level] = {{}}
action count
    fair
    require size(seen) > 0
    seen := {{now.next}}
action finish(x0 in Level)
    fair
    require {CHAIN}true
    done := true
liveness L
    eventually done
""",
}


@pytest.mark.parametrize("text", TRUE.values(), ids=TRUE)
def test_a_run_that_a_long_order_ends_is_no_counterexample(text: str) -> None:
    found = result(verdict_of(HEAD + text), "L")
    assert found.status is Status.UNKNOWN or found.only_within_bounds


TICKS = """
type Ticks = 0..
record Box(item: 0..2)
state ticks: Ticks = 0
state few: Set[0..2] = {}
define up(k in 0..2): Bool = if k == 40 then ticks == k else up(k + 1)
    decreases 40 - k
action tick
    fair
    ticks := ticks + 1
instance short
    Ticks <= 3
liveness L
    eventually """

AFTER_40_TICKS = [
    "size(few union (1..ticks)) == 40",
    "ticks == size(few union (1..40))",
    "ticks == size(reach x in few union {1} by {y in 1..40 | y == x + 1})",
    "ticks == size({Box(x) for x in 1..40})",
    "size({Box(x) for x in 1..ticks}) == 40",
    "Box(ticks).item == 40",
    "ticks == Box(40).item",
    "Box(ticks) == Box(40)",
    "ticks == (fold k in 1..8 from box = Box(0): Box(box.item + 5)).item",
    "up(0)",
]


@pytest.mark.parametrize("goal", AFTER_40_TICKS)
def test_a_value_in_a_formula_can_exceed_its_declared_range(goal: str) -> None:
    assert result(verdict_of(f"{TICKS}{goal}\n"), "L").status is Status.UNKNOWN


def test_a_record_in_a_formula_does_not_hide_a_livelock() -> None:
    assert result(verdict_of(f"{TICKS}ticks + 1 == Box(0).item\n"), "L").trace.repeats.forever


@pytest.mark.parametrize(
    ("declarations", "step", "goal"),
    [
        (
            "state log: Seq[Ticks, Bool] = []\ndefine full(b in Seq[0..32, Bool]) = length(b) == 32",
            "log := append(log, true)",
            "full(log)",
        ),
        (
            "state m: Map[Set[Bool], Ticks] = []\nstate want: Map[Set[Bool], 0..90] = [k in {{true}} -> 90]",
            "m[{true}] := m[{true}] + 1",
            "m == want",
        ),
    ],
    ids=["a sequence that is passed as a bounded one", "a sparse map"],
)
def test_a_type_does_not_hide_a_growing_number(declarations: str, step: str, goal: str) -> None:
    text = f"type Ticks = 0..\n{declarations}\naction grow\n    fair\n    require not {goal}\n    {step}\n"
    text += f"liveness L\n    eventually {goal}\ninstance short\n    Ticks <= 3\n    allow deadlock\n"
    assert result(verdict_of(text), "L").status is Status.UNKNOWN


@pytest.mark.parametrize(
    ("field", "value", "goal"),
    [
        ("0..5", "now", "always eventually lit"),
        ("Ticks", "seen - now + 5", "always eventually lit"),
        ("0..5", "now", "eventually always lit"),
    ],
)
def test_a_message_without_a_handler_keeps_its_range_beyond_the_bound(field: str, value: str, goal: str) -> None:
    text = f"""type Ticks = 0..
state now: Ticks = 0
state seen: Ticks = 0
state lit: Bool = false
message Out(n: {field})
network reordering
action tick
    now := now + 1
    lit := not lit
    send Out({value})
action look
    seen := now
action light
    fair
    lit := true
liveness L
    {goal}
instance short
    Ticks <= 3
"""
    found = result(verdict_of(text), "L")
    assert found.status is Status.UNKNOWN or found.only_within_bounds


BEHIND = f"""{CLIMB}state slow: Level = zero
action follow
    fair
    require slow < now
    slow := slow.next
"""
AT_THE_TOP = "forall b in Level: b <= slow"
ENDS = {
    "a goal that lags": f"{BEHIND}liveness L\n    eventually {AT_THE_TOP}\n",
    "a step that lags": f"{BEHIND}action finish\n    fair\n    require {AT_THE_TOP}\n    done := true\n{AGAIN}",
    "maps that become equal": f"""{BEHIND}    copied[slow] := true
    copied[zero] := true
state copied: Map[Level, Bool] = [b in Level -> false]
state wanted: Map[Level, Bool] = [b in Level -> true]
liveness L
    eventually copied == wanted
""",
    "one of several schedules": f"""{CLIMB}    tries := 0
state tries: 0..3 = 0
action finish
    fair
    require tries == 3
    done := true
action give_up
    fair
    tries := 3
action retry
    fair
    require tries < 2
    tries := tries + 1
liveness L
    eventually done or (tries == 2 and forall b in Level: b <= now)
""",
    "only in a long order": f"""{CLIMB}action finish
    fair
    require now > zero{".next" * 5} and forall b in Level: b <= now
    done := true
{AGAIN}""",
    "a map in a message": f"""{BEHIND}    copied[slow] := true
    copied[zero] := true
    send Wanted(wanted)
state copied: Map[Level, Bool] = [b in Level -> false]
state wanted: Map[Level, Bool] = [b in Level -> true]
network lossy, duplicating, reordering
message Wanted(entries: Map[Level, Bool])
liveness L
    eventually sent Wanted(copied)
""",
    "fairness": f"{CLIMB}action finish\n    fair where forall b in Level: b <= now\n    done := true\n{AGAIN}",
}


@pytest.mark.parametrize("text", ENDS.values(), ids=ENDS)
def test_a_loop_up_to_an_end_that_the_spec_observes_is_no_violation(text: str) -> None:
    verdict = verdict_of(HEAD + text)
    assert result(verdict, "L").status is not Status.VIOLATED
    assert any("until Level ends" in note for note in verdict.notes)


@pytest.mark.parametrize(("length", "stride"), [(3, 1), (8, 1), (11, 1), (10, 2)])
def test_a_loop_is_in_doubt_if_the_spec_observes_only_one_length(length: int, stride: int) -> None:
    is_near = "b <= now" if stride == 1 else "b <= now or b.prev == now"
    text = f"""{replaced(CLIMB, (".next", ".next" * stride))}action finish
    fair
    require now == zero{".next" * (length - stride)} and forall b in Level: {is_near}
    done := true
{AGAIN}"""
    assert result(verdict_of(replaced(HEAD, ("Level = 3", f"Level = {length}")) + text), "L").status is Status.UNKNOWN


def test_a_loop_is_in_doubt_if_the_spec_observes_two_ends_together() -> None:
    text = f"""order Turn from zero
state turn: Turn = zero
{CLIMB}    turn := turn.next
action finish
    fair
    require (forall b in Level: b <= now) and forall t in Turn: t <= turn
    done := true
{AGAIN}"""
    assert (
        result(verdict_of(replaced(HEAD, ("Level = 3", "Level = 3\n    Turn = 3")) + text), "L").status
        is Status.UNKNOWN
    )


def test_a_loop_is_in_doubt_if_the_steps_after_the_end_are_too_many(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(ends, "_MAX_STATES", 1)
    assert result(verdict_of(HEAD + ENDS["a goal that lags"]), "L").status is Status.UNKNOWN


SPENDS = f"""state spent: Set[Level] = {{}}
{CLIMB}    spent := spent union {{now.prev}}
{AGAIN}action finish
    fair
    done := true
"""
UNSPENT = "{c in Level | c not in spent}"
WITHOUT_END = [
    "forall b in Level: exists c in Level: c > b and c not in spent",
    "not exists b in Level: forall c in Level where c not in spent: c <= b",
    f"forall b in {UNSPENT}: exists c in {UNSPENT}: c > b",
    "forall b in Level: exists c in Level: c != zero and c.prev == b",
    "{b.prev for b in Level where b != zero} == {b in Level | true}",
    "{b in Level | forall c in Level: c <= b} == {}",
    f"{{b in {UNSPENT} | forall c in {UNSPENT}: c <= b}} == {{}}",
]


@pytest.mark.parametrize("guard", WITHOUT_END)
def test_a_test_for_a_last_element_can_use_sets(guard: str) -> None:
    assert result(verdict_of(f"{HEAD}{SPENDS}    require {guard}\n"), "L").status is Status.UNKNOWN


@pytest.mark.parametrize("bound", ["c < b", "not c >= b", "c in spent and c > b"])
def test_a_quantifier_that_is_bounded_from_above_does_not_hide_a_livelock(bound: str) -> None:
    guard = f"forall b in Level: exists c in Level: {bound}"
    assert result(verdict_of(f"{HEAD}{SPENDS}    require {guard}\n"), "L").trace.repeats.forever


@pytest.mark.parametrize(
    ("first", "test", "is_violated"),
    [
        ("none", "votes[c] != none", True),
        ("none", "votes[c] == true", True),
        ("none", "has_vote(c)", True),
        ("none", "not has_vote(c)", False),
        ("false", "votes[c] != none", False),
    ],
)
def test_the_entries_of_a_map_that_starts_blank_bound_a_quantifier(first: str, test: str, is_violated: bool) -> None:
    votes = f"state votes: Map[Level, Bool?] = [c in Level -> {first}]\n"
    votes += "define has_vote(c in Level) = votes[c] != none\n"
    steps = replaced(SPENDS, ("spent := spent union {now.prev}", "votes[now.prev] := true"))
    guard = f"forall b in Level: exists c in Level: {test} and c > b"
    found = result(verdict_of(f"{HEAD}{votes}{steps}    require {guard}\n"), "L")
    assert found.status is (Status.VIOLATED if is_violated else Status.UNKNOWN)


@pytest.mark.parametrize(("first", "status"), [("{}", Status.VIOLATED), ("{true}", Status.UNKNOWN)])
def test_the_members_of_a_map_of_empty_sets_bound_a_quantifier(first: str, status: Status) -> None:
    votes = f"state votes: Map[Level, Set[Bool]] = [c in Level -> {first}]\n"
    steps = replaced(SPENDS, ("spent := spent union {now.prev}", "votes[now.prev] := {true}"))
    guard = "forall b in Level: exists c in Level: true in votes[c] and c > b"
    assert result(verdict_of(f"{HEAD}{votes}{steps}    require {guard}\n"), "L").status is status


@pytest.mark.parametrize(
    ("update", "last"),
    [
        ("marks := [c in Level -> true]", "forall c in Level: marks[c] => c <= b"),
        ("forall c in Level where c > now: marks[c] := true", "forall c in Level: marks[c] => c <= b"),
        ("spent := Level", "spent == {c in Level | c <= b}"),
        ("marks := [c in Level -> true]", "marks == [c in Level -> c <= b]"),
    ],
)
def test_a_collection_that_a_step_fills_can_show_the_last_element(update: str, last: str) -> None:
    steps = replaced(SPENDS, ("spent := spent union {now.prev}", update))
    text = f"{HEAD}state marks: Map[Level, Bool] = [c in Level -> false]\n{steps}"
    assert result(verdict_of(f"{text}    require not exists b in Level: {last}\n"), "L").status is Status.UNKNOWN


def test_a_run_is_not_shown_in_an_order_in_which_it_reaches_the_goal() -> None:
    steps = "    require moves < 2\n    moves := moves + 1\n    done := forall b in Level: b <= now\n"
    trace = result(verdict_of(f"{HEAD}state moves: 0..2 = 0\n{CLIMB}{steps}{AGAIN}"), "L").trace
    assert trace.states[-1] == (2, False, 2)
