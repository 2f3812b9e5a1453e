"""Attacks by files in the working directory, which a pull request can add: none of their code may run."""

import os
import subprocess
import sys
from importlib.util import find_spec
from pathlib import Path

import pytest
from quorate.cli import run
from quorate.prove.solver.process.worker_pool import end_idle_solvers

from tests.entry_points import WAYS, run_through, write_project

ROOT = Path(__file__).parents[2]

LAMP = """\
spec Lamp
sort Node
state lit: Set[Node] = {}
action press(n in Node)
    if n in lit
        lit := {}
    else
        lit := {n}
invariant AtMostOne
    forall a in lit, b in lit: a == b
instance two
    Node = 2
"""

PLANTED = (
    "quorate/__init__",
    "click",
    "json",
    "lark",
    "pickle",
    "selectors",
    "sitecustomize",
    "socket",
    "tempfile",
    "z3",
)

SCRIPT = f"""\
import sys
sys.path.append({str(ROOT)!r})
from quorate.cli import main
if __name__ == "__main__":
    main()
"""


@pytest.fixture(autouse=True)
def new_solvers() -> None:
    """These tests are about the start of processes, so they must not get those of earlier tests."""
    end_idle_solvers()


@pytest.fixture
def hostile(tmp_path: Path) -> Path:
    """A directory with a spec, and with modules that leave a trace when they are imported."""
    place = tmp_path / "checkout"
    for name in PLANTED:
        module = place / f"{name}.py"
        module.parent.mkdir(parents=True, exist_ok=True)
        module.write_text(f"open({str(tmp_path / 'ran')!r}, 'a').write(__name__ + ' ')\n")
    (place / "lamp.spec").write_text(LAMP)
    return place


def quorate(directory: Path, *arguments: str, **variables: str) -> subprocess.CompletedProcess[str]:
    """Run the installed command: a script that is not in the working directory."""
    script = directory.parent / "quorate"
    script.write_text(SCRIPT)
    environment = {**os.environ, "QUORATE_CACHE": str(directory.parent / "cache"), **variables}
    return subprocess.run(
        [sys.executable, str(script), *arguments],
        cwd=directory, env=environment, capture_output=True, text=True, timeout=600,
    )  # fmt: skip


PROVE, CHECK = ("prove", "lamp.spec"), ("check", "lamp.spec", "--engine", "plain")


def assert_safe(hostile: Path, ran: subprocess.CompletedProcess[str]) -> None:
    trace = hostile.parent / "ran"
    assert not trace.exists(), trace.read_text()
    assert ran.returncode == 0, ran.stdout + ran.stderr


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize(
    "arguments",
    [
        PROVE,
        ("generate", "lamp.spec"),
        ("check", "lamp.spec", "--engine", "bmc", "--depth", "2"),
        ("ci",),
    ],
    ids=lambda arguments: " ".join(arguments),
)
def test_modules_in_the_working_directory_are_not_imported(hostile: Path, arguments: tuple[str, ...]) -> None:
    """Solvers and jobs used to have the working directory on their module path."""
    assert_safe(hostile, quorate(hostile, *arguments))


@pytest.mark.slow
@pytest.mark.compiler
@pytest.mark.parametrize("way", WAYS)
def test_a_library_of_z3_in_the_working_directory_is_not_loaded(way: str, tmp_path: Path) -> None:
    marker = f'__attribute__((constructor)) void mark(void) {{ creat("{tmp_path}/ran", 0600); }}'
    lemma = "lemma Same\n    lit == lit\n"
    write_project(tmp_path, {"lamp.spec": LAMP + lemma, "marker.c": f"#include <fcntl.h>\n{marker}\n"})
    subprocess.run(["cc", "-shared", "-fPIC", "-o", "marker.so", "marker.c"], cwd=tmp_path, check=True)
    for library in Path(find_spec("z3").origin).parent.glob("lib/libz3*"):
        (tmp_path / library.name).symlink_to("marker.so")
    ran = run_through(way, tmp_path, *PROVE, "--no-cache")
    assert (ran.code, (tmp_path / "ran").exists()) == (0, False), ran.out + ran.err


@pytest.mark.slow
def test_an_empty_entry_of_the_module_path_is_not_the_working_directory(hostile: Path) -> None:
    """`PYTHONPATH=$PYTHONPATH:/some/place` has an empty entry if the variable was not set before."""
    for name in ("quorate/__init__", "json", "pickle", "sitecustomize", "socket", "selectors", "tempfile"):
        (hostile / f"{name}.py").unlink()  # these are imported before any line of this program runs
    assert_safe(hostile, quorate(hostile, *PROVE, PYTHONPATH=f"{os.pathsep}{hostile.parent}"))


@pytest.mark.slow
def test_modules_are_not_imported_with_the_package_run_as_a_module(hostile: Path) -> None:
    """`python -m` itself imports from the working directory, but the program does not."""
    for module in hostile.glob("**/*.py"):
        if module.stem not in ("z3", "lark", "click"):
            module.unlink()
    (hostile / "quorate").rmdir()
    command = [sys.executable, "-m", "quorate", *PROVE]
    environment = {**os.environ, "QUORATE_CACHE": str(hostile.parent / "cache"), "PYTHONPATH": str(ROOT)}
    assert_safe(hostile, subprocess.run(command, cwd=hostile, env=environment, capture_output=True, text=True))


@pytest.mark.slow
@pytest.mark.compiler
def test_headers_in_the_working_directory_are_not_included(hostile: Path) -> None:
    """An empty entry in C_INCLUDE_PATH is the working directory of the compiler."""
    (hostile / "stdint.h").write_text("#error planted\n")
    assert_safe(hostile, quorate(hostile, *CHECK, C_INCLUDE_PATH=os.pathsep))


def test_a_solver_that_cannot_start_is_an_internal_error(
    hostile: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    """The result used to be "undecided", with the advice to add lemmas."""
    monkeypatch.setattr("quorate.support.processes.module_command", lambda _: [sys.executable, "-m", "no_such_module"])
    assert run(["prove", "--no-cache", str(hostile / "lamp.spec")]) == 3
    assert "the solver cannot be started" in capsys.readouterr().err
