"""The result of `quorate test`: the answer, and the run that has failed or what the runs leave out."""

import shlex
from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from quorate.report.formats.json import encode
from quorate.report.results import Result
from quorate.report.text import conform, history
from quorate.report.text.coverage import branch_list_lines
from quorate.report.text.style import NBSP, Cell, Style, format_seconds, paint_answer, printable
from quorate.report.text.trace import DEFAULT_VIEW, View
from quorate.support.plurals import count
from quorate.verdict import Conforms, Outcome
from quorate.verdict.program import NodeFailure, ProgramRun, ProgramVerdict
from quorate.verdict.words import Word

_MAX_ITEMS = 30
_MAX_LINE_LENGTH = 400
_FAULT_NOUNS = {
    "loss": "lost message",
    "duplication": "repeated message",
    "delay": "late message",
    "partition": "partition",
    "crash": "restart",
}
_QUOTED = {
    "exit": "its last input",
    "exception": "the exception",
    "hang": "its last input",
    "flood": "the last line",
    "output": "the line",
    "no answer": "the request",
}
_HANG_HINT = (
    "end each answer with a line that has `idle`, and flush it; "
    "an unchanged program needs `--preload`, and must read its input as `quorate explain programs` lists"
)


def report(found: ProgramVerdict, style: Style, view: View = DEFAULT_VIEW, *, with_steps: bool = True) -> str:
    """The complete report. It has the last steps before a deviation only `with_steps`."""
    blocks = [style.paragraph(title(found), "strong"), paint_answer(answer(found), style)]
    if found.run is not None:
        blocks += _run_blocks(found.run, style, view, with_steps)
    blocks.append("\n".join(_gap_lines(found, style)))
    warnings = (printable(f"warning: {each}") for each in found.warnings)
    blocks.append("\n".join(line for each in warnings for line in style.indent_lines(each, 2, "warn")))
    blocks.append("\n".join(style.indent_lines(_totals(found), 2, "soft")))
    return "\n\n".join(block for block in blocks if block)


def title(found: ProgramVerdict) -> str:
    sizes = ", ".join(f"{printable(sort)}{NBSP}{len(names)}" for sort, names in found.nodes)
    return printable(f"{found.spec}, program {shlex.join(found.command)}: ") + sizes


def answer(found: ProgramVerdict) -> Cell:
    """The answer with its scope, and its tone."""
    if found.outcome is Outcome.PASSED:
        runs = "the run is a behaviour" if found.runs == 1 else f"all {found.runs:,} runs are behaviours"
        level = f", and each history is {history.adjective_of(found.level)}" if found.level else ""
        shortened = f", but {found.shortened}" if found.shortened else ""
        return f"{Word.CONFORMS}: {runs} of the spec{level}{shortened}; other runs may fail", "good"
    if found.outcome is Outcome.VIOLATED and found.run is not None:
        word, what = _what_failed(found.run)
        return printable(f"{word}: with seed {found.run.seed}, {what}"), "bad"
    nothing = "nothing to check, because " if found.outcome is Outcome.NOTHING else ""
    return printable(f"{Word.UNKNOWN}: {nothing}{found.reason}"), "warn"


def _what_failed(run: ProgramRun) -> tuple[Word, str]:
    trace, consistency, failure = run.judgement.trace, run.judgement.history, run.judgement.failure
    if trace.answer is Conforms.NO:
        broken = [each.action for each in trace.fault.obstacles if each.kind == "invariant"] if trace.fault else []
        if broken:
            return Word.VIOLATED, f"the invariant {broken[0]} becomes false"
        return Word.DEVIATES, f"{(trace.fault and trace.fault.node) or 'a node'} does what the spec does not allow"
    if consistency is not None and consistency.answer == "inconsistent":
        return Word.INCONSISTENT, f"the history of the clients is not {history.adjective_of(consistency.level)}"
    return Word.VIOLATED, "" if failure is None else failure.message


def _run_blocks(run: ProgramRun, style: Style, view: View, with_steps: bool) -> Iterator[str]:
    trace, consistency, failure = run.judgement.trace, run.judgement.history, run.judgement.failure
    if not run.judgement.fault:
        yield "\n".join(style.indent_lines(printable(f"with seed {run.seed}, {run.judgement.doubt}"), 2))
        yield "\n".join(style.indent_lines("try shorter runs with `--seconds`, or `hidden` steps in `--map`", 2))
        return
    yield "\n".join(_plan_lines(run, style))
    if trace.answer is Conforms.NO:
        yield conform.report(trace if with_steps else replace(trace, trace=None), style, view)
    if consistency is not None and consistency.answer == "inconsistent":
        yield history.report(consistency, style)
    if failure is not None:
        yield "\n".join(_failure_lines(failure, style))
    if lines := run.stderr.expandtabs(4).splitlines():
        yield "\n".join([style.paint("  from the node's stderr:", "soft"), *map(_quote, lines)])


def _plan_lines(run: ProgramRun, style: Style) -> Iterator[str]:
    shrunk = f", shrunk from {run.drawn:,}" if run.drawn > len(run.plan) else ""
    if not run.plan:
        yield style.paint("  the run needs no request and no fault", "soft")
        return
    yield style.paint(f"  the plan has {count(len(run.plan), 'item')}{shrunk}:", "soft")
    for item in run.plan[:_MAX_ITEMS]:
        yield from style.indent_lines(printable(item), 4)
    if len(run.plan) > _MAX_ITEMS:
        yield style.paint(f"    and {len(run.plan) - _MAX_ITEMS:,} more", "soft")


def _failure_lines(failure: NodeFailure, style: Style) -> Iterator[str]:
    yield from style.indent_lines(printable(f"at {failure.time:g} s, {failure.message}"), 2, "strong")
    yield style.paint(f"  {_QUOTED[failure.kind]}:", "soft")
    yield _quote(failure.line)
    if failure.kind == "hang" and not failure.time:
        yield from style.indent_lines(f"help: {_HANG_HINT}", 2)


def _quote(line: str) -> str:
    return "    | " + printable(line if len(line) <= _MAX_LINE_LENGTH else f"{line[:_MAX_LINE_LENGTH]}...")


def _gap_lines(found: ProgramVerdict, style: Style) -> Iterator[str]:
    if found.missed_steps:
        yield from style.indent_lines(printable(f"steps that no run took: {', '.join(found.missed_steps)}"), 2, "warn")
    if missed := [branch for branch in found.branches if branch.taken is False]:
        yield from style.indent_lines(f"branches that no run took, {len(missed)} of {len(found.branches)}:", 2, "warn")
        yield from branch_list_lines(missed, style)
    if unmeasured := [branch for branch in found.branches if branch.taken is None]:
        yield from style.indent_lines("branches whose coverage is not known:", 2)
        yield from branch_list_lines(unmeasured, style)
    if found.not_covered:
        yield "  not covered:"
    for gap in found.not_covered:
        yield from style.indent_lines(printable(gap), 4)


def _totals(found: ProgramVerdict) -> str:
    if found.outcome is Outcome.VIOLATED:
        return f"{count(found.runs, 'run')} before the failure, {format_seconds(found.seconds)}"
    counts = [count(found.runs, "run"), count(found.events, "event")]
    counts += [count(found.operations, "successful request")] if found.operations else []
    counts += (count(number, _FAULT_NOUNS[kind]) for kind, number in found.faults)
    return ", ".join(each.replace(" ", NBSP) for each in (*counts, format_seconds(found.seconds)))


def as_result(found: ProgramVerdict, file: str) -> Result:
    """The result for reports. A deviation has its run, as in `quorate conform`."""
    result = Result(file, "test", "instance", found.outcome, message=answer(found)[0], program=found)
    if found.run is None or (log := found.run.judgement.trace).answer is not Conforms.NO:
        return result
    return replace(result, verdict=conform.as_verdict(log), log=log)


def to_json(found: ProgramVerdict) -> dict[str, Any]:
    """The result as JSON, without the text of the saved files."""
    run = found.run and replace(found.run, files=())
    return {"format": "quorate-test", "version": 1, **encode(replace(found, run=run))}
