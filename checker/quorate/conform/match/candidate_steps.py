"""Resolution of events: the actions that an event can be, and its messages and values in terms of the spec."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import field, replace
from functools import cached_property
from typing import Final, Literal, NamedTuple

from quorate.conform.read.events import Event, EventSource, Header, Json, Nth, TraceFiles
from quorate.conform.stepping.action_bodies import picks, sends
from quorate.conform.stepping.folding import same
from quorate.conform.stepping.trace_values import InvalidValue, ValueReader, as_integer, parts
from quorate.interpret.domains import Value
from quorate.language import ir
from quorate.language import types as ty
from quorate.source import did_you_mean
from quorate.support.frozen import frozen

END: Final = "the end"
"""Stands for the value at a position past the end of a sequence."""


@frozen
class Selector:
    """A part of a value: a key of a map or a field of a record (`place`), or a position in a sequence."""

    kind: Literal["place", "position"]
    number: int


_Place = tuple[int, tuple[Selector, ...], ty.Type]


class KnownValue(NamedTuple):
    """A part of the state, by variable and path, and its value after the step. `text` is its name in the trace."""

    text: str
    variable: int
    path: tuple[Selector, ...]
    type: ty.Type
    value: Value


@frozen
class Pattern:
    """The known fields of a message.

    `full`: the message, if all fields are known; `to_all`: one copy of it goes to each node.
    """

    kind: str
    places: tuple[tuple[int, Value], ...]
    full: Value | None = None
    to_all: bool = False

    def fits(self, message: Value) -> bool:
        if self.full is not None:
            return bool(self.full == message)
        return all(message[i] == value for i, value in self.places)

    def closest(self, sent: Iterable[tuple[str, Value]]) -> Value | None:
        """The message of this kind that differs in the fewest fields."""
        alike = (message for kind, message in sent if kind == self.kind)
        return min(alike, key=lambda m: sum(not same(m[i], value) for i, value in self.places), default=None)


@frozen
class Candidate:
    """An action that the event can be, by number, with the parameters (by uid) and picks (by name) that it gives."""

    action: int
    given: Mapping[int, Value]
    picks: Mapping[str, Value] = field(default_factory=dict)


class ResolvedEvent(NamedTuple):
    """An event with the names and values of the spec.

    * `node`: the role and number of the node, if the spec has this node.
    * `idle`: the event does not have to be a step of the spec.
    * `restored`: the event is a restart, and `set` has the durable fields that it gives.
    * `received`: the id of a message, or its known fields.
    * `complete`: the variables that change only as `set` describes. If the event has a node, then for the fields of a
      role this applies only to this node.
    * `nth`: the number of earlier events of the same lane.
    * `killed`: the event is a restart, and the trace does not have the crash.
    * `begins`: the event gives the first state of its node.
    * `base`: for some orders, the element up to which the event does not list all entries of maps.
    """

    event: Event
    node: tuple[str, int] | None
    candidates: tuple[Candidate, ...]
    idle: bool = False
    restored: bool = False
    received: str | Pattern | None = None
    set: tuple[KnownValue, ...] = ()
    present: tuple[KnownValue, ...] = ()
    sent: tuple[tuple[str | None, Pattern], ...] | None = None
    complete: frozenset[int] = frozenset()
    nth: int = 0
    killed: bool = False
    begins: bool = False
    base: tuple[tuple[str, int], ...] = ()

    @property
    def place(self) -> Nth:
        return self.event.lane, self.nth


def put(value: Value, path: tuple[Selector, ...], new: Value) -> Value:
    """The value with one part replaced. Raises LookupError if it has no such part."""
    if not path:
        return new
    at, rest = path[0], path[1:]
    if value is None:
        raise LookupError
    if at.kind == "place":
        items = list(value)
        items[at.number] = put(items[at.number], rest, new)
        return tuple(items)
    i = at.number - 1
    if new is END and not rest:
        return value[:i]
    if i == len(value) and not rest:
        return (*value, new)
    if not 0 <= i < len(value):
        raise LookupError
    return (*value[:i], put(value[i], rest, new), *value[i + 1 :])


def get(value: Value, path: tuple[Selector, ...]) -> Value:
    """A part of a value; None if there is no such part, and END past the end of a sequence."""
    for at in path:
        i = at.number - (at.kind == "position")
        if value is None or not 0 <= i < len(value):
            return END if value is not None and at is path[-1] else None
        value = value[i]
    return value


class EventResolver:
    """Translates the events of one trace into the terms of one spec.

    Raises SpecError for a name that the spec does not have (Q1002) and for a value of a wrong type (Q1003). The role of
    a node is known from the header, or from the first event whose action belongs to only one role. `down` has the
    nodes that have crashed before the first event, and `running` those that already have a state.
    """

    def __init__(
        self,
        spec: ir.Spec,
        trace: TraceFiles,
        reader: ValueReader,
        down: Iterable[tuple[str, int]],
        running: Iterable[tuple[str, int]],
    ) -> None:
        self.spec, self.trace, self.reader = spec, trace, reader
        self.variables = {v.name: i for i, v in enumerate(spec.variables)}
        self.roles = {role.name: role.type for role in spec.roles}
        self.messages = {m.name: dict(m.layout) for m in spec.messages}
        self.down, self.running = set(down), set(running)
        self.late_crashes = crashes_at_restart(spec)
        self._interrupted: set[tuple[str, int]] = set()  # the nodes whose last event is a crash within a step
        self._places: dict[tuple[tuple[str, int] | None, str], _Place] = {}
        self._nodes: dict[str | int, tuple[str, int]] = {}
        self._without_args: dict[object, tuple[Candidate, ...]] = {}
        self._counts: dict[EventSource, int] = {}
        self._numbers: dict[tuple[str | None, str | None, bool], list[int]] = {}
        self._choices: dict[int, tuple[dict[str, ir.Binder], dict[str, ir.Binder]]] = {}

    @cached_property
    def complete(self) -> Mapping[str, frozenset[int]]:
        """By file, the variables whose changes are all logged."""
        return {file: self._complete(header) for file, header in self.trace.headers.items()}

    def _complete(self, header: Header) -> frozenset[int]:
        known = {name: [i] for name, i in self.variables.items()}
        for i, variable in enumerate(self.spec.variables):
            if variable.role is not None:
                known.setdefault(variable.short_name, []).append(i)
        for name in header.complete:
            if name not in known:
                hint = did_you_mean(name, known) or "remove it from `complete`"
                raise header.where.error("Q1002", f"the spec has no field `{name}`", hint)
        return frozenset(i for name in header.complete for i in known[name])

    def resolve(self, event: Event) -> ResolvedEvent:
        """Translate an event. The events of each node must be passed in their order."""
        nth = self._counts[event.lane] = self._counts.get(event.lane, -1) + 1
        try:
            return self._resolve(event, nth)
        except InvalidValue as error:
            raise event.where.error("Q1003", str(error), error.hint) from None

    def start(self, event: Event) -> ResolvedEvent:
        """Translate a part of the first state in a header."""
        try:
            node = self._node(event)
            sent = self._sent(event, None)
            found = ResolvedEvent(event, node, (), set=self._changes(event, node), sent=sent, base=self._base(event))
        except InvalidValue as error:
            raise event.where.error("Q1003", str(error), error.hint) from None
        for _, pattern in sent or ():
            if len(pattern.places) + pattern.to_all < len(self.reader.fields(ty.Message(pattern.kind))):
                message = f"a message `{pattern.kind}` in `in_transit` is incomplete"
                raise event.where.error("Q1003", message, "give `from` and all of its fields")
        if node is not None:
            self.running.add(node)
        return found

    def _base(self, event: Event) -> tuple[tuple[str, int], ...]:
        orders = [order.name for order in self.spec.orders]
        for name in event.base or ():
            if name not in orders:
                message = f"`base` names `{name}`, which is not an order of the spec"
                raise event.where.error("Q1002", message, did_you_mean(name, orders))
        return tuple((name, self.reader.value(ty.Order(name), raw)) for name, raw in (event.base or {}).items())

    def _resolve(self, event: Event, nth: int) -> ResolvedEvent:
        node = self._node(event)
        first = node is not None and node not in self.running
        if node is not None:
            self.running.add(node)
        if event.base is not None and (event.action != "restart" or node is None or self._named("restart", node)):
            hint = "remove it, or list the node in `nodes` of the header"
            raise event.where.error("Q1001", "only the `restart` of a known node can have a `base`", hint)
        if event.action in ("crash", "restart") and not self._named(event.action, node):
            found = self._crash(event, node, nth)._replace(base=self._base(event))
            return found._replace(begins=True, killed=False) if first and event.base is not None else found
        numbers = self._actions(event, node)
        if node is not None:
            for nodes in (self.down, self._interrupted):
                (nodes.add if any(self.spec.actions[i].interrupts for i in numbers) else nodes.discard)(node)
        received = self._received(event)
        changes = self._changes(event, node) if event.set else ()
        present = self._values(event, node, event.present) if event.present else ()
        sent = self._sent(event, node)
        return ResolvedEvent(
            event,
            node,
            self._candidates(event, node, numbers),
            event.action is None and not changes and not sent,
            False,
            received,
            changes,
            present,
            sent,
            self.complete[event.where.file],
            nth,
        )

    # --- nodes --------------------------------------------------------------------------------------

    def _node(self, event: Event) -> tuple[str, int] | None:
        if event.node is None:
            return None
        if event.node in self._nodes:
            return self._nodes[event.node]
        known = [role for role in self.roles if self._is_known(role, event.node)]
        if len(known) == 1 and self.roles.keys() <= self.reader.names.closed:
            self._nodes[event.node] = known[0], self._end(self.roles[known[0]], event.node)
        if len(known) != 1:
            owners = {a.role for a in self.spec.actions if a.role and event.action in (a.label, a.qualified)}
            if known:
                known = self._meant(event, known, owners)
            elif not any(a.role is None and a.qualified == event.action for a in self.spec.actions):
                known = list(owners) if len(owners) == 1 else []
        return (known[0], self._end(self.roles[known[0]], event.node)) if known else None

    def _is_known(self, role: str, node: str | int) -> bool:
        names = self.reader.names
        if isinstance(self.roles[role], ty.Order):
            number = as_integer(node)
            return number is not None and (role not in names.closed or 0 <= number <= names.greatest.get(role, 0))
        return node in names.elements.get(role, {})

    def _meant(self, event: Event, known: list[str], owners: Collection[str]) -> list[str]:
        """Of several roles with a node of this name, those that have the action, or else the fields."""
        places = [next(parts(place)) for place in (*event.set, *event.present)]
        having = [role for role in known if all(f"{role}.{name}" in self.variables for name in places)]
        found = [role for role in known if role in owners] or (having if places else [])
        if len(found) != 1 and event.action not in {a.qualified for a in self.spec.actions if a.role is None}:
            action = f"{known[0]}.{event.action or 'action'}"
            hint = f"write the `action` with its role, such as `{action}`, or rename one of the nodes"
            raise InvalidValue(f"`{event.node}` is the name of nodes of several roles: {', '.join(known)}", hint)
        return found or known

    def _crash(self, event: Event, node: tuple[str, int] | None, nth: int) -> ResolvedEvent:
        """A crash or a restart. Only one of them is a step: the crash, or the restart if the trace has no crash.

        With `late_crashes`, both events have the step as a candidate, and the search takes it at the restart.
        """
        if node is None:
            return ResolvedEvent(event, None, (), idle=True, nth=nth)
        crashes = [i for i, a in enumerate(self.spec.actions) if a.kind == "crash" and a.role == node[0]]
        stops = [i for i, a in enumerate(self.spec.actions) if a.kind == "stop" and a.role == node[0]]
        already = node in self.down
        restart = event.action == "restart"
        (self.down.discard if restart else self.down.add)(node)
        late = self.late_crashes and node not in self._interrupted
        self._interrupted.discard(node)
        if not crashes and stops:
            step, idle, possible = True, False, () if restart else stops  # a stopped node cannot restart
        else:
            idle = not crashes or (restart and already and not late)
            step, possible = bool(crashes) and (not idle or event.missing > 0), crashes
        candidates = tuple(Candidate(i, {self.spec.actions[i].parameters[0].uid: node[1]}) for i in possible if step)
        changes = self._changes(event, node)
        restored = tuple(c for c in changes if restart and self._is_durable(c.variable, node))
        present = self._values(event, node, event.present)
        return ResolvedEvent(
            event,
            node,
            candidates,
            idle,
            restart,
            None,
            restored,
            (*(c for c in changes if not restart or not self._is_durable(c.variable, node)), *present),
            self._sent(event, node) if restart and event.sent and not idle else None,
            frozenset(i for i in self.complete[event.where.file] if restart and self._is_durable(i, node)),
            nth,
            restart and not already,
        )

    def _is_durable(self, variable: int, node: tuple[str, int]) -> bool:
        decl = self.spec.variables[variable]
        return decl.kind == "durable" and decl.role == node[0]

    # --- actions ------------------------------------------------------------------------------------

    def _named(self, name: str, node: tuple[str, int] | None) -> bool:
        """Whether the spec itself declares an action with this name for this node."""
        return any(
            name == a.label
            and a.kind not in ("crash", "stop")
            and (a.role is None or (node is not None and a.role == node[0]))
            for a in self.spec.actions
        )

    def _actions(self, event: Event, node: tuple[str, int] | None) -> list[int]:
        """The numbers of the actions that the event can be. Raises SpecError (Q1002) if the spec has no such action."""
        role = node[0] if node else None
        key = (event.action, role, event.received is not None)
        if key not in self._numbers:
            self._numbers[key] = self._of_name(event, role)
        return self._numbers[key]

    def _of_name(self, event: Event, role: str | None) -> list[int]:
        every = list(enumerate(self.spec.actions))
        if event.action is None:
            steps = [(i, a) for i, a in every if a.kind in ("action", "timeout", "on") and a.role in (role, None)]
            return [i for i, a in steps if event.received is None or message_parameter(a) is not None]
        found = [i for i, a in every if a.role == role and event.action in (a.label, a.qualified)]
        found = found or [i for i, a in every if a.role is None and event.action == a.qualified]
        if not found:
            names = [a.label for a in self.spec.actions if a.role in (role, None)]
            where = f"for {role}" if role else "for this node" if event.node is not None else "outside of roles"
            owners = [a.role for a in self.spec.actions if a.label == event.action]
            hint = f"it is an action of {owners[0]}: set `node` to one of its nodes" if owners else (
                did_you_mean(event.action, names) or "rename it in a map file, or list it there under `ignore`"
            )  # fmt: skip
            raise event.where.error("Q1002", f"the spec has no action `{event.action}` {where}", hint)
        return found

    def _candidates(self, event: Event, node: tuple[str, int] | None, numbers: list[int]) -> tuple[Candidate, ...]:
        key = event.action, node, event.received is None
        if not event.args and key in self._without_args:
            return self._without_args[key]
        found = tuple([c for n in numbers if (c := self._candidate(event, node, n)) is not None])
        if not event.args:
            self._without_args[key] = found
        return found

    def _candidate(self, event: Event, node: tuple[str, int] | None, number: int) -> Candidate | None:
        """The action with the choices that the event gives.

        The result is None if the event does not name an action, and its `args` do not fit this one.
        """
        action = self.spec.actions[number]
        given: dict[int, Value] = {}
        if action.role is not None:
            assert node is not None
            given[action.parameters[0].uid] = node[1]
        if event.received is not None and message_parameter(action) is None and event.action is not None:
            hint = "if the node received the message before this step, list its id in `heard` instead"
            raise event.where.error("Q1002", f"`{action.qualified}` does not receive a message", hint)
        binders, choices = self._named_choices(number)
        picks: dict[str, Value] = {}
        for name, raw in event.args.items():
            binder = binders.get(name) or choices.get(name)
            if binder is None and event.action is not None:
                hint = did_you_mean(name, (*binders, *choices)) or (
                    f"the parameters are {', '.join((*binders, *choices))}" if binders or choices else "remove it"
                )
                raise event.where.error("Q1002", f"`{action.qualified}` has no parameter `{name}`", hint)
            if binder is None:
                return None
            try:
                value = self.reader.value(binder.type, raw)
            except InvalidValue:
                if event.action is None:
                    return None
                raise
            if name in binders:
                given[binder.uid] = value
            else:
                picks[name] = value
        return Candidate(number, given, picks)

    def _named_choices(self, number: int) -> tuple[dict[str, ir.Binder], dict[str, ir.Binder]]:
        """By name, the parameters that an event can give for an action, and the choices of its `pick` statements."""
        known = self._choices.get(number)
        if known is None:
            action = self.spec.actions[number]
            message = message_parameter(action)
            parameters = [b for b in action.parameters[action.role is not None :] if b is not message]
            picked = picks(self.spec, action.body)
            known = self._choices[number] = {b.name: b for b in parameters}, {b.name: b for b in picked}
        return known

    # --- messages -----------------------------------------------------------------------------------

    def _received(self, event: Event) -> str | Pattern | None:
        if event.received is None or isinstance(event.received, str):
            return event.received
        return self.pattern(event, event.received, None)

    def _sent(self, event: Event, node: tuple[str, int] | None) -> tuple[tuple[str | None, Pattern], ...] | None:
        if event.sent is None:
            return () if self.trace.headers[event.where.file].messages else None
        return tuple((message.get("id"), self._to(self.pattern(event, message, node))) for message in event.sent)

    def _to(self, pattern: Pattern) -> Pattern:
        """The pattern of a sent message. If the trace does not give the receiver, the message goes to all nodes."""
        if pattern.full is not None:
            return pattern
        layout = self.reader.fields(ty.Message(pattern.kind))
        last = len(layout) - 1
        if not layout or layout[last][0] != "to" or last in dict(pattern.places):
            return pattern
        return replace(pattern, to_all=True)

    def pattern(self, event: Event, message: Mapping[str, Json], sender: tuple[str, int] | None) -> Pattern:
        """The known fields of a message. If the trace does not give the sender, it is `sender`."""
        kind = message["type"]
        if kind not in self.messages:
            hint = did_you_mean(kind, self.messages) or "rename it in a map file, under `messages`"
            raise event.where.error("Q1002", f"the spec has no message `{kind}`", hint)
        given = dict(message.get("fields") or {})
        for end in ("from", "to"):
            if message.get(end) is not None:
                given[end] = message[end]
        layout = self.messages[kind]
        places = {}
        for i, (name, type_) in enumerate(layout.items()):
            if name in given:
                raw = given.pop(name)
                places[i] = self._end(type_, raw) if name in ("from", "to") else self.reader.value(type_, raw)
            elif name == "from" and sender is not None and self.roles.get(sender[0]) == type_:
                places[i] = sender[1]
        for name in given.keys() - {"from", "to"}:
            hint = did_you_mean(name, layout) or f"the fields are {', '.join(layout)}"
            raise event.where.error("Q1002", f"`{kind}` has no field `{name}`", hint)
        return _pattern(kind, places, len(layout))

    def _end(self, type_: ty.Type, node: str | int) -> int:
        """The number of a node that sends or receives a message."""
        names = self.reader.names
        if isinstance(type_, ty.Order):
            if (number := as_integer(node)) is None or number < 0:
                raise InvalidValue(f"`{node}` is not an element of {type_.name}", "the elements are 0, 1, 2, ...")
            names.see(type_.name, number)
            return number
        assert isinstance(type_, ty.Sort)
        return names.element(type_.name, node)

    def addressed(self, pattern: Pattern, node: tuple[str, int]) -> Pattern:
        """The pattern, with this node as the receiver."""
        layout = self.reader.fields(ty.Message(pattern.kind))
        if pattern.full is not None or not layout or layout[-1][0] != "to" or layout[-1][1] != self.roles[node[0]]:
            return pattern
        return _pattern(pattern.kind, {len(layout) - 1: node[1], **dict(pattern.places)}, len(layout))

    # --- places -------------------------------------------------------------------------------------

    def _changes(self, event: Event, node: tuple[str, int] | None) -> tuple[KnownValue, ...]:
        """The values in `set`. Raises InvalidValue if two of them contradict each other."""
        changes = self._values(event, node, event.set)
        if self.reader.domains is not None and len({c.variable for c in changes}) < len(changes):
            known: dict[tuple[int, tuple[Selector, ...]], KnownValue] = {}
            for change in sorted(changes, key=lambda c: len(c.path)):
                for i in range(len(change.path) + 1):
                    other = known.get((change.variable, change.path[:i]))
                    if other is not None and get(other.value, change.path[i:]) != change.value:
                        message = f"`{other.text}` and `{change.text}` give different values for the same place"
                        raise InvalidValue(message, "remove one of them")
                known[change.variable, change.path] = change
        return changes

    def _values(self, event: Event, node: tuple[str, int] | None, places: Mapping[str, Json]) -> tuple[KnownValue, ...]:
        return tuple([self._change(event, node, place, raw) for place, raw in places.items()])

    def _change(self, event: Event, node: tuple[str, int] | None, place: str, raw: Json) -> KnownValue:
        found = self._places.get((node, place))
        if found is None:
            found = self._places[node, place] = self._place(event, node, place)
        variable, path, type_ = found
        behind = bool(path) and path[-1].kind == "position" and raw is None and not isinstance(type_, ty.Option)
        value = END if behind else self.reader.value(type_, raw)
        return KnownValue(place, variable, path, type_, value)

    def _place(self, event: Event, node: tuple[str, int] | None, place: str) -> _Place:
        variable, path, type_, names = self._root(event, node, place)
        for name in names:
            type_ = type_.item if isinstance(type_, ty.Option) else type_
            at, type_ = self._part(place, type_, name)
            path = (*path, at)
        return variable, path, type_

    def _root(
        self, event: Event, node: tuple[str, int] | None, place: str
    ) -> tuple[int, tuple[Selector, ...], ty.Type, list[str]]:
        """The field or variable with which a place begins, and the remaining parts."""
        first, *rest = parts(place)
        if node is not None and (found := self._field(node, first)):
            return *found, rest
        if first in self.variables and "." not in first:
            i = self.variables[first]
            return i, (), self.spec.variables[i].type, rest
        for owner, field_ in self._of_others(place):
            first, *rest = parts(field_)
            if found := self._field(owner, first):
                return *found, rest
        own = [v.short_name for v in self.spec.variables if node is not None and v.role == node[0]]
        hint = did_you_mean(first, own) or "rename it in a map file, or list it there under `unlogged`"
        raise event.where.error("Q1002", f"the spec has no field `{first}` for this node", hint)

    def _of_others(self, place: str) -> Iterator[tuple[tuple[str, int], str]]:
        """The ways to read a place such as `s1.term` as a field of a node, whose name can also contain dots."""
        dots = [i for i, character in enumerate(place) if character == "."]
        for i in dots:
            name, field_ = place[:i], place[i + 1 :]
            for role, type_ in self.roles.items():
                known = self.reader.names.elements.get(role, {})
                number = as_integer(name) if isinstance(type_, ty.Order) else known.get(name)
                if number is not None:
                    yield (role, number), field_

    def _field(self, node: tuple[str, int], name: str) -> _Place | None:
        i = self.variables.get(f"{node[0]}.{name}")
        if i is None:
            return None
        type_ = self.spec.variables[i].type
        assert isinstance(type_, ty.Map)
        return i, (Selector("place", node[1]),), type_.value

    def _part(self, place: str, type_: ty.Type, name: str) -> tuple[Selector, ty.Type]:
        key = name[1:-1] if name.startswith("[") else None
        match type_:
            case ty.Map(key_type, item) if key is not None:
                return Selector("place", self.reader.place_of(key_type, self.reader.key(key_type, key))), item
            case ty.Seq(index, item) if key is not None and (position := as_integer(key)) is not None:
                if isinstance(index, ty.Order):
                    self.reader.names.see(index.name, position)
                return Selector("position", position), item
            case ty.Record() if key is None:
                fields = self.reader.fields(type_)
                for i, (field_, item) in enumerate(fields):
                    if field_ == name.removeprefix("."):
                        return Selector("place", i), item
        raise InvalidValue(f"`{place}` is not a valid field path: {ty.show(type_)} has no part `{name}`")


def crashes_at_restart(spec: ir.Spec) -> bool:
    """Whether the step of a crash takes place at the event `restart`.

    This is the case if crashes break channels, because messages sent to a node while it is down are also lost, and if
    nodes send messages `on restart`.
    """
    breaking = spec.network is not None and spec.network.breaking
    return breaking or any(sends(spec, a) for a in spec.actions if a.kind == "crash" and not a.interrupts)


def _pattern(kind: str, places: dict[int, Value], size: int) -> Pattern:
    known = tuple(sorted(places.items()))
    return Pattern(kind, known, tuple([value for _, value in known]) if len(known) == size else None)


def message_parameter(action: ir.ActionDecl) -> ir.Binder | None:
    """The parameter for the message of a handler or a loss, or of an action outside of roles that reads one message."""
    messages = [binder for binder in action.parameters if isinstance(binder.type, ty.Message)]
    return messages[0] if len(messages) == 1 and not action.releases else None
