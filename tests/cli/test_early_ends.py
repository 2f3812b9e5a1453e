"""Reports and advice of commands that check only a part of their input."""

import json
import xml.etree.ElementTree as ET
from pathlib import Path

import pytest
from quorate.cli import run
from quorate.support.budget import Stopped

from tests.edits import replaced

SPEC = """spec N
sort Node
state a: Set[Node] = {}
action add(n in Node)
    a := a union {n}
invariant Few
    size(a) <= 2
reachable One
    size(a) == 1
instance small
    Node = 2
instance big
    Node = 3
"""


@pytest.fixture(autouse=True)
def files(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("n.spec").write_text(SPEC)
    Path("broken.edn").write_text("{:foo\n")
    Path("o.xml").write_text('<testsuites errors="0" failures="0"/>')


def reported(kind):
    return int(ET.parse("o.xml").getroot().get(kind))


@pytest.mark.slow
@pytest.mark.parametrize(("entry", "is_stale"), [("n.spec", False), ("n.spec:small", True)])
def test_a_baseline_entry_is_stale_only_if_all_its_jobs_ran(entry, is_stale, capsys):
    Path("quorate.toml").write_text(f'baseline = ["{entry}"]\ndeny-warnings = true\n')
    assert run(["ci", "-i", "small"]) == int(is_stale)
    output = capsys.readouterr()
    assert ("Q0733" in output.err) == is_stale and "1 spec, " in output.out


@pytest.mark.parametrize(("name", "code"), [("big", 0), ("bgi", 2)])
def test_names_are_looked_up_in_unchanged_specs(name, code, monkeypatch):
    monkeypatch.setattr("quorate.cli.project_run.files_changed_since", lambda *_: frozenset())
    assert run(["ci", "--changed", "HEAD", "-i", name]) == code


def test_an_unreadable_history_is_reported_beside_the_others():
    Path("bad.edn").write_text("{:process 0 :type :invoke :f :read}\n{:process 0 :type :ok :f :read :value 1}\n")
    assert run(["history", "broken.edn", "bad.edn", "--model=register", "--junit=o.xml", "--json=o.json"]) == 2
    assert (reported("errors"), reported("failures")) == (1, 1)
    assert "broken.edn" in json.loads(Path("o.json").read_text())["errors"][0]


@pytest.mark.parametrize("line", ["ci -i bgi", "conform n.spec missing.json", "conform missing.spec missing.json"])
def test_an_error_replaces_an_earlier_report(line):
    assert run([*line.split(), "--junit=o.xml", "--sarif=o.sarif", "--gitlab=lab.json"]) == 2
    assert reported("errors") == 1


@pytest.mark.parametrize("verb", ["check", "prove", "infer"])
def test_a_limit_while_loading_ends_with_a_command(verb, monkeypatch, capsys):
    def load(*_):
        raise Stopped("time")

    monkeypatch.setattr("quorate.language.load.load", load)
    assert run([verb, "n.spec", "--time-limit", "9", "--junit=o.xml"]) == 4
    assert capsys.readouterr().err.endswith(f"default limits: quorate {verb} n.spec --junit=o.xml\n")
    assert reported("errors") == 1


def test_an_assertion_of_a_step_is_not_an_invariant(tmp_path, capsys):
    path = tmp_path / "asserted.spec"
    path.write_text(replaced(SPEC, ("invariant Few", "    assert Added: n in a\ninvariant Few")))
    assert run(["check", str(path), "--invariant", "Added"]) == 2
    assert "is always checked" in capsys.readouterr().err
