"""The forms that are constant in some rows of each world. A linear hash maps exactly these to 0, but for bad luck."""

from __future__ import annotations

import random
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import islice

from quorate.infer.clauses.arithmetic.columns import Columns
from quorate.infer.clauses.arithmetic.forms import Form, forms_of, in_order, opposite
from quorate.infer.clauses.derivation.terms import Term

_MOST_HALVES = 30_000


class Conserved:
    """The search in at most `most` of the `rows`, which have a bit each. The `constants` tell the worlds apart."""

    def __init__(self, columns: Columns, constants: Sequence[bytes], rows: int, most: int) -> None:
        self._columns, chance, firsts = columns, random.Random(0), dict[tuple[int, ...], int]()
        listed = [row for row, bit in enumerate(f"{rows:0{len(constants[0])}b}") if bit == "1"]
        self._weights = {row: chance.getrandbits(48) for row in chance.sample(listed, min(most, len(listed)))}
        for row, weight in [*self._weights.items()]:
            self._weights[firsts.setdefault(tuple(each[row] for each in constants), row)] -= weight

    def hash(self, term: Term) -> int:
        column = memoryview(self._columns.of(term)).cast("b")
        return sum(weight * column[row] for row, weight in self._weights.items())

    def minimal(self, terms: Iterable[Term], longest: int, tick: Callable[[], None]) -> Iterator[Form]:
        """The minimal forms of up to four or five terms. Their halves meet in a table."""
        hashes = {x: self.hash(x) for x in terms}
        halves, found = defaultdict[int, list[Form]](list), list[set[Term]]()
        for half in islice(forms_of(hashes, *range(longest - 1)), _MOST_HALVES):
            tick()
            alike = halves[sum(sign * hashes[x] for sign, x in half)]
            if not any(each <= {x for _, x in half} for each in found):
                for other in alike:
                    used = {x for _, x in (*half, *other)}
                    if not any(each <= used for each in found):
                        found.append(used)
                        yield in_order((*other, *opposite(half)))
                alike += [half] if len(half) < 3 else []

    def with_one_of(self, many: Iterable[Term], few: Iterable[Term]) -> Iterator[Form]:
        """The forms with one of many terms, and one or two of a few."""
        by_hash, hashes = {self.hash(x): x for x in many}, {x: self.hash(x) for x in few}
        for form in forms_of(hashes, 1, 2):
            if term := by_hash.pop(sum(sign * hashes[x] for sign, x in form), None):
                yield *form, (-1, term)
