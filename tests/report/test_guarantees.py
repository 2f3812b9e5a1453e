"""The report of a proof has its guarantees, what they cover, and then the verdict."""

import pytest
import quorate
from quorate.language.load import load_source
from quorate.prove.reporting.scope import describe_proof_scope
from quorate.report.formats.json import verdict_from_json, verdict_to_json
from quorate.report.text.proof import report
from quorate.report.text.style import Style
from quorate.report.text.trace import View
from quorate.source import Source

PING = """\
spec Ping
sort Node
quorum Most of Node
constant weak: Set[Node]
assume (exists n in Node:  # not all
    n not in weak)
message Hello from Node to Hub
network lossy, duplicating, reordering
single role Hub
    volatile heard: Set[Node] = {}
    on Hello(m)
        heard := heard union {m.from}
role Node
    fault stop where self in weak
    action greet
        send Hello to Hub
invariant HeardWasSent
    forall n in Hub.heard: sent Hello from n
reachable Heard
    Hub.heard != {}
instance small
    Node = 2
    weak = {}
"""

SUMMARY = """\
Ping guarantees
  invariants  HeardWasSent
  lemmas      9, which --full lists

The proof covers
  sizes       any number of Node that the assumptions allow; exactly one Hub;
              any value of weak in Set[Node] that the assumptions allow
  network     lossy, duplicating, reordering
  faults      Hub can crash and restart
              Node can stop forever where self in weak
  assuming    each Most intersects each other one
              exists n in Node: n not in weak
"""


def test_a_complete_proof_fits_on_a_screen() -> None:
    lemmas = "".join(f"lemma Helper{n}\n    Hub.heard subset Node\n" for n in range(9))
    found = quorate.loads(PING + lemmas).prove()
    short, full = (report(found, Style(80, terminal=True), View(each)) for each in (False, True))
    assert short.startswith(SUMMARY)
    assert len(lines := short.splitlines()) <= 24 and max(map(len, lines)) <= 80
    assert lines[-2] == full.splitlines()[-2] == "proved for every size"
    assert full.count("lemma      proved for every size") == 9 and "The proof covers" in full
    assert verdict_from_json(verdict_to_json(found)).scope == found.scope


def test_a_proof_of_nothing_covers_and_guarantees_nothing() -> None:
    text = report(quorate.loads(PING.replace("sent Hello from n", "n in weak")).prove(), Style())
    assert "violated: HeardWasSent" in text and "covers" not in text and "guarantees" not in text


@pytest.mark.parametrize(
    ("line", "words"),
    [
        ("fault byzantine where self in weak", "be Byzantine where self in weak"),
        ("fault partition", "be cut off"),
        ("fault link", "lose links"),
        ("fault crash where self in weak", "crash and restart where self in weak"),
        ("volatile idle: Bool = true", "crash and restart"),
        ("volatile idle: Bool = true\n    fault stop", "stop forever"),
    ],
)
def test_the_scope_names_each_fault_with_its_condition(line: str, words: str) -> None:
    spec = load_source(Source("ping.spec", PING.replace("fault stop where self in weak", line))).written
    assert describe_proof_scope(spec).faults == ("Hub can crash and restart", f"Node can {words}")


RESTART = (
    "    durable up: Bool = true\n    fault crash\n    on restart\n        pick n in weak\n        up := n == self\n"
)
DISK = "    durable up: Bool = true\n    buffered up\n    action drop\n        up := false\n"


@pytest.mark.parametrize(
    ("members", "items", "more"),
    [
        ("", "initially weak == {}\n", ("initially weak == {}",)),
        (RESTART, "", ("Node crashes only if each `pick` of its restart has a choice",)),
        (DISK, "", ()),
    ],
)
def test_the_scope_has_the_assumptions_outside_of_assume(members: str, items: str, more: tuple[str, ...]) -> None:
    text = PING.replace("    fault stop where self in weak\n", members) + items
    assert describe_proof_scope(load_source(Source("ping.spec", text)).written).assumptions[2:] == more
