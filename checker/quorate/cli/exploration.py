"""The common part of `check` and `simulate`: runs an engine on each instance of each file, and prints the verdicts."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import field
from functools import partial
from typing import TYPE_CHECKING, Any, NamedTuple, TypeAlias

from quorate.cli.errors import exceeded, usage
from quorate.cli.exit_codes import Exit
from quorate.cli.load_specs import LoadedSpecs, distinct, read
from quorate.cli.next_command import conclude, expression_options
from quorate.cli.output.console import Console
from quorate.cli.output.progress import SearchProgress
from quorate.cli.output.report_files import Formats
from quorate.report.results import Result, interrupted, invalid, of_verdict, unknown
from quorate.source import INSTANCE_OF_MODULES, SpecError, did_you_mean, is_module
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
    from quorate.tla.direct.check import DirectCheck
    from quorate.tla.importer import Import
    from quorate.tla.loading import Request

Explore: TypeAlias = "Callable[[Spec, InstanceDecl, Budget, Callable[[Progress], None]], Verdict]"
ExploreModule: TypeAlias = "Callable[[DirectCheck, Budget, Callable[[Progress], None]], Verdict]"

_RULE = "-" * 72


class _Job(NamedTuple):
    path: str
    spec: str
    instance: str
    search: Callable[[Budget, Any], Verdict]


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
    direct: dict[str, DirectCheck] = field(default_factory=dict)
    refusals: dict[str, Exception] = field(default_factory=dict)
    """By their paths, the modules that are checked directly, and why others are not."""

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

    def each(
        self,
        explore: Explore,
        *,
        directly: ExploreModule | None = None,
        single: str = "",
        timeout: float | None = None,
        memory: int | None = None,
    ) -> Exit:
        """Explores all selected instances. All files are loaded first, and their errors reported.

        A module of TLA+ is explored `directly` if that is possible, and otherwise as the spec that it is translated to.
        `single` is an option that requires a single instance: several are then an error (Q0713). `timeout` and `memory`
        limit the loading of files and each exploration.
        """
        is_plain = not single and not self.route
        needs_spec = self.invariants or self.watches or self.witness or {*self.instances} - {INSTANCE_OF_MODULES}
        with ResourceGuard(timeout, memory):
            direct = self._direct_checks() if directly and is_plain and not needs_spec else {}
            others = [path for path in distinct(self.files) if path not in direct]
            found = read(others, self.invariants, partial(self._imported, is_plain=is_plain))
        self.console.diagnose_specs(found.errors, found.warnings)
        results, jobs = found.results, list[_Job]()
        try:
            if not results:
                self._check_witnesses(found)
                watchers = found.watchers(self.watches)
                for path, spec, decl in self._chosen(found, single):
                    jobs.append(
                        _Job(
                            path, spec.name, decl.name, partial(self._searched, explore, watchers.get(path), spec, decl)
                        )
                    )
                for path, module in direct.items():
                    assert directly is not None
                    jobs.append(
                        _Job(path, module.name, INSTANCE_OF_MODULES, partial(self._checked, directly, explore, path))
                    )
        except SpecError as error:
            results, jobs = [self._refuse(error)], []
        verdicts: list[Verdict] = []
        for path, name, instance, search in sorted(jobs, key=lambda job: self.files.index(job.path)):
            try:
                with SearchProgress(self.console, f"{name} {instance}") as progress, ResourceGuard(timeout, memory):
                    verdict = search(Budget(timeout, memory), progress)
            except (SpecError, Stopped, KeyboardInterrupt) as reason:
                results.append(self._without_verdict(reason, path, instance))
            else:
                self._print(verdict, first=not verdicts)
                verdicts.append(verdict)
                results.append(of_verdict(verdict, path))
            if results[-1].outcome is Outcome.INTERRUPTED:
                break
        if len(verdicts) > 1:
            self._print_recap(verdicts)
        modules: list[DirectCheck | Import] = [*self.direct.values(), *self.modules.values()]
        late = [*dict.fromkeys(each for module in modules for each in module.warnings if each not in found.warnings)]
        self.console.diagnose(late)
        return conclude(self.console, self.formats, results, (*found.warnings, *late))

    def _request(self, path: str) -> Request:
        from quorate.tla.loading import Request

        return Request(path, self.config, self.libraries or (), self.without, self.overrides, self.invariants)

    def _direct_checks(self) -> dict[str, DirectCheck]:
        """The modules that need no translation. The import of any other one reports its errors."""
        for path in filter(is_module, distinct(self.files)):
            from quorate.search.engine import Unavailable
            from quorate.tla.direct.check import DirectCheck

            try:
                with SearchProgress(self.console, path):
                    self.direct[path] = DirectCheck(self._request(path))
            except (SpecError, Unavailable) as reason:
                self.refusals[path] = reason
        return self.direct

    def _imported(self, path: str, *, is_plain: bool) -> Loaded | None:
        """The spec for a module of TLA+. Options that keep or read states need a spec that the user has."""
        if not (is_module(path) and is_plain and self.libraries is not None):
            if (self.config or self.libraries or self.without) and not any(map(is_module, self.files)):
                hint = "delete the option, or name a `.tla` file"
                raise usage("Q0713", "`--config`, `--library` and `--without` are for modules of TLA+", hint)
            return None
        with SearchProgress(self.console, path):
            module = self._import(path)
        return module.loaded.with_warnings(module.warnings)

    def _import(self, path: str) -> Import:
        from quorate.tla.importer import import_instead

        module = import_instead(self._request(path), self.refusals.get(path))
        self.modules[module.loaded.spec.source.name] = module
        return module

    def _checked(self, directly: ExploreModule, explore: Explore, path: str, budget: Budget, progress: Any) -> Verdict:
        """The verdict about a module. If its direct search meets a limit of the evaluator, it is translated."""
        from quorate.search.engine import Unavailable
        from quorate.tla.errors import TooLarge, Unsupported

        try:
            return directly(self.direct[path], budget, progress)
        except (Unavailable, Unsupported, TooLarge) as reason:
            self.refusals[path] = reason
        del self.direct[path]
        spec = self._import(path).loaded.spec
        return self._searched(explore, None, spec, spec.instances[0], budget, progress)

    def _searched(
        self, explore: Explore, watcher: Watcher | None, spec: Spec, decl: InstanceDecl, budget: Budget, progress: Any
    ) -> Verdict:
        search, module = partial(self._watched, explore, budget, progress, watcher), self.modules.get(spec.source.name)
        return module.checked(search) if module else search(spec, decl)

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
