"""Which variables make the states grow: the distinct values of each, and the states that differ without it.

If there are too many states, the first ones count. In a random sample, few states would differ in just one variable.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from quorate.interpret.interpreter import State
from quorate.language import ir
from quorate.verdict.coverage import Spread, VariableSpread

MOST_INTERPRETED = 50_000


def parts_of(spec: ir.Spec) -> dict[str, tuple[int, ...]]:
    """The numbers of the variables behind each name in the table. All messages together are one more part."""
    parts: dict[str, tuple[int, ...]] = {_label(variable): (i,) for i, variable in enumerate(spec.variables)}
    network = tuple(i for i, variable in enumerate(spec.variables) if variable.holds_messages)
    return {**parts, "all messages": network} if len(network) > 1 else parts


def _label(variable: ir.VariableDecl) -> str:
    match variable.kind:
        case "flying":
            return f"{variable.message} in transit"
        case "synced":
            return f"synced({variable.copy_of})"
        case "limit":
            return f"count of {variable.name}"
        case _:
            return variable.name


def ranked(states: int, variables: Iterable[VariableSpread], *, estimated: bool = False) -> Spread:
    """The spread, sorted by the fewest states that remain without a variable, and then by the most values."""
    return Spread(states, tuple(sorted(variables, key=lambda each: (each.without, -each.values))), estimated)


def spread_of(spec: ir.Spec, states: Sequence[State]) -> Spread | None:
    """The spread of the states of the interpreter."""
    states = states[:MOST_INTERPRETED]
    columns = [_numbered(column) for column in zip(*states, strict=True)]

    def measured(name: str, part: tuple[int, ...]) -> VariableSpread:
        own, rest = (columns[i] for i in part), (column for i, column in enumerate(columns) if i not in part)
        return VariableSpread(name, len(set(zip(*own, strict=True))), len(set(zip(*rest, strict=True))))

    return ranked(len(states), (measured(*each) for each in parts_of(spec).items())) if states else None


def _numbered(values: Iterable[object]) -> list[int]:
    numbers: dict[object, int] = {}
    return [numbers.setdefault(value, len(numbers)) for value in values]
