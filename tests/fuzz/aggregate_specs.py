"""Random specs whose properties sum, count and quantify over all nodes.

Most steps are silent, so the reduced search has few states with large products. Each goal combines several conditions,
so that few elements show it.
"""

from collections.abc import Sequence
from random import Random

from tests.fuzz.generate import indented

GOALS = 10


def aggregates_text(seed: int, number: int) -> str:
    return _Aggregates(Random(f"aggregates {seed} {number}")).text()


class _Aggregates:
    """`risks` is the chance of an operation that may be undefined. `nodes` are the names of nodes in scope."""

    def __init__(self, random: Random) -> None:
        self.random = random
        self.risks = random.choice([0, 0, 0, 0.02, 0.06])
        self.names = 0
        self.in_step = False

    def one(self, *choices: str) -> str:
        return self.random.choice(choices)

    def chance(self, probability: float) -> bool:
        return self.random.random() < probability

    def fresh(self) -> str:
        self.names += 1
        return f"n{self.names}"

    def text(self) -> str:
        lines = ["spec Random", f"{self.one('sort', 'order')} Node", "sort Disk", "quorum Majority of Node"]
        lines += ["constant special: Node", "message Mark(level: 0..2) from Node"]
        lines += ["network lossy, duplicating, reordering", "state limit: 0..2 = 1", "role Node", *self.node()]
        lines += ["role Disk", *indented(["durable full: Bool = false", "action fill", "    full := true"])]
        lines += ["action relax", "    limit := 2"] * self.chance(0.3)
        lines += ["define high = {n in Node | n.level >= limit}", "define load = sum n in Node: n.level"]
        lines += ["define above(k in 0..2) = size({n in Node | n.level > k})"]
        lines += ["define share(k in 0..9, n in Node) = if n.up then k else n.level"]
        for i in range(GOALS):
            lines += self.goal(i)
        sizes = ["Node = 3", f"Disk = {self.one('1', '2')}", "allow deadlock"]
        return "\n".join([*lines, "instance small", *indented(sizes), ""])

    def node(self) -> list[str]:
        guards = ("level < 2", "level < 2", "level < 2 and up", "level < (if self == special then 1 else 2)")
        lines = ["durable level: 0..2 = 0", "durable up: Bool = true"]
        lines += ["action climb", *indented([f"require {self.one(*guards)}", "level := level + 1"])]
        falls = self.one("up", "level != 1", "self != special", "level > 0")
        lines += ["action fall", *indented([f"require {falls}", "up := false"])]
        marks = self.one("level == 1", "level == 2 and not up", "level == 0")
        lines += ["action mark", *indented([f"require self == special and {marks}", "send Mark(level)"])]
        return indented(lines)

    def goal(self, number: int) -> list[str]:
        kind = self.one("reachable", "reachable", "invariant", "invariant", "step")
        self.in_step = kind == "step"
        nodes = [self.fresh() for _ in range(self.random.choice([0, 0, 1, 1, 2]))]
        parts = [self.formula(nodes, 2) for _ in range(self.random.randint(1, 2))]
        last = self.number(nodes, 1)
        if nodes and self.chance(0.6):  # only counts relate these nodes to the others
            parts, last = [self.one(f"{self.count(nodes)} == 1", self.atom(nodes), "load > 1")], self.count(nodes)
        parts += [f"{name} {test} special" for name, test in zip(nodes, ("==", "!="), strict=False) if self.chance(0.7)]
        situation = " and ".join([*parts, f"{last} == {self.one('1', '1', '2', '2', '3')}"])
        situation = f"exists {', '.join(nodes)} in Node: {situation}" if nodes else situation
        if kind == "step":
            return [f"step G{number}", f"    load != old(load) => not ({situation})"]
        return [f"{kind} G{number}", f"    {situation}" if kind == "reachable" else f"    not ({situation})"]

    def formula(self, nodes: Sequence[str], depth: int) -> str:
        if self.in_step and self.chance(0.15):
            self.in_step = False
            inner, self.in_step = self.formula(nodes, depth), True
            return f"old({inner})"
        if nodes and (not depth or self.chance(0.5)):
            return self.atom(nodes)
        if self.chance(0.25):
            operator = self.one("and", "or", "=>", "=>", "<=>")
            return f"({self.formula(nodes, depth)} {operator} {self.formula(nodes, max(0, depth - 1))})"
        if self.chance(0.5):
            other = self.number(nodes, depth) if self.chance(0.2) else self.one("0", "1", "2", "2", "3", "4")
            return f"{self.number(nodes, depth)} {self.one('==', '==', '==', '<', '>')} {other}"
        return self.one("", "", "", "not ") + f"({self.quantified(nodes, depth)})"

    def quantified(self, nodes: Sequence[str], depth: int) -> str:
        n, m, kind = self.fresh(), self.fresh(), self.one("forall", "exists")
        inner, pair = (self.formula((*nodes, *names), max(0, depth - 1)) for names in ([n], [n, m]))
        return self.one(
            f"{kind} {self.choice(n)}: {inner}",
            f"{kind} {self.choice(n)}: {inner}",
            f"{kind} {n}, {m} in Node: {pair}",
            f"{kind} {n} in Node: {self.one('forall', 'exists')} {m} in Node where {m} != {n}: {pair}",
            f"{kind} {m} in Majority: {self.one('forall', 'exists')} {n} in {m}: {inner}",
            f"exists {m} in Majority: {m} subset {{{n} in Node | {inner}}}",
            f"{kind} {m} in 0..2: exists {n} in Node: {n}.level == {m} and {inner}",
            f"{kind} {n} in Node: {inner} or {kind} {m} in Disk: {m}.full",
            f"{kind} {m} in Disk: {m}.full",
        )

    def choice(self, n: str) -> str:
        m = self.fresh()
        domain = self.one("Node", "Node", "Node", "high", f"{{{m} in Node | {self.atom([m])}}}", "high union {special}")
        return f"{n} in {domain}" + f" where {self.atom([n])}" * self.chance(0.25)

    def number(self, nodes: Sequence[str], depth: int) -> str:
        n, m = self.fresh(), self.fresh()
        term, test = self.term((*nodes, n)), self.formula((*nodes, n), max(0, depth - 1))
        values = f"{{{term} for {n} in Node{f' where {n}.up' * self.chance(4 * self.risks)}}}"
        return self.one(
            f"(sum {self.choice(n)}: {term})",
            f"(sum {self.choice(n)}: {term})",
            f"size({{{n} in Node | {test}}})",
            f"size({{{n} in Node | {test}}})",
            f"size({values})",
            f"({self.one('max', 'min')} {m} in {values})",
            f"(sum {n}, {m} in Node where {n}.level < {m}.level: 1)",
            f"(fold {m} in 0..1 from t{m} = 0: 2 * t{m} + above({m}))",
            self.one("load", "size(high)", "above(0)", "above(limit)", "above(size(high))"),
        )

    def count(self, nodes: Sequence[str]) -> str:
        n = self.fresh()
        related = f"{n}.level {self.one('<', '>', '==')} {self.one(*nodes)}.level"
        return f"size({{{n} in Node | {self.one(related, self.atom((*nodes, n)))}}})"

    def term(self, nodes: Sequence[str]) -> str:
        n = nodes[-1]
        if self.chance(2 * self.risks):
            return self.one(f"2 / {n}.level", f"share(2 / (2 - {n}.level), {n})", f"share(2 / (2 - limit), {n})")
        others = (f"share({self.one('1', 'limit', f'{nodes[0]}.level')}, {n})", f"{n}.level * {nodes[0]}.level")
        return self.one(f"{n}.level", f"1 - {n}.level", f"(if {self.atom(nodes)} then 1 else 0)", *others)

    def atom(self, nodes: Sequence[str]) -> str:
        n, other = nodes[-1], self.one(*nodes[:-1] * 3, "special")
        if self.chance(self.risks):
            return f"2 / ({n}.level + (if {other}.up then 1 else 0)) == {self.one('0', '1', '2')}"
        return self.one(
            f"{n}.up",
            f"not {n}.up",
            f"{n}.level {self.one('==', '!=', '<', '>=')} {self.one('1', '2', 'limit', f'{other}.level')}",
            f"{n}.level {self.one('==', '!=', '<', '>=')} {self.one('1', '2', 'limit', f'{other}.level')}",
            f"({n} == {other} or {n}.up != {other}.up)",
            f"{n}.up" if self.in_step or self.chance(0.8) else f"(sent Mark({n}.level))",
        )
