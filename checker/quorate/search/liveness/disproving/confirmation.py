"""The classification of runs that may violate a liveness property, whether a search of all states or a hunt has found
them.

The interpreter replays each run and checks that it is fair, and that it does not owe this to a bound of the instance.
"""

from dataclasses import replace

from quorate.language import ir
from quorate.language.analyses.unbounded_orders import unbounded_orders
from quorate.search.liveness.advice import fairness_advice
from quorate.search.liveness.disproving.classification import (
    Classification,
    ConfirmedRun,
    Evidence,
    OpenRun,
    RefutedRun,
)
from quorate.search.liveness.disproving.longer.bounds import Bounds, bounds_of
from quorate.search.liveness.disproving.longer.fairness import LongerOrders, order_end_reason
from quorate.search.liveness.disproving.unbounded.find import UnboundedRunSearch
from quorate.search.liveness.fair_steps import FairSteps
from quorate.search.liveness.labelling import label_fair_run
from quorate.search.liveness.proving import scope
from quorate.search.liveness.queries import FoundRun
from quorate.search.liveness.replay import checked_loop, violation_of
from quorate.search.liveness.results import violation_result
from quorate.search.options import Options
from quorate.search.progress import OnProgress
from quorate.search.reporting.forecast import command_line
from quorate.support.frozen import frozen
from quorate.verdict import PropertyResult


@frozen
class RunClassifier:
    """Classifies the runs of one graph. `exact`: the bounds of the instance have no effect but to stop steps.

    `command` repeats the check of the instance.
    """

    steps: FairSteps
    bounds: Bounds
    longer: LongerOrders
    unbounded: UnboundedRunSearch
    exact: bool
    command: str

    @staticmethod
    def for_graph(
        graph: ir.Spec, declared: ir.Spec, decl: ir.InstanceDecl, options: Options, progress: OnProgress
    ) -> RunClassifier:
        """Return the classifier for a spec that `split_liveness` has made from the `declared` one."""
        steps = FairSteps.for_instance(graph, decl)
        bounds = bounds_of(steps.interpreter, graph, unbounded_orders(declared))
        longer = LongerOrders(bounds, options.budget, progress)
        unbounded_search = UnboundedRunSearch(bounds, options.budget, progress)
        exact = scope.bounds_only_stop_steps(steps.interpreter.spec, decl)
        command = command_line("check", declared, decl.name, options.arguments)
        return RunClassifier(steps, bounds, longer, unbounded_search, exact, command)

    def classify(self, property_: ir.Liveness, clause: ir.LeadsTo, run: FoundRun) -> Classification:
        """Classify a fair run of the instance by its fairness with longer orders. Raises NotARun if it is not one."""
        interpreter = self.steps.interpreter
        violation = violation_of(interpreter, property_, clause, run.names)
        shown = label_fair_run(self.steps, run.states, run.loop_from, violation.excluded)
        is_fair = clause.form == "always" or self.exact or self.longer.is_fair(shown, run.loop_from, violation.excluded)
        if not is_fair:
            return self.as_open_run(property_, clause, run) if is_fair is None else RefutedRun()
        loop = checked_loop(self.steps, shown, run.loop_from, violation)
        result = violation_result(interpreter, property_, clause, run.names, shown, run.loop_from)
        if clause.form == "always":
            assert result.trace is not None
            return ConfirmedRun(replace(result, trace=replace(result.trace, loop_from=None), message=""))
        return ConfirmedRun(replace(result, message=fairness_advice(interpreter, loop, violation, shown)))

    def as_open_run(self, property_: ir.Liveness, clause: ir.LeadsTo, run: FoundRun) -> OpenRun:
        """Return a fair run of the instance as one that may owe its fairness to the end of an order."""
        interpreter = self.steps.interpreter
        excluded = violation_of(interpreter, property_, clause, run.names).excluded
        shown = label_fair_run(self.steps, run.states, run.loop_from, excluded)
        result = violation_result(interpreter, property_, clause, run.names, shown, run.loop_from)
        return OpenRun(result, order_end_reason(self.bounds), self.bounds.doubled_orders, Evidence.LIKELY)

    def result_with_run(self, classification: ConfirmedRun | OpenRun) -> PropertyResult:
        """Return the result for a property with a confirmed or open run, which shows that run."""
        return (
            classification.violation
            if isinstance(classification, ConfirmedRun)
            else classification.undecided_result(self.command)
        )
