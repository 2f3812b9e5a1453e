"""A verdict is about the algorithm that the user wrote: with a stale translation, and with `termination`."""

from pathlib import Path

import pytest
import quorate as api
from quorate.cli import run

from tests.edits import replaced
from tests.entry_points import WAYS, exit_code, run_through

pytestmark = [pytest.mark.compiler, pytest.mark.slow, pytest.mark.every_commit]

MODULE = """---- MODULE Tank ----
EXTENDS Integers
(* --algorithm Tank { variable level = 0; { fill: level := level + 1; } } *)
Low == level <= 2
====
"""
ENDLESS = "fill: while (level < 2) { level := 1 - level }"
OPTION = ("EXTENDS", "\\* PlusCal options (termination)\nEXTENDS")


@pytest.fixture(autouse=True)
def project(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("Tank.tla").write_text(MODULE)
    Path("Tank.cfg").write_text("SPECIFICATION Spec INVARIANT Low")
    Path("quorate.toml").write_text('[[module]]\npath = "Tank.tla"\n')


@pytest.fixture
def quorate(capsys):
    def command(line):
        code, output = run(line.split()), capsys.readouterr()
        return code, " ".join((output.out + output.err).split())

    return command


def edit(*changes):
    Path("Tank.tla").write_text(replaced(Path("Tank.tla").read_text(), *changes))


def make_stale(translated, algorithm):
    """Let the translation and the algorithm set `level` to these values."""
    edit((":= level + 1", f":= {translated}"))
    assert run(["pluscal", "Tank.tla"]) == 0
    edit((f":= {translated}", f":= {algorithm}"))


@pytest.mark.parametrize("command", ["check", "prove", "infer", "hunt", "simulate"])
@pytest.mark.parametrize(
    ("translated", "algorithm", "words"),
    [
        (1, 3, "about the algorithm, and the translation"),
        (3, 1, "about the translation, and the algorithm"),
        (3, 4, "the algorithm fails too"),
    ],
)
def test_a_violation_in_either_fails_and_is_named(command, translated, algorithm, words, quorate):
    make_stale(translated, algorithm)
    code, output = quorate(f"{command} Tank.tla")
    assert code == 1 and words in output


@pytest.mark.parametrize("command", ["check", "prove", "infer", "simulate"])
def test_two_correct_versions_pass(command, quorate):
    make_stale(1, 2)
    code, output = quorate(f"{command} Tank.tla")
    assert code == 0 and "the algorithm passes" in output


@pytest.mark.parametrize("command", ["check", "prove", "infer", "simulate"])
@pytest.mark.parametrize("algorithm", ["1; goto nowhere", "Missing", "1 } } process {"])
def test_an_algorithm_that_cannot_be_checked_does_not_pass(command, algorithm, quorate):
    make_stale(1, algorithm)
    assert quorate(f"{command} Tank.tla")[0] in (2, 4)


@pytest.mark.parametrize(("algorithm", "code"), [(3, 1), ("1; goto nowhere", 4), (2, 0)])
@pytest.mark.parametrize("way", WAYS)
def test_each_way_checks_the_algorithm(way, algorithm, code, tmp_path):
    make_stale(1, algorithm)
    assert run_through(way, tmp_path, "check", "Tank.tla").code == exit_code(way, code)


def test_the_api_checks_the_algorithm_and_tlc_does_not(quorate):
    make_stale(1, 3)
    module = api.load("Tank.tla")
    assert module.prove(jobs=1).violations and module.watch(module.check(), "level + 1").violations
    code, output = quorate("tlc Tank.tla")
    assert code == 0 and "differs from its algorithm" in output


def test_a_cached_proof_follows_a_module_that_only_the_algorithm_uses(quorate):
    make_stale(1, "L!Step")
    edit(("level = 0; {", "level = 0; define { L == INSTANCE Limits } {"))
    for step, code in [(2, 0), (3, 1)]:
        Path("Limits.tla").write_text(f"---- MODULE Limits ----\nStep == {step}\n====")
        assert quorate("prove Tank.tla")[0] == quorate("ci")[0] == code


def test_an_instance_that_the_model_does_not_use_raises_no_doubt(quorate):
    Path("Abstract.tla").write_text(replaced(MODULE, ("MODULE Tank", "MODULE Abstract")))
    edit(("Low ==", "A == INSTANCE Abstract\nRefines == A!Spec\nLow =="))
    assert quorate("check Tank.tla")[0] == 0


# --- termination ------------------------------------------------------------------------------------


@pytest.mark.parametrize("way", WAYS)
def test_the_option_checks_termination_each_way(way, tmp_path):
    edit(OPTION, ("fill: level := level + 1;", ENDLESS))
    ran = run_through(way, tmp_path, "check", "Tank.tla")
    assert ran.code == 1 and "Termination" in ran.out


@pytest.mark.parametrize("is_written", [False, True])
@pytest.mark.parametrize("use", ["EXTENDS Tank", "VARIABLES pc, level INSTANCE Tank"])
def test_the_option_applies_to_each_model_of_the_algorithm(use, is_written, quorate):
    edit(OPTION, ("fill: level := level + 1;", ENDLESS))
    assert not is_written or quorate("pluscal Tank.tla")[0] == 0
    assert quorate("tlc Tank.tla")[0] == 13
    assert quorate("check Tank.tla --without Termination")[0] == 0
    Path("MC.tla").write_text(f"---- MODULE MC ----\n{use}\n====")
    Path("MC.cfg").write_text("SPECIFICATION Spec INVARIANT Low")
    assert quorate("check MC.tla")[0] == 1
    code, output = quorate("tlc MC.tla")
    assert code == 0 and "Q1133" in output


def test_termination_holds_in_a_check_and_is_open_in_a_proof(quorate):
    edit(OPTION)
    code, output = quorate("check Tank.tla")
    assert code == 0 and "Termination" in output
    assert quorate('prove Tank.tla --lemma level<=1/\\(pc="fill"=>level=0)')[0] == 4
    assert quorate("infer Tank.tla --without Termination --write")[0] == 0


def test_termination_has_its_fairness_also_with_init_and_next(quorate):
    edit(OPTION, ("Low ==", "Start == Init\nLow =="))
    Path("Tank.cfg").write_text("INIT Init NEXT Next INVARIANT Low")
    assert quorate("check Tank.tla")[0] == 0
    edit(("fill: level := level + 1;", ENDLESS))
    assert "Termination is violated" in quorate("check Tank.tla")[1]
    Path("Tank.cfg").write_text("INIT Start NEXT Next INVARIANT Low")
    assert [quorate(f"check Tank.tla {more}")[0] for more in ("", "--without Termination")] == [2, 0]
