"""Finds runs that stop and violate a liveness property, during the search for safety. They need no graph.

A state is *stuck* if it enables no fair step, not even one that a bound cuts. One more goal of the search is a stuck
state in which a clause is pending. That formula only finds: the run is followed again in the spec of the fair runs, and
classified like any other.
"""

from collections.abc import Iterator, Sequence

from quorate.bounds import Limit
from quorate.interpret.interpreter import Interpreter, State
from quorate.language import control_paths as cp
from quorate.language import ir
from quorate.language.analyses.enabled import EnabledConditions
from quorate.language.analyses.expanded_size import ExpandedSizes
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.order_bounds import guard_against_order_ends
from quorate.language.ir import build
from quorate.language.passes.fair_copies import with_fair_copies, without_outcomes
from quorate.language.passes.pipelines import prepare_for_instance
from quorate.language.traverse import walk_with_callees, with_fresh_uids
from quorate.search.liveness.fair_steps import Enabled, FairSteps
from quorate.search.problem import Goal


def stuck_goal(declared: ir.Spec, decl: ir.InstanceDecl, searched: ir.Spec, ignored: frozenset[str]) -> Goal | None:
    """Return the goal for the spec of a search for safety, or None if that lacks something which the goal reads.

    It is about the liveness properties that are not `ignored`.
    """
    spec = without_outcomes(with_fair_copies(prepare_for_instance(declared, decl)))
    fair = [action for action in spec.actions if action.fairness is not None]
    pending = [formula for each in spec.liveness if each.name not in ignored for formula in _pending_formulas(each)]
    if not pending or not all(map(ExpandedSizes(spec).fits, fair)):
        return None
    disabled = map(build.not_, map(_EnabledBeyondBounds(spec).formula, fair))
    formula = guard_against_order_ends(build.all_of([build.any_of(pending), *disabled]), Analysis(spec))
    known = {each.name for each in (*searched.variables, *searched.constants, *searched.definitions)}
    if any(part.name not in known for part in walk_with_callees(spec, formula) if isinstance(part, ir.Read | ir.Call)):
        return None
    return Goal("stuck", "coverage", (formula,), spec.span)


def _pending_formulas(property_: ir.Liveness) -> Iterator[ir.Expr]:
    """Yield for some clauses the condition that their premise is true in a state, and their goal is not."""
    for clause in () if property_.recurring else property_.clauses:
        if clause.form != "always" and not (clause.taken or clause.trigger or clause.initially):
            body = build.all_of([*property_.assumed, *filter(None, [clause.premise]), build.not_(clause.goal)])
            yield with_fresh_uids(build.quantified("exists", clause.binders, body) if clause.binders else body)


class _EnabledBeyondBounds(EnabledConditions):
    """The conditions in which a step is enabled as soon as it meets any limit."""

    def _prepend_item(self, item: cp.Item, rest: ir.Expr) -> ir.Expr:
        if isinstance(item, cp.Bound) and isinstance(item.bound, Limit):
            return build.compare(item.condition, "=>", rest)
        return super()._prepend_item(item, rest)


class StepsAlongRun(FairSteps):
    """The steps that stay with the states of a `run` of another interpreter. Any other step counts as cut.

    States are compared by their common variables, without the counters of limits.
    """

    def __init__(self, steps: FairSteps, source: Interpreter, run: Sequence[State]) -> None:
        super().__init__(steps.interpreter)
        there = {variable.name: number for number, variable in enumerate(source.spec.variables)}
        variables = enumerate(steps.interpreter.spec.variables)
        self._places = {here: there[v.name] for here, v in variables if v.name in there and v.kind != "limit"}
        self._run = {tuple(state[place] for place in self._places.values()) for state in run}

    def enabled(self, state: State) -> Enabled:
        enabled = super().enabled(state)
        staying = (s for s in enabled.steps if tuple(s.taken.state[place] for place in self._places) in self._run)
        return Enabled(tuple(staying), enabled.groups, enabled.bounded)
