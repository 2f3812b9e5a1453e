"""The events of a history as operations of a model, with an error for each way in which they do not fit it."""

import sys
from collections.abc import Hashable, Iterable, Iterator
from operator import attrgetter
from typing import Any

from quorate.history.models import MODELS, TRANSACTIONAL
from quorate.history.objects.base import ObjectModel
from quorate.history.operations import Operation, freeze_event_value, pair_events
from quorate.history.read.events import NO_KEY, ClientEvent, error_at
from quorate.history.values import show_key, untag
from quorate.source import SpecError, did_you_mean

_WITHOUT_ARGUMENT = ("read", "dequeue", "drain", "acquire", "release")


def parse_operations(events: Iterable[ClientEvent], model: str, of: ObjectModel) -> list[Operation]:
    """The operations in the order of their invocations. Raises SpecError."""
    keyed = MODELS[model][1]
    events = (
        _require_known_operations(events, model)
        if keyed
        else _require_single_object(_require_known_operations(events, model), model)
    )
    found = []
    for begin, end, invocation, completion in pair_events(events):
        if completion.type == "fail":
            continue
        is_known = completion.type == "ok"
        key, value = _key_and_value(invocation, keyed)
        other, result = _key_and_value(completion, keyed) if is_known else (key, value)
        if key != other:
            hint = f"the operation was invoked with key {show_key(key)}"
            raise error_at(completion, "the result is for another key", hint)
        f = sys.intern(invocation.f)
        try:
            found.append(
                of.parse_operation(
                    Operation(invocation.process, f, key, value, result, begin, end if is_known else None)
                )
            )
        except ValueError as error:
            raise error_at(completion if is_known else invocation, str(error), code="Q1006") from None
    found.sort(key=attrgetter("begin"))
    return of.expand_operations(found)


def _require_known_operations(events: Iterable[ClientEvent], model: str) -> Iterator[ClientEvent]:
    names = tuple(MODELS[model][0].operations)  # `f` may not be hashable
    for event in events:
        if event.f not in names and event.type != "info":
            raise _unknown_operation_error(event, model)
        yield event


def _unknown_operation_error(event: ClientEvent, model: str) -> SpecError:
    f, own = event.f, MODELS[model][0].operations
    others = TRANSACTIONAL if f in ("txn", None) else [n for n, (of, _) in MODELS.items() if str(f) in of.operations]
    use = "use " + " or ".join(f"`--model {name}`" for name in others)
    if not isinstance(f, str):
        hint = f"for transactions, {use}" if others else None
        return error_at(event, "the event has no `f`, the name of its operation", hint)
    use += " with `--consistency eventual`" if f == "broadcast" else ""
    hint = use if others else did_you_mean(f, own) or f"it has {', '.join(sorted(own))}"
    return error_at(event, f"the model `{model}` has no operation `{f}`", hint, "Q1006")


def _require_single_object(events: Iterable[ClientEvent], model: str) -> Iterator[ClientEvent]:
    """The events, if they are about one object. A pair can also be a value, so it must clearly be `[key, value]`."""
    only_key, all_pairs = NO_KEY, True
    for event in events:
        if event.type == "invoke":
            only_key = event.key if only_key is NO_KEY else only_key
            all_pairs = all_pairs and _is_pair(event.value)
            if event.key not in (NO_KEY, only_key) or (all_pairs and _looks_keyed(event.f, *untag(event.value))):
                keyed = [name for name, (of, keyed) in MODELS.items() if keyed and type(of) is type(MODELS[model][0])]
                hint = f"use `--model {keyed[0]}`" if keyed else "put the events of each key into their own file"
                raise error_at(event, f"these events have keys, but the model `{model}` is one object", hint, "Q1006")
        yield event


def _looks_keyed(f: str, first: Any, second: Any) -> bool:
    if first is None or _is_pair(first):
        return False
    return _is_pair(second) if f == "cas" else f in _WITHOUT_ARGUMENT and second is None


def _is_pair(value: Any) -> bool:
    return isinstance(value := untag(value), (list, tuple)) and len(value) == 2


def _key_and_value(event: ClientEvent, keyed: bool) -> tuple[Hashable, Hashable]:
    if not keyed:
        return None, freeze_event_value(event, event.value)
    if event.key is not NO_KEY:
        return freeze_event_value(event, event.key), freeze_event_value(event, event.value)
    if not _is_pair(event.value):
        hint = "for a single object without a key, use `--model register` or `--model list`"
        raise error_at(event, "the value must be a pair `[key, value]`", hint)
    key, value = untag(event.value)
    return freeze_event_value(event, key), freeze_event_value(event, value)
