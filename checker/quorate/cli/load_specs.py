"""Loads the specs and modules that a command names, and collects the errors of all files."""

from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING

from quorate.cli.errors import usage_error
from quorate.cli.output.console import Console
from quorate.cli.output.progress import ProgressLine, SearchProgress
from quorate.files import may_be_file
from quorate.report.results import Result, invalid_result
from quorate.report.text.style import format_seconds
from quorate.source import Diagnostic, SpecError, is_module
from quorate.support.frozen import frozen
from quorate.support.resource_limits import ResourceGuard

if TYPE_CHECKING:
    from quorate.check.modules import ModuleInstance
    from quorate.interpret.watching import Watcher
    from quorate.language.load import LoadedSpec
    from quorate.proof_driver.modules import ModuleProver
    from quorate.proof_driver.prover import Prover
    from quorate.tla.request import ModuleOptions, Request


@frozen
class LoadedSpecs:
    """The specs of files that could be loaded, and the errors of the others, in the order of the command line.

    `modules` has the instances of modules of TLA+ or else `proofs` has them, and `settings_warnings` has the warnings
    about their settings, and about modules without a configuration.
    """

    loaded: tuple[tuple[str, LoadedSpec], ...]
    refused: tuple[tuple[str, tuple[Diagnostic, ...]], ...]
    modules: tuple[ModuleInstance, ...] = ()
    settings_warnings: tuple[Diagnostic, ...] = ()
    proofs: tuple[ModuleProver, ...] = ()

    @property
    def errors(self) -> tuple[Diagnostic, ...]:
        return tuple(d for _, diagnostics in self.refused for d in diagnostics)

    @property
    def results(self) -> list[Result]:
        """The results for files with errors."""
        return [invalid_result(diagnostics, path) for path, diagnostics in self.refused]

    @property
    def warnings(self) -> tuple[Diagnostic, ...]:
        """The search of a module can add some."""
        own = (*(each.warnings for each in self.modules), *(each.warnings for each in self.proofs))
        of_modules = {w.order: w for each in (self.settings_warnings, *own) for w in each}
        return *(w for _, loaded in self.loaded for w in loaded.warnings), *of_modules.values()

    @property
    def provers(self) -> tuple[Prover, ...]:
        """A prover for each spec, and then for each module."""
        from quorate.proof_driver.specs import SpecProver

        return *(SpecProver(loaded.spec, path) for path, loaded in self.loaded), *self.proofs

    def watchers(self, texts: Sequence[str]) -> dict[str, Watcher]:
        """The expressions of `--watch` for each file, or nothing if there are none. Raises SpecError."""
        if not texts:
            return {}
        from quorate.interpret.watching import Watcher

        return {path: Watcher(loaded.spec, texts) for path, loaded in self.loaded}


def distinct_paths(paths: Iterable[str]) -> list[str]:
    """The first name of each file: `./a.spec` is `a.spec`."""
    unique: dict[str, str] = {}
    for path in paths:
        unique.setdefault(str(Path(path).absolute()), path)
    return [*unique.values()]


def read_specs(paths: Iterable[str], invariants: Sequence[str] = ()) -> LoadedSpecs:
    """Loads each file, ignoring repeated names. For `invariants`, see `load`."""
    loaded: list[tuple[str, LoadedSpec]] = []
    refused: list[tuple[str, tuple[Diagnostic, ...]]] = []
    for path in distinct_paths(paths):
        from quorate.language.load import load

        try:
            loaded.append((path, load(path, "declared", invariants)))
        except SpecError as error:
            refused.append((path, error.diagnostics))
    return LoadedSpecs(tuple(loaded), tuple(refused))


def read_with_modules(
    paths: Sequence[str],
    choice: ModuleOptions,
    console: Console,
    watches: Sequence[str] = (),
    *,
    takes_modules: bool = True,
    needs_config: bool = True,
    for_proof: bool = False,
    is_lazy: bool = False,
) -> LoadedSpecs:
    """Also loads the chosen instances of each module. Raises SpecError (Q0713) if the choice fits no file.

    Unless it `needs_config`, a module without a configuration is only read, and has no instance. For `is_lazy`, see
    `ModuleProver`.
    """
    of_modules = [each for each in distinct_paths(paths) if is_module(each) and takes_modules]
    require_module(choice, paths)
    found = read_specs((each for each in distinct_paths(paths) if each not in of_modules), choice.invariants)
    modules: list[ModuleInstance] = []
    proofs: list[ModuleProver] = []
    refused, warnings = [*found.refused], list[Diagnostic]()
    for path in of_modules:
        from quorate.check.modules import ModuleInstance
        from quorate.ci.models import chosen_requests
        from quorate.tla.loading import lint_without_configuration

        try:
            requests, own = chosen_requests(path, choice)
            warnings += own
            if for_proof:
                proofs += _load_proofs(requests, watches, ProgressLine(console, path), is_lazy=is_lazy)
                continue
            with SearchProgress(console, path):
                if needs_config or requests[0].config or may_be_file(requests[0].config_path):
                    modules += [ModuleInstance(each, watches) for each in requests]
                else:
                    warnings += lint_without_configuration(requests[0])
        except SpecError as error:
            refused.append((path, error.diagnostics))
    refused.sort(key=lambda pair: paths.index(pair[0]))
    return LoadedSpecs(found.loaded, tuple(refused), tuple(modules), tuple(warnings), tuple(proofs))


def _load_proofs(
    requests: Sequence[Request], watches: Sequence[str], line: ProgressLine, *, is_lazy: bool
) -> list[ModuleProver]:
    from quorate.proof_driver.modules import ModuleProver

    def tick() -> None:
        if line.is_due(elapsed := line.clock.seconds):
            line.show(f"{'reading' if is_lazy else 'translating'} the module, {format_seconds(elapsed)}", elapsed)

    with line.start_early(), ResourceGuard(tick=tick):
        return [ModuleProver(each, watches, is_lazy=is_lazy) for each in requests]


def require_module(choice: ModuleOptions, paths: Iterable[str]) -> None:
    """Raises SpecError (Q0713) if there are options for modules, and no module."""
    hint = "delete the option, or name a `.tla` file"
    if choice.lemmas and not any(map(is_module, paths)):
        raise usage_error(
            "Q0713", "`--lemma` is for modules of TLA+", "declare a `lemma` in the spec, or use `--invariant`"
        )
    if choice.retranslate and not any(map(is_module, paths)):
        raise usage_error("Q0713", "`--retranslate` is for modules of TLA+", hint)
    if (choice.configs or choice.libraries or choice.without) and not any(map(is_module, paths)):
        raise usage_error("Q0713", "`--config`, `--library` and `--without` are for modules of TLA+", hint)


def refuse_for_modules(paths: Sequence[str], options: Mapping[str, object], hint: str) -> None:
    """Raises SpecError (Q0713) if a file is a module, and one of these options has a value."""
    for name in (name for name, value in options.items() if value and any(map(is_module, paths))):
        raise usage_error("Q0713", f"`{name}` needs a spec, and not a module of TLA+", hint)
