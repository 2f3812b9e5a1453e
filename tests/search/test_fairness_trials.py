"""Advice on fairness is tested before it is given, and each of these tests follows it."""

import re

import pytest
from quorate.language.load import load_source
from quorate.search.check import check
from quorate.search.liveness import fairness_trials
from quorate.search.options import Options
from quorate.source import Source

from tests.edits import replaced

JOB = """spec Job
state left: Bool = false
state right: Bool = false
state tidy: Bool = false
state done: Bool = false
action sweep
    tidy := true
action lift
    left := true
action push
    right := true
action finish
    fair
    require left
    done := true
liveness Ends
    eventually done
instance one
    allow deadlock
"""
BLINK = "action blink\n    fair\n    right := not right\n"
STARVED = (("action push\n    right := true\n", BLINK), ("require left", "require right"))
HOPELESS = ("require left", "require false")


def note_of(text: str) -> str | None:
    """Return the note of the violation, or None without one."""
    spec = load_source(Source("job.spec", text)).spec
    return next((each.message for each in check(spec, spec.instances[0], Options()).violations), None)


def offered_lines(note: str | None) -> list[str]:
    assert note is not None
    return re.findall(r"`((?:strongly )?fair [^`]+)`", note)


@pytest.mark.parametrize(
    ("edits", "lines"),
    [
        ([], ["fair lift"]),
        ([("require left", "require left or right")], ["fair lift", "fair push"]),
        (
            [("action push\n    right := true\n", BLINK), ("    left :=", "    require right\n    left :=")],
            ["strongly fair lift"],
        ),
        ([("eventually done", "eventually always done")], ["fair lift"]),
    ],
    ids=["one of three", "either", "enabled now and then", "eventually always"],
)
def test_each_offered_line_repairs_the_spec(edits, lines):
    text = replaced(JOB, *edits)
    assert offered_lines(note_of(text)) == lines
    assert [note_of(f"{text}{line}\n") for line in lines] == [None] * len(lines)


def test_steps_that_only_help_together_are_offered_together():
    text = replaced(JOB, ("require left", "require left and right"))
    assert note_of(text).endswith("add the lines `fair lift` and `fair push` at the end of the spec")
    assert note_of(f"{text}fair lift\nfair push\n") is None


def test_a_step_that_leads_to_the_next_missing_fairness_is_offered():
    text = replaced(JOB, ("    fair\n", ""))
    assert offered_lines(note_of(text)) == ["fair lift"]
    assert offered_lines(note_of(f"{text}fair lift\n")) == ["fair finish"]


@pytest.mark.parametrize(
    "edit",
    [HOPELESS, ("    left := true", "    require not tidy\n    pick b in Bool\n    left := b\n    tidy := true")],
)
def test_no_fairness_is_offered_if_the_run_still_gets_stuck(edit):
    text = replaced(JOB, edit, ("action sweep\n", "action sweep\n    require not left\n"))
    note = note_of(text)
    assert not offered_lines(note) and "a run can still miss the goal if" in note
    assert note_of(f"{text}strongly fair sweep\nstrongly fair lift\nstrongly fair push\n") is not None


@pytest.mark.parametrize("helps", [True, False])
def test_strong_fairness_is_offered_only_if_it_helps(helps):
    text = replaced(JOB, *STARVED, ("done := true", "done := true" if helps else "left := not left"))
    assert ("`strongly fair` would claim" in note_of(text)) == helps
    assert (note_of(replaced(text, ("finish\n    fair", "finish\n    strongly fair"))) is None) == helps


def test_a_step_that_only_uses_up_a_bound_is_not_offered():
    counting = "order Tick from zero\nstate now: Tick = zero\naction sweep\n    now := now.next"
    text = replaced(JOB, ("action sweep\n    tidy := true", counting), ("instance one", "instance one\n    Tick = 3"))
    assert offered_lines(note_of(text)) == ["fair lift"]


def test_advice_remains_if_its_test_is_too_costly(monkeypatch):
    monkeypatch.setattr(fairness_trials, "_WORK", 0)
    assert offered_lines(note_of(replaced(JOB, HOPELESS))) == ["fair sweep", "fair lift", "fair push"]


def test_a_dropped_message_is_named_although_an_equal_one_had_an_effect():
    text = """spec Credit
message Data from Sender to Receiver
network reordering
single role Sender
    durable used: 0..2 = 0
    action write
        fair
        require used < 2
        used := used + 1
        send Data to Receiver
single role Receiver
    durable count: 0..2 = 0
    on Data
        fair
        if count == 0
            count := count + 1
liveness Counts
    eventually Receiver.count == 2
instance one
    allow deadlock
"""
    assert note_of(text).endswith("`Receiver` receives `Data` and ignores it")
