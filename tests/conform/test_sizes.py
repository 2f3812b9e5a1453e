"""A trace does not show the sizes of its sorts. It must not be rejected if it conforms with some sizes or bounds."""

import pytest
from quorate.verdict import Conforms

from tests.conform.checking import check, spec_of, step

YES, NO, UNKNOWN = Conforms.YES, Conforms.NO, Conforms.UNKNOWN

KEYS = """spec Keys
sort Key
sort Value
record View(seen: Map[Key, Bool])
state done: Map[Key, Bool] = []
state used: Set[Value] = {{}}
define every = [k in Key -> true]
action finish(k in Key)
    done[k] := true
action use(v in Value)
    require v not in used
    used := used union {{v}}
action test
    {}
{}
"""
TEST = [step("finish", k="a"), step("test")]
MORE = [step("use", v="x"), step("use")]

OTHER_SIZES = {
    "a set of maps": ("require size({done, every}) == 2", "", TEST, {"Key": "2"}),
    "a set of records": ("require size({View(done), View(every)}) == 2", "", TEST, {"Key": "2"}),
    "a subset": ("require not ({done} subset {every})", "", TEST, {"Key": "2"}),
    "a difference": ("require exists m in {done} minus {every}: true", "", TEST, {"Key": "2"}),
    "an intersection": ("require forall m in {done} intersect {every}: false", "", TEST, {"Key": "2"}),
    "a sum": ("require (sum m in {done, every}: 1) == 2", "", TEST, {"Key": "2"}),
    "a count": ("require size(Key) == 11", "", TEST, {"Key": "11"}),
    "an initial value": ("require n == 3", "state n: 0..20 = size(Key)", TEST, {"Key": "3"}),
    "a constant": ("require big", "constant big: Bool\nassume big => size(Key) > 2", TEST, {"Key": "3"}),
    "a logged map": (
        "require exists k in Key: done[k]\n    done := every",
        "",
        [TEST[0], {"action": "test", "set": {"done": {"a": True}}}, *MORE],
        {"Key": "1", "Value": "2"},
    ),
    "a logged map without a default": (
        "require exists k in Key: done[k]",
        "state rank: Map[Key, 1..2] = [k in Key -> 1]",
        [TEST[0], {"action": "test", "is": {"rank": {"a": 1}}}, *MORE],
        {"Key": "1", "Value": "2"},
    ),
    "an assumption about another sort": (
        "require exists k in Key: done[k]",
        "assume size(Key) == 1",
        [*TEST, *MORE],
        {"Key": "1", "Value": "2"},
    ),
    "an assumption with a gap": ("skip", "assume size(Value) != 2", MORE, {"Value": "3"}),
}


@pytest.mark.parametrize("name", OTHER_SIZES)
def test_a_trace_that_conforms_with_other_sizes_is_not_rejected(name, tmp_path):
    body, more, events, sizes = OTHER_SIZES[name]
    spec = spec_of(KEYS.format(body, more))
    assert check(tmp_path, spec, events, overrides=sizes).answer is YES
    assert check(tmp_path, spec, events).answer is not NO


def test_an_assumption_about_sizes_does_not_hide_a_deviation(tmp_path):
    spec = spec_of(KEYS.format("require exists k in Key: done[k]", "assume size(Key) == 1"))
    assert check(tmp_path, spec, [*TEST, MORE[0], MORE[0]]).answer is NO


SLOTS = """spec Slots
order Slot from zero
state marked: Map[Slot, Bool] = []
action wait(s in Slot)
    skip
action mark_all
    marked := [s in Slot -> true]
"""


@pytest.mark.parametrize("pause", [0, 5])
def test_a_logged_map_can_end_with_its_order(pause, tmp_path):
    waits, last = (
        [step("wait", s=1)] * 6,
        {"action": "wait", "args": {"s": 0}, "is": {"marked": {"0": True, "1": True}}},
    )
    events = [*waits, step("mark_all"), *waits[:pause], last]
    assert [check(tmp_path, spec_of(SLOTS), events, window=n).answer for n in (100, 5)] == [YES, UNKNOWN]


CLOCK = """spec Clock
type Time = 0..
state now: Time = 0
state on: Bool = false
action tick(d in Time)
    require d > 0
    now := now + d
action leap
    pick d in Time where d > 100
    now := d
action stop
    require on
"""
SIXTY = step("tick", d=60)


@pytest.mark.parametrize(
    ("events", "expected"),
    [
        ([SIXTY, SIXTY, step("tick")], [UNKNOWN, YES]),
        ([step("leap")], [UNKNOWN, YES]),
        ([SIXTY, step("tick", d=0)], [NO, NO]),
        ([SIXTY, step("tick"), step("stop")], [NO, NO]),
    ],
)
def test_the_bound_of_an_unbounded_type_rejects_nothing(events, expected, tmp_path):
    answers = [check(tmp_path, spec_of(CLOCK), events, overrides={"Time": bound}) for bound in ("100", "130")]
    assert [each.answer for each in answers] == expected
    assert ("the bound of Time" in answers[0].reason) == (expected[0] is UNKNOWN)


def test_a_bound_in_an_earlier_piece_rejects_nothing(tmp_path):
    spec = spec_of(CLOCK + "action look\n    require now > 101\naction wait\n    skip\n")
    events = [step("leap"), *[step("wait")] * 9, step("look")]
    assert check(tmp_path, spec, events, overrides={"Time": "101"}, window=5).answer is UNKNOWN


def test_a_trace_that_cannot_be_divided_can_have_many_distant_numbers(tmp_path):
    spec = spec_of(
        "spec Far\nsort Node\norder Index from zero\nstate last: Map[Node, Index] = [n in Node -> zero]\n"
        "action grow(n in Node, i in Index)\n    require i > last[n]\n    last[n] := i\n"
    )
    events = [step("grow", n="a", i=5000 * i) for i in range(1, 601)]
    assert check(tmp_path, spec, events).answer is YES
    assert check(tmp_path, spec, [*events, events[9]]).answer is NO
