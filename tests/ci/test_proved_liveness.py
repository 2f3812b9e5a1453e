"""An instance does no work beyond its bounds for a liveness property that the same build proves."""

import os
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pytest
from quorate.ci.jobs import Job
from quorate.ci.plan import plan_specs
from quorate.ci.run_job import perform_job
from quorate.ci.settings import ProjectSettings
from quorate.cli import run
from quorate.report.formats.cache import VerdictCache
from quorate.search.liveness.check import _PropertyChecker
from quorate.verdict import Assurance, PropertyResult, Status, Verdict

from tests.edits import replaced

FOLLOWER = """\
spec Follower
order Offset from zero
state written: Offset = zero
state copied: Offset = zero
action write
    written := written.next
action copy
    fair
    require copied < written
    copied := copied.next
liveness CatchesUp
    forall o in Offset: written >= o leads to copied >= o
proof CatchesUp
    decreases {x in Offset | copied < x <= o}
reachable Copied
    copied != zero
instance three
    Offset = 3
    allow deadlock
"""
WRONG_RANKING = replaced(FOLLOWER, ("copied < x <= o", "x <= copied"))
NOTE = "beyond the bounds, CatchesUp holds by its proof"
HOLDING = PropertyResult("CatchesUp", "liveness", Status.HOLDS)
PROVED = Verdict("Follower", "every size", "prover", Assurance.PROVED, (HOLDING,))


@pytest.fixture(autouse=True)
def here(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def instance_job(text: str, **settings) -> Job:
    Path("a.spec").write_text(text)
    return plan_specs(ProjectSettings(**settings), ["a.spec"], VerdictCache(None)).jobs[0]


def ci_uses_proof(*options: str, code: int = 0) -> bool:
    assert run(["ci", "--json", "out.json", *options]) == code
    return NOTE in Path("out.json").read_text()


@pytest.mark.parametrize(
    "verdict",
    [
        None,
        replace(PROVED, assurance=Assurance.INCONCLUSIVE),
        replace(PROVED, cut="time"),
        replace(PROVED, size_limit="Offset has at most 2 elements"),
        replace(PROVED, properties=()),
        replace(PROVED, properties=(replace(HOLDING, status=Status.UNKNOWN),)),
        replace(PROVED, properties=(replace(HOLDING, message="only for runs within the constraint"),)),
        replace(PROVED, properties=(replace(HOLDING, vacuous=True),)),
    ],
)
def test_only_a_whole_proof_without_a_caveat_counts(verdict: Verdict | None) -> None:
    job = instance_job(FOLLOWER)
    assert job.with_proof_verdict(verdict).proved == ()
    assert job.with_proof_verdict(verdict).verdict_key == job.key != job.with_proof_verdict(PROVED).verdict_key


def test_an_instance_waits_only_for_a_proof_of_a_property_that_it_checks() -> None:
    assert instance_job(FOLLOWER).proof is not None
    assert instance_job(FOLLOWER + "    check Copied\n").proof is None
    assert instance_job(FOLLOWER, skip=("a.spec:proof",)).proof is None


def test_a_proved_property_needs_no_attempt_beyond_the_bounds(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delattr(_PropertyChecker, "decide_beyond_bounds")
    verdict = perform_job(instance_job(FOLLOWER).with_proof_verdict(PROVED), 1).verdict
    assert NOTE in verdict.notes and not any(p.only_within_bounds for p in verdict.properties)


@pytest.mark.parametrize(
    "text", [replaced(FOLLOWER, ("    fair\n", "")), FOLLOWER + "    constraint written <= zero.next\n"]
)
def test_a_proof_hides_no_violation_and_does_not_lift_a_constraint(text: str) -> None:
    job = instance_job(text)
    alone, informed = (perform_job(each, 1).verdict for each in (job, job.with_proof_verdict(PROVED)))
    assert informed.properties == alone.properties and NOTE not in informed.notes


@pytest.mark.costly
@pytest.mark.slow
def test_ci_uses_a_proof_only_in_a_build_that_has_it() -> None:
    Path("a.spec").write_text(f"# {Path.cwd()}\n{FOLLOWER}")
    assert ci_uses_proof("--jobs", "2") and ci_uses_proof()
    assert not ci_uses_proof("-i", "three")
    Path("a.spec").write_text(WRONG_RANKING)
    assert not ci_uses_proof(code=4)


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize(("selection", "jobs"), [("", "proof:\nthree:CatchesUp\n"), ("three", "three:\n")])
def test_pytest_runs_a_proof_first_if_it_is_selected(selection: str, jobs: str) -> None:
    Path("a.spec").write_text(FOLLOWER)
    Path("conftest.py").write_text(
        "import quorate.ci.run_job as work\n"
        "perform = work.perform_job\n"
        "def logged(job, *rest):\n"
        "    with open('jobs', 'a') as file:\n"
        "        file.write(f'{job.name}:{\"\".join(job.proved)}\\n')\n"
        "    return perform(job, *rest)\n"
        "work.perform_job = logged\n"
    )
    variables = {name: value for name, value in os.environ.items() if not name.startswith("PYTEST_")}
    command = [sys.executable, "-m", "pytest", "--no-spec-cache", "-k", selection]
    subprocess.run(command, env=variables, capture_output=True, check=True)
    assert Path("jobs").read_text() == jobs


RESERVATIONS = """\
spec Reservations
order Ticket from zero
state reserved: Set[Ticket] = {}
state is_paying: Bool = false
state is_closed: Bool = false
action reserve(t in Ticket)
    require not is_closed and not is_paying and t not in reserved
    reserved := reserved union {t}
    is_paying := true
action pay
    fair
    require is_paying
    is_paying := false
action close
    fair
    require not is_closed and not is_paying
    is_closed := true
liveness Closes
    eventually is_closed
proof Closes
    decreases {t in Ticket | t not in reserved}, {b in Bool | b and is_paying}, {b in Bool | b and not is_closed}
liveness Pays
    zero in reserved leads to not is_paying
instance three
    Ticket = 3
    allow deadlock
"""


@pytest.mark.slow
def test_a_property_without_a_ranking_still_makes_an_order_endless() -> None:
    Path("a.spec").write_text(RESERVATIONS)
    assert run(["ci"]) == 0
    Path("a.spec").write_text(replaced(RESERVATIONS, ("zero in reserved", "zero.next in reserved")))
    assert not ci_uses_proof(code=1)
    assert run(["ci", "-i", "proof"]) != 0
