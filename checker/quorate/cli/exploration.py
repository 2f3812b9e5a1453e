"""The common part of `check`, `hunt` and `simulate`: searches each instance of each file, and prints the verdicts."""

from collections.abc import Callable, Iterator
from functools import partial
from typing import TYPE_CHECKING

from quorate.cli.errors import limit_diagnostic, usage_error
from quorate.cli.exit_codes import Exit
from quorate.cli.load_specs import LoadedSpecs, read_with_modules
from quorate.cli.next_command import expression_options, report_and_recommend
from quorate.cli.output.console import Console
from quorate.cli.output.progress import SearchProgress
from quorate.cli.output.report_files import Formats
from quorate.report.results import Result, interrupted_result, invalid_result, out_of_budget_result, verdict_result
from quorate.source import SpecError, did_you_mean
from quorate.support.budget import Budget, Stopped
from quorate.support.frozen import frozen
from quorate.support.resource_limits import ResourceGuard
from quorate.tla.request import ModuleOptions
from quorate.verdict import Outcome, Verdict

if TYPE_CHECKING:
    from quorate.check.checker import Checker
    from quorate.check.steering.route import Route
    from quorate.report.text.style import Cell
    from quorate.support.work import Meter

_RULE = "-" * 72


@frozen
class Exploration:
    """The arguments of a command that explores: files, instances, overrides, output options, and steering."""

    console: Console
    files: tuple[str, ...]
    instances: tuple[str, ...]
    overrides: dict[str, str]
    deadlock: bool
    formats: Formats
    full: bool
    witness: tuple[str, ...]
    invariants: tuple[str, ...] = ()
    watches: tuple[str, ...] = ()
    route: Route | None = None
    route_options: tuple[str, ...] = ()
    configs: tuple[str, ...] = ()
    libraries: tuple[str, ...] = ()
    without: tuple[str, ...] = ()
    retranslate: bool = False
    only_scenarios: bool = False

    @property
    def arguments(self) -> tuple[str, ...]:
        """The arguments that give a recommended command the same sizes and steering."""
        sizes = [word for name, value in self.overrides.items() for word in ("--set", f"{name}={value}")]
        arguments = [*sizes, *([] if self.deadlock else ["--no-deadlock"]), *self.route_options]
        return *arguments, *expression_options(self.invariants, self.watches)

    def explore_all(
        self,
        explore: Callable[[Checker, Budget, SearchProgress], Verdict],
        *,
        single: str = "",
        timeout: float | None = None,
        memory: int | None = None,
        afterwards: Callable[[list[Result]], list[Result]] | None = None,
        seed: int = 0,
        simulates: bool = False,
    ) -> Exit:
        """Explores all selected instances of specs and modules. All files are loaded first, and their errors reported.

        `single` is an option that requires a single instance: several are then an error (Q0713). `timeout` and `memory`
        limit the loading of files and each exploration. `afterwards` can change the results once they are printed.
        A module can read the `seed`, and whether this `simulates`.
        """
        choice = ModuleOptions(
            self.configs,
            self.libraries,
            self.without,
            self.instances,
            self.overrides,
            self.invariants,
            retranslate=self.retranslate,
            seed=seed,
            simulates=simulates,
        )
        with ResourceGuard(timeout, memory):
            found = read_with_modules(self.files, choice, self.console, self.watches, takes_modules=not self.route)
        self.console.diagnose_specs(found.errors, first := found.warnings)
        results = found.results
        checkers: list[Checker] = []
        try:
            checkers = [] if results else self._open_checkers(found, single)
        except SpecError as error:
            results = [self._report_spec_error(error)]
        for checker in checkers:
            path, name, instance = checker.path, checker.name, checker.instance_name
            try:
                with SearchProgress(self.console, f"{name} {instance}") as progress, ResourceGuard(timeout, memory):
                    verdict = explore(checker, Budget(timeout, memory), progress)
            except (SpecError, Stopped, KeyboardInterrupt) as reason:
                results.append(self._failure_result(reason, path, instance))
            else:
                self.print_verdict(verdict, first=all(each.verdict is None for each in results))
                results.append(verdict_result(verdict, path))
            if results[-1].outcome is Outcome.INTERRUPTED:
                break
        known = {each.order for each in first}
        self.console.diagnose(late := [each for each in found.warnings if each.order not in known])
        if afterwards is not None and all(each.outcome is not Outcome.INTERRUPTED for each in results):
            results = afterwards(results)
        if len(verdicts := [each.verdict for each in results if each.verdict is not None]) > 1:
            self._print_recap(verdicts)
        return report_and_recommend(self.console, self.formats, results, (*first, *late))

    def _open_checkers(self, found: LoadedSpecs, single: str) -> list[Checker]:
        """Return a checker for each selected instance, in the order of the files. Raises SpecError."""
        self._check_witnesses(found)
        checkers = [*self._open_spec_checkers(found), *found.modules]
        if self.only_scenarios and not checkers:
            hint = "add a `scenario` to the instance: `quorate explain scenario`"
            raise usage_error("Q0713", "`--scenarios` needs an instance with a scenario", hint)
        if single and len(checkers) != 1:
            names = ", ".join(f"`{checker.instance_name}`" for checker in checkers)
            raise usage_error("Q0713", f"`{single}` needs a single instance, got {names}", "select one with `-i NAME`")
        return sorted(checkers, key=lambda checker: self.files.index(checker.path))

    def _open_spec_checkers(self, found: LoadedSpecs) -> Iterator[Checker]:
        """Yield the selected instances of all specs; by default that of a saved run, or else all. Raises SpecError."""
        if not found.loaded:
            return
        from quorate.check.specs import SpecChecker
        from quorate.interpret.instance import selected_instances
        from quorate.language.scenarios import written_scenarios

        watchers = found.watchers(self.watches)
        look_meters: dict[str, Meter] = {}
        start = self.route.start if self.route is not None and not self.instances else None
        for path, loaded in found.loaded:
            if start is None:
                decls = selected_instances(loaded.spec, self.instances, self.overrides)
            else:
                decls = [start.instance_in(loaded.spec, None, self.overrides)]
            for decl in decls:
                if self.only_scenarios and not written_scenarios(loaded.spec, decl.name):
                    continue
                yield SpecChecker(
                    loaded.spec,
                    decl,
                    path,
                    watcher=watchers.get(path),
                    route=self.route,
                    witnesses=self.witness,
                    is_implied=start is not None,
                    look_meters=look_meters,
                )

    def _failure_result(self, reason: SpecError | Stopped | KeyboardInterrupt, path: str, name: str) -> Result:
        """The result of an instance whose search has raised an exception, which is printed."""
        if isinstance(reason, SpecError):
            return self._report_spec_error(reason, path, name)
        if isinstance(reason, Stopped):
            self.console.diagnose([limit_diagnostic(reason)])
            return out_of_budget_result(path, name, "instance", str(reason))
        result = interrupted_result(path, name, "instance")
        self.console.note(f"{result.title}: {result.message}")
        return result

    def _report_spec_error(self, error: SpecError, path: str = "", name: str = "") -> Result:
        self.console.diagnose(error.diagnostics)
        return invalid_result(error.diagnostics, path, name)

    def _check_witnesses(self, found: LoadedSpecs) -> None:
        """Raises SpecError (Q0716) if `--witness` names something that is not a `reachable` property of any file."""
        names = [p.name for _, loaded in found.loaded for p in loaded.spec.properties if p.kind == "reachable"]
        names += (word.text for instance in found.modules for word in instance.module.model.config.possible)
        for name in self.witness:
            if name not in names:
                known = f"use one of {', '.join(f'`{each}`' for each in names)}" if names else "these specs have none"
                hint = did_you_mean(name, names) or known
                raise usage_error("Q0716", f"`--witness`: there is no `reachable` property `{name}`", hint)

    def print_verdict(self, verdict: Verdict, *, first: bool) -> None:
        from quorate.report.text.trace import View
        from quorate.report.text.verdicts import answer, report

        whole = partial(report, verdict, self.console.style, View(self.full), frozenset(self.witness))
        self.print_report(verdict, answer(verdict), whole, first=first)

    def print_report(self, verdict: Verdict, line: Cell, whole: Callable[[], str], *, first: bool) -> None:
        """Prints the `whole` text about an instance, or only a `line` when quiet, unless a program reads stdout."""
        from quorate.report.text.style import named_answer

        if self.formats.uses_stdout:
            return
        if self.console.quiet:
            self.console.print_result(named_answer(f"{verdict.spec} {verdict.instance}", line, self.console.style))
        else:
            self.console.print_result(whole() if first else f"\n{_RULE}\n\n{whole()}")

    def _print_recap(self, verdicts: list[Verdict]) -> None:
        """Prints one line for each instance."""
        from quorate.report.text.verdicts import recap_table

        if not (self.console.quiet or self.formats.uses_stdout):
            self.console.print_result(f"\n{_RULE}\n\n{recap_table(verdicts, self.console.style)}")
