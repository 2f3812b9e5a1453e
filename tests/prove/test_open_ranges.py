"""A declared range that is not proved does not block the properties, and never helps to prove one."""

import pytest
from quorate.verdict import Assurance, Status

from tests.edits import replaced
from tests.fuzz.solvers import solving_here
from tests.prove.proving import verdict

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def solvers():
    with solving_here():
        yield


JOURNAL = """
spec Journal
sort Entry
state entries: Seq[0..3, Entry] = []
state read: 0..3 = 0
state balance: -2..2 = 0
state light: 0..1 = 0
action write(e in Entry)
    entries := append(entries, e)
    light := 1 - light
action follow
    require read < length(entries)
    read := read + 1
invariant Behind
    0 <= read <= length(entries) and light <= 1
"""


def statuses(found):
    return {p.name: p.status for p in found.properties}


def test_the_properties_are_proved_and_the_range_is_reported():
    found = verdict(JOURNAL)
    assert (found.assurance, statuses(found)) == (Assurance.INCONCLUSIVE, {"Behind": Status.HOLDS})
    assert found.open_ranges == ("range of entries",)
    assert found.properties[0].message == "the range of `entries`, `read` is open"
    assert any("`entries` is not proved to fit `0..3`" in x and "`type Count = 0..`" in x for x in found.notes)


@pytest.mark.parametrize("claim", ["length(entries) <= 3", "read <= 3", "read < 100 or entries == []"])
def test_what_rests_on_the_failed_bound_is_not_proved(claim):
    found = verdict(f"{JOURNAL}invariant Short\n    {claim}\n")
    assert statuses(found)["Short"] is Status.UNKNOWN


def test_a_range_that_fails_at_both_ends():
    text = replaced(JOURNAL, ("entries := append(entries, e)", "balance := balance - 1"))
    found = verdict(f"{text}invariant InDebt\n    balance <= 0\ninvariant Modest\n    balance >= -2\n")
    assert statuses(found)["Modest"] is Status.UNKNOWN
    found = verdict(f"{text}invariant InDebt\n    balance <= 0\n")
    assert statuses(found)["InDebt"] is Status.HOLDS
    assert any("`type Count = ..`" in note for note in found.notes)


def test_an_undefined_operation_beside_the_range_still_blocks():
    found = verdict(replaced(JOURNAL, ("append(entries, e)", "append(entries, entries[1])")))
    assert statuses(found) == {"Behind": Status.UNKNOWN}


def test_the_assumption_that_an_empty_range_lacks_completes_the_proof():
    text = """
spec Slots
constant slots: Int
state last: 0..slots-1 = 0
action fill
    require last < slots - 1
    last := last + 1
invariant Inside
    last < slots
instance three
    slots = 3
"""
    found = verdict(text)
    (line,) = {o.diagnosis.advice.split("`")[1] for o in found.obligations if o.diagnosis} | {
        note.split("`")[1] for note in found.notes if note.startswith("if the real system")
    }
    assert line == "assume slots-1 >= 0"
    assert verdict(f"{text}{line}\n").assurance is Assurance.PROVED


CONSTANTS = """
spec Constants
sort Node
constant n: Int
constant other: Int
type Count = 0..
type Whole = ..
record Pair(left: 0..1, right: Count)
{}
invariant Some
    exists a in Node: true
"""


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(
    ("lines", "assumption"),
    [
        ("state x: Count = n", "n >= 0"),
        ("state x: 1..3 = n", "n >= 1 and n <= 3"),
        ("state x: 0..n = 1", "n >= 1"),
        ("state x: Count? = n - 1", "n - 1 >= 0"),
        ("state x: Map[Node, Pair] = [a in Node -> Pair(0, 2 * n)]", "2 * n >= 0"),
        ("state x: Whole = 0\naction add\n    x := x + n\nstep Grows\n    old(x) <= x", "n >= 0"),
        ("state x: Whole = 0\ninvariant Low\n    x <= n", "n >= 0"),
    ],
)
def test_the_advised_assumption_about_a_constant_completes_the_proof(lines, assumption):
    text = CONSTANTS.format(lines)
    (line,) = (note.split("`")[1] for note in verdict(text).notes if note.startswith("if the real system"))
    assert line == f"assume {assumption}"
    assert verdict(f"{text}{line}\n").assurance is Assurance.PROVED


@pytest.mark.costly
@pytest.mark.parametrize(
    "lines",
    [
        "state x: 0..n = n + 1",
        "assume n < 0\nstate x: Count = n",
        "state x: Count = n\ninitially\n    n < 0",
        "state x: Whole = 0\naction back\n    require n < 0\n    x := x - 1\nstep Grows\n    old(x) <= x",
        "state x: Whole = 0\nstate y: Whole = 0\naction add\n    x := x + (if n < 0 then y else 0)\n"
        "invariant Zero\n    x == 0\n"
        "instance down\n    Node = 1\n    n = -1\n    other = 0\n    Whole <= 1\n    Count <= 1",
        "state x: Whole = 0\naction add\n    x := x + n - 1\nstep Grows\n    old(x) <= x",
    ],
)
def test_no_assumption_is_advised_that_is_contradictory_or_does_not_help(lines):
    found = verdict(CONSTANTS.format(lines))
    assert found.assurance is not Assurance.PROVED
    assert not any(note.startswith("if the real system") for note in found.notes)


def test_a_spec_with_only_liveness_keeps_its_report():
    text = """
spec Endless
state ticks: 0..200 = 0
state done: Bool = false
action tick
    ticks := ticks + 1
action finish
    fair
    done := true
liveness Ends
    eventually done
proof Ends
    decreases {b in Bool | b and not done}
"""
    found = verdict(text)
    assert (statuses(found), found.open_ranges) == ({"Ends": Status.UNKNOWN}, ("range of ticks",))


def test_a_sequence_that_is_too_long_in_another_statement_still_blocks():
    found = verdict(replaced(JOURNAL, ("light := 1 - light", "light := if [e, e] + [e, e] == entries then 0 else 1")))
    assert statuses(found) == {"Behind": Status.UNKNOWN}


@pytest.mark.parametrize("statement", ["assert read <= 3", "assert size(Entry) < 50", "require 1 / (9 - read) >= 0"])
def test_safety_is_not_claimed_while_an_error_is_possible_without_the_range(statement):
    assert verdict(JOURNAL).is_safe_without_ranges
    found = verdict(f"{JOURNAL}action look\n    {statement}\n")
    assert not found.is_safe_without_ranges and "the properties hold" not in found.reason


def test_nothing_is_claimed_about_a_wider_type():
    """With `type Seat = 0..`, `board` violates the invariant."""
    found = verdict("""
spec Seats
type Seat = 0..2
state sold: Seat = 0
state standing: Bool = false
action sell
    sold := sold + 1
action board(s in Seat)
    standing := s > 2
invariant Seated
    not standing
""")
    assert found.reason == "the range of `sold` is open; the properties hold until a value leaves it"
    assert not any("would fit" in note for note in found.notes)
