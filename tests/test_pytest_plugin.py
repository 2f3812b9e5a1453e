"""The pytest plugin in a separate project, alone and with xdist."""

import os
import re
import subprocess
import sys
import xml.etree.ElementTree as ET
from pathlib import Path

import pytest
from junitparser import JUnitXml

from tests.caches import without_results
from tests.edits import replaced

ROOT = Path(__file__).parent.parent

LIGHT = """\
# Comments may come first.
spec Light

enum Colour = red, green
state left: Colour = red
state right: Colour = red

action turn_left
    left := if left == red then green else red

action turn_right
    require right == green or left == red
    right := if right == red then green else red

invariant NotBothGreen
    left == red or right == red

reachable LeftIsGreen
    left == green

reachable RightIsGreen
    right == green

instance broken

instance expected
    expect violated NotBothGreen after 2 steps

instance only_reachables
    check LeftIsGreen, RightIsGreen
    expect states 4
"""

TOKEN = """\
spec Token
sort Node
state token: Node = any
action pass_on(n in Node)
    token := n
invariant Held
    exists n in Node: token == n
lemma Single
    forall n, m in Node: token == n and token == m => n == m
reachable Somewhere
    exists n in Node: token == n
"""

PYTHON = """\
import quorate

def test_from_python(load_spec):
    spec = load_spec("light.spec")
    assert spec.instances == ("broken", "expected", "only_reachables")
    verdict = spec.check("broken")
    assert verdict.outcome is quorate.Outcome.VIOLATED
    assert [len(p.trace.steps) for p in verdict.failures] == [2]
"""


@pytest.fixture
def project(tmp_path: Path) -> Path:
    (tmp_path / "light.spec").write_text(LIGHT)
    (tmp_path / "tool.spec").write_text("Name: tool\nVersion: 1\n")
    (tmp_path / "pyproject.toml").write_text("[tool.pytest.ini_options]\n")
    return tmp_path


UNUSED_PLUGINS = ("cacheprovider", "hypothesispytest", "unraisableexception")


def run(project: Path, *arguments: str, **variables: str) -> subprocess.CompletedProcess[str]:
    """Run pytest in a project, without the plugins that only cost time."""
    mine = {key: value for key, value in os.environ.items() if not key.startswith(("PYTEST_", "COV_"))}
    return subprocess.run(
        [sys.executable, "-m", "pytest", *(f"-pno:{name}" for name in UNUSED_PLUGINS), *arguments],
        cwd=project,
        env={**mine, "QUORATE_CACHE": without_results(project / ".cache"), "COLUMNS": "120", **variables},
        capture_output=True,
        text=True,
        timeout=600,
    )


ITEMS = [
    "light.spec::broken::NotBothGreen",
    "light.spec::broken::LeftIsGreen",
    "light.spec::broken::RightIsGreen",
    "light.spec::broken::Deadlock",
    "light.spec::broken::no errors",
    "light.spec::broken::verdict",
    "light.spec::expected::NotBothGreen",
    "light.spec::expected::LeftIsGreen",
    "light.spec::expected::RightIsGreen",
    "light.spec::expected::Deadlock",
    "light.spec::expected::no errors",
    "light.spec::expected::expect violated NotBothGreen after 2 steps",
    "light.spec::expected::verdict",
    "light.spec::only_reachables::LeftIsGreen",
    "light.spec::only_reachables::RightIsGreen",
    "light.spec::only_reachables::no errors",
    "light.spec::only_reachables::expect states 4",
    "light.spec::only_reachables::verdict",
]


def test_each_property_of_each_instance_is_a_test(project: Path) -> None:
    ran = run(project, "--collect-only", "-q")
    assert [line for line in ran.stdout.splitlines() if "::" in line] == ITEMS
    assert not (project / ".cache" / "verdicts").is_dir() or not list((project / ".cache" / "verdicts").glob("*.lock"))


@pytest.mark.slow
def test_an_instance_for_the_reduced_search_has_the_same_tests(project: Path) -> None:
    (project / "light.spec").write_text(replaced(LIGHT, ("instance broken", "instance broken\n    engine reduced")))
    ran = run(project, "--collect-only", "-q")
    assert [line for line in ran.stdout.splitlines() if "::" in line] == ITEMS


@pytest.mark.slow
def test_a_violation_shows_the_counterexample_and_no_traceback(project: Path) -> None:
    ran = run(project, "-q", "--junitxml=o.xml")
    assert ran.returncode == 1
    assert "2 failed" in ran.stdout and "error" not in ran.stdout.splitlines()[-1]
    assert (
        "  1  turn_left    left: red → green\n" in ran.stdout or "  1  turn_right   right: red → green\n" in ran.stdout
    )
    assert "  fails:   left == red or right == red" in ran.stdout
    assert "pytest_plugin.py" not in ran.stdout and "Traceback" not in ran.stdout
    assert "FAILED light.spec::broken::NotBothGreen - Failed: violated after 2 steps" in ran.stdout
    assert "NotBothGreen is violated after 2 steps" in ran.stdout
    (suite,) = JUnitXml.fromroot(ET.parse(project / "o.xml").getroot())
    assert (suite.tests, suite.failures, suite.errors) == (18, 2, 0)
    (case,) = [c for c in suite if c.name == "expect states 4"]
    assert case.classname == "light.spec.only_reachables"
    properties = {p.get("name"): p.get("value") for p in ET.parse(project / "o.xml").iter("property")}
    assert {"states", "assurance", "outcome"} <= properties.keys() and properties["cached"] == "false"


@pytest.mark.costly
@pytest.mark.slow
def test_tests_can_be_chosen_and_the_first_failure_ends_the_run(project: Path) -> None:
    assert run(project, "-q", "-k", "only_reachables").stdout.splitlines()[-1].startswith("5 passed, 13 deselected")
    assert run(project, "-q", ITEMS[9]).stdout.splitlines()[-1].startswith("1 passed")
    assert re.search(r"^1 failed(, \d passed)? in", run(project, "-q", "-x").stdout, re.MULTILINE)


@pytest.mark.costly
@pytest.mark.slow
def test_an_instance_is_explored_once_for_all_its_tests(project: Path) -> None:
    (project / "conftest.py").write_text(
        "import quorate.ci.run_job as work\n"
        "perform = work.perform_job\n"
        "def counted(job, *rest):\n"
        "    with open('explored', 'a') as file:\n"
        "        file.write(f'{job.name}\\n')\n"
        "    return perform(job, *rest)\n"
        "work.perform_job = counted\n"
    )
    for arguments in (("-n", "2"), ("-n", "2", "--no-spec-cache"), ("--no-spec-cache",)):
        ran = run(project, "-q", *arguments)
        assert "2 failed, " in ran.stdout.splitlines()[-1], ran.stdout + ran.stderr
        assert sorted((project / "explored").read_text().split()) == ["broken", "expected", "only_reachables"]
        (project / "explored").unlink()
    assert "2 failed" in run(project, "-q").stdout
    assert not (project / "explored").exists(), "the verdicts of the first run were kept"


@pytest.mark.costly
@pytest.mark.slow
def test_a_proof_has_a_test_for_each_property(project: Path) -> None:
    (project / "token.spec").write_text(TOKEN)
    ran = run(project, "-q", "-rA", "token.spec")
    assert ran.returncode == 0
    names = re.findall(r"^PASSED token.spec::(\S+)$", ran.stdout, re.MULTILINE)
    assert names == ["proof::Held", "proof::Single", "proof::verdict"]


@pytest.mark.slow
@pytest.mark.parametrize("arguments", [(), ("-k", "verdict"), ("-k", "NotBothGreen")])
def test_an_inconclusive_result_is_an_error(project: Path, arguments: tuple[str, ...]) -> None:
    text = replaced(LIGHT.partition("instance")[0], ("left == red or right == red", "true or left == red"))
    (project / "light.spec").write_text(text + "instance slow\n")
    (project / "conftest.py").write_text(
        "import quorate.ci.run_job as work\n"
        "from dataclasses import replace\n"
        "perform = work.perform_job\n"
        "def cut(job, *rest):\n"
        "    job = replace(job, limits=replace(job.limits, timeout=1e-9))\n"
        "    return perform(job, *rest)\n"
        "work.perform_job = cut\n"
    )
    ran = run(project, "-q", *arguments)
    assert ran.returncode == 1 and "Failed: unknown: out of " in ran.stdout
    last = ran.stdout.splitlines()[-1]
    assert "error" in last and "failed" not in last
    assert "light.spec::slow::verdict" in ran.stdout or arguments == ("-k", "NotBothGreen")


@pytest.mark.slow
def test_errors_of_a_spec_are_reported_with_their_places(project: Path) -> None:
    (project / "light.spec").write_text(replaced(LIGHT, ("left == green", "left == gren")))
    ran = run(project, "-q")
    assert ran.returncode == 2 and re.search(r"--> light.spec:\d+:\d+", ran.stdout) and "error[Q" in ran.stdout
    assert "Traceback" not in ran.stdout


@pytest.mark.costly
@pytest.mark.slow
def test_settings_of_the_project_apply(project: Path) -> None:
    (project / "quorate.toml").write_text('baseline = ["light.spec:broken:NotBothGreen"]\nskip = ["*:expected"]\n')
    ran = run(project, "-q", "-rs")
    assert ran.returncode == 0 and "violated after 2 steps; known violation" in ran.stdout
    assert "excluded by `skip` in the settings of Quorate" in ran.stdout
    assert run(project, "--spec-timeout", "soon").returncode == 4


@pytest.mark.costly
@pytest.mark.slow
def test_specs_are_collected_only_if_enabled(project: Path) -> None:
    (project / "sub").mkdir()
    (project / "sub" / "a.spec").write_text(LIGHT)
    (project / "sub" / "b.quorate").write_text(LIGHT)
    (project / "pyproject.toml").write_text('[tool.pytest.ini_options]\nspec_paths = ["sub"]\n')
    out = run(project, "--collect-only", "-q").stdout
    assert "sub/a.spec::broken::verdict" in out and "sub/b.quorate::broken::verdict" in out
    assert "\nlight.spec" not in out
    assert "light.spec::broken::verdict" in run(project, "--collect-only", "-q", "light.spec").stdout


@pytest.mark.costly
@pytest.mark.slow
def test_python_tests_have_a_fixture(project: Path) -> None:
    (project / "test_light.py").write_text(PYTHON)
    assert run(project, "-q", "test_light.py").returncode == 0


# --- hidden violations ------------------------------------------------------------------------------

TWO = """\
spec Two
state x: 0..9 = 0
action up
    require x < 9
    x := x + 1
action reset
    x := 0
invariant A
    x != 2
invariant B
    x != 4
invariant C
    x <= 9
instance i
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("settings", "summary"),
    [("", "1 failed, 1 passed"), ('baseline = ["two.spec:i:A"]\n', "1 failed, 1 skipped")],
)
def test_a_violation_is_found_after_another_one(project: Path, settings: str, summary: str) -> None:
    """`-k B` used to pass: the search ended with A, which was violated earlier or known, and B counted as skipped."""
    (project / "two.spec").write_text(replaced(TWO, ("x != 4", "x != 4 # ##[group]x")))
    (project / "quorate.toml").write_text(settings)
    ran = run(project, "-q", "two.spec::i::B", "two.spec::i::C")
    assert ran.returncode == 1 and summary in ran.stdout.splitlines()[-1]
    assert "B is violated after 4 steps" in ran.stdout and "##[" not in ran.stdout


@pytest.mark.slow
def test_an_excused_violation_does_not_hide_others(project: Path) -> None:
    """A test that is expected to fail does not fail the run, so it must not represent other properties."""
    (project / "two.spec").write_text(TWO)
    (project / "conftest.py").write_text(
        "import pytest\n"
        "def pytest_collection_modifyitems(items):\n"
        "    for item in items:\n"
        "        if item.name in ('A', 'verdict'):\n"
        "            item.add_marker(pytest.mark.xfail)\n"
    )
    ran = run(project, "-q", "two.spec")
    assert ran.returncode == 1 and "1 failed, 3 passed, 2 xfailed" in ran.stdout.splitlines()[-1]


@pytest.mark.slow
def test_a_verdict_is_discarded_when_the_text_changes(project: Path) -> None:
    """The spec was corrected between collection and test. When the violated text returned, the test had passed."""
    (project / "two.spec").write_text(TWO)
    (project / "conftest.py").write_text(
        "import os, pathlib\n"
        "def pytest_collection_finish():\n"
        "    if 'CORRECT' in os.environ:\n"
        "        path = pathlib.Path('two.spec')\n"
        "        path.write_text(path.read_text().replace('x != ', 'x != 9'))\n"
    )
    ran = run(project, "-q", "two.spec", CORRECT="1")
    assert ran.returncode == 1 and "error[Q0734]: `two.spec` changed" in ran.stdout
    (project / "two.spec").write_text(TWO)
    assert run(project, "-q", "two.spec", "-k", "A").returncode == 1
