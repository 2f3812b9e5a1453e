"""Formulas as statements, which give the variables their values from left to right as TLC does."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from enum import Enum, auto
from itertools import groupby

from quorate.tla.direct.graph import PRIMES, STATEMENTS, VARIABLES, Code, Graph, Node, Recursion

_MOST_KEPT = 64  # as in statements.h
_BINDERS = {Code.EXISTS: Code.PICK, Code.FORALL: Code.EACH, Code.LET: Code.BIND}


class Mode(Enum):
    """The kind of state that a statement looks for. With `ENABLED`, the first step is enough."""

    INITIAL = auto()
    STEP = auto()
    ENABLED = auto()


class Statements:
    """Call `finish` before the bodies of recursions are read."""

    def __init__(self, graph: Graph) -> None:
        self._graph = graph
        self._known: dict[tuple[Node, Mode | None], Node] = {}
        self._variants: dict[tuple[Recursion, Mode | None], Recursion] = {}
        self._unfinished: list[tuple[Recursion, Mode | None]] = []

    def enabled(self, action: Node) -> Node:
        """Return the node of `ENABLED action`."""
        return self._graph.node(Code.ENABLED, self.statement(action, Mode.ENABLED))

    def statement(self, n: Node, mode: Mode) -> Node:
        if (n, mode) not in self._known:
            has_targets = n.reads & (VARIABLES if mode is Mode.INITIAL else PRIMES)
            outer, self._graph.span = self._graph.span, n.span
            self._known[n, mode] = self._with_targets(n, mode) if has_targets else self._guard(n, mode)
            self._graph.span = outer
        return self._known[n, mode]

    def all_of(self, statements: Iterable[Node]) -> Node:
        """One after the other. Neighbours that only keep variables become one."""
        g, parts = self._graph, list[Node]()
        flat = (each for part in statements for each in (part.parts if part.code is Code.ALL else (part,)))
        for keeps, run in groupby(flat, lambda each: each.code is Code.KEEP):
            if keeps:
                kept = [*dict.fromkeys(variable for each in run for variable in each.parts)]
                parts += (g.node(Code.KEEP, *kept[i : i + _MOST_KEPT]) for i in range(0, len(kept), _MOST_KEPT))
            else:
                parts += run
        return parts[0] if len(parts) == 1 else g.node(Code.ALL, *parts)

    def finish(self) -> None:
        """Makes the bodies for the recursions that statements and guards call."""
        while self._unfinished:
            original, mode = key = self._unfinished.pop()
            assert original.body is not None
            self._variants[key].body = self.statement(original.body, mode) if mode else self._exhaustive(original.body)

    def _with_targets(self, n: Node, mode: Mode) -> Node:
        g, parts = self._graph, n.parts
        is_assignment = bool(parts) and parts[0].code is (Code.VARIABLE if mode is Mode.INITIAL else Code.PRIMED)
        match n.code:
            case Code.AND:
                return self.all_of(self.statement(each, mode) for each in parts)
            case Code.OR | Code.BOX:
                return g.node(Code.ANY, *(self.statement(each, mode) for each in parts))
            case Code.ANGLE:
                return self.all_of([self.statement(parts[0], mode), *self._subscript_guards(parts[1])])
            case Code.CASE:
                return g.node(Code.BRANCH, *with_arms(parts, lambda each: self.statement(each, mode)))
            case Code.EXISTS | Code.FORALL | Code.LET:
                return g.node(_BINDERS[n.code], *parts[:2], self.statement(parts[2], mode))
            case Code.COMPOSITION:
                return g.node(Code.COMPOSE, *(self.statement(each, mode) for each in parts))
            case Code.CALL:
                return g.node(Code.RECUR, *parts, detail=self._variant(n.detail, mode))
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
        if mode is Mode.ENABLED or (exhaustive := self._exhaustive(n)) is n:
            return n
        return self._graph.node(Code.GUARD, exhaustive, n)

    def _exhaustive(self, n: Node) -> Node:
        """A guard that evaluates each branch which TLC follows, so that it has the same errors."""
        assert n.code not in STATEMENTS
        if (n, None) not in self._known:
            g, parts, found = self._graph, n.parts, n
            match n.code:
                case Code.AND | Code.OR:
                    found = g.node(Code.AND if n.code is Code.AND else Code.OR_OF_ALL, *map(self._exhaustive, parts))
                case Code.EXISTS | Code.FORALL | Code.LET:
                    code = Code.EXISTS_OF_ALL if n.code is Code.EXISTS else n.code
                    found = g.node(code, *parts[:2], self._exhaustive(parts[2]))
                case Code.CASE:
                    found = g.node(Code.CASE, *with_arms(parts, self._exhaustive))
                case Code.CALL:
                    found = g.node(Code.CALL, *parts, detail=self._variant(n.detail, None))
            self._known[n, None] = found
        return self._known[n, None]

    def _variant(self, original: Recursion, mode: Mode | None) -> Recursion:
        """A recursion as a statement, or without a mode as an exhaustive guard."""
        if (key := (original, mode)) not in self._variants:
            self._variants[key] = Recursion(original.parameters, original.reads)
            self._unfinished.append(key)
        return self._variants[key]


def with_arms(parts: tuple[Node, ...], change: Callable[[Node], Node]) -> list[Node]:
    """The parts of a `CASE`, with each arm changed."""
    return [change(each) if i % 2 or i == len(parts) - 1 else each for i, each in enumerate(parts)]
