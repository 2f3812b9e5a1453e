"""`quorate ci` with little memory, and the forking of its jobs."""

import threading
import time
from types import SimpleNamespace

import pytest
from quorate.ci import job_process, pool
from quorate.ci.job_events import JobFinished, JobPostponed, JobProgress, JobStarted
from quorate.ci.plan import plan_specs
from quorate.ci.settings import ProjectSettings
from quorate.cli import run
from quorate.cli.output.ci_progress import Board
from quorate.report.formats.cache import VerdictCache
from quorate.support import machine
from quorate.verdict import Outcome

from tests.ci.projects import good

pytestmark = pytest.mark.slow


def test_jobs_that_do_not_fit_together_run_one_after_the_other(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def main_after_the_first_postponement(*arguments):
        deadline = time.monotonic() + 60
        while not (tmp_path / "postponed").exists() and time.monotonic() < deadline:
            time.sleep(0.01)
        return job_process.main(*arguments)

    monkeypatch.setattr(pool, "main", main_after_the_first_postponement)
    for name in "ab":
        (tmp_path / f"{name}.spec").write_text(good(2))
    jobs = plan_specs(ProjectSettings(tmp_path), ["a.spec", "b.spec"], VerdictCache(None)).jobs
    small = pool.Pool(jobs, 2)
    small.memory = 1
    events = []
    for event in small.events():
        if isinstance(event, JobPostponed):
            (tmp_path / "postponed").touch()
        if not isinstance(event, JobProgress):
            events.append(event)
    assert [*map(type, events)] == [JobStarted, JobStarted, JobPostponed, JobFinished, JobStarted, JobFinished]
    outcomes = {e.job: e.answer.verdict.outcome for e in events if isinstance(e, JobFinished)}
    assert outcomes == dict.fromkeys(jobs, Outcome.PASSED)


def test_the_memory_of_the_command_does_not_count_for_a_job(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "a.spec").write_text(good(2))
    ballast = b"x" * (100 << 20)
    assert machine.memory_used() > len(ballast)
    assert run(["ci", "--no-cache", "--memory", "100M"]) == 0


def test_the_live_line_has_no_thread_because_jobs_are_forked(monkeypatch, capsys):
    monkeypatch.setenv("FORCE_COLOR", "1")
    monkeypatch.setenv("TERM", "xterm")
    threads = threading.enumerate()
    with Board(SimpleNamespace(quiet=False, on_terminal=True), 2) as board:
        for _ in range(2):
            board.show_result(None, None)
        assert {*threading.enumerate()} <= {*threads}
    assert "2/2 done" in capsys.readouterr().err
