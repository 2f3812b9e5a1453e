"""The values of the operators of SMT-LIB. A truth value is 0 or 1."""

import operator
from collections.abc import Callable, Iterable, Sequence
from functools import cache
from itertools import starmap

_OPERATORS: dict[str, Callable[..., int]] = {
    "true": lambda: 1,
    "false": lambda: 0,
    "not": operator.not_,
    "ite": lambda c, a, b: a if c else b,
    "=": operator.eq,
    "+": operator.add,
    "-": lambda a, b=None: -a if b is None else a - b,
    "*": operator.mul,
    "div": lambda a, b: (a - a % abs(b)) // b if b else 0,
    "mod": lambda a, b: a % abs(b) if b else 0,
}
_JUNCTIONS = {"and": all, "or": any}


def _operator(head: str) -> Callable[..., int]:
    """The function of a numeral or an operator. Any other head is a comparison."""
    return (lambda: int(head)) if head.isdigit() else _OPERATORS.get(head, operator.le)


@cache
def operator_evaluator(head: str) -> Callable[[Iterable[int]], int]:
    """The value for some arguments. `and` and `or` take only those that they need."""
    function = _operator(head)
    return _JUNCTIONS.get(head) or (lambda args: function(*args))


def apply_to_rows(head: str, rows: Iterable[Sequence[int]]) -> list[int]:
    """The value for each row of arguments."""
    return list(map(_JUNCTIONS[head], rows) if head in _JUNCTIONS else starmap(_operator(head), rows))
