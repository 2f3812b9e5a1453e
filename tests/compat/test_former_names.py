"""`import checker` and `python -m checker` work, unless the user has that name. An old installation is reported."""

import os
import subprocess
import sys
import sysconfig
from pathlib import Path

import pytest
from quorate import __version__
from quorate.installation import mixed_installation

pytestmark = pytest.mark.every_commit

ROOT = Path(__file__).parents[2]

PROGRAM = """
import checker, checker.verdict, quorate
from checker import *
from checker.api import loads
assert checker.verdict.Verdict is Verdict is quorate.Verdict and loads is checker.loads
print(checker.load("tests/compat/inputs/counter.spec").check().outcome is checker.Outcome.PASSED)
"""


def python(*words, directory=ROOT):
    ran = subprocess.run([sys.executable, *words], cwd=directory, capture_output=True, text=True)
    assert ran.returncode == 0, ran.stdout + ran.stderr
    return ran.stdout.strip(), ran.stderr


def write(directory, files):
    for name, text in files.items():
        (directory / name).parent.mkdir(parents=True, exist_ok=True)
        (directory / name).write_text(text)


def test_an_old_program_runs_with_a_warning():
    out, err = python("-c", PROGRAM)
    assert out == "True" and err.startswith("<string>:2: DeprecationWarning") and "import quorate" in err


@pytest.mark.parametrize("installed", [True, False])
def test_the_old_command_runs_with_a_warning(installed, monkeypatch):
    monkeypatch.setenv("PYTHONPATH", sysconfig.get_path("purelib"))  # `-S` reads no `.pth` file there
    out, err = python(*([] if installed else ["-S"]), "-m", "checker", "--version")
    assert __version__ in out and err.count("DeprecationWarning:") == 1


def test_a_directory_without_code_is_not_a_package(tmp_path):
    write(tmp_path, {"checker/notes.txt": ""})
    assert python("-c", "import checker; print(checker.__version__)", directory=tmp_path)[0] == __version__


OWN = {
    "module": {"checker.py": "print(__name__)"},
    "package": {"checker/__init__.py": "print(__name__)", "checker/__main__.py": "print(__name__)"},
    "namespace": {"checker/__main__.py": "print(__name__)", "checker/api.py": "print('checker')"},
}
AS_AN_EDITABLE = """
import sys
from importlib.machinery import PathFinder
class Finder:
    def find_spec(name, path=None, target=None):
        return PathFinder.find_spec(name, [{!r}]) if name == "checker" else None
sys.meta_path.append(Finder)
"""


@pytest.mark.parametrize("kind", OWN)
@pytest.mark.parametrize("hook", ["import sys; sys.path.append({!r})", AS_AN_EDITABLE], ids=["path", "finder"])
def test_a_users_own_package_is_not_hidden(kind, hook, tmp_path, monkeypatch):
    write(tmp_path / "mine", OWN[kind])
    write(tmp_path / "site", {"sitecustomize.py": hook.format(str(tmp_path / "mine"))})
    monkeypatch.setenv("PYTHONPATH", str(tmp_path / "site"))
    name = "checker.api" if kind == "namespace" else "checker"
    program = f"import {name}; assert not hasattr(checker, 'load')"
    assert python("-W", "error", "-c", program, directory=tmp_path) == ("checker", "")
    out, err = python("-m", "checker", directory=tmp_path)
    assert out.endswith("__main__") and not err


def distribution(directory, package):
    points = f"[console_scripts]\nquorate = {package}.cli:main\n"
    write(directory / "quorate-0.1.0.dist-info", {"entry_points.txt": points, "METADATA": "Name: quorate\n"})


def test_another_program_called_quorate_is_not_reported(tmp_path, monkeypatch):
    distribution(tmp_path, "other")
    monkeypatch.syspath_prepend(tmp_path)
    assert mixed_installation() is None


@pytest.mark.slow
def test_the_command_and_pytest_report_the_former_distribution(tmp_path, monkeypatch):
    distribution(tmp_path / "site", "checker")
    monkeypatch.setenv("PYTHONPATH", os.fspath(tmp_path / "site"))
    _, err = python("-m", "quorate", "--version")
    assert "warning[Q0765]" in err and "pip uninstall quorate" in err and "--force-reinstall" in err
    write(tmp_path, {"test_any.py": "def test_any(): pass"})
    assert "warning[Q0765]" in python("-m", "pytest", "-p", "no:quorate", "test_any.py", directory=tmp_path)[0]
