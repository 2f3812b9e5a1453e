"""Differences between values: as precise as possible while short, and empty for equal values."""

import pytest
from quorate.report.text.state_changes import Change, brief_text, diff_values
from quorate.verdict import BagValue, MapValue, RecordValue, SeqValue, SetValue, ShownValue


def entry(term: int, value: str) -> RecordValue:
    return RecordValue("Entry", (("term", term), ("value", value)))


def lines(before: ShownValue, after: ShownValue) -> list[str]:
    return [f"{c.path}: {c.text}" for c in diff_values(before, after)]


LONG = SetValue(("acceptor0", "acceptor1", "acceptor2"))


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        (None, 0, [": none → 0"]),
        (False, 0, [": false → 0"]),
        (3, 3, []),
        (SetValue(()), SetValue(("n1",)), [": {} → {n1}"]),
        (LONG, SetValue((*LONG.items[1:], "acceptor3")), [": + acceptor3, - acceptor0"]),
        (BagValue((("m", 2),)), BagValue((("m", 1), ("k", 3))), [": - m, + k x3"]),
        (SeqValue(()), SeqValue((entry(1, "x"),)), [": [] → [Entry(1, x)]"]),
        (
            SeqValue((entry(1, "x"), entry(1, "y"))),
            SeqValue((entry(1, "x"), entry(1, "y"), entry(2, "z"))),
            ["[3]: + Entry(2, z)"],
        ),
        (SeqValue((entry(1, "x"), entry(2, "y"), entry(3, "z"))), SeqValue((entry(1, "x"),)),
         ["[2]: - Entry(2, y)", "[3]: - Entry(3, z)"]),
        (SeqValue((entry(1, "x"), entry(2, "y"), entry(3, "z"))),
         SeqValue((entry(1, "x"), entry(2, "w"), entry(3, "z"))),
         ["[2]: Entry(2, y) → Entry(2, w)"]),
        (MapValue((("n0", 0), ("n1", 0))), MapValue((("n0", 0), ("n1", 1))), ["[n1]: 0 → 1"]),
        (MapValue((("a", 0), ("b", 0))), MapValue((("a", 0), ("b", 0), ("c", 0))), ["[c]: + 0"]),
        (
            MapValue((("n0", 0), ("n1", 0), ("n2", 5))),
            MapValue((("n0", 1), ("n1", 1), ("n2", 4))),
            ["[n0, n1]: 0 → 1", "[n2]: 5 → 4"],
        ),
        (
            MapValue((("n0", MapValue((("n1", 1), ("n2", 1)))),)),
            MapValue((("n0", MapValue((("n1", 1), ("n2", 2)))),)),
            ["[n0][n2]: 1 → 2"],
        ),
        (
            RecordValue("Snapshot", (("last_index", 11), ("last_term", 3), ("done", False))),
            RecordValue("Snapshot", (("last_index", 11), ("last_term", 4), ("done", False))),
            [".last_term: 3 → 4"],
        ),
    ],
)  # fmt: skip
def test_change(before: ShownValue, after: ShownValue, expected: list[str]) -> None:
    assert lines(before, after) == expected


def test_ascii_arrow() -> None:
    assert diff_values(None, 1, "->") == [Change("", "none -> 1")]


def test_a_map_lists_its_most_frequent_value_once() -> None:
    assert brief_text(MapValue((("a0", None), ("a1", 3), ("a2", None)))) == "[a0 -> none, a1 -> 3, a2 -> none]"
    assert brief_text(MapValue((("a0", None), ("a1", None), ("a2", None)))) == "[_ -> none]"
    assert brief_text(MapValue(((0, 1), (1, 2), (2, 1), (3, 1)))) == "[1 -> 2, _ -> 1]"
    assert brief_text(MapValue((("a0", 1), ("a1", 2)))) == "[a0 -> 1, a1 -> 2]"


def test_records_with_more_than_two_fields_show_field_names() -> None:
    assert brief_text(RecordValue("P", (("x", 1), ("y", None)))) == "P(1, none)"
    assert brief_text(RecordValue("P", (("x", 1), ("y", 2), ("z", 3)))) == "P(x: 1, y: 2, z: 3)"
    assert brief_text(RecordValue("Unit", ())) == "Unit"
