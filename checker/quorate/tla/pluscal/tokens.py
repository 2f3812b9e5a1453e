"""The tokens of an algorithm. An operator of TLA+ is split only if its parts say nothing about the tokens around it."""

import re
from collections.abc import Iterator

from quorate.source import Source, Span
from quorate.support.frozen import frozen
from quorate.tla.read.lexical import BACKSLASH_OPERATORS, STRING, Places

_TOKEN = re.compile(
    r"(?P<skipped>\s+|\\\*.*)|(?P<comment>\(\*)|(?P<end>\*+\))"
    rf"|{STRING}|\w+|\\[bBoO][0-7]+|\\[hH][0-9a-fA-F]+"
    rf"|\\(?:{'|'.join(sorted(BACKSLASH_OPERATORS.split(), key=len, reverse=True))})"
    r"|/\\|\\/|<=>|<<|>>|\[\]|\|->|\|\||::=|::|:=|:>|<:|\.{2,3}|==|=>|=<|<=|>=|/=|->|<-|!!|@@|\((?:[-+./]|\\X)\)|\S"
)
_COMMENT_MARKS = re.compile(r"\(\*|\*\)")
_NAME = re.compile(r"[0-9_]*[^\W\d_]\w*")


@frozen
class Token:
    """A token at its `span`. The text is empty at the end of the comment or the file."""

    text: str
    span: Span

    @property
    def is_name(self) -> bool:
        return bool(_NAME.fullmatch(self.text))


def read_tokens(source: Source, start: int) -> Iterator[Token]:
    """Yield the tokens from an offset to the end of the comment around it, and then an empty one."""
    places, position = Places(source), start
    while (match := _TOKEN.match(source.text, position)) and not match["end"]:
        position = match.end()
        if match["comment"]:
            position = end_of_comment(source.text, position)
        elif not match["skipped"]:
            yield Token(match[0], places.span(*match.span()))
    yield Token("", places.span(position, match.end() if match else position))


def end_of_comment(text: str, position: int) -> int:
    """Return the offset after the comment that is open at a position, or else the end of the text."""
    depth = 1
    for mark in _COMMENT_MARKS.finditer(text, position):
        depth += 1 if mark[0] == "(*" else -1
        if depth == 0:
            return mark.end()
    return len(text)
