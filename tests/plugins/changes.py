"""Finds the files that have changed, and chooses the tests for them that a rotation would leave to other commits."""

import subprocess
from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from pathlib import Path, PurePosixPath
from typing import NamedTuple

EXTRA_SECONDS = 150
"""The recorded CPU seconds that changes may add to a machine's rotation. `.ci/run` has 40 minutes on two cores."""

BATCH_SECONDS = 24 * 60 * 60
"""Without a known base, the commits of this time before HEAD count as one change."""

TESTED_BY = {
    "checker/quorate/__init__.py": "api cli",
    "checker/quorate/__main__.py": "cli",
    "checker/quorate/bounds.py": "search",
    "checker/quorate/bundle": "cli repository",
    "checker/quorate/explain": "cli repository",
    "checker/quorate/language": "language cases refinement",
    "checker/quorate/prebuild.py": "repository",
    "checker/quorate/pytest_items.py": "pytest_plugin",
    "checker/quorate/pytest_paths.py": "pytest_plugin",
    "checker/quorate/source.py": "language",
    "checker/quorate/verdict": "agenda compat report",
    "case_studies": "gallery",
    "specs": "gallery",
    "tests/golden": "report",
    "tests/mutants": "gallery",
    "tests/plugins": "repository",
}
"""Exceptions to the rule that the tests of NAME are `tests/NAME/` or `tests/test_NAME.py`."""


class Changes(NamedTuple):
    """The number of changed lines in each file. If the `base` commit is not known, it is empty and all files count."""

    base: str
    lines: dict[str, int]


def _git(root: Path, *arguments: str) -> str:
    """Return the output of git. It is empty for an unknown commit, and outside a repository."""
    return subprocess.run(["git", *arguments], cwd=root, capture_output=True, text=True, check=False).stdout.strip()


def find_changes(root: Path, since: str) -> Changes:
    """Compare the working tree with the commit `since`, or if the clone lacks it, with the start of the last batch."""
    if not (base := _git(root, "merge-base", "HEAD", since) or _commit_before_batch(root)):
        return Changes("", {path.relative_to(root).as_posix(): 1 for path in root.glob("tests/*")})
    lines = dict.fromkeys(filter(None, _git(root, "ls-files", "-z", "--others", "--exclude-standard").split("\0")), 1)
    for row in filter(None, _git(root, "diff", "-z", "--numstat", "--no-renames", base, "--").split("\0")):
        added, deleted, path = row.split("\t", 2)
        lines[path] = 1 if added == "-" else int(added) + int(deleted)  # a binary file has no lines
    return Changes(base, lines)


def _commit_before_batch(root: Path) -> str:
    newest = int(_git(root, "log", "-1", "--no-show-signature", "--format=%ct") or 0)
    return _git(root, "rev-list", "-1", "--first-parent", f"--min-age={max(0, newest - BATCH_SECONDS)}", "HEAD")


def package_of(module: str) -> str:
    """Return the entry of `tests/` that has a test module, such as `tests/prove` or `tests/test_api.py`."""
    return "/".join(module.split("/")[:2])


def tests_of(root: Path, file: str) -> list[str]:
    """Return the paths of the tests for a file. `tests/repository` has those of the manual and of all other files."""
    parts = PurePosixPath(file).parts
    if parts[0] == "tests" and PurePosixPath(file).match("test_*.py"):
        return [file]
    owner = PurePosixPath(*parts[: {"checker": 3, "tests": 2}.get(parts[0], 1)])
    names = TESTED_BY.get(str(owner), owner.stem).split()
    paths = [path for name in names for path in (f"tests/{name}", f"tests/test_{name}.py") if (root / path).exists()]
    return paths or ["tests/repository"]


def changed_tests(root: Path, lines: Mapping[str, int]) -> list[str]:
    """Return the changed test modules, and then the changed packages. In both, more changed lines come first."""
    totals = Counter()
    for file, count in lines.items():
        totals.update(dict.fromkeys(tests_of(root, file), count))
    return sorted(totals, key=lambda path: (not path.endswith(".py"), -totals[path], path))


def choose_tests[Test](
    paths: Sequence[str], costs: Mapping[Test, tuple[str, float]], seconds: float
) -> tuple[set[Test], dict[str, int]]:
    """Take all tests of each path in turn, unless they cost more than the rest of the `seconds`.

    `costs` has the module and the seconds of each test. Returns the chosen tests, and for each package the number of
    tests at the paths that were left out.
    """
    at_path = defaultdict(list)
    for test, (module, _) in costs.items():
        for path in {module, package_of(module)}:
            at_path[path].append(test)
    chosen = set()
    for path in paths:
        cost = sum(costs[test][1] for test in at_path[path] if test not in chosen)
        if cost <= seconds:
            chosen.update(at_path[path])
            seconds -= cost
    left_out = {test for path in paths for test in at_path[path]} - chosen
    return chosen, dict(sorted(Counter(package_of(costs[test][0]) for test in left_out).items()))


def describe_choice(base: str, left_out: Mapping[str, int]) -> list[str]:
    """Return the lines that say what counted as changed, and which of its tests did not run."""
    lines = [] if base else ["This clone does not have the commit before the changes, so all tests count as changed."]
    subject = f"tests of the changes since {base[:9]}" if base else "tests"
    if not left_out:
        return [*lines, f"All {subject} were added to the rotation."]
    counts = ", ".join(f"{package} ({count})" for package, count in left_out.items())
    return [
        *lines,
        f"LEFT OUT for lack of time: {sum(left_out.values())} {subject}, in {counts}.",
        f"To run them: pytest -n auto {' '.join(left_out)}",
    ]
