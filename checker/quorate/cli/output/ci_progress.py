"""Progress of `quorate ci` on stderr: a live line on a terminal, otherwise one line for each result."""

from quorate.ci.job_events import JobEvent, JobPostponed, JobProgress
from quorate.ci.jobs import Job
from quorate.cli.output.console import Console
from quorate.cli.output.progress import ProgressLine
from quorate.report.results import Result
from quorate.report.text.style import printable
from quorate.report.text.summary import result_line

_MAX_SHOWN = 3


class Board(ProgressLine):
    """The progress display, a context manager that removes the live line at the end."""

    redraws_in_thread = False  # the jobs are forked

    def __init__(self, console: Console, number: int) -> None:
        super().__init__(console, "")
        self.number, self.finished = number, 0
        self.running: dict[Job, str] = {}

    def show_event(self, event: JobEvent) -> None:
        """Shows that a job has started, advanced or been postponed."""
        from quorate.search.progress import ReducedProgress

        self.running[event.job] = ""
        if isinstance(event, JobProgress):
            states = "reduced states" if isinstance(event.progress, ReducedProgress) else "states"
            counted = f" {event.progress.states:,} {states}" * bool(event.progress.states or not event.progress.stage)
            self.running[event.job] = f" ({event.progress.stage})" * bool(event.progress.stage) + counted
        elif isinstance(event, JobPostponed):
            del self.running[event.job]
            if not self.live:
                self.console.note(f"memory is short, so {event.job.file} {event.job.name} starts again later", "soft")
        self._redraw()

    def show_result(self, job: Job, result: Result) -> None:
        """Shows the result of a job."""
        self.running.pop(job, None)
        self.finished += 1
        if not self.live:
            self.console.note(f"{self.finished}/{self.number} {result_line(result)}", "soft")
        self._redraw()

    def _redraw(self) -> None:
        if self.live:
            running = [f"{job.file} {job.name}{states}" for job, states in self.running.items()]
            more = f" and {len(running) - _MAX_SHOWN} more" if len(running) > _MAX_SHOWN else ""
            self._update_live_line(
                printable(f"{self.finished}/{self.number} done; {', '.join(running[:_MAX_SHOWN])}{more}")
            )
