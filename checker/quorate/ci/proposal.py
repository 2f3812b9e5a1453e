"""Proposes the settings for the modules of TLA+ in a directory, from its files.

A guess that could hide a violation is only a comment, which the user can turn into a setting.
"""

import json
import os
import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from itertools import islice, takewhile
from operator import eq
from pathlib import Path

from quorate.ci.digests import read_text_prefix
from quorate.ci.scripts import nearest_file, possible_pairs, scripted_modules
from quorate.ci.spec_files import configurations_in, files_in, is_derived, modules_with_configuration
from quorate.files import read_bytes
from quorate.source import SpecError, is_module
from quorate.tla.errors import MissingModule
from quorate.tla.loading import allow_deep_calls, read_configuration, read_model
from quorate.tla.proof_mapping.saved import is_saved_proof
from quorate.tla.read.configuration import Configuration
from quorate.tla.read.embedded import is_recorded_run
from quorate.tla.read.modules import OF_APALACHE, Modules
from quorate.tla.read.toolbox import MODEL, is_left_by_launch, spec_directory
from quorate.tla.request import Request
from quorate.tla.resolve.model import Model
from quorate.tla.values.forms import Order

_SCRIPTS = (".sh", ".bash", ".yml", ".yaml", ".mk", "makefile", "justfile")
_IMPORTS = re.compile(r"^(?:(?!\\\*|\(\*).)*?\b(EXTENDS|INSTANCE)\s+(\w+(?:\s*,\s*\w+)*)", re.M)
_NO_DEADLOCK = re.compile(r"(?<![\w-])-deadlock\b")
_FAULTY = re.compile(r"bug|broken|wrong|unsafe|fail|violat|witness|counterexample", re.I)
_EXPECTED = re.compile(r"violat|counterexample|expect\w* (?:to )?fail", re.I)


class SettingsProposal:
    """The proposed settings for the modules in a directory.

    `tables` has a text for each pair of a configuration and a module. The `scripts` mention TLC. For the `strays`, no
    module fits, or none that a script names. The `others` fit too, but nothing checks them.
    """

    def __init__(self, directory: Path, heading: str) -> None:
        self._directory, self._heading = directory, heading
        files = [
            *files_in(directory),
            *sorted(directory.glob(".github/workflows/*")),
            *directory.glob(".gitlab-ci.yml"),
        ]
        self._modules = [file for file in files if is_module(file) and not _is_copy(file)]
        texts = {file: _text_of(file) for file in files if self._modules and _is_script(file)}
        self.scripts = {file: text for file, text in texts.items() if re.search(r"tlc|tla2tools", text, re.I)}
        self.tables: list[str] = []
        self.strays: list[str] = []
        self._imports = {module: _imports_of(module) for module in self._modules if not is_saved_proof(module)}
        self._by_directory = dict[Path, list[Path]]()
        for module in self._modules:
            self._by_directory.setdefault(Path(os.path.abspath(module)).parent, []).append(module)
        found = (*configurations_in([directory]), *modules_with_configuration([directory])) if self._modules else ()
        configs = [Path(config) for config in found if not is_derived(config)]
        scripted = scripted_modules(self.scripts, self._modules, directory)
        possible = dict.fromkeys(possible_pairs(_with_callers(self.scripts, texts), self._modules, configs))
        listed = dict[Path, list[Path]]()
        for config in configs:
            named = scripted.get(os.path.abspath(config), [])
            listed[config] = self._add_tables(config, named, [module for each, module in possible if each == config])
        self.others = [*self._find_others(listed)]

    def _add_tables(self, config: Path, named: Sequence[Path], possible: Sequence[Path]) -> list[Path]:
        """Pair a configuration with the modules that a script has `named` with it, and the `possible` ones that fit.

        If no script names one, it gets the module of the same name. Without any, it gets the likeliest that fits.
        Return the modules that have got a table.
        """
        if is_module(config) and is_recorded_run(config) and not named:
            self.strays.append(self._relative(config))
            return []
        near = self._modules_near(config)
        namesake = [module for module in near[:1] if os.path.abspath(module) == _namesake_path(config)]
        wanted = [*(named or namesake), *(module for module in possible if module in self._imports)]
        requests = {module: self._request_if_fits(module, config) for module in dict.fromkeys(wanted)}
        if not (named or namesake or any(requests.values())):
            fitting = ((module, request) for module in near if (request := self._request_if_fits(module, config)))
            requests |= islice(fitting, 1)
        if any(requests.values()):  # `ci` is then content with the configuration, so it must see the broken pairs too
            broken = (x for x in requests if not requests[x] and (x in named or (x in possible and self._is_broken(x))))
            requests |= {module: Request(str(module), str(config)) for module in broken}
        else:
            self.strays += [self._describe_pair(config, module) for module in named] or [self._relative(config)]
        self.tables += ("\n".join(self._table_lines(request)) + "\n" for request in requests.values() if request)
        return [module for module in requests if requests[module]]

    def _find_others(self, listed: Mapping[Path, Sequence[Path]]) -> Iterator[str]:
        """Yield each module that is neither listed nor used by a listed one, with the first fitting configuration."""
        used, todo = set[str](), [module for modules in listed.values() for module in modules]
        for user in todo:  # the list grows
            used |= (names := self._imports.get(user, {}).keys() - used)
            todo += (module for module in self._imports if module.stem in names)
        unchecked = {module for module in self._imports if module.stem not in used}.difference(*listed.values())
        for config, partners in listed.items():
            for module in filter(unchecked.__contains__, self._modules_near(config)):
                is_same_model = any(self._imports[module].get(each.stem) == "EXTENDS" for each in partners)
                if not is_same_model and self._request_if_fits(module, config):
                    unchecked.remove(module)
                    yield self._describe_pair(config, module)

    def _is_broken(self, module: Path) -> bool:
        """Return whether a module cannot be read, so that it is not known which configurations it fits."""
        try:
            with allow_deep_calls(str(module)):
                Modules(str(module))
        except MissingModule as error:
            return self._nearest_module_directory(error.name, module) is None
        except SpecError:
            return True
        return False

    def _describe_pair(self, config: Path, module: Path) -> str:
        return f"{self._relative(config)} with {self._relative(module)}"

    def _modules_near(self, config: Path) -> list[Path]:
        """Return the modules beside and just above a configuration, first those whose names begin most like its own."""
        home, namesake = Path(os.path.abspath(config)).parent, _namesake_path(config)
        near = (module for each in (home, home.parent) for module in self._by_directory.get(each, ()))

        def likeness(module: Path) -> tuple[bool, int, int]:
            is_other = os.path.abspath(module) != namesake
            return is_other, -_common_prefix_length(module.stem, config.stem), len(module.stem)

        return sorted((x for x in near if os.path.abspath(x) == namesake or x in self._imports), key=likeness)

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
        for name, used in sorted(modules.by_name.items()):  # the project's own module can be of another version
            is_copy = name != MODEL and spec_directory(used.text.source.name) is not None
            is_replaceable = name in OF_APALACHE if used.in_library else is_copy and used is not modules.root
            if is_replaceable and (home := self._nearest_module_directory(name, module)) not in (None, *libraries):
                return self._request_if_fits(module, config, (*libraries, str(home))) or (request if is_copy else None)
        return request

    def _nearest_module_directory(self, name: str, user: Path) -> str | None:
        """Return the directory with a module of this name that is nearest to the module that uses it."""
        namesakes = [each for each in self._modules if each.stem == name and not spec_directory(each)]
        return str(nearest_file(namesakes, user).parent) if namesakes else None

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


def _is_copy(module: Path) -> bool:
    """TLAPS also keeps old versions of modules."""
    return is_left_by_launch(module) or "fingerprints.history" in module.parts


def _namesake_path(config: Path) -> str:
    return os.path.abspath(config.with_suffix(".tla"))


def _is_script(file: Path) -> bool:
    if file.name.lower().endswith(_SCRIPTS):
        return True
    with suppress(SpecError):
        return not file.suffix and file.is_file() and read_bytes(str(file), 2).startswith(b"#!")
    return False


def _with_callers(scripts: Mapping[Path, str], texts: Mapping[Path, str]) -> list[str]:
    """Return the texts of these scripts, and of those that may call one of them with the name of a module."""
    names = {file.name if file.name.lower() != "makefile" else "make " for file in scripts}
    names |= {"just "} if "justfile" in map(str.lower, names) else set()
    return [text for file, text in texts.items() if file in scripts or any(name in text for name in names)]


def _imports_of(module: Path) -> dict[str, str]:
    """Return the names after `EXTENDS` and `INSTANCE`, with that word. Parsing each module would take too long."""
    return {name: word for word, names in _IMPORTS.findall(_text_of(module)) for name in re.findall(r"\w+", names)}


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
