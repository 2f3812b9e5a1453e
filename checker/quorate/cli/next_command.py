"""The one command to try after a result that is not a success. It goes to stderr, like all advice."""

from __future__ import annotations

import shlex
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

import click

from quorate.cli.app import VERBS
from quorate.cli.exit_codes import Exit, of_outcome, worst
from quorate.cli.output.console import Console
from quorate.cli.output.report_files import Formats
from quorate.report.results import Result
from quorate.verdict import Outcome, Status, Verdict

_WITHOUT_ADVICE = (Exit.OK, Exit.INTERRUPTED, Exit.INTERNAL)


class _Next(NamedTuple):
    purpose: str
    words: Sequence[str]

    def __str__(self) -> str:
        return f"\nTo {self.purpose}: quorate {shlex.join(self.words)}"


def recommend(console: Console, formats: Formats, results: Sequence[Result]) -> None:
    """Prints the command for the first result that determines the exit code, unless a program reads the output."""
    results = [each for each in results if each.outcome is not Outcome.SKIPPED]
    code, context = worst(of_outcome(each.outcome) for each in results), click.get_current_context()
    result = next((each for each in results if of_outcome(each.outcome) is code), None)
    if result is None or formats.fill_stdout:
        return
    can_resume = context.params.get("disk") and result.outcome is Outcome.BUDGET  # it has its own advice
    if result.verdict is not None and _lacks_coverage(result.verdict, context):
        console.note("  `--coverage` shows which variables make the states grow")
    if code not in _WITHOUT_ADVICE and not can_resume:
        console.note(str(_after(result, context) or _manual(context)))


def _lacks_coverage(verdict: Verdict, context: click.Context) -> bool:
    """Whether a check was cut short, and the same command with `--coverage` would measure its states."""
    given = context.params
    is_plain = given.get("engine") not in ("reduced", "bmc") and not (given.get("disk") or given.get("hash_compact"))
    is_large = bool(verdict.cut and verdict.census.states and not verdict.failures)
    return given.get("coverage") is False and is_plain and is_large and not verdict.steered


def recommend_manual(console: Console, code: Exit) -> None:
    """Prints the command for the page that explains the results of this command."""
    if code not in _WITHOUT_ADVICE:
        console.note(str(_manual(click.get_current_context())))


def _manual(context: click.Context) -> _Next:
    return _Next("understand this result", ["explain", VERBS[str(context.info_name)].page])


def _after(result: Result, context: click.Context) -> _Next | None:
    from quorate.interpret.instance import DEFAULT_NAME
    from quorate.report.text.verdicts import is_proof

    verdict = result.verdict
    if result.outcome is Outcome.INVALID and result.diagnostics:
        return _Next("understand the error", ["explain", result.diagnostics[0].code])
    if result.outcome is Outcome.NOTHING:
        return _Next("add a property", ["explain", "language/properties"])
    if verdict is None or result.outcome is Outcome.WEAK or not Path(result.file).is_file():
        return None
    if is_proof(verdict):
        return _after_proof(verdict, result.file, context)
    sizes = [word for pair in context.params.get("overrides", {}).items() for word in ("--set", "=".join(pair))]
    instance = [result.file, *(["-i", verdict.instance] if verdict.instance != DEFAULT_NAME else []), *sizes]
    if result.outcome is Outcome.VIOLATED:
        return _as_page(verdict, context) or _Next("take steps by hand", ["explore", *instance])
    if verdict.cut and verdict.engine == "hunt":
        return _Next("try a proof for every size", ["prove", result.file])
    if verdict.cut:
        return _Next("look for deeper violations", ["hunt", *instance])
    if verdict.steered or verdict.depth_bound is not None or verdict.seed is not None:
        return _Next("explore all states", ["check", *instance])
    return None


def _after_proof(verdict: Verdict, file: str, context: click.Context) -> _Next | None:
    if any(p.kind != "lemma" for p in verdict.violations):
        return _as_page(verdict, context)
    if {p.kind for p in verdict.properties if p.status is not Status.HOLDS} == {"liveness"}:
        return None if context.params.get("suggest") else _Next("look for a ranking", ["prove", file, "--suggest"])
    if any(o.failure or o.diagnosis for o in verdict.obligations):
        return _Next("find the missing lemmas", ["infer", file])
    return None


def _as_page(verdict: Verdict, context: click.Context) -> _Next | None:
    """The same command with `--html`, if there is a run that it can find again."""
    given, words = context.params, list(context.obj)
    if given.get("html") or given.get("disk") or not any(p.trace for p in verdict.failures):
        return None
    seed = ["--seed", str(verdict.seed)] if verdict.seed is not None and given.get("seed", 0) is None else []
    end = words.index("--") if "--" in words else len(words)
    return _Next("step through the run", [*words[:end], *seed, "--html", "run.html", *words[end:]])
