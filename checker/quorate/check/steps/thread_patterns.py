"""Resolves the name of a step of a process, as a report prints it or with parts left out.

`c0 run:31 update(c0, 1) → 2` has a thread, a line, a call and a result, and each is optional. A thread alone names the
steps that start or continue it, a procedure alone also its late requests, and `c0 timeout` all timeouts of a node.
Each name and value must exist in the instance, since a misspelt one would fit no step and so look blocked.
"""

import re
from collections.abc import Container, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace

from quorate.check.steps.names import parse_argument, split_outside_brackets
from quorate.check.steps.printed_values import printed, read_printed
from quorate.interpret.instance import Instance
from quorate.interpret.process_events import called_procedure, is_of_process, late_procedure, process_of, short_name
from quorate.interpret.spans import span_place
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import walk_with_callees
from quorate.report.text.state_changes import brief_text
from quorate.report.text.threads import CAN_STILL_RUN, CONTINUES, HAS_RUN, NEVER_RUNS, PICKS, RETURNS
from quorate.support.frozen import frozen
from quorate.verdict import ShownValue
from quorate.verdict.threads import NamedValues, ProcessEvent, Request, Thread

_NAME = r"\w+(?:::\w+)*"
_CALL = rf"(?:(?P<callee>{_NAME})\.)?(?P<procedure>{_NAME})(?:\((?P<arguments>_*)\))?"
_NODE = rf"(?:(?P<node>{_NAME}) )?"
_OWNER = rf"(?:(?P<node>{_NAME}) |(?P<role>{_NAME})\.)?"
_THREAD = rf"{_OWNER}(?P<process>{_NAME})(?:\((?P<keys>_*)\))?(?: ?: ?(?P<line>\d+))?"
_RESULT = r"(?: ?→ ?(?P<result>.+))?"
_TIMEOUT = rf"times out(?:, and (?P<fate>{CAN_STILL_RUN}|{NEVER_RUNS})| (?P<has_run>{HAS_RUN}))?"
_ANY_TIMEOUT = rf"{_OWNER}timeout"
_FAULT = re.compile(r"(?P<fault>crashes|stops)(?: at sync (?P<sync>\d+))?(?: and restarts)?")

_FORMS: Sequence[tuple[str, tuple[str, ...]]] = (
    (_ANY_TIMEOUT, ("timeout",)),
    (_THREAD, ("start", "reply", "resume")),
    (rf"{_THREAD} starts", ("start",)),
    (rf"{_THREAD} {CONTINUES}", ("resume", "reply")),
    (rf"(?:{_THREAD} )?(?:{_CALL} )?{RETURNS}(?: (?P<result>.+))?", ("reply",)),
    (rf"{_NODE}{_CALL} {RETURNS}(?: (?P<result>.+))?", ("reply",)),
    (rf"{_THREAD} (?:(?P<wait>wait) |{_CALL} )?{_TIMEOUT}", ("timeout",)),
    (rf"{_NODE}{_CALL} {_TIMEOUT}", ("timeout",)),
    (rf"(?:late )?{_CALL} is lost", ("lost",)),
    (rf"late {_CALL}{_RESULT}", ("late",)),
    (rf"{_THREAD} {_CALL}{_RESULT}", ("procedure",)),
    (rf"(?P<node>{_NAME}) {_CALL}{_RESULT}", ("procedure",)),
    (rf"{_CALL}{_RESULT}", ("procedure", "late")),
)
"""The forms of the first part of a name, each with the kinds of steps that it names."""

type _Spellings = frozenset[str]
"""The ways to print one value, without blanks."""


class UnknownPart(Exception):
    """A name has the form of a step of a process, but a part that the instance does not have."""

    def __init__(self, message: str, hint: str) -> None:
        super().__init__(message)
        self.message, self.hint = message, hint


@frozen
class ServedCalls:
    """The steps of a run that have run a procedure for a thread which has not continued yet.

    The state lacks the arguments of these calls, and each result that no later step reads. `latest` is the thread
    whose procedure was the last step of the run.
    """

    events: frozenset[ProcessEvent] = frozenset()
    latest: Thread | None = None

    def after(self, event: ProcessEvent | None) -> ServedCalls:
        if event is None:
            return ServedCalls(self.events)
        others = frozenset(each for each in self.events if each.thread != event.thread)
        return ServedCalls(others | {event}, event.thread) if event.kind == "procedure" else ServedCalls(others)

    def complete(self, event: ProcessEvent) -> ProcessEvent:
        """Return the event with the arguments and the result of the call that it ends, if that has run."""
        if event.kind != "reply" and not event.has_run:
            return event
        served = next((each for each in self.events if each.thread == event.thread), event)
        return replace(event, request=served.request, result=served.result)


@frozen
class CallPattern:
    procedure: str
    role: str | None
    callee: str | None
    arguments: Mapping[str, _Spellings]

    def fits(self, request: Request) -> bool:
        """Return whether a request has these parts, as far as it is known."""
        return (request.procedure, request.role) == (self.procedure, self.role) and (
            request.arguments is None
            or (self.callee in (None, request.callee) and _has_values(request.arguments, self.arguments))
        )


@frozen
class EventPattern:
    """The conditions under which a step of one action matches a name."""

    node: str | None = None
    keys: Mapping[str, _Spellings] | None = None
    call: CallPattern | None = None
    result: _Spellings | None = None
    may_run: bool | None = None
    picks: Sequence[tuple[str, _Spellings]] = ()
    late: Sequence[CallPattern] = ()
    is_joined: bool = False  # a reply in the row of its procedure

    def has_thread(self, event: ProcessEvent) -> bool:
        thread = event.thread
        return thread is None or (self.node in (None, thread.node) and _has_values(thread.arguments, self.keys or {}))

    def fits_after(self, calls: ServedCalls, event: ProcessEvent, *, is_complete: bool = True) -> bool:
        """Return whether a step fits as the next one of a run that has served these calls."""
        is_own = not self.is_joined or event.thread == calls.latest
        return is_own and self.fits(calls.complete(event), is_complete=is_complete)

    def fits(self, event: ProcessEvent, *, is_complete: bool = True) -> bool:
        """Return whether a step fits. Unless it `is_complete`, it has stopped early, and may lack choices."""
        picked = {name for name, _ in event.choices}
        return (
            self.has_thread(event)
            and (self.call is None or event.request is None or self.call.fits(event.request))
            and all(self.result is None or _compact(value) in self.result for value in event.result)
            and (self.may_run in (None, event.may_run) or (event.may_run is None and not self.may_run))
            and all(
                any(name == other and _compact(value) in wanted for other, value in event.choices)
                for name, wanted in self.picks
                if is_complete or name in picked
            )
            and (not is_complete or _has_requests([each.request for each in event.late], self.late))
        )


def _has_requests(requests: Sequence[Request], wanted: Sequence[CallPattern]) -> bool:
    """Return whether each pattern fits a request of its own."""
    return not wanted or any(
        wanted[0].fits(each) and _has_requests([*requests[:i], *requests[i + 1 :]], wanted[1:])
        for i, each in enumerate(requests)
    )


def _has_values(values: NamedValues, wanted: Mapping[str, _Spellings]) -> bool:
    return all(name not in wanted or _compact(value) in wanted[name] for name, value in values)


def _compact(value: ShownValue) -> str:
    return "".join(brief_text(value).split())


def split_joined_steps(text: str) -> list[str]:
    """Return the names of the steps in one row of a report: that of a procedure can also have its reply."""
    parts = [*split_outside_brackets(text, ";")]
    if CONTINUES not in parts[1:]:
        return [text]
    at = parts.index(CONTINUES, 1)
    head = next(split_outside_brackets(parts[0].replace("->", "→"), "→"), "")
    return ["; ".join(parts[:at]), "; ".join([f"{head} {RETURNS}", *parts[at + 1 :]])]


def resolve_thread_steps(instance: Instance, text: str) -> dict[int, EventPattern]:
    """Return the pattern for each action of a process that the text names. Raises UnknownPart."""
    return _Resolver(instance).resolve(text) if instance.spec.processes else {}


def split_late_requests(instance: Instance, text: str) -> tuple[str, list[CallPattern]]:
    """Return the name of a step without its parts such as `put(1) can still run`, and those. Raises UnknownPart."""
    head, *others = [*split_outside_brackets(text, ";")] or [""]
    calls = [_match(rf"{_CALL} {CAN_STILL_RUN}", part) for part in others]
    kept = (part for part, call in zip(others, calls, strict=True) if call is None)
    return "; ".join([head, *kept]), [_Resolver(instance).resolve_any_call(call) for call in calls if call]


def _match(form: str, text: str) -> dict[str, str] | None:
    """Return the named groups if the text has this form, in which `_*` stands for what is within brackets."""
    text, masked, depth = " ".join(text.replace("->", "→").split()), "", 0
    for character in text:
        depth -= character in ")]}"
        masked += "_" if depth > 0 else character
        depth += character in "([{"
    if (match := re.fullmatch(form, masked)) is None:
        return None
    return {name: text[slice(*match.span(name))] for name, part in match.groupdict().items() if part}


class _Resolver:
    def __init__(self, instance: Instance) -> None:
        self._spec = instance.spec
        self._domains = list({id(each.domains): each.domains for each in instance.valuations}.values())
        self._instance = instance

    def resolve(self, text: str) -> dict[int, EventPattern]:
        rest, late = split_late_requests(self._instance, text)
        head, *others = [*split_outside_brackets(rest, ";")] or [""]
        picks, ending = list[tuple[str, str]](), dict[str, str]()
        for part in others:
            if fault := _FAULT.fullmatch(part):
                ending = {name: word for name, word in fault.groupdict().items() if word}
            elif part.startswith(f"{PICKS} "):
                picks += map(parse_argument, split_outside_brackets(part.removeprefix(PICKS), ","))
            else:
                return {}
        errors: list[UnknownPart] = []
        for form, kinds in _FORMS:
            found = {}
            parts = _match(form, head)
            for number, action in enumerate(self._spec.actions):
                if parts is not None and self._is_named(action, kinds, parts | ending):
                    try:
                        found[number] = self._pattern(action, parts, picks, late)
                    except UnknownPart as error:
                        errors.append(error)
            if found and form == _ANY_TIMEOUT:
                self._require_no_other_timeout({self._spec.actions[number].role for number in found})
            if found:
                return found
        if errors:
            raise errors[0]
        return {}

    def _require_no_other_timeout(self, roles: Container[str | None]) -> None:
        for action in self._spec.actions:
            if action.kind == "timeout" and action.role in roles and action.process_step is None:
                hint = "name the timeout, or write the process or the call and `times out`"
                raise UnknownPart(f"`timeout` can mean `{action.label}` or a step of a process", hint)

    def _position(self, action: ir.ActionDecl) -> ir.Position | None:
        process, step = process_of(self._spec, action), action.process_step
        return None if process is None or step is None else process.positions[step.position]

    def _procedure_of(self, action: ir.ActionDecl) -> ir.CalledProcedure | None:
        position = self._position(action)
        return (
            called_procedure(self._spec, position.procedure) if position else late_procedure(self._spec, action.message)
        )

    def _is_named(self, action: ir.ActionDecl, kinds: Sequence[str], parts: Mapping[str, str]) -> bool:
        """Return whether the words of a name are those of an action."""
        if not is_of_process(self._spec, action):
            return False
        process, position, called = process_of(self._spec, action), self._position(action), self._procedure_of(action)
        fault = {"crash": "crashes", "stop": "stops"}.get(action.kind)
        actual = {
            "role": process and process.role,
            "process": process and process.name,
            "procedure": called and short_name(called),
            "wait": position and position.kind,
            "has_run": HAS_RUN if position and position.kind == "done" else None,
            "fault": fault,
            "sync": action.name.partition(" at sync ")[2],
        }
        return (
            (action.process_step.kind if action.process_step else "lost") in kinds
            and all(parts[name] == word for name, word in actual.items() if name in parts)
            and ("fault" in parts or not actual["sync"])  # a written `crash` is an outcome of the step
            and ("fate" not in parts or (position is not None and position.kind == "call"))
        )

    def _pattern(
        self,
        action: ir.ActionDecl,
        parts: Mapping[str, str],
        picks: Sequence[tuple[str, str]],
        late: Sequence[CallPattern],
    ) -> EventPattern:
        process, position, called = process_of(self._spec, action), self._position(action), self._procedure_of(action)
        node, keys, result = None, None, None
        if process is not None and position is not None:
            line = span_place(position.span).line
            if parts.get("line", str(line)) != str(line):
                hint = f"write `{process.name}:{line}`, or leave out the line"
                raise UnknownPart(f"line {parts['line']} has no such step of `{process.name}`", hint)
            node = self._node(process.parameters[0].type, parts["node"]) if "node" in parts else None
            keys = self._bind(process.name, process.parameters[1:], parts.get("keys", ""))
        if "result" in parts:
            if called is None or called.result is None:
                raise UnknownPart("the procedure has no result", f"remove `{parts['result']}`")
            result = self._value("the result", [called.result], parts["result"])
        call = self._resolve_call(called, parts) if called is not None and "procedure" in parts else None
        may_run = parts["fate"] == CAN_STILL_RUN if "fate" in parts else None
        if may_run and not (called and called.messages):
            raise UnknownPart("a late request of this procedure would have no effect", "write only `times out`")
        return EventPattern(node, keys, call, result, may_run, [self._pick(action, *pick) for pick in picks], late)

    def resolve_any_call(self, parts: Mapping[str, str]) -> CallPattern:
        """Return the pattern for a call of a procedure whose requests can be late."""
        known = [each for each in self._spec.called_procedures if each.messages]
        hint = f"these can be late: {list_names(map(short_name, known)) or 'none'}"
        error = UnknownPart(f"`{parts['procedure']}` is not a procedure with late requests", hint)
        found: dict[str, CallPattern] = {}
        for called in (each for each in known if short_name(each) == parts["procedure"]):
            try:
                found[called.name] = self._resolve_call(called, parts)
            except UnknownPart as other:
                error = other
        if not found:
            raise error
        if len(found) > 1 and parts["procedure"] not in found:  # a global procedure has no other name
            raise UnknownPart(f"`{parts['procedure']}` can mean {list_names(found)}", "write one of these")
        return found.get(parts["procedure"]) or next(iter(found.values()))

    def _resolve_call(self, called: ir.CalledProcedure, parts: Mapping[str, str]) -> CallPattern:
        callee = None
        if "callee" in parts and parts["callee"] != called.role:
            if called.role is None:
                raise UnknownPart(f"`{called.name}` is not a procedure of a node", f"remove `{parts['callee']}.`")
            callee = self._node(next(x.type for x in self._spec.roles if x.name == called.role), parts["callee"])
        arguments = self._bind(called.name, called.parameters, parts.get("arguments", ""))
        return CallPattern(short_name(called), called.role, callee, arguments)

    def _pick(self, action: ir.ActionDecl, name: str, text: str) -> tuple[str, _Spellings]:
        picks = (each.binder for each in walk_with_callees(self._spec, (action,)) if isinstance(each, ir.Pick))
        binders = [each for each in picks if each.origin is None or each.origin is ir.Origin.KEEPS_CONNECTIONS]
        if not (types := [each.type for each in binders if each.name.replace(" ", "") == name]):
            names = list_names(dict.fromkeys(each.name for each in binders))
            raise UnknownPart(f"this step does not pick `{name or text}`", f"it picks {names or 'nothing'}")
        name = next(each.name for each in binders if each.name.replace(" ", "") == name)
        return name, self._value(f"`{name}`", types, text)

    def _bind(self, owner: str, parameters: Sequence[ir.Binder], text: str) -> dict[str, _Spellings]:
        """Return the values of the parameters that a list of arguments gives, by position or by name."""
        found = {}
        for i, (label, value) in enumerate(map(parse_argument, split_outside_brackets(text, ","))):
            meant = [each for each in parameters if each.name == label] if label else parameters[i : i + 1]
            if not meant or meant[0].name in found:
                hint = f"it has {list_names(each.name for each in parameters) or 'none'}"
                raise UnknownPart(f"`{owner}` has no {'further ' * bool(meant)}argument `{label or value}`", hint)
            found[meant[0].name] = self._value(f"the argument `{meant[0].name}`", [meant[0].type], value)
        return found

    def _node(self, type_: ty.Type, text: str) -> str:
        nodes = [printed(self._domains[0], type_, i) for i in range(self._domains[0].size(type_))]
        if text not in nodes:
            message = f"`{text}` is not a node of `{ty.show(type_)}` in this instance"
            raise UnknownPart(message, f"it can be {list_names(nodes)}")
        return text

    def _value(self, what: str, types: Sequence[ty.Type], text: str) -> _Spellings:
        """Return the text as it is, which a sparse map needs, and as reports print its value."""
        text = "".join(text.split()).replace("→", "->")
        for domains in self._domains:
            for type_ in types:
                with suppress(ValueError):
                    return frozenset({text, printed(domains, type_, read_printed(domains, type_, text))})
        hint = f"write a value of `{ty.show(types[0])}` as reports print it"
        raise UnknownPart(f"`{text}` is not a value of {what} in this instance", hint)


def list_names(names: Iterable[str]) -> str:
    quoted = [f"`{name}`" for name in names]
    return ", ".join(quoted[:8]) + ", …" * (len(quoted) > 8)
