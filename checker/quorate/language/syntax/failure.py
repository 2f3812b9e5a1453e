"""The place of a syntax error, and what the parser would have accepted there."""

from collections.abc import Sequence

from quorate.language.syntax.logical_lines import Lexeme
from quorate.source import Diagnostic, Span, replacing
from quorate.support.frozen import frozen


@frozen
class ParseFailure:
    """Where the parser stopped.

    `found` is the text of the unexpected word, number or symbol, or the name of a layout token (`_NL`, `_INDENT`,
    `_DEDENT`, `$END`); `span` is its position. `line` is the logical line, and `index` the number of its lexemes before
    `found`. `head` is the previous line, which is needed when a block is missing or unexpected. `expected` holds the
    texts of keywords and symbols, and the terminals NAME, NUMBER, _NL, _INDENT, _DEDENT, $END. `start` is the start
    rule of the grammar.
    """

    found: str
    span: Span
    line: Sequence[Lexeme]
    index: int
    head: Sequence[Lexeme]
    expected: frozenset[str]
    start: str

    @property
    def first_word(self) -> str:
        return self.line[0].text

    @property
    def previous_lexeme(self) -> Lexeme | None:
        return self.line[self.index - 1] if self.index else None

    @property
    def at_end(self) -> bool:
        return self.index == len(self.line)

    @property
    def open_bracket_index(self) -> int | None:
        """The index of the innermost bracket that is open at the failure."""
        opened: list[int] = []
        for index, lexeme in enumerate(self.line[: self.index]):
            if lexeme.text in ("(", "[", "{"):
                opened.append(index)
            elif lexeme.text in (")", "]", "}"):
                del opened[-1:]
        return opened[-1] if opened else None

    def diagnostic(
        self, message: str, hint: str | None = None, code: str = "Q0101", write: str | None = None, safe: bool = False
    ) -> Diagnostic:
        """The diagnostic at the unexpected symbol. Its fix replaces the symbol by `write`."""
        return Diagnostic(code, message, self.span, hint, fixes=replacing(self.span, write, safe=safe))
