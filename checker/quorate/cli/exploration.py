"""The common part of `check` and `simulate`: runs an engine on each instance of each file, and prints the verdicts."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import field
from functools import partial
from typing import TYPE_CHECKING, Any, TypeAlias

from quorate.cli.errors import exceeded, usage
from quorate.cli.exit_codes import Exit
from quorate.cli.load_specs import LoadedSpecs, read
from quorate.cli.next_command import conclude, expression_options
from quorate.cli.output.console import Console
from quorate.cli.output.progress import SearchProgress
from quorate.cli.output.report_files import Formats
from quorate.report.results import Result, interrupted, invalid, of_verdict, unknown
from quorate.source import SpecError, did_you_mean, is_module
from quorate.support.budget import Budget, Stopped
from quorate.support.frozen import frozen
from quorate.support.resource_limits import ResourceGuard
from quorate.verdict import Outcome, Verdict

if TYPE_CHECKING:
    from quorate.check.instance import Invocation
    from quorate.check.steering.route import Route
    from quorate.interpret.watching import Watcher
    from quorate.language.ir import InstanceDecl, Spec
    from quorate.language.load import Loaded
    from quorate.search.progress import Progress
    from quorate.tla.importer import Import

Explore: TypeAlias = "Callable[[Spec, InstanceDecl, Budget, Callable[[Progress], None]], Verdict]"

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
    config: str | None = None
    libraries: tuple[str, ...] | None = None
    """None if the command takes no module of TLA+."""
    without: tuple[str, ...] = ()
    modules: dict[str, Import] = field(default_factory=dict)
    """The modules that have been imported, by the names of their specs' sources."""

    def invocation(self, decl: InstanceDecl) -> Invocation:
        """The arguments that give a recommended command the same instance, sizes and steering."""
        from quorate.check.instance import Invocation

        sizes = [word for name, value in self.overrides.items() for word in ("--set", f"{name}={value}")]
        arguments = [*sizes, *([] if self.deadlock else ["--no-deadlock"]), *self.route_options]
        arguments += expression_options(self.invariants, self.watches)
        of_run = self.route is not None and self.route.start is not None and not self.instances
        return Invocation(None if of_run else decl.name, arguments)

    def each(
        self, explore: Explore, *, single: str = "", timeout: float | None = None, memory: int | None = None
    ) -> Exit:
        """Explores all selected instances. All files are loaded first, and their errors reported.

        `single` is an option that requires a single instance: several are then an error (Q0713). `timeout` and `memory`
        limit the loading of files and each exploration.
        """
        with ResourceGuard(timeout, memory):
            found = read(self.files, self.invariants, partial(self._imported, is_plain=not single and not self.route))
        self.console.diagnose_specs(found.errors, found.warnings)
        results, chosen, watchers = found.results, [], {}
        try:
            if not results:
                self._check_witnesses(found)
                watchers, chosen = found.watchers(self.watches), self._chosen(found, single)
        except SpecError as error:
            results.append(self._refuse(error))
        verdicts: list[Verdict] = []
        for path, spec, decl in chosen:
            try:
                with (
                    SearchProgress(self.console, f"{spec.name} {decl.name}") as progress,
                    ResourceGuard(timeout, memory),
                ):
                    search = partial(self._watched, explore, Budget(timeout, memory), progress, watchers.get(path))
                    module = self.modules.get(spec.source.name)
                    verdict = module.checked(search) if module else search(spec, decl)
            except (SpecError, Stopped, KeyboardInterrupt) as reason:
                results.append(self._without_verdict(reason, path, decl.name))
            else:
                self._print(verdict, first=not verdicts)
                verdicts.append(verdict)
                results.append(of_verdict(verdict, path))
            if results[-1].outcome is Outcome.INTERRUPTED:
                break
        if len(verdicts) > 1:
            self._print_recap(verdicts)
        late = [each for module in self.modules.values() for each in module.warnings if each not in found.warnings]
        self.console.diagnose(late)
        return conclude(self.console, self.formats, results, (*found.warnings, *late))

    def _imported(self, path: str, *, is_plain: bool) -> Loaded | None:
        """The spec for a module of TLA+. Options that keep or read states need a spec that the user has."""
        if not (is_module(path) and is_plain and self.libraries is not None):
            if (self.config or self.libraries or self.without) and not any(map(is_module, self.files)):
                hint = "delete the option, or name a `.tla` file"
                raise usage("Q0713", "`--config`, `--library` and `--without` are for modules of TLA+", hint)
            return None
        from quorate.tla.importer import Import, Request

        with SearchProgress(self.console, path):
            module = Import(Request(path, self.config, self.libraries, self.without, self.overrides, self.invariants))
        self.modules[module.loaded.spec.source.name] = module
        return module.loaded.with_warnings(module.warnings)

    def _watched(
        self, explore: Explore, budget: Budget, progress: Any, watcher: Watcher | None, spec: Spec, decl: InstanceDecl
    ) -> Verdict:
        verdict = explore(spec, decl, budget, progress)
        return watcher.verdict(verdict) if watcher else verdict

    def _without_verdict(self, reason: SpecError | Stopped | KeyboardInterrupt, path: str, name: str) -> Result:
        """The result of an instance whose search has raised an exception, which is printed."""
        if isinstance(reason, SpecError):
            return self._refuse(reason, path, name)
        if isinstance(reason, Stopped):
            self.console.diagnose([exceeded(reason)])
            return unknown(path, name, "instance", str(reason))
        result = interrupted(path, name, "instance")
        self.console.note(f"{result.title}: {result.message}")
        return result

    def _refuse(self, error: SpecError, path: str = "", name: str = "") -> Result:
        self.console.diagnose(error.diagnostics)
        return invalid(error.diagnostics, path, name)

    def _chosen(self, found: LoadedSpecs, single: str) -> list[tuple[str, Spec, InstanceDecl]]:
        """The selected instances of all files; by default that of a saved run, or else all. Raises SpecError."""
        from quorate.interpret.instance import selected_instances

        start = self.route.start if self.route is not None and not self.instances else None
        chosen = []
        for path, loaded in found.loaded:
            if start is not None:
                chosen.append((path, loaded.spec, start.instance_in(loaded.spec, None, self.overrides)))
            else:
                overrides = {} if loaded.spec.source.name in self.modules else self.overrides
                decls = selected_instances(loaded.spec, self.instances, overrides)
                chosen += [(path, loaded.spec, decl) for decl in decls]
        if single and len(chosen) != 1:
            names = ", ".join(f"`{decl.name}`" for _, _, decl in chosen)
            raise usage("Q0713", f"`{single}` needs a single instance, got {names}", "select one with `-i NAME`")
        return chosen

    def _check_witnesses(self, found: LoadedSpecs) -> None:
        """Raises SpecError (Q0716) if `--witness` names something that is not a `reachable` property of any file."""
        names = [p.name for _, loaded in found.loaded for p in loaded.spec.properties if p.kind == "reachable"]
        for name in self.witness:
            if name not in names:
                known = f"use one of {', '.join(f'`{each}`' for each in names)}" if names else "these specs have none"
                hint = did_you_mean(name, names) or known
                raise usage("Q0716", f"`--witness`: there is no `reachable` property `{name}`", hint)

    def _print(self, verdict: Verdict, *, first: bool) -> None:
        from quorate.report.text.style import named_sentence
        from quorate.report.text.trace import View
        from quorate.report.text.verdicts import answer, report

        if self.formats.fill_stdout:
            return
        style = self.console.style
        if self.console.quiet:
            self.console.out(named_sentence(f"{verdict.spec} {verdict.instance}", answer(verdict), style))
            return
        text = report(verdict, style, View(self.full), frozenset(self.witness))
        self.console.out(text if first else f"\n{_RULE}\n\n{text}")

    def _print_recap(self, verdicts: list[Verdict]) -> None:
        """Prints one line for each instance."""
        from quorate.report.text.verdicts import recap

        if not (self.console.quiet or self.formats.fill_stdout):
            self.console.out(f"\n{_RULE}\n\n{recap(verdicts, self.console.style)}")
