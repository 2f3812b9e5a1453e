"""The end of a long run as text: the values that decide its clause, and its nodes."""

from collections.abc import Iterator, Sequence

from quorate.report.explanation import EndValue, explain_ending
from quorate.report.text.style import Cell, Style, flow_items, table
from quorate.report.text.trace import View
from quorate.verdict import Clause, Trace
from quorate.verdict.trace import LONG_RUN


def render_ending(trace: Trace, clauses: Sequence[Clause], style: Style, view: View) -> Iterator[str]:
    """Yield the paragraph about the end of a run, unless the run is short or there is nothing to say."""
    if len(trace.steps) < LONG_RUN:
        return
    explanation = explain_ending(trace, clauses, view, style.width - 4)
    lines = [
        f"    {line}" for line in flow_items([_end_value_text(value) for value in explanation.values], style.width - 4)
    ]
    for head, *nodes in explanation.tables:
        rows: list[list[Cell]] = [[(text, "soft") for text in head]]
        rows += ([(text, "plain") for text in node] for node in nodes)
        lines.append(table(rows, style, indent=4))
    if lines:
        yield "\n".join(["  At the end:", *lines])


def _end_value_text(value: EndValue) -> str:
    return f"{value.text} {f'since step {value.since}' if value.since else 'all along'}"
