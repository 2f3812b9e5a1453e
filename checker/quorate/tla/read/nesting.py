"""Limits on nesting that are tested before parsing, because deeper input would break the tree-sitter parser.

The parser keeps its state in a buffer of 1,024 bytes, and does not test for overflow. Each open bulleted list takes
three bytes of it, and each open proof four. The parser also stores a column in 16 bits.
"""

import re
from itertools import pairwise

from quorate.tla.errors import TooLarge
from quorate.tla.read.lexical import STRING, Places, Text

MAX_TREE_DEPTH = 500
"""The most levels of a syntax tree. A flat chain, such as `a + b + c`, is one level, and a list is two."""
MAX_CHAIN_LENGTH = 10_000
"""The most operators of flat chains around an expression. Each takes a few nested calls of Python."""
_MAX_PROOF_DEPTH = 50
_MAX_BULLET_COLUMN = 30_000

_TOKENS = re.compile(
    r"(?P<bullet>/\\|\\/|[\u2227\u2228])|\[\]|\\[a-zA-Z]+|\((?:[-+./]|\\X)\)"
    r"|(?P<step><(?P<level>\d{1,9}|\+)>(?!>)|PROOF\s*<\*>)\w*"
    r"|(?:IF|THEN|ELSE|CASE|IN|ENABLED|UNCHANGED|SUBSET|UNION|DOMAIN|QED|ASSUME|ASSUMPTION|AXIOM|THEOREM|LEMMA"
    r"|PROPOSITION|COROLLARY|PROVE|SUFFICES|HAVE|WITNESS|BY|USE|HIDE|ONLY)\b"
    rf"|(?P<open><<|[(\[{{⟨〈])|(?P<close>>>|[)\]}}⟩〉])|(?P<operand>{STRING}|\w+|')|\S|\n"
)


def check_nesting(text: Text) -> None:
    """Raise TooLarge if lists, brackets or proofs are nested or indented too deeply for the parser.

    A `/\\` or `\\/` is a bullet unless it follows an operand.
    """
    lists: list[tuple[int, int]] = []  # for each, its column and the number of brackets around it
    proofs: list[int] = []
    brackets, line_start, follows_operand, starts_line = 0, 0, False, True
    for token in _TOKENS.finditer(text.code):
        if token[0] == "\n":
            line_start, starts_line = token.end(), True
            continue
        kind, column = token.lastgroup, token.start() - line_start
        is_bullet = kind == "bullet" and not follows_operand
        if column > _MAX_BULLET_COLUMN and (is_bullet or starts_line):
            message = f"this {'list' if is_bullet else 'line'} begins after column {_MAX_BULLET_COLUMN:,}"
            raise TooLarge(message, Places(text.source).span(*token.span()), "move it to the left, on a new line")
        brackets = max(0, brackets + (kind == "open") - (kind == "close"))
        while lists and (lists[-1][0] >= column + (kind == "bullet") or lists[-1][1] > brackets):
            lists.pop()
        if is_bullet and (not lists or lists[-1][0] < column):
            lists.append((column, brackets))
        elif kind == "step":
            level = int(token["level"]) if token["level"] not in (None, "+") else max(proofs, default=0) + 1
            proofs = [*(outer for outer in proofs if outer < level), level]
        elif token[0] == "QED":
            del proofs[-1:]
        follows_operand, starts_line = kind in ("operand", "close"), False
        if (is_proof := len(proofs) > _MAX_PROOF_DEPTH) or brackets + 2 * len(lists) > MAX_TREE_DEPTH:
            what, limit = ("proof", _MAX_PROOF_DEPTH) if is_proof else ("expression", MAX_TREE_DEPTH)
            span = Places(text.source).span(*token.span())
            raise TooLarge(f"this {what} is nested more than {limit} levels deep", span, "give a part of it a name")


def last_significant_column(line: str) -> int:
    """Return the column of the last bullet in a line, or else of its first token. No list there is further right."""
    tokens = [*_TOKENS.finditer(line)]
    starts = (
        token.start()
        for before, token in pairwise(tokens)
        if token.lastgroup == "bullet" and before.lastgroup not in ("operand", "close")
    )
    return max(starts, default=tokens[0].start() if tokens else len(line))
