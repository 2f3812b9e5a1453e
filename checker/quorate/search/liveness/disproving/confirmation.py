"""The judgement of runs that may violate a liveness property, whether a search of all states or a hunt has found them.

The interpreter replays each run and checks that it is fair, and that it does not owe this to a bound of the instance.
"""

from __future__ import annotations

from dataclasses import replace

from quorate.language import ir
from quorate.language.analyses.endless import unbounded_orders
from quorate.search.liveness.advice import advice
from quorate.search.liveness.disproving.endless.find import EndlessRuns
from quorate.search.liveness.disproving.judgement import Confirmed, Judgement, Open, Refuted, Suspicion
from quorate.search.liveness.disproving.longer.bounds import Bounds, bounds_of
from quorate.search.liveness.disproving.longer.fairness import LongerOrders, doubt_about_ends
from quorate.search.liveness.fair_steps import FairSteps
from quorate.search.liveness.labelling import labelled
from quorate.search.liveness.proving import scope
from quorate.search.liveness.questions import FoundRun
from quorate.search.liveness.replay import loop_of, violation_of
from quorate.search.liveness.results import violated
from quorate.search.problem import Options
from quorate.search.progress import OnProgress
from quorate.search.reporting.forecast import command_line
from quorate.support.frozen import frozen
from quorate.verdict import PropertyResult


@frozen
class Confirmation:
    """Judges the runs of one graph. `exact`: the bounds of the instance have no effect but to stop steps.

    `command` repeats the check of the instance.
    """

    steps: FairSteps
    bounds: Bounds
    longer: LongerOrders
    endless: EndlessRuns
    exact: bool
    command: str

    @staticmethod
    def of(
        graph: ir.Spec, declared: ir.Spec, decl: ir.InstanceDecl, options: Options, progress: OnProgress
    ) -> Confirmation:
        """The confirmation for a spec that `split_liveness` has made from the `declared` one."""
        steps = FairSteps.of(graph, decl)
        bounds = bounds_of(steps.interpreter, graph, unbounded_orders(declared))
        longer, endless = LongerOrders(bounds, options.budget, progress), EndlessRuns(bounds, options.budget, progress)
        exact = scope.bounds_only_stop_steps(steps.interpreter.spec, decl)
        command = command_line("check", declared, decl.name, options.arguments)
        return Confirmation(steps, bounds, longer, endless, exact, command)

    def judge(self, property_: ir.Liveness, clause: ir.LeadsTo, run: FoundRun) -> Judgement:
        """Judge a fair run of the instance by its fairness with longer orders. Raises NotARun if it is not one."""
        interpreter = self.steps.interpreter
        violation = violation_of(interpreter, property_, clause, run.names)
        shown = labelled(self.steps, run.states, run.loop_from, violation.excluded)
        is_fair = clause.form == "always" or self.exact or self.longer.is_fair(shown, run.loop_from, violation.excluded)
        if not is_fair:
            return self.doubt(property_, clause, run) if is_fair is None else Refuted()
        loop = loop_of(self.steps, shown, run.loop_from, violation)
        found = violated(interpreter, property_, clause, run.names, shown, run.loop_from)
        if clause.form == "always":
            assert found.trace is not None
            return Confirmed(replace(found, trace=replace(found.trace, loop_from=None), message=""))
        return Confirmed(replace(found, message=advice(interpreter, loop, violation, shown)))

    def doubt(self, property_: ir.Liveness, clause: ir.LeadsTo, run: FoundRun) -> Open:
        """Return a fair run of the instance as one that may owe its fairness to the end of an order."""
        interpreter = self.steps.interpreter
        excluded = violation_of(interpreter, property_, clause, run.names).excluded
        shown = labelled(self.steps, run.states, run.loop_from, excluded)
        found = violated(interpreter, property_, clause, run.names, shown, run.loop_from)
        return Open(found, doubt_about_ends(self.bounds), self.bounds.doubled_orders, Suspicion.LIKELY)

    def result(self, judgement: Confirmed | Open) -> PropertyResult:
        """Return the result that shows a run."""
        return judgement.violation if isinstance(judgement, Confirmed) else judgement.result(self.command)
