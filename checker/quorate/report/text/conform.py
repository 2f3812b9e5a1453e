"""The result of a conformance check as text: whether the trace is a behaviour of the spec, and the events that are
not steps of it."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any

from quorate.report.formats.json import encode
from quorate.report.text.exploration import labelled_lines, witness_lines
from quorate.report.text.style import NBSP, Cell, Style, Tone, format_seconds, named_answer, printable, table, wrap
from quorate.report.text.trace import DEFAULT_VIEW, View, render_trace
from quorate.support.plurals import count
from quorate.verdict import (
    Assurance,
    Census,
    Conformance,
    Conforms,
    Deviation,
    EventAtFault,
    Obstacle,
    PropertyResult,
    Status,
    Verdict,
    show,
)
from quorate.verdict.words import Word, word_of_log

_TONES: dict[Word, Tone] = {Word.CONFORMS: "good", Word.DEVIATES: "bad", Word.UNKNOWN: "warn"}
_TRACE_PROPERTY = "Conformance"  # the name of the property that stands for the trace
_MAX_QUOTE_LENGTH = 240  # characters of an event that is quoted
_MAX_CHANGES = 6  # of one variable in one step


def report(found: Conformance, style: Style, view: View = DEFAULT_VIEW) -> str:
    """The complete report: the answer, the rejected event with the reasons, the last accepted steps, and statistics."""
    blocks = [_title(found, style), "\n".join(_answer_lines(found, style))]
    if found.fault is not None:
        blocks.append("\n".join(rejected_event_lines(found.fault, style)))
    if found.trace is not None:
        view = view if view.full else replace(view, max_changes=_MAX_CHANGES)
        earlier = f"after {count(found.earlier, 'step')}, " if found.earlier else ""
        last = f"  {earlier}the last accepted steps:"
        blocks.append(style.paint(last, "soft") + "\n\n" + render_trace(found.trace, style, view))
    if _count_rejected(found) > 1:
        blocks += _deviation_blocks(found, style)
    if found.actions and found.answer is Conforms.YES:
        blocks.append(_table(("action", "taken"), found.actions, style))
    if found.logs:
        patterns = zip(*(log.matches for log in found.logs), strict=True)
        blocks.append(_table(("events", "pattern"), [(sum(n for _, n in row), row[0][0]) for row in patterns], style))
        logs = [(log.lines, log.events, log.file, ", ".join(log.nodes)) for log in found.logs]
        blocks.append(_table(("lines", "events", "log", "node"), logs, style))
    blocks.append("\n".join(line for note in _notes(found) for line in wrap(f"  {note}", style.width, indent=4)))
    totals = count(found.events, "event"), count(found.steps, "step"), format_seconds(found.seconds)
    blocks.append(style.paint(f"  {', '.join(totals)}", "soft"))
    return "\n\n".join(block for block in blocks if block)


def _table(head: Sequence[str], rows: Sequence[Sequence[str | int]], style: Style) -> str:
    cells: list[list[Cell]] = [[(name, "soft") for name in head]]
    cells += [[(f"{each:,}" if isinstance(each, int) else printable(each), "plain") for each in row] for row in rows]
    return table(cells, style, right=frozenset(i for i, each in enumerate(rows[0]) if isinstance(each, int)))


def quiet_report(found: Conformance, style: Style) -> str:
    """Only the answer, with the name of the spec and the number of warnings."""
    text = answer_sentence(found) + (f" ({count(len(found.warnings), 'warning')})" if found.warnings else "")
    return named_answer(printable(found.spec), (printable(text), _TONES[word_of_log(found)]), style)


def _notes(found: Conformance) -> tuple[str, ...]:
    notes = (*(printable(f"warning: {each}") for each in found.warnings), *found.notes)
    said = answer_sentence(found)
    notes += tuple(printable(f"not checked: {each.text}") for each in found.not_done if each.text not in said)
    if found.answer is Conforms.NO and found.reason:
        return (*notes, f"there can be more deviations, because the check ended early: {found.reason}")
    return notes


def _title(found: Conformance, style: Style) -> str:
    sizes = ", ".join(NBSP.join(map(printable, pair)) for pair in found.sizes)
    files = printable(", ".join(found.files))
    text = f"{printable(found.spec)}, trace {files}" + (f": {sizes}" if sizes else "")
    return style.paragraph(text, "strong")


def answer_sentence(found: Conformance) -> str:
    """The answer with its scope."""
    start = " from the given state" if found.started else ""
    steps = "the only event is a step" if found.events == 1 else f"all {found.events:,} events are steps"
    match word := word_of_log(found):
        case Word.CONFORMS if found.not_done and not found.assumed:
            checks = "; ".join(each.text for each in found.not_done)
            return f"{word} in part: {steps} of the spec{start}; not checked: {checks}"
        case Word.CONFORMS if found.assumed:
            steps = f"{found.events - found.assumed:,} of {found.events:,} events are steps of the spec{start}"
            return f"{word} in part: {steps}; not checked: the others, which need messages from before the start"
        case Word.CONFORMS:
            return f"{word}: {steps} of the spec{start}"
        case Word.DEVIATES if found.fault is not None and found.fault.obstacles[0].kind == "invariant":
            place = f"`{found.fault.obstacles[0].action}` at line {found.fault.line} of {found.fault.file}"
            return f"{word}: {steps} of the spec, but each run that fits violates an invariant, such as {place}"
        case Word.DEVIATES if found.fault is not None:
            total = f" of {found.events:,}" if found.finished else ""
            unchecked = found.assumed or (found.deviations and found.deviations[0].doubt)
            first = f"the first {found.accepted:,}{total} events are accepted{' or skipped' * bool(unchecked)}{start}"
            certain = sum(each.count for each in found.deviations if not each.doubt)
            more = f"; {certain:,} events deviate in all" if certain > 1 else ""
            return f"{word}: {first}, line {found.fault.line} of {found.fault.file} is not{more}"
        case _ if found.answer is Conforms.YES:
            return f"{word}: nothing to check, because the trace has no events"
        case _:
            return f"{word}: {found.reason}"


def answer(found: Conformance) -> Cell:
    """The answer with its scope, and its tone."""
    return printable(answer_sentence(found)), _TONES[word_of_log(found)]


def status_cell(result: PropertyResult, found: Conformance) -> Cell:
    """The word for a property of `as_verdict` with its reason, and its tone."""
    if result.name == _TRACE_PROPERTY:
        return answer(found)
    word = Word.UNKNOWN if result.status is Status.UNKNOWN else Word.DEVIATES
    return f"{word}: {result.message}", _TONES[word]


def _answer_lines(found: Conformance, style: Style) -> Iterator[str]:
    head, colon, rest = answer_sentence(found).partition(":")
    lines = wrap(printable(head + colon + rest), style.width, indent=2)
    yield style.paint(head, _TONES[word_of_log(found)]) + lines[0][len(head) :]
    yield from lines[1:]


# --- rejected events --------------------------------------------------------------------------------


def _count_rejected(found: Conformance) -> int:
    return sum(each.count for each in found.deviations)


def headline(deviation: Deviation) -> str:
    """The first event of a kind of deviations, on one line."""
    first = deviation.first
    code = f", logged at {first.code}" if first.code else ""
    doubt = f" (undecided: {deviation.doubt})" if deviation.doubt else ""
    return printable(f"{first.file}:{first.line}: {deviation.action}: {deviation.cause}{code}{doubt}")


def _deviation_blocks(found: Conformance, style: Style) -> Iterator[str]:
    """A block for each kind of rejected events, with the reason for the first one."""
    title = f"  {_count_rejected(found):,} rejected events, by kind; a later one can be a result of an earlier one:"
    yield style.paragraph(title, "soft")
    for each in found.deviations:
        head = printable(f"  {each.count:,} x {each.action}: {each.cause}")
        lines = style.indent_lines(head, 0, "warn" if each.doubt else "bad", hanging=4)
        places = [f"{file}:{line}" for file, line in each.lines] + [style.dots] * (each.count > len(each.lines))
        details = {"in": ", ".join(places), "logged at": ", ".join(each.code), "undecided:": each.doubt}
        for label, text in details.items():
            lines += wrap(printable(f"    {label} {text}"), style.width, indent=6) if text else ()
        if each.first != found.fault:
            narrow = replace(style, width=style.width - 2)
            lines += [f"  {line}" for line in obstacle_lines(each.first.obstacles[0], narrow)]
        yield "\n".join(lines)


def rejected_event_lines(fault: EventAtFault, style: Style) -> Iterator[str]:
    what = " ".join(part for part in (fault.node, fault.action) if part) or "an event"
    code = f", logged at {fault.code}" if fault.code else ""
    yield style.paint(printable(f"  line {fault.line}: {what}{code}"), "strong")
    yield from _quote_log_line(fault.text, 4, style)
    for obstacle in fault.obstacles:
        yield ""
        yield from obstacle_lines(obstacle, style)


def obstacle_lines(obstacle: Obstacle, style: Style) -> Iterator[str]:
    """The reason why a step is impossible, with the values of the condition that is false."""
    arguments = ", ".join(f"{name}: {_truncate(show(value))}" for name, value in obstacle.arguments)
    who = f"{obstacle.action}({arguments})" if arguments else obstacle.action
    head = {
        "guard": "is blocked",
        "message": "does not match",
        "effect": "has other effects",
        "undefined": "is undefined here",
        "value": "cannot have this value",
        "invariant": "is violated",
    }[obstacle.kind]
    more = f" (and for {count(obstacle.others, 'other choice')})" if obstacle.others else ""
    for i, line in enumerate(wrap(printable(f"{who} {head}{more}"), style.width - 4, indent=2)):
        yield "  " + (style.paint(line, "strong") if i == 0 else line)
    for difference in obstacle.differences:
        yield from style.indent_lines(printable(difference), 4)
    label, clauses = ("fails:", (obstacle.clause,)) if obstacle.clause else ("because:", obstacle.conditions)
    for clause in clauses:
        yield from (f"  {line}" for line in labelled_lines(label, clause.text, clause.place, style))
        yield from witness_lines(clause, style, 13)
    if not clauses and obstacle.place is not None:
        yield f"    at {obstacle.place.file}:{obstacle.place.line}"
    for each in obstacle.earlier:
        yield from style.indent_lines(printable(f"earlier: {each.file}:{each.line} {each.effect}"), 4)
        yield from _quote_log_line(each.text, 13, style)


def _quote_log_line(line: str, indent: int, style: Style) -> list[str]:
    text = line if len(line) <= _MAX_QUOTE_LENGTH else line[: _MAX_QUOTE_LENGTH - 1] + style.dots
    return style.indent_lines(printable(text), indent, "soft", hanging=0)


def _truncate(text: str) -> str:
    return text if len(text) <= 60 else text[:57] + "..."


# --- other formats ----------------------------------------------------------------------------------


def to_json(found: Conformance) -> dict[str, Any]:
    """The result as JSON."""
    return {"format": "quorate-conformance", "version": 1, **encode(found)}


def as_verdict(found: Conformance) -> Verdict:
    """The result as a verdict with one property for the trace, and one for each further kind of deviations.

    An empty trace has no property, so that the outcome is that there is nothing to check.
    """
    status = {Conforms.YES: Status.HOLDS, Conforms.NO: Status.VIOLATED, Conforms.UNKNOWN: Status.UNKNOWN}[found.answer]
    scope = {
        Conforms.YES: Assurance.SAMPLED,
        Conforms.NO: Assurance.VIOLATED,
        Conforms.UNKNOWN: Assurance.INCONCLUSIVE,
    }[found.answer]
    obstacles = found.fault.obstacles if found.fault else ()
    message = answer_sentence(found)
    if found.fault is not None:
        said = [d for o in obstacles for d in o.differences]
        message += f" ({found.fault.node or ''} {found.fault.action or ''}".rstrip() + (
            f": {said[0]})" if said else ")"
        )
    result = PropertyResult(
        _TRACE_PROPERTY,
        "step",
        status,
        obstacles[0].place if obstacles else None,
        found.trace,
        tuple(o.clause for o in obstacles if o.clause is not None),
        message,
    )
    further = (_as_result(each) for each in found.deviations if each.first != found.fault)
    results = () if found.is_empty else (result, *further)
    census = Census(states=found.steps + 1, transitions=found.steps, depth=found.steps)
    return Verdict(
        found.spec, "trace", "interpreter", scope, results, found.sizes, census, reason=found.reason,
        seconds=found.seconds, notes=_notes(found), cut=found.cut,
    )  # fmt: skip


def _as_result(deviation: Deviation) -> PropertyResult:
    obstacle, status = deviation.first.obstacles[0], Status.UNKNOWN if deviation.doubt else Status.VIOLATED
    message = "; ".join((f"{deviation.count:,} x, first at {headline(deviation)}", *obstacle.differences))
    clauses = () if obstacle.clause is None else (obstacle.clause,)
    name = f"{_TRACE_PROPERTY} at {deviation.first.file}:{deviation.first.line}"
    return PropertyResult(name, "step", status, obstacle.place, None, clauses, message)
