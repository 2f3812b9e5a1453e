"""What the search for one property could not try to the end. That is reported, and refutes nothing."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass, field

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.source import SpecError
from quorate.support.budget import Budget
from quorate.support.work import TooCostly


class Unconfirmed(Exception):
    """A loop cannot be repeated often enough, for the reason in the argument."""


class EndsWith(Exception):
    """A loop uses up the order in the argument, and the spec goes on differently at its end."""


@dataclass
class Attempt:
    """The search for the property with this `name`. `notes` are sentences for its result, if it finds no run."""

    name: str
    budget: Budget
    notes: dict[str, None] = field(default_factory=dict)

    @contextmanager
    def of_a_loop(self) -> Iterator[None]:
        """A block that confirms a loop. It ends without an exception if that is not possible."""
        doubt = f"warning: a loop that may violate {self.name} beyond the bounds was not tried to the end"
        try:
            with self._noting(doubt):
                yield
        except EndsWith as end:
            self.notes[f"steps can put off {self.name} until {end} ends, which the spec observes"] = None

    def of_a_search(self) -> AbstractContextManager[None]:
        """The same for a block that looks for loops."""
        return self._noting(f"the search for runs that violate {self.name} beyond the bounds was cut short")

    @contextmanager
    def _noting(self, what: str) -> Iterator[None]:
        try:
            yield
        except Unconfirmed as reason:
            self.notes[f"{what}: {reason}"] = None
        except EvaluationError as error:
            self.notes[f"{what}: `{error.span.text}` fails there"] = None
        except (SpecError, TooCostly):
            self.notes[f"{what}: with larger bounds, a step has too many choices"] = None
