"""Bounded model checking and k-induction agree with the explorer and report their scope."""

from dataclasses import replace
from pathlib import Path

import pytest
from quorate.language.load import load, load_source
from quorate.prove.instance.bounded_check import ENGINE
from quorate.prove.instance.induction import prove_instance
from quorate.prove.prove import spec_with_proof_network
from quorate.search.check import check
from quorate.search.interpreted.reference import INTERPRETER
from quorate.search.options import Options
from quorate.verdict import Assurance, Status, Verdict

from tests.catalogue import one_in
from tests.edits import replaced
from tests.mutants import MUTANTS, load_mutant
from tests.prove.proving import SPECS, spec

BOUNDED = [p for p in MUTANTS if p.stem.startswith(("two_phase_commit", "lock_epochs"))]
PROVED = ["paxos.spec", "two_phase_commit.spec", "lock_epochs.spec", "peterson.spec"]


def lengths(verdict: Verdict) -> dict[str, int]:
    """The number of steps to each violated or reached property."""
    found = (Status.VIOLATED, Status.REACHED)
    return {p.name: len(p.trace.steps) for p in verdict.properties if p.status in found and p.trace is not None}


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("path", BOUNDED, ids=lambda path: path.stem)
@pytest.mark.slow
def test_bounded_check_and_exploration_find_the_same_shortest_violation(path: Path) -> None:
    mutant = load_source(load_mutant(path).source).spec
    explored = check(mutant, mutant.instances[0], Options(deadlock=False), engine=INTERPRETER)
    violated = {p.name: len(p.trace.steps) for p in explored.violations if p.trace is not None}
    depth = max(violated.values())
    bounded = check(mutant, mutant.instances[0], Options(depth=depth, deadlock=False), engine=ENGINE)
    assert {p.name: len(p.trace.steps) for p in bounded.violations if p.trace is not None} == violated
    assert bounded.assurance is Assurance.VIOLATED
    if depth > 1:
        short = check(mutant, mutant.instances[0], Options(depth=depth - 1, deadlock=False), engine=ENGINE)
        assert short.assurance is Assurance.BOUNDED and short.depth_bound == depth - 1


@pytest.mark.costly
def test_bounded_check_finds_shortest_witnesses() -> None:
    two_phase = load(SPECS / "two_phase_commit.spec").spec
    explored = check(two_phase, two_phase.instances[0], Options(deadlock=False), engine=INTERPRETER)
    bounded = check(two_phase, two_phase.instances[0], Options(depth=10, deadlock=False), engine=ENGINE)
    assert lengths(bounded) == lengths(explored)


def test_bounded_check_finds_undefined_operations() -> None:
    partial = spec("""
spec Partial
sort Node
state last: Node? = none
state seen: Set[Node] = {}
action use
    seen := seen union {the last}
action remember(n in Node)
    last := n
invariant Fine
    last == none => last == none
instance one
    Node = 1
""")
    found = check(partial, partial.instances[0], Options(depth=2, deadlock=False), engine=ENGINE)
    assert [p.kind for p in found.properties if p.status is Status.VIOLATED] == ["undefined"]


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("name", one_in(2, PROVED))
def test_property_proved_for_every_size_is_inductive_on_an_instance(name: str) -> None:
    declared = load(SPECS / name).spec
    found = prove_instance(spec_with_proof_network(declared), declared.instances[0], 1, 30.0)
    assert found.assurance is Assurance.INDUCTIVE, found.reason


COUNTER = """
spec Counter
state x: 0..7 = 0
action jump
    require x == 0
    x := 2
action back
    require x == 2
    x := 0
action stray
    require x == 5
    x := 6
invariant Small
    x != 6
reachable Away
    x == 2
instance only
    allow deadlock
"""


def test_induction_with_greater_k_proves_more() -> None:
    counter = spec(COUNTER)
    first = prove_instance(counter, counter.instances[0], 1, 10.0)
    assert first.assurance is Assurance.INCONCLUSIVE and "Small" in first.reason
    failure = next(o.failure for o in first.obligations if o.failure is not None)
    assert len(failure.trace.steps) == 1 and failure.reachable is None
    second = prove_instance(counter, counter.instances[0], 2, 10.0)
    assert second.assurance is Assurance.INDUCTIVE


def test_induction_reports_violation_in_the_base_case() -> None:
    counter = spec(replaced(COUNTER, ("x != 6", "x != 2")))
    found = prove_instance(counter, counter.instances[0], 2, 10.0)
    assert found.assurance is Assurance.VIOLATED
    assert found.properties[0].trace is not None and len(found.properties[0].trace.steps) == 1


@pytest.mark.costly(per_commit=2)
@pytest.mark.parametrize("path", one_in(4, BOUNDED), ids=lambda path: path.stem)
def test_mutant_is_not_inductive(path: Path) -> None:
    mutant = load_source(load_mutant(path).source).spec
    everything = replace(mutant.instances[0], only=None)
    found = prove_instance(spec_with_proof_network(mutant), everything, 1, 20.0)
    assert found.assurance in (Assurance.INCONCLUSIVE, Assurance.VIOLATED)
