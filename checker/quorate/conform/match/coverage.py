"""The claims of a trace that the search accepts without confirming them. Each makes the verdict "conforms in part"."""

from collections import Counter
from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress

from quorate.conform.match.event_matching import SentMessages
from quorate.conform.match.messages import UNKNOWN_IDS, Hypothesis
from quorate.conform.match.partial_order_reduction import Commutativity
from quorate.conform.match.reported_state import ReportedStates
from quorate.conform.match.trace_instance import MessageDigest
from quorate.conform.read.events import Event
from quorate.conform.resolve.events import ResolvedEvent
from quorate.conform.resolve.members import EventForm, unused_members
from quorate.conform.resolve.patterns import MessagePattern, group_copies, unchecked_end
from quorate.conform.resolve.places import END, value_at
from quorate.conform.stepping.action_bodies import pick_binders
from quorate.conform.stepping.folding import UndecidedStep, surely_equal
from quorate.conform.stepping.single_step import TakenStep
from quorate.interpret.domains import Value
from quorate.interpret.interpreter import State
from quorate.language import ir
from quorate.language import types as ty
from quorate.verdict import CheckNotDone

FIRST_RESTART = CheckNotDone("whether a first `restart` with `base` fits the spec and earlier steps")
LINES_WHILE_DOWN = CheckNotDone("whether a `crash` and a `restart` with other lines between them are one step")
_STEPS_WHILE_DOWN = CheckNotDone("that a node takes no hidden or missing step between its `crash` and its `restart`")


class Coverage:
    """Sees each event, first state and accepted step of one search. `ambiguity` says why they may hide a fault."""

    def __init__(self, reported: ReportedStates) -> None:
        self._reported, self._matcher, self._survey = reported, reported.matcher, reported.messages.survey
        self._resolver, self._spec = self._matcher.resolver, reported.spec
        self._found, self.ambiguity = self._resolver.not_done, ""
        self._begun: set[str] = set()  # the roles of the nodes whose first state is given by a `restart`
        self._restarted: set[str] = set()  # the roles of the nodes with a `restart` after a `crash`
        self._named: set[str | None] = set()  # the roles with a field in a line of another node, or of none
        self._actions: set[int] = set()  # those that an event can be
        self._broadcasts = {message.name for message in self._spec.messages if message.receiver is None}
        self._down = set(self._survey.earlier.down)
        self._maybe_down: set[tuple[str, int]] = set()  # no line since the crash has named a step of the node

    def checks_not_done(self, commuting: Commutativity, hidden: Collection[int], last: bool) -> Iterator[CheckNotDone]:
        """The result after the search, for all its runs. `last`: no piece follows."""
        yield from self._found
        if any(
            r in self._named or not commuting.has_private_fields(r) or self._survey.earlier.events for r in self._begun
        ):
            yield FIRST_RESTART
        if any(self._spec.actions[i].role in self._restarted for i in hidden):
            yield _STEPS_WHILE_DOWN
        outside = {i for i, a in enumerate(self._spec.actions) if not a.role and a.origin is not ir.Origin.NEXT_ROUND}
        outside &= outside if self._survey.gaps or self._survey.earlier.events else {*self._actions, *hidden}
        if any(self._spec.variables[v].role in self._restarted for i in outside for v in self._matcher.writes[i]):
            yield CheckNotDone("that no action outside of roles changes a node between its `crash` and its `restart`")
        if self._maybe_down and not last:
            yield LINES_WHILE_DOWN

    def _note_unchecked(self, text: str) -> None:
        self._found[CheckNotDone(text)] = None

    # --- events -------------------------------------------------------------------------------------

    def resolve(self, event: Event) -> ResolvedEvent:
        """Like `EventResolver.resolve`."""
        resolved = self._resolver.resolve(event)
        self._actions.update([candidate.action for candidate in resolved.candidates])
        for name in event.heard:
            if (content := self._sent_message(name)) is None:
                self._found[UNKNOWN_IDS] = None
            elif event.node is not None and content.to not in (None, str(event.node)):
                self._note_unchecked("that a message in `heard` arrived (it was sent to another node)")
        copy = self._sent_message(event.received_id) if event.received_id and self._broadcasts else None
        if copy is not None and copy.kind in self._broadcasts and copy.to not in (None, str(event.node)):
            self._found[unchecked_end("to", copy.kind)] = None
        has_own_ids = self._resolver.trace.translation is None  # a translation derives them from the logged fields
        for id_, pattern in (resolved.sent or ()) if has_own_ids and self._survey.repeated else ():
            size = len(self._resolver.patterns.messages[pattern.kind])
            if id_ in self._survey.repeated and len(pattern.places) + pattern.to_all < size:
                self._note_unchecked(
                    f"that each `{pattern.kind}` with the same id is the same message (give all its fields)"
                )
        if self._survey.started:
            self._named |= self._foreign_roles(resolved)
        if resolved.node is not None:
            self._note_downtime(resolved, resolved.node)
        elif resolved.reading is not EventForm.STEP:
            self._note_roleless_crash(event)
        return resolved

    def _sent_message(self, name: str) -> MessageDigest | None:
        return self._survey.sent.get(name) or self._survey.earlier.sent_among({name: None}).get(name)

    def _foreign_roles(self, resolved: ResolvedEvent) -> set[str | None]:
        """The roles of the places that do not belong to the node of the event; None for a variable outside of roles."""
        found: set[str | None] = set()
        for change in (*resolved.set, *resolved.present):
            role = self._spec.variables[change.variable].role
            owner = role and (role, change.path[0].number)
            if owner != resolved.node or (role is None and resolved.event.node is not None):
                found.add(role)
        return found

    def _note_downtime(self, resolved: ResolvedEvent, node: tuple[str, int]) -> None:
        """A crash and its restart are one step of the spec, so nothing can happen to the node between them."""
        event, actions = resolved.event, [self._spec.actions[c.action] for c in resolved.candidates]
        if resolved.reading is EventForm.STEP:
            if event.action is not None and any(a.role is not None for a in actions):
                self._maybe_down.discard(node)
            elif node in self._down:
                self._maybe_down.add(node)
        elif not resolved.restored:
            if self._resolver.late_crashes and (event.args or resolved.present):
                choices = (len(a.parameters) > 1 or any(pick_binders(self._spec, a.body)) for a in actions)
                if len(actions) > 1 or any(choices):
                    self._note_unchecked("whether a `restart` agrees with the values of its `crash`")
        elif node in self._maybe_down:
            self._maybe_down.remove(node)
            self._found[LINES_WHILE_DOWN] = None
        if resolved.restored and node in self._down:
            self._restarted.add(node[0])
            if event.missing:
                self._found[_STEPS_WHILE_DOWN] = None
        (self._down.add if node in self._resolver.down else self._down.discard)(node)

    def _note_roleless_crash(self, event: Event) -> None:
        """A crash or restart without a role can be that of a client, but also that of a node."""
        crashing, stopping = ({a.role for a in self._spec.actions if a.kind == kind} for kind in ("crash", "stop"))
        if crashing or stopping:
            self._note_unchecked("crashes and restarts of nodes that have no role in the trace")
        roles = sorted(filter(None, stopping - crashing - self._survey.names.closed))
        if roles and event.action == "restart" and event.node is not None and not self.ambiguity:
            self.ambiguity = f"`{event.node}` restarts, which a {roles[0]} cannot do; "
            self.ambiguity += f"list the elements of {roles[0]} in `nodes` of the header"

    # --- first states -------------------------------------------------------------------------------

    def apply_start(self, run: Hypothesis, start: ResolvedEvent) -> Hypothesis:
        """Like `ReportedStates.apply_start`, for a part of a header or a first `restart`."""
        after, foreign = self._reported.apply_start(run, start), self._foreign_roles(start)
        self._named |= foreign
        if start.base and not self._has_unknown_entries(start, foreign):
            self._note_unchecked("the entries up to `base` of a map that does not give them one by one, as in `log[7]`")
        if not start.is_first_state:
            if foreign and sum(bool(each.set) for each in self._resolver.trace.header.start) > 1:
                self._note_unchecked("whether the parts of `start` agree (one has a place of another)")
        else:
            self._begun.update(start.node[:1] if start.node else ())
            if (
                foreign
                or unused_members(start.event, start.reading)
                or not self._may_follow_restart(run, start, after.state)
            ):
                self._found[FIRST_RESTART] = None
        return after

    def _has_unknown_entries(self, start: ResolvedEvent, foreign: Collection[str | None]) -> bool:
        """Whether `base` has reached all maps. It does not reach a whole value, a sparse map, or one in a record."""
        types = [change.type for change in (*start.set, *start.present)]
        for variable in self._spec.variables:
            type_ = variable.type
            while isinstance(type_, ty.Map) and variable.role not in foreign:
                type_ = type_.value
            if variable.role in (start.node and start.node[0], *foreign) and not variable.holds_messages:
                types.append(type_)
        keys = (p.key for type_ in types for p in ty.types_in(type_, self._spec) if isinstance(p, ty.Map | ty.Entry))
        return {ty.Order(name) for name, _ in start.base}.isdisjoint(keys)

    def _may_follow_restart(self, before: Hypothesis, restart: ResolvedEvent, state: State) -> bool:
        """Whether a restart can end in this state, because it would change no field and no message there."""
        parts = [i for i, v in enumerate(self._spec.variables) if v.role is not None or v.holds_messages]
        disk = self._reported.apply_start(before, restart._replace(present=(), sent=None)).state
        with suppress(UndecidedStep):
            if not all(surely_equal(value_at(disk[c.variable], c.path), c.value) for c in restart.present):
                return False  # only `on restart` can explain the value
            for candidate in restart.candidates:
                for step in self._matcher.driver.try_action(state, candidate.action, candidate.given):
                    if isinstance(step, TakenStep) and all(surely_equal(state[i], step.taken.state[i]) for i in parts):
                        return True
            return restart.idle and not restart.candidates
        return False

    # --- steps --------------------------------------------------------------------------------------

    def unconfirmed_claims(
        self, resolved: ResolvedEvent, before: State, after: State, sent: SentMessages
    ) -> Iterator[str]:
        """The claims of an event that a fitting step does not satisfy. They count only for the runs with this step."""
        event, matcher = resolved.event, self._matcher
        lists_messages = event.sent is not None or self._resolver.trace.headers[event.where.file].messages
        if sent and resolved.sent is None and lists_messages:
            yield "the messages of `on restart` or of an interrupted step (no `restart` lists them in `sent`)"
        for _, pattern in resolved.sent or ():
            if pattern.to_all and matcher.has_roleless_receivers(pattern.kind):
                copies = (each for each in sent if each[0] == pattern.kind and pattern.fits(each[1]))
                if not all(matcher.reaches_all(resolved, sent, each) for each in copies):
                    yield f"that `{pattern.kind}` without `to` went to all nodes (the spec sends it only to some)"
        if resolved.sent:
            yield from self._unhandled_order_claims(set(sent))
            yield from _split_broadcast_claims([pattern for _, pattern in resolved.sent], sent)
            kinds = matcher.uncounted_kinds(resolved).intersection(kind for kind, _ in sent)
            if kinds and next(matcher.assignments(resolved, sent, exact=True), None) is not None:
                kinds = frozenset(kind for kind in kinds if self._spec.network_of(kind).kind != "set")
            yield from (f"how often a `forall` sends the same `{kind}`" for kind in kinds)
        for i in resolved.complete if resolved.node is not None and not resolved.restored else ():
            if after[i] is not before[i] and (nodes := matcher.compared_nodes(resolved, i)) is not None:
                pairs = enumerate(zip(before[i], after[i], strict=True))
                if any(old is not new and n not in nodes and not surely_equal(old, new) for n, (old, new) in pairs):
                    yield f"`complete` for `{self._spec.variables[i].short_name}` (a step changes it at another node)"
        for change in resolved.present:
            if change.value is None and change.path:
                whole = value_at(after[change.variable], change.path[:-1])
                if whole is None or whole is END:
                    yield "a `null` for a part of a value that does not exist"

    def _unhandled_order_claims(self, sent: Collection[tuple[str, Value]]) -> Iterator[str]:
        """A message without a handler is in no queue, which would keep its place."""
        spec, matcher = self._spec, self._matcher
        for kind, message in (each for each in sent if each[0] not in matcher.handled_kinds):
            if spec.network_of(kind).kind == "fifo":
                addressed = {m.name for m in spec.messages if m.receiver is not None}
                others = (each for each in sent if each != (kind, message) and spec.network_of(each[0]).kind == "fifo")
                if any(not {kind, other} <= addressed or value[-1] == message[-1] for other, value in others):
                    yield f"the place of `{kind}` in `sent` (it has no handler)"


def _split_broadcast_claims(patterns: Sequence[MessagePattern], sent: SentMessages) -> Iterator[str]:
    """Copies that look like one broadcast are parts of several, if the step has sent more different messages."""
    if len(patterns) > 1 and any(each.copy_for and each.full is None for each in patterns):
        listed = Counter(patterns[group[0]].kind for group in group_copies(patterns))
        for kind in Counter(kind for kind, _ in set(sent)) - listed:
            yield unchecked_end("to", kind).text
