"""The graph of operations that the evaluator runs. Equal terms are one node, so they share their remembered results."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from enum import Enum, IntEnum, auto
from typing import Any

from quorate.source import Span
from quorate.tla.errors import TooLarge
from quorate.tla.values.forms import Function, Value

_MAX_NODES = 400_000
_MAX_REGISTERS = 4096
_MAX_FLATTENED = 1000


class Code(Enum):
    """The operation of a node. `runtime/` describes each, under the same name in lower case."""

    LITERAL = auto()  # its value is the `detail`
    DATA = auto()  # a constant that was read. Its `detail` is a `Data`
    VARIABLE, PRIMED, NAME = auto(), auto(), auto()  # registers, by number. One with a part has this value if empty
    LIST = auto()  # only holds its parts and its `detail`
    OPAQUE = auto()  # its part, but without the assignments and branches that an action would follow
    NAT, INT, STRINGS, SEQUENCES = auto(), auto(), auto(), auto()

    UNDEFINED, NOT, AND, OR, OR_OF_ALL, IFF, CASE = auto(), auto(), auto(), auto(), auto(), auto(), auto()
    EQUAL, SAME, OF_KIND, PERHAPS_OF_KIND, PRIME, ENABLED = auto(), auto(), auto(), auto(), auto(), auto()
    IS_FUNCTION = auto()
    ASSIGNED = auto()  # true, but undefined unless each part, a primed variable, has a value
    PLUS, MINUS, TIMES, QUOTIENT, REMAINDER, POWER = auto(), auto(), auto(), auto(), auto(), auto()
    LESS, AT_MOST, GREATER, AT_LEAST, RANGE, BETWEEN = auto(), auto(), auto(), auto(), auto(), auto()
    SET, CARDINALITY, IN, TUPLES, WITH, WITHOUT, UNION = auto(), auto(), auto(), auto(), auto(), auto(), auto()
    INTERSECTION, DIFFERENCE, SUBSET_EQ, FLATTEN, SUBSETS = auto(), auto(), auto(), auto(), auto()
    PRODUCT, FUNCTIONS, TUPLE, DOMAIN, RECORD, APPLY = auto(), auto(), auto(), auto(), auto(), auto()
    SINGLETON, MERGE, LENGTH, IS_SEQUENCE, HEAD, TAIL = auto(), auto(), auto(), auto(), auto(), auto()
    SUBSEQUENCE, APPEND, CONCAT, TO_STRING, PRINT = auto(), auto(), auto(), auto(), auto()
    TO_JSON, EXIT, SET_REGISTER, DRAW = auto(), auto(), auto(), auto()
    LET, FORALL, FORALL_VALUES, EXISTS, EXISTS_OF_ALL, FILTER = auto(), auto(), auto(), auto(), auto(), auto()
    SELECT, IMAGE, FUNCTION, CHOOSE, EXCEPT, FOLD = auto(), auto(), auto(), auto(), auto(), auto()
    CHOOSE_SUBSET, SUBSETS_OF_SIZE = auto(), auto()  # they have a set as a part, and do not list all its subsets
    CALL = auto()  # of the `Recursion` in its `detail`, with its parts as arguments
    COMPOSITION, ALLOWS = auto(), auto()  # `A \cdot B`, and its value from a statement
    BOX, ANGLE = auto(), auto()  # `[A]_v` and `<<A>>_v`, with the parts A and `UNCHANGED v`

    ALL, ANY, BRANCH, GUARD, PICK, EACH, BIND, RECUR = auto(), auto(), auto(), auto(), auto(), auto(), auto(), auto()
    PICK_ONE = auto()  # a `PICK` in which a simulation takes only one element that has a step
    ASSIGN, ASSIGN_ANY, KEEP, COMPOSE, MARK, LABEL = auto(), auto(), auto(), auto(), auto(), auto()

    ALWAYS, EVENTUALLY = auto(), auto()
    FAIR = auto()  # the parts are `ENABLED <<A>>_v` and `<<A>>_v`; the `detail` says whether it is strong

    __hash__ = object.__hash__  # that of Enum is written in Python


class Kind(IntEnum):
    """The kinds of values, as in order.h."""

    STRING = 1
    NUMBER = 3
    SET = 4
    FUNCTION = 5


STATEMENTS = frozenset(code for code in Code if Code.ALL.value <= code.value <= Code.LABEL.value)
INFINITE = frozenset({Code.NAT, Code.INT, Code.STRINGS, Code.SEQUENCES})
_TEMPORAL = frozenset({Code.ALWAYS, Code.EVENTUALLY, Code.FAIR})
_BINDERS = {Code.FOLD: 2} | dict.fromkeys((
    Code.LET, Code.FORALL, Code.FORALL_VALUES, Code.EXISTS, Code.EXISTS_OF_ALL, Code.FILTER, Code.SELECT, Code.IMAGE,
    Code.FUNCTION, Code.CHOOSE, Code.CHOOSE_SUBSET, Code.EXCEPT, Code.PICK, Code.PICK_ONE, Code.EACH, Code.BIND,
), 1)  # fmt: skip
"""The number of first parts that are names. Their scope is the last part."""

REGISTERS = (Code.VARIABLE, Code.PRIMED, Code.NAME)
VARIABLES = int("001" * _MAX_REGISTERS, 2)
PRIMES, NAMES = VARIABLES << 1, VARIABLES << 2
"""A set of registers is a number, in which the three kinds take turns. These are all the bits of each kind."""


@dataclass(eq=False, slots=True)
class Node:
    """An operation with its parts.

    `reads` has the registers on which its value depends. `span` is the first place that has needed it.
    """

    code: Code
    parts: tuple[Node, ...]
    detail: Any
    reads: int
    is_temporal: bool
    span: Span | None

    @property
    def parts_and_body(self) -> tuple[Node, ...]:
        """Its parts, and the body of the recursion that it calls, once that is known."""
        body = self.detail.body if isinstance(self.detail, Recursion) else None
        return (*self.parts, body) if body else self.parts


@dataclass(eq=False)
class Recursion:
    """An operator that is called instead of expanded. `reads` does not include its parameters."""

    parameters: tuple[Node, ...]
    reads: int
    body: Node | None = None


@dataclass(eq=False)
class Data:
    """A value that can be too large to have a node for each part. With model values, it allows no symmetry."""

    value: Value


def registers_in(reads: int) -> Iterator[tuple[Code, int]]:
    while reads:
        number, kind = divmod((reads & -reads).bit_length() - 1, 3)
        yield REGISTERS[kind], number
        reads &= reads - 1


def all_reads(nodes: Iterable[Node]) -> int:
    reads = 0
    for node in nodes:
        reads |= node.reads
    return reads


class Graph:
    """Makes nodes. New ones get the place `span`."""

    def __init__(self) -> None:
        self.span: Span | None = None
        self._nodes: dict[tuple[Code, tuple[Node, ...], object, type], Node] = {}
        self._variables: dict[object, int] = {}
        self.true, self.false = self.literal(True), self.literal(False)

    def node(self, code: Code, *parts: Node, detail: Any = 0) -> Node:
        """Return the node for an operation, and create it unless an equal one exists. Raises TooLarge."""
        if (node := self._nodes.get(key := (code, parts, detail, type(detail)))) is None:
            if len(self._nodes) > _MAX_NODES:
                message = f"with its definitions expanded, the model has more than {_MAX_NODES:,} operations"
                raise TooLarge(message, self.span, "simplify the definitions that call others several times")
            is_temporal = code in _TEMPORAL or any(part.is_temporal for part in parts)
            node = self._nodes[key] = Node(
                code, parts, detail, _registers_read(code, parts, detail), is_temporal, self.span
            )
        return node

    def literal(self, value: Value) -> Node:
        """Return the node for a value.

        Only simple values are details, because Python takes `{1}` and `{TRUE}` to be equal.
        """
        match value:
            case frozenset():
                return self.node(Code.SET, *sorted(map(self.literal, value), key=_literal_sort_key))
            case tuple():
                return self.node(Code.TUPLE, *map(self.literal, value))
            case Function():
                whole, *rest = (self.node(Code.SINGLETON, *map(self.literal, pair)) for pair in value.items())
                for each in rest:
                    whole = self.node(Code.MERGE, whole, each)
                return whole
        return self.node(Code.LITERAL, detail=value)

    def variable(self, key: object, *otherwise: Node) -> Node:
        return self._register(Code.VARIABLE, self._variables.setdefault(key, len(self._variables)), *otherwise)

    def fresh_names(self, count: int, taken: int) -> tuple[Node, ...]:
        """Return the first names that are not among the `taken` registers.

        So terms that differ only in names are one node.
        """
        free = (number for number in range(_MAX_REGISTERS + 1) if not taken >> 3 * number + 2 & 1)
        return tuple(self._register(Code.NAME, next(free)) for _ in range(count))

    def _register(self, code: Code, number: int, *otherwise: Node) -> Node:
        if number >= _MAX_REGISTERS:
            raise TooLarge(f"the model has more than {_MAX_REGISTERS:,} variables", self.span, "use fewer")
        return self.node(code, *otherwise, detail=number)

    def primed(self, n: Node) -> Node:
        if n.code is Code.VARIABLE:
            return self.node(Code.PRIMED, *map(self.primed, n.parts), detail=n.detail)
        return self.node(Code.PRIME, n) if n.reads & (VARIABLES | PRIMES) else n

    def unchanged(self, n: Node) -> Node:
        return self.conjunction(self.node(Code.SAME, self.primed(each), each) for each in flatten_tuples(n))

    def conjunction(self, parts: Iterable[Node]) -> Node:
        return self._junction(Code.AND, parts)

    def disjunction(self, parts: Iterable[Node]) -> Node:
        return self._junction(Code.OR, parts)

    def negation(self, n: Node) -> Node:
        return self.node(Code.NOT, n)

    def _junction(self, code: Code, parts: Iterable[Node]) -> Node:
        """Return a flattened `AND` or `OR`. A single part stays inside, unless it is known to be a Boolean."""
        flat = [each for part in parts for each in (part.parts if _can_flatten(part, code) else (part,))]
        return flat[0] if len(flat) == 1 and flat[0].code in _FORMULAS else self.node(code, *flat)


_FORMULAS = _TEMPORAL | {
    Code.NOT, Code.AND, Code.OR, Code.IFF, Code.EQUAL, Code.SAME, Code.ENABLED, Code.LESS, Code.AT_MOST, Code.GREATER,
    Code.AT_LEAST, Code.IN, Code.SUBSET_EQ, Code.FORALL, Code.EXISTS, Code.BOX, Code.ANGLE,
}  # fmt: skip


def _can_flatten(part: Node, junction: Code) -> bool:
    """Whether a junction takes over the parts of a part. Without a limit, each link of a chain could double them."""
    return part.code is junction and len(part.parts) <= _MAX_FLATTENED


def _literal_sort_key(literal: Node) -> str:
    """Return a key for sorting. The order of a Python set differs between commands, but the key of a cache must not."""
    return f"{literal.code.name} {literal.detail!r} ({', '.join(map(_literal_sort_key, literal.parts))})"


def walk_nodes(roots: Iterable[Node]) -> Iterator[Node]:
    """Yield these nodes and all that they can evaluate."""
    todo, seen = [*roots], set[Node]()
    while todo:
        if (n := todo.pop()) not in seen:
            seen.add(n)
            yield n
            todo += n.parts_and_body


def flatten_tuples(n: Node) -> list[Node]:
    """Return the items of nested tuples."""
    return [each for part in n.parts for each in flatten_tuples(part)] if n.code is Code.TUPLE else [n]


def _registers_read(code: Code, parts: tuple[Node, ...], detail: Any) -> int:
    if count := _BINDERS.get(code):
        return all_reads(parts[count:-1]) | parts[-1].reads & ~all_reads(parts[:count])
    reads = all_reads(parts)
    match code:
        case Code.VARIABLE | Code.PRIMED | Code.NAME:
            reads |= 1 << 3 * detail + REGISTERS.index(code)
        case Code.PRIME:
            reads = reads & NAMES | (reads & VARIABLES) << 1 | reads & PRIMES
        case Code.ENABLED:
            reads ^= reads & PRIMES
        case Code.COMPOSITION:
            reads |= (reads & VARIABLES) << 1 | PRIMES & 7  # it is an action, even if its parts have no primes
        case Code.KEEP:
            reads |= reads << 1
        case Code.CALL | Code.RECUR:
            reads |= detail.reads
    return reads
