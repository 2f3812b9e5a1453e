"""Steered searches: saved runs, waypoints, and what their verdicts claim."""

import json
from dataclasses import replace

import pytest
import quorate
from quorate import Assurance, Outcome, SpecError, Status
from quorate.check.steering.waypoints import read_waypoints
from quorate.cli import run
from quorate.interpret.interpreter import Interpreter
from quorate.report.formats.cache import is_final
from quorate.support.budget import stop_for

from tests.edits import replaced

GRID = """\
spec Grid
sort Node
state x: 0..5 = 0
state y: 0..5 = 0
ghost turns: 0..5 = 0

role Node
    durable seen: Node? = none

    action look(n in Node)
        require seen == none
        seen := n

action right
    require x < 5
    x := x + 1

action up
    require y < 5
    y := y + 1

after up
    turns := y

invariant Low
    y < 3

reachable Wide
    x == 2

instance small
    Node = 2
    allow deadlock
    expect states 324
"""
SAFE = replaced(GRID, ("y < 3", "y < 9"))
ENGINES = pytest.mark.parametrize("engine", ["interpreter", pytest.param("plain", marks=pytest.mark.slow)])


def check(text=GRID, **options):
    return quorate.loads(text).check(**options)


def actions(verdict, name="Low"):
    return [step.action for step in next(p for p in verdict.properties if p.name == name).trace.steps]


def witness():
    return next(p.trace for p in check(SAFE).properties if p.name == "Wide")


def error(text=GRID, **options):
    with pytest.raises(SpecError) as raised:
        check(text, **options)
    return raised.value.diagnostics[0]


@ENGINES
def test_the_run_begins_in_an_initial_state_and_passes_all_waypoints(engine):
    verdict = check(start=witness(), via=["y == 1", "x == 4"], engine=engine)
    assert actions(verdict) == ["right", "right", "up", "right", "right", "up", "up"]
    assert verdict.steered and verdict.outcome is Outcome.VIOLATED
    assert verdict.engine == {"plain": "native"}.get(engine, engine)
    assert "a shorter run may exist" in quorate.as_text(verdict)
    assert "waypoints reached: 1 after 3 steps, 2 after 5 steps" in verdict.notes


@ENGINES
@pytest.mark.parametrize("second", ["x == 2 and y == 0", "x == 0 and y == 2"])
def test_all_nearest_states_of_a_waypoint_are_used(engine, second):
    assert len(actions(check(via=["x + y == 1", second], engine=engine))) == (5 if "x == 2" in second else 3)


@ENGINES
@pytest.mark.parametrize("node", ["n0", "n1"])
def test_a_waypoint_can_name_an_element(engine, node):
    verdict = check(via=["exists n in Node: n.seen != none", f"{node}.seen == n1"], engine=engine)
    assert "2 after 1 step" in verdict.notes[1] and not verdict.census.symmetry


@pytest.mark.slow
def test_runs_are_joined_under_symmetry_and_with_hashes():
    via = ["exists n in Node: n.seen == n", "forall n in Node: n.seen != none"]
    verdict = check(via=via, engine="plain", hash_compact=True)
    assert verdict.census.symmetry == ("Node",) and len(actions(verdict)) == 5


@pytest.mark.parametrize("options", [{"via": ["true"]}, {"via": ["Wide"]}, {"via": ["x == 1"], "depth": 2}])
def test_a_steered_search_never_holds(options):
    assert check(SAFE).outcome is Outcome.PASSED
    verdict = check(SAFE, **options)
    assert verdict.assurance is Assurance.INCONCLUSIVE and verdict.outcome is Outcome.UNKNOWN
    assert "steered" in verdict.reason and not is_final(verdict)
    assert not [p for p in verdict.properties if p.status in (Status.HOLDS, Status.UNREACHED)]
    assert not verdict.expectations and "`expect states 324` is not compared" in verdict.notes[0]


def test_the_follow_up_compares_a_number_of_steps_and_keeps_the_steered_run():
    verdict = check(replaced(GRID, ("expect states 324", "expect violated Low after 3 steps")), via=["Wide"])
    assert [(e.text, e.met) for e in verdict.expectations] == [("violated Low after 3 steps", True)]
    assert len(actions(verdict)) == 5


def test_liveness_is_not_decided():
    verdict = check(SAFE + "\nliveness Ends\n    eventually x == 5\n", via=["Wide"])
    assert verdict.properties[-1].status is Status.UNKNOWN and "steered" in verdict.properties[-1].message


@pytest.mark.parametrize(
    ("options", "reason"),
    [
        ({"via": ["x == 2", "x == 1"]}, "waypoint 2, `x == 1`, is not reached in any state after waypoint 1"),
        ({"via": ["x == 4"], "depth": 2}, "waypoint 1, `x == 4`, is not reached within 2 steps after the start"),
        ({"via": ["x == 4"], "timeout": 0}, "waypoint 1, `x == 4`, is not reached so far: out of time"),
    ],
)
def test_a_waypoint_that_is_not_reached_is_named(options, reason):
    verdict = check(SAFE, **options)
    assert verdict.reason.startswith(reason) and verdict.assurance is Assurance.INCONCLUSIVE


def test_an_interrupt_in_the_level_of_a_waypoint_ends_the_whole_search(monkeypatch):
    def expand(interpreter, state):
        calls.append(state)
        if len(calls) == 3:  # the first state at depth 1 has led to the waypoint
            raise KeyboardInterrupt
        return original(interpreter, state)

    original, calls = Interpreter.expand, []
    monkeypatch.setattr(Interpreter, "expand", expand)
    verdict = check(SAFE, via=["x == 1 and (exists n in Node: n.seen != none)"], engine="interpreter")
    assert (verdict.outcome, verdict.reason) == (Outcome.INTERRUPTED, "interrupted, in a steered search")


@pytest.mark.parametrize(("cut", "outcome"), [("time", Outcome.BUDGET), ("interrupted", Outcome.INTERRUPTED)])
def test_a_limit_that_interrupts_a_search_is_not_an_interrupt_by_the_user(cut, outcome, monkeypatch):
    def interrupt(*_):
        raise stop_for(cut)

    monkeypatch.setattr("quorate.interpret.interpreter.Interpreter.expand", interrupt)
    verdict = check(SAFE + "define interrupted = x == 4\n", via=["interrupted"], engine="interpreter")
    why = "out of time" if cut == "time" else "interrupted"
    assert verdict.outcome is outcome
    assert verdict.reason.startswith(f"waypoint 1, `interrupted`, is not reached so far: {why}")


@pytest.mark.parametrize("waypoint", ["y == 5", "false"])
def test_a_violation_on_the_way_is_reported(waypoint):
    verdict = check(via=[waypoint])
    assert actions(verdict) == ["up"] * 3
    assert "violated on the way, so the run does not pass all waypoints: Low" in verdict.notes


def test_the_saved_run_is_checked_too():
    past = next(p.trace for p in check(replaced(SAFE, ("x == 2", "y == 5"))).properties if p.name == "Wide")
    assert actions(check(replaced(GRID, ("y < 3", "y != 3")), start=past)) == ["up"] * 3


def test_a_waypoint_can_read_ghost_state_that_no_property_reads():
    assert "waypoints reached: 1 after 2 steps" in check(via=["turns == 2"]).notes


@ENGINES
def test_a_waypoint_must_be_defined_only_on_the_way_to_it(engine):
    partial = "n0.seen.seen == n0"
    assert "2 after 1 step" in check(via=["n0.seen == n0", partial], engine=engine).notes[1]
    assert error(via=[partial], engine=engine).code == "Q0743"


@pytest.mark.parametrize(
    ("text", "code"), [("z == 1", "Q0201"), ("x", "Q0301"), ("", "Q0101"), ("n2.seen == n0", "Q0212")]
)
def test_errors_in_waypoints_are_reported(text, code):
    assert error(via=["true", text]).code == code


def test_a_run_that_does_not_fit_is_refused():
    assert "step 2, `right`, is not enabled" in error(replaced(GRID, ("x < 5", "x < 1")), start=witness()).message
    assert "value of `x`" in error(replaced(GRID, ("x: 0..5 = 0", "x: 0..5 = 1")), start=witness()).message


def test_saved_states_are_not_trusted():
    trace = witness()
    forged = replace(trace, states=(*trace.states[:-1], (2, 5, *trace.states[-1][2:])))
    verdict = check(start=forged)
    assert len(actions(verdict)) == 5 and "`y` differs after step 2" in verdict.notes[2]


def test_a_run_can_continue_in_a_larger_instance():
    verdict = check(start=witness(), sizes={"Node": 3})
    assert len(actions(verdict)) == 5 and not [note for note in verdict.notes if "differs" in note]


@pytest.mark.slow
def test_a_hunt_follows_the_route_and_its_seed_repeats_it():
    spec, options = quorate.loads(GRID), {"start": witness(), "via": ["Wide", "y == 1", "x == 4"], "seed": 5}
    verdict = spec.hunt(**options)
    assert actions(verdict) == ["right", "right", "up", "right", "right", "up", "up"]
    assert verdict.steered and verdict.seed == 5 and spec.hunt(**options, threads=1).properties == verdict.properties


@pytest.mark.slow
def test_a_hunt_leaves_a_dead_end():
    spec = quorate.loads(replaced(GRID, ("y < 3", "not (forall n in Node: n.seen != none and n.seen != n and x == 5)")))
    for seed in range(4):  # the other node is a dead end after the first waypoint
        assert spec.hunt(via=["n0.seen != none"], seed=seed).outcome is Outcome.VIOLATED


@pytest.mark.slow
def test_a_hunt_names_the_waypoint_that_it_does_not_reach(command):
    code, text = command("hunt", "safe.spec", "--via", "x == 2", "--via", "x == 1")
    assert code == 4 and "waypoint 2, `x == 1`, is not reached" in text


# --- files and the command line ---------------------------------------------------------------------


@pytest.fixture
def command(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "grid.spec").write_text(GRID)
    (tmp_path / "safe.spec").write_text(SAFE)
    return lambda *words: (run(words), " ".join("".join(capsys.readouterr()).split()))


def test_each_kind_of_saved_run_is_read(command, tmp_path):
    command("check", "safe.spec", "--json=run.json", "--witness", "Wide", "--itf", "runs", "--set", "Node=3")
    verdict = json.loads((tmp_path / "run.json").read_text())["verdicts"][0]
    (tmp_path / "trace.json").write_text(json.dumps(verdict["properties"][1]["trace"]))
    for file in ("run.json", *map(str, (tmp_path / "runs").iterdir()), "trace.json"):
        code, text = command("check", "grid.spec", "--from", file)
        assert code == 1 and "violated: Low after 5 steps" in text
        assert ("Node 3" in text) is (file != "trace.json")


def test_a_run_is_selected_by_its_property(command):
    command("check", "grid.spec", "--json=run.json")
    assert "Low after 3 steps" in command("check", "grid.spec", "--from", "run.json")[1]
    assert "Low after 5 steps" in command("check", "grid.spec", "--from", "run.json", "--run", "Wide")[1]
    assert "did you mean `Wide`" in command("check", "grid.spec", "--from", "run.json", "--run", "Wid")[1]


def test_waypoints_in_a_file_keep_their_lines(command, tmp_path):
    (tmp_path / "way").write_text("# to the right\nWide  # x is 2\n\nuntil x == 3 and\n    y == 1\ncheck\n")
    assert len(read_waypoints("way")) == 2
    code, text = command("check", "safe.spec", "--waypoints", "way", "--via", "x == 5")
    assert code == 4 and "1 after 2 steps, 2 after 4 steps, 3 after 6 steps" in text
    (tmp_path / "way").write_text("  Wide\n  x == 3\n")
    assert len(read_waypoints("way")) == 2
    (tmp_path / "way").write_text("Wide\n\nz == 1\n")
    assert "way:3:1" in command("check", "safe.spec", "--waypoints", "way")[1]
    (tmp_path / "way").write_text("# nothing\n")
    assert "Q0743" in command("check", "safe.spec", "--waypoints", "way")[1]


@pytest.mark.parametrize("option", [("--disk", "states"), ("--engine", "bmc"), ("--dot", "g.dot"), ("--run", "Low")])
def test_options_that_cannot_be_steered_are_refused(command, option):
    code, text = command("check", "grid.spec", "--via", "true", *option)
    assert code == 2 and "Q0713" in text


def test_a_waypoint_need_not_be_defined_outside_of_a_constraint():
    text = "spec S\nstate x: 0..3 = 0\naction go\n    x := x + 1\ninvariant D\n    4 / (2 - x) > 0\n"
    spec = quorate.loads(text + "instance i\n    constraint x <= 1\n")
    assert [p.name for p in spec.check(via=["4 / (2 - x) == 7"], engine="interpreter").violations] == ["Undefined"]
