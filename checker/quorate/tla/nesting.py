"""Limits on nesting that are tested before parsing.

The parser overflows a buffer of 1,024 bytes, in which an open list of bullets takes three, and an open proof four.
"""

from __future__ import annotations

import re

from quorate.tla.errors import TooLarge
from quorate.tla.lexical import STRING, Places, Text

MAX_TREE_DEPTH = 500
"""The most levels of a syntax tree. A flat chain, such as `a + b + c`, is one level, and a list is two."""
MAX_CHAIN_LENGTH = 10_000
"""The most operators of flat chains around an expression. Each takes a few nested calls of Python."""
_MAX_PROOF_DEPTH = 50

_TOKENS = re.compile(
    r"(?P<bullet>/\\|\\/|[\u2227\u2228])|\[\]|\\[a-zA-Z]+"
    r"|(?P<step><(?P<level>\d{1,9}|\+)>(?!>)|PROOF\s*<\*>)\w*"
    r"|(?:IF|THEN|ELSE|CASE|IN|ENABLED|UNCHANGED|SUBSET|UNION|DOMAIN|QED)\b"
    rf"|(?P<open><<|[(\[{{⟨〈])|(?P<close>>>|[)\]}}⟩〉])|(?P<operand>{STRING}|\w+|')|\S|\n"
)


def check_nesting(text: Text) -> None:
    """Raise TooLarge if lists, brackets or proofs are nested too deeply for the parser.

    A `/\\` or `\\/` is a bullet unless it follows an operand.
    """
    lists: list[tuple[int, int]] = []  # for each, its column and the number of brackets around it
    proofs: list[int] = []
    brackets, line_start, follows_operand = 0, 0, False
    for token in _TOKENS.finditer(text.code):
        if token[0] == "\n":
            line_start = token.end()
            continue
        kind, column = token.lastgroup, token.start() - line_start
        brackets = max(0, brackets + (kind == "open") - (kind == "close"))
        while lists and (lists[-1][0] >= column + (kind == "bullet") or lists[-1][1] > brackets):
            lists.pop()
        if kind == "bullet" and not follows_operand and (not lists or lists[-1][0] < column):
            lists.append((column, brackets))
        elif kind == "step":
            level = int(token["level"]) if token["level"] not in (None, "+") else max(proofs, default=0) + 1
            proofs = [*(outer for outer in proofs if outer < level), level]
        elif token[0] == "QED":
            del proofs[-1:]
        follows_operand = kind in ("operand", "close")
        if (is_proof := len(proofs) > _MAX_PROOF_DEPTH) or brackets + 2 * len(lists) > MAX_TREE_DEPTH:
            what, limit = ("proof", _MAX_PROOF_DEPTH) if is_proof else ("expression", MAX_TREE_DEPTH)
            span = Places(text.source).span(*token.span())
            raise TooLarge(f"this {what} is nested more than {limit} levels deep", span, "give a part of it a name")
