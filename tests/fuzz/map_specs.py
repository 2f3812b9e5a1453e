"""Random specs with sparse maps. Their key types are small, so the same spec with total maps can be explored too."""

from random import Random

from tests.fuzz.generate import indented

KEYS = {
    "Note": ("idle", "ping(n)", "pong(turn)"),
    "Pair": ("Pair(n, 0)", "Pair(n, turn)", "Pair(n, 1 - turn)"),
    "Note?": ("none", "ping(n)", "idle"),
    "Set[Node]": ("{}", "{n}", "{o in Node | o != n}"),
    "Seq[0..2, Node]": ("[]", "[n]", "[n, n]"),
    "Map[Set[Node], Bool]": ("[]", "[s in {{n}} -> true]"),
    "Set[0..1]": ("{}", "{turn}", "{0, 1}"),
    "Seq[0..1, 0..1]": ("[]", "[turn]"),
}
STRAY = {
    "Note": ("Note", "pong(turn + 1)"),
    "Pair": ("Pair", "Pair(n, 2 * turn)"),
    "Note?": ("Note?", "pong(0 - turn)"),
    "Set[0..1]": ("Set[1..2]", "{turn + 1}"),
    "Seq[0..1, 0..1]": ("Seq[0..1, 0..2]", "[2 * turn]"),
}
"""For key types with ranges: one that differs at most in its ranges, and a value that is not always a key."""

VALUES = {
    "0..2": ("0", "1", "turn + 1"),
    "-1..1": ("0", "-1", "turn"),
    "(0..1)?": ("none", "0", "turn"),
    "Bool": ("false", "true"),
    "Node?": ("none", "n"),
    "Set[Node]": ("{}", "{n}"),
    "Seq[0..70, Node]": ("[]", "[n]"),
    "Map[Note, 0..1]": ("[]", "[x in {ping(n)} -> turn]"),
}
"""For each type, some values. The first one is the default."""

PLACES = ("shared", "n.own", "box.content")


def maps_text(seed: int, number: int) -> str:
    """The text of a spec with one instance."""
    return _Writer(Random(f"maps {seed} {number}")).spec()


class _Writer:
    def __init__(self, random: Random) -> None:
        self.random = random
        self.keys, self.values = random.choice([*KEYS]), random.choice([*VALUES])
        self.default, self.names = VALUES[self.values][0], 0
        self.lists_keys = not self.keys.startswith("Map")  # compiled code does not go through all such maps
        self.strays = self.keys in STRAY and random.random() < 0.7

    def one(self, *options: str) -> str:
        return self.random.choice(options)

    def name(self) -> str:
        self.names += 1
        return f"k{self.names}"

    def key(self) -> str:
        if self.strays and self.random.random() < 0.15:
            return "stray(n)"
        return f"key{self.random.randrange(len(KEYS[self.keys]))}(n)"

    def value(self) -> str:
        return self.one(*VALUES[self.values], VALUES[self.values][1], f"{self.one(*PLACES)}[{self.key()}]")

    def some_keys(self) -> str:
        own = f"keys({self.one(*PLACES, *['other'] * self.strays)})"
        return self.one(own, f"{{{self.key()}}}", f"{own} {self.one('union', 'minus')} {{{self.key()}}}")

    def map(self, depth: int = 1) -> str:
        k, place = self.name(), self.one(*PLACES)
        inner = self.map(depth - 1) if depth else place
        test = self.one(f"{k} == {self.key()}", f"turn == 0 and {k} in {self.some_keys()}")
        test = self.one(test, test, f"{k} != {self.key()}") if self.lists_keys else test
        return self.one(
            self.one("[]", place),
            f"[{k} in {self.some_keys()} -> {self.one(self.value(), f'{place}[{k}]')}]",
            f"[{k} in {self.keys} -> if {test} then {self.value()} else {self.one(self.default, f'{place}[{k}]')}]",
            f"updated({inner}, {self.key()}, {self.value()})",
            self.one(f"merge({inner}, {place})", f"merge({place}, {inner})"),
        )

    def condition(self) -> str:
        k, place = self.name(), self.one(*PLACES)
        term = f"{place}[{k}]" if self.values in ("0..2", "-1..1") else "1"
        return self.one(
            f"{self.key()} not in keys({place})",
            f"{place} {self.one('==', '!=')} {self.map(0)}",
            f"(forall {k} in {self.some_keys()}: {place}[{k}] != {self.value()})",
            f"({self.one('forall', 'exists')} {k} in {self.keys} where {place}[{k}] != {self.default}: rank[{k}] == 1)",
            f"(sum {k} in keys({place}): {term}) < 2",
            f"rank[{self.key()}] == 1",
        )

    def statement(self) -> list[str]:
        k, place = self.name(), self.one(*PLACES)
        return self.one(
            f"{place} := {self.map()}",
            f"{place}[{self.key()}] := {self.value()}",
            f"forall {k} in {self.some_keys()}: {place}[{k}] := {self.value()}",
            f"pick {k} in keys({place})\n{place}[{k}] := {self.value()}",
            f"require {self.condition()}\n" + self.one("turn := 1 - turn", f"rank[{self.key()}] := 2"),
        ).splitlines()

    def other_keys(self) -> list[str]:
        keys, stray = STRAY[self.keys]
        lines = [f"state other: Map[{keys}, Bool] = []", f"define stray(n in Node): {keys} = {stray}"]
        lines += ["action mark(n in Node)", "    turn := 1 - turn"]
        lines += [f"    other[{'key1' if keys == self.keys else 'stray'}(n)] := true"]
        return [*lines, "invariant Apart", f"    not exists k in {self.keys}: k in keys(other)"]

    def spec(self) -> str:
        type_ = f"Map[{self.keys}, {self.values}]"
        lines = ["spec Random", "sort Node", "enum Note = idle, ping(node: Node), pong(bit: 0..1)"]
        lines += ["record Pair(node: Node, bit: 0..1)", f"record Box(content: {type_})", "state turn: 0..1 = 0"]
        lines += [f"state shared: {type_} = []", "state box: Box = Box([])"]
        ranks = self.one(f"(0..2)?] = [k in {self.keys} -> 1]", "0..2] = []", f"1..2] = [k in {self.keys} -> 1]")
        ranks = ranks if self.lists_keys else "0..2] = []"
        lines += [f"state rank: Map[{self.keys}, {ranks}", "role Node", f"    durable own: {type_} = []"]
        lines += [f"define key{i}(n in Node): {self.keys} = {key}" for i, key in enumerate(KEYS[self.keys])]
        lines += ["action put(n in Node)", f"    {self.one(*PLACES)}[{self.key()}] := {VALUES[self.values][1]}"]
        lines += self.other_keys() if self.strays else []
        for i in range(2):
            lines += [f"action a{i}(n in Node)", *indented([*self.statement(), *self.statement()])]
            lines += [f"invariant I{i}", f"    forall n in Node: {self.condition()}"]
        return "\n".join([*lines, "instance small", "    Node = 2", "    allow deadlock"]) + "\n"
