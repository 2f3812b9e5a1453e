"""Regroups long flat chains in halves, so that later stages can recurse over them."""

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from quorate.language.syntax import tree as s

_ASSOCIATIVE = frozenset({"+", "*", "union", "intersect"})
_MAX_SHORT = 16


def balance_chains(tree: Any, levels: int) -> Any:
    """Return an equivalent tree whose long chains are shallow. Parts below so many `levels` stay as they are."""
    if isinstance(tree, tuple):
        return tuple(balance_chains(item, levels) for item in tree)
    if not isinstance(tree, s.Tree) or not levels:
        return tree
    if isinstance(tree, s.BinaryOperation) and len(operands := _operands_of_chain(tree)) > _MAX_SHORT:
        return _join_operands(tree.operator, [balance_chains(each, levels - 1) for each in operands])
    return replace(tree, **{name: balance_chains(part, levels - 1) for name, part in vars(tree).items()})


def _operands_of_chain(tree: s.BinaryOperation) -> list[s.ExprTree]:
    operands = list[s.ExprTree]()
    rest: s.ExprTree = tree
    while isinstance(rest, s.BinaryOperation) and rest.operator == tree.operator in _ASSOCIATIVE:
        operands.append(rest.right)
        rest = rest.left
    return [rest, *reversed(operands)]


def _join_operands(operator: str, operands: Sequence[s.ExprTree]) -> s.ExprTree:
    if not (half := len(operands) // 2):
        return operands[0]
    left, right = _join_operands(operator, operands[:half]), _join_operands(operator, operands[half:])
    return s.BinaryOperation(left.span.to(right.span), operator, left, right)
