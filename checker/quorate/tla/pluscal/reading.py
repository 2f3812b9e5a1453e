"""The text of a module as it is checked."""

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
