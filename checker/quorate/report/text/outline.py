"""Which steps of a run get a row of their own."""

from collections.abc import Collection
from itertools import groupby

from quorate.verdict import Trace
from quorate.verdict.folds import Fold, find_folds

type Part = int | Fold | range
"""A step, steps that repeat, or steps that are left out."""


def fold_rounds(trace: Trace, key_steps: Collection[int]) -> list[int | Fold]:
    """Return the steps of a run in order, with a fold for each stretch that repeats and has no key step."""
    parts: list[int | Fold] = []
    start = 1
    for fold in find_folds(trace):
        if not any(n in fold.steps for n in key_steps):
            parts += [*range(start, fold.steps.start), fold]
            start = fold.steps.stop
    return [*parts, *range(start, len(trace.states))]


def select_rows(trace: Trace, key_steps: Collection[int], max_rows: int) -> list[Part]:
    """Return the parts of a run in order, one for each row.

    If there are more than `max_rows`, the steps between key steps are left out, unless the trace does not name these.
    """
    parts: list[Part] = [*fold_rounds(trace, key_steps)]
    if len(parts) <= max_rows or not (key_steps and trace.key_steps):
        return parts
    parts = []
    for is_key, group in groupby(range(1, len(trace.states)), key_steps.__contains__):
        steps = list(group)
        parts += steps if is_key or len(steps) == 1 else [range(steps[0], steps[-1] + 1)]
    return parts
