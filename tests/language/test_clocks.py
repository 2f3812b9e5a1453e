"""Roles read shared time, and a guard that stops a clock is pointed out."""

from pathlib import Path

import pytest
from quorate.cli import run
from quorate.language.lint import heuristic_warnings
from quorate.search.check import check

from tests.edits import replaced
from tests.language.typed import diagnostics, loaded, spec

STOPPED = """spec Stopped
constant end: Int
shared now: 0..end = 0
define is_early(time in Int) = time < end
action tick
    require now < end
    now := now + 1
single role Cache
    durable filled: 0..end = 0
    action refresh
        require filled + 2 <= now
        filled := now
invariant InThePast
    Cache.filled <= now
reachable Late
    not is_early(Cache.filled)
instance small
    end = 3
    allow deadlock
"""


@pytest.mark.parametrize("guard", ["now != end", "3 > now", "now + 1 <= end", "Cache.filled <= now and is_early(now)"])
def test_a_guard_that_stops_a_clock_is_found(guard: str) -> None:
    assert [each.code for each in heuristic_warnings(spec(replaced(STOPPED, ("now < end", guard))))] == ["Q0820"]


@pytest.mark.parametrize(
    "edit",
    [
        ("now < end", "now < Cache.filled + 2"),
        ("filled := now", "filled := 1"),
        ("filled + 2 <= now", "filled < now"),
        ("invariant", "action reset\n    now := 0\ninvariant"),
    ],
)
def test_deadlines_and_counters_are_not_stopped_clocks(edit: tuple[str, str]) -> None:
    assert not [*heuristic_warnings(spec(replaced(STOPPED, edit)))]


def test_lint_and_the_verdict_name_it_but_no_build_fails(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    found = loaded(STOPPED)
    assert found.warnings == ()
    assert any("`now < end` stops the clock `now`" in note for note in check(found.spec, found.spec.instances[0]).notes)
    (tmp_path / "stopped.spec").write_text(STOPPED, encoding="utf-8")
    assert run(["lint", str(tmp_path / "stopped.spec")]) == 0
    assert "Q0820" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("filled := now", "now := 0", "a node cannot change `shared` state"),
        ("shared now", "state now", "a node cannot use state outside of its role"),
        ("durable filled: 0..end = 0", "volatile filled: 0..end = now", "an initial value cannot depend on the state"),
    ],
)
def test_a_node_only_reads_shared_state_in_its_steps(old: str, new: str, message: str) -> None:
    assert [each.message for each in diagnostics(replaced(STOPPED, (old, new)))] == [message]


@pytest.mark.parametrize("name", ["now", "filled"])
def test_shared_stays_a_name(name: str) -> None:
    text = replaced(STOPPED, ("    now := now", "    if true\n        skip\n    now := now"))
    assert diagnostics(text.replace(name, "shared")) == ()


def test_a_call_of_a_procedure_on_a_node_names_the_rule() -> None:
    (error,) = diagnostics(replaced(STOPPED, ("now := now + 1", "Cache.empty_out()")))
    assert error.code == "Q0111" and "a role's procedure can be called only in that role" in error.hint


@pytest.mark.parametrize("member", ["on restart\n        filled := now", "fault crash where now == 1"])
def test_a_crash_at_a_sync_cannot_read_the_time(member: str) -> None:
    text = replaced(STOPPED, ("\ninvariant", f"\n        sync\n    {member}\ninvariant"))
    assert [each.code for each in diagnostics(text)] == ["Q0418"]
