"""The values of names while an expression becomes a formula."""

from collections.abc import Callable, Mapping

from quorate.prove.logic.values import SymbolicValue
from quorate.support.frozen import frozen_by_identity

type SymbolicState = Callable[[str], SymbolicValue]


@frozen_by_identity
class Environment:
    """The values of names: locals by uid, the state, and for a step also the state before it."""

    locals: Mapping[int, SymbolicValue]
    state: SymbolicState
    before: SymbolicState | None = None

    def bind(self, uid: int, value: SymbolicValue) -> Environment:
        return Environment({**self.locals, uid: value}, self.state, self.before)
