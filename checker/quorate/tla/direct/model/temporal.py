"""Temporal formulas in negation normal form, without quantifiers."""

import itertools
from collections.abc import Callable, Iterable, Iterator

from quorate.support.frozen import frozen
from quorate.tla.direct.model.graph import NAMES, PRIMES, Code, Graph, Node
from quorate.tla.errors import BadModule, TooLarge, Unsupported
from quorate.tla.values.forms import Order, Value

_MAX_CASES = 2000


@frozen
class Atom:
    """A formula about a state. One about a step has the value `on_stuttering` if the step changes nothing."""

    test: Node
    on_stuttering: bool | None = None


@frozen
class AllOf:
    parts: tuple[Formula, ...]


@frozen
class AnyOf:
    parts: tuple[Formula, ...]


@frozen
class Always:
    part: Formula


@frozen
class Eventually:
    part: Formula


@frozen
class Fairness:
    """A step that `is_taken` occurs again and again if a state that `is_enabled` stays, or recurs if it `is_strong`."""

    is_enabled: Node
    is_taken: Node
    is_strong: bool = False


type Formula = Atom | AllOf | AnyOf | Always | Eventually | Fairness
_TRUE, _FALSE = AllOf(()), AnyOf(())
type _Bindings = tuple[tuple[Node, Value], ...]


def stuttering_value(n: Node) -> bool | None:
    """Return the value of an action for a step that changes nothing, or None if its form does not show it."""
    match n.code:
        case Code.BOX | Code.ANGLE:
            return n.code is Code.BOX
        case Code.NOT:
            return None if (inner := stuttering_value(n.parts[0])) is None else not inner
        case Code.AND | Code.OR:
            values = {*map(stuttering_value, n.parts)}
            decisive = n.code is Code.OR
            return decisive if decisive in values else None if None in values else not decisive
        case Code.FORALL | Code.EXISTS if stuttering_value(n.parts[2]) is (n.code is Code.FORALL):
            return n.code is Code.FORALL
    return None


def find_premises(n: Node) -> Iterator[Node]:
    """Yield the formulas without temporal operators on which a temporal conclusion depends, as P in `P ~> Q`.

    `P ~> FALSE` has none: it says that P is never true.
    """
    if not n.is_temporal:
        return
    if n.code in (Code.CASE, Code.OR) and any(part.is_temporal and part.reads & ~NAMES for part in n.parts):
        tests = n.parts[:-1:2] if n.code is Code.CASE else n.parts
        yield from (test for test in tests if not test.is_temporal)
    for part in n.parts:
        yield from find_premises(part)


def constant_set(quantifier: Node) -> Node:
    """Return the set of a quantifier around a temporal formula. Raises Unsupported unless it is constant."""
    if (among := quantifier.parts[1]).reads & ~NAMES:
        raise Unsupported("this set depends on the state", quantifier.span, "quantify over a constant set")
    return among


class NormalForm:
    """Converts nodes to formulas in negation normal form. `value_of` evaluates a constant.

    `bindings` has each `LET` that it has made for an element of a quantifier, with that element.
    """

    def __init__(self, graph: Graph, order: Order, value_of: Callable[[Node], Value]) -> None:
        self._graph, self._order, self._value_of = graph, order, value_of
        self.bindings: dict[Node, Value] = {}

    def convert(self, n: Node, *, is_positive: bool) -> Formula:
        return self._convert(n, is_positive, ())

    def _convert(self, n: Node, is_positive: bool, bindings: _Bindings) -> Formula:
        g, parts = self._graph, n.parts

        def inner(part: Node, sign: bool = is_positive) -> Formula:
            return self._convert(part, sign, bindings)

        if not n.is_temporal:
            return self._atom(n, is_positive, bindings)
        match n.code:
            case Code.NOT:
                return inner(parts[0], not is_positive)
            case Code.AND | Code.OR:
                return _junction(map(inner, parts), (n.code is Code.AND) == is_positive)
            case Code.CASE if len(parts) == 3 and parts[2] is g.true:
                return _junction(map(inner, parts[:2], (not is_positive, is_positive)), not is_positive)
            case Code.CASE | Code.IFF:
                other = g.negation(parts[1]) if n.code is Code.IFF else parts[2]
                other = g.node(Code.CASE, *parts[2:]) if len(parts) > 3 else other
                cases = (
                    map(inner, (parts[0], arm), (sign, is_positive)) for sign, arm in ((True, parts[1]), (False, other))
                )
                return _junction((_junction(each, True) for each in cases), False)
            case Code.FORALL | Code.EXISTS:
                if not isinstance(values := self._value_of(self._apply_bindings(constant_set(n), bindings)), frozenset):
                    raise BadModule("this is not a set", parts[1].span, "quantify over a constant set")
                choices = ((*bindings, (parts[0], each)) for each in self._order.sorted(values))
                bodies = (self._convert(parts[2], is_positive, each) for each in choices)
                return _junction(bodies, (n.code is Code.FORALL) == is_positive)
            case Code.ALWAYS | Code.EVENTUALLY:
                return _always_or_eventually(inner(parts[0]), (n.code is Code.ALWAYS) == is_positive)
            case Code.FAIR:
                enabled, taken = (self._apply_bindings(each, bindings) for each in parts)
                if is_positive:
                    return Fairness(enabled, taken, bool(n.detail))
                stays = Always(Eventually(Atom(enabled))) if n.detail else Eventually(Always(Atom(enabled)))
                return AllOf((stays, Eventually(Always(Atom(g.negation(taken), True)))))
        raise Unsupported("a temporal formula cannot be used here", n.span, "combine it only with logical operators")

    def _atom(self, n: Node, is_positive: bool, bindings: _Bindings) -> Formula:
        n = n if is_positive else self._graph.negation(n)
        if (value := stuttering_value(n)) is None and n.reads & PRIMES:
            raise BadModule("an action needs a subscript here", n.span, "write `[][A]_vars` or `<><<A>>_vars`")
        if not (test := self._apply_bindings(n, bindings)).reads and isinstance(constant := self._value_of(test), bool):
            return _TRUE if constant else _FALSE
        return Atom(test, value)

    def _apply_bindings(self, n: Node, bindings: _Bindings) -> Node:
        for name, value in reversed(bindings):
            if n.reads & name.reads:
                n = self._graph.node(Code.LET, name, self._graph.literal(value), n)
                self.bindings[n] = value
        return n


def conjuncts(formula: Formula) -> tuple[Formula, ...]:
    return formula.parts if isinstance(formula, AllOf) else (formula,)


def _junction(parts: Iterable[Formula], is_conjunction: bool) -> Formula:
    """Return a flattened conjunction or disjunction. It reads no more `parts` after a constant that decides it."""
    kind = AllOf if is_conjunction else AnyOf
    flat = dict[Formula, None]()
    for part in parts:
        if part == (_FALSE if is_conjunction else _TRUE):
            return part
        flat |= dict.fromkeys(part.parts if isinstance(part, kind) else (part,))
    return next(iter(flat)) if len(flat) == 1 else kind(tuple(flat))


def _always_or_eventually(part: Formula, is_always: bool) -> Formula:
    """Return `[]part` or `<>part`. `[]` is moved into a conjunction, and `<>` into a disjunction."""
    if isinstance(part, AllOf if is_always else AnyOf):
        return _junction((_always_or_eventually(each, is_always) for each in part.parts), is_always)
    if isinstance(part, (Always if is_always else Eventually, Fairness)) or part in (_TRUE, _FALSE):
        return part
    return Always(part) if is_always else Eventually(part)


def dnf_cases(formula: Formula) -> list[tuple[Formula, ...]]:
    """Return the disjunctive normal form, outside of the temporal operators."""
    match formula:
        case AnyOf(parts):
            return [case for each in parts for case in dnf_cases(each)]
        case AllOf(parts):
            choices = [*itertools.islice(itertools.product(*map(dnf_cases, parts)), _MAX_CASES + 1)]
            if len(choices) > _MAX_CASES:
                raise TooLarge(f"a temporal formula has more than {_MAX_CASES:,} cases", None, "check its parts")
            return [tuple(dict.fromkeys(itertools.chain(*each))) for each in choices]
    return [(formula,)]
