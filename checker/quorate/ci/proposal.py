"""Proposes the settings for the modules of TLA+ in a directory, from its files.

A guess that could hide a violation is only a comment, which the user can turn into a setting.
"""

from __future__ import annotations

import json
import os
import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import takewhile
from operator import eq
from pathlib import Path

from quorate.ci.digests import read_text_prefix
from quorate.ci.scripts import scripted_modules
from quorate.ci.spec_files import configurations_in, files_in, modules_with_configuration
from quorate.source import SpecError, is_module
from quorate.tla.configuration import Configuration
from quorate.tla.embedded import is_recorded_run
from quorate.tla.errors import MissingModule
from quorate.tla.loading import allow_deep_calls, read_configuration, read_model
from quorate.tla.modules import OF_APALACHE
from quorate.tla.request import Request
from quorate.tla.resolve.model import Model
from quorate.tla.values import Order

_SCRIPTS = (".sh", ".yml", ".yaml", ".mk", "makefile", "justfile")
_NO_DEADLOCK = re.compile(r"(?<![\w-])-deadlock\b")
_FAULTY = re.compile(r"bug|broken|wrong|unsafe|fail|violat|witness|counterexample", re.I)
_EXPECTED = re.compile(r"violat|counterexample|expect\w* (?:to )?fail", re.I)


class SettingsProposal:
    """The proposed settings for the modules in a directory.

    `tables` has a text for each configuration. The `scripts` mention TLC. For the `strays`, no module fits, or not the
    one that a script names.
    """

    def __init__(self, directory: Path, heading: str) -> None:
        self._directory, self._heading = directory, heading
        files = [
            *files_in(directory),
            *sorted(directory.glob(".github/workflows/*")),
            *directory.glob(".gitlab-ci.yml"),
        ]
        self._modules = [file for file in files if is_module(file)]
        scripts = (file for file in files if file.name.lower().endswith(_SCRIPTS) and self._modules)
        self.scripts = {file: text for file in scripts if re.search(r"tlc|tla2tools", text := _text_of(file), re.I)}
        self.tables: list[str] = []
        self.strays: list[str] = []
        scripted = scripted_modules(self.scripts, self._modules, directory)
        configs = (*configurations_in([directory]), *modules_with_configuration([directory])) if self._modules else ()
        for config in map(Path, configs):
            named = scripted.get(os.path.abspath(config), ())
            requests = {f" with {self._relative(module)}": self._request_if_fits(module, config) for module in named}
            for partner, request in (requests or {"": self._request_for(config)}).items():
                if request:
                    self.tables.append("\n".join(self._table_lines(request)) + "\n")
                else:
                    self.strays.append(self._relative(config) + partner)

    def _request_for(self, config: Path) -> Request | None:
        """Return the request for a configuration, with a module that fits it.

        That is the module of the same name. Without one, it is the nearby module whose name begins most like it.
        """
        if is_module(config) and is_recorded_run(config):
            return None
        if (namesake := config.with_suffix(".tla")).is_file():
            return self._request_if_fits(namesake, config)
        home = Path(os.path.abspath(config)).parent
        near = (module for module in self._modules if Path(os.path.abspath(module)).parent in (home, home.parent))

        def likeness(module: Path) -> tuple[int, int]:
            return -_common_prefix_length(module.stem, config.stem), len(module.stem)

        return next(
            filter(None, (self._request_if_fits(module, config) for module in sorted(near, key=likeness))), None
        )

    def _request_if_fits(self, module: Path, config: Path, libraries: Sequence[str] = ()) -> Request | None:
        """Return the request with the libraries that it needs, if the module has all that the configuration names."""
        request = Request(str(module), str(config), libraries)
        try:
            with allow_deep_calls(request.path):
                modules, configuration = read_model(request)
                model = Model(modules, configuration, Order([]))
                for word in filter(
                    None,
                    (
                        configuration.specification,
                        configuration.init,
                        *configuration.invariants,
                        *configuration.properties,
                    ),
                ):
                    model.formula_named(word)
        except MissingModule as error:
            nearest = self._nearest_module_directory(error.name, module)
            return (
                None
                if nearest in (None, *libraries)
                else self._request_if_fits(module, config, (*libraries, str(nearest)))
            )
        except SpecError:
            return None
        for name in sorted(OF_APALACHE & modules.by_name.keys()):  # the project's copy can be of another version
            if modules.by_name[name].in_library and (home := self._nearest_module_directory(name, module)) not in (
                None,
                *libraries,
            ):
                return self._request_if_fits(module, config, (*libraries, str(home)))
        return request

    def _nearest_module_directory(self, name: str, user: Path) -> str | None:
        """Return the directory with a module of this name that is nearest to the module that uses it."""
        homes = [str(each.parent) for each in self._modules if each.stem == name]
        return max(homes, key=lambda each: _common_prefix_length(each, str(user)), default=None)

    def _table_lines(self, request: Request) -> Iterator[str]:
        yield from (f"[[{self._heading}]]", f"path = {_to_toml(self._relative(request.path))}")
        if request.config_path != Request(request.path).config_path:
            yield f"configs = {_to_toml([self._relative(request.config_path)])}"
        if request.libraries:
            yield f"libraries = {_to_toml([*map(self._relative, request.libraries)])}"
        with suppress(SpecError):
            config = read_configuration(request)
            yield from self._guessed_settings(request.config_path, config)

    def _guessed_settings(self, path: Path, config: Configuration) -> Iterator[str]:
        """Yield comments with the settings that the scripts and the configuration suggest."""
        texts = {path: config.source.text, **self.scripts}
        if config.check_deadlock and (file := next((x for x in texts if _NO_DEADLOCK.search(texts[x])), None)):
            yield f"# deadlock = false  # {_to_toml(self._relative(file))} has `-deadlock`"
        names = [word.text for word in (*config.invariants, *config.properties)]
        is_variant = not path.with_suffix(".tla").exists()
        mentions = re.compile(rf"(?<![\w.-]){re.escape(path.stem)}(?:\.cfg){'?' * is_variant}(?![\w.-])")
        lines = [line for text in self.scripts.values() for line in text.split("\n") if mentions.search(line)]
        lines += filter(_EXPECTED.search, config.source.lines) if is_variant and not lines else ()
        if expected := [name for name in names if any(re.search(rf"\b{re.escape(name)}\b", line) for line in lines)]:
            yield f"# expect-violated = {_to_toml(expected)}"
        elif _FAULTY.search(path.stem) and names:
            yield f"# expect-violated = {_to_toml(names)}  # keep those that it must violate"

    def _relative(self, path: str | Path) -> str:
        return Path(os.path.relpath(path, self._directory)).as_posix()


def _common_prefix_length(first: str, second: str) -> int:
    return len([*takewhile(bool, map(eq, first.lower(), second.lower()))])


def _text_of(path: Path) -> str:
    try:
        return read_text_prefix(path) if path.is_file() else ""
    except SpecError:
        return ""


def _to_toml(value: str | list[str]) -> str:
    """Return the value in TOML, which for strings is the same as JSON."""
    return json.dumps(value, ensure_ascii=False)
