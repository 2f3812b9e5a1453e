"""A lexer for Pygments, which finds it through the entry point in `pyproject.toml`."""

from collections.abc import Iterator
from typing import Any, ClassVar

from pygments import token  # type: ignore[import-untyped]
from pygments.lexer import Lexer  # type: ignore[import-untyped]

_TOKENS = {
    "blank": token.Whitespace,
    "comment": token.Comment.Single,
    "declaration": token.Keyword.Declaration,
    "declared": token.Name.Function,
    "keyword": token.Keyword,
    "operator": token.Operator.Word,
    "value": token.Keyword.Constant,
    "type": token.Name.Class,
    "number": token.Number,
    "symbol": token.Operator,
    "name": token.Name,
    "unknown": token.Error,
}


class QuorateLexer(Lexer):  # type: ignore[misc]
    """Pygments loads all installed lexers to find one for a file, so this module imports the grammar only when used."""

    name = "Quorate"
    aliases: ClassVar = ["quorate"]
    filenames: ClassVar = ["*.quorate", "*.spec"]

    def get_tokens_unprocessed(self, text: str) -> Iterator[tuple[int, Any, str]]:
        from quorate.highlighting.rules import tokens

        return ((position, _TOKENS[kind], part) for position, kind, part in tokens(text))

    def analyse_text(text: str) -> float:
        """How certain it is that a text is a spec. Pygments makes this a static method."""
        from quorate.language.syntax.parser import parse_head
        from quorate.source import Source

        return float(parse_head(Source("", text)) is not None)
