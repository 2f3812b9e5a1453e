"""Findings of a report: each violation, undecided result and warning once, with its rule and its place.

SARIF files, annotations and code-quality reports are lists of findings. A result that is not a success always has one.
"""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from hashlib import blake2b
from typing import Literal

from quorate.report.results import PLAIN, Report, Result
from quorate.report.shared_runs import trace_length
from quorate.report.text import proof
from quorate.report.text.exploration import headline, render_result
from quorate.report.text.trace import View
from quorate.report.text.unchecked import unchecked_warning
from quorate.source import Diagnostic, Severity, is_module, is_option
from quorate.support.frozen import frozen
from quorate.verdict import Assurance, ObligationResult, Outcome, Place, PropertyResult, Status, Trace, Verdict
from quorate.verdict.trace import LONG_RUN

Level = Literal["error", "warning", "note"]


@frozen
class Rule:
    """A kind of finding: its name, which never changes, and one sentence about it."""

    name: str
    sentence: str


RULES = {
    rule.name: rule
    for rule in (
        Rule("violated-invariant", "A run leads to a state in which an invariant or a lemma is false."),
        Rule("violated-step", "A run has a step that a step property forbids."),
        Rule("violated-liveness", "A fair run never reaches a goal of a liveness property."),
        Rule("violated-postcondition", "A postcondition of a TLA+ module is false, as for a log that no run matches."),
        Rule("violated-scenario", "A step of a scenario is not possible or not blocked, or its assertion is false."),
        Rule("unreachable", "No reachable state satisfies a `reachable` property."),
        Rule("deadlock", "A run leads to a state in which no step is enabled, except for faults."),
        Rule("undefined-operation", "A run applies an operation to a value for which it is undefined."),
        Rule("out-of-range", "A run assigns a variable a value outside its range."),
        Rule("expectation-not-met", "The result differs from an expectation of the instance."),
        Rule("not-inductive", "A step from a state that satisfies all properties violates one of them."),
        Rule("not-proved", "An obligation of a proof was not decided."),
        Rule("weaker-than-required", "The verdict is weaker than the configuration requires."),
        Rule("out-of-budget", "The limit of time or memory was reached before the check ended."),
        Rule("unknown", "The check ended without a verdict."),
        Rule("interrupted", "The command was interrupted before the check ended."),
        Rule("not-run", "The check was skipped after an earlier failure."),
        Rule("nothing-to-check", "There is no property to check."),
        Rule("error-in-spec", "The spec has errors."),
        Rule("internal-error", "An error inside Quorate."),
        Rule("idle-action", "An action is never taken in any instance that was explored."),
        Rule("untested-implication", "The left side of an implication is never true in any instance."),
        Rule("vacuous-liveness", "A liveness property is vacuous."),
        Rule("vacuous-refinement", "No step changes the image of a refinement."),
        Rule("only-initially", "A property of a module is checked only in the initial states."),
        Rule("only-within-bounds", "A liveness property is checked only on the runs within the bounds of an instance."),
        Rule("open-run", "A run beyond the bounds of an instance may violate a liveness property."),
        Rule("only-checked", "A liveness property of a proved spec is only checked in instances."),
        Rule("assumed-view", "A result assumes that the view of an instance hides no behaviour."),
        Rule("assumed-delivery", "A liveness property relies on fair handlers in a network that can lose messages."),
        Rule("not-checked", "A check has passed, but has left a part of the instance open."),
        Rule("unused-lemma", "No proof depends on a lemma."),
    )
}
"""All rules except those of diagnostics, which are named by their codes (Q0801)."""

_BY_KIND = {
    "step": "violated-step",
    "liveness": "violated-liveness",
    "postcondition": "violated-postcondition",
    "scenario": "violated-scenario",
    "deadlock": "deadlock",
    "undefined": "undefined-operation",
    "range": "out-of-range",
}

_BY_OUTCOME = {
    Outcome.VIOLATED: "expectation-not-met",
    Outcome.WEAK: "weaker-than-required",
    Outcome.BUDGET: "out-of-budget",
    Outcome.UNKNOWN: "unknown",
    Outcome.NOTHING: "nothing-to-check",
    Outcome.INTERRUPTED: "interrupted",
    Outcome.INVALID: "error-in-spec",
    Outcome.INTERNAL: "internal-error",
    Outcome.NOT_RUN: "not-run",
}
"""The rules for results as a whole. Other outcomes are not findings."""


@frozen
class Finding:
    """One finding.

    `title` is one line, `text` the full report. `about` identifies the finding among those of its rule and file, by
    the user's own names and text, without lines or the words of a message. `end` is the line and column after the last
    character. A `known` finding is reported, but is not a failure. An `excerpt` is the report of a long run
    with only its key steps.
    """

    rule: str
    level: Level
    file: str
    title: str
    text: str
    about: str = ""
    place: Place | None = None
    end: tuple[int, int] | None = None
    trace: Trace | None = None
    known: bool = False
    excerpt: str = ""

    @property
    def source(self) -> str:
        """The file that contains `line`. It can be a base of the checked `file`."""
        return self.place.file if self.place is not None else self.file

    @property
    def line(self) -> int:
        return self.place.line if self.place is not None else 1

    def fingerprint(self, report: Report) -> str:
        """A digest that identifies the finding in a project. Two specs that extend one base have different ones."""
        paths = dict.fromkeys(report.path(file or ".") for file in (self.source, self.file or self.source))
        text = "\0".join((self.rule, *paths, self.about))
        return blake2b(text.encode(errors="surrogatepass"), digest_size=16).hexdigest()


def collect_findings(report: Report) -> tuple[Finding, ...]:
    """All findings of all results, in order, then warnings about the files."""
    found = [f for result in report.results for f in (*_result_findings(result), *_bounded_liveness_notes(result))]
    found += [*(_diagnostic_finding(d, "") for d in report.warnings), *spec_warnings(report.results)]
    return tuple(_number_duplicates(map(_drop_option_place, found)))


def _drop_option_place(finding: Finding) -> Finding:
    """A finding in the value of an option belongs to the checked file as a whole."""
    return replace(finding, place=None, end=None) if is_option(finding.source) else finding


def _bounded_liveness_notes(result: Result) -> Iterator[Finding]:
    """Notes on the scope of liveness properties. They are not warnings, because a correct spec can have them."""
    for p in result.verdict.properties if result.verdict is not None else ():
        if p.only_within_bounds:
            title = f"{p.name} in instance {result.name}: {p.message}"
            yield Finding("only-within-bounds", "note", result.file, title, title, f"{result.name} {p.name}", p.place)


def _number_duplicates(found: Iterable[Finding]) -> Iterator[Finding]:
    """Add a number to `about` where different findings have the same, such as two fields of one name."""
    seen: dict[tuple[str, ...], dict[tuple[Place | None, str], int]] = {}
    for f in found:
        alike = seen.setdefault((f.rule, f.file, f.source, f.about), {})
        number = alike.setdefault((f.place, f.text), len(alike))
        yield replace(f, about=f"{f.about}\0{number}") if number else f


def _result_findings(result: Result) -> Iterator[Finding]:
    found = [*(_diagnostic_finding(d, result.file) for d in result.diagnostics)]
    if result.verdict is not None:
        found += _verdict_findings(result, result.verdict)
    if result.outcome in _BY_OUTCOME and not any(f.level == "error" for f in found):
        found.append(_outcome_finding(result))
    elif result.outcome in (Outcome.INTERRUPTED, Outcome.BUDGET, Outcome.WEAK, Outcome.INTERNAL):
        found.append(_outcome_finding(result))  # the findings so far are not complete
    yield from found


def _verdict_findings(result: Result, verdict: Verdict) -> Iterator[Finding]:
    for violation in (*verdict.failures, *verdict.doubts):
        yield _violation_finding(result, verdict, violation)
    for expectation in verdict.expectations:
        if expectation.met is False:
            title = f"{result.name}: expected {expectation.text.removeprefix('expect ')}, found {expectation.found}"
            about = f"{result.name} {expectation.text}"
            yield Finding("expectation-not-met", "error", result.file, title, title, about, expectation.place)
    cut = result.outcome in (Outcome.INTERRUPTED, Outcome.BUDGET)
    for o in verdict.obligations:
        known = result.outcome is Outcome.KNOWN or o.property in result.known
        level: Level = "note" if known else "error"
        if o.failure is not None:
            yield replace(_induction_finding(result, o), level=level, known=known)
        elif o.status is Status.UNKNOWN and not cut:
            title = f"{o.name} was not decided"
            why = proof.undecided_reason(o) or title
            yield Finding("not-proved", level, result.file, title, why, _obligation_identity(o), o.place, known=known)


def _violation_finding(result: Result, verdict: Verdict, violation: PropertyResult) -> Finding:
    unreached = violation.status is Status.UNREACHED
    rule = "unreachable" if unreached else _BY_KIND.get(violation.kind, "violated-invariant")
    rule = "unknown" if violation in verdict.doubts else rule
    title = f"{headline(violation, verdict)} ({verdict.spec}, {result.name})"
    known = not result.is_new(violation)
    is_long = trace_length(violation) >= LONG_RUN
    return Finding(
        rule,
        "note" if known else "error",
        result.file,
        title,
        render_result(violation, verdict, PLAIN),
        f"{result.name} {violation.name}",
        violation.place or (violation.trace.steps[-1].place if violation.trace and violation.trace.steps else None),
        trace=violation.trace,
        known=known,
        excerpt=render_result(violation, verdict, PLAIN, View(most_steps=0)) if is_long else "",
    )


def _induction_finding(result: Result, o: ObligationResult) -> Finding:
    assert o.failure is not None
    return Finding(
        "not-inductive",
        "error",
        result.file,
        proof.headline(o),
        proof.render_failure(o, PLAIN),
        _obligation_identity(o),
        o.place,
        trace=(o.failure.spurious or o.failure).trace,
    )


def _obligation_identity(o: ObligationResult) -> str:
    return " ".join((o.kind, o.property, o.action, "" if o.place is None else o.place.text.strip()))


def _outcome_finding(result: Result) -> Finding:
    """The result itself as a finding, if it has no more specific one."""
    why = result.message or (result.verdict.reason if result.verdict is not None else "")
    title = f"{result.name or result.file}: {result.outcome.value}" + (f": {why}" if why else "")
    return Finding(_BY_OUTCOME[result.outcome], "error", result.file, title, title, result.name, result.place)


def _diagnostic_finding(diagnostic: Diagnostic, file: str) -> Finding:
    span = diagnostic.span and diagnostic.span.as_written
    place = None if span is None else Place(span.source.name, span.line, span.column, span.source.line(span.line))
    if span is not None and not is_option(name := (span.source.host or span.source).name):
        file = name
    return Finding(
        diagnostic.code,
        "error" if diagnostic.severity is Severity.ERROR else "warning",
        file,
        diagnostic.message,
        diagnostic.render(),
        about="" if span is None else span.text,
        place=place,
        end=None if span is None else (span.end_line, span.end_column),
    )


# --- warnings about a spec as a whole ---------------------------------------------------------------


def spec_warnings(results: Iterable[Result]) -> tuple[Finding, ...]:
    """Open entries, actions that no instance takes, implications that no instance tests, and unused lemmas.

    An action or implication is reported only if a fully explored instance lacks it, and no instance covers it.
    An unused lemma is only a note: the solver may find another proof elsewhere, and an extension may need the lemma.
    """
    by_file: dict[str, list[Verdict]] = {}
    found: list[Finding] = []
    results = tuple(results)
    for result in results:
        if result.verdict is not None:
            by_file.setdefault(result.file, []).append(result.verdict)
            found += _unchecked_findings(result, result.verdict)
            found += _open_run_findings(result, result.verdict)
    found += _assumed_delivery_notes(results)
    needed = {place for verdicts in by_file.values() for verdict in verdicts for place in _inherited_premises(verdict)}
    return (*found, *(f for file, verdicts in by_file.items() for f in _file_warnings(file, verdicts, needed)))


def _unchecked_findings(result: Result, verdict: Verdict) -> Iterator[Finding]:
    if entries := result.unchecked_entries:
        rule = "assumed-view" if verdict.assumes_view else "not-checked"
        title = f"{result.name}: {unchecked_warning(entries, verdict)}"
        yield Finding(rule, "warning", result.file, title, title, result.name, result.place or entries[0].item.place)


def _open_run_findings(result: Result, verdict: Verdict) -> Iterator[Finding]:
    for run in verdict.open_runs:
        finding = _violation_finding(result, verdict, run)
        yield replace(finding, rule="open-run", level="note" if finding.known else "warning")


def _assumed_delivery_notes(results: Iterable[Result]) -> Iterator[Finding]:
    """One note for each file, because the table of a project has no room for the notes of its verdicts."""
    by_file: dict[str, dict[str, Place | None]] = {}
    for result in results:
        for p in result.verdict.properties if result.verdict is not None else ():
            if p.name in result.assume_delivery:
                by_file.setdefault(result.file, {})[p.name] = p.place
    for file, places in by_file.items():
        title = f"{', '.join(places)}: fair handlers assume more than the network promises: no message to them is lost"
        yield Finding("assumed-delivery", "note", file, title, title, *next(iter(places.items())))


def _inherited_premises(verdict: Verdict) -> Iterator[Place]:
    """The places of the properties of a base that the proof of an extension depends on."""
    places = {p.name: p.place for p in verdict.properties}
    for name, premises in verdict.graph.needs if verdict.graph is not None else ():
        own = places.get(name)
        yield from (p for p in map(places.get, premises) if p is not None and own is not None and p.file != own.file)


def _file_warnings(file: str, verdicts: list[Verdict], needed: set[Place]) -> Iterator[Finding]:
    whole = [v for v in verdicts if v.assurance is Assurance.EXHAUSTIVE]
    if all(v.assumes_view for v in whole):  # a view can hide the steps of an action
        whole = []
    # Time chooses the engine of a large instance, and so whether it is among these, and which actions it takes.
    level: Level = "note" if any(v.is_large for v in verdicts) else "warning"
    partial = [v for v in verdicts if v.assurance is not Assurance.EXHAUSTIVE and v.graph is None]
    scope = "any fully explored instance" if partial else "any instance"
    idle = _intersect_all([{a.name for a in v.census.actions if a.taken == 0} for v in whole])
    idle -= {name for v in partial for name in _taken_actions(v)}
    if is_module(file):
        idle.discard("Terminating")  # a translation of PlusCal has it even if the algorithm never ends
    for action in whole[0].census.actions if whole else ():
        if action.name in idle:
            title = f"{action.name} is never taken in {scope}"
            title += "; a bound may prevent it" if any(cut for v in whole for _, cut in v.census.bounds) else ""
            yield Finding("idle-action", level, file, title, title, action.name, action.place)
    untested = _intersect_all([{(c.text, c.place) for c in v.census.vacuous} for v in whole])
    violated = [clause.text for v in partial for p in v.violations for clause in p.clauses]
    for clause in whole[0].census.vacuous if whole else ():
        if (clause.text, clause.place) in untested and not any(clause.text in text for text in violated):
            title = f"vacuous: the left side of `{clause.text}` is never true in {scope}"
            yield Finding("untested-implication", level, file, title, title, clause.text, clause.place)
    qualified = [p for verdict in verdicts for p in verdict.qualified]
    for p in {p.name: p for p in qualified if p.vacuous or not p.only_within_bounds}.values():
        title = f"{p.name}: {p.message}"
        rule = {"liveness": "vacuous-liveness", "initial": "only-initially"}.get(p.kind, "vacuous-refinement")
        yield Finding(rule, "warning", file, title, title, p.name, p.place)
    for item in (item for verdict in verdicts for item in verdict.left_out):
        if names := [v.instance for v in verdicts if any(p.name == item.name for p in v.properties)]:
            title = f"{item.name} is not proved, only checked in {', '.join(f'`{name}`' for name in names)}"
            yield Finding("only-checked", "note", file, title, title, item.name, item.place)
    for verdict in verdicts:
        places = {p.name: p.place for p in verdict.properties}
        for name in verdict.graph.unused if verdict.graph is not None else ():
            if places.get(name) not in needed:
                title = f"no proof depends on the lemma {name}"
                yield Finding("unused-lemma", "note", file, title, title, name, places.get(name))


def _taken_actions(verdict: Verdict) -> Iterator[str]:
    """The actions that a search has counted, and those of its runs, which another engine may have found."""
    yield from (action.name for action in verdict.census.actions if action.taken)
    steps = (step for p in verdict.properties if p.trace is not None for step in p.trace.steps)
    yield from (step.process.name if step.process else step.action for step in steps)


def _intersect_all[T](sets: list[set[T]]) -> set[T]:
    return set.intersection(*sets) if sets else set()
