"""Properties that are false only on the set of all sent messages."""

import json

import pytest
import quorate
from quorate.refute.impossible_step import impossible_step
from quorate.report.findings import PLAIN
from quorate.report.formats.json import read_document
from quorate.report.text.proof import report
from quorate.verdict import Outcome

from tests.edits import replaced
from tests.hunt.test_hunted_instances import command  # noqa: F401 (a fixture)
from tests.report.format_examples import VERDICTS

CLAIM = "invariant Right\n    not Reader.confused\n"
STREAM = f"""\
spec Stream
message Part(n: 1..2) from Writer to Reader
network fifo
single role Writer
    durable written: 0..2 = 0
    action write
        require written < 2
        written := written + 1
        send Part(written) to Reader
single role Reader
    durable seen: 0..2 = 0
    durable confused: Bool = false
    on Part(m)
        confused := m.n < seen
        seen := m.n
{CLAIM}instance small
    allow deadlock
"""
BAG, TWICE = ("fifo", "reordering"), ("m.n < seen", "m.n == seen")
COUNTS = ("seen := m.n", "seen := seen + 1"), ("m.n < seen", "false")
TRANSIT = (
    "allow deadlock",
    "messages <= 1\n    constraint size(flying Part) <= 1\nterminal Done\n    flying Part == {}",
)
ADVICE = "the proof needs a lemma about the messages in transit"
AGAIN = "Part(n: 1) from Writer to Reader arrives again"


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(
    ("edits", "said"),
    [
        ((), "In step 3, Part(n: 2) from Writer to Reader overtakes Part(n: 1)"),
        ((("fifo", "fifo, lossy"),), "In step 4, Part(n: 1) from Writer to Reader arrives after the later Part(n: 2)"),
        ((BAG, TWICE), f"In step 3, {AGAIN}"),
        ((BAG, TWICE, TRANSIT), f"In step 3, {AGAIN}"),
        (COUNTS, AGAIN),
        ((("fifo", "fifo, lossy"), (CLAIM, "step Right\n    old(Reader.seen) <= Reader.seen\n")), "after the later"),
    ],
    ids=["overtakes", "late", "repeated", "reads transit", "range", "step"],
)
def test_the_report_names_the_message(edits, said):
    verdict = quorate.loads(replaced(STREAM, *edits)).prove(jobs=1)
    text = " ".join(report(verdict, PLAIN).split())
    assert verdict.outcome is Outcome.UNKNOWN and not any(p.trace for p in verdict.properties)
    assert ADVICE in text and said in text


def test_an_error_in_the_repeated_step_itself_is_blamed_on_the_network():
    text = replaced(STREAM, *COUNTS, ("written < 2", "written < 1"), ("seen: 0..2", "seen: 0..1"))
    verdict = quorate.loads(text).prove(jobs=1)
    assert verdict.outcome is Outcome.UNKNOWN and verdict.needs_declared_network


def test_a_missing_lemma_is_not_blamed_on_the_network():
    verdict = quorate.loads(replaced(STREAM, ("not Reader.confused", "Reader.seen <= Writer.written"))).prove(jobs=1)
    assert verdict.outcome is Outcome.UNKNOWN and not verdict.needs_declared_network


def test_a_run_of_the_spec_is_a_violation_although_a_spurious_one_is_shorter():
    spec = quorate.loads(replaced(STREAM, ("Part(written)", "Part(1)"), TWICE))
    [false] = spec.prove(jobs=1).violations
    assert len(false.trace.steps) == 4 and impossible_step(spec.typed, false.trace) is None


def test_each_report_recommends_a_lemma(command, tmp_path, monkeypatch):  # noqa: F811
    monkeypatch.setattr("quorate.cli.output.console.Console.note", lambda _, text, *__: print(text))
    formats = [f"--{name}=report.{name}" for name in ("json", "html", "sarif", "junit")]
    code, out = command(STREAM, "prove", "safe.spec", "--jobs=1", *formats)
    assert code == 4 and out.endswith("quorate infer safe.spec")
    assert all(ADVICE in (tmp_path / f"report.{name}").read_text() for name in ("html", "sarif", "junit"))
    VERDICTS.validate(document := json.loads((tmp_path / "report.json").read_text()))
    assert read_document(document)[0].needs_declared_network


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.compiler
@pytest.mark.parametrize("edits", [(), (BAG, TWICE)], ids=["order", "single delivery"])
def test_the_search_for_lemmas_goes_on_with_the_declared_network(command, tmp_path, edits):  # noqa: F811
    code, out = command(replaced(STREAM, *edits), "infer", "safe.spec", "--jobs=1", "--write")
    assert code == 0, out
    code, out = command((tmp_path / "safe.spec").read_text(), "prove", "safe.spec", "--jobs=1")
    assert code == 0 and "the proof uses the declared network" in out


def test_a_run_beyond_an_assumed_constraint_is_not_blamed_on_the_network():
    text = replaced(
        STREAM,
        ("network fifo", "network fifo\nconstant most: Int\nassume most > 0"),
        ("seen: 0..2", "seen: 0..most+1"),
        ("Part(written)", "Part(1)"),
        ("seen := m.n", "seen := seen + m.n"),
        ("m.n < seen", "false"),
        ("allow deadlock", "most = 2\n    constraint Reader.seen <= most and copies(flying Part) <= 2"),
    )
    verdict = quorate.loads(text).prove(jobs=1)
    assert verdict.outcome is Outcome.UNKNOWN and not verdict.needs_declared_network


PAYMENTS = """\
spec BlamesNetwork
message Pay(id: 1..2) from Client to Bank
network reordering
single role Client
    durable paid: Bool = false
    action pay
        require not paid
        paid := true
        send Pay(1) to Bank
        send Pay(2) to Bank
single role Bank
    durable charged: 0..2 = 0
    on Pay
        charged := min(charged + 1, 2)
invariant Once
    Bank.charged <= 1
reachable Start
    Bank.charged == 0
instance small
    messages <= 1
    allow deadlock
"""
LIMITS = ["messages <= 1", "constraint size(flying Pay) <= 1"]


@pytest.mark.parametrize(("limit", "said"), list(zip(LIMITS, ["--set=messages=8", "ignores the"], strict=True)))
def test_a_run_with_more_messages_than_the_instance_allows_is_a_violation(limit, said):
    verdict = quorate.loads(replaced(PAYMENTS, (LIMITS[0], limit))).prove(jobs=1)
    assert [(p.name, len(p.trace.steps)) for p in verdict.violations] == [("Once", 3)]
    assert said in " ".join(verdict.notes) and not verdict.needs_declared_network


def test_an_error_with_more_messages_than_the_instance_allows_is_not_blamed_on_the_network():
    edits = ("min(charged + 1, 2)", "charged + 1"), ("charged: 0..2", "charged: 0..1")
    verdict = quorate.loads(replaced(PAYMENTS, *edits)).prove(jobs=1)
    assert verdict.outcome is Outcome.UNKNOWN and not verdict.needs_declared_network


def test_the_search_for_lemmas_finds_a_run_with_more_messages(command):  # noqa: F811
    code, out = command(PAYMENTS, "infer", "safe.spec", "--jobs=1")
    assert code == 1 and "a run violates Once" in out
