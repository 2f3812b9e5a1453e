"""Case splits and eliminated variables leave a formula its value, and the size of a small sort limits its elements."""

from itertools import product
from random import Random

import pytest
from quorate.prove.logic import terms as t
from quorate.prove.logic.case_splits import split_goal_by_cases
from quorate.prove.logic.symbols import LogicVariable, SpecVariable, Uninterpreted
from quorate.verdict import Assurance

from tests.fuzz.solvers import solving_here
from tests.prove.proving import verdict

MODULUS = 3
CONSTANTS = [t.app(Uninterpreted(SpecVariable(name)), (), t.INT) for name in "ab"]


def term(random, depth, variables):
    if depth == 0 or random.random() < 0.3:
        return random.choice([*variables, *variables, *CONSTANTS])
    a, b = (term(random, depth - 1, variables) for _ in range(2))
    items = [
        t.app(Uninterpreted(SpecVariable("f")), (each,), t.INT) for each in (a, t.arithmetic("add", a, t.integer(1)))
    ]
    return random.choice([*items, t.ite(formula(random, 0, variables, 0), a, b)])


def formula(random, depth, variables=(), terms=2):
    if depth == 0:
        atom = t.eq(term(random, terms, variables), term(random, terms, variables))
        return random.choice([atom, atom, t.not_(atom)])
    if random.random() < 0.5:
        x = t.var(LogicVariable("x", depth), t.INT)
        return random.choice([t.forall, t.exists])([x], formula(random, depth - 1, (*variables, x)))
    return random.choice([t.and_, t.or_, t.iff])(*(formula(random, depth - 1, variables) for _ in range(2)))


def value(whole, names):
    """In the integers modulo `MODULUS`, where an offset is as reversible as in all integers."""
    if whole.op in ("forall", "exists"):
        rows = product(range(MODULUS), repeat=len(whole.bound))
        found = (
            value(whole.args[0], names | {x.name: n for x, n in zip(whole.bound, row, strict=True)}) for row in rows
        )
        return all(found) if whole.op == "forall" else any(found)
    if whole in (t.TRUE, t.FALSE):
        return whole == t.TRUE
    parts = [value(each, names) for each in whole.args]
    meanings = {
        "var": lambda: names[whole.name],
        "app": lambda: names[whole.name][parts[0]] if parts else names[whole.name],
        "int": lambda: whole.name % MODULUS,
        "add": lambda: sum(parts) % MODULUS,
        "sub": lambda: (parts[0] - parts[1]) % MODULUS,
        "ite": lambda: parts[1] if parts[0] else parts[2],
        "eq": lambda: parts[0] == parts[1],
        "iff": lambda: parts[0] == parts[1],
        "not": lambda: not parts[0],
        "and": lambda: all(parts),
        "or": lambda: any(parts),
    }
    return meanings[whole.op]()


@pytest.mark.parametrize("rewritten", [split_goal_by_cases, t.eliminate_equated_variables])
def test_a_random_formula_keeps_its_value(rewritten):
    random, changed = Random(0), 0
    for _ in range(300):
        x = t.var(LogicVariable("x", 3), t.INT)
        old = t.exists([x], t.and_(t.eq(x, term(random, 1, (x,))), formula(random, 2, (x,))))
        new = rewritten(old := random.choice([old, formula(random, 3)]))
        changed += t.renumber_bound_variables(new) != t.renumber_bound_variables(old)
        for _ in range(4):
            a, b, *f = (random.randrange(MODULUS) for _ in range(2 + MODULUS))
            names = {CONSTANTS[0].name: a, CONSTANTS[1].name: b, Uninterpreted(SpecVariable("f")): f}
            assert value(new, names) == value(old, names), old
    assert changed > 10


@pytest.mark.parametrize(
    ("size", "claim", "is_true"),
    [
        ("size(Node) == 2", "forall a, b, c in Node: a == b or a == c or b == c", True),
        ("size(Node) < 3", "forall a, b, c in Node: a == b or a == c or b == c", True),
        ("2 >= size(Node)", "forall a, b, c in Node: a == b or a == c or b == c", True),
        ("size(Node) == 2", "forall a in Node: exists b in Node: a != b", True),
        ("size(Node) <= 3", "forall a, b, c in Node: a == b or a == c or b == c", False),
        ("size(Node) >= 2", "forall a, b, c in Node: a == b or a == c or b == c", False),
        ("size(Node) <= 2", "forall a in Node: exists b in Node: a != b", False),
    ],
)
def test_the_size_of_a_sort_says_how_many_elements_differ(size, claim, is_true):
    text = f"spec S\nsort Node\nassume {size}\nstate on: Bool = true\naction a\n    on := not on\n"
    with solving_here():
        found = verdict(f"{text}invariant I\n    on or {claim}\n")
    assert (found.assurance is Assurance.PROVED) == is_true
