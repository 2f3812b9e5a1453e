"""Modules of TLA+ in a project: its settings, `ci`, `init`, pytest, and the commands that read the settings."""

import json
import subprocess
import tomllib
from pathlib import Path

import pytest
import quorate as api
from quorate.cli import run

from tests.ci.projects import good, unlisted

pytest_plugins = ["pytester"]
pytestmark = [pytest.mark.compiler, pytest.mark.slow]

TANK = r"""---- MODULE Tank ----
EXTENDS Naturals, Limits
CONSTANT Most
VARIABLE fill
Init == fill = 0
Next == fill < Most /\ fill' = fill + 1
Dry == fill < Rim
Low == fill < Rim + 1
Rising == Dry /\ [][fill' > fill /\ fill < Rim]_fill
Mixed == <<fill, 1>> # <<"empty", 2>>
====
"""
SAFE = '[[module]]\npath = "tla/Tank.tla"\nlibraries = ["lib"]\ndeadlock = false\n'
BUG = SAFE + 'configs = ["tla/Tank_bug.cfg"]\n'


def configuration(most, checked="INVARIANT Dry"):
    return f"INIT Init\nNEXT Next\nCONSTANT Most = {most}\n{checked}\n"


def write(name, text):
    Path(name).parent.mkdir(exist_ok=True, parents=True)
    Path(name).write_text(text)


@pytest.fixture
def quorate(tmp_path, monkeypatch, capfd):
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("GITHUB_ACTIONS", raising=False)
    Path(".git").mkdir()
    write("tla/Tank.tla", TANK + str(tmp_path))  # so that no other test has cached its verdicts
    write("lib/Limits.tla", "---- MODULE Limits ----\nRim == 3\n====\n")
    write("tla/Tank.cfg", configuration(2))
    write("tla/Tank_bug.cfg", configuration(3))

    def command(line, settings=None):
        if settings is not None:
            write("quorate.toml", settings if "skip" in settings else f'skip = ["tla/Tank*.cfg"]\n{settings}')
        return run(line.split()), *capfd.readouterr()

    return command


def outcomes(quorate, line, settings=None):
    code, out, _ = quorate(f"{line} --json", settings)
    return code, {each["name"]: each["outcome"] + "*" * each["cached"] for each in json.loads(out)["results"]}


@pytest.mark.parametrize("command", ["ci", "check tla/Tank.tla"])
def test_each_configuration_is_an_instance(command, quorate):
    assert outcomes(quorate, command, SAFE + BUG) == (1, {"model": "passed", "Tank_bug": "violated"})
    assert outcomes(quorate, f"{command} -i model")[0] == 0
    assert outcomes(quorate, command, SAFE + BUG + 'expect-violated = ["Dry"]')[0] == 0
    assert outcomes(quorate, command, SAFE + 'expect-violated = ["Dry"]') == (1, {"model": "violated"})
    assert outcomes(quorate, command, SAFE.replace("false", "true")) == (1, {"model": "violated"})


def test_several_configurations_on_the_command_line_are_all_checked(quorate):
    line = "check tla/Tank.tla --library lib --no-deadlock"
    both = outcomes(quorate, f"{line} --config tla/Tank_bug.cfg --config tla/Tank.cfg")
    assert both == (1, {"Tank_bug": "violated", "model": "passed"})
    assert outcomes(quorate, f"{line} --config tla/Tank_bug.cfg") == (1, {"model": "violated"})
    assert outcomes(quorate, f"{line} -i Tank_bug") == (1, {"Tank_bug": "violated"})


@pytest.mark.parametrize(
    ("checked", "expected", "code"),
    [
        ("INVARIANT Dry Low", '"Dry"', 1),
        ("INVARIANT Dry Low", '"Dry", "Low"', 0),
        ("PROPERTY Rising", '"Rising"', 0),
        ("INVARIANT Dry", '"Dyr"', 2),
        ("INVARIANT Dry", '"Deadlock"', 2),
    ],
)
def test_an_expected_violation_hides_no_other(checked, expected, code, quorate):
    write("tla/Tank_bug.cfg", configuration(5, checked))
    assert quorate("ci", f"{BUG}expect-violated = [{expected}]")[0] == code


def test_an_invariant_that_is_asked_for_is_not_left_out(quorate):
    assert quorate("check tla/Tank.tla --invariant Dry", BUG + 'without = ["Dry"]')[0] == 1


def test_a_property_is_not_confused_with_a_deadlock(quorate):
    write("tla/Tank.tla", TANK.replace("Low", "Deadlock"))
    write("tla/Tank.cfg", configuration(2, "INVARIANT Deadlock"))
    assert quorate("ci", SAFE.replace("false", "true") + 'expect-violated = ["Deadlock"]')[0] == 2


def test_a_property_is_not_confused_with_a_part_of_another(quorate):
    write("tla/Tank.tla", TANK.replace("Low", "Rising_step"))
    write("tla/Tank.cfg", configuration(5, "INVARIANT Rising_step PROPERTY Rising"))
    assert quorate("ci", SAFE + 'expect-violated = ["Rising_step"]')[0] == 2


def test_a_name_selects_each_configuration_that_has_it(quorate):
    write("tla/a/Big.cfg", configuration(2))
    write("tla/b/Big.cfg", configuration(3))
    found = outcomes(quorate, "check tla/Tank.tla -i Big", SAFE + 'configs = ["tla/*/Big.cfg"]')
    assert found == (1, {"a/Big": "passed", "b/Big": "violated"})


@pytest.mark.parametrize("command", ["check", "ci"])
def test_the_default_configuration_is_not_left_out_in_silence(command, quorate):
    assert "not checked" in quorate(f"{command} tla/Tank.tla", f"skip = []\n{BUG}")[2]
    assert "not checked" not in quorate(f"{command} tla/Tank.tla", SAFE)[2]


def test_an_error_after_an_expected_violation_is_found(quorate):
    write("tla/Tank.tla", TANK.replace("fill + 1", r"fill + 1 + 0 * (1 \div (7 - fill))"))
    write("tla/Tank_bug.cfg", configuration(9))
    code, out, _ = quorate("ci", BUG + 'expect-violated = ["Dry"]')
    assert code == 1 and "undefined operation" in out


def test_a_baseline_and_limits_apply(quorate):
    assert outcomes(quorate, "ci", 'baseline = ["tla/Tank.tla:Tank_bug:Dry"]\n' + BUG) == (0, {"Tank_bug": "known"})
    assert outcomes(quorate, "ci", BUG + "depth = 2") == (4, {"Tank_bug": "weak"})
    assert outcomes(quorate, "ci", BUG + 'depth = 2\nassurance = "bounded"')[0] == 0
    assert outcomes(quorate, "ci", SAFE + 'hunt = 1\nassurance = "sampled"')[0] == 0
    assert outcomes(quorate, "ci", BUG + 'hunt = 1\nassurance = "sampled"')[0] == 1
    assert outcomes(quorate, "ci", SAFE + 'assurance = "proved"')[0] == 1  # a larger `Most` violates it


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("lib/Limits.tla", "---- MODULE Limits ----\nRim == 1\n====\n"),
        ("tla/Limits.tla", "---- MODULE Limits ----\nRim == 1\n====\n"),
        ("tla/Tank.cfg", configuration(3)),
        ("quorate.toml", 'skip = ["*.cfg"]\n' + SAFE.replace("false", "true")),
    ],
)
def test_the_cache_depends_on_all_that_is_read(name, text, quorate):
    assert outcomes(quorate, "ci", SAFE) == (0, {"model": "passed"})
    assert outcomes(quorate, "ci") == (0, {"model": "passed*"})
    write(name, text)
    assert outcomes(quorate, "ci") == (1, {"model": "violated"})


def test_a_warning_of_the_search_survives_the_cache(quorate):
    write("tla/Tank.cfg", configuration(2, "INVARIANT Mixed"))
    for _ in range(2):
        code, _, err = quorate("ci", "deny-warnings = true\n" + SAFE)
        assert code == 1 and "Q1113" in err and "Tank.tla:10" in err
    assert outcomes(quorate, "ci")[1]["model"] == "passed*"


def test_a_project_of_specs_must_list_or_skip_its_configurations(quorate):
    write("good.spec", good(2))
    write("setup.cfg", "[metadata]\nname = tank\n")
    code, _, err = quorate("ci", "skip = []")
    assert code == 2 and unlisted(err) == ["tla/Tank.cfg", "tla/Tank_bug.cfg"]
    assert quorate("ci", 'skip = ["*.cfg"]\ndeny-warnings = true')[0] == 0


def test_a_project_with_only_modules_needs_no_settings(quorate):
    Path("lib/Limits.tla").rename("tla/Limits.tla")
    Path("tla/Tank_bug.cfg").unlink()
    assert outcomes(quorate, "ci") == (1, {"model": "violated"})


@pytest.mark.parametrize(
    "table",
    [
        'path = "tla/Tnak.tla"',
        'path = "lib/*.tla"',
        'path = "a.spec"',
        "paht = 1",
        'path = "tla/Tank.tla"\nconfigs = ["tla/*"]',
    ],
)
def test_a_wrong_table_is_an_error(table, quorate):
    code, _, err = quorate("ci", f"[[module]]\n{table}")
    assert code == 2 and "Q0731" in err
    for command in ("check", "check -q", "lint", "prove", "infer", "hunt", "simulate", "explore", "generate", "import"):
        code, _, err = quorate(f"{command} tla/Tank.tla --library lib")
        assert code == 2 and "error[Q0731]" in err, command
    with pytest.raises(api.SpecError, match=r"quorate\.toml"):
        api.load("tla/Tank.tla", libraries=["lib"])


def test_an_invalid_file_of_another_tool_has_no_settings(quorate):
    write("tla/pyproject.toml", "name = {{ template }}")
    assert outcomes(quorate, "check tla/Tank.tla", SAFE + BUG) == (1, {"model": "passed", "Tank_bug": "violated"})


def test_the_hook_checks_the_models_that_read_a_file(quorate):
    write("quorate.toml", SAFE + BUG)
    write("setup.cfg", "")
    assert outcomes(quorate, "ci --only-specs tla/Tank.cfg") == (0, {"model": "passed"})
    assert outcomes(quorate, "ci --only-specs lib/Limits.tla")[1].keys() == {"model", "Tank_bug"}
    assert outcomes(quorate, "ci --only-specs setup.cfg") == (0, {})
    assert outcomes(quorate, "ci --only-specs . setup.cfg")[1].keys() == {"model", "Tank_bug"}


def test_changed_follows_the_configurations(quorate):
    write("quorate.toml", SAFE + BUG)
    for words in (
        "init -q",
        "add .",
        "-c user.name=t -c user.email=t@example.org -c commit.gpgsign=false commit -qm t",
    ):
        subprocess.run(["git", *words.split()], check=True)
    assert outcomes(quorate, "ci --changed HEAD") == (0, {})
    write("tla/Tank.cfg", configuration(1))
    assert outcomes(quorate, "ci --changed HEAD") == (0, {"model": "passed"})


def test_init_proposes_the_settings_and_no_spec(quorate):
    write("check.sh", "tlc -deadlock Tank.tla\ntlc -deadlock -config Tank_bug.cfg Tank.tla | grep Dry\n")
    write("tla/Other.cfg", "SPECIFICATION Gone\n")
    code, _, err = quorate("init --ci github")
    assert code == 0 and "tla/Other.cfg" in err and not Path("lock.spec").exists()
    text = Path("quorate.toml").read_text()
    own = {"path": "tla/Tank.tla", "libraries": ["lib"]}
    assert tomllib.loads(text)["module"] == [own, own | {"configs": ["tla/Tank_bug.cfg"]}]
    assert quorate("ci")[0] == 2
    Path("tla/Other.cfg").unlink()
    assert quorate("ci")[0] == 1
    assert quorate("ci", text.replace("# deadlock", "deadlock").replace("# expect", "expect"))[0] == 0
    assert "[[module]]" in quorate("init")[1]


def test_init_adds_no_faulty_spec_to_a_project_of_specs(tmp_path):
    (tmp_path / "good.spec").write_text(good(2))
    assert run(["init", str(tmp_path)]) == 0
    assert {each.name for each in tmp_path.iterdir()} == {"good.spec", "quorate.toml"}


def test_pytest_has_a_test_for_each_property_of_a_listed_module(quorate, pytester, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    assert (
        pytester.runpytest_inprocess("-p", "no:xdist", str(tmp_path)).ret == pytest.ExitCode.INTERRUPTED
    )  # no library
    write("quorate.toml", SAFE + BUG)
    result = pytester.runpytest_inprocess("-v", "-p", "no:xdist", str(tmp_path))
    result.stdout.fnmatch_lines(["*Tank.tla::model::Dry PASSED*", "*Tank.tla::Tank_bug::Dry FAILED*", "*fill = 3*"])


def test_the_api_loads_a_module(quorate):
    write("quorate.toml", SAFE + BUG)
    module = api.load("tla/Tank.tla")
    assert (module.name, module.instances, module.properties) == ("Tank", ("model", "Tank_bug"), ("Dry",))
    assert module.check("model").census.states == 3
    assert module.check("model", sizes={"Most": 1}).census.states == 2
    for verdict in (module.check("Tank_bug"), module.simulate("Tank_bug"), module.hunt("Tank_bug", seed=0)):
        assert module.watch(verdict, "Rim - fill").violations[0].trace.watched[0].values == (3, 2, 1, 0)
    for text in ("fill # 1", "\n  /\\ fill > 9 => Dry\n  /\\ fill < 2\n"):
        assert module.with_invariants(text).check("model").outcome is api.Outcome.VIOLATED
    assert module.with_invariants("fill # 1").with_invariants("TRUE").check("model").outcome is api.Outcome.VIOLATED
    assert api.load("tla/Tank.tla", configs=["tla/Tank_bug.cfg"]).instances == ("Tank_bug",)
    for call in (module.check, module.prove, lambda: module.check("model", via=["fill = 1"])):
        with pytest.raises(api.SpecError):
            call()
    write("lib/Limits.tla", "---- MODULE Limits ----\nRim == 9\n====\n")
    assert module.check("Tank_bug").violations  # as a spec, it keeps the text that it has loaded
    for call in (lambda: module.check("Tank_bug", sizes={"Most": 4}), lambda: module.with_invariants("Low")):
        with pytest.raises(api.SpecError, match="has changed"):
            call()


RING = r"""---- MODULE Ring ----
EXTENDS Naturals
VARIABLE x
Next == x' = (x + 1) % 3
Fair == WF_x(Next)
Extra == WF_x(x' = x)
Spec == x = 0 /\ [][Next]_x /\ Fair /\ Extra
Live == ([]<>(x = 1) => []<>(x = 2)) /\ ([]<>(x = 1) => []<>(x = 7))
Live_2 == []<>(x = 0)
Low_ == x < 2
Low == x < 5
====
"""


@pytest.mark.parametrize(
    ("checked", "expected", "code"),
    [("PROPERTY Live Live_2", "Live_2", 1), ("INVARIANT Low_ Low", "Low", 1), ("INVARIANT Low_ Low", "Low_", 0)],
)
def test_an_expectation_names_the_property_of_the_module_in_a_translation(checked, expected, code, quorate):
    write("ring/Ring.tla", RING)
    write("ring/Ring.cfg", f"SPECIFICATION Spec\n{checked}\n")
    settings = f'[[module]]\npath = "ring/Ring.tla"\nwithout = ["Extra"]\nexpect-violated = ["{expected}"]\n'
    assert quorate("ci ring", settings)[0] == code


def test_a_watched_value_has_the_constants_of_its_verdict(quorate):
    write("quorate.toml", SAFE)
    tank = api.load("tla/Tank.tla")
    (violation,) = tank.watch(tank.check(sizes={"Most": 4}), "Most").violations
    assert set(violation.trace.watched[0].values) == {4}


TICKETS = r"""---- MODULE Tickets ----
EXTENDS Integers
CONSTANT Atomic
VARIABLES sold, saw
Init == sold = 0 /\ saw = {}
Buy == Atomic /\ sold < 1 /\ sold' = sold + 1 /\ UNCHANGED saw
Peek(c) == ~Atomic /\ sold < 1 /\ saw' = saw \cup {c} /\ UNCHANGED sold
Grab(c) == c \in saw /\ sold' = sold + 1 /\ saw' = saw \ {c}
Next == Buy \/ \E c \in 1..4 : Peek(c) \/ Grab(c)
Unseen == sold > 1 => saw = {}
====
"""
RACY = """deny-warnings = true
[[module]]
path = "Tickets.tla"
[[module]]
path = "Tickets.tla"
configs = ["Racy.cfg"]
expect-violated = ["Unseen"]
"""


def test_an_expected_run_takes_its_actions_and_tests_its_implication(quorate):
    write("Tickets.tla", TICKETS)
    for name, atomic in (("Tickets", "TRUE"), ("Racy", "FALSE")):
        write(f"{name}.cfg", f"INIT Init NEXT Next INVARIANT Unseen CONSTANT Atomic = {atomic} CHECK_DEADLOCK FALSE")
    code, out, _ = quorate("ci", RACY)
    assert code == 0 and "in any" not in out
    write("Tickets.tla", TICKETS.replace("Next == Buy", "Refund == sold > 9 /\\ Buy\nNext == Refund \\/ Buy"))
    code, out, _ = quorate("ci")
    assert code == 1 and "Refund is never taken in any fully explored instance" in out and "Grab is" not in out
    assert out.endswith("2 instances, no proofs: all as expected, but `deny-warnings` fails for 1 file\n")


@pytest.mark.parametrize("option", ["", "--no-liveness"])
def test_a_module_names_only_the_liveness_that_is_skipped(option, quorate):
    write("ring/Ring.tla", RING.replace(" /\\ Extra", ""))
    write("ring/Ring.cfg", "SPECIFICATION Spec INVARIANT Low PROPERTY Live_2")
    code, out, _ = quorate(f"check ring/Ring.tla {option}")
    notes = [line.strip() for line in out.splitlines() if "--no-liveness" in line]
    assert code == 0 and notes == ["not checked, because of `--no-liveness`: Live_2"] * bool(option)


def test_changed_follows_a_deleted_configuration_that_hid_the_inner_one(quorate):
    write("quorate.toml", '[[module]]\npath = "Cup.tla"\n')
    write("Cup.tla", "---- MODULE Cup ----\nCONSTANT N\nASSUME N = 1\n====\n---- CONFIG Cup ----\nCONSTANT N = 2\n")
    write("Cup.cfg", "CONSTANT N = 1\n")
    commit = "-c user.name=t -c user.email=t@example.org -c commit.gpgsign=false commit -qm t"
    for words in ("init -q", "add .", commit):
        subprocess.run(["git", *words.split()], check=True)
    Path("Cup.cfg").unlink()
    code, out, err = quorate("ci --changed HEAD")
    assert code != 0 and "assumption is false" in out + err


STABLE = r"""---- MODULE Stable ----
EXTENDS TLC
CONSTANT Node
VARIABLES up, leader, alarm
Best == CHOOSE n \in up : TRUE
Init == up = Node /\ leader = (CHOOSE n \in Node : TRUE) /\ alarm = FALSE
Elect == leader # Best /\ leader' = Best /\ alarm' = TRUE /\ UNCHANGED up
Next == Elect \/ UNCHANGED <<up, leader, alarm>>
Inv == alarm => leader \in up
Swaps == Permutations(Node)
====
"""


def test_a_tie_under_a_symmetry_hides_no_denied_warning(quorate):
    write("tla/Stable.tla", STABLE)
    write("tla/Stable.cfg", "CONSTANT Node = {a, b} INIT Init NEXT Next SYMMETRY Swaps INVARIANT Inv")
    code, out, err = quorate("ci", 'deny-warnings = true\nskip = ["tla/Tank*"]\n[[module]]\npath = "tla/Stable.tla"\n')
    assert code != 0 and "Elect is never taken" in out + err and "vacuous" in out + err
