"""A `fold` that replays writes means in a proof what it means to the interpreter. Any other one is refused."""

from random import Random

import pytest
from quorate.prove.prove import build_full_plan
from quorate.prove.validation.validate import validate_plan
from quorate.source import SpecError
from quorate.verdict import Assurance

from tests.catalogue import seeds
from tests.edits import replaced
from tests.fuzz.solvers import solving_here
from tests.prove.proving import failed, spec, verdict


@pytest.fixture(autouse=True)
def solvers():
    with solving_here():
        yield


JOURNAL = """
spec Journal
sort Key
sort Value
constant room: Int
assume room > 0
record Write(key: Key, value: Value?)
state disk: Map[Key, Value?] = [k in Key -> none]
state journal: Seq[0..room, Write] = []
state cache: Map[Key, Value?] = [k in Key -> none]
define recovered = fold w in journal from store = disk: updated(store, w.key, w.value)
action write(w in Write)
    require length(journal) < room
    journal := append(journal, w)
    cache[w.key] := w.value
action flush
    require journal != []
    disk[head(journal).key] := head(journal).value
    journal := tail(journal)
action restart
    cache := recovered
invariant NothingIsLost
    cache == recovered
"""


def test_a_journal_is_proved():
    assert verdict(JOURNAL).assurance is Assurance.PROVED


@pytest.mark.slow
@pytest.mark.parametrize(
    ("edit", "label"),
    [
        (("append(journal, w)", "[w] + journal"), "NothingIsLost by write"),
        (("    disk[head(journal).key] := head(journal).value\n", ""), "NothingIsLost by flush"),
        (("cache := recovered", "cache := disk"), "NothingIsLost by restart"),
    ],
)
def test_its_mutants_are_not(edit, label):
    assert failed(verdict(replaced(JOURNAL, edit))) == [label]


SETTING = """
spec Folds
sort Key
record Op(key: Key, n: 0..2, on: Bool)
record Row(n: 0..2?, keys: Set[Key])
state ops: Seq[0..3, Op] = any
state key: Key = any
state number: 0..2 = any
state keys: Set[Key] = any
state row: Row = any
state rows: Map[Key, Row] = any
define second(a in Int, b in Int) = b
define with_key(s in Set[Key], k in Key) = s union {k}
"""
LOGS = ("ops", "tail(ops)", "ops[number..]", "ops[..number]", "append(ops, Op(key, number, true))")
TESTS = ("o.on", "o.key == key", "o.n < number", "o.key in keys")
WRITES = {  # `<keys>` is another write to the same place, and `<row k>` one to its entry
    "number": ("o.n", "2 / o.n"),
    "keys": (
        "{o.key}",
        "with_key(<place>, o.key)",
        "<keys> union {o.key}",
        "{key} union <keys>",
        "<keys> minus {o.key, key}",
    ),
    "row": ("Row(o.n, {})", "Row(none, {o.key})"),
    "rows": ("updated(<rows>, key, Row(o.n, keys))", "updated(<rows>, o.key, <row o.key>)", "[k# in Key -> <row k#>]"),
}


def update(chance, kind, place, depth):
    """A random expression that keeps or overwrites the parts of a place."""
    if depth == 0:
        return place
    if chance.random() < 0.4:
        both = [update(chance, kind, place, depth - 1) for _ in range(2)]
        return f"(if {chance.choice(TESTS)} then {both[0]} else {both[1]})"
    text = chance.choice(WRITES[kind]).replace("#", str(depth)).replace("<place>", place)
    text = text.replace(f"<{kind}>", update(chance, kind, place, depth - 1))
    for key in ("o.key", f"k{depth}"):
        text = text.replace(f"<row {key}>", update(chance, "row", f"{place}[{key}]", depth - 1))
    return f"({text})"


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize("number", seeds(range(40), 6))
def test_random_folds_agree_with_the_interpreter(number):
    chance = Random(number)
    folds = {x: f"fold o in {chance.choice(LOGS)} from a = {x}: {update(chance, x, 'a', 3)}" for x in WRITES}
    steps = [f"action set_{kind}\n    {kind} := {fold}\n" for kind, fold in folds.items()]
    claims = "".join(f"step Keeps{kind.title()}\n    {kind} == old({kind})\n" for kind in WRITES)
    plan = build_full_plan(spec(SETTING + "".join(steps) + claims))
    assert not plan.refused
    found = validate_plan(plan, number, 400_000)
    assert found.steps and found.refuted


@pytest.mark.parametrize(
    "formula",
    [
        "(fold o in ops from a = 0: a + o.n) < 9",
        "(fold o in ops from a = 0: if a < o.n then o.n else a) < 9",
        "(fold o in ops from a = 1: second(2 / a, o.n)) < 9",
        "(fold o in ops from a = rows: updated(a, o.key, a[key])) == rows",
        "(fold o in ops from a = rows: [k in Key -> a[o.key]]) == rows",
        "(fold o in ops from a = keys: keys minus a) == keys",
        "(fold o in ops from a = keys: if o.key in a then {} else a) == keys",
        "(fold o in ops from a = row: Row(o.n, a.keys minus a.keys)) == row",
    ],
)
def test_a_fold_whose_steps_read_the_result_is_refused(formula):
    with pytest.raises(SpecError) as error:
        build_full_plan(spec(f"{SETTING}action clear\n    ops := []\ninvariant P\n    {formula}\n"))
    (found,) = error.value.diagnostics
    assert found.code == "Q0902" and "without reading the result" in found.message
