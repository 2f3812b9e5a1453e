"""Conversion of verdicts and traces to JSON documents and back.

Every dataclass of `verdict` becomes an object with the same field names. The schema is docs/verdict.schema.json.

msgspec cannot decode them, because enums are stored by name, and traces and values have forms of their own.
"""

import dataclasses
import json
import math
import types
import typing
from collections.abc import Mapping
from enum import Enum
from typing import Any

from quorate.report.formats.ordered_nodes import MEMBER, number_text, with_named_nodes, with_node_places
from quorate.report.formats.tla_notation import field_types, model_values, quote_ambiguous_strings, restore_notation
from quorate.report.results import Report, Result, verdict_result
from quorate.source import Diagnostic, Span
from quorate.verdict import (
    BagValue,
    MapValue,
    RecordValue,
    SeqValue,
    SetValue,
    ShownValue,
    Step,
    Trace,
    Variable,
    Verdict,
    value_from_json,
    value_to_json,
)
from quorate.verdict.notes import gap_note
from quorate.verdict.values import NodeName, TlaLiteral

FORMAT = "quorate.verdicts"
VERSION = 1
BRIEF_FORMAT = "quorate.brief"

JsonObject = dict[str, Any]


class NotAVerdict(ValueError):
    """Raised for JSON that is not a document, verdict or trace of this format; the message gives the reason."""


# --- to JSON ----------------------------------------------------------------------------------------


def report_to_json(report: Report) -> JsonObject:
    """A report as one JSON value: its results, their verdicts in order, and all diagnostics."""
    verdicts = [r.verdict for r in report.results if r.verdict is not None]
    numbers = iter(range(len(verdicts)))
    return {
        "format": FORMAT,
        "version": VERSION,
        "tool": report.version,
        "exit_code": report.exit_code,
        "results": [_result_to_json(r, None if r.verdict is None else next(numbers)) for r in report.results],
        "verdicts": [verdict_to_json(v) for v in verdicts],
        "diagnostics": diagnostics_to_json(report),
    }


def diagnostics_to_json(report: Report) -> list[JsonObject]:
    """The errors and warnings of a report, each once."""
    diagnostics = [d for r in report.results for d in r.diagnostics] + list(report.warnings)
    return [diagnostic_to_json(d) for d in dict.fromkeys(diagnostics)]


def _result_to_json(result: Result, number: int | None) -> JsonObject:
    """A result. Its verdict is an index into the verdicts of the document."""
    return {
        "file": result.file,
        "name": result.name,
        "kind": result.kind,
        "outcome": result.outcome.name.lower(),
        "message": result.message,
        "cached": result.cached,
        "known": list(result.known),
        "digest": result.digest,
        "verdict": number,
        "checklist": [
            {"name": each.item.name, "standing": encode(each.standing), "assurance": encode(each.assurance)}
            for each in result.entries
        ],
    }


def verdict_to_json(verdict: Verdict) -> JsonObject:
    """One complete verdict; `verdict_from_json` is the inverse."""
    optional = ("contributions", "view", "assumes_view", "coverage", "agenda", "error_free", "scope", "is_large")
    later = ("left_out", "error_free_but_liveness", "is_safe_without_ranges", "look", "accepts_sample")
    of_modules = ("depth_limit", "unconfigured", "stale_translations")
    names = model_values(verdict)
    members = encode(quote_ambiguous_strings(verdict, names) if names else verdict)
    members = {name: value for name, value in members.items() if value or name not in (*optional, *later, *of_modules)}
    return with_node_places(members) if names is None else members | {"model_values": names}


def trace_to_json(trace: Trace) -> JsonObject:
    """A trace. Each state is an object that maps full names of variables (`Role.field`) to their values."""
    names = [v.full_name for v in trace.variables]
    return {
        "variables": encode(trace.variables),
        "constants": encode(trace.constants),
        "states": [dict(zip(names, map(value_to_json, state), strict=True)) for state in trace.states],
        "steps": encode(trace.steps),
        "loop_from": trace.loop_from,
        **({} if trace.repeats is None else {"repeats": encode(trace.repeats)}),
        **({"watched": encode(trace.watched)} if trace.watched else {}),
        **({"key_steps": encode(trace.key_steps)} if trace.key_steps else {}),
    }


def diagnostic_to_json(diagnostic: Diagnostic) -> JsonObject:
    """A diagnostic with its place in numbers, for editors and CI systems."""
    fixes = [
        {
            "title": fix.title,
            "safe": fix.safe,
            "edits": [{"place": _span_to_json(edit.span), "text": edit.text} for edit in fix.edits],
        }
        for fix in diagnostic.fixes
    ]
    return {
        "code": diagnostic.code,
        "severity": diagnostic.severity.value,
        "message": diagnostic.message,
        "hint": diagnostic.help,
        "place": None if diagnostic.span is None else _span_to_json(diagnostic.span),
        **({"may_change_meaning": True} if diagnostic.may_change_meaning else {}),
        **({"fixes": fixes} if fixes else {}),
    }


def _span_to_json(span: Span) -> JsonObject:
    span = span.as_written
    return {
        "file": span.source.name,
        "line": span.line,
        "column": span.column,
        "end_line": span.end_line,
        "end_column": span.end_column,
    }


def encode(data: Any) -> Any:
    match data:
        case RecordValue() | SetValue() | BagValue() | SeqValue() | MapValue() | TlaLiteral():
            return value_to_json(data)
        case Trace():
            return trace_to_json(data)
        case Enum():
            return data.name.lower()
        case NodeName():
            return number_text(data)
        case str():
            return str(data)  # the text of a note has a class of its own
        case tuple():
            return [encode(item) for item in data]
        case _ if dataclasses.is_dataclass(data):
            skipped = _unstored_fields(data)
            members = {f.name: encode(getattr(data, f.name)) for f in dataclasses.fields(data) if f.name not in skipped}
            members |= {"not_covered": list(data.not_covered)} if isinstance(data, Verdict) else {}
            return {name: value for name, value in members.items() if value or name not in ("open_run", "not_covered")}
        case _:
            return data


def _unstored_fields(data: object) -> tuple[str, ...]:
    match data:
        case Step(process=event):
            return ("body", "reads") if event else ("body", "reads", "process")
        case Variable(thread=None):
            return ("thread",)
        case _:
            return ()


# --- from JSON --------------------------------------------------------------------------------------


def read_results(data: object) -> tuple[Result, ...]:
    """The results of a document that have a verdict, with their files. Raises NotAVerdict."""
    found = read_document(data)
    if isinstance(found, Trace):
        return ()
    files: dict[int, str] = {}
    match data:
        case {"results": list(results)}:
            for each in results:
                match each:
                    case {"verdict": int(number), "file": str(file)}:
                        files[number] = file
    return tuple(verdict_result(verdict, files.get(i, "")) for i, verdict in enumerate(found))


def read_outcomes(data: object) -> tuple[tuple[Result, ...], int]:
    """All results of a document as the command that wrote it has judged them, and its exit code. Raises NotAVerdict."""
    match data, read_document(data):
        case {"results": list(results), "exit_code": int(code)}, tuple(verdicts):
            return tuple(_result_from_json(each, dict(enumerate(verdicts))) for each in results), code
        case _:
            return read_results(data), 0


def _result_from_json(data: Any, verdicts: dict[int, Verdict]) -> Result:
    fields, names = _require_object(data, "result"), ("file", "name", "kind", "outcome", "message", "known")
    members = {name: _decode(field_types(Result)[name], fields.get(name), name) for name in names}
    return Result(**members, verdict=verdicts.get(_decode(int | None, fields.get("verdict"), "verdict")))


def read_document(data: object) -> tuple[Verdict, ...] | Trace:
    """The verdicts of a document, a single verdict, or a single trace. Raises NotAVerdict for anything else."""
    match data:
        case {"format": name} if name != FORMAT:
            raise NotAVerdict(f"`format` must be {FORMAT!r}, got {name!r}")
        case {"format": _, "version": version} if version != VERSION:
            raise NotAVerdict(f"`version` is {version}, but this program reads version {VERSION}")
        case {"format": _, "verdicts": list(verdicts)}:
            return tuple(map(verdict_from_json, verdicts))
        case {"states": _, "steps": _, "variables": _}:
            return trace_from_json(data)
        case {"assurance": _, "properties": _}:
            return (verdict_from_json(data),)
        case _:
            raise NotAVerdict("the document has neither verdicts nor a trace")


def verdict_from_json(data: Any) -> Verdict:
    """The inverse of `verdict_to_json`; raises NotAVerdict on anything else."""
    verdict = decode(Verdict, data)
    if "model_values" not in data:
        return verdict
    names = _decode(tuple[str, ...], data["model_values"], "model_values")
    try:
        return restore_notation(verdict, names)
    except json.JSONDecodeError as error:
        raise NotAVerdict(f"not a string of TLA+: {error.doc!r}") from None


def decode[T](kind: type[T], data: Any) -> T:
    """The inverse of `encode` for a class of `verdict`; raises NotAVerdict on anything else."""
    found = _decode(kind, _restore_nodes(data), kind.__name__.lower())
    assert isinstance(found, kind)
    return found


def trace_from_json(data: Any) -> Trace:
    """The inverse of `trace_to_json`; raises NotAVerdict on anything else."""
    fields = _require_object(_restore_nodes(data), "trace")
    variables: tuple[Variable, ...] = _decode(field_types(Trace)["variables"], fields.get("variables"), "variables")
    steps = _decode(field_types(Trace)["steps"], fields.get("steps"), "steps")
    constants = _decode(field_types(Trace)["constants"], fields.get("constants"), "constants")
    states = _decode(tuple[Any, ...], fields.get("states"), "states")
    if len(states) != len(steps) + 1:
        raise NotAVerdict(f"a trace of {len(steps)} steps has {len(steps) + 1} states, not {len(states)}")
    found = tuple(_decode_state(state, variables) for state in states)
    for variable, values in zip(variables, zip(*found, strict=True), strict=True):
        if variable.role is not None and len(set(map(_map_keys, values))) > 1:
            raise NotAVerdict(f"{variable.full_name!r} has different nodes in different states")
    loop_from: int | None = _decode(int | None, fields.get("loop_from"), "loop_from")
    if loop_from is not None and not 0 <= loop_from <= len(steps):
        raise NotAVerdict(f"`loop_from` is {loop_from}, but the last state is {len(steps)}")
    if loop_from is not None and found[loop_from] != found[-1]:
        raise NotAVerdict(f"`loop_from` is {loop_from}, but the last state differs from state {loop_from}")
    repeats = _decode(field_types(Trace)["repeats"], fields.get("repeats"), "repeats")
    if repeats is not None and (loop_from is not None or not 0 <= repeats.start < len(steps)):
        raise NotAVerdict(f"`repeats` starts at state {repeats.start}, which is not before a step, or beside a loop")
    watched = _decode(field_types(Trace)["watched"], fields.get("watched", []), "watched")
    if any(len(each.values) != len(states) for each in watched):
        raise NotAVerdict("a watched expression must have one value for each state")
    key_steps = _decode(field_types(Trace)["key_steps"], fields.get("key_steps", []), "key_steps")
    if not all(1 <= n <= len(steps) for n in key_steps):
        raise NotAVerdict(f"`key_steps` must have numbers of steps, from 1 to {len(steps)}")
    return Trace(variables, found, steps, constants, loop_from, repeats, watched, key_steps)


def _restore_nodes(data: Any) -> Any:
    if not isinstance(data, dict) or MEMBER not in data:
        return data
    places = _require_object(data[MEMBER], MEMBER)
    return with_named_nodes(data, {prefix: _decode(tuple[str, ...], each, MEMBER) for prefix, each in places.items()})


def _map_keys(value: ShownValue) -> tuple[ShownValue, ...]:
    return tuple(key for key, _ in value.entries) if isinstance(value, MapValue) else ()


def _decode_state(data: Any, variables: tuple[Variable, ...]) -> tuple[ShownValue, ...]:
    values = _require_object(data, "state")
    if missing := [v.full_name for v in variables if v.full_name not in values]:
        raise NotAVerdict(f"a state has no value for {missing[0]!r}")
    return tuple(_decode_value(values[v.full_name]) for v in variables)


def _decode(hint: Any, data: Any, what: str) -> Any:
    """The value, decoded as the type `hint`. Error messages name it `what`."""
    if hint == ShownValue:
        return _decode_value(data)
    if hint is Any:
        return data
    arguments = typing.get_args(hint)
    match typing.get_origin(hint):
        case types.UnionType | typing.Union:  # always X | None; the union `ShownValue` is handled above
            return None if data is None else _decode(arguments[0], data, what)
        case typing.Literal:
            return _require_one_of(arguments, data, what)
        case builtin if builtin is tuple and arguments[-1] is ...:
            return tuple(_decode(arguments[0], item, what) for item in _require_array(data, what))
        case builtin if builtin is tuple:
            items = _require_array(data, what)
            if len(items) != len(arguments):
                raise NotAVerdict(f"{what}: {items!r} must have {len(arguments)} items")
            return tuple(_decode(each, item, what) for each, item in zip(arguments, items, strict=True))
        case _:
            return _decode_class(hint, data, what)


def _decode_class(class_: type, data: Any, what: str) -> Any:
    if class_ is Trace:
        return trace_from_json(data)
    if class_ is Verdict:
        verdict = _decode_fields(Verdict, _require_object(data, what))
        gaps = _decode(tuple[str, ...], data.get("not_covered", []), "not_covered")
        return dataclasses.replace(verdict, notes=tuple(gap_note(x) if x in gaps else x for x in verdict.notes))
    if class_ is RecordValue:
        value = _decode_value(data)
        if not isinstance(value, RecordValue):
            raise NotAVerdict(f"{what}: {data!r} is not a message")
        return value
    if issubclass(class_, Enum):
        return class_[_require_one_of(tuple(member.name.lower() for member in class_), data, what).upper()]
    if dataclasses.is_dataclass(class_):
        return _decode_fields(class_, _require_object(data, what))
    if class_ is float and type(data) in (int, float):
        return _require_finite(data, what)
    if (str if isinstance(data, str) else type(data)) is not class_:  # isinstance would accept a bool as an int
        raise NotAVerdict(f"{what}: {data!r} is not of type {class_.__name__}")
    return data


def _require_finite(data: float, what: str) -> float:
    try:
        number = float(data)
    except OverflowError:
        number = math.inf
    if not math.isfinite(number):
        raise NotAVerdict(f"{what}: the number is too large")
    return number


def _decode_fields(class_: type, data: Mapping[str, Any]) -> Any:
    """The decoded dataclass. Fields with a default may be missing, as in files of earlier releases."""
    values = {}
    for field in dataclasses.fields(class_):
        if field.name in data:
            values[field.name] = _decode(field_types(class_)[field.name], data[field.name], field.name)
        elif field.default is dataclasses.MISSING and field.default_factory is dataclasses.MISSING:
            raise NotAVerdict(f"{field.name!r} is missing")
    return class_(**values)


def _decode_value(data: Any) -> ShownValue:
    try:
        return value_from_json(data)
    except (ValueError, TypeError) as error:
        raise NotAVerdict(str(error)) from None


def _require_one_of(known: tuple[Any, ...], data: Any, what: str) -> Any:
    if data not in known:
        raise NotAVerdict(f"{what}: {data!r} must be one of {', '.join(map(str, known))}")
    return data


def _require_array(data: Any, what: str) -> list[Any]:
    if not isinstance(data, list):
        raise NotAVerdict(f"{what}: {data!r} is not a list")
    return data


def _require_object(data: Any, what: str) -> Mapping[str, Any]:
    if not isinstance(data, dict):
        raise NotAVerdict(f"{what}: {data!r} is not an object")
    return data
