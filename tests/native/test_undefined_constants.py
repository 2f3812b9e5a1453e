"""An undefined operation on constants leaves a value outside of its type. No code that uses it moves above its test."""

import pytest
from quorate.native.compiler import code_tree as c
from quorate.native.compiler.optimise.folding import fold
from quorate.native.compiler.optimise.hoisting import hoist

from tests.native.agreeing import both
from tests.search.exploring import first, spec_of

SYSTEM = """
sort Node
order Term from zero
constant nobody: Node?
constant far: 0..4000000000
state log: Map[Node, Set[0..999]] = [n in Node -> {}]
state votes: Map[Term, Set[0..999]] = [t in Term -> {}]
state slots: Map[0..1, Set[0..999]] = [i in 0..1 -> {}]
state list: Seq[Term, Set[0..999]] = []
define late(s in Set[0..999]) = size({v in s | v > 2})
define of_node(n in Node) = late(log[n])
define of_term(t in Term) = late(votes[t])
action add(n in Node)
    log[n] := {3}
instance three
    Node = 3
    Term = 2
    nobody = none
    far = 4000000000
"""
UNDEFINED = [
    "of_node(the nobody) < 5",
    "of_node(if far > 0 then the nobody else n) < 5",
    "late(log[the nobody]) < 5",
    "the nobody in {m in Node | of_node(m) < 5}",
    "(forall m in {the nobody}: of_node(m) < 5)",
    "(exists m in Node: m == the nobody and of_node(m) < 5)",
    "of_term(zero.prev) < 5",
    "of_term(zero.next.next) < 5",
    "late(slots[far]) < 5",
    "late(slots[0 - far]) < 5",
    "late(slots[1 / (far - far)]) < 5",
    "late(list[zero.prev]) < 5",
]


@pytest.mark.slow
@pytest.mark.optimised
@pytest.mark.parametrize("undefined", UNDEFINED)
def test_an_undefined_operation_that_is_never_reached_has_no_effect(undefined):
    spec = spec_of(f"{SYSTEM}invariant Checked\n    forall n in Node: n == nobody => {undefined}\n")
    interpreted, compiled = both(spec, first(spec))
    assert interpreted == compiled and compiled.states == 8 and not compiled.runs


@pytest.mark.parametrize("fails", [False, True])
@pytest.mark.parametrize("in_branch", [False, True])
def test_a_value_moves_above_a_constant_test_only_if_that_passes(fails, in_branch):
    key = c.Name("key", c.WORD)
    checked = c.Block((c.IfStatement(c.Constant(fails), (c.Leave(),)),), c.Constant(7))
    let = c.Let(key, c.Select(c.TRUE, checked, c.ZERO) if in_branch else checked)
    kept = c.CachedValue(c.Name("item", c.WORD), c.Bits(c.Name("s", c.STATE), key, 8) + 1, movable=True)
    *before, _ = hoist(
        fold((c.Loop(c.Name("i", c.WORD), c.Range(c.ZERO, c.Constant(3)), (let, c.CallStatement(kept))),))
    )
    assert before == ([] if fails else [c.Let(kept.name, kept)])
