"""The answers that the playground gets from Python, without a browser."""

import json
import subprocess
import threading
import time
from pathlib import Path
from typing import Any

import pytest
from quorate.playground import answers
from quorate.support import host

from tests.edits import replaced

COUNTER = """spec Counter
state n: 0..9 = 0
action count
    require n < 9
    n := n + 1
invariant Small
    n < 8
instance first
    expect states 10
instance second
    allow deadlock
"""
CHARGE = """spec Charge
single role Shop
    fault crash
    durable charges: 0..3 = 0
    volatile has_charged: Bool = false
    action charge
        require not has_charged and charges < 3
        has_charged := true
        charges := charges + 1
invariant AtMostTwoCharges
    Shop.charges <= 2
instance small
    crashes <= 1
    allow deadlock
"""


def ask(task: str, text: str, **fields: object) -> dict[str, Any]:
    """The answer to a request, with the `events` before it."""
    events: list[str] = []
    answer = answers.respond(json.dumps({"task": task, "name": "mine.spec", "text": text, **fields}), events.append)
    return {**json.loads(answer), "events": list(map(json.loads, events))}


@pytest.mark.parametrize(("asked", "checked"), [("second", "second"), ("deleted", "first")])
def test_the_answer_names_the_instance_that_was_checked(asked: str, checked: str) -> None:
    answer = ask("check", COUNTER, instance=asked)
    assert answer["events"][0] == {"instance": checked, "tooLarge": False}
    assert f"instance {checked}" in answer["report"]
    assert answer["counterexample"] and "Small is violated after 8 steps" in answer["page"]


def test_an_expected_violation_has_the_colour_of_its_trace() -> None:
    answer = ask("check", replaced(COUNTER, ("expect states 10", "allow deadlock\n    expect violated Small")))
    assert answer["line"].startswith("violated as expected") and answer["tone"] == "bad"


def test_a_bug_just_beyond_the_instance_is_a_violation() -> None:
    answer = ask("check", CHARGE)
    assert answer["line"].startswith("violated: AtMostTwoCharges after 5 steps (beyond this instance, with crashes=2)")
    assert answer["tone"] == "bad" and answer["counterexample"]


def test_too_many_states_are_inconclusive(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(answers, "MAX_STATES", 3)
    answer = ask("check", COUNTER)
    assert answer["line"].startswith("unknown: stopped after 4 states")
    assert answer["events"][0]["tooLarge"] and answer["tooLarge"]


def test_a_spec_extends_only_files_of_the_request() -> None:
    text = "\nspec Mine extends counter\n"
    assert ask("lint", text, files={"counter.spec": COUNTER})["bases"] == ["counter.spec"]
    assert [mark["source"] for mark in ask("lint", text)["marks"]] == ["Q0214"]
    (in_base,) = ask("lint", text, files={"counter.spec": replaced(COUNTER, ("n < 8", "m < 8"))})["marks"]
    assert in_base["from"][0] == 2


@pytest.mark.parametrize("text", ["", "\0", "spec \ud800", "spec A\nsort Node\n"], ids=ascii)
def test_bad_input_gets_a_diagnostic(text: str) -> None:
    assert ask("check", text)["report"].startswith("error[Q")


def test_proofs_in_a_browser_need_no_threads_or_processes(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setenv("QUORATE_CACHE", str(tmp_path))
    monkeypatch.setattr(host, "IN_BROWSER", True)
    monkeypatch.delattr(threading.Thread, "start")
    monkeypatch.delattr(subprocess, "Popen")
    monkeypatch.delattr(time, "thread_time")
    text = COUNTER[: COUNTER.index("instance")]
    assert ask("prove", replaced(text, ("n < 9", "n < 7")))["line"] == "proved for every size"
    refuted = ask("prove", replaced(text, ("n < 8", "n < 2")))
    assert refuted["counterexample"] and refuted["tone"] != "good"


@pytest.mark.parametrize("task", ["lint", "check", "prove"])
def test_a_module_of_tla_gets_one_remark_and_no_errors(task: str) -> None:
    answer = ask(task, "A title\n---- MODULE Bit ----\nVARIABLE bit\nInit == bit \\in {0, 1}\n====\n")
    (mark,) = answer["marks"]
    assert mark["severity"] == "warning" and "quorate check" in mark["message"] and answer["line"].startswith("unknown")
