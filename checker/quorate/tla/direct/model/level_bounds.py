"""Upper bounds on `TLCGet("level")`, which only limit the depth of a search.

A search merges the states that differ only in their level, and keeps the lowest one. That hides nothing if each
formula that reads the level allows at a lower level all that it allows at a higher one.
"""

from bisect import bisect_left
from collections.abc import Callable

from quorate.tla.direct.model.graph import Code, Graph, Node
from quorate.tla.values.forms import Value

_MAX_DEPTH = 1 << 30


class LevelBounds:
    """Recognises the formulas and statements that a higher `level` can only make false. It lists the allowed forms."""

    def __init__(self, graph: Graph, level: Node) -> None:
        self._graph, self._level = graph, level
        self._registers = level.reads | graph.primed(level).reads

    def reads_level(self, n: Node) -> bool:
        return bool(n.reads & self._registers)

    def is_upper_bound(self, n: Node) -> bool:
        """Whether a node reads the level only as an upper bound, or not at all."""
        if not self.reads_level(n):
            return True
        parts = n.parts
        match n.code:
            case Code.AND | Code.ALL | Code.ANY | Code.GUARD | Code.OPAQUE | Code.PRIME:
                return all(map(self.is_upper_bound, parts))
            case Code.OR | Code.OR_OF_ALL:  # a part after the bound would be evaluated only at higher levels
                return not any(map(self.reads_level, parts[:-1])) and self.is_upper_bound(parts[-1])
            case Code.FORALL | Code.LET | Code.PICK | Code.BIND:
                return not self.reads_level(parts[1]) and self.is_upper_bound(parts[2])
            case Code.LABEL:
                return self.is_upper_bound(parts[0])
            case Code.CASE | Code.BRANCH if len(parts) == 3:
                condition, then, otherwise = parts
                is_guard = otherwise is self._graph.false and self.is_upper_bound(condition)
                return (is_guard or not self.reads_level(condition)) and all(
                    map(self.is_upper_bound, (then, otherwise))
                )
            case Code.LESS | Code.AT_MOST:
                return self._compares_level_to_limit(*parts)
            case Code.GREATER | Code.AT_LEAST:
                return self._compares_level_to_limit(*parts[::-1])
            case Code.NOT if parts[0].code in (Code.GREATER, Code.AT_LEAST):
                return self._compares_level_to_limit(*parts[0].parts)
            case Code.NOT if parts[0].code in (Code.LESS, Code.AT_MOST):
                return self._compares_level_to_limit(*parts[0].parts[::-1])
            case Code.IN if parts[1].code is Code.RANGE:
                first, last = parts[1].parts
                starts_low = first in (self._graph.literal(0), self._graph.literal(1))
                is_level = parts[0].code is Code.OPAQUE and parts[0].parts[0] is self._level
                return starts_low and is_level and not self.reads_level(last)
        return False

    def split_limits(self, constraint: Node) -> tuple[list[Node], Node]:
        """Return the conjuncts that are upper bounds and read nothing but the level, and the rest of a constraint."""
        conjuncts = constraint.parts if constraint.code is Code.AND else (constraint,)
        limits = [n for n in conjuncts if n.reads and not n.reads & ~self._registers and self.is_upper_bound(n)]
        return limits, self._graph.conjunction(n for n in conjuncts if n not in limits) if limits else constraint

    def find_max_depth(self, limit: Node, value_of: Callable[[Node], Value]) -> int:
        """Return the least depth from which a limit on steps allows none. An initial state has depth 0 and level 1."""
        return bisect_left(
            range(_MAX_DEPTH), True, key=lambda depth: not value_of(self._substitute_level(limit, depth + 1))
        )

    def _substitute_level(self, n: Node, level: int) -> Node:
        """Return a node with a number in place of the level."""
        if not self.reads_level(n):
            return n
        match n.code:
            case Code.VARIABLE | Code.PRIMED:
                return self._graph.literal(level + (n.code is Code.PRIMED))
            case Code.PRIME:
                return self._substitute_level(n.parts[0], level + 1)
        return self._graph.node(n.code, *(self._substitute_level(each, level) for each in n.parts), detail=n.detail)

    def _compares_level_to_limit(self, number: Node, limit: Node) -> bool:
        """Whether `number` is the level plus an offset, and neither that offset nor the `limit` reads the level."""
        while number.code in (Code.OPAQUE, Code.PRIME, Code.PLUS, Code.MINUS):
            if any(map(self.reads_level, number.parts[1:])):
                return False
            number = number.parts[0]
        return number is self._level and not self.reads_level(limit)
