"""Hash-consed expressions, read from the text that `smtlib` writes."""

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

_TOKEN = re.compile(r"\|[^|]*\||[()]|[^\s()]+")


def parse_s_expressions(text: str) -> list[Any]:
    """The S-expressions of a text, as nested lists."""
    stack: list[list[Any]] = [[]]
    for token in _TOKEN.findall(text):
        if token == "(":
            stack.append([])
        else:
            item = stack.pop() if token == ")" else token
            stack[-1].append(item)
    return stack[0]


@dataclass(eq=False, slots=True)
class Expression:
    """A variable or an application. `declared`: its head is an uninterpreted symbol.

    `generation` is the length of the chain of instances that made it.
    """

    head: str
    args: tuple[Expression, ...]
    sort: str
    declared: bool = False
    generation: int = 0
    free: frozenset[Expression] = frozenset()

    def __str__(self) -> str:
        return f"({self.head} {' '.join(map(str, self.args))})" if self.args else self.head


def subexpressions(expressions: Iterable[Expression]) -> Iterator[Expression]:
    """All subexpressions, the outermost first."""
    found = list(expressions)
    seen = set(found)
    for x in found:
        yield x
        found += dict.fromkeys(a for a in x.args if a not in seen)
        seen.update(x.args)


class ExpressionTable:
    """The expressions over some declarations. `comparisons`: the relations of the orders."""

    def __init__(self, declarations: str, comparisons: Iterable[str]) -> None:
        self.comparisons = frozenset(comparisons)
        self.interned: dict[tuple[str, tuple[Expression, ...]], Expression] = {}
        self.variables: dict[tuple[str, str], Expression] = {}
        self.sorts: dict[str, str] = {}
        self.elements: list[Expression] = []
        """The ground applications of declared functions, since the list was last cleared."""
        self.constants = [self.apply("false"), self.apply("true")]
        """The values of Booleans and enums."""
        for command, name, *rest in parse_s_expressions(declarations):
            if command == "declare-datatypes":
                self.sorts |= {value: name[0][0] for (value,) in rest[0][0]}
                self.constants += [self.apply(value) for (value,) in rest[0][0]]
            elif command != "declare-sort":
                self.sorts[name] = rest[-1]

    def variable(self, name: str, sort: str) -> Expression:
        found = self.variables.setdefault((name, sort), Expression(name, (), sort))
        found.free = frozenset([found])
        return found

    def apply(self, head: str, args: tuple[Expression, ...] = (), generation: int = 0) -> Expression:
        found = self.interned.get((head, args))
        if found is None:
            found = Expression(
                head, args, self._result_sort(head, args), head in self.sorts and head not in self.comparisons
            )
            self.interned[head, args], found.generation = found, generation
            for a in args:
                if a.free:
                    found.free |= a.free
            if found.declared and found.sort != "Bool" and not found.free:
                self.elements.append(found)
        return found

    def _result_sort(self, head: str, args: tuple[Expression, ...]) -> str:
        if head == "ite":
            return args[1].sort
        return self.sorts.get(head) or ("Int" if head in ("+", "-", "*", "div", "mod") or head.isdigit() else "Bool")

    def from_s_expression(self, tree: Any, variables: Mapping[str, Expression]) -> Expression:
        """The expression for an S-expression without quantifiers."""
        if isinstance(tree, str):
            return variables.get(tree) or self.apply(tree)
        return self.apply(tree[0], tuple([self.from_s_expression(a, variables) for a in tree[1:]]))

    def substitute(self, x: Expression, values: dict[Expression, Expression], generation: int = 0) -> Expression:
        """The expression with the `values` of its variables. They also memoise its parts."""
        if x.free and x.args and x not in values:
            values[x] = self.apply(x.head, tuple([self.substitute(a, values, generation) for a in x.args]), generation)
        return values.get(x, x)
