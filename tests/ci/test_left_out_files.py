"""`ci` does not fail for a directory that the user has left out, nor for an export that nobody has edited."""

import errno
import os
from pathlib import Path

import pytest
from quorate.cli import run

from tests.ci.projects import Project, good, unlisted

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def project(tmp_path, monkeypatch):
    project = Project(tmp_path / "project")
    project.write("good.spec", good(1))
    project.git("init", "-q")
    monkeypatch.chdir(project.root)
    monkeypatch.delenv("GITHUB_ACTIONS", raising=False)
    return project


@pytest.fixture
def volume(project, monkeypatch):
    """The directory `db/data`, which cannot be listed. Permissions would not stop root."""
    project.write("db/data/base", "")
    scandir = os.scandir

    def refuse(path="."):
        if not isinstance(path, int) and os.path.abspath(path) == str(project.root / "db/data"):
            raise PermissionError(errno.EACCES, "Permission denied", path)
        return scandir(path)

    monkeypatch.setattr(os, "scandir", refuse)


@pytest.mark.usefixtures("volume")
@pytest.mark.parametrize(
    ("name", "text", "code"),
    [
        (".gitignore", "data/", 0),
        (".gitignore", "/db", 0),
        ("db/.gitignore", "data/*", 0),
        (".gitignore", "*.log", 2),
        ("quorate.toml", 'deny-warnings = true\nskip = ["db/data"]', 0),
        ("quorate.toml", 'deny-warnings = true\nskip = ["db/data/"]', 0),
        ("quorate.toml", 'deny-warnings = true\nskip = ["db/data/*"]', 0),
        ("quorate.toml", 'deny-warnings = true\nskip = ["db/*"]', 0),
        ("quorate.toml", 'skip = ["db/data/*.cfg"]', 2),
    ],
)
def test_an_unreadable_directory_is_an_error_unless_it_is_left_out(name, text, code, capfd):
    Path(name).write_text(text)
    assert run(["ci"]) == run(["lint", "."]) == run(["init"]) == code
    assert ("Q0705" in capfd.readouterr().err) == bool(code)


@pytest.mark.usefixtures("volume")
def test_named_settings_can_skip_an_unreadable_directory():
    Path("night.toml").write_text('skip = ["db/*"]')
    assert (run(["ci"]), run(["ci", "--config", "night.toml"])) == (2, 0)


@pytest.mark.usefixtures("volume")
def test_an_ignored_directory_with_a_tracked_file_must_be_readable(project):
    Path(".gitignore").write_text("data/")
    project.git("add", "-f", "db/data/base")
    assert run(["ci"]) == 2


@pytest.mark.parametrize("edited", ["Good1.tla", "Good1_only.cfg"])
@pytest.mark.parametrize("line_end", [b"\n", b"\r\n"])
def test_an_export_is_skipped_until_it_is_edited(edited, line_end, capfd):
    assert run(["export", "good.spec"]) == 0
    for path in Path().glob("Good1*"):
        path.write_bytes(path.read_bytes().replace(b"\n", line_end))
    assert run(["ci"]) == run(["init"]) == run(["ci"]) == 0 and "module" not in Path("quorate.toml").read_text()
    Path(edited).write_text(Path(edited).read_text() + "\\* mine\n")
    assert run(["ci"]) == 2 and unlisted(capfd.readouterr().err) == ["Good1_only.cfg"]
