"""Random specs that change a graph, with claims about `reach` of which many are true in small graphs only."""

from random import Random

_SUCCESSORS = (
    "links[x]",
    "links[x]",
    "up[x]",
    "up[x]",
    "links[x] minus marked",
    "{y in Node | x in links[y]}",
    "{y in Node | up[y] == x}",
    "(if x in marked then up[x] else none)",
    "(if up[x] == none then {} else links[the up[x]])",
    "links[x] minus {a}",
    "the up[x]",
    "reach y in links[x] by up[y]",
)
_STARTS = ("{a}", "{a}", "{a}", "{a, b}", "links[a]", "marked")
_UPDATES = (
    "links[a] := links[a] union {b}",
    "links[a] := links[a] minus {b}",
    "links[a] := {b}",
    "up[a] := b",
    "up[a] := none",
    "up[a] := up[b]",
    "marked := marked union {b}",
    "marked := marked union SET",
)
_GUARDS = ("true", "a != b", "b in SET", "b not in SET", "b not in SET", "SET intersect marked == {}")
_CLAIMS = (
    "b in SET => a == b or b in links[a] or up[a] == b",
    "b in SET and a in marked => b in marked",
    "b in links[a] => b in SET",
    "up[b] == a => b not in SET",
    "a in links[b] => b not in SET",
    "SET subset SET",
    "size(SET) <= 2",
    "exists top in SET: up[top] == none",
    "forall c in SET: b in SET => c == b or c == a or b == a",
)


def graphs_text(seed: int, number: int) -> str:
    random = Random(f"graphs {seed} {number}")
    usual = random.choice(_SUCCESSORS)

    def one(texts: tuple[str, ...]) -> str:
        first, *rest = random.choice(texts).split("SET")
        sets = (
            f"(reach x in {random.choice(_STARTS)} by {random.choice([usual] * 40 + [*_SUCCESSORS])})" for _ in rest
        )
        return first + "".join(each + text for each, text in zip(sets, rest, strict=True))

    lines = ["spec Random", f"{random.choice(['sort', 'sort', 'order'])} Node", "state marked: Set[Node] = {}"]
    lines += [
        "state links: Map[Node, Set[Node]] = [n in Node -> {}]",
        "state up: Map[Node, Node?] = [n in Node -> none]",
    ]
    for i in range(2):
        lines += [f"action change{i}(a in Node, b in Node)", f"    require {one(_GUARDS)}", f"    {one(_UPDATES)}"]
    for i in range(2):
        lines += [f"invariant Claim{i}", f"    forall a, b in Node: {one(_CLAIMS)}"]
    return "\n".join([*lines, "instance small", "    Node = 3", "    allow deadlock", ""])
