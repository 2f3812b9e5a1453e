"""Partial order reduction: which events commute with all events of other nodes.

Two steps commute if neither writes a variable that the other one reads or writes. Steps of different nodes commute
unless they use the same link, or compete for a message. Actions at top level may use the fields of all nodes.
"""

from quorate.conform.match.trace_instance import EventKind, Survey, event_kind
from quorate.conform.read.events import EventSource
from quorate.conform.resolve.actions import message_parameter
from quorate.conform.resolve.events import ResolvedEvent
from quorate.conform.stepping.action_bodies import deciding_statements, later_assertions
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.passes.transit_reads import transit_variables_read
from quorate.language.traverse import children, expressions, subterms
from quorate.support.frozen import frozen

type VariableNames = frozenset[str]
_NONE: VariableNames = frozenset()


@frozen
class Footprint:
    """The variables that a step reads and writes. Of the `own` ones it uses only the part of its own node.

    It `appends` to queues. Only the order of two such steps matters, and only if they can have the same sender.
    """

    reads: VariableNames = _NONE
    writes: VariableNames = _NONE
    own_reads: VariableNames = _NONE
    own_writes: VariableNames = _NONE
    appends: VariableNames = _NONE
    own_appends: VariableNames = _NONE

    def __or__(self, other: Footprint) -> Footprint:
        return Footprint(
            self.reads | other.reads,
            self.writes | other.writes,
            self.own_reads | other.own_reads,
            self.own_writes | other.own_writes,
            self.appends | other.appends,
            self.own_appends | other.own_appends,
        )

    def commutes(self, other: Footprint) -> bool:
        """Whether the two steps commute if different nodes take them."""
        return not (self._disturbs(other) or other._disturbs(self))

    def _disturbs(self, other: Footprint) -> bool:
        if self.appends & (other.appends | other.own_appends):
            return True
        touched = other.reads | other.writes
        return bool(self.writes & (touched | other.own_reads | other.own_writes) or self.own_writes & touched)


class Commutativity:
    """The footprints of all events of one trace."""

    def __init__(self, spec: ir.Spec, found: Survey, hidden: bool, has_inputs: bool = False) -> None:
        self._spec, self._analysis, self._unnamed = spec, Analysis(spec), found.unnamed
        self._breaks_known = found.breaks_known
        self._never = hidden or (spec.network is not None and spec.network.synchronous)
        self._messages = message_variables(spec)
        self._actions = [self._action_footprint(action) for action in spec.actions]
        self._lanes: dict[Footprint, set[EventSource]] = {}
        for kind, lanes in found.kinds.items():
            self._lanes.setdefault(self._event_footprint(kind), set()).update(lanes)
        for (lane, _), gap in found.gaps.items():
            for number, action in enumerate(spec.actions):
                if action.role in (gap.node and gap.node[0], None):
                    self._lanes.setdefault(self._actions[number], set()).add(lane)
        # Silent steps can also come before a fault, and are not in its footprint.
        self._never |= has_inputs and not self.are_roles_isolated()
        self._known: dict[tuple[EventKind, EventSource], bool] = {}

    def commutes_with_all(self, resolved: ResolvedEvent) -> bool:
        """Whether the event commutes with all events of other nodes."""
        if self._never:
            return False
        key = (event_kind(self._spec, resolved), resolved.event.lane)
        if key not in self._known:
            own = self._event_footprint(key[0])
            self._known[key] = all(lanes == {key[1]} or own.commutes(other) for other, lanes in self._lanes.items())
        return self._known[key]

    def all_events_commute(self) -> bool:
        """Whether the events commute with each other, and with the steps that other nodes can take in other pieces."""
        steps = [each for each, a in zip(self._actions, self._spec.actions, strict=True) if a.kind != "lose"]
        return not self._never and all(own.commutes(other) for own in self._lanes for other in (*self._lanes, *steps))

    def has_private_fields(self, role: str) -> bool:
        """Whether the fields of a node of this role are used only by its own events."""
        fields = {variable.name for variable in self._spec.variables if variable.role == role}
        used = (each.reads | each.writes for each in (*self._actions, *self._lanes))
        return not self._never and all(map(fields.isdisjoint, used))

    def is_isolated(self, role: str) -> bool:
        """Whether the nodes of this role have private fields, and use nothing else but their own messages."""
        own = (each for each, action in zip(self._actions, self._spec.actions, strict=True) if action.role == role)
        return self.has_private_fields(role) and not any(each.reads or each.writes for each in own)

    def are_roles_isolated(self) -> bool:
        return all(self.is_isolated(role.name) for role in self._spec.roles)

    def _event_footprint(self, kind: EventKind) -> Footprint:
        numbers, own, others = kind
        found = Footprint(reads=others, own_reads=own)
        for number in numbers:
            found |= self._actions[number]
        return found

    def _action_footprint(self, action: ir.ActionDecl) -> Footprint:
        body = tuple(deciding_statements(self._spec, action))
        writes = {s.variable for s in body if isinstance(s, ir.Assign)}
        domains = [b.domain for b in action.parameters if b.domain is not None]
        reads = {
            n for e in (*domains, *(e for s in body for e in expressions(s))) for n in self._analysis.variables_read(e)
        }
        own = {v.name for v in self._spec.variables if v.role is not None and v.role == action.role}
        if later_assertions(action):  # they can read the fields of other nodes
            own.clear()
        message = message_parameter(action)
        named = message is None or (isinstance(message.type, ty.Message) and message.type.name not in self._unnamed)
        if action.kind == "crash" or action.origin is ir.Origin.BREAK_CONNECTIONS:
            own |= self._messages if self._breaks_known else _NONE
        elif action.kind in ("action", "timeout", "on", "lie") and named:
            # Sending commutes with every step that does not read the messages, and no other node receives this message.
            own |= self._messages - inspected_variables(self._spec, self._analysis, action, message is not None)
        queues = frozenset(s.variable for s in body if isinstance(s, ir.Assign) and _has_enqueue(s.value))
        sends = Footprint(appends=queues) if action.role is None else Footprint(own_appends=queues)
        return sends | Footprint(
            frozenset(reads - own), frozenset(writes - own), frozenset(reads & own), frozenset(writes & own)
        )


def _has_enqueue(value: ir.Expr) -> bool:
    return any(isinstance(part, ir.Enqueue) for part in subterms(value))


def inspected_variables(spec: ir.Spec, analysis: Analysis, action: ir.ActionDecl, receives: bool) -> VariableNames:
    """The variables that an action reads, except to find the message that it `receives` and to send messages."""
    message = message_parameter(action) if receives else None
    sent = {v.name for v in spec.variables if v.kind == "sent"}
    found = {n for b in action.parameters if b.domain and b is not message for n in analysis.variables_read(b.domain)}
    if message is not None and message.domain is not None and not action.takes_message:
        found |= _read_by_filter(analysis, message.domain)
    for statement in deciding_statements(spec, action):
        match statement:
            case ir.Send(name, messages=new) if name in sent:
                found |= analysis.variables_read(new)
            case ir.Assign(name, value):
                found |= analysis.variables_read(value) - ({name} & message_variables(spec))
            case _:
                found |= {name for expr in expressions(statement) for name in analysis.variables_read(expr)}
    return transit_variables_read(spec, action) | found


def _read_by_filter(analysis: Analysis, domain: ir.Expr) -> VariableNames:
    """The variables that decide which of the sent messages a domain has."""
    match domain:
        case ir.Read():
            return _NONE
        case ir.SetOf(binders=(ir.Binder(domain=ir.Read()),)):
            return _NONE.union(*map(analysis.variables_read, children(domain)[1:]))
        case _:
            return analysis.variables_read(domain)


def message_variables(spec: ir.Spec) -> VariableNames:
    """The variables that hold messages."""
    return frozenset(v.name for v in spec.variables if v.holds_messages)
