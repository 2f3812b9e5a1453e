"""Sets that are infinite or may be large. Their elements are tested by the form of the set, which is not listed."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.tla.direct.graph import INFINITE, Code, Graph, Kind, Node

_DESCRIBED = INFINITE | {Code.SUBSETS, Code.PRODUCT, Code.FUNCTIONS, Code.RANGE}


def _inner_sets(n: Node) -> tuple[Node, ...]:
    """The sets from which the elements of a set come."""
    match n.code:
        case Code.UNION:
            return n.parts
        case Code.WITH | Code.WITHOUT | Code.DIFFERENCE | Code.TUPLES:
            return n.parts[:1]
        case Code.FILTER:
            return n.parts[1:2]
        case Code.LET:
            return n.parts[2:]
        case Code.CASE:
            return *n.parts[1::2], n.parts[-1]
        case Code.FLATTEN if n.parts[0].code is Code.SET:
            return n.parts[0].parts
        case Code.FLATTEN if n.parts[0].code is Code.IMAGE:
            return n.parts[0].parts[2:]
    return ()


_OF_OPERANDS = _DESCRIBED | {Code.UNION, Code.WITH, Code.WITHOUT, Code.DIFFERENCE, Code.TUPLES}


class Unlisted:
    """Makes the nodes for operations on sets."""

    def __init__(self, graph: Graph) -> None:
        self._graph = graph
        self._forms: dict[Node, frozenset[Code]] = {}
        self._tests: dict[tuple[Node, Node, bool], Node] = {}

    def forms(self, n: Node) -> frozenset[Code]:
        """The constructs that make a set unlisted. There are none for a listed one."""
        if n not in self._forms:
            own = {n.code} & _DESCRIBED
            self._forms[n] = frozenset(own).union(*map(self.forms, n.parts if own else _inner_sets(n)))
        return self._forms[n]

    def _operands(self, n: Node) -> Iterator[Node]:
        """The values that TLC computes to describe a set, even if no element is tested."""
        if not self.forms(n):
            yield n
        else:
            for each in n.parts if n.code in _OF_OPERANDS else n.parts[1:2] if n.code is Code.FILTER else ():
                yield from self._operands(each)

    def _after_operands(self, described: Node, result: Node) -> Node:
        """The `result`, which is undefined if an operand of the set is."""
        g, operands = self._graph, [x for x in dict.fromkeys(self._operands(described)) if x.parts]
        constants = [each for each in operands if not each.reads]
        for each in [x for x in operands if x.reads] + [g.node(Code.TUPLE, *constants)] * bool(constants):
            result = g.node(Code.LET, *g.names(1, result.reads), each, result)
        return result

    def union(self, a: Node, b: Node) -> Node:
        if b.code is Code.SET and len(b.parts) == 1:
            return self._graph.node(Code.WITH, a, *b.parts)
        return self._graph.node(Code.UNION, a, b)

    def difference(self, a: Node, b: Node) -> Node:
        if self.forms(b):
            return self._filtered(a, b, is_kept=False)
        if b.code is Code.SET and len(b.parts) == 1:
            return self._graph.node(Code.WITHOUT, a, *b.parts)
        return self._graph.node(Code.DIFFERENCE, a, b)

    def intersection(self, a: Node, b: Node) -> Node:
        small, large = sorted((a, b), key=self._size_class)
        if self.forms(large):
            return self._filtered(small, large, is_kept=True)
        return self._graph.node(Code.INTERSECTION, a, b)

    def _size_class(self, n: Node) -> tuple[bool, ...]:
        forms = self.forms(n)
        return bool(forms & INFINITE), bool(forms - {Code.RANGE}), bool(forms)

    def _filtered(self, whole: Node, other: Node, *, is_kept: bool) -> Node:
        g = self._graph
        (name,) = g.names(1, other.reads)
        test = g.node(Code.IN, name, other)
        return self._after_operands(other, g.node(Code.FILTER, name, whole, test if is_kept else g.negation(test)))

    def narrowed(self, n: Node) -> Node:
        """A node for a `FILTER` that lists only the subsets of one size if it demands that first, as `kSubset`."""
        g, (name, among, body) = self._graph, n.parts
        first = body.parts[0] if body.code is Code.AND and body.parts else body
        if among.code is Code.SUBSETS and first.code is Code.EQUAL:
            for own, size in (first.parts, first.parts[::-1]):
                if own.code is Code.CARDINALITY and own.parts == (name,) and not size.reads & name.reads:
                    g.span = n.span
                    return g.node(Code.FILTER, name, g.node(Code.SUBSETS_OF_SIZE, *among.parts, size), body)
        return n

    def relation(self, n: Node) -> Node:
        """A node for `IN` or `SUBSET_EQ` that lists no more than it must."""
        g, (left, among) = self._graph, n.parts
        if not self.forms(among):
            return n
        g.span = n.span
        if n.code is Code.SUBSET_EQ and left.code is among.code is Code.SUBSETS:
            return g.node(Code.SUBSET_EQ, *left.parts, *among.parts)
        if n.code is Code.IN and among.code is Code.RANGE:
            return self._membership(left, among, is_strict=True)
        if n.code is Code.IN and left.code is Code.NAME:
            return self._after_operands(among, self._membership(left, among, is_strict=True))
        (name,), binder = g.names(1, among.reads), Code.LET if n.code is Code.IN else Code.FORALL
        return self._after_operands(among, g.node(binder, name, left, self._membership(name, among, is_strict=True)))

    def _membership(self, v: Node, among: Node, *, is_strict: bool) -> Node:
        """A value of another kind is undefined if the test `is_strict`, and otherwise gets a remark.

        TLC stops in both cases, but for the parts of a value or a union that depends on its order.
        """
        if (key := (v, among, is_strict)) not in self._tests:
            self._tests[key] = (
                self._described(v, among, is_strict) if self.forms(among) else self._in(v, among, is_strict)
            )
        return self._tests[key]

    def _in(self, v: Node, among: Node, is_strict: bool) -> Node:
        return self._graph.node(Code.IN, v, among, detail=int(not is_strict))

    def _described(self, v: Node, among: Node, is_strict: bool) -> Node:
        g, parts = self._graph, among.parts

        def within(inner: Node) -> Node:
            return self._membership(v, inner, is_strict=is_strict)

        def of_kind(kind: Kind, *tests: Node) -> Node:
            return g.node(Code.AND, g.node(Code.OF_KIND if is_strict else Code.PERHAPS_OF_KIND, v, detail=kind), *tests)

        def doubted(test: Node) -> Node:
            """If it is false, TLC stops. The test of a kind that a function never has gives the remark."""
            return g.node(Code.OR, test, g.node(Code.PERHAPS_OF_KIND, v, detail=Kind.STRING))

        is_sequence = g.node(Code.IS_SEQUENCE, v)
        match among.code:
            case Code.STRINGS:
                return of_kind(Kind.STRING)
            case Code.INT:
                return of_kind(Kind.NUMBER)
            case Code.NAT:
                return of_kind(Kind.NUMBER, g.node(Code.AT_LEAST, v, g.literal(0)))
            case Code.RANGE:
                return g.node(Code.BETWEEN, v, *parts, detail=int(not is_strict))
            case Code.SUBSETS:
                return of_kind(Kind.SET, self._each_in(Code.FORALL, v, parts[0]))
            case Code.SEQUENCES:
                return of_kind(Kind.FUNCTION, doubted(is_sequence), self._each_in(Code.FORALL_VALUES, v, parts[0]))
            case Code.FUNCTIONS if parts[0].code in INFINITE - {Code.SEQUENCES}:
                return of_kind(Kind.FUNCTION, g.false)
            case Code.FUNCTIONS:
                return of_kind(
                    Kind.FUNCTION, self._has_domain(v, parts[0]), self._each_in(Code.FORALL_VALUES, v, parts[1])
                )
            case Code.PRODUCT:
                fields = (
                    self._part_in(g.node(Code.APPLY, v, key), each)
                    for key, each in zip(parts[0].parts, parts[1:], strict=True)
                )
                is_record = g.node(Code.OR, g.negation(is_sequence), g.node(Code.EQUAL, v, g.literal(()), detail=1))
                has_form = doubted(is_record if isinstance(parts[0].parts[0].detail, str) else is_sequence)
                fits = g.node(Code.OR, self._has_domain(v, parts[0]), g.node(Code.AND, has_form, g.false))
                return of_kind(Kind.FUNCTION, fits, *fields)
            case Code.TUPLES:
                has_length = g.node(Code.EQUAL, g.node(Code.LENGTH, v), g.literal(among.detail))
                fits = g.node(Code.AND, is_sequence, has_length)
                return g.node(Code.AND, within(parts[0]), g.node(Code.CASE, fits, g.true, g.node(Code.UNDEFINED)))
            case Code.DIFFERENCE | Code.WITHOUT:
                other = parts[1] if among.code is Code.DIFFERENCE else g.node(Code.SET, parts[1])
                return g.node(Code.AND, within(parts[0]), g.negation(within(other)))
            case Code.FILTER:
                return g.node(Code.AND, within(parts[1]), g.node(Code.LET, parts[0], v, parts[2]))
            case Code.CASE:
                arms = (within(each) if i % 2 or i == len(parts) - 1 else each for i, each in enumerate(parts))
                return g.node(Code.CASE, *arms)
            case Code.LET:
                return self._under_name(Code.LET, v, among, is_strict)
        tests = [self._in_union(v, among, is_strict=False)]
        return g.node(Code.OR, *tests, *[self._in_union(v, among, is_strict=True)] * is_strict)

    def _in_union(self, v: Node, among: Node, *, is_strict: bool) -> Node:
        g, first = self._graph, among.parts[0]
        if among.code is Code.FLATTEN and first.code is Code.IMAGE:
            return self._under_name(Code.EXISTS, v, first, is_strict)
        sets = (first, g.node(Code.SET, among.parts[1])) if among.code is Code.WITH else _inner_sets(among)
        return g.node(Code.OR, *(self._membership(v, each, is_strict=is_strict) for each in sets))

    def _under_name(self, code: Code, v: Node, binder: Node, is_strict: bool) -> Node:
        """The test for the set in the body of a binder. The value gets a name that the binder does not hide."""
        g, (name, over, body) = self._graph, binder.parts
        (own,) = g.names(1, binder.reads | name.reads)
        return g.node(Code.LET, own, v, g.node(code, name, over, self._membership(own, body, is_strict=is_strict)))

    def _has_domain(self, v: Node, domain: Node) -> Node:
        return self._graph.node(Code.EQUAL, self._graph.node(Code.DOMAIN, v), domain, detail=1)

    def _each_in(self, code: Code, v: Node, among: Node) -> Node:
        (name,) = self._graph.names(1, among.reads)
        return self._graph.node(code, name, v, self._membership(name, among, is_strict=False))

    def _part_in(self, part: Node, among: Node) -> Node:
        if not self.forms(among) - {Code.RANGE, Code.NAT, Code.INT}:
            return self._membership(part, among, is_strict=False)
        (name,) = self._graph.names(1, among.reads)
        return self._graph.node(Code.LET, name, part, self._membership(name, among, is_strict=False))
