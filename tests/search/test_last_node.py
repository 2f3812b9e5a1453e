"""An order of nodes really ends: a step that passes the last node does not count as enabled."""

import pytest
from quorate.check.engines import engine
from quorate.cli import run
from quorate.export.tla import export
from quorate.language.load import load_source
from quorate.search.check import check
from quorate.search.options import Options
from quorate.source import Source, SpecError
from quorate.verdict import Status

from tests.edits import replaced

CHAIN = """spec Chain
order Node from zero
role Node
    durable holds: Bool = self == zero
    durable kept: Bool = false
action hand_on(n in Node)
    fair
    require n.holds
    n.holds := false
    n.next.holds := true
action keep(n in Node)
    require n.holds
    n.holds := false
    n.kept := true
liveness Kept
    eventually exists n in Node: n.kept
instance three
    Node = 3
    allow deadlock
"""


def spec(text):
    return load_source(Source("chain.spec", text)).spec


@pytest.mark.parametrize("name", ["interpreter", pytest.param("plain", marks=pytest.mark.slow)])
def test_a_run_can_stop_at_the_last_node(name) -> None:
    def result(text):
        loaded = spec(text)
        found = check(loaded, loaded.instances[0], Options(threads=1), engine=engine(name))
        return next(p for p in found.properties if p.name == "Kept")

    assert [step.action for step in result(CHAIN).trace.steps] == ["hand_on", "hand_on"]
    assert result(CHAIN + "fair keep\n").status is Status.HOLDS


def test_the_exported_step_is_disabled_there() -> None:
    loaded = spec(CHAIN)
    fairness = export(loaded, loaded.instances)[0].text.partition("Fairness ==")[2]
    assert "WF_" in fairness and "PastBound" not in fairness


STUCK = CHAIN.partition("action keep")[0] + "instance three\n    Node = 3\n"
COUNTING = "order Count from zero\nstate count: Count = zero\naction tick\n    count := count.next\n"


@pytest.mark.parametrize("name", ["interpreter", pytest.param("plain", marks=pytest.mark.slow)])
def test_a_deadlock_at_the_last_node_is_found(name) -> None:
    def violations(text):
        loaded = spec(text)
        return check(loaded, loaded.instances[0], Options(threads=1), engine=engine(name)).violations

    assert [(p.name, len(p.trace.steps)) for p in violations(STUCK)] == [("Deadlock", 2)]
    assert not violations(f"{STUCK}    Count = 2\n{COUNTING}")  # the end of another order is only a bound


@pytest.mark.slow
@pytest.mark.parametrize("command", ["simulate", "hunt"])
def test_walks_find_the_deadlock(command, tmp_path, capsys) -> None:
    (path := tmp_path / "chain.spec").write_text(STUCK)
    assert run([command, str(path)]) == 1
    assert "eadlock" in capsys.readouterr().out


def test_the_export_has_the_deadlock() -> None:
    loaded = spec(STUCK)
    assert "AtBound ==" not in export(loaded, loaded.instances)[0].text


RING = """spec Ring
order Node from zero
state holder: Node = zero
role Node
    durable idle: Bool = true
action move(n in Node)
    fair
    require n != zero and n.prev == holder
    holder := n
define last(n in Node) = forall m in Node: m <= n
define end(n in Node): Node = if last(n) then n else end(n.next)
    decreases size({{m in Node | m > n}})
liveness L
    forall n in Node{clause}
instance three
    Node = 3
    allow deadlock
"""
TAKEN = {
    ": holder == n leads to taken move(n.next)": Status.VIOLATED,
    ": holder == n and not last(n) leads to taken move(n.next)": Status.HOLDS,
    " where n != zero and n.prev != zero: eventually taken move(n.prev)": Status.HOLDS,
    ": eventually taken move(end(n))": Status.UNKNOWN,
}


@pytest.mark.parametrize("clause", TAKEN)
def test_an_argument_of_taken_has_no_effect_on_the_step(clause) -> None:
    ring = spec(RING.format(clause=clause))
    (found,) = check(ring, ring.instances[0], Options(), engine=engine("interpreter")).properties
    assert (found.status, found.only_within_bounds) == (TAKEN[clause], False)


def test_each_node_is_byzantine_or_correct() -> None:
    def liars(condition):
        text = replaced(RING, ("role Node", f"network reordering\nrole Node\n    fault byzantine where {condition}"))
        ring = spec(text.format(clause=": eventually last(holder)"))
        return check(ring, ring.instances[0], Options(), engine=engine("interpreter"))

    assert not liars("not last(self) and last(self.next)").violations
    with pytest.raises(SpecError, match="past the end of Node"):
        liars("last(self.next)")
