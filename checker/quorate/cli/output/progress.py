"""Progress of a search on stderr: a live line on a terminal, otherwise ever fewer lines.

Short runs show no progress, and do not import the library for it.
"""

import sys
from collections.abc import Sequence
from typing import TYPE_CHECKING, Any, Self

from quorate.cli.skipping import advice_to_skip
from quorate.report.text.style import format_seconds, printable
from quorate.support.budget import Stopwatch
from quorate.support.waiting import on_wait

if TYPE_CHECKING:
    from quorate.cli.output.console import Console
    from quorate.search.progress import Decision, DiskProgress, Progress
    from quorate.verdict import ObligationResult, PropertyResult

FIRST_PLAIN_SECONDS, PLAIN_INTERVAL_SECONDS = 2.0, 5.0
"""Seconds before the first plain line, and between the first two. Each later interval is half as long again."""

MAX_SILENT_SECONDS = 300.0
"""After this time a plain line comes even without news, because CI services end a job that stays silent."""

FIRST_WAIT_SECONDS = 10.0
"""Seconds before a plain line reports a compilation."""

FIRST_LIVE_SECONDS = 0.7
"""Seconds before the live line appears."""


def progress_text(progress: Progress, memory: int) -> str:
    """The statistics of a running search on one line. `memory` is in bytes, or 0 if unknown."""
    from quorate.search.progress import ReducedProgress, WorkProgress
    from quorate.search.walks import WalkProgress

    if isinstance(progress, WorkProgress):
        return f"{progress.stage}, {format_seconds(progress.seconds)}, {100 * progress.used:.0f} % of its budget"
    reduced = isinstance(progress, ReducedProgress)
    states = "reduced states" if reduced else "states"
    if isinstance(progress, WalkProgress):
        new, unit, work = progress.transitions, "steps", f"{progress.transitions:,} steps"
    else:
        new = progress.states - (progress.disk.inherited if progress.disk else 0)
        unit, work = states, f"{progress.frontier:,} in the frontier"
    rate = new / progress.seconds if progress.seconds > 0 else 0.0
    parts = [
        *filter(None, [progress.stage]),
        format_seconds(progress.seconds),
        f"{progress.states:,} {states}",
        work,
        *([] if reduced else [f"depth {progress.depth:,}"]),
        f"{rate:,.0f} {unit}/s",
    ]
    parts += [f"{memory / (1 << 20):,.0f} MiB"] if memory else []
    return ", ".join(parts + ([_disk_usage_text(progress.disk)] if progress.disk else []))


def decisions_text(news: Sequence[Decision], open_: Sequence[str]) -> str:
    """The properties that have just been decided, and those that are left, on one line."""
    from quorate.report.text.exploration import abbreviate_names
    from quorate.verdict.words import engine_name, word_of_status

    groups: dict[str, list[str]] = {}
    for each in news:
        groups.setdefault(f"{word_of_status(each.status)} (engine {engine_name(each.engine)})", []).append(each.name)
    left = {"still open": open_} if open_ else {}
    return "; ".join(f"{what}: {abbreviate_names(names)}" for what, names in {**groups, **left}.items())


def _disk_usage_text(disk: DiskProgress) -> str:
    used = f"{disk.bytes / (1 << 20):,.0f} MiB on disk"
    if not disk.left:
        return used
    if disk.total is None:
        return f"{used}; estimate: {format_seconds(disk.left)} left in this level"
    return f"{used}; estimate: {round(disk.total, 2 - len(str(disk.total))):,} states, {format_seconds(disk.left)} left"


class ProgressLine:
    """The progress line of one task, a context manager that removes a live line at the end."""

    redraws_in_thread = True

    def __init__(self, console: Console, label: str) -> None:
        self.console, self.label = console, label
        self.live = not console.quiet and console.on_terminal
        self.status: Any = None
        self.drawing = False
        self.clock = Stopwatch()
        self.next = FIRST_LIVE_SECONDS if self.live else FIRST_PLAIN_SECONDS
        self._interval_seconds = PLAIN_INTERVAL_SECONDS
        self._last_news, self._last_seconds = "", 0.0

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        if self.status is not None:
            self.status.stop()

    def start_early(self) -> Self:
        """Let the first plain line appear as early as a live one. This is for work in several stages."""
        self.next = FIRST_LIVE_SECONDS
        return self

    def is_due(self, elapsed: float) -> bool:
        """Whether the line must be updated, `elapsed` seconds after the start."""
        return not self.console.quiet and elapsed >= self.next

    def postpone(self, elapsed: float) -> None:
        """Take note that a plain line is printed, `elapsed` seconds after the start."""
        self.next, self._last_seconds = elapsed + self._interval_seconds, elapsed
        self._interval_seconds = min(1.5 * self._interval_seconds, MAX_SILENT_SECONDS)

    def show(self, text: str, elapsed: float) -> None:
        line = printable(f"{self.label}: {text}")
        if not self.live:
            self._print_plain_line(line, elapsed)
        elif not self.drawing:  # a timer's signal can interrupt the start of a live line, and would start a second one
            self.drawing = True
            try:
                self._update_live_line(line)
            finally:
                self.drawing = False

    def _print_plain_line(self, line: str, elapsed: float) -> None:
        news = line.replace(format_seconds(elapsed), "")
        if news == self._last_news and elapsed - self._last_seconds < MAX_SILENT_SECONDS:
            self.next = elapsed + PLAIN_INTERVAL_SECONDS
            return
        self._last_news = news
        self.postpone(elapsed)
        self.console.note(line, "soft")

    def print_permanent(self, text: str) -> None:
        """Print a line that stays, above a live line."""
        if self.status is not None:
            self.status.stop()
            self.status = None
        self.console.note(printable(f"{self.label}: {text}"), "warn")

    def _update_live_line(self, line: str) -> None:
        from rich.console import Console as RichConsole
        from rich.live import Live
        from rich.spinner import Spinner
        from rich.text import Text

        spinner = Spinner("dots", Text(line), style="status.spinner")
        spinner.start_time = 0.0  # so a new one goes on where the last one was
        if self.status is None:
            console = RichConsole(file=sys.stderr)
            self.status = Live(spinner, console=console, auto_refresh=self.redraws_in_thread, transient=True)
            self.status.start(refresh=True)
        else:
            self.status.update(spinner, refresh=not self.redraws_in_thread)


class SearchProgress(ProgressLine):
    """The progress callback of a search."""

    warned = ""
    announced: frozenset[str] = frozenset()
    wanted: Sequence[PropertyResult] = ()
    """The properties of a check, until it has said how to skip the last open ones."""

    def __enter__(self) -> Self:
        self.listening = on_wait.set(self._show_waiting)
        return self

    def __exit__(self, *_: object) -> None:
        on_wait.reset(self.listening)
        super().__exit__()

    def _show_waiting(self, activity: str) -> None:
        elapsed = self.clock.seconds
        if self.is_due(elapsed) and (self.live or elapsed >= FIRST_WAIT_SECONDS):
            self.show(f"{activity}, {format_seconds(elapsed)}", elapsed)

    def __call__(self, progress: Progress) -> None:
        if news := [each for each in progress.decided if each.name not in self.announced]:
            self.announced |= {each.name for each in news}
            self.print_permanent(decisions_text(news, progress.open))
        if progress.warning not in ("", self.warned):
            self.warned = progress.warning
            self.print_permanent(progress.warning)
        elapsed = max(progress.seconds, self.clock.seconds if progress.stage else 0)  # a stage counts from its start
        if self.is_due(elapsed):
            from quorate.support.machine import memory_used

            decided = {each.name for each in (*progress.decided, *progress.results)}
            if decided and (advice := advice_to_skip([each for each in self.wanted if each.name not in decided])):
                self.wanted = ()
                self.print_permanent(advice)
            self.show(progress_text(progress, memory_used()), elapsed)


class CountProgress(ProgressLine):
    """The progress callback of a task with items. `label` is their name, and their number is 0 if it is unknown."""

    def __call__(self, done: int, of: int) -> None:
        elapsed = self.clock.seconds
        if self.is_due(elapsed):
            total = f" of {of:,}" if of else ""
            self.show(f"{done:,}{total}, {format_seconds(elapsed)}", elapsed)


class ProofProgressLine(CountProgress):
    """The progress of a proof, which also names each failure. A short proof leaves them to its report."""

    def __init__(self, console: Console, label: str) -> None:
        super().__init__(console, label)
        self.failures: list[ObligationResult] = []
        self.refusals: list[str] = []
        self.printed, self.has_begun = 0, False

    def show_preparation(self, work: str) -> None:
        """Show that work goes on before the first obligation is tried."""
        self._print_refusals()
        if not self.has_begun and self.is_due(elapsed := self.clock.seconds):
            self.show(f"{work}, {format_seconds(elapsed)}", elapsed)

    def record_refusals(self, refused: Sequence[ObligationResult]) -> None:
        """Take note of what unsupported constructs prevent. It is printed before all other results."""
        from quorate.report.text.proof import refusal_lines

        self.refusals += refusal_lines(refused)
        self._print_refusals()

    def _print_refusals(self) -> None:
        if self.clock.seconds >= FIRST_PLAIN_SECONDS:
            due, self.refusals = self.refusals, []
            for text in due:
                self.print_permanent(text)

    def record_result(self, latest: ObligationResult | None) -> None:
        """Take note of a result, and print the failures that are due."""
        from quorate.report.text.proof import distinct_failures, failure_line
        from quorate.verdict import Status

        self.has_begun = True
        self._print_refusals()
        if latest is not None and latest.status is not Status.HOLDS:
            self.failures = distinct_failures([*self.failures, latest])
        while self.printed < len(self.failures) and self.clock.seconds >= FIRST_PLAIN_SECONDS:
            self.printed += 1
            self.print_permanent(failure_line(self.failures[self.printed - 1]))
