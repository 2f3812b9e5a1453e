"""Random specs that `choose` among values of a random type, and mix options and sequences of different bounds."""

from collections.abc import Callable
from random import Random

Kind = tuple[str, Callable[[], str]]
"""A type, and a source of expressions for its values. They can use the node `n` and the quorum `q`."""


def choices_text(seed: int, number: int) -> str:
    return _Choices(Random(f"choices {seed} {number}")).text()


class _Choices:
    def __init__(self, random: Random) -> None:
        self.random = random
        self.declared: list[str] = []
        self.names = 0

    def one(self, *choices: str) -> str:
        return self.random.choice(choices)

    def fresh(self) -> int:
        self.names += 1
        return self.names

    def scalar(self) -> Kind:
        kinds = [("Node", "n"), ("Node", "n"), ("Majority", "q"), ("Bool", "true false"), ("Colour", "red green blue")]
        name, values = self.random.choice([*kinds, ("-1..1", "-1 0 1"), ("0..3", "0 2 3")])
        return name, lambda: self.one(*values.split())

    def kind(self, depth: int) -> Kind:
        if not depth:
            return self.scalar()
        (item, value), (other, second), i = self.kind(depth - 1), self.scalar(), self.fresh()

        def some() -> str:
            return ", ".join(value() for _ in range(self.random.randrange(3)))

        match self.one("option", "record", "record", "union", "set", "sequence", "map"):
            case "option" if not item.endswith("?"):
                return f"{item}?", lambda: self.one("none", value(), value())
            case "union":
                self.declared.append(f"enum Union{i} = up{i}(z: {item}, a: {other}), down{i}(a: {other})")
                return f"Union{i}", lambda: self.one(f"up{i}({value()}, {second()})", f"down{i}({second()})")
            case "set":
                return f"Set[{item}]", lambda: f"{{{some()}}}"
            case "sequence":
                return f"Seq[0..2, {item}]", lambda: f"[{some()}]"
            case "map":
                key, special = self.random.choice([("Node", "n"), ("Bool", "true"), ("Set[Node]", "{n}")])
                return (
                    f"Map[{key}, {item}]",
                    lambda: f"[k{i} in {key} -> if k{i} == {special} then {value()} else {value()}]",
                )
            case _:
                self.declared.append(f"record Record{i}(z: {item}, a: {other})")
                return f"Record{i}", lambda: f"Record{i}({value()}, {second()})"

    def text(self) -> str:
        name, value = self.kind(self.random.choice([0, 1, 1, 2]))
        lines = ["spec Random", f"{self.one('sort', 'sort', 'order')} Node", "quorum Majority of Node"]
        lines += ["enum Colour = red, green, blue", *self.declared, f"state pool: Set[{name}] = {{}}"]
        lines += [f"state got: {name.removesuffix('?')}? = none", "state turn: 0..3 = 0"]
        lines += ["state short: Seq[0..1, Bool] = []", f"state long: Seq[0..{self.one('2', '2', '3')}, Bool] = []"]
        lines += ["define best = choose x in pool"]
        for i in range(3):
            lines += [f"action add{i}(n in Node, q in Majority)", "    require turn < 2", "    turn := turn + 1"]
            lines += [f"    pool := pool union {{{value()}}}"]
        lines += ["action take", f"    require turn == 2 and {self.one('true', 'pool != {}', 'pool != {}')}"]
        lines += [f"    got := {self.one(*['best'] * 5, 'choose x in pool where x != best')}", "    turn := 3"]
        lines += [f"    long := {self.one('short + [true]', 'append(short, true)', '[true, false] + short', 'short')}"]
        lines += [f"    short := {self.one('long', '[true]', '[]', '[]')}"]
        claims = [
            "turn == 3 => got in pool",
            "turn == 3 => pool != {} and got == choose y in pool union pool",
            "pool == {} or best == choose y in pool where y in pool",
            "short == long or turn == 3",
            "long not in {short} or turn < 3",
            f"forall n in Node, q in Majority: forall v in pool intersect {{{value()}}}: best == v",
            f"forall n in Node, q in Majority: pool == {{}} or best not in pool intersect {{{value()}}}",
            "forall n in Node: Node == {n} or (choose m in Node minus {n}) != n",
        ]
        for i, claim in enumerate(self.random.sample(claims, 4)):
            lines += [f"invariant Claim{i}", f"    {claim}"]
        return "\n".join([*lines, "instance small", "    Node = 3", "    allow deadlock", ""])
