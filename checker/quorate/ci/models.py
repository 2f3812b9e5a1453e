"""The models of a project: its modules of TLA+, each with the configurations that are its instances."""

from __future__ import annotations

import glob
import os
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import field, replace
from pathlib import Path
from typing import Any

from quorate.ci.settings import ModuleTable, ProjectSettings, find_settings
from quorate.ci.spec_files import shown_path
from quorate.source import INSTANCE_OF_MODULES, Diagnostic, Severity, SpecError, did_you_mean, is_module
from quorate.support.frozen import frozen
from quorate.tla.proofs.saved import extended_modules, is_proof_of, is_saved_proof, with_saved_options
from quorate.tla.request import ModuleChoice, Request


@frozen
class ProjectModel:
    """A module with one configuration, and the limits that its table in the settings has."""

    request: Request
    limits: Mapping[str, Any] = field(default_factory=dict)


def listed_models(settings: ProjectSettings) -> list[ProjectModel]:
    """The last table for a module and a configuration applies. Raises SpecError (Q0731) for a missing file."""
    found: dict[tuple[str, str], ProjectModel] = {}
    for table in settings.modules:
        libraries = tuple(shown_path(settings.root / each) for each in table.libraries)
        for module, config in _pairs(settings, table):
            request = Request(module, config, libraries, table.without, deadlock=table.deadlock)
            request = replace(
                request, expected=table.expect_violated, lemmas=table.lemmas, retranslate=table.retranslate
            )
            found[module, config] = ProjectModel(request, table.limits)
    modules = dict.fromkeys(module for module, _ in found)
    return [each for module in modules for each in _named([x for x in found.values() if x.request.path == module])]


def _pairs(settings: ProjectSettings, table: ModuleTable) -> list[tuple[str, str]]:
    """A pattern for modules matches only those that have a configuration."""
    modules = _files(settings, table.path)
    if table.configs:
        return [(module, config) for module in modules for each in table.configs for config in _files(settings, each)]
    pairs = [(each, str(Request(each).config_path)) for each in modules]
    if not (pairs := [pair for pair in pairs if os.path.isfile(pair[1])]):
        raise _wrong(settings, f"`{table.path}` has no configuration of its name", "list some under `configs`")
    return pairs


def _files(settings: ProjectSettings, pattern: str) -> list[str]:
    is_literal = os.path.isfile(settings.root / pattern)
    names = [pattern] if is_literal else sorted(glob.glob(pattern, root_dir=settings.root, recursive=True))
    if not names:
        raise _wrong(settings, f"there is no file `{pattern}`", "write its path from the directory of the settings")
    return [shown_path(settings.root / each) for each in names]


def _wrong(settings: ProjectSettings, message: str, hint: str) -> SpecError:
    return SpecError([Diagnostic("Q0731", f"`{settings.file}`: {message}", hint=hint)])


def _named(models: Sequence[ProjectModel]) -> Iterator[ProjectModel]:
    """The models of one module. Each has the name of its configuration, with the directory if that is needed."""
    names = [_instance_name(each.request) for each in models]
    for model, name in zip(models, names, strict=True):
        request = model.request
        if Counter(names)[name] > 1:
            file = os.path.relpath(request.config_path, Path(request.path).parent)
            name = file if is_module(file) else os.path.splitext(file)[0]
        yield replace(model, request=replace(request, instance=name))


def _instance_name(request: Request) -> str:
    stem = request.config_path.stem
    return INSTANCE_OF_MODULES if stem == Path(request.path).stem else stem


def models_of(path: str, listed: Sequence[ProjectModel]) -> list[ProjectModel]:
    """The listed models of a module, or else the one with the configuration of its name.

    A saved proof has the settings of the model that it proves.
    """
    if is_saved_proof(path):
        own = [x for x in listed if _is_same_file(x.request.path, path) or is_proof_of(path, x.request)]
        bases = (x.request for x in listed for base in extended_modules(path) if _is_same_file(x.request.path, base))
        base = next(bases, Request(path))
        own = own or [ProjectModel(Request(path, libraries=base.libraries, retranslate=base.retranslate))]
        return [replace(x, request=with_saved_options(replace(x.request, path=path))) for x in own]
    own = [replace(x, request=replace(x.request, path=path)) for x in listed if _is_same_file(x.request.path, path)]
    return own or [ProjectModel(Request(path))]


def _is_same_file(first: str | Path, second: str | Path) -> bool:
    return os.path.realpath(first) == os.path.realpath(second)


# --- outside of `quorate ci` ------------------------------------------------------------------------


def chosen_requests(path: str, choice: ModuleChoice) -> tuple[list[Request], list[Diagnostic]]:
    """Those for the chosen instances of a module, and warnings about its settings. Raises SpecError (Q0501)."""
    listed, warnings = list[ProjectModel](), list[Diagnostic]()
    try:
        listed = listed_models(find_settings(Path(os.path.abspath(path)).parent))
    except SpecError as error:
        for each in error.diagnostics:
            warnings.append(
                replace(each, message=f"the settings are ignored: {each.message}", severity=Severity.WARNING)
            )
    known = [each.request for each in models_of(path, listed)]
    known = _with_configs(known, choice.configs) if choice.configs else known
    chosen = [
        x for name in dict.fromkeys(choice.instances) for x in _instances(name, known, may_add=not choice.configs)
    ]
    default = Request(path).config_path
    if not (chosen or choice.configs or any(_is_same_file(x.config_path, default) for x in known)) and default.exists():
        message, hint = f"`{default}` is not checked: the settings list others", f"add `--config {default}` to check it"
        warnings.append(Diagnostic("Q0731", message, hint=hint, severity=Severity.WARNING))
    return [*map(choice.added_to, chosen or known)], warnings


def _with_configs(known: Sequence[Request], configs: Sequence[str]) -> list[Request]:
    """A single configuration that the settings lack is the instance `model`."""
    plain = with_saved_options(Request(known[0].path, libraries=known[0].libraries, retranslate=known[0].retranslate))
    found = [
        next((x for x in known if x.config and _is_same_file(x.config, config)), replace(plain, config=config))
        for config in {os.path.realpath(each): each for each in configs}.values()
    ]
    return [each.request for each in _named([*map(ProjectModel, found)])] if found[1:] else found


def _instances(name: str, known: Sequence[Request], *, may_add: bool) -> list[Request]:
    """The name can also be that of a configuration beside the module, or of several in different directories."""
    module = Path(known[0].path)
    if own := [x for x in known if x.instance == name] or [x for x in known if x.config_path.stem == name]:
        return own
    if may_add and os.path.isfile(config := module.parent / f"{name}.cfg"):
        return [
            Request(known[0].path, str(config), known[0].libraries, instance=name, retranslate=known[0].retranslate)
        ]
    names = [each.instance for each in known]
    hint = did_you_mean(name, names) or f"the instances are {', '.join(names)}; `--config` names another"
    raise SpecError([Diagnostic("Q0501", f"`{module.stem}` has no instance `{name}`", hint=hint)])
