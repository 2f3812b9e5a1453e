"""Sets that are infinite or may be large. Their elements are tested by the form of the set, which is not listed."""

from collections.abc import Iterator

from quorate.tla.direct.model.graph import INFINITE, Code, Graph, Kind, Node

_LAZY_FORMS = INFINITE | {Code.SUBSETS, Code.PRODUCT, Code.FUNCTIONS, Code.RANGE}


def _inner_sets(n: Node) -> tuple[Node, ...]:
    """Return the sets from which the elements of a set come."""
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


_OF_OPERANDS = _LAZY_FORMS | {Code.UNION, Code.WITH, Code.WITHOUT, Code.DIFFERENCE, Code.TUPLES}


class LazySets:
    """Makes the nodes for operations on sets, without enumerating the lazy ones."""

    def __init__(self, graph: Graph) -> None:
        self._graph = graph
        self._forms: dict[Node, frozenset[Code]] = {}
        self._tests: dict[tuple[Node, Node, bool], Node] = {}

    def lazy_forms(self, n: Node) -> frozenset[Code]:
        """Return the constructs that make a set lazy. There are none for an enumerated one."""
        if n not in self._forms:
            outermost = {n.code} & _LAZY_FORMS
            self._forms[n] = frozenset(outermost).union(*map(self.lazy_forms, n.parts if outermost else _inner_sets(n)))
        return self._forms[n]

    def _operands(self, n: Node) -> Iterator[Node]:
        """Yield the values that TLC computes to describe a set, even if no element is tested."""
        if not self.lazy_forms(n):
            yield n
        else:
            for each in n.parts if n.code in _OF_OPERANDS else n.parts[1:2] if n.code is Code.FILTER else ():
                yield from self._operands(each)

    def _evaluate_operands_first(self, described: Node, result: Node) -> Node:
        """Return a node for `result` that is undefined if an operand of the set is."""
        g = self._graph
        operands = [x for x in dict.fromkeys(self._operands(described)) if x.parts]
        constants = [each for each in operands if not each.reads]
        for each in [x for x in operands if x.reads] + [g.node(Code.TUPLE, *constants)] * bool(constants):
            result = g.node(Code.LET, *g.fresh_names(1, result.reads), each, result)
        return result

    def union(self, a: Node, b: Node) -> Node:
        if b.code is Code.SET and len(b.parts) == 1:
            return self._graph.node(Code.WITH, a, *b.parts)
        return self._graph.node(Code.UNION, a, b)

    def difference(self, a: Node, b: Node) -> Node:
        if self.lazy_forms(b):
            return self._filter_by_membership(a, b, is_kept=False)
        if b.code is Code.SET and len(b.parts) == 1:
            return self._graph.node(Code.WITHOUT, a, *b.parts)
        return self._graph.node(Code.DIFFERENCE, a, b)

    def intersection(self, a: Node, b: Node) -> Node:
        small, large = sorted((a, b), key=self._size_class)
        if self.lazy_forms(large):
            return self._filter_by_membership(small, large, is_kept=True)
        return self._graph.node(Code.INTERSECTION, a, b)

    def _size_class(self, n: Node) -> tuple[bool, ...]:
        forms = self.lazy_forms(n)
        return bool(forms & INFINITE), bool(forms - {Code.RANGE}), bool(forms)

    def _filter_by_membership(self, whole: Node, other: Node, *, is_kept: bool) -> Node:
        g = self._graph
        (name,) = g.fresh_names(1, other.reads)
        test = g.node(Code.IN, name, other)
        return self._evaluate_operands_first(
            other, g.node(Code.FILTER, name, whole, test if is_kept else g.negation(test))
        )

    def narrow_subset_filter(self, n: Node) -> Node:
        """Return a `FILTER` that lists only the subsets of one size if it demands that first, as `kSubset` does."""
        g, (name, among, body) = self._graph, n.parts
        first = body.parts[0] if body.code is Code.AND and body.parts else body
        if among.code is Code.SUBSETS and first.code is Code.EQUAL:
            for counted, size in (first.parts, first.parts[::-1]):
                if counted.code is Code.CARDINALITY and counted.parts == (name,) and not size.reads & name.reads:
                    g.span = n.span
                    return g.node(Code.FILTER, name, g.node(Code.SUBSETS_OF_SIZE, *among.parts, size), body)
        return n

    def rewrite_membership(self, n: Node) -> Node:
        """Return a node for `IN` or `SUBSET_EQ` that enumerates no more than it must."""
        g, (left, among) = self._graph, n.parts
        if not self.lazy_forms(among):
            return n
        g.span = n.span
        if n.code is Code.SUBSET_EQ and left.code is among.code is Code.SUBSETS:
            return g.node(Code.SUBSET_EQ, *left.parts, *among.parts)
        if n.code is Code.IN and among.code is Code.RANGE:
            return self._membership(left, among, is_strict=True)
        if n.code is Code.IN and left.code is Code.NAME:
            return self._evaluate_operands_first(among, self._membership(left, among, is_strict=True))
        (name,), binder = g.fresh_names(1, among.reads), Code.LET if n.code is Code.IN else Code.FORALL
        return self._evaluate_operands_first(
            among, g.node(binder, name, left, self._membership(name, among, is_strict=True))
        )

    def _membership(self, v: Node, among: Node, *, is_strict: bool) -> Node:
        """Return the test that `v` is in a set.

        A value of another kind is undefined if the test `is_strict`, and otherwise gets a flag. TLC stops in both
        cases, but for the parts of a value or a union that depends on its order.
        """
        if (key := (v, among, is_strict)) not in self._tests:
            self._tests[key] = (
                self._lazy_membership(v, among, is_strict)
                if self.lazy_forms(among)
                else self._plain_membership(v, among, is_strict)
            )
        return self._tests[key]

    def _plain_membership(self, v: Node, among: Node, is_strict: bool) -> Node:
        return self._graph.node(Code.IN, v, among, detail=int(not is_strict))

    def _lazy_membership(self, v: Node, among: Node, is_strict: bool) -> Node:
        """Return the test that `v` is in a lazy set, by the form of the set."""
        g, parts = self._graph, among.parts

        def within(inner: Node) -> Node:
            return self._membership(v, inner, is_strict=is_strict)

        def of_kind(kind: Kind, *tests: Node) -> Node:
            return g.node(Code.AND, g.node(Code.OF_KIND if is_strict else Code.PERHAPS_OF_KIND, v, detail=kind), *tests)

        def doubted(test: Node) -> Node:
            """If it is false, TLC stops. The test of a kind that a function never has sets the flag."""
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
                return of_kind(Kind.SET, self._all_items_in(Code.FORALL, v, parts[0]))
            case Code.SEQUENCES:
                return of_kind(Kind.FUNCTION, doubted(is_sequence), self._all_items_in(Code.FORALL_VALUES, v, parts[0]))
            case Code.FUNCTIONS if parts[0].code in INFINITE - {Code.SEQUENCES}:
                return of_kind(Kind.FUNCTION, g.false)
            case Code.FUNCTIONS:
                return of_kind(
                    Kind.FUNCTION, self._domain_test(v, parts[0]), self._all_items_in(Code.FORALL_VALUES, v, parts[1])
                )
            case Code.PRODUCT:
                fields = (
                    self._field_membership(g.node(Code.APPLY, v, key), each)
                    for key, each in zip(parts[0].parts, parts[1:], strict=True)
                )
                is_record = g.node(Code.OR, g.negation(is_sequence), g.node(Code.EQUAL, v, g.literal(()), detail=1))
                has_form = doubted(is_record if isinstance(parts[0].parts[0].detail, str) else is_sequence)
                fits = g.node(Code.OR, self._domain_test(v, parts[0]), g.node(Code.AND, has_form, g.false))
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
                return self._body_membership(Code.LET, v, among, is_strict)
        tests = [self._union_membership(v, among, is_strict=False)]
        return g.node(Code.OR, *tests, *[self._union_membership(v, among, is_strict=True)] * is_strict)

    def _union_membership(self, v: Node, among: Node, *, is_strict: bool) -> Node:
        g, first = self._graph, among.parts[0]
        if among.code is Code.FLATTEN and first.code is Code.IMAGE:
            return self._body_membership(Code.EXISTS, v, first, is_strict)
        sets = (first, g.node(Code.SET, among.parts[1])) if among.code is Code.WITH else _inner_sets(among)
        return g.node(Code.OR, *(self._membership(v, each, is_strict=is_strict) for each in sets))

    def _body_membership(self, code: Code, v: Node, binder: Node, is_strict: bool) -> Node:
        """Return the test for the set in the body of a binder. The value gets a name that the binder does not hide."""
        g, (name, over, body) = self._graph, binder.parts
        (value_name,) = g.fresh_names(1, binder.reads | name.reads)
        return g.node(
            Code.LET, value_name, v, g.node(code, name, over, self._membership(value_name, body, is_strict=is_strict))
        )

    def _domain_test(self, v: Node, domain: Node) -> Node:
        return self._graph.node(Code.EQUAL, self._graph.node(Code.DOMAIN, v), domain, detail=1)

    def _all_items_in(self, code: Code, v: Node, among: Node) -> Node:
        (name,) = self._graph.fresh_names(1, among.reads)
        return self._graph.node(code, name, v, self._membership(name, among, is_strict=False))

    def _field_membership(self, part: Node, among: Node) -> Node:
        if not self.lazy_forms(among) - {Code.RANGE, Code.NAT, Code.INT}:
            return self._membership(part, among, is_strict=False)
        (name,) = self._graph.fresh_names(1, among.reads)
        return self._graph.node(Code.LET, name, part, self._membership(name, among, is_strict=False))
