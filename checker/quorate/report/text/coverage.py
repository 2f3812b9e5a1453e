"""The coverage of a search as text: the branches that no step took, and the variables that make the states grow."""

from collections.abc import Iterator, Sequence

from quorate.report.text.style import Cell, Style, printable, table
from quorate.support.plurals import count
from quorate.verdict import Census, Verdict
from quorate.verdict.coverage import BranchCoverage, Coverage, Spread

_MAX_VARIABLES = 8
_BRANCHES = {
    "if": "if {}",
    "elif": "elif {}",
    "then": "`then` after `{}`",
    "else": "`else` after `{}`",
    "no else": "the case that `{}` is false",
    "disjunct": "the disjunct `{}`",
}


def coverage_blocks(verdict: Verdict, style: Style, *, full: bool = False) -> Iterator[str]:
    """The paragraphs about coverage, if it was measured. With `full`, the table has all variables."""
    if verdict.coverage is not None:
        yield "\n".join(_branch_coverage_lines(verdict.coverage, style))
        yield "\n".join(_variable_spread_lines(verdict.coverage.spread, verdict.census, style, full))


def _branch_coverage_lines(coverage: Coverage, style: Style) -> Iterator[str]:
    taken, missed, unknown = ([b for b in coverage.branches if b.taken is each] for each in (True, False, None))
    share = f"{len(taken):,} of {len(coverage.branches):,} taken" if coverage.branches else "the steps have no `if`"
    yield from style.indent_lines(f"branches: {share}", 2)
    if missed:
        never = "never taken in a step that completes within the bounds:"
        so_far = "not taken so far in a step that completes within the bounds:"
        yield from style.indent_lines(never if coverage.complete else so_far, 2, "warn")
        yield from branch_list_lines(missed, style)
    if unknown:
        yield from style.indent_lines("not measured (as in unused ghost state, a sparse map, a fold or a `reach`):", 2)
        yield from branch_list_lines(unknown, style)


def branch_list_lines(branches: Sequence[BranchCoverage], style: Style) -> Iterator[str]:
    for branch in branches:
        where = printable(f"{branch.place.file}:{branch.place.line}")
        what = printable(_BRANCHES[branch.kind].format(branch.condition))
        if len(where) + len(what) + 6 <= style.width:
            yield f"    {style.paint(where, 'soft')}  {what}"
        else:
            yield f"    {style.paint(where, 'soft')}"
            yield from style.indent_lines(what, 6)


def _variable_spread_lines(spread: Spread | None, census: Census, style: Style, full: bool) -> Iterator[str]:
    if spread is None:
        yield from style.indent_lines(
            "variables: not measured; this needs whole states in memory (no `--hash-compact`)", 2
        )
        return
    states = ("the first " if spread.states < census.states else "") + count(spread.states, "state")
    yield from style.indent_lines(f"variables in {states}{' (large counts are estimates)' * spread.estimated}:", 2)
    shown = spread.variables if full else spread.variables[:_MAX_VARIABLES]
    rows: list[list[Cell]] = [[(title, "soft") for title in ("variable", "values", "states without it", "")]]
    for each in shown:
        share = f"{round(100 * each.without / spread.states) or '<1'}%"
        cells = (printable(each.name), f"{each.values:,}", f"{each.without:,}", share)
        rows.append([(cell, "plain") for cell in cells])
    yield table(rows, style, indent=4, right=frozenset({1, 2, 3}))
    if more := len(spread.variables) - len(shown):
        yield "    " + style.paint(f"and {more:,} more, which `--full` shows", "soft")
    legend = "states without it: those that still differ if the variable is ignored; shrink the one with the fewest"
    yield from style.indent_lines(legend, 2, "soft")
    if census.symmetry:
        yield from style.indent_lines(
            "symmetry reduction distorts these counts; `--no-symmetry` turns it off", 2, "soft"
        )
