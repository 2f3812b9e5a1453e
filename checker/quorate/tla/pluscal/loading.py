"""Chooses the translation that a check uses. For a module without PlusCal, this imports no translator."""

from __future__ import annotations

from quorate.tla.lexical import Text
from quorate.tla.pluscal.reading import HEADER, Reading


def read_module(text: Text, *, retranslate: bool = False) -> Reading:
    """Translate the algorithm of a module if it has no translation, or one that differs and `retranslate` is set.

    The text has passed `check_nesting`. Raises a Refusal.
    """
    if not HEADER.search(text.source.text):
        return Reading(text)
    from quorate.tla.pluscal.embedding import find_algorithm

    if (algorithm := find_algorithm(text)) is None:
        return Reading(text)
    if algorithm.has_translation:
        reading = algorithm.compare()
        if not (retranslate and reading.mismatch):
            return reading
    return algorithm.insert_translation()
