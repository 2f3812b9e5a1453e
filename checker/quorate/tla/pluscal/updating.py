"""The changes to a file that make its translation that of its algorithm."""

from __future__ import annotations

import re

from quorate.source import Source, Span
from quorate.tla.errors import BadAlgorithm
from quorate.tla.lexical import module_starts, separated
from quorate.tla.modules import parse_reading
from quorate.tla.nesting import check_nesting
from quorate.tla.pluscal.embedding import EmbeddedAlgorithm, find_algorithm
from quorate.verdict.repair import TextChange

_CHECKSUMS = re.compile(r"\s*(?:\(chksum\(p\w*cal\).*\"\)|-\s*the hash of the .*?code.*?: (?:PCal|TLA)-[0-9a-f]+)")


def update_translation(source: Source) -> list[TextChange]:
    """Return the changes in order, or none if the translation is current. Raises a Refusal."""
    for start in module_starts(source):
        check_nesting(text := separated(source, start))
        if algorithm := find_algorithm(text):
            is_current = algorithm.has_translation and not algorithm.compare().mismatch
            return [] if is_current else _replace_translation(source, algorithm)
    hint = "begin one in a comment of the module, with `(* --algorithm Name`"
    raise BadAlgorithm(f"`{source.name}` has no algorithm of PlusCal", Span(source, 1, 1, 1, 1), hint)


def _replace_translation(source: Source, algorithm: EmbeddedAlgorithm) -> list[TextChange]:
    parse_reading(algorithm.insert_translation())
    rows, translation = algorithm.replaced_rows(), algorithm.translate().text + "\n"
    if not algorithm.markers:
        translation = f"\\* BEGIN TRANSLATION\n{translation}\\* END TRANSLATION\n"
    changes = [TextChange(rows.start + 1, 1, rows.stop + 1, 1, translation)]
    for line in algorithm.markers or ():  # TLC would warn about the checksums of the earlier translation
        if checksums := _CHECKSUMS.search(source.line(line)):
            changes.append(TextChange(line, checksums.start() + 1, line, checksums.end() + 1, ""))
    return sorted(changes, key=lambda change: (change.line, change.column))
