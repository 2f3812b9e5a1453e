"""Checks the names and assertions of the scenarios of an instance. Their steps are checked when they run."""

from collections.abc import Mapping, Sequence

from quorate.language import ir
from quorate.language.elaborate.context import Scope, Symbols
from quorate.language.elaborate.formulas.elements import rules_with_element_literals
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.syntax import tree as s

_NAMES_OF_RESULTS = ("Deadlock", "Undefined", "Range")


def check_scenarios(
    blocks: Sequence[s.ScenarioBlock],
    symbols: Symbols,
    sizes: Mapping[str, int],
    properties: Sequence[ir.Property | ir.Liveness],
) -> None:
    """Report errors in the scenarios of an instance with these sizes. Results have only names, so these must differ."""
    expressions = Expressions(symbols, rules_with_element_literals(sizes))
    taken = {each.name: each.span for each in properties}
    for block in blocks:
        name = block.name
        if name.text in _NAMES_OF_RESULTS or name.text in taken:
            notes = [("it is declared here", taken[name.text])] if name.text in taken else []
            message = f"`{name.text}` is already the name of a property or a scenario"
            expressions.report.add("Q0202", message, name.span, "rename this scenario", *notes)
        taken.setdefault(name.text, name.span)
        for line in (each for each in block.lines if isinstance(each, s.AssertLine)):
            with expressions.report.continue_after_failure():
                expressions.check_boolean(line.condition, Scope())
