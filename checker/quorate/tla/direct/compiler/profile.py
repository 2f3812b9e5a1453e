"""Chooses the nodes that are worth compiling, from the counts of their calls."""

from array import array

from quorate.tla.direct.compiler.terms import find_recursive, find_statements_within, read_terms
from quorate.tla.direct.encoding.image import CallCounts, Image, Omissions
from quorate.tla.direct.model.graph import REGISTERS, Code


class Profiler:
    """Knows the `numbers` of the nodes whose calls are counted.

    A counting function has a frame on the stack, so nodes that can nest without a bound get none.
    """

    def __init__(self, image: Image) -> None:
        terms = read_terms(image)
        nesting = find_recursive(terms) | find_statements_within(terms, Code.EACH)
        counted = [
            each
            for each in terms
            if (each.reads or each.is_statement) and each.code not in (*REGISTERS, Code.LIST) and each not in nesting
        ]
        self.numbers = array("I", [each.number for each in counted])
        self._memos = [each.number for each in counted if each.uses_memo]

    def omit_rare(self, counts: CallCounts, min_share: float) -> Omissions:
        """Return the nodes and the misses that have less than a share of all calls."""
        min_calls = min_share * sum(counts.calls)
        return Omissions(
            frozenset(number for number in self.numbers if counts.calls[number] <= min_calls),
            frozenset(number for number in self._memos if counts.misses[number] <= min_calls),
        )

    def count_kept(self, omissions: Omissions) -> int:
        return len(self.numbers) - len(omissions.nodes)
