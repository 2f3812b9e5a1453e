"""The keyword or built-in name at a position, with its explanation from the manual."""

import re

from quorate.bundle.constructs import Construct, construct_on_line
from quorate.lsp.index import Index
from quorate.source import Span


def construct_at(index: Index, line: int, column: int) -> tuple[Span, Construct] | None:
    """The construct of the word at a position, or directly before it. None in a comment, and for a name of the spec."""
    code = index.source.line(line).partition("#")[0]
    word = next((w for w in re.finditer(r"\w+", code) if w.start() < column <= w.end() + 1), None)
    if word is None or index.name_at(line, column) is not None:
        return None
    if code[: word.start()].strip() == "assert" and code[word.end() :].lstrip().startswith(":"):
        return None  # the index lacks this name, because only reports use it
    if index.spec is None and any(entity.name == word[0] for entity in index.declarations):
        return None  # after an error, the index can lack uses of a name
    found = construct_on_line(word[0], code)
    return None if found is None else (Span(index.source, line, word.start() + 1, line, word.end() + 1), found)
