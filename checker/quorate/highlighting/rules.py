"""The rules of syntax highlighting, as regular expressions.

Most keywords can also be names. The parser decides this by its state, and these rules by the text around the word.
The keywords come from the grammar.
"""

import re
from collections.abc import Iterable, Iterator
from functools import cache
from typing import Literal

from quorate.language.syntax.keywords import BINARY, CONDITIONAL, PREFIX, TYPES, VALUES, word_set
from quorate.language.syntax.parser import all_keywords, allowed_keywords
from quorate.support.frozen import frozen

Kind = Literal[
    "blank", "comment", "declaration", "declared", "keyword", "operator", "value", "type", "number", "symbol", "name",
    "unknown",
]  # fmt: skip


@frozen
class TokenRule:
    """A regular expression. Its groups cover the whole match, and `kinds` has the kind of each."""

    pattern: str
    kinds: tuple[Kind, ...]


@cache
def rules() -> tuple[TokenRule, ...]:
    """The rules in order. At each place of the text, the first rule that matches applies."""
    starts = {
        start: allowed_keywords(start)
        for start in ("item", "member", "statement", "premise_line", "instance_line", "scenario_line")
    }
    operators = BINARY | PREFIX | CONDITIONAL | word_set("elif where")
    after_operands = BINARY | word_set("then else where")
    unnamed = word_set(
        """assume initially forall fair strongly replace extend require buffered send explicit folded private single
        deprecated"""
    )
    modifiers = "(?:deprecated +)?(?:(?:replace|extend) +)?(?:(?:explicit|single) +)?"
    declarations = (starts["item"] | starts["member"] | {"scenario"}) - unnamed
    lines = frozenset().union(*starts.values(), word_set("assuming always eventually")) - operators
    inside = all_keywords() - operators - VALUES - TYPES - word_set("extend sum fold reach choose")
    last = word_set("any deadlock errors fair hunt lemmas proof step steps symmetry sync")
    handlers = word_set("break continue crash retry return skip stop")
    return (
        TokenRule(r"(#.*)", ("comment",)),
        TokenRule(r"^( +)(proof)( +)(of)(?= +\w)", ("blank", "keyword", "blank", "keyword")),
        TokenRule(
            rf"^( *)({modifiers}(?:{_alternation(declarations)}))( +)([A-Za-z]\w*(?:::\w+)*)",
            ("blank", "declaration", "blank", "declared"),
        ),
        TokenRule(rf"^( *)({_alternation(lines)})(?= *(?:#|$)| +[\w({{-])", ("blank", "keyword")),
        TokenRule(r"(?<!\w)(\w+)(::)", ("name", "symbol")),
        TokenRule(rf"(?<![\w.])({_alternation(operators)})(?![\w:])", ("operator",)),
        TokenRule(rf"(?<![\w.])({_alternation(VALUES)})(?![\w:])", ("value",)),
        TokenRule(r"(?<!\w)([A-Z]\w*)", ("type",)),
        TokenRule(
            rf"(?<=[ (])({_alternation(inside)})(?= +(?!(?:{_alternation(after_operands)})\b)(?:[\w({{]|\.\./))",
            ("keyword",),
        ),
        TokenRule(rf"(?<=\w )({_alternation(last)})(?= *(?:#|$))", ("keyword",)),
        TokenRule(r"(?<=fair )(handlers)(?= *(?:#|$))", ("keyword",)),
        TokenRule(r"(?<= without )(proof(?=,)|faults(?= *(?:#|$)))", ("keyword",)),
        TokenRule(r"(?<=\w: )(wait)(?= *(?:#|$))", ("keyword",)),
        TokenRule(r"(?<=\S on )(timeout)(?!\w)", ("keyword",)),
        TokenRule(rf"(?<= on timeout )({_alternation(handlers)})(?= *(?:#|$))", ("keyword",)),
        TokenRule(r"(?<=\S after )(sync)(?!\w)", ("keyword",)),
        TokenRule(r"(?<![\w.])(sum|fold|reach|choose)(?= +\w+(?: +in\b|,))", ("keyword",)),
        TokenRule(r"(?<=\.)(on)(?= +(?:[A-Z]|\w+::))", ("keyword",)),
        TokenRule(r"(?<!\w)([0-9][0-9_]*)", ("number",)),
        TokenRule(r"(?<!\w)([a-z_]\w*)", ("name",)),
        TokenRule(r"(\.\./|[-+*/%<>=!:|?.,(){}\[\]])", ("symbol",)),
    )


def _alternation(alternatives: Iterable[str]) -> str:
    return "|".join(sorted(alternatives))


def tokens(text: str) -> Iterator[tuple[int, Kind, str]]:
    """The parts of a text with their positions and kinds. Together, they are the whole text."""
    found = [(re.compile(rule.pattern, re.MULTILINE), rule.kinds) for rule in rules()]
    position = 0
    while position < len(text):
        matches = ((pattern.match(text, position), kinds) for pattern, kinds in found)
        match, kinds = next(((match, kinds) for match, kinds in matches if match is not None), (None, ()))
        if match is None:
            yield position, "blank" if text[position].isspace() else "unknown", text[position]
            position += 1
            continue
        for group, kind in enumerate(kinds, 1):
            if match[group]:
                yield match.start(group), kind, match[group]
        position = match.end()
