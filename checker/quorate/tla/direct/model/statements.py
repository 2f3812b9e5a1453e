"""Formulas as statements, which give the variables their values from left to right as TLC does."""

from collections.abc import Callable, Iterable
from enum import Enum, auto
from itertools import groupby

from quorate.tla.direct.model.graph import PRIMES, STATEMENTS, VARIABLES, Code, Graph, Node, Recursion

_MAX_KEPT = 64  # as in statements.h
_BINDERS = {Code.EXISTS: Code.PICK, Code.FORALL: Code.EACH, Code.LET: Code.BIND}


class Mode(Enum):
    """The kind of state that a statement looks for. With `ENABLED`, the first step is enough."""

    INITIAL = auto()
    STEP = auto()
    ENABLED = auto()


class Statements:
    """Turns formulas into statements. Call `finish` before the bodies of recursions are read."""

    def __init__(self, graph: Graph) -> None:
        self._graph = graph
        self._cache: dict[tuple[Node, Mode | None], Node] = {}
        self._variants: dict[tuple[Recursion, Mode | None], Recursion] = {}
        self._unfinished: list[tuple[Recursion, Mode | None]] = []

    def enabled(self, action: Node) -> Node:
        """Return the node of `ENABLED action`."""
        return self._graph.node(Code.ENABLED, self.to_statement(action, Mode.ENABLED))

    def to_statement(self, n: Node, mode: Mode) -> Node:
        if (n, mode) not in self._cache:
            has_targets = n.reads & (VARIABLES if mode is Mode.INITIAL else PRIMES)
            outer, self._graph.span = self._graph.span, n.span
            self._cache[n, mode] = self._assigning_statement(n, mode) if has_targets else self._guard(n, mode)
            self._graph.span = outer
        return self._cache[n, mode]

    def sequence(self, statements: Iterable[Node]) -> Node:
        """Return the statement that executes these in turn. Neighbours that only keep variables become one."""
        g, parts = self._graph, list[Node]()
        flat = (each for part in statements for each in (part.parts if part.code is Code.ALL else (part,)))
        for keeps, run in groupby(flat, lambda each: each.code is Code.KEEP):
            if keeps:
                kept = [*dict.fromkeys(variable for each in run for variable in each.parts)]
                parts += (g.node(Code.KEEP, *kept[i : i + _MAX_KEPT]) for i in range(0, len(kept), _MAX_KEPT))
            else:
                parts += run
        return parts[0] if len(parts) == 1 else g.node(Code.ALL, *parts)

    def finish(self) -> None:
        """Makes the bodies for the recursions that statements and guards call."""
        while self._unfinished:
            original, mode = key = self._unfinished.pop()
            assert original.body is not None
            self._variants[key].body = (
                self.to_statement(original.body, mode) if mode else self._exhaustive_guard(original.body)
            )

    def _assigning_statement(self, n: Node, mode: Mode) -> Node:
        """Return the statement for a formula that reads the variables which get values in this mode."""
        g, parts = self._graph, n.parts
        is_assignment = bool(parts) and parts[0].code is (Code.VARIABLE if mode is Mode.INITIAL else Code.PRIMED)
        match n.code:
            case Code.AND:
                return self.sequence(self.to_statement(each, mode) for each in parts)
            case Code.OR | Code.BOX:
                return g.node(Code.ANY, *(self.to_statement(each, mode) for each in parts))
            case Code.ANGLE:
                return self.sequence([self.to_statement(parts[0], mode), *self._subscript_guards(parts[1])])
            case Code.CASE:
                return g.node(Code.BRANCH, *map_arms(parts, lambda each: self.to_statement(each, mode)))
            case Code.EXISTS | Code.FORALL | Code.LET:
                return g.node(_BINDERS[n.code], *parts[:2], self.to_statement(parts[2], mode))
            case Code.COMPOSITION:
                return g.node(Code.COMPOSE, *(self.to_statement(each, mode) for each in parts))
            case Code.CALL:
                return g.node(Code.RECUR, *parts, detail=self._recursion_variant(n.detail, mode))
            case Code.SAME if is_assignment and not parts[0].parts:
                return g.node(Code.KEEP, parts[1])
            case Code.SAME | Code.EQUAL if is_assignment:
                return g.node(Code.ASSIGN, *parts)
            case Code.IN if is_assignment:
                return g.node(Code.ASSIGN_ANY, *parts, n)
            case Code.SUBSET_EQ if is_assignment:
                return g.node(Code.ASSIGN_ANY, parts[0], g.node(Code.SUBSETS, parts[1]), n)
        return n

    def _subscript_guards(self, unchanged: Node) -> list[Node]:
        """Return the guards that follow `A` in `<<A>>_v`. As in TLC, all of `v'` needs a value, even if a part changes.

        In TLA+, a variable that `A` leaves out could change. A fair action would then be enabled without a step that
        takes it, and the runs in which it waits would count as unfair.
        """
        g = self._graph
        tests = unchanged.parts if unchanged.code is Code.AND else (unchanged,)
        primed = [test.parts[0] for test in tests]
        assigned = g.node(Code.ASSIGNED, *(each for each in primed if each.code is Code.PRIMED))
        evaluated = [g.node(Code.SAME, each, each) for each in primed if each.code is not Code.PRIMED]
        return [assigned, *evaluated, g.negation(unchanged)]

    def _guard(self, n: Node, mode: Mode) -> Node:
        if mode is Mode.ENABLED or (exhaustive := self._exhaustive_guard(n)) is n:
            return n
        return self._graph.node(Code.GUARD, exhaustive, n)

    def _exhaustive_guard(self, n: Node) -> Node:
        """Return a guard that evaluates each branch which TLC follows, so that it has the same errors."""
        assert n.code not in STATEMENTS
        if (n, None) not in self._cache:
            g, parts, guard = self._graph, n.parts, n
            match n.code:
                case Code.AND | Code.OR:
                    guard = g.node(
                        Code.AND if n.code is Code.AND else Code.OR_OF_ALL, *map(self._exhaustive_guard, parts)
                    )
                case Code.EXISTS | Code.FORALL | Code.LET:
                    code = Code.EXISTS_OF_ALL if n.code is Code.EXISTS else n.code
                    guard = g.node(code, *parts[:2], self._exhaustive_guard(parts[2]))
                case Code.CASE:
                    guard = g.node(Code.CASE, *map_arms(parts, self._exhaustive_guard))
                case Code.CALL:
                    guard = g.node(Code.CALL, *parts, detail=self._recursion_variant(n.detail, None))
            self._cache[n, None] = guard
        return self._cache[n, None]

    def _recursion_variant(self, original: Recursion, mode: Mode | None) -> Recursion:
        """Return a recursion as a statement, or without a mode as an exhaustive guard."""
        if (key := (original, mode)) not in self._variants:
            self._variants[key] = Recursion(original.parameters, original.reads)
            self._unfinished.append(key)
        return self._variants[key]


def map_arms(parts: tuple[Node, ...], change: Callable[[Node], Node]) -> list[Node]:
    """Return the parts of a `CASE`, with each arm changed."""
    return [change(part) if i % 2 or i == len(parts) - 1 else part for i, part in enumerate(parts)]
