"""The text of a module as it is checked. For a module without PlusCal, this imports no translator."""

from __future__ import annotations

import re

from quorate.support.frozen import frozen
from quorate.tla.lexical import Text
from quorate.tla.pluscal.mismatch import Mismatch
from quorate.tla.pluscal.origins import Origins

HEADER = re.compile(r"--(?:fair\s+)?algorithm\b")
DEFAULT_VALUE = "defaultInitValue"
"""The constant that a variable without an initial value starts with."""


@frozen
class Reading:
    """The `text` with its translation. It has `origins` if the steps of that are the steps of the algorithm."""

    text: Text
    origins: Origins | None = None
    mismatch: Mismatch | None = None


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
