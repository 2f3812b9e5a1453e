"""Chooses the translation that a check uses. For a module that mentions no algorithm, this imports no translator."""

from __future__ import annotations

from dataclasses import replace

from quorate.tla.lexical import Text
from quorate.tla.pluscal.reading import Reading


def read_module(text: Text, *, translate: bool = False, retranslate: bool = False) -> Reading:
    """Compare the translation of a module with its algorithm, or else `translate` the algorithm.

    With `retranslate`, the algorithm replaces a translation that is not exactly its own.
    The text has passed `check_nesting`. Raises a Refusal.
    """
    if "algorithm" not in text.source.text and "TRANSLATION" not in text.source.text:
        return Reading(text)
    from quorate.tla.pluscal.finding import find_algorithm

    if (algorithm := find_algorithm(text)) is None:
        return Reading(text)
    if translate or (retranslate and algorithm.has_translation and not algorithm.is_current):
        return algorithm.insert_translation()
    reading = algorithm.compare() if algorithm.has_translation else Reading(text)
    return reading if algorithm.has_marked_translation else replace(reading, untranslated=algorithm)
