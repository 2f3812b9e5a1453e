"""Marks for the messages of a run that arrive again or late. They follow from the trace alone.

A message arrives *again* if its node has received it before, and no copy that was sent is left for this arrival. An
equal message that was sent a second time is a new one. A message is *late* if, since it was sent,

* its sender or its receiver has crashed, or
* its receiver has got a message whose sending happened after its own, in Lamport's sense, or
* its receiver has had a timeout, or an action outside of the roles was applied to its sender.

Equal messages cannot be distinguished, so a message is late only if its latest copy is. A network that is a set does
not record a second copy, so no mark says that a message was sent only once.
The messages of the first state count as sent in step 0. An action outside of the roles has no place in Lamport's order,
so its messages neither overtake nor are overtaken.
"""

from bisect import bisect_left, bisect_right
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator

from quorate.report.stored_names import role_of
from quorate.source import printable
from quorate.verdict import BagValue, MapValue, RecordValue, SeqValue, SetValue, ShownValue, Step, Trace, show

MAX_MARKS = 6
"""The most marks of one kind for one type of message. If there are more, the first and the last ones are kept."""


def arrival_marks(trace: Trace) -> dict[int, str]:
    """The marks by number of the step, such as `late: sent in step 2, before n0 crashed in step 4`."""
    past = _MessageHistory(trace)
    alike: dict[tuple[str, str], list[tuple[int, str]]] = defaultdict(list)
    for n, step in enumerate(trace.steps, start=1):
        is_arrival = step.kind != "lose" and not (step.process and step.process.kind == "late")
        if step.received is not None and (node := _node_of_step(step)) is not None and is_arrival:
            if again := past.again(step.received, node):
                alike["again", step.received.name].append((n, again))
            elif late := past.late_note(step.received, node):
                alike["late", step.received.name].append((n, late))
        past.record_step(n)
    return dict(_late_request_marks(trace)) | {
        n: printable(f"{kind}: {text}")
        for (kind, _), found in alike.items()
        for n, text in (found[0], *found[1 - MAX_MARKS :])
    }


def _late_request_marks(trace: Trace) -> Iterator[tuple[int, str]]:
    """Yield who gave up on each late request, and when. Of equal requests, the oldest one leaves the network first."""
    waiting: dict[RecordValue | None, list[str]] = defaultdict(list)
    for variable, value in zip(trace.variables, trace.states[0], strict=True):
        for message, copies in _count_copies([value] * variable.network).items():
            waiting[message] = [""] * copies
    for n, step in enumerate(trace.steps, start=1):
        if (event := step.process) is None:
            continue
        if event.kind in ("late", "lost") and waiting[step.received] and (mark := waiting[step.received].pop(0)):
            yield n, printable(mark)
        for late in event.late:
            has_timed_out = late.thread == event.thread
            cause = "" if has_timed_out else f", when {step.node} {'stopped' if step.kind == 'stop' else 'crashed'}"
            waiting[late.message].append(f"{late.thread.name} gave up in step {n}{cause}")


class _MessageHistory:
    """The numbers of the steps so far, by message and by node. A vector clock has a step number for each node."""

    def __init__(self, trace: Trace) -> None:
        self._trace = trace
        self._sent: dict[RecordValue, list[int]] = defaultdict(list)
        start = zip(trace.variables, trace.states[0], strict=True)
        for message, copies in _count_copies(value for variable, value in start if variable.network).items():
            self._sent[message] = [0] * copies
        self._spent: Counter[tuple[RecordValue, str | None]] = Counter()  # the copies that have arrived or are lost
        self._received: dict[tuple[RecordValue, str], list[int]] = defaultdict(list)
        self._crashes: dict[str | None, list[int]] = defaultdict(list)
        self._timeouts: dict[str, list[int]] = defaultdict(list)
        self._interventions: dict[str | None, list[int]] = defaultdict(list)
        self._latest: dict[str | None, int] = {}
        self._clocks: dict[int, dict[str | None, int]] = {0: {}}
        # For a receiver and a node, in rising order: the node's step in the clock of a received message, whether the
        # message was sent after that step, and the step that received it.
        self._news: dict[tuple[str, str | None], list[tuple[int, bool, int]]] = defaultdict(list)

    def record_step(self, n: int) -> None:
        """Record step `n`."""
        step = self._trace.steps[n - 1]
        node = _node_of_step(step)
        if step.received is not None:
            way = _delivery_key(step.received, node)
            self._spent[way] = min(self._spent[way] + 1, len(self._sent[step.received]))
        if step.kind == "lose":
            return
        self._clocks[n] = {} if node is None else {**self._clocks[self._latest.get(node, 0)], node: n}
        self._latest[node] = n
        if node is not None and step.received is not None:
            self._receive(step.received, node, n)
        for message in step.sent:
            self._sent[message].append(n)
        if step.kind == "crash" and node is not None:
            self._crashes[node].append(n)
        elif step.kind == "timeout" and node is not None:
            self._timeouts[node].append(n)
        elif step.kind == "action" and node is None:
            for name in _changed_nodes(self._trace, n):
                self._interventions[name].append(n)

    def _receive(self, message: RecordValue, node: str, n: int) -> None:
        self._received[message, node].append(n)
        origin = next(iter(self._sent[message]), 0)  # the earliest copy overtakes the fewest messages
        for other, known in self._clocks[origin].items():
            self._clocks[n][other] = max(known, self._clocks[n].get(other, 0))
            news, heard = self._news[node, other], (known, origin > known)
            if not news or news[-1][:2] < heard:
                news.append((*heard, n))

    def again(self, message: RecordValue, node: str) -> str:
        """When the message was sent and received. Empty if this arrival can be the first of a copy."""
        sent, received = self._sent[message], self._received[message, node]
        if not received or self._spent[_delivery_key(message, node)] < len(sent):
            return ""
        return (f"{_sent_text(sent)}, " if sent else "") + f"already received in {_step_numbers_text(received)}"

    def late_note(self, message: RecordValue, node: str) -> str:
        """When the message was sent, and what has happened since then. Empty if it is not late."""
        if not any(sent := self._sent[message]):
            return ""
        steps, last, when = self._trace.steps, sent[-1], _sent_text(sent)
        sender = _node_of_step(steps[last - 1])
        for each in (node, sender):
            if n := _first_after(self._crashes[each], last):
                return f"{when}, before {each} crashed in step {n}"
        news = self._news[node, sender]
        if (at := bisect_left(news, (last, True, 0))) < len(news):
            n = news[at][2]
            other = steps[n - 1].received
            assert other is not None
            return f"{when}, overtaken by {other.name} in step {n}"
        if n := _first_after(self._timeouts[node], last):
            return f"{when}, before the timeout of {node} in step {n}"
        if n := _first_after(self._interventions[sender], last):
            return f"{when}, before {steps[n - 1].action} changed {sender} in step {n}"
        return ""


def _count_copies(networks: Iterable[ShownValue]) -> Counter[RecordValue]:
    """The copies of each message. Several variables or links can hold the same copy, so they do not add up."""
    found: Counter[RecordValue] = Counter()
    for value in networks:
        match value:
            case SetValue(items) | SeqValue(items):
                found |= Counter(each for each in items if isinstance(each, RecordValue))
            case BagValue(copies):
                found |= Counter({each: n for each, n in copies if isinstance(each, RecordValue)})
            case MapValue(entries):
                found |= _count_copies(link for _, link in entries)
    return found


def _delivery_key(message: RecordValue, node: str | None) -> tuple[RecordValue, str | None]:
    """A message without a receiver has its own copies for each node."""
    return message, None if "to" in dict(message.fields) else node


def _node_of_step(step: Step) -> str | None:
    return None if step.node is None else _unique_node_name(role_of(step), step.node)


def _unique_node_name(role: str, node: str) -> str:
    """A unique name of a node. The nodes of all ordered roles are numbers."""
    return f"{role} {node}" if node.isdigit() else node


def _changed_nodes(trace: Trace, n: int) -> set[str]:
    """The nodes among the arguments of step `n` with a field that it changes."""
    arguments = [value for _, value in trace.steps[n - 1].arguments]
    return {
        _unique_node_name(variable.role, show(key))
        for variable, old, new in zip(trace.variables, trace.states[n - 1], trace.states[n], strict=True)
        if variable.role is not None and not variable.ghost and isinstance(old, MapValue) and isinstance(new, MapValue)
        for (key, before), (_, after) in zip(old.entries, new.entries, strict=False)
        if key in arguments and before != after
    }


def _first_after(steps: list[int], start: int) -> int | None:
    at = bisect_right(steps, start)
    return steps[at] if at < len(steps) else None


def _sent_text(sent: list[int]) -> str:
    if sent[0]:
        return f"sent in {_step_numbers_text(sent)}"
    later = [n for n in sent if n]
    return "sent at the start" + (f" and in {_step_numbers_text(later)}" if later else "")


def _step_numbers_text(numbers: list[int]) -> str:
    """`step 2`, `steps 2 and 5`, or the first and the last of more."""
    first, last = numbers[0], numbers[-1]
    if first == last:
        return f"step {first}"
    return f"steps {first} and {last}" if len(numbers) == 2 else f"steps {first}, ..., {last}"
