"""A verdict is about the algorithm that the user wrote: with a stale translation, and with `termination`."""

from pathlib import Path

import pytest
import quorate as api
from quorate.cli import run

from tests.edits import replaced
from tests.entry_points import WAYS, exit_code, run_through

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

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


def write_model(text, config="SPECIFICATION Spec"):
    Path("MC.tla").write_text(f"---- MODULE MC ----\nVARIABLES pc, level\n{text}\n====")
    Path("MC.cfg").write_text(config)
    Path("Mid.tla").write_text("---- MODULE Mid ----\nVARIABLES pc, level\nT == INSTANCE Tank\n====")


@pytest.mark.parametrize("is_written", [False, True])
@pytest.mark.parametrize(
    ("use", "name"),
    [
        ("T == INSTANCE Tank\nSpec == T!Spec", "T!Termination"),
        (
            "T == INSTANCE Tank\nSpec == T!Init /\\ [][T!Next]_<<pc, level>> /\\ WF_<<pc, level>>(T!Next)",
            "T!Termination",
        ),
        ("Unused == INSTANCE Tank\nM == INSTANCE Mid\nSpec == M!T!Spec", "M!T!Termination"),
        ("LOCAL INSTANCE Tank", "Termination"),
    ],
)
def test_termination_is_checked_through_an_instance(use, name, is_written, quorate):
    write_model(use)
    for change, expected in ((OPTION, 0), (("fill: level := level + 1;", ENDLESS), 1)):
        edit(change)
        assert not is_written or quorate("pluscal Tank.tla")[0] == 0
        code, output = quorate("check MC.tla")
        assert code == expected and f" {name} liveness " in output
    assert [quorate(f"check MC.tla --without {each}")[0] for each in (name, "Termination")] == [0, 0]
    code, output = quorate("tlc MC.tla")
    assert code == 0 and "Q1133" in output


@pytest.mark.parametrize(
    ("use", "config", "listed"),
    [
        ("T(n) == INSTANCE Tank\nSpec == T(1)!Spec", "SPECIFICATION Spec", "T(1)!Termination"),
        ("Spec == LET T == INSTANCE Tank IN T!Spec", "SPECIFICATION Spec", "LET T == INSTANCE Tank IN T!Termination"),
        ("T == INSTANCE Tank\nSpec == T!Spec\nInit == T!Init\nNext == T!Next", "INIT Init NEXT Next", "T!Termination"),
    ],
)
def test_termination_that_cannot_be_added_is_unknown_until_it_is_listed(use, config, listed, quorate):
    edit(OPTION, ("fill: level := level + 1;", ENDLESS))
    assert quorate("pluscal Tank.tla")[0] == 0
    write_model(use, config)
    code, output = quorate("check MC.tla")
    assert code == 4 and "Q1141" in output
    assert quorate("check MC.tla --without Termination")[0] == 0
    write_model(f"{use}\nEnds == {listed}", "SPECIFICATION Spec PROPERTY Ends")
    code, output = quorate("check MC.tla")
    assert code == 1 and "Q1141" not in output and "violated: Ends if" in output


def test_a_hunt_checks_termination_through_an_instance(quorate):
    edit(OPTION, ("fill: level := level + 1;", ENDLESS))
    write_model("T == INSTANCE Tank\nSpec == T!Spec")
    assert quorate("hunt MC.tla --time-limit 20s")[0] == 1


def test_termination_as_a_premise_is_not_a_claim(quorate):
    edit(OPTION, ("fill: level := level + 1;", ENDLESS))
    write_model(
        "T == INSTANCE Tank\nSpec == T!Spec\nIf == T!Termination => [](pc = pc)", "SPECIFICATION Spec PROPERTY If"
    )
    code, output = quorate("check MC.tla")
    assert code == 1 and "violated: T!Termination if" in output


def test_an_algorithm_that_is_only_refined_need_not_terminate(quorate):
    edit(OPTION)
    text = "T == INSTANCE Tank\nSpec == T!Init /\\ [][UNCHANGED <<pc, level>>]_<<pc, level>>\n"
    write_model(f"{text}Refines == T!Init /\\ [][T!Next]_<<pc, level>>", "SPECIFICATION Spec PROPERTY Refines")
    code, output = quorate("check MC.tla")
    assert code == 0 and "Termination" not in output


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
