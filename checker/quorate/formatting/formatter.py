"""Formats the text of a spec."""

from collections.abc import Iterable

from quorate.formatting.columns import Piece, assign_columns
from quorate.language.syntax.logical_lines import read_lines
from quorate.language.syntax.look_alikes import normalize_spaces
from quorate.language.syntax.parser import parse
from quorate.source import Source, SpecError


def format_source(source: Source) -> str:
    """The text of a spec in the standard format. Raises SpecError if it has syntax errors."""
    source = _with_plain_spaces(source)
    file, problems = parse(source)
    if problems:
        raise SpecError(problems)
    text = format_unchecked(source)
    if text != source.text:
        again, problems = parse(Source(source.name, text))
        if problems or again.items != file.items:
            raise AssertionError(f"the format would change the meaning of {source.name}")
    return text


def _with_plain_spaces(source: Source) -> Source:
    """The source with spaces for tabs and no-break spaces, unless its blocks depend on the width of a tab."""
    variants = [Source(source.name, text) for text in dict.fromkeys(normalize_spaces(source, tab) for tab in (4, 2, 8))]
    if len(variants) == 1:
        return variants[0]
    valid = [(each, file.items) for each in variants for file, problems in [parse(each)] if not problems]
    if not valid:
        return variants[0]
    return valid[0][0] if all(items == valid[0][1] for _, items in valid) else source


def format_unchecked(source: Source) -> str:
    """Like `format_source`, but without any checks. The source must not have syntax errors."""
    lines, _ = read_lines(source)
    rows = [_render_row(pieces) for pieces in assign_columns(source, lines)]
    kept = [row for row, before in zip(rows, ["", *rows], strict=False) if row or before]
    return "\n".join(kept).rstrip("\n") + "\n"


def _render_row(pieces: Iterable[Piece]) -> str:
    text = ""
    for piece in pieces:
        text = text.ljust(piece.new) + piece.text
    return text
