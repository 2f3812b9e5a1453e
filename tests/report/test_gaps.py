"""The text, `ci`, the page, JSON, the API and the playground show the same list of what a verdict does not cover."""

import html
import json
import re
from typing import NamedTuple

import pytest
import quorate
from quorate.playground.answers import Request, answer
from quorate.report.formats.json import decode, encode, verdict_from_json, verdict_to_json

from tests.entry_points import run_through, write_project

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

TICKETS = """spec Tickets
order Ticket from zero
state last: Ticket = zero
state is_closed: Bool = false
action issue
    last := last.next
invariant ClosedEarly
    is_closed => last == zero
instance small
    Ticket = 3
"""
CLOCK = """spec Clock
state now: 0..9 = 0
state alarm: 0..9 = 0
action tick
    require now < 3
    now := now + 1
action snooze
    alarm := now + 2
invariant Soon
    alarm <= now + 2
instance small
"""
BLINK = """spec Blink
state is_on: Bool = false
action toggle
    fair
    is_on := not is_on
liveness Shines
    eventually is_on
invariant Typed
    is_on or not is_on
instance small
"""
COUNT = r"""---- MODULE Count ----
EXTENDS Integers
VARIABLE n
Spec == n = 0 /\ [][n' = n + 1]_n
Small == n < 3
Natural == n >= 0
Other == n < 100
====
"""
STARTS = """spec Starts
state x: 0..6 = any
initially x == 0 or x == 5
action go
    require x == 0 or x == 5
    x := x + 1
invariant Low
    x != 6
reachable One
    x == 1
instance small
    constraint x >= 0
    constraint x < 3
    allow deadlock
"""

FILES = {
    "tickets.spec": TICKETS,
    "clock.spec": CLOCK,
    "starts.spec": STARTS,
    "Count.tla": COUNT,
    "Count.cfg": "SPECIFICATION Spec INVARIANTS Natural Other CONSTRAINT Small",
    "quorate.toml": '[[module]]\npath = "Count.tla"\n',
}


class Case(NamedTuple):
    file: str
    gaps: list[str]


CASES = [
    Case(
        "tickets.spec",
        [
            "the bound of Ticket disabled steps in 1 state; runs that need more than 3 are not covered",
            "vacuous: the left side of `is_closed => last == zero` was never true (tickets.spec:8)",
        ],
    ),
    Case("clock.spec", ["`now < 3` stops the clock `now`, so later times are not explored"]),
    Case("starts.spec", ["the constraint `x < 3` was reached; runs that leave it are not covered"]),
    Case("Count.tla", ["the constraint `Small` was reached; runs that leave it are not covered"]),
]


def one_line(text):
    return " ".join(re.sub(r"\x1b\[[0-9;]*m", "", text).split())


def gaps_on_page(page):
    (items,) = re.findall(r'<ul class="gaps">(.*?)</ul>', page, re.S)
    return [html.unescape(re.sub("</?code>", "`", item)) for item in re.findall("<li>(.*?)</li>", items)]


def gaps_in_reports(root, *command):
    """Return the printed text of a command, and the lists of its page and of both forms of JSON."""
    text = run_through("command", root, *command, "--html", "out.html", "--json=out.json").out
    (brief,) = json.loads(run_through("command", root, *command, "--json", "--brief").out)["results"]
    (verdict,) = json.loads((root / "out.json").read_text())["verdicts"]
    return one_line(text), [gaps_on_page((root / "out.html").read_text()), verdict["not_covered"], brief["not_covered"]]


@pytest.mark.parametrize("case", CASES, ids=lambda case: case.file)
def test_each_surface_has_the_same_gaps(case, tmp_path, monkeypatch):
    monkeypatch.chdir(write_project(tmp_path, FILES))
    verdict = quorate.load(case.file).check(look=True)
    assert verdict.outcome is quorate.Outcome.PASSED
    of_check, lists = gaps_in_reports(tmp_path, "check", case.file)
    of_ci, lists_of_ci = gaps_in_reports(tmp_path, "ci", "--only-specs", case.file)  # the second run is cached
    shown = run_through("command", tmp_path, "show", "out.json").out
    assert [list(verdict.not_covered), *lists, *lists_of_ci] == [case.gaps] * 7
    texts = [of_check, of_ci, one_line(shown), one_line(quorate.as_text(verdict))]
    if case.file.endswith(".spec"):
        texts.append(one_line(answer(Request("check", case.file, FILES[case.file]), lambda _: None)["report"]))
    assert [[gap for gap in case.gaps if gap in text] for text in texts] == [case.gaps] * len(texts)


@pytest.mark.parametrize(
    ("command", "gap"),
    [
        ("check blink.spec --no-liveness", "not checked, because of `--no-liveness`: Shines"),
        ("check clock.spec --depth 1", "runs of more than 1 step are not covered"),
        ("check Count.tla --without Other", "`Other` of the module is left out"),
        ("check Count.tla --config Bare.cfg", "only deadlocks were checked"),
        ("prove Count.tla --without Other", "not covered: deadlocks"),
    ],
)
def test_the_gap_of_an_option_or_a_proof_is_in_each_report(command, gap, tmp_path):
    more = {"blink.spec": BLINK, "Bare.cfg": "SPECIFICATION Spec CONSTRAINT Small"}
    text, lists = gaps_in_reports(write_project(tmp_path, {**FILES, **more}), *command.split())
    assert lists[0] == lists[1] == lists[2]
    assert any(each.startswith(gap) for each in lists[0]) and all(each in text for each in lists[0])


def test_a_saved_verdict_keeps_the_gaps_among_its_notes():
    verdict = quorate.loads(CLOCK).check()
    assert verdict_from_json(json.loads(json.dumps(verdict_to_json(verdict)))).not_covered == (*CASES[1].gaps,)


def test_a_verdict_within_a_stored_repair_keeps_its_gaps():
    assert decode(quorate.Verdict, encode(quorate.loads(CLOCK).check())).not_covered == (*CASES[1].gaps,)


def test_the_page_explains_a_false_lemma(tmp_path):
    write_project(tmp_path, {"clock.spec": CLOCK.replace("instance", "lemma Early\n    now < 2\ninstance")})
    assert run_through("command", tmp_path, "check", "clock.spec", "--html", "out.html").code == 1
    assert "a false lemma breaks the proof" in (tmp_path / "out.html").read_text()
