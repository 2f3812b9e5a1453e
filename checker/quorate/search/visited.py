"""The visited set of a plain search that has ended, for callers that want the states themselves."""

from collections.abc import Callable, Iterator

from quorate.interpret.interpreter import Interpreter, State
from quorate.search.answer import Answer
from quorate.support.frozen import frozen


@frozen
class VisitedStates:
    """The states that an `answer` counts. It says whether they are all, and whether symmetry or a view merged some.

    `state` gives the one with a number. They are numbered by depth; within a depth, the order can depend on threads.
    The memory of the search stays in use for as long as this value exists.
    """

    interpreter: Interpreter
    answer: Answer
    state: Callable[[int], State]

    def __iter__(self) -> Iterator[State]:
        return map(self.state, range(self.answer.states))
