"""The values of terms in the sample. A *row* is a state, with a random value for each free variable."""

import random
from collections.abc import Sequence
from functools import cache
from itertools import cycle, islice

from quorate.infer.clauses.blocks import StateBlock
from quorate.infer.clauses.derivation.terms import Term, Terms
from quorate.infer.clauses.gates import MAX_HOLES
from quorate.infer.clauses.grammar.vocabulary import ClauseGrammar
from quorate.infer.clauses.tables import NoTableFormError
from quorate.infer.clauses.wiring import CircuitTranslator

_BLOCKS = 128
"""The blocks that make up the rows. A smaller sample is repeated, with other values of the variables."""


class Columns:
    """`column` gives a signed byte for each row, or no bytes if the term has no circuit."""

    def __init__(self, terms: Terms, grammar: ClauseGrammar, blocks: Sequence[StateBlock]) -> None:
        self._terms, self._grammar, self._gates, rng = terms, grammar, blocks[0].circuit.gates, random.Random(0)
        self._blocks = [(block, rng.randbytes(MAX_HOLES)) for block in islice(cycle(blocks), _BLOCKS)]
        self._domains: dict[Term, int] = {}
        self.column, self.rows_by_value = cache(self._compute_column), cache(self._compute_rows_by_value)

    def _compute_column(self, term: Term) -> bytes:
        try:
            domains = self._domains | {x: self._grammar.domain(self._terms.binders[x].type) for x in term.variables}
            names = {x.uid: self._grammar.wire_hole(x.type, i)[0] for i, x in enumerate(domains)}
            gate = CircuitTranslator(self._gates, names).wire(term.expr)
        except NoTableFormError:
            return b""
        if len(domains) > MAX_HOLES:
            return b""
        self._domains = domains
        return b"".join(block.values(gate, [*domains.values()], picks) for block, picks in self._blocks)

    def rows_where(self, test: Term) -> int:
        """A bit for each row in which the test is true."""
        return self.rows_by_value(test).get(1, 0)

    def _compute_rows_by_value(self, term: Term) -> dict[int, int]:
        """The values of a term, each with a bit for each row that has it."""
        column = self.column(term)
        values = set(memoryview(column).cast("b"))
        return {x: int(column.translate((b"0" * (x % 256) + b"1").ljust(256, b"0")), 2) for x in values}
