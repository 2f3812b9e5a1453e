"""Plans for solving the formulas `initially`: steps that give values to parts of a state or test them."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass

from quorate.interpret.closures import Env, Eval
from quorate.interpret.domains import Value
from quorate.language import ir
from quorate.language import types as ty
from quorate.support.frozen import frozen

type Values = tuple[Value, ...]
"""A state in which some cells are still None."""

type Place = tuple[int, ...]
"""The number of a variable, then the positions of an entry or field in it."""


class OutOfTries(Exception):
    """A plan has tried more values than it may."""


@dataclass
class Tries:
    """How many values a plan may still try."""

    left: int

    def spend(self) -> None:
        self.left -= 1
        if self.left < 0:
            raise OutOfTries


@frozen
class Conjunct:
    """A formula, with the values of its free names."""

    formula: ir.Expr
    names: Env


@frozen
class Enumerate:
    """Gives a cell each value of its type. `values` lists them, or raises SpecError if there are too many."""

    place: Place
    type: ty.Type
    values: Callable[[], Sequence[Value]]

    def after(self, values: Values, tries: Tries) -> Iterable[Values]:
        return try_candidates(values, self.place, self.values(), tries)


@frozen
class Filter:
    """Keeps the states that satisfy a conjunct. `is_total`: it is always defined."""

    conjunct: Conjunct
    holds: Eval
    is_total: bool

    def accepts(self, values: Values) -> bool:
        return bool(self.holds(values, dict(self.conjunct.names)))

    def after(self, values: Values, tries: Tries) -> Iterable[Values]:
        return (values,) if self.accepts(values) else ()


@frozen
class Solve:
    """Gives values to some cells in a way of its own."""

    after: Callable[[Values, Tries], Iterable[Values]]


type Step = Enumerate | Filter | Solve


def run_plan(plan: Sequence[Step], start: Values, tries: Tries) -> Iterator[Values]:
    """The results of a plan, depth first. Raises OutOfTries and EvaluationError."""
    path: list[Iterator[Values]] = [iter((start,))]
    while path:
        values = next(path[-1], None)
        if values is None:
            path.pop()
        elif len(path) > len(plan):
            yield values
        else:
            path.append(iter(plan[len(path) - 1].after(values, tries)))


def try_candidates(values: Values, place: Place, candidates: Iterable[Value], tries: Tries) -> Iterator[Values]:
    """The state with each candidate in the place."""
    for candidate in candidates:
        tries.spend()
        yield with_value(values, place, candidate)


def value_at(whole: Value, place: Place) -> Value:
    for position in place:
        whole = whole[position]
    return whole


def with_value(whole: Values, place: Place, value: Value) -> Values:
    first = place[0]
    inner = with_value(whole[first], place[1:], value) if len(place) > 1 else value
    return (*whole[:first], inner, *whole[first + 1 :])
