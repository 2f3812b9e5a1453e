"""The process of one job, which sends its progress and its answer to the parent.

It has its own process group, so that an interrupt from the keyboard reaches only the parent, which forwards it.
"""

from __future__ import annotations

import os
import signal
from contextlib import suppress
from multiprocessing.connection import Connection

from quorate.ci.job_events import Crash, JobAnswer, JobFinished, JobInterrupted, JobProgress, Overrun
from quorate.ci.jobs import Job
from quorate.ci.run_job import perform_job
from quorate.search.progress import Progress
from quorate.source import SpecError
from quorate.support.budget import Budget, Stopped
from quorate.support.checkout import distrust
from quorate.support.lost_interrupts import repeat_lost_interrupts
from quorate.support.processes import collect_garbage_rarely, end_all
from quorate.support.resource_limits import ResourceGuard

_PROGRESS_SECONDS = 0.5  # seconds between progress messages


def main(pipe: Connection, job: Job, threads: int) -> None:
    """Run the job, and send its answer through the pipe.

    No answer is sent if an interrupt comes just before or after the job.
    """
    collect_garbage_rarely()
    repeat_lost_interrupts()
    with suppress(KeyboardInterrupt):
        try:
            signal.signal(signal.SIGINT, signal.default_int_handler)  # shells disable it for background jobs
            with suppress(OSError):
                os.setpgid(0, 0)  # from now on, the parent interrupts this process instead of killing it
            answer = _run_guarded(pipe, job, threads)
        finally:
            signal.signal(signal.SIGINT, signal.SIG_IGN)
            end_all()  # this process ends without the handlers of `atexit`
        with suppress(OSError):
            pipe.send(JobFinished(job, answer))


def _run_guarded(pipe: Connection, job: Job, threads: int) -> JobAnswer:
    """Run the job within its limits, send its progress, and turn each exception into an answer."""
    parent, pause = os.getppid(), Budget(_PROGRESS_SECONDS)

    def progress(now: Progress) -> None:
        nonlocal pause
        if os.getppid() != parent:  # the parent has ended, and cannot forward a signal
            signal.raise_signal(signal.SIGINT)
        if pause.is_late:
            pause = Budget(_PROGRESS_SECONDS)
            pipe.send(JobProgress(job, now))

    try:
        with distrust(), ResourceGuard(job.limits.timeout, job.limits.memory):
            return perform_job(job, threads, progress)
    except SpecError as error:
        return error
    except Stopped as error:
        return Overrun(str(error))
    except KeyboardInterrupt:
        return JobInterrupted()
    except BaseException as error:
        return Crash(f"{type(error).__name__}: {error}".rstrip(": ").split("\n")[0])
