"""The processes and the messages in a run of TLA+, which declares neither. They only shape a drawing.

A variable holds messages if it has records with a receiver, or if its name says so. The processes are the keys of `pc`,
the ends of the messages, or the keys of other functions of which each step changes only the entry for one argument.
"""

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from quorate.source import is_module
from quorate.verdict import MapValue, RecordValue, SetValue, ShownValue, Step, Trace, Variable, show
from quorate.verdict.trace import ReadPart
from quorate.verdict.values import TlaFunction, TlaLiteral, TlaSequence

_ROLE = "process"
_MESSAGES = "network"
_RECEIVER = re.compile(r"m?_?(?:to|dest|dst|destination|receiver|recipient)", re.I)
_SENDER = re.compile(r"m?_?(?:from|src|source|sender)", re.I)
_KIND = re.compile(r"(?:m|msg)?_?(?:type|kind|tag)", re.I)
_NETWORK = re.compile(r"msgs|messages|network|chan|inbox|mailbox|^net$", re.I)
_LOSS = re.compile(r"^(?:[Ll]ose|[Dd]rop)(?:[A-Z_]|$)|Loss|Lost")
_RESET = re.compile(r"crash|restart|fail|reset|shutdown|disconnect|partition|lose|drop", re.I)
_COPY = re.compile(r"^[Dd]uplicate")
_COLLECTIONS = SetValue, TlaSequence, TlaFunction


def is_of_module(trace: Trace) -> bool:
    """Whether a run has steps of a module, or values in the notation of TLA+."""
    has_steps = any(step.place and is_module(step.place.file) for step in trace.steps)
    return has_steps or any(map(_is_tla, (*trace.states[0], *trace.states[-1])))


def _is_tla(value: ShownValue) -> bool:
    is_own = isinstance(value, TlaLiteral | TlaSequence | TlaFunction)
    return is_own or (isinstance(value, SetValue) and any(map(_is_tla, value.items)))


def infer_processes(trace: Trace) -> Trace | None:
    """The run as that of a spec with one role and a network, or None if no process is evident.

    The `reads` of its steps are the messages that they read without naming one, or remove together.
    """
    held, networks = _messages_in_states(trace)
    steps = [_with_messages(step, held[n], held[n + 1]) for n, step in enumerate(trace.steps)]
    steps = [_with_read_messages(step, trace, n, networks) for n, step in enumerate(steps)]
    steps = [_with_taken_messages(step, held[n] - held[n + 1]) for n, step in enumerate(steps)]
    ends = [x for state in held for message in state for name, x in message.fields if name in ("from", "to")]
    local = [at for at in range(len(trace.variables)) if at not in networks]
    processes = _guess_processes(trace, local, [each for each in ends if _is_atom(each)])
    actors = [_guess_actor(trace, local, n, step, processes) for n, step in enumerate(steps)]
    if all(each is None for each in actors):
        return None
    steps = [_assign_actor(step, actor) for step, actor in zip(steps, actors, strict=True)]
    state = MapValue(tuple((each, None) for each in processes)), SetValue((*held[0],))
    variables = Variable(_ROLE, _ROLE), Variable(_MESSAGES, network=True)
    return replace(
        trace, variables=variables, states=(state,) * len(trace.states), steps=(*_drop_uncertain_sends(steps),)
    )


# --- messages ---------------------------------------------------------------------------------------


def read_messages(step: Step) -> list[RecordValue]:
    """The messages that a step of `infer_processes` reads, if it has not `received` one."""
    return [key for part in step.reads for key in part.keys if isinstance(key, RecordValue)]


def _messages_in_states(trace: Trace) -> tuple[list[Counter[RecordValue]], set[int]]:
    """The messages in each state, and the numbers of the variables that hold some."""
    found = [Counter[RecordValue]() for _ in trace.states]
    networks = set()
    for at, variable in enumerate(trace.variables):
        own: list[list[tuple[str, ShownValue]]] = [[] for _ in trace.states]
        for path, values in _find_collections([state[at] for state in trace.states], variable.name):
            for items, value in zip(own, values, strict=True):
                items += ((path, item) for item in _collection_items(value))
        has_receivers = all(any(map(_RECEIVER.fullmatch, _fields(item))) for state in own for _, item in state)
        if any(own) and (has_receivers or _NETWORK.search(variable.name)):
            networks.add(at)
            for counts, state in zip(found, own, strict=True):
                counts.update(_as_message(item, variable.name, path) for path, item in state)
    return found, networks


def _find_collections(values: Sequence[ShownValue], path: str) -> Iterator[tuple[str, Sequence[ShownValue]]]:
    """The sets, queues and bags in a value, each with its `values` in all states. A table of them keeps its size."""
    if not isinstance(first := values[0], _COLLECTIONS):
        return
    tables = [*map(_entries, values)]
    is_queue = isinstance(first, TlaSequence) and any(len(table) != len(tables[0]) for table in tables)
    has_messages = any(any(map(_RECEIVER.fullmatch, _fields(each))) for each in tables[0].values())
    if not tables[0] or is_queue or has_messages or _is_bag(first):
        yield path, values
        return
    for key in tables[0]:
        yield from _find_collections([table.get(key) for table in tables], f"{path}[{show(key)}]")


def _is_bag(value: ShownValue) -> bool:
    return isinstance(value, TlaFunction) and all(type(n) is int and not _is_atom(key) for key, n in value.entries)


def _collection_items(value: ShownValue) -> Iterator[ShownValue]:
    if _is_bag(value):
        yield from (key for key, n in _entries(value).items() if isinstance(n, int) for _ in range(min(n, 9)))
    elif isinstance(value, SetValue | TlaSequence):
        yield from value.items


def _as_message(item: ShownValue, variable: str, path: str) -> RecordValue:
    fields = _fields(item) or {"value": item}
    kind = next((name for name in fields if _KIND.fullmatch(name) and _is_atom(fields[name])), None)
    ends = {end: next(filter(names.fullmatch, fields), None) for end, names in (("from", _SENDER), ("to", _RECEIVER))}
    renamed = {name: end for end, name in ends.items() if name and _is_atom(fields[name])}
    kept = [(renamed.get(name, f"{name} " * (name in ends) or name), x) for name, x in fields.items() if name != kind]
    place = [("in", path)] * (path != variable and "to" not in renamed.values())
    return RecordValue(variable if kind is None else show(fields[kind]).strip('"'), (*kept, *place))


def _with_messages(step: Step, before: Counter[RecordValue], after: Counter[RecordValue]) -> Step:
    """A step receives a message that it removes, or one of its arguments that its own sender could receive."""
    if _COPY.search(step.action):
        return step
    named = (_as_message(value, "", "") for _, value in step.arguments if _fields(value))
    read = (
        x for own in named for x in before if own.name in ("", x.name) and x.fields[: len(own.fields)] == own.fields
    )
    removed = [*(before - after)]
    senders = {dict(each.fields).get("from") for each in after - before} - {None}
    read = (each for each in read if senders <= {dict(each.fields).get("to")} or "to" not in dict(each.fields))
    received = removed[0] if len(removed) == 1 else next(read, None)
    is_lost = len(removed) == 1 and not after - before and _LOSS.search(step.action)
    kind = "lose" if is_lost else step.kind
    return replace(step, kind=kind, received=received, sent=(*(after - before),))


def _with_read_messages(step: Step, trace: Trace, n: int, networks: set[int]) -> Step:
    """Of the reads of the step after state `n`, keep the messages. Those of a step that receives one are uncertain."""
    if step.received is not None or _COPY.search(step.action):
        return replace(step, reads=())
    values = {trace.variables[at].name: trace.states[n][at] for at in networks}
    members = (_member_at(values.get(part.variable), part) for part in step.reads if part.keys)
    return replace(step, reads=tuple(ReadPart(_MESSAGES, (each,)) for each in members if each is not None))


def _with_taken_messages(step: Step, removed: Counter[RecordValue]) -> Step:
    """A step reads all the messages that it removes, if they have one receiver and the step is not a fault."""
    receivers = {dict(each.fields).get("to", dict(each.fields).get("in")) for each in removed}
    if len(removed) < 2 or len(receivers) > 1 or _RESET.search(step.action):
        return step
    return replace(step, reads=tuple(ReadPart(_MESSAGES, (each,)) for each in removed if each != step.received))


def _member_at(value: ShownValue, part: ReadPart) -> RecordValue | None:
    """The last key of a part as a message, if it is in the set that the other keys select."""
    *channel, item = part.keys
    for key in channel:
        value = _entries(value).get(key)
    if not isinstance(value, SetValue) or item not in value.items:
        return None
    return _as_message(item, part.variable, part.variable + "".join(f"[{show(key)}]" for key in channel))


def _drop_uncertain_sends(steps: Sequence[Step]) -> Iterator[Step]:
    """A message is not drawn as waiting if a later step may have read it unseen."""
    received = {each: n for n, step in enumerate(steps) for each in (step.received, *read_messages(step))}
    readers = {step.node: n for n, step in enumerate(steps) if step.received is None}

    def is_clear(message: RecordValue, n: int) -> bool:
        to = dict(message.fields).get("to")
        last = max(readers.values(), default=0) if to is None else readers.get(show(to), 0)
        return received.get(message, 0) > n or last <= n

    return (replace(step, sent=tuple(x for x in step.sent if is_clear(x, n))) for n, step in enumerate(steps))


# --- processes --------------------------------------------------------------------------------------


def _guess_processes(trace: Trace, local: Sequence[int], ends: Sequence[ShownValue]) -> list[ShownValue]:
    domains = [[*_entries(value)] for value in trace.states[0] if all(map(_is_atom, _entries(value)))]
    if counters := _entries(_program_counters(trace, 0)):
        return [*dict.fromkeys((*counters, *ends))]
    if ends:
        return [*dict.fromkeys((*next((x for x in domains if not {*ends}.isdisjoint(x)), ()), *ends))]

    def own_steps(keys: Sequence[ShownValue]) -> int:
        changed = [(_changed_keys(trace, local, n, keys), step) for n, step in enumerate(trace.steps)]
        is_local = all(len(own) < 2 and own <= {x for _, x in step.arguments} for own, step in changed)
        return sum(len(own) for own, _ in changed) * is_local

    return max(filter(own_steps, domains), key=own_steps, default=[])


def _guess_actor(trace: Trace, local: Sequence[int], n: int, step: Step, processes: Sequence[ShownValue]) -> ShownValue:
    """The process that takes the step after state `n`. The first kind of evidence that names only one decides."""
    if step.kind == "lose" or _COPY.search(step.action):
        return None
    before, after = (_entries(_program_counters(trace, each)) for each in (n, n + 1))
    evidence = (
        {value for name, value in step.arguments if name == "self"},
        {key for key, label in before.items() if after.get(key) != label},
        {key for key, label in before.items() if label == TlaLiteral(step.action)},
        {value for name, value in (step.received.fields if step.received else ()) if name == "to"},
        {value for message in step.sent for name, value in message.fields if name == "from"},
        _changed_keys(trace, local, n, processes),
        set() if step.sent else _used_keys(trace, n, processes) & {value for _, value in step.arguments[:1]},
    )
    return next((key for keys in evidence if len(keys) == 1 for key in keys if key in processes), None)


def _assign_actor(step: Step, actor: ShownValue) -> Step:
    """A step gets only the messages that are for its process, or for nobody in particular."""

    def may_get(message: ShownValue) -> bool:
        return isinstance(message, RecordValue) and dict(message.fields).get("to", actor) == actor

    step = replace(step, reads=tuple(part for part in step.reads if may_get(*part.keys)))
    if step.kind != "lose":
        received = step.received if actor is not None or may_get(step.received) else None
        step = replace(step, kind="on" if received or step.reads else "action", received=received)
    if actor is None:
        return replace(step, arguments=())
    return replace(step, action=f"{_ROLE}.{step.action}", node=show(actor))


def _program_counters(trace: Trace, n: int) -> ShownValue:
    return next((value for x, value in zip(trace.variables, trace.states[n], strict=True) if x.name == "pc"), None)


def _used_keys(trace: Trace, n: int, keys: Sequence[ShownValue]) -> set[ShownValue]:
    """Those whose entries the step after state `n` reads or changes, in any function that is only about these keys."""
    tables = zip(trace.variables, map(_entries, trace.states[0]), strict=True)
    names = {variable.name for variable, table in tables if table and table.keys() <= {*keys}}
    read = {key for part in trace.steps[n].reads if part.variable in names for key in part.keys[:1]}
    return read | _changed_keys(trace, range(len(trace.variables)), n, keys)


def _changed_keys(trace: Trace, variables: Sequence[int], n: int, keys: Sequence[ShownValue]) -> set[ShownValue]:
    """Those whose entries the step after state `n` changes, in the `variables` that are only about these keys."""
    tables = ((_entries(trace.states[n][at]), _entries(trace.states[n + 1][at])) for at in variables)
    own = ((old, new) for old, new in tables if old.keys() == new.keys() <= {*keys})
    return {key for old, new in own for key in old if old[key] != new[key]}


def _entries(value: ShownValue) -> Mapping[ShownValue, ShownValue]:
    if isinstance(value, TlaSequence):
        return dict(enumerate(value.items, 1))
    return dict(value.entries) if isinstance(value, TlaFunction) else {}


def _fields(value: ShownValue) -> dict[str, ShownValue]:
    return value.fields if isinstance(value, TlaFunction) else {}


def _is_atom(value: ShownValue) -> bool:
    return isinstance(value, int | str | TlaLiteral)
