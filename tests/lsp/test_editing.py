"""Completion, quick fixes, and syntax errors near an edit."""

from random import Random

import pytest
from quorate.language.syntax.parser import parse, read_source
from quorate.lsp.completion import Completion, completions
from quorate.lsp.edited_syntax import changed_excerpt, errors_near_edit
from quorate.lsp.workspace import Workspace
from quorate.source import Source, edited

from tests.catalogue import ROOT
from tests.edits import replaced

SPEC = """spec Votes
sort Node
order Ballot
record Vote(ballot: Ballot, voter: Node)
message Promise(ballot: Ballot, last: Vote?) from Node
network lossy, duplicating, reordering
action begin(b in Ballot, n in Node)
    send Promise(b, none) from n
invariant Safe
    forall n in Node: n.promised != none or true => true
role Node
    fault stop
    durable promised: Ballot? = none
    procedure reset
        promised := none
    on Promise(m)
        if(promised) == none
            promised := m.ballot
        elif true
            reset()
"""
BODY = " " * 8


def completed(text: str) -> list[Completion]:
    """The completions at `$` in a text that follows the spec."""
    before = (SPEC + text).partition("$")[0].split("\n")
    workspace = Workspace({"a": SPEC + replaced(text, ("$", ""))})
    return completions(workspace, workspace.read("a"), len(before), len(before[-1]) + 1)


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (BODY + "promised := m.$", "ballot last from"),
        (BODY + "promised := m.ba$llot.next", "ballot last from"),
        (BODY + "promised := m.ballot.$", "next prev"),
        (BODY + "if m.last.$", "ballot voter"),
        (BODY + "send Promise(m.$", "ballot last from"),
        (BODY + "send Promise(m.ballot, Vote(m.$))", "ballot last from"),
        (BODY + "send $", "Promise"),
        (BODY + "skip # m.$", ""),
        ("    on P$", "Promise"),
        ("lemma L\n    forall n in Node:\n        n.$", "promised stopped"),
        ("state x: Set[$", "Node Ballot Vote Bool Int Map Set Seq"),
        ("proof Safe from $", "Safe"),
        ("instance small\n    check $", "Safe Deadlock without"),
        ("type U = Vote | 0..2\ndefine f(x in U) = x.$", "ballot voter Vote Int"),
        ("after Node.$", "on Promise stop"),
    ],
)
def test_completion_offers_exactly_the_allowed_names(text: str, expected: str) -> None:
    assert {word for completion in completed(text) for word in completion.text.split()} == set(expected.split())


@pytest.mark.parametrize(
    ("text", "offered", "absent"),
    [
        ("inv$", "invariant role", "require Node"),
        ("    $", "durable on", "invariant promised"),
        (BODY + "$", "require promised reset else", "invariant"),
        (BODY + "let x = $", "m self promised Vote forall size", "x n b reset Safe"),
        ("lemma L\n    forall x in $", "Node Ballot", "promised forall"),
        ("instance small\n    $", "Node expect", "promised"),
        ("instance small\n    allow $", "deadlock unchecked", "states"),
        ("instance small\n    allow unchecked e$", "errors", "deadlock"),
        ("instance small\n    expect $", "states violated unreachable", "deadlock"),
        ("single $", "role", "lemma"),
        ("replace explicit $", "lemma", "role"),
    ],
)
def test_completion_depends_on_the_scope(text: str, offered: str, absent: str) -> None:
    found = {completion.text for completion in completed(text)}
    assert found >= set(offered.split()) and not found & set(absent.split())


def test_completions_have_types() -> None:
    assert Completion("m", "local", "m: Promise") in completed(BODY + "let x = $")
    assert Completion("last", "field", "last: Vote?") in completed(BODY + "let x = m.$")


@pytest.mark.parametrize(
    ("right", "wrong"),
    [
        ("promised :=", "promisd :="),
        ("(promised)", "(promisd)"),
        ("n.promised", "n.promisd"),
        ("m.ballot", "m.balot"),
        (": Ballot", ": Balot"),
        ("on Promise", "on Promis"),
        ("lossy", "losy"),
        ("stop", "stopp"),
        ("invariant", "invarant"),
        (":= none", "= none"),
        ("==", "="),
        ("? = none", "? := none"),
        ("=>", "->"),
        (" or ", "||"),
        ("elif", "else if"),
        ("role Node", "role Node:"),
        ("reset()", "reset();"),
        ("    ", "\t"),
    ],
)
def test_a_fix_restores_the_text(right: str, wrong: str) -> None:
    index = Workspace({"a": replaced(SPEC, (right, wrong))}).index("a")
    (fix,) = (fix for diagnostic in index.diagnostics for fix in diagnostic.fixes)
    assert edited(index.source, fix.edits).text == SPEC


def test_an_edit_of_raft_is_checked_in_a_small_part_of_it() -> None:
    source = read_source(ROOT / "specs" / "raft.spec")
    for number in range(0, len(source.lines), 20):
        lines = [*source.lines[:number], source.lines[number] + " +", *source.lines[number + 1 :]]
        assert len(changed_excerpt(source, Source("a", "\n".join(lines))).text) < len(source.text) / 6


@pytest.mark.parametrize("edits", [20, pytest.param(200, marks=pytest.mark.slow)])
def test_errors_near_an_edit_are_those_of_the_whole_file(edits: int) -> None:
    random = Random(edits)
    for _ in range(edits):
        at = random.randrange(SPEC.index("sort"), len(SPEC))
        after = Source(
            "a", SPEC[:at] + random.choice(["", "(", " ", "\n", "+", "x", "#"]) + SPEC[at + random.randrange(3) :]
        )
        near, whole = errors_near_edit(Source("a", SPEC), after), parse(after)[1]
        assert {error.order for error in near} <= {error.order for error in whole}, after.text
        assert bool(near) == bool(whole), after.text
