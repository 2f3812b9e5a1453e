"""The actions that an event can be, with the parameters and picks that it gives."""

from collections.abc import Mapping
from dataclasses import field

from quorate.conform.read.events import Event
from quorate.conform.resolve.calls import call_endings, with_picks_of_call
from quorate.conform.stepping.action_bodies import pick_binders
from quorate.conform.stepping.trace_values import InvalidValue, ValueReader, sorts_in
from quorate.interpret.domains import Value
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.passes.call_records import ended_call
from quorate.source import did_you_mean
from quorate.support.frozen import frozen


@frozen
class Candidate:
    """An action that the event can be, by number, with the parameters (by uid) and picks that it gives.

    Several picks can have one name, so `picks` has the value for each of their types that it fits.
    """

    action: int
    given: Mapping[int, Value]
    picks: Mapping[str, Mapping[ty.Type, Value]] = field(default_factory=dict)


class ActionResolver:
    """Translates the names and arguments of actions."""

    def __init__(self, spec: ir.Spec, reader: ValueReader) -> None:
        self.spec, self.reader = spec, reader
        self._without_args: dict[object, tuple[Candidate, ...]] = {}
        self._numbers: dict[tuple[str | None, str | None, bool, bool], list[int]] = {}
        self._choices: dict[int, tuple[dict[str, ir.Binder], dict[str, list[ty.Type]]]] = {}

    def declares_action(self, name: str, node: tuple[str, int] | None) -> bool:
        """Whether the spec itself declares an action with this name for this node."""
        return any(
            name == a.label
            and a.kind not in ("crash", "stop")
            and (a.role is None or (node is not None and a.role == node[0]))
            for a in self.spec.actions
        )

    def action_numbers(self, event: Event, node: tuple[str, int] | None) -> list[int]:
        """The numbers of the actions that the event can be. Raises SpecError (Q1002) if the spec has no such action."""
        role = node[0] if node else None
        key = (event.action, role, event.received is not None, event.timed_out)
        if key not in self._numbers:
            self._numbers[key] = self._find_actions(event, role)
        return self._numbers[key]

    def _find_actions(self, event: Event, role: str | None) -> list[int]:
        every = list(enumerate(self.spec.actions))
        if event.action is None:
            steps = [(i, a) for i, a in every if a.kind in ("action", "timeout", "on") and a.role in (role, None)]
            return [i for i, a in steps if event.received is None or message_parameter(a) is not None]
        found = [i for i, a in every if a.role == role and event.action in (a.label, a.qualified)]
        found = found or [i for i, a in every if a.role is None and event.action == a.qualified]
        found = found or call_endings(self.spec, event, role)
        if not found:
            names = [*dict.fromkeys(event_name(a) for a in self.spec.actions if a.role in (role, None))]
            where = f"for {role}" if role else "for this node" if event.node is not None else "outside of roles"
            owners = [a.role for a in self.spec.actions if event_name(a) == event.action]
            hint = f"it is an action of {owners[0]}: set `node` to one of its nodes" if owners else (
                did_you_mean(event.action, names) or "rename it in a map file, or list it there under `ignore`"
            )  # fmt: skip
            raise event.where.error("Q1002", f"the spec has no action `{event.action}` {where}", hint)
        return found

    def candidates(self, event: Event, node: tuple[str, int] | None, numbers: list[int]) -> tuple[Candidate, ...]:
        key = event.action, node, event.received is None, event.timed_out
        if not event.args and key in self._without_args:
            return self._without_args[key]
        found = tuple([c for n in numbers if (c := self.candidate(event, node, n)) is not None])
        if not found and event.action is None and (event.args or event.received is not None):
            what = "these `args`" if numbers else "`received`" if event.received is not None else "`args`"
            hint = "give its `action`, and list its node in `nodes` of the header"
            raise event.where.error("Q1002", f"no action of the spec can be this event with {what}", hint)
        if not event.args:
            self._without_args[key] = found
        return found

    def free_candidates(self, node: tuple[str, int]) -> tuple[Candidate, ...]:
        """The steps that a node can take in any input."""
        if node not in self._without_args:
            own = ((i, a) for i, a in enumerate(self.spec.actions) if a.role == node[0] and is_free_step(a))
            self._without_args[node] = tuple(Candidate(i, {a.parameters[0].uid: node[1]}) for i, a in own)
        return self._without_args[node]

    def candidate(self, event: Event, node: tuple[str, int] | None, number: int) -> Candidate | None:
        """The action with the choices that the event gives.

        The result is None if the event does not name an action, and its `args` do not fit this one.
        """
        action = self.spec.actions[number]
        if (renamed := with_picks_of_call(self.spec, event, action)) is None:
            return None
        event = renamed
        given: dict[int, Value] = {}
        if action.role is not None:
            assert node is not None
            given[action.parameters[0].uid] = node[1]
        if event.received is not None and message_parameter(action) is None and event.action is not None:
            hint = "if the node received the message before this step, list its id in `heard` instead"
            raise event.where.error("Q1002", f"`{action.qualified}` does not receive a message", hint)
        binders, choices = self._named_choices(number)
        picks: dict[str, Mapping[ty.Type, Value]] = {}
        for name, raw in event.args.items():
            is_known = name in binders or name in choices
            if not is_known and event.action is not None:
                hint = did_you_mean(name, (*binders, *choices)) or (
                    f"the parameters are {', '.join((*binders, *choices))}" if binders or choices else "remove it"
                )
                raise event.where.error("Q1002", f"`{action.qualified}` has no parameter `{name}`", hint)
            if not is_known:
                return None
            try:
                if name in binders:
                    given[binders[name].uid] = self.reader.read_value(binders[name].type, raw)
                else:
                    picks[name] = self.reader.read_in_each_type(choices[name], raw)
            except InvalidValue:
                if event.action is None:
                    return None
                raise
        return Candidate(number, given, picks)

    def _named_choices(self, number: int) -> tuple[dict[str, ir.Binder], dict[str, list[ty.Type]]]:
        """By name, the parameters that an event can give for an action, and the types of its `pick` statements."""
        known = self._choices.get(number)
        if known is None:
            action = self.spec.actions[number]
            message = message_parameter(action)
            parameters = [b for b in action.parameters[action.role is not None :] if b is not message]
            # An open sort fits any name, so the types without sorts come first.
            picked = sorted(pick_binders(self.spec, action.body), key=lambda b: not sorts_in(b.type, self.spec))[::-1]
            types = {b.name: [*dict.fromkeys(c.type for c in picked if c.name == b.name)] for b in picked}
            known = self._choices[number] = {b.name: b for b in parameters}, types
        return known


def event_name(action: ir.ActionDecl) -> str:
    """The name of a step in a trace. For the end of a call, it is that of the procedure."""
    procedure = ended_call(action)
    return action.label if procedure is None else procedure.rpartition(".")[2]


def is_free_step(action: ir.ActionDecl) -> bool:
    """Whether a node takes the step by itself: it is neither a handler nor a fault."""
    return action.role is not None and action.kind in ("action", "timeout")


def message_parameter(action: ir.ActionDecl) -> ir.Binder | None:
    """The parameter for the message of a handler or a loss, or of an action outside of roles that reads one message."""
    messages = [binder for binder in action.parameters if isinstance(binder.type, ty.Message)]
    return messages[0] if len(messages) == 1 and not action.sends_queued_message else None
