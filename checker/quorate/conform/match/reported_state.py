"""States that are taken from the trace instead of computed: the first state, and the state after a deviation."""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import replace
from itertools import islice

from quorate.conform.match.differences import count_differences
from quorate.conform.match.event_matching import SentMessages
from quorate.conform.match.messages import Hypothesis, MessageMatcher
from quorate.conform.resolve.events import ResolvedEvent
from quorate.conform.resolve.patterns import MessagePattern
from quorate.conform.resolve.places import replace_at
from quorate.conform.stepping.folding import UndecidedStep, UnknownValue
from quorate.conform.stepping.single_step import TakenStep
from quorate.interpret.domains import Value
from quorate.language import types as ty

_MAX_COMPARED = 10_000  # steps, to find the one that is closest to an event


class ReportedStates:
    """Applies events without checking them.

    `guessed`: an event left open a field or a message that its step may have changed or sent.
    """

    def __init__(self, messages: MessageMatcher) -> None:
        self.messages, self.matcher, self.driver = messages, messages.matcher, messages.driver
        self.spec = self.driver.spec
        self.guessed = False

    def apply_start(self, run: Hypothesis, start: ResolvedEvent) -> Hypothesis:
        """The run with the first state of a node, or with the first values of variables outside of roles.

        Raises SpecError (Q1003).
        """
        work = list(run.state)
        for i, variable in enumerate(self.spec.variables):
            if start.node is not None and variable.role == start.node[0] and isinstance(variable.type, ty.Map):
                fields, node = work[i], start.node[1]
                if variable.kind == "durable" or not start.restored:
                    own = self._unknown_up_to_base(start, variable.type.value, fields[node])
                    work[i] = (*fields[:node], own, *fields[node + 1 :])
            elif start.node is None and variable.kind == "state" and variable.role is None:
                work[i] = self._unknown_up_to_base(start, variable.type, work[i])
        for change in (*start.set, *start.present):
            try:
                work[change.variable] = replace_at(work[change.variable], change.path, change.value)
            except LookupError, UndecidedStep:
                message = f"the first state does not have the place `{change.text}`"
                raise start.event.where.error("Q1003", message, "give the whole value that contains it") from None
        for i, variable in enumerate(self.spec.variables):
            if start.node is not None and variable.role == start.node[0] and variable.copy_of is not None:
                memory, node = work[self.matcher.resolver.variables[variable.copy_of]], start.node[1]
                work[i] = (*work[i][:node], memory[node], *work[i][node + 1 :])
            if variable.copy_of is not None and not start.is_first_state:  # a header can name the field of any node
                work[i] = work[self.matcher.resolver.variables[variable.copy_of]]
        return self._add_sent(replace(run, state=tuple(work)), start, ())

    def _unknown_up_to_base(self, start: ResolvedEvent, type_: ty.Type, value: Value) -> Value:
        """The value of a field, with unknown entries up to the base."""
        if not isinstance(type_, ty.Map):
            return value
        old = self.matcher.keys_up_to_base(start, type_)
        return tuple(
            UnknownValue(ty.show(type_.key)) if i in old else self._unknown_up_to_base(start, type_.value, item)
            for i, item in enumerate(value)
        )

    def apply_unchecked(self, run: Hypothesis, resolved: ResolvedEvent) -> Hypothesis:
        """The run after an event that is not a step. The most similar step supplies what the event does not report."""
        before, done = run.state, self._closest_step(run, resolved)
        base, sent = (before, ()) if done is None else (done.taken.state, self.matcher.sent_messages(before, done))
        self.guessed |= resolved.core is not None or not self._reports_all_effects(resolved)
        if done is not None and self.spec.actions[done.taken.action].kind in ("crash", "stop"):
            run = replace(next(self.messages.runs_after_unlogged(run, done, count=False)), steps=run.steps)
        run = self.messages.remove_received(run, resolved, done)
        work = [(run.state if v.holds_messages else base)[i] for i, v in enumerate(self.spec.variables)]
        for i in {*resolved.complete, *(change.variable for change in resolved.set)}:
            work[i] = self.matcher.value_before_changes(resolved, i, before)
        for change in (*resolved.set, *resolved.present):
            with suppress(LookupError, UndecidedStep):
                work[change.variable] = replace_at(work[change.variable], change.path, change.value)
        return self._add_sent(replace(run, state=(*work, before[-1]), past=()), resolved, sent)

    def _reports_all_effects(self, resolved: ResolvedEvent) -> bool:
        written = {i for c in resolved.candidates for i in self.matcher.writes[c.action]}
        fields = {i for i in written if not self.spec.variables[i].holds_messages}
        sends = any(self.matcher.sends[c.action] for c in resolved.candidates)
        return resolved.restored or (fields <= resolved.complete and (resolved.sent is not None or not sends))

    def _closest_step(self, run: Hypothesis, resolved: ResolvedEvent) -> TakenStep | None:
        found: list[tuple[int, TakenStep]] = []
        with suppress(UndecidedStep):
            for done in islice(self._steps_without_guards(run, resolved), _MAX_COMPARED):
                found.append((count_differences(self.matcher, resolved, run.state, done), done))
                if found[-1][0] == 0:
                    break
        return min(found, key=lambda each: each[0])[1] if found else None

    def _steps_without_guards(self, run: Hypothesis, resolved: ResolvedEvent) -> Iterator[TakenStep]:
        for candidate, given in self.messages.candidates(run, resolved):
            for step in self.driver.try_action(run.state, candidate.action, given, lambda *_: True):
                if isinstance(step, TakenStep) and self.driver.folded_choice(step) is None:
                    yield step

    def _add_sent(self, run: Hypothesis, resolved: ResolvedEvent, sent: SentMessages) -> Hypothesis:
        if resolved.sent is None:
            return self.messages.add_sent(run, None, sent)
        for name, pattern in resolved.sent:
            copies = tuple((pattern.kind, message) for message in self._complete_message(pattern, sent))
            run = self.messages.add_sent(run, name, copies)
        return run

    def _complete_message(self, pattern: MessagePattern, sent: SentMessages) -> Iterable[Value]:
        """The copies of a message. Omitted fields are those of a similar message; without one, there are no copies."""
        layout = self.matcher.resolver.reader.fields(ty.Message(pattern.kind))
        fields, size = dict(pattern.places), len(layout) - pattern.to_all
        if len(fields) < size:
            self.guessed = True
            similar = pattern.closest(sent)
            if similar is None:
                return ()
            fields = dict(enumerate(similar)) | fields
        message = tuple(fields[i] for i in range(size))
        if not pattern.to_all:
            return (message,)
        receivers = dict.fromkeys(each[-1] for kind, each in sent if kind == pattern.kind)
        return [(*message, to) for to in receivers or range(self.matcher.domains.size(layout[-1][1]))]
