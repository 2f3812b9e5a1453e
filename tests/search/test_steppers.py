"""A spec and a module with the same steps have the same state graph."""

from pathlib import Path

import pytest
from quorate.cli import run

from tests.edits import replaced

pytestmark = pytest.mark.compiler

SPEC = """
state x: 0..9 = 0
action Up(n in 1..3)
    require x < 6
    x := x + n
action Reset
    require x == 4
    x := 0
invariant Low
    x != 7
instance model
    constraint x < 8
"""
MODULE = """---- MODULE Climb ----
EXTENDS Integers
VARIABLE x
Init == x = 0
Up(n) == x < 6 /\\ x' = x + n
Reset == x = 4 /\\ x' = 0
Next == (\\E n \\in 1..3 : Up(n)) \\/ Reset
Low == x # 7
Small == x < 8
====
"""


@pytest.fixture(autouse=True)
def files(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    Path("Climb.spec").write_text("spec Climb\n" + SPEC)
    Path("Climb.tla").write_text(MODULE)
    Path("Climb.cfg").write_text("INIT Init NEXT Next INVARIANT Low CONSTRAINT Small")


@pytest.mark.parametrize(("depth", "code", "edges"), [("9", 1, 18), ("2", 0, 12)])
def test_both_languages_have_the_same_graph(depth: str, code: int, edges: int) -> None:
    def draw(file: str) -> str:
        assert run(["check", file, "--continue", "--dot", "graph.dot", "--depth", depth]) == code
        return Path("graph.dot").read_text()

    graph = draw("Climb.spec")
    assert graph.count(" -> ") == edges
    assert draw("Climb.tla") == graph


@pytest.mark.parametrize("file", ["Climb.spec", "Climb.tla"])
def test_a_graph_marks_the_state_in_which_a_property_is_undefined(file: str) -> None:
    Path("Climb.spec").write_text("spec Climb\n" + replaced(SPEC, ("x != 7", "6 / (7 - x) >= 0")))
    Path("Climb.tla").write_text(replaced(MODULE, ("x # 7", "6 \\div (7 - x) >= 0")))
    assert run(["check", file, "--continue", "--dot", "graph.dot"]) == 1
    assert sum("undefined operation" in line for line in Path("graph.dot").read_text().splitlines()) == 1


@pytest.mark.parametrize(
    ("command", "checks", "code"),
    [
        ("simulate Mixed.tla", "INVARIANT Inv CHECK_DEADLOCK FALSE", 1),
        ("simulate Mixed.tla", "CONSTRAINT Always", 1),
        ("tlc -simulate num=1 Mixed", "INVARIANT Inv", 12),
        ("tlc -simulate num=1 Mixed", "CONSTRAINT Always", 11),
    ],
)
def test_a_walk_does_not_take_true_for_a_visited_1(command: str, checks: str, code: int) -> None:
    Path("Mixed.tla").write_text(
        "---- MODULE Mixed ----\nEXTENDS TLC\nVARIABLE x\nInit == x = 1\n"
        """Next == (ToString(x) = "1" /\\ x' = 2) \\/ (ToString(x) = "2" /\\ x' = TRUE)\n"""
        'Inv == ToString(x) # "TRUE"\nAlways == ToString(x) # "3"\n====\n'
    )
    Path("Mixed.cfg").write_text(f"INIT Init NEXT Next {checks}")
    assert run(command.split()) == code
