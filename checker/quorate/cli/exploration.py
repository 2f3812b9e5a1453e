"""The common part of `check` and `simulate`: runs an engine on each instance of each file, and prints the verdicts."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import TYPE_CHECKING, Any, NamedTuple, TypeAlias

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
    from quorate.check.instance import Invocation
    from quorate.check.modules import ModuleInstance
    from quorate.check.steering.route import Route
    from quorate.interpret.watching import Watcher
    from quorate.language.ir import InstanceDecl, Spec
    from quorate.report.text.style import Cell
    from quorate.search.progress import Progress

Explore: TypeAlias = "Callable[[Spec, InstanceDecl, Budget, Callable[[Progress], None]], Verdict]"
ExploreModule: TypeAlias = "Callable[[ModuleInstance, Budget, Callable[[Progress], None]], Verdict]"

_RULE = "-" * 72


class _Job(NamedTuple):
    path: str
    spec: str
    instance: str
    search: Callable[[Budget, Any], Verdict]


def _explore_with_watches(
    explore: Explore, watcher: Watcher | None, spec: Spec, decl: InstanceDecl, budget: Budget, progress: Any
) -> Verdict:
    verdict = explore(spec, decl, budget, progress)
    return watcher.annotate_verdict(verdict) if watcher else verdict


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

    @property
    def arguments(self) -> tuple[str, ...]:
        """The arguments that give a recommended command the same sizes and steering."""
        sizes = [word for name, value in self.overrides.items() for word in ("--set", f"{name}={value}")]
        arguments = [*sizes, *([] if self.deadlock else ["--no-deadlock"]), *self.route_options]
        return *arguments, *expression_options(self.invariants, self.watches)

    def invocation(self, decl: InstanceDecl) -> Invocation:
        """These arguments, and the same instance."""
        from quorate.check.instance import Invocation

        of_run = self.route is not None and self.route.start is not None and not self.instances
        return Invocation(None if of_run else decl.name, self.arguments)

    def explore_all(
        self,
        explore: Explore,
        explore_module: ExploreModule,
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
        results, jobs = found.results, list[_Job]()
        try:
            jobs = [] if results else self._jobs(found, explore, explore_module, single)
        except SpecError as error:
            results = [self._report_spec_error(error)]
        for path, name, instance, search in jobs:
            try:
                with SearchProgress(self.console, f"{name} {instance}") as progress, ResourceGuard(timeout, memory):
                    verdict = search(Budget(timeout, memory), progress)
            except (SpecError, Stopped, KeyboardInterrupt) as reason:
                results.append(self._failure_result(reason, path, instance))
            else:
                self.print_verdict(verdict, first=not any(each.verdict for each in results))
                results.append(verdict_result(verdict, path))
            if results[-1].outcome is Outcome.INTERRUPTED:
                break
        known = {each.order for each in first}
        self.console.diagnose(late := [each for each in found.warnings if each.order not in known])
        if afterwards is not None and all(each.outcome is not Outcome.INTERRUPTED for each in results):
            results = afterwards(results)
        if len(verdicts := [each.verdict for each in results if each.verdict]) > 1:
            self._print_recap(verdicts)
        return report_and_recommend(self.console, self.formats, results, (*first, *late))

    def _jobs(self, found: LoadedSpecs, explore: Explore, explore_module: ExploreModule, single: str) -> list[_Job]:
        """In the order of the files. Raises SpecError."""
        self._check_witnesses(found)
        watchers = found.watchers(self.watches)
        jobs = [
            _Job(path, spec.name, decl.name, partial(_explore_with_watches, explore, watchers.get(path), spec, decl))
            for path, spec, decl in self._selected_instances(found)
        ]
        jobs += (_Job(x.request.path, x.name, x.request.instance, partial(explore_module, x)) for x in found.modules)
        if single and len(jobs) != 1:
            names = ", ".join(f"`{job.instance}`" for job in jobs)
            raise usage_error("Q0713", f"`{single}` needs a single instance, got {names}", "select one with `-i NAME`")
        return sorted(jobs, key=lambda job: self.files.index(job.path))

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

    def _selected_instances(self, found: LoadedSpecs) -> list[tuple[str, Spec, InstanceDecl]]:
        """The selected instances of all files; by default that of a saved run, or else all. Raises SpecError."""
        from quorate.interpret.instance import selected_instances

        start = self.route.start if self.route is not None and not self.instances else None
        chosen = []
        for path, loaded in found.loaded:
            if start is not None:
                chosen.append((path, loaded.spec, start.instance_in(loaded.spec, None, self.overrides)))
            else:
                decls = selected_instances(loaded.spec, self.instances, self.overrides)
                chosen += [(path, loaded.spec, decl) for decl in decls]
        return chosen

    def _check_witnesses(self, found: LoadedSpecs) -> None:
        """Raises SpecError (Q0716) if `--witness` names something that is not a `reachable` property of any file."""
        names = [p.name for _, loaded in found.loaded for p in loaded.spec.properties if p.kind == "reachable"]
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
