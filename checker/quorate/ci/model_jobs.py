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
from quorate.ci.plan import JobPlan, find_specs, path_from_root
from quorate.ci.saved_proofs import refuse_stray_proofs, require_all_properties
from quorate.ci.settings import ProjectSettings, matches_pattern
from quorate.ci.spec_files import configurations_in, modules_with_configuration, shown_path
from quorate.report.formats.cache import VerdictCache
from quorate.report.results import Result, invalid_result
from quorate.source import SpecError, digests, is_configuration, is_module
from quorate.tla.proofs.saved import find_saved_proof
from quorate.tla.request import Request
from quorate.verdict import Place


def is_tla_file(path: str | Path) -> bool:
    return (is_module(path) or is_configuration(path)) and not os.path.isdir(path)


def project_models(settings: ProjectSettings, paths: Sequence[str]) -> list[ProjectModel]:
    """Return the models that the settings list.

    In a project with neither settings nor specs, each module with a configuration of its name is a model.
    """
    if settings.file is not None:
        return listed_models(settings)
    places = [*map(Path, paths)] or [settings.root]
    modules = [Path(each).with_suffix(".tla") for each in configurations_in(places)]
    modules += (Path(each) for each in modules_with_configuration(places) if is_module(Request(each).config_path))
    models = [ProjectModel(Request(str(each))) for each in modules if each.is_file()]
    return [] if not models or find_specs(settings, ()) or find_specs(settings, paths) else models


def models_at(models: Sequence[ProjectModel], paths: Sequence[str]) -> list[ProjectModel]:
    """Return the models that lie in these paths, or whose module or configuration is one of them.

    Without a path, return all models.
    """
    selected = [] if paths else [*models]
    for path in map(Path, paths):
        place = frozenset([path.resolve()])
        at_path = [x for x in models if is_affected(x.request.path, place) or is_affected(x.request.config_path, place)]
        if not at_path and is_tla_file(path):
            module = path if is_module(path) else path.with_suffix(".tla")
            at_path = models_of(shown_path(module), models)
        selected += [model for model in at_path if model not in selected]
    return selected


def unchecked_configurations(
    settings: ProjectSettings, models: Sequence[ProjectModel], paths: Sequence[str]
) -> list[str]:
    """Return the configurations that belong to no model, unless `skip` has them.

    One that has the name of a module is given as this module. Without `paths`, they are looked for in those of the
    settings, and beside the files of the models.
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
        if not any(
            matches_pattern(each, path_from_root(settings, file), "")
            for each in settings.skip
            for file in (config, module)
        )
    ]


def plan_models(
    settings: ProjectSettings,
    models: Sequence[ProjectModel],
    cache: VerdictCache,
    changed: frozenset[Path] | None = None,
) -> JobPlan:
    """Return a job for each model. With `changed`, only for those that may depend on one of these absolute paths."""
    jobs, refused, names = list[Job](), list[Result](), set[str]()
    may_refuse = changed is None or any(is_tla_file(path) or not path.suffix for path in changed)
    for model in models:
        request = model.request
        path = path_from_root(settings, model.request.path)
        names.add(name := request.instance)
        limits = settings.limits_of(path, name, model.limits)
        known_patterns = settings.baseline_patterns(path, name)
        skipped = any(matches_pattern(pattern, path, name) for pattern in settings.skip)
        proof, proving = request.proof_name, settings.limits_of(path, request.proof_name, model.limits)
        proving = replace(proving, assurance="proved") if limits.assurance == "proved" else proving
        place = Place(str(request.config_path), 1, 1)
        try:
            own_sources, has_inputs = ((), False) if skipped else _source_digests(request)
            outline = Outline(own_sources, ((name, place),), False)
            saved = None if skipped or request.expected else find_saved_proof(request)
            if saved and proving.assurance == "proved":
                require_all_properties(saved)
            of_saved = saved and replace(outline, sources=_source_digests(saved)[0])
        except SpecError as error:
            if may_refuse:
                refused.append(invalid_result(error.diagnostics, request.path, name))
            continue
        sources = (*outline.sources, *(of_saved.sources if of_saved else ()))
        if (
            changed is not None
            and not has_inputs
            and not any(_may_have_changed(Path(file), changed) for file, _ in sources)
        ):
            continue
        key = cache.key("model", request, limits.depth, limits.hunt, known_patterns, outline.digest)
        job_key = cache.key(key, uuid4()) if has_inputs else key  # no stored verdict has it
        jobs.append(
            Job(
                request.path,
                name,
                "instance",
                limits,
                outline,
                job_key,
                known_patterns,
                place,
                skipped,
                request=request,
            )
        )
        is_wanted = saved or request.lemmas or proving.assurance == "proved"
        if is_wanted and not (skipped or request.expected):
            names.add(proof)
            key = cache.key(key, proof, proving.assurance == "proved", saved, sources)
            is_skipped = any(matches_pattern(pattern, path, proof) for pattern in settings.skip)
            job = replace(jobs[-1], name=proof, kind="proof", limits=proving, key=key, known=(), skipped=is_skipped)
            jobs.append(replace(job, request=saved, outline=of_saved) if of_saved else job)
    if may_refuse:
        refused += (x for x in refuse_stray_proofs(settings, models) if not _repeats_message(x, refused))
    return JobPlan(tuple(jobs), tuple(refused), (), None if refused else frozenset(names), ())


def _repeats_message(result: Result, earlier: Sequence[Result]) -> bool:
    return any(previous.message == result.message for previous in earlier)


def _source_digests(request: Request) -> tuple[tuple[tuple[str, str], ...], bool]:
    """Return the digests of the files of a model, and whether it may also read other files or variables.

    They are found anew in each run, because a new file can hide a module of a library.
    """
    from quorate.tla.effects.host import may_read_inputs
    from quorate.tla.loading import allow_deep_calls, read_model, sources_of

    with allow_deep_calls(request.path):
        modules, config = read_model(request)
        return digests(sources_of(modules, config)), may_read_inputs(modules, config)


def _may_have_changed(source: Path, changed: frozenset[Path]) -> bool:
    """A deleted module may have hidden the source, or one of Quorate's library. So may a deleted configuration."""
    return is_affected(source, changed) or any(is_tla_file(path) and not path.exists() for path in changed)
