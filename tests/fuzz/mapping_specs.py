"""Random specs that refine a spec in `abstract/`. Their mappings compute the images, and are right only sometimes."""

from collections.abc import Iterator
from random import Random

from tests.fuzz.partial_specs import HEAD, SEEN, SetsOfTimes


def mappings_text(seed: int, number: int) -> str:
    return HEAD + "\n".join(_Mappings(Random(f"mappings {seed} {number}")).lines()) + "\n"


class _Mappings(SetsOfTimes):
    """Its own invariants use extremes, which the invariants of the abstract spec can make defined."""

    def lines(self) -> Iterator[str]:
        yield SEEN
        yield from self.changes()
        yield from ("invariant P", f"    {self.about_sets()}")
        yield from ["lemma L", f"    forall x in Node: {self.one('zero in seen[x]', 'seen[x] != {}')}"] * self.chance(
            0.25
        )
        yield from self.random.choice([self.growing_sets, self.growing_sets, self.clocks, self.joining])()
        yield from self.instance()

    def growing_sets(self) -> Iterator[str]:
        image = self.one(
            *["seen[x]", "{t in Time | t in seen[x]}"] * 2,
            "seen[x] union {zero}",
            "{t in seen[x] | t == zero or exists y in Node: y != x and t in seen[y]}",
            f"{{t in seen[x] | t <= {self.extreme('x')}}}",
            f"{{zero, {self.extreme('x')}}}",
        )
        yield from ("refinement R of growing_sets", f"    has = [x in Node -> {image}]")

    def clocks(self) -> Iterator[str]:
        clock = self.one(self.extreme("x"), f"if seen[x] == {{}} then zero else {self.extreme('x')}")
        latest = self.one(
            *["max t in Time where t == zero or exists y in Node: t in seen[y]"] * 3,
            "max t in Time where exists y in Node: t in seen[y]",
            "max t in Time where forall y in Node: t in seen[y]",
        )
        yield from ("refinement R of clocks", f"    clock = [x in Node -> {clock}]", f"    latest = {latest}")

    def joining(self) -> Iterator[str]:
        tests = ("seen[x] != {zero}", "not (seen[x] subset {zero})", f"{self.extreme('x')} != zero")
        first, second = self.one(*tests), self.one(*tests)
        yield from ("refinement R of joining", f"    joined = {{x in Node | {first}}}")
        yield f"    begun = {self.one('exists', 'exists', 'forall')} x in Node: {self.one(first, first, second)}"
