"""Loads the specs that a command names, and collects the errors of all files."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import TYPE_CHECKING

from quorate.report.results import Result, invalid
from quorate.source import Diagnostic, SpecError
from quorate.support.frozen import frozen

if TYPE_CHECKING:
    from quorate.interpret.watching import Watcher
    from quorate.language.load import Loaded


@frozen
class LoadedSpecs:
    """The specs of files that could be loaded, and the errors of the others, in the order of the command line."""

    loaded: tuple[tuple[str, Loaded], ...]
    refused: tuple[tuple[str, tuple[Diagnostic, ...]], ...]

    @property
    def errors(self) -> tuple[Diagnostic, ...]:
        return tuple(d for _, diagnostics in self.refused for d in diagnostics)

    @property
    def results(self) -> list[Result]:
        """The results for files with errors."""
        return [invalid(diagnostics, path) for path, diagnostics in self.refused]

    @property
    def warnings(self) -> tuple[Diagnostic, ...]:
        return tuple(w for _, loaded in self.loaded for w in loaded.warnings)

    def watchers(self, texts: Sequence[str]) -> dict[str, Watcher]:
        """The expressions of `--watch` for each file, or nothing if there are none. Raises SpecError."""
        if not texts:
            return {}
        from quorate.interpret.watching import Watcher

        return {path: Watcher(loaded.spec, texts) for path, loaded in self.loaded}


def distinct(paths: Iterable[str]) -> list[str]:
    """The first name of each file: `./a.spec` is `a.spec`."""
    unique: dict[str, str] = {}
    for path in paths:
        unique.setdefault(str(Path(path).absolute()), path)
    return [*unique.values()]


def read(
    paths: Iterable[str], invariants: Sequence[str] = (), imported: Callable[[str], Loaded | None] = lambda _: None
) -> LoadedSpecs:
    """Loads each file that is not `imported`, ignoring repeated names. For `invariants`, see `load`."""
    from quorate.language.load import load

    loaded: list[tuple[str, Loaded]] = []
    refused: list[tuple[str, tuple[Diagnostic, ...]]] = []
    for path in distinct(paths):
        try:
            loaded.append((path, imported(path) or load(path, "declared", invariants)))
        except SpecError as error:
            refused.append((path, error.diagnostics))
    return LoadedSpecs(tuple(loaded), tuple(refused))
