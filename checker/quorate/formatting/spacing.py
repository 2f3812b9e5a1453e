"""The blanks between the lexemes of a line."""

from collections.abc import Sequence
from dataclasses import dataclass, field

from quorate.language.syntax.keywords import BINARY, CONDITIONAL, PREFIX, word_set
from quorate.language.syntax.logical_lines import Lexeme, is_step_of_scenario

_OPENING, _CLOSING = word_set("( [ {"), word_set(") ] }")
_ARITHMETIC = word_set("+ - * / %")
_BEFORE_OPERANDS = (
    BINARY
    | PREFIX
    | CONDITIONAL
    | word_set("elif where for by from to of require assume assuming eventually while decreases")
)
"""Words after which an expression can begin. After any other word, a bracket contains arguments or an index."""

_BEFORE_FORMULAS = word_set("any taken always initially constraint requiring")
"""Words that are the name of a function if a parenthesis follows at once, and keywords otherwise."""


def blank_counts(line: Sequence[Lexeme]) -> list[int]:
    """The number of blanks before each lexeme of a logical line: 0 or 1."""
    tight = _operators_in_ranges(line)
    return [0 if i == 0 or {i - 1, i} & tight else _blanks_before(line, i) for i in range(len(line))]


def _blanks_before(line: Sequence[Lexeme], i: int) -> int:
    """The blanks between a lexeme and the one before it, if neither is an operator in a range."""
    before, here = line[i - 1].text, line[i].text
    if {before, here} == {"=", ".."}:  # an unbounded type
        return 1
    if line[i - 1].kind == "directory" or _is_line_of_thread(line, i):
        return 0
    if before in _OPENING or here in _CLOSING or before in (".", "..", "../") or here in word_set(", ; : ? . .."):
        return 0
    if (here == "(" and before in _BEFORE_FORMULAS) or (here in ("(", "[") and (i, before) == (1, "view")):
        return int(line[i].span.column != line[i - 1].span.end_column)
    if here in ("(", "[") and _may_precede_value(line, i - 1):
        return int(line[i].span.column != line[i - 1].span.end_column)
    if before == "-" and not _is_binary(line, i - 1):
        return 0
    return 0 if here in ("(", "[") and _ends_operand(line, i - 1) else 1


def _is_line_of_thread(line: Sequence[Lexeme], i: int) -> bool:
    """Whether the lexeme is the number in a step of a scenario such as `c0 run:31 starts`."""
    if line[i].kind != "number" or line[i - 1].text != ":":
        return False
    depth = sum((each.text in _OPENING) - (each.text in _CLOSING) for each in line[:i])
    return depth == 0 and is_step_of_scenario(line[0].span.source, line[0].span.line)


def _is_binary(line: Sequence[Lexeme], i: int) -> bool:
    """Whether an arithmetic operator is between two operands, unlike the sign of `-1`."""
    return i > 0 and _ends_operand(line, i - 1) and not _may_precede_value(line, i - 1)


def _may_precede_value(line: Sequence[Lexeme], i: int) -> bool:
    """Whether the word is `assert`, `return`, `wait until` or `on timeout`. The first two can be names too."""
    pair = (line[i - 1].text if i else "", line[i].text)
    return pair in (("", "assert"), ("", "return"), ("timeout", "return"), ("wait", "until"), ("on", "timeout"))


def _ends_operand(line: Sequence[Lexeme], i: int) -> bool:
    """Whether the lexeme is the end of an operand: a name, a number or a closing bracket."""
    lexeme = line[i]
    if lexeme.kind == "symbol":
        return lexeme.text in _CLOSING
    return lexeme.text not in _BEFORE_OPERANDS or (i > 0 and line[i - 1].text == ".")


@dataclass(slots=True)
class _Sum:
    """Operands with arithmetic operators between them. `is_range`: `..` is one of the operators."""

    operators: list[int] = field(default_factory=list)
    is_range: bool = False


def _operators_in_ranges(line: Sequence[Lexeme]) -> set[int]:
    """The positions of arithmetic operators in the bounds of ranges, such as `0..N-1`. Brackets have their own sums."""
    sums = [_Sum()]
    open_ = [sums[0]]
    for i, lexeme in enumerate(line):
        if lexeme.text in _OPENING:
            open_.append(_Sum())
            sums.append(open_[-1])
        elif lexeme.text in _CLOSING:
            open_.pop()
        elif lexeme.text == "..":
            open_[-1].is_range = True
        elif lexeme.text in _ARITHMETIC:
            open_[-1].operators += [i] if _is_binary(line, i) else []
        elif lexeme.text != "." and not _ends_operand(line, i):
            open_[-1] = _Sum()
            sums.append(open_[-1])
    return {i for sum_ in sums if sum_.is_range for i in sum_.operators}
