"""Resolves a line of a scenario into an action and values for its choices, before anything runs.

A misspelt name would fit no step, and so look blocked. So a line must have the form in which reports print the steps of
one action, and each node and argument in it must give a value of the instance to one choice of this action.
"""

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace

from quorate.check.steps.names import parse_argument, split_outside_brackets
from quorate.check.steps.printed_values import printed, read_printed
from quorate.check.steps.thread_patterns import (
    CallPattern,
    EventPattern,
    ServedCalls,
    UnknownPart,
    list_names,
    resolve_thread_steps,
    split_late_requests,
)
from quorate.interpret.domains import Domains
from quorate.interpret.instance import Instance
from quorate.interpret.interpreter import CutStep, EnabledStep, FailedStep, Interpreter, State
from quorate.interpret.process_events import is_of_process, written_step_names
from quorate.interpret.replay import TraceWriter
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.syntax import tree as s
from quorate.language.traverse import walk_with_callees
from quorate.source import Diagnostic, SpecError, did_you_mean
from quorate.support.frozen import frozen

Attempt = EnabledStep | CutStep | FailedStep

_OWN_KINDS = ("action", "timeout", "on")
_ARGUMENTS = r"(?: ?\((?P<arguments>.*?)\))?"
_MESSAGE = _ARGUMENTS + r"(?: from (?P<from>\S+))?(?: to (?P<to>\S+))?"
_CHOICES = r"(?: with (?P<choices>.+))?"


@frozen
class _Slot:
    """A parameter of an action, by its position. With `field`, the field at this position of its message."""

    name: str
    type: ty.Type
    parameter: int
    field: int | None = None


@frozen
class StepPattern:
    """The steps that a line names. It has one action, except that the lies of a node all have the same name.

    `slots` has the `printed` values of parameters, and `picks` those of each name that the step picks, in order.
    A step of a process can have several actions. `events` has a pattern for each, and for a crash with late requests.
    """

    text: str
    actions: tuple[int, ...]
    slots: Mapping[_Slot, str]
    picks: Mapping[str, Sequence[str]]
    events: Mapping[int, EventPattern] | None = None

    def attempts(self, interpreter: Interpreter, state: State, calls: ServedCalls) -> list[Attempt]:
        """The steps from a state that fit. One that a bound or an error stops fits if its choices so far do."""
        machine = interpreter.machine(state)
        steps = (step for number in self.actions for step in machine.labelled_steps(state, number))
        fitting = (x for x in steps if self._has_slots(x, machine.domains) and self._has_picks(x, machine.domains))
        return [step for step in fitting if self._has_event(step, interpreter, state, calls)]

    def as_joined_reply(self) -> StepPattern:
        """Return the pattern for a reply to the thread whose procedure has just run."""
        return replace(self, events={i: replace(each, is_joined=True) for i, each in (self.events or {}).items()})

    def _has_event(self, step: Attempt, interpreter: Interpreter, state: State, calls: ServedCalls) -> bool:
        if self.events is None or len(step.choices) < len(interpreter.spec.actions[step.action].parameters):
            return True
        taken = step if isinstance(step, EnabledStep) else EnabledStep(step.action, step.choices + step.picks, state)
        event = TraceWriter(interpreter, state).show_step(state, taken).process
        if event is None:
            return taken is not step
        return self.events[step.action].fits_after(calls, event, is_complete=taken is step)

    def _has_slots(self, step: Attempt, domains: Domains) -> bool:
        chosen = ((slot, step.choices[slot.parameter][1]) for slot in self.slots if slot.parameter < len(step.choices))
        return all(
            printed(domains, slot.type, value if slot.field is None else value[slot.field]) == self.slots[slot]
            for slot, value in chosen
        )

    def _has_picks(self, step: Attempt, domains: Domains) -> bool:
        action, is_enabled = domains.spec.actions[step.action], isinstance(step, EnabledStep)
        picks = step.choices[len(action.parameters) :] if isinstance(step, EnabledStep) else step.picks
        for name, wanted in self.picks.items():
            values = [printed(domains, each.type, value) for each, value in picks if _label(each) == name]
            to_come = 0 if is_enabled else _most_picks(domains.spec, action.body)[name] - len(values)
            if len(values) + to_come < len(wanted) or any(a != b for a, b in zip(values, wanted, strict=False)):
                return False
        return True


def resolve_line(instance: Instance, line: s.StepLine) -> StepPattern:
    """Raises SpecError (Q0514) unless the line names one action, and values that its choices can have."""
    text, events, late = " ".join(line.step.split()), dict[int, EventPattern](), list[CallPattern]()
    head, misspelt = text, None
    try:
        head, late = split_late_requests(instance, text)
        events = resolve_thread_steps(instance, text)
    except UnknownPart as error:
        misspelt = SpecError([Diagnostic("Q0514", error.message, line.span, error.hint)])
    try:
        pattern = _Resolver(instance, replace(line, step=head)).resolve()
    except SpecError as error:
        if not events:
            raise misspelt or error from None
        return StepPattern(text, tuple(events), {}, {}, events)
    if events:
        message = f"`{text}` can mean `{instance.spec.actions[pattern.actions[0]].qualified}` or a step of a process"
        raise SpecError([Diagnostic("Q0514", message, line.span, "begin it with the node, or rename one of them")])
    return (
        replace(pattern, text=text, events=dict.fromkeys(pattern.actions, EventPattern(late=late))) if late else pattern
    )


class _Resolver:
    def __init__(self, instance: Instance, line: s.StepLine) -> None:
        self._spec, self._line, self._text = instance.spec, line, " ".join(line.step.split())
        self._domains = list({id(each.domains): each.domains for each in instance.valuations}.values())

    def resolve(self) -> StepPattern:
        matches = self._matching_actions()
        number, parts = next(iter(matches.items()))
        action = self._spec.actions[number]
        if self._line.is_blocked and action.kind not in _OWN_KINDS:
            raise self._error("only an action, a timeout or a handler can be `blocked`", "use `assert` instead")
        slots = self._nodes(action, parts) | self._sides(action, parts.get("side"))
        picks: dict[str, list[str]] = {}
        if action.message is None:
            self._bind(action, parts.get("arguments") or parts.get("choices"), _own_slots(action), slots, picks)
        else:
            fields = [slot for slot in self._message_slots(action) if slot.name not in ("from", "to")]
            self._bind(action, parts.get("arguments"), fields, slots, None)
            self._bind(action, parts.get("choices"), _own_slots(action), slots, picks)
        return StepPattern(self._text, tuple(matches), slots, picks)

    # --- the action ---------------------------------------------------------------------------------

    def _matching_actions(self) -> dict[int, dict[str, str]]:
        """The numbers of the actions with the name of the line, each with the parts that the line has of its form."""
        actions = self._spec.actions
        written = ((i, action) for i, action in enumerate(actions) if not is_of_process(self._spec, action))
        matches = {i: m for i, action in written if (m := re.fullmatch(_form(action), self._text))}
        found: dict[int, dict[str, str]] = {}
        errors = []
        for number, match in matches.items():
            parts = {name: text for name, text in match.groupdict().items() if text}
            try:
                self._nodes(actions[number], parts)
                found[number] = parts
            except SpecError as error:
                errors.append(error)
        if not found:
            raise errors[0] if errors else self._unknown_step_error()
        # A step of a role can be named with its node. A global one has only this name.
        found = {number: parts for number, parts in found.items() if actions[number].role is None} or found
        names = {(actions[i].role, "lie") if actions[i].kind == "lie" else i: self._example(actions[i]) for i in found}
        if len(names) > 1:
            hint = f"write one of {list_names(names.values())}"
            raise self._error(f"`{self._text}` can mean {list_names(actions[i].qualified for i in found)}", hint)
        return found

    def _example(self, action: ir.ActionDecl) -> str:
        """The line with what sets the action apart from others of its name."""
        if action.role is None or self._value(node := action.parameters[0].type, self._text.split()[0]):
            return f"{self._text} and restarts" if action.kind == "crash" else self._text
        return f"{printed(self._domains[0], node, 0)} {self._text}"

    def _unknown_step_error(self) -> SpecError:
        labels = written_step_names(self._spec)
        known = [
            "blocked",
            "assert",
            "crashes",
            "stops",
            "partition",
            "lost",
            *(word for label in labels for word in label.split()),
        ]
        words = sorted(re.findall(r"\w+", self._text.partition("(")[0]), key=len, reverse=True)
        near = (did_you_mean(word, known) for word in words if word not in known)
        hint = f"write it as reports print it; the actions are {list_names(labels)}; a condition begins with `assert`"
        if self._text.startswith("partition"):
            hint = "name the nodes of one side: `partition: n0, n1 | all others`"
        return self._error(f"`{self._text}` does not name a step", next(filter(None, near), hint))

    # --- its choices --------------------------------------------------------------------------------

    def _nodes(self, action: ir.ActionDecl, parts: Mapping[str, str]) -> dict[_Slot, str]:
        """The node that takes the step, and the other ends of its message or link."""
        own_end = "to" if action.is_handler else "from" if action.role else None
        slots = {slot.name: slot for slot in self._message_slots(action) if slot.name != own_end}
        for i, (name, binder) in enumerate(zip(("node", "peer"), action.parameters, strict=False)):
            slots[name] = _Slot(name, binder.type, i)
        found = {}
        for name in (name for name in ("node", "peer", "from", "to") if name in parts):
            if name not in slots:
                raise self._error(f"the steps of `{action.label}` have no `{name}`", f"remove `{name} {parts[name]}`")
            type_ = slots[name].type
            if not (value := self._value(type_, parts[name])):
                nodes = (printed(self._domains[0], type_, i) for i in range(self._domains[0].size(type_)))
                message = f"`{parts[name]}` is not a node for `{action.label}` in this instance"
                raise self._error(message, f"it can be {list_names(nodes)}")
            found[slots[name]] = value
        return found

    def _sides(self, action: ir.ActionDecl, text: str | None) -> dict[_Slot, str]:
        """The nodes of each role that a partition separates from all others."""
        if text is None:
            return {}
        nodes, found = [each.strip() for each in text.split(",")], {}
        for slot in _own_slots(action):
            own = [node for node in nodes if self._value(slot.type, f"{{{node}}}")]
            found[slot] = self._value(slot.type, f"{{{','.join(own)}}}")
            nodes = [node for node in nodes if node not in own]
        if nodes:
            raise self._error(
                f"a partition cannot separate `{nodes[0]}`", "name nodes of a role with `fault partition`"
            )
        return found

    def _bind(
        self,
        action: ir.ActionDecl,
        text: str | None,
        allowed: Sequence[_Slot],
        slots: dict[_Slot, str],
        picks: dict[str, list[str]] | None,
    ) -> None:
        """Add each argument in the text to `slots`, or else to `picks` if there can be any."""
        most = Counter[str]() if picks is None else _most_picks(self._spec, action.body)
        names = [*(slot.name for slot in allowed), *most]
        for i, (label, value) in enumerate(map(parse_argument, split_outside_brackets(text or "", ","))):
            meant = [slot for slot in allowed if slot.name == label] if label else allowed[i : i + 1]
            if meant and meant[0] not in slots:
                slots[meant[0]] = self._required_value(meant[0].name, [meant[0].type], value)
            elif picks is not None and len(picks.get(label, ())) < most[label]:
                binders = (x.binder for x in walk_with_callees(self._spec, (action,)) if isinstance(x, ir.Pick))
                types = [_type_of(binder) for binder in binders if _label(binder) == label]
                picks.setdefault(label, []).append(self._required_value(label, types, value))
            else:
                message = f"`{action.label}` has no {'further ' * (label in names)}argument `{label or value}`"
                raise self._error(message, f"here it has {list_names(names) or 'none'}")

    def _message_slots(self, action: ir.ActionDecl) -> list[_Slot]:
        if not (action.takes_message or action.sends_queued_message):
            return []
        layout = next(each.layout for each in self._spec.messages if each.name == action.message)
        return [_Slot(name, type_, len(action.parameters) - 1, i) for i, (name, type_) in enumerate(layout)]

    def _required_value(self, name: str, types: Sequence[ty.Type], text: str) -> str:
        if value := next(filter(None, (self._value(type_, text) for type_ in types)), ""):
            return value
        hint = f"write a value of `{ty.show(types[0])}` as reports print it"
        raise self._error(f"`{text}` is not a value of the argument `{name}` in this instance", hint)

    def _value(self, type_: ty.Type, text: str) -> str:
        """The `printed` form of the value, or an empty text if the type has no such value."""
        for domains in self._domains:
            with suppress(ValueError):
                return printed(domains, type_, read_printed(domains, type_, text))
        return ""

    def _error(self, message: str, hint: str) -> SpecError:
        return SpecError([Diagnostic("Q0514", message, self._line.span, hint)])


def _form(action: ir.ActionDecl) -> str:
    """A regular expression for the `event_text` of the steps of an action. Nodes and arguments are optional."""
    node = "" if action.role is None else r"(?:(?P<node>[\w:]+) )?"
    name, message = re.escape(action.name), re.escape(action.message or "")
    match action.kind:
        case "on":
            return f"{node}on {message}{_MESSAGE}{_CHOICES}"
        case "lose":
            return f"{message}{_MESSAGE} is lost"
        case "crash" | "stop":
            step, at, sync = action.name.partition(" in ")[2].partition(" at sync ")
            within = f" in {message}{_MESSAGE}" if action.is_handler else f" in {re.escape(step)}" if step else ""
            verb, end = ("crashes", "(?: and restarts)?") if action.kind == "crash" else ("stops", "")
            return f"{node}{verb}{within}{at}{sync}{end}{_CHOICES}"
        case "lie":
            return rf"{node}acts arbitrarily(?: ?\(Byzantine\))?"
        case "partition" if action.role:
            return rf"{node}no longer reaches(?: (?P<peer>\S+))?"
        case "heal" if action.role:
            return rf"{node}reaches(?: (?P<peer>\S+))? again"
        case "partition":
            return r"partition(?: ?: ?(?P<side>[^|]+)\| ?all others)?"
        case "heal":
            return "(?:the )?partition heals"
        case "timeout":
            return f"{node}(?:timeout )?{name}{_ARGUMENTS}"
        case "action":
            return f"{node}{name}{_MESSAGE if action.sends_queued_message else _ARGUMENTS}"


def _own_slots(action: ir.ActionDecl) -> list[_Slot]:
    """The parameters other than the node and the message."""
    slots = [_Slot(binder.name, _type_of(binder), i) for i, binder in enumerate(action.parameters)]
    return slots[action.role is not None : len(slots) - (action.takes_message or action.sends_queued_message)]


def _most_picks(spec: ir.Spec, body: Sequence[ir.Statement]) -> Counter[str]:
    """How often one run of the body can pick each name."""
    most = Counter[str]()
    for statement in body:
        match statement:
            case ir.Pick(binder) if label := _label(binder):
                most[label] += 1
            case ir.Invoke(procedure=name):
                most += _most_picks(spec, next(each.body for each in spec.procedures if each.name == name))
            case ir.Choice(branches=branches, otherwise=otherwise):
                of_one = _most_picks(spec, otherwise)
                for _, branch in branches:
                    of_one |= _most_picks(spec, branch)
                most += of_one
    return most


def _label(binder: ir.Binder) -> str:
    """The name under which reports show a picked value, without blanks. Empty if they leave it out."""
    return "" if binder.origin is ir.Origin.DUPLICATED else binder.name.replace(" ", "")


def _type_of(binder: ir.Binder) -> ty.Type:
    """A set such as `small union {9}` can have numbers outside the range of its type."""
    return ty.Int() if binder.domain is not None and isinstance(binder.type, ty.Range) else binder.type
