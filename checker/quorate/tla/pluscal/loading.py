"""Chooses the translation that a check uses. For a module that mentions no algorithm, this imports no translator."""

import re
from contextlib import suppress
from dataclasses import replace

from quorate.tla.errors import Refusal
from quorate.tla.pluscal.mismatch import Mismatch
from quorate.tla.pluscal.options import read_options
from quorate.tla.pluscal.reading import Reading
from quorate.tla.read.lexical import Text


def read_module(text: Text, *, translate: bool = False, retranslate: bool = False) -> Reading:
    """Compare the translation of a module with its algorithm, or else `translate` the algorithm.

    With `retranslate`, the algorithm replaces a translation that is not exactly its own.
    All else that looks like an algorithm is a mismatch.
    The text has passed `check_nesting`. Raises a Refusal.
    """
    if not re.search(r"(?i:algorithm)|--fair|TRANSLATION", text.source.text):
        return Reading(text)
    from quorate.tla.pluscal.finding import find_algorithm, find_lookalikes

    reading, covered = Reading(text), None
    if algorithm := find_algorithm(text):
        if translate or (retranslate and algorithm.has_translation and not algorithm.is_current):
            reading = algorithm.insert_translation()
            covered = algorithm.header
        else:
            if algorithm.has_translation:
                reading, covered = algorithm.compare(), algorithm.header
            if not algorithm.has_marked_translation:
                reading = replace(reading, untranslated=algorithm)
        if covered:
            with suppress(Refusal):  # it is the error of the mismatch
                reading = replace(reading, termination=read_options(text.source).termination)
    if reading.mismatch and not reading.mismatch.fairness:
        return reading
    unchecked = next((span for span in find_lookalikes(text) if span != covered), None)
    return replace(reading, mismatch=Mismatch(unchecked, is_unchecked=True)) if unchecked else reading
