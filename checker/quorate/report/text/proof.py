"""A proof as text: what is proved, its scope, dependencies between properties, and counterexamples to induction."""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from quorate.report.explanation import key_steps
from quorate.report.stored_names import helpful_step, is_about_start, is_about_statement, negated_name, range_variable
from quorate.report.text.explanation import render_ending
from quorate.report.text.exploration import (
    PART_OF_A_PROOF,
    PROOF_SCOPES,
    gaps_beside,
    labelled_lines,
    location,
    qualify_success,
    remarks,
    render_result,
)
from quorate.report.text.guarantees import guarantees_table, proof_scope_table
from quorate.report.text.state_changes import brief_text
from quorate.report.text.style import Cell, Style, format_seconds, paint_answer, printable, table
from quorate.report.text.threads import lemma_facts, step_kind_text
from quorate.report.text.trace import DEFAULT_VIEW, View, message_text, render_trace
from quorate.report.text.translations import name_stale_translations
from quorate.support.plurals import count
from quorate.verdict import (
    Assurance,
    Clause,
    InductionFailure,
    ObligationResult,
    Place,
    ProofGraph,
    PropertyResult,
    Status,
    Trace,
    Validation,
    Verdict,
)
from quorate.verdict.check import FAILED_ASSERTION, proof_gaps
from quorate.verdict.proof import WITHOUT_SOLVER, SpuriousRun
from quorate.verdict.values import sizes_text
from quorate.verdict.words import Word, engine_name, scope_of_property, word_of_property, word_of_verdict

_SLOW_SECONDS = 0.5  # seconds; a slower obligation is named
_MAX_NAMED = 4  # further obligations that a short report names
_MAX_OPEN = 12  # obligations that a short report names after a cut
_MAX_SEARCHED = 3  # runs, and other counterexamples, that a short report shows if the solver was not asked
_MAX_ROWS = 12  # of the table of a failed proof, before properties with the same result are only counted
_RANKING_KINDS = ("start", "pending", "ranking", "helpful", "stays", "stable")  # kinds of obligations
_CAUSES = {
    "instances": "the premises gave the solver no further facts, so a lemma or a hint may be missing",
    "work": "the solver ran out of work",
    "premises": "the premises are too weak, or a run violates it",
    "hints": "with the hints, the solver finds small values that violate it",
}
_PREMISES = {"axioms": "the axioms of orders", "goal": "the goal"}  # those that the spec does not name


def report(verdict: Verdict, style: Style, view: View = DEFAULT_VIEW, *, names_only: bool = False) -> str:
    """The report: counterexamples to induction, the properties, what the proof covers, and then the verdict.

    Without `view.full`, it has one counterexample, and no dependencies or statistics.
    With `names_only`, it names the obligations that fail, and shows no counterexample to induction.
    """
    if verdict.assurance is Assurance.PROVED and not view.full:
        blocks = [guarantees_table(verdict, style)]
    else:
        blocks = [_failure_list(verdict, style)] if names_only else counterexamples(verdict, style, view)
        if not blocks and not verdict.violations:
            blocks.append(style.paint(printable(f"{verdict.spec}, {verdict.instance}"), "strong"))
        blocks += [render_result(p, verdict, style, view) for p in verdict.violations if not verdict.obligations]
        blocks += ["\n".join(_undecided_lines(verdict, style, view)), _property_table(verdict, style, view)]
    if view.full:
        blocks += [
            _dependency_trees(verdict),
            "\n".join(style.paint(line, "soft") for line in _statistics_lines(verdict, style)),
        ]
    blocks += [proof_scope_table(verdict, style), "\n".join(_note_lines(verdict, style))]
    blocks.append(
        f"{paint_answer(answer(verdict), style)}\n{style.paint(style.fit_to_terminal(_footer(verdict)), 'soft')}"
    )
    return "\n\n".join(block for block in blocks if block)


def answer(verdict: Verdict) -> Cell:
    """The word of the verdict with its scope or reason on one line, and its tone."""
    return name_stale_translations(_answer(verdict), verdict)


def _answer(verdict: Verdict) -> Cell:
    match word := word_of_verdict(verdict):
        case Word.PROVED:
            return proved_cell(verdict)
        case Word.HOLDS:
            return word + PROOF_SCOPES[Assurance.INDUCTIVE], "good"
        case Word.VIOLATED:
            names = ", ".join("an assertion" if p.code == FAILED_ASSERTION else p.name for p in verdict.violations)
            run = f"a run from an initial state{settings_phrase(verdict.unconfigured)}"
            return printable(f"{word}: {names}, in {run}"), "bad"
        case _ if verdict.assurance is Assurance.SELECTED:
            return f"{word}: {PART_OF_A_PROOF}", "warn"
        case _:
            return printable(f"{word}: not proved: {verdict.reason or verdict.outcome.value}"), "warn"


def settings_phrase(unconfigured: Sequence[str]) -> str:
    """The words after `a run` for settings that the configuration lacks, if there are any."""
    return f" with {' and '.join(unconfigured)}, which the configuration does not have" if unconfigured else ""


def proved_cell(verdict: Verdict) -> Cell:
    """The word and the scope of a complete proof, such as `proved for every size`, and its tone."""
    scope = f", but {verdict.size_limit}" if verdict.size_limit else PROOF_SCOPES[Assurance.PROVED]
    text, tone = qualify_success(printable(Word.PROVED + scope), verdict)
    return text + uncovered_phrase(verdict), "warn" if verdict.size_limit else tone


def uncovered_phrase(verdict: Verdict) -> str:
    """The end of a line about a proof, with the properties that it leaves out and what a check can still find wrong."""
    return printable("".join(f"; {gap}" for gap in proof_gaps(verdict)))


# --- obligations that fail or are undecided ---------------------------------------------------------


def counterexamples(verdict: Verdict, style: Style, view: View, option: str = "--full") -> list[str]:
    """All counterexamples to induction, or the clearest with the names of the others and the `option` for them."""
    broken = [o for o in verdict.obligations if o.failure is not None]
    if view.full or len(broken) < 2:
        return [render_failure(o, style, view) for o in broken]
    shown = clearest_failures(verdict)
    ranked = distinct_failures([*shown, *sorted(broken, key=clarity_sort_key)])
    others = [headline(o) for o in ranked if o not in shown]
    return [
        *(render_failure(o, style, view) for o in shown),
        *filter(None, ["\n".join(_truncated_list("also:", others, style, option))]),
    ]


def clearest_failures(verdict: Verdict) -> list[ObligationResult]:
    """The failures that a short report shows: one of the solver, or the first few of the search that precedes it."""
    broken = [o for o in verdict.obligations if o.failure is not None]
    if any(o.how != WITHOUT_SOLVER for o in verdict.obligations):
        return sorted(broken, key=clarity_sort_key)[:1]
    runs = [o for o in broken if o.failure and o.failure.run]
    return [*runs[:_MAX_SEARCHED], *[o for o in broken if o not in runs][:_MAX_SEARCHED]]


def _failure_list(verdict: Verdict, style: Style) -> str:
    broken = distinct_failures(o for o in verdict.obligations if o.failure is not None)
    return "\n".join(_truncated_list("fails:", [headline(o) for o in broken], style, "`quorate prove --full`"))


def distinct_failures(failures: Iterable[ObligationResult]) -> list[ObligationResult]:
    """The first of each group of failures that differ only in the clause, or in the branch or line of an action."""
    groups: dict[object, ObligationResult] = {}
    for o in failures:
        error = _error_in_step(o)
        groups.setdefault((o.action, error.text) if error else headline(o) if o.failure else o.name, o)
    return list(groups.values())


def _error_in_step(o: ObligationResult) -> Clause | None:
    """The first undefined operation that the interpreter has met, if the obligation is that a statement is defined."""
    return o.failure.clause if is_about_statement(o) and o.failure else None


def clarity_sort_key(o: ObligationResult) -> tuple[bool, int, bool, bool]:
    """The shortest run from an initial state explains most, and an undefined operation least."""
    run = o.failure and (o.failure.spurious.trace if o.failure.spurious else o.failure.run)
    return run is None, len(run.steps) if run else 0, o.kind in ("defined", "range"), _with_step_of_run(o) is not o


def _truncated_list(label: str, texts: list[str], style: Style, option: str = "--full") -> Iterator[str]:
    """Failures that a short report only names or counts."""
    for text in texts[:_MAX_NAMED]:
        yield from _labelled_lines(label, text, None, style)
    if texts:
        more = f"and {len(texts) - _MAX_NAMED} more; " if len(texts) > _MAX_NAMED else ""
        yield style.fit_to_terminal(" " * 11 + style.paint(f"{more}{option} shows each of them", "soft"))


def render_failure(o: ObligationResult, style: Style, view: View = DEFAULT_VIEW) -> str:
    """A counterexample to induction: the state, the step, the clause that fails, and whether the state is reachable."""
    failure = o.failure
    assert failure is not None
    if (spurious := failure.spurious) is not None:
        within = f" ({sizes_text(spurious.sizes)})" if spurious.sizes else ""
        opening = style.paragraph(printable(headline(o) + within), "warn")
        why = _explanation_lines(replace(o, action_place=None), replace(failure, clause=spurious.clause), style)
        label = "  A run that the proof must cover, but that the spec does not have:"
        return "\n\n".join([opening, label, render_trace(spurious.trace, style, view), "\n".join(why)])
    run = failure.run if failure.run is not None and failure.run.steps else None
    only_run = run is not None and not view.full
    sizes = sizes_text(failure.larger if only_run and failure.larger else failure.sizes)
    o = _with_step_of_run(o) if only_run else o
    opening = _failure_sentence(o) + (f" ({sizes})" if sizes else "")
    parts = [style.paragraph(printable(opening), "bad")]
    if run is not None and only_run:  # the witnesses of the clause belong to the state that is left out
        failure = replace(failure, clause=failure.clause and replace(failure.clause, witnesses=()))
        return "\n\n".join(
            [*parts, _render_run(run, failure, style, view), "\n".join(_explanation_lines(o, failure, style))]
        )
    if given := given_facts(failure):
        parts.append(_fact_block("In a state that satisfies all assumptions, and", given, style))
    if failure.trace.steps or failure.trace.watched:
        parts.append(render_trace(failure.trace, style, view))
    before, after = (lemma_facts(failure.trace, n) for n in (0, len(failure.trace.steps)))
    if moved := [fact for thread, fact in after.items() if fact != before.get(thread)]:
        parts.append(_fact_block("After this step", moved, style))
    parts.append("\n".join(_explanation_lines(o, failure, style)))
    if run is not None:
        parts.append(_render_run(run, failure, style, view))
    return "\n\n".join(parts)


def given_facts(failure: InductionFailure) -> tuple[str, ...]:
    """The facts about the first state of a counterexample: where each thread is, and what else the failure needs."""
    threads = tuple(lemma_facts(failure.trace, 0).values())
    stated = {part for text in threads for part in text.split(", ")}
    return *threads, *(fact for fact in failure.relevant if fact not in stated)


def _fact_block(heading: str, facts: Iterable[str], style: Style) -> str:
    lines = (line for fact in facts for line in style.indent_lines(printable(fact), 7, "strong"))
    return "\n".join([f"  {heading}", *lines])


def _render_run(run: Trace, failure: InductionFailure, style: Style, view: View) -> str:
    steps = render_trace(run, style, view, key_steps=key_steps(run, failure.run_clauses))
    blocks = [steps, *render_ending(run, failure.run_clauses, style, view)]
    return "\n\n".join(["  A run from an initial state that violates it:", *blocks])


def headline(o: ObligationResult) -> str:
    """The failure of an obligation, as a sentence without a full stop. If it has a run, this is about that."""
    return _failure_sentence(_with_step_of_run(o))


def _with_step_of_run(o: ObligationResult) -> ObligationResult:
    """The obligation with the last step of its run, which can be another than that of its counterexample."""
    if o.kind not in ("kept", "step") or not (o.failure and o.failure.run and o.failure.run.steps):
        return o
    last = o.failure.run.steps[-1]
    return o if last.action == o.action else replace(o, action=last.action, action_place=last.place)


def _step_name(o: ObligationResult) -> str:
    """The step of an obligation. That of a process has a generated name, so it is named as in a run."""
    traces = (o.failure.trace, o.failure.run) if o.failure else ()
    steps = (step for trace in traces if trace for step in trace.steps[-1:] if step.action == o.action)
    return next(filter(None, map(step_kind_text, steps)), o.action)


def _failure_sentence(o: ObligationResult) -> str:
    step = _step_name(o)
    match o.kind:
        case _ if o.failure and o.failure.spurious:
            subject = f"`{o.name}`" if o.kind in ("range", "defined") else o.property
            return f"{subject} cannot be proved without the guarantees of the declared network"
        case "kept" | "step" if o.how == WITHOUT_SOLVER and o.failure and o.failure.run:
            return f"{o.property} is violated after {count(len(o.failure.run.steps), 'step')}"
        case "kept":
            return f"{o.property} is not preserved by {step}"
        case "invariant" | "lemma":
            return f"{o.property} is not inductive for this instance"
        case "step":
            denial = "does not hold" if o.failure and o.failure.reachable else "is not proved"
            return f"{o.property} {denial} for {step or 'every step'}"
        case "initially":
            return f"{o.property} does not hold initially"
        case "derived":
            return f"{o.property} does not follow: {o.name}"
        case "pending":
            return f"{o.property}: {step} can end the wait before the goal is reached"
        case "stable":
            return f"{o.property}: {step} can make the goal false again"
        case "ranking":
            return f"{o.property}: {step} makes the ranking larger"
        case "stays":
            return f"{o.property}: {step} interferes with the helpful step {helpful_step(o)}"
        case "helpful":
            return f"{o.property}: no fair step makes the ranking smaller"
        case "range":
            variable, where = range_variable(o), f" in line {o.place.line}" if o.place else ""
            if o.action:
                return f"{step} can put {variable} out of its range{where}"
            return f"the initial value of {variable} can be out of its range"
        case "defined" if (error := _error_in_step(o)) and o.place:
            # An operation in another line may belong to another action.
            is_here = error.place and (error.place.file, error.place.line) == (o.place.file, o.place.line)
            return f"{step}: line {o.place.line} can be undefined" + (f": {error.text}" if is_here else "")
        case "defined" if denial := negated_name(o):
            return denial
        case _:
            return f"the obligation `{o.name}` has a counterexample"


def failure_line(o: ObligationResult) -> str:
    """A failure on one line, for a proof that still runs."""
    text = (f"{Word.UNKNOWN}: {o.name}" if o.failure is None else headline(o)) + (" (recalled)" if o.recalled else "")
    return text if o.diagnosis is None else f"{text}; try: {o.diagnosis.advice}"


def refusal_lines(refused: Iterable[ObligationResult]) -> Iterator[str]:
    """A line for each reason why obligations cannot be stated, for a proof that still runs."""
    by_reason: dict[str, list[str]] = {}
    for o in refused:
        by_reason.setdefault(o.message, []).append(o.property)
    for reason, (first, *others) in by_reason.items():
        yield f"{Word.UNKNOWN}: {first}{f' and {len(others)} more' if others else ''}: {reason}"


def _explanation_lines(o: ObligationResult, failure: InductionFailure, style: Style) -> Iterator[str]:
    clause = failure.clause
    if clause is not None:
        yield from _labelled_lines("fails:", clause.text, clause.place, style)
        if clause.witnesses:
            names = ", ".join(f"{name} = {brief_text(value)}" for name, value in clause.witnesses)
            yield from style.indent_lines(printable(f"with {names}"), 11, hanging=5)
    if o.action_place is not None:
        yield from _labelled_lines("step:", _step_name(o), o.action_place, style)
    yield from _labelled_lines("means:", explain_failure(o, failure), None, style)
    for suggestion in failure.suggestions:
        yield from _labelled_lines("try:", suggestion, None, style)


def explain_failure(o: ObligationResult, failure: InductionFailure) -> str:
    if failure.reachable and failure.unconfigured:
        settings = " and ".join(failure.unconfigured)
        return f"a run with {settings} violates the property: an `ASSUME` is missing, or the module is wrong"
    if failure.reachable:
        larger = f" with {sizes_text(failure.larger)}" if failure.larger else ""
        return f"a run{larger} violates the property: the protocol or the property is wrong"
    if failure.edits:
        facts = " and ".join(f"`{edit}`" for edit in failure.edits)
        return f"no lemma forbids {facts} in this state; apart from that, a run reaches it"
    if failure.spurious:
        return (
            "the proof needs a lemma about the messages in transit, with `flying`, `copies` or `ahead`. Without one, "
            "it lets a message arrive repeatedly and in any order. "
            f"{_describe_impossible_step(failure.spurious)}, which the declared network does not allow"
        )
    if failure.missing:
        names = (f"`{name}`{' itself' if name == o.property else ''}" for name in failure.missing)
        return f"a premise is missing: the obligation is proved if `from` also names {', '.join(names)}"
    if failure.excluded_by:
        return (
            f"`{failure.excluded_by}` excludes this state, and `from` does not name it; "
            "but no proof was found with all properties either, so the obligation may be false"
        )
    if is_about_start(o):
        return "this fails before any step, so no lemma can help: an assumption is missing, or this line is wrong"
    if o.kind == "derived":
        return "no property that `from` could name excludes this state: add a lemma, or remove the `proof`"
    if o.kind in _RANKING_KINDS:
        return "the ranking lacks a set or is wrong, or a step must be `fair`; a lemma helps only if no run gets here"
    if failure.reachable is False:
        larger = f", nor one with {sizes_text(failure.larger)}" if failure.larger else ""
        return (
            f"no run of this size{' with these constants' * bool(failure.trace.constants)} "
            f"violates the property{larger}: "
            "a lemma must exclude the state above, or the property is false in another instance"
        )
    what = "this state" if failure.relevant else "this failure"
    return f"it is unknown whether {what} is reachable: the lemmas are too weak, or the protocol is wrong"


def _describe_impossible_step(run: SpuriousRun) -> str:
    if run.step.number > len(run.trace.steps):
        return "The step that fails needs such an arrival"
    step, taken = run.step, run.trace.steps[run.step.number - 1]
    if taken.received is None or taken.kind == "lose":
        return f"Step {step.number} takes {taken.action}"
    start = f"In step {step.number}, {message_text(taken.received)}"
    if step.overtakes:
        return f"{start} overtakes {message_text(step.overtakes)}"
    if step.overtaken_by:
        return f"{start} arrives after the later {message_text(step.overtaken_by)}"
    return f"{start} arrives {'again' if step.repeats else 'when it is not in transit'}"


def _undecided_lines(verdict: Verdict, style: Style, view: View) -> Iterator[str]:
    """The undecided obligations. After a cut, those whose attempts had not ended are only named."""
    unknown = [o for o in verdict.obligations if o.status is Status.UNKNOWN]
    undecided = [o for o in unknown if o.tried or not verdict.cut]
    shown = undecided if view.full else undecided[:1]
    for o in shown:
        yield from _labelled_lines("unknown:", o.name, o.place, style)
        for label, text in _diagnosis(o):
            yield from _labelled_lines(label, text, None, style)
        if o.tried and view.full:
            tried = f"tried: {'; '.join(o.tried)}"
            yield from style.indent_lines(tried, 11, "soft")
    yield from _truncated_list("unknown:", [o.name for o in undecided[len(shown) :]], style)
    if names := [*dict.fromkeys(o.name for o in unknown if verdict.cut and not o.tried)]:
        more = [f"and {len(names) - _MAX_OPEN} more; --full names all"] * (len(names) > _MAX_OPEN and not view.full)
        yield from _labelled_lines("open:", ", ".join([*names[: _MAX_OPEN if more else None], *more]), None, style)


def undecided_reason(o: ObligationResult) -> str:
    """All that is known about an undecided obligation, on one line."""
    return "; ".join(text if label == "means:" else f"{label} {text}" for label, text in _diagnosis(o))


def _diagnosis(o: ObligationResult) -> Iterator[tuple[str, str]]:
    found = o.diagnosis
    if found is None:
        yield "means:", o.message
        return
    result = "found no counterexample" if found.plausible else "was inconclusive"
    yield "means:", f"{o.message}; a search of some small states {result}"
    causes = [_CAUSES[found.cause]]
    if found.runaway:
        names = (f"{_PREMISES.get(name, name)} ({instances:,})" for name, instances in found.runaway)
        causes.append(f"most instances: {', '.join(names)}")
    if found.idle:
        causes.append(f"never used: {', '.join(found.idle)}")
    yield "cause:", "; ".join(causes)
    yield "try:", found.advice


def _labelled_lines(label: str, text: str, place: Place | None, style: Style) -> Iterator[str]:
    yield from labelled_lines(label, text, None, style)
    if place is not None:
        yield " " * 11 + style.paint(f"at {location(place)}", "soft")


# --- properties -------------------------------------------------------------------------------------


def _property_table(verdict: Verdict, style: Style, view: View) -> str:
    """A row for each property. The short report of a failed proof only counts those of many that have no failure."""
    if view.full or not _has_failed(verdict) or len(verdict.properties) <= _MAX_ROWS:
        return table([_row(p, verdict) for p in verdict.properties], style)
    failing = {o.property for o in verdict.obligations if o.failure is not None}
    by_result: dict[Cell, list[PropertyResult]] = {}
    for p in sorted(verdict.properties, key=lambda p: (p.status is not Status.VIOLATED, p.status is Status.HOLDS)):
        if p.status is Status.UNKNOWN and p.name in failing:
            p = replace(p, message="a counterexample to induction")
        by_result.setdefault(status_cell(p, verdict), []).append(p)
    rows: list[list[Cell]] = []
    for (text, tone), same in by_result.items():
        if len(same) <= _MAX_NAMED:
            rows += [_row(p, verdict) for p in same]
        else:
            rows.append([(f"{len(same)} properties", "plain"), ("", "soft"), (printable(text), tone)])
    hidden = "  " + style.paint("--full lists all properties, and the dependencies of their proofs", "soft")
    lost = ", ".join(p.name for p in verdict.properties if p.kind != "lemma" and p.status is Status.UNKNOWN)
    named = style.indent_lines(printable(f"not proved, apart from lemmas: {lost}"), 2, "warn") if lost else ()
    return "\n".join([table(rows[:_MAX_ROWS], style), *named, hidden])


def _has_failed(verdict: Verdict) -> bool:
    return verdict.assurance not in (Assurance.PROVED, Assurance.INDUCTIVE)


def _row(p: PropertyResult, verdict: Verdict) -> list[Cell]:
    text, tone = status_cell(p, verdict)
    return [(printable(p.name), "plain"), (p.kind, "soft"), (printable(text), tone)]


def status_cell(p: PropertyResult, verdict: Verdict) -> Cell:
    """The word for one property with its scope or reason, and its tone."""
    match word := word_of_property(p, verdict):
        case Word.PROVED if p in verdict.qualified:
            return f"{word}, but {p.message}", "warn"
        case Word.PROVED if p.kind == "initial":
            return f"{word} for the initial states", "good"
        case Word.PROVED if verdict.size_limit:
            return f"{word} for the sizes that the assumptions allow", "good"
        case Word.PROVED | Word.HOLDS if scope := PROOF_SCOPES.get(scope_of_property(p, verdict)):
            return word + scope, "good"
        case Word.HOLDS:
            return f"{word} in this instance, but is not proved", "warn"
        case Word.UNKNOWN:
            return f"{word}: {p.message or 'not proved'}", "warn"
        case _:
            return word.value, "good" if word is Word.REACHED else "bad"


def _dependency_trees(verdict: Verdict) -> str:
    """A tree of dependencies for each property, except lemmas, that is not part of another tree."""
    if verdict.graph is None or not any(below for _, below in verdict.graph.needs):
        return ""
    kinds = {p.name: p.kind for p in verdict.properties}
    lines = ["  Proof dependencies:"]
    shown: set[str] = set()
    for name, _ in verdict.graph.needs:
        if kinds.get(name) in ("invariant", "initial", "step", "liveness") and name not in shown:
            lines += ["    " + line for line in dependency_tree(verdict.graph, name, shown)]
    return "\n".join(lines) if len(lines) > 1 else ""


def dependency_tree(graph: ProofGraph, root: str, seen: set[str]) -> list[str]:
    """The dependencies of one property, one on each line. Properties in `seen` are not expanded again."""
    edges = dict(graph.needs)
    lines: list[str] = []

    def walk(name: str, first: str, rest: str) -> None:
        again = name in seen and bool(edges.get(name))
        lines.append(printable(f"{first}{name}{' (see above)' if again else ''}"))
        if again:
            return
        seen.add(name)
        below = edges.get(name, ())
        for i, child in enumerate(below):
            last = i == len(below) - 1
            walk(child, rest + ("`- " if last else "|- "), rest + ("   " if last else "|  "))

    walk(root, "", "")
    return lines


def proof_graph_to_dot(graph: ProofGraph, name: str) -> str:
    """The graph in DOT. An arrow points from a property to those that its proof uses."""
    lines = [f'digraph "{name}" {{', "  rankdir=TB; node [shape=box, fontname=Helvetica];"]
    lines += [f'  "{n}"{" [style=dashed]" if n in graph.unused else ""};' for n, _ in graph.needs]
    lines += [f'  "{a}" -> "{b}";' for a, below in graph.needs for b in below]
    return "\n".join([*lines, "}", ""])


def assumption_advice(verdict: Verdict) -> list[str]:
    """The notes that name an `ASSUME` which would exclude a violation. Even a brief report has them."""
    return [note for note in verdict.notes if verdict.violations and "ASSUME " in note]


def _note_lines(verdict: Verdict, style: Style) -> Iterator[str]:
    if verdict.graph is not None and (unused := verdict.graph.unused):
        text = f"this proof did not need the lemma{'s' * (len(unused) > 1)} {', '.join(unused)}"
        yield from style.indent_lines(printable(text), 2, "soft")
    for note in (*gaps_beside(answer(verdict)[0], verdict), *remarks(verdict), *_cached_failure_notes(verdict)):
        yield from style.indent_lines(printable(note), 2, "warn")


def _validation_lines(found: Validation, style: Style) -> Iterator[str]:
    """What the comparison of the formulas with the interpreter has covered, and the paths that it has not."""
    text = f"validated against the interpreter in {count(found.states, 'state')} and {count(found.steps, 'step')}"
    text += f", with cases against {found.refuted} of {count(found.goals, 'goal')}"
    if found.abandoned:
        text += f"; {count(found.abandoned, 'test')} reached the limit of work"
    yield from style.indent_lines(text, 2)
    for path in found.untested:
        yield from style.indent_lines(printable(f"not tested: {path}"), 4)


def _cached_failure_notes(verdict: Verdict) -> Iterator[str]:
    recalled = [o for o in verdict.obligations if o.recalled]
    if recalled:
        again = "`--no-cache` or another `--seed`"
        if any(o.failure is None for o in recalled):
            again = "`--no-cache`, another `--seed` or a larger `--solver-limit`"
        yield f"{count(len(recalled), 'failure')} recalled from an earlier run: {again} tries again"


def _statistics_lines(verdict: Verdict, style: Style) -> Iterator[str]:
    if verdict.validation is not None:
        yield from _validation_lines(verdict.validation, style)
    if not verdict.obligations or verdict.graph is None:
        return
    stated = [o for o in verdict.obligations if o.kind != "refused" and o.how != WITHOUT_SOLVER]
    how = Counter("solver" if o.how not in ("frame", "form", "refinement") else o.how for o in stated)
    parts = [
        f"{len(stated)} obligations: {how['frame']} unaffected by the step, "
        f"{how['form']} trivially true, {how['solver']} checked by the solver",
    ]
    if how["refinement"]:
        parts.append(f"{how['refinement']} proved in an abstract spec")
    slow = max(verdict.obligations, key=lambda o: o.seconds)
    if slow.seconds >= _SLOW_SECONDS:
        parts.append(f"slowest {slow.name} ({format_seconds(slow.seconds)})")
    yield style.fit_to_terminal("  " + printable(", ".join(parts)))


def _footer(verdict: Verdict) -> str:
    if not verdict.obligations:
        return "  " + format_seconds(verdict.seconds)
    how = engine_name(verdict.engine) if verdict.graph is None or verdict.seed is None else f"seed {verdict.seed}"
    trusted = "what the proof relies on: `quorate explain trust`; " if verdict.assurance is Assurance.PROVED else ""
    return printable(f"  {trusted}{how}, {format_seconds(verdict.seconds)}")
