"""The brief form of JSON, for scripts and assistants: each answer with its scope, and the changes of each step.

It has the words of the text reports and no states, so it cannot be read back. `outcome` and `exit_code` are those of
the full form; for `show`, of the saved one. Empty members are left out. The topic `formats` lists them.
"""

import json
from collections.abc import Collection, Iterable, Iterator, Sequence

from quorate.report.arrivals import arrival_marks
from quorate.report.explanation import key_steps
from quorate.report.formats.json import BRIEF_FORMAT, JsonObject, diagnostics_to_json, encode
from quorate.report.results import Report, Result
from quorate.report.shared_runs import SharedRun, shared_runs, trace_length
from quorate.report.stored_names import is_about_start
from quorate.report.text import conform, exploration, proof, repair
from quorate.report.text.look import describe_trials
from quorate.report.text.state_changes import brief_text as value_text
from quorate.report.text.summary import result_answer
from quorate.report.text.threads import position_variables
from quorate.report.text.trace import (
    DEFAULT_VIEW,
    continuation_text,
    event_text,
    sent_message_texts,
    shown_variables,
    thread_texts,
    variable_change_texts,
)
from quorate.report.text.verdicts import status_cell
from quorate.report.text.watches import watch_lines
from quorate.source import Diagnostic
from quorate.verdict import (
    Clause,
    Conformance,
    Consistency,
    InductionFailure,
    ObligationResult,
    Outcome,
    PropertyResult,
    Status,
    Trace,
    Verdict,
)
from quorate.verdict.repair import ProofRepair
from quorate.verdict.values import readable_sizes

_VERSION = 1
_MAX_OBLIGATIONS = 5
_ARROW = "->"
_MULTILINE_LISTS = ("results", "runs", "steps", "diagnostics")
"""The lists with a line for each item."""

_RUN_KINDS = {Status.REACHED: "witness", Status.UNKNOWN: "possible"}


def brief_report(report: Report, witnesses: Collection[str] = ()) -> str:
    """A report as text. It has the runs of the `reachable` properties in `witnesses` too."""
    results = [_result_json(each, witnesses, is_row=report.is_project) for each in report.results]
    return _document(report.exit_code, results, diagnostics_to_json(report))


def brief_of_histories(found: Sequence[Consistency], errors: Iterable[Diagnostic], exit_code: int) -> str:
    """The results of `quorate history` as text."""
    return _document(exit_code, list(map(_history_json, found)), diagnostics_to_json(Report((), tuple(errors))))


def _document(exit_code: int, results: list[JsonObject], diagnostics: list[JsonObject]) -> str:
    head = {"format": BRIEF_FORMAT, "version": _VERSION, "exit_code": int(exit_code), "results": results}
    return _format_json(head | _nonempty_members(diagnostics=diagnostics)) + "\n"


def _format_json(data: JsonObject, indent: str = "") -> str:
    """An object on one line, or with a line for each member if it has a long list."""
    if data.keys().isdisjoint(_MULTILINE_LISTS):
        return json.dumps(data)
    lines = []
    for name, value in data.items():
        if name in _MULTILINE_LISTS and value:
            items = ",\n".join(f"{indent}  {_format_json(each, indent + '  ')}" for each in value)
            lines.append(f'"{name}": [\n{items}]')
        else:
            lines.append(f'"{name}": {json.dumps(value)}')
    return "{" + f",\n{indent} ".join(lines) + "}"


def _nonempty_members(**members: object) -> JsonObject:
    return {name: value for name, value in members.items() if value}


# --- results ----------------------------------------------------------------------------------------


def _result_json(result: Result, witnesses: Collection[str], *, is_row: bool) -> JsonObject:
    """A result that passes has no list of properties if it `is_row` of a project."""
    found = _nonempty_members(
        file=result.file, name=result.name, outcome=encode(result.outcome), answer=result_answer(result)[0]
    )
    if (verdict := result.verdict) is None:
        return found
    if result.log is not None:
        return found | _conformance_json(result.log, verdict)
    repair = result.repair
    is_outdated = repair is not None and (repair.repaired is not None or repair.guesses.counterexamples)
    return found | _nonempty_members(
        scope=_scope_json(verdict),
        not_covered=verdict.not_covered,
        violated=[each.name for each in verdict.failures if result.is_new(each)],
        known=result.known,
        unchecked=[each.item.name for each in result.unchecked_entries],
        properties=not (is_row and result.outcome is Outcome.PASSED) and _property_answers(verdict),
        obligations=_obligations_json(verdict),
        repair=repair is not None and _repair_json(repair, result),
        notes=verdict.notes,
        runs=not (is_row and result.outcome in (Outcome.PASSED, Outcome.KNOWN))
        and [*_runs_json(verdict, witnesses), *(() if is_outdated else _failed_proof_runs(verdict))],
        look=_look_json(verdict),
    )


def _look_json(verdict: Verdict) -> JsonObject:
    """The searches beyond the instance."""
    if (look := verdict.look) is None:
        return {}
    larger = verdict.larger
    return _nonempty_members(
        tried=list(describe_trials(look)),
        settings=look.run and look.run.settings,
        command=look.run and look.run.command,
        run=larger is not None and next(_runs_json(larger, ())),
    )


def _scope_json(verdict: Verdict) -> JsonObject:
    """What the verdict covers and assumes. A proof has phrases for its sizes, and an instance has values."""
    covers = verdict.scope
    return _nonempty_members(
        assurance=encode(verdict.assurance),
        instance=[f"{name} {size}" for name, size in readable_sizes(verdict.sizes)],
        bounds_reached=[name for name, states in verdict.census.bounds if states],
        vacuous=[clause.text for clause in verdict.census.vacuous],
        not_taken=not verdict.violations and [each.name for each in verdict.census.actions if not each.taken],
        sizes=covers and covers.sizes,
        networks=covers and covers.networks,
        faults=covers and covers.faults,
        assumptions=list(
            filter(None, (*(covers.assumptions if covers else ()), verdict.size_limit, verdict.assumption))
        ),
        stale_translations=[each.sentence for each in verdict.stale_translations],
        left_out=[*(each.name for each in verdict.left_out), *(covers.uncovered if covers else ())],
    )


def _property_answers(verdict: Verdict) -> dict[str, str]:
    """The answer for each property. A spec can have hundreds of lemmas, so only violated ones are listed."""
    listed = (p for p in verdict.properties if not p.is_error and (p.kind != "lemma" or p.status is Status.VIOLATED))
    return {p.name: status_cell(p, verdict)[0] for p in listed}


def _obligations_json(verdict: Verdict) -> JsonObject:
    unproved = [o for o in verdict.obligations if o.status is not Status.HOLDS]
    first = proof.distinct_failures(sorted(unproved, key=lambda o: (o.failure is None, not o.tried)))[:_MAX_OBLIGATIONS]
    return _nonempty_members(unproved=len(unproved), first=list(map(proof.failure_line, first)))


def _repair_json(found: ProofRepair, result: Result) -> JsonObject:
    is_written = found.repaired is not None and result.verdict is found.repaired
    return {
        "answer": repair.answer(found, result.file if is_written else "")[0],
        "written": is_written,
        **_nonempty_members(
            assumptions=found.assumptions,
            definitions=[definition.text for definition in found.definitions],
            lemmas=[lemma.text for lemma in found.lemmas],
            proofs=found.proofs,
            dropped=found.dropped,
            false_lemmas=[lemma.name for lemma in found.false_lemmas],
            false_guesses=[
                {"at": exploration.location(guess.place), **_shared_run_json(SharedRun(trace, (guess,)), trace)}
                for guess in found.guesses.false
                if (trace := guess.trace)
            ],
            unused_guesses=[
                {"at": exploration.location(guess.place), "reason": guess.reason} for guess in found.guesses.unused
            ],
            open_counterexamples=[_failure_json(o, o.failure) for o in repair.open_counterexamples(found) if o.failure],
            proved=not found.proved and [p.name for p in found.proved_properties],
        ),
    }


def _conformance_json(found: Conformance, verdict: Verdict) -> JsonObject:
    """The members for a log. Its run has only the last steps that were accepted."""
    return _nonempty_members(
        answer=conform.answer_sentence(found),
        scope=_nonempty_members(instance=[" ".join(pair) for pair in found.sizes]),
        event=found.fault and found.fault.text,
        failed=[each for p in verdict.properties if p.status is not Status.HOLDS for each in _reasons_json(p)],
        notes=verdict.notes,
        runs=found.trace
        and [{"kind": "accepted", **_nonempty_members(earlier=found.earlier), **_trace_json(found.trace)}],
    )


def _history_json(found: Consistency) -> JsonObject:
    return _nonempty_members(
        file=found.file,
        model=found.model,
        level=found.level,
        answer=found.answer,
        reason=found.reason or found.message,
        cut=found.cut,
        operations=found.operations,
        key=found.key,
        part=[
            _nonempty_members(
                process=o.name or str(o.process), text=o.text, interval=(o.begin, o.end), at_fault=o.at_fault
            )
            for o in found.part
        ],
        anomalies=encode(found.anomalies),
        notes=found.notes,
    )


# --- runs -------------------------------------------------------------------------------------------


def _runs_json(verdict: Verdict, witnesses: Collection[str]) -> Iterator[JsonObject]:
    """The runs of properties. In a proof, the obligations have them."""
    against = () if verdict.obligations else (*verdict.violations, *verdict.doubts)
    for run in shared_runs(
        [*(p for p in verdict.properties if p in against or p.name in witnesses), *verdict.open_runs]
    ):
        if run.trace is not None:
            yield _shared_run_json(run, run.trace)


def _shared_run_json(run: SharedRun, trace: Trace) -> JsonObject:
    kind = _RUN_KINDS.get(run.results[0].status, "counterexample")
    reasons = [each for result in run.results for each in _reasons_json(result)]
    clauses = tuple(clause for result in run.results for clause in result.clauses)
    found = {"kind": kind, "reached" if kind == "witness" else "failed": reasons, **_trace_json(trace, clauses)}
    if not any(clause.witnesses or clause.because for clause in clauses):
        state = zip(trace.variables, trace.states[-1], strict=True)
        values = {v.full_name: value_text(value) for v, value in state if DEFAULT_VIEW.shows(v) and not v.thread}
        found["last_state"] = values | thread_texts(trace, len(trace.steps), position_variables(trace))
    return found


def _reasons_json(result: PropertyResult) -> list[JsonObject]:
    """An item for each clause of a result, or one for a result without clauses, such as a deadlock."""
    about = _nonempty_members(property=result.name, step=trace_length(result), message=result.message, code=result.code)
    place = _nonempty_members(at=exploration.location(result.place))
    return [about | _clause_json(each) for each in result.clauses] or [about | place]


def _clause_json(clause: Clause) -> JsonObject:
    return _nonempty_members(
        clause=clause.text,
        at=exploration.location(clause.place),
        values={name: value_text(value) for name, value in clause.witnesses},
        because=[_clause_json(each) for each in clause.because],
    )


def _failed_proof_runs(verdict: Verdict) -> Iterator[JsonObject]:
    """The runs that the text report shows for a failed proof."""
    return (_failure_json(o, o.failure) for o in proof.clearest_failures(verdict) if o.failure is not None)


def _failure_json(o: ObligationResult, failure: InductionFailure) -> JsonObject:
    clauses, sizes, given = (
        (failure.clause,) if failure.clause else tuple[Clause, ...](),
        failure.sizes,
        proof.given_facts(failure),
    )
    kind, trace = "counterexample" if failure.reachable and is_about_start(o) else "induction", failure.trace
    if (spurious := failure.spurious) is not None:
        kind, trace, clauses, sizes, given = "spurious", spurious.trace, (spurious.clause,), spurious.sizes, ()
    elif failure.run is not None and failure.run.steps:
        kind, trace, sizes, given = "counterexample", failure.run, failure.larger or sizes, ()
        clauses = failure.run_clauses or tuple(Clause(each.text, (), each.place) for each in clauses)
    return _nonempty_members(
        kind=kind,
        obligation=proof.headline(o),
        means=proof.explain_failure(o, failure),
        suggestions=failure.suggestions,
        instance=[f"{name} {size}" for name, size in readable_sizes(sizes)],
        failed=[{"property": o.property, **_clause_json(each)} for each in clauses] or [{"property": o.property}],
        given=given,
    ) | _trace_json(trace, clauses)


def _trace_json(trace: Trace, clauses: tuple[Clause, ...] = ()) -> JsonObject:
    """The steps of a run, with the variables that the text report shows for these clauses."""
    mentioned, marked = " ".join(exploration.clause_texts(clauses)), arrival_marks(trace)
    shown = shown_variables(trace, DEFAULT_VIEW, mentioned)
    chosen = [(v.full_name, trace.states[0][i]) for i in shown if (v := trace.variables[i]).arbitrary]
    start = [f"{name} = {value_text(value)}" for name, value in (*trace.constants, *chosen)]
    steps = [
        _nonempty_members(
            step=n,
            event=event_text(step, arrow=_ARROW),
            changes=[text for i in shown for text in variable_change_texts(trace, n, i, _ARROW)],
            messages=[text for _, text in sent_message_texts(step)],
            mark=marked.get(n),
            watched=_changed_watch_texts(trace, n),
        )
        for n, step in enumerate(trace.steps, start=1)
    ]
    opening = _nonempty_members(start=start, watched=_changed_watch_texts(trace, 0))
    opening |= _nonempty_members(key_steps=key_steps(trace, clauses))
    return opening | {"steps": steps} | _nonempty_members(then=trace.goes_on and continuation_text(trace))


def _changed_watch_texts(trace: Trace, n: int) -> list[str]:
    return [line.text for line in watch_lines(trace, n) if line.changed]
