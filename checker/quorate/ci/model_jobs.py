"""Plans the jobs for the models of TLA+."""

from collections.abc import Sequence
from dataclasses import replace
from functools import lru_cache
from itertools import product
from pathlib import Path
from uuid import uuid4

from quorate.ci.git_changes import is_affected
from quorate.ci.jobs import Job, Outline
from quorate.ci.models import ProjectModel
from quorate.ci.plan import JobPlan
from quorate.ci.saved_proofs import refuse_stray_proofs, require_all_properties
from quorate.ci.settings import ProjectSettings, matches_pattern
from quorate.ci.spec_files import files_in, is_tla_file
from quorate.report.formats.cache import VerdictCache
from quorate.report.results import Result, invalid_result
from quorate.source import Diagnostic, SpecError, digests
from quorate.tla.proof_mapping.saved import find_saved_proof, saved_proofs_in
from quorate.tla.read import toolbox
from quorate.tla.read.lexical import read_source
from quorate.tla.request import Request
from quorate.verdict import Place


def plan_models(
    settings: ProjectSettings,
    models: Sequence[ProjectModel],
    cache: VerdictCache,
    changed: frozenset[Path] | None = None,
) -> JobPlan:
    """Return a job for each model. With `changed`, only for those that may depend on one of these absolute paths."""
    jobs, refused, names = list[Job](), list[Result](), set[str]()
    may_refuse = changed is None or any(is_tla_file(path) or not path.suffix for path in changed)
    list_proofs = lru_cache(saved_proofs_in)  # it reads each module of a directory
    for model in models:
        request = model.request
        path = settings.relative(model.request.path)
        names.add(name := request.instance)
        limits = settings.limits_of(path, name, model.limits)
        known_patterns = settings.baseline_patterns(path, name)
        skipped = any(matches_pattern(pattern, path, name) for pattern in settings.skip)
        proof, proving = request.proof_name, settings.limits_of(path, request.proof_name, model.limits)
        proving = replace(proving, assurance="proved") if limits.assurance == "proved" else proving
        place = Place(str(request.config_path), 1, 1)
        try:
            own_sources, has_inputs = ((), False) if skipped else _source_digests(request)
            _refuse_stale_copies([file for file, _ in own_sources if toolbox.is_copy(file, request.path)], settings)
            outline = Outline(own_sources, ((name, place),), False)
            saved = None if skipped or request.expected else find_saved_proof(request, list_proofs)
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
        denies = settings.deny_warnings
        key = cache.key("model", request, limits.depth, limits.hunt, known_patterns, denies, outline.digest)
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
                denies_warnings=denies,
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


def _refuse_stale_copies(copies: Sequence[str], settings: ProjectSettings) -> None:
    """Raise SpecError if a module of the project differs from its copy in the folder of a model."""
    for copy, file in product(copies, files_in(settings.root, settings) if copies else ()):
        is_namesake = file.name == Path(copy).name and not (toolbox.is_in_model(file) or settings.skips(file))
        if is_namesake and read_source(str(file)).text != read_source(copy).text:
            message = f"the model reads the Toolbox's copy `{copy}`, which differs from `{settings.relative(file)}`"
            hint = f"add `{settings.relative(file.parent)}` to `libraries`, or `skip` that file if it is unrelated"
            raise SpecError([Diagnostic("Q1101", message, hint=hint)])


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
        has_other_algorithm = any(module.mismatch for module in modules.by_name.values())
        return digests(sources_of(modules, config)), has_other_algorithm or may_read_inputs(modules, config)


def _may_have_changed(source: Path, changed: frozenset[Path]) -> bool:
    """A deleted module may have hidden the source, or one of Quorate's library. So may a deleted configuration."""
    return is_affected(source, changed) or any(is_tla_file(path) and not path.exists() for path in changed)
