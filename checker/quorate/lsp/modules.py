"""Modules of TLA+ and their configurations. Their diagnostics and verdicts are about the saved files.

`quorate lint` runs as a process, because loading a module evaluates its assumptions, which can take any time.
"""

import json
import os
import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import lru_cache
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from quorate.ci.models import chosen_requests, listed_models
from quorate.ci.settings import find_settings
from quorate.lsp.index import CACHE_SIZE
from quorate.source import Diagnostic, Severity, Source, Span, SpecError, is_configuration, is_module
from quorate.support import processes
from quorate.support.frozen import frozen
from quorate.tla.read.lexical import module_starts, read_source
from quorate.tla.read.toolbox import spec_directory
from quorate.tla.request import ModuleOptions, Request

_LINT_SECONDS = 20


def is_of_tla(name: str) -> bool:
    return is_module(name) or is_configuration(name)


@frozen
class ModuleIndex:
    """A module or a configuration in the editor, with the `models` that it is a part of.

    `command_words` name them in a command. `version` changes with each file that they may read, and `unsaved` has those
    of these files whose text in the editor is another.
    """

    source: Source
    models: tuple[Request, ...] = ()
    command_words: tuple[str, ...] = ()
    version: str = ""
    unsaved: tuple[str, ...] = ()

    @property
    def head(self) -> Span:
        """The first line of the module or the configuration."""
        starts = module_starts(self.source) if is_module(self.source.name) else []
        line = self.source.text.count("\n", 0, starts[0]) + 1 if starts else 1
        return Span(self.source, line, 1, line, len(self.source.line(line)) + 1)

    def lint(self) -> Sequence[Diagnostic]:
        """Return the diagnostics. A configuration gets the errors of its module, but not its warnings."""
        found = _run_lint(self.command_words, self.version) if self.command_words else ()
        if is_module(self.source.name):
            return found
        return [x for x in found if x.severity is Severity.ERROR or (x.span and x.span.source.name == self.source.name)]


def index_module(name: str, texts: Mapping[str, str]) -> ModuleIndex:
    """`texts` has the open documents. A configuration without a known module has no models: other tools use `.cfg`."""
    source = Source(name, texts.get(name, ""))
    if not (os.path.isabs(name) and os.path.isfile(name)):
        return ModuleIndex(source)
    try:
        words, requests = _find_requests(name)
    except SpecError:  # `lint` reports it
        words, requests = (name,) if is_module(name) else (), []
    inputs = sorted({name, *_possible_inputs(requests)})
    unsaved = tuple(each for each in inputs if each in texts and not _is_saved(each, texts[each]))
    models = tuple(each for each in requests if os.path.isfile(each.config_path))
    return ModuleIndex(source, models, words, repr([requests, *map(_file_version, inputs)]), unsaved)


def _find_requests(name: str) -> tuple[tuple[str, ...], list[Request]]:
    """The module of a configuration is the first that the settings give it, or else the one of its name."""
    if is_module(name):
        return (name,), chosen_requests(name, ModuleOptions())[0]
    modules = [str(Path(name).with_suffix(".tla"))]
    with suppress(SpecError):
        listed = (each.request for each in listed_models(find_settings(Path(name).parent)))
        modules[:0] = [os.path.abspath(x.path) for x in listed if os.path.abspath(x.config_path) == name]
    if not os.path.isfile(modules[0]):
        return (), []
    return (f"--config={name}", modules[0]), chosen_requests(modules[0], ModuleOptions([name]))[0]


def _possible_inputs(requests: Iterable[Request]) -> Iterator[str]:
    for request in requests:
        yield os.path.abspath(request.config_path)
        edited = filter(None, [spec_directory(request.path)])
        for directory in (Path(request.path).parent, *edited, *map(Path, request.libraries)):
            yield from map(os.path.abspath, directory.glob("*.tla"))


def _file_version(name: str) -> tuple[str, int, int] | None:
    try:
        status = os.stat(name)
    except OSError:
        return None
    return name, status.st_mtime_ns, status.st_size


def _is_saved(name: str, text: str) -> bool:
    try:
        return os.path.isfile(name) and read_source(name).text == re.sub(r"\r\n?", "\n", text.removeprefix("\ufeff"))
    except SpecError:
        return False


@lru_cache(CACHE_SIZE)
def _run_lint(words: tuple[str, ...], _version: str) -> tuple[Diagnostic, ...]:
    with TemporaryDirectory(prefix="quorate-") as directory:
        report = Path(directory, "lint.json")
        process = processes.start(processes.module_command("quorate", "lint", f"--json={report}", *words))
        try:
            has_ended = processes.ends_within(process, _LINT_SECONDS)
        finally:
            processes.end(process)
        if not (has_ended and report.exists()):
            message = f"`quorate lint` has given no answer within {_LINT_SECONDS} seconds"
            return (Diagnostic("Q0722", message, hint="run it in a terminal", severity=Severity.WARNING),)
        read_once = lru_cache(None)(read_source)
        return tuple(_read_diagnostic(each, read_once) for each in json.loads(report.read_bytes())["diagnostics"])


def _read_diagnostic(data: Mapping[str, Any], read_source: Callable[[str], Source]) -> Diagnostic:
    span = None
    if place := data["place"]:
        with suppress(SpecError):  # a module of the library has no file
            source = read_source(os.path.abspath(place["file"]))
            span = Span(source, place["line"], place["column"], place["end_line"], place["end_column"])
    return Diagnostic(data["code"], data["message"], span, data["hint"], severity=Severity(data["severity"]))
