"""The two checks of a run: its trace against the spec, and the history of its clients for consistency."""

import json
import os
from collections.abc import Iterable, Sequence
from typing import Any

from quorate.conform.runs import CheckedRun, RunChecker
from quorate.history.check import check_history
from quorate.source import Source
from quorate.support.budget import ProcessorStopwatch
from quorate.verdict.program import Judgement

TRACE_FILE, HISTORY_FILE = "trace.ndjson", "history.ndjson"
CHECK_SECONDS = 60.0
"""The processor's time that each check of a run may take."""


def lines_text(lines: Iterable[Any]) -> str:
    """Return a trace or a history as the text of its file."""
    return "".join(f"{json.dumps(line)}\n" for line in lines)


def judge_run(
    checker: RunChecker,
    trace: Sequence[Any],
    history: Sequence[Any],
    model: str = "kv",
    level: str = "linearizable",
    directory: str = "",
) -> tuple[Judgement, CheckedRun]:
    """Return both answers, and what the trace has covered. Raises SpecError if the trace or history is malformed.

    The answers refer to the files in which the run would be saved in `directory`.
    """
    checked = checker.check(trace, name=os.path.join(directory, TRACE_FILE))
    source = Source(os.path.join(directory, HISTORY_FILE), lines_text(history))
    consistency = check_history(source, model, level, CHECK_SECONDS, ProcessorStopwatch) if history else None
    return Judgement(checked.answer, consistency), checked
