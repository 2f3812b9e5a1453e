"""The result of a history check as text; an inconsistent part is drawn as a timeline."""

from collections.abc import Iterator, Sequence
from typing import Any

from quorate.report.text.style import Style, Tone, format_seconds, printable, wrap
from quorate.source import Diagnostic
from quorate.support.plurals import count
from quorate.verdict import Anomaly, Answered, Consistency
from quorate.verdict.words import Word, word_of_history

_TONES: dict[Word, Tone] = {Word.CONSISTENT: "good", Word.INCONSISTENT: "bad", Word.UNKNOWN: "warn"}

_ADJECTIVES = {
    "linearizable": "linearizable",
    "sequential": "sequentially consistent",
    "eventual": "eventually convergent",
    "within-bounds": "within the bounds of its adds",
    "constant-total": "consistent with a constant total",
    "serializable": "serializable",
    "strong-session-serializable": "strong session serializable",
    "strict-serializable": "strict serializable",
}

_MAX_EVENT_COLUMNS = 6
"""The most columns for one event of a timeline."""

_MIN_TIMELINE_COLUMNS = 16
"""The fewest columns for all events together; long values are truncated to make room for them."""

_MAX_OPERATIONS = 24
"""The most operations that are shown."""


def report(found: Consistency, style: Style) -> str:
    """The complete report: one sentence, and the timeline of the inconsistent part or the anomalies."""
    head, rest = word_of_history(found), explanation(found)
    lines = wrap(printable(f"{head}: {rest}"), style.width, indent=2)
    blocks = ["\n".join([style.paint(head, _TONES[head]) + lines[0][len(head) :], *lines[1:]])]
    if found.part:
        blocks.append("\n".join(timeline(found.part, style)))
    blocks += ["\n".join(_anomaly_lines(anomaly, style)) for anomaly in found.anomalies]
    notes = [line for note in found.notes for line in style.indent_lines(printable(f"note: {note}"), 2, hanging=4)]
    size = "" if found.cut and not found.operations else f"{_size_text(found)}, "
    blocks.append("\n".join([*notes, style.paint(f"  {size}{format_seconds(found.seconds)}", "soft")]))
    return "\n\n".join(blocks)


def _size_text(found: Consistency) -> str:
    keys = f" on {count(found.keys, 'key')}" if found.has_keys else ""
    return count(found.operations, "transaction" if found.are_transactions else "operation") + keys


def _anomaly_lines(anomaly: Anomaly, style: Style) -> Iterator[str]:
    more = f" (one of {anomaly.count:,} found)" if anomaly.count > 1 else ""
    yield f"  {style.paint(anomaly.name, 'bad')}: {anomaly.meaning}{more}"
    for number, text in enumerate(anomaly.transactions, start=1):
        yield from style.indent_lines(printable(f"T{number}: {text}"), 4, hanging=4)
    for reason in anomaly.reasons:
        yield from style.indent_lines(printable(reason), 4, hanging=4)


def adjective_of(level: str) -> str:
    """The words for a history that has this level."""
    return _ADJECTIVES.get(level, f"consistent with {level.replace('-', ' ')}")


def explanation(found: Consistency) -> str:
    """The sentence that follows the word of the result."""
    adjective = adjective_of(found.level)
    match word_of_history(found):
        case Word.CONSISTENT:
            model = f"{found.model} transactions" if found.are_transactions else f"a {found.model}"
            return f"{found.file} is {adjective} (as {model})"
        case Word.INCONSISTENT:
            return f"{found.file} is not {adjective}: {found.message}"
        case _ if found.is_empty:
            return f"nothing to check, because {found.reason}; {found.file} cannot show a fault"
        case _:
            return f"{found.reason}; {found.file} may or may not be {adjective}"


def timeline(part: tuple[Answered, ...], style: Style) -> Iterator[str]:
    """One line for each operation: its process, its text and its interval. Time runs from left to right.

    If there are too many operations, only the last ones are shown.
    """
    if len(part) > _MAX_OPERATIONS:
        yield style.paint(
            f"  ({len(part) - _MAX_OPERATIONS:,} operations that began before these are not shown)", "soft"
        )
        part = part[-_MAX_OPERATIONS:]
    moments = sorted({m for o in part for m in (o.begin, o.end) if m is not None})
    names = [f"process {o.process if o.name is None else o.name}" for o in part]
    width = max(map(len, names))
    widths = (
        width,
        min(
            60,
            max(len(o.text) for o in part),
            max(_MIN_TIMELINE_COLUMNS, style.width - width - _MIN_TIMELINE_COLUMNS - 12),
        ),
    )
    available = max(_MIN_TIMELINE_COLUMNS, style.width - sum(widths) - 12)
    event_width = max(1, min(_MAX_EVENT_COLUMNS, available // (len(moments) + 1)))
    scale = min(1.0, available / (len(moments) * event_width))
    place = {moment: int(i * event_width * scale) for i, moment in enumerate(moments)}
    over = int(len(moments) * event_width * scale)
    line = "─" if style.unicode else "-"
    for name, o in zip(names, part, strict=True):
        begin, end = place[o.begin], place[o.end] if o.end is not None else over
        bar = " " * begin + "|" + line * max(0, end - begin - 1) + ("|" if o.end is not None else line * 2 + "?")
        text = o.text if len(o.text) <= widths[1] else o.text[: widths[1] - 1] + style.dots[:1]
        label = printable(f"  {name:<{widths[0]}}  {text:<{widths[1]}}  ")
        yield (style.paint(label, "bad" if o.at_fault else "plain") + bar + ("  <" if o.at_fault else "")).rstrip()


def to_json(found: Sequence[Consistency], errors: Sequence[Diagnostic] = ()) -> dict[str, Any]:
    """The results as one JSON document."""
    from quorate.report.formats.json import encode

    unread = {"errors": [error.render() for error in errors]} if errors else {}
    return {"format": "quorate-history", "version": 1, "answers": [encode(answer) for answer in found], **unread}
