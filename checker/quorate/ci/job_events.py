"""The events of a job that runs in its own process, and its possible answers."""

from quorate.ci.checked import JobVerdict
from quorate.ci.jobs import Job
from quorate.search.progress import Progress
from quorate.source import SpecError
from quorate.support.children import Crash
from quorate.support.frozen import frozen


@frozen
class Overrun:
    """The job exceeded its time or memory before it had an answer."""

    message: str


@frozen
class JobInterrupted:
    """The job was interrupted before it had an answer."""


type JobAnswer = JobVerdict | SpecError | Crash | Overrun | JobInterrupted


@frozen
class JobStarted:
    job: Job


@frozen
class JobProgress:
    job: Job
    progress: Progress


@frozen
class JobPostponed:
    """The job was ended because another one needs the memory. It starts again later."""

    job: Job


@frozen
class JobFinished:
    job: Job
    answer: JobAnswer


type JobEvent = JobStarted | JobProgress | JobPostponed | JobFinished
