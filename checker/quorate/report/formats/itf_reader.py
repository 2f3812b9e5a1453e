"""The trace in a file that `itf` has written.

ITF has no types. So a bag outside of the network becomes a map, and each sequence starts at index 1. The file also
lacks the step that closes a loop, so the trace is always a finite one. A string of TLA+ with the name of a model value
becomes that model value.
"""

from dataclasses import replace
from typing import Any

from quorate.report.formats.json import NotAVerdict, decode, trace_from_json, trace_to_json
from quorate.verdict import BagValue, MapValue, RecordValue, SeqValue, SetValue, ShownValue, Step, Trace, Variable
from quorate.verdict.threads import ProcessEvent, ThreadData
from quorate.verdict.values import TlaFunction, TlaLiteral, TlaSequence

_ENDS = {"sender": "from", "receiver": "to"}


def is_itf(data: object) -> bool:
    return isinstance(data, dict) and "vars" in data and "states" in data


def read_itf(data: Any) -> Trace:
    """The trace of a document. Raises NotAVerdict if it is damaged, or from another tool."""
    try:
        trace = _Reader(data).trace()
        trace_from_json(trace_to_json(trace))  # this checks all types
    except NotAVerdict:
        raise
    except KeyError as error:
        raise NotAVerdict(f"it is not ITF as `--itf` writes it: {error} is missing") from None
    except LookupError, TypeError, ValueError, AttributeError:
        raise NotAVerdict("it is not ITF as `--itf` writes it, with a description of each step") from None
    return trace


def continuation_sentence(data: object) -> str:
    """A sentence on how the run of a document goes on after its trace. Empty for a finite run."""
    match data:
        case {"loop": int(start), "states": list(states)} if start == len(states) - 1:
            return "The run stays in this state forever."
        case {"loop": int(start)}:
            return f"One more step returns to the state after step {start}, and this loop repeats forever."
        case {"#meta": {"kind": "liveness"}}:
            return "The run does not end here, but the file does not say which steps repeat."
        case _:
            return ""


class _Reader:
    def __init__(self, data: Any) -> None:
        self.data = data
        self.steps = [state["#meta"] for state in data["states"][1:]]
        renamed = data["#meta"]["renamed"] if "renamed" in data["#meta"] else _infer_renamed_fields(self.steps)
        self.ends = {(tag, end) for tag, ends in renamed.items() for end in ends}
        """The fields that stand for `from` and `to`, each with the name of its message."""
        self.model_values = data["#meta"].get("model_values")

    def trace(self) -> Trace:
        states, described = self.data["states"], self.data["#meta"]["variables"]
        variables = tuple(_read_variable(name, described[name]) for name in self.data["vars"])
        columns = [_restore_map_kinds(v, [self.value(state[v.name]) for state in states]) for v in variables]
        rows = tuple(tuple(column[n] for column in columns) for n in range(len(states)))
        constants = tuple((name, self.value(states[0][name])) for name in self.data.get("params", ()))
        return Trace(variables, rows, tuple(map(self.step, self.steps)), constants)

    def step(self, meta: Any) -> Step:
        arguments = tuple((name, self.value(value)) for name, value in meta["picks"].items())
        received = self.read_record(meta["received"]) if "received" in meta else None
        sent = tuple(map(self.read_record, meta.get("sent", ())))
        event = decode(ProcessEvent, meta["process"]) if "process" in meta else None
        return Step(meta["action"], meta["kind"], arguments, meta.get("node"), received, sent, process=event)

    def read_record(self, data: Any) -> RecordValue:
        tag, fields = data["tag"], data["value"].items()
        return RecordValue(tag, tuple((_ENDS[k] if (tag, k) in self.ends else k, self.value(v)) for k, v in fields))

    def value(self, data: object) -> ShownValue:
        if self.model_values is not None and (own := self.read_tla_value(data)) is not None:
            return own
        match data:
            case "none":
                return None
            case bool() | int() | str():
                return data
            case list(items):
                return SeqValue(tuple(map(self.value, items)))
            case {"#bigint": str(digits)}:
                return int(digits)
            case {"#set": list(items)}:
                return SetValue(tuple(map(self.value, items)))
            case {"#map": list(pairs)}:
                return MapValue(tuple((self.value(key), self.value(value)) for key, value in pairs))
            case _:
                return self.read_record(data)

    def read_tla_value(self, data: object) -> ShownValue:
        """A value of a module. None for a number or a set, which is read as in a spec."""
        match data:
            case bool() | str():
                return data if data in self.model_values else TlaLiteral(data)
            case list(items):
                return TlaSequence(tuple(map(self.value, items)))
            case {"#map": list(pairs)}:
                return TlaFunction(tuple((self.value(key), self.value(value)) for key, value in pairs))
            case dict() if not data.keys() & {"#bigint", "#set"}:
                return TlaFunction(tuple((TlaLiteral(name), self.value(value)) for name, value in data.items()))
        return None


def _infer_renamed_fields(steps: list[Any]) -> dict[str, list[str]]:
    """For an older file: the renamed fields of received messages. Their events name the declared fields."""
    return {
        message["tag"]: [end for end in _ENDS if f"{end}: " not in step["event"] and _ENDS[end] not in message["value"]]
        for step in steps
        if (message := step.get("received"))
    }


def _read_variable(name: str, meta: Any) -> Variable:
    thread = decode(ThreadData, meta["thread"]) if "thread" in meta else None
    return Variable(name, meta["role"], meta["network"], meta["ghost"], meta.get("arbitrary", False), thread)


def _restore_map_kinds(variable: Variable, values: list[ShownValue]) -> list[ShownValue]:
    """The values of a variable in all states. A map whose keys change is a bag of messages, or else sparse."""
    maps = [value for value in values if isinstance(value, MapValue)]
    if len(maps) == len(values) and len({tuple(key for key, _ in each.entries) for each in maps}) == 1:
        return values
    return [_as_bag_or_sparse_map(variable, value) if isinstance(value, MapValue) else value for value in values]


def _as_bag_or_sparse_map(variable: Variable, value: MapValue) -> ShownValue:
    copies = tuple((key, n) for key, n in value.entries if isinstance(n, int))
    return BagValue(copies) if variable.network and len(copies) == len(value.entries) else replace(value, sparse=True)
