"""The check of operations that a test has made, without a file."""

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from quorate.history.check import _check_operations, _decide_timed, _inconclusive_result
from quorate.history.models import MODELS
from quorate.history.objects.base import ObjectModel
from quorate.history.operations import Operation
from quorate.history.read.notations import Notation
from quorate.support.budget import Budget
from quorate.verdict import Consistency


def check(
    operations: Sequence[Operation], model: str, level: str, timeout: float | None = None, of: ObjectModel | None = None
) -> Consistency:
    """Like `check_history`, for operations that are already read. `of` is the object, if it has a start value."""
    about = replace(
        _inconclusive_result("", model), level=level, operations=len(operations), keys=len({o.key for o in operations})
    )
    decide = partial(_check_operations, operations, of or MODELS[model][0], Notation.JSON)
    return _decide_timed(decide, about, Budget(timeout))
