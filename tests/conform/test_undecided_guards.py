"""A guard that the map file lists under `undecided` rejects nothing, in whichever order of the events it is false."""

from itertools import permutations

import pytest
from quorate.conform.resolve.map_file import NameMap
from quorate.source import SpecError
from quorate.verdict import Conforms

from tests.conform.checking import check, spec_of, step
from tests.edits import replaced

DOOR = """spec Door
state closed: Bool = false
state has_key: Bool = false
state rung: Bool = false
state noise: 0..20 = 0
define ok(t in Bool) = has_key == t
define twice(t in Bool) = ok(t) and rung
action enter
    require not closed
    require ok(true)
action close
    closed := true
action ring
    require not rung
    rung := true
action tap(i in 0..20)
    noise := i
"""
HEAD, WHY = {"trace": 1}, "the key may not be logged"


def answers(directory, text, *lanes, **more):
    for order in permutations(enumerate(lanes)):
        logs = ([HEAD, *({**event, "node": f"n{i}"} for event in events)] for i, events in order)
        yield check(directory, spec_of(text), *logs, renaming=NameMap(undecided={"ok": WHY}, **more))


ENTER, CLOSE, RING = step("enter"), step("close"), step("ring")


@pytest.mark.parametrize("later", ["", "    require has_key\n"])
def test_a_shorter_order_that_stops_at_such_a_guard_prevents_a_rejection(later, tmp_path):
    """With a `later` guard that is false too, the order counts if no other event can follow."""
    text = replaced(DOOR, ("ok(true)\n", f"ok(true)\n{later}"))
    if later:
        text = replaced(text, ("close\n", "close\n    require not rung\n"), ("not closed", "not (closed and rung)"))
    for found in answers(tmp_path, text, [RING, ENTER], [CLOSE]):
        assert found.answer is Conforms.UNKNOWN and WHY in found.reason


def test_a_slice_does_not_reject_by_such_a_guard(tmp_path):
    taps = [step("tap", i=i) for i in range(12)]
    assert {each.answer for each in answers(tmp_path, DOOR, [*taps, ENTER], [CLOSE, *taps])} == {Conforms.UNKNOWN}


def test_a_hidden_step_that_stops_at_such_a_guard_prevents_a_rejection(tmp_path):
    text = replaced(DOOR, ("ok(true)\n", "ok(true)\n    rung := true\n"), ("require not rung", "require rung"))
    assert [each.answer for each in answers(tmp_path, text, [RING], hidden=("enter",))] == [Conforms.UNKNOWN]


@pytest.mark.parametrize("lanes", [([CLOSE, ENTER],), ([RING, RING], [ENTER])])
def test_a_fault_that_does_not_depend_on_such_a_guard_is_rejected(lanes, tmp_path):
    for order in permutations(lanes):
        logs = ([HEAD, *({**event, "node": events[0]["action"]} for event in events)] for events in order)
        found = check(tmp_path, spec_of(DOOR), *logs, renaming=NameMap(undecided={"ok": WHY}), all_deviations=True)
        assert found.answer is Conforms.NO


@pytest.mark.parametrize("guard", ["(ok(true))", "ok (true)"])
def test_the_spelling_of_the_call_does_not_matter(guard, tmp_path):
    (found,) = answers(tmp_path, replaced(DOOR, ("ok(true)", guard)), [ENTER])
    assert found.answer is Conforms.UNKNOWN and WHY in found.reason


@pytest.mark.parametrize("guard", ["ok(false) and rung", "rung or ok(true)", "not ok(false)", "twice(false)"])
def test_a_call_within_a_larger_guard_is_an_error(guard, tmp_path):
    with pytest.raises(SpecError, match="`ok`, which is only a part of this guard"):
        list(answers(tmp_path, replaced(DOOR, ("ok(true)", guard)), [ENTER]))
