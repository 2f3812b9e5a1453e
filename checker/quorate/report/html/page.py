"""Verdicts and traces as one self-contained HTML page: a diagram, the steps as text, and all states.

The texts come from `exploration`, `proof` and `trace`; templates lay them out. The template engine escapes
everything that comes from a spec. The page's security policy allows only its own script and no access to the network.
"""

import base64
import hashlib
import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import cache
from pathlib import Path
from textwrap import dedent
from typing import TYPE_CHECKING, Any

from quorate.report.arrivals import arrival_marks
from quorate.report.explanation import RunExplanation, explain_run, key_steps
from quorate.report.html.diagram import NOWHERE, Diagram, DiagramRow, build_diagram, empty_diagram
from quorate.report.html.openings import TONES, PageHeader, answer_tone, page_headers
from quorate.report.processes import infer_processes, is_of_module, read_messages
from quorate.report.results import KNOWN_GAP, PLAIN, Report, Result, verdict_result
from quorate.report.shared_runs import SharedRun, shared_runs, trace_length
from quorate.report.stored_names import handled_message_type
from quorate.report.text import conform, exploration, proof
from quorate.report.text.coverage import coverage_blocks
from quorate.report.text.guarantees import proof_scope_table
from quorate.report.text.outline import fold_rounds
from quorate.report.text.state_changes import brief_text
from quorate.report.text.state_table import Table, state_tables
from quorate.report.text.style import NBSP, Style, printable
from quorate.report.text.summary import result_answer
from quorate.report.text.trace import (
    View,
    continuation_text,
    event_text,
    fold_as_step,
    fold_text,
    message_text,
    sent_message_texts,
    shown_variables,
    variable_change_texts,
)
from quorate.report.text.verdicts import status_cell
from quorate.report.text.watches import watch_lines
from quorate.support.frozen import frozen
from quorate.support.plurals import count
from quorate.verdict import (
    Assurance,
    Clause,
    Conformance,
    InductionFailure,
    MapValue,
    ObligationResult,
    Place,
    PropertyResult,
    SeqValue,
    ShownValue,
    Status,
    Step,
    Trace,
    Variable,
    Verdict,
)
from quorate.verdict.folds import Fold
from quorate.verdict.proof import UNPROVED_SUGGESTIONS
from quorate.verdict.trace import LONG_RUN
from quorate.verdict.values import sizes_text

if TYPE_CHECKING:
    from jinja2 import Environment
    from markupsafe import Markup

_SHORT_EVENT = 36  # the most characters of an event with arguments in a compact diagram
_WIDE = Style(width=1_000_000)  # the browser wraps lines
_OVERVIEW = 60  # the most steps in the compact diagram of a long run
_MAX_UNFOLDED = 200  # steps of a run


@frozen
class StepRow:
    """One step of a run: its number, the event, changes (variable, text) and messages (text, colour).

    The row of a fold has the number of its last step.
    """

    number: int
    event: str
    changes: tuple[tuple[int, str], ...]
    messages: tuple[tuple[str, int], ...]
    place: str
    slice: DiagramRow
    color: int | None = None  # the colour of the received message
    mark: str = ""  # why that message is repeated or late
    is_fold: bool = False


@frozen
class Summary:
    """A summary of one verdict: its subject, its sentence, the status of each property, its gaps and other notes."""

    about: str
    line: str
    tone: str
    properties: tuple[tuple[str, str, str, str], ...]
    gaps: tuple[str, ...]
    notes: tuple[str, ...]
    details: str = ""


@frozen
class _Violation:
    """One of several violations in a run: its name, its headline, the step that shows it, and its reasons."""

    label: str
    title: str
    step: int
    why: tuple[Clause, ...]
    error: str
    place: Place | None


@frozen
class _RunTexts:
    """A run and its texts, before it is drawn.

    `tone` is bad, expected, warn, plain or good. `why` has the clauses as a tree, `verb` says whether they fail or are
    reached. `handled` has the kinds of messages that actions receive, `given` facts about the first state.
    If there are `several` violations, `why` has the clauses of those at the end of the run. The run of a log or of a
    scenario can end before a `rejected` event.
    """

    title: str
    about: str
    tone: str
    trace: Trace
    why: tuple[Clause, ...] = ()
    verb: str = "fails"
    error: str = ""
    place: Place | None = None
    remarks: tuple[str, ...] = ()
    handled: frozenset[str] | None = None
    start: str = "start"
    given: tuple[str, ...] = ()
    several: tuple[_Violation, ...] = ()
    rejected: str = ""


@frozen
class RunSection:
    """One run with everything that the page shows about it.

    Each of the `variables` has its number, and whether it is shown initially.
    """

    key: str
    run: _RunTexts
    story: RunExplanation
    variables: tuple[tuple[int, Variable, bool], ...]
    diagram: Diagram
    rows: tuple[StepRow, ...]
    tables: tuple[Table, ...]


def html(report: Report) -> str:
    """The page of all results of a report."""
    verdicts = [(_verdict_or_placeholder(result), result) for result in report.results]
    runs = [(n, run) for n, (verdict, result) in enumerate(verdicts) for run in _runs_of_result(verdict, result)]
    runs.sort(key=lambda pair: TONES.index(pair[1].tone))
    links: dict[int, list[tuple[str, str]]] = {}
    for i, (n, run) in enumerate(runs, start=1):
        if run.tone != "good":
            links.setdefault(n, []).append((f"r{i}", run.title))
    summaries = [_summary(verdict, result) for verdict, result in verdicts if result.program is None]
    headers = page_headers(report, links, runs[0][1].tone if runs else "")
    return _render_page([run for _, run in runs], summaries, headers)


def _verdict_or_placeholder(result: Result) -> Verdict:
    """Return the verdict of a result, or else one with an unknown property and the reason."""
    if result.verdict is not None:
        return result.verdict
    why = f"{result.outcome.value}: {result.message}"
    unknown = PropertyResult(result.title, result.kind, Status.UNKNOWN, result.place, message=why)
    return Verdict(result.file, result.name, "none", Assurance.INCONCLUSIVE, (unknown,), reason=why)


def page(found: Sequence[Verdict] | Trace) -> str:
    """The page of verdicts, or of a single trace, as HTML text. The same input always gives the same text."""
    if not isinstance(found, Trace):
        return html(Report(tuple(map(verdict_result, found))))
    return trace_page(found)


def trace_page(trace: Trace, sequel: str = "") -> str:
    """The page of a single trace. `sequel` says how the run goes on, if the trace is only its beginning."""
    steps = count(len(trace.steps), "step")
    title = f"The first {steps} of a run. {sequel}" if sequel else f"A run of {steps}"
    if trace.goes_on:
        title += f": {continuation_text(trace)}"
    return _render_page([_RunTexts(title, "", "plain", trace)], [], [])


def _render_page(runs: Sequence[_RunTexts], summaries: Sequence[Summary], top: Sequence[PageHeader]) -> str:
    titles = [*(each.title for each in top), *(run.title for run in runs), "; ".join(s.about for s in summaries)]
    title = titles[0] or "Nothing was checked"
    sections = [_build_section(f"r{i}", run) for i, run in enumerate(runs, start=1)]
    data = [_script_data(section) for section in sections]
    return render(
        "trace.html",
        "trace.js",
        title=title,
        openings=top,
        sections=sections,
        summaries=summaries,
        data=data,
        nowhere=NOWHERE,
        overview=_OVERVIEW,
        long_run=LONG_RUN,
    )


# --- templates --------------------------------------------------------------------------------------


def render(template: str, script: str, **values: Any) -> str:
    """A page from a template, with its style sheet and script included. No other script can run on the page."""
    code = _read_asset("common.js") + _read_asset(script)
    digest = base64.b64encode(hashlib.sha256(code.encode()).digest()).decode()
    return (
        _jinja_environment()
        .get_template(template)
        .render(style=_read_asset("page.css"), code=code, digest=digest, **values)
    )


def _read_asset(name: str) -> str:
    return (Path(__file__).parent / "templates" / name).read_text(encoding="utf-8")


@cache
def _jinja_environment() -> Environment:
    from jinja2 import Environment, FileSystemLoader, StrictUndefined

    environment = Environment(
        loader=FileSystemLoader(Path(__file__).parent / "templates"),
        autoescape=True,
        undefined=StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
        keep_trailing_newline=True,
    )
    environment.filters["watch_lines"] = watch_lines
    environment.filters["short_event"] = _short_event
    environment.filters["plain"] = printable
    environment.filters["value"] = lambda value: printable(brief_text(value))
    environment.filters["at"] = exploration.location
    environment.filters["words"] = re.compile(
        r"(?<=[a-z_])(?=[A-Z])|(?<=::)|(?<=_)(?=[a-z])"
    ).split  # where a name can wrap
    environment.filters["with_code"] = _backticks_to_html
    return environment


def _short_event(step: Step) -> str:
    """The event of a step, without its arguments and the fields of its message if these make it long."""
    if len(whole := event_text(step)) <= _SHORT_EVENT or step.kind in ("partition", "heal"):
        return whole
    if step.process is not None and step.process.kind != "fault":
        return event_text(replace(step, process=replace(step.process, choices=(), late=())), "stored")
    if (received := step.received) is not None:
        received = replace(received, fields=tuple(each for each in received.fields if each[0] in ("from", "to")))
    return event_text(replace(step, arguments=(), received=received))


def _backticks_to_html(text: str) -> Markup:
    """The text as HTML, with code between backticks as elements."""
    from markupsafe import Markup, escape

    return Markup(re.sub(r"`([^`]+)`", r"<code>\1</code>", str(escape(text))))


# --- runs -----------------------------------------------------------------------------------------


def _runs_of_result(verdict: Verdict, result: Result) -> Iterator[_RunTexts]:
    runs = _runs_of_verdict(verdict, result.known)
    log = result.log
    return runs if log is None else (_end_with_rejected_event(run, log) for run in runs)


def _end_with_rejected_event(run: _RunTexts, log: Conformance) -> _RunTexts:
    if log.fault is None:
        return run
    start = f"after {count(log.earlier, 'step')}" if log.earlier else run.start
    rejected = dedent("\n".join(conform.rejected_event_lines(log.fault, _WIDE))).replace("\n\n", "\n")
    return replace(run, title=conform.answer(log)[0], error="", start=start, rejected=rejected)


def _runs_of_verdict(verdict: Verdict, known: Sequence[str]) -> Iterator[_RunTexts]:
    """The runs of a verdict: counterexamples, counterexamples to induction, and witnesses."""
    results = [p for p in verdict.properties if not verdict.obligations or p.status is Status.REACHED]
    for run in shared_runs([*verdict.open_runs, *results]):
        if run.trace is not None:
            yield _texts_for_shared_run(run, run.trace, verdict, _subject_line(verdict, run.results[-1]), known)
    for o in verdict.obligations:
        if o.failure is not None:
            for each in _texts_for_obligation(o, o.failure, verdict):
                yield _mark_as_known(each) if o.property in known else each


def _mark_as_known(run: _RunTexts) -> _RunTexts:
    return replace(run, title=f"{run.title} (known violation)", tone="expected")


def _texts_for_shared_run(
    shared: SharedRun, trace: Trace, verdict: Verdict, about: str, known: Sequence[str]
) -> _RunTexts:
    runs = [_texts_for_property(result, trace, verdict, about, known) for result in shared.results]
    if len(runs) == 1:
        return runs[0]
    several = tuple(
        _Violation(printable(shared.label(result)), run.title, trace_length(result), run.why, run.error, run.place)
        for result, run in zip(shared.results, runs, strict=True)
    )
    title, tone = "; ".join(run.title for run in runs), min((run.tone for run in runs), key=TONES.index)
    return _RunTexts(
        title, about, tone, trace, shared.last_clauses, handled=_handled_message_types(verdict), several=several
    )


def _texts_for_property(
    result: PropertyResult, trace: Trace, verdict: Verdict, about: str, known: Sequence[str]
) -> _RunTexts:
    expected = result in verdict.violations and result not in verdict.failures
    reached = result.status is Status.REACHED
    title = exploration.headline(result, verdict) + (", as expected" if expected else "")
    error = result.message + (f" [{result.code}]" if result.code else "")
    tone = "good" if reached else "expected" if expected else "warn" if result.status is Status.UNKNOWN else "bad"
    run = _RunTexts(printable(title), about, tone, trace, result.clauses, handled=_handled_message_types(verdict))
    run = _mark_as_known(run) if result.name in known else run
    if result.is_scenario and "` is not possible" in result.message:
        run = replace(run, rejected=printable(result.message))
    return replace(run, verb="reached" if reached else "fails", error=printable(error), place=result.place)


def _handled_message_types(verdict: Verdict) -> frozenset[str] | None:
    names = [action.name for action in verdict.census.actions] or [o.action for o in verdict.obligations if o.action]
    return frozenset(map(handled_message_type, names)) if names else None


def _texts_for_obligation(o: ObligationResult, failure: InductionFailure, verdict: Verdict) -> Iterator[_RunTexts]:
    sizes = sizes_text(failure.sizes)
    about = printable(f"{verdict.spec}, a counterexample with {sizes}") if sizes else _subject_line(verdict)
    why = (failure.clause,) if failure.clause else ()
    notes = [f"Means: {proof.explain_failure(o, failure)}."]
    notes += [f"Try: {suggestion}" for suggestion in failure.suggestions]
    if failure.suggestions:
        notes.append(f"Note: {UNPROVED_SUGGESTIONS}.")
    tone = "bad" if failure.reachable else "warn"
    title = printable(proof.headline(o))
    section = tuple(map(printable, notes))
    handled = _handled_message_types(verdict)
    if spurious := failure.spurious:
        about = printable(f"{verdict.spec}, on the set of all sent messages: {sizes_text(spurious.sizes)}")
        yield _RunTexts(title, about, tone, spurious.trace, (spurious.clause,), handled=handled, remarks=section)
        return
    if failure.run is not None and failure.run.steps:
        yield _RunTexts(
            f"{title}: a run from an initial state that violates it",
            printable(f"{verdict.spec}, a run with {sizes_text(failure.larger)}") if failure.larger else about,
            "bad",
            failure.run,
            failure.run_clauses or tuple(Clause(each.text, (), each.place) for each in why),
            handled=handled,
            remarks=section,
        )
    start, given = "a state that satisfies all assumptions", tuple(map(printable, proof.given_facts(failure)))
    run = _RunTexts(title, about, tone, failure.trace, why, handled=handled)
    yield replace(run, place=o.place, remarks=section, start=start, given=given)


def _subject_line(verdict: Verdict, result: PropertyResult | None = None) -> str:
    if verdict.obligations or verdict.graph is not None:
        return printable(f"{verdict.spec}, {verdict.instance}")
    if not verdict.instance:  # the file has an error
        return printable(verdict.spec)
    return printable(exploration.instance_title(verdict, result).replace(NBSP, " "))


def _summary(verdict: Verdict, result: Result) -> Summary:
    line, tone = result_answer(result)[0], answer_tone(result)
    rows = []
    for p in verdict.properties:
        words, shade = status_cell(p, verdict) if result.log is None else conform.status_cell(p, result.log)
        if p.name in result.known:
            words, shade = f"{words} ({KNOWN_GAP if p.status is Status.UNKNOWN else 'known violation'})", "plain"
        rows.append((printable(p.name), "" if p.kind == "deadlock" else p.kind, printable(words), shade))
    if result.log is not None:
        details = conform.report(replace(result.log, trace=None), PLAIN)
        return Summary(_subject_line(verdict), printable(line), tone, tuple(rows), (), (), details)
    details = proof_scope_table(verdict, PLAIN) or "\n\n".join(coverage_blocks(verdict, PLAIN, full=True))
    gaps = tuple(map(printable, verdict.not_covered))
    notes = tuple(map(printable, (*exploration.idle_action_notes(verdict), *exploration.remarks(verdict))))
    return Summary(_subject_line(verdict), printable(line), tone, tuple(rows), gaps, notes, details)


# --- one run ----------------------------------------------------------------------------------------


def _build_section(key: str, run: _RunTexts) -> RunSection:
    is_tla = is_of_module(run.trace)
    of_nodes = infer_processes(run.trace) if is_tla else run.trace
    why = [_without_plain_numbers(clause, run.trace) for clause in run.why]
    drawn = build_diagram(of_nodes, why, None if is_tla else run.handled) if of_nodes else empty_diagram(run.trace)
    rows = tuple(_step_rows(run, of_nodes or run.trace, drawn))
    mentioned = " ".join(exploration.clause_texts(sum((each.why for each in run.several), run.why)))
    listed = ((i, v) for i, v in enumerate(run.trace.variables) if v.thread is None or v.thread.kind != "local")
    variables = tuple((i, v, View().shows(v, mentioned)) for i, v in listed)
    return RunSection(key, run, explain_run(run.trace, run.why), variables, drawn, rows, state_tables(run.trace))


def _without_plain_numbers(clause: Clause, trace: Trace) -> Clause:
    """The clause with a number as a witness only if it may be a node: a bound name whose entry the clause reads."""
    first = {variable.name: value for variable, value in zip(trace.variables, trace.states[0], strict=True)}
    nodes = {key for part in clause.reads for key in part.keys[:1] if _has_entries(first.get(part.variable))}
    witnesses = (
        (name, value)
        for name, value in clause.witnesses
        if type(value) is not int or (value in nodes and name.isidentifier() and name not in first)
    )
    return replace(clause, witnesses=tuple(witnesses))


def _has_entries(value: ShownValue) -> bool:
    return isinstance(value, MapValue) or (isinstance(value, SeqValue) and bool(value.items))


def _step_rows(run: _RunTexts, of_nodes: Trace, drawn: Diagram) -> Iterator[StepRow]:
    """`of_nodes` has the messages of the steps."""
    trace, colors, marked = run.trace, dict(drawn.colors), arrival_marks(of_nodes)
    opening = [(-1, fact) for fact in run.given]
    opening += [(-1, f"{name} = {brief_text(value)}") for name, value in trace.constants]
    opening += [
        (i, f"{v.full_name} = {brief_text(trace.states[0][i])}") for i, v in enumerate(trace.variables) if v.arbitrary
    ]
    yield StepRow(0, run.start, tuple((i, printable(line)) for i, line in opening), (), "", drawn.slices[0])
    is_folded = len(trace.steps) > _MAX_UNFOLDED
    for n in fold_rounds(trace, key_steps(trace, run.why)) if is_folded else range(1, len(trace.states)):
        if isinstance(n, Fold):
            changes = _change_texts(fold_as_step(trace, n), 1)
            yield StepRow(n.steps[-1], fold_text(n), changes, (), "", DiagramRow(), is_fold=True)
            continue
        step, changes = trace.steps[n - 1], _change_texts(trace, n)
        sent = tuple((line, colors.get(name, 0)) for name, line in sent_message_texts(step))
        read = read_messages(of_nodes.steps[n - 1])
        received = of_nodes.steps[n - 1].received or next(iter(read), None)
        color = None if received is None else colors.get(received.name)
        yield StepRow(
            n,
            event_text(step),
            changes,
            (*((printable(f"reads {message_text(each)}"), colors[each.name]) for each in read), *sent),
            exploration.location(step.place),
            drawn.slices[n],
            color,
            marked.get(n, ""),
        )


def _change_texts(trace: Trace, n: int) -> tuple[tuple[int, str], ...]:
    shown = shown_variables(trace, View(full=True))
    variables = (i for i in shown if not trace.variables[i].network)  # networks are shown as sent messages
    return tuple((i, line) for i in variables for line in variable_change_texts(trace, n, i))


# --- the state at each step -------------------------------------------------------------------------


def _script_data(section: RunSection) -> dict[str, Any]:
    """Data for the script: the initial text of each cell, then the cells that each row changes."""
    cells = [cell for table in section.tables for row in table.rows for cell in row.cells]
    texts = [[cell.text_in(section.run.trace, row.number) for cell in cells] for row in section.rows]
    steps = [
        [[k, new] for k, (old, new) in enumerate(zip(texts[n], texts[n + 1], strict=True)) if old != new]
        for n in range(len(texts) - 1)
    ]
    return {"start": texts[0], "steps": steps}
