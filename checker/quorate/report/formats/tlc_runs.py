"""A run as the messages of TLC: one for each state, and one for the loop."""

from collections.abc import Iterator
from pathlib import PurePath

from quorate.report.formats.tlc_files import action_extent, action_label, close_loop_early, state_formatter
from quorate.report.formats.tlc_messages import Code, Level, Message
from quorate.verdict import Step, Trace


def run_messages(trace: Trace) -> Iterator[Message]:
    """States are numbered from 1. The last state of a loop is not shown again."""
    trace = close_loop_early(trace)
    if trace.loop_from is None:
        yield Message(Code.RUN_FOLLOWS, "The behavior up to this point is:", Level.ERROR)
    else:
        yield Message(Code.LOOP_FOLLOWS, "The following behavior constitutes a counter-example:\n", Level.ERROR)
    headings = ["<Initial predicate>", *map(_step_heading, trace.steps)]
    closing = headings.pop() if trace.loop and trace.loop_from is not None else None
    for index, heading in enumerate(headings):
        yield Message(Code.STATE, f"{index + 1}: {heading}\n{state_text(trace, index)}", Level.STATE)
    if trace.loop_from is None:
        return
    if closing:
        target = trace.loop_from + 1
        plain = f"Back to state {target}: {closing}\n"
        yield Message(Code.BACK_TO_STATE, f"{target}: Back to state: {closing}\n", Level.STATE, plain)
    else:
        yield Message(Code.STUTTERING, f"{len(headings) + 1}: Stuttering", Level.STATE)


def state_text(trace: Trace, index: int) -> str:
    """Return a state as its `ALIAS` shows it, which hides the ghosts and adds the watched values."""
    values = zip(trace.variables, trace.states[index], strict=True)
    state = {variable.name: value for variable, value in values if not variable.ghost}
    state |= {column.expression: value for column in trace.watched if (value := column.values[index]) is not None}
    return state_formatter([*state])(state.values()) + "\n"


def location_text(file: str, extent: tuple[int, int, int, int]) -> str:
    line, column, last_line, last_column = extent
    return f"line {line}, col {column} to line {last_line}, col {last_column} of module {PurePath(file).stem}"


def _step_heading(step: Step) -> str:
    if not (place := step.place):
        return f"<{step.action}>"
    return f"<{action_label(step)} {location_text(place.file, action_extent(step, place))}>"
