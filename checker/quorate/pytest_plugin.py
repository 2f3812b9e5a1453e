"""The pytest plugin, which collects `*.spec` and `*.quorate` files.

There is a test for each property of each instance, and of each proof. An instance is explored once for all its tests,
also with several xdist workers. A violation is a failure, with the counterexample as its message. If a result is
unknown, the test has an error.
"""

from __future__ import annotations

import os
import tempfile
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest

from quorate.support.machine import cores

if TYPE_CHECKING:
    from quorate.api import Spec
    from quorate.ci.cache import VerdictCache
    from quorate.ci.jobs import Job
    from quorate.ci.settings import ProjectSettings
    from quorate.language import ir
    from quorate.report.cases import Case
    from quorate.report.results import Result

WHOLE = "verdict"
"""The name of the test for an instance or proof as a whole."""


def pytest_addoption(parser: pytest.Parser) -> None:
    group = parser.getgroup("quorate", "specs of protocols (Quorate)")
    group.addoption(
        "--spec-timeout", metavar="TIME", type=_seconds, help="time for each instance and each proof: 90, 5m"
    )
    group.addoption("--no-spec-cache", action="store_true", help="check all specs, including those that did not change")
    parser.addini("spec_paths", "directories in which specs are collected; default: those of the tests", type="paths")
    parser.addini("spec_cache", "reuse verdicts of specs that did not change", type="bool", default=True)


def _seconds(text: str) -> float:
    from argparse import ArgumentTypeError

    from quorate.support.units import seconds_of

    try:
        return seconds_of(text)
    except ValueError as error:
        raise ArgumentTypeError(str(error)) from None


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "xdist_group(name): tests that one worker runs, with --dist loadgroup")


def pytest_collect_file(file_path: Path, parent: pytest.Collector) -> SpecFile | None:
    from quorate.source import has_spec_suffix

    if not has_spec_suffix(file_path):
        return None
    from quorate.ci.spec_files import looks_like_spec

    places = parent.config.getini("spec_paths")
    wanted = any(file_path.is_relative_to(place) for place in places) if places else looks_like_spec(file_path)
    if wanted or parent.session.isinitpath(file_path):
        return SpecFile.from_parent(parent, path=file_path)
    return None


@pytest.fixture(scope="session")
def load_spec(pytestconfig: pytest.Config) -> Callable[[str | os.PathLike[str]], Spec]:
    """Loads a spec by its path relative to the root of the project: `load_spec("specs/paxos.spec").check("small")`."""
    from quorate.api import load

    return lambda path: load(pytestconfig.rootpath / path)


# --- one session ------------------------------------------------------------------------------------


class SharedResults:
    """State shared by all tests of this process: the settings of the project, and the results so far."""

    def __init__(self, config: pytest.Config) -> None:
        from quorate.ci.cache import VerdictCache, distrusted
        from quorate.ci.settings import find_settings

        self.settings = _with_timeout(find_settings(config.rootpath), config.getoption("--spec-timeout"))
        self.shared = _shared_place(config)
        keep = config.getini("spec_cache") and not config.getoption("--no-spec-cache")
        self.cache: VerdictCache = VerdictCache.default() if keep else VerdictCache(self.shared)
        for warning in distrusted() if keep else ():
            config.issue_config_time_warning(pytest.PytestWarning(warning.render()), stacklevel=2)
        self.results: dict[str, Result] = {}
        workers = int(os.environ.get("PYTEST_XDIST_WORKER_COUNT", "1"))
        self.threads = max(1, cores() // workers)

    def result(self, job: Job) -> Result:
        """The result of a job, which runs at the first call. Raises KeyboardInterrupt if it was interrupted."""
        from quorate.ci.job_results import result_of
        from quorate.ci.run_job import perform
        from quorate.source import SpecError
        from quorate.verdict import Outcome

        if job.key in self.results:
            return self.results[job.key]
        with _locked(self.cache.place, job.key):
            known = self.cache.verdict(job.key)
            try:
                answer = perform(job, self.threads) if known is None else known
            except SpecError as error:
                result = result_of(self.settings, job, error)
            else:
                self.cache.keep_verdict(job.key, answer)
                result = result_of(self.settings, job, answer, cached=known is not None)
        if result.outcome is Outcome.INTERRUPTED:
            raise KeyboardInterrupt
        self.results[job.key] = result
        return result


_SESSION = pytest.StashKey[SharedResults]()


def _session(config: pytest.Config) -> SharedResults:
    if _SESSION not in config.stash:
        config.stash[_SESSION] = SharedResults(config)
    return config.stash[_SESSION]


def _with_timeout(settings: ProjectSettings, timeout: float | None) -> ProjectSettings:
    from quorate.ci.settings import Override

    if timeout is None:
        return settings
    return replace(settings, overrides=(*settings.overrides, Override("*", {"timeout": timeout})))


_SHARED = pytest.StashKey["tempfile.TemporaryDirectory[str]"]()


@pytest.hookimpl(optionalhook=True)
def pytest_configure_node(node: Any) -> None:
    """Create a temporary directory that all xdist workers of a run share."""
    stash = node.config.stash
    if _SHARED not in stash:
        stash[_SHARED] = tempfile.TemporaryDirectory(prefix="quorate-", ignore_cleanup_errors=True)
    node.workerinput["quorate"] = stash[_SHARED].name


def pytest_unconfigure(config: pytest.Config) -> None:
    if _SHARED in config.stash:
        config.stash[_SHARED].cleanup()


def _shared_place(config: pytest.Config) -> Path | None:
    """The directory that the workers of this run share, or None if there is only this process."""
    place = getattr(config, "workerinput", {}).get("quorate")
    return Path(place) if place else None


@contextmanager
def _locked(place: Path | None, key: str) -> Iterator[None]:
    """Hold a file lock, so that only one process computes this verdict. Without support for locks, continue without."""
    try:
        import fcntl
    except ImportError:
        fcntl = None  # type: ignore[assignment]
    if place is None or fcntl is None:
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


class SpecFile(pytest.File):
    """A spec file, which contains an `InstanceTests` for each of its instances, and one for its proof."""

    def collect(self) -> Iterable[InstanceTests]:
        from quorate.ci.plan import plan
        from quorate.language.load import load
        from quorate.report.text.style import clean
        from quorate.source import SpecError

        session = _session(self.config)
        path = os.path.relpath(self.path, Path.cwd())
        try:
            spec = load(path).spec
        except SpecError as error:
            raise self.CollectError(clean("\n".join(d.render() for d in error.diagnostics))) from None
        for job in plan(session.settings, [path], session.cache).jobs:
            yield InstanceTests.from_parent(self, name=job.name, job=job, cases=_names(spec, job))


def _names(spec: ir.Spec, job: Job) -> dict[str, int]:
    """The names of the tests of a job, each with its line in the spec."""
    from quorate.explore.expectations import expectations
    from quorate.interpret.instance import find_instance

    checked = ("invariant", "lemma", "step", "liveness")
    if job.kind == "proof":
        return {p.name: p.span.line for p in spec.claims if p.kind in checked} | {WHOLE: spec.span.line}
    decl = find_instance(spec, job.name)
    lines = {p.name: p.span.line for p in spec.claims if decl.only is None or p.name in decl.only}
    if not decl.allow_deadlock and (decl.only is None or "Deadlock" in decl.only):
        lines["Deadlock"] = decl.span.line
    for each in expectations(decl, (), 0, False):
        lines[f"expect {each.text}"] = each.place.line if each.place is not None else decl.span.line
    return {**lines, WHOLE: decl.span.line}


class InstanceTests(pytest.Collector):
    """An instance or proof, which contains a test for each property and expectation."""

    def __init__(self, *, job: Job, cases: dict[str, int], **given: Any) -> None:
        super().__init__(**given)
        self.job, self.cases = job, cases

    def collect(self) -> Iterable[PropertyTest]:
        for name, line in self.cases.items():
            item = PropertyTest.from_parent(self, name=name, line=line)
            item.add_marker(pytest.mark.xdist_group(self.nodeid))
            yield item

    def answers(self, name: str) -> list[Case]:
        """The results of one test. The test for the instance as a whole fails unless the result is a success."""
        from quorate.report.cases import NOT_DECIDED, Case, whole

        session = _session(self.config)
        result = session.result(self.job)
        mine = self._cases(result, name)
        if name == WHOLE:
            return [*mine, whole(result)]
        if any(case.type == NOT_DECIDED for case in mine) and not self._fails(result):
            mine = self._cases(session.result(self.job.thorough), name)
            mine = [replace(case, answer="error") if case.type == NOT_DECIDED else case for case in mine]
        return mine or [Case(name, "error", "unknown", "the verdict does not contain it")]

    def _fails(self, result: Result) -> bool:
        """Whether a selected test fails because of the violation that ended the search."""
        violated = {WHOLE, *(p.name for p in result.verdict.failures)} if result.verdict is not None else {WHOLE}
        mine = [item for item in self.session.items if item.parent is self and item.name in violated]
        return any(not any(map(item.get_closest_marker, ("skip", "skipif", "xfail"))) for item in mine)

    def _cases(self, result: Result, name: str) -> list[Case]:
        from quorate.report.cases import cases

        return [case for case in cases(result) if (case.name if case.name in self.cases else WHOLE) == name]


class PropertyTest(pytest.Item):
    """A test of one property or expectation. If it was not decided, `setup` fails, so that pytest reports an error."""

    parent: InstanceTests

    def __init__(self, *, line: int, **given: Any) -> None:
        super().__init__(**given)
        self.line = line

    def setup(self) -> None:
        from quorate.report.cases import numbers
        from quorate.report.text.style import clean

        if self.parent.job.skipped:
            pytest.skip("excluded by `skip` in the settings of Quorate")
        self.user_properties.extend(numbers(_session(self.config).result(self.parent.job)))
        for case in self.parent.answers(self.name):
            if case.answer == "error":
                pytest.fail(clean(f"{case.type}: {case.text or case.message}"), pytrace=False)

    def runtest(self) -> None:
        from quorate.report.text.style import clean

        for case in self.parent.answers(self.name):
            if case.answer == "failure":
                pytest.fail(clean(case.text or case.message), pytrace=False)
            if case.answer == "skipped":
                pytest.skip(clean(case.message))

    def reportinfo(self) -> tuple[Path, int, str]:
        return self.path, self.line - 1, f"{self.parent.name} {self.name}"
