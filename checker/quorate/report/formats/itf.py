"""Traces in the Informal Trace Format (Apalache's ADR 15), which other tools can read and display.

Numbers are `#bigint`, sets `#set` and maps `#map`. A bag is a map to numbers. A record or message is a variant whose
tag is its name. `none`, elements of sorts and enumerators are strings. The fields `from` and `to` of a message are
named `sender` and `receiver`. The `#meta` objects contain everything else: property, clauses, actions, messages,
digest, and the fields that were `renamed` in this way.

A record of TLA+ is an object. Its strings and its `model_values` are strings.
"""

import json
import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from hashlib import blake2b
from typing import Any, assert_never

from quorate.report.formats.json import JsonObject, encode
from quorate.report.formats.step_names import stored_event
from quorate.report.formats.tla_notation import model_values
from quorate.report.results import Report, Result
from quorate.support.frozen import frozen
from quorate.verdict import (
    BagValue,
    Clause,
    MapValue,
    Place,
    RecordValue,
    SeqValue,
    SetValue,
    ShownValue,
    Status,
    Step,
    Trace,
)
from quorate.verdict.values import TlaFunction, TlaLiteral, stored_node, stored_text

DESCRIPTION = "https://apalache-mc.org/docs/adr/015adr-trace.html"

_LONGEST_NAME = 200  # most systems allow 255 bytes

_ENDS = {"from": "sender", "to": "receiver"}


@frozen
class ExportedTrace:
    """A trace and the property that it is `about`, as a violation, a witness, or a counterexample to induction."""

    result: Result
    trace: Trace
    about: str
    kind: str
    status: str
    clauses: tuple[Clause, ...]
    sizes: tuple[tuple[str, str], ...]
    number: int = 1
    """Its position among the traces of a report that would have the same file name."""

    @property
    def file_name(self) -> str:
        """The name of the file for this trace, short enough for all file systems."""
        spec = self.result.verdict.spec if self.result.verdict is not None else "spec"
        words = (spec, self.result.name, self.about)
        name = "-".join(re.sub(r"[^\w.]+", "_", word) for word in words)
        if len(name) > _LONGEST_NAME:
            name = f"{name[:_LONGEST_NAME]}-{blake2b(name.encode(), digest_size=8).hexdigest()}"
        return f"{name}.itf.json" if self.number == 1 else f"{name}-{self.number}.itf.json"


def exported_traces(report: Report, witnesses: frozenset[str] = frozenset()) -> tuple[ExportedTrace, ...]:
    """All counterexamples, expected or not, and the witnesses requested by name."""
    traces, seen = [], Counter[str]()
    for shown in (shown for result in report.results for shown in _traces(result, witnesses)):
        name = shown.file_name.casefold()  # some file systems ignore case
        seen[name] += 1
        traces.append(replace(shown, number=seen[name]))
    return tuple(traces)


def _traces(result: Result, witnesses: frozenset[str]) -> Iterator[ExportedTrace]:
    verdict = result.verdict
    if verdict is None:
        return
    for p in verdict.properties:
        if p.trace is not None and p.status in (Status.VIOLATED, Status.UNKNOWN):
            yield ExportedTrace(result, p.trace, p.name, p.kind, "violation", p.clauses, verdict.sizes_of(p))
        elif p.trace is not None and p.name in witnesses:
            yield ExportedTrace(result, p.trace, p.name, p.kind, "ok", p.clauses, verdict.sizes)
    for o in verdict.obligations:
        if o.failure is not None:
            clauses = () if o.failure.clause is None else (o.failure.clause,)
            yield ExportedTrace(
                result, o.failure.trace, o.name, "counterexample to induction", "violation", clauses, verdict.sizes
            )


def itf_document(shown: ExportedTrace, report: Report) -> str:
    """The complete file for one trace, as text."""
    trace = shown.trace
    names = [v.full_name for v in trace.variables]
    params = [name for name, _ in trace.constants]
    first = {name: value_to_itf(value) for name, value in trace.constants}
    steps: list[Step | None] = [None, *trace.steps]
    states = [
        {"#meta": _state_meta(n, step), **(first if n == 0 else {}), **_state_to_itf(names, state)}
        for n, (step, state) in enumerate(zip(steps, trace.states, strict=True))
    ]
    document: JsonObject = {"#meta": _document_meta(shown, report), "vars": names, "states": states}
    if trace.loop_from is not None:
        document["loop"] = trace.loop_from
        if trace.loop_from < len(trace.steps):
            states.pop()  # equal to the first state of the loop
    if params:
        document["params"] = params
    return json.dumps(document, indent=1) + "\n"


def _state_to_itf(names: list[str], state: tuple[ShownValue, ...]) -> JsonObject:
    return dict(zip(names, map(value_to_itf, state), strict=True))


def _document_meta(shown: ExportedTrace, report: Report) -> JsonObject:
    verdict, result = shown.result.verdict, shown.result
    assert verdict is not None
    meta: JsonObject = {
        "format": "ITF",
        "format-description": DESCRIPTION,
        "source": report.path(result.file),
        "status": shown.status,
        "description": f"Created by Quorate {report.version}",
        "spec": verdict.spec,
        "instance": verdict.instance,
        "sizes": dict(shown.sizes),
        "property": shown.about,
        "kind": shown.kind,
        "clauses": [_clause_json(clause) for clause in shown.clauses],
        "variables": {
            v.full_name: {"role": v.role, "network": v.network, "ghost": v.ghost}
            | ({"arbitrary": True} if v.arbitrary else {})
            | ({"thread": encode(v.thread)} if v.thread else {})
            for v in shown.trace.variables
        },
        "renamed": _renamed_fields(shown.trace),
    }
    if (names := model_values(shown.trace)) is not None:
        meta["model_values"] = names
    if result.digest:
        meta["digest"] = result.digest
    if verdict.seed is not None:
        meta["seed"] = verdict.seed
    return meta


def _renamed_fields(trace: Trace) -> dict[str, list[str]]:
    """For each type of message that a step sends or receives, the fields that stand for `from` and `to`."""
    messages = (each for step in trace.steps for each in (step.received, *step.sent) if each is not None)
    return {
        m.name: [_itf_field_name(key, m) for key, _ in m.fields if _itf_field_name(key, m) != key] for m in messages
    }


def _clause_json(clause: Clause) -> JsonObject:
    found: JsonObject = {
        "text": clause.text,
        "witnesses": {name: stored_text(value) for name, value in clause.witnesses},
    }
    return found if clause.place is None else {**found, "location": _location(clause.place)}


def _location(place: Place) -> str:
    return f"{place.file}:{place.line}:{place.column}"


def _state_meta(n: int, step: Step | None) -> JsonObject:
    """The number of a state, and the step that led to it."""
    meta: JsonObject = {"index": n}
    if step is None:
        return meta
    meta |= {"action": step.action, "kind": step.kind, "event": stored_event(step)}
    meta["picks"] = {name: value_to_itf(value) for name, value in step.arguments}
    if step.node is not None:
        meta["node"] = stored_node(step.node)
    if step.received is not None:
        meta["received"] = value_to_itf(step.received)
    if step.sent:
        meta["sent"] = [value_to_itf(sent) for sent in step.sent]
    if step.process is not None:
        meta["process"] = encode(step.process)
    return meta if step.place is None else {**meta, "location": _location(step.place)}


def value_to_itf(value: ShownValue) -> Any:
    """A value in the Informal Trace Format. Elements of sets and maps keep the order of their type."""
    match value:
        case None:
            return "none"
        case bool() | str():
            return value
        case int():
            return {"#bigint": str(value)}
        case TlaLiteral(literal):
            return literal
        case TlaFunction() if named := value.fields:
            return {name: value_to_itf(v) for name, v in named.items()}
        case RecordValue(name, fields):
            return {"tag": name, "value": {_itf_field_name(key, value): value_to_itf(v) for key, v in fields}}
        case SetValue(items):
            return {"#set": [value_to_itf(v) for v in items]}
        case BagValue(items):
            return {"#map": [[value_to_itf(v), value_to_itf(n)] for v, n in items]}
        case SeqValue(items):
            return [value_to_itf(v) for v in items]
        case MapValue(entries):
            return {"#map": [[value_to_itf(k), value_to_itf(v)] for k, v in entries]}
        case _:
            assert_never(value)


def _itf_field_name(name: str, value: RecordValue) -> str:
    """`sender` for `from`, which is a keyword in some tools, unless the message has a field of that name."""
    other = _ENDS.get(name, name)
    return name if other in dict(value.fields) else other
