"""TLA+ expressions with their precedence and layout.

Parentheses are added when an expression is built, and are part of it. So it means the same on one line as on several.
"""

import textwrap
from collections.abc import Iterable, Sequence
from typing import NamedTuple

WIDTH = 100
"""The length of a line up to which a formula is not split."""

AND, OR = "/\\", "\\/"

OPEN = 0
"""The level of quantifiers, `IF`, `CASE`, `CHOOSE` and `LET`, which extend to the right as far as possible."""

ATOM = 20

LEVELS = {
    "=>": 1,
    "<=>": 2,
    "~>": 2,
    "/\\": 3,
    "\\/": 3,
    "~": 4,
    **dict.fromkeys(("=", "#", "<", "<=", ">", ">=", "\\in", "\\notin", "\\subseteq"), 5),
    **dict.fromkeys(("\\union", "\\intersect", "\\", "SUBSET"), 8),
    "..": 9,
    **dict.fromkeys(("+", "(+)"), 10),
    **dict.fromkeys(("-", "(-)"), 11),
    **dict.fromkeys(("*", "\\div", "%", "\\o"), 13),
}
_LEFT_ASSOCIATIVE = ("+", "-", "*", "(+)", "(-)", "\\union", "\\intersect")


class Row(NamedTuple):
    """A part of an expression between two texts. It starts a new line if the expression is too long for one."""

    head: str
    part: Tla
    tail: str = ""


class Tla(NamedTuple):
    """An expression. `text` is its form on one line, and `operator` its outermost infix operator."""

    text: str
    level: int = ATOM
    operator: str = ""
    rows: tuple[Row, ...] = ()

    @property
    def atom(self) -> Tla:
        """The expression, in parentheses if it is an operation."""
        return self.parenthesize_for(ATOM - 1)

    @property
    def bracket_safe(self) -> Tla:
        """The expression as it can follow `{` or `[`. There, a formula that starts with `x \\in S` would bind `x`."""
        return self.parenthesize_for(LEVELS["\\in"])

    def parenthesize_for(self, level: int) -> Tla:
        """The expression, in parentheses unless it binds more strongly than an operator of this level."""
        return self if self.level > level else join_rows(Row("(", self, ")"))

    def lines(self, width: int = WIDTH) -> list[str]:
        """The expression on one line if it is short, or else with its parts below each other."""
        if len(self.text) <= width or not self.rows:
            return [self.text]
        lines: list[str] = []
        for head, part, tail in self.rows:
            lines += prefix_lines(head, part.lines(width - len(head) - len(tail)))
            lines[-1] += tail
        return lines


def join_rows(*rows: Row, level: int = ATOM, operator: str = "") -> Tla:
    return Tla(" ".join(f"{head.lstrip()}{part.text}{tail}" for head, part, tail in rows), level, operator, rows)


def infix(left: Tla, operator: str, right: Tla) -> Tla:
    level = LEVELS[operator]
    same = operator in _LEFT_ASSOCIATIVE and left.operator == operator
    first = Row("", left if same else left.parenthesize_for(level))
    second = Row(f"{operator} ", right.parenthesize_for(level))
    return join_rows(first, second, level=level, operator=operator)


def junction(operator: str, items: Sequence[Tla]) -> Tla:
    """A conjunction or disjunction. On several lines it is a list, whose items end where their indentation ends."""
    if len(items) == 1:
        return items[0]
    level = LEVELS[operator]
    text = f" {operator} ".join(
        (item if item.operator == operator else item.parenthesize_for(level)).text for item in items
    )
    return Tla(text, level, operator, tuple(Row(f"{operator} ", item) for item in items))


def negation(operand: Tla) -> Tla:
    return join_rows(Row("~", operand.atom), level=LEVELS["~"])


def equals_true(formula: Tla) -> Tla:
    return join_rows(Row("", formula.atom, " = TRUE"), level=LEVELS["="])


def head_and_body(head: str, body: Tla, tail: str = "") -> Tla:
    """A head such as `\\A x \\in S :` with its body. Without a closing `tail`, the body extends to the right."""
    return join_rows(Row("", Tla(head)), Row("    ", body, tail), level=ATOM if tail else OPEN)


def list_rows(start: str, parts: Sequence[tuple[str, Tla]], end: str) -> tuple[Row, ...]:
    """Values with a text before each, separated by commas, between two symbols."""
    return tuple(
        Row((" " * len(start) if i else start) + head, value, "," if i < len(parts) - 1 else end)
        for i, (head, value) in enumerate(parts)
    )


def set_of(items: Sequence[Tla]) -> Tla:
    return join_rows(*list_rows("{", [("", item.bracket_safe) for item in items], "}")) if items else Tla("{}")


def subsets(whole: Tla) -> Tla:
    return Tla(f"SUBSET {whole.atom.text}", LEVELS["SUBSET"])


def image(item: Tla, name: str, domain: Tla) -> Tla:
    """The set of the values of `item` for each `name` in the domain."""
    return join_rows(Row("{", item.bracket_safe), Row(f" : {name} \\in ", domain.parenthesize_for(OPEN), "}"))


def equation(name: str, value: Tla) -> list[str]:
    """The lines of `name = value` as a whole conjunct. Nothing follows it, so an `IF` needs no parentheses."""
    return prefix_lines(f"{name} = ", (value if value.level == OPEN else value.parenthesize_for(LEVELS["="])).lines())


def call(name: str, *arguments: Tla) -> Tla:
    return Tla(f"{name}({', '.join(a.text for a in arguments)})" if arguments else name)


def bullets(operator: str, items: Iterable[list[str]]) -> list[str]:
    """The lines of a list of conjuncts or disjuncts. The lines of each item are aligned after its operator."""
    lines = []
    for first, *rest in items:
        lines += [f"{operator} {first}", *indent_lines(rest, 3)]
    return lines


def tuple_of(names: Iterable[str]) -> list[str]:
    """The lines of a tuple of variables."""
    return prefix_lines("<<", textwrap.wrap(", ".join(names) + ">>", 76, break_long_words=False))


def indent_lines(lines: Iterable[str], by: int) -> list[str]:
    return [f"{' ' * by}{line}" for line in lines]


def prefix_lines(head: str, lines: list[str]) -> list[str]:
    """The lines of a formula after a text on the same line, aligned with each other."""
    return [f"{head}{lines[0]}", *indent_lines(lines[1:], len(head))]
