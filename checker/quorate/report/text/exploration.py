"""An exploration as text: counterexamples, the answer with its scope, a table of properties, and statistics.

Every "holds" states its scope.
"""

from collections.abc import Iterator, Sequence

from quorate.report.explanation import key_steps
from quorate.report.shared_runs import SharedRun, shared_runs
from quorate.report.text.coverage import coverage_blocks
from quorate.report.text.explanation import render_ending
from quorate.report.text.state_changes import brief_text
from quorate.report.text.style import (
    NBSP,
    Cell,
    Style,
    Tone,
    format_seconds,
    paint_answer,
    printable,
    table,
    wrap,
    wrap_advice,
)
from quorate.report.text.trace import DEFAULT_VIEW, View, continuation_text, render_trace, state_lines
from quorate.report.text.translations import name_stale_translations
from quorate.report.text.unchecked import entry_names, unchecked_warning
from quorate.support.plurals import count
from quorate.verdict import (
    Assurance,
    Clause,
    Contribution,
    Expectation,
    Outcome,
    Place,
    PropertyResult,
    Status,
    Trace,
    Verdict,
)
from quorate.verdict.agenda import NO_DEADLOCK
from quorate.verdict.check import FAILED_ASSERTION, checklist, open_run_gap, property_gaps, unchecked, uncovered
from quorate.verdict.notes import is_gap_note
from quorate.verdict.trace import LONG_RUN
from quorate.verdict.values import readable_sizes
from quorate.verdict.words import Word, engine_name, scope_of_property, word_of_property, word_of_verdict

_ERRORS = {"undefined": "undefined operation", "range": "value out of its range"}
_LIMITS = ("crashes", "timeouts", "partitions", "messages")
_MAX_NAMES = 6
_FALSE_LEMMA = (
    "a false lemma breaks the proof, but the design may be right: correct the lemma, "
    "or add `check without lemmas` to the instance to test the other properties"
)

PART_OF_A_PROOF = "the selected obligations hold, but this is not a proof of the spec"

PROOF_SCOPES = {Assurance.PROVED: " for every size", Assurance.INDUCTIVE: ": inductive for this instance"}
"""The scopes of proofs, to follow their words."""


def report(verdict: Verdict, style: Style, view: View = DEFAULT_VIEW, witness: frozenset[str] = frozenset()) -> str:
    """The complete report: violations with their traces, the verdict line, tables, and statistics.

    `witness` names the `reachable` properties whose witnesses are shown as traces too.
    """
    against = (*verdict.violations, *verdict.doubts)
    traced = [p for p in verdict.properties if p in against or (p.name in witness and p.trace)]
    blocks = render_results([*traced, *verdict.open_runs], verdict, style, view) or [
        style.paragraph(instance_title(verdict), "strong")
    ]
    blocks.append(paint_answer(answer(verdict), style))
    undecided = [] if view.full else _undecided_after_violation(verdict)
    rows = [p for p in verdict.properties if p not in undecided]
    if verdict.contributions or any(p not in traced for p in rows):
        blocks.append(_property_table(rows, verdict, style))
    if undecided:
        names = abbreviate_names([p.name for p in undecided])
        blocks.append("\n".join(_wrap_note(f"not decided: {names}", style, "warn")))
    counted = verdict.census.actions and verdict.census.states and not verdict.census.reduced
    if counted and (view.full or verdict.assurance is not Assurance.VIOLATED):
        blocks.append(_action_table(verdict, style))
    blocks += coverage_blocks(verdict, style, full=view.full)
    blocks.append("\n".join(_note_lines(verdict, style)))
    blocks.append("\n".join(style.paint(style.fit_to_terminal(line), "soft") for line in _statistics_lines(verdict)))
    return "\n\n".join(block for block in blocks if block)


def instance_title(verdict: Verdict, result: PropertyResult | None = None) -> str:
    """The spec, the instance and its sizes, or those for the run of a `result`, as text for `wrap`."""
    sizes = ", ".join(
        NBSP.join((name, "<=", size) if name in _LIMITS else (name, size))
        for name, size in readable_sizes(verdict.sizes if result is None else verdict.sizes_of(result))
    )
    return f"{printable(verdict.spec)}, instance {printable(verdict.instance)}" + (f": {sizes}" if sizes else "")


# --- the verdict line -------------------------------------------------------------------------------


def answer(verdict: Verdict) -> Cell:
    """The word of the verdict with its scope or reason on one line, and its tone."""
    return name_stale_translations(_answer(verdict), verdict)


def _answer(verdict: Verdict) -> Cell:
    word = word_of_verdict(verdict)
    rest, tone = _verdict_details(word, verdict)
    is_universal = any(p.status in (Status.HOLDS, Status.UNREACHED) for p in verdict.properties)
    if verdict.assumes_view and (is_universal or _assertions_hold(verdict)):
        is_first = word is Word.HOLDS and verdict.assurance is Assurance.EXHAUSTIVE
        rest = _view_assumption_text(verdict) + rest if is_first else rest + _view_assumption_text(verdict)
        tone = "bad" if tone == "bad" else "warn"
    if gap := open_run_gap(verdict):
        rest += printable(f"; warning: {gap}")
        tone = "bad" if tone == "bad" else "warn"
    if not uncovered(verdict) and (entries := unchecked(verdict)):
        return f"{word}{rest}; not fully checked: {abbreviate_names(entry_names(entries))}", "warn"
    return word + rest, tone


def _assertions_hold(verdict: Verdict) -> bool:
    return verdict.checks_assertions and verdict.assurance is Assurance.EXHAUSTIVE


def _view_assumption_text(verdict: Verdict) -> str:
    return printable(f", {verdict.assumption}") if verdict.assumes_view else ""


def _verdict_details(word: Word, verdict: Verdict) -> Cell:
    """The text that follows the word of a verdict."""
    if word is Word.UNKNOWN:
        return f": {_unknown_reason(verdict)}", "warn"
    if verdict.failures:
        return f": {_list_outcomes(verdict.failures, verdict)}{_shorter_run_caveat(verdict)}", "bad"
    if unmet := [e for e in verdict.expectations if e.met is False]:
        return f" expectation: {'; '.join(map(_expectation_text, unmet))}", "bad"
    expected = _expected_violations_text(verdict)
    match verdict.assurance:
        case Assurance.VIOLATED:
            return expected, "good"
        case Assurance.EXHAUSTIVE:
            return qualify_success((f"{expected}; " if expected else ": ") + _exhaustive_scope_text(verdict), verdict)
        case _ if expected:
            return f"{expected}; {_no_violation_text(verdict)}", "warn"
        case Assurance.BOUNDED:
            return f" up to depth {verdict.depth_bound}: {_bounded_scope_text(verdict)}", "warn"
        case scope:
            return PROOF_SCOPES[scope], "good"


def _unknown_reason(verdict: Verdict) -> str:
    """The reason why there is no answer, and what is known."""
    outcome = verdict.outcome
    if outcome is Outcome.NOTHING:
        return f"nothing to check, because the spec has no properties; {_state_count_text(verdict)}"
    if verdict.assurance is Assurance.SELECTED and any(result.is_scenario for result in verdict.properties):
        scenarios = "the scenarios hold" if outcome is Outcome.PASSED else f"not decided: {_undecided_names(verdict)}"
        return f"{scenarios}; no property was checked"
    if verdict.assurance is Assurance.SELECTED:
        return PART_OF_A_PROOF
    word = Word.VIOLATED if _has_violating_run(verdict) else Word.UNREACHABLE
    expected = f"{word}{_expected_violations_text(verdict)}; " if verdict.violations else ""
    if entries := uncovered(verdict):
        found = expected.removesuffix("; ") or _no_violation_text(verdict)
        return f"{printable(unchecked_warning(entries, verdict))}; {found}"
    if verdict.assurance is Assurance.INCONCLUSIVE and _is_partly_decided(verdict):
        return f"{verdict.reason}; {expected}not decided: {_undecided_names(verdict)}"
    if verdict.assurance is Assurance.INCONCLUSIVE:
        return f"{verdict.reason or 'no reason given'}; {_no_violation_text(verdict)}"
    if outcome is Outcome.PASSED:
        return _no_violation_text(verdict)
    is_interrupted = outcome is Outcome.INTERRUPTED
    reason = (
        "interrupted before the end of the check" if is_interrupted else f"not decided: {_undecided_names(verdict)}"
    )
    return f"{reason}; {expected}{_no_violation_text(verdict)}"


def _has_violating_run(verdict: Verdict) -> bool:
    return any(result.status is Status.VIOLATED for result in verdict.violations)


def _expected_violations_text(verdict: Verdict) -> str:
    """The expected violations, to follow their word. Empty if there are none."""
    if not _has_violating_run(verdict):
        return f" as expected: {', '.join(p.name for p in verdict.violations)}" if verdict.violations else ""
    has_ended_search = verdict.assurance is Assurance.VIOLATED or bool(verdict.contributions)
    outcomes = _list_outcomes(verdict.violations, verdict)
    return f" as expected: {outcomes}{_shorter_run_caveat(verdict) * has_ended_search}"


def _no_violation_text(verdict: Verdict) -> str:
    """The part of the instance in which the search has found no further violation."""
    none = "no other violation" if _has_violating_run(verdict) else "no violation"
    match verdict.assurance:
        case Assurance.SAMPLED:
            how = "with random values" if verdict.seed is None else "on random walks"
            return f"{none} in the sample: {count(verdict.census.states, 'state')} seen {how}"
        case Assurance.BOUNDED:
            return f"{none} to depth {verdict.depth_bound}: {_bounded_scope_text(verdict)}"
        case Assurance.EXHAUSTIVE:
            return f"{none} in {_exhaustive_scope_text(verdict)}"
        case _:
            return f"{none} {_partial_scope_text(verdict)}"


def _shorter_run_caveat(verdict: Verdict) -> str:
    runs = (p for p in verdict.failures or verdict.violations if p.status is Status.VIOLATED and not p.is_scenario)
    how = " or ".join(dict.fromkeys(filter(None, (_why_not_shortest(p, verdict) for p in runs))))
    return f"; the search is {how}, so a shorter run may exist" if how else ""


def _why_not_shortest(result: PropertyResult, verdict: Verdict) -> str:
    """Why the run of a result need not be a shortest one, or else nothing."""
    source = verdict.source(result)
    if source.census.reduced:
        return "reduced"
    if verdict.assumes_view:
        return "under a view"
    return "steered" if verdict.steered else "random" if source.seed is not None else ""


def _is_partly_decided(verdict: Verdict) -> bool:
    """Whether a search has shown that a property holds or is violated, and another one has followed or taken turns."""
    shown = any(p.status is Status.HOLDS and not p.is_scenario for p in verdict.properties) or verdict.violations
    is_whole = all(p.status is not Status.UNKNOWN for p in verdict.properties)
    return bool(shown and (verdict.contributions or (verdict.cut and is_whole)))


def _undecided_names(verdict: Verdict) -> str:
    properties = [p.name for p in verdict.properties if p.status is Status.UNKNOWN]
    return abbreviate_names(
        properties or entry_names([each for each in checklist(verdict) if each.is_open]) or ["errors"]
    )


def abbreviate_names(names: Sequence[str]) -> str:
    """A list of properties that is short enough for a sentence."""
    listed = ", ".join(map(printable, names[:_MAX_NAMES]))
    return listed + f" and {len(names) - _MAX_NAMES} more" * (len(names) > _MAX_NAMES)


def _exhaustive_scope_text(verdict: Verdict) -> str:
    """The scope of a complete search. The reduced engine may leave deadlocks open, even if a plain search decided."""
    if not verdict.census.states and any(p.kind == "assumption" for p in verdict.properties):
        return "the assumptions are true; the configuration has no behaviour"
    reduced = verdict.census.reduced
    covered = f"every reachable state, covered by {_state_count_text(verdict)}"
    every = "all of" if verdict.census.upper_bound else "all"
    states = covered if reduced else f"{every} {_state_count_text(verdict)}, depth {verdict.census.depth:,}"
    if verdict.depth_limit:
        states += printable(f", within the depth that `{verdict.depth_limit}` allows")
    is_open = (reduced or verdict.engine == "reduced") and all(p.kind != "deadlock" for p in verdict.properties)
    deadlocks = ", except for deadlocks" if is_open and NO_DEADLOCK.name not in verdict.unchecked else ""
    return f"{states}; exhaustive for this instance{deadlocks}"


def qualify_success(success: str, verdict: Verdict) -> Cell:
    """The line for a success, with undecided expectations, and liveness that is vacuous or only within the bounds."""
    limits = "".join(f"; {gap}" for gap in property_gaps(verdict))
    limits += "".join(f"; {_expectation_text(each)}" for each in verdict.expectations if each.met is None)
    return success + printable(limits), "warn" if limits else "good"


def _list_outcomes(results: tuple[PropertyResult, ...], verdict: Verdict) -> str:
    return ", ".join(_outcome_text(result) + _beyond_text(result, verdict) for result in results)


def _beyond_text(result: PropertyResult, verdict: Verdict) -> str:
    """The settings that the run of a result needs, if it is beyond the instance."""
    run = verdict.larger_run(result)
    return printable(f" (beyond this instance, with {', '.join(run.settings)})") if run else ""


def _error_name(result: PropertyResult) -> str:
    return "failed assertion" if result.code == FAILED_ASSERTION else _ERRORS[result.kind]


def _outcome_text(result: PropertyResult) -> str:
    if result.is_error:
        return f"{_error_name(result)} {_trace_length_phrase(result)}"
    if result.status is Status.UNREACHED:
        return f"{result.name} is unreachable"
    return f"{result.name} {_trace_length_phrase(result) or 'is violated'}"


def _state_count_text(verdict: Verdict, noun: str = "reachable state") -> str:
    """The number of states, and the sorts of the symmetry reduction."""
    *others, last = [printable(sort) for sort in verdict.census.symmetry] or [""]
    sorts = f"{', '.join(others)} and {last}" if others else last
    noun = "reduced state" if verdict.census.reduced else noun
    merged = " and ".join(filter(None, (verdict.view and "the view", sorts and f"symmetry of {sorts}")))
    at_most = "at most " * verdict.census.upper_bound
    return at_most + count(verdict.census.states, noun) + (f" up to {merged}" if merged else "")


def _partial_scope_text(verdict: Verdict) -> str:
    census = verdict.census
    if verdict.seed is not None:
        return f"in {count(census.transitions, 'random step')}"
    if census.reduced:
        return f"among {_state_count_text(verdict)}" + f", {census.frontier:,} of them not yet explored" * bool(
            census.frontier
        )
    waiting = f", {count(census.frontier, 'state')} not yet explored" if census.frontier else ""
    if not census.states:  # bounded model checking counts none, and may not have finished depth 0
        return f"to depth {census.depth:,}" if census.depth else "so far"
    return f"among {_state_count_text(verdict, 'state')} to depth {census.depth:,}{waiting}"


def _bounded_scope_text(verdict: Verdict) -> str:
    census = verdict.census
    beyond = f", {census.frontier:,} of them not explored further" if census.frontier else ""
    return f"{_state_count_text(verdict, 'state')}{beyond}"


def _trace_length_phrase(result: PropertyResult) -> str:
    """`after 12 steps`, `in the initial state` or `if steps 3 to 5 repeat forever`. Empty if there is no trace."""
    if result.trace is None:
        return ""
    if result.trace.goes_on:
        return f"if {continuation_text(result.trace)}"
    steps = len(result.trace.steps)
    return f"after {count(steps, 'step')}" if steps else "in the initial state"


# --- one property -----------------------------------------------------------------------------------


def render_result(result: PropertyResult, verdict: Verdict, style: Style, view: View = DEFAULT_VIEW) -> str:
    """The report for one property: a headline, its trace, and the clauses that fail."""
    return _render_run(SharedRun(result.trace, (result,)), verdict, style, view)


def render_results(
    results: Sequence[PropertyResult], verdict: Verdict, style: Style, view: View = DEFAULT_VIEW
) -> list[str]:
    """The reports for several properties. Those that the same run violates share a report."""
    return [_render_run(run, verdict, style, view) for run in shared_runs(results)]


def _render_run(run: SharedRun, verdict: Verdict, style: Style, view: View) -> str:
    paragraphs = ["\n".join(_headlines(run, verdict, style)), *run_paragraphs(run, style, view)]
    if larger := verdict.larger_run(run.results[-1]):
        lines = (line for note in larger.advice for line in wrap_advice(printable(note), style.width - 2))
        paragraphs.append("\n".join(f"  {line}" for line in lines))
    return "\n\n".join(paragraphs)


def run_paragraphs(run: SharedRun, style: Style, view: View) -> Iterator[str]:
    """The paragraphs below the headlines of a run. A long run begins with its clauses, and ends with its nodes."""
    if run.trace is None:
        yield from _reason_blocks(run, style)
    elif len(run.trace.steps) < LONG_RUN:
        yield from _trace_blocks(run, run.trace, style, view)
        yield from _reason_blocks(run, style)
    else:
        yield from _reason_blocks(run, style)
        yield from _trace_blocks(run, run.trace, style, view)
        yield from render_ending(run.trace, run.last_clauses, style, view)


def _trace_blocks(run: SharedRun, trace: Trace, style: Style, view: View) -> Iterator[str]:
    """The trace, and the states that explain it."""
    mentioned = " ".join(text for result in run.results for text in clause_texts(result.clauses))
    yield render_trace(trace, style, view, mentioned, key_steps(trace, run.last_clauses))
    ends = {len(p.trace.steps) for p in run.results if p.trace and _needs_last_state(p) and not view.full}
    yield from (_state_block(trace, n, style, view) for n in sorted(ends))


def _reason_blocks(run: SharedRun, style: Style) -> Iterator[str]:
    for result in run.results:
        if why := list(_reason_lines(result, style)):
            label = ["  " + style.paint(printable(run.label(result)), "strong")] if len(run.results) > 1 else []
            yield "\n".join(label + why)


def _headlines(run: SharedRun, verdict: Verdict, style: Style) -> Iterator[str]:
    for result in run.results:
        expected = result in verdict.violations and result not in verdict.failures
        is_elsewhere = result.status is Status.VIOLATED and result.trace is None and verdict.engine == "prover"
        about = f" ({instance_title(verdict, result)})" if result is run.results[-1] and not is_elsewhere else ""
        opening = f"{headline(result, verdict)}{', as expected' if expected else ''}{about}"
        good = expected or result.status is Status.REACHED
        yield style.paragraph(opening, "good" if good else "warn" if result in verdict.open_runs else "bad")


def _state_block(trace: Trace, n: int, style: Style, view: View) -> str:
    last = "state before and after the loop" if trace.loop and not trace.repeats else "last state"
    which = last if n == len(trace.steps) else f"state after step {n}"
    return "\n".join([f"  The {which}:", *state_lines(trace, n, style, view, indent=4)])


def _needs_last_state(result: PropertyResult) -> bool:
    """Whether the complete last state is needed to explain the result, because no witness explains it."""
    if result.kind == "deadlock" or result.is_error:
        return True
    explained = any(clause.witnesses or clause.because for clause in result.clauses)
    return result.status is Status.VIOLATED and bool(result.clauses) and not explained


def headline(result: PropertyResult, verdict: Verdict, word_for_lemma: str = "lemma") -> str:
    """The result for one property, as a sentence without a full stop."""
    when = _trace_length_phrase(result)
    match result.status, result.kind:
        case Status.REACHED, _:
            return f"{result.name} is reached {when}"
        case Status.UNREACHED, _ if verdict.source(result).census.reduced:
            return f"{result.name} is unreachable: no reachable state is a witness"
        case Status.UNREACHED, _:
            return (
                f"{result.name} is unreachable: none of the {_state_count_text(verdict)} "
                f"is a witness{_view_assumption_text(verdict)}"
            )
        case Status.UNKNOWN, kind if kind in _ERRORS and result.trace:
            return f"Possible {_error_name(result)} {when}"
        case Status.UNKNOWN, _:
            return f"{result.name} may be violated: {continuation_text(result.trace)}" if result.trace else result.name
        case _, "deadlock":
            return f"Deadlock {when}: {deadlock_reason(result)}"
        case _, kind if kind in _ERRORS:
            return f"{_error_name(result).capitalize()} {when}"
        case _, "step" if result.message:  # a log deviates, and the trace has only the accepted steps
            return f"{result.name}: {result.message}"
        case _, "step" if result.trace is not None:
            return f"{result.name} is violated by step {len(result.trace.steps)}"
        case _, "lemma":
            return f"The {word_for_lemma} {result.name} is violated {when}".rstrip()
        case _:
            return f"{result.name} is violated {when}".rstrip()


def deadlock_reason(result: PropertyResult) -> str:
    """What makes the state a deadlock. The message of the result names the faults that are enabled."""
    return "only faults are enabled" if result.message else "no step is enabled"


def clause_texts(clauses: tuple[Clause, ...]) -> Iterator[str]:
    """The texts of clauses and of their reasons."""
    for clause in clauses:
        yield clause.text
        yield from clause_texts(clause.because)


def _reason_lines(result: PropertyResult, style: Style) -> Iterator[str]:
    """The clauses that fail, with their witnesses; for an error in the spec, its message and place."""
    if result.is_error:
        code = f" [{result.code}]" if result.code else ""
        yield from labelled_lines("error:", result.message + code, result.place, style)
        if result.place and result.place.text:
            yield style.fit_to_terminal(" " * 11 + style.paint(printable(result.place.text.strip()), "soft"))
    elif result.message and result.kind != "step":
        yield from labelled_lines("note:", result.message, None, style)
    for clause in result.clauses:
        yield from labelled_lines(
            "reached:" if result.status is Status.REACHED else "fails:", clause.text, clause.place, style
        )
        yield from witness_lines(clause, style, indent=11)


def labelled_lines(label: str, text: str, place: Place | None, style: Style) -> Iterator[str]:
    """A label and a text in columns, with the place at the end of the line or on its own line."""
    pieces = wrap(printable(text), style.width - 11, indent=2)
    lines = [f"  {label:<9}" + style.paint(pieces[0], "strong")]
    lines += [" " * 11 + style.paint(piece, "strong") for piece in pieces[1:]]
    where = location(place)
    if where and len(pieces) == 1 and 11 + len(pieces[0]) + 4 + len(where) <= style.width:
        lines[0] += " " * min(8, style.width - 11 - len(pieces[0]) - len(where)) + style.paint(where, "soft")
    elif where:
        lines.append(" " * 11 + style.paint(f"at {where}", "soft"))
    yield from lines


def location(place: Place | None) -> str:
    """The file and line of a place, or an empty text."""
    return "" if place is None else printable(place.location)


def witness_lines(clause: Clause, style: Style, indent: int) -> Iterator[str]:
    def bound(part: Clause) -> str:
        return ", ".join(f"{name} = {brief_text(value)}" for name, value in part.witnesses)

    if clause.witnesses:
        for line in wrap(f"with {bound(clause)}", style.width - indent, indent=5):
            yield " " * indent + printable(line)
    for part in clause.because:
        text = f"{part.text}: {bound(part)}" if part.witnesses else part.text
        for line in wrap(text, style.width - indent, indent=2):
            yield " " * indent + printable(line)
        yield from witness_lines(Clause(part.text, (), None, part.because), style, indent + 2)


# --- tables -----------------------------------------------------------------------------------------


def _undecided_after_violation(verdict: Verdict) -> list[PropertyResult]:
    """The results that are unknown, and have no run to show, when a violation has ended the search."""
    if verdict.assurance is not Assurance.VIOLATED:
        return []
    unknown = (p for p in verdict.properties if word_of_property(p, verdict) is Word.UNKNOWN)
    return [p for p in unknown if p.trace is None and not p.is_error]


def _property_table(results: Sequence[PropertyResult], verdict: Verdict, style: Style) -> str:
    rows: list[list[Cell]] = []
    for p in results:
        if p.is_error:
            continue
        text, tone = status_cell(p, verdict)
        kind = "" if p.kind == "deadlock" else p.kind
        by = "" if p.status is Status.UNKNOWN else f"engine {printable(engine_name(verdict.source(p).engine))}"
        source: list[Cell] = [(by, "soft")] if verdict.contributions else []
        rows.append([(printable(p.name), "plain"), (kind, "soft"), *source, (text, tone)])
    return table(rows, style)


def status_cell(result: PropertyResult, verdict: Verdict) -> Cell:
    """The word for one property with its scope or reason, and its tone."""
    word = word_of_property(result, verdict)
    rest, tone = _property_details(word, result, verdict)
    if result in verdict.violations and result not in verdict.failures:
        return f"{word}{rest}, as expected", "good"
    return word + rest, tone


def _property_details(word: Word, result: PropertyResult, verdict: Verdict) -> Cell:
    match word:
        case Word.VIOLATED | Word.REACHED:
            when = f" {_trace_length_phrase(result)}".rstrip() + _beyond_text(result, verdict)
            return when, "good" if word is Word.REACHED else "bad"
        case Word.UNREACHABLE if verdict.source(result).census.reduced:
            return ": no witness in any reachable state", "bad"
        case Word.UNREACHABLE:
            assuming = ", unless the view hides one" if verdict.assumes_view else ""
            return f": no witness in all {count(verdict.census.states, 'state')}{assuming}", "bad"
        case Word.UNKNOWN if result.trace is not None:
            return f": may be violated: {continuation_text(result.trace)}", "warn"
        case Word.UNKNOWN if result.status is Status.HOLDS:
            return ": not violated so far", "warn"
        case Word.UNKNOWN:
            return f": {result.message or 'not decided'}", "warn"
        case _ if result.is_scenario:
            return "; ".join(filter(None, (" on all runs with its steps", result.message))), "plain"
        case _ if result.kind == "liveness" and result.message:
            is_scope = result.only_within_bounds and not result.vacuous
            return f" {result.message}" if is_scope else f" ({result.message})", "warn"
        case _ if result in verdict.qualified and result.kind == "initial":
            return f", but {result.message}", "warn"
        case _ if verdict.assumes_view:
            return f"{_property_scope_text(result, verdict)}, if the view hides nothing", "warn"
        case _:
            return _property_scope_text(result, verdict), "plain"


def _property_scope_text(result: PropertyResult, verdict: Verdict) -> str:
    """The scope in which a property holds, to follow its word."""
    census, scope = verdict.source(result).census, scope_of_property(result, verdict)
    states = "every reachable state" if census.reduced or census.upper_bound else f"all {count(census.states, 'state')}"
    match scope, result.kind:
        case Assurance.PROVED | Assurance.INDUCTIVE, _:
            return PROOF_SCOPES[scope]
        case _, "initial":
            return " in the initial states"
        case _, "postcondition":
            return " after the search"
        case Assurance.BOUNDED, "deadlock":  # the steps from the last states were not tried
            return f": no deadlock below depth {verdict.depth_bound}"
        case Assurance.BOUNDED, _:
            return f" up to depth {verdict.depth_bound}"
        case _, "assumption":
            return " for these constants"
        case _, "liveness":
            return " on all fair runs"
        case _, "step":
            return " on every step" if census.reduced else f" on all {count(census.transitions, 'step')}"
        case _, "deadlock":
            return f": no deadlock in {'any reachable state' if census.reduced else states}"
        case _:
            return f" in {states}"


def _action_table(verdict: Verdict, style: Style) -> str:
    rows: list[list[Cell]] = [[("action", "soft"), ("taken", "soft"), ("new states", "soft"), ("", "plain")]]
    for a in verdict.census.actions:
        never = "never taken" if verdict.assurance is Assurance.EXHAUSTIVE and not verdict.assumes_view else "not taken"
        dead: Cell = (never, "warn") if a.taken == 0 else ("", "plain")
        rows.append([(printable(a.name), "plain"), (f"{a.taken:,}", "plain"), (f"{a.discovered:,}", "plain"), dead])
    return table(rows, style, right=frozenset({1, 2}))


def _note_lines(verdict: Verdict, style: Style) -> Iterator[str]:
    """The lines below the tables: what the verdict does not cover, expectations, and notes."""
    if _assertions_hold(verdict):
        yield from _wrap_note("the assertions were checked in each step", style, "plain")
    for gap in gaps_beside(answer(verdict)[0], verdict):
        yield from _wrap_note(gap, style, "warn")
    for note in idle_action_notes(verdict) if verdict.census.reduced else ():  # a plain search has a table of them
        yield from _wrap_note(note, style, "warn")
    violated = {p.name for p in verdict.violations}
    for expectation in verdict.expectations:
        if expectation.met and expectation.about in violated:  # its headline says "as expected"
            continue
        tone: Tone = "plain" if expectation.met else "warn" if expectation.met is None else "bad"
        yield from _wrap_note(_expectation_text(expectation), style, tone)
    for note in remarks(verdict):
        yield from (f"  {line}" for line in wrap_advice(printable(note), style.width - 2))
    if not uncovered(verdict) and (entries := unchecked(verdict)):
        yield from _wrap_note(f"warning: {unchecked_warning(entries, verdict)}", style, "warn")


def gaps_beside(line: str, verdict: Verdict) -> list[str]:
    """The gaps of a verdict that a report shows below its answer, because that `line` does not have them."""
    return [gap for gap in map(printable, verdict.not_covered) if gap not in line]


def idle_action_notes(verdict: Verdict) -> Iterator[str]:
    idle = [action.name for action in verdict.census.actions if not action.taken]
    if idle and verdict.assurance is Assurance.EXHAUSTIVE and not verdict.assumes_view:
        yield f"never taken: {', '.join(idle)}"


def remarks(verdict: Verdict) -> list[str]:
    """The notes of a verdict that are not among its gaps, and the advice if a search finds only false lemmas."""
    has_false_lemma = verdict.engine != "prover" and {p.kind for p in verdict.failures} == {"lemma"}
    return [*[_FALSE_LEMMA] * has_false_lemma, *(note for note in verdict.notes if not is_gap_note(note))]


def _wrap_note(text: str, style: Style, tone: Tone) -> list[str]:
    return style.indent_lines(printable(text), 2, tone)


def _expectation_text(expectation: Expectation) -> str:
    what = "met" if expectation.met else "not decided" if expectation.met is None else "not met"
    found = f" (found: {expectation.found})" if expectation.found and not expectation.met else ""
    return f"expect {expectation.text.removeprefix('expect ')}: {what}{found}"


def _statistics_lines(verdict: Verdict) -> list[str]:
    """A line for each search. The last one has the time of all."""
    searches = verdict.contributions or [Contribution(verdict.engine, (), verdict.census, verdict.seed)]
    *others, last = ("  " + printable(", ".join(_search_count_texts(each))) for each in searches)
    time = format_seconds(verdict.seconds)
    return [*others, last, f"  {time} in all"] if others else [f"{last}, {time}"]


def _search_count_texts(search: Contribution) -> Iterator[str]:
    census = search.census
    yield f"engine {engine_name(search.engine)}"
    if census.reduced:
        yield count(census.states, "reduced state")
    elif census.states:
        yield "at least " * (search.engine == "hunt") + count(census.states, "state")
        yield count(census.transitions, "step")
    if search.seed is not None:
        yield f"seed {search.seed}"
