"""The one command to try after a result that is not a success. It goes to stderr, like all advice."""

import shlex
from collections.abc import Mapping, Sequence
from contextlib import suppress
from math import ceil
from pathlib import Path
from typing import NamedTuple

import click

from quorate.cli import command_line
from quorate.cli.app import VERBS
from quorate.cli.exit_codes import Exit, exit_code_for, worst_exit_code
from quorate.cli.output.console import Console
from quorate.cli.output.report_files import Formats, report_of
from quorate.cli.skipping import advice_to_skip
from quorate.report.results import Result
from quorate.report.stored_names import is_about_start
from quorate.source import INSTANCE_OF_MODULES, Diagnostic, SpecError, is_module
from quorate.verdict import Outcome, Status, Verdict
from quorate.verdict.check import UNSUPPORTED

_WITHOUT_ADVICE = (Exit.OK, Exit.INTERRUPTED, Exit.INTERNAL)
_PROVABLE = ("invariant", "initial", "lemma", "step", "liveness")
DEFAULT_SEARCH_SECONDS = 600.0
"""The time limit of `infer`."""
_LONGER = 3


class NextCommand(NamedTuple):
    """A command line after `quorate`, and what it is for."""

    purpose: str
    words: Sequence[str]

    def __str__(self) -> str:
        return f"\nTo {self.purpose}: quorate {shlex.join(self.words)}"


def report_and_recommend(
    console: Console, formats: Formats, results: Sequence[Result], warnings: Sequence[Diagnostic]
) -> Exit:
    """Writes the reports, recommends a command, and returns the exit code of the results."""
    code = worst_exit_code(exit_code_for(result.outcome) for result in results)
    formats.write(console, report_of(results, warnings, code))
    recommend(console, formats, results)
    return code


def recommend(
    console: Console,
    formats: Formats,
    results: Sequence[Result],
    by_file: Mapping[str, NextCommand | None] | None = None,
) -> None:
    """Prints the command for the first result that determines the exit code, unless a program reads the output.

    The advice in `group_by_file` takes precedence.
    """
    results = [each for each in results if each.outcome is not Outcome.SKIPPED]
    code, context = worst_exit_code(exit_code_for(each.outcome) for each in results), click.get_current_context()
    result = next((each for each in results if exit_code_for(each.outcome) is code), None)
    if formats.uses_stdout or code is Exit.OK:
        return
    if result is None:
        recommend_manual(console, code)
        return
    can_resume = context.params.get("disk") and result.outcome is Outcome.BUDGET  # it has its own advice
    if result.verdict is not None and context.info_name == "check" and (skip := _skip_advice(result.verdict)):
        console.note(f"  {skip}")
    if result.verdict is not None and _would_coverage_help(result.verdict, context):
        console.note("  `--coverage` shows which variables make the states grow")
    if result.verdict is not None and _may_fill_network(result.verdict, result.file):
        limit = "`messages <= 3` in the instance" if context.info_name == "ci" else "`--set messages=3`"
        console.note(f"  a step that sends again can fill this network without end: try {limit}")
    if result.verdict is not None and context.info_name == "ci" and _only_lemmas_fail(result.verdict):
        words = ["quorate", "prove", result.file]
        console.note(f"  only a lemma is violated so far; look for a run that breaks a guarantee: {shlex.join(words)}")
    if result.verdict is not None and _may_be_proved(result.verdict, context) and _is_spec(result.file):
        words = ["quorate", "prove", result.file, *_given_expression_options(context)]
        if proof := _useful_proof(result.verdict, result.file):
            console.note(f"  {proof} covers every size, and does not visit the states: {shlex.join(words)}")
    if by_file and (advice := by_file.get(result.file)):
        console.note(str(advice))
    elif code not in _WITHOUT_ADVICE and not can_resume:
        console.note(str(_advice_for_result(result, context) or _manual_command(context)))


def _skip_advice(verdict: Verdict) -> str:
    """The advice for a check that was cut short when only deadlocks or liveness were open, or else an empty text."""
    open_ = [p for p in verdict.properties if p.status is Status.UNKNOWN]
    return (
        advice_to_skip(open_) if verdict.cut and not verdict.failures and len(open_) < len(verdict.properties) else ""
    )


def _would_coverage_help(verdict: Verdict, context: click.Context) -> bool:
    """Whether a check was cut short, and the same command with `--coverage` would measure its states."""
    given = context.params
    is_large = verdict.cut and verdict.census.states and not verdict.failures
    if given.get("coverage") is not False or verdict.steered or not is_large:
        return False
    if verdict.assumes_view and not verdict.census.frontier:  # it has stopped in fair runs, which ignore the view
        return False
    from quorate.check.option_conflicts import obstacle_to_plain_search

    return not obstacle_to_plain_search(given["engine"], on_disk=bool(given["disk"]), hashed=given["hash_compact"])


def _may_fill_network(verdict: Verdict, file: str) -> bool:
    """Whether a search has reached its limit in an instance with any number of messages in transit.

    It may have no states: each time that a queue is full, the search is compiled again with more capacity.
    """
    is_cut = verdict.cut in ("time", "memory") and not verdict.failures
    if is_cut and verdict.engine not in ("hunt", "reduced", "prover") and "messages" not in dict(verdict.sizes):
        from quorate.language.load import load

        with suppress(SpecError):
            networks = load(file).written.networks if _is_spec(file) else ()
            return any(each.kind != "set" and not each.synchronous for each in networks)
    return False


def _is_spec(file: str) -> bool:
    return Path(file).is_file() and not is_module(file)


def _only_lemmas_fail(verdict: Verdict) -> bool:
    return {p.kind for p in verdict.failures} == {"lemma"}


def _may_be_proved(verdict: Verdict, context: click.Context) -> bool:
    """Whether a check was cut short without a violation, and has left open a property that proofs are about."""
    is_open = any(p.status is Status.UNKNOWN and p.kind in _PROVABLE for p in verdict.properties)
    is_refuted = any(p.status is Status.VIOLATED for p in verdict.properties)
    return (
        context.info_name == "check" and bool(verdict.cut) and verdict.engine != "hunt" and is_open and not is_refuted
    )


def _useful_proof(verdict: Verdict, file: str) -> str:
    """The words for a proof of the open properties. They are empty if proofs refuse all that is open."""
    open_ = {p.name for p in verdict.properties if p.status is Status.UNKNOWN and p.kind in _PROVABLE}
    refused: set[str] = set()
    if any(p.kind == "liveness" for p in verdict.properties):
        from quorate.language.load import load
        from quorate.prove.liveness.unsupported import unsupported_reason

        with suppress(SpecError):
            spec = load(file).written
            refused = {p.name for p in spec.liveness if p.name in open_ and unsupported_reason(spec, p)}
    return "a proof" if not refused else "a proof of safety" if open_ - refused else ""


def recommend_manual(console: Console, code: Exit) -> None:
    """Prints the command for the page that explains the results of this command."""
    if code not in _WITHOUT_ADVICE:
        console.note(str(_manual_command(click.get_current_context())))


def recommend_page(console: Console, errors: Sequence[Diagnostic]) -> None:
    """Prints the command that explains the first error, if there is one."""
    if errors:
        console.note(str(_explain_error_command(errors[0])))


def recommend_after_errors(errors: Sequence[Diagnostic], arguments: Sequence[str]) -> None:
    """Like `recommend_page`, for errors that have ended a command, unless the last hint already says what to type."""
    if errors and not any(words in (errors[-1].hint or "") for words in ("`quorate ", "did you mean")):
        recommend_page(_console_for(arguments), errors)


def recommend_after_limit(error: Diagnostic, arguments: Sequence[str]) -> None:
    """Prints the command to try if a limit has ended a command before its first result."""
    _console_for(arguments).note(str(_with_default_limits(arguments) or _explain_error_command(error)))


def _console_for(arguments: Sequence[str]) -> Console:
    return Console(quiet=not {"-q", "--quiet"}.isdisjoint(arguments))


def _with_default_limits(arguments: Sequence[str]) -> NextCommand | None:
    words = command_line.edit_arguments(arguments, without=("--time-limit", "--memory"))
    return None if words == list(arguments) else NextCommand("try with the default limits", words)


def _with_greater_search_limits(verdict: Verdict | None, context: click.Context) -> NextCommand | None:
    """The same `infer` with more of what it has run out of. Its default time limit may be lower than the given one."""
    if verdict is None or verdict.cut == "time":
        limit = longer_time_limit(context.params["total"])
        return NextCommand("search for longer", command_line.arguments_with(*limit, without=["--time-limit"]))
    words = command_line.arguments_with(without=["--memory"])
    return None if words == command_line.current_arguments() else NextCommand("try with the default memory", words)


def longer_time_limit(seconds: float | None) -> list[str]:
    """The option for a search after one that has run out of these seconds. Each part of it gets more time."""
    return ["--time-limit", f"{ceil(_LONGER * max(seconds or 0.0, DEFAULT_SEARCH_SECONDS) / 60)}m"]


def _explain_error_command(error: Diagnostic) -> NextCommand:
    return NextCommand("understand the error", ["explain", error.code])


def expression_options(invariants: Sequence[str], watches: Sequence[str]) -> list[str]:
    """The options that give another command the same invariants and watched expressions."""
    pairs = (*(("--invariant", text) for text in invariants), *(("--watch", text) for text in watches))
    return [word for pair in pairs for word in pair]


def _given_expression_options(context: click.Context) -> list[str]:
    return expression_options(context.params.get("invariants", ()), context.params.get("watches", ()))


def _manual_command(context: click.Context) -> NextCommand:
    return NextCommand("understand this result", ["explain", VERBS[str(context.info_name)].page])


def _advice_for_result(result: Result, context: click.Context) -> NextCommand | None:
    from quorate.report.text.verdicts import is_proof

    verdict = result.verdict
    if result.outcome is Outcome.INVALID and result.diagnostics:
        return _explain_error_command(result.diagnostics[0])
    if result.outcome is Outcome.NOTHING:
        return NextCommand("add a property", ["explain", "language/properties"])
    if result.outcome is Outcome.BUDGET and context.info_name == "infer":
        return _with_greater_search_limits(verdict, context) or _advice_for_verdict(result, context)
    if result.outcome is Outcome.BUDGET and (verdict is None or is_proof(verdict)):
        return _with_default_limits(command_line.current_arguments()) or _advice_for_verdict(result, context)
    return _advice_for_verdict(result, context)


def _advice_for_verdict(result: Result, context: click.Context) -> NextCommand | None:
    from quorate.interpret.instance import DEFAULT_NAME
    from quorate.report.text.verdicts import is_proof

    verdict = result.verdict
    if verdict is None or result.outcome is Outcome.WEAK or not Path(result.file).is_file():
        return None
    if is_proof(verdict):
        return _advice_for_proof(verdict, result.file, context)
    sizes = [word for pair in context.params.get("overrides", {}).items() for word in ("--set", "=".join(pair))]
    instance = [result.file, *(["-i", verdict.instance] if verdict.instance != DEFAULT_NAME else []), *sizes]
    instance += _given_expression_options(context)
    if is_module(result.file):
        instance = _module_arguments(result.file, verdict, context)
        if verdict.cut and verdict.engine == "hunt":
            return NextCommand("explore all states", ["check", *instance])
    if result.outcome is Outcome.VIOLATED:
        return _html_rerun_command(verdict, context) or NextCommand("take steps by hand", ["explore", *instance])
    if verdict.cut and verdict.engine == "hunt":
        if proof := _useful_proof(verdict, result.file):
            return NextCommand(
                f"try {proof} for every size", ["prove", result.file, *_given_expression_options(context)]
            )
        return NextCommand("explore all states", ["check", *instance])
    if verdict.cut:
        return NextCommand("look for deeper violations", ["hunt", *instance])
    if verdict.steered or verdict.depth_bound is not None or verdict.seed is not None:
        return NextCommand("explore all states", ["check", *instance])
    return None


def _module_arguments(file: str, verdict: Verdict, context: click.Context) -> list[str]:
    given = context.params
    pairs = [("--config", each) for each in given.get("configs", ())]
    pairs += [("-i", verdict.instance)] * (len(pairs) != 1 and (verdict.instance != INSTANCE_OF_MODULES or bool(pairs)))
    pairs += (("--library", each) for each in given.get("libraries", ()))
    pairs += (("--without", each) for each in given.get("without", ()))
    pairs += (("--set", "=".join(each)) for each in given.get("overrides", {}).items())
    return [
        file,
        *(word for pair in pairs for word in pair),
        *_retranslate_flag(context),
        *_given_expression_options(context),
    ]


def _retranslate_flag(context: click.Context) -> list[str]:
    return ["--retranslate"] if context.params.get("retranslate") else []


def _advice_for_proof(verdict: Verdict, file: str, context: click.Context) -> NextCommand | None:
    has_searched = context.info_name == "infer"
    infer = ["infer", file, *_retranslate_flag(context), *expression_options(context.params.get("invariants", ()), ())]
    options = {"configs": "--config", "libraries": "--library", "without": "--without", "lemmas": "--lemma"}
    infer += (
        word for name, option in options.items() for each in context.params.get(name, ()) for word in (option, each)
    )
    if is_module(file) and not has_searched and not context.params.get("configs"):
        from quorate.tla.proof_mapping.saved import find_saved_proof
        from quorate.tla.request import Request

        with suppress(SpecError):
            saved = None if context.info_name == "ci" else find_saved_proof(Request(file))
            if saved and Path(saved.path) != Path(file):
                return NextCommand("use the saved assumptions and lemmas", ["prove", saved.path])
    if verdict.unconfigured and not has_searched:
        return NextCommand("look for a proof with constants like the configured ones", infer)
    if any(p.kind != "lemma" for p in verdict.violations):
        return _html_rerun_command(verdict, context)
    if any(o.kind == "refused" for o in verdict.obligations):
        return NextCommand("replace the unsupported construct", ["explain", "Q0902"])
    if context.params.get("recheck") and not any(o.failure or o.diagnosis for o in verdict.obligations):
        return None  # no lemma or ranking helps the second solver
    unproved = [p for p in verdict.properties if p.status is not Status.HOLDS]
    if unproved and all(p.vacuous for p in unproved):
        return NextCommand("find out why a proof may be vacuous", ["explain", "trust"])
    if names := verdict.unprovable:
        return (
            None
            if context.info_name == "ci"
            else NextCommand(f"check {', '.join(names)} in an instance", ["check", file])
        )
    liveness = {p.name for p in unproved if p.kind == "liveness"}
    is_safe = all(o.status is Status.HOLDS or o.property in liveness for o in verdict.obligations)
    if is_safe and {p.kind for p in unproved} == {"liveness"} and any(p.code != UNSUPPORTED for p in unproved):
        write = [] if context.params.get("invariants") else ["--write"]
        return ranking_advice() if has_searched else NextCommand("look for a proof of liveness", [*infer, *write])
    if not has_searched and any((o.failure or o.diagnosis) and not is_about_start(o) for o in verdict.obligations):
        return NextCommand("find the missing lemmas", infer)
    return None


def ranking_advice() -> NextCommand:
    """The advice if only liveness is not proved, and `infer` has looked for a ranking."""
    return NextCommand("write a ranking", ["explain", "language/liveness"])


def _html_rerun_command(verdict: Verdict, context: click.Context) -> NextCommand | None:
    """The same command with `--html`, if there is a run that it can find again."""
    given = context.params
    if given.get("html") or given.get("disk") or not any(p.trace for p in verdict.failures):
        return None
    seed = ["--seed", str(verdict.seed)] if verdict.seed is not None and given.get("seed", 0) is None else []
    return NextCommand("step through the run", command_line.arguments_with(*seed, "--html", "run.html"))
