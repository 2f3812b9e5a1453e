"""Resolution of events: the actions that an event can be, and its messages and values in terms of the spec."""

from collections.abc import Collection, Iterable, Mapping
from functools import cached_property
from typing import NamedTuple

from quorate.conform.read.events import Event, EventIndex, EventSource, Header, TraceFiles
from quorate.conform.read.text_logs import TextTrace
from quorate.conform.resolve.actions import ActionResolver, Candidate, message_parameter
from quorate.conform.resolve.calls import is_call_named
from quorate.conform.resolve.members import EventForm, check_members, needs_step
from quorate.conform.resolve.patterns import MessagePattern, PatternResolver
from quorate.conform.resolve.places import KnownValue, PlaceResolver
from quorate.conform.stepping.action_bodies import sent_kinds
from quorate.conform.stepping.trace_values import InvalidValue, OutsideOfType, ValueReader, as_integer, split_place
from quorate.language import ir
from quorate.language import types as ty
from quorate.source import did_you_mean


class ResolvedEvent(NamedTuple):
    """An event with the names and values of the spec.

    * `node`: the role and number of the node, if the spec has this node.
    * `idle`: the event does not have to be a step of the spec.
    * `restored`: the event is a restart, and `set` has the durable fields that it gives.
    * `received`: the id of a message, or else its known fields. `content` has these fields in both cases.
    * `complete`: the variables that change only as `set` describes. If the event has a node, then for the fields of a
      role this applies only to this node.
    * `nth`: the number of earlier events of the same lane.
    * `killed`: the event is a restart, and the trace does not have the crash.
    * `base`: for some orders, the element up to which the event does not list all entries of maps.
    * `core`: if the event is an input, the candidates for the step that it names or that receives its message.
      `candidates` then has all of its possible steps.
    * `outside`: a sentence about a value that is outside of its type. Such an event has no candidates.
    """

    event: Event
    node: tuple[str, int] | None
    candidates: tuple[Candidate, ...]
    idle: bool = False
    restored: bool = False
    received: str | MessagePattern | None = None
    content: MessagePattern | None = None
    set: tuple[KnownValue, ...] = ()
    present: tuple[KnownValue, ...] = ()
    sent: tuple[tuple[str | None, MessagePattern], ...] | None = None
    complete: frozenset[int] = frozenset()
    nth: int = 0
    killed: bool = False
    reading: EventForm = EventForm.STEP
    base: tuple[tuple[str, int], ...] = ()
    outside: str = ""
    core: tuple[Candidate, ...] | None = None

    @property
    def place(self) -> EventIndex:
        return self.event.lane, self.nth

    @property
    def is_first_state(self) -> bool:
        """Whether the event gives the first state of its node."""
        return self.reading is EventForm.FIRST_STATE


class EventResolver:
    """Translates the events of one trace into the terms of one spec.

    Raises SpecError for a name that the spec does not have (Q1002) and for a value of a wrong form (Q1003). The role of
    a node is known from the header, or from the first event whose action belongs to only one role. `down` has the
    nodes that have crashed before the first event, and `running` those that already have a state.
    `not_done` collects what the events leave unchecked; see `Coverage`.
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
        self.places, self.patterns = PlaceResolver(spec, reader), PatternResolver(spec, trace, reader)
        self.actions, self.variables, self.roles = (
            ActionResolver(spec, reader),
            self.places.variables,
            self.places.roles,
        )

        self.down, self.running = set(down), set(running)
        self.not_done = self.patterns.not_done
        self.late_crashes = crashes_at_restart(spec)
        self._interrupted: set[tuple[str, int]] = set()  # the nodes whose last event is a crash within a step

        self.with_inputs: set[tuple[str, int]] = set()  # the nodes that have had an input
        self._nodes: dict[str | int, tuple[str, int]] = {}
        self._counts: dict[EventSource, int] = {}

    @cached_property
    def complete_variables(self) -> Mapping[str, frozenset[int]]:
        """By file, the variables whose changes are all logged."""
        return {file: self._resolve_complete(header) for file, header in self.trace.headers.items()}

    def _resolve_complete(self, header: Header) -> frozenset[int]:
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
            if isinstance(error, OutsideOfType) and event.base is None:
                sent = [each for each in event.sent or () if each["type"] in self.patterns.messages]
                unknown = tuple((each.get("id"), MessagePattern(each["type"], ())) for each in sent)
                return ResolvedEvent(event, None, (), sent=unknown, nth=nth, outside=str(error))
            raise event.where.error("Q1003", str(error), error.hint) from None

    def resolve_start(self, event: Event) -> ResolvedEvent:
        """Translate a part of the first state in a header."""
        try:
            node = self._resolve_node(event)
            sent = None if event.sent is None else self.patterns.sent_patterns(event, None)
            found = ResolvedEvent(
                event, node, (), set=self.places.resolve_changes(event, node), sent=sent, base=self._resolve_base(event)
            )
        except InvalidValue as error:
            raise event.where.error("Q1003", str(error), error.hint) from None
        for _, pattern in sent or ():
            if len(pattern.places) + pattern.to_all < len(self.reader.fields(ty.Message(pattern.kind))):
                message = f"a message `{pattern.kind}` in `in_transit` is incomplete"
                raise event.where.error("Q1003", message, "give `from` and all of its fields")
        if node is not None:
            self.running.add(node)
        return found

    def _resolve_base(self, event: Event) -> tuple[tuple[str, int], ...]:
        orders = [order.name for order in self.spec.orders]
        for name in event.base or ():
            if name not in orders:
                message = f"`base` names `{name}`, which is not an order of the spec"
                raise event.where.error("Q1002", message, did_you_mean(name, orders))
        return tuple((name, self.reader.read_value(ty.Order(name), raw)) for name, raw in (event.base or {}).items())

    def _resolve(self, event: Event, nth: int) -> ResolvedEvent:
        node = self._resolve_node(event)
        first = node is not None and node not in self.running
        if node is not None:
            self.running.add(node)
        if event.action in ("crash", "restart") and not self.actions.declares_action(event.action, node):
            found = self._resolve_crash(event, node, nth)._replace(base=self._resolve_base(event))
            begins = first and event.base is not None
            return found._replace(reading=EventForm.FIRST_STATE, killed=False) if begins else found
        check_members(event, EventForm.STEP)
        numbers = self.actions.action_numbers(event, node)
        if node is not None:
            for nodes in (self.down, self._interrupted):
                (nodes.add if any(self.spec.actions[i].interrupts for i in numbers) else nodes.discard)(node)
        content = self.patterns.received_pattern(event)
        changes = self.places.resolve_changes(event, node) if event.set else ()
        present = self.places.resolve_values(event, node, event.present) if event.present else ()
        sent = self.patterns.sent_patterns(event, node)
        can_only_ignore = self.trace.header.inputs and node is not None and not (numbers or event.args)
        found = ResolvedEvent(
            event,
            node,
            () if can_only_ignore else self.actions.candidates(event, node, numbers),
            idle=event.action is None and not needs_step(event),
            received=content if event.received_id is None else event.received_id,
            content=content,
            set=changes,
            present=present,
            sent=sent,
            complete=self.complete_variables[event.where.file],
            nth=nth,
        )
        return self._as_input(found) if self.trace.header.inputs else found

    def _as_input(self, resolved: ResolvedEvent) -> ResolvedEvent:
        """The event as an input, unless it is a fault or has no node of a role. Raises SpecError (Q1001, Q1002)."""
        event, node, actions = resolved.event, resolved.node, self.spec.actions
        if event.node is not None and node is None and event.action is None:
            hint = "list it in `nodes` of the header, or give the `action`"
            raise event.where.error("Q1002", f"the role of `{event.node}` is unknown, so it can have no input", hint)
        if node is None or any(actions[c.action].kind not in ("action", "timeout", "on") for c in resolved.candidates):
            return resolved
        if event.received is not None and event.received_id is None:
            raise event.where.error("Q1001", "an input needs the `id` of the message that it receives")
        self.with_inputs.add(node)
        core = resolved.candidates
        if event.action is None:
            has_core = event.received is not None or bool(event.args)
            core = tuple(c for c in core if has_core and actions[c.action].role is not None)
            if event.args and not core:
                raise event.where.error("Q1002", f"no action of {node[0]} has these `args`", "give the `action`")
        return resolved._replace(candidates=(*core, *self.actions.free_candidates(node)), core=core, idle=False)

    # --- nodes --------------------------------------------------------------------------------------

    def _resolve_node(self, event: Event) -> tuple[str, int] | None:
        if event.node is None:
            return None
        if event.node in self._nodes:
            return self._nodes[event.node]
        known = [role for role in self.roles if self._role_has_node(role, event.node)]
        if len(known) == 1 and self.roles.keys() <= self.reader.names.closed:
            self._nodes[event.node] = known[0], self.patterns.node_number(self.roles[known[0]], event.node)
        if len(known) != 1:
            owners = self._owner_roles(event)
            if known:
                known = self._disambiguate_roles(event, known, owners)
            elif not any(a.role is None and a.qualified == event.action for a in self.spec.actions):
                known = list(owners) if len(owners) == 1 else []
        return (known[0], self.patterns.node_number(self.roles[known[0]], event.node)) if known else None

    def _owner_roles(self, event: Event) -> set[str]:
        """The roles that have the action of the event, the fields of a restart, or the receipt of a nameless event."""
        actions, owners = self.spec.actions, list[str | None]()
        if event.action is None and event.received is not None:
            owners = [a.role for a in actions if message_parameter(a) is not None and a.kind != "lose"]
        elif event.action is not None:
            owners = [a.role for a in actions if a.role and event.action in (a.label, a.qualified)]
            owners += (a.role for a in actions if is_call_named(a, event.action))
        if event.action in ("crash", "restart") and not owners:
            return set(self._roles_with_fields(event, self.roles))
        return set() if None in owners else set(filter(None, owners))

    def _roles_with_fields(self, event: Event, roles: Iterable[str]) -> list[str]:
        """The roles that have all fields of the event, if it gives any."""
        places = [next(split_place(place)) for place in (*event.set, *event.present)]
        return [role for role in roles if places and all(f"{role}.{name}" in self.variables for name in places)]

    def _role_has_node(self, role: str, node: str | int) -> bool:
        names = self.reader.names
        if isinstance(self.roles[role], ty.Order):
            number = as_integer(node)
            return number is not None and (role not in names.closed or names.is_listed(role, number))
        return names.name_of_key(role, str(node)) in names.elements.get(role, {})

    def _disambiguate_roles(self, event: Event, known: list[str], owners: Collection[str]) -> list[str]:
        """Of several roles with a node of this name, those that have the action, or else the fields."""
        found = [role for role in known if role in owners] or self._roles_with_fields(event, known)
        if len(found) != 1 and event.action not in {a.qualified for a in self.spec.actions if a.role is None}:
            action = f"{known[0]}.{event.action or 'action'}"
            hint = f"write the `action` with its role, such as `{action}`, or rename one of the nodes"
            raise InvalidValue(f"`{event.node}` is the name of nodes of several roles: {', '.join(known)}", hint)
        return found or known

    def _resolve_crash(self, event: Event, node: tuple[str, int] | None, nth: int) -> ResolvedEvent:
        """A crash or a restart. Only one of them is a step: the crash, or the restart if the trace has no crash.

        With `late_crashes`, both events have the step as a candidate, and the search takes it at the restart.
        """
        if isinstance(self.trace, TextTrace) and (event.args or not self.roles):
            message = f"`{event.action}` is a step of a role, and has no arguments"
            raise event.where.error("Q1002", message, "use the groups in `set`, or declare this action in the spec")
        restart = event.action == "restart"
        if node is None:
            check_members(event, EventForm.NO_STEP)
            present = (
                *self.places.resolve_changes(event, None),
                *self.places.resolve_values(event, None, event.present),
            )
            return ResolvedEvent(event, None, (), idle=True, present=present, nth=nth, reading=EventForm.NO_STEP)
        crashes = [i for i, a in enumerate(self.spec.actions) if a.kind == "crash" and a.role == node[0]]
        stops = [i for i, a in enumerate(self.spec.actions) if a.kind == "stop" and a.role == node[0]]
        already = node in self.down
        (self.down.discard if restart else self.down.add)(node)
        late = self.late_crashes and node not in self._interrupted
        self._interrupted.discard(node)
        if not crashes and stops:
            step, idle, possible = True, False, () if restart else stops  # a stopped node cannot restart
        else:
            idle = not crashes or (restart and already and not late)
            step, possible = bool(crashes) and (not idle or event.missing > 0), crashes
        as_step, otherwise = (
            (EventForm.RESTART, EventForm.RECOVERY) if restart else (EventForm.CRASH, EventForm.NO_STEP)
        )
        check_members(event, reading := as_step if step else otherwise)
        candidates = tuple(c for i in possible if step and (c := self.actions.candidate(event, node, i)))
        changes = self.places.resolve_changes(event, node)
        restored = tuple(c for c in changes if restart and self._is_durable(c.variable, node))
        present = self.places.resolve_values(event, node, event.present)
        return ResolvedEvent(
            event,
            node,
            candidates,
            idle=idle and not needs_step(event),
            restored=restart,
            set=restored,
            present=(*(c for c in changes if not restart or not self._is_durable(c.variable, node)), *present),
            sent=self.patterns.sent_patterns(event, node) if restart and event.sent is not None else None,
            complete=frozenset(
                i for i in self.complete_variables[event.where.file] if restart and self._is_durable(i, node)
            ),
            nth=nth,
            killed=restart and not already,
            reading=reading,
        )

    def _is_durable(self, variable: int, node: tuple[str, int]) -> bool:
        decl = self.spec.variables[variable]
        return decl.kind == "durable" and decl.role == node[0]


def crashes_at_restart(spec: ir.Spec) -> bool:
    """Whether the step of a crash takes place at the event `restart`.

    This is the case if crashes break channels, because messages sent to a node while it is down are also lost, and if
    nodes send messages `on restart`.
    """
    breaking = any(network.breaking for network in spec.networks)
    return breaking or any(sent_kinds(spec, a) for a in spec.actions if a.kind == "crash" and not a.interrupts)
