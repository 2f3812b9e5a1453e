"""The check of operations that a test has made, without a file."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from quorate.history.check import _of_operations, _timed, _unknown
from quorate.history.models import MODELS
from quorate.history.objects.base import Object
from quorate.history.operations import Operation
from quorate.history.read.notations import Notation
from quorate.support.budget import Budget
from quorate.verdict import Consistency


def check(
    operations: Sequence[Operation], model: str, level: str, timeout: float | None = None, of: Object | None = None
) -> Consistency:
    """Like `check_history`, for operations that are already read. `of` is the object, if it has a start value."""
    about = replace(_unknown("", model), level=level, operations=len(operations), keys=len({o.key for o in operations}))
    decide = partial(_of_operations, operations, of or MODELS[model][0], Notation.JSON)
    return _timed(decide, about, Budget(timeout))
