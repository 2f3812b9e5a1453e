"""Random claims about the sizes and sums of sets that differ in a few elements."""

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


SUMS = (
    "(sum n in SET: 1)",
    "(sum n in SET: if n in b then 2 else 0)",
    "(sum n in SET: if n in b then 1 else -1)",
    "(sum n in SET where n not in b: 2)",
    "(sum n in SET, m in b: 1)",
    "(sum i in 1..2: if x in SET then i else 0)",
    "size({p in Pair | p.left in SET and p.right == y})",
    "size({p in Pair | p.left in SET and p.right == p.left})",
)


def sums_text(seed: int, number: int) -> str:
    random = Random(f"sums {seed} {number}")
    lines = ["spec Random", "sort Node", "record Pair(left: Node, right: Node)"]
    lines += ["state a: Set[Node] = any", "state b: Set[Node] = any"]
    for i in range(3):
        total = random.choice(SUMS)
        left, right = (each.join(total.split("SET")) for each in (f"({s})" for s in random.sample(SETS[:8], 2)))
        claim = f"{left} {random.choice(('==', '<=', '<='))} {right} + {random.choice(('0', '1', '2', 'size(Node)'))}"
        lines += [f"invariant P{i}", f"    forall x, y in Node: {random.choice(GUARDS)} => {claim}"]
    return "\n".join([*lines, "instance i", "    Node = 1", ""])
