"""The published schema has exactly the members and the enumerations of the types that it describes."""

import dataclasses
import json
import typing
from enum import Enum
from pathlib import Path

import pytest
from quorate.cli.exit_codes import Exit
from quorate.report.results import Result
from quorate.source import Severity
from quorate.verdict import Outcome, RecordValue, ShownValue, Step, Trace, Verdict

SCHEMA = json.loads((Path(__file__).parents[2] / "docs" / "verdict.schema.json").read_text())
DEFINED = SCHEMA["$defs"]


def resolved(schema):
    """The schema without references, and without the alternative `null`."""
    if "$ref" in schema:
        return resolved(DEFINED[schema["$ref"].removeprefix("#/$defs/")])
    match schema.get("anyOf"):
        case [some, {"type": "null"}]:
            return resolved(some)
    return schema


def described(hint, schema, above=()):
    """For the type and each of its parts with members or a fixed set of values: a path, and the names of both sides."""
    schema, arguments, path = resolved(schema), typing.get_args(hint), ".".join(name for _, name in above)
    if hint in (ShownValue, RecordValue) or any(hint is outer for outer, _ in above):
        return
    if typing.get_origin(hint) is typing.Literal:
        yield path, arguments, schema.get("enum", ())
    elif typing.get_origin(hint) is tuple:
        parts = schema.get("prefixItems") or [schema["items"]]
        for argument, part in zip(arguments, parts, strict=False):
            yield from described(argument, part, above)
    elif arguments:  # X | None
        yield from described(arguments[0], schema, above)
    elif issubclass(hint, Enum):
        yield path, [member.name.lower() for member in hint], schema.get("enum", ())
    elif dataclasses.is_dataclass(hint):
        names, hints = [field.name for field in dataclasses.fields(hint)], typing.get_type_hints(hint)
        names = [name for name in names if (hint, name) not in ((Trace, "origin"), (Step, "body"), (Step, "reads"))]
        names += ["model_values", "not_covered"] * (hint is Verdict)  # they follow from the other members
        names += ["ordered_nodes"] * (hint in (Verdict, Trace))
        yield path, names, schema["properties"]
        for name in (name for name in names if name in schema["properties"] and name in hints and name != "states"):
            yield from described(hints[name], schema["properties"][name], (*above, (hint, name)))


def test_a_verdict_is_described_with_all_its_parts():
    found = list(described(Verdict, DEFINED["verdict"]))
    assert "properties.trace.steps.kind" in [path for path, _, _ in found]
    differences = {path: set(names) ^ set(listed) for path, names, listed in found if set(names) != set(listed)}
    assert differences == {"cut": {"superseded"}, "look.cut": {"superseded"}}  # only parts of a check have this cut


@pytest.mark.parametrize(
    ("values", "schema"),
    [
        (list(Exit), SCHEMA["properties"]["exit_code"]),
        ([severity.value for severity in Severity], DEFINED["diagnostic"]["properties"]["severity"]),
        ([outcome.name.lower() for outcome in Outcome], DEFINED["outcome"]),
        (typing.get_args(typing.get_type_hints(Result)["kind"]), DEFINED["result"]["properties"]["kind"]),
    ],
)
def test_the_enumerations_of_a_document_are_complete(values, schema):
    assert set(values) == set(schema["enum"])
