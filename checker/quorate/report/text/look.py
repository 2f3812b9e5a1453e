"""The searches beyond an instance as text: the run that they have found, or what they have tried."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.report.text.exploration import render_results
from quorate.report.text.style import Cell, Style, paint_answer, printable, wrap_advice
from quorate.report.text.trace import DEFAULT_VIEW, View
from quorate.support.plurals import count
from quorate.verdict import Verdict, cut_text
from quorate.verdict.check import LargerRun, Look


def run_warning(run: LargerRun) -> str:
    """The run of a look in one sentence."""
    what = "there is a deadlock" if run.violation.kind == "deadlock" else f"{run.violation.name} is violated"
    what = "an operation fails" if run.violation.is_error else what
    return printable(f"beyond this instance, with {', '.join(run.settings)}, {what}")


def render_run(verdict: Verdict, style: Style, view: View = DEFAULT_VIEW) -> str:
    """The run that a look has found beyond the instance of a verdict, or an empty text."""
    if verdict.look is None or verdict.look.run is None or (larger := verdict.larger) is None:
        return ""
    warning = paint_answer((f"warning: {run_warning(verdict.look.run)}", "warn"), style)
    notes = "\n".join(f"  {line}" for note in larger.notes for line in wrap_advice(printable(note), style.width - 2))
    return "\n\n".join([*render_results(larger.violations, larger, style, view), warning, notes])


def answer_without_run(look: Look) -> Cell:
    """The line for searches that have found no run."""
    if not look.trials:
        return f"not searched beyond this instance: {cut_text(look.cut) if look.cut else 'nothing can grow'}", "warn"
    ending = f"; {cut_text(look.cut)}" if look.cut else ""
    return f"no run found beyond this instance, which proves nothing about larger ones{ending}", "plain"


def render_trials(look: Look, style: Style) -> str:
    """What was tried in vain."""
    lines = (line for text in describe_trials(look) for line in style.indent_lines(printable(text), 2, "plain"))
    return "\n".join([paint_answer(answer_without_run(look), style), *lines])


def describe_trials(look: Look) -> Iterator[str]:
    for trial in look.trials:
        remark = f"; {trial.remark}" if trial.remark else ""
        yield f"tried {', '.join(trial.settings)}: {count(trial.steps, 'step')}{remark}"
    yield from look.notes
