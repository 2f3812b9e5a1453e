"""pytest takes the modules from the same place as `quorate ci`, whichever files it visits or skips."""

import subprocess
import sys
from pathlib import Path

import pytest
from quorate.cli import run

from tests.ci.projects import Project
from tests.ci.test_several_projects import BUG, DIAL, SAFE, WRONG
from tests.entry_points import write_project

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

PASSING = {"test_a.py": "def test_a(): pass\n"}
TWO_MODELS = {
    "Dial.tla": DIAL,
    "Small.cfg": SAFE,
    "Big.cfg": WRONG,
    "quorate.toml": '[[module]]\npath = "Dial.tla"\nconfigs = ["Small.cfg", "Big.cfg"]\n',
}


@pytest.fixture(autouse=True)
def root(tmp_path, monkeypatch):
    (root := tmp_path / "project").mkdir()
    monkeypatch.chdir(root)
    monkeypatch.delenv("GITHUB_ACTIONS", raising=False)
    Project(root).git("init", "-q")
    return root


def listed_in(folder):
    table = f'[[module]]\npath = "{folder}/Dial.tla"\n'
    return {f"{folder}/Dial.tla": DIAL, f"{folder}/Dial.cfg": WRONG, "quorate.toml": table}


def run_pytest(*arguments):
    command = [sys.executable, "-m", "pytest", "-q", "-pno:hypothesispytest", *arguments]
    return subprocess.run(command, capture_output=True, text=True)


def collect(*arguments):
    """Return the ids of the instances, and of the tests that belong to none."""
    ran = run_pytest("--collect-only", *arguments)
    assert ran.returncode == 0, ran.stdout + ran.stderr
    ids = [line for line in ran.stdout.splitlines() if "::" in line]
    assert len(ids) == len(set(ids))
    return {"::".join(line.split("::")[:2]) for line in ids}


@pytest.mark.parametrize("folder", ["build", "../beside"])
def test_a_failed_module_runs_again_beside_a_failed_python_test(folder, root):
    write_project(root, listed_in(folder) | {"test_a.py": "def test_a(): assert False\n"})
    assert run_pytest().returncode == 1
    write_project(root, PASSING)
    ran = run_pytest("--lf")
    assert ran.returncode == 1 and f"FAILED {folder}/Dial.tla::model::Low" in ran.stdout


@pytest.mark.parametrize("folder", [".", "inner"])
def test_ignored_settings_keep_their_modules(folder, root):
    write_project(root / folder, listed_in("build"))
    assert collect(f"--ignore={folder}/quorate.toml") == {f"{Path(folder, 'build/Dial.tla')}::model"}


def test_a_named_folder_is_not_ignored(root):
    write_project(root, listed_in("slow") | PASSING)
    assert collect("--ignore=slow/Dial.tla") == {"test_a.py::test_a"}
    assert collect("--ignore=slow", "slow") == {"slow/Dial.tla::model"}


def test_a_folder_has_the_listed_modules_behind_its_links(root):
    write_project(root, {"shared/Dial.tla": DIAL, "shared/Dial.cfg": WRONG, "specs/notes.txt": ""})
    write_project(root, {"quorate.toml": listed_in("specs/m")["quorate.toml"]})
    Path("specs/m").symlink_to("../shared")
    Path("other").symlink_to("specs")
    assert run(["ci", "--jobs=1", "specs"]) == run(["ci", "--jobs=1", "other"]) == 1
    assert collect("specs") == {"specs/m/Dial.tla::model"}


def test_a_listed_module_behind_a_link_out_of_the_project_is_refused(root):
    write_project(root.parent, {"outside/Dial.tla": DIAL, "outside/Dial.cfg": SAFE})
    write_project(root, {"quorate.toml": listed_in("build")["quorate.toml"]} | PASSING)
    Path("build").symlink_to("../outside")
    ran = run_pytest()
    assert ran.returncode == run(["ci", "--jobs=1"]) == 2 and "Q0726" in ran.stdout


@pytest.mark.parametrize(
    ("arguments", "instances"),
    [
        ("Dial.tla::Small::Sane", ["Small"]),
        ("Dial.tla::Small Big.cfg", ["Small", "Big"]),
        ("Dial.tla::Small Dial.tla", ["Small", "Big"]),
        ("Big.cfg", ["Big"]),
        ("-k Big", ["Big"]),
        ("--deselect Dial.tla::Big", ["Small"]),
    ],
)
def test_arguments_select_the_models_of_a_module(arguments, instances, root):
    write_project(root, TWO_MODELS)
    assert collect(*arguments.split()) == {f"Dial.tla::{name}" for name in instances}


def test_folders_that_pytest_does_not_enter_hide_no_configuration_or_spec(root):
    write_project(root, {"quorate.toml": "", "build/tight.cfg": WRONG, "build/bug.spec": BUG, "bug.spec": BUG})
    assert collect() == {"build/tight.cfg::listed", "build/bug.spec::only", "bug.spec::only"}
    write_project(root, {"pytest.ini": "[pytest]\nspec_paths = specs\n", "specs/build/bug.spec": BUG})
    assert collect() == {"specs/build/bug.spec::only"}


def test_without_settings_an_argument_or_a_spec_reveals_the_modules_in_such_a_folder(root):
    write_project(root, {"build/Dial.tla": DIAL, "build/Dial.cfg": WRONG})
    assert collect(".", "build") == collect(".", "build/Dial.tla") == {"build/Dial.tla::model"}
    write_project(root, {"bug.spec": BUG})
    assert collect() == {"build/Dial.tla::model", "bug.spec::only"}


def test_a_project_without_specs_does_not_import_the_checker(root):
    test = "import sys\ndef test_a(): assert not {'quorate.ci.projects', 'quorate.tla'} & sys.modules.keys()\n"
    settings = '[project]\ndependencies = ["quorate-checker"]\n'
    write_project(root, {"test_a.py": test, "pyproject.toml": settings, "setup.cfg": "[metadata]\n"})
    assert run_pytest().returncode == 0


@pytest.mark.parametrize(
    ("options", "arguments"),
    [
        ("", [".", "specs/dist"]),
        ("testpaths = tests specs specs/dist", []),
        ("testpaths = tests\nspec_paths = specs", []),
        ("spec_paths = specs/dist", []),
        ("spec_paths = .", ["tests", "specs"]),
        ("testpaths = tests specs\nspec_paths = specs", []),
    ],
)
def test_a_spec_in_a_named_folder_is_checked_without_settings(options, arguments, root):
    files = {
        "specs/dist/bug.spec": BUG,
        "tests/test_a.py": PASSING["test_a.py"],
        "pytest.ini": f"[pytest]\n{options}\n",
    }
    write_project(root, files)
    assert {each.partition("::")[0] for each in collect(*arguments)} == {"specs/dist/bug.spec", "tests/test_a.py"}


def test_a_binary_file_of_another_tool_is_no_configuration(root):
    write_project(root, PASSING)
    (root / "fixture.cfg").write_bytes("[section]\n".encode("utf-16"))
    assert collect() == {"test_a.py::test_a"}


def test_settings_do_not_hide_the_spec_paths(root):
    settings = '[tool.pytest.ini_options]\nspec_paths = [".design"]\n[tool.quorate]\ntime-limit = "1m"\n'
    write_project(root, {"pyproject.toml": settings, ".design/bug.spec": BUG})
    assert ".design/bug.spec::only" in collect()


def test_each_project_that_shares_a_spec_checks_it(root):
    paths = 'paths = ["../shared"]\n'
    skip = 'skip = ["../shared/bug.spec:only"]\n'
    write_project(root, {"a/quorate.toml": paths + skip, "b/quorate.toml": paths, "shared/bug.spec": BUG})
    assert run_pytest("a", "b").returncode == 1
    assert collect("a", "b") >= {"shared/bug.spec::only", "shared/bug.spec::only in b"}


def test_a_package_has_its_modules(root):
    write_project(root, listed_in("src/pkg") | {"src/pkg/__init__.py": ""})
    assert {each.partition("::")[2] for each in collect("-opythonpath=src", "--pyargs", "pkg")} == {"model"}


def test_a_link_to_a_listed_configuration_does_not_list_its_own_module(root, capsys):
    files = {"tla/Dial.cfg": SAFE, "tla/Other.tla": DIAL.replace("Dial", "Other")}
    write_project(root, listed_in("tla") | files)
    (root / "tla/Alias.cfg").symlink_to("Dial.cfg")
    assert run(["ci"]) == 0
    (root / "tla/Other.cfg").symlink_to("Dial.cfg")
    assert run(["ci"]) != 0 and "Q0745" in "".join(capsys.readouterr())


def test_spec_paths_can_lead_out_of_the_folder_of_the_tests(root):
    write_project(root, {"tests/pytest.ini": "[pytest]\nspec_paths = ../specs\n", "specs/bug.spec": BUG})
    assert run_pytest("tests", "specs").returncode == 1


def test_the_settings_around_a_project_do_not_skip_its_specs(root, monkeypatch):
    files = {"quorate.toml": 'skip = ["shared/*"]\n', "service/quorate.toml": 'paths = ["../shared"]\n'}
    write_project(root, files | {"shared/bug.spec": BUG})
    assert run_pytest().returncode == run(["ci"]) == 1
    monkeypatch.chdir("service")
    assert run_pytest().returncode == run(["ci"]) == 1


@pytest.mark.parametrize("path", ["tla/*.tla", "gone/Old.cfg"])
def test_a_missing_module_in_the_paths_is_an_error(path, root, capsys):
    write_project(root, {"quorate.toml": f'paths = ["{path}"]\n', "tla/Dial.tla": DIAL, "tla/Dial.cfg": WRONG})
    assert run(["ci"]) == 2 and "Q0701" in "".join(capsys.readouterr())


def test_the_folder_of_the_settings_stands_for_the_whole_project(root):
    write_project(root, listed_in("../beside"))
    assert run_pytest(".").returncode == run(["ci", "."]) == 1


def test_linked_settings_apply_to_the_folder_of_the_link(root, monkeypatch):
    write_project(root, {"a/quorate.toml": 'time-limit = "1m"\n', "b/bug.spec": BUG})
    (root / "b/quorate.toml").symlink_to("../a/quorate.toml")
    assert run(["ci"]) == 1
    monkeypatch.chdir("b")
    assert run_pytest().returncode == run(["ci"]) == 1


def test_spec_paths_include_the_links_in_them(root):
    settings = "[pytest]\ntestpaths = tests\nspec_paths = specs\n"
    files = {"pytest.ini": settings, "tests/test_a.py": PASSING["test_a.py"], "specs/empty.txt": ""}
    write_project(root, files | {"shared/bug.spec": BUG, "shared/Small.cfg": SAFE})
    for name in ("bug.spec", "Small.cfg"):
        (root / "specs" / name).symlink_to(f"../shared/{name}")
    assert collect() == {"tests/test_a.py::test_a", "specs/bug.spec::only", "specs/Small.cfg::listed"}


@pytest.mark.parametrize(("options", "more"), [("spec_paths = build", []), ("", ["build/bug.spec::only"])])
def test_a_folder_around_a_named_one_does_not_hide_it(options, more, root):
    write_project(root, {"pytest.ini": f"[pytest]\n{options}\n", "build/bug.spec": BUG})
    assert collect(".", *more) == {"build/bug.spec::only"}


def test_a_configuration_beside_a_listed_module_is_reported_below_other_settings(root, capsys):
    inner = {"design/quorate.toml": 'paths = ["specs"]\n', "design/specs/empty.txt": "", "design/Big.cfg": WRONG}
    write_project(root, listed_in("design") | inner | {"design/Dial.cfg": SAFE})
    assert run(["ci"]) == 2 and "Q0745" in "".join(capsys.readouterr())


def test_specs_outside_of_the_root_have_different_ids(root):
    write_project(root, {"tests/pytest.ini": "[pytest]\n", "a/bug.spec": BUG, "b/bug.spec": BUG})
    assert collect("-c", "tests/pytest.ini", "a", "b/bug.spec") == {"../a/bug.spec::only", "../b/bug.spec::only"}


def test_a_module_that_shares_a_configuration_by_a_link_is_checked(root):
    write_project(root, {f"one/{name}": text for name, text in listed_in(".").items()} | {"one/Dial.cfg": SAFE})
    write_project(root, {"two/Dial.tla": DIAL})
    (root / "two/Dial.cfg").symlink_to("../one/Dial.cfg")
    assert collect() == {"one/Dial.tla::model", "two/Dial.tla::model"}


def test_a_python_test_that_changes_the_directory_hides_no_module(root):
    moving = "import os\nos.chdir(os.path.dirname(__file__))\ndef test_a(): pass\n"
    write_project(root, {"specs/bug.spec": BUG, "tests/test_a.py": moving, "tla/Dial.tla": DIAL, "tla/Dial.cfg": WRONG})
    ran = run_pytest()
    assert "FAILED" in ran.stdout and "Dial.tla::model::Low" in ran.stdout and "ERROR" not in ran.stdout


def test_a_conftest_that_changes_the_directory_hides_nothing_from_xdist(root):
    moving = "import os\nos.chdir(os.path.dirname(__file__))\n"
    write_project(root, {"specs/bug.spec": BUG, "tests/conftest.py": moving, "tests/test_a.py": PASSING["test_a.py"]})
    assert run_pytest("-n1").returncode == 1


def test_the_project_of_the_working_directory_does_not_take_the_files_of_another(root, monkeypatch):
    write_project(root, {"all/quorate.toml": 'paths = [".."]\n', "here/quorate.toml": "", "shared/bug.spec": BUG})
    monkeypatch.chdir("here")
    assert run_pytest("../all").returncode == run(["ci", "../all"]) == 1
