"""The text of a module as it is checked."""

from __future__ import annotations

from typing import Protocol

from quorate.source import Diagnostic
from quorate.support.frozen import frozen
from quorate.tla.lexical import Text
from quorate.tla.pluscal.mismatch import Mismatch
from quorate.tla.pluscal.origins import Origins

DEFAULT_VALUE = "defaultInitValue"
"""The constant that a variable without an initial value starts with."""


class UntranslatedAlgorithm(Protocol):
    """An algorithm without a translation between markers."""

    @property
    def names(self) -> set[str]:
        """The names that its translation would declare."""


@frozen
class Reading:
    """The `text` with its translation. It has `origins` if the steps of that are the steps of the algorithm."""

    text: Text
    origins: Origins | None = None
    mismatch: Mismatch | None = None
    untranslated: UntranslatedAlgorithm | None = None
    warnings: tuple[Diagnostic, ...] = ()
