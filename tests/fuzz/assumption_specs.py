"""Random assumptions at the edge of a contradiction. Arithmetic says on which side each is, without the checker."""

import random
from collections.abc import Callable
from dataclasses import dataclass


@dataclass(frozen=True)
class Condition:
    """A formula about a table `w` of this `type`. It is `possible` exactly if some instance has such a table."""

    type: str
    formula: str
    possible: bool
    declarations: str = ""


def rising(size: int, slack: int) -> Condition:
    formula = f"forall i in 1..{size - 1}: w[i] < w[i + 1]"
    return Condition(f"Map[1..{size}, 1..{size + slack}]", formula, slack >= 0)


def summed(size: int, slack: int) -> Condition:
    """Only the enum changes with the slack, and the solver's text does not have its size."""
    zones = ", ".join(f"z{n}" for n in range(size + slack))
    return Condition("1..2", f"(sum z in Zone: w) >= {2 * size}", slack >= 0, f"enum Zone = {zones}\n")


def counted(size: int, slack: int) -> Condition:
    return Condition(f"Set[1..{3 * size}]", f"size(w) >= {3 * size - slack}", slack >= 0)


def far(size: int, slack: int) -> Condition:
    """The contradiction is at a key that the spec does not name."""
    formula = f"forall i in 0..{4 * size}: i * i == {(size + 2) ** 2} => w[i] > {size + 1}"
    return Condition(f"Map[0..{4 * size}, 0..{size + 2 + slack}]", formula, slack >= 0)


def meeting(size: int, slack: int) -> Condition:
    """Any two sets meet, unless one is small enough. The empty set is."""
    where = "w subset a and w subset b" if slack >= 0 else "a subset w"
    return Condition("Set[Node]", f"forall a, b in Set[Node] where {where}: a intersect b != {{}}", slack >= 0)


def injective(size: int, slack: int) -> Condition:
    formula = "size(Node) >= 3 and (forall m, n in Node: w[m] == w[n] => m == n)"
    return Condition(f"Map[Node, {size}..{size + 2 + slack}]", formula, slack >= 0)


FAMILIES: tuple[Callable[[int, int], Condition], ...] = (rising, summed, counted, far, meeting, injective)

_STEP = "state done: Bool = false\naction finish\n    fair\n    done := true\n"
_SAFE = "step Stays\n    old(done) => done\n"
_RANKING = "proof Done\n    decreases {b in Bool | not done}\n"

PLACES = {
    "assume": "constant w: {type}\nassume {formula}\n{safe}",
    "initially": "state w: {type} = any\ninitially {formula}\n{safe}",
    "assuming": "state w: {type} = any\nliveness Done\n    assuming {formula}\n    eventually done\n{ranking}",
    "premise": "constant w: {type}\nliveness Done\n    ({formula}) leads to done\n{ranking}",
}


def edits(seed: int, number: int) -> list[tuple[str, bool]]:
    """Versions of one spec, each with whether its assumptions can be true. All else about its property is provable."""
    chance = random.Random(f"assumptions {seed} {number}")
    family = FAMILIES[number % len(FAMILIES)]
    place, size = chance.choice([*PLACES.values()]), chance.randrange(3, 7)
    found = []
    for slack in (chance.choice([0, 1]), -1, 0):
        each = family(size, slack)
        rest = place.format(type=each.type, formula=each.formula, safe=_SAFE, ranking=_RANKING)
        found.append((f"spec Random\nsort Node\n{each.declarations}{_STEP}{rest}", each.possible))
    return found
