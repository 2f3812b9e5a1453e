"""A printed value can be pasted into an expression about the instance, where it means the same value."""

import json
from pathlib import Path

import pytest
from quorate.cli import run
from quorate.debugger.session import Session
from quorate.language.load import load_source
from quorate.report.text.state_changes import brief_text
from quorate.source import Source, SpecError
from quorate.verdict import show
from quorate.verdict.values import readable_sizes

SPEC = """spec Values
sort Node
order Term from zero
quorum Quorum of Node
enum Letter = blank, offer(author: Node, max: 0..2, text: Seq[0..20, Node])
record Vote(term: Term, node: Node?, voters: Quorum)
type Either = Node | Map[Node, Bool]
message Ping(term: Term, node: Node, urgent: Bool)
network lossy, duplicating, reordering
constant weight: Map[Bool, 0..1]
state owner: Map[0..3, Node?] = []
state total: Map[Node, 1..2] = [n in Node -> 1]
state few: Map[0..1, 1..2] = [i in 0..1 -> 1]
state nested: Map[Node, Map[Term, -1..1]] = []
state post: Map[Letter, 0..3] = []
state votes: Set[Vote] = {}
state voters: Quorum? = none
state log: Seq[0..2, Map[Bool, Term?]] = []
state either: Either? = none
action go(n in Node, q in Quorum)
    require log == []
    owner[1] := n
    total[n] := 2
    few[1] := 2
    nested[n][zero] := -1
    post := updated(updated(post, blank, 1), offer(n, 1, [n, n]), 2)
    votes := {Vote(zero, n, q), Vote(zero.next, none, q)}
    voters := q
    log := [[b in Bool -> if b then zero else none]]
    either := [m in Node -> m == n]
    send Ping(zero, n, true)
invariant Urgent
    not sent Ping(_, _, false)
instance four
    Node = 4
    Term = 2
    weight = [false -> 0, true -> 1]
"""
NAMES = ("owner", "total", "few", "nested", "post", "votes", "voters", "log", "either", "{m for m in sent Ping}")


@pytest.fixture(scope="module")
def session() -> Session:
    spec = load_source(Source("values.spec", SPEC)).spec
    found = Session(spec, spec.instances[0])
    found.take(found.steps()[-1])
    return found


@pytest.mark.parametrize("name", NAMES)
def test_a_printed_value_equals_that_value_and_no_other(session: Session, name: str) -> None:
    for printed_at in (0, 1):
        session.go_to(printed_at)
        value = session.value(name)[0]
        for read_at in (0, 1):
            session.go_to(read_at)
            for text in {brief_text(value), show(value)}:
                assert session.value(f"{name} == {text}")[0] is (read_at == printed_at), text


def test_a_message_of_a_step_can_follow_sent(session: Session) -> None:
    session.go_to(1)
    assert session.value("sent Ping(term: 0, node: n3, urgent: true)")[0] is True
    assert session.value("sent Ping(term: 1, node: _, urgent: true)")[0] is False


@pytest.mark.parametrize(
    ("text", "problem"),
    [
        ("total == [n0 -> 1]", "lacks a key"),
        ("few == [0 -> 1]", "none"),
        ("total == [n0 -> 1, n0 -> 2, _ -> 1]", "listed twice"),
        ("owner == [7 -> n0]", "7"),
        ("owner == [7 -> n0, _ -> none]", "7"),
        ("sent Ping(nodes: n0, term: 0, urgent: true)", "`Ping` has no field `nodes`"),
        ("size(set: votes)", "cannot have a name"),
    ],
)
def test_a_wrong_value_is_an_error(session: Session, text: str, problem: str) -> None:
    with pytest.raises(SpecError) as caught:
        session.value(text)
    assert problem in caught.value.diagnostics[0].message


def test_a_spec_cannot_list_the_entries_of_a_map() -> None:
    with pytest.raises(SpecError) as caught:
        load_source(Source("values.spec", f"{SPEC}invariant Pasted\n    few == [0 -> 1, 1 -> 1]\n"))
    assert [each.code for each in caught.value.diagnostics] == ["Q0101"]


def test_a_constant_is_stored_with_colons_and_shown_with_arrows(session: Session) -> None:
    assert dict(session.sizes)["weight"] == "[false: 0, true: 1]"
    assert dict(readable_sizes(session.sizes))["weight"] == "[false -> 0, true -> 1]"


def test_a_printed_map_is_a_waypoint_and_saved_runs_keep_their_notation(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    spec, saved = tmp_path / "flags.spec", tmp_path / "run.json"
    spec.write_text(
        "spec Flags\nstate up: Map[0..3, Bool] = []\naction put(m in Map[0..3, Bool])\n    up := m\n"
        "invariant NotOne\n    keys(up) != {1}\n"
    )
    check, value = ["check", str(spec), "--engine", "interpreter"], "[1 -> true, _ -> false]"
    for options in (["--itf", str(saved)], ["--from", str(saved)], ["--via", f"up == {value}"]):
        assert run([*check, *options]) == 1
        assert f"put(m: {value})" in capsys.readouterr().out
    assert json.loads(saved.read_text())["states"][1]["#meta"]["event"] == "put(m: [0, 2, 3: false; 1: true])"
