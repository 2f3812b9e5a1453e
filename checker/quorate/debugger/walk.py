"""A run that a person extends, and a position in it. The sessions for specs and for modules share it."""

from abc import ABC, abstractmethod
from collections.abc import Sequence
from contextlib import AbstractContextManager
from typing import Protocol

from quorate.bounds import Bound
from quorate.check.steering.saved_runs import SavedRun
from quorate.check.steps.names import matching_indices, notation_of
from quorate.check.steps.why import StepReasons
from quorate.report.text.trace import event_text
from quorate.search.answer import Answer
from quorate.search.progress import OnProgress
from quorate.source import Diagnostic, Span, SpecError
from quorate.support.frozen import frozen
from quorate.verdict import Clause, PropertyResult, ShownValue, Step, Trace


class StepError(Protocol):
    @property
    def message(self) -> str: ...

    @property
    def span(self) -> Span | None: ...


@frozen
class NamedStep[T]:
    """An enabled step and its name, as reports print it."""

    taken: T
    shown: Step

    @property
    def name(self) -> str:
        return event_text(self.shown)


@frozen
class DisabledSteps:
    """The steps that are disabled by bounds of the instance, by name of the bound, and the errors of undefined ones."""

    bounds: tuple[Bound, ...]
    errors: tuple[StepError, ...]


class Walk[T](ABC):
    """A run, a position in it, and expressions to watch. The run is kept when going back, until another step is taken.

    Methods raise SpecError with a diagnostic for each error in their arguments, and then change nothing.
    """

    def __init__(self) -> None:
        self._taken: tuple[T, ...] = ()
        self.position = 0
        self.watched: tuple[str, ...] = ()

    @property
    def length(self) -> int:
        """The number of steps of the run, including those after the current position."""
        return len(self._taken)

    def steps_named(self, text: str) -> tuple[NamedStep[T], ...]:
        """The enabled steps that the text fits: a name such as `propose(b: 1)`, or a part of it."""
        steps = self.steps()
        return tuple(steps[i] for i in matching_indices(text, [notation_of(text)(step.shown) for step in steps]))

    def take(self, step: NamedStep[T]) -> None:
        """Take an enabled step."""
        if self._taken[self.position : self.position + 1] != (step.taken,):
            self._taken = (*self._taken[: self.position], step.taken)
        self.position += 1

    def go_to(self, position: int) -> None:
        """Go to a state of the run; 0 is its initial state."""
        if not 0 <= position <= self.length:
            raise command_error(f"there is no state {position}", f"the run has the states 0 to {self.length}")
        self.position = position

    def watch(self, text: str) -> None:
        """Add an expression to those that are shown after each step."""
        self._expression(text)
        self.watched = (*self.watched, text)

    def unwatch(self, number: int) -> None:
        """Remove the watched expression with this number, from 1."""
        if not 0 < number <= len(self.watched):
            raise command_error(f"there is no watched expression {number}", "`watch` lists them")
        self.watched = (*self.watched[: number - 1], *self.watched[number:])

    def _extend(self, steps: Sequence[T]) -> None:
        """Take several steps."""
        if steps:
            self._taken = (*self._taken[: self.position], *steps)
            self.position = self.length

    def close(self) -> None:
        """Free what the session holds."""
        self._taken = ()

    # --- what a spec and a module do in their own ways; see `Session` ----------------------------------

    @property
    @abstractmethod
    def title(self) -> str: ...

    @property
    @abstractmethod
    def names(self) -> frozenset[str]: ...

    @property
    @abstractmethod
    def trace(self) -> Trace: ...

    @property
    @abstractmethod
    def watched_trace(self) -> Trace: ...

    @property
    @abstractmethod
    def has_other_starts(self) -> bool: ...

    @abstractmethod
    def recursion_guard(self) -> AbstractContextManager[object]: ...

    @abstractmethod
    def steps(self) -> tuple[NamedStep[T], ...]: ...

    @abstractmethod
    def disabled_steps(self) -> DisabledSteps: ...

    @abstractmethod
    def preview(self, step: NamedStep[T]) -> Trace: ...

    @abstractmethod
    def is_step(self, text: str) -> bool: ...

    @abstractmethod
    def restart(self, number: int) -> None: ...

    @abstractmethod
    def value(self, text: str) -> tuple[ShownValue, tuple[Clause, ...]]: ...

    @abstractmethod
    def explain_steps(self, text: str = "") -> tuple[StepReasons, ...]: ...

    @abstractmethod
    def properties(self) -> tuple[PropertyResult, ...]: ...

    @abstractmethod
    def run_until(self, text: str, most: int | None, progress: OnProgress = None) -> Answer: ...

    @abstractmethod
    def adapt_saved_run(self, run: SavedRun) -> SavedRun: ...

    @abstractmethod
    def repeat_saved_run(self, run: SavedRun) -> int: ...

    @abstractmethod
    def _expression(self, text: str) -> object: ...


def command_error(message: str, hint: str) -> SpecError:
    """The error (Q0741) for a command or an argument that cannot be used."""
    return SpecError([Diagnostic("Q0741", message, hint=hint)])
