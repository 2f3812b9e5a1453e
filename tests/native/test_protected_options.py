"""A quantifier ends early only if tests protect all its options, and nothing moves out of such a test."""

import pytest
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.guarded_definedness import GuardedDefinedness

from tests.native.agreeing import both
from tests.search.exploring import first, spec_of

SYSTEM = """
sort Node
state peer: Map[Node, Node?] = [n in Node -> none]
state chosen: Node? = none
state seen: Map[Node, Map[Node, Set[Node]]] = [m in Node -> [n in Node -> {}]]
define is_back(n in Node) = peer[n] != none and peer[the peer[n]] == n
define is_own(n in Node) = the peer[n] == n
action choose(n in Node)
    require chosen == none
    chosen := n
    peer[n] := n
action forget(n in Node)
    require chosen == n
    chosen := none
    peer[n] := none
instance six
    Node = 6
    allow deadlock
"""
CASES = [
    ("peer[n] != none and the peer[n] == n", True),
    ("peer[n] == none or the peer[n] == n", True),
    ("not (none == peer[n]) => is_back(the peer[n])", True),
    ("if peer[n] == none or chosen == none then false else the peer[n] == the chosen", True),
    ("forall m in Node where peer[m] != none: the peer[m] == n", True),
    ("size({m in Node | is_back(m)}) == 1", True),
    ("peer[n] != none or the peer[n] == n", False),
    ("the peer[n] == n and peer[n] != none", False),
    ("chosen != none and the peer[n] == n", False),
    ("(peer[n] != none or chosen != none) and the peer[n] == n", False),
    ("if peer[n] != none then true else the peer[n] == n", False),
    ("chosen != none and is_own(n)", False),
    ("old(peer[n] != none) and the peer[n] == n", False),
    ("peer[n] != none and old(the peer[n] == n)", False),
]


def spec_with(condition):
    return spec_of(f"{SYSTEM}step Checked\n    (exists n in Node: {condition}) or chosen == none\n")


@pytest.mark.parametrize(("condition", "is_protected"), CASES)
def test_protection(condition, is_protected):
    spec = spec_with(condition)
    assert GuardedDefinedness(Analysis(spec)).is_defined(spec.properties[0].clauses[0]) == is_protected


@pytest.mark.costly(per_commit=4)
@pytest.mark.slow
@pytest.mark.parametrize("condition", [condition for condition, _ in CASES])
def test_the_engines_agree(condition):
    spec = spec_with(condition)
    interpreted, compiled = both(spec, first(spec))
    assert interpreted == compiled


def test_a_value_of_an_option_is_not_computed_before_its_test():
    inside = "the chosen in {v in Node | n in seen[v][m] or size(seen[v][v]) < 3}"
    clause = f"forall m in Node, n in seen[m][m]: n in seen[m][m] and (chosen == none or {inside})"
    spec = spec_of(f"{SYSTEM}invariant Checked\n    {clause}\n")
    interpreted, compiled = both(spec, first(spec))
    assert interpreted == compiled and compiled.states == 7
