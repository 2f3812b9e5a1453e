"""Whether a rejection counts. A caveat is the reason why it does not, and makes the answer inconclusive."""

from collections.abc import Set
from dataclasses import dataclass

from quorate.conform.match.messages import MAX_ASSIGNMENTS
from quorate.conform.match.partial_order_reduction import Commutativity
from quorate.conform.match.search import Rejection
from quorate.conform.match.successors import Successors
from quorate.conform.match.trace_instance import (
    Survey,
)
from quorate.conform.pieces.checkpoint import Checkpoint
from quorate.conform.resolve.patterns import MessagePattern
from quorate.conform.stepping.folding import UndecidedStep, require_known
from quorate.language import ir

CUT_OFF = "the earlier events allow several states or orders, and only one was kept; try a larger `--window`"
"""The caveat about a deviation that other choices in an earlier piece can have avoided."""

UNCHECKED = "an earlier event could not be checked, and the trace does not determine the state after it"

HIDDEN = "the answer depends on the number of hidden steps before an event; give `most_hidden` in the map file"

UNDECIDED = "another order of the events may stop only at a guard that the map file lists under `undecided`"


def size_caveat(name: str) -> str:
    """The caveat if another number of elements that the trace does not name can help."""
    return f"the answer depends on elements that the trace does not name; give the size with `--set {name}=N`"


def bound_caveat(name: str) -> str:
    """The caveat if a greater bound of an unbounded type can help."""
    return f"the answer may depend on the bound of {name}; log each choice in `args` and give no bound, or raise it"


@dataclass
class RejectionCaveats:
    """The doubts of one search. `earlier` is the one that earlier events and pieces cause."""

    steps: Successors
    side_by_side: bool
    earlier: str

    def why_uncertain(self, rejection: Rejection, deviates: bool) -> str:
        """Why a behaviour that the search did not try can have the rejected event; empty if there is none."""
        survey, driver, resolved = self.steps.survey, self.steps.driver, rejection.ordered.resolved
        if resolved.outside:
            return ""
        unknown = (name not in survey.sent and name not in survey.sent_before for name in resolved.event.needed_ids)
        if survey.is_piece and any(unknown):
            return "the event needs a message that was not sent within the `--window`"
        is_misplaced = rejection.ordered.order_error or (survey.after and not isinstance(resolved.received, str))
        awaited = survey.receipts if is_misplaced else resolved.event.needed_ids
        if not survey.ordered and driver.spec.has_transit and not survey.repeated.isdisjoint(awaited):
            return "a receipt may belong to any sending of its id; give each sending its own id"
        if self.steps.undecided:
            return next(iter(self.steps.undecided.values()))
        try:
            if isinstance(resolved.received, MessagePattern) and driver.axes is not None:
                require_known(
                    tuple(rejection.point.run.state[i] for i, v in enumerate(driver.spec.variables) if v.holds_messages)
                )
        except UndecidedStep as reason:
            return reason.message
        if self.steps.messages.cut:
            return f"the trace does not identify all messages, and only {MAX_ASSIGNMENTS} assignments were tried"
        if not (survey.side_by_side and self.side_by_side):
            return "a node has events in several files, and only one order of the files was tried"
        # After a deviation the verdict is known, and the report says that later ones can follow from it.
        return "" if deviates else self.lasting_caveat()

    def size_dependent_sorts(self) -> Set[str]:
        """The sorts and orders whose unnamed elements may have changed a value, or its comparison with the trace."""
        return self.steps.driver.monitor.past_end | self.unwritable_key_sorts()

    def unwritable_key_sorts(self) -> Set[str]:
        """The sorts and orders at whose unnamed elements a map of the spec may differ from one of the trace."""
        return self.steps.driver.monitor.overrun & self.steps.matcher.resolver.reader.padded

    def lasting_caveat(self) -> str:
        """The caveat about each later rejection."""
        if (orders := self.size_dependent_sorts() & self.steps.survey.names.axes.keys()) and not self.earlier:
            return f"a step depends on whether {min(orders)} has a last element; try a larger `--window`"
        if self.steps.survey.gaps and self.steps.matcher.resolver.trace.header.inputs and not self.earlier:
            return "a missing line can be an input of several steps, and only one step was tried for it"
        if not self.earlier and self._has_byzantine_input():
            return "an input of a node that can be Byzantine may be a lie; log each lie with its `action`"
        if (kinds := self.steps.matcher.resolver.patterns.guessed_kinds) and not self.earlier:
            return f"the trace does not show which copies of `{min(kinds)}` are one broadcast; log their `fields`"
        return self.earlier or (UNCHECKED if self.steps.reported.guessed else "")

    def _has_byzantine_input(self) -> bool:
        """Whether a node with an input is Byzantine for some values of the constants. No input is tried as a lie."""
        driver, nodes = self.steps.driver, self.steps.matcher.resolver.with_inputs
        return any(
            driver.evaluate(guard.condition, state, {action.parameters[0].uid: number})
            for action in driver.spec.actions
            for guard in action.body
            if isinstance(guard, ir.Require) and action.kind == "lie" and guard.origin is ir.Origin.BYZANTINE
            for role, number in nodes
            if role == action.role
            for state in driver.initial()
        )


def division_caveat(survey: Survey, start: Checkpoint | None, commuting: Commutativity, unseen: Set[str]) -> str:
    """The caveat that the division into pieces causes."""
    if (not survey.ordered or survey.numbered) and not commuting.all_events_commute():
        return CUT_OFF
    if start is None:
        return ""
    chosen = any(name in survey.receipts or survey.killed for mail in start.mail for name in mail.open)
    return CUT_OFF if chosen or start.dropped & {*unseen, *survey.unnamed} else start.doubt
