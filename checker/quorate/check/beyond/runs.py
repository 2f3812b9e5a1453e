"""Turns a violation in a larger instance into a run that can be shown, with the least settings that it needs."""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace

from quorate.check.beyond.dependence import observed_types, pools
from quorate.check.beyond.instances import BOUND_INCREMENT, LargerSettings, Settings, setting_words
from quorate.check.steering.saved_runs import replay_run, run_from_trace
from quorate.hunt.growing import second_element_advice
from quorate.hunt.hunt import instance_problem
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import CutStep, EnabledStep
from quorate.language.analyses.unbounded_orders import node_orders
from quorate.search.agenda import checked_claims
from quorate.search.answer import DEADLOCK, ERROR, End, SearchFinding
from quorate.search.check import to_verdict
from quorate.search.engine import empty_answer
from quorate.search.extent import Extent
from quorate.search.interpreted.declared import replay_declared
from quorate.search.options import Options
from quorate.search.reporting.forecast import command_line
from quorate.source import SpecError
from quorate.verdict import Assurance, PropertyResult, Trace
from quorate.verdict.agenda import NO_DEADLOCK
from quorate.verdict.check import LargerRun
from quorate.verdict.notes import Note, note_text


def find_objection(larger: LargerSettings, settings: Settings, violation: PropertyResult, options: Options) -> str:
    """Return why a run may be due only to the end of an order or of a pool of ids, or else an empty text.

    For endless orders, the search for fair runs makes this test itself.
    """
    assert violation.trace is not None
    if violation.kind == "liveness" and violation.trace.repeats is not None:
        return ""
    used = sorted(pools(larger.spec)) if violation.kind in ("deadlock", "liveness") else []
    roomy = larger.with_room(settings, used)
    if kept := [name for name in used if roomy.get(name) == settings.get(name)]:
        return f"{violation.name} fails, but perhaps only because {', '.join(kept)} is used up, which cannot grow"
    if violation.kind == "liveness":
        if not used:
            return ""
        before, after = (_last_actions(larger, each, violation.trace, options) for each in (settings, roomy))
        is_real = before is not None and after is not None and after <= before
    else:
        is_real = _replay_with_settings(larger, roomy, violation, options) is not None
    return "" if is_real else f"{violation.name} fails only at the end of an order or a sort"


def reduce_run(
    larger: LargerSettings, settings: Settings, violation: PropertyResult, options: Options, *, go_on: bool
) -> LargerRun:
    """Return the run for a violation, with settings that are lowered as long as the budget lasts.

    Those of a liveness run stay, since it may be unfair with others. With `go_on`, its command continues after other
    violations.
    """
    assert violation.trace is not None
    for name in settings if violation.kind != "liveness" else ():
        others = {each: value for each, value in settings.items() if each != name}
        declared = larger.declared_values[name]
        for value in _lower_values(declared, settings[name], violation.trace):
            lower = others if value == declared else {**settings, name: value}
            if (
                lower
                and not options.budget.is_late
                and (again := _replay_with_settings(larger, lower, violation, options))
            ):
                settings, violation = lower, again
                break
        assert violation.trace is not None
    spec, words = larger.spec, setting_words(settings)
    arguments = _with_settings(options.arguments, words)
    if violation.kind == "liveness" and NO_DEADLOCK in checked_claims(spec, larger.decl, deadlock=options.deadlock):
        arguments.append("--no-deadlock")  # a run that stops can also be a deadlock, which would end the check first
    if go_on and "--continue" not in arguments:
        arguments.append("--continue")
    command = command_line("check", spec, larger.decl.name, arguments)
    sizes = instantiate(spec, larger.instance(settings)).sizes
    notes = tuple(_ways_out(larger, settings))
    if "crashes" in settings and any(action.kind == "stop" for action in spec.actions):
        notes = ("that command also lets more nodes stop for good, so it may show another run", *notes)
    return LargerRun(violation, sizes, words, command, notes)


def _ways_out(larger: LargerSettings, settings: Settings) -> Iterator[str]:
    """Yield how the spec can say that a raised setting is a claim of the design."""
    spec = larger.spec
    if second := [*second_element_advice(spec, [(name, value or 0) for name, value in settings.items()])]:
        yield from second
        return
    observed = observed_types(spec, (spec.actions, spec.properties, spec.liveness)) | node_orders(spec)
    for name in settings:
        if name == "crashes":
            advice = "if the design need not tolerate these crashes, say which it does with `fault crash where ...`"
            yield note_text(Note("", advice))
        elif name in observed or any(sort.name == name for sort in spec.sorts):
            formula = f"size({name}) == {larger.declared_values[name]}"
            advice = f"if the design is for exactly {larger.declared_values[name]}, write `assume {formula}`"
            yield note_text(Note("", advice, formula))


def _last_actions(larger: LargerSettings, settings: Settings, trace: Trace, options: Options) -> set[str] | None:
    """The actions that have a step at the end of a run with these settings, or None if they do not have the run."""
    saved = run_from_trace(trace).without_fair_steps(larger.spec)
    with suppress(SpecError, EvaluationError):
        interpreter = instance_problem(larger.spec, larger.instance(settings), options).interpreter
        run = replay_run(interpreter, saved)
        if len(run.steps) == len(saved.steps):
            steps = (each for each in interpreter.steps(run.states[-1]) if isinstance(each, EnabledStep | CutStep))
            return {interpreter.spec.actions[step.action].qualified for step in steps}
    return None


def _lower_values(declared: int, raised: int | None, trace: Trace) -> range:
    """Return the values to try in place of a raised one, or of a limit that was removed."""
    return range(declared, min(declared + 2 * BOUND_INCREMENT, len(trace.steps) + 1) if raised is None else raised)


def _with_settings(arguments: Sequence[str], words: Sequence[str]) -> list[str]:
    """Return the user's arguments with these settings, in place of earlier ones of the same names."""
    names = {word.partition("=")[0] for word in words}
    replaced = {n for n, word in enumerate(arguments) if word == "--set" and arguments[n + 1].split("=")[0] in names}
    kept = [word for n, word in enumerate(arguments) if n not in replaced and n - 1 not in replaced]
    return [*kept, *(each for word in words for each in ("--set", word))]


def _replay_with_settings(
    larger: LargerSettings, settings: Settings, violation: PropertyResult, options: Options
) -> PropertyResult | None:
    """Replay a violation of safety with other settings, and return its result or None."""
    assert violation.trace is not None
    spec = larger.spec
    saved = run_from_trace(violation.trace).without_fair_steps(larger.spec)
    with suppress(SpecError, EvaluationError):
        question = instance_problem(spec, larger.instance(settings), options)
        run = replay_run(question.interpreter, saved)
        if len(run.steps) < len(saved.steps):
            return None
        goals = {goal.name: number for number, goal in enumerate(question.goals)}
        subject = ERROR if violation.is_error else DEADLOCK if violation.kind == "deadlock" else goals[violation.name]
        if question.run_shows(subject, run.states):
            answer = replace(empty_answer(question, End.FOUND), found=(SearchFinding(subject, tuple(run.states)),))
            violations = to_verdict(question, answer, Extent(Assurance.INCONCLUSIVE), keep_order=True).violations
            replay_declared(spec, violations)
            return next((result for result in violations if result.kind == violation.kind), None)
    return None
