"""The properties that a step can affect: those that read a variable that the step writes.

The search evaluates only these properties after a step. All others have the same value as in the state before, where
they were already checked: if one was violated or undefined there, the search has found that. Sets of properties
are words with one bit for each property.

For the same reason, a property of each node (`local_properties`) is evaluated only for the node that takes the step, if
the step changes nothing that the property reads for other nodes. The highest bits of the word contain this node.
"""

from collections.abc import Sequence, Set

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.language.control_paths import Path
from quorate.language.traverse import rewrite_bottom_up
from quorate.native.compiler import local_properties
from quorate.native.compiler.local_properties import LocalProperty, local_form, writes_only_at_node
from quorate.search.answer import ERROR
from quorate.search.engine import GOALS
from quorate.search.problem import Goal

ALLOWED = Allowlist(
    "the analysis of affected properties",
    groups.CORE | groups.SENT | groups.IN_TRANSIT | groups.ROUNDS | groups.FAULTS | groups.DISKS | GOALS,
)

NODE_AT = 56
"""The first bit of the number of the node that takes the step, counted from 1; 0 means that all nodes are affected.

The lower bits are those of goals (GOAL_BITS in model.h)."""

MAX_NODES = 255
"""The largest number that fits there."""

SHARED_BIT = NODE_AT - 1
"""All goals from this number on share one bit."""


class AffectedGoals:
    """The goals of a search that each step can affect.

    `still`: the step properties that can be violated even if a step changes nothing that they read. `local`: for each
    goal that is a property of each node its form, unless `whole` is set: then all steps affect all nodes.
    `reads`: the variables of each goal. `obstacles`: why an analysis is not used, so that more is evaluated.

    `partial`: the goals that may be undefined. `passed`: the subjects after which the search goes on. An undefined
    operation hides what a goal says about the other nodes, and a false clause hides whether a later one is defined for
    them. So a partial goal is not local if the search passes such a state.
    """

    def __init__(
        self, analysis: Analysis, goals: Sequence[Goal], *, whole: bool = False, passed: Set[int] = frozenset()
    ) -> None:
        self._analysis = analysis
        unknown, unknown_to_local = (
            each.obstacle(analysis.spec, *goals) for each in (ALLOWED, local_properties.ALLOWED)
        )
        self.obstacles = tuple(filter(None, (unknown, unknown_to_local)))
        reads = (frozenset[str]().union(*map(analysis.variables_read, goal.clauses)) for goal in goals)
        self.reads = [analysis.variables] * len(goals) if unknown else [*reads]
        steps = ((i, goal) for i, goal in enumerate(goals) if goal.kind == "step")
        self.still = sum({self.goal_bit(i) for i, goal in steps if unknown or not _holds_if_unchanged(analysis, goal)})
        whole = whole or bool(self.obstacles)
        forms = () if whole else ((i, local_form(analysis, goal)) for i, goal in enumerate(goals[:SHARED_BIT]))
        self.partial = frozenset(i for i, goal in enumerate(goals) if goal.is_partial(analysis))
        hiding = {i for i in self.partial if ERROR in passed or (i in passed and len(goals[i].clauses) > 1)}
        self.local: dict[int, LocalProperty] = {i: form for i, form in forms if form and i not in hiding}

    def goal_bit(self, goal: int) -> int:
        """The bit of a goal, by its number."""
        return 1 << min(goal, SHARED_BIT)

    def goal_bits_of(self, path: Path) -> int:
        """The goals that a step along the path can affect, including those in `still`."""
        touched = {self.goal_bit(i) for i, reads in enumerate(self.reads) if reads & path.writes}
        return sum(touched) | self.still

    def affected_node(self, path: Path) -> ir.Binder | None:
        """The parameter with the only node for which the path can affect local goals. None: all nodes, or no goal."""
        written = {i: self.reads[i] & path.writes for i in self.local if self.reads[i] & path.writes}
        if not written or not path.parameters or any(self.local[i].sort != path.parameters[0].type for i in written):
            return None
        there = writes_only_at_node(self._analysis, path, path.parameters[0].uid)
        if all(each <= there - self.local[i].elsewhere for i, each in written.items()):
            return path.parameters[0]
        return None


def _holds_if_unchanged(analysis: Analysis, goal: Goal) -> bool:
    """Whether a step property is certainly true if the step changes nothing that the property reads."""
    for clause in goal.clauses:
        if not analysis.is_total(clause) or not analysis.expansion.is_small(clause):
            return False
        still = rewrite_bottom_up(analysis.inline_calls(clause), _strip_old)
        if not _follows_syntactically(still, frozenset()):
            return False
    return True


def _strip_old(expr: ir.Expr) -> ir.Expr:
    return expr.operand if isinstance(expr, ir.Old) else expr


def _follows_syntactically(expr: ir.Expr, given: Set[ir.Expr]) -> bool:
    """Whether a condition follows from the given ones by its syntax alone. It must be defined in all states."""
    if expr in given:
        return True
    match expr:
        case ir.Const(value=value):
            return value is True
        case ir.And(items=items):
            return all(_follows_syntactically(item, given) for item in items)
        case ir.Or(items=items):
            return any(_follows_syntactically(item, given) for item in items)
        case ir.Binary(operator="=>", left=left, right=right):
            return _follows_syntactically(right, {*given, *(left.items if isinstance(left, ir.And) else (left,))})
        case ir.Binary(operator="<=" | ">=", left=left, right=right):
            return left == right and not isinstance(left.type, ty.Option)
        case ir.Binary(operator="==" | "<=>" | "subset", left=left, right=right):
            return left == right
        case ir.Quantified(kind="forall", where=where, body=body):
            return _follows_syntactically(body, given if where is None else {*given, where})
        case _:
            return False
