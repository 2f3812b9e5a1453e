"""`quorate show` says only what an ITF file states."""

import json

import pytest
from quorate.cli import run

SPEC = """spec Notes
sort Node
message Note(sender: Node) to Node
network reordering
role Node
    durable done: Bool = false
    action tell
        done := true
        send Note(self) to self
    on Note(m)
        done := false
invariant Silent
    forall n in Node: not n.done
instance one
    Node = 1
"""


@pytest.fixture
def saved(tmp_path, capsys):
    spec, file = tmp_path / "notes.qr", tmp_path / "run.json"
    spec.write_text(SPEC)
    assert run(["check", str(spec), "--engine", "interpreter", "--itf", str(file)]) == 1
    capsys.readouterr()
    return file


def test_a_declared_field_is_not_taken_for_the_sender(saved, capsys):
    assert run(["show", str(saved)]) == 0
    assert "sends Note(sender: n0) to n0" in capsys.readouterr().out
    saved.write_text(saved.read_text().replace('"renamed"', '"unknown"'))
    assert run(["show", str(saved)]) == 0
    assert "sends Note(sender: n0, receiver: n0)" in capsys.readouterr().out


def test_the_page_of_a_lasso_says_that_it_repeats(saved, capsys):
    saved.write_text(json.dumps(json.loads(saved.read_text()) | {"loop": 0}))
    assert run(["show", str(saved), "--html", "-"]) == 0
    assert "this loop repeats forever" in capsys.readouterr().out


def test_the_error_for_a_damaged_file_names_the_cause(saved, capsys):
    text = saved.read_text()
    for damaged, cause in (
        (text.replace('"kind": "action"', '"kind": "Action"'), "'Action' must be one of"),
        (text.replace('"picks"', '"other"'), "'picks' is missing"),
        (f"// note\n{text}", "line 1, column 1"),
        ("", "it is empty"),
    ):
        saved.write_text(damaged)
        assert run(["show", str(saved)]) == 2
        assert cause in " ".join(capsys.readouterr().err.split())
