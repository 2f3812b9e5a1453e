"""The events of a job that runs in its own process, and its possible answers."""

from __future__ import annotations

from typing import TypeAlias

from quorate.ci.checked import Checked
from quorate.ci.jobs import Job
from quorate.search.progress import Progress
from quorate.source import SpecError
from quorate.support.frozen import frozen


@frozen
class Crash:
    """The job ended without an answer. `message` is the reason."""

    message: str


@frozen
class Overrun:
    """The job exceeded its time or memory before it had an answer."""

    message: str


@frozen
class Interrupted:
    """The job was interrupted before it had an answer."""


JobAnswer: TypeAlias = "Checked | SpecError | Crash | Overrun | Interrupted"


@frozen
class Started:
    job: Job


@frozen
class Advanced:
    job: Job
    progress: Progress


@frozen
class Postponed:
    """The job was ended because another one needs the memory. It starts again later."""

    job: Job


@frozen
class Finished:
    job: Job
    answer: JobAnswer


JobEvent: TypeAlias = "Started | Advanced | Postponed | Finished"
