"""`quorate ci` with little memory, and with a long name of the temporary directory."""

import pytest
from quorate.ci import pool
from quorate.ci.job_events import JobFinished, JobPostponed, JobProgress, JobStarted
from quorate.ci.plan import plan_specs
from quorate.ci.settings import ProjectSettings
from quorate.report.formats.cache import VerdictCache
from quorate.verdict import Outcome

from tests.ci.projects import Project, good

pytestmark = pytest.mark.slow


def test_jobs_that_do_not_fit_together_run_one_after_the_other(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(pool, "_POLL_SECONDS", 0)
    for name in "ab":
        (tmp_path / f"{name}.spec").write_text(good(2))
    jobs = plan_specs(ProjectSettings(tmp_path), ["a.spec", "b.spec"], VerdictCache(None)).jobs
    small = pool.Pool(jobs, 2)
    small.memory = 1
    events = [event for event in small.events() if not isinstance(event, JobProgress)]
    assert [*map(type, events)] == [JobStarted, JobStarted, JobPostponed, JobFinished, JobStarted, JobFinished]
    outcomes = {e.job: e.answer.verdict.outcome for e in events if isinstance(e, JobFinished)}
    assert outcomes == dict.fromkeys(jobs, Outcome.PASSED)


def test_the_temporary_directory_can_be_too_long_for_a_socket(tmp_path):
    project = Project(tmp_path)
    project.write("a.spec", good(2))
    project.write("multiprocessing.py", "raise SystemExit(9)")
    (long := tmp_path / ("x" * 100)).mkdir()
    ran = project.quorate("ci", "a.spec", TMPDIR=str(long))
    assert ran.code == 0, ran.err
