"""The modules of `quorate ci`: which files are specs, patterns, the cache, and the outcome of each result."""

import json
from dataclasses import replace
from pathlib import Path

import pytest
from quorate.ci.checked import JobVerdict
from quorate.ci.job_events import JobFinished, JobInterrupted, Overrun
from quorate.ci.job_results import job_result
from quorate.ci.jobs import Job
from quorate.ci.plan import order_jobs, plan_specs
from quorate.ci.pool import Pool
from quorate.ci.run_job import perform_job
from quorate.ci.settings import JobLimits, ProjectSettings, find_settings, matches_pattern
from quorate.ci.spec_files import looks_like_spec, specs_at
from quorate.report.formats.cache import VerdictCache, is_final
from quorate.support.children import Crash
from quorate.support.digests import digest
from quorate.support.forks import ForkedChild
from quorate.support.units import bytes_of, seconds_of
from quorate.verdict import Assurance, Outcome, Verdict

from tests.ci.projects import BROKEN, good
from tests.edits import replaced
from tests.mutants import is_proved

ROOT = Path(__file__).parents[2]


@pytest.fixture
def here(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.chdir(tmp_path)
    return tmp_path


def jobs(
    here: Path, text: str, cache: VerdictCache | None = None, settings: ProjectSettings | None = None
) -> tuple[Job, ...]:
    (here / "a.spec").write_text(text)
    return plan_specs(settings or ProjectSettings(here), ["a.spec"], cache or VerdictCache(None)).jobs


@pytest.mark.parametrize(
    ("text", "is_spec"),
    [
        ("spec A\n", True),
        ("# a comment\n\n  # another\nspec A\n", True),
        ("\ufeffspec A\n", True),
        ("Name: tool\nVersion: 1\n", False),
        ("# -*- mode: python -*-\na = Analysis(['x.py'])\n", False),
        ("specification\n", False),
        ("", False),
    ],
)
def test_specs_are_distinguished_from_package_files(tmp_path: Path, text: str, is_spec: bool) -> None:
    path = tmp_path / "a.spec"
    path.write_text(text, encoding="utf-8")
    assert looks_like_spec(path) is is_spec


def test_specs_in_hidden_or_foreign_directories_are_ignored(here: Path) -> None:
    for name in ("b/a.spec", "a.spec", ".hidden/a.spec", "node_modules/a.spec", "env/a.spec", "b/c/d.spec"):
        (here / name).parent.mkdir(parents=True, exist_ok=True)
        (here / name).write_text("spec A\n")
    (here / "env/pyvenv.cfg").write_text("")
    (here / "named.spec").write_text("nothing of the kind")
    (here / "b/e.quorate").write_text("spec E\n")
    below_b = ("b/a.spec", "b/e.quorate", "b/c/d.spec")
    assert specs_at([here], ProjectSettings(here)) == ("a.spec", *below_b)
    assert specs_at(map(Path, ("named.spec", "b", "b/a.spec")), ProjectSettings(here)) == ("named.spec", *below_b)


def test_patterns_match_files_instances_and_violations() -> None:
    assert matches_pattern("specs/*", "specs/a/b.spec", "small")
    assert matches_pattern("specs/a.spec", "specs/a.spec", "proof", "Safe")
    assert matches_pattern("specs/a.spec:small", "specs/a.spec", "small", "Safe")
    assert not matches_pattern("specs/a.spec:small", "specs/a.spec", "smaller")
    assert not matches_pattern("specs/a.spec:small:Safe", "specs/a.spec", "small", "Other")
    assert not matches_pattern("a:b:c:d", "a", "b", "c")


def test_units() -> None:
    assert (bytes_of("1.5G"), bytes_of("512 MiB")) == (3 << 29, 512 << 20)
    assert (seconds_of("90"), seconds_of("5m"), seconds_of("1.5h")) == (90, 300, 5400)


def test_the_jobs_of_a_spec_are_cached_by_its_text(here: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    cache = VerdictCache(here / "cache")
    first = jobs(here, good(3), cache)
    import quorate.language.load as frontend

    monkeypatch.setattr(frontend, "load", lambda _: pytest.fail("it is known"))
    assert jobs(here, good(3), cache) == first
    with pytest.raises(pytest.fail.Exception):
        jobs(here, good(4), cache)


def test_a_key_depends_on_the_text_the_options_and_the_program(here: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    cache = VerdictCache(here / "cache")
    (first,) = jobs(here, good(3), cache)
    (other,) = jobs(here, good(3) + "# more\n", cache)
    limits = replace(ProjectSettings(here).limits, depth=3)
    (bounded,) = jobs(here, good(3), cache, replace(ProjectSettings(here), limits=limits))
    with monkeypatch.context() as patch:
        patch.setattr("quorate.report.formats.cache.program_digest", lambda: "another")
        (elsewhere,) = jobs(here, good(3), cache)
    assert len({first.key, other.key, bounded.key, elsewhere.key}) == 4
    longer = replace(ProjectSettings(here).limits, timeout=1.0)
    (same,) = jobs(here, good(3), cache, replace(ProjectSettings(here), limits=longer))
    assert same.key == first.key, "a budget does not change an answer"
    assert digest("ab", "c") != digest("a", "bc")


def test_only_conclusive_results_are_cached(here: Path) -> None:
    cache = VerdictCache(here / "cache")
    (job,) = jobs(here, good(3), cache)
    verdict = perform_job(job).verdict
    assert is_final(verdict) and verdict.outcome is Outcome.PASSED
    for other in (
        replace(verdict, assurance=Assurance.INCONCLUSIVE),
        replace(verdict, cut="time", assurance=Assurance.INCONCLUSIVE),
        replace(verdict, assurance=Assurance.SAMPLED),
        replace(verdict, properties=()),
    ):
        assert not is_final(other)
        cache.store_verdict("k", other)
        assert cache.load_verdict("k") is None
    cache.store_verdict("k", verdict)
    assert cache.load_verdict("k") == verdict


@pytest.mark.parametrize("damage", ["", "{", "[]", '{"assurance": "proved"}', "[" * 100_000])
def test_a_damaged_cache_is_ignored(here: Path, damage: str) -> None:
    cache = VerdictCache(here / "cache")
    (job,) = jobs(here, good(3), cache)
    cache.store_verdict(job.key, perform_job(job).verdict)
    for path in (here / "cache").iterdir():
        path.write_text(damage)
    assert cache.load_verdict(job.key) is None
    assert jobs(here, good(3), cache) == (job,)


def test_a_cache_that_cannot_be_written_is_not_an_error(here: Path) -> None:
    (here / "cache").write_text("a file")
    cache = VerdictCache(here / "cache")
    (job,) = jobs(here, good(3), cache)
    cache.store_verdict(job.key, perform_job(job).verdict)
    assert cache.load_verdict(job.key) is None


# --- outcomes ---------------------------------------------------------------------------------------


def test_each_result_has_its_outcome(here: Path) -> None:
    (job,) = jobs(here, BROKEN)
    settings = ProjectSettings(here)
    verdict = perform_job(job).verdict
    answers = {
        Outcome.VIOLATED: JobVerdict(verdict),
        Outcome.INTERNAL: Crash("KeyError: 3"),
        Outcome.BUDGET: Overrun("out of time"),
        Outcome.INTERRUPTED: JobInterrupted(),
    }
    assert {outcome: job_result(settings, job, answer).outcome for outcome, answer in answers.items()} == {
        outcome: outcome for outcome in answers
    }
    known = replace(settings, baseline=("a.spec:two:Alone",))
    assert job_result(known, job, JobVerdict(verdict)).outcome is Outcome.UNKNOWN, "the search ended with the violation"
    (job,) = jobs(here, BROKEN, settings=known)
    assert job_result(known, job, perform_job(job)).outcome is Outcome.KNOWN
    other = replace(settings, baseline=("a.spec:two:SomethingElse",))
    assert job_result(other, job, JobVerdict(verdict)).outcome is Outcome.VIOLATED


def test_a_known_violation_does_not_excuse_an_unmet_expectation(here: Path) -> None:
    (job,) = jobs(here, BROKEN + "    expect violated Alone after 3 steps\n")
    known = replace(ProjectSettings(here), baseline=("a.spec:two:Alone",))
    assert job_result(known, job, perform_job(job)).outcome is Outcome.VIOLATED


def test_a_job_that_does_not_stop_is_killed(here: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    import quorate.ci.pool as module

    monkeypatch.setattr(module, "_GRACE_SECONDS", -1.5)
    text = replaced(good(9), ("0..9", "0..99999"), ("expect states 10", ""))
    (job,) = jobs(here, replaced(text, ("x <= 9", "forall i in 0..3000, j in 0..3000: i * j + x != 9000001 + x * x")))
    slow = replace(job, limits=replace(job.limits, timeout=2.0))
    events = [event for event in Pool([slow], 1).events() if isinstance(event, JobFinished)]
    assert isinstance(events[-1].answer, Overrun)


@pytest.mark.slow
def test_an_interrupt_reaches_a_job_that_is_being_started(here: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The job was not in the list of running jobs yet, so it used to continue until its time limit."""
    text = replaced(good(9), ("0..9", "0..99999"), ("expect states 10", ""))
    (job,) = jobs(here, replaced(text, ("x <= 9", "forall i in 0..3000, j in 0..3000: i * j + x != 9000001 + x * x")))
    pool = Pool([job], 1)
    monkeypatch.setattr("quorate.ci.pool.ForkedChild", lambda *arguments: pool.interrupt() or ForkedChild(*arguments))
    events = [event for event in pool.events() if isinstance(event, JobFinished)]
    assert isinstance(events[-1].answer, JobInterrupted | Verdict)


def test_reading_a_spec_has_the_limits_of_its_checks(here: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def endless(*_: object) -> None:
        while True:
            pass

    monkeypatch.setattr("quorate.support.resource_limits.GRACE_SECONDS", 0.0)
    monkeypatch.setattr("quorate.ci.plan.outline_of", endless)
    (refused,) = plan_specs(
        ProjectSettings(here, limits=JobLimits(timeout=0.1)), ["a.spec"], VerdictCache(None)
    ).refused
    assert (refused.file, refused.outcome) == ("a.spec", Outcome.BUDGET)


# --- this repository --------------------------------------------------------------------------------


@pytest.mark.slow
def test_ci_checks_all_specs_of_this_repository(monkeypatch: pytest.MonkeyPatch) -> None:
    """The tests do not explore the instances and proofs in `specs/` again, since `.ci/run` does so once."""
    monkeypatch.chdir(ROOT)
    settings = find_settings(ROOT)
    assert settings.file == ROOT / "pyproject.toml" and settings.deny_warnings and settings.baseline == ()
    assert settings.limits.assurance == "exhaustive"
    files = specs_at([settings.root / path for path in settings.paths], settings)
    assert set(files) == {path.relative_to(ROOT).as_posix() for path in ROOT.glob("specs/**/*.spec")}
    found = plan_specs(settings, files, VerdictCache.default())
    assert not any(job.skipped for job in found.jobs)
    assert not found.refused
    assert "quorate ci" in map(str.strip, (ROOT / ".ci" / "run").read_text().splitlines())
    proofs = {job.file for job in found.jobs if job.kind == "proof"}
    assert (
        proofs == {file for file in files if is_proved(ROOT / file)} >= {"specs/raft_pre_vote.spec", "specs/zab.spec"}
    )


def test_show_reads_the_documents_of_a_project(here: Path) -> None:
    from quorate.report.formats.json import read_results, report_to_json
    from quorate.report.results import Report

    (job,) = jobs(here, BROKEN)
    verdict = perform_job(job).verdict
    assert isinstance(verdict, Verdict)
    data = json.loads(
        json.dumps(report_to_json(Report((job_result(ProjectSettings(here), job, JobVerdict(verdict)),))))
    )
    assert [(r.file, r.verdict) for r in read_results(data)] == [("a.spec", verdict)]


@pytest.mark.slow
def test_proofs_come_first_the_longest_before_others_and_each_after_those_that_it_extends() -> None:
    names = ["specs/zab_election.spec", "specs/paxos.spec", "specs/zab.spec"]
    jobs = plan_specs(find_settings(ROOT), names, VerdictCache(None)).jobs
    ordered = order_jobs(jobs)
    assert [job.file for job in ordered[:3]] == ["specs/zab.spec", "specs/paxos.spec", "specs/zab_election.spec"]
    assert {job.kind for job in ordered[:3]} == {"proof"} and ordered[3:] == [j for j in jobs if j.kind != "proof"]
