"""Checkpoints between the pieces of a trace: the state, and the latest messages by id."""

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import field, replace

from quorate.conform.match.messages import Hypothesis, MessageMatcher, SentRecord
from quorate.conform.match.trace_instance import EarlierPieces, MessageDigest, Survey
from quorate.conform.match.transit import GONE, AwaitedMessages, Copy
from quorate.conform.pieces.portable_values import ValueExporter, ValueImporter
from quorate.conform.read.events import EventSource
from quorate.interpret.domains import Value
from quorate.interpret.operations.bags_and_queues import remove_one_copy
from quorate.language import ir
from quorate.language import types as ty
from quorate.support.frozen import frozen


@frozen
class PieceMessages:
    """The messages that the events from `first` up to `end` sent, as values of the instance of their piece.

    `contents` is as in `Survey.sent`. `open` has the ids whose content the search had to choose. It is
    complete when the search has ended.
    """

    first: int
    end: int
    exporter: ValueExporter
    copies: Mapping[str, tuple[Copy, ...]]
    contents: Mapping[str, MessageDigest]
    open: Collection[str]
    received: Collection[tuple[str, EventSource]]


@frozen
class Checkpoint:
    """The end of a piece.

    * `state`, and `in_transit` with the messages in bags and queues, have portable values.
    * `dropped`: the kinds of messages of which the state does not have all that were sent.
    * `last_event`: for each node, the events of the piece with its last event.
    * `doubt`: why the events so far may also allow another state; empty if they do not.
    """

    earlier: EarlierPieces
    state: tuple[Value, ...]
    in_transit: Mapping[str, tuple[Copy, ...]]
    mail: tuple[PieceMessages, ...]
    dropped: frozenset[str]
    last_event: Mapping[EventSource, range]
    doubt: str = ""


@frozen
class PieceStart:
    """The part of a checkpoint that one piece needs. `unread` has the messages that a lost step may have handled."""

    state: tuple[Value, ...]
    named: Mapping[str, tuple[Copy, ...]]
    unread: list[tuple[str, Value]] = field(default_factory=list)

    def import_values(self, spec: ir.Spec, importer: ValueImporter) -> PieceStart:
        return PieceStart(
            _convert_state(spec, importer, self.state),
            {name: _convert_copies(importer, copies) for name, copies in self.named.items()},
            [(kind, importer.convert_message(kind, message)) for kind, message in self.unread],
        )

    def first_run(self, messages: MessageMatcher) -> Hypothesis:
        """The run at the start of the piece, from converted values."""
        work = list(self.state)
        for i, variable in enumerate(messages.driver.spec.variables):
            if isinstance(variable.type, ty.Bag):  # the elements of sorts have new numbers
                counts, key = dict(work[i]), messages.matcher.domains.optional_sort_key(variable.type.item)
                work[i] = tuple((message, counts[message]) for message in sorted(counts, key=key))
        state = tuple(work)
        for kind, message, _ in (copy for copies in self.named.values() for copy in copies):
            if _stays_receivable(messages.driver.spec, kind):
                state = messages.transit.add_message(state, kind, message)
        known = AwaitedMessages((name, (messages.count_receipts(name), copies)) for name, copies in self.named.items())
        return Hypothesis(state, known, posted=SentRecord(None, AwaitedMessages(), tuple(self.unread)))


def piece_start(spec: ir.Spec, start: Checkpoint, survey: Survey, near: int) -> PieceStart:
    """The values for a piece. Lost steps get the messages within `near` events of the node's last one."""
    named = dict(start.in_transit)
    for mail in start.mail:
        for name in sorted((mail.copies.keys() & survey.receipts.keys()) - start.in_transit.keys()):
            copies = _convert_copies(mail.exporter, mail.copies[name])
            named[name] = tuple((k, message, at if _stays_receivable(spec, k) else GONE) for k, message, at in copies)
    unread = [each for each in _unread_messages(spec, start, survey, near) if _stays_receivable(spec, each[0])]
    return PieceStart(start.state, named, unread)


def _stays_receivable(spec: ir.Spec, kind: str) -> bool:
    """Whether a message of this kind is in no bag or queue. The kind of unknown content is empty."""
    is_handled = any(action.kind == "on" and action.message == kind for action in spec.actions)
    return bool(kind) and (spec.network_of(kind).kind == "set" or not is_handled)


def _unread_messages(spec: ir.Spec, start: Checkpoint, survey: Survey, near: int) -> Iterator[tuple[str, Value]]:
    to_all = {m.name for m in spec.messages if m.receiver is None}
    for lane, (_, node) in survey.killed.items():
        around = [mail for mail in start.mail if _is_near(mail, start.last_event.get(lane, range(0)), near)]
        around += [mail for mail in start.mail if mail.end > start.earlier.events - near]
        received = {name for mail in around for name, by in mail.received if by == lane}
        for mail in around:
            copies = (copy for name, each in mail.copies.items() if name not in received for copy in each if copy[0])
            yield from ((k, mail.exporter.convert_message(k, m)) for k, m, _ in copies if k in to_all or m[-1] == node)


def _is_near(mail: PieceMessages, events: range, near: int) -> bool:
    return mail.first < events.stop + near and events.start - near < mail.end


def make_checkpoint(
    start: Checkpoint | None, run: Hypothesis, messages: MessageMatcher, exporter: ValueExporter, window: int, near: int
) -> Checkpoint:
    """The checkpoint after a run. It keeps the messages of `window` events, and those `near` a node's last event."""
    survey, spec = messages.survey, messages.driver.spec
    events = range(survey.earlier.events, survey.earlier.events + survey.events)
    last_event = {**(start.last_event if start else {}), **dict.fromkeys(survey.nodes, events)}
    copies = {name: each for posted in run.sent_records() for name, (_, each) in posted.named.items()}
    new = PieceMessages(events.start, events.stop, exporter, copies, survey.sent, messages.open_ids, survey.received)
    mail = tuple(
        each
        for each in (*(start.mail if start else ()), new)
        if each.end > events.stop - window or any(_is_near(each, last, near) for last in last_event.values())
    )
    earlier = survey.as_earlier_pieces(
        tuple(each.contents for each in mail), len(mail) <= len(start.mail if start else ())
    )
    run, lost = _drop_expired(run, messages, earlier)
    in_transit = {
        name: _convert_copies(exporter, each)
        for name, (_, each) in run.known.items()
        if any(place != GONE and not _stays_receivable(spec, kind) for kind, _, place in each)
    }
    state = tuple(
        frozenset[Value]() if i in messages.forgettable.values() else value for i, value in enumerate(run.state)
    )
    dropped = frozenset({*messages.forgettable, *lost, *(start.dropped if start else ())})
    return Checkpoint(earlier, _convert_state(spec, exporter, state), in_transit, mail, dropped, last_event)


def _drop_expired(run: Hypothesis, messages: MessageMatcher, earlier: EarlierPieces) -> tuple[Hypothesis, set[str]]:
    """The run after a lossy bag has lost the messages that have left the window, and their kinds."""
    spec = messages.driver.spec
    networks = {message.name: spec.network_of(message.name) for message in spec.messages}
    lossy = {kind for kind, each in networks.items() if each.kind == "bag" and each.lossy and not each.synchronous}
    if not lossy:
        return run, set()
    work, known, kinds = list(run.state), AwaitedMessages(run.known), set()
    for name in run.known.keys() - earlier.sent_among(run.known).keys():
        for kind, message, place in known.pop(name)[1] if known[name][1][0][0] in (*lossy, "") else ():
            if place != GONE and (i := messages.transit.places[kind]) >= 0:
                work[i] = remove_one_copy(work[i], message)
                kinds.add(kind)
    return replace(run, state=tuple(work), known=known), kinds


def _convert_state(
    spec: ir.Spec, conversion: ValueExporter | ValueImporter, state: tuple[Value, ...]
) -> tuple[Value, ...]:
    return (*(conversion.convert(v.type, state[i]) for i, v in enumerate(spec.variables)), state[-1])


def _convert_copies(conversion: ValueExporter | ValueImporter, copies: Iterable[Copy]) -> tuple[Copy, ...]:
    return tuple(
        (kind, conversion.convert_message(kind, message) if kind else message, place) for kind, message, place in copies
    )
