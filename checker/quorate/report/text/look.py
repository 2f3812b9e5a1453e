"""The searches beyond an instance as text: what they have tried in vain."""

from collections.abc import Iterator

from quorate.report.text.style import Cell, Style, paint_answer, printable
from quorate.support.plurals import count
from quorate.verdict import cut_text
from quorate.verdict.check import Look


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
