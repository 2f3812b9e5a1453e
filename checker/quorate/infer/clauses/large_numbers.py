"""Numbers that do not fit into the signed byte of a cell.

If a spec has such literals, a cell keeps only the order of a large number among them. So comparisons with these
literals are exact, as for a limit of 500 or a sentinel of -1000, while sums of large numbers have no meaning.
"""

from bisect import bisect_left
from collections.abc import Sequence

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import walk_parts

FIRST_LARGE = 112  # as in unpack.h
_END_OF_CELLS = 128
_MAX_LANDMARKS = (_END_OF_CELLS - FIRST_LARGE - 1) // 2


def find_landmarks(spec: ir.Spec) -> list[int]:
    """Return the least absolute values of the large literals in ascending order, or none if all literals fit."""
    parts = walk_parts((spec.variables, spec.actions, spec.procedures, spec.definitions, spec.properties))
    sizes = {abs(part.value) for part in parts if isinstance(part, ir.Const) and isinstance(part.type, ty.Int)}
    large = sorted(size for size in sizes if size >= FIRST_LARGE)
    return large[:_MAX_LANDMARKS] if large and large[-1] >= _END_OF_CELLS else []


def encode_number(number: int, landmarks: Sequence[int]) -> int | None:
    """Return the cell for a literal, or None if no cell stands for exactly this number."""
    if not landmarks or abs(number) < FIRST_LARGE:
        return number if -_END_OF_CELLS <= number < _END_OF_CELLS else None
    if abs(number) not in landmarks:
        return None
    cell = FIRST_LARGE + 2 * bisect_left(landmarks, abs(number)) + 1
    return cell if number > 0 else -cell
