"""Finds the module, its configuration and its libraries where TLC does. The settings of a project do not apply."""

import os
from dataclasses import replace
from pathlib import Path

from quorate.check.modules import ModuleInstance
from quorate.cli.tlc.arguments import TlcArguments, module_path, with_suffix
from quorate.cli.tlc.class_path import refuse_unread_files
from quorate.files import may_be_directory, may_be_file
from quorate.source import is_module
from quorate.tla.errors import BadConfiguration, BadModule
from quorate.tla.read.embedded import is_own_configuration
from quorate.tla.request import Request


def load_model(arguments: TlcArguments) -> ModuleInstance:
    """Raises SpecError."""
    path = module_path(arguments.module)
    if not os.path.exists(path):
        raise BadModule(f"there is no module `{path}`", None, "check the path")
    home = os.path.dirname(path)
    # TLC looks in the working directory first, unless the path of the module is absolute.
    first = home if os.path.isabs(path) else ""
    # After a relative path with a directory, it uses that directory in place of `-DTLA-Library`.
    given = [os.curdir] if home and not first else arguments.libraries
    before_class_path = [home, *filter(may_be_directory, given)]
    libraries = [*filter(may_be_directory, [*given, *arguments.class_path])]
    config = _find_configuration(arguments.config, [first, home, *libraries]) if arguments.config else None
    if config is None and is_own_configuration(Path(path)):
        message = f"there is no configuration `{Path(path).with_suffix('.cfg')}`"
        raise BadConfiguration(message, None, f"add `-config {Path(path).name}` to use the one in the module's file")
    request = Request(path, config, libraries, invariants=arguments.invariants, deadlock=arguments.checks_deadlock)
    request = replace(request, seed=arguments.seed, simulates=arguments.simulates)
    model = ModuleInstance(replace(request, asks_depth_first=arguments.asks_depth_first, replaces_tlc=True))
    if model.name != (name := Path(path).stem):
        raise BadModule(f"`{path}` has the module `{model.name}`, so TLC refuses it", None, f"name it `{name}`")
    read_files = [source.name for source in model.module.sources]
    refuse_unread_files(arguments.class_path, model.module.model.modules.by_name, read_files, before_class_path)
    if home and not first:
        _refuse_hidden_modules(model)
    return model


def _find_configuration(name: str, directories: list[str]) -> str:
    if not name.endswith(".tla"):
        name = with_suffix(name, ".cfg")
    elif os.path.dirname(name):
        message = (
            f"`-config {name}` is not supported, because TLC takes an empty configuration "
            "unless the header has the same directory"
        )
        hint = f"write `-config {Path(name).name}` and `---- CONFIG {Path(name).stem} ----`, without the directory"
        raise BadConfiguration(message, None, hint)
    for path in (os.path.join(directory, name) for directory in directories):
        if os.path.exists(path) or may_be_file(path):
            return path
    hint = (
        "write its absolute path, as the module has one" if os.path.exists(name) else "check the path after `-config`"
    )
    raise BadConfiguration(f"there is no configuration `{name}` where TLC looks", None, hint)


def _refuse_hidden_modules(model: ModuleInstance) -> None:
    """Raise BadModule if the working directory has another module with the name of one that the root module uses."""
    for path in (Path(source.name) for source in model.module.sources[1:] if is_module(source.name)):
        if (own := Path(path.name)).is_file() and own.read_bytes() != path.read_bytes():
            hint = f"delete one, or run the command in `{path.parent}`"
            raise BadModule(f"TLC would read `{own}`, and not `{path}`", None, hint)
