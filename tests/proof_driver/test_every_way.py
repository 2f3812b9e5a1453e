"""A spec and a module get the same verdict of a proof from the command, the API, `ci` and pytest."""

import json
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

import pytest
import quorate
from quorate.cli import run
from quorate.report.formats.json import verdict_to_json

from tests.entry_points import run_through, write_project

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

SPEC = """spec {name}
sort Node
state asked: Set[Node] = {{}}
state served: Set[Node] = {{}}
state billed: Set[Node] = {{}}
action Ask(n in Node)
    asked := asked union {{n}}
action Serve(n in Node)
    require n in asked
    served := served union {{n}}
action Bill(n in Node)
    require n in served
    billed := billed union {{n}}
invariant Claim
    {claim}
{more}
instance model
    Node = 2
"""
MODULE = r"""---- MODULE {name} ----
CONSTANT Node
VARIABLES asked, served, billed
Init == asked = {{}} /\ served = {{}} /\ billed = {{}}
Ask(n) == asked' = asked \cup {{n}} /\ UNCHANGED <<served, billed>>
Serve(n) == n \in asked /\ served' = served \cup {{n}} /\ UNCHANGED <<asked, billed>>
Bill(n) == n \in served /\ billed' = billed \cup {{n}} /\ UNCHANGED <<asked, served>>
Next == \E n \in Node : Ask(n) \/ Serve(n) \/ Bill(n)
Claim == {claim}
====
"""


class Summary(NamedTuple):
    assurance: str
    status: str
    is_as_configured: bool = False


class Case(NamedTuple):
    in_spec: str
    in_module: str
    code: int
    expected: Summary
    assumption: str = ""


CASES = {
    "Proved": Case("forall n in served: n in asked", r"served \subseteq asked", 0, Summary("proved", "holds")),
    "Untrue": Case("billed == {}", "billed = {}", 1, Summary("violated", "violated")),
    "Weak": Case("forall n in billed: n in asked", r"billed \subseteq asked", 4, Summary("inconclusive", "unknown")),
    # Both need a second node. The module has no assumption for that, and is proved for its configured set.
    "Configured": Case(
        "forall n in asked: exists m in Node: m != n",
        r"\A n \in asked : (CHOOSE m \in Node : m # n) # n",
        0,
        Summary("proved", "holds", is_as_configured=True),
        "assume size(Node) == 2",
    ),
}
FILES = [f"{name}.{suffix}" for name in CASES for suffix in ("spec", "tla")]


def write_cases(root):
    tables = "".join(f'[[module]]\npath = "{name}.tla"\n' for name in CASES)
    files = {"quorate.toml": f'assurance = "proved"\n{tables}'}
    for name, case in CASES.items():
        files[f"{name}.spec"] = SPEC.format(name=name, claim=case.in_spec, more=case.assumption)
        files[f"{name}.tla"] = MODULE.format(name=name, claim=case.in_module)
        files[f"{name}.cfg"] = 'CONSTANT Node = {"a", "b"} INIT Init NEXT Next INVARIANT Claim'
    return write_project(root, files)


def summary(verdict):
    (claim,) = (result for result in verdict["properties"] if result["name"] == "Claim")
    return Summary(verdict["assurance"], claim["status"], bool(verdict["size_limit"]))


@pytest.mark.costly
def test_each_way_gives_both_languages_the_same_proof(tmp_path, monkeypatch):
    monkeypatch.chdir(write_cases(tmp_path))
    assert run(["ci", "--no-cache", "--jobs", "1", "--json=ci.json"]) == 1
    report = json.loads(Path("ci.json").read_text())
    of_ci = {each["file"]: report["verdicts"][each["verdict"]] for each in report["results"] if each["kind"] == "proof"}
    assert run_through("pytest", tmp_path, PYTEST_ADDOPTS="--junitxml=pytest.xml -o junit_family=xunit1").code == 1
    tests = ElementTree.parse("pytest.xml").findall(".//*[@name='verdict']")
    of_pytest = {test.get("file"): test for test in tests if test.get("classname").endswith(".proof")}
    for file in FILES:
        case = CASES[Path(file).stem]
        assert run(["prove", file, "-q", "--no-cache", "--jobs", "1", "--json=proof.json"]) == case.code, file
        (of_command,) = json.loads(Path("proof.json").read_text())["verdicts"]
        of_api = verdict_to_json(quorate.load(file).prove(jobs=1))
        assert summary(of_command) == summary(of_api) == summary(of_ci[file]) == case.expected, file
        failures = [part.tag for part in of_pytest[file] if part.tag in ("failure", "error", "skipped")]
        assert failures == {0: [], 1: ["failure"], 4: ["error"]}[case.code], file
        shown = {each.get("name"): each.get("value") for each in of_pytest[file].iter("property")}
        assert shown["assurance"].startswith(case.expected.assurance), file
        assert ("assumption" in shown) == case.expected.is_as_configured, file
