"""The searches of `check` beyond its instances. They begin when all verdicts are printed."""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from quorate.cli.output.progress import SearchProgress
from quorate.report.results import Result
from quorate.verdict import Verdict

if TYPE_CHECKING:
    from quorate.check.checker import Check, Checker
    from quorate.cli.exploration import Exploration


def look_beyond_instances(
    run: Exploration, checks: Iterable[tuple[Checker, Check]], results: Sequence[Result], *, grows: bool
) -> list[Result]:
    """Search beyond each instance, print what is found, and return the new results.

    The search is a short look, unless it `grows`. An interrupt keeps the verdicts so far.
    """
    by_instance = {(checker.path, checker.instance_name): check for checker, check in checks}
    searched = list(results)
    for number, result in enumerate(results):
        if (before := result.verdict) is None:
            continue
        try:
            with SearchProgress(run.console, f"{before.spec} {before.instance}") as progress:
                verdict = replace(by_instance[result.file, result.name], verdict=before).look_beyond(progress)
        except KeyboardInterrupt:
            verdict = replace(before, cut="interrupted")
        searched[number] = replace(result, verdict=verdict, outcome=verdict.outcome)
        _print_look(run, verdict, before, grows=grows)
        if verdict.cut == "interrupted":
            run.console.note("the search beyond the instances was interrupted")
            break
    return searched


def _print_look(run: Exploration, verdict: Verdict, before: Verdict, *, grows: bool) -> None:
    from quorate.report.text.look import answer_without_run, render_trials

    if (look := verdict.look) is None:
        if grows and not (before.failures or verdict.cut):
            why = "`--grow` searches only beyond an instance that holds in all of its states"
            run.console.note(f"{verdict.spec} {verdict.instance}: {why}", "warn")
    elif (larger := verdict.larger) is not None:
        run.print_verdict(larger, first=False)
    elif grows:
        text = f"{verdict.spec} {verdict.instance}: {render_trials(look, run.console.style)}"
        run.print_report(verdict, answer_without_run(look), lambda: text, first=False)
