"""No test falls between tiers, shards or rotations, and CI accepts no unexpected skip."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from tests.edits import replaced
from tests.plugins.durations import COSTLY_FILE, COSTLY_HEAD, FILE, HEAD, costly, record_costly, recorded
from tests.plugins.rotations import COSTLY_TURNS, EACH_COMMIT, ROTATIONS, SWEEPS, TOOLS, TURNS
from tests.plugins.tiers import ALWAYS_QUICK, BUDGET, quick_modules

ROOT = Path(__file__).parents[2]

MODULE = """\
import pytest
def test_fast(): pass
@pytest.mark.tlc
def test_with_java(): pass
@pytest.mark.slow
@pytest.mark.rotating(per=lambda n: n == 9)
@pytest.mark.parametrize("n", range(10))
def test_long(n): pass
"""


@pytest.fixture
def project(tmp_path: Path) -> Path:
    (tmp_path / "tests").mkdir()
    (tmp_path / "pytest.ini").write_text("[pytest]\ntestpaths = tests\nmarkers =\n slow\n tlc\n rotating\n")
    (tmp_path / FILE).write_text(f"{HEAD}tests/test_cheap.py 1 0.1\ntests/test_dear.py 1 1000\n")
    (tmp_path / COSTLY_FILE).write_text(COSTLY_HEAD)
    for name in ("cheap", "dear", "new"):
        (tmp_path / f"tests/test_{name}.py").write_text(MODULE)
    return tmp_path


def run(project: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    plugins = [f"-ptests.plugins.{name}" for name in ("durations", "tiers", "strict")]
    variables = {"PYTHONPATH": str(ROOT), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    variables |= {"QUORATE_STRICT_TESTS": "1", "QUORATE_DATA": str(project)}
    command = [sys.executable, "-m", "pytest", "-q", "-rp", *plugins, *arguments]
    return subprocess.run(command, cwd=project, env=os.environ | variables, capture_output=True, text=True)


def passed(project: Path, *arguments: str) -> list[str]:
    return [line.split()[1] for line in run(project, *arguments).stdout.splitlines() if line.startswith("PASSED")]


def test_the_quick_tier_is_within_its_budget() -> None:
    durations = recorded(ROOT)
    chosen = quick_modules(durations)
    assert ALWAYS_QUICK in chosen and len(chosen) > 30
    assert sum(durations[name].seconds for name in chosen) <= BUDGET


@pytest.mark.slow
def test_each_test_is_in_the_quick_tier_or_in_one_shard(project: Path) -> None:
    tests = passed(project) + [name for k in "123" for name in passed(project, "--tier=long", f"--shard={k}/3")]
    assert len(tests) == len(set(tests)) == 33


@pytest.mark.slow
def test_the_rotations_have_all_cases_and_each_has_every_group(project: Path) -> None:
    runs = [set(passed(project, "tests", "-k", "new", f"--rotation={n:x}")) for n in range(ROTATIONS)]
    assert len(set.union(*runs)) == 11
    assert set.intersection(*runs) == {"tests/test_new.py::test_fast", "tests/test_new.py::test_long[9]"}


@pytest.mark.slow
def test_a_single_case_is_in_one_rotation(project: Path) -> None:
    (project / "tests/test_new.py").write_text(
        MODULE + "@pytest.mark.slow\n@pytest.mark.rotating\ndef test_one(): pass\n"
    )
    runs = [passed(project, "tests/test_new.py", f"--rotation={n:x}") for n in range(ROTATIONS)]
    assert sum("tests/test_new.py::test_one" in each for each in runs) == 1


@pytest.mark.slow
def test_listed_slow_tests_take_turns(project: Path) -> None:
    slow = "@pytest.mark.slow\n@pytest.mark.parametrize('n', range(6))\ndef test_{}(n): pass\n"
    text = "import pytest\ndef test_fast(): pass\n" + slow.format("long")
    tool, sweep, other = "tests/lsp/test_a.py", "tests/history/test_brute_force.py", "tests/prove/test_b.py"
    for name in (tool, sweep, other):
        (project / name).parent.mkdir()
        (project / name).write_text(text + slow.format("it_is_not_proved") * (name == tool))
    runs = [passed(project, tool, sweep, other, f"--rotation={n:x}") for n in range(TURNS)]

    def counts(start: str) -> list[int]:
        return sorted(sum(name.startswith(start) for name in each) for each in runs)

    assert len({name for each in runs for name in each}) == 27
    assert counts(f"{tool}::test_long") == [0, 0, 0, 0, 0, 6] and counts(f"{sweep}::test_long") == [1] * 6
    assert counts(f"{tool}::test_fast") == [1] * 6 and counts(f"{tool}::test_it") == [6] * 6
    assert counts(other) == [7] * 6


@pytest.mark.slow
def test_costly_cases_take_turns_beside_the_cheap_ones(project: Path) -> None:
    usual, promise = "tests/prove/test_a.py", "tests/compat/test_b.py"
    for name in (usual, promise):
        (project / name).parent.mkdir()
        (project / name).write_text("import pytest\n@pytest.mark.parametrize('n', range(4))\ndef test(n): pass\n")
    record_costly(project, {f"{name}::test[{n}]": n for name in (usual, promise) for n in range(4)})
    runs = [set(passed(project, usual, promise, f"--rotation={n:x}")) for n in range(COSTLY_TURNS)]
    assert set.intersection(*runs) == {f"{usual}::test[0]", *(f"{promise}::test[{n}]" for n in range(4))}
    assert [len(each) for each in runs] == [6] * 3 and len(set.union(*runs)) == 8


def test_a_case_that_became_cheap_is_no_longer_costly(project: Path) -> None:
    fast, other = "tests/test_new.py::test_fast", "tests/test_dear.py::test_fast"
    record_costly(project, {fast: 5, other: 5})
    assert passed(project, "--record-durations", fast) == [fast] and costly(project) == {other}


def test_the_lists_of_rotating_tests_name_only_tests_that_exist() -> None:
    for entry in (*TOOLS, *SWEEPS, *EACH_COMMIT):
        path, _, function = entry.partition("::")
        assert f"def {function}" in (ROOT / path).read_text("utf-8") if function else (ROOT / path).exists(), entry


def test_the_quick_tier_collects_no_other_module(project: Path) -> None:
    (project / "tests/test_dear.py").write_text("raise ImportError")
    assert passed(project) == ["tests/test_cheap.py::test_fast"]


def test_named_tests_run_and_can_be_recorded(project: Path) -> None:
    names = ["tests/test_new.py::test_fast", "tests/test_new.py::test_long[3]"]
    assert passed(project, "--record-durations", *names) == names
    assert [each.tests for each in recorded(project).values()] == [1, 1, 1]


@pytest.mark.parametrize(
    "text",
    [
        "def test(): pytest.skip('the engine refuses')",
        "def test(): pytest.skip('QUORATE_DATA does not have the files')",
        "@pytest.mark.parametrize('n', [])\ndef test(n): pass",
        "pytest.importorskip('a_missing_module')",
    ],
)
def test_an_unexpected_skip_fails(project: Path, text: str) -> None:
    (project / "tests/test_cheap.py").write_text(f"import pytest\n{text}\n")
    ran = run(project)
    assert ran.returncode != 0 and "CI allows only" in ran.stdout


def test_a_quick_tier_over_its_limit_fails(project: Path) -> None:
    (project / "conftest.py").write_text("def pytest_runtest_logreport(report): report.cpu_seconds = 1000")
    ran = run(project)
    assert ran.returncode == 1 and "the quick tier took" in ran.stdout


def test_helpers_are_imported_by_their_full_names() -> None:
    """Under a second name, a module is loaded again, with caches and classes of its own."""
    for path in (ROOT / "tests").rglob("*.py"):
        near = {each.stem for directory in (path.parent, ROOT / "tests") for each in directory.glob("*.py")}
        imported = re.findall(r"^ *(?:from (\w+) import |import (\w+)$)", path.read_text(encoding="utf-8"), re.M)
        assert not near & {"".join(names) for names in imported}, path


def test_an_edit_fails_unless_each_pattern_occurs() -> None:
    assert replaced("a a b", ("a", "c"), ("c b", "d")) == "c d"
    assert replaced("a a", ("a", "c"), count=1) == "c a"
    with pytest.raises(AssertionError, match="'a' does not occur"):
        replaced("a b", ("a", "c"), ("a", "d"))
