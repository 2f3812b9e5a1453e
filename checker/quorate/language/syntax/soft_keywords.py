"""Soft keywords: words that are a keyword or a name, in a place where the grammar allows both."""

import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import accumulate, chain, islice, takewhile

from quorate.language.syntax.keywords import BINARY, word_set
from quorate.language.syntax.tree_builder import Leaf

_BEFORE_NAME = word_set(
    "max min sent flying check allow expect always no slow strongly buffered engine taken unfolding induction"
)
_BEFORE_BINDING = word_set("sum fold reach choose")
# After the block of an `if`, the tables of the parser also allow the next member of a role.
_MEMBERS = word_set("on action timeout procedure process define durable volatile ghost fault replace extend")
_FOREIGN_HEADS = word_set("try except catch finally defer go either or else default loop forever")
_AFTER_OPERANDS = BINARY | word_set("not then else where by from to for of")


def is_used_as_name(before: str, rest: Iterator[Leaf]) -> bool:
    """Whether the first symbol is used as a name. The text before it and mostly the next four symbols decide this."""
    symbols = list(islice(rest, 5))
    word, following = symbols[:2]
    texts = [symbol.text or symbol.type for symbol in symbols[1:]]
    begins_statement = before in ("", "timeout")
    match word.text:
        case "break" | "continue" | "retry" | "crash" | "stop":
            return texts[0] != "_NL"
        case "wait":
            return texts[0] not in ("_NL", "until", "on")
        case "call" if before == "=":
            return not _operand_follows(symbols)
        case "call" | "for" if begins_statement or word.text == "call":
            return following.type != "word"
        case "return" | "while" if begins_statement:
            return following.type != "word" and _is_variable_or_procedure(word, chain(symbols[1:], rest))
        case "assuming" | "eventually":
            return not _operand_follows(symbols) and following.type != "number" and texts[0] not in ("not", "(", "{")
        case "initially" | "always" if word.text == "initially" or before in ("eventually", ":"):
            return not _formula_follows(symbols)
        case "any" if before == "fair" and texts[0] == "(":
            return texts[2] in (",", ")")
        case "taken" if texts[0] == "except":
            return symbols[2].type == "word" and texts[1] not in BINARY
        case "taken" if texts[0] == "(":
            return not _is_step_pattern(chain(symbols[2:], rest))
        case text if text in _BEFORE_NAME or (text == "any" and before == "fair"):
            return not _operand_follows(symbols)
        case text if text in _BEFORE_BINDING:
            return following.type != "word" or texts[0] == "not" or texts[1] not in ("in", ",")
        case "assert":
            return following.type != "word" and _is_assignment_or_call(chain(symbols[1:], rest))
        case text if text in _MEMBERS:
            return following.type != "word"
        case "sync":
            return not _operand_follows(symbols) and texts[0] != "_NL"
        case "without" if before == "view":
            return not _operand_follows(symbols)
        case "without":
            return texts[0] != "lemmas"
        case "every":
            return texts[0] != "step"
        case "inherited":
            return texts[0] != "_NL"
        case "fair":
            return texts[0] not in ("_NL", "where")
        case "constraint" | "view" | "scenario":
            return texts[0] in ("=", "<=")
        case _:
            return False


def is_step_name(word: Leaf, following: Leaf) -> bool:
    """Whether a keyword that begins a line of a scenario names a step: it is alone, or its arguments follow at once."""
    touches = (following.span.line, following.span.column) == (word.span.end_line, word.span.end_column)
    return following.type == "_NL" or (touches and following.text in ("(", "."))


def is_label_of_pause(word: Leaf, following: Sequence[Leaf]) -> bool:
    """Whether a word at the start of a statement is a label, by the two symbols after it.

    The head of a block from another language is not, because its lines would then run unconditionally.
    """
    if word.text in _FOREIGN_HEADS or [each.text for each in following[:1]] != [":"]:
        return False
    return following[1].text in ("call", "wait", "let") and following[1].span.line == word.span.line


def _is_variable_or_procedure(word: Leaf, rest: Iterator[Leaf]) -> bool:
    """Whether `return` or `while` begins an assignment, or a call without a block. `rest` has the symbols after it."""
    line = list(takewhile(lambda symbol: symbol.type != "_NL", rest))
    has_block = any(symbol.type == "_INDENT" for symbol in islice(rest, 1))
    return _is_assignment_or_call(line) and not (has_block and word.text == "while")


def _is_step_pattern(inside: Iterable[Leaf]) -> bool:
    """Whether the symbols after a parenthesis are the name of a step, perhaps with arguments, and `where`."""
    depth = 0
    for symbol in inside:
        if depth == 0 and symbol.text in ("where", "in", ")"):  # in an expression, `where` comes after `in`
            return symbol.text == "where"
        depth += (symbol.text == "(") - (symbol.text == ")")
    return False


def _is_assignment_or_call(rest: Iterable[Leaf]) -> bool:
    """Whether the rest of the line has `:=`, or is all within one pair of parentheses."""
    texts = [symbol.text for symbol in takewhile(lambda symbol: symbol.type != "_NL", rest)]
    depths = accumulate((text == "(") - (text == ")") for text in texts[:-1])
    return ":=" in texts or (texts[:1] == ["("] and all(depths))


def _operand_follows(symbols: Sequence[Leaf]) -> bool:
    """Whether the second symbol is a word that cannot continue an expression."""
    if len(symbols) < 3 or symbols[1].type != "word":
        return False
    first, second = symbols[1].text, symbols[2].text
    if (first, second) == ("leads", "to"):
        return symbols[0].text in ("sent", "flying")
    if first == "is":
        negated = second == "not" and [symbol.text for symbol in symbols[3:4]] != ["in"]
        return not negated and not _operand_follows(symbols[1:])
    return first not in _AFTER_OPERANDS and (first, second) not in (("after", "sync"), ("on", "timeout"))


def _formula_follows(symbols: Sequence[Leaf]) -> bool:
    """Whether the second symbol begins a formula.

    A parenthesis belongs to a call if there is no space before it, or if the file defines the first symbol.
    """
    word, following = symbols[:2]
    match following.text:
        case "not":
            return symbols[2].text != "in"
        case "(":
            apart = (following.span.line, following.span.column) != (word.span.end_line, word.span.end_column)
            return apart and not re.search(
                rf"^(replace +)?define +{word.text} *\(", word.span.source.text, re.MULTILINE
            )
        case _:
            return following.text == "{" or following.type == "number" or _operand_follows(symbols)
