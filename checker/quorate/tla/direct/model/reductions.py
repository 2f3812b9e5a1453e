"""Finds the recursions that reduce a set to a result which does not depend on the order of its elements.

They have this form, in which `+` can also be a union, or an `IF` that takes the greater or the lesser operand:

    Sum(T) == IF T = {} THEN base ELSE LET s == CHOOSE s \\in T : TRUE IN term(s) + Sum(T \\ {s})

Other parameters are passed on unchanged. The term reads `T` only through `s`, and does not call the recursion.
"""

from collections.abc import Iterator
from typing import NamedTuple

from quorate.tla.direct.model.graph import Code, Node, Recursion, walk_nodes

_COMPARISONS = frozenset({Code.LESS, Code.AT_MOST, Code.GREATER, Code.AT_LEAST})


class Reduction(NamedTuple):
    """A recursion with its `CHOOSE`. `others` are its base, and the largest parts of its term that lack the set."""

    recursion: Recursion
    choice: Node
    is_sum: bool
    others: tuple[Node, ...]


def find_reductions(root: Node) -> list[Reduction]:
    """Return the reductions in a program whose `CHOOSE` it uses only for reductions. Equal terms are one node."""
    recursions = {n.detail for n in walk_nodes([root]) if n.code is Code.CALL}
    found = {each: reduction for each in recursions if (reduction := _match_reduction(each))}
    todo, elsewhere = [root], set[Node]()
    while todo:
        if (n := todo.pop()) not in elsewhere:
            elsewhere.add(n)
            reduction = found.get(n.detail) if n.code is Code.CALL else None
            todo += (*n.parts, *reduction.others) if reduction else n.parts_and_body
    return [each for each in found.values() if each.choice not in elsewhere]


def _match_reduction(recursion: Recursion) -> Reduction | None:
    body = recursion.body
    if body is None or body.code is not Code.CASE or len(body.parts) < 3:
        return None
    test, base, *arms = body.parts
    if test.code is Code.NOT and len(arms) == 1:
        test, base, arms = test.parts[0], arms[0], [base]
    code, parts = (arms[0].code, arms[0].parts) if len(arms) == 1 else (Code.CASE, (*arms,))
    for term, call in _list_operands(code, parts):
        call = call.detail.body if call.code is Code.CALL and not call.parts else call  # a local definition
        if call.detail is not recursion or any(n.detail is recursion for n in walk_nodes([term, base])):
            continue
        changed = [pair for pair in zip(recursion.parameters, call.parts, strict=True) if pair[0] is not pair[1]]
        if len(changed) != 1:
            continue
        ((among, rest),) = changed
        choice = _removed_choice(rest, among)
        if choice and _is_test_for_empty(test, among) and among not in (others := {*_parts_beside(term, choice)}):
            return Reduction(recursion, choice, code is Code.PLUS, (base, *others))
    return None


def _list_operands(code: Code, parts: tuple[Node, ...]) -> list[tuple[Node, ...]]:
    """Return the ways to read a sum, a union, a maximum or a minimum as a term and the result for the rest."""
    if code is Code.CASE and len(parts) == 3 and parts[0].code in _COMPARISONS and {*parts[1:]} == {*parts[0].parts}:
        return [parts[1:], parts[:0:-1]]
    if code in (Code.PLUS, Code.UNION) and len(parts) == 2:
        return [parts, parts[::-1]]
    return [parts[::-1]] if code is Code.WITH else []


def _removed_choice(rest: Node, among: Node) -> Node | None:
    """Return the `CHOOSE` if `rest` is a set without any one of its elements."""
    if rest.code is not Code.WITHOUT or len(rest.parts) != 2 or rest.parts[0] is not among:
        return None
    choice = rest.parts[1]
    is_any = choice.code is Code.CHOOSE and choice.parts[-1].code is Code.LITERAL and choice.parts[-1].detail is True
    return choice if is_any and choice.parts[1:-1] == (among,) else None


def _is_test_for_empty(test: Node, among: Node) -> bool:
    if test.code is not Code.EQUAL:
        return False
    return any(
        (a is among and b.code is Code.SET and not b.parts)
        or ((a.code, a.parts) == (Code.CARDINALITY, (among,)) and b.code is Code.LITERAL and repr(b.detail) == "0")
        for a, b in (test.parts, test.parts[::-1])
    )


def _parts_beside(term: Node, choice: Node) -> Iterator[Node]:
    """Yield the largest parts of a term that do not read the set of a choice, and that set if it has another use."""
    among = choice.parts[1]
    todo, seen = [term], {choice}
    while todo:
        if (n := todo.pop()) in seen:
            continue
        seen.add(n)
        if not n.reads & among.reads:
            yield n
        elif n is among or isinstance(n.detail, Recursion):
            yield among
        else:
            todo += n.parts
