"""The requests of clients: Maelstrom's workloads, whose history is checked, and calls of the spec's actions."""

import random
from collections.abc import Callable, Mapping
from typing import Any

from quorate.harness.system import Groups, option_error
from quorate.language import ir
from quorate.source import did_you_mean
from quorate.support.frozen import frozen

type Json = dict[str, Any]

MOST_ADDED = 4
"""The greatest amount that a request adds to a counter."""

_DEFINITE_ERRORS = (1, 10, 11, 12, 14, 20, 21, 22, 30)
"""Maelstrom's codes for a request that has had no effect, and never will."""

_NO_SUCH_KEY = 20
_ARGUMENTS = ("value", "delta", "element", "message")
_RESULTS: Mapping[str, tuple[type, str]] = {"counter": (int, "an integer"), "set": (list, "an array")}
"""The type that the result of a read must have, by model, unless it is null."""


@frozen
class Workload:
    """Requests for an object of `quorate history`, with the `model` and `level` by which they are judged.

    `members` has the members of each type of request. `draw` returns a request, for which it gets a number that is new
    in the run. `last` is the request that each node gets after the calm phase, and `result` the member of its reply.
    `change` returns a request that changes the object, and that a working service cannot refuse for good.
    """

    model: str
    level: str
    members: Mapping[str, set[str]]
    draw: Callable[[random.Random, int], Json]
    last: Json
    result: str = "value"
    change: Callable[[int], Json] | None = None

    def invocation(self, client: str, request: Json) -> Json:
        """Return the event of the history for a request."""
        value = next((request[name] for name in _ARGUMENTS if name in request), None)
        value = [request["from"], request["to"]] if request["type"] == "cas" else value
        key = {"key": request["key"]} if "key" in request else {}
        return {"process": client, "type": "invoke", "f": request["type"], **key, "value": value}

    def completion(self, client: str, request: Json, reply: Json) -> Json:
        """Return the event of the history for a reply. Raises ValueError if the reply does not fit the request."""
        event, kind = self.invocation(client, request), request["type"]
        if reply["type"] == "error":
            if reply.get("code") == _NO_SUCH_KEY and kind == "read" and "key" in request:
                return event | {"type": "ok"}
            return event | {"type": "fail" if reply.get("code") in _DEFINITE_ERRORS else "info"}
        if reply["type"] != f"{kind}_ok":
            raise ValueError(f"the reply to `{kind}` must have the type `{kind}_ok` or `error`")
        if kind != self.last["type"]:
            return event | {"type": "ok"}
        if self.result not in reply:
            raise ValueError(f"the reply to `{kind}` must have the member `{self.result}`")
        needed, name = _RESULTS.get(self.model, (None, ""))
        if needed and reply[self.result] is not None and type(reply[self.result]) is not needed:
            raise ValueError(f"the member `{self.result}` of the reply to `{kind}` must be {name}")
        return event | {"type": "ok", "value": reply[self.result]}


def _write(number: int) -> Json:
    return {"type": "write", "value": number, "key": 0}


def _draw_register_request(rng: random.Random, number: int) -> Json:
    write = _write(number)
    swap = {"type": "cas", "from": max(1, number - rng.randint(1, 4)), "to": number}
    return {**rng.choice([{"type": "read"}, {"type": "read"}, write, write, swap]), "key": 0}


def _with_reads(draw: Callable[[random.Random, int], Json]) -> Callable[[random.Random, int], Json]:
    """Return a `draw` of which each fourth request is a read. The last writes take the numbers of these reads."""
    return lambda rng, number: _READ if number % 4 == 2 else draw(rng, number)


def _counter(*amounts: int) -> Workload:
    members = {"add": {"delta"}, "read": set[str]()}

    def add(delta: int) -> Json:
        return {"type": "add", "delta": delta}

    draw = _with_reads(lambda rng, _: add(rng.choice(amounts)))
    return Workload("counter", "eventual", members, draw, _READ, change=lambda _: add(1))


def _growing_set(add: str, member: str, result: str) -> Workload:
    members = {add: {member}, "read": set[str]()}

    def change(number: int) -> Json:
        return {"type": add, member: number}

    return Workload("set", "eventual", members, _with_reads(lambda _, number: change(number)), _READ, result, change)


_READ, _GENERATE = {"type": "read"}, {"type": "generate"}
_OF_REGISTERS = {"read": {"key"}, "write": {"key", "value"}, "cas": {"key", "from", "to"}}
WORKLOADS: Mapping[str, Workload] = {
    "lin-kv": Workload("kv", "linearizable", _OF_REGISTERS, _draw_register_request, {**_READ, "key": 0}, change=_write),
    "g-counter": _counter(*range(MOST_ADDED + 1)),
    "pn-counter": _counter(*range(-5, MOST_ADDED + 1)),
    "g-set": _growing_set("add", "element", "value"),
    "broadcast": _growing_set("broadcast", "message", "messages"),
    "unique-ids": Workload("generator", "linearizable", {"generate": set()}, lambda *_: _GENERATE, _GENERATE, "id"),
}


def find_workload(name: str | None) -> Workload | None:
    """Raises SpecError (Q1400)."""
    if name is not None and name not in WORKLOADS:
        raise option_error(f"there is no workload `{name}`", f"the workloads are {', '.join(WORKLOADS)}")
    return None if name is None else WORKLOADS[name]


def find_action(spec: ir.Spec, name: str) -> ir.ActionDecl:
    """Return the action of a role that clients call by this name. Raises SpecError (Q1400)."""
    actions = [each for each in spec.actions if each.role and each.kind in ("action", "timeout") and not each.origin]
    matches = [each for each in actions if name in (each.name, each.qualified)]
    if len(matches) > 1:
        raise option_error(f"several roles have an action `{name}`", f"write `--call {matches[0].qualified}`")
    if not matches:
        names = [each.name for each in actions]
        hint = did_you_mean(name, names) or f"the actions of its roles are {', '.join(names) or 'none'}"
        raise option_error(f"no role of `{spec.name}` has an action `{name}`", hint)
    return matches[0]


def draw_arguments(
    spec: ir.Spec,
    action: ir.ActionDecl,
    groups: Groups,
    rng: random.Random,
    number: int,
    choose_element: Callable[[str, str], str] = lambda _, new: new,
) -> Json:
    """Return values for the parameters that a client can choose.

    `choose_element` gets a sort that has no nodes and a new element, and returns this or an earlier one.
    """
    arguments: Json = {}
    for parameter in action.parameters[1:]:
        match parameter.type:
            case _ if parameter.domain is not None or parameter.name == "type":
                pass
            case ir.Sort(name) | ir.Order(name) if name in groups:
                arguments[parameter.name] = rng.choice(groups[name])
            case ir.Sort(name):
                arguments[parameter.name] = choose_element(name, f"{parameter.name}{number}")
            case ir.Bool():
                arguments[parameter.name] = rng.random() < 0.5
            case ir.Enum(name):
                arguments[parameter.name] = rng.choice(next(each.values for each in spec.enums if each.name == name))
            case ir.Range(ir.Const(value=low), ir.Const(value=high)) if low <= high:
                arguments[parameter.name] = rng.randint(low, high)
    return arguments
