"""Long chains of operators and long literals in a syntax tree, which programs write more often than people."""

import re
from collections.abc import Callable, Sequence

from tree_sitter import Node

from quorate.tla.read.lexical import STRING

ASSOCIATIVE = frozenset({"\\compose", "\\cup", "\\circ"})
"""The built-in operators whose grouping changes neither a result nor an error. A sum could overflow."""
_MAX_SHORT = 32
_LISTS = frozenset({"tuple_literal", "finite_set_literal"})
_ATOMS = re.compile(rf"{STRING}|\b\d+\b".encode())
_DATA = re.compile(rb"(?:[\w\s,(){}\[\]-]|<<|>>|\|->|:>|@@|\.\.)*+")


def continues_chain(node: Node, part: Node) -> bool:
    """Whether a part is the rest of a flat chain: `a + b` in `a + b + c`, or the `IF` in `ELSE IF`."""
    role = {"bound_infix_op": "lhs", "if_then_else": "else"}.get(node.type)
    return role is not None and part.type == node.type and node.child_by_field_name(role) == part


def links_of_long_chain(node: Node) -> list[Node]:
    """Return the operations of a long chain of one operator, such as `a @@ b @@ …`, innermost first. Else return []."""
    symbol, links = node.named_children[1].type, list[Node]()
    while node.type == "bound_infix_op" and node.named_children[1].type == symbol:
        links.append(node)
        node = node.named_children[0]
    return links[::-1] if len(links) > _MAX_SHORT else []


def join_in_halves[Part](
    links: Sequence[Node], read: Callable[[Node], Part], join: Callable[[Node, list[Part]], Part]
) -> Part:
    """Return a balanced tree for a chain of an associative operator, so that its value takes `n log n` steps.

    `links`: the operations of the chain, from `links_of_long_chain`.
    `read`: converts one operand.
    `join`: combines two adjacent parts. It also gets the operation whose right operand ends the second part.
    """
    operands = [links[0].named_children[0], *(link.named_children[-1] for link in links)]

    def join_range(first: int, last: int) -> Part:
        if first == last:
            return read(operands[first])
        middle = (first + last) // 2
        return join(links[last - 1], [join_range(first, middle), join_range(middle + 1, last)])

    return join_range(0, len(links))


def distinct_parts(node: Node) -> list[Node]:
    """Return the parts of a node, without the items of a long list that differ from an earlier one only in atoms.

    The atoms are numbers and strings, on which no check of syntax, names or levels depends.
    """
    parts = node.named_children
    if len(parts) <= _MAX_SHORT or node.type not in _LISTS:
        return parts
    first_parts: dict[bytes | Node, Node] = {}
    for part in parts:
        shape = _ATOMS.sub(b"0", part.text or b"")
        first_parts.setdefault(shape if shape in first_parts or _DATA.fullmatch(shape) else part, part)
    return [*first_parts.values()]
