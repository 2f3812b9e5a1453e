"""Precedence conflicts. TLA+ gives `a /\\ b \\/ c` no meaning, but the parser accepts it and guesses the grouping."""

from tree_sitter import Node

_PRECEDENCES = {
    name: levels
    for levels, names in {
        (1, 1): "implies",
        (2, 2): "equiv iff leads_to plus_arrow",
        (3, 3): "land lor",
        (4, 4): "lnot",
        (4, 15): "always eventually enabled unchanged",
        (5, 14): "cdot",
        (6, 6): "compose",
        (7, 7): "map_to map_from",
        (8, 8): "cap cup setminus",
        (9, 9): "dots_2 dots_3",
        (9, 13): "powerset union domain dol doldol excl hashhash qq sqcap sqcup uplus",
        (9, 14): "wr",
        (10, 10): "plus plusplus oplus",
        (10, 11): "mod modmod vert vertvert",
        (10, 13): "times",
        (11, 11): "minus minusminus ominus",
        (12, 12): "negative",
        (13, 13): "mul mulmul div slash slashslash amp ampamp circ bigcirc bullet star odot oslash otimes",
        (14, 14): "pow powpow",
        (15, 15): "prime asterisk sup_hash sup_plus",
    }.items()
    for name in names.split()
}
"""The least and the greatest precedence of each operator in TLC's parser. All other operators are relations.

`SUBSET`, `UNION` and `DOMAIN` had 10 to 13, which the grammar follows, and now have 8 or 9. Their range here makes it a
conflict wherever today's TLC groups in another way, as in `SUBSET 1..3`.
"""
_RELATION_PRECEDENCE = 5, 5
_NOT_ASSOCIATIVE = frozenset({
    "implies", "equiv", "iff", "leads_to", "plus_arrow", "map_to", "map_from", "setminus", "dots_2", "dots_3", "excl",
    "wr", "mod", "div", "slash", "slashslash", "oslash", "pow", "powpow",
})  # fmt: skip


def precedence_conflict(node: Node) -> tuple[Node, Node] | None:
    """Return the symbols of an operation and of an adjacent one that needs parentheses, in the text's order."""
    if node.type not in ("bound_infix_op", "bound_prefix_op", "bound_postfix_op"):
        return None
    for side, unary in (("lhs", "bound_prefix_op"), ("rhs", "bound_postfix_op")):
        operand = node.child_by_field_name(side)
        while operand and operand.type in ("bound_infix_op", unary):
            outer, inner = (operation.children_by_field_name("symbol")[0] for operation in (node, operand))
            is_chain = side == "lhs" and inner.type == outer.type in _PRECEDENCES and inner.type not in _NOT_ASSOCIATIVE
            if (
                not is_chain
                and _PRECEDENCES.get(inner.type, _RELATION_PRECEDENCE)[0]
                <= _PRECEDENCES.get(outer.type, _RELATION_PRECEDENCE)[1]
            ):
                return (inner, outer) if side == "lhs" else (outer, inner)
            operand = operand.child_by_field_name("rhs" if side == "lhs" else "lhs")
    return None


def misread_prefix(node: Node) -> Node | None:
    """Return the `~` of `~(a) = b`, or a similar operator that the parser misreads.

    The parser takes `~(a)` for a call, but TLC negates the whole.
    """
    if node.type not in ("bound_infix_op", "bound_postfix_op", "function_evaluation", "record_value"):
        return None
    operand = node.named_children[0]
    outer = node.child_by_field_name("symbol")
    while operand.type in ("bound_postfix_op", "bound_infix_op", "bound_prefix_op"):
        operand = operand.child_by_field_name("rhs") or operand.named_children[0]
    if operand.type != "bound_nonfix_op" or operand.children[0].type != "prefix_op_symbol":
        return None
    prefix = operand.children[0].children[0]
    commutes = outer and outer.type == "prime" and prefix.type in ("lnot", "powerset", "union", "domain")
    return (
        None
        if commutes or (outer and _PRECEDENCES.get(outer.type, _RELATION_PRECEDENCE)[1] < _PRECEDENCES[prefix.type][0])
        else prefix
    )
