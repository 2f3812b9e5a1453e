"""Initial states with many candidates: sequences that are built item by item, and compiled tests."""

from itertools import islice
from math import comb
from random import Random

import pytest
from quorate.check.engines import engine
from quorate.interpret.initial import solutions as initial_solutions
from quorate.interpret.initial import states as initial_states
from quorate.source import SpecError
from quorate.verdict import Status

from tests.native.agreeing import both
from tests.search.exploring import first, interpreter_of, result, spec_of, verdict_of

INSTANCE = "\ninstance i\n    Node = 2\n    allow deadlock\n"
LISTS = """
sort Node
state s: Seq[0..4, 0..2] = any
state n: 0..4 = any
state logs: Map[Bool, Seq[0..2, 0..2]] = any
define rising(t in Seq[0..4, 0..2]) = forall i in 2..length(t): t[i-1] < t[i]
define below(a in 0..2, b in 0..2) = a <= b
define has_two = 2 in s
initially
    logs[true] == []
    """
SORTED = "forall i in 2..length(s): s[i-1] <= s[i]"


def outcome(text: str) -> object:
    """The initial states in their order, or the error."""
    interpreter = interpreter_of(text + INSTANCE)
    try:
        return list(interpreter.initial())
    except SpecError as error:
        return error.diagnostics[0].message


@pytest.mark.parametrize(
    "lines",
    [
        [SORTED],
        ["n == length(s)", SORTED, "n > 1"],
        ["n < 3", "forall i in 1..length(s): s[i] != n"],
        ["rising(s)"],
        ["forall i in 2..length(s): below(s[i-1], s[i])", "has_two"],
        ["forall i in 1..length(s), j in 1..length(s) where i < j: s[i] != s[j]"],
        ["forall i in 1..length(s): i == 1 or s[i] > s[1]"],
        ["length(s) > 0", "s[1] == 1", "s[length(s)] == 0"],
        ["length(s) == 1 or length(s) == 3", SORTED],
        ["s[1] == 1", SORTED],  # undefined for the empty sequence
        ["forall i in 1..length(s): 2 / (1 + s[1] - s[i]) < 3", SORTED],  # undefined only if the second line is false
        ["length(s) > 2", "s[s[3] + 2] < 2", "s[1] == 0"],
        ["forall b in Bool: forall i in 2..length(logs[b]): logs[b][i] == logs[b][1]", "s == []"],
    ],
)
def test_rejected_prefixes_change_neither_the_states_nor_their_order_nor_an_error(lines, monkeypatch) -> None:
    text = LISTS + "\n    ".join(lines)
    plain = outcome(text)
    monkeypatch.setattr(initial_states, "FEW_SEQUENCES", 0)
    assert plain and outcome(text) == plain


@pytest.mark.parametrize("formula", [SORTED, "is_sorted(s)"])
def test_sorted_sequences_are_found_in_a_type_that_is_too_large_to_list(formula: str) -> None:
    text = "sort Node\nstate s: Seq[0..13, 1..3] = any\n"
    text += "define is_sorted(t in Seq[0..13, 1..3]) = forall i in 2..length(t): t[i-1] <= t[i]\n"
    assert len(outcome(f"{text}initially {formula}")) == comb(13 + 3, 3)


def test_a_large_type_of_sequences_is_refused_at_once_if_no_prefix_can_be_rejected() -> None:
    assert "values, too many" in outcome("sort Node\nstate s: Seq[0..13, 1..3] = any\ninitially 2 in s")


NUMBERS = """
sort Node
constant extra: 0..1
enum Colour = red, green
state a: -2..3 = any
state b: 0..4 = any
state load: Map[Node, 1..3] = any
state up: Set[Node] = any
state colour: Colour? = any
state free: Bool = any
action drop
    require b > 0
    b := b - 1
invariant Small
    a + b < 7
initially
    """
FILTERS = [
    ["a + b in 1..5", "forall n in Node: load[n] != b + extra", "size(up) < a", "colour == red => a > 2"],
    ["6 / (b + 1) > 1", "a in {b, 3}", "forall n in Node: (n in up) == (exists m in Node: load[m] > load[n] + a - 1)"],
]


@pytest.mark.parametrize("lines", FILTERS)
def test_solutions_on_demand_are_those_of_the_list_also_in_compiled_code(lines, monkeypatch) -> None:
    text = NUMBERS + "\n    ".join(lines)
    listed = outcome(text)
    monkeypatch.setattr(initial_solutions, "FEW_TRIES", 0)
    interpreter, spec = interpreter_of(text + INSTANCE), spec_of(text + INSTANCE)
    assert interpreter.initial_solutions(0).rest and list(interpreter.initial()) == listed
    assert set(interpreter.sample_initial(50, Random(0))) <= set(listed)
    interpreted, compiled = both(spec, first(spec), stop_at_first=False)
    assert interpreted == compiled and compiled.states >= len(listed) > 10


POINTERS = """
sort Node
constant extra: 0..1
record Stock(low: -1..1, kind: Bool?)
record Shelf(owner: Node, stock: Stock, high: 2..4)
state shelves: Map[Bool, Shelf] = any
state link: Map[1..2, 1..2] = any
state seen: Set[1..2] = any
state gaps: Seq[0..1, Bool]? = any
define less(a in Int, b in Int) = a < b
initially
    gaps == none
    forall n in Node: shelves[false].owner == shelves[true].owner
    shelves[false].stock == Stock(0, none)
    shelves[false].high == 2
    """


@pytest.mark.parametrize(
    "lines",
    [
        ["shelves[true].high in 3..9", "shelves[true].stock.low != extra", "shelves[true].stock.kind != true"],
        ["shelves[true].stock.kind != false", "link[link[1]] + shelves[true].stock.low == 2"],
        ["forall i in (1..2) minus seen: less(link[link[i]], shelves[true].high - extra)"],
    ],
)
def test_compiled_code_enumerates_fields_and_follows_pointers(lines, monkeypatch) -> None:
    text = POINTERS + "\n    ".join(lines) + INSTANCE
    listed = list(interpreter_of(text).initial())
    monkeypatch.setattr(initial_solutions, "FEW_TRIES", 0)
    interpreter, spec = interpreter_of(text), spec_of(text)
    assert len(interpreter.initial_solutions(0).beginnings) <= 6 and list(interpreter.initial()) == listed
    assert all(map(interpreter.is_initial, listed))
    interpreted, compiled = both(spec, first(spec), stop_at_first=False)
    assert interpreted == compiled and compiled.states == len(listed) > 100


@pytest.mark.parametrize(
    "line", ["link[shelves[true].high] > 0", "forall i in (1..3) minus seen: link[i] > 0", "less(link[link[1] + 1], 3)"]
)
def test_a_lookup_that_can_fail_is_not_left_for_later(line, monkeypatch) -> None:
    monkeypatch.setattr(initial_solutions, "FEW_TRIES", 0)
    with pytest.raises(SpecError):
        interpreter_of(POINTERS + line + INSTANCE).initial_solutions(0)


@pytest.mark.parametrize(
    "lines",
    ["exists k in 1..30: m[i] * 10 == k + 60\n    x == 0", "m[i] + m[1] + m[2] == 0\n    x in {k for k in 0..29}"],
)
def test_a_test_with_an_unknown_key_is_neither_split_nor_delayed(lines, monkeypatch) -> None:
    monkeypatch.setattr(initial_solutions, "MAX_TRIES", 500)
    text = "sort Node\nstate m: Map[1..2, 0..7] = any\nstate i: 1..2 = any\nstate x: 0..29 = any\n"
    assert len(outcome(f"{text}initially\n    {lines}\n    x / i >= 0")) == (16 if "exists" in lines else 60)


PAIRS = "sort Node\nstate x: 0..1499 = any\nstate y: 0..1499 = any\ninitially x != y + 1\n"


@pytest.mark.slow
def test_more_initial_states_than_a_list_may_have_are_checked() -> None:
    text = PAIRS + "invariant Never\n    x != y + 1\nreachable Last\n    x + y == 2998" + INSTANCE
    verdict = verdict_of(text, engine("plain"), threads=1)
    assert verdict.census.states == 1500**2 - 1499
    assert (result(verdict, "Never").status, result(verdict, "Last").status) == (Status.HOLDS, Status.REACHED)


def test_an_interrupt_does_not_end_the_initial_states(monkeypatch) -> None:
    interpreter = interpreter_of(PAIRS + INSTANCE)
    assert len(list(islice(interpreter.initial(), 3))) == 3

    def interrupt(_: object) -> None:
        raise KeyboardInterrupt

    with monkeypatch.context() as patch, pytest.raises(KeyboardInterrupt):
        patch.setattr(initial_solutions.Tries, "spend", interrupt)
        list(interpreter.initial())
    assert [state[:2] for state in islice(interpreter.initial(), 5)] == [(0, y) for y in range(5)]


def test_an_argument_outside_of_its_range_keeps_its_value() -> None:
    text = """
sort Node
record Limit(base: 0..3, extra: 0..3)
state x: 0..120 = any
state y: 0..120 = any
define below(l in Limit) = x + y <= 236 + l.base + l.extra
initially below(Limit(0, 4))
"""
    assert verdict_of(text + INSTANCE, engine("plain")).census.states == 121 * 121
