"""The report of a violation says what has failed, and little else."""

from __future__ import annotations

import json
import re

import pytest
from quorate.cli import run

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


def test_a_run_that_was_saved_with_numbers_for_nodes_is_repeated(check, tmp_path) -> None:
    check("--json=new.json")
    text = json.dumps(json.loads((tmp_path / "new.json").read_text()))
    (tmp_path / "old.json").write_text(re.sub(r'"no(\d)"', r"\1", re.sub(r'"node": "no(\d)"', r'"node": "\1"', text)))
    old, new = (check("--from", f"{name}.json").replace(name, "") for name in ("old", "new"))
    assert "no0 raise" in old and old.split("engine")[0] == new.split("engine")[0]


def test_key_steps_are_not_marked_if_most_steps_are_ones(check) -> None:
    def chain(length):
        actions = "".join(f"action a{i}\n    require x == {i}\n    x := {i + 1}\n" for i in range(length))
        return f"spec S\nstate x: 0..30 = 0\n{actions}invariant Low\n    x < {length}\ninstance one\n"

    assert "*" not in check(text=chain(17))
    assert check(text=chain(30)).count("\n  * ") == 15
