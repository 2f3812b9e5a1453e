"""Progress of `quorate ci` on stderr: a live line on a terminal, otherwise one line for each result."""

from __future__ import annotations

import sys
from typing import TYPE_CHECKING, Any

from quorate.report.text.style import printable
from quorate.report.text.summary import result_line

if TYPE_CHECKING:
    from quorate.ci.job_events import JobEvent
    from quorate.ci.jobs import Job
    from quorate.cli.output.console import Console
    from quorate.report.results import Result

_MOST_SHOWN = 3


class Board:
    """The progress display, a context manager that removes the live line at the end."""

    def __init__(self, console: Console, number: int) -> None:
        self.console, self.number, self.finished = console, number, 0
        self.running: dict[Job, str] = {}
        self.status: Any = None

    def __enter__(self) -> Board:
        if self.console.on_terminal and not self.console.quiet:
            from rich.console import Console as RichConsole
            from rich.status import Status

            self.status = Status(self._line(), console=RichConsole(file=sys.stderr))
            self.status.start()
        return self

    def __exit__(self, *_: object) -> None:
        if self.status is not None:
            self.status.stop()

    def show(self, event: JobEvent) -> None:
        """Shows that a job has started or advanced."""
        from quorate.ci.job_events import Advanced

        states = f" {event.progress.states:,} states" if isinstance(event, Advanced) else ""
        self.running[event.job] = states
        self._renew()

    def done(self, job: Job, result: Result) -> None:
        """Shows the result of a job."""
        self.running.pop(job, None)
        self.finished += 1
        if self.status is None:
            line = result_line(result, self.console.look)
            self.console.note(f"{self.finished}/{self.number} {line}", "soft")
        self._renew()

    def _renew(self) -> None:
        if self.status is not None:
            self.status.update(self._line())

    def _line(self) -> str:
        from rich.markup import escape

        running = [f"{job.file} {job.name}{states}" for job, states in self.running.items()]
        more = f" and {len(running) - _MOST_SHOWN} more" if len(running) > _MOST_SHOWN else ""
        return escape(printable(f"{self.finished}/{self.number} done; {', '.join(running[:_MOST_SHOWN])}{more}"))
