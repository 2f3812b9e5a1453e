"""Replay of runs: the interpreter repeats every step of a run that an engine reports, and makes the trace from it.

A run that the spec does not allow raises `NotARun`, so a bug in an engine cannot produce a false counterexample.
"""

from collections import Counter
from collections.abc import Collection, Iterator, Sequence
from itertools import chain, pairwise
from math import comb

from quorate.interpret.connecting import steps_between
from quorate.interpret.display import to_value
from quorate.interpret.domains import Domains, Value
from quorate.interpret.interpreter import EnabledStep, Interpreter, State
from quorate.interpret.operations.bags_and_queues import remove_one_copy
from quorate.interpret.process_events import ProcessEvents, describe_thread_variables
from quorate.interpret.spans import span_place
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import walk_with_callees
from quorate.verdict import RecordValue, SetValue, ShownValue, Step, Trace, Variable, show
from quorate.verdict.trace import Origin
from quorate.verdict.values import NodeName, OrderedNode


class NotARun(Exception):
    """The sequence of states is not a run of the spec, which means that an engine has a bug."""


def trace_from_states(
    interpreter: Interpreter,
    states: Sequence[State],
    clauses: Sequence[ir.Expr] = (),
    *,
    from_anywhere: bool = False,
    may_leave: bool = False,
) -> Trace:
    """The trace of a run given by its states. If several steps connect two states, the trace has the first.

    The trace also has the constants, and the quorums that the steps and `clauses` use. With `may_leave`, the last
    state can violate a constraint.
    Raises NotARun if no step connects two states, or if the first state is not initial (unless `from_anywhere`).
    """
    last = (
        (interpreter, interpreter.cut_interpreter)
        if may_leave and interpreter.cut_interpreter is not None
        else (interpreter,)
    )
    first = last if len(states) == 1 else (interpreter,)
    if not from_anywhere and not any(each.is_initial(states[0]) for each in first):
        raise NotARun("the first state is not an initial state")
    taken = []
    for n, (before, after) in enumerate(pairwise(states), start=1):
        taken.append(step_between(last if n == len(states) - 1 else (interpreter,), before, after, n))
    return trace_of_steps(interpreter, states[0], taken, clauses, from_anywhere=from_anywhere)


def step_between(
    interpreters: Sequence[Interpreter], before: State, after: State, number: int, excluded: Collection[int] = ()
) -> EnabledStep:
    """The first step between two states that is not of the actions `excluded`. Raises NotARun, with its `number`."""
    for taken in chain.from_iterable(steps_between(each, before, after) for each in interpreters):
        if taken.action not in excluded:
            return taken
    raise NotARun(f"no step leads from state {number - 1} to state {number}")


def trace_of_steps(
    interpreter: Interpreter,
    start: State,
    taken: Sequence[EnabledStep],
    clauses: Sequence[ir.Expr] = (),
    loop_from: int | None = None,
    *,
    from_anywhere: bool = False,
) -> Trace:
    """The trace of these steps from a state, with the constants, and the quorums that the steps and `clauses` use."""
    writer = TraceWriter(interpreter, start)
    states = (start, *(each.state for each in taken))
    steps = tuple(map(writer.show_step, states, taken))
    used = (*clauses, *(interpreter.spec.actions[action] for action in {each.action for each in taken}))
    valuation = interpreter.valuation_index(start)
    constants = tuple(
        (name, writer.show_constant(name, value)) for name, value in interpreter.instance.open_constants(valuation)
    )
    shown = tuple(writer.show_states(states))
    origin = Origin(
        dict(writer.domains.sizes),
        {name: writer.domains.members(name) for name in writer.domains.families},
        {
            name: writer.show_constant(name, value)
            for name, value in interpreter.instance.valuations[valuation].constants.items()
        },
        from_start=not from_anywhere,
    )
    return Trace(writer.variables, shown, steps, (*constants, *writer.show_quorums(used)), loop_from, origin=origin)


def consumed_message(action: ir.ActionDecl, taken: EnabledStep) -> tuple[str, Value] | None:
    """The message that a step received or lost, with its kind."""
    if not action.takes_message or action.message is None:
        return None
    return action.message, taken.choices[len(action.parameters) - 1][1]


class TraceWriter:
    """Converts states and steps of one valuation to the form that reports use. Counters and observers are left out."""

    def __init__(self, interpreter: Interpreter, state: State) -> None:
        self._interpreter, self.spec = interpreter, interpreter.spec
        self.domains: Domains = interpreter.domains(state)
        self.shown = [(i, v) for i, v in enumerate(self.spec.variables) if v.kind not in ("limit", "observer")]
        threads = describe_thread_variables(self.spec)
        self.variables = tuple(
            Variable(v.name, v.role, v.is_network_state, v.kind == "ghost", v.initial is None, threads.get(v.name))
            for _, v in self.shown
        )

    def show_state(self, state: State) -> tuple[ShownValue, ...]:
        return tuple(to_value(self.domains, variable.type, state[i]) for i, variable in self.shown)

    def show_states(self, run: Sequence[State]) -> Iterator[tuple[ShownValue, ...]]:
        """The states of a run. Only the values that a step changes are converted again."""
        yield (shown := self.show_state(run[0]))
        for before, after in pairwise(run):
            shown = tuple(
                old if after[i] == before[i] else to_value(self.domains, variable.type, after[i])
                for (i, variable), old in zip(self.shown, shown, strict=True)
            )
            yield shown

    def show_constant(self, name: str, value: Value) -> ShownValue:
        return to_value(self.domains, next(c.type for c in self.spec.constants if c.name == name), value)

    def show_quorums(self, used: Sequence[object]) -> Iterator[tuple[str, ShownValue]]:
        """The quorum families that these parts of the spec use, except those that consist of all minimal majorities."""
        names = {part.name for part in walk_with_callees(self.spec, tuple(used)) if isinstance(part, ty.Quorum)}
        for quorum in self.spec.quorums:
            size = self.domains.size(quorum.of)
            majority, members = size // 2 + 1, self.domains.families[quorum.name]
            smallest = {len(m) for m in members} == {majority} and len(members) == comb(size, majority)
            if quorum.name in names and not smallest:
                shown = (to_value(self.domains, ty.Quorum(quorum.name), i) for i in range(len(members)))
                yield quorum.name, SetValue(tuple(shown))

    def show_step(self, before: State, taken: EnabledStep) -> Step:
        action = self.spec.actions[taken.action]
        node, received = None, None
        hidden = ir.Origin.DUPLICATED, ir.Origin.TURNS
        rest = [(binder, value) for binder, value in taken.choices if binder.origin not in hidden]
        if action.role is not None:
            binder, value = rest.pop(0)
            shown = to_value(self.domains, binder.type, value)
            node = NodeName(shown) if isinstance(shown, OrderedNode) else show(shown)
        if action.takes_message:
            at = len(action.parameters) - 1 - (action.role is not None)
            binder, value = rest.pop(at)
            assert isinstance(binder.type, ty.Message)
            received = self.show_message(binder.type.name, value)
        step = Step(
            action.qualified,
            action.kind,
            tuple((binder.name, to_value(self.domains, binder.type, value)) for binder, value in rest),
            node,
            received,
            tuple(self.show_message(kind, m) for kind, m in self.messages_sent_by(before, taken)),
            span_place(action.span),
        )
        return ProcessEvents(self._interpreter, before).describe(taken, step) if self.spec.processes else step

    # --- messages -----------------------------------------------------------------------------------

    def messages_sent_by(self, before: State, taken: EnabledStep) -> Iterator[tuple[str, Value]]:
        """The messages that a step sent, with their kinds."""
        action = self.spec.actions[taken.action]
        keeps = keeps_connections(taken)
        breaks = (action.kind == "crash" and not keeps) or action.origin is ir.Origin.BREAK_CONNECTIONS
        received = consumed_message(action, taken)
        if breaks and received is not None and self.spec.network_of(received[0]).breaking:
            received = None
        for i, variable in enumerate(self.spec.variables if breaks else ()):
            match variable.type if variable.kind == "channels" else None:
                case ty.Map(sender, ty.Map(_, ty.Queue(kinds))) if self.spec.network_of(kinds[0]).breaking:
                    # The queues of the node were emptied, so they contain only what it has sent on restart.
                    binder, node = taken.choices[0]
                    yield from chain.from_iterable(taken.state[i][node] if sender == binder.type else ())
                    before = (*before[:i], taken.state[i], *before[i + 1 :])
        yield from self.new_messages(before, taken.state, received)

    def new_messages(
        self, before: State, after: State, consumed: tuple[str, Value] | None
    ) -> Iterator[tuple[str, Value]]:
        """The messages that a step sent, with their kinds. `consumed` is the message that it received or lost."""
        in_transit = {variable.message for variable in self.spec.variables if variable.kind == "flying"}
        to_any: set[tuple[str, Value]] = set()
        for i, variable in enumerate(self.spec.variables):
            match variable.type if variable.is_network_state else None:
                case ty.Map(_, ty.Set(ty.Message() as item)):  # fair-lossy links, with a copy for each node
                    copies = {m for old, now in zip(before[i], after[i], strict=True) for m in now - old}
                    first = [(item.name, m) for m in sorted(copies, key=self.domains.optional_sort_key(item))]
                    yield from (each for each in first if each not in to_any)
                    to_any.update(first)
                case ty.Set(ty.Message() as item) if variable.kind == "flying" or (
                    item.name not in in_transit and self.spec.network_of(item.name).kind == "set"
                ):
                    new = sorted(after[i] - before[i], key=self.domains.optional_sort_key(item))
                    yield from ((item.name, m) for m in new)
                case ty.Bag(ty.Message() as item):
                    left = before[i]
                    if consumed is not None and consumed[0] == item.name:
                        left = remove_one_copy(left, consumed[1])
                    counts = Counter(dict(after[i])) - Counter(dict(left))
                    yield from ((item.name, m) for m, _ in after[i] for _ in range(counts[m]))
                case ty.Map(_, ty.Map(_, ty.Queue())):
                    yield from self._enqueued_messages(before[i], after[i], consumed)
                case _:
                    pass

    def _enqueued_messages(
        self,
        before: tuple[tuple[Value, ...], ...],
        after: tuple[tuple[Value, ...], ...],
        consumed: tuple[str, Value] | None,
    ) -> Iterator[tuple[str, Value]]:
        """The messages added to queues. The last two fields of a message are its sender and its receiver."""
        for sender, (old_row, new_row) in enumerate(zip(before, after, strict=True)):
            for receiver, (old, new) in enumerate(zip(old_row, new_row, strict=True)):
                off = consumed is not None and consumed[1][-2:] == (sender, receiver) and old[:1] == (consumed,)
                yield from new[len(old) - off :]

    def show_message(self, kind: str, message: Value) -> RecordValue:
        """A message in the form that reports use."""
        shown = to_value(self.domains, ty.Message(kind), message)
        assert isinstance(shown, RecordValue)
        return shown


def keeps_connections(taken: EnabledStep) -> bool:
    """Whether the step is a crash that leaves old connections."""
    return any(binder.origin is ir.Origin.KEEPS_CONNECTIONS and value for binder, value in taken.choices)
