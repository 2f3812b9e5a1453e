"""The process of one job, which sends its progress and its answer to the parent."""

import os
import signal
from contextlib import suppress

from quorate.ci.job_events import JobAnswer, JobInterrupted, Overrun
from quorate.ci.jobs import Job
from quorate.ci.run_job import perform_job
from quorate.search.progress import Progress
from quorate.source import SpecError
from quorate.support.budget import Budget, Stopped
from quorate.support.checkout import distrust
from quorate.support.children import Pipe, run_task, send_answer
from quorate.support.processes import end_all
from quorate.support.resource_limits import ResourceGuard

_PROGRESS_SECONDS = 0.5  # seconds between progress messages


def main(pipe: Pipe, job: Job, threads: int) -> None:
    """Run the job, and send its answer through the pipe."""
    with suppress(KeyboardInterrupt):  # the parent knows why no answer comes
        answer = run_task(lambda: _run_guarded(pipe, job, threads), JobInterrupted())
        end_all()  # this process ends without the handlers of `atexit`
        send_answer(pipe, answer)


def _run_guarded(pipe: Pipe, job: Job, threads: int) -> JobAnswer:
    """Run the job within its limits, and send its progress."""
    parent, pause = os.getppid(), Budget(_PROGRESS_SECONDS)

    def progress(now: Progress) -> None:
        nonlocal pause
        if os.getppid() != parent:  # the parent has ended, and cannot forward a signal
            signal.raise_signal(signal.SIGINT)
        if pause.is_late:
            pause = Budget(_PROGRESS_SECONDS)
            pipe.send(now)

    try:
        with distrust(), ResourceGuard(job.limits.timeout, job.limits.memory):
            return perform_job(job, threads, progress)
    except SpecError as error:
        return error
    except Stopped as error:
        return Overrun(str(error))
