"""`--coverage` for a module: the branches that steps take, and the variables that make the states grow."""

from typing import Literal

from quorate.interpret.spans import span_place
from quorate.native.library import Search
from quorate.source import Span
from quorate.tla.direct.evaluator.interface import NodeFlag, Runtime
from quorate.tla.direct.model.graph import STATEMENTS, Code, Node
from quorate.tla.direct.model.system import System
from quorate.verdict.coverage import BranchCoverage, Spread, VariableSpread

_MAX_STATES = 100_000
_MAX_FORMULA_LENGTH = 60  # characters of a formula in the report

_Kind = Literal["then", "else", "disjunct"]


class BranchMarker:
    """Marks the arms and disjuncts that give variables their values, within the actions that are counted."""

    def __init__(self, system: System) -> None:
        self._system, self._graph = system, system.graph
        self._numbers: dict[tuple[Span, int], int] = {}
        self._branches: list[tuple[_Kind, Span, Span]] = []
        self._marked: dict[tuple[Node, bool], Node] = {}

    def mark_branches(self, n: Node, *, is_in_action: bool = False) -> Node:
        """Return the statement with a mark around each branch."""
        if n.code not in STATEMENTS or n.code is Code.RECUR:
            return n
        if (n, is_in_action) not in self._marked:
            parts = [self.mark_branches(each, is_in_action=is_in_action or n.code is Code.LABEL) for each in n.parts]
            if is_in_action and n.span and n.code in (Code.ANY, Code.BRANCH) and len(parts) > 1:
                parts = [self._with_mark(n, n.span, at, each) for at, each in enumerate(parts)]
            self._marked[n, is_in_action] = self._graph.node(n.code, *parts, detail=n.detail)
        return self._marked[n, is_in_action]

    def _with_mark(self, whole: Node, span: Span, at: int, part: Node) -> Node:
        kind: _Kind = "disjunct" if whole.code is Code.ANY else "then" if at % 2 else "else"
        if (kind == "else" and at < len(whole.parts) - 1) or part.code is Code.UNDEFINED:
            return part  # a condition, or the end of a `CASE` without `OTHER`
        if (span, at) not in self._numbers:
            self._numbers[span, at] = len(self._branches)
            named = whole.parts[at if kind == "disjunct" else at - 1 - (kind == "else")]
            self._branches.append((kind, named.span or span, span))
        return self._graph.node(Code.MARK, part, detail=self._numbers[span, at])

    def coverage(self, runtime: Runtime) -> tuple[BranchCoverage, ...]:
        taken = {n.detail for n, flags in runtime.node_flags() if NodeFlag.TAKEN in flags}
        branches = (
            BranchCoverage(
                kind, _truncate(self._system.model.modules.one_line_text(formula)), span_place(span), number in taken
            )
            for number, (kind, formula, span) in enumerate(self._branches)
        )
        return tuple(sorted(branches, key=lambda branch: (branch.place.file, branch.place.line)))


def _truncate(text: str) -> str:
    return text if len(text) <= _MAX_FORMULA_LENGTH else text[: _MAX_FORMULA_LENGTH - 3] + "..."


def variable_spread(system: System, runtime: Runtime, search: Search) -> Spread | None:
    """Count the values of each variable in the first states of a search.

    The variable without which the fewest states differ comes first.
    """
    names = [*system.model.variables]
    count = min(_MAX_STATES, search.counts().states)
    rows = [(*runtime.variable_words(search.state(number))[: len(names)],) for number in range(count)]
    variables = (
        VariableSpread(name, len({row[at] for row in rows}), len({row[:at] + row[at + 1 :] for row in rows}))
        for at, name in enumerate(names)
    )
    return Spread(count, tuple(sorted(variables, key=lambda each: each.without))) if rows else None
