"""The tests that pytest collects from specs and modules. `pytest_plugin` imports this only if a project has any."""

import fcntl
import os
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from functools import cache, cached_property, partial
from pathlib import Path
from typing import Any

import pytest

from quorate.ci.checked import JobVerdict
from quorate.ci.job_results import is_failure, job_result
from quorate.ci.jobs import Job
from quorate.ci.model_jobs import plan_models
from quorate.ci.models import ProjectModel
from quorate.ci.plan import plan_specs
from quorate.ci.projects import Project, Projects, is_within
from quorate.ci.run_job import job_agenda, open_checker, perform_job
from quorate.ci.settings import ProjectSettings, has_settings
from quorate.ci.spec_files import is_tla_file, shown_path
from quorate.files import may_be_file
from quorate.language import ir
from quorate.language.load import load
from quorate.pytest_paths import argument_paths, spec_paths, whole_paths
from quorate.report.cases import NOT_DECIDED, Case, cases_of_result, overall_case, result_statistics
from quorate.report.formats.cache import VerdictCache, untrusted_cache_warnings
from quorate.report.results import Result
from quorate.report.text.style import sanitize
from quorate.report.text.unchecked import unchecked_warning
from quorate.source import Diagnostic, SpecError, has_spec_suffix
from quorate.support.machine import cores
from quorate.verdict import Assurance, Outcome
from quorate.verdict.agenda import REPEATED_LIES, Standing
from quorate.verdict.words import Word

VERDICT_TEST = "verdict"
"""The name of the test for an instance or proof as a whole."""

_NO_INSTANCE = "Q0804"
"""The warning that a spec has no instance."""

# --- one session ------------------------------------------------------------------------------------


class SharedResults:
    """State shared by all tests of this process: the projects, and the results so far."""

    def __init__(self, config: pytest.Config) -> None:
        here, limits = config.invocation_params.dir, {"timeout": config.getoption("--spec-timeout")}
        is_whole = config.args_source is config.ArgsSource.INVOCATION_DIR and has_settings(here)
        given = argument_paths(config, config.args) if config.args_source is config.ArgsSource.ARGS else None
        self.spec_paths = [x for x in spec_paths(config) if given is None or any(map(x.is_relative_to, given))]
        """The folders that are searched besides the paths of pytest."""
        self.projects_at = cache(
            lambda *paths: Projects(
                here,
                [*map(shown_path, (*(() if is_whole else paths), *self.spec_paths))],
                limits=limits,
                with_start=is_whole,
            )
        )
        self.collected_specs: set[Path] = set()
        self.shared = _shared_directory(config)
        keep = config.getini("spec_cache") and not config.getoption("--no-spec-cache")
        self.cache: VerdictCache = VerdictCache.default() if keep else VerdictCache(self.shared)
        for warning in untrusted_cache_warnings() if keep else ():
            config.issue_config_time_warning(pytest.PytestWarning(warning.render()), stacklevel=2)
        self.results: dict[Job, Result] = {}
        self.warnings: dict[str, tuple[Diagnostic, ...]] = {}
        workers = int(os.environ.get("PYTEST_XDIST_WORKER_COUNT", "1"))
        self.threads = max(1, cores() // workers)

    def result(self, settings: ProjectSettings, job: Job) -> Result:
        """The result of a job, which runs at the first call. Raises KeyboardInterrupt if it was interrupted."""
        if job in self.results:
            return self.results[job]
        with _hold_file_lock(self.cache.place, job.key):
            known = JobVerdict.from_cache(self.cache, job.verdict_key)
            try:
                answer = perform_job(job, self.threads) if known is None else known
            except SpecError as error:
                result = job_result(settings, job, error)
            else:
                result = job_result(settings, job, answer, cached=known is not None)
                answer.store_if_final(self.cache, job.verdict_key, result.known)
                self.warnings[job.key] = answer.warnings
        if result.outcome is Outcome.INTERRUPTED:
            raise KeyboardInterrupt
        self.results[job] = result
        return result


_SESSION = pytest.StashKey[SharedResults]()


def _session(config: pytest.Config) -> SharedResults:
    if _SESSION not in config.stash:
        config.stash[_SESSION] = SharedResults(config)
    return config.stash[_SESSION]


def _shared_directory(config: pytest.Config) -> Path | None:
    """The directory that the workers of this run share, or None if there is only this process."""
    place = getattr(config, "workerinput", {}).get("quorate")
    return Path(place) if place else None


@contextmanager
def _hold_file_lock(place: Path | None, key: str) -> Iterator[None]:
    """Hold a file lock, so that only one process computes this verdict. Without support for locks, continue without."""
    if place is None:
        yield
        return
    try:
        place.mkdir(parents=True, exist_ok=True)
        path = place / f".{key}.lock"
        lock = open(path, "w")  # noqa: SIM115
    except OSError:
        yield
        return
    with lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield
        path.unlink(missing_ok=True)


# --- collection -------------------------------------------------------------------------------------


class _Collector(pytest.Collector):
    """A part of a project. An error in it, or in the settings, is an error of the collection."""

    def collect(self) -> Iterable[pytest.Item | pytest.Collector]:
        self._names: set[str] = set()
        try:
            yield from self._collect(_session(self.config))
        except SpecError as error:
            raise self.CollectError(sanitize("\n".join(d.render() for d in error.diagnostics))) from None

    def _collect(self, session: SharedResults) -> Iterator[pytest.Item | pytest.Collector]:
        raise NotImplementedError

    @property
    def _is_partly_selected(self) -> bool:
        return self.path in argument_paths(self.config, (text for text in self.config.args if "::" in text))

    def _unique_name(self, name: str, settings: ProjectSettings) -> str:
        """The name of a child, with its project if another has the same. xdist runs only one test of each id."""
        name = f"{name} in {shown_path(settings.root)}" if name in self._names else name
        self._names.add(name)
        return name


class ProjectTests(_Collector):
    """The files that `quorate ci` checks in the paths of pytest, except for the specs that pytest has collected.

    It is not a `pytest.File`, because `--lf` skips a file that has no failed test of its own.
    """

    def _collect(self, session: SharedResults) -> Iterator[pytest.Collector]:
        given = whole_paths(self.session)
        paths = [x for x in given if x.is_dir() or (may_be_file(x) and (is_tla_file(x) or has_spec_suffix(x)))]
        if not (paths or session.spec_paths):
            return
        root, projects, places = self.config.rootpath, session.projects_at(*paths), spec_paths(self.config)
        paths += session.spec_paths
        among = frozenset(x.resolve() for x in (*places, *filter(os.path.isfile, paths))) if places else None
        checks = _checks_by_file(projects, among)
        unvisited = frozenset(x.resolve() for x in paths if not self.session.isinitpath(x))
        covered = (x for x, owner in projects.specs if owner.settings.file or places or is_within(x, unvisited))
        specs = {Path(os.path.abspath(x)) for x in covered if among is None or is_within(x, among)}
        ignored = argument_paths(self.config, self.config.getoption("ignore") or ())
        ignored = [place for place in ignored if not any(path.is_relative_to(place) for path in paths)]
        for file in sorted((specs - session.collected_specs) | checks.keys()):
            if not any(map(file.is_relative_to, ignored)):
                create = partial(TlaFile.from_parent, checks=checks[file]) if file in checks else SpecFile.from_parent
                path = root / os.path.relpath(file, root)  # outside of the root, `--lf` needs an id with `..`
                yield create(self.session, path=path)


_Check = tuple[ProjectModel | Result, Project]
"""A model, or the error for a configuration that is neither listed nor skipped."""


def _checks_by_file(projects: Projects, among: frozenset[Path] | None = None) -> dict[Path, list[_Check]]:
    """Group the models by their modules, and the errors by their configurations. `among` limits only the errors."""
    files: dict[Path, list[_Check]] = {}
    checks: list[_Check] = [*projects.find_unlisted_configurations(among), *projects.models]
    for check, project in checks:
        file = check.file if isinstance(check, Result) else check.request.path
        files.setdefault(Path(os.path.abspath(file)), []).append((check, project))
    return files


class SpecFile(_Collector, pytest.File):
    """A spec file, which contains an `InstanceTests` for each of its instances, and one for its proof."""

    def _collect(self, session: SharedResults) -> Iterator[pytest.Item | pytest.Collector]:
        path = os.path.relpath(self.path, Path.cwd())
        if not self._is_partly_selected:
            session.collected_specs.add(self.path)
        projects = session.projects_at(*argument_paths(self.config, self.config.args))
        spec = load(path).spec
        for project in projects.owners(Path(path)):
            yield from self._plan_tests(spec, path, project.settings, session)

    def _plan_tests(
        self, spec: ir.Spec, path: str, settings: ProjectSettings, session: SharedResults
    ) -> Iterator[pytest.Item | pytest.Collector]:
        planned = plan_specs(settings, [path], session.cache)
        for refused in planned.refused:
            raise self.CollectError(sanitize(refused.message))
        for job in planned.jobs:
            yield InstanceTests.from_parent(
                self,
                name=self._unique_name(job.name, settings),
                settings=settings,
                job=job,
                cases=_test_lines(spec, job),
            )
        if warnings := [each for each in planned.warnings if each.code == _NO_INSTANCE]:
            text = "\n".join(each.render() for each in warnings)
            yield LeftOutWarning.from_parent(
                self, name=self._unique_name("warnings", settings), text=text, fails=settings.deny_warnings
            )
        for gap in planned.gaps:
            text = f"{path if gap.outcome is Outcome.NOTHING else gap.name} is {gap.message}"
            yield LeftOutWarning.from_parent(
                self, name=self._unique_name(gap.name, settings), text=text, fails=is_failure(gap)
            )


class TlaFile(_Collector, pytest.File):
    """A module with an `InstanceTests` for each of its models, or an unlisted configuration with a failing test.

    The `checks` come from `ProjectTests`. pytest creates a node without them for an argument, so that `::` can select.
    """

    def __init__(self, *, checks: Sequence[_Check] = (), **given: Any) -> None:
        super().__init__(**given)
        self.checks = checks

    def _collect(self, session: SharedResults) -> Iterator[pytest.Item | pytest.Collector]:
        if not self.checks and self._is_partly_selected:
            files = _checks_by_file(session.projects_at(self.path))
            self.checks = [check for file in files if file.resolve() == self.path.resolve() for check in files[file]]
        for check, project in self.checks:
            if isinstance(check, Result):
                text = "\n".join(diagnostic.render() for diagnostic in check.diagnostics)
                yield LeftOutWarning.from_parent(self, name="listed", text=text, fails=True)
                continue
            planned = plan_models(project.settings, [check], session.cache)
            for refused in planned.refused:
                raise SpecError(refused.diagnostics)
            for job in planned.jobs:
                items = open_checker(job).agenda() if job.kind == "instance" and not job.skipped else ()
                lines = {each.name: each.place.line if each.place else 1 for each in items} | {VERDICT_TEST: 1}
                yield InstanceTests.from_parent(
                    self,
                    name=self._unique_name(job.name, project.settings),
                    settings=project.settings,
                    job=job,
                    cases=lines,
                )


class LeftOutWarning(pytest.Item):
    """The test for the warnings that a part of a project is on no agenda."""

    def __init__(self, *, text: str, fails: bool, **given: Any) -> None:
        super().__init__(**given)
        self.text, self.fails = sanitize(text), fails

    def runtest(self) -> None:
        if self.fails:
            pytest.fail(f"{Word.UNKNOWN}: {self.text}", pytrace=False)
        self.warn(pytest.PytestWarning(self.text))
        pytest.skip(f"{Word.UNKNOWN}: not checked")

    def reportinfo(self) -> tuple[Path, int, str]:
        return self.path, 0, self.name


def _test_lines(spec: ir.Spec, job: Job) -> dict[str, int]:
    """The names of the tests of a job, each with its line in the spec."""
    line = spec.span.line if job.place is None else job.place.line
    lines = {item.name: item.place.line if item.place else line for item in job_agenda(spec, job)}
    return lines | {p.name: p.span.line for p in spec.liveness if p.name in job.left_out} | {VERDICT_TEST: line}


class InstanceTests(pytest.Collector):
    """An instance or proof, which contains a test for each item of its agenda."""

    def __init__(self, *, settings: ProjectSettings, job: Job, cases: dict[str, int], **given: Any) -> None:
        super().__init__(**given)
        self.settings, self.job, self.cases = settings, job, cases

    def collect(self) -> Iterable[PropertyTest]:
        for name, line in self.cases.items():
            item = PropertyTest.from_parent(self, name=name, line=line)
            item.add_marker(pytest.mark.xdist_group(self.nodeid))
            yield item

    @cached_property
    def _informed_job(self) -> Job:
        """The job with the verdict of its proof. This runs the proof, but only if one of its tests is selected."""
        proof = self.job.proof
        if proof is None or not any(isinstance(x, PropertyTest) and x.parent.job == proof for x in self.session.items):
            return self.job
        return self.job.with_proof_verdict(_session(self.config).result(self.settings, proof).verdict)

    def result(self, *, full_search: bool = False) -> Result:
        """The result of the job, which runs at the first call."""
        job = self._informed_job
        return _session(self.config).result(self.settings, job.with_full_search if full_search else job)

    def case_results(self, name: str) -> list[Case]:
        """The results of one test. The test for the instance as a whole fails unless the result is a success."""
        result = self.result()
        mine = self._cases(result, name)
        if name == VERDICT_TEST:
            return [*(case for case in mine if case.type != NOT_DECIDED), overall_case(result)]
        if any(case.type == NOT_DECIDED for case in mine) and not self._fails_selected_test(result):
            mine = self._cases(self.result(full_search=True), name)
            mine = [replace(case, answer="error") if case.type == NOT_DECIDED else case for case in mine]
        return mine or [replace(overall_case(result), answer="error")]

    def _fails_selected_test(self, result: Result) -> bool:
        """Whether a selected test fails because of the violation that ended the search."""
        violated = {VERDICT_TEST, *(each.item.name for each in result.entries if each.standing is Standing.FAILED)}
        mine = [item for item in self.session.items if item.parent is self and item.name in violated]
        return any(not any(map(item.get_closest_marker, ("skip", "skipif", "xfail"))) for item in mine)

    def _cases(self, result: Result, name: str) -> list[Case]:
        return [
            case for case in cases_of_result(result) if (case.name if case.name in self.cases else VERDICT_TEST) == name
        ]


def _failure_text(case: Case) -> str:
    """The result of a case that fails, and below it the run or the errors."""
    return sanitize(case.line if case.text in ("", case.message) else f"{case.line}\n\n{case.text}")


class PropertyTest(pytest.Item):
    """A test of one property or expectation. If it was not decided, `setup` fails, so that pytest reports an error."""

    parent: InstanceTests

    def __init__(self, *, line: int, **given: Any) -> None:
        super().__init__(**given)
        self.line = line

    def setup(self) -> None:
        if self.parent.job.skipped:
            pytest.skip(f"{Word.UNKNOWN}: excluded by `skip` in the settings of Quorate")
        self.user_properties.extend(result_statistics(self.parent.result()))
        for case in self.parent.case_results(self.name):
            if case.answer == "error":
                pytest.fail(_failure_text(case), pytrace=False)

    def runtest(self) -> None:
        answers = self.parent.case_results(self.name)
        for case in answers:
            if case.answer == "failure":
                pytest.fail(_failure_text(case), pytrace=False)
        self._warn_if_unchecked()
        self._warn_about_search()
        for case in answers:
            if case.answer == "skipped":
                pytest.skip(sanitize(case.line))

    def _warn_about_search(self) -> None:
        session = _session(self.config)
        if self.name == VERDICT_TEST and (warnings := session.warnings.get(self.parent.job.key)):
            text = sanitize("\n".join(each.render() for each in warnings))
            if self.parent.settings.deny_warnings:
                pytest.fail(text, pytrace=False)
            self.warn(pytest.PytestWarning(text))

    def _warn_if_unchecked(self) -> None:
        result = self.parent.result()
        entries = [each for each in result.unchecked_entries if self.name in (each.item.name, VERDICT_TEST)]
        lies = [each for each in result.entries if each.item == REPEATED_LIES]  # their bound limits each answer
        lies *= Assurance.SAMPLED not in result.accepted
        if (entries or lies) and result.verdict is not None:
            message = sanitize(unchecked_warning(lies or entries, result.verdict))
            if lies or self.parent.settings.deny_warnings:
                pytest.fail(f"{Word.UNKNOWN}: {message}", pytrace=False)
            self.warn(pytest.PytestWarning(message))

    def reportinfo(self) -> tuple[Path, int, str]:
        return self.path, self.line - 1, f"{self.parent.name} {self.name}"
