"""The messages that an event sends and receives, as far as it gives their fields."""

from collections.abc import Callable, Iterable, Mapping, Sequence, Set
from dataclasses import replace
from itertools import combinations

from quorate.conform.read.events import Event, Json, TraceFiles, is_node_name
from quorate.conform.stepping.folding import surely_equal
from quorate.conform.stepping.trace_values import InvalidValue, ValueReader, as_integer
from quorate.interpret.domains import Value
from quorate.language import ir
from quorate.language import types as ty
from quorate.source import did_you_mean
from quorate.support.frozen import frozen
from quorate.verdict import CheckNotDone


@frozen
class MessagePattern:
    """The known fields of a message.

    `full`: the message, if all fields are known; `to_all`: one copy of it goes to each node. `copy_for`: the receiver
    in the trace, if the spec declares the message without one.
    """

    kind: str
    places: tuple[tuple[int, Value], ...]
    full: Value | None = None
    to_all: bool = False
    copy_for: str | None = None

    def fits(self, message: Value) -> bool:
        if self.full is not None:
            return bool(self.full == message)
        return all(message[i] == value for i, value in self.places)

    def closest(self, sent: Iterable[tuple[str, Value]]) -> Value | None:
        """The message of this kind that differs in the fewest fields."""
        alike = (message for kind, message in sent if kind == self.kind)
        return min(alike, key=lambda m: sum(not surely_equal(m[i], value) for i, value in self.places), default=None)


class PatternResolver:
    """Translates the messages of the events of one trace. `not_done` collects what the spec cannot confirm.

    `guessed_kinds` has the kinds of messages whose copies the search has paired by a guess; see `ambiguous_kinds`.
    """

    def __init__(self, spec: ir.Spec, trace: TraceFiles, reader: ValueReader) -> None:
        self.trace, self.reader = trace, reader
        self.roles = {role.name: role.type for role in spec.roles}
        self.messages = {m.name: dict(m.layout) for m in spec.messages}
        self.not_done: dict[CheckNotDone, None] = {}
        self.guessed_kinds: set[str] = set()
        handlers = [(a.message, a.role) for a in spec.actions if a.kind == "on" and a.role is not None]
        self._handling = {kind: {role for each, role in handlers if each == kind} for kind in self.messages}

    def received_pattern(self, event: Event) -> MessagePattern | None:
        """The known fields of the received message; None if the event gives at most its id."""
        return self.pattern(event, event.received, None) if isinstance(event.received, Mapping) else None

    def sent_patterns(
        self, event: Event, node: tuple[str, int] | None
    ) -> tuple[tuple[str | None, MessagePattern], ...] | None:
        if event.sent is None:
            return () if self.trace.headers[event.where.file].messages else None
        patterns = [self._mark_broadcast(self.pattern(event, message, node)) for message in event.sent]
        for copies in group_copies(patterns):
            first = patterns[copies[0]]
            if first.copy_for and not self._are_all_peers({patterns[i].copy_for for i in copies}, first.kind, node):
                self.not_done[unchecked_end("to", first.kind)] = None
        return tuple((message.get("id"), pattern) for message, pattern in zip(event.sent, patterns, strict=True))

    def _are_all_peers(self, receivers: Set[str | None], kind: str, sender: tuple[str, int] | None) -> bool:
        """Whether these are exactly the nodes with a handler for a message, with or without its sender."""
        if (domains := self.reader.domains) is None:
            return False
        peers = {(role, n) for role in self._handling[kind] for n in range(domains.size(self.roles[role]))}
        nodes = [
            {(role, self._known_number(self.roles[role], name)) for role in self._handling[kind]} & peers
            for name in receivers
        ]
        return all(nodes) and peers <= {sender}.union(*nodes)

    def _mark_broadcast(self, pattern: MessagePattern) -> MessagePattern:
        """The pattern of a sent message. If the trace does not give the receiver, the message goes to all nodes."""
        if pattern.full is not None:
            return pattern
        layout = self.reader.fields(ty.Message(pattern.kind))
        last = len(layout) - 1
        if not layout or layout[last][0] != "to" or last in dict(pattern.places):
            return pattern
        return replace(pattern, to_all=True)

    def pattern(self, event: Event, message: Mapping[str, Json], sender: tuple[str, int] | None) -> MessagePattern:
        """The known fields of a message. `sender` is the node of the event, if it has a role."""
        kind = message["type"]
        if kind not in self.messages:
            hint = did_you_mean(kind, self.messages) or "rename it in a map file, under `messages`"
            raise event.where.error("Q1002", f"the spec has no message `{kind}`", hint)
        given = dict(message.get("fields") or {})
        for end in ("from", "to"):
            if message.get(end) is not None:
                if str(given.get(end, message[end])) != str(message[end]) and end in self.messages[kind]:
                    reason = f"`{end}` occurs twice, with different values"
                    raise event.where.error("Q1001", reason, "remove one of them")
                given[end] = message[end]
        layout, closed = self.messages[kind], self.reader.names.closed
        places, own = {}, "to" if message is event.received else "from"
        for i, (name, type_) in enumerate(layout.items()):
            if name in given:
                raw = given.pop(name)
                places[i] = (
                    self.node_number(type_, raw) if name in ("from", "to") else self.reader.read_value(type_, raw)
                )
            elif name == own == "from" and (number := self._sender_number(event, sender, type_)) is not None:
                places[i] = number
            elif name == own == "from" and event.node is not None and sender is None and ty.show(type_) not in closed:
                self.not_done[CheckNotDone(f"the sender of `{kind}` (give `from`, or `nodes` in the header)")] = None
        for name in given.keys() - {"from", "to"}:
            hint = did_you_mean(name, layout) or f"the fields are {', '.join(layout)}"
            raise event.where.error("Q1002", f"`{kind}` has no field `{name}`", hint)
        copy_for = str(given.pop("to")) if own == "from" and given.get("to") not in (None, "") else None
        for end in sorted(end for end in given if end != own or str(given[end]) != str(event.node)):
            self.not_done[unchecked_end(end, kind)] = None
        return _pattern(kind, places, len(layout), copy_for)

    def _sender_number(self, event: Event, node: tuple[str, int] | None, type_: ty.Type) -> int | None:
        """The number of the event's node among the senders of this type; None if it is not known as one of them."""
        if node is not None:
            return node[1] if self.roles[node[0]] == type_ else None
        return self._known_number(type_, event.node)

    def _known_number(self, type_: ty.Type, node: str | int | None) -> int | None:
        names, number = self.reader.names, as_integer(node)
        if isinstance(type_, ty.Order) and type_.name in names.closed:
            return number if names.is_listed(type_.name, number) else None
        known = names.elements.get(sort := ty.show(type_), {})
        return None if node is None else known.get(names.name_of_key(sort, str(node)))

    def node_number(self, type_: ty.Type, node: str | int) -> int:
        """The number of a node that sends or receives a message."""
        names = self.reader.names
        if not is_node_name(node):
            raise InvalidValue("`from` and `to` must be strings or integers")
        if isinstance(type_, ty.Order):
            if (number := as_integer(node)) is None or number < 0:
                raise InvalidValue(f"`{node}` is not an element of {type_.name}", "the elements are 0, 1, 2, ...")
            if number in names.skipped.get(type_.name, ()):
                raise InvalidValue(f"`{node}` is not a listed node of {type_.name}", "add it to `nodes` of the header")
            names.record_number(type_.name, number)
            return number
        assert isinstance(type_, ty.Sort)
        return names.element_number(type_.name, node)

    def with_receiver(self, pattern: MessagePattern, node: tuple[str, int]) -> MessagePattern:
        """The pattern, with this node as the receiver."""
        layout = self.reader.fields(ty.Message(pattern.kind))
        if pattern.full is not None or not layout or layout[-1][0] != "to" or layout[-1][1] != self.roles[node[0]]:
            return pattern
        return _pattern(pattern.kind, {len(layout) - 1: node[1], **dict(pattern.places)}, len(layout))


def _pattern(kind: str, places: dict[int, Value], size: int, copy_for: str | None = None) -> MessagePattern:
    known = tuple(sorted(places.items()))
    full = tuple([value for _, value in known]) if len(known) == size else None
    return MessagePattern(kind, known, full, copy_for=copy_for)


def unchecked_end(end: str, kind: str) -> CheckNotDone:
    """The check of a `from` or `to` that only the trace has."""
    return CheckNotDone(f"`{end}` of `{kind}` (the spec declares this message without it)")


def _are_equal(one: MessagePattern, other: MessagePattern) -> bool:
    return surely_equal(one.places, other.places)


def _agree_where_both_given(one: MessagePattern, other: MessagePattern) -> bool:
    given = dict(one.places)
    return all(surely_equal(given[i], value) for i, value in other.places if i in given)


def _may_be_paired(
    one: MessagePattern,
    copy: MessagePattern,
    are_alike: Callable[[MessagePattern, MessagePattern], bool] = _agree_where_both_given,
) -> bool:
    """Whether a message can be of the same broadcast as a copy."""
    return one.kind == copy.kind and one.copy_for not in (None, copy.copy_for) and are_alike(one, copy)


def ambiguous_kinds(patterns: Sequence[MessagePattern]) -> set[str]:
    """The kinds for which omitted fields leave open which copies are one broadcast, so that `group_copies` guesses.

    This is so if a copy fits two others that cannot be one broadcast, unless these are the same whole message.
    """
    found = set[str]()
    if any(each.copy_for and each.full is None for each in patterns):
        for copy in (each for each in patterns if each.copy_for and each.kind not in found):
            partners = (each for each in patterns if _may_be_paired(each, copy))
            if not all(
                _may_be_paired(one, other) or (one.full is not None and one.places == other.places)
                for one, other in combinations(partners, 2)
            ):
                found.add(copy.kind)
    return found


def group_copies(
    patterns: Sequence[MessagePattern], are_alike: Callable[[MessagePattern, MessagePattern], bool] = _are_equal
) -> list[list[int]]:
    """The positions of the patterns, in groups: copies for different nodes that are alike are one broadcast."""
    groups: list[list[int]] = []
    for i, pattern in enumerate(patterns):
        for group in groups if pattern.copy_for else ():
            if all(_may_be_paired(patterns[member], pattern, are_alike) for member in group):
                group.append(i)
                break
        else:
            groups.append([i])
    return groups


def possible_broadcasts(patterns: Sequence[MessagePattern]) -> list[list[list[int]]]:
    """Return the groups of equal copies, and then fewer groups if only some copies give a field.

    In that case, a group of equal copies lacks a receiver, so the receivers count as unchecked.
    """
    equal, agreeing = group_copies(patterns), group_copies(patterns, _agree_where_both_given)
    return [equal, agreeing] if len(agreeing) < len(equal) else [equal]
