"""The parser's position in the tokens, and the rule for where an expression ends."""

from collections.abc import Iterable

from quorate.tla.errors import BadAlgorithm
from quorate.tla.pluscal.expressions import CLOSING, OPENING, Expression
from quorate.tla.pluscal.tokens import Token

KEYWORDS = frozenset({
    "assert", "await", "begin", "call", "define", "do", "either", "else", "elsif", "end", "fair", "goto", "if", "macro",
    "or", "print", "procedure", "process", "return", "skip", "then", "variable", "variables", "when", "while", "with",
})  # fmt: skip
_SEPARATORS = frozenset({"", ";", ":=", "≔"})
PARALLEL = ("||", "‖")
_BINDERS = {
    **dict.fromkeys(("\\A", "\\E", "\\AA", "\\EE", "\\forall", "\\exists", "∀", "∃", "LAMBDA"), ":"),
    "LET": "IN",
}
"""A comma between such a token and its end does not end the expression."""
_PREFIXES = frozenset({"IF", "THEN", "ELSE", "CASE", "IN", "SUBSET", "UNION", "DOMAIN", "ENABLED", "UNCHANGED"})


class Cursor:
    """A position in a list of tokens. All methods raise BadAlgorithm at an unexpected token."""

    def __init__(self, tokens: Iterable[Token]) -> None:
        self._tokens = list(tokens)
        self._position = 0

    def peek(self, distance: int = 0) -> Token:
        return self._tokens[min(self._position + distance, len(self._tokens) - 1)]

    def is_at(self, *texts: str) -> bool:
        return self.peek().text in texts

    def take(self) -> Token:
        self._position += 1
        return self.peek(-1)

    def accept(self, *texts: str) -> Token | None:
        return self.take() if self.is_at(*texts) else None

    def expect(self, *texts: str) -> Token:
        if not self.is_at(*texts):
            raise self.unexpected_token_error(" or ".join(f"`{text}`" for text in texts if text.isascii()))
        return self.take()

    @property
    def is_at_name(self) -> bool:
        return self.peek().is_name and self.peek().text not in KEYWORDS

    def read_name(self, what: str) -> Token:
        if not self.is_at_name:
            raise self.unexpected_token_error(what)
        return self.take()

    def unexpected_token_error(self, expected: str, hint: str | None = None) -> BadAlgorithm:
        token = self.peek()
        found = f"`{token.text}`" if token.text else "the end of the comment"
        return BadAlgorithm(f"expected {expected}, but found {found}", token.span, hint)

    def read_expression(self) -> Expression:
        start, binder_ends = self._position, list[str]()
        while not self._ends_expression(is_in_binder=bool(binder_ends), is_first=self._position == start):
            text = self.peek().text
            if text in _BINDERS:
                binder_ends.append(_BINDERS[text])
            elif binder_ends and text == binder_ends[-1]:
                binder_ends.pop()
            self._skip_token_or_brackets()
        if self._position == start:
            raise self.unexpected_token_error("an expression")
        if self.is_at(":=", "≔"):
            raise self._missing_semicolon_error(start)
        return self._expression_since(start)

    def read_selector(self) -> Expression:
        """Read `.field` or `[key]`."""
        start = self._position
        if self.accept(".") and not self.peek().is_name:
            raise self.unexpected_token_error("a field")
        self._skip_token_or_brackets()
        return self._expression_since(start)

    def read_definitions(self) -> Expression | None:
        """Read up to `end define` or to a closing brace."""
        start = self._position
        while not self.is_at("", ";", *CLOSING) and (self.peek().text, self.peek(1).text) != ("end", "define"):
            self._skip_token_or_brackets()
        return self._expression_since(start) if self._position > start else None

    def _expression_since(self, start: int) -> Expression:
        return Expression(tuple(self._tokens[start : self._position]))

    def _ends_expression(self, *, is_in_binder: bool, is_first: bool) -> bool:
        text, previous = self.peek().text, self.peek(-1).text
        if text == "{" and not is_first:  # a body follows, if a set cannot
            return previous in CLOSING or (previous[-1].isalnum() and previous[0] != "\\" and previous not in _PREFIXES)
        if text in KEYWORDS:
            return previous != "."
        return text in _SEPARATORS or text in CLOSING or text in PARALLEL or (text == "," and not is_in_binder)

    def _skip_token_or_brackets(self) -> None:
        brackets = list[Token]()
        while True:
            token = self.take()
            if token.text == '"':
                raise BadAlgorithm("this string does not end", token.span, 'close it with `"` on the same line')
            if token.text in OPENING:
                brackets.append(token)
            elif brackets and token.text == OPENING[brackets[-1].text]:
                brackets.pop()
            elif brackets and (token.text in CLOSING or token.text in _SEPARATORS):
                opening = brackets[-1]
                hint = f"add `{OPENING[opening.text]}` before line {token.span.line}, column {token.span.column}"
                raise BadAlgorithm(f"this `{opening.text}` is not closed", opening.span, hint)
            if not brackets:
                return

    def _missing_semicolon_error(self, start: int) -> BadAlgorithm:
        """Return the error for an expression that runs into the next assignment."""
        line = self.peek().span.line
        earlier = [token for token in self._tokens[start : self._position] if token.span.line < line]
        if earlier:
            return BadAlgorithm(f"expected `;` after `{earlier[-1].text}`", earlier[-1].span, "add it")
        return self.unexpected_token_error(
            "the end of the expression", "put `;` between statements, and compare with `=`"
        )
