"""The changes that CONTRIBUTING.md describes work when they are applied to a copy of the package."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]

SPEC = """
spec Teams
sort Player
state red: Set[Player] = {}
state blue: Set[Player] = {}
action join(p in Player)
    require {p} disjoint red union blue
    if red == {}
        red := red union {p}
    else
        blue := blue union {p}
invariant NobodyPlaysForBoth
    red disjoint blue
reachable BothHavePlayers
    red != {} and blue != {}
instance three
    Player = 3
    allow deadlock
    expect states 13
"""


def change(package: Path, diff: str) -> None:
    """Apply a diff whose lines before the change occur once in the file."""
    name, *lines = diff.splitlines()
    path = package / name.removeprefix("--- ")
    before = "".join(f"{line[1:]}\n" for line in lines if line[0] in " -")
    after = "".join(f"{line[1:]}\n" for line in lines if line[0] in " +")
    text = path.read_text(encoding="utf-8")
    assert text.count(before) == 1, f"{name} must have these lines once:\n{before}"
    path.write_text(text.replace(before, after), encoding="utf-8")


@pytest.fixture(scope="module")
def changed(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A copy of the package with the operator of the walkthrough."""
    copy = tmp_path_factory.mktemp("operator")
    shutil.copytree(ROOT / "checker", copy / "checker", ignore=shutil.ignore_patterns("__pycache__"))
    diffs = re.findall(r"^```diff\n(.*?)^```", (ROOT / "CONTRIBUTING.md").read_text(encoding="utf-8"), re.M | re.S)
    assert len(diffs) == 11
    for diff in diffs:
        change(copy, diff)
    (copy / "teams.spec").write_text(SPEC, encoding="utf-8")
    return copy


@pytest.mark.slow
@pytest.mark.parametrize(
    "command",
    [("check", "--engine", "interpreter"), ("check", "--engine", "native"), ("prove",), ("export", "--tla")],
    ids=" ".join,
)
def test_the_operator_works_in_every_engine(changed: Path, command: tuple[str, ...]) -> None:
    environment = {**os.environ, "PYTHONPATH": str(changed / "checker"), "QUORATE_CACHE": str(changed / "cache")}
    run = [sys.executable, "-m", "quorate", *command, "teams.spec"]
    done = subprocess.run(run, cwd=changed, env=environment, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
