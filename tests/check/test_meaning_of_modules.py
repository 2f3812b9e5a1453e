"""A module has one meaning, with each option for speed or memory, and without a compiler."""

import json
import shlex
from pathlib import Path

import pytest
import quorate
from quorate.check.modules import ModuleInstance
from quorate.cli import run
from quorate.native import build
from quorate.search.options import Options
from quorate.tla.direct.evaluator.interface import NoValue
from quorate.tla.request import Request
from quorate.verdict import Outcome

from tests.entry_points import WAYS, exit_code, run_through
from tests.tla.importing import written

pytestmark = pytest.mark.compiler

COUNTER = "VARIABLE x\nInit == x = 0\nNext == x < 3 /\\ x' = x + 1\nLow == x < 4\n-- INVARIANT Low\n"
FAIR = COUNTER + "Fair == WF_x(Next)\nSpec == Init /\\ [][Next]_x /\\ Fair\n-- SPECIFICATION Spec\n"
SHARED_TREE = (
    "VARIABLES x, n\nInit == x = 0 /\\ n = 0\nNext == x' = <<x, x>> /\\ n' = n + 1\nI == n < 40\n-- INVARIANT I"
)
MODULES = {
    "overflow": (COUNTER + "Large == x * 1000000000 >= 0\n-- INVARIANT Large", "", 1),
    "nesting": (
        "VARIABLE x\nInit == x = <<>>\nNext == Len(x) = 0 /\\ x' = <<x>>\nI == Len(x) < 2\n-- INVARIANT I",
        "",
        0,
    ),
    "postcondition": (COUNTER + 'Short == TLCGet("stats").diameter < 2\n-- POSTCONDITION Short', "", 1),
    "without": (FAIR + "Ends == <>(x = 3)\n-- PROPERTY Ends", "--without Fair", 1),
}
OPTIONS = [
    "",
    "--hash-compact",
    "--symmetry",
    "--no-symmetry",
    *(f"--engine {engine}" for engine in ("plain", "reduced", "bmc", "interpreter")),
    "--jobs 2",
    "--disk states",
]


@pytest.fixture(autouse=True)
def _in_scratch(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def check(text: str, options: str = "") -> tuple[int, dict]:
    code = run(["check", written(Path(), text), "--json=verdict.json", *shlex.split(options)])
    return code, json.loads(Path("verdict.json").read_text())["verdicts"][0]


@pytest.mark.slow
@pytest.mark.parametrize("name", MODULES)
def test_no_option_for_speed_or_memory_changes_the_exit_code(name):
    text, needed, expected = MODULES[name]
    for option in OPTIONS:
        assert check(text, f"{needed} {option}")[0] == expected, option


@pytest.mark.parametrize("option", ["--hash-compact", "--symmetry", "--engine bmc", "--disk states"])
def test_a_note_names_an_ignored_option(option, capsys):
    check(MODULES["postcondition"][0], option)
    assert f"`{option.removesuffix(' states')}` is ignored" in capsys.readouterr().out


def test_the_api_keeps_the_meaning_too():
    module = quorate.load(written(Path(), MODULES["overflow"][0]))
    for options in ({}, {"hash_compact": True}, {"symmetry": True}, {"engine": "interpreter"}):
        assert module.check(**options).outcome is Outcome.VIOLATED, options


@pytest.mark.parametrize("compiler", [None, build.Compiler(("false",), "broken")])
def test_without_a_working_compiler_the_reference_searches(compiler, monkeypatch, capsys):
    monkeypatch.setattr(build, "find_compiler", lambda: compiler)
    code, verdict = check(COUNTER, "--disk states")
    assert (code, verdict["census"]["states"], verdict["engine"]) == (0, 4, "interpreter")
    assert "the search is slow" in (output := capsys.readouterr().out) and "`--disk` is ignored" in output


@pytest.fixture
def _without_compiler(monkeypatch):
    monkeypatch.setattr(build, "find_compiler", lambda: None)


@pytest.mark.usefixtures("_without_compiler")
@pytest.mark.parametrize("name", ["overflow", "nesting", "postcondition"])
def test_safety_has_the_same_exit_code_without_a_compiler(name):
    assert check(MODULES[name][0])[0] == MODULES[name][2]


@pytest.mark.usefixtures("_without_compiler")
@pytest.mark.parametrize(
    ("options", "expected"), [("", 4), ("--depth 9", 4), ("--no-liveness", 0), ("--invariant x<2", 1)]
)
def test_liveness_is_unknown_without_a_compiler(options, expected, capsys):
    assert check(MODULES["without"][0], options)[0] == expected
    assert expected != 4 or "liveness needs compiled code" in " ".join(capsys.readouterr().out.split())


@pytest.mark.usefixtures("_without_compiler")
@pytest.mark.parametrize(
    ("first", "later", "expected"),
    [("{1}", 'x \\cup {"a"}', 1), ("{1}", '[k |-> {<<1>>, <<"a">>}]', 1), ('{1, "a"}', "x", 2)],
)
def test_incomparable_values_in_a_state_are_an_error_without_a_compiler_too(first, later, expected, capsys):
    assert run(["check", written(Path(), f"VARIABLE x\nInit == x = {first}\nNext == x' = {later}\n")]) == expected
    assert "`x` gets a set that has both" in "".join(capsys.readouterr())


@pytest.mark.usefixtures("_without_compiler")
@pytest.mark.parametrize(("step", "violated"), [("x' > x", {"P_invariant"}), ("x' < 3", {"P_invariant", "P_step"})])
def test_each_part_of_a_property_has_its_own_result_without_a_compiler(step, violated):
    path = written(Path(), COUNTER + f"P == [](x < 2) /\\ [][{step}]_x\n-- PROPERTY P")
    verdict = ModuleInstance(Request(path)).check(Options(stop_at_first=False, deadlock=False)).verdict
    assert {each.name for each in verdict.violations} == violated


@pytest.mark.parametrize("has_compiler", [True, False])
@pytest.mark.parametrize(
    "formula",
    [
        "[](Apply(LAMBDA a : x < 2, <>(x = 1)))",
        "[](Apply(LAMBDA a : x < 2, <>(x = 1))) /\\ <>(x = 0)",
        "[](\\A i, j \\in {2} : x >= 0 /\\ Below(i, <>(x = j))) /\\ <>(x = 0)",
    ],
)
def test_an_ignored_temporal_argument_leaves_a_property_of_safety(formula, has_compiler, request):
    if not has_compiler:
        request.getfixturevalue("_without_compiler")
    ignoring = f"Apply(F(_), a) == F(a)\nBelow(a, F) == LET y == a IN x < y\nP == {formula}\n-- PROPERTY P"
    assert check(COUNTER + ignoring, "--no-liveness")[0] == 1


@pytest.mark.usefixtures("_without_compiler")
def test_without_a_compiler_no_missed_warning_lets_a_check_pass():
    module = ModuleInstance(Request(written(Path(), COUNTER)))
    assert module.check(Options(denies_warnings=True)).verdict.outcome is Outcome.UNKNOWN


@pytest.mark.usefixtures("_without_compiler")
@pytest.mark.parametrize("command", ["hunt", "check --dump=s.json", "check --dot=s.dot", "check --coverage"])
def test_what_needs_a_compiler_says_so(command, capsys):
    assert run([*command.split(), written(Path(), COUNTER)]) == 2
    assert "Q0714" in (output := capsys.readouterr().err) and "ziglang" in output


@pytest.mark.usefixtures("_without_compiler")
def test_a_set_of_incomparable_values_is_an_error_without_a_compiler():
    assert check('VARIABLE x\nInit == x = {}\nNext == x = {} /\\ x\' = {1, "a"}')[0] == 1


@pytest.mark.usefixtures("_without_compiler")
def test_a_simulation_needs_no_compiler():
    assert quorate.load(written(Path(), MODULES["overflow"][0])).simulate().outcome is Outcome.VIOLATED


@pytest.mark.slow
@pytest.mark.parametrize("way", WAYS)
def test_a_limit_in_the_search_gives_unknown(way, tmp_path):
    written(tmp_path, SHARED_TREE)
    Path("quorate.toml").write_text('[[module]]\npath = "Main.tla"\n')
    ran = run_through(way, tmp_path, "check", "Main.tla")
    assert ran.code == exit_code(way, 4) and "a value has more than" in ran.out, ran


@pytest.mark.parametrize("search", ["decide", "hunt", "simulate"])
def test_a_failure_of_the_evaluator_gives_unknown(search, monkeypatch):
    def fail(*_):
        raise NoValue

    monkeypatch.setattr("quorate.tla.direct.evaluator.interface.Runtime.load_model", fail)
    module = quorate.load(written(Path(), COUNTER))
    verdict = {"decide": module.check, "hunt": module.hunt, "simulate": module.simulate}[search]()
    assert verdict.outcome is Outcome.UNKNOWN and "the evaluator has failed" in verdict.reason


def test_a_loaded_module_can_be_checked_again():
    module = quorate.load(written(Path(), COUNTER))
    Path("Main.tla").unlink()
    assert [module.check(depth=depth).census.states for depth in (None, 1, None)] == [4, 2, 4]


def test_each_check_reads_the_inputs_again():
    text = "EXTENDS Integers, Json\n" + COUNTER.replace("x < 4", 'x < JsonDeserialize("top.json").top')
    Path("top.json").write_text('{"top": 4}')
    module = quorate.load(written(Path(), text))
    assert module.check().outcome is Outcome.PASSED
    Path("top.json").write_text('{"top": 2}')
    assert module.check().outcome is Outcome.VIOLATED


def test_a_module_that_has_changed_is_not_loaded_again():
    text = "CONSTANT N\n" + COUNTER + "-- CONSTANT N = 1"
    module = quorate.load(written(Path(), text))
    written(Path(), text.replace("x < 4", "x < 5"))
    with pytest.raises(quorate.SpecError, match="has changed since it was loaded"):
        module.check(sizes={"N": 2})


def write_module(directory, text, config):
    (directory / "M.cfg").write_text(f"INIT Init NEXT Next {config}")
    (directory / "M.tla").write_text(f"---- MODULE M ----\nEXTENDS Naturals, TLC\n{text}\n====\n")
    return quorate.load(directory / "M.tla")


@pytest.mark.slow
@pytest.mark.compiler
def test_a_long_false_assumption_fails_each_search_of_a_loaded_module(tmp_path):
    assumption = r"ASSUME \A a, b \in 0..512 : b * 512 + a < 262144"
    module = write_module(tmp_path, f"VARIABLE x\n{assumption}\nInit == x = 0\nNext == x' = x", "")
    for _ in range(2):
        with pytest.raises(quorate.SpecError, match="false"):
            module.check()


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.compiler
def test_a_search_uses_a_part_of_a_symmetry_with_too_many_permutations(tmp_path, monkeypatch):
    monkeypatch.setattr("quorate.tla.direct.search.symmetry._MAX_ROWS", 2)
    text = "CONSTANT P\nVARIABLE x\nInit == x \\in P\nNext == x' \\in P\nSym == {p \\in Permutations(P) : Pairs(p)}"
    pairs = "Pairs(p) == \\A e \\in P : p[e] # e /\\ p[p[e]] = e\n"  # a swap of only two values would need no list
    text = text.replace("Sym ==", pairs + "Sym ==")
    verdict = write_module(tmp_path, text, "CONSTANT P = {a, b, c, d} SYMMETRY Sym").check()
    assert (verdict.outcome, verdict.census.states) == (quorate.Outcome.PASSED, 2)
