"""Reports have the file names, columns and members that editors, GitHub, GitLab and readers of TLC's files expect."""

import json
import xml.etree.ElementTree as ET
from pathlib import Path

import pytest
from quorate.cli import run
from quorate.report.formats.line_hashes import line_hashes

from tests.ci.projects import BROKEN
from tests.entry_points import write_project


@pytest.fixture(autouse=True)
def directory(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    for name in ("GITHUB_ACTIONS", "JENKINS_URL"):
        monkeypatch.delenv(name, raising=False)


def test_specs_of_one_name_keep_their_traces_and_their_files():
    write_project(Path(), {"a/b.spec": BROKEN, "c/b.spec": BROKEN})
    assert run(["ci", "--jobs=1", "--itf", "traces", "--junit", "cases.xml"]) == 1
    assert {x.name for x in Path("traces").iterdir()} == {"Broken-two-Alone.itf.json", "Broken-two-Alone-2.itf.json"}
    assert {case.get("file") for case in ET.parse("cases.xml").iter("testcase")} == {"a/b.spec", "c/b.spec"}


@pytest.mark.parametrize(
    "body",
    [
        "VARIABLE x\nInit ==\n\t\tx =\tTypo\nNext == x' = x",
        'VARIABLE x\nInit == x = <<"\U0001f600", Typo>>\nNext == x\' = x',
        "(* --algorithm Tabs\nvariable x = 0;\nbegin\n\tA:\tx :=\tTypo;\nend algorithm *)",
    ],
)
def test_columns_count_the_characters_of_the_file(body, capfd):
    text = f"---- MODULE Tabs ----\n{body}\n====\n"
    write_project(Path(), {"Tabs.tla": text, "Tabs.cfg": "INIT Init NEXT Next"})
    ((line, column),) = [(n, x.index("Typo") + 1) for n, x in enumerate(text.split("\n"), 1) if "Typo" in x]
    assert run(["ci", "--jobs=1", "--sarif", "found.sarif"]) == 2
    assert f"Tabs.tla:{line}:{column}\n" in capfd.readouterr().err
    (result,) = json.loads(Path("found.sarif").read_text())["runs"][0]["results"]
    region = result["locations"][0]["physicalLocation"]["region"]
    assert (region["startLine"], region["startColumn"], region["endColumn"]) == (line, column, column + 4)
    Path("same.spec").write_text(text)
    assert result["partialFingerprints"]["primaryLocationLineHash"] == line_hashes("same.spec")[line - 1]


@pytest.mark.compiler
@pytest.mark.parametrize(("fairness", "steps"), [("", [(1, 1)]), (r"/\ WF_n(Up)", [(1, 2), (2, 2)])])
def test_a_dumped_run_that_stutters_ends_with_a_step_to_its_last_state(fairness, steps):
    module = f"VARIABLE n\nUp ==\n\tn = 0 /\\\n\tn' = 1\nSpec == n = 0 /\\ [][Up]_n {fairness}\nTwo == <>(n = 2)"
    write_project(
        Path(), {"M.tla": f"---- MODULE M ----\n{module}\n====\n", "M.cfg": "SPECIFICATION Spec PROPERTY Two"}
    )
    assert run(["tlc", "-deadlock", "-dumpTrace", "json", "run.json", "M"]) == 13
    actions = json.loads(Path("run.json").read_text())["counterexample"]["action"]
    assert [(before[0], after[0]) for before, _, after in actions] == steps
    if fairness:
        assert (actions[0][1]["location"]["endLine"], actions[0][1]["location"]["endColumn"]) == (5, 14)
