"""The complete output for counterexamples that users see first: naive specs, expected violations, and some mutants."""

import re
from collections.abc import Callable
from pathlib import Path
from typing import Protocol

import pytest
from quorate.cli import run

from tests.mutants import load_mutant

ROOT = Path(__file__).parents[2]
Golden = Callable[[str, str], None]


class Output(Protocol):
    def __call__(self, file: str, engine: str = "interpreter", instance: str | None = None) -> str: ...


MUTANTS = (
    "paxos_ignores_votes",
    "lock_epochs_epoch_not_kept_on_disk",
    "two_phase_commit_decides_early",
    "peterson_does_not_wait",
    pytest.param("zab_skips_synchronisation", marks=pytest.mark.slow),
    "reliable_broadcast_one_of_three_is_faulty",
    pytest.param("isr_replication_truncates_to_high_watermark", marks=pytest.mark.slow),
)
EXPECTED_VIOLATIONS = (
    ("cap", "consistent_one"),
    ("cap", "available_one"),
    ("primary_backup", "cut_off"),
    ("three_phase_commit", "split"),
    ("isr_replication", "unclean_election"),
    ("floodset", "one_crash_one_round"),
    ("floodset", "two_crashes_two_rounds"),
    ("byzantine_generals", "three"),
    ("chubby", "paused_client"),
    ("dynamo_anomalies", "stale_read"),
    ("dynamo_anomalies", "new_then_old"),
    ("dynamo_anomalies", "clocks_apart"),
    ("peterson_liveness", "resting_three"),
    ("two_phase_commit_blocking", "three"),
    ("dining_philosophers_starvation", "five"),
    ("cap_liveness", "consistent_one"),
    ("paxos_duel", "duel"),
)

COMPILED = {"chubby", "dynamo_anomalies", "floodset", "primary_backup", "raft_same_term", "signed_broadcast_replay"}
"""Expected violations that take the interpreter too long."""


@pytest.fixture
def output(capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch) -> Output:
    """Return the output of `check` for a file, without the line that has the time."""
    monkeypatch.setenv("COLUMNS", "110")

    def check(file: str, engine: str = "interpreter", instance: str | None = None) -> str:
        only = [] if instance is None else ["--instance", instance]
        assert run(["check", "--engine", engine, file, *only]) == 0
        return re.sub(r"\n  engine .*", "", capsys.readouterr().out)

    return check


@pytest.mark.costly(per_commit=1)
@pytest.mark.optimised
@pytest.mark.parametrize("path", sorted((ROOT / "specs" / "naive").glob("*.spec")), ids=lambda p: p.stem)
def test_naive_specs(path: Path, output: Output, golden: Golden, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(ROOT)
    engine = "plain" if path.stem in COMPILED else "interpreter"
    golden(f"naive_{path.stem}", output(str(path.relative_to(ROOT)), engine))


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize(("spec", "instance"), EXPECTED_VIOLATIONS, ids=["_".join(one) for one in EXPECTED_VIOLATIONS])
@pytest.mark.optimised
def test_expected_violations(
    spec: str, instance: str, output: Output, golden: Golden, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(ROOT)
    engine = "plain" if spec in COMPILED else "interpreter"
    golden(f"violation_{spec}_{instance}", output(f"specs/{spec}.spec", engine, instance))


@pytest.mark.costly
@pytest.mark.parametrize("name", MUTANTS)
def test_mutants(name: str, output: Output, golden: Golden, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    mutant = load_mutant(ROOT / "tests" / "mutants" / f"{name}.mutant")
    (tmp_path / f"{name}.spec").write_text(mutant.source.text)
    monkeypatch.chdir(tmp_path)
    golden(f"mutant_{name}", output(f"{name}.spec"))
