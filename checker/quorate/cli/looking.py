"""The searches of `check` beyond its instances. They begin when all verdicts are printed."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING

from quorate.cli.output.progress import SearchProgress
from quorate.report.results import Result
from quorate.verdict import Verdict

if TYPE_CHECKING:
    from quorate.check.beyond.search import SearchBeyond
    from quorate.cli.exploration import Exploration
    from quorate.language.ir import InstanceDecl, Spec
    from quorate.search.problem import Options
    from quorate.support.work import Meter


@dataclass
class SearchesBeyond:
    """A short look beyond each instance that holds, or else a search for the `seconds` of `--grow`."""

    run: Exploration
    seconds: float | None
    _searches: dict[tuple[str, str], SearchBeyond] = field(default_factory=dict)
    _meters: dict[str, Meter] = field(default_factory=dict)
    """The instances of a file share the work of one short look."""

    def prepare(self, spec: Spec, decl: InstanceDecl, options: Options) -> Options:
        """Return the options for the check of an instance that is to get a search afterwards."""
        from quorate.check.beyond.search import SearchBeyond

        file, search = spec.source.name, SearchBeyond(spec, decl, replace(options, arguments=self.run.arguments))
        self._searches[file, decl.name] = search
        if self.seconds is None:
            search.meter = self._meters.setdefault(file, search.meter)
        return replace(options, is_refuted=search.is_refuted)

    def run_searches(self, results: Sequence[Result]) -> list[Result]:
        """Search, print what is found, and return the new results. An interrupt keeps the verdicts so far."""
        searched = list(results)
        for number, result in enumerate(results):
            if result.verdict is None or (search := self._searches.get((result.file, result.name))) is None:
                continue
            try:
                verdict = self._search(search, result.verdict)
            except KeyboardInterrupt:
                verdict = replace(result.verdict, cut="interrupted")
            searched[number] = replace(result, verdict=verdict, outcome=verdict.outcome)
            self._print(verdict, result.verdict)
            if verdict.cut == "interrupted":
                self.run.console.note("the search beyond the instances was interrupted")
                break
        return searched

    def _search(self, search: SearchBeyond, verdict: Verdict) -> Verdict:
        with SearchProgress(self.run.console, f"{verdict.spec} {verdict.instance}") as progress:
            if self.seconds is None:
                verdict = search.add_short_look(verdict, progress)
            else:
                verdict = search.search_larger_instances(verdict, self.seconds, progress)
        if self.run.watches and verdict.look is not None:
            from quorate.interpret.watching import Watcher

            return Watcher(search.spec, self.run.watches).annotate_verdict(verdict)
        return verdict

    def _print(self, verdict: Verdict, before: Verdict) -> None:
        from quorate.report.text.look import answer_without_run, render_trials

        run, look = self.run, verdict.look
        if look is None:
            if self.seconds is not None and not (before.failures or verdict.cut):
                why = "`--grow` searches only beyond an instance that holds in all of its states"
                run.console.note(f"{verdict.spec} {verdict.instance}: {why}", "warn")
        elif (larger := verdict.larger) is not None:
            run.print_verdict(larger, first=False)
        elif self.seconds is not None:
            text = f"{verdict.spec} {verdict.instance}: {render_trials(look, run.console.style)}"
            run.print_report(verdict, answer_without_run(look), lambda: text, first=False)
