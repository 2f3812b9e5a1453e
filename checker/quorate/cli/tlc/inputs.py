"""Finds the module, its configuration and its libraries where TLC does. The settings of a project do not apply."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence
from dataclasses import replace
from pathlib import Path
from zipfile import BadZipFile, ZipFile

from quorate.check.modules import ModuleInstance
from quorate.cli.tlc.arguments import TlcArguments, with_suffix
from quorate.search.interpreted.simulate import fresh_seed
from quorate.source import is_module
from quorate.tla.errors import BadConfiguration, BadModule
from quorate.tla.request import Request

_CLASSES_OF_KNOWN_JARS = frozenset({"tlc2/TLC.class", "tlc2/overrides/SequencesExt.class"})
"""One of the tools, and one of the CommunityModules."""


def load_model(arguments: TlcArguments) -> ModuleInstance:
    """Raises SpecError."""
    path = arguments.module if is_module(arguments.module) else f"{arguments.module}.tla"
    if not os.path.exists(path):
        raise BadModule(f"there is no module `{path}`", None, "check the path")
    home = os.path.dirname(path)
    # TLC looks in the working directory first, unless the path of the module is absolute.
    first = home if os.path.isabs(path) else ""
    libraries = [os.curdir] if home and not first else []
    libraries += [*arguments.libraries, *filter(os.path.isdir, arguments.class_path)]
    config = _find_configuration(arguments.config, [first, home, *libraries, ""]) if arguments.config else None
    request = Request(path, config, libraries, invariants=arguments.invariants, deadlock=arguments.checks_deadlock)
    seed = fresh_seed() if arguments.seed is None else arguments.seed
    model = ModuleInstance(replace(request, seed=seed, simulates=arguments.simulates, replaces_tlc=True))
    if model.name != (name := Path(path).stem):
        raise BadModule(f"`{path}` has the module `{model.name}`, so TLC refuses it", None, f"name it `{name}`")
    _refuse_modules_in_jars(model, arguments.class_path)
    if home and not first:
        _refuse_hidden_modules(model)
    return model


def _find_configuration(name: str, directories: list[str]) -> str:
    if is_module(name):
        raise BadConfiguration(f"`-config {name}` names a module", None, "move the configuration to a `.cfg` file")
    name = with_suffix(name, ".cfg")
    for path in (os.path.join(directory, name) for directory in directories):
        if os.path.exists(path):
            return path
    raise BadConfiguration(f"there is no configuration `{name}`", None, "check the path after `-config`")


def _refuse_modules_in_jars(model: ModuleInstance, class_path: Sequence[str]) -> None:
    """Raise BadModule if a jar of the user has a module that the model uses, or Java code for it."""
    names = model.module.model.modules.by_name
    used = {
        f"{directory}{name}{suffix}"
        for name in names
        for directory, suffix in (("", ".tla"), ("tla2sany/StandardModules/", ".tla"), ("", ".class"))
    }
    for jar in _list_jars(class_path):
        try:
            with ZipFile(jar) as archive:
                members = {*archive.namelist()}
        except (OSError, BadZipFile):  # Java skips it too
            continue
        if members.isdisjoint(_CLASSES_OF_KNOWN_JARS) and (found := members & used):
            hint = "take the jar off the class path, and name a directory with its modules in `-DTLA-Library=DIR`"
            raise BadModule(f"TLC can read `{min(found)}` from `{jar}`, which is not supported", None, hint)


def _list_jars(class_path: Sequence[str]) -> Iterator[Path]:
    for entry in map(Path, class_path):
        yield from filter(os.path.isfile, sorted(entry.parent.glob("*.[jJ][aA][rR]")) if entry.name == "*" else [entry])


def _refuse_hidden_modules(model: ModuleInstance) -> None:
    """Raise BadModule if the working directory has another module with the name of one that the root module uses."""
    for path in (Path(source.name) for source in model.module.sources[1:] if is_module(source.name)):
        if (own := Path(path.name)).is_file() and own.read_bytes() != path.read_bytes():
            hint = f"delete one, or run the command in `{path.parent}`"
            raise BadModule(f"TLC would read `{own}`, and not `{path}`", None, hint)
