"""`quorate prove` reuses the verdict of a complete proof while its inputs stay the same."""

import json
from pathlib import Path

import pytest
from quorate.cli import proving, run

from tests.caches import without_results
from tests.edits import replaced

BASE = """spec Base
state low: Bool = false
state high: Bool = false
action start
    low := true
action go_on
    require low
    high := true
invariant InOrder
    high => low
"""


@pytest.fixture(autouse=True)
def proved_once(tmp_path, tmp_path_factory, monkeypatch):
    monkeypatch.setenv("QUORATE_CACHE", without_results(tmp_path_factory.mktemp("home") / "cache"))
    monkeypatch.chdir(tmp_path)
    Path("base.spec").write_text(BASE)
    Path("a.spec").write_text("spec A extends base\ninstance small\n    check InOrder\n")
    assert code_and_cached() == (0, False)


def code_and_cached(*options):
    code = run(["prove", "a.spec", "--no-hunt", "--json=out.json", *options])
    return code, json.loads(Path("out.json").read_text())["results"][0]["cached"]


def test_an_unchanged_spec_gets_the_same_report_with_a_note(capsys, monkeypatch):
    capsys.readouterr()
    assert code_and_cached("--seed=1", "--full") == (0, False)
    first = set(capsys.readouterr().out.splitlines())
    monkeypatch.delattr(proving, "_run_proof")
    assert code_and_cached("--seed=1", "--full", "--jobs=1") == (0, True)
    (note,) = first ^ set(capsys.readouterr().out.splitlines())
    assert "from the cache" in note


def test_options_that_ask_for_other_work_get_it():
    for option in ("--no-cache", "--profile", "--smt2=out", "--only=InOrder", "--finite=small", "--solver-limit=5"):
        assert not code_and_cached(option)[1], option
    assert code_and_cached("--invariant=not high") == (1, False)
    assert code_and_cached() == (0, True)


def test_an_edit_of_a_base_is_noticed_and_a_failure_is_not_reused():
    Path("base.spec").write_text(replaced(BASE, ("    require low\n", "")))
    assert code_and_cached() == code_and_cached() == (1, False)
