"""The forms that are constant in some rows of each valuation.

A linear hash maps exactly these to 0, but for bad luck.
"""

import random
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import islice

from quorate.infer.clauses.arithmetic.columns import Columns
from quorate.infer.clauses.arithmetic.forms import Form, forms_of, negate_form, sort_form
from quorate.infer.clauses.derivation.terms import Term

_MAX_HALVES = 30_000


class ConservedFormSearch:
    """The search in at most `most` of the `rows`, which have a bit each. The `constants` distinguish the valuations."""

    def __init__(self, columns: Columns, constants: Sequence[bytes], rows: int, most: int) -> None:
        self._columns, rng, firsts = columns, random.Random(0), dict[tuple[int, ...], int]()
        listed = [row for row, bit in enumerate(f"{rows:0{len(constants[0])}b}") if bit == "1"]
        self._weights = {row: rng.getrandbits(48) for row in rng.sample(listed, min(most, len(listed)))}
        for row, weight in [*self._weights.items()]:
            self._weights[firsts.setdefault(tuple(each[row] for each in constants), row)] -= weight

    def linear_hash(self, term: Term) -> int:
        column = memoryview(self._columns.column(term)).cast("b")
        return sum(weight * column[row] for row, weight in self._weights.items())

    def minimal_forms(self, terms: Iterable[Term], longest: int, tick: Callable[[], None]) -> Iterator[Form]:
        """The minimal forms of up to four or five terms. Their halves meet in a table."""
        hashes = {x: self.linear_hash(x) for x in terms}
        halves, found = defaultdict[int, list[Form]](list), list[set[Term]]()
        for half in islice(forms_of(hashes, *range(longest - 1)), _MAX_HALVES):
            tick()
            alike = halves[sum(sign * hashes[x] for sign, x in half)]
            if not any(each <= {x for _, x in half} for each in found):
                for other in alike:
                    used = {x for _, x in (*half, *other)}
                    if not any(each <= used for each in found):
                        found.append(used)
                        yield sort_form((*other, *negate_form(half)))
                alike += [half] if len(half) < 3 else []

    def forms_with_one_of(self, many: Iterable[Term], few: Iterable[Term]) -> Iterator[Form]:
        """The forms with one of many terms, and one or two of a few."""
        by_hash, hashes = {self.linear_hash(x): x for x in many}, {x: self.linear_hash(x) for x in few}
        for form in forms_of(hashes, 1, 2):
            if term := by_hash.pop(sum(sign * hashes[x] for sign, x in form), None):
                yield *form, (-1, term)
