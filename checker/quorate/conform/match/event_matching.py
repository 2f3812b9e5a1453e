"""Comparison of a step of the spec with an event: the fields after the step, and the messages that it sends."""

from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from functools import cached_property
from typing import Final

from quorate.conform.resolve.actions import Candidate
from quorate.conform.resolve.events import EventResolver, ResolvedEvent
from quorate.conform.resolve.patterns import MessagePattern, ambiguous_kinds, possible_broadcasts
from quorate.conform.resolve.places import END, KnownValue, replace_at, value_at
from quorate.conform.stepping.action_bodies import (
    MessageShape,
    Positions,
    merged_sends,
    message_shapes,
    sent_kinds,
    written_variables,
)
from quorate.conform.stepping.folding import UndecidedStep, surely_equal
from quorate.conform.stepping.single_step import Driver, TakenStep
from quorate.interpret.display import to_value
from quorate.interpret.domains import Domains, Value
from quorate.interpret.interpreter import State
from quorate.interpret.replay import TraceWriter
from quorate.language import ir
from quorate.language import types as ty
from quorate.support.frozen import frozen
from quorate.verdict import CheckNotDone, show

SentMessages = tuple[tuple[str, Value], ...]

Difference = tuple[str, Value, Value, ty.Type]
"""The name of a part of the state, its value in the spec, its value in the trace, and its type."""

_ABSENT: Final = object()  # None is the value `none`


@frozen
class EventMatcher:
    """Compares steps with events of one trace."""

    driver: Driver
    resolver: EventResolver
    initial: State

    @cached_property
    def domains(self) -> Domains:
        return self.driver.domains(self.initial)

    @cached_property
    def writes(self) -> list[frozenset[int]]:
        """For each action, the variables that it may change."""
        return [written_variables(self.driver.spec, action) for action in self.driver.spec.actions]

    @cached_property
    def sends(self) -> list[set[str]]:
        """For each action, the kinds of messages that it may send."""
        return [sent_kinds(self.driver.spec, action) for action in self.driver.spec.actions]

    def possible_candidates(self, resolved: ResolvedEvent, state: State) -> Sequence[Candidate]:
        """The candidates of an event, with the parameters that its messages show.

        Without a name, these are only the ones that can make its changes and send its messages.
        """
        if resolved.core is not None:
            return resolved.core or resolved.candidates
        found: Sequence[Candidate] = resolved.candidates
        if resolved.event.action is None:
            changed, kinds = self.required_effects(resolved, state)
            found = [c for c in found if changed <= self.writes[c.action] and kinds <= self.sends[c.action]]
        for _, pattern in resolved.sent or ():
            found = [self.with_shown_parameters(candidate, pattern) for candidate in found]
        return found

    def with_shown_parameters(self, candidate: Candidate, pattern: MessagePattern) -> Candidate:
        """The candidate, with the values that its parameters must have if it sends this message."""
        if not (shapes := self._message_shapes[candidate.action].get(pattern.kind)):
            return candidate
        fields = dict(pattern.places)
        possible = [each for each in shapes if all(_part_at(fields, at) in (case, _ABSENT) for at, case in each.cases)]
        common = frozenset.intersection(*(each.parameters for each in possible or shapes))
        binders = {binder.uid: binder for binder in self.driver.spec.actions[candidate.action].parameters}
        shown = {
            uid: value
            for at, uid in sorted(common)
            if uid not in candidate.given
            and (value := _part_at(fields, at)) is not _ABSENT
            and self._is_in_range(binders[uid], value)
        }
        return Candidate(candidate.action, {**candidate.given, **shown}, candidate.picks) if shown else candidate

    def _is_in_range(self, binder: ir.Binder, value: Value) -> bool:
        """Whether a parameter can have the value of a field, which can have a wider range, or be optional."""
        if value is None:
            return isinstance(binder.type, ty.Option)
        outside = self.domains.range_checker(binder.type)
        return outside is None or outside(value) is None

    @cached_property
    def _message_shapes(self) -> list[dict[str, list[MessageShape]]]:
        return [message_shapes(self.driver.spec, action) for action in self.driver.spec.actions]

    def required_effects(self, resolved: ResolvedEvent, state: State) -> tuple[set[int], set[str]]:
        """The variables that the step of an event must change, and the kinds of messages that it must send."""
        changed = {c.variable for c in (*resolved.set, *resolved.present) if _differs(state, c)}
        return changed, {pattern.kind for _, pattern in resolved.sent or ()}

    def fits(self, resolved: ResolvedEvent, before: State, done: TakenStep, sent: SentMessages) -> bool:
        """Whether the step agrees with the event."""
        after = done.taken.state
        return (
            next(self.differing_fields(resolved, before, after), None) is None
            and (
                resolved.sent is None
                or not (resolved.sent or sent)
                or next(self.assignments(resolved, sent), None) is not None
            )
            and not (resolved.event.args and self.mismatched_picks(resolved, done))
        )

    def sent_messages(self, before: State, done: TakenStep) -> SentMessages:
        """The messages that the step sent, with their kinds. They are in order if the network has queues."""
        recorded = tuple((self.message_kind(i), message) for i, message in done.sent)
        if not (carried := self.transit_kinds):
            return recorded
        return (
            *(each for each in self._writer.messages_sent_by(before, done.taken) if each[0] in carried),
            *(each for each in recorded if each[0] not in carried),
        )

    @cached_property
    def transit_kinds(self) -> frozenset[str]:
        """The kinds of messages that can be in transit. The others are only in the record of sent messages."""
        return frozenset(kind for kind in self.handled_kinds if self.driver.spec.network_of(kind).kind != "set")

    def queue_key(self, kind: str, message: Value) -> tuple[int, Value]:
        """A value that is equal for the messages of one queue."""
        return self._routes[kind], message[-2:]

    def may_share_queue(self, one: MessagePattern, other: MessagePattern) -> bool:
        """Whether two messages of one node have copies in the same queue."""
        is_same_route = self._routes[one.kind] == self._routes[other.kind]
        return is_same_route and (one.to_all or other.to_all or one.places[-1][1] == other.places[-1][1])

    @cached_property
    def _routes(self) -> dict[str, int]:
        spec = self.driver.spec
        routes = [(m.sender, m.receiver, spec.network_of(m.name), m.name in self.handled_kinds) for m in spec.messages]
        return {m.name: routes.index(route) for m, route in zip(spec.messages, routes, strict=True)}

    @cached_property
    def _writer(self) -> TraceWriter:
        return TraceWriter(self.driver, self.initial)  # all valuations of a trace have the same domains

    @cached_property
    def handled_kinds(self) -> frozenset[str]:
        """The kinds of messages that have a handler."""
        return frozenset(a.message for a in self.driver.spec.actions if a.kind == "on" and a.message is not None)

    def assignments(
        self, resolved: ResolvedEvent, sent: SentMessages, *, exact: bool = False
    ) -> Iterator[tuple[SentMessages, ...]]:
        """All ways to assign the messages that a step sent to those of the event, with none left over.

        Each result has, for each message of the event, the message of the step, or all copies if it went to all nodes.
        Without `exact`, the event can repeat a message whose kind is only kept in a set. The event's copies of a
        broadcast can all be one message of the step.
        """
        patterns = [pattern for _, pattern in resolved.sent or ()]
        if len(patterns) == len(sent) == 1 and not patterns[0].to_all:
            if patterns[0].kind == sent[0][0] and patterns[0].fits(sent[0][1]):
                yield (sent,)
            return
        kinds = frozenset() if exact else self.uncounted_kinds(resolved)
        repeatable = tuple(each for each in sent if each[0] in kinds)
        yield from self._assignments(resolved, patterns, sent, repeatable)
        if not any(each.copy_for for each in patterns):
            return
        self._note_guess(patterns, sent)
        for groups in (each for each in possible_broadcasts(patterns) if len(each) < len(patterns)):
            numbers = sorted((i, number) for number, group in enumerate(groups) for i in group)
            for found in self._assignments(resolved, [patterns[group[0]] for group in groups], sent, repeatable):
                if all(patterns[i].fits(found[number][0][1]) for i, number in numbers):
                    yield tuple(found[number] for _, number in numbers)

    def _note_guess(self, patterns: Sequence[MessagePattern], sent: SentMessages) -> None:
        """Record the kinds for which another pairing of the copies could fit the messages of a step."""
        kinds = {kind for kind, number in Counter(kind for kind, _ in set(sent)).items() if number > 1}
        if kinds and all(any(each.kind == kind and each.fits(m) for kind, m in sent) for each in patterns):
            self.resolver.patterns.guessed_kinds |= kinds & ambiguous_kinds(patterns)

    def uncounted_kinds(self, resolved: ResolvedEvent) -> frozenset[str]:
        """The kinds whose repetitions the step of an event can lose, because they are only in a set."""
        return (
            frozenset[str]().union(*(self._merged_kinds[each.action] for each in resolved.candidates))
            - self.transit_kinds
        )

    @cached_property
    def _merged_kinds(self) -> list[frozenset[str]]:
        return [frozenset(merged_sends(self.driver.spec, action)) for action in self.driver.spec.actions]

    def _assignments(
        self, resolved: ResolvedEvent, patterns: Sequence[MessagePattern], left: SentMessages, repeatable: SentMessages
    ) -> Iterator[tuple[SentMessages, ...]]:
        if not patterns:
            if not left:
                yield ()
            return
        pattern, rest = patterns[0], patterns[1:]
        in_order = pattern.kind in self.handled_kinds and self.driver.spec.network_of(pattern.kind).kind == "fifo"
        for one in dict.fromkeys(each for each in left if each[0] == pattern.kind and pattern.fits(each[1])):
            copies = self._broadcast_copies(resolved, left, one) if pattern.to_all else (one,)
            if in_order and any(
                self.queue_key(*m) == self.queue_key(*c) for c in copies for m in left[: left.index(c)]
            ):
                continue  # an earlier message in the same queue is not assigned yet
            if copies:
                others = list(left)
                for copy in copies:
                    others.remove(copy)
                yield from ((copies, *more) for more in self._assignments(resolved, rest, tuple(others), repeatable))
        for one in (each for each in repeatable if each not in left and each[0] == pattern.kind):
            copies = self._broadcast_copies(resolved, repeatable, one) if pattern.to_all else (one,)
            if copies and pattern.fits(one[1]):
                yield from ((copies, *more) for more in self._assignments(resolved, rest, left, repeatable))
                return

    def _broadcast_copies(self, resolved: ResolvedEvent, sent: SentMessages, one: tuple[str, Value]) -> SentMessages:
        """The copies of a message to all nodes; none if a node of a role has no copy."""
        if not self.has_roleless_receivers(one[0]) and not self.reaches_all(resolved, sent, one):
            return ()
        return tuple(dict.fromkeys(each for each in sent if are_copies(each, one)))

    def has_roleless_receivers(self, kind: str) -> bool:
        """Whether the receivers have no role, so that they may not be the nodes of the trace."""
        return self.resolver.reader.fields(ty.Message(kind))[-1][1] not in self.resolver.roles.values()

    def reaches_all(self, resolved: ResolvedEvent, sent: SentMessages, one: tuple[str, Value]) -> bool:
        """Whether each possible receiver other than the sender gets a copy of a message."""
        (*_, (_, receiver)) = layout = self.resolver.reader.fields(ty.Message(one[0]))
        own = resolved.node[1] if resolved.node and self.resolver.roles[resolved.node[0]] == receiver else None
        sender = one[1][-2] if len(layout) > 1 and layout[-2] == ("from", receiver) else own
        return {*range(self.domains.size(receiver))} <= {sender, *(m[1][-1] for m in sent if are_copies(m, one))}

    def message_kind(self, variable: int) -> str:
        message = self.driver.spec.variables[variable].message
        assert message is not None
        return message

    # --- fields -------------------------------------------------------------------------------------

    def state_matches(self, resolved: ResolvedEvent, state: State) -> bool:
        """Whether the state already has all values of the event, so that the event does not have to be a step."""
        if resolved.restored and resolved.node is not None and self._has_stopped(resolved.node, state):
            return False
        return not any(True for _ in self.differing_fields(resolved, state, state))

    def _has_stopped(self, node: tuple[str, int], state: State) -> bool:
        """Whether a `stop` has set the flag of a node. No `crash` writes this."""
        spec = self.driver.spec
        stops, crashes = (
            {v for i, action in enumerate(spec.actions) if action.kind == kind for v in self.writes[i]}
            for kind in ("stop", "crash")
        )
        flags = (v for v in stops - crashes if (spec.variables[v].kind, spec.variables[v].role) == ("fault", node[0]))
        return any(state[v][node[1]] is True for v in flags)

    def count_differing(self, resolved: ResolvedEvent, state: State) -> int:
        """How much a state differs from the event; 0 if it has all of its values."""
        return sum(_distance(type_, new, old) for _, new, old, type_ in self.differing_fields(resolved, state, state))

    def differing_fields(self, resolved: ResolvedEvent, before: State, after: State) -> Iterator[Difference]:
        """Each part of the state after a step that differs from the event.

        If `set` mentions a variable, exactly the given parts of it must change. A variable that is `complete`, and that
        `set` does not mention, must not change.
        """
        changes: dict[int, list[KnownValue]] = {}
        for change in resolved.set:
            changes.setdefault(change.variable, []).append(change)
        for i in {*changes, *resolved.complete}:
            if i not in changes and after[i] is before[i] and not resolved.restored:
                continue
            expected = self.value_before_changes(resolved, i, after if resolved.restored else before)
            for change in changes.get(i, ()):
                try:
                    expected = replace_at(expected, change.path, change.value)
                except LookupError:
                    yield change.text, value_at(after[i], change.path), change.value, change.type
                    break
            else:
                if expected != after[i]:
                    yield from self._variable_differences(i, expected, after[i], self.compared_nodes(resolved, i))
        for change in resolved.present:
            found = value_at(after[change.variable], change.path)
            if found != change.value:
                yield change.text, found, change.value, change.type

    def compared_nodes(self, resolved: ResolvedEvent, i: int) -> Collection[int] | None:
        """The nodes whose field is compared: those that `set` names, and the event's own if complete; None for all."""
        role = self.driver.spec.variables[i].role
        if role is None or (resolved.node is None and i in resolved.complete):
            return None
        own = (
            {resolved.node[1]}
            if resolved.node is not None and resolved.node[0] == role and i in resolved.complete
            else set()
        )
        return own | {change.path[0].number for change in resolved.set if change.variable == i}

    def value_before_changes(self, resolved: ResolvedEvent, i: int, before: State) -> Value:
        """The expected value of a variable before the changes in `set` are applied.

        For durable fields in a restart this is the initial value, except up to its base; see `docs/trace-format.md`.
        """
        if not resolved.restored:
            return before[i]
        type_ = self.driver.spec.variables[i].type
        assert resolved.node is not None and isinstance(type_, ty.Map)
        number = resolved.node[1]
        first, kept = self._initial_values[before[-1]][i], self.keys_up_to_base(resolved, type_.value)
        if first is None:
            if not any(change.variable == i and len(change.path) == 1 for change in resolved.set):
                name = self.driver.spec.variables[i].short_name
                omitted = CheckNotDone(f"what a `restart` omits of `{name}` (it starts with `any`)")
                self.resolver.not_done[omitted] = None
            return before[i]
        own = first[number]
        if kept:
            own = (*own[: kept.start], *before[i][number][kept.start : kept.stop], *own[kept.stop :])
        return (*before[i][:number], own, *before[i][number + 1 :])

    @cached_property
    def _initial_values(self) -> dict[int, State]:
        """By valuation of the constants, the initial value of each variable; None if it has several."""
        found: dict[int, State] = {}
        for state in self.driver.initial():
            pairs = zip(found.get(state[-1], state), state, strict=True)
            found[state[-1]] = tuple(old if surely_equal(old, new) else None for old, new in pairs)
        return found

    def keys_up_to_base(self, resolved: ResolvedEvent, type_: ty.Type) -> range:
        """The keys of a map up to the base of the event, without `zero`."""
        for name, base in resolved.base:
            if isinstance(type_, ty.Map) and type_.key == ty.Order(name):
                return range(any(o.name == name and o.from_zero for o in self.driver.spec.orders), base + 1)
        return range(0)

    def _variable_differences(
        self, i: int, expected: Value, found: Value, nodes: Collection[int] | None
    ) -> Iterator[Difference]:
        """The smallest parts of a variable that differ, for these nodes only."""
        variable, domains = self.driver.spec.variables[i], self.domains
        if variable.role is None or not isinstance(variable.type, ty.Map):
            yield from differing_parts(domains, variable.name, variable.type, found, expected)
            return
        keys = domains.values(variable.type.key, variable.span)
        for number, (key, new, old) in enumerate(zip(keys, found, expected, strict=True)):
            if new != old and (nodes is None or number in nodes):
                name = f"{show(to_value(domains, variable.type.key, key))}.{variable.short_name}"
                yield from differing_parts(domains, name, variable.type.value, new, old)

    # --- picks --------------------------------------------------------------------------------------

    def mismatched_picks(self, resolved: ResolvedEvent, done: TakenStep) -> list[str]:
        """The names for which the step picked another value than the event."""
        picks = [each for c in resolved.candidates if c.action == done.taken.action for each in c.picks.items()]
        return [name for name, values in picks if not self._has_picked(done, name, values)]

    def _has_picked(self, done: TakenStep, name: str, values: Mapping[ty.Type, Value]) -> bool:
        for binder, value in reversed(done.taken.choices):
            if binder.name == name:
                return binder.type in values and bool(value == values[binder.type])
        return any(value is None for value in values.values())


def _part_at(fields: Mapping[int, Value], at: Positions) -> Value:
    """Return a part of a message; `_ABSENT` if its field is not known, or if the value has no such part."""
    value = fields.get(at[0], _ABSENT)
    for position in at[1:]:
        if not isinstance(value, tuple) or position >= len(value):
            return _ABSENT
        value = value[position]
    return value


def _differs(state: State, change: KnownValue) -> bool:
    try:
        return bool(value_at(state[change.variable], change.path) != change.value)
    except UndecidedStep:
        return False


def _distance(type_: ty.Type, new: Value, old: Value) -> int:
    """How much two different values differ: by how many steps of an order, or by how many items."""
    if any(value is None or value is END for value in (new, old)):
        return 1
    match type_:
        case ty.Order() | ty.Range():
            return int(abs(new - old))
        case ty.Set():
            return len((new | old) - (new & old))
        case ty.Seq():
            return abs(len(new) - len(old)) + sum(a != b for a, b in zip(new, old, strict=False))
        case _:
            return 1


def are_copies(one: tuple[str, Value], other: tuple[str, Value]) -> bool:
    """Whether two messages are equal except for the receiver, which is the last value."""
    return one[0] == other[0] and one[1][:-1] == other[1][:-1]


def differing_parts(domains: Domains, name: str, type_: ty.Type, new: Value, old: Value) -> Iterator[Difference]:
    """The parts of a value that differ. A map is compared key by key."""
    if not isinstance(type_, ty.Map):
        yield name, new, old, type_
        return
    for key, a, b in zip(domains.values(type_.key, domains.spec.span), new, old, strict=True):
        if a is not b and a != b:
            yield f"{name}[{show(to_value(domains, type_.key, key))}]", a, b, type_.value
