"""The scope of a verdict: it covers all files of a spec and all properties, even beside expected or known
violations."""

from dataclasses import replace
from pathlib import Path

import pytest
from quorate.ci.checked import JobVerdict
from quorate.ci.git_changes import files_changed_since
from quorate.ci.job_results import job_result
from quorate.ci.plan import plan_specs
from quorate.ci.run_job import perform_job
from quorate.ci.settings import ProjectSettings
from quorate.report.formats.cache import VerdictCache
from quorate.report.results import Result
from quorate.source import SUFFIXES
from quorate.verdict import Outcome, PropertyResult

from tests.ci.projects import BROKEN, Project
from tests.edits import replaced

BASE = """\
spec Base
state x: 0..9 = 0
action up
    require x < 3
    x := x + 1
action reset
    x := 0
invariant Small
    x <= 3
"""
WRONG = replaced(BASE, ("x < 3", "x < 4"))
TOP = "spec Top extends middle\ninstance i\n"


@pytest.fixture
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Project:
    """A spec that consists of three files."""
    monkeypatch.chdir(tmp_path)
    found = Project(tmp_path)
    for name, text in (("base", BASE), ("middle", "spec Middle extends base\n"), ("top", TOP)):
        found.write(f"{name}.spec", text)
    return found


def result(file: str, cache: VerdictCache, *baseline: str) -> Result:
    """Return the result of `quorate ci` for the only instance of a file."""
    settings = replace(ProjectSettings(Path.cwd()), baseline=baseline)
    (job,) = plan_specs(settings, [file], cache).jobs
    known = cache.load_verdict(job.key)
    verdict = perform_job(job).verdict if known is None else known
    cache.store_verdict(job.key, verdict)
    return job_result(settings, job, JobVerdict(verdict), cached=known is not None)


@pytest.mark.parametrize("middle", ["spec Middle extends base\n", "spec Middle\ncomponent c of base\n"])
def test_a_change_in_a_base_or_component_invalidates_the_verdict(project: Project, middle: str) -> None:
    """The cache key used to cover only the extending file, so the old verdict was "cached, holds"."""
    project.write("middle.spec", middle)
    cache = VerdictCache(project.root / "cache")
    assert result("top.spec", cache).outcome is Outcome.PASSED
    project.write("base.spec", WRONG)
    assert result("top.spec", cache).outcome is Outcome.VIOLATED
    project.write("base.spec", BASE)
    again = result("top.spec", cache)
    assert again.cached and again.outcome is Outcome.PASSED
    (project.root / "base.spec").unlink()
    assert [r.file for r in plan_specs(ProjectSettings(project.root), ["top.spec"], cache).refused] == ["top.spec"]


def test_projects_with_an_identical_file_do_not_share_verdicts(
    project: Project, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Two projects with the same `top.spec` but different bases used to share one verdict."""
    cache = VerdictCache(project.root / "cache")
    assert result("top.spec", cache).outcome is Outcome.PASSED
    other = Project(project.root / "other")
    for name, text in (("base", WRONG), ("middle", "spec Middle extends base\n"), ("top", TOP)):
        other.write(f"{name}.spec", text)
    monkeypatch.chdir(other.root)
    assert result("top.spec", cache).outcome is Outcome.VIOLATED


@pytest.mark.parametrize("suffix", SUFFIXES)
def test_changed_covers_extended_renamed_and_ignored_files(project: Project, suffix: str) -> None:
    """`--changed` used to compare only the extending file."""

    def affected() -> list[str]:
        found = plan_specs(
            ProjectSettings(project.root),
            ["top.spec", f"other{suffix}"],
            VerdictCache(None),
            files_changed_since("main", project.root),
        )
        return [*(job.file for job in found.jobs), *(f"{r.file}: refused" for r in found.refused)]

    project.write(".gitignore", "ignored.*\n")
    project.write(f"ignored{suffix}", replaced(BASE, ("Base", "Ignored")))
    project.write(f"other{suffix}", "spec Other extends ignored\ninstance i\n")
    project.git("init", "-q", "-b", "main")
    project.git("add", ".")
    project.git("commit", "-q", "-m", "all")
    assert affected() == [f"other{suffix}"], "git does not know whether an ignored file changed"
    project.write("base.spec", WRONG)
    assert affected() == ["top.spec", f"other{suffix}"]
    project.write("base.spec", BASE)
    project.git("mv", "base.spec", "base.txt")
    assert affected() == [f"other{suffix}", "top.spec: refused"]


COUNTER = replaced(BASE, ("x < 3", "x < 9"), ("x <= 3", "x != 2"))


def test_a_known_violation_does_not_hide_others(project: Project) -> None:
    """The search used to end with the known violation, so a second one in the same instance was not found."""
    project.write("a.spec", COUNTER + "invariant Later\n    x != 4\ninstance i\n")
    cache = VerdictCache(project.root / "cache")
    assert [p.name for p in _failures(result("a.spec", cache))] == ["Small"]
    found = result("a.spec", cache, "a.spec:i:Small")
    assert found.outcome is Outcome.VIOLATED and not found.cached
    assert [p.name for p in _failures(found)] == ["Small", "Later"] and found.known == ("Small",)
    assert result("a.spec", cache, "a.spec:i").outcome is Outcome.KNOWN


def test_an_expected_violation_does_not_hide_others(project: Project) -> None:
    """The search also used to end with the expected violation."""
    text = COUNTER + "invariant Later\n    x != 4\ninstance i\n    expect violated Small after 2 steps\n"
    project.write("a.spec", text)
    assert [p.name for p in _failures(result("a.spec", VerdictCache(None)))] == ["Later"]


def test_a_known_undefined_operation_is_inconclusive(project: Project) -> None:
    """The states after an undefined operation are unknown, so a baseline cannot excuse it."""
    project.write("a.spec", replaced(BASE, ("x < 3", "x < 99")) + "instance i\n")
    found = result("a.spec", VerdictCache(None), "a.spec:i")
    assert found.outcome is Outcome.UNKNOWN
    assert found.message.startswith("`baseline` cannot excuse an error in a step or formula")


def test_a_known_error_is_inconclusive_also_if_no_property_is_open(project: Project) -> None:
    text = "spec A\nstate x: 0..3 = 0\naction up\n    x := x + 1\nreachable One\n    x == 1\ninstance i\n"
    project.write("a.spec", text + "    allow deadlock\n")
    assert result("a.spec", VerdictCache(None), "a.spec:i").outcome is Outcome.UNKNOWN


def test_a_known_violation_is_reported_as_known(project: Project) -> None:
    project.write("a.spec", BROKEN)
    assert result("a.spec", VerdictCache(None), "a.spec:two:Alone").outcome is Outcome.KNOWN


def _failures(found: Result) -> tuple[PropertyResult, ...]:
    assert found.verdict is not None
    return found.verdict.failures
