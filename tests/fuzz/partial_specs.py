"""Random specs about operations that can be undefined: `max` and `min`, `the`, and arguments of definitions.

Some steps need three nodes, and the instance has two. So a claim can be true in small instances and false in others.
"""

from collections.abc import Iterator
from random import Random

HEAD = "spec Random\nsort Node\norder Time from zero\n"
SEEN = "state seen: Map[Node, Set[Time]] = [x in Node -> {zero}]"
THREE = "require n != a and n != b and a != b"
ENDED = "forall t in Time: t <= now"

CONTAINERS = (
    ("Time?", "zero", "none", "the held"),
    ("Set[Time]", "{zero}", "{}", "(max w in held)"),
    ("Set[Time]", "{zero}", "{}", "(min w in held)"),
)
"""A type, a value with an element, the value without one, and the partial operation that gives the element."""


def extremes_text(seed: int, number: int) -> str:
    return HEAD + "\n".join(_Extremes(Random(f"extremes {seed} {number}")).lines()) + "\n"


def arguments_text(seed: int, number: int) -> str:
    return HEAD + "\n".join(_Arguments(Random(f"arguments {seed} {number}")).lines()) + "\n"


class Choices:
    def __init__(self, random: Random) -> None:
        self.random = random

    def one(self, *choices: str) -> str:
        return self.random.choice(choices)

    def chance(self, probability: float = 0.5) -> bool:
        return self.random.random() < probability

    def instance(self) -> list[str]:
        return ["instance i", "    Node = 2", f"    Time = {self.one('2', '3')}", "    allow deadlock"]


class SetsOfTimes(Choices):
    """Phrases about `seen`, which has a set of times for each node."""

    def extreme(self, node: str) -> str:
        """The greatest or least element of a set that depends on the node, and that may be empty."""
        own, word = f"seen[{node}]", self.one("max", "max", "min")
        domains = [own] * 6 + [f"({own} union {{zero}})", f"Time where w == zero or w in {own}"]
        domains += [f"{own} where w != zero", f"Time where w in {own}", f"{own} by w"]
        return f"({word} w in {self.one(*domains)})"

    def about_sets(self) -> str:
        """A clause that needs the sets to have an element, or one that says so."""
        own = "seen[x]"
        return self.one(
            f"forall x in Node: {self.extreme('x')} in {own}",
            f"forall x in Node: {self.extreme('x')} in {own}",
            f"forall x in Node: {own} != {{}} => {self.extreme('x')} in {own}",
            f"forall x in Node, t in {own}: t {self.one('<=', '>=')} {self.extreme('x')}",
            f"forall x in Node: zero <= {self.extreme('x')}",
            f"forall x, y in Node: {self.extreme('x')} <= {self.extreme('y')}",
        )

    def changes(self) -> Iterator[str]:
        """A step that adds to a set, and often one that can empty it."""
        own = "seen[n]"
        yield from ("action add(n in Node, t in Time)", f"    {own} := {own} union {{t}}")
        if self.chance(0.7):
            yield "action drop(n, a, b in Node)"
            yield from [f"    {THREE}"] * self.chance(0.7)
            yield from [f"    require exists t in {own}: t != zero"] * self.chance()
            less = f"{own} minus {{{self.extreme('n')}}}"
            yield f"    {own} := {self.one('{}', '{}', less, '{zero}')}"


class _Extremes(SetsOfTimes):
    """A map of extremes is stored, put into a set, or sent. The claims are about the entries of such maps."""

    def lines(self) -> Iterator[str]:
        way = self.one("stored", "collected", "sent", "sent")
        yield SEEN
        match way:
            case "stored":
                yield "state kept: Map[Node, Time] = [x in Node -> zero]"
                effect, every, entry = f"kept := {self.map()}", "", "kept[{}]"
            case "collected":
                yield "state kept: Set[Map[Node, Time]] = {}"
                effect, every, entry = f"kept := kept union {{{self.map()}}}", "d in kept, ", "d[{}]"
            case _:
                yield from ("message Digest(times: Map[Node, Time])", "network lossy, duplicating, reordering")
                effect, every, entry = f"send Digest({self.map()})", "d in sent Digest, ", "d.times[{}]"
        yield from self.changes()
        yield "action keep(n in Node)"
        yield from [f"    require {self.guard(way)}"] * self.chance(0.3)
        yield f"    {effect}"
        if self.chance(0.8):
            yield from ("lemma L", f"    forall x in Node: {self.one('zero in seen[x]', 'seen[x] != {}')}")
        x, y, z = map(entry.format, "xyz")
        claims = (f"{x} == {y}", f"not ({x} < {y} < {z})", f"{x} in seen[x]", f"{x} in seen[y]", f"zero <= {x}")
        yield from ("invariant P", f"    forall {every}x, y, z in Node: {self.one(*claims)}")
        yield from ("invariant Q", f"    {self.one(self.about_sets(), self.about_sets(), self.about_maps())}")
        yield from self.instance()

    def map(self) -> str:
        return f"[k in Node -> {'if k == n then zero else ' * self.chance(0.25)}{self.extreme('k')}]"

    def guard(self, way: str) -> str:
        compared = "kept" if way == "stored" else "[k in Node -> zero]"
        return self.one(f"{self.map()} {self.one('==', '!=')} {compared}", f"{self.extreme('n')} != zero")

    def about_maps(self) -> str:
        """Maps of extremes that are compared, and extremes in the key of a map or of another extreme."""
        maxima = f"[k in Node -> {self.extreme('k')}]"
        return self.one(
            f"{maxima} == [k in Node -> {self.one('zero', self.extreme('k'))}]",
            f"exists t in Time: {maxima} == [k in Node -> t]",
            f"forall x in Node: [t in Time -> t in seen[x]][{self.extreme('x')}]",
            f"forall x in Node: (max y in {{x}} by {self.extreme('y')}) == x",
            f"forall x in Node: (max u in seen[x] by min v in Time where u <= v) {self.one('==', '<=')} "
            + self.extreme("x"),
        )


class _Arguments(Choices):
    """Steps in which an operation may be undefined, unless its value is not needed or the step is disabled first."""

    def __init__(self, random: Random) -> None:
        super().__init__(random)
        self.type, self.full, self.empty, self.element = random.choice(CONTAINERS)

    def lines(self) -> Iterator[str]:
        yield f"state held: {self.type} = {self.one(self.empty, self.full, self.full, self.full)}"
        yield "state shut: Bool = false"
        yield from (f"state {name}: Time = zero" for name in ("now", "u", "v"))
        for i in range(2):
            yield f"define d{i}(t in Time) = {self.body(i)}"
        yield from ("action tick", "    now := now.next", f"    if {self.one(ENDED, ENDED, ENDED, 'shut')}")
        yield f"        held := {self.empty}"
        yield from ("action use(n, a, b in Node)", *[f"    {THREE}"] * self.chance(0.7))
        yield from [f"    require {self.one(f'held != {self.empty}', 'not shut')}"] * self.chance(0.2)
        yield from (f"    {effect}" for effect in self.effects())
        yield from ("invariant P", f"    held == {self.empty} => {self.one(ENDED, ENDED, 'true')}")
        yield from ("invariant Q", f"    {self.one('u == zero', 'u <= now', 'v <= now', 'zero <= v')}")
        yield from self.instance()

    def effects(self) -> list[str]:
        """Later ones read what earlier ones assign. `now.next` disables the step at the end of the order."""
        effects = [f"shut := {self.one('true', 'true', 'not shut')}", f"u := {self.value()}", "now := now.next"]
        effects += [f"v := {self.one('now', 'now', 'u', self.value())}"]
        kept = [effect for effect in effects if self.chance(0.8)] or effects
        return self.random.sample(kept, len(kept)) if self.chance(0.4) else kept

    def body(self, earlier: int) -> str:
        """It reads the state, and may not need its parameter."""
        inner = self.one("t", *["d0(t)"] * earlier)
        return self.one(
            f"if shut then zero else {inner}",
            f"if shut then {inner} else now",
            f"if held == {self.empty} then now else {inner}",
            f"max(now, {inner})",
            "now",
        )

    def value(self) -> str:
        partial = self.one(*[self.element] * 4, "now.next", "now.prev")
        return self.one(partial, f"d0({partial})", f"d1({partial})")
