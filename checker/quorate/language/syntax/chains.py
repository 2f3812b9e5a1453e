"""Regroups long flat chains in halves, so that later stages can recurse over them."""

from __future__ import annotations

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
    if isinstance(tree, s.Conditional) and len(arms := _arms_of_chain(tree)) > _MAX_SHORT:
        parts = [balance_chains((arm.condition, arm.then), levels - 1) for arm in arms]
        return _join_arms(parts, balance_chains(arms[-1].otherwise, levels - 1))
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


def _arms_of_chain(tree: s.Conditional) -> list[s.Conditional]:
    arms = [tree]
    while isinstance(arms[-1].otherwise, s.Conditional):
        arms.append(arms[-1].otherwise)
    return arms


def _join_arms(arms: Sequence[tuple[s.ExprTree, s.ExprTree]], otherwise: s.ExprTree) -> s.ExprTree:
    """Return the value of the first arm whose condition is true. One test decides whether it is in the first half."""
    if len(arms) <= _MAX_SHORT:
        for condition, then in reversed(arms):
            otherwise = s.Conditional(condition.span.to(otherwise.span), condition, then, otherwise)
        return otherwise
    first, second = arms[: len(arms) // 2], arms[len(arms) // 2 :]
    span = first[0][0].span.to(first[-1][1].span)
    is_in_first = s.Connective(span, "or", tuple(condition for condition, _ in first))
    then = _join_arms(first[:-1], first[-1][1])
    return s.Conditional(span.to(otherwise.span), is_in_first, then, _join_arms(second, otherwise))
