"""The files that `ci` finds: those behind links, but no directory that the user has left out, and no export."""

import errno
import os
from pathlib import Path

import pytest
from quorate.ci.projects import Projects
from quorate.cli import run

from tests.ci.projects import BROKEN, Project, good, unlisted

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


def list_specs(*paths):
    return [file for file, _ in Projects(Path.cwd(), paths).specs]


def test_a_violation_behind_a_link_within_the_project_fails_the_build(project):
    project.write("shared/bad.spec", BROKEN)
    project.write("specs/good.spec", good(1))
    project.write("quorate.toml", 'paths = ["specs"]')
    Path("specs/shared").symlink_to("../shared")
    assert run(["ci", "--jobs=1"]) == 1


@pytest.mark.parametrize(
    ("paths", "specs"),
    [
        ([], ["good.spec", "shared/a.spec"]),
        (["specs"], ["specs/one/a.spec"]),
        (["specs", "shared"], ["shared/a.spec"]),
    ],
)
def test_links_and_cycles_give_no_file_twice(paths, specs, project):
    project.write("shared/a.spec", good(1))
    Path("specs").mkdir()
    links = {"specs/one": "../shared", "specs/two": "one", "specs/self": ".", "shared/back": "../specs", "loop": "loop"}
    for link, target in links.items():
        Path(link).symlink_to(target)
    assert list_specs(*paths) == specs


def test_a_project_behind_a_link_has_its_own_paths(project):
    for name in ("inner/specs/a.spec", "inner/drafts/b.spec", "specs/c.spec"):
        project.write(name, good(1))
    project.write("inner/quorate.toml", 'paths = ["specs"]')
    Path("specs/inner").symlink_to("../inner")
    assert sorted(list_specs("specs")) == ["inner/specs/a.spec", "specs/c.spec"]


@pytest.mark.parametrize("target", ["../outside", ".hidden"])
@pytest.mark.parametrize(
    ("name", "text", "code", "is_named"),
    [
        ("quorate.toml", "", 0, True),
        ("quorate.toml", "deny-warnings = true", 1, True),
        ("quorate.toml", 'deny-warnings = true\nskip = ["link/*"]', 0, False),
        (".gitignore", "link", 0, False),
    ],
)
def test_any_other_link_is_named_and_not_entered(target, name, text, code, is_named, project, capfd):
    project.write(f"{target}/secret.spec", BROKEN)
    Path("link").symlink_to(target)
    Path(name).write_text(text)
    assert run(["ci", "--jobs=1"]) == code
    output = "".join(capfd.readouterr())
    assert ("link `link` is not searched" in output) is is_named and "secret" not in output


def test_a_link_to_an_allowed_directory_is_followed(project, monkeypatch):
    project.write("../outside/a.spec", good(1))
    Path("link").symlink_to("../outside")
    monkeypatch.setenv("QUORATE_ALLOW", f"{project.root.parent}/outside/")
    assert list_specs() == ["good.spec", "link/a.spec"]


@pytest.mark.parametrize(
    ("name", "text", "paths", "is_found"),
    [
        (".gitignore", "build/", [], False),
        (".gitignore", "out/", [], False),
        (".gitignore", "build/*", [], False),
        ("build/.gitignore", "*", [], False),
        (".gitignore", "out/", ["build"], False),
        (".gitignore", "bad.*", [], True),
        (".gitignore", "build/", ["build"], True),
        (".gitignore", "build/", ["build/out"], True),
    ],
)
def test_a_directory_that_git_ignores_is_searched_only_if_it_is_named(name, text, paths, is_found, project):
    project.write("build/out/bad.spec", BROKEN)
    Path(name).write_text(text)
    assert ("build/out/bad.spec" in list_specs(*paths)) is is_found


def test_an_ignored_directory_counts_only_with_a_tracked_file(project):
    project.write("build/bad.spec", BROKEN)
    project.write("build/stray.cfg", "SPECIFICATION Spec")
    project.write("tracked/deep/a.spec", good(1))
    Path(".gitignore").write_text("build/\ntracked/")
    project.git("add", "-f", "tracked/deep/a.spec")
    assert run(["ci", "--jobs=1"]) == 0 and list_specs() == ["good.spec", "tracked/deep/a.spec"]


@pytest.mark.parametrize("edited", ["Good1.tla", "Good1_only.cfg"])
@pytest.mark.parametrize("line_end", [b"\n", b"\r\n"])
def test_an_export_is_skipped_until_it_is_edited(edited, line_end, capfd):
    assert run(["export", "good.spec"]) == 0
    for path in Path().glob("Good1*"):
        path.write_bytes(path.read_bytes().replace(b"\n", line_end))
    assert run(["ci"]) == run(["init"]) == run(["ci"]) == 0 and "module" not in Path("quorate.toml").read_text()
    Path(edited).write_text(Path(edited).read_text() + "\\* mine\n")
    assert run(["ci"]) == 2 and unlisted(capfd.readouterr().err) == ["Good1_only.cfg"]
