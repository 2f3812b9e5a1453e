"""A spec and a module of the same counter get the same verdict and graph, whichever way they are checked."""

import json
import re
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

import pytest
import quorate
from quorate.cli import run
from quorate.report.formats.json import verdict_to_json

from tests.entry_points import run_through, write_project

pytestmark = pytest.mark.compiler

SPEC = """spec {name}
state n: 0..3 = 0
action Count
    require {guard}
    n := n + 1
{more}
instance model
    {setting}
"""
MODULE = r"""---- MODULE {name} ----
EXTENDS Integers
VARIABLE n
Count == {guard} /\ n' = n + 1
Spec == n = 0 /\ [][Count]_n
Claim == {formula}
====
"""


class Case(NamedTuple):
    in_spec: str
    in_module: str
    violation: tuple[str, int] | None  # its kind, and the steps of its run
    has_deadlock: bool = False
    guard: str = "n < 3"


CASES = {
    "Passes": Case("invariant Claim\n    n <= 3", "n <= 3", None),
    "Violates": Case("invariant Claim\n    n < 3", "n < 3", ("invariant", 3)),
    "Stops": Case("invariant Claim\n    n <= 3", "n <= 3", ("deadlock", 3), has_deadlock=True),
    "Idles": Case("liveness Claim\n    eventually n == 3", "<>(n = 3)", ("liveness", 0)),
    "Divides": Case("invariant Claim\n    n <= 3", "n <= 3", ("undefined", 3), guard="6 % (3 - n) < 3"),
}
FILES = [f"{name}.{suffix}" for name in CASES for suffix in ("spec", "tla")]


@pytest.fixture(scope="module")
def project(tmp_path_factory: pytest.TempPathFactory) -> Path:
    files = {"quorate.toml": "".join(f'[[module]]\npath = "{name}.tla"\n' for name in CASES)}
    for name, case in CASES.items():
        section = "PROPERTY" if case.in_spec.startswith("liveness") else "INVARIANT"
        setting = "" if case.has_deadlock else "allow deadlock"
        files[f"{name}.spec"] = SPEC.format(name=name, more=case.in_spec, setting=setting, guard=case.guard)
        files[f"{name}.tla"] = MODULE.format(name=name, formula=case.in_module, guard=case.guard)
        files[f"{name}.cfg"] = f"SPECIFICATION Spec {section} Claim CHECK_DEADLOCK {str(case.has_deadlock).upper()}"
    return write_project(tmp_path_factory.mktemp("both"), files)


def summary(verdict: dict) -> tuple[object, ...]:
    """The violation of a verdict in JSON, and the size of the graph that its search has seen."""
    failed = [result for result in verdict["properties"] if result["status"] == "violated"]
    violation = (failed[0]["kind"], len(failed[0]["trace"]["steps"])) if failed else None
    return violation, verdict["census"]["states"], verdict["census"]["transitions"]


def check_with_command(file: str, *options: str) -> tuple[int, dict, list[str]]:
    """Return the exit code, the verdict, and the nodes and edges of the graph."""
    code = run(["check", file, "--json=verdict.json", "--dot", "graph.dot", *options])
    graph = re.findall(r"(?m)^  s\d.*", Path("graph.dot").read_text())
    return code, json.loads(Path("verdict.json").read_text())["verdicts"][0], graph


@pytest.mark.slow
def test_each_way_gives_both_languages_the_same_verdict_and_graph(project, monkeypatch):
    monkeypatch.chdir(project)
    assert run(["ci", "--no-cache", "--jobs", "1", "--json=ci.json"]) == 1
    report = json.loads(Path("ci.json").read_text())
    of_ci = {result["file"]: report["verdicts"][result["verdict"]] for result in report["results"]}
    assert run_through("pytest", project, PYTEST_ADDOPTS="--junitxml=pytest.xml -o junit_family=xunit1").code == 1
    of_pytest = {test.get("file"): test for test in ElementTree.parse("pytest.xml").findall(".//*[@name='verdict']")}
    graphs = {}
    for file in FILES:
        violation = CASES[Path(file).stem].violation
        code, of_command, graphs[file] = check_with_command(file)
        of_api = verdict_to_json(quorate.load(file).check())
        assert summary(of_command) == summary(of_api) == summary(of_ci[file]) == (violation, 4, 3), file
        assert bool(code) == (of_pytest[file].find("failure") is not None) == bool(violation), file
        assert of_pytest[file].find(".//property[@name='states']").get("value") == "4", file
    for name in CASES:
        assert len(graphs[f"{name}.spec"]) == 4 + 3 and graphs[f"{name}.spec"] == graphs[f"{name}.tla"], name


@pytest.mark.parametrize("file", ["Stops.spec", "Stops.tla"])
def test_a_deadlock_that_is_not_checked_is_in_neither_verdict_nor_graph(project, file, monkeypatch):
    monkeypatch.chdir(project)
    code, verdict, graph = check_with_command(file, "--no-deadlock")
    assert code == 0 and summary(verdict) == summary(verdict_to_json(quorate.load(file).check(deadlock=False)))
    assert graph == check_with_command("Passes.spec")[2]
    assert "Deadlock" in "".join(check_with_command(file)[2])
