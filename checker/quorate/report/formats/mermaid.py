"""A run as a Mermaid sequence diagram, which GitHub and GitLab render in Markdown.

There is a lane for each node that takes part and one for the environment, an arrow for each receipt, a cross for each
lost message, and notes for changes. Messages that are still in transit at the end appear in notes only. Steps that
repeat forever are in a frame.
"""

from collections.abc import Iterator

from quorate.report.html.diagram import message_endpoint
from quorate.report.text.style import Style, printable
from quorate.report.text.trace import continuation_text, effect_texts, event_text, message_text
from quorate.verdict import Step, Trace

MAX_STEPS = 60
"""The most steps that are drawn. For a longer run these are the last ones, and the diagram says so."""

_MAX_CHARACTERS = 90
_ENVIRONMENT = "environment"
_STYLE = Style(200)
_ESCAPES = {"#": "#35;", ";": "#59;", "<": "#lt;", ">": "#gt;"}


def sequence_diagram(trace: Trace) -> str:
    """The text of the diagram, without a Markdown fence."""
    first = max(0, len(trace.steps) - MAX_STEPS)
    steps = list(enumerate(trace.steps, 1))[first:]
    lanes = {name: f"n{i}" for i, name in enumerate(_participants([step for _, step in steps]))}
    lines = ["sequenceDiagram"]
    lines += [f"    participant {lane} as {_escape_and_truncate(name)}" for name, lane in lanes.items()]
    if first:
        lines.append(f"    Note over {next(iter(lanes.values()))}: {first} steps before are not drawn")
    for n, step in steps:
        if n == max(first + 1, trace.loop.start):
            lines.append(f"    loop {continuation_text(trace)}")
        lines += [f"    {line}" for line in _step_lines(trace, n, step, lanes)]
    if trace.loop:
        lines.append("    end")
    elif trace.loop_from is not None:
        lines.append(f"    Note over {next(iter(lanes.values()))}: {continuation_text(trace)}")
    return "\n".join(lines) + "\n"


def _participants(steps: list[Step]) -> list[str]:
    """Nodes in the order of their names, after the environment if it takes part."""
    ends = {name for step in steps if _is_arrival(step) for name in _sender_and_receiver(step)}
    nodes = {step.node for step in steps if step.node is not None} | (ends - {_ENVIRONMENT})
    needs = _ENVIRONMENT in ends or any(step.node is None and not _is_arrival(step) for step in steps)
    return [*([_ENVIRONMENT] if needs or not nodes else []), *sorted(nodes, key=_natural_sort_key)]


def _is_arrival(step: Step) -> bool:
    """Whether a step gets an arrow. A late request does not say who sent it."""
    return step.received is not None and not (step.process and step.process.kind in ("late", "lost"))


def _natural_sort_key(name: str) -> tuple[str, int]:
    """A sort key that puts `s10` after `s9`."""
    letters = name.rstrip("0123456789")
    digits = name[len(letters) :]
    return letters, int(digits) if digits else -1


def _sender_and_receiver(step: Step) -> tuple[str, str]:
    """The sender and receiver of the message that a step received or lost, or the environment if there is none."""
    assert step.received is not None
    return (
        message_endpoint(step.received, "from") or _ENVIRONMENT,
        step.node or message_endpoint(step.received, "to") or _ENVIRONMENT,
    )


def _step_lines(trace: Trace, n: int, step: Step, lanes: dict[str, str]) -> Iterator[str]:
    if step.received is not None and _is_arrival(step):
        sender, receiver = _sender_and_receiver(step)
        arrow = "-x" if step.kind == "lose" else "->>"
        text = message_text(step.received, sender, receiver)
        yield (
            f"{lanes[sender]}{arrow}{lanes[receiver]}: {n}. "
            f"{_escape_and_truncate(text)}{' is lost' if step.kind == 'lose' else ''}"
        )
        lines = effect_texts(trace, n, _STYLE)
    else:
        receiver = _ENVIRONMENT
        lines = [f"{n}. {event_text(step).removeprefix(f'{step.node} ')}", *effect_texts(trace, n, _STYLE)]
    if lines:
        yield (
            f"Note over {lanes[receiver if step.node is None else step.node]}: "
            f"{'<br/>'.join(map(_escape_and_truncate, lines))}"
        )


def _escape_and_truncate(text: str) -> str:
    """Escapes characters that end a Mermaid statement or start markup."""
    short = text if len(text) <= _MAX_CHARACTERS else f"{text[: _MAX_CHARACTERS - 1]}…"
    return "".join(_ESCAPES.get(c, c) for c in printable(short))
