"""A quantifier over subsets is replaced by its greatest candidate only if that decides it."""

from random import Random

import pytest
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.language.analyses.expressions import Analysis
from quorate.prove.logic.subsets import eliminate_subset
from quorate.verdict import Assurance

from tests.catalogue import THOROUGH
from tests.edits import replaced
from tests.prove.proving import spec, verdict

SETS = """spec Sets
sort Node
state a: Set[Node] = any
state b: Set[Node] = any
define majorities(s in Set[Node]) = {m in subsets(s) | 2 * size(m) > size(s)}
define inside(s in Set[Node]) = s subset b
action stay
    a := a
instance small
    Node = 3
"""
CONDITIONS = [
    "q subset b", "b subset q", "inside(q)", "q == b", "q != {}", "q intersect b == {}", "q minus b != {}",
    "b minus q == {}", "size(q) >= 2", "size(q) < 2", "size(q) == 1", "size(a) - size(q) <= 1", "size(q) * 0 < 1",
    "size(q) > size(b minus q)", "size(q intersect b) > size(q minus b)", "-1 * size(q) > -2", "a subset q union b",
    "(forall x in q: x in b)", "(exists x in q: x in b)", "(forall x in b: x in q)", "(forall x in q, y in q: x == y)",
    "(forall x in q, y in b: x != y)", "(forall x in q where x in b: size(q) > 1)", "(exists x in b: x not in q)",
    "(forall x in a where x in q: x in b)", "size(a) > 1",
]  # fmt: skip


def random_formula(chance):
    def condition(depth):
        if not depth or chance.random() < 0.4:
            return "not " * (chance.random() < 0.25) + f"({chance.choice(CONDITIONS)})"
        return f"({condition(depth - 1)} {chance.choice(['and', 'and', 'or', '=>'])} {condition(depth - 1)})"

    binders = chance.choice(["q in subsets(a)", "q in majorities(a)", "q in majorities(Node), n in b"])
    return f"{chance.choice(['exists', 'forall'])} {binders}: {condition(2)}"


@pytest.mark.slow
def test_the_formula_without_a_subset_has_the_same_value_in_each_state():
    chance, count = Random(0), 2000 if THOROUGH else 200
    loaded = spec(SETS + "invariant All\n" + "".join(f"    {random_formula(chance)}\n" for _ in range(count)))
    interpreter, analysis = Interpreter(instantiate(loaded, loaded.instances[0])), Analysis(loaded)
    pairs = [(old, new) for old in loaded.properties[0].clauses if (new := eliminate_subset(old, analysis))]
    assert count // 4 < len(pairs) < count
    for state in interpreter.initial():
        for old, new in pairs:
            assert interpreter.evaluate(old, state) == interpreter.evaluate(new, state), old.span.text


VOTE = """spec Vote
sort Node
state members: Set[Node] = Node
state yes: Set[Node] = {}
state won: Bool = false
action vote(n in Node)
    yes := yes union {n}
action change(s in subsets(Node))
    require not won
    members := s
action win
    require 2 * size(yes intersect members) > size(members)
    won := true
invariant Backed
    won => exists q in subsets(members): 2 * size(q) > size(members) and q subset yes
"""


@pytest.mark.slow
def test_a_majority_of_changing_members_is_found_and_its_mutant_is_not_proved():
    assert verdict(VOTE).assurance is Assurance.PROVED
    assert verdict(replaced(VOTE, ("yes intersect members", "yes"))).assurance is not Assurance.PROVED
