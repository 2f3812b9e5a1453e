"""The judgement of runs that may violate a liveness property, whether a search of all states or a hunt has found them.

The interpreter replays each run and checks that it is fair, and that it does not owe this to a bound of the instance.
"""

from __future__ import annotations

from dataclasses import replace

from quorate.language import ir
from quorate.search.liveness.advice import advice
from quorate.search.liveness.assumptions import listed
from quorate.search.liveness.disproving.endless.confirm import EndlessRun
from quorate.search.liveness.disproving.endless.find import EndlessRuns
from quorate.search.liveness.disproving.longer.bounds import Bounds, bounds_of
from quorate.search.liveness.disproving.longer.fairness import LongerOrders
from quorate.search.liveness.fair_steps import FairSteps
from quorate.search.liveness.labelling import labelled
from quorate.search.liveness.proving import scope
from quorate.search.liveness.questions import FoundRun
from quorate.search.liveness.replay import loop_of, violation_of
from quorate.search.liveness.results import beyond_bounds, known, violated
from quorate.support.budget import Budget
from quorate.support.frozen import frozen
from quorate.verdict import PropertyResult, Status


@frozen
class Confirmation:
    """Judges the runs of one graph. `exact`: the bounds of the instance have no effect but to stop steps."""

    steps: FairSteps
    bounds: Bounds
    longer: LongerOrders
    endless: EndlessRuns
    exact: bool

    @staticmethod
    def of(unlimited: ir.Spec, decl: ir.InstanceDecl, without_end: frozenset[str], budget: Budget) -> Confirmation:
        """The confirmation for a spec from `split_liveness`. `without_end` has the endless orders as written."""
        steps = FairSteps.of(unlimited, decl)
        bounds = bounds_of(steps.interpreter, unlimited, without_end)
        exact = scope.bounds_only_stop_steps(steps.interpreter.spec, decl)
        return Confirmation(steps, bounds, LongerOrders(bounds, budget), EndlessRuns(bounds, budget), exact)

    def confirmed(self, property_: ir.Liveness, clause: ir.LeadsTo, run: FoundRun) -> PropertyResult | None:
        """The violation that a fair run of the instance shows, or None unless it is also fair with longer orders.

        Raises NotARun if it is not such a run.
        """
        interpreter = self.steps.interpreter
        violation = violation_of(interpreter, property_, clause, run.names)
        shown = labelled(self.steps, run.states, run.loop_from, violation.excluded)
        if not (clause.form == "always" or self.exact or self.longer.is_fair(shown, run.loop_from, violation.excluded)):
            return None
        loop = loop_of(self.steps, shown, run.loop_from, violation)
        found = violated(interpreter, property_, clause, run.names, shown, run.loop_from)
        if clause.form == "always":
            assert found.trace is not None
            return replace(found, trace=replace(found.trace, loop_from=None), message="")
        return replace(found, message=advice(interpreter, loop, violation))

    def doubted(self, property_: ir.Liveness) -> PropertyResult:
        """The result if the only violations are not `confirmed`."""
        orders = listed([*self.bounds.orders, *self.bounds.counted])
        why = f"a run violates it, but may be fair only because of the end of {orders}"
        return known(property_, Status.UNKNOWN, why)

    def beyond(self, run: EndlessRun) -> PropertyResult:
        """The result for a run that the bounds hide."""
        property_ = run.target.property_
        if run.invented:
            names = listed([f"`{name}`" for name in run.invented])
            return known(property_, Status.UNKNOWN, f"a run violates it if longer orders repeat the pattern of {names}")
        return beyond_bounds(run) if run.is_fair_with_more else self.doubted(property_)
