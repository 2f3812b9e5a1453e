r"""Finds the *tag test* of a loop over records, such as `m.type = "vote"` in `\E m \in messages : …`.

Most elements of such a loop fail that test. If nothing before the test reads the element, then all rounds that fail it
do the same: they have the same errors and flags, take no step, and do not change the result. So the evaluator runs
only the first of them, and passes over the others with a few instructions; see tags.h.
"""

from collections.abc import Mapping, Sequence

from quorate.tla.direct.model.graph import Code, Node

_SEEKING_LOOPS = frozenset({Code.PICK, Code.EXISTS, Code.EXISTS_OF_ALL, Code.FILTER})
"""The loops in which a round without a step, or with a false body, has no effect."""
_FALSE_WITH_BODY = frozenset({Code.PICK, Code.EXISTS, Code.EXISTS_OF_ALL, Code.BIND, Code.LET})


def find_tag_test(loop: Node, parts_of: Mapping[Node, Sequence[Node]]) -> Node | None:
    """Return the `EQUAL` of a field of the element with a value that the loop does not change, or None."""
    if loop.code not in _SEEKING_LOOPS and loop.code is not Code.FORALL:
        return None
    element, _, body = parts_of[loop]

    def descend(n: Node, bound: int, *, is_premise: bool) -> Node | None:
        """Return a test whose failure makes a node false, or true if the test `is_premise`."""
        parts = parts_of[n]
        if not n.reads & element.reads:
            return None
        is_binder = n.code is Code.FORALL if is_premise else n.code in _FALSE_WITH_BODY
        if is_binder and not parts[1].reads & element.reads:
            return descend(parts[2], bound | parts[0].reads, is_premise=is_premise)
        if is_premise:
            is_implication = n.code is Code.CASE and len(parts) == 3 and _is_true(parts[2])
            return descend(parts[0], bound, is_premise=False) if is_implication else None
        match n.code:
            case Code.ALL | Code.AND:
                return descend(next(x for x in parts if x.reads & element.reads), bound, is_premise=False)
            case Code.LABEL:
                return descend(parts[0], bound, is_premise=False)
            case Code.GUARD:
                exhaustive, plain = (descend(each, bound, is_premise=False) for each in parts)
                return plain if plain is exhaustive else None
            case Code.EQUAL if parts[0].code is Code.APPLY:
                (record, field), tag = parts_of[parts[0]], parts[1]
                is_fixed = tag.code is Code.LITERAL or (tag.code is Code.NAME and not tag.reads & bound)
                return n if record is element and field.code is Code.LITERAL and is_fixed else None
        return None

    return descend(body, element.reads, is_premise=loop.code is Code.FORALL)


def _is_true(n: Node) -> bool:
    return n.code is Code.LITERAL and n.detail is True
