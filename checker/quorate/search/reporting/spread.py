"""Which variables make the states grow: the distinct values of each, and the states that differ without it.

If there are too many states, the first ones count. In a random sample, few states would differ in just one variable.
"""

from collections.abc import Iterable, Sequence

from quorate.interpret.interpreter import State
from quorate.language import ir
from quorate.verdict.coverage import Spread, VariableSpread

MAX_INTERPRETED = 50_000


def variable_groups(spec: ir.Spec) -> dict[str, tuple[int, ...]]:
    """Return the numbers of the variables behind each name in the table. All messages together are one more group."""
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


def sorted_spread(states: int, variables: Iterable[VariableSpread], *, estimated: bool = False) -> Spread:
    """Return the spread, sorted by the fewest states that remain without a variable, and then by the most values."""
    return Spread(states, tuple(sorted(variables, key=lambda row: (row.without, -row.values))), estimated)


def spread_of(spec: ir.Spec, states: Sequence[State]) -> Spread | None:
    """Measure the spread of the first states of the interpreter. None if there are no states."""
    states = states[:MAX_INTERPRETED]
    columns = [_number_distinct(column) for column in zip(*states, strict=True)]

    def measured(name: str, part: tuple[int, ...]) -> VariableSpread:
        selected = (columns[i] for i in part)
        rest = (column for i, column in enumerate(columns) if i not in part)
        return VariableSpread(name, len(set(zip(*selected, strict=True))), len(set(zip(*rest, strict=True))))

    return sorted_spread(len(states), (measured(*group) for group in variable_groups(spec).items())) if states else None


def _number_distinct(values: Iterable[object]) -> list[int]:
    numbers: dict[object, int] = {}
    return [numbers.setdefault(value, len(numbers)) for value in values]
