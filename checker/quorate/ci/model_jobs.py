"""Chooses the models of TLA+ that a run of `quorate ci` checks, and plans their jobs."""

from __future__ import annotations

import os
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from uuid import uuid4

from quorate.ci.git_changes import is_affected
from quorate.ci.jobs import Job, Outline
from quorate.ci.models import ProjectModel, listed_models, models_of
from quorate.ci.plan import JobPlan, find_specs, from_root
from quorate.ci.saved_proofs import refuse_stray_proofs, require_all_properties
from quorate.ci.settings import ProjectSettings, matches
from quorate.ci.spec_files import configurations_in, modules_with_configuration, shown_path
from quorate.report.formats.cache import VerdictCache
from quorate.report.results import Result, invalid
from quorate.source import SpecError, digests, is_configuration, is_module
from quorate.tla.proofs.saved import find_saved_proof
from quorate.tla.request import Request
from quorate.verdict import Place


def is_of_tla(path: str | Path) -> bool:
    return (is_module(path) or is_configuration(path)) and not os.path.isdir(path)


def project_models(settings: ProjectSettings, paths: Sequence[str]) -> list[ProjectModel]:
    """Those of the settings. A project without settings and specs has each module with a configuration of its name."""
    if settings.file is not None:
        return listed_models(settings)
    places = [*map(Path, paths)] or [settings.root]
    modules = [Path(each).with_suffix(".tla") for each in configurations_in(places)]
    modules += (Path(each) for each in modules_with_configuration(places) if is_module(Request(each).config_path))
    found = [ProjectModel(Request(str(each))) for each in modules if each.is_file()]
    return [] if not found or find_specs(settings, ()) or find_specs(settings, paths) else found


def models_at(models: Sequence[ProjectModel], paths: Sequence[str]) -> list[ProjectModel]:
    """The models in some directories, and those of modules and configurations that are named. Without a path, all."""
    found = [] if paths else [*models]
    for path in map(Path, paths):
        place = frozenset([path.resolve()])
        own = [x for x in models if is_affected(x.request.path, place) or is_affected(x.request.config_path, place)]
        if not own and is_of_tla(path):
            module = path if is_module(path) else path.with_suffix(".tla")
            own = models_of(shown_path(module), models)
        found += [each for each in own if each not in found]
    return found


def unchecked_configurations(
    settings: ProjectSettings, models: Sequence[ProjectModel], paths: Sequence[str]
) -> list[str]:
    """Those of no model, unless `skip` has them. One that has the name of a module is given as this module.

    Without `paths`, they are looked for in those of the settings, and beside the files of the models.
    """
    used = {each.request.config_path.resolve() for each in models}
    homes = sorted({Path(file).parent for each in models for file in (each.request.path, each.request.config_path)})
    places = [*map(Path, paths)] or [*(settings.root / each for each in settings.paths), *homes]
    defaults = [shown_path(x) for each in paths if is_module(each) and (x := Request(each).config_path).is_file()]
    configs = *configurations_in(places), *defaults, *modules_with_configuration(places)
    pairs = ((each, str(Path(each).with_suffix(".tla"))) for each in configs if Path(each).resolve() not in used)
    return [
        module if os.path.isfile(module) else config
        for config, module in pairs
        if not any(matches(each, from_root(settings, file), "") for each in settings.skip for file in (config, module))
    ]


def plan_models(
    settings: ProjectSettings,
    models: Sequence[ProjectModel],
    cache: VerdictCache,
    changed: frozenset[Path] | None = None,
) -> JobPlan:
    """A job for each model. With `changed`, only for those that may depend on one of these absolute paths."""
    jobs, refused, names = list[Job](), list[Result](), set[str]()
    may_refuse = changed is None or any(is_of_tla(each) or not each.suffix for each in changed)
    for model in models:
        request, path = model.request, from_root(settings, model.request.path)
        names.add(name := request.instance)
        limits, known = settings.limits_of(path, name, model.limits), settings.known_in(path, name)
        skipped = any(matches(pattern, path, name) for pattern in settings.skip)
        proof, proving = request.proof_name, settings.limits_of(path, request.proof_name, model.limits)
        proving = replace(proving, assurance="proved") if limits.assurance == "proved" else proving
        place = Place(str(request.config_path), 1, 1)
        try:
            own_sources, has_inputs = ((), False) if skipped else _find_sources(request)
            outline = Outline(own_sources, ((name, place),), False)
            saved = None if skipped or request.expected else find_saved_proof(request)
            if saved and proving.assurance == "proved":
                require_all_properties(saved)
            of_saved = saved and replace(outline, sources=_find_sources(saved)[0])
        except SpecError as error:
            if may_refuse:
                refused.append(invalid(error.diagnostics, request.path, name))
            continue
        sources = (*outline.sources, *(of_saved.sources if of_saved else ()))
        if changed is not None and not has_inputs and not any(_may_differ(Path(file), changed) for file, _ in sources):
            continue
        key = cache.key("model", request, limits.depth, limits.hunt, known, outline.digest)
        job_key = cache.key(key, uuid4()) if has_inputs else key  # no stored verdict has it
        jobs.append(
            Job(request.path, name, "instance", limits, outline, job_key, known, place, skipped, request=request)
        )
        is_wanted = saved or request.lemmas or proving.assurance == "proved"
        if is_wanted and not (skipped or request.expected):
            names.add(proof)
            key = cache.key(key, proof, proving.assurance == "proved", saved, sources)
            is_skipped = any(matches(pattern, path, proof) for pattern in settings.skip)
            job = replace(jobs[-1], name=proof, kind="proof", limits=proving, key=key, known=(), skipped=is_skipped)
            jobs.append(replace(job, request=saved, outline=of_saved) if of_saved else job)
    if may_refuse:
        refused += (x for x in refuse_stray_proofs(settings, models) if not _repeats(x, refused))
    return JobPlan(tuple(jobs), tuple(refused), (), None if refused else frozenset(names), ())


def _repeats(result: Result, earlier: Sequence[Result]) -> bool:
    return any(each.message == result.message for each in earlier)


def _find_sources(request: Request) -> tuple[tuple[tuple[str, str], ...], bool]:
    """Return the digests of the files of a model, and whether it may also read other files or variables.

    They are found anew in each run, because a new file can hide a module of a library.
    """
    from quorate.tla.effects.host import may_read_inputs
    from quorate.tla.loading import deep_calls, read_model, sources_of

    with deep_calls(request.path):
        modules, config = read_model(request)
        return digests(sources_of(modules, config)), may_read_inputs(modules, config)


def _may_differ(source: Path, changed: frozenset[Path]) -> bool:
    """A deleted module may have hidden the source, or one of Quorate's library. So may a deleted configuration."""
    return is_affected(source, changed) or any(is_of_tla(each) and not each.exists() for each in changed)
