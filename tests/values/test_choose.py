"""`choose` with symmetry reduction, in proofs, in traces and in TLC. `choices.spec` has its order."""

from pathlib import Path

import pytest
import quorate
from quorate.source import SpecError
from quorate.verdict import Conforms, Status

from tests.conform import checking
from tests.export.test_tlc import assert_tlc_agrees
from tests.export.tlc import needs_tlc
from tests.fuzz.campaign import Campaign
from tests.fuzz.case import Case, check_few
from tests.fuzz.solvers import solving_here
from tests.native.agreeing import both

ELECTION = """
spec Election
sort Node
sort Value
record Vote(node: Node?, firm: Bool)
role Node
    durable known: Set[Node] = {{}}
    durable leader: Node? = none
    durable value: Value? = none
    action learn(o in Node, v in Value)
        fair
        known := known union {{o}}
        leader := {leader}
        value := v
{more}
instance small
    Node = 2
    Value = 2
"""


def election(more: str, leader: str = "choose n in known") -> str:
    return ELECTION.format(more=more, leader=leader)


@pytest.mark.slow
@pytest.mark.parametrize("engine", ["plain", "reduced"])
def test_only_the_chosen_sorts_lose_their_symmetry(engine: str) -> None:
    first = "(choose v in {Vote(n, true) for n in Node}).node"
    goals = (
        f"reachable {name}\n    forall a in Node: a.known == {{}} <=> a {sign} {first}\n"
        for name, sign in [("A", "=="), ("B", "!=")]
    )
    verdict = quorate.loads(election("".join(goals), "o")).check(engine=engine, symmetry=True)
    assert verdict.census.symmetry == ("Value",) and not verdict.failures
    assert sum("symmetry reduction is not used for `Node`: `choose`" in note for note in verdict.notes) == 1
    assert any("write `pick x in" in note for note in verdict.notes)


@pytest.mark.slow
def test_liveness_is_checked_for_each_element() -> None:
    text = election("liveness Leads\n    forall a in Node: eventually a == choose n in Node", "o")
    verdict = quorate.loads(text).check(engine="plain", symmetry=True)
    assert [p.name for p in verdict.violations] == ["Leads"]
    assert any("for `Node` in the check of liveness" in note for note in verdict.notes)


def test_an_unused_definition_keeps_the_symmetry() -> None:
    case = Case(election("define unused = choose n in Node", "o"))
    assert not any("choose" in note for note in check_few(case.spec, case.decl).notes)


@pytest.mark.slow
def test_a_proof_knows_membership_and_that_equal_sets_give_equal_choices() -> None:
    text = election("""
invariant Member
    forall a in Node where a.known != {}: a.leader in a.known
lemma Chosen
    forall a in Node where a.known != {}: a.leader == choose n in Node where n in a.known
invariant Agree
    forall a, b in Node where a.known != {}: a.known == b.known => a.leader == b.leader
invariant Nested
    forall a in Node: (choose s in {a.known}) == a.known
""")
    results = quorate.loads(text).prove(jobs=1, hunt=False).properties
    assert [p.name for p in results if p.status is not Status.HOLDS] == ["Nested"]


def test_a_trace_gives_the_order_in_its_header(tmp_path: Path) -> None:
    spec = Case(election("")).spec
    events = [{"node": "a", "action": "learn", "args": {"o": o, "v": "v"}, "set": {"leader": o}} for o in "ab"]
    right, wrong = (
        checking.check(tmp_path, spec, [{"trace": 1, "nodes": {"Node": [*order]}}, *events]) for order in ("ba", "ab")
    )
    assert (right.answer, wrong.answer) == (Conforms.YES, Conforms.NO)
    assert any("the trace may fit another order" in note for note in wrong.notes)
    with pytest.raises(SpecError, match="`choose` needs the order of the elements of `Node`"):
        checking.check(tmp_path, spec, [{"trace": 1}, *events])


@pytest.mark.slow
@pytest.mark.parametrize(("value", "code"), [("long", "Q0608"), ("choose s in {short} where long == []", "Q0615")])
def test_both_engines_report_a_value_that_does_not_exist(value: str, code: str) -> None:
    lines = ["spec Short", "state short: Seq[0..1, Bool] = []", "state long: Seq[0..3, Bool] = []", "action copy"]
    case = Case(
        "\n".join(
            [*lines, f"    short := {value}", "    long := short + [true]", "instance i", "    allow deadlock", ""]
        )
    )
    assert [p.code for p in check_few(case.spec, case.decl).violations] == [code]
    interpreted, compiled = both(case.spec, case.decl)
    assert interpreted == compiled


@pytest.mark.costly
@pytest.mark.slow
def test_engines_agree_on_random_choices() -> None:
    campaign = Campaign(0, ["compiled_code_agrees", "export_agrees", "meanings_agree", "bounded_runs_agree"])
    with solving_here():
        assert [campaign.compare(number, "choices") for number in range(3)] == [None] * 3
    assert "First" in campaign.constructs and not campaign.refused


@pytest.mark.tlc
@needs_tlc
@pytest.mark.parametrize("name", ["choices", "conversions"])
def test_tlc_has_the_same_values(name: str, tmp_path: Path) -> None:
    case = Case((Path(__file__).parent / f"{name}.spec").read_text(encoding="utf-8"))
    assert_tlc_agrees(case.spec, case.decl, tmp_path)
