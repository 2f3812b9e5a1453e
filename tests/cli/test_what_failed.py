"""The report of a violation says what has failed, and little else."""

import json
import pickle

import pytest
from quorate.check.steps.names import matching_indices, notation_of
from quorate.cli import run
from quorate.report.formats.json import verdict_from_json, verdict_to_json
from quorate.verdict import Step
from quorate.verdict.values import NodeName, OrderedNode

TEXT = """\
spec Counts
sort Name
order Node
role Node
    durable count: 0..20 = 0
    action raise(other in Node)
        require other > self
        count := min(count + 1, 20)
invariant Bounded
    forall n in Node: n.count <= 20
lemma Small
    forall n in Node: n.count <= 1
reachable Raised
    exists n in Node: n.count > 0
instance two
    Name = 1
    Node = 2
"""


@pytest.fixture
def check(tmp_path, monkeypatch, capsys):
    def output(*words, text=TEXT):
        monkeypatch.chdir(tmp_path)
        (tmp_path / "counts.spec").write_text(text)
        run(["check", "counts.spec", "--engine", "interpreter", *words])
        return "".join(capsys.readouterr())

    return output


def test_a_false_lemma_is_called_a_lemma_and_has_a_next_step(check) -> None:
    shown = " ".join(check().split())
    assert shown.startswith("The lemma Small is violated after 2 steps") and "`check without lemmas`" in shown
    assert "holds in" in check(text=TEXT + "    check without lemmas\n")
    assert "lemma" not in check(text=TEXT.replace("lemma", "invariant"))


def test_the_table_has_the_decided_rows_and_one_line_has_the_others(check) -> None:
    shown = check()
    assert "reached after 1 step" in shown and "not decided: Bounded, Deadlock" in shown and "unknown" not in shown
    assert "unknown: not violated so far" in check("--full")
    assert '"Bounded"' in check("--json=-")


def test_ordered_nodes_have_names_that_expressions_accept(check) -> None:
    shown = check("--watch", "no0.count", "--watch", "n0")
    assert "no0 raise(other: no1)" in shown and "with n = no0" in shown and "error" not in shown


def test_programs_read_numbers_for_ordered_nodes(check, tmp_path) -> None:
    check("--json=run.json", "--itf=run.itf.json")
    (verdict,) = json.loads((tmp_path / "run.json").read_text())["verdicts"]
    (result,) = (each for each in verdict["properties"] if each["name"] == "Small")
    step = result["trace"]["steps"][0]
    assert (step["node"], step["arguments"], result["clauses"][0]["witnesses"]) == ("0", [["other", 1]], [["n", 0]])
    assert result["trace"]["states"][-1] == {"Node.count": {"map": [[0, 2], [1, 0]]}}
    meta = json.loads((tmp_path / "run.itf.json").read_text())["states"][1]["#meta"]
    assert (meta["node"], meta["event"], meta["picks"]) == ("0", "0 raise(other: 1)", {"other": {"#bigint": "1"}})


def test_a_saved_verdict_keeps_the_names_of_its_nodes(check, tmp_path, capsys) -> None:
    shown = check("--json=run.json")
    run(["show", "run.json"])
    assert capsys.readouterr().out.split("engine")[0] == shown.split("engine")[0]
    (data,) = json.loads((tmp_path / "run.json").read_text())["verdicts"]
    verdict = pickle.loads(pickle.dumps(verdict_from_json(data)))
    assert json.loads(json.dumps(verdict_to_json(verdict))) == data


@pytest.mark.parametrize("places", [{}, {"no": ["", "/gone/0", "/properties/99", "/spec", "/spec/0/x"]}])
def test_a_run_without_the_places_of_its_nodes_is_repeated(check, tmp_path, places) -> None:
    check("--json=new.json")
    (data,) = json.loads((tmp_path / "new.json").read_text())["verdicts"]
    (tmp_path / "old.json").write_text(json.dumps(data | {"ordered_nodes": places}))
    old, new = (check("--from", f"{name}.json").replace(name, "") for name in ("old", "new"))
    assert "no0 raise" in old and old.split("engine")[0] == new.split("engine")[0]


@pytest.mark.parametrize("text", ["no0 raise(other: no1)", "0 raise(other: 1)", "0 raise", "raise(1)", "raise"])
def test_a_typed_step_has_names_or_numbers(text) -> None:
    step = Step("Node.raise", "action", (("other", OrderedNode(1, "no")),), NodeName(OrderedNode(0, "no")))
    other = Step("Node.raise", "action", (("other", OrderedNode(0, "no")),), NodeName(OrderedNode(1, "no")))
    names = [notation_of(text)(each) for each in (step, other)]
    assert matching_indices(text, names) == ([0, 1] if text == "raise" else [0])


def test_at_most_half_of_the_steps_are_marked(check) -> None:
    def chain(length):
        actions = "".join(f"action a{i}\n    require x == {i}\n    x := {i + 1}\n" for i in range(length))
        return f"spec S\nstate x: 0..30 = 0\n{actions}invariant Low\n    x < {length}\ninstance one\n"

    assert check(text=chain(17)).count("\n  * ") == 8
    assert check(text=chain(30)).count("\n  * ") == 15
