"""Random claims that relate sizes to a variable integer, for sets that differ in a few elements."""

from __future__ import annotations

from random import Random

SETS = (
    "a",
    "b",
    "a union {x}",
    "a minus {x}",
    "a union {x, y}",
    "(a minus {x}) union {y}",
    "(a minus {y}) union {x}",
    "a intersect b",
    "{n in a | n != y}",
    "{n in Node | exists m in a: m != n}",
    "{n in Node | size(a minus {n}) < k}",
    "Node",
)
GUARDS = ("x in a", "x not in a", "y in a", "y not in a", "x != y", "a subset b", "x in b", "a == {}", "a == Node")


def counters_text(seed: int, number: int) -> str:
    random = Random(f"counters {seed} {number}")
    lines = ["spec Random", "sort Node", "state a: Set[Node] = any", "state b: Set[Node] = any"]
    for i in range(3):
        before, after = random.sample(SETS, 2)
        given = " and ".join([*random.sample(GUARDS, 2), f"size({random.choice(('a', before))}) == k"])
        claim = f"size({after}) {random.choice(('==', '<=', '>='))} {random.choice(('k - 1', 'k', 'k + 1'))}"
        lines += [f"invariant P{i}", f"    forall x, y in Node, k in 0..4: {given} => {claim}"]
    return "\n".join([*lines, "instance i", "    Node = 1", ""])
