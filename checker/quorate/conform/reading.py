"""Adds to an answer the signs that a text log or a map file was not read as it was meant."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from quorate.conform.read.events import TraceFiles
from quorate.conform.read.text_logs import TextTrace
from quorate.conform.resolve.map_file import NameMap
from quorate.verdict import Conformance, Conforms, TextLogCounts, UnreadLines


def with_reading_warnings(
    answer: Conformance, trace: TraceFiles, renaming: NameMap, ambiguity: str = ""
) -> Conformance:
    """Return the answer with these signs. Some of them turn "conforms" into "unknown".

    So do an `ambiguity` and the warnings that the answer already has.
    """
    logs = trace.counts() if isinstance(trace, TextTrace) else ()
    silent = [f"no pattern matches a line of {log.file}" for log in logs if answer.finished and not log.events]
    text, is_read = renaming.text, answer.finished or trace.follow
    not_done = tuple(text.checks_not_done(logs)) if text and is_read else ()
    has_checks = text is not None and text.checks is not None
    unread = _unread_line_warnings(trace, logs, decisive=True)
    unclear = list(filter(None, (ambiguity, *answer.warnings, *silent, *unread, *trace.unchecked.input_warnings())))
    if answer.answer is Conforms.YES:
        undone = f"not checked: {'; '.join(each.text for each in not_done)}" if not_done and has_checks else ""
        if reason := unclear[0] if unclear else undone:
            answer = replace(answer, answer=Conforms.UNKNOWN, reason=reason)
    of_map = renaming.unused_warnings(has_inputs=trace.header.inputs)
    unused = (*_unmatched_pattern_warnings(() if has_checks else logs), *of_map) if is_read else ()
    doubtful = (each for each in unclear if each not in answer.reason)
    warnings = (*doubtful, *_unread_line_warnings(trace, logs, decisive=False), *unused)
    return replace(answer, logs=logs, warnings=warnings, not_done=(*not_done, *answer.not_done))


def _unread_line_warnings(trace: TraceFiles, logs: Sequence[TextLogCounts], decisive: bool) -> Iterator[str]:
    """Only a last line that resembles a pattern is not decisive, unless the map file gives its `like`."""
    for log in logs:
        first: dict[tuple[int, int], UnreadLines] = {}  # several patterns can resemble the same lines
        for each in log.unread:
            if (each.decisive or not trace.unchecked.is_last(log.file, each.line)) == decisive:
                first.setdefault((each.line, each.count), each)
        for each in first.values():
            more = f" (and {each.count - 1:,} more)" * (each.count > 1)
            yield f"line {each.line} of {log.file}{more} was not understood; it resembles the pattern `{each.pattern}`"


def _unmatched_pattern_warnings(logs: Sequence[TextLogCounts]) -> Iterator[str]:
    for row in zip(*(log.matches for log in logs), strict=True):
        if not any(lines for _, lines in row):
            yield f"no line matches the pattern `{row[0][0]}`"
