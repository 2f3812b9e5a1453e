"""The conditions under `_POSSIBLE`: states and steps that a search must find, as for `reachable` in a spec.

As in TLC, a state counts if it satisfies each `CONSTRAINT`, and a step if it also satisfies each `ACTION_CONSTRAINT`.
"""

from quorate.interpret.spans import span_place
from quorate.source import Span
from quorate.support.frozen import frozen
from quorate.tla.direct.model.graph import Node
from quorate.verdict import PropertyResult, Status

REACHABLE_KIND = "reachable"


@frozen
class PossibleCondition:
    """A formula about a state, or an action."""

    name: str
    formula: Node
    is_of_steps: bool
    span: Span | None

    @property
    def undecided_result(self) -> PropertyResult:
        return PropertyResult(self.name, REACHABLE_KIND, Status.UNKNOWN, span_place(self.span) if self.span else None)
