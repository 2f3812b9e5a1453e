"""Writes the run of a session into its instance, as a scenario."""

import re
from collections.abc import Sequence

from quorate.check.scenarios.running import run_scenarios
from quorate.debugger.walk import command_error
from quorate.interpret.instance import find_instance
from quorate.language import ir
from quorate.language.load import reload
from quorate.language.scenarios import written_scenarios
from quorate.language.syntax.logical_lines import read_lines
from quorate.source import SpecError
from quorate.support.budget import UNLIMITED
from quorate.verdict import Status
from quorate.verdict.repair import TextChange


def scenario_insertion(spec: ir.Spec, instance: str, name: str, lines: Sequence[str]) -> TextChange:
    """The change that appends a scenario to an instance. Raises SpecError unless this scenario then passes."""
    heads = (line for line in read_lines(spec.source)[0] if [x.text for x in line.lexemes] == ["instance", instance])
    if (head := next(heads, None)) is None:
        raise command_error("a scenario belongs to an instance, and this file has none", "add a line `instance small`")
    if not lines:
        raise command_error("the run has no steps", "take a step first")
    indent = " " * (head.children[0].column - 1 if head.children else 4)
    text = f"\n\n{indent}scenario {name}" + "".join(f"\n{indent}    {line}" for line in lines)
    last = head.last.lexemes[-1].span.end_line
    column = len(spec.source.line(last)) + 1
    rows = spec.source.text.split("\n")
    _require_passing(spec, "\n".join(rows[:last]) + text + "\n" + "\n".join(rows[last:]), instance)
    return TextChange(last, column, last, column, text)


def _require_passing(spec: ir.Spec, text: str, instance: str) -> None:
    try:
        edited = reload(spec, "declared", text)
        added = written_scenarios(edited, instance)[-1:]
        (result,) = run_scenarios(edited, find_instance(edited, instance), added, UNLIMITED)
    except SpecError as error:
        first = error.diagnostics[0]
        raise command_error(f"the scenario is not saved: {first.message}", first.hint or "") from None
    if result.status is not Status.HOLDS:
        reason = re.sub(r"^line \d+: ", "", result.message)
        raise command_error(f"the scenario is not saved: {reason}", f"it must pass in `{instance}` as the file has it")
