"""No test falls between tiers, shards or rotations, and CI accepts no unexpected skip."""

import os
import re
import subprocess
import sys
from collections import Counter
from pathlib import Path

import pytest

from tests.edits import replaced
from tests.plugins.durations import FILE, Duration, Row, merged, recorded, write
from tests.plugins.rotations import ROTATIONS, SHARE
from tests.plugins.tiers import BUDGET, QUICK_LIST, quick_modules

ROOT = Path(__file__).parents[2]

MODULES = {path.relative_to(ROOT).as_posix() for path in (ROOT / "tests").rglob("test_*.py")}

MODULE = """\
import pytest
def test_fast(): pass
@pytest.mark.tlc
def test_with_java(): pass
@pytest.mark.slow
@pytest.mark.every_commit(per=lambda n: n == 9)
@pytest.mark.parametrize("n", range(10))
def test_long(n): pass
"""


@pytest.fixture
def project(tmp_path: Path) -> Path:
    (tmp_path / "tests").mkdir()
    (tmp_path / "pytest.ini").write_text("[pytest]\ntestpaths = tests\nmarkers =\n slow\n tlc\n every_commit\n")
    for name in ("cheap", "dear", "new"):
        (tmp_path / f"tests/test_{name}.py").write_text(MODULE)
    (tmp_path / QUICK_LIST).write_text("tests/test_cheap.py\n")
    write(tmp_path, {fast("cheap"): Duration(1, 0.1), fast("dear"): Duration(1, 1000)})
    return tmp_path


def fast(name: str) -> Row:
    return Row(f"tests/test_{name}.py", "test_fast", False)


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
    chosen = quick_modules(ROOT)
    assert {"tests/cli/test_every_command.py", "tests/prove/test_kernel.py"} <= chosen <= MODULES and len(chosen) > 30
    assert sum(each.seconds for row, each in durations.items() if row.module in chosen and not row.is_slow) <= BUDGET


def test_the_quick_tier_has_a_module_of_each_directory_with_fast_tests() -> None:
    fast_modules = {row.module for row in recorded(ROOT) if not row.is_slow}
    assert {Path(name).parent for name in quick_modules(ROOT)} >= {Path(name).parent for name in fast_modules}


@pytest.mark.every_commit
def test_each_module_is_recorded() -> None:
    in_a_tier = MODULES - {"tests/export/test_tlc.py", "tests/tla/pluscal/test_against_pcal.py"}
    missing = " ".join(sorted(in_a_tier - {row.module for row in recorded(ROOT)}))
    assert not missing, f"{FILE} lacks modules. Run `QUORATE_CACHE=$(mktemp -d) pytest --record-durations {missing}`."


@pytest.mark.slow
def test_each_test_is_in_the_quick_tier_or_in_one_shard(project: Path) -> None:
    tests = passed(project) + [name for k in "123" for name in passed(project, "--tier=long", f"--shard={k}/3")]
    assert len(tests) == len(set(tests)) == 33


@pytest.mark.slow
def test_the_rotations_have_all_cases_and_each_has_every_group(project: Path) -> None:
    write(project, {Row("tests/test_new.py", "test_long", True): Duration(10, 100)})
    runs = [set(passed(project, "tests", "-k", "new", f"--rotation={n:x}")) for n in range(ROTATIONS)]
    assert len(set.union(*runs)) == 11
    assert set.intersection(*runs) == {"tests/test_new.py::test_fast", "tests/test_new.py::test_long[9]"}
    assert {len(each) for each in runs} == {3}


@pytest.mark.slow
def test_the_cost_decides_how_often_a_test_runs_and_rotations_are_even(project: Path) -> None:
    module, singles = "tests/test_new.py", {f"single{n}": 100 for n in range(ROTATIONS)}
    shares = {"guard": 100, "cheap": 0.9, "half": 1.9, "third": 2.9, **singles}
    functions = "".join(f"def test_{name}(): pass\n" for name in (*shares, "unrecorded"))
    (project / module).write_text(f"import pytest\n@pytest.mark.every_commit\n{functions}")
    write(project, {Row(module, f"test_{name}", False): Duration(1, n * SHARE) for name, n in shares.items()})
    runs = [passed(project, module, f"--rotation={n:x}") for n in range(100, 100 + ROTATIONS)]
    counts = Counter(name.partition("::test_")[2] for each in runs for name in each)
    assert counts == {"guard": 24, "unrecorded": 24, "cheap": 24, "half": 12, "third": 8} | dict.fromkeys(singles, 1)
    assert {sum("single" in name for name in each) for each in runs} == {1}


def test_recorded_cases_change_only_their_part_of_the_table() -> None:
    table = {fast(name): Duration(4, 5) for name in ("some", "more", "none")}
    new = merged(table, [(fast("some"), 1), *[(fast("more"), 2)] * 5])
    assert new == {fast("some"): (4, 4), fast("more"): (5, 2), fast("none"): (4, 5)}


def test_recording_leaves_out_failed_and_deleted_tests(project: Path) -> None:
    (project / "tests/test_dear.py").write_text("def test_renamed(): assert False")
    run(project, "--record-durations", "tests/test_dear.py")
    assert recorded(project) == {fast("cheap"): (1, 0.1)}


def test_the_quick_tier_collects_no_other_module(project: Path) -> None:
    (project / "tests/test_dear.py").write_text("raise ImportError")
    assert passed(project) == ["tests/test_cheap.py::test_fast"]


def test_named_tests_run_and_can_be_recorded(project: Path) -> None:
    names = ["tests/test_new.py::test_fast", "tests/test_new.py::test_long[3]"]
    assert passed(project, "--record-durations", *names) == names
    assert [each.cases for each in recorded(project).values()] == [1, 1, 1, 1]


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
