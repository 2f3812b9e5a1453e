"""A model of the Toolbox is checked with the modules that the user edits, and not with the copies in its folder."""

import shutil
import tomllib
from pathlib import Path

import pytest
import quorate as api
from quorate.cli import run

from tests.ci.projects import Project
from tests.entry_points import WAYS, run_through, write_project

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

FOLDER = "Dial.toolbox/Model_1"
MODEL = f"{FOLDER}/MC.tla"


def module(name, body):
    return f"---- MODULE {name} ----\n{body}\n====\n"


MODULES = {
    "Dial.tla": module(
        "Dial",
        "EXTENDS Naturals, Scale\nVARIABLE x\nInit == x = 0\nNext == x' = (x + 1) % 3\nLow == x < Top + M!Margin",
    ),
    "Scale.tla": module("Scale", "M == INSTANCE Margins\nTop == 2"),
    "Margins.tla": module("Margins", "Margin == 1"),
}
EDITS = {"Dial.tla": ("% 3", "% 4"), "Scale.tla": ("== 2", "== 1"), "Margins.tla": ("== 1", "== 0")}


@pytest.fixture(autouse=True)
def project(tmp_path, monkeypatch):
    own = {MODEL: module("MC", "EXTENDS Dial, TLC"), f"{FOLDER}/MC.cfg": "INIT Init NEXT Next INVARIANT Low"}
    copies = {f"{FOLDER}/{name}": text for name, text in MODULES.items()}
    monkeypatch.chdir(root := write_project(tmp_path / "project", MODULES | own | copies))
    monkeypatch.delenv("GITHUB_ACTIONS", raising=False)
    Project(root).git("init", "-q")
    return Project(root)


def break_module(name, folder="."):
    Path(folder, name).write_text(MODULES[name].replace(*EDITS[name]))


@pytest.mark.parametrize("name", EDITS)
def test_an_edit_of_each_module_is_seen_despite_the_cache(name, project):
    project.git("add", ".")
    project.git("commit", "-qm", "models")
    assert run(["ci"]) == 0
    break_module(name)
    lines = [
        "ci",
        "ci --changed HEAD",
        f"ci --only-specs {name}",
        "ci Dial.toolbox",
        f"check {MODEL}",
        f"prove {MODEL}",
    ]
    assert {line: run(line.split()) for line in lines} == dict.fromkeys(lines, 1)
    assert api.load(MODEL).check().violations
    assert run(["init"]) == 0 and run(["ci"]) == 1


@pytest.mark.parametrize("way", WAYS)
def test_each_entry_point_reads_the_edited_module(way):
    break_module("Dial.tla")
    assert run_through(way, Path.cwd(), "check", MODEL).code == 1


def test_lint_reads_the_edited_module(capfd):
    Path("Scale.tla").write_text(module("Scale", "Top == ("))
    assert run(["lint", MODEL]) == 2 and "--> Scale.tla" in capfd.readouterr().err


def test_only_the_tools_of_tla_read_the_copies(monkeypatch):
    break_module("Dial.tla")
    monkeypatch.chdir(FOLDER)
    assert (run(["check", "MC.tla"]), run(["tlc", "MC"])) == (1, 0)
    Path("../../Dial.tla").write_text("not a module")
    assert run(["tlc", "tla2sany.SANY", "MC.tla"]) == 0


def test_a_copy_is_read_only_if_neither_the_project_nor_a_library_has_the_module():
    Path("Margins.tla").unlink()
    assert run(["check", MODEL]) == 0
    Path("lib").mkdir()
    break_module("Margins.tla", "lib")
    assert run(["check", MODEL, "--library", "lib"]) == 1
    assert run(["init"]) == 0 and run(["ci"]) == 1


def test_a_copy_that_is_read_is_a_gap_and_must_equal_the_module_of_the_project(capfd):
    Path("lib").mkdir()
    Path("Margins.tla").rename("lib/Margins.tla")
    gap = f"`{FOLDER}/Margins.tla` is the Toolbox's copy, so later edits are not covered"
    assert gap in api.load(MODEL).check().not_covered
    assert run(["ci"]) == 0
    break_module("Margins.tla", "lib")
    assert run(["ci"]) == 2 and "add `lib` to `libraries`" in capfd.readouterr().err


def test_a_module_that_extends_a_model_gets_the_one_beside_it():
    Path("MC.tla").write_text(module("MC", "Other == 1"))
    Path(FOLDER, "More.tla").write_text(module("More", "EXTENDS MC"))
    break_module("Dial.tla")
    assert run(["check", f"{FOLDER}/More.tla", "--config", f"{FOLDER}/MC.cfg"]) == 1


@pytest.mark.parametrize(
    "settings",
    [
        None,
        '[[module]]\npath = "*.toolbox/*/MC.tla"',
        f'deny-warnings = true\nskip = ["*_SnapShot_*"]\n[[module]]\npath = "{MODEL}"',
    ],
)
def test_snapshots_and_repeated_counterexamples_are_ignored(settings, capfd):
    snapshot = shutil.copytree(FOLDER, f"{FOLDER}_SnapShot_1546300800000")
    break_module("Dial.tla", snapshot)
    Path(FOLDER, "TE.tla").write_text(module("TE", "EXTENDS Dial\nStuck == FALSE /\\ x' = x"))
    Path(FOLDER, "TE.cfg").write_text("INIT Init NEXT Stuck")
    Path(FOLDER, "Dial.cfg").write_text("INIT Init NEXT Next")
    if settings:
        Path("quorate.toml").write_text(settings)
    assert run(["ci"]) == 0 and "1 instance" in capfd.readouterr().out
    Path("quorate.toml").unlink(missing_ok=True)
    assert run(["init"]) == 0 and not capfd.readouterr().err
    assert tomllib.loads(Path("quorate.toml").read_text())["module"] == [{"path": MODEL}]
