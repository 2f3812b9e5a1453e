"""The code of the evaluator, as nodes.h describes it, and what is known about each of its terms."""

from collections.abc import Hashable, Iterable
from enum import IntEnum
from typing import NamedTuple

from quorate.bounds import Bound
from quorate.native.compiler.errors import UnsupportedError

MAX_BOUNDS, MAX_INPUTS = 64, 14
UNDEFINED = -(1 << 31)
CUT = UNDEFINED + 1
NONE = CUT + MAX_BOUNDS
GREATEST = (1 << 31) - 1

WORTH_CACHING = 12
"""The cost from which a lookup in the cache is cheaper than an evaluation."""


class Op(IntEnum):
    """The operations. Each is described at the `OPERATION` of this name in `runtime/`."""

    CACHED, NOT, UNWRAP, JUNCTION, IF, UNCUT = range(1, 7)
    EQUAL, UNEQUAL, LESS, AT_MOST, GREATER, AT_LEAST = range(7, 13)
    ADD, SUBTRACT, MULTIPLY, QUOTIENT, REMAINDER, NEXT, PREVIOUS = range(13, 20)
    LITERAL, JOIN, LENGTH, FIELD, POSITION, SHORT, AT, PREFIX, SUFFIX, WITH_AT = range(20, 30)
    MEMBER, SUBSET, SELECT, INTERVAL, SUBSETS, IN_RANGE, FIRST, ORDERED = range(30, 38)
    LET, JUMP, PRESERVING, DECREASES, UNTIL, EACH, COLLECT, YIELD, FOLD, EXTREME, CLOSURE = range(38, 49)
    MATCHING, WITHOUT_ONE, DEQUEUE, COUNT_MESSAGES, QUEUED, HEADS, POSITIONS, AHEAD = range(49, 57)
    REQUIRE, BRANCH, WITHIN, CONSTRAIN, ASSIGN, PICK, FAIR, EMIT = range(57, 65)


_LOOPS = {Op.UNTIL, Op.EACH, Op.FOLD, Op.EXTREME, Op.CLOSURE, Op.MATCHING, Op.POSITION, Op.QUEUED, Op.HEADS}
_LOOPS |= {Op.INTERVAL, Op.SUBSETS, Op.FIRST, Op.ORDERED, Op.JOIN, Op.SELECT, Op.COUNT_MESSAGES}
_COSTS = dict.fromkeys(_LOOPS, WORTH_CACHING) | {Op.LITERAL: 5, Op.WITH_AT: 5, Op.CACHED: 4}


class CollectionKind(IntEnum):
    LIST, BAG, SET = range(3)


class Risk(IntEnum):
    """How a term can fail. One that a bound may cut may also be undefined."""

    TOTAL, UNDEFINED, CUT = range(3)


class Term(NamedTuple):
    """A node or a register. `reads`: the registers on which its value depends. `cost`: roughly, its operations."""

    operand: int
    reads: frozenset[int] = frozenset()
    risk: Risk = Risk.TOTAL
    cost: int = 0

    @property
    def register(self) -> int:
        assert self.operand < 0
        return ~self.operand

    def with_bound(self, names: Iterable[Term]) -> Term:
        """The term as an operand of a node that binds these registers for it."""
        return self._replace(reads=self.reads.difference(name.register for name in names))


ANY_REGISTER = -1
"""In `Term.reads`: the registers are not known yet, as for a recursive call."""


def integer(value: int) -> int:
    """The same number. Raises Unsupported if it does not fit into a value."""
    if not NONE < value <= GREATEST:
        raise UnsupportedError("an integer needs more than 32 bits")
    return int(value)


class Code:
    """The `words` of all nodes and types, the first values of the `registers`, and the numbers of the `bounds`."""

    def __init__(self) -> None:
        self.words = [0]  # 0 marks an empty entry of the cache
        self.registers: list[int] = []
        self.bounds: dict[Bound, int] = {}
        self._nodes: dict[tuple[int, ...], int] = {}
        self._names: dict[Hashable, Term] = {}
        self._constants: dict[int, Term] = {}

    def append(self, words: Iterable[int]) -> int:
        """Add words, and return the position of the first."""
        position = len(self.words)
        self.words += words
        return position

    def name(self, key: Hashable) -> Term:
        """The register for a variable or a bound name. Registers are numbered in the order of their first use."""
        if key not in self._names:
            self._names[key] = Term(~len(self.registers), frozenset([len(self.registers)]))
            self.registers.append(0)
        return self._names[key]

    def constant(self, value: int) -> Term:
        if value not in self._constants:
            self._constants[value] = Term(~len(self.registers))
            self.registers.append(value)
        return self._constants[value]

    def cut(self, bound: Bound) -> int:
        """The failure with which a bound disables a step."""
        if self.bounds.setdefault(bound, len(self.bounds)) >= MAX_BOUNDS:
            raise UnsupportedError(f"there are more than {MAX_BOUNDS} bounds")
        return CUT + self.bounds[bound]

    def node(self, op: Op, *operands: Term, a: int = 0, b: int = 0, risk: Risk = Risk.TOTAL) -> Term:
        """An operation with its own `risk`. Equal nodes are stored once, and so share their cached results."""
        words = (op, a, b, len(operands), *[each.operand for each in operands])
        if (position := self._nodes.get(words)) is None:
            position = self._nodes[words] = self.append(words)
        reads, cost = frozenset[int](), _COSTS.get(op, 1)
        for each in operands:
            reads, risk, cost = reads | each.reads, max(risk, each.risk), cost + each.cost
        return Term(position, reads, risk, cost)

    def cache_if_costly(self, term: Term) -> Term:
        """The same expression, whose results are remembered if that pays."""
        if term.cost < WORTH_CACHING or len(term.reads) > MAX_INPUTS or ANY_REGISTER in term.reads:
            return term
        return self.node(Op.CACHED, term._replace(cost=0), *(Term(~each) for each in sorted(term.reads)))
