"""The specs in whose state graphs the liveness clauses of an instance are decided."""

from collections.abc import Callable
from dataclasses import replace

from quorate.language import ir
from quorate.language.analyses.liveness import checked_liveness
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.language.passes import fair_loss, observers, slow_steps
from quorate.language.passes.pipelines import prepare_for_fair_graphs, prepare_for_liveness
from quorate.language.passes.resending import resending_preserves_verdict
from quorate.search.liveness.bound_names import computes_integers, with_exact_ranges
from quorate.search.liveness.fair_steps import FairSteps
from quorate.search.liveness.queries import FairRuns, RunsOf
from quorate.search.liveness.resent import ResentRuns
from quorate.search.liveness.results import undecided_result
from quorate.support.frozen import frozen
from quorate.verdict import PropertyResult

ALLOWED = Allowlist(
    "the check of liveness",
    groups.CORE | groups.SENT | groups.IN_TRANSIT | groups.ROUNDS | groups.FAULTS | groups.DISKS | groups.LIVENESS,
)


@frozen
class Graph:
    """Some clauses with the spec that defines their runs. `resent` has the same verdicts with fewer states."""

    spec: ir.Spec
    resent: ir.Spec | None = None

    def fair_runs(self, steps: FairSteps, runs_of: RunsOf) -> FairRuns:
        """Search the instance that has these `steps` of the spec."""
        if self.resent is None:
            return runs_of(steps, None)
        return ResentRuns(steps, FairSteps.for_instance(self.resent, steps.interpreter.instance.decl), runs_of)


def unsupported_results(spec: ir.Spec, decl: ir.InstanceDecl) -> tuple[PropertyResult, ...]:
    """Return undecided results for the liveness properties of an instance, if a construct prevents their check."""
    wanted = checked_liveness(spec, decl)
    obstacle = _obstacle(replace(spec, properties=(), liveness=wanted), decl)
    return tuple(undecided_result(p, f"not checked: {obstacle}") for p in wanted if obstacle)


def liveness_graph_specs(
    spec: ir.Spec, decl: ir.InstanceDecl, *, resending: bool = False
) -> tuple[ir.Spec, list[ir.Spec], list[PropertyResult]]:
    """Return the spec of the fair runs, the specs that share its clauses, and results for the other clauses."""
    unlimited = prepare_for_fair_graphs(spec, decl, resending=resending)
    observable, refused = _with_observable_clauses(unlimited, decl)
    return unlimited, list(observers.split_liveness(observable)), refused


def smallest_graphs(spec: ir.Spec, decl: ir.InstanceDecl) -> tuple[ir.Spec, list[Graph], list[PropertyResult]]:
    """Return the graphs for a search of all states, with smaller variants where possible.

    The result is otherwise that of `liveness_graph_specs`.
    """
    unlimited, recorded, refused = liveness_graph_specs(spec, decl)
    small = prepare_for_liveness(spec, decl) if fair_loss.needs_losses(spec) else replace(spec, liveness=())
    able = tuple(p for p in small.liveness if resending_preserves_verdict(small, decl, p))
    if not able or any(variable.kind == "ghost" for variable in small.variables):
        return unlimited, [*map(Graph, recorded)], refused
    others = tuple(p for p in small.liveness if p not in able)
    resendable, rest = (replace(small, liveness=properties) for properties in (able, others))
    pairs = zip(
        liveness_graph_specs(resendable, decl)[1] if others else recorded,
        liveness_graph_specs(resendable, decl, resending=True)[1],
        strict=True,
    )
    graphs = [Graph(recorded_spec, replace(resent, liveness=recorded_spec.liveness)) for recorded_spec, resent in pairs]
    return unlimited, [*graphs, *map(Graph, liveness_graph_specs(rest, decl)[1] if others else ())], refused


def _obstacle(spec: ir.Spec, decl: ir.InstanceDecl) -> str | None:
    """Return the first construct that is not handled by the check, or by a translation that the spec needs."""
    tests: list[Callable[[ir.Spec, ir.InstanceDecl], str | None]] = [ALLOWED.obstacle]
    tests += [fair_loss.ALLOWED.obstacle] * fair_loss.needs_losses(spec)
    if any(map(observers.property_needs_observers, spec.liveness)):
        tests.append(observers.observers_obstacle)
    return next(filter(None, (test(spec, decl) for test in tests)), None) or slow_steps.slow_steps_obstacle(spec)


def _with_observable_clauses(spec: ir.Spec, decl: ir.InstanceDecl) -> tuple[ir.Spec, list[PropertyResult]]:
    """Return the spec with clauses whose names fit into variables of their types, and results for the other clauses."""

    def is_open(clause: ir.LeadsTo) -> bool:
        return observers.needs_observers(clause) and any(computes_integers(spec, b) for b in clause.binders)

    if not any(is_open(clause) for property_ in spec.liveness for clause in property_.clauses):
        return spec, []
    interpreter = FairSteps.for_instance(spec, decl).interpreter
    properties, refused = [], []
    for property_ in spec.liveness:
        clauses = [
            with_exact_ranges(interpreter, clause) if is_open(clause) else clause for clause in property_.clauses
        ]
        properties.append(replace(property_, clauses=tuple(filter(None, clauses))))
        if None in clauses:
            refused.append(
                undecided_result(property_, "not checked: `forall` chooses a record with a field outside its range")
            )
    return replace(spec, liveness=tuple(properties)), refused
