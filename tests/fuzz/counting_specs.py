"""Random specs that compare sizes. Each state is initial, so an invariant is a claim about all sets.

The thresholds are near those of real protocols, so that many claims are true and many are false by one.
"""

from collections.abc import Sequence
from random import Random

ASSUMPTIONS = (
    "size(Node) > 3 * f",
    "size(Node) >= 3 * f",
    "size(Node) == 3 * f + 1",
    "size(Node) > 2 * f",
    "size(Node) > 4 * f",
    "size(Node) > f",
    "size(Node) <= 3",
    "size(Node) == 4 and f == 1",
)
FAULTY = ("size(faulty) <= f", "size(faulty) == f", "size(faulty) <= f + 1", "3 * size(faulty) < size(Node)")
BOUNDS = (
    "size(Node) - f",
    "size(Node) - 2 * f",
    "size(Node) / 2",
    "(size(Node) + f) / 2",
    "2 * size(Node) / 3",
    "size(Node) - size(Node) / 4",
    "size(Node)",
    "2 * f",
    "f",
    "1",
    "2",
)


def counting_text(seed: int, number: int) -> str:
    return _Counting(Random(f"counting {seed} {number}")).text()


class _Counting:
    """The third set, which is `faulty` or a variable, keeps the Venn diagram small enough to list all its cases."""

    def __init__(self, random: Random) -> None:
        self.random = random
        self.third = self.one("c", "faulty")
        extra = ("size(faulty)", "size(Node) - size(faulty)") if self.third == "faulty" else ()
        self.bounds = random.sample([*BOUNDS, *extra], 3)

    def one(self, *choices: str) -> str:
        return self.random.choice(choices)

    def text(self) -> str:
        lines = ["spec Random", "sort Node", "constant f: 0..3", f"assume {self.one(*ASSUMPTIONS)}"]
        if self.third == "faulty":
            lines += ["constant faulty: Set[Node]", f"assume {self.one(*FAULTY)}"]
        lines += [f"state {name}: Set[Node] = any" for name in ("a", "b", self.third) if name != "faulty"]
        for i in range(2):
            lines += [f"invariant P{i}", f"    forall x in Node: {self.claim()}"]
        return "\n".join([*lines, "instance i", f"    Node = {4 if '== 4' in lines[3] else 1}", ""])

    def claim(self) -> str:
        relative = self.random.random() < 0.35
        names = ["a", "b", "c"] if self.third == "c" and not relative else ["a", "b"]
        sets = names[: self.random.randint(1, len(names))] if self.random.random() < 0.5 else names[:2]
        test = self.share if relative else self.threshold
        premises = [test(s) for s in sets]
        common = " intersect ".join(sets)
        if not relative and self.random.random() < 0.5:
            common += f" minus {self.one(self.third, self.third, '{x}')}"
        conclusion = self.one(
            f"{common} != {{}}",
            f"{common} != {{}}",
            f"size({common}) >= 2",
            test(f"({common})"),
            test(f"(a union {self.one('b', '{x}')})"),
            f"not ({test('{n in Node | n not in a}')})",
        )
        return self.implication(premises, conclusion)

    def implication(self, premises: Sequence[str], conclusion: str) -> str:
        """One of several ways to say it, so that comparisons stand in all polarities."""
        given = " and ".join(premises)
        return self.one(
            f"{given} => {conclusion}",
            f"{given} => {conclusion}",
            f"not ({conclusion}) => not ({given})",
            f"if {given} then {conclusion} else true",
            f"({given}) <=> ({given} and {conclusion})",
            f"(if {given} then 1 else 0) <= (if {conclusion} then 1 else 0)",
        )

    def threshold(self, members: str) -> str:
        size, bound = f"size({members})", self.one(*self.bounds)
        return self.one(
            f"{size} > {bound}",
            f"{size} >= {bound}",
            f"{bound} < {size}",
            f"{size} == {bound} + 1",
            f"2 * {size} {self.one('>', '>=')} size(Node)",
            f"size(Node) - {size} <= f",
        )

    def share(self, members: str) -> str:
        """A test whether the members are a part of a set, which may differ from the third one by an element."""
        of = self.one(self.third, self.third, f"({self.third} union {{x}})", f"({self.third} minus {{x}})")
        size, more = f"size({members} intersect {of})", self.one(">", ">", ">", ">=")
        return self.one(
            f"2 * {size} {more} size({of})",
            f"{size} {more} size({of}) / 2",
            f"{size} {more} size({of} minus {members})",
            f"3 * size({{m in {of} | m in {members}}}) {more} 2 * size({of})",
        )
