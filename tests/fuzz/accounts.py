"""The accounts of a comparison: which pairs of features each engine has decided, and what was not compared."""

import re
from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from enum import StrEnum
from itertools import combinations_with_replacement

from tests.fuzz.features import Feature


class Engine(StrEnum):
    INTERPRETER = "interpreter"
    NATIVE = "native"
    EVALUATOR = "evaluator"
    DISK = "disk"
    REDUCED = "reduced"
    HUNT = "hunt"
    PROVER = "prover"
    BOUNDED = "bounded model checking"
    EXPORT = "export"


Pair = frozenset[Feature]
"""Two features, or one that is paired with itself."""


def pairs(features: Iterable[Feature]) -> list[Pair]:
    return [Pair(pair) for pair in combinations_with_replacement(sorted(features), 2)]


def named(pair: Pair) -> str:
    return " with ".join(sorted(pair))


@dataclass(frozen=True)
class Decided:
    """An engine gave a result for a spec with these features, and this result was compared."""

    engine: Engine
    features: frozenset[Feature]


@dataclass(frozen=True)
class Skipped:
    """A comparison, or a part of it, did not take place."""

    reason: str


@dataclass(frozen=True)
class Excused:
    """Two results differ in a way that is allowed."""

    reason: str


Entry = Decided | Skipped | Excused


class Accounts:
    """`decided` counts results by engine and pair. `omitted` counts the other entries by check."""

    def __init__(self) -> None:
        self.decided: dict[Engine, Counter[Pair]] = {engine: Counter() for engine in Engine}
        self.omitted: Counter[tuple[str, Skipped | Excused]] = Counter()

    def enter(self, check: str, entries: Iterable[Entry]) -> None:
        """Add the entries of one check about one spec. Equal ones count once."""
        for entry in set(entries):
            if isinstance(entry, Decided):
                self.decided[entry.engine].update(pairs(entry.features))
            else:
                self.omitted[check, type(entry)(_general(entry.reason))] += 1

    def omissions(self) -> Iterator[str]:
        for (check, entry), count in sorted(self.omitted.items(), key=lambda item: (item[0][0], -item[1])):
            yield f"{check:<36}{count:>6} {type(entry).__name__.lower()}: {entry.reason}"


def _general(reason: str) -> str:
    """The reason without positions, and without the numbers in the names of random specs."""
    return re.sub(r"`[A-Za-z.]+\d+`", "`…`", re.sub(r" \(\S+:\d+\)", "", reason))
