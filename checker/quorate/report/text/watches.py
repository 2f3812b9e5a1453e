"""The values of watched expressions at one step of a run, as text."""

from quorate.report.text.state_changes import brief_text
from quorate.report.text.style import printable
from quorate.support.frozen import frozen
from quorate.verdict.trace import Trace, Watched


@frozen
class WatchLine:
    """An expression with its value, and whether the step has changed it."""

    text: str
    changed: bool


def watch_lines(trace: Trace, n: int, since: int | None = None) -> tuple[WatchLine, ...]:
    """The lines for state `n`, compared with the one before or `since`. The reason for a gap is not repeated."""
    return tuple(_line(each, n, n - 1 if since is None else since) for each in trace.watched)


def _line(watched: Watched, n: int, since: int) -> WatchLine:
    values, reasons = watched.values, dict(watched.undefined)
    changed = n == 0 or (values[n], reasons.get(n)) != (values[since], reasons.get(since))
    value = brief_text(values[n]) if n not in reasons else f"undefined ({reasons[n]})" if changed else "undefined"
    return WatchLine(printable(f"{watched.expression}: {value}"), changed)
