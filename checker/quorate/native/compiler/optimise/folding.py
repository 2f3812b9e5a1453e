"""Constant folding.

Evaluates operations on constants and conditions that are known, and replaces names whose value is as short as a name.
"""

import operator as op
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from typing import Any

from quorate.native.compiler import code_tree as c

_COMPUTED: dict[str, Callable[[int, int], int]] = {
    "+": op.add, "-": op.sub, "*": op.mul, "/": op.floordiv, "%": op.mod, "<<": op.lshift,
    "&": op.and_, "|": op.or_, "^": op.xor, "&~": lambda a, b: a & ~b,
}  # fmt: skip
_COMPARED = {"==": op.eq, "!=": op.ne, "<": op.lt, "<=": op.le, ">": op.gt, ">=": op.ge}
_OPPOSITE = {"==": "!=", "!=": "==", "<": ">=", ">=": "<", ">": "<=", "<=": ">"}
_NEUTRAL = {"+": 0, "-": 0, "|": 0, "^": 0, "&~": 0, "<<": 0, "*": 1, "/": 1}
"""Right operands that leave the left one as it is."""
_ABSORBING = {"*": 0, "&": 0, "%": 1}
"""Right operands that make the result zero."""


def fold(body: c.Body) -> c.Body:
    """The statements after constant folding."""
    return c.map_children(c.Block(body, c.FALSE), _ConstantFolder().fold).body


KnownConditions = dict[c.Term, bool]
"""Conditions that are known to be true or false."""


@dataclass
class _ConstantFolder:
    """The state of the constant-folding pass.

    `values`: names whose value is as short as a name, and folded cached values. `longer`: the values of other names.

    `facts` follow from the tests around a node, and from earlier tests that leave if they fail. There are no facts
    about `variables`, because these can change. In code that is never reached, `FALSE` is a fact.
    """

    values: dict[c.Name, c.Term] = field(default_factory=dict)
    longer: dict[c.Name, c.Term] = field(default_factory=dict)
    variables: set[c.Name] = field(default_factory=set)
    facts: KnownConditions = field(default_factory=dict)

    def fold(self, node: Any) -> Any:
        """A folded node. For a statement this may be a tuple of any number of statements."""
        match node:
            case c.Name():
                return self.values.get(node, node)
            case c.Operation() | c.Bits():
                return self.decide_comparison(simplify(c.map_children(node, self.fold)))
            case c.CachedValue(name) if name in self.values:
                return self.values[name]
            case c.CachedValue(name):
                value = self.fold_with_facts({}, node.value)
                self.values[name] = value if c.is_short(value) else replace(node, value=value)
                return self.values[name]
            case c.Let():
                return self.fold_let(c.map_children(node, self.fold))
            case c.Select() | c.IfStatement():
                return self.fold_conditional(node)
            case c.Loop(_, c.Range(c.Constant(start), c.Constant(end))) if start >= end:
                return ()
            case c.Loop() | c.Exists() | c.Filter() | c.Attempt():
                outside = self.facts
                changed: Any = c.map_children(node, self.fold)
                self.facts = outside
                return simplify(changed)
            case c.Leave() | c.Return():
                changed = c.map_children(node, self.fold)
                self.facts = self.facts | {c.FALSE: True}
                return changed
            case c.Declare(name):
                self.variables.add(name)
                return c.map_children(node, self.fold)
            case _:
                return self.decide_comparison(simplify(c.map_children(node, self.fold)))

    def fold_with_facts(self, facts: KnownConditions, node: Any) -> Any:
        """A node, folded with these facts."""
        outside, self.facts = self.facts, facts
        node = self.fold(node)
        self.facts = outside
        return node

    def fold_let(self, let: c.Let) -> c.Body:
        """The declaration, unless its value replaces the name.

        After a test that always fails, a value can be outside of its type, like the content of `none`. It then keeps
        its name, so that nothing that depends on it can move above the test.
        """
        if isinstance(let.value, c.Block):
            return (*let.value.body, *self.fold_let(c.Let(let.name, let.value.value)))
        if c.is_short(let.value) and c.FALSE not in self.facts:
            self.values[let.name] = let.value
            return ()
        self.longer[let.name] = let.value
        return (let,)

    def fold_conditional(self, node: c.Select | c.IfStatement) -> Any:
        """Fold a conditional, and each branch with the outcome of the test.

        If the first branch always leaves, the test is false in the statements that follow.
        """
        condition = self.fold(node.condition)
        if isinstance(node, c.Select):
            values = self.fold_branch(condition, True, node.then), self.fold_branch(condition, False, node.otherwise)
            return simplify(c.Select(condition, *values))
        if isinstance(condition, c.Constant):
            return c.map_children(c.Attempt(node.then if condition.value else node.otherwise), self.fold).body
        then = self.fold_branch(condition, True, c.Attempt(node.then)).body
        otherwise = self.fold_branch(condition, False, c.Attempt(node.otherwise)).body
        if then and isinstance(then[-1], c.Leave | c.Return):
            self.facts = self.facts | self.facts_from(condition, False)
        return c.IfStatement(condition, then, otherwise)

    def fold_branch(self, condition: c.Term, holds: bool, node: Any) -> Any:
        """A node, folded for one outcome of a test. If the outcome is certain, the facts from the node remain."""
        if isinstance(condition, c.Constant) and bool(condition.value) is holds:
            return self.fold(node)
        return self.fold_with_facts(self.facts | self.facts_from(condition, holds), node)

    def facts_from(self, condition: c.Term, holds: bool) -> KnownConditions:
        """The facts that follow from a condition, or from its opposite."""
        match condition:
            case c.Operation("!", (operand,)):
                return self.facts_from(operand, not holds)
            case c.Select(first, second, c.Constant(0)) if holds:
                return self.facts_from(first, True) | self.facts_from(second, True)
            case c.Select(first, c.Constant(1), second) if not holds:
                return self.facts_from(first, False) | self.facts_from(second, False)
            case c.Operation(operator, (left, right)) if operator in _COMPARED:
                key, same = self.fact_key(operator, left, right)
                if self.variables.isdisjoint(c.all_nodes(key)):
                    return {key: holds is same}
        return {}

    def fact_key(self, operator: str, left: c.Term, right: c.Term) -> tuple[c.Term, bool]:
        """The key of a comparison in `facts`, and whether it is the comparison itself or its negation."""
        same = operator in ("==", "<", "<=")
        left = self.longer.get(left, left) if isinstance(left, c.Name) else left
        return c.operation(operator if same else _OPPOSITE[operator], left, right), same

    def decide_comparison(self, node: Any) -> Any:
        """The node, or a constant if it is a comparison with a known outcome."""
        if not self.facts or not isinstance(node, c.Operation) or node.operator not in _COMPARED:
            return node
        key, same = self.fact_key(node.operator, *node.operands)
        known = self.facts.get(key)
        return node if known is None else c.Constant(int(known is same))


def simplify(node: c.Term) -> c.Term:
    """A simpler term with the same meaning. The parts of the given term must be simplified.

    An integer keeps its sign, because the operators around it compute in its type.
    """
    simple = _simplify_root(node)
    if simple is node or c.type_of(node) != c.SIGNED:
        return simple
    return _simplify_unary(c.operation(c.SIGNED, simple), simple)


def _simplify_root(node: c.Term) -> c.Term:
    match node:
        case c.Operation():
            return _simplify_operation(node)
        case c.Bits():
            return _simplify_bits(node)
        case c.Select():
            return _simplify_select(node)
        case c.Block((), value):
            return value
        case c.Block(body, c.Block(more, value)):
            return c.Block((*body, *more), value)
        case c.Part(c.Part(of, first), second):
            return c.Part(of, simplify(first + second))
        case c.Exists(_, c.Range(c.Constant(start), c.Constant(end))) if start >= end:
            return c.FALSE
        case c.Filter(_, c.Range(c.Constant(0), c.Constant(end)), c.Constant(1)):
            return c.Constant((1 << end) - 1)
        case c.Filter(_, c.Members(of), c.Constant(1)):
            return of
        case _:
            return node


def _simplify_operation(node: c.Operation) -> c.Term:
    match node.operands:
        case (left, c.Constant() as constant):
            return _simplify_with_constant(node, left, constant.value)
        case (c.Constant() as constant, other) if node.operator in ("+", "*", "|"):
            return simplify(c.operation(node.operator, other, constant))
        case (left, c.Operation("+", (right, c.Constant() as constant))) if node.operator == "+":
            return simplify(simplify(left + right) + constant)
        case (operand,):
            return _simplify_unary(node, operand)
        case _:
            return node


def _simplify_with_constant(node: c.Operation, left: c.Term, value: int) -> c.Term:
    """Simplify an operation whose right operand is a constant."""
    match node.operator, left:
        case "<<", _ if not 0 <= value < 64 and not c.may_leave(left):  # a test of the range excludes this branch
            return c.ZERO
        case operator, c.Constant(other) if operator in _COMPUTED:
            return c.Constant(_COMPUTED[operator](other, value), c.type_of(node))
        case operator, c.Constant(other) if operator in _COMPARED:
            return c.Constant(int(_COMPARED[operator](other, value)))
        case operator, _ if _NEUTRAL.get(operator) == value:
            return left
        case operator, _ if _ABSORBING.get(operator) == value and not c.may_leave(left):
            return c.ZERO
        case "+", c.Operation("+", (inner, c.Constant(other))):
            return simplify(inner + c.Constant(other + value, c.type_of(node)))
        case "-", c.Operation("+", (inner, c.Constant(other))) if other >= value:
            return simplify(inner + c.Constant(other - value, c.type_of(node)))
        case "&", c.Bits(_, _, width) if value == (1 << width) - 1:
            return left
        case "!=", _ if value == 0 and c.type_of(left) == c.BOOL:
            return left
        case "==", _ if value == 0 and c.type_of(left) == c.BOOL:
            return simplify(c.negation(left))
        case _:
            return node


def _simplify_unary(node: c.Operation, operand: c.Term) -> c.Term:
    match node.operator, operand:
        case "!", c.Constant(value):
            return c.Constant(int(not value))
        case "!", c.Operation("!", (inner,)) if c.type_of(inner) == c.BOOL:
            return inner
        case "!", c.Operation(comparison, (left, right)) if comparison in _OPPOSITE:
            return c.operation(_OPPOSITE[comparison], left, right)
        case "int64_t" | "uint64_t" as type_, c.Constant(value):
            return c.Constant(value, type_)
        case "int64_t" | "uint64_t" as type_, _ if c.type_of(operand) == type_:
            return operand
        case "uint64_t", c.Operation("int64_t", (inner,)) if c.type_of(inner) == c.WORD:
            return inner
        case _:
            return node


def _simplify_bits(node: c.Bits) -> c.Term:
    if isinstance(node.of, c.Name):  # the most frequent case
        return node
    match node:
        case c.Bits(c.Constant() | c.Table(), c.Constant(at)) if at < 0:  # a test of the range excludes this branch
            return c.ZERO
        case c.Bits(c.Constant(bits) | c.Table(_, bits), c.Constant(at), width):
            return c.Constant(bits >> at & ((1 << width) - 1))
        case c.Bits(c.Part(of, first), second, width):
            return _simplify_bits(c.Bits(of, simplify(first + second), width))
        case c.Bits(c.Bits(_, _, inner) as of, c.Constant(0), width) if inner <= width:
            return of
        case c.Bits(c.Bits(of, c.Constant(first), inner), c.Constant(second), width) if second < inner:
            return c.Bits(of, c.Constant(first + second), min(width, inner - second))
        case _:
            return node


def _simplify_select(node: c.Select) -> c.Term:
    match node:
        case c.Select(c.Constant(value), then, otherwise):
            return then if value else otherwise
        case c.Select(condition, c.Constant(1), c.Constant(0)) if c.type_of(condition) == c.BOOL:
            return condition
        case c.Select(condition, c.Constant(0), c.Constant(1)):
            return simplify(c.negation(condition))
        case _:
            return node
