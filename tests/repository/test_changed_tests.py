"""CI runs the tests of what has changed, and names those for which it has no time."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.plugins import changes
from tests.plugins.changes import EXTRA_SECONDS, TESTED_BY, changed_tests, choose_tests, find_changes, package_of
from tests.plugins.durations import Duration, Row, write
from tests.repository.checkouts import commit, git

ROOT = Path(__file__).parents[2]


@pytest.fixture
def history(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A repository with the commits and tags `first` to `last`, each of which adds a file with two lines."""
    (root := tmp_path / "history").mkdir()
    git(root, "init")
    (root / "tests/prove").mkdir(parents=True)
    for name, time in {"first": "01T12", "old": "02T12", "night": "04T23", "last": "05T09"}.items():
        monkeypatch.setenv("GIT_COMMITTER_DATE", f"2020-03-{time}:00:00Z")
        (root / "tests/prove" / name).write_text("a\nb\n")
        git(root, "tag", name, commit(root))
    return root


@pytest.mark.parametrize("since", ["", "0" * 40, "a-deleted-branch"])
def test_without_a_known_base_the_commits_of_the_last_day_count(history: Path, since: str) -> None:
    lines = {"tests/prove/night": 2, "tests/prove/last": 2}
    assert find_changes(history, since) == (git(history, "rev-parse", "old"), lines)


def test_the_changes_since_a_base_include_uncommitted_ones(history: Path) -> None:
    (history / "tests/prove/first").write_text("a\nc\nd\n")
    (history / "tests/prove/old").write_bytes(b"\0")
    (history / "né e").write_text("a\n")
    lines = {"tests/prove/first": 3, "tests/prove/old": 1, "tests/prove/last": 2, "né e": 1}
    assert find_changes(history, "night").lines == lines


def test_later_commits_of_the_base_branch_do_not_count(history: Path) -> None:
    git(history, "checkout", "--detach", "old")
    (history / "mine").write_text("a\n")
    commit(history)
    assert find_changes(history, "last").lines == {"mine": 1}


def test_all_tests_count_in_a_shallow_clone_and_without_a_repository(history: Path, tmp_path: Path) -> None:
    git(tmp_path, "clone", "--depth=2", history.as_uri(), "shallow")
    (tmp_path / "unpacked/tests/prove").mkdir(parents=True)
    for name in ("shallow", "unpacked"):
        assert find_changes(tmp_path / name, "") == ("", {"tests/prove": 1})


@pytest.mark.parametrize(
    ("file", "tests"),
    [
        ("checker/quorate/prove/solver/phases.py", "tests/prove"),
        ("checker/quorate/api/specs.py", "tests/test_api.py"),
        ("checker/quorate/record.py", "tests/test_record.py"),
        ("checker/quorate/explain/proofs.md", "tests/cli tests/repository"),
        ("tests/tla/direct/test_orbits.py", "tests/tla/direct/test_orbits.py"),
        ("tests/tla/direct/random_modules.py", "tests/tla"),
        ("tests/cases/sums/new.spec", "tests/cases"),
        ("tests/mutants/new.mutant", "tests/gallery"),
        ("specs/raft.spec", "tests/gallery"),
        ("models/raft.py", "tests/models"),
        ("playground/build.py", "tests/playground"),
        ("docs/proofs.md", "tests/repository"),
        (".ci/run", "tests/repository"),
    ],
)
def test_a_file_has_the_tests_of_its_package(file: str, tests: str) -> None:
    assert changes.tests_of(ROOT, file) == tests.split()


@pytest.mark.every_commit
def test_each_package_has_tests_by_its_name_or_by_an_exception() -> None:
    packages = {"/".join(file.relative_to(ROOT).parts[:3]) for file in ROOT.glob("checker/quorate/**/*.py")}
    tested = {package_of(file.relative_to(ROOT).as_posix()) for file in ROOT.glob("tests/**/test_*.py")}
    for package in packages | TESTED_BY.keys():
        names = TESTED_BY.get(package, Path(package).stem).split()
        assert (ROOT / package).exists()
        assert all({f"tests/{name}", f"tests/test_{name}.py"} & tested for name in names), f"add {package} to TESTED_BY"


def test_changed_test_modules_come_first_and_then_the_most_changed_packages() -> None:
    lines = {"checker/quorate/lsp/a.py": 50, "specs/a.spec": 30, "specs/b.spec": 30, "tests/cli/test_a.py": 1}
    assert changed_tests(ROOT, lines) == ["tests/cli/test_a.py", "tests/gallery", "tests/lsp"]


@pytest.mark.parametrize(
    ("seconds", "chosen", "left_out"),
    [
        (13, "abcd", {}),
        (12, "abc", {"tests/small": 1}),
        (11, "ad", {"tests/large": 2}),
        (1, "d", {"tests/large": 3}),
        (0, "", {"tests/large": 3, "tests/small": 1}),
    ],
)
def test_a_path_is_taken_whole_if_it_fits(seconds: int, chosen: str, left_out: dict[str, int]) -> None:
    costs = {"a": ("tests/large/test_a.py", 2), **dict.fromkeys("bc", ("tests/large/inner/test_b.py", 5))}
    costs |= {"d": ("tests/small/test_d.py", 1), "e": ("tests/unchanged/test_e.py", 0)}
    paths = ["tests/large/test_a.py", "tests/large", "tests/small", "tests/test_deleted.py"]
    assert choose_tests(paths, costs, seconds) == (set(chosen), left_out)


@pytest.mark.slow
@pytest.mark.parametrize("workers", [0, 2])
def test_a_run_adds_changed_packages_and_ends_with_those_that_it_left_out(tmp_path: Path, workers: int) -> None:
    seconds = {"small": EXTRA_SECONDS / 48, "large": EXTRA_SECONDS, "same": EXTRA_SECONDS / 48}
    for name in seconds:
        (tmp_path / "tests" / name).mkdir(parents=True)
        module = "import pytest\n@pytest.mark.parametrize('n', range(24))\ndef test(n): pass\n"
        (tmp_path / f"tests/{name}/test_{name}.py").write_text(module)
    (tmp_path / "pytest.ini").touch()
    (tmp_path / "tests/quick.txt").touch()
    write(tmp_path, {Row(f"tests/{n}/test_{n}.py", "test", False): Duration(24, s) for n, s in seconds.items()})
    git(tmp_path, "init")
    base = commit(tmp_path)
    for name in ("small", "large"):
        (tmp_path / f"tests/{name}/input.spec").touch()
    plugins = ["-pxdist.plugin", "-ptests.plugins.durations", "-ptests.plugins.tiers"]
    options = [f"-n{workers}", "--tier=long", "--rotation=0", f"--changed-since={base}", "--cpu-times"]
    variables = os.environ | {"PYTHONPATH": str(ROOT), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    command = [sys.executable, "-m", "pytest", "-q", *plugins, *options]
    ran = subprocess.run(command, cwd=tmp_path, env=variables, capture_output=True, text=True, check=True)
    *_, left_out, advice, summary = ran.stdout.splitlines()
    assert left_out == f"LEFT OUT for lack of time: 23 tests of the changes since {base}, in tests/large (23)."
    assert advice == "To run them: pytest -n auto tests/large"
    assert summary.startswith("26 passed")
