"""The text of a module as it is checked."""

from __future__ import annotations

from typing import TYPE_CHECKING

from quorate.support.frozen import frozen
from quorate.tla.lexical import Text
from quorate.tla.pluscal.mismatch import Mismatch
from quorate.tla.pluscal.origins import Origins

if TYPE_CHECKING:
    from quorate.tla.pluscal.embedding import EmbeddedAlgorithm

DEFAULT_VALUE = "defaultInitValue"
"""The constant that a variable without an initial value starts with."""


@frozen
class Reading:
    """The `text` with its translation. It has `origins` if the steps of that are the steps of the algorithm.

    An `untranslated` algorithm has no translation between markers.
    """

    text: Text
    origins: Origins | None = None
    mismatch: Mismatch | None = None
    untranslated: EmbeddedAlgorithm | None = None
