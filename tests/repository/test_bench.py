"""The smallest benchmarks run, and have the expected results."""

import shutil
import sys
from pathlib import Path

import pytest
import quorate
from quorate.cli.app import VERBS

from bench import cases, causes, hunt, liveness, proofs, waits
from bench.__main__ import liveness_configurations
from bench.breadth import jobs
from bench.breadth.__main__ import measure
from bench.measure import Failed
from bench.planted_bugs.__main__ import run_test
from bench.planted_bugs.bugs import BUGS, edit_library


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.compiler
@pytest.mark.parametrize("tool", ["SPIN", "Quorate"])
def test_the_tools_agree_on_the_states_of_a_liveness_case(tool: str, tmp_path: Path) -> None:
    if tool == "SPIN" and not (shutil.which("spin") and shutil.which("gcc")):
        pytest.skip("SPIN or gcc is not installed")
    (case,) = (case for case in cases.SMALL if case.liveness)
    for name, start in liveness_configurations(case):
        if name.startswith(tool):
            assert next(start(tmp_path)).states == case.states


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("name", proofs.MYPYVY_EXAMPLES)
def test_the_specs_for_the_comparison_with_mypyvy_are_proved(name: str, tmp_path: Path) -> None:
    cost = proofs.proof(proofs.ROOT, proofs.RELATIONAL / f"{name}.spec", str(tmp_path))  # raises Failed otherwise
    assert cost.steps > cost.wasted


@pytest.mark.slow
def test_the_bugs_of_the_hunt_benchmark_fit_the_gallery() -> None:
    bugs = list(hunt.listed_bugs(hunt.ROOT / "bench" / "bugs"))
    assert len(bugs) == 8
    for bug in bugs:
        spec, decl = bug.loaded()
        assert bug.property in {p.name for p in spec.properties} and "messages" not in dict(decl.limits)


@pytest.mark.slow
def test_a_check_shows_the_bug_of_a_report() -> None:
    bugs = list(hunt.listed_bugs(hunt.ROOT / "bench" / "reports"))
    assert [bug.loaded()[1].name for bug in bugs] == ["bug"] * 10 + ["small"]
    assert hunt.one_check(bugs[0], 0, 600) == bugs[0].known


@pytest.mark.slow
@pytest.mark.compiler
def test_the_cause_of_a_reported_bug_is_a_key_step() -> None:
    directory = hunt.ROOT / "bench" / "reports"
    labels = {label["file"]: label for label in causes.read_labels(directory)}
    assert labels.keys() == {path.name for path in directory.glob("*.spec")}
    label = labels["kafka_17754.spec"]
    assert causes.judge(causes.find_run(directory, label, 600), label) is causes.Answer.KEY_STEP


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("name", ["retry_attempts", "outbox_relay", "queue_deadletter", "election_rank"])
def test_the_liveness_of_a_design_and_of_its_mutant_differ(name: str) -> None:
    paths = (waits.ROOT / "bench" / "live_designs" / "seen" / f"{name}{end}.spec" for end in ("", "_broken"))
    answers = [liveness.answer(liveness.checked(path, 600)) for path in paths]
    assert answers == [liveness.Answer.ALL, liveness.Answer.VIOLATED]


@pytest.mark.slow
def test_the_wait_after_an_edit_is_measured_with_its_answer(tmp_path: Path) -> None:
    path = waits.ROOT / "tests" / "cases" / "sugar" / "tested_option.spec"
    assert waits.measured(waits.ROOT, tmp_path, path, "only", None, 600)["states"] == 5


def test_the_benchmark_of_breadth_has_each_command() -> None:
    measured = {job.command.split()[1] for job in jobs.JOBS if job.command.startswith("quorate ")}
    assert {*measured, *jobs.WITHOUT_INPUT, *jobs.SERVERS} == set(VERBS)


@pytest.mark.slow
def test_each_input_of_the_benchmark_of_breadth_is_valid(tmp_path: Path) -> None:
    for files in {job.files for job in jobs.JOBS}:
        (home := tmp_path / files.__name__).mkdir()
        for name, text in files(2).items():
            (home / name).write_text(text, encoding="utf-8")
        for model in (*home.glob("*.spec"), *(each.with_suffix(".tla") for each in home.glob("*.cfg"))):
            assert quorate.load(model).instances


@pytest.mark.slow
def test_a_job_of_the_benchmark_of_breadth_fails_with_another_exit_code() -> None:
    (job,) = (job for job in jobs.JOBS if job.name == "fmt")
    assert measure(job, 2, job.command, 600).code == 0
    with pytest.raises(Failed, match="ended with code 2"):
        measure(job, 2, "quorate fmt missing.spec", 600)


@pytest.mark.slow
def test_each_planted_bug_changes_the_library_in_its_own_way() -> None:
    assert len({edit_library(bug) for bug in (None, *BUGS.values())}) == len(BUGS) + 1


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="needs Linux")
@pytest.mark.parametrize(("name", "outcome"), [("", "passed"), ("always_truncates", "violated")])
def test_the_library_fails_only_with_a_planted_bug(name: str, outcome: str) -> None:
    assert run_test(BUGS.get(name), 300, "--seeds", "4", "--shrink", "0").verdict["outcome"] == outcome
