"""Scenarios through `check`, `ci`, pytest, `export` and `explore`."""

import io
import json
import re
import subprocess
import sys
from pathlib import Path

import pytest
from quorate.cli import run

from tests.edits import replaced

DOOR = """\
spec Door

state entries: 0..2 = 0

timeout enter
    require entries < 1
    entries := entries + 1

invariant Once
    entries <= 1

reachable Entered
    entries == 1

instance one
    timeouts <= 2
    allow deadlock
    engine interpreter  # the last line
"""
SCENARIO = "\n    scenario OnlyOnce\n        timeout enter\n        blocked timeout enter\n"
BUG = ("entries < 1", "entries < 2")
UNCHECKED = ("    allow deadlock\n", "    check Entered\n")


@pytest.fixture(autouse=True)
def door(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("GITHUB_ACTIONS", raising=False)
    return tmp_path / "door.spec"


def explore(monkeypatch, commands, *options):
    monkeypatch.setattr(sys, "stdin", io.StringIO(commands))
    return run(["explore", "door.spec", *options])


def test_a_failed_scenario_fails_the_check_and_its_verdict_can_be_shown_again(door, capsys):
    door.write_text(replaced(DOOR + SCENARIO, BUG, UNCHECKED))
    assert run(["check", "door.spec", "--json=door.json", "--junit", "door.xml"]) == 1
    said = "`timeout enter` must be blocked, but step 2 is `timeout enter`"
    assert said in " ".join(capsys.readouterr().out.split())
    assert '<failure message="OnlyOnce is violated after 2 steps" type="scenario">' in Path("door.xml").read_text()
    assert json.loads(Path("door.json").read_text())["verdicts"][0]["assurance"] == "violated"
    run(["show", "door.json"])
    assert said in " ".join(capsys.readouterr().out.split())


@pytest.mark.parametrize("options", [[], ["--depth", "1"]])
def test_a_scenario_that_a_bound_stops_is_no_success(door, options, capsys):
    door.write_text(replaced(DOOR + SCENARIO, BUG, ("timeouts <= 2", "timeouts <= 1")))
    assert run(["check", "door.spec", *options]) == 4
    assert "not decided: OnlyOnce" in capsys.readouterr().out


@pytest.mark.parametrize(
    ("setting", "code", "says"),
    [("Guest=3", 0, "holds on all runs"), ("most=2", 1, "must be blocked"), ("Guest=1", 4, "does not fit")],
)
def test_a_scenario_runs_in_the_instance_that_an_option_has_changed(door, setting, code, says, capsys):
    guests = ("timeout enter\n", "sort Guest\nconstant most: 0..2\ntimeout enter(guest in Guest)\n")
    text = replaced(DOOR, guests, ("entries < 1", "entries < most"), UNCHECKED) + "    Guest = 2\n    most = 1\n"
    door.write_text(text + "    scenario OnlyOnce\n        enter(g1)\n        blocked enter\n")
    assert run(["check", "door.spec", "--set", setting]) == code
    assert says in capsys.readouterr().out


def test_the_export_says_that_it_leaves_a_scenario_out(door):
    door.write_text(DOOR + SCENARIO)
    assert run(["export", "door.spec"]) == 0
    assert "The scenario OnlyOnce is left out" in Path("Door_one.cfg").read_text()


def test_an_extension_runs_its_own_scenarios_on_the_inherited_steps(door, capsys):
    door.write_text(DOOR + SCENARIO)
    own = "\nextend timeout enter\n    require false\n\ninstance shut\n    allow deadlock\n    check Once\n"
    Path("shut.spec").write_text(f"spec Shut extends door\n{own}    scenario Never\n        blocked enter\n")
    assert run(["check", "shut.spec", "--engine", "interpreter"]) == 0
    out = capsys.readouterr().out
    assert "Never" in out and "OnlyOnce" not in out


@pytest.mark.slow
def test_ci_sees_an_edited_scenario_and_a_baseline_can_list_it(door):
    door.write_text(DOOR + SCENARIO)
    assert run(["ci"]) == 0
    door.write_text(DOOR + SCENARIO + "        assert entries == 0\n")
    assert run(["ci"]) == 1
    Path("quorate.toml").write_text('baseline = ["door.spec:one:OnlyOnce"]\n')
    assert run(["ci"]) == 0


@pytest.mark.slow
def test_a_scenario_in_the_baseline_does_not_end_the_look(door, capsys):
    door.write_text(replaced(DOOR + SCENARIO, BUG, ("timeouts <= 2", "timeouts <= 1")))
    Path("quorate.toml").write_text('baseline = ["door.spec:one:OnlyOnce"]\n')
    assert run(["ci"]) == 1 and "Once is violated" in capsys.readouterr().out


@pytest.mark.costly
@pytest.mark.slow
def test_pytest_has_a_test_for_each_scenario(door):
    door.write_text(replaced(DOOR + SCENARIO, BUG, UNCHECKED))
    command = [sys.executable, "-m", "pytest", "-q", "-pno:hypothesispytest", "door.spec"]
    assert "FAILED door.spec::one::OnlyOnce" in subprocess.run(command, capture_output=True, text=True).stdout


def test_explore_turns_a_repaired_bug_into_a_scenario(door, monkeypatch):
    door.write_text(replaced(DOOR, BUG))
    assert run(["check", "door.spec", "--json=bug.json"]) == 1
    door.write_text(DOOR)
    assert explore(monkeypatch, "scenario OnlyOnce\n", "--from", "bug.json") == 0
    assert door.read_text() == DOOR + SCENARIO
    assert run(["check", "door.spec"]) == 0


ELECTION = """\
spec Door
sort Node
message Go to Node
network reordering
role Node
    fault crash
    durable boss: Node? = none
    buffered boss
    action go
        send Go to self
    on Go
        pick n in Node
        boss := n
instance one
    Node = 2
    messages <= 1
"""


def test_a_saved_scenario_has_each_choice(door, monkeypatch):
    door.write_text(ELECTION)
    steps = ["n0 go", "n0 on Go with n = n0", "n0 crashes and restarts with keeps_boss = false"]
    assert explore(monkeypatch, "\n".join([*steps[:2], "n0 crashes and restarts", "scenario Lost\n"])) == 0
    assert [line.strip() for line in door.read_text().splitlines()[-3:]] == steps


@pytest.mark.parametrize("commands", ["scenario Empty", "enter\nscenario Once", "enter\nscenario two words"])
def test_explore_does_not_save_a_scenario_with_an_error(door, monkeypatch, commands):
    door.write_text(DOOR)
    assert explore(monkeypatch, commands + "\n") == 2
    assert door.read_text() == DOOR


def test_each_report_says_what_blocks_a_step(door, capsys):
    Path("told.spec").write_text(DOOR + SCENARIO)
    assert run(["check", "told.spec", "--html", "r.html", "--junit", "r.xml", "--json=r.json"]) == 0
    for report in (capsys.readouterr().out, *(Path(name).read_text() for name in ("r.html", "r.xml", "r.json"))):
        assert re.search(r"is\s+blocked\s+because\s+\S*entries", report)


@pytest.mark.slow
def test_scenarios_can_run_without_a_search(door, capsys):
    """The invariant is false, and the second instance has no scenario."""
    door.write_text(replaced(DOOR + SCENARIO, ("entries <= 1", "entries <= 0")) + "instance two\n")
    assert run(["check", "door.spec", "--scenarios", "-q"]) == 0
    assert capsys.readouterr().out == "Door one: unknown: the scenarios hold; no property was checked\n"
    assert run(["check", "door.spec", "--scenarios", "--set", "timeouts=0", "-q"]) == 4
    assert "not decided: OnlyOnce" in capsys.readouterr().out
    door.write_text(replaced(DOOR + SCENARIO, BUG))
    assert run(["check", "door.spec", "--scenarios", "-q"]) == 1
    assert "violated: OnlyOnce" in capsys.readouterr().out


@pytest.mark.slow
@pytest.mark.parametrize(("text", "options"), [(DOOR, []), (DOOR + SCENARIO, ["--dump", "-"])], ids=["none", "dump"])
def test_scenarios_alone_need_a_scenario_and_no_search(door, capsys, text, options):
    door.write_text(text)
    assert run(["check", "door.spec", "--scenarios", *options]) == 2
    assert "Q0713" in capsys.readouterr().err
