"""The changes to a file that make its translation that of its algorithm."""

import re
from dataclasses import replace
from itertools import accumulate

from quorate.source import Source, Span
from quorate.support.checksums import CONDITION, with_checksum
from quorate.tla.errors import BadAlgorithm, NoAlgorithm, Refusal
from quorate.tla.pluscal.embedding import EmbeddedAlgorithm
from quorate.tla.pluscal.finding import find_algorithm, marker_comments
from quorate.tla.pluscal.options import Options, read_options
from quorate.tla.pluscal.reading import Reading, Renaming
from quorate.tla.read.lexical import Text, module_starts, separate_comments
from quorate.tla.read.modules import parse_reading
from quorate.tla.read.nesting import check_nesting
from quorate.verdict.repair import TextChange

_MARK = f"\\* `quorate pluscal` replaces this translation without a copy {CONDITION}."
_CHECKSUMS = re.compile(
    r"\s*(?:\(chksum\(p\w*cal\)[^()]*(?:\(tla\)[^()]*)?\)|-\s*the hash of the [^:]*code[^:]*: (?:PCal|TLA)-[0-9a-f]+)"
)


def update_translation(source: Source) -> tuple[list[TextChange], list[Renaming]]:
    """Return the changes in order, and the names that the new translation changes. Raises a Refusal.

    A current translation has neither.
    """
    for start in module_starts(source):
        check_nesting(text := separate_comments(source, start))
        if algorithm := find_algorithm(text):
            if algorithm.has_translation and algorithm.is_current:
                return [], []
            _check_markers(text)
            intended = parse_reading(algorithm.insert_translation_without_names()).text
            changes = _replace_translation(source, algorithm)
            if not _changes_only_translation(text, algorithm, intended, _apply_changes(source, changes), start):
                raise _unsafe_markers_error(algorithm)
            return changes, algorithm.renamings
    hint = "begin one in a comment of the module, with `(* --algorithm Name`"
    raise NoAlgorithm(f"`{source.name}` has no algorithm of PlusCal", Span(source, 1, 1, 1, 1), hint)


def _replace_translation(source: Source, algorithm: EmbeddedAlgorithm) -> list[TextChange]:
    rows = algorithm.replaced_rows()
    translation = with_checksum(f"{algorithm.translate().text}\n{_MARK}\n")
    if not algorithm.markers:
        translation = f"\\* BEGIN TRANSLATION\n{translation}\\* END TRANSLATION\n"
    changes = [TextChange(rows.start + 1, 1, rows.stop + 1, 1, translation)]
    for line in algorithm.markers or ():  # TLC would warn about the checksums of the earlier translation
        if checksums := _CHECKSUMS.search(source.line(line)):
            changes.append(TextChange(line, checksums.start() + 1, line, checksums.end() + 1, ""))
    return sorted(changes, key=lambda change: (change.line, change.column))


def _check_markers(text: Text) -> None:
    """Raise BadAlgorithm if several comments could be the same marker."""
    first_lines = dict[str, int]()
    for word, comment in marker_comments(text):
        if word in first_lines:
            message = f"the comment in line {first_lines[word]} also begins with `{word} TRANSLATION`"
            raise BadAlgorithm(message, comment.span, "reword the one that does not mark the translation")
        first_lines[word] = comment.span.line


def _apply_changes(source: Source, changes: list[TextChange]) -> Source:
    text = source.text
    starts = [0, *accumulate(len(line) + 1 for line in source.lines)]
    for change in reversed(changes):
        start, end = starts[change.line - 1] + change.column - 1, starts[change.end_line - 1] + change.end_column - 1
        text = text[:start] + change.text + text[end:]
    return Source(source.name, text)


def _changes_only_translation(
    text: Text, algorithm: EmbeddedAlgorithm, intended: Text, new_source: Source, start: int
) -> bool:
    """Whether the new module parses, has a current translation of the same algorithm, and is otherwise the same.

    The `intended` text is known to parse and to be current. After tabs and wide characters, the new columns can differ.
    """
    try:
        new = find_algorithm(new_text := separate_comments(new_source, start))
        if new is None or new.markers is None or new.words != algorithm.words:
            return False
        if _code_lines(new_text) != _code_lines(intended):
            check_nesting(new_text)
            parse_reading(Reading(new_text))
            if not new.is_current:
                return False
        new_rows = new.replaced_rows() if algorithm.markers else range(new.markers[0] - 1, new.markers[1])
        is_rest_same = _text_outside(text, algorithm.replaced_rows()) == _text_outside(new_text, new_rows)
        return is_rest_same and _options_without_places(new_source) == _options_without_places(text.source)
    except Refusal:
        return False


def _code_lines(text: Text) -> list[str]:
    return [line.rstrip() for line in text.code.split("\n") if line.strip()]


def _options_without_places(source: Source) -> tuple[Options, bool]:
    options = read_options(source)
    return replace(options, termination=None), bool(options.termination)


def _text_outside(text: Text, rows: range) -> tuple[list[str], list[str]]:
    """Return the lines of code and the whole comments that are not within some rows, without checksums."""
    code = [line.rstrip() for row, line in enumerate(text.code.split("\n")) if row not in rows]
    comments = (x.text for x in text.comments if x.span.line - 1 not in rows or x.span.end_line - 1 not in rows)
    return code, [_CHECKSUMS.sub("", comment) for comment in comments]


def _unsafe_markers_error(algorithm: EmbeddedAlgorithm) -> BadAlgorithm:
    line = algorithm.markers[0] if algorithm.markers else algorithm.header.line
    message = "a new translation would change more than the translation, so the file is not written"
    hint = (
        "put `\\* BEGIN TRANSLATION` and `\\* END TRANSLATION` on lines of their own, with only the translation "
        "between them, and not the algorithm, its options or a part of a comment"
    )
    return BadAlgorithm(message, Span(algorithm.header.source, line, 1, line, 1), hint)
