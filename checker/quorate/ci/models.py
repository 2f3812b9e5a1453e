"""The models of a project: its modules of TLA+, each with the configurations that are its instances."""

import os
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import field, replace
from pathlib import Path
from typing import Any

from quorate.ci.settings import ModuleTable, ProjectSettings, find_settings
from quorate.ci.spec_files import matching_paths, shown_path
from quorate.files import may_be_file
from quorate.source import INSTANCE_OF_MODULES, Diagnostic, Severity, SpecError, did_you_mean, is_module
from quorate.support.frozen import frozen
from quorate.tla.proof_mapping.saved import extended_modules, is_proof_of, is_saved_proof, with_saved_options
from quorate.tla.request import ModuleOptions, Request


@frozen
class ProjectModel:
    """A module with one configuration, and the limits that its table in the settings has."""

    request: Request
    limits: Mapping[str, Any] = field(default_factory=dict)


def listed_models(settings: ProjectSettings) -> list[ProjectModel]:
    """Return the models in the settings. The last table for a module and a configuration applies.

    Raises SpecError (Q0731) for a missing file.
    """
    models: dict[tuple[str, str], ProjectModel] = {}
    for table in settings.modules:
        libraries = tuple(shown_path(settings.root / library) for library in table.libraries)
        for module, config in _module_config_pairs(settings, table):
            request = Request(module, config, libraries, table.without, deadlock=table.deadlock)
            request = replace(
                request, expected=table.expect_violated, lemmas=table.lemmas, retranslate=table.retranslate
            )
            models[module, config] = ProjectModel(request, table.limits)
    modules = dict.fromkeys(module for module, _ in models)
    return [
        model
        for module in modules
        for model in _name_instances([x for x in models.values() if x.request.path == module])
    ]


def _module_config_pairs(settings: ProjectSettings, table: ModuleTable) -> list[tuple[str, str]]:
    """Return the pairs of a module and a configuration that a table selects.

    If it lists no configuration, its pattern matches only the modules that have one of their own name.
    """
    modules = _matching_files(settings, table.path)
    if table.configs:
        return [
            (module, config)
            for module in modules
            for pattern in table.configs
            for config in _matching_files(settings, pattern)
        ]
    pairs = [(module, str(Request(module).config_path)) for module in modules]
    if not (pairs := [pair for pair in pairs if may_be_file(pair[1])]):
        raise _settings_error(settings, f"`{table.path}` has no configuration of its name", "list some under `configs`")
    return pairs


def _matching_files(settings: ProjectSettings, pattern: str) -> list[str]:
    is_literal = may_be_file(settings.root / pattern)
    names = [pattern] if is_literal else matching_paths(pattern, settings)
    if not names:
        raise _settings_error(
            settings, f"there is no file `{pattern}`", "write its path from the directory of the settings"
        )
    return [shown_path(settings.root / name) for name in names]


def _settings_error(settings: ProjectSettings, message: str, hint: str) -> SpecError:
    return SpecError([Diagnostic("Q0731", f"`{settings.file}`: {message}", hint=hint)])


def _name_instances(models: Sequence[ProjectModel]) -> Iterator[ProjectModel]:
    """Yield the models of one module, each named after its configuration, and its directory if that is needed."""
    names = [_instance_name(model.request) for model in models]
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
    """Return the listed models of a module, or else the one with the configuration of its name.

    A saved proof has the settings of the model that it proves.
    """
    if is_saved_proof(path):
        matching = [x for x in listed if _is_same_file(x.request.path, path) or is_proof_of(path, x.request)]
        bases = (x.request for x in listed for base in extended_modules(path) if _is_same_file(x.request.path, base))
        base = next(bases, Request(path))
        matching = matching or [ProjectModel(Request(path, libraries=base.libraries, retranslate=base.retranslate))]
        return [replace(x, request=with_saved_options(replace(x.request, path=path))) for x in matching]
    matching = [
        replace(x, request=replace(x.request, path=path)) for x in listed if _is_same_file(x.request.path, path)
    ]
    return matching or [ProjectModel(Request(path))]


def _is_same_file(first: str | Path, second: str | Path) -> bool:
    return os.path.realpath(first) == os.path.realpath(second)


# --- outside of `quorate ci` ------------------------------------------------------------------------


def chosen_requests(path: str, choice: ModuleOptions) -> tuple[list[Request], list[Diagnostic]]:
    """Return the requests for the chosen instances of a module, and warnings about its settings.

    Raises SpecError for an unknown instance (Q0501), and for invalid settings (Q0731).
    """
    listed = listed_models(find_settings(Path(os.path.abspath(path)).parent))
    requests = [model.request for model in models_of(path, listed)]
    requests = _with_configs(requests, choice.configs) if choice.configs else requests
    chosen = [
        x
        for name in dict.fromkeys(choice.instances)
        for x in _requests_named(name, requests, may_add=not choice.configs)
    ]
    default = Request(path).config_path
    if (
        not (chosen or choice.configs or any(_is_same_file(x.config_path, default) for x in requests))
        and default.exists()
    ):
        message, hint = f"`{default}` is not checked: the settings list others", f"add `--config {default}` to check it"
        return [*map(choice.apply_to, requests)], [Diagnostic("Q0731", message, hint=hint, severity=Severity.WARNING)]
    return [*map(choice.apply_to, chosen or requests)], []


def _with_configs(listed: Sequence[Request], configs: Sequence[str]) -> list[Request]:
    """Return a request for each configuration. A single one that the settings lack is the instance `model`."""
    plain = with_saved_options(
        Request(listed[0].path, libraries=listed[0].libraries, retranslate=listed[0].retranslate)
    )
    requests = [
        next((x for x in listed if x.config and _is_same_file(x.config, config)), replace(plain, config=config))
        for config in {os.path.realpath(path): path for path in configs}.values()
    ]
    return [model.request for model in _name_instances([*map(ProjectModel, requests)])] if requests[1:] else requests


def _requests_named(name: str, listed: Sequence[Request], *, may_add: bool) -> list[Request]:
    """Return the requests for an instance name. Raises SpecError (Q0501) if there is none.

    The name can also be that of a configuration beside the module, or of several in different directories.
    """
    module = Path(listed[0].path)
    if matching := [x for x in listed if x.instance == name] or [x for x in listed if x.config_path.stem == name]:
        return matching
    if may_add and os.path.isfile(config := module.parent / f"{name}.cfg"):
        return [
            Request(listed[0].path, str(config), listed[0].libraries, instance=name, retranslate=listed[0].retranslate)
        ]
    names = [request.instance for request in listed]
    hint = did_you_mean(name, names) or f"the instances are {', '.join(names)}; `--config` names another"
    raise SpecError([Diagnostic("Q0501", f"`{module.stem}` has no instance `{name}`", hint=hint)])
