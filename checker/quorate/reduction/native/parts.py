"""Parts of goals: which variables can make a goal hit or undefined, and of how many nodes at once."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field

from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.language.ir import build
from quorate.language.traverse import children, free_uids
from quorate.search.engine import GOALS
from quorate.search.problem import Problem
from quorate.support.frozen import frozen

ALLOWED = Allowlist(
    "the division of properties into parts", groups.CORE | groups.SENT | groups.FAULTS | groups.DISKS | GOALS
)


@frozen
class GoalPart:
    """A reason for a goal to be hit or undefined. If it holds in a state, it also holds in each state that agrees on
    what it `reads` of the centre and of some `arity` nodes. None stands for all nodes."""

    goal: int
    clause: ir.Expr
    reads: frozenset[str]
    arity: int | None


def parts_of(analysis: Analysis, local: frozenset[str], problem: Problem, *, whole: bool) -> Iterator[GoalPart]:
    """A part for each clause of a property, and one for each other goal. With `whole`, one over all nodes for each.

    A false clause hides whether a later one is defined. So they stay together if the search goes on after a violation.
    """
    for number, goal in enumerate(problem.goals):
        is_divided = goal.is_violation and not whole and (number in problem.stop_on or not goal.is_partial(analysis))
        for clause in goal.clauses if is_divided else (build.all_of(goal.clauses),):
            keys = _Keys(analysis, local)
            keys.add_decisive(clause, not goal.is_violation, frozenset())
            yield GoalPart(
                number, clause, analysis.variables_read(clause), None if whole or keys.is_open else len(keys.found)
            )


def keys_of(analysis: Analysis, local: frozenset[str], expr: ir.Expr) -> list[ir.Expr] | None:
    """The keys at which an expression reads local variables, or None unless its free names determine them."""
    keys = _Keys(analysis, local)
    keys.add_all((expr,), free_uids(expr))
    return None if keys.is_open else [*keys.found]


@dataclass
class _Keys:
    """Collects the keys at which a formula reads local variables. `is_open`: some key is not fixed by `chosen` names,
    for which a single choice is enough to give the formula its value."""

    analysis: Analysis
    local: frozenset[str]
    found: dict[ir.Expr, None] = field(default_factory=dict)
    is_open: bool = False

    def add_decisive(self, expr: ir.Expr, value: bool, chosen: frozenset[int]) -> None:
        """Add the keys of a formula. In a junction, only the last operand chooses names: the others guard it."""
        match expr:
            case ir.Quantified(kind, binders, _, body) if (kind == "exists") is value:
                chosen |= {binder.uid for binder in binders}
                self.add_all(children(expr)[:-1], chosen)
                self.add_decisive(body, value, chosen)
            case ir.And() | ir.Or() | ir.Binary(operator="=>"):
                self.add_all(children(expr)[:-1], chosen)
                self.add_decisive(children(expr)[-1], value, chosen)
            case ir.Not(operand):
                self.add_decisive(operand, not value, chosen)
            case ir.Call(arguments=arguments):
                self.add_all(arguments, chosen)
                self.add_decisive(self.analysis.unfold_call(expr), value, chosen)
            case _:
                self.add_all((expr,), chosen)

    def add_all(self, exprs: Sequence[ir.Expr], chosen: frozenset[int]) -> None:
        for expr in exprs:
            if self.is_open or not self.analysis.variables_read(expr) & self.local:
                continue
            match expr:
                case ir.At(ir.Read() | ir.Old(ir.Read()), key) if free_uids(
                    key
                ) <= chosen and not self.analysis.variables_read(key):
                    self.found[key] = None
                case ir.Read():
                    self.is_open = True
                case ir.Call(arguments=arguments):
                    self.add_all((*arguments, self.analysis.unfold_call(expr)), chosen)
                case _:
                    self.add_all(children(expr), chosen)
