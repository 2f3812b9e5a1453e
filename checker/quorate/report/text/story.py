"""The story of a long run as text."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.report.story import EndValue, KeyStep, Story
from quorate.report.text.style import Cell, Style, flow, table, wrap


def story_blocks(story: Story, style: Style) -> Iterator[str]:
    """The key steps, and the end of the run."""
    key = " (* wrote a value of the clause)" if any(step.decides for step in story.steps) else ""
    yield "\n".join([f"  Key steps{key}:", *_steps(story.steps, style)])
    lines = [f"    {line}" for line in flow([_since(each) for each in story.values], style.width - 4)]
    for head, *nodes in story.tables:
        rows: list[list[Cell]] = [[(text, "soft") for text in head]]
        rows += ([(text, "plain") for text in node] for node in nodes)
        lines.append(table(rows, style, indent=4))
    if lines:
        yield "\n".join(["  At the end:", *lines])


def _since(value: EndValue) -> str:
    return f"{value.text} {f'since step {value.since}' if value.since else 'all along'}"


def _steps(steps: tuple[KeyStep, ...], style: Style) -> Iterator[str]:
    """The effects of a step are in a column beside its event, or below an event that leaves no room for them."""
    left = len(str(steps[-1].number)) + 6
    column = left + 2 + max((len(each.event) for each in steps if len(each.event) < style.width // 3), default=0)
    for step in steps:
        head = f"  {'*' if step.decides else ' '} {style.paint(str(step.number).rjust(left - 6), 'soft')}  "
        first, *rest = wrap(step.event, style.width - left, indent=2)
        effects, start = "; ".join(step.effects), max(column, left + len(step.event) + 2)
        is_beside = effects and start + len(effects) <= style.width
        yield head + style.paint(first, "strong") + (" " * (start - left - len(first)) + effects if is_beside else "")
        yield from (" " * left + style.paint(line, "strong") for line in rest)
        if not is_beside:
            yield from (" " * (left + 4) + line for line in flow(step.effects, style.width - left - 4))
        if step.mark:
            yield from style.indented(f"! {step.mark}", left + 2, "warn")
