"""One file has lemmas and liveness: what `ci` proves, what it only checks, and what a baseline excuses."""

import json
import subprocess
import sys
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

import jsonschema
import pytest
from quorate.ci.checked import JobVerdict
from quorate.ci.job_events import Overrun
from quorate.ci.job_results import job_result
from quorate.ci.plan import plan_specs
from quorate.ci.run_job import perform_job
from quorate.ci.settings import JobLimits, Override, ProjectSettings
from quorate.cli import run
from quorate.cli.next_command import _useful_proof
from quorate.report.cases import cases_of_result
from quorate.report.findings import collect_findings
from quorate.report.formats.cache import VerdictCache
from quorate.report.results import Report, Result
from quorate.verdict import Assurance, Outcome, PropertyResult, Status, Verdict

from tests.edits import replaced

SCHEMA = Path(__file__).parents[2] / "docs/verdict.schema.json"

RETRY = """\
spec Retry
message Ping from Client to Server
network fair lossy, duplicating, reordering
single role Client
    durable asked: Bool = false
    timeout retry
        fair
        asked := true
        send Ping to Server
single role Server
    durable got: Bool = false
    on Ping
        got := true
invariant NoPhantom
    Server.got => Client.asked
lemma PingMeansAsked
    sent Ping => Client.asked
liveness Arrives
    eventually Server.got
reachable Got
    Server.got
instance one
"""

LEMMA = "lemma PingMeansAsked\n    sent Ping => Client.asked\n"
RANKING = "proof Arrives\n    decreases {b in Bool | not Server.got}\n"
UNCHECKED = RETRY + "    check NoPhantom, Got\n"
UNPROVABLE = replaced(RETRY, ("eventually Server.got", "eventually taken Client.retry"))
DELIVERED = replaced(RETRY, ("fair lossy, duplicating, reordering", "lossy, duplicating, reordering\nfair handlers"))
PROVED = JobLimits(assurance="proved")

# The instance ends before the goal, and the real system does not.
UNDECIDED = """\
spec Slow
state x: 0..9 = 0
action up
    fair
    require x < 9
    x := x + 1
liveness Ends
    eventually x == 9
invariant Low
    x <= 9
reachable One
    x == 1
instance one
    constraint x <= 2
    allow deadlock
"""


@pytest.fixture(autouse=True)
def here(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("COLUMNS", "200")


def planned(text: str, **settings):
    Path("a.spec").write_text(text)
    return plan_specs(ProjectSettings(**settings), ["a.spec"], VerdictCache(None))


def judge(text: str, name: str, **settings) -> Callable[..., Result]:
    """Run a job once, and return its result for each baseline."""
    (job,) = (job for job in planned(text, baseline=("a.spec",), **settings).jobs if job.name == name)
    verdict = perform_job(job, 1)
    return lambda *names: job_result(
        ProjectSettings(baseline=tuple(f"a.spec:{name}:{each}" for each in names)), job, verdict
    )


# --- what is proved ---------------------------------------------------------------------------------


@pytest.mark.costly
@pytest.mark.slow
def test_ci_proves_safety_and_says_that_liveness_is_only_checked(capsys: pytest.CaptureFixture[str]) -> None:
    Path("a.spec").write_text(UNPROVABLE)
    Path("quorate.toml").write_text("deny-warnings = true\n")
    for _ in ("first", "cached"):
        assert run(["ci", "--json", "o.json"]) == 0
        out = capsys.readouterr().out
        assert "proved for every size; not proved: Arrives" in out and "only checked in `one`" in out
    jsonschema.validate(json.loads(Path("o.json").read_text()), json.loads(SCHEMA.read_text()))
    assert run(["ci", "--assurance", "proved"]) == 4
    ran = capsys.readouterr()
    assert "do not support `taken`" in ran.out and "ranking" not in ran.err
    assert "assume more" not in out


@pytest.mark.slow
def test_ci_says_once_that_fair_handlers_assume_delivery(capsys: pytest.CaptureFixture[str]) -> None:
    Path("a.spec").write_text(DELIVERED + "instance two\n")
    Path("quorate.toml").write_text("deny-warnings = true\n")
    for _ in ("first", "cached"):
        assert run(["ci"]) == 0
        assert capsys.readouterr().out.count("note: Arrives: fair handlers assume more than the network") == 1
    Path("a.spec").write_text(replaced(DELIVERED, ("        fair\n", "")))
    assert run(["ci"]) == 1 and "note: Arrives: fair" not in capsys.readouterr().out


@pytest.mark.slow
@pytest.mark.parametrize("ranking", ["", RANKING], ids=["missing", "failed"])
def test_the_advice_for_a_missing_or_failed_ranking_is_the_search(
    ranking: str, capsys: pytest.CaptureFixture[str]
) -> None:
    Path("a.spec").write_text(DELIVERED + ranking)
    assert run(["prove", "a.spec"]) == 4
    assert capsys.readouterr().err.endswith("To look for a proof of liveness: quorate infer a.spec --write\n")


@pytest.mark.costly
@pytest.mark.slow
def test_pytest_skips_the_proof_of_liveness_and_warns_if_nothing_checks_it() -> None:
    Path("a.spec").write_text(RETRY)
    Path("b.spec").write_text(UNCHECKED)
    ran = subprocess.run([sys.executable, "-m", "pytest", "-v"], capture_output=True, text=True, check=False)
    assert ran.returncode == 0
    assert "a.spec::one::Arrives PASSED" in ran.stdout and "a.spec::proof::Arrives SKIPPED" in ran.stdout
    assert "b.spec::Arrives SKIPPED" in ran.stdout and "Arrives is neither proved nor checked" in ran.stdout


def test_a_ranking_or_the_settings_demand_a_proof_of_liveness() -> None:
    default = planned(RETRY).jobs[-1]
    assert default.left_out == ("Arrives",)
    assert planned(RETRY + RANKING).jobs[-1].left_out == ()
    for settings in ({"limits": PROVED}, {"overrides": (Override("a.spec:one", {"assurance": "proved"}),)}):
        demanding = planned(RETRY, **settings).jobs[-1]
        assert demanding.left_out == () and demanding.key != default.key


def test_a_property_that_a_ranking_uses_is_not_left_out() -> None:
    text = (
        RETRY
        + "liveness Asks\n    true leads to sent Ping\nproof Arrives\n    by strong Client.retry(Client) from Asks\n"
    )
    assert planned(replaced(text, ("        fair\n", "        strongly fair\n"))).jobs[-1].left_out == ()


@pytest.mark.parametrize(
    ("text", "settings", "outcomes"),
    [
        (RETRY, {}, []),
        (UNCHECKED + RANKING, {}, []),
        (UNCHECKED, {"skip": ("a.spec",)}, []),
        (UNCHECKED, {}, [Outcome.SKIPPED]),
        (RETRY, {"skip": ("a.spec:one",)}, [Outcome.SKIPPED]),
        (UNCHECKED + RANKING, {"skip": ("a.spec:proof",)}, [Outcome.SKIPPED]),
        (UNCHECKED, {"deny_warnings": True}, [Outcome.WEAK]),
        (replaced(UNCHECKED, (LEMMA, "")), {"deny_warnings": True}, [Outcome.SKIPPED]),
    ],
)
def test_liveness_that_no_job_is_about_has_a_result(text: str, settings: dict, outcomes: list[Outcome]) -> None:
    gaps = planned(text, **settings).gaps
    assert [gap.outcome for gap in gaps] == outcomes
    assert all(gap.name == "Arrives" and "neither proved nor checked" in gap.message for gap in gaps)


# --- advice -----------------------------------------------------------------------------------------


@pytest.mark.slow
@pytest.mark.parametrize("command", ["prove", "infer"])
def test_no_ranking_is_advised_where_none_can_help(command: str, capsys: pytest.CaptureFixture[str]) -> None:
    Path("a.spec").write_text(UNPROVABLE)
    assert run([command, "a.spec"]) == 4
    ran = capsys.readouterr()
    assert ran.err.endswith("To check Arrives in an instance: quorate check a.spec\n")
    assert "needs a ranking" not in ran.out and "decreases" not in ran.out


@pytest.mark.parametrize(
    ("edits", "is_advised"),
    [
        ([], True),
        ([("fair lossy, duplicating, ", "")], True),
        ([("fair lossy, duplicating, reordering", "synchronous")], False),
        ([("fair lossy", "lossy"), ("eventually Server.got", "eventually taken Client.retry")], False),
        ([("fair lossy", "lossy")], True),
    ],
)
def test_a_proof_is_advised_only_for_liveness_that_it_supports(edits: list, is_advised: bool) -> None:
    Path("a.spec").write_text(replaced(RETRY, *edits))
    open_ = (PropertyResult("Arrives", "liveness", Status.UNKNOWN),)
    verdict = Verdict("Retry", "one", "native", Assurance.INCONCLUSIVE, open_)
    assert _useful_proof(verdict, "a.spec") == ("a proof" if is_advised else "")
    verdict = replace(verdict, properties=(*open_, PropertyResult("NoPhantom", "invariant", Status.UNKNOWN)))
    assert _useful_proof(verdict, "a.spec") == ("a proof" if is_advised else "a proof of safety")


# --- baselines --------------------------------------------------------------------------------------


def assert_is_excused(result: Result) -> None:
    assert result.outcome is Outcome.KNOWN and not result.unchecked_entries
    assert {case.answer for case in cases_of_result(result)} <= {"", "skipped"}
    assert {each.level for each in collect_findings(Report((result,)))} <= {"note"}


def test_a_baseline_excuses_undecided_liveness_but_no_limit() -> None:
    result = judge(UNDECIDED, "one")
    assert result().outcome is Outcome.UNKNOWN
    assert_is_excused(result("Ends"))
    assert (result("Low").outcome, result("Low").message) == (Outcome.UNKNOWN, "`baseline` does not list Ends")
    settings = ProjectSettings(baseline=("a.spec",))
    (job,) = plan_specs(settings, ["a.spec"], VerdictCache(None)).jobs
    for answer in (JobVerdict(replace(result().verdict, cut="time")), Overrun("out of time")):
        late = job_result(settings, job, answer)
        assert late.outcome is Outcome.BUDGET and "cannot excuse a limit" in late.message


def test_a_baseline_excuses_liveness_that_may_be_violated() -> None:
    verdict = judge(UNDECIDED, "one")().verdict
    (witness,) = (p.trace for p in verdict.properties if p.name == "One")
    properties = tuple(replace(p, trace=witness) if p.name == "Ends" else p for p in verdict.properties)
    doubted, settings = replace(verdict, properties=properties), ProjectSettings(baseline=("a.spec:one:Ends",))
    (job,) = plan_specs(settings, ["a.spec"], VerdictCache(None)).jobs
    assert doubted.doubts
    assert_is_excused(job_result(settings, job, JobVerdict(doubted)))


def test_excused_liveness_hides_no_other_failure() -> None:
    assert judge(replaced(UNDECIDED, ("x <= 9", "x <= 1")), "one")("Ends").outcome is Outcome.VIOLATED
    result = judge(UNDECIDED + "    expect states 99\n", "one")("*")
    assert result.outcome is Outcome.VIOLATED and "cannot excuse `expect states 99`" in result.message


@pytest.mark.slow
def test_a_baseline_excuses_a_missing_proof() -> None:
    result = judge(RETRY, "proof", limits=PROVED)
    assert_is_excused(result("Arrives"))
    assert result("NoPhantom").message == "`baseline` does not list Arrives"


@pytest.mark.slow
def test_a_baseline_excuses_only_the_failed_proofs_that_it_lists() -> None:
    text = replaced(RETRY, ("sent Ping => Client.asked", "true"))
    result = judge(text, "proof")
    assert_is_excused(result("NoPhantom"))
    assert result("PingMeansAsked").outcome is Outcome.UNKNOWN
    result = judge(text + "state x: 0..3 = 0\naction up\n    x := x + 1\n", "proof")
    assert result("NoPhantom", "PingMeansAsked").outcome is Outcome.UNKNOWN
    assert_is_excused(result("*"))
