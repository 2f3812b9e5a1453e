"""Messages in transit: bags, and queues for each pair of nodes, as plain tuples.

A bag is a tuple of (message, count), sorted by message. A queue is a tuple of (kind, message), with its head first.
"""

from collections.abc import Callable, Iterable, Mapping
from itertools import dropwhile, islice
from typing import Any

from quorate.interpret.closures import Env, Eval, StateValues
from quorate.interpret.domains import Value
from quorate.language import ir
from quorate.language import types as ty

type MessageCounts = tuple[tuple[Value, int], ...]


def _add_messages(bag: MessageCounts, messages: Iterable[Value], key: Callable[[Value], Any]) -> MessageCounts:
    counts = dict(bag)
    for message in messages:
        counts[message] = counts.get(message, 0) + 1
    return tuple(sorted(counts.items(), key=lambda pair: key(pair[0])))


def bag_with(bag: Eval, message: Eval, key: Callable[[Value], Any]) -> Eval:
    """The bag with one more copy of a message."""
    return lambda s, e: _add_messages(bag(s, e), (message(s, e),), key)


def bag_with_all(bag: Eval, messages: Eval, key: Callable[[Value], Any]) -> Eval:
    """The bag with one more copy of each message of a set."""
    return lambda s, e: _add_messages(bag(s, e), messages(s, e), key)


def remove_one_copy(bag: MessageCounts, message: Value) -> MessageCounts:
    """The bag with one copy of a message removed, if it has one."""
    return tuple((m, n - (m == message)) for m, n in bag if m != message or n > 1)


def bag_without(bag: Eval, message: Eval) -> Eval:
    return lambda s, e: remove_one_copy(bag(s, e), message(s, e))


def heads(channels: Eval, kind: str, receiver: Eval, position: Callable[[Value], int | None]) -> Eval:
    """The messages of one kind at the head of a queue to `receiver`."""

    def first(s: StateValues, e: Env) -> frozenset[Value]:
        rows, to = channels(s, e), position(receiver(s, e))
        return frozenset([row[to][0][1] for row in rows if row[to] and row[to][0][0] == kind])

    return first


def matching_messages(expr: ir.InTransit, store: Eval, fields: Mapping[int, Eval], key: Callable[[Value], Any]) -> Eval:
    """The bag of the messages in a bag or in queues that have these fields, which are given by position."""
    kind, queues = expr.kind, isinstance(expr.store.type, ty.Map)

    def bag(s: StateValues, e: Env) -> MessageCounts:
        whole, wanted = store(s, e), [(i, field(s, e)) for i, field in fields.items()]
        if queues:
            whole = _add_messages((), (m for row in whole for queue in row for of, m in queue if of == kind), key)
        return tuple((m, n) for m, n in whole if all(m[i] == value for i, value in wanted))

    return bag


def is_ahead_in_queue(expr: ir.Ahead, channels: Eval, first: Eval, second: Eval) -> Eval:
    """Whether some queue has a message of the first bag before one of the second."""

    def is_ahead(s: StateValues, e: Env) -> bool:
        early, late = {(expr.first.kind, m) for m, _ in first(s, e)}, {(expr.second.kind, m) for m, _ in second(s, e)}
        rests = (dropwhile(lambda item: item not in early, queue) for row in channels(s, e) for queue in row)
        return any(item in late for rest in rests for item in islice(rest, 1, None))

    return is_ahead


def positions(kind: str, channels: Eval, bag: Eval) -> Eval:
    """The positions of the messages of a bag among those of their kind in their queues."""

    def found(s: StateValues, e: Env) -> frozenset[int]:
        wanted = dict(bag(s, e))
        queues = ([m for of, m in queue if of == kind] for row in channels(s, e) for queue in row)
        return frozenset(i for queue in queues for i, m in enumerate(queue, start=1) if m in wanted)

    return found


def enqueue(queue: Eval, message: Eval, type_: ty.Type) -> Eval:
    """The queue with a message added at its end."""
    assert isinstance(type_, ty.Message)
    kind = type_.name
    return lambda s, e: (*queue(s, e), (kind, message(s, e)))


def length(operand: Eval, type_: ty.Type) -> Eval:
    """The number of messages in a queue, a bag, or a map of queues."""
    count = message_counter(type_)
    return lambda s, e: count(operand(s, e))


def message_counter(type_: ty.Type) -> Callable[[Value], int]:
    match type_:
        case ty.Queue():
            return len
        case ty.Bag():
            return lambda bag: sum(n for _, n in bag)
        case ty.Map(_, value):
            inner = message_counter(value)
            return lambda entries: sum(map(inner, entries))
        case _:
            raise TypeError(f"{ty.show(type_)} does not contain messages")
