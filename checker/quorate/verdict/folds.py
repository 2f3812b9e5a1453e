"""The stretches of a long run in which the same few steps repeat, so that a report and a slice can skip them."""

from collections.abc import Hashable, Iterator, Sequence

from quorate.support.frozen import frozen
from quorate.verdict.trace import LONG_RUN, Trace
from quorate.verdict.values import RecordValue, ShownValue

_MAX_PERIOD = 24
_MIN_FOLDED_STEPS = 8  # steps


@frozen
class Fold:
    """The `steps` repeat the `period` steps before them, apart from numbers. One more round follows them."""

    steps: range
    period: int

    @property
    def first_round(self) -> range:
        return range(self.steps.start - self.period, self.steps.start)

    def original(self, n: int) -> int:
        """Return the step of the first round that step `n` repeats."""
        return self.first_round[(n - self.steps.start) % self.period]


def find_folds(trace: Trace) -> list[Fold]:
    """Return the folds in order. None has steps both before and within the loop of the run."""
    if len(trace.steps) < LONG_RUN:
        return []
    numbers: dict[Hashable, int] = {}
    forms = [-1, *(numbers.setdefault(_step_shape(trace, n), len(numbers)) for n in range(1, len(trace.states)))]
    return [*_folds_in(forms, 1, trace.loop.start), *_folds_in(forms, trace.loop.start, len(forms))]


def changed_variables(trace: Trace, n: int) -> tuple[int, ...]:
    """Return the positions of the variables that step `n` changes, without those of networks."""
    values = enumerate(zip(trace.variables, trace.states[n - 1], trace.states[n], strict=True))
    return tuple(i for i, (variable, old, new) in values if not variable.network and old is not new and old != new)


def _folds_in(forms: Sequence[int], start: int, end: int) -> Iterator[Fold]:
    while start < end:
        for period in range(1, min(_MAX_PERIOD, (end - start) // 4) + 1):
            stop = start + period
            while stop < end and forms[stop] == forms[stop - period]:
                stop += 1
            rounds = (stop - start) // period - 2
            if rounds >= 2 and rounds * period >= _MIN_FOLDED_STEPS:
                yield Fold(range(start + period, start + (rounds + 1) * period), period)
                start += (rounds + 2) * period
                break
        else:
            start += 1


def _step_shape(trace: Trace, n: int) -> Hashable:
    step = trace.steps[n - 1]
    values = (step.received, *step.sent, *(value for _, value in step.arguments))
    return step.action, step.node, tuple(map(without_numbers, values)), changed_variables(trace, n)


def without_numbers(value: ShownValue) -> Hashable:
    """Return what a value shares with those of the other rounds."""
    if isinstance(value, RecordValue):
        return value.name, *(without_numbers(each) for _, each in value.fields)
    return int if isinstance(value, int) and not isinstance(value, bool) else value
