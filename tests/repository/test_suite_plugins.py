"""No test falls between tiers or shards, and CI accepts no unexpected skip."""

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from tests.edits import replaced
from tests.plugins.tiers import QUICK_LIST, quick_modules

ROOT = Path(__file__).parents[2]

MODULES = {path.relative_to(ROOT).as_posix() for path in (ROOT / "tests").rglob("test_*.py")}

MODULE = """\
import pytest
def test_fast(): pass
@pytest.mark.tlc
def test_with_java(): pass
@pytest.mark.slow
@pytest.mark.costly(per_commit=3)
@pytest.mark.parametrize("n", range(10))
def test_long(n): pass
@pytest.mark.slow
@pytest.mark.costly
def test_longest(): pass
"""


@pytest.fixture
def project(tmp_path: Path) -> Path:
    (tmp_path / "tests").mkdir()
    (tmp_path / "pytest.ini").write_text("[pytest]\ntestpaths = tests\nmarkers =\n slow\n tlc\n costly\n")
    for name in ("cheap", "dear"):
        (tmp_path / f"tests/test_{name}.py").write_text(MODULE)
    (tmp_path / QUICK_LIST).write_text("tests/test_cheap.py\n")
    return tmp_path


def run(project: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    plugins = [f"-ptests.plugins.{name}" for name in ("tiers", "cpu_times", "strict")]
    variables = {"PYTHONPATH": str(ROOT), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    variables |= {"QUORATE_STRICT_TESTS": "1", "QUORATE_DATA": str(project)}
    command = [sys.executable, "-m", "pytest", "-q", "-rp", *plugins, *arguments]
    return subprocess.run(command, cwd=project, env=os.environ | variables, capture_output=True, text=True)


def passed(project: Path, *arguments: str) -> list[str]:
    return [line.split()[1] for line in run(project, *arguments).stdout.splitlines() if line.startswith("PASSED")]


def test_the_quick_tier_has_a_module_of_each_package() -> None:
    chosen = quick_modules(ROOT)
    assert {"tests/cli/test_every_command.py", "tests/prove/test_kernel.py"} <= chosen <= MODULES
    packages = {Path(name).parts[1] for name in MODULES if name.count("/") > 1}
    assert packages <= {Path(name).parts[1] for name in chosen}


@pytest.mark.slow
def test_a_commit_has_the_quick_tier_and_a_fixed_sample_of_the_rest(project: Path) -> None:
    sample = [f"tests/test_{name}.py::test_long[{n}]" for name in ("cheap", "dear") for n in (0, 3, 6)]
    shards = [name for k in "123" for name in passed(project, "--tier=commit", f"--shard={k}/3")]
    assert sorted(shards) == sorted([*sample, "tests/test_dear.py::test_fast"])
    assert passed(project, "--tier=commit", "-k", "dear and (3 or 4)") == ["tests/test_dear.py::test_long[3]"]


@pytest.mark.slow
def test_the_full_tier_has_each_test_in_one_shard(project: Path) -> None:
    tests = [name for k in "123" for name in passed(project, "--tier=full", f"--shard={k}/3")]
    assert len(tests) == len(set(tests)) == 26


def test_the_quick_tier_collects_no_other_module(project: Path) -> None:
    (project / "tests/test_dear.py").write_text("raise ImportError")
    assert passed(project) == ["tests/test_cheap.py::test_fast"]


def test_named_tests_run_even_if_they_are_costly(project: Path) -> None:
    names = ["tests/test_dear.py::test_longest", "tests/test_dear.py::test_long[4]"]
    assert passed(project, *names) == names


@pytest.mark.costly(per_commit=1)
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
