"""The first pass over a trace: it finds the elements, messages and gaps, and an instance that is large enough."""

from collections import Counter
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field, replace
from itertools import count, islice
from typing import NamedTuple

from quorate.conform.match.event_order import ChannelBreaks
from quorate.conform.read.events import Event, EventIndex, EventSource, Header, TraceFiles, TraceLine
from quorate.conform.resolve.actions import is_free_step, message_parameter
from quorate.conform.resolve.calls import hidden_thread_steps
from quorate.conform.resolve.events import EventResolver, ResolvedEvent
from quorate.conform.resolve.map_file import NameMap
from quorate.conform.resolve.node_names import node_sorts
from quorate.conform.resolve.patterns import MessagePattern
from quorate.conform.stepping.foldable import FoldingAnalysis
from quorate.conform.stepping.trace_values import ElementNames, InvalidValue, ValueReader, as_integer, sorts_in
from quorate.interpret.display import with_numbered_nodes
from quorate.interpret.domains import Value
from quorate.interpret.instance import Computed, Instance, Valuation, instantiate
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.unbounded_types import unbounded_types
from quorate.language.traverse import walk_with_callees
from quorate.source import Diagnostic, SpecError, did_you_mean
from quorate.support.frozen import frozen
from quorate.verdict import Hexadecimal

type EventKind = tuple[tuple[int, ...], frozenset[str], frozenset[str]]
"""The actions that an event can be, and the variables that it mentions: first those of which it mentions only the part
of its own node, then all others."""

_EARLY_EVENTS = 1000
"""If a trace starts in the middle, this many events of each node can receive messages from before the start."""

_MAX_SHOWN = 10
"""An error shows the lines of this many elements of a sort."""


def event_kind(spec: ir.Spec, resolved: ResolvedEvent) -> EventKind:
    """The kind of an event."""
    own = {i for i in resolved.complete if resolved.restored}
    others: set[int] = set()
    for change in (*resolved.set, *resolved.present):
        role = spec.variables[change.variable].role
        (own if role is not None and (role, change.path[0].number) == resolved.node else others).add(change.variable)
    names = [frozenset(spec.variables[i].name for i in each) for each in (own, others)]
    return tuple(c.action for c in resolved.candidates), names[0], names[1]


class MessageDigest(NamedTuple):
    """A sent message: a hash of all its members, its kind, and its receiver if the trace gives one."""

    digest: int
    kind: str
    to: str | None


@frozen
class Gap:
    """Missing events: how many, and the role and number of their node, if the spec has this node."""

    size: int
    node: tuple[str, int] | None


@frozen
class EarlierPieces:
    """The pieces before this one: the number of their events, in all and by node, and the nodes as in `EventResolver`.

    `contents` has `Survey.sent` of the pieces that are remembered; `expired`: there are others. `before_start` and
    `started` are as in `Survey`.
    """

    events: int = 0
    nodes: Mapping[EventSource, int] = field(default_factory=dict)
    down: frozenset[tuple[str, int]] = frozenset()
    running: frozenset[tuple[str, int]] = frozenset()
    contents: tuple[Mapping[str, MessageDigest], ...] = ()
    expired: bool = False
    before_start: frozenset[str] = frozenset()
    started: bool = False

    def sent_among(self, ids: Mapping[str, object]) -> dict[str, MessageDigest]:
        """Those of the ids that were sent, with their content."""
        return {name: each[name] for each in self.contents for name in each.keys() & ids.keys()}


@dataclass
class Survey:
    """The results of the first pass over the trace, or over one piece of it."""

    names: ElementNames
    ordered: bool
    all_logged: bool  # each file says that all messages are logged
    events: int = 0
    lanes: Counter[EventSource] = field(default_factory=Counter)  # the number of events of each
    sent: dict[str, MessageDigest] = field(default_factory=dict)  # by id
    repeated: set[str] = field(default_factory=set)  # ids that are sent more than once
    anonymous: set[str] = field(default_factory=set)  # kinds of messages of which some are sent without an id
    receipts: Counter[str] = field(default_factory=Counter)  # how often each message is received, by id
    unnamed: set[str] = field(default_factory=set)  # kinds of messages of which some are received without an id
    gaps: dict[EventIndex, Gap] = field(default_factory=dict)  # by event, the missing events before it
    restarts: set[EventIndex] = field(default_factory=set)
    kinds: dict[EventKind, set[EventSource]] = field(default_factory=dict)  # the lanes that have events of each kind
    after: dict[EventIndex, set[EventIndex]] = field(
        default_factory=dict
    )  # constraints on the order, besides those by messages
    breaks_known: bool = False  # `after` has all constraints on restarts that break channels
    side_by_side: bool = True  # no node has events in two files
    is_piece: bool = False
    earlier: EarlierPieces = field(default_factory=EarlierPieces)
    started: bool = False  # the trace gives a first state
    numbered: bool = False  # an event has `seq`
    nodes: Counter[EventSource] = field(default_factory=Counter)  # like `lanes`, for the nodes of the spec
    down: set[tuple[str, int]] = field(default_factory=set)  # as in `EventResolver`, after the last event
    running: set[tuple[str, int]] = field(default_factory=set)
    killed: dict[EventSource, tuple[str, int]] = field(default_factory=dict)  # nodes that can have lost steps
    sent_before: set[str] = field(default_factory=set)  # ids from earlier pieces, or in transit at the start
    before_start: set[str] = field(default_factory=set)  # ids of other messages that were sent before the start
    received: set[tuple[str, EventSource]] = field(default_factory=set)  # only in a piece
    consumed: set[str] = field(default_factory=set)  # in a piece, ids of messages to one node that a handler receives
    first_lines: dict[str, list[TraceLine]] = field(default_factory=dict)  # by sort, where its first elements occur

    def as_earlier_pieces(self, contents: tuple[Mapping[str, MessageDigest], ...], expired: bool) -> EarlierPieces:
        """The pieces up to this one."""
        return EarlierPieces(
            self.earlier.events + self.events,
            self.nodes + Counter(self.earlier.nodes),
            frozenset(self.down),
            frozenset(self.running),
            contents,
            self.earlier.expired or expired,
            self.earlier.before_start | self.before_start,
            self.started,
        )

    @property
    def open_order(self) -> bool:
        """Whether the events can have happened in another order than that of the lines."""
        return not self.ordered and len(self.lanes) > 1


class Surveyor:
    """The first pass. With `earlier`, the events are a piece of the trace."""

    def __init__(
        self,
        spec: ir.Spec,
        trace: TraceFiles,
        renaming: NameMap,
        foldable: FoldingAnalysis,
        earlier: EarlierPieces | None,
    ) -> None:
        self._spec, self._header, self._renaming = spec, trace.header, renaming
        names = replace(
            _header_elements(spec, trace.header, renaming), rigid=lambda order: foldable.unfoldable_reasons.get(order)
        )
        for order in filter(names.skipped.get, names.skipped):
            what = (
                f"the nodes of {order} that the header skips, such as {min(names.skipped[order])}, which the spec has"
            )
            trace.unchecked.add(what, trace.header.where.file, trace.header.where.line)
        found = self._found = Survey(names, trace.header.ordered, trace.header.messages, is_piece=earlier is not None)
        found.earlier = earlier or EarlierPieces()
        found.started = found.earlier.started or bool(trace.header.start)
        self._resolver = EventResolver(spec, trace, ValueReader(spec, names), found.earlier.down, found.earlier.running)
        found.down, found.running = self._resolver.down, self._resolver.running
        breaking = {network.breaking for network in spec.networks} == {True}  # any other message can outlive a crash
        self._breaks = ChannelBreaks() if breaking and not (found.ordered or trace.header.inputs) else None
        if trace.header.inputs:
            found.unnamed |= received_kinds(filter(is_free_step, spec.actions))
        self._receives = [received_kinds([action]) for action in spec.actions]
        self._unsent: dict[str, set[str]] = {}  # by the id of a needed message that was not sent before: its kinds
        self._early: set[str] = set()  # those that one of the first events of a node needs
        self._to_one: set[str] = set()
        self._files: dict[EventSource, str] = {}
        self._lanes: dict[tuple[str, int], EventSource] = {}  # by node
        self._steps: set[str] = set()  # the kinds of steps that events may be

    def survey(self, events: Iterable[Event]) -> Survey:
        """Read the events once. Raises SpecError at the first name or value that does not fit the spec."""
        spec, found = self._spec, self._found
        _ = self._resolver.complete_variables
        for start in () if found.earlier.events else self._header.start:
            self._resolver.resolve_start(start)
            _note_sent(found, start)
            found.sent_before.update(start.sent_ids)
        self._note_elements(self._header.where)
        for event in events:
            resolved = self._resolver.resolve(event)
            self._note_elements(event.where)
            self._count_event(event, resolved)
            self._note_messages(event, resolved)
            if self._breaks is not None:
                self._note_breaks(self._breaks, resolved)
        self._find_senders(events)
        for name in self._header.constants:
            _read_constant(spec, self._header, name, ValueReader(spec, found.names))
        found.names.add_key_elements()
        if self._breaks is not None:
            _order_restarts(spec, found, self._breaks, self._steps, self._renaming)
        return found

    def _note_elements(self, line: TraceLine) -> None:
        for sort, known in self._found.names.elements.items():
            lines = self._found.first_lines.setdefault(sort, [])
            while len(known) > len(lines) < _MAX_SHOWN:
                lines.append(line)

    def _count_event(self, event: Event, resolved: ResolvedEvent) -> None:
        found, lane = self._found, event.lane
        found.events += 1
        found.lanes[lane] += 1
        found.side_by_side &= self._files.setdefault(lane, event.where.file) == event.where.file
        found.numbered |= event.seq is not None
        if not found.ordered or self._header.inputs or (found.is_piece and found.numbered):
            found.kinds.setdefault(event_kind(self._spec, resolved), set()).add(lane)
        if event.missing:
            found.gaps[resolved.place] = Gap(event.missing, resolved.node)
        if resolved.restored:  # not an action of the spec with this name
            found.restarts.add(resolved.place)
            found.started |= resolved.is_first_state
        if resolved.node is not None:
            if (other := self._lanes.setdefault(resolved.node, lane)) != lane:
                raise event.where.error("Q1003", f"`{other}` and `{lane}` are the same node", "use one spelling")
            found.nodes[lane] += 1
            if resolved.killed and self._renaming.lost_steps:
                found.killed[lane] = resolved.node

    def _note_messages(self, event: Event, resolved: ResolvedEvent) -> None:
        found, received = self._found, resolved.received
        _note_sent(found, event)
        kinds = {kind for c in resolved.candidates for kind in self._receives[c.action]}
        for name in event.needed_ids:
            if name not in found.sent:
                self._unsent.setdefault(name, set()).update(kinds if name == received else ())
                if resolved.nth + found.earlier.nodes.get(event.lane, 0) < _EARLY_EVENTS and not found.earlier.expired:
                    self._early.add(name)
        if isinstance(received, str):
            found.receipts[received] += 1
        else:
            found.unnamed |= {received.kind} if isinstance(received, MessagePattern) else kinds
        if found.is_piece:
            self._to_one.update([name for name, pattern in resolved.sent or () if name and not pattern.to_all])
            if isinstance(received, str):
                found.received.add((received, event.lane))
                if received in self._to_one and all(
                    self._spec.actions[c.action].is_handler for c in resolved.candidates
                ):
                    found.consumed.add(received)

    def _note_breaks(self, breaks: ChannelBreaks, resolved: ResolvedEvent) -> None:
        actions = [self._spec.actions[c.action] for c in resolved.candidates]
        self._steps |= {a.kind for a in actions}
        handles = [a.is_handler for a in actions if message_parameter(a) is not None]
        crashes = not resolved.is_first_state and any(a.kind in ("crash", "stop") for a in actions)
        if any(a.origin is ir.Origin.BREAK_CONNECTIONS for a in actions):
            breaks.postpone_break(resolved.event, resolved.nth)
        breaks.record_event(resolved.event, resolved.nth, crashes, all(handles))
        if any(handles) and not all(handles):  # the message can still be in transit
            self._found.unnamed |= received_kinds(actions)

    def _find_senders(self, events: Iterable[Event]) -> None:
        """Find the needed messages that were sent before these events. Raises SpecError (Q1001)."""
        found = self._found
        for name, content in found.earlier.sent_among(found.sent).items():
            found.repeated.add(name)
            if content != found.sent[name]:
                raise _id_in_use(next(event for event in events if name in event.sent_ids), name)
        found.sent_before |= found.earlier.sent_among(self._unsent).keys()
        unknown = self._unsent.keys() - found.sent.keys() - found.sent_before
        if found.started and all(start.sent is None for start in self._header.start):
            found.before_start = unknown & self._early
        # If the trace has the ids of all messages, an unknown one cannot be received in any order of the events.
        has_hidden = self._renaming.hidden or self._spec.processes
        all_named = self._header.messages and not (found.anonymous or found.gaps or has_hidden)
        if not found.is_piece and not all_named:
            found.unnamed |= {kind for name in unknown - found.before_start for kind in self._unsent[name]}


def _order_restarts(
    spec: ir.Spec, found: Survey, breaks: ChannelBreaks, steps: Collection[str], renaming: NameMap
) -> None:
    """Derive the constraints of restarts on the order of events, and whether these are all constraints."""
    hidden = [action for action in spec.actions if action.qualified in renaming.hidden]
    hidden += (spec.actions[number] for number in hidden_thread_steps(spec))
    unseen = {action.kind for action in hidden}
    # Otherwise a message without a receipt can have been received or lost in a missing or hidden step, or lost because
    # the link was broken.
    clear = not found.gaps and not {"partition", "heal"} & {*steps, *unseen} and not {"crash", "stop"} & unseen
    handled = _handled_kinds(spec.actions)
    found.after = breaks.order_constraints(handled - found.unnamed - _handled_kinds(hidden) if clear else ())
    identified = found.all_logged and not found.unnamed and not found.anonymous and not found.sent_before
    found.breaks_known = clear and identified and breaks.knows_receivers(handled)


def _handled_kinds(actions: Iterable[ir.ActionDecl]) -> frozenset[str]:
    """The kinds of messages that these actions remove from the network."""
    return received_kinds(action for action in actions if action.kind == "on")


def received_kinds(actions: Iterable[ir.ActionDecl]) -> frozenset[str]:
    """The kinds of messages that these actions receive or read."""
    binders = map(message_parameter, actions)
    return frozenset(b.type.name for b in binders if b is not None and isinstance(b.type, ty.Message))


def _note_sent(found: Survey, event: Event) -> None:
    """Record the messages that the event sends. Raises SpecError (Q1001) if two different messages have the same id."""
    for message in event.sent or ():
        name = message.get("id")
        if name is None:
            found.anonymous.add(message["type"])
            continue
        to = (message.get("fields") or {}).get("to") if message.get("to") is None else message["to"]
        content = MessageDigest(hash((event.node, repr(message))), message["type"], None if to is None else str(to))
        if name in found.sent:
            found.repeated.add(name)
        if found.sent.setdefault(name, content) != content:
            raise _id_in_use(event, name)


def _id_in_use(event: Event, name: str) -> SpecError:
    hint = "give each message of the run its own id, such as the name of the sender and a counter"
    return event.where.error("Q1001", f"another message already has the id `{name}`", hint)


def _header_elements(spec: ir.Spec, header: Header, renaming: NameMap) -> ElementNames:
    """The elements that the header lists. Raises SpecError (Q1002, Q1003)."""
    sorts, orders = {s.name for s in spec.sorts}, {o.name for o in spec.orders}
    names = ElementNames(nodes=renaming.rename_node if renaming.nodes else None, of_nodes=node_sorts(spec, renaming))
    names.single = frozenset(spec.fixed_sizes)
    for sort, nodes in header.nodes.items():
        if sort not in sorts | orders:
            hint = did_you_mean(sort, sorts | orders)
            raise header.where.error(
                "Q1002", f"the header has nodes of `{sort}`, which is not a sort of the spec", hint
            )
        for node in nodes:
            try:
                _add_listed(names, sort, names.name_in_spec(sort, node), sort in orders)
            except InvalidValue as error:
                raise header.where.error("Q1003", str(error), error.hint) from None
    for order in sorted(orders & names.of_nodes & header.nodes.keys()):
        names.skipped[order] = set(range(names.greatest.get(order, 0) + 1)) - names.numbers.get(order, set())
    names.closed = frozenset(header.nodes)
    return names


def _add_listed(names: ElementNames, sort: str, node: str | int, ordered: bool) -> None:
    if not ordered:
        names.element_number(sort, node)
        return
    number = as_integer(node)
    if number is None or number < 0:
        raise InvalidValue(f"`{node}` is not an element of {sort}", "the elements of an order are 0, 1, 2, ...")
    names.record_number(sort, number)


NO_BOUND = 10**30  # for unbounded types: beyond the integers of 64 bits, and their sums
_HINTS = {
    "Q0506": "give it the program's value with `--set NAME=VALUE`, or in `constants` of a map file or a trace's header",
    "Q0509": "set the quorums with `--set`, and the constants with `--set` or in the trace's header",
}
"""Hints for errors whose usual hints refer to an instance in the spec."""


def _reword_for_trace(error: Diagnostic, spec: ir.Spec, found: Survey) -> Diagnostic:
    """An error of the instance in terms of the trace. A misspelt name adds an element, which can break an `assume`."""
    error = replace(error, hint=_HINTS.get(error.code, error.hint))
    assumed = walk_with_callees(spec, [clause for p in spec.properties if p.kind == "assume" for clause in p.clauses])
    sorts = {sort for part in assumed if isinstance(part, ir.Binder) for sort in sorts_in(part.type, spec)}
    notes = tuple(
        (f"the {sort} `{name}` first occurs here", line.span())
        for sort in sorted(sorts & found.first_lines.keys() - found.names.closed)
        for name, line in zip(found.names.elements[sort], found.first_lines[sort], strict=False)
    )
    if error.code != "Q0509" or not notes:
        return error
    hint = "check the spelling of these names" + (f", or {error.hint}" if spec.constants or spec.quorums else "")
    return replace(error, message="the assumptions do not hold for the elements of the trace", hint=hint, notes=notes)


def _read_constant(spec: ir.Spec, header: Header, name: str, reader: ValueReader) -> Value:
    """The value of a constant in the header or the map file. Raises SpecError (Q1002, Q1003)."""
    types = {c.name: c.type for c in spec.constants}
    if name not in types:
        raise SpecError([Diagnostic("Q1002", f"the spec has no constant `{name}`", hint=did_you_mean(name, types))])
    try:
        return reader.read_value(types[name], header.constants[name])
    except InvalidValue as error:
        raise SpecError([Diagnostic("Q1003", f"the constant `{name}`: {error}", hint=error.hint)]) from None


def instance_for_trace(
    spec: ir.Spec, header: Header, found: Survey, slack: Mapping[str, int], overrides: Mapping[str, str]
) -> Instance:
    """The instance that the trace requires. `slack` is the number of additional elements of each sort and order."""
    axes = found.names.axes
    names: dict[str, list[str | int]] = {sort: list(map(str, known)) for sort, known in found.names.elements.items()}
    sizes = []
    for sort in spec.sorts:
        known = names.setdefault(sort.name, [])
        if sort.single and not known:
            known.append(sort.name)
        known += _fresh_names(known, slack.get(sort.name, 0) or (not known))
        sizes.append((sort.name, len(known)))
    for order in spec.orders:
        size = found.names.greatest.get(order.name, 0) + 1 + slack.get(order.name, 0)
        sizes.append((order.name, len(axes[order.name]) if order.name in axes else size))

    def constant(name: str) -> Computed:
        return lambda domains: _read_constant(spec, header, name, ValueReader(spec, found.names, domains))

    no_bound = ir.Const(NO_BOUND, type=ty.Int(), span=spec.span)
    bounds = tuple((name, no_bound) for name in unbounded_types(spec) if name not in header.constants)
    decl = ir.InstanceDecl("trace", spec.span, tuple(sizes), (), bounds, (), ())
    try:
        made = instantiate(spec, decl, overrides, {name: constant(name) for name in header.constants})
    except SpecError as error:
        raise SpecError([_reword_for_trace(d, spec, found) for d in error.diagnostics]) from None
    for name, needed in sizes:
        if name in overrides and made.valuations[0].domains.sizes[name] < needed - slack.get(name, 0):
            message = f"`{name}` cannot be set to `{overrides[name]}`: the trace requires {needed - slack.get(name, 0)}"
            raise SpecError(
                [Diagnostic("Q0503", message, hint="omit it; the default is the size that the trace requires")]
            )
    for name in header.constants.keys() & overrides.keys():
        if made.valuations[0].constants[name] != constant(name)(made.valuations[0].domains):
            message = f"`{name}` cannot be set to `{overrides[name]}`: the trace has a different value"
            raise SpecError([Diagnostic("Q0503", message, hint="omit it; the default is the value in the trace")])
    if len({id(world.domains) for world in made.valuations}) > 1:
        message = "the range of an integer depends on a constant without a value"
        raise SpecError([Diagnostic("Q0506", message, hint=_HINTS["Q0506"])])
    for name, known in names.items():
        size = made.valuations[0].domains.sizes[name]
        known += _fresh_names(known, max(0, size - len(known)))
    in_hex = found.names.hexadecimal
    names |= {name: [*map(Hexadecimal, range(made.valuations[0].domains.sizes[name]))] for name in in_hex}
    names |= {name: axis.labels(Hexadecimal if name in in_hex else int) for name, axis in axes.items()}
    domains = with_numbered_nodes(replace(made.valuations[0].domains, names=names, _listed={}))
    return replace(made, valuations=tuple(Valuation(w.constants, domains) for w in made.valuations))


def _fresh_names(known: Iterable[str | int], number: int) -> list[str]:
    """Names for elements that the trace does not mention."""
    used = set(known)
    return list(islice((name for i in count() if (name := f"another{i or ''}") not in used), number))


def initial_choice_types(spec: ir.Spec, known: Collection[str]) -> dict[str, ty.Type]:
    """The types of the constants that are not `known`, and of the variables without an initial value."""
    constants = {c.name: c.type for c in spec.constants if c.name not in known}
    return constants | {v.name: v.type for v in spec.variables if v.initial is None}
