"""The projects around and below the paths of a run, and the specs and models that belong to each.

A file belongs to the nearest settings above it. Settings that a run finds at or below its paths are checked as in
their own directory.
"""

import json
import os
import shlex
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cached_property, partial
from pathlib import Path

from quorate.ci.git_changes import is_affected
from quorate.ci.models import ProjectModel, listed_models, models_of
from quorate.ci.settings import FILES, ProjectSettings, find_settings, inner_settings
from quorate.ci.spec_files import (
    configurations_in,
    files_in,
    is_derived,
    is_tla_file,
    list_outward_links,
    list_unreadable_directories,
    modules_with_configuration,
    shown_path,
    specs_at,
)
from quorate.files import may_be_file
from quorate.report.results import Result, invalid_result
from quorate.source import Diagnostic, Severity, is_module
from quorate.support.checkout import ALLOW_VARIABLE
from quorate.support.frozen import frozen_by_identity
from quorate.tla.read.embedded import is_recorded_run
from quorate.tla.request import Request


@frozen_by_identity
class Project:
    """Settings, and the models that they list."""

    settings: ProjectSettings
    listed: Sequence[ProjectModel]

    def encloses(self, other: Project) -> bool:
        return other.settings.root.is_relative_to(self.settings.root)


_Place = tuple[Path, Project]
"""A file or directory to search, and the project that searches it."""


class Projects:
    """The projects and files to check: those at `paths`, or else the project of the directory `start`.

    The settings in a `named` file apply to all files. `limits` override all settings. Any project can read the
    `edited` files of TLA+, so with them the run has the projects around these files too. With
    them or `with_start`, it has the project of `start` besides the `paths`.
    Raises SpecError (Q0731).
    """

    def __init__(
        self,
        start: Path,
        paths: Sequence[str],
        named: Path | None = None,
        limits: Mapping[str, object] | None = None,
        edited: Sequence[str] = (),
        *,
        with_start: bool = False,
    ) -> None:
        self._paths, self._limits, self._is_named = [*map(Path, paths)], limits or {}, named is not None
        self.all: list[Project] = []
        self.whole: list[Project] = []
        """The projects of which the run checks everything."""
        self.places: list[_Place] = []
        self._home = self._add_project(find_settings(start, named))
        self._by_directory = {start.resolve(): self._home, self._home.settings.root.resolve(): self._home}
        own = None if self._is_named else self._home.settings.file
        is_enclosed = own and any(own.parent.resolve().is_relative_to(path.resolve()) for path in self._paths)
        if edited or with_start or is_enclosed or not paths:
            self._add_whole(self._home)
        for file in edited:
            self._add_whole(self.project_around(Path(file)))
        for path in self._paths:
            self._add_place(path, self.project_around(path), is_given=True)

    # --- finding the projects -----------------------------------------------------------------------

    def project_around(self, path: Path) -> Project:
        """Return the project around a file or directory. Without settings there, it is that of the start."""
        return (
            self._home if self._is_named else self._project_in((path if os.path.isdir(path) else path.parent).resolve())
        )

    def owners(self, file: Path) -> list[Project]:
        """Return the projects that check a file: those whose places have it, or else the one around it."""
        found = self._assign(self.places, lambda place: [str(file)] * is_within(file, frozenset([place.resolve()])))
        return [project for _, project in found] or [self.project_around(file)]

    def _project_in(self, directory: Path) -> Project:
        if directory not in self._by_directory:
            is_foreign = not directory.is_relative_to(self._home.settings.root)
            is_top = directory == directory.parent or (is_foreign and os.path.exists(directory / ".git"))
            outer = self._home if is_top else self._project_in(directory.parent)
            settings = inner_settings(directory, outer.settings)
            self._by_directory[directory] = outer if settings is None else self._add_project(settings)
        return self._by_directory[directory]

    def _add_project(self, settings: ProjectSettings) -> Project:
        self.all.append(Project(settings.with_limits(**self._limits), listed_models(settings)))
        return self.all[-1]

    def _add_whole(self, project: Project) -> None:
        if project not in self.whole:
            self.whole.append(project)
            for path in project.settings.paths:
                self._add_place(project.settings.root / path, project)
            for directory in _model_directories(project):
                self._add_inner_projects(directory, project)

    def _add_place(self, path: Path, project: Project, *, is_given: bool = False) -> None:
        self._add_inner_projects(path, self._home if is_given else project)
        if not (is_given and project is not self._home and path.resolve() == project.settings.root):
            self.places.append((path, project))

    def _add_inner_projects(self, place: Path, outer: Project) -> None:
        self.project_around(place)
        for file in files_in(place, self._home.settings):
            if file.name in FILES and (inner := self.project_around(file)) is not outer:
                own = inner.settings.file
                if own is not None and own.parent == file.parent.resolve():
                    self._add_whole(inner)

    def _assign(self, places: Iterable[_Place], find: Callable[[Path], Iterable[str]]) -> list[tuple[str, Project]]:
        """Return the files that are found in these places, each with the project that checks it."""
        pairs: dict[tuple[str, Project], None] = {}
        for place, searcher in places:
            for file in find(place):
                owner = self.project_around(Path(file))
                has_settings = owner.settings.file and _resolve_directory(file).is_relative_to(owner.settings.root)
                if owner is searcher or not has_settings or owner.encloses(searcher):
                    pairs[file, searcher] = None
                elif owner not in self.whole or not _passes_root(place, file, owner.settings.root):
                    # The project's own `paths` decide only for a place that contains all of it.
                    pairs[file, owner] = None
        taken = {_resolve_directory(file) for file, project in pairs if project.settings.file}
        # Links can give a file several names. Patterns in the settings expect the one without a link.
        names: dict[tuple[Path, Project], str] = {}
        for file, project in pairs:
            real = _resolve_directory(file)
            is_preferred = (real, project) not in names or real == Path(os.path.abspath(file))
            if is_preferred and (project.settings.file or real not in taken):
                names[real, project] = file
        return [(file, project) for (_, project), file in names.items()]

    # --- their files --------------------------------------------------------------------------------

    @cached_property
    def specs(self) -> list[tuple[str, Project]]:
        """Raises SpecError (Q0701) for a missing path."""
        modules = {x for x, _ in self.places if is_tla_file(x) and (x in self._paths or x.exists())}
        return self._assign(
            self.places, lambda place: () if place in modules else specs_at([place], self._home.settings)
        )

    @cached_property
    def models(self) -> list[tuple[ProjectModel, Project]]:
        """The listed models in the places, and those that a path names.

        Without settings, each module with a configuration of its name is a model.
        """
        places = frozenset(place.resolve() for place in (*self._paths, *(place for place, _ in self.places)))
        models = [
            (model, project)
            for project in self.all
            for model in project.listed
            if project in self.whole or _is_in(model, places)
        ]
        for path in filter(is_tla_file, self._paths):
            if not any(_is_in(model, frozenset([path.resolve()])) for model, _ in models):
                project = self.project_around(path)
                module = shown_path(path if is_module(path) else path.with_suffix(".tla"))
                models += [(x, project) for x in models_of(module, project.listed) if (x, project) not in models]
        used = _UsedConfigurations([model for model, _ in models])
        for config, project in self._configurations:
            request = Request(_module_of(config))
            is_default = request.config_path == Path(config) and may_be_file(request.path)
            if project.settings.file is None and is_default and config not in used and not is_derived(config):
                models.append((ProjectModel(request), project))
        return models

    @cached_property
    def _configurations(self) -> list[tuple[str, Project]]:
        """The configurations in the places, and beside the models of whole projects."""
        beside = [(directory, project) for project in self.whole for directory in _model_directories(project)]
        find = partial(_configurations_at, settings=self._home.settings)
        found = self._assign(dict.fromkeys((*self.places, *beside)), find)
        near = {x for directory, _ in beside for x in find(directory) if Path(x).parent == directory}
        return [*found, *((x, self.project_around(Path(x))) for x in sorted(near - dict(found).keys()))]

    def find_unlisted_configurations(self, among: frozenset[Path] | None = None) -> Iterator[tuple[Result, Project]]:
        """Yield an error for each configuration that belongs to no model, unless it is derived or skipped.

        `skip` can have it or its module. With `among`, one of the two must be among these paths.
        """
        listed = (model for project in self.all for model in project.listed)
        used = _UsedConfigurations([*listed, *(model for model, _ in self.models)])
        for config, project in self._configurations:
            files = config, _module_of(config)
            is_wanted = among is None or any(is_within(file, among) for file in files)
            if (
                is_wanted
                and config not in used
                and not any(map(project.settings.skips, files))
                and not is_derived(config)
            ):
                yield invalid_result([_unlisted_error(config, project.settings)], config), project

    def describe_outward_links(self, project: Project) -> Iterator[Diagnostic]:
        """Yield a warning for each link to a directory that the search does not follow, unless `skip` has it."""
        for link, owner in self._outward_links:
            if owner is project and not owner.settings.skips_directory(Path(os.path.abspath(link))):
                message = (
                    f"the symbolic link `{link}` is not searched: it leads to a hidden directory, or out of the project"
                )
                hint = f"allow its target with `{ALLOW_VARIABLE}`, or put the link into `.gitignore` or into `skip`"
                yield Diagnostic("Q0726", message, hint=hint, severity=Severity.WARNING)

    @cached_property
    def _outward_links(self) -> list[tuple[str, Project]]:
        links = (link for place, _ in self.places for link in list_outward_links(place))
        return [*{shown_path(link): self.project_around(link.parent) for link in links}.items()]

    def skippable_files(self, project: Project) -> list[str]:
        """Return the files that the `skip` of a project can be meant for, even if they have no job."""
        specs = [file for file, owner in self.specs if owner is project]
        configs = [config for config, owner in self._configurations if owner is project]
        places = [place for place, owner in self.places if owner is project]
        inner = (str(file) for place in places for file in files_in(place, self._home.settings) if file.name in FILES)
        unentered = [each for place in places for each in list_unreadable_directories(place)]
        unentered += (Path(link) for link, owner in self._outward_links if owner is project)
        directories = (str(path) for each in unentered for path in (each, each / "*"))
        return [*specs, *configs, *map(_module_of, configs), *inner, *directories]


def _model_directories(project: Project) -> list[Path]:
    requests = [model.request for model in project.listed]
    return sorted({Path(file).parent for request in requests for file in (request.path, request.config_path)})


def _passes_root(place: Path, file: str, root: Path) -> bool:
    """Return whether the way from a place down to a file leads through a root, perhaps by a link."""
    start = Path(os.path.abspath(place))
    way = (parent.resolve() for parent in Path(os.path.abspath(file)).parents if parent.is_relative_to(start))
    return root.is_relative_to(place.resolve()) or root in way


def is_within(file: str | Path, places: frozenset[Path]) -> bool:
    """Return whether a path enters one of these resolved places, even if a link leads out again."""
    path = Path(os.path.abspath(file))
    return any(is_affected(part, places) for part in (path, *path.parents))


def _is_in(model: ProjectModel, places: frozenset[Path]) -> bool:
    return is_within(model.request.path, places) or is_within(model.request.config_path, places)


class _UsedConfigurations:
    """The configurations of some models. Another name for one of them counts, unless it has a module of its own."""

    def __init__(self, models: Sequence[ProjectModel]) -> None:
        self._names = {_resolve_directory(model.request.config_path) for model in models}
        self._files = {os.path.realpath(model.request.config_path) for model in models}

    def __contains__(self, config: str) -> bool:
        is_alias = os.path.realpath(config) in self._files and not os.path.isfile(_module_of(config))
        return is_alias or _resolve_directory(config) in self._names


def _resolve_directory(file: str | Path) -> Path:
    """Return the identity of a file. A link is a file of its own, because it extends the files beside it."""
    return Path(file).parent.resolve() / Path(file).name


def _module_of(config: str) -> str:
    return config if is_module(config) else str(Path(config).with_suffix(".tla"))


def _configurations_at(place: Path, settings: ProjectSettings) -> list[str]:
    """Return the configurations in a directory, or the one that has the name of a module."""
    if is_tla_file(place):
        default = Request(str(place)).config_path if is_module(place) else place
        return [shown_path(default)] if may_be_file(default) else []
    within_modules = (x for x in modules_with_configuration([place], settings) if not is_recorded_run(Path(x)))
    return [*configurations_in([place], settings), *within_modules]


def _unlisted_error(config: str, settings: ProjectSettings) -> Diagnostic:
    folder = shown_path(settings.root)
    command = "quorate init" if folder == "." else f"quorate init {shlex.quote(folder)}"
    skip = f"`skip = [{json.dumps(settings.relative(config), ensure_ascii=False)}]`"
    if settings.file is None:
        hint = f"`{command}` writes settings that list the configurations; then {skip} leaves this one out"
    else:
        hint = f"`{command}` proposes its table; to leave it out, put {skip} into `{shown_path(settings.file)}`"
    return Diagnostic(
        "Q0745", f"the configuration `{config}` is not checked, because no `[[module]]` lists it", hint=hint
    )
