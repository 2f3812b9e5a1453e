"""The brief form of JSON: its size, its agreement with the full form, and its option."""

import json
import shlex
import xml.etree.ElementTree as ET
from dataclasses import replace
from pathlib import Path

import pytest
from quorate.cli import run
from quorate.report.formats.brief import brief_report
from quorate.report.results import Report, verdict_result
from quorate.verdict.agenda import Item, Topic

from tests.edits import replaced
from tests.report.test_long_runs import DOOR, WORK, verdict_of

COUNT = """spec Count
order Round from zero
state x: 0..9 = 0
state y: 0..9 = 0
state round: Round = zero
action go
    require x < 5
    x := x + 1
    y := y + 1
action wait
    round := round.next
invariant Small
    y <= 5
reachable Two
    x == 2
instance one
    Round = 2
    allow deadlock
"""
SPECS = {
    "count": COUNT,
    "wrong": replaced(COUNT, ("y <= 5", "y <= 1")),
    "initial": replaced(COUNT, ("y <= 5", "y == 5")),
    "proved": replaced(COUNT, ("y <= 5", "x == y"), ("state x", "constant N: Int\nassume N > 1\nstate x")).partition(
        "instance"
    )[0],
    "stuck": replaced(COUNT, ("    allow deadlock\n", ""), ("action wait\n    round := round.next\n", "")),
    "range": replaced(COUNT, ("y: 0..9", "y: 0..2")),
    "viewed": COUNT + "    view x\n",
    "unmet": COUNT + "    expect states 3\n",
    "broken": "spec Broken\nstate x\n",
    "door": DOOR,
    "work": WORK,
}


@pytest.fixture
def quorate(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    for name, text in SPECS.items():
        Path(f"{name}.spec").write_text(text)
    return lambda line: (run(shlex.split(line)), *capsys.readouterr())


def result_of(quorate, line):
    (result,) = json.loads(quorate(f"{line} --json --brief")[1])["results"]
    return result


@pytest.mark.costly(per_commit=5)
@pytest.mark.parametrize(
    "line",
    [
        *(f"check {name}.spec" for name in SPECS if name != "proved"),
        "check count.spec --depth 1",
        "check count.spec --wrong",
        "simulate count.spec --seed 1 --walks 3",
        "lint broken.spec",
        *(
            pytest.param(line, marks=pytest.mark.slow)
            for line in (
                "hunt wrong.spec --seed 1",
                "prove count.spec",
                "prove wrong.spec",
                "prove proved.spec",
                "infer count.spec",
                "ci count.spec wrong.spec broken.spec",
            )
        ),
    ],
)
def test_it_has_the_outcomes_of_the_full_form_and_at_most_thrice_the_text(quorate, line):
    code, out, err = quorate(line)
    full, (brief_code, text, _) = json.loads(quorate(f"{line} --json")[1]), quorate(f"{line} --json --brief")
    short = json.loads(text)
    assert (short["format"], short["exit_code"], brief_code) == ("quorate.brief", code, code)
    assert [each["outcome"] for each in short["results"]] == [each["outcome"] for each in full["results"]]
    assert short.get("diagnostics", []) == full["diagnostics"]
    assert not full["verdicts"] or len(text) <= 3 * len(out + err)


def test_a_counterexample_has_its_clause_and_the_changes_of_each_step(quorate):
    result = result_of(quorate, "check wrong.spec --watch 'x + y'")
    (found,) = result["runs"]
    assert (result["violated"], found["kind"]) == (["Small"], "counterexample")
    assert [(each["clause"], each["at"], each["step"]) for each in found["failed"]] == [("y <= 1", "wrong.spec:13", 2)]
    assert found["steps"] == [
        {"step": 1, "event": "go", "changes": ["x: 0 -> 1", "y: 0 -> 1"], "watched": ["x + y: 2"]},
        {"step": 2, "event": "go", "changes": ["x: 1 -> 2", "y: 1 -> 2"], "watched": ["x + y: 4"]},
    ]


def test_a_run_without_a_clause_or_an_end_says_what_fails(quorate):
    (stuck,), (door,) = (result_of(quorate, f"check {name}.spec")["runs"] for name in ("stuck", "door"))
    assert (stuck["failed"][0]["property"], stuck["last_state"]["x"]) == ("Deadlock", "5")
    assert "stops" in door["then"] and door["steps"][0]["messages"] == ["sends Ping(n: 1) to Door"]
    assert "y" in result_of(quorate, "check range.spec")["runs"][0]["failed"][0]["message"]


def test_a_witness_is_listed_only_on_request(quorate):
    assert "runs" not in result_of(quorate, "check count.spec")
    assert [each["kind"] for each in result_of(quorate, "check count.spec --witness Two")["runs"]] == ["witness"]


def test_a_pass_states_its_scope_and_assumptions(quorate):
    scope = result_of(quorate, "check count.spec")["scope"]
    assert scope == {"assurance": "exhaustive", "instance": ["Round 2"], "bounds_reached": ["end of Round"]}
    assert result_of(quorate, "check count.spec --depth 2")["scope"]["assurance"] == "bounded"


def test_a_pass_under_a_view_names_the_assumption_and_what_is_open():
    verdict = replace(verdict_of(COUNT), view="view x", assumes_view=True, agenda=(Item(Topic.PROPERTY, "Small"),))
    (result,) = json.loads(brief_report(Report((verdict_result(verdict),))))["results"]
    assert result["scope"]["assumptions"] == [verdict.assumption] and "Small" in result["unchecked"]


@pytest.mark.slow
def test_a_proof_has_its_assumptions_and_a_failure_says_whether_its_run_is_real(quorate):
    assert result_of(quorate, "prove proved.spec")["scope"]["assumptions"] == ["N > 1"]
    failed = result_of(quorate, "prove count.spec")
    assert failed["obligations"]["unproved"] == 1 and "y == 5" in failed["runs"][0]["given"]
    assert failed["runs"][0]["kind"] == "induction"
    for name in ("wrong", "initial"):
        assert result_of(quorate, f"prove {name}.spec")["runs"][0]["kind"] == "counterexample"
    repair = result_of(quorate, "infer count.spec")["repair"]
    assert repair["lemmas"] and not repair["written"]


@pytest.mark.parametrize(
    ("values", "code", "outcome"), [((1, 2), 0, "passed"), ((1, 3), 1, "violated"), ((), 5, "nothing")]
)
def test_a_log_has_its_own_answer(quorate, values, code, outcome):
    events = [{"trace": 1}, *({"action": "go", "set": {"x": x}} for x in values)]
    Path("log.ndjson").write_text("".join(json.dumps(each) + "\n" for each in events))
    document = json.loads(quorate("conform count.spec log.ndjson --json --brief")[1])
    (result,) = document["results"]
    assert (document["exit_code"], result["outcome"], "failed" in result) == (code, outcome, code == 1)
    assert result["answer"] in " ".join(quorate("conform count.spec log.ndjson")[1].split())
    (case,) = ET.fromstring(quorate("conform count.spec log.ndjson --junit -")[1]).iter("testcase")
    assert [each.tag for each in case] == {0: [], 1: ["failure"], 5: ["error"]}[code]
    assert code != 5 or "no events" in case[0].attrib["message"]


@pytest.mark.parametrize(("read", "code", "answer"), [(1, 0, "consistent"), (2, 1, "inconsistent")])
def test_a_history_has_the_operations_that_conflict(quorate, read, code, answer):
    calls = (("write", 1), ("read", read))
    events = [{"process": 0, "type": kind, "f": f, "value": value} for f, value in calls for kind in ("invoke", "ok")]
    Path("history.json").write_text(json.dumps(events))
    document = json.loads(quorate("history history.json --model register --json --brief")[1])
    (result,) = document["results"]
    assert (document["exit_code"], result["answer"], "part" in result) == (code, answer, bool(code))


@pytest.mark.parametrize("line", ["show b.json", "check wrong.spec --from b.json", "explore wrong.spec --from b.json"])
def test_a_brief_file_cannot_be_read_back(quorate, line):
    assert quorate("check wrong.spec --json=b.json --brief")[0] == 1
    code, _, err = quorate(line)
    assert code == 2 and "Q0717" in err and "without `--brief`" in err


@pytest.mark.parametrize(
    ("line", "settings", "code", "outcomes"),
    [
        ("check count.spec", "", 0, ["passed"]),
        ("check wrong.spec", "", 1, ["violated"]),
        *(
            pytest.param(*each, marks=pytest.mark.slow)
            for each in (
                ("ci count.spec", "depth = 2", 4, ["weak"]),
                ("ci count.spec broken.spec", "", 2, ["invalid", "passed"]),
                ("ci count.spec wrong.spec", 'skip = ["wrong.spec"]', 0, ["passed", "skipped"]),
                ("ci wrong.spec", 'baseline = ["wrong.spec:one:Small"]', 0, ["known"]),
            )
        ),
    ],
)
def test_show_has_the_saved_outcomes_and_exit_code(quorate, line, settings, code, outcomes):
    Path("quorate.toml").write_text(settings)
    assert quorate(f"{line} --json=saved.json")[0] == code
    shown, text, _ = quorate("show saved.json --json --brief")
    short = json.loads(text)
    assert (shown, short["exit_code"], sorted(each["outcome"] for each in short["results"])) == (0, code, outcomes)
    assert any("violated" in each for each in short["results"]) == (code == 1)
    assert json.loads(quorate("show saved.json --json")[1])["exit_code"] == 0


def test_show_finds_the_exit_code_of_a_file_without_one_and_refuses_an_unknown_outcome(quorate):
    saved = json.loads(quorate("check wrong.spec --json")[1])
    for data in (saved["verdicts"][0], saved | {"exit_code": 0}):
        Path("saved.json").write_text(json.dumps(data))
        assert json.loads(quorate("show saved.json --json --brief")[1])["exit_code"] == 1
    saved["results"][0]["outcome"] = "fine"
    Path("saved.json").write_text(json.dumps(saved))
    code, _, err = quorate("show saved.json --json --brief")
    assert code == 2 and "Q0717" in err


def test_a_violation_of_the_baseline_is_listed_only_as_known():
    result = replace(verdict_result(verdict_of(SPECS["wrong"])), known=("Small",))
    (found,) = json.loads(brief_report(Report((result,))))["results"]
    assert found["known"] == ["Small"] and "violated" not in found


def test_a_command_that_ends_early_replaces_an_earlier_pass(quorate):
    assert quorate("check count.spec --json=b.json --brief")[0] == 0
    assert quorate("check count.spec --json=b.json --brief --wrong")[0] == 2
    assert json.loads(Path("b.json").read_text())["exit_code"] == 2


def test_the_option_needs_json_and_keeps_an_outline(quorate):
    for line in ("check count.spec --brief", "history count.spec --model register --brief"):
        code, _, err = quorate(line)
        assert code == 2 and "`--brief` needs `--json`" in err
    assert quorate("lint count.spec --outline --json --brief") == quorate("lint count.spec --outline --json")
