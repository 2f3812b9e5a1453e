"""Bit masks for quantifiers over at most 62 elements: a condition becomes the mask of the elements that satisfy it.

`forall a in q: P(a)` then compares two words. If the mask itself needs a loop, it is used only if it can be computed
outside of a loop that contains the quantifier. A mask evaluates the parts of a condition in another order, and for
other elements. So conditions that may leave are not changed.
"""

from dataclasses import dataclass, field, replace
from typing import Any, cast

from quorate.native.compiler import code_tree as c
from quorate.native.compiler.optimise.folding import simplify

MAX_ELEMENTS = 62
MAX_PIECES = 16
"""The maximum number of words that are combined into a mask."""

LARGEST_TABLE = 12
"""For sorts with at most this many elements, a table contains for each set whether it includes a quorum."""


def use_masks(body: c.Body) -> c.Body:
    """The statements with masks instead of loops where that is faster."""
    return c.map_children(c.Block(body, c.FALSE), _MaskRewriter().rewrite).body


@dataclass
class _MaskRewriter:
    """The state of the pass that introduces bit masks.

    `depth`: the loop nesting depth of the current node. `levels`: the depth at which each name is declared.
    """

    depth: int = 0
    levels: dict[c.Name, int] = field(default_factory=dict)
    cached: dict[tuple[c.Name, int], c.CachedValue] = field(default_factory=dict)

    def rewrite(self, node: Any) -> Any:
        match node:
            case c.Name():
                return node
            case c.Operation() | c.Bits():
                return c.map_children(node, self.rewrite)
            case c.Exists() | c.Filter() | c.Loop():
                self.depth += 1
                self.levels[node.name] = self.depth
                node = c.map_children(node, self.rewrite)
                self.depth -= 1
                return node if isinstance(node, c.Loop) else self.rewrite_as_mask(node)
            case c.CachedValue(name):
                if (name, self.depth) not in self.cached:
                    self.cached[name, self.depth] = c.map_children(node, self.rewrite)
                return self.cached[name, self.depth]
            case _:
                if (made := c.declared_name(node)) is not None:
                    self.levels[made] = self.depth
                return c.map_children(node, self.rewrite)

    def rewrite_as_mask(self, node: c.Exists | c.Filter) -> c.Term:
        """A quantifier or comprehension as an operation on masks, or unchanged."""
        size = _size(node.source)
        if size is None or c.may_leave(node.condition):
            return node
        domain = node.source.of if isinstance(node.source, c.Members) else c.Constant((1 << size) - 1)
        if isinstance(node, c.Filter):
            mask = mask_of(node.condition, node.name, size, guarded=node.partial)
            return node if mask is None else simplify(domain & mask)
        condition, inverted = _inline_outer_names(node.condition, node.partial), False
        while isinstance(condition, c.Operation) and condition.operator == "!":
            condition, inverted = _inline_outer_names(condition.operands[0], node.partial), not inverted
        if isinstance(node.source, c.Range):  # the table is about all numbers, and not only those in a set
            found = _as_table_lookup(node.name, size, condition, inverted)
            if found is not None:
                return found
        mask = mask_of(condition, node.name, size, guarded=node.partial)
        if mask is None and self.is_mask_worthwhile(node):
            mask = c.Filter(node.name, c.Range(c.ZERO, c.Constant(size)), condition)
        if mask is None:
            return node
        kept = c.CachedValue(c.Name("mask", c.WORD), mask, movable=not node.partial)
        return simplify(c.operation("!=", simplify(c.operation("&~" if inverted else "&", domain, kept)), 0))

    def is_mask_worthwhile(self, node: c.Exists) -> bool:
        """Whether the mask can be computed outside of a loop on which the domain of the quantifier depends."""
        outside = min(self.depth, self.declaration_depth(c.free_names(node.source)))
        return outside > 0 and self.declaration_depth(c.free_names(node.condition) - {node.name}) < outside

    def declaration_depth(self, names: frozenset[c.Name]) -> int:
        """The lowest loop nesting depth at which all names are declared."""
        return max((self.levels.get(name, 0) for name in names), default=0)


def _size(source: c.Source) -> int | None:
    """The maximum number of elements, or None if a word does not have one bit for each."""
    match source:
        case c.Members(of, size) if not c.is_row(of):
            pass
        case c.Range(c.Constant(0), c.Constant(size)):
            pass
        case _:
            return None
    return size if size <= MAX_ELEMENTS else None


def _as_table_lookup(name: c.Name, count: int, condition: c.Term, inverted: bool) -> c.Term | None:
    """A quantifier over constant masks, such as quorums, as a lookup in a table. None if it has another form.

    The table contains the truth value for each possible value of the other mask.
    """
    match condition:
        case c.Operation("!=", (c.Operation("&" | "&~" as operator, (c.Bits(table, at, width), mask)), c.Constant(0))):
            pass
        case _:
            return None
    match table, at:
        case ((c.Constant(bits) | c.Table(_, bits)), c.Operation("*", (index, c.Constant(step)))) if index is name:
            members = [bits >> step * i & ((1 << width) - 1) for i in range(count)]
        case _:
            return None
    if width > LARGEST_TABLE or _mentions(mask, name):
        return None
    others = [other if operator == "&" else ~other for other in range(1 << width)]
    answers = [any((each & other != 0) != inverted for each in members) for other in others]
    return c.table_entry("has quorum", answers, c.Bits(mask, c.ZERO, width), 1)


def _inline_outer_names(term: c.Term, guarded: bool) -> c.Term:
    """The term without the names of its outermost parts, if it contains only declarations of constants."""
    match term:
        case c.CachedValue(_, value):
            return _inline_outer_names(value, guarded)
        case c.Block(body, value) if all(isinstance(statement, c.Let) for statement in body):
            return _inline_outer_names(_substitute_lets(body, value, guarded), guarded)
        case _:
            return term


def _substitute_lets(lets: c.Body, value: c.Term, guarded: bool) -> c.Term:
    """The value of a block, with the values of the declared names in place of the names.

    `guarded`: these values may be defined only here, so what contains one must not move.
    """
    values: dict[c.Name, c.Term] = {}

    def change(node: Any) -> Any:
        if isinstance(node, c.Name):
            return values.get(node, node)
        changed = c.map_children(node, change)
        if (
            isinstance(node, c.CachedValue) and changed is not node
        ):  # it is a different value now, so it gets another name
            return replace(
                changed, name=c.Name(node.name.name_hint, node.name.type), movable=node.movable and not guarded
            )
        return changed

    for let in lets:
        assert isinstance(let, c.Let)
        values[let.name] = change(let.value)
    return cast(c.Term, change(value))


def _mentions(term: c.Term, name: c.Name) -> bool:
    return id(name) in map(id, c.all_nodes(term))


def mask_of(condition: c.Term, name: c.Name, size: int, *, guarded: bool = False) -> c.Term | None:
    """The mask of the numbers below `size` that satisfy a condition, or None if this needs a loop.

    `guarded`: an operand of `and` or `or` may be defined only if the one before it does not decide the result.
    """
    everything = c.Constant((1 << size) - 1)

    def go(condition: c.Term) -> c.Term | None:
        if not _mentions(condition, name):
            has_loop = any(isinstance(part, c.Exists | c.Filter | c.Loop) for part in c.all_nodes(condition))
            return None if has_loop else c.Select(condition, everything, c.ZERO)
        match condition:
            case c.CachedValue() | c.Block() if (opened := _inline_outer_names(condition, guarded)) is not condition:
                return go(opened)
            case c.Operation("!", (operand,)):
                return _combine_masks("&~", everything, go(operand))
            case c.Select(test, then, c.Constant(0)) if not _mentions(test, name):
                mask = go(then)
                return mask and c.Select(test, mask, c.ZERO)
            case c.Select(test, then, c.Constant(0)) if guarded:
                return _intersect_lazily(go(test), go(then))
            case c.Select(test, c.Constant(1), otherwise) if guarded:
                return _combine_masks(
                    "&~", everything, _intersect_lazily(go(c.negation(test)), go(c.negation(otherwise)))
                )
            case c.Select(test, then, c.Constant(0)):
                return _combine_masks("&", go(test), go(then))
            case c.Select(test, c.Constant(1), otherwise):
                return _combine_masks("|", go(test), go(otherwise))
            case c.Operation("==", (left, right)) if c.type_of(left) == c.type_of(right) == c.BOOL:
                return _combine_masks("&~", everything, _combine_masks("^", go(left), go(right)))
            case c.Operation("==", (one, other)) if one is name or other is name:
                rest = other if one is name else one
                return None if _mentions(rest, name) or c.type_of(name) != c.WORD else _singleton_mask(rest, size)
            case c.Operation("!=", (one, other)) if one is name or other is name:
                return _combine_masks("&~", everything, go(c.operation("==", one, other)))
            case c.Bits(of, at, 1):
                return _mask_from_bits(of, at, 1, name, size)
            case c.Operation("!=", (c.Operation("&", (c.Bits(of, at), c.Constant(pattern))), c.Constant(0))):
                return _mask_from_bits(of, at, pattern, name, size)
            case c.Operation("!=", (c.Bits(of, at, width), c.Constant(0))):
                return _mask_from_bits(of, at, (1 << width) - 1, name, size)
            case _:
                return None

    return go(condition)


def _singleton_mask(number: c.Term, size: int) -> c.Term:
    """The mask of one number, which is empty unless the number is below `size`."""
    name = c.Name("element", c.WORD)
    return c.Block((c.Let(name, number),), c.operation("<", name, size) << (name & 63))


def _intersect_lazily(first: c.Term | None, second: c.Term | None) -> c.Term | None:
    """The intersection of two masks. The second one is evaluated only if the first one is not empty."""
    if first is None or second is None:
        return None
    name = c.Name("mask", c.WORD)
    return c.Block((c.Let(name, first),), c.Select(name, name & second, c.ZERO))


def _combine_masks(operator: str, left: c.Term | None, right: c.Term | None) -> c.Term | None:
    return None if left is None or right is None else simplify(c.operation(operator, left, right))


def _mask_from_bits(of: c.Term, at: c.Term, pattern: int, name: c.Name, size: int) -> c.Term | None:
    """The mask of the numbers for which the row has a bit in common with the pattern at offset `at`."""
    start = _sum_without_name(at, name)
    if start is None or _mentions(of, name) or pattern.bit_count() > MAX_PIECES:
        return None
    mask: c.Term = c.ZERO
    for offset in range(pattern.bit_length()):
        if pattern >> offset & 1:
            mask = simplify(mask | c.Bits(of, simplify(start + offset), size))
    return mask


def _sum_without_name(at: c.Term, name: c.Name) -> c.Term | None:
    """The rest of a sum without this name, or None if the offset is not a sum with this name."""
    match at:
        case c.Name() if at is name:
            return c.ZERO
        case c.Operation("+", (left, right)) if not _mentions(right, name):
            rest = _sum_without_name(left, name)
            return rest and simplify(rest + right)
        case c.Operation("+", (left, right)) if not _mentions(left, name):
            rest = _sum_without_name(right, name)
            return rest and simplify(left + rest)
        case _:
            return None
