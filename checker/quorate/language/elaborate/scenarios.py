"""Elaboration of the scenarios of an instance. Their formulas are checked here, and their steps when they run."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from quorate.language import ir
from quorate.language.elaborate.context import Scope, Symbols
from quorate.language.elaborate.formulas.elements import rules_with_element_literals
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.syntax import tree as s

_NAMES_OF_RESULTS = ("Deadlock", "Undefined", "Range")


def elaborate_scenarios(
    blocks: Sequence[s.ScenarioBlock],
    symbols: Symbols,
    sizes: Mapping[str, int],
    properties: Sequence[ir.Property | ir.Liveness],
) -> tuple[ir.Scenario, ...]:
    """The scenarios of an instance with these sizes. Reports errors. A result has only a name, so each is unique."""
    expressions = Expressions(symbols, rules_with_element_literals(sizes))
    taken = {each.name: each.span for each in properties}
    for name in (block.name for block in blocks):
        if name.text in _NAMES_OF_RESULTS or name.text in taken:
            notes = [("it is declared here", taken[name.text])] if name.text in taken else []
            message = f"`{name.text}` is already the name of a property or a scenario"
            expressions.report.add("Q0202", message, name.span, "rename this scenario", *notes)
        taken.setdefault(name.text, name.span)
    return tuple(
        ir.Scenario(block.name.text, block.name.span, tuple(_elaborate_line(each, expressions) for each in block.lines))
        for block in blocks
    )


def _elaborate_line(line: s.StepLine | s.AssertLine, expressions: Expressions) -> ir.ScenarioLine:
    if isinstance(line, s.StepLine):
        return ir.ScenarioLine("blocked" if line.is_blocked else "possible", line.step, line.span)
    with expressions.report.continue_after_failure():
        expressions.check_boolean(line.condition, Scope())
    return ir.ScenarioLine("assert", line.condition.span.text, line.span)
