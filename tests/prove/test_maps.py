"""A quantifier over maps is replaced by one over each entry only if the entries are independent."""

from random import Random

import pytest
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.language.analyses.expressions import Analysis
from quorate.prove.logic.maps import eliminate_map
from quorate.verdict import Assurance

from tests.edits import replaced
from tests.fuzz.solvers import solving_here
from tests.prove.proving import spec, verdict

pytestmark = pytest.mark.slow

SETS = """spec Sets
sort Node
state a: Set[Node] = any
state b: Set[Node] = any
define covers(g in Map[Node, Node]) = forall x in b: g[x] in a
action stay
    a := a
instance small
    Node = 2
"""
OF_NODES = [
    "(forall x in Node: f[x] in a)", "(forall x in a: f[x] != x)", "(forall x in b where x in a: f[x] == x)",
    "(forall x in Node, y in b: f[x] != y)", "(forall x, y in Node: f[x] == f[y])", "(exists x in a: f[x] in b)",
    "(forall x in a: f[f[x]] == x)", "(forall x in {y in a | f[y] == y}: f[x] in b)", "covers(f)", "a == b",
    "(forall x in Node: f[x] not in a or f[x] in b)", "(forall x in Node: exists y in a: f[y] == x)",
]  # fmt: skip
OF_NUMBERS = ["(forall x in 1..2: f[x] >= x)", "(forall x in 0..2: x > 0 and f[x] > 0)", "(forall x in 1..2: f[x] > 2)"]


def random_formula(chance):
    kind, conditions = chance.choice([("Node, Node", OF_NODES)] * 4 + [("1..2, 0..2", OF_NUMBERS)])
    parts = ["not " * (chance.random() < 0.15) + chance.choice(conditions) for _ in range(chance.randint(1, 3))]
    body = f" {chance.choice(['and', 'and', 'and', 'or'])} ".join(parts)
    binders = chance.choice(["", "n in b, "]) + f"f in Map[{kind}]"
    return chance.choice([f"exists {binders}: {body}", f"forall {binders}: not ({body})"])


def test_the_formula_without_a_map_has_the_same_value_in_each_state():
    chance, count = Random(0), 200
    loaded = spec(SETS + "invariant All\n" + "".join(f"    {random_formula(chance)}\n" for _ in range(count)))
    interpreter, analysis = Interpreter(instantiate(loaded, loaded.instances[0])), Analysis(loaded)
    pairs = [(old, new) for old in loaded.properties[0].clauses if (new := eliminate_map(old, analysis))]
    assert count // 8 < len(pairs) < count
    for state in interpreter.initial():
        for old, new in pairs:
            assert interpreter.evaluate(old, state) == interpreter.evaluate(new, state), old.span.text


PLACE = """spec Place
sort Part
sort Broker
state up: Set[Broker] = Broker
action fail(k in up)
    require up minus {k} != {}
    up := up minus {k}
invariant Placeable
    exists f in Map[Part, Broker]: forall p in Part: f[p] in up
"""


@pytest.mark.parametrize("parts", ["sort Part", "constant last: Int\nassume last > 0\ntype Part = 1..last"])
def test_a_map_exists_if_each_key_has_a_value(parts):
    text = replaced(PLACE, ("sort Part", parts))
    with solving_here():
        assert verdict(text).assurance is Assurance.PROVED
        assert (
            verdict(replaced(text, ("up minus {k} != {}", "up != {}")), timeout=1.0).assurance is not Assurance.PROVED
        )
