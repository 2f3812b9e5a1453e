"""`ci` and pytest find the settings around and below their paths, and overlook no configuration."""

import json
import subprocess
import sys
from pathlib import Path

import pytest
from quorate.cli import run

from tests.ci.projects import PROVED, Project, good, unlisted
from tests.entry_points import exit_code, run_through, write_project

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

DIAL = """---- MODULE Dial ----
EXTENDS Naturals
VARIABLE at
Init == at = 0
Next == at' = (at + 1) % 3
Low == at < 2
Sane == at < 3
====
"""
SAFE, WRONG = "INIT Init NEXT Next INVARIANT Sane\n", "INIT Init NEXT Next INVARIANT Low\n"
TABLE = '[[module]]\npath = "Dial.tla"\nconfigs = ["tight.cfg"]\n'
DESIGN = {"design/Dial.tla": DIAL, "design/tight.cfg": WRONG, "design/good.spec": good(2), "design/quorate.toml": TABLE}
BUG = good(2).replace("x <= 2", "x <= 1").replace("    expect states 3\n", "    check Small\n")
KNOWN = 'baseline = ["bug.spec:only:Small"]\n'


@pytest.fixture
def root(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("GITHUB_ACTIONS", raising=False)
    Project(tmp_path).git("init", "-q")
    return tmp_path


def codes(*paths):
    """Return the exit codes of `ci` and pytest for the same paths."""
    return run(["ci", "--jobs=1", *paths]), subprocess.run([sys.executable, "-m", "pytest", "-q", *paths]).returncode


@pytest.mark.parametrize(
    ("paths", "outer"),
    [
        ((), None),
        ((), "look = false"),
        (("design",), None),
        (("design/Dial.tla",), None),
        (("{root}/design",), "look = false"),
    ],
)
def test_settings_in_a_folder_apply(paths, outer, root):
    write_project(root, DESIGN | ({"quorate.toml": outer} if outer else {}))
    paths = [path.format(root=root) for path in paths]
    assert codes(*paths) == (1, 1)
    write_project(root, {"design/quorate.toml": TABLE + 'expect-violated = ["Low"]'})
    assert codes(*paths) == (0, 0)


def test_each_folder_has_its_own_settings(root):
    files = {"a/bug.spec": BUG, "a/quorate.toml": KNOWN, "a/inner/bug.spec": BUG, "a/inner/quorate.toml": ""}
    write_project(root, files | {"b/bug.spec": BUG, "b/pyproject.toml": f"[tool.quorate]\n{KNOWN}"})
    write_project(root, {"template/pyproject.toml": "{{ not TOML }}"})
    assert codes() == codes("a", "b") == (1, 1)
    assert codes("b", "a/bug.spec") == (0, 0)
    write_project(root, {"a/inner/quorate.toml": KNOWN})
    assert codes() == (0, 0)


def test_only_the_project_that_denies_warnings_fails_by_them(root, capfd):
    idle = good(2).replace("action reset\n", "action idle\n    require x > 1 and x < 1\n    x := 0\naction reset\n")
    write_project(root, {"a/a.spec": idle, "a/quorate.toml": "deny-warnings = true", "b/b.spec": idle})
    assert run(["ci", "--jobs=1", "--json"]) == 1
    results = json.loads(capfd.readouterr().out)["results"]
    assert [result["file"] for result in results if result["outcome"] != "passed"] == ["a/a.spec"]


def test_settings_can_name_files_outside_of_their_folder(root):
    write_project(root, {"ci/quorate.toml": 'paths = ["../specs"]\nbaseline = ["../specs/*"]', "specs/bug.spec": BUG})
    assert codes() == (0, 0)


def test_outer_settings_keep_their_modules_in_an_inner_folder(root):
    write_project(
        root,
        DESIGN
        | {"design/quorate.toml": "", "quorate.toml": TABLE.replace('"D', '"design/D').replace('"t', '"design/t')},
    )
    assert codes("design") == (1, 1)


def test_inner_settings_can_be_skipped_or_replaced(root):
    write_project(root, DESIGN | {"own.spec": good(1), "quorate.toml": 'skip = ["design/*"]\ndeny-warnings = true'})
    assert codes() == (0, 0)
    write_project(root, {"quorate.toml": "", "other.toml": 'skip = ["design/*.cfg"]'})
    assert run(["ci", "--jobs=1", "--config", "other.toml"]) == 0


def test_patterns_match_in_a_project_that_is_reached_by_a_link(root):
    write_project(root, {"design/bug.spec": BUG, "design/quorate.toml": KNOWN})
    Path("link").symlink_to("design")
    assert codes("link") == (0, 0)


def test_the_hook_checks_the_models_of_each_project_that_read_a_file(root):
    write_project(root, DESIGN | {"lib/Tools.tla": "---- MODULE Tools ----\n====\n", "Other.tla": ""})
    write_project(root, {"design/Dial.tla": DIAL.replace("Naturals", "Naturals, Tools")})
    write_project(root, {"design/quorate.toml": TABLE + 'libraries = ["../lib"]', "design/new.cfg": SAFE})
    files = ("design/Dial.tla", "lib/Tools.tla", "Other.tla", "design/new.cfg")
    assert [run(["ci", "--jobs=1", "--only-specs", file]) for file in files] == [1, 1, 0, 2]


@pytest.mark.parametrize("settings", ["quorate.toml", "design/quorate.toml"])
@pytest.mark.parametrize("is_deleted", [False, True])
def test_changed_follows_the_settings(settings, is_deleted, root):
    write_project(root, {"design/bug.spec": BUG, settings: 'baseline = ["*"]'})
    Project(root).git("add", ".")
    Project(root).git("commit", "-qm", "first")
    assert run(["ci", "--jobs=1", "--changed", "HEAD"]) == 0
    Path(settings).unlink() if is_deleted else Path(settings).write_text("")
    assert run(["ci", "--jobs=1", "--changed", "HEAD"]) == 1


def test_changed_follows_settings_that_led_out_of_their_folder(root):
    settings = 'paths = ["../shared"]\nbaseline = ["../shared/bug.spec:only:Small"]\n'
    write_project(root, {"shared/bug.spec": BUG, "design/quorate.toml": settings})
    Project(root).git("add", ".")
    Project(root).git("commit", "-qm", "first")
    assert run(["ci", "--jobs=1"]) == 0
    Path("design/quorate.toml").unlink()
    assert run(["ci", "--jobs=1", "--changed", "HEAD"]) == 1


@pytest.mark.parametrize("way", ["ci", "pytest"])
def test_a_configuration_is_checked_or_fails_the_build(way, root):
    write_project(root, {"good.spec": good(2), "Dial.tla": DIAL, "Dial.cfg": WRONG})
    ran = run_through(way, root)
    assert ran.code == 1 and "Low" in ran.out
    write_project(root, {"quorate.toml": ""})
    ran = run_through(way, root)
    assert (ran.code, unlisted(ran.out + ran.err)) == (exit_code(way, 2), ["Dial.cfg"])


def test_a_further_configuration_needs_a_table_or_skip(root):
    write_project(root, {"d/Dial.tla": DIAL, "d/Dial.cfg": SAFE, "d/tight.cfg": WRONG, "setup.cfg": "[metadata]\n"})
    assert codes() == codes("d") == (2, 1)
    write_project(root, {"d/quorate.toml": 'skip = ["tight.cfg"]\n[[module]]\npath = "Dial.tla"'})
    assert codes() == codes("d") == (0, 0)


def test_a_spec_without_text_or_target_is_an_error(root):
    write_project(root, {"good.spec": good(2), "empty.quorate": ""})
    assert run(["ci", "--jobs=1"]) == 2
    Path("empty.quorate").unlink()
    Path("moved.spec").symlink_to("gone.spec")
    assert run(["ci", "--jobs=1"]) == 2


def test_a_spec_without_an_instance_must_be_used_or_skipped(root):
    write_project(root, {"good.spec": good(2), "base.spec": good(3).partition("instance")[0]})
    assert codes() == (5, 1)
    write_project(root, {"quorate.toml": 'skip = ["base.spec"]'})
    assert codes() == (0, 0)
    write_project(
        root, {"quorate.toml": "", "user.spec": "spec User extends base\ninstance only\n    expect states 4\n"}
    )
    assert codes("base.spec", "good.spec") == (0, 0)


def test_liveness_that_a_proof_leaves_to_no_instance_fails_the_build(root):
    write_project(
        root,
        {"a.spec": PROVED.partition("instance")[0] + "liveness Never\n    forall n in Node: eventually token != n\n"},
    )
    assert codes() == (4, 1)


RESTARTS = """\
spec Restarts

sort Node

role Node
    durable starts: 0..5 = 0
    on restart
        starts := min(starts + 1, 5)

    action wait
        skip

invariant FewStarts
    forall n in Node: n.starts <= 1

instance small
    Node = 1
    crashes <= 1
"""


@pytest.mark.parametrize("way", ["ci", "pytest"])
def test_a_project_looks_beyond_its_instances_by_default(way, root):
    write_project(root, {"a.spec": RESTARTS})
    ran = run_through(way, root)
    assert ran.code == 1 and "FewStarts" in ran.out
    for settings in ("look = false", 'baseline = ["a.spec:small:FewStarts"]'):
        write_project(root, {"quorate.toml": settings})
        assert run_through(way, root).code == 0


@pytest.mark.parametrize(("folder", "shown"), [("design", "design"), ("1.0", '"1.0"')])
def test_the_workflow_is_in_the_root_and_names_the_folder_and_the_branch(folder, shown, root, capfd):
    Project(root).git("symbolic-ref", "HEAD", "refs/heads/trunk")
    assert run(["init", folder, "--ci", "github"]) == run(["init", folder, "--ci", "gitlab"]) == 0
    workflow = Path(".github/workflows/specs.yml").read_text()
    assert "branches: [trunk]" in workflow and f"arguments: {shown}\n" in workflow
    assert f"quorate.xml {folder}\n" in Path(".gitlab-ci.yml").read_text()
    assert run(["init", "second", "--ci", "github"]) == 0
    assert Path(".github/workflows/specs.yml").read_text() == workflow
    assert "arguments: second" in capfd.readouterr().out


def test_a_path_inside_of_another_project_is_checked(root):
    settings = {"quorate.toml": 'paths = ["app/design", "app"]\n', "app/quorate.toml": 'paths = ["specs"]\n'}
    write_project(root, {**settings, "app/specs/good.spec": good(2), "app/design/bug.spec": BUG})
    assert run(["ci", "--jobs=1"]) == 1


def test_a_folder_of_configurations_has_the_checks_of_their_module(root):
    table = '[[module]]\npath = "Dial.tla"\nconfigs = ["models/tight.cfg"]\n'
    write_project(root, {"Dial.tla": DIAL, "quorate.toml": table, "models/tight.cfg": WRONG, "models/a.spec": good(2)})
    assert codes("models") == (1, 1)
    Path("build").mkdir()
    Path("Dial.tla").rename("build/Dial.tla")
    Path("quorate.toml").write_text(table.replace("Dial.tla", "build/Dial.tla"))
    assert codes() == (1, 1)
    Path("models/tight.cfg").rename("build/tight.cfg")
    Path("quorate.toml").write_text(table.replace("Dial.tla", "build/Dial.tla").replace("models/", "build/"))
    assert codes() == (1, 1)
    Path("models/a.spec").unlink()
    Path("test_other.py").write_text("def test_other(): pass\n")
    assert codes() == (1, 1)


@pytest.mark.parametrize("pattern", ["gen", "specs/*/gen"])
def test_pytest_finds_a_listed_module_from_settings_above_its_paths(root, pattern):
    files = {"specs/a/b/gen/Dial.tla": DIAL, "specs/a/b/gen/Dial.cfg": WRONG, "specs/test_a.py": "def test_a(): pass"}
    table = '[[module]]\npath = "specs/a/b/gen/Dial.tla"\n'
    write_project(root, {**files, "quorate.toml": table, "pytest.ini": f"[pytest]\nnorecursedirs = {pattern}\n"})
    assert codes("specs") == codes() == (1, 1)


def test_pytest_leaves_out_a_listed_module_that_the_user_ignores(root):
    table = '[[module]]\npath = "slow/Dial.tla"\n'
    write_project(root, {"slow/Dial.tla": DIAL, "slow/Dial.cfg": WRONG, "quorate.toml": table, "a.spec": good(2)})
    assert codes() == (1, 1)
    assert subprocess.run([sys.executable, "-m", "pytest", "-q", "--ignore=slow"]).returncode == 0


def test_a_named_module_fails_for_its_unlisted_configuration(root):
    write_project(root, {"Dial.tla": DIAL, "quorate.toml": TABLE, "tight.cfg": SAFE, "Dial.cfg": WRONG})
    assert codes("Dial.tla") == (2, 1)
