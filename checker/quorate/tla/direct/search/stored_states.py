"""The states of a search of a module that has ended, for `--dump`."""

from collections.abc import Iterator
from contextlib import ExitStack

from quorate.search.answer import Answer
from quorate.support.frozen import frozen
from quorate.tla.direct.evaluator.interface import Row
from quorate.tla.reporting.shown import shown_converter
from quorate.tla.resolve.model import Model
from quorate.verdict import ShownValue


@frozen
class StoredStates:
    """The states of a finished search, which holds its memory until `resources` are closed."""

    answer: Answer
    model: Model
    rows: Iterator[Row]
    resources: ExitStack

    def states(self) -> Iterator[tuple[ShownValue, ...]]:
        """Yield the values of the model's variables in each state. They can be read only once."""
        convert, count = shown_converter(self.model.order), len(self.model.variables)
        return (tuple(map(convert, row[:count])) for row in self.rows)
