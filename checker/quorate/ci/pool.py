"""A pool that runs jobs in parallel, each in its own process, so that a crash or hang affects only one job.

An interrupted job can still return a partial answer. A job that does not stop after its timeout is killed and
reported.

The jobs share the memory. If they need too much, the largest continues alone, and the others start again after it.
No job gets a lower limit because of the others, since a limit can change its answer.
"""

import time
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from importlib import import_module

from quorate.ci.checked import JobVerdict
from quorate.ci.job_events import (
    JobEvent,
    JobFinished,
    JobInterrupted,
    JobPostponed,
    JobProgress,
    JobStarted,
    Overrun,
)
from quorate.ci.job_process import main
from quorate.ci.jobs import Job
from quorate.ci.run_job import MODULES
from quorate.search.progress import Progress
from quorate.support import machine
from quorate.support.budget import UNLIMITED, Budget
from quorate.support.children import Child, Finished
from quorate.support.forks import ForkedChild, wait_for_messages
from quorate.support.machine import cores

_GRACE_SECONDS = 15.0
"""The time in seconds that a job has to stop after its timeout or an interrupt."""

_POLL_SECONDS = 0.2


@dataclass
class _RunningJob:
    job: Job
    child: Child
    deadline: float
    is_alone: bool = False

    @property
    def memory(self) -> int:
        """The bytes that the job uses, with its solvers and other engines."""
        pid = self.child.pid
        return sum(map(machine.resident_memory, (pid, *machine.descendants(pid))))


class Pool:
    """Runs jobs in the given order, at most `slots` at a time. An instance waits for its `proof` if that runs."""

    def __init__(self, jobs: Sequence[Job], slots: int) -> None:
        self.waiting = list(jobs)
        self.slots = max(1, slots)
        self.running: list[_RunningJob] = []
        self.interrupted = False
        self.memory = UNLIMITED.memory_left
        self._pause = Budget(_POLL_SECONDS)
        needed = Counter(module for job in jobs for module in MODULES["model" if job.request else job.kind])
        for module in (module for module, count in needed.items() if count > 1):
            import_module(module)

    def events(self) -> Iterator[JobEvent]:
        """Yield the events of all jobs, until they have ended or the pool is interrupted or stopped."""
        try:
            while self.running or (self.waiting and not self.interrupted):
                while self._has_free_slot() and not self.interrupted and (startable := self._startable_jobs()):
                    yield JobStarted(self._start(startable[0]))
                for ready in wait_for_messages([r.child for r in self.running], _POLL_SECONDS):
                    running = next((r for r in self.running if r.child is ready), None)
                    if running is not None:  # otherwise it was stopped in the meantime
                        yield self._receive(running)
                yield from self._kill_overdue()
                yield from self._free_memory()
        finally:
            self.stop()

    def interrupt(self) -> None:
        """Ask all running jobs to stop with a partial answer, and start no others."""
        self.interrupted = True
        for running in self.running:
            running.deadline = min(running.deadline, time.monotonic() + _GRACE_SECONDS)
            running.child.interrupt()

    def stop(self) -> None:
        """Kill all running jobs, which then have no answer."""
        self.waiting.clear()
        for running in self.running:
            running.child.kill()
        self.running.clear()

    def _has_free_slot(self) -> bool:
        return len(self.running) < self.slots and not any(running.is_alone for running in self.running)

    def _startable_jobs(self) -> list[Job]:
        started = [running.job for running in self.running]
        return [job for job in self.waiting if job.proof not in started]

    def _free_memory(self) -> list[JobPostponed]:
        """Postpone all jobs but the largest, if they use too much memory together."""
        if len(self.running) < 2 or not self._pause.is_late:
            return []
        self._pause = Budget(_POLL_SECONDS)
        used = [running.memory for running in self.running]
        if sum(used) <= self.memory:
            return []
        self.running[used.index(max(used))].is_alone = True
        others = [running for running in self.running if not running.is_alone]
        for running in others:
            running.child.kill()
            self._remove(running)
        self.waiting[:0] = [running.job for running in others]
        return [JobPostponed(running.job) for running in others]

    def _start(self, job: Job) -> Job:
        self.waiting.remove(job)
        # If fewer jobs than slots can run, they share all processors.
        shares = min(self.slots, len(self.running) + 1 + sum(other.proof != job for other in self._startable_jobs()))
        threads = max(1, cores() // shares)
        child = ForkedChild(main, job, threads)
        self.running.append(_RunningJob(job, child, time.monotonic() + job.limits.timeout + _GRACE_SECONDS))
        if self.interrupted:  # the interrupt came before the process was in the list
            self.interrupt()
        return job

    def _receive(self, running: _RunningJob) -> JobEvent:
        message = running.child.receive()
        if isinstance(message, Progress):
            return JobProgress(running.job, message)
        assert isinstance(message, Finished)
        self._remove(running)
        if isinstance(message.answer, JobVerdict):
            verdict = message.answer.verdict
            self.waiting = [
                job.with_proof_verdict(verdict) if job.proof == running.job else job for job in self.waiting
            ]
        was_stopped = self.interrupted and running.child.is_lost
        return JobFinished(running.job, JobInterrupted() if was_stopped else message.answer)

    def _kill_overdue(self) -> Iterator[JobEvent]:
        for running in [r for r in self.running if time.monotonic() > r.deadline]:
            running.child.kill()
            self._remove(running)
            if self.interrupted:
                yield JobFinished(running.job, JobInterrupted())
            else:
                limit = f"{running.job.limits.timeout:g} s"
                yield JobFinished(
                    running.job, Overrun(f"out of time: the process did not stop after {limit} and was killed")
                )

    def _remove(self, running: _RunningJob) -> None:
        self.running.remove(running)
        running.child.pipe.close()
