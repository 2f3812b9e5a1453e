"""Refutation by one node: if its inputs alone fit no run, the alternatives of other nodes cannot help.

This needs a node that depends on others only through messages, and the whole content of those that it receives. Like a
slice, it never accepts a trace.
"""

from collections.abc import Callable, Iterator, Sequence

from quorate.conform.match.event_order import EventTape
from quorate.conform.match.inputs import InputSteps
from quorate.conform.match.messages import Hypothesis
from quorate.conform.match.partial_order_reduction import Commutativity
from quorate.conform.resolve.events import ResolvedEvent
from quorate.conform.resolve.patterns import MessagePattern

type _Stage = tuple[list[tuple[str, MessagePattern]], ResolvedEvent]
"""An event of the node, after the messages that others have sent to it since its last one."""


def refutes_node(
    inputs: InputSteps,
    tape: EventTape,
    commuting: Commutativity,
    first: Sequence[Hypothesis],
    is_pending: Callable[[int], bool],
    last: int,
) -> bool:
    """Whether no run from `first` has the pending events of one node, up to its event at the position `last`."""
    steps, survey = inputs.steps, inputs.steps.survey
    events = {place: each for place, each in tape.read_remaining().items() if place <= last and is_pending(place)}
    node = events[last].node if last in events else None
    has_all_ids = len(steps.messages.all_sent) == len(steps.driver.spec.messages) and not survey.repeated
    if node is None or not has_all_ids or survey.is_piece or survey.started or survey.unnamed:
        return False
    if events[last].event.lane in survey.killed or not commuting.is_isolated(node[0]):
        return False
    stages = _stages(list(events.values()), node)
    if any(pattern.full is None for arrived, _ in stages for _, pattern in arrived):
        return False
    todo: list[tuple[int, Iterator[Hypothesis]]] = [(0, iter(first))]
    known: set[tuple[int, Hypothesis]] = set()
    while todo:
        taken, runs = todo[-1]
        if (run := next(runs, None)) is None:
            todo.pop()
        elif taken == len(stages) or len(known) > steps.max_states + len(stages):
            return False
        elif (taken, run) not in known:
            known.add((taken, run))
            arrived, resolved = stages[taken]
            for name, pattern in arrived:
                run = steps.messages.add_sent(run, name, ((pattern.kind, pattern.full),))
            todo.append((taken + 1, inputs.runs_after_event(run, resolved, [])))
    return True


def _stages(events: Sequence[ResolvedEvent], node: tuple[str, int]) -> list[_Stage]:
    """The events of the node. Messages that it does not receive lose their ids, so that they are forgotten."""
    needed = {each.received for each in events if each.node == node}
    stages: list[_Stage] = []
    arrived: list[tuple[str, MessagePattern]] = []
    for each in events:
        if each.node != node:
            arrived += [(name, pattern) for name, pattern in each.sent or () if name is not None and name in needed]
            continue
        sent = each.sent and tuple((name if name in needed else None, pattern) for name, pattern in each.sent)
        stages.append((arrived, each._replace(sent=sent)))
        arrived = []
    return stages
