"""A recursive function over types must not silently skip a kind of type, such as one that is added later."""

import ast
import re
from pathlib import Path

CHECKER = Path(__file__).parents[2] / "checker" / "quorate"

OPEN_ON_PURPOSE = {
    "action_bodies.py: leaves",  # a parameter in any other part is enumerated instead
    "display.py: from_value",  # hands the other types to a function that refuses unknown ones
    "encoding.py: shape_for_values",  # the same
    "encoding.py: least_shape",  # the same
    "values.py: _row_sorts",  # the same
    "printer.py: type_set",  # hands them to the printer of `export`, which is exhaustive
    "options.py: _notations_agree",  # only prints a lemma, which is then proved as text
    "instances.py: _literal_value",  # hands the other types to the type checker
    "overrides.py: _parse_value",  # None refuses the value
    "overrides.py: _describe_expected",  # words the refusal
    "members.py: join_types",  # None leads to a type error
    "vocabulary.py: _add_value",  # only proposes rankings, which are then proved as text
    "missing_assumptions.py: _arithmetic_initial_values",  # only suggests an assumption
    "grouping.py: _order_elements",  # only suggests an order of steps
    "failures.py: is_in_range",  # any other form fits only if it reads a place of the same type
    "coercions.py: conversion_hint",  # not recursive: only words a hint
    "counters.py: _is_counter",  # a place of any other type counts as read
    "sums.py: retyped",  # replaces all but the maps and options around a counter
}


def open_walks(source):
    for function in ast.walk(ast.parse(source)):
        if isinstance(function, ast.FunctionDef) and "Type" in ast.unparse(function.args):
            text = "\n".join(map(ast.unparse, function.body))
            if not re.search(rf"(?<![\w.])(self\.)?{function.name}\b", text):
                continue
            for match in (node for node in function.body if isinstance(node, ast.Match)):
                over_types = any(re.search(r"\b(t|ty)\.Option\(", ast.unparse(c.pattern)) for c in match.cases)
                last = ast.unparse(match.cases[-1].body[-1]), ast.unparse(function.body[-1])
                if over_types and not any(line.startswith(("assert_never", "raise")) for line in last):
                    yield function.name


def test_each_walk_over_types_is_exhaustive() -> None:
    sources = ((path.name, path.read_text()) for path in CHECKER.rglob("*.py"))
    found = {f"{file}: {name}" for file, text in sources if ".Option(" in text for name in open_walks(text)}
    assert found <= OPEN_ON_PURPOSE


def test_a_walk_with_a_silent_default_is_found() -> None:
    walk = "def f(x: ty.Type):\n match x:\n  case ty.Option(item):\n   return f(item)\n  case _:\n   "
    assert list(open_walks(walk + "return False")) == ["f"]
    assert list(open_walks(walk + "assert_never(x)")) == []
