"""Ranges as sets, cases of several enums and tested options. `tests/cases/sugar` has their verdicts."""

from pathlib import Path

import pytest
import quorate
from quorate.language.load import load, load_source
from quorate.lsp.rename import apply_edits, rename
from quorate.lsp.workspace import Workspace
from quorate.source import Source
from quorate.verdict import Conforms

from tests.cases.headers import CASES
from tests.conform.checking import check
from tests.language.typed import body, problems, spec

HEAD = """spec Sugar
enum Phase = open, done
enum Reply = done, refused
state x: 0..3? = none
state y: 0..3 = 0
state m: Map[Bool, 0..3?] = []
state s: Set[0..3] = {}
state t: Set[0..3]? = none
state q: Seq[0..2, 0..3]? = none
action a
    """


def step(lines: str) -> str:
    return HEAD + lines.replace("; ", "\n    ") + "\n"


@pytest.mark.parametrize(
    "lines",
    [
        "require none != x; y := @x",
        "require not (x == none or y == 0); y := 1 - @x",
        "assert x != none; s := 1..@x",
        "if x == none;     skip; else;     y := @x % 2",
        "y := if x != none then @x + 1 else 0",
        "pick b in Bool where m[b] != none; y := @m[b]",
        "forall b in Bool where m[b] != none: m[b] := @m[b] + 1",
        "y := sum b in Bool where m[b] != none: @m[b]",
        "s := {@m[b] + 1 for b in Bool where m[b] != none}",
        "require t != none and 1 in @t and size(@t) > 0 and forall i in @t: i > 0",
        "require q != none and length(@q) > 0; y := (@q)[1]; q := [1] + @q",
    ],
)
def test_the_is_implied_after_a_test(lines: str) -> None:
    implied, written = (body(spec(step(lines.replace("@", word))), "a") for word in ("", "the "))
    assert implied == written


@pytest.mark.parametrize(
    "line",
    [
        "require {i for i in s} == {x for i in s}",
        "require 1 == x",
        "require x < 2",
        "require x in s",
        "m[true] := max(x, 1)",
    ],
)
def test_a_tested_option_stays_one_where_it_fits(line: str) -> None:
    assert body(spec(step(f"require x != none; {line}")), "a")[1:] == body(spec(step(line)), "a")


@pytest.mark.parametrize(
    ("lines", "error"),
    [
        ("y := x + 1", "test `x != none` first"),
        ("require x != none or x + 1 > 0", "Q0301"),
        ("require x != none or y == 0; y := x", "Q0301"),
        ("if x != none;     skip; y := x", "Q0301"),
        ("y := if x != none then 0 else x", "Q0301"),
        ("require x != none; if y == 0;     x := none; y := x", "Q0301"),
        ("require m[y == 0] != none; y := 1; y := m[y == 0]", "Q0301"),
        ("skip\nstep S; x != none => old(x) + 1 > 0", "Q0301"),
        ("let v = done", "write `Phase.done` or `Reply.done`"),
        ("require done == done", "Q0302"),
        ("require Phase.done == Reply.done", "Q0301"),
        ("require Phase.done(1) == open", "Q0303"),
        ("skip\nenum Twice = done, done", "Q0202"),
        ("skip\ntype Both = Phase | Reply", "Q0321"),
        ("s := 1..3 minus s", "a range beside `minus` needs parentheses"),
        ("y := 1..3", "Q0301"),
    ],
)
def test_what_is_not_clear_stays_an_error(lines: str, error: str) -> None:
    (found,) = problems(step(lines))
    assert error in found


def test_one_huge_instance_leaves_the_maps_of_a_small_one() -> None:
    text = "spec Table\nconstant N: Int\nstate m: Map[0..N, Bool] = []\ninstance small\n    N = 2\n"
    assert spec(text + "instance huge\n    N = 2000000\n").variables[0].type == spec(text).variables[0].type


def test_a_mapping_can_name_a_case_of_two_abstract_enums() -> None:
    abstract = step("skip") + "state p: Phase = open\nstate r: Reply = done\n"
    own = step("skip").replace("done", "other") + "refinement R of abstract\n    p = done\n    r = done\n"
    assert load_source(Source("own.spec", own), read=lambda name: Source(name, abstract)).spec.properties


def test_renaming_a_case_leaves_that_of_another_enum(tmp_path: Path) -> None:
    text, name = step("require open != done and refused != done and open is done"), str(tmp_path / "sugar.spec")
    workspace = Workspace().with_text(name, text)
    span, _ = workspace.index(name).name_at(2, 21)
    renamed = apply_edits(workspace, rename(workspace, span, "shut")).index(name).source.text
    assert renamed == step("require open != shut and refused != done and open is shut").replace(", done", ", shut")


@pytest.mark.parametrize(
    ("case", "constants", "event", "right", "wrong"),
    [
        ("range_as_set", {"Jobs": [1]}, {"action": "finish"}, {"todo": [2, 3]}, {"todo": [3]}),
        (
            "shared_enum_value",
            {"Good": "done", "Last": "gap"},
            {"action": "finish"},
            {"phase": "done", "reply": "done"},
            {"reply": "refused"},
        ),
        ("tested_option", {}, {"action": "start"}, {"x": 0}, {"x": 1}),
        (
            "huge_keys",
            {"N": 999},
            {"action": "mark", "args": {"i": 1, "d": "a"}},
            {"memory": [{"key": 1000000, "value": 1}]},
            {"memory": []},
        ),
    ],
)
def test_traces_are_checked(case: str, constants: dict, event: dict, right: dict, wrong: dict, tmp_path: Path) -> None:
    loaded, header = load(str(CASES / "sugar" / f"{case}.spec")).spec, {"trace": 1, "constants": constants}
    answers = [check(tmp_path, loaded, [header, {**event, "set": values}]).answer for values in (right, wrong)]
    assert answers == [Conforms.YES, Conforms.NO]


def test_a_formula_with_very_many_cases_is_not_tried_for_each() -> None:
    text = "spec Many\nstate m: Map[1..3, 0..1] = any\ninstance only\n    allow deadlock\ninitially\n"
    text += "    m[2] == 9 => (forall i in 0..2999, j in 0..2999: m[1] < i + j)\n"
    assert quorate.loads(text).check(engine="interpreter").census.states == 8
