"""Commands say where a result starts, where it ends, and what it takes from another spec."""

import io
from pathlib import Path

import pytest
from quorate.cli import run

from tests.edits import replaced

CLOCK = """spec Clock
order Time from zero
state now: Time = zero
action tick
    now := now.next
action reset
    require now != zero
    now := zero
invariant NotEarly
    zero <= now
instance small
    Time = 2
"""


@pytest.fixture
def quorate(capsys, monkeypatch, tmp_path):
    """Run a command line beside `clock.spec`. Return its exit code, and its output on one line."""
    monkeypatch.chdir(tmp_path)
    Path("clock.spec").write_text(CLOCK)

    def command(line, typed=""):
        monkeypatch.setattr("sys.stdin", io.TextIOWrapper(io.BytesIO(typed.encode())))
        return run(line.split()), " ".join(capsys.readouterr().out.split())

    return command


def test_the_debugger_names_the_bound_that_disables_steps(quorate):
    code, printed = quorate("explore clock.spec", "tick\nsteps\n")
    assert code == 0 and "bounds of the instance disable more steps: end of Time" in printed


def test_a_check_from_a_run_of_the_debugger_is_inconclusive(quorate):
    assert quorate("explore clock.spec", "tick\nsave run.json\n")[0] == 0
    code, printed = quorate("check clock.spec --from run.json")
    assert code == 4 and "covers only states after the saved run" in printed


def test_a_refused_log_is_shown_with_its_last_accepted_steps(quorate):
    Path("log.ndjson").write_text("".join(f'{{"action": "{name}"}}\n' for name in ("tick", "reset", "reset")))
    code, printed = quorate("conform clock.spec --trace log.ndjson")
    assert code == 1 and "the last accepted steps: 0 start 1 tick" in printed


@pytest.mark.slow
def test_a_proof_counts_what_the_abstract_spec_has_proved(quorate):
    Path("copy.spec").write_text(replaced(CLOCK, ("Clock", "Copy")) + "refinement Same of clock\n    now = now\n")
    code, printed = quorate("prove --full copy.spec")
    assert code == 0 and "1 proved in an abstract spec" in printed
