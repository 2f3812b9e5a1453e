"""The passes that prepare a loaded spec for an engine, in their order.

The result is a spec again, so all engines share these passes. Three kinds of work come before or after them:

* `load` makes maps with large key types sparse (`sparse_maps/`).
* A proof loads the spec again on the set of all sent messages, with total maps (`for_proof`, `transit_reads`),
  unless it needs the messages in transit. Its steps may then require some constraints and bounds
  (`spec_for_every_size`).
* The check of liveness splits the result of `prepare_for_fair_graphs` by its clauses (`observers`, `recurrences`,
  `slow_turns`). The limits come last, because the search for livelocks beyond them needs each part without them.
"""

from collections.abc import Callable, Collection
from functools import partial

from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.language.passes.call_records import with_call_records
from quorate.language.passes.claims import select_claims, without_liveness, without_safety
from quorate.language.passes.constraints import with_constraints
from quorate.language.passes.fair_copies import with_fair_copies, without_outcomes
from quorate.language.passes.fair_kinds import with_fair_kinds
from quorate.language.passes.fair_loss import with_arrival_observer, with_losses
from quorate.language.passes.history import HistoryErrors, without_assertions, without_history
from quorate.language.passes.lies import with_delayed_lies
from quorate.language.passes.limits import with_limits
from quorate.language.passes.resending import with_resending
from quorate.language.passes.round_ends import with_round_ends
from quorate.language.passes.unbounded import reject_ghost_cuts, with_bounds
from quorate.language.passes.views import without_unread_history

type Pass = Callable[[ir.Spec], ir.Spec]


def prepare_for_instance(
    spec: ir.Spec, decl: ir.InstanceDecl, errors: HistoryErrors = HistoryErrors.UNSTORED, kept: Collection[str] = ()
) -> ir.Spec:
    """The spec with the properties and bounds of the instance. State that does not affect them must be `kept`."""
    return apply_passes(
        spec,
        *_bind_instance(
            decl, select_claims, with_bounds
        ),  # first, so that a bound also cuts for history that is removed
        partial(without_unread_history, decl=decl, errors=errors, kept=kept),
        *_bind_instance(decl, with_delayed_lies, with_constraints, with_limits),
    )


def prepare_for_safety(spec: ir.Spec, decl: ir.InstanceDecl, errors: HistoryErrors = HistoryErrors.UNSTORED) -> ir.Spec:
    """The spec whose states a search counts: `prepare_for_instance`, without the state that only liveness needs."""
    return prepare_for_instance(without_liveness(spec), decl, errors)


def prepare_for_liveness(spec: ir.Spec, decl: ir.InstanceDecl) -> ir.Spec:
    """The spec with only the liveness properties of an instance, and the state on which they depend."""
    return apply_passes(
        spec,
        without_safety,
        partial(select_claims, decl=decl),
        partial(without_unread_history, decl=decl, errors=HistoryErrors.OF_SENDS, fair_runs=True),
        reject_ghost_cuts,
    )


def prepare_for_fair_runs(spec: ir.Spec, decl: ir.InstanceDecl, *, resending: bool = False) -> ir.Spec:
    """The spec whose runs decide the liveness properties of an instance. It has no other claims, and no limits yet."""
    return apply_passes(
        prepare_for_liveness(spec, decl),
        partial(with_delayed_lies, decl=decl),
        with_round_ends,
        with_resending if resending else partial(with_losses, decl=decl),
        with_arrival_observer,
        *_bind_instance(decl, with_bounds, with_constraints),
    )


def prepare_without_reductions(spec: ir.Spec, decl: ir.InstanceDecl) -> ir.Spec:
    """The reference for `prepare_for_safety`: the spec with the properties and bounds of the instance, and no
    reduction.
    """
    return apply_passes(
        spec, without_liveness, *_bind_instance(decl, select_claims, with_bounds, with_constraints, with_limits)
    )


def prepare_for_fair_graphs(spec: ir.Spec, decl: ir.InstanceDecl, *, resending: bool = False) -> ir.Spec:
    """`prepare_for_fair_runs` as a search needs it: each action has at most one fairness condition, about one state."""
    single = apply_passes(prepare_for_fair_runs(spec, decl, resending=resending), with_fair_copies, without_outcomes)
    return single if resending else with_fair_kinds(single)


def prepare_for_stepping(spec: ir.Spec, decl: ir.InstanceDecl) -> ir.Spec:
    """The spec with the bounds of the instance, and with all of its properties and variables."""
    return apply_passes(spec, *_bind_instance(decl, with_delayed_lies, with_bounds, with_constraints, with_limits))


def prepare_for_scenarios(spec: ir.Spec, decl: ir.InstanceDecl) -> ir.Spec:
    """Like `prepare_for_stepping`, but no lie is delayed, because a scenario fixes the order of its steps."""
    return apply_passes(spec, *_bind_instance(decl, with_bounds, with_constraints, with_limits))


def prepare_for_traces(spec: ir.Spec, tested: Collection[ir.Expr] = ()) -> ir.Spec:
    """The spec that recorded runs must match: without properties, and without the ghost state that only they read.

    A message without a handler is never in transit, so the set of sent ones stays to show that a step sends it.
    So do the sets that the `tested` formulas read.
    """
    outputs = {m.name for m in spec.messages} - {a.message for a in spec.actions if a.kind == "on"}
    kept = (
        ir.Read(v.name, type=v.type, span=v.span) for v in spec.variables if v.kind == "sent" and v.message in outputs
    )
    needed = partial(without_history, constraints=(*kept, *tested), errors=HistoryErrors.OF_SENDS)
    return apply_passes(spec, without_safety, without_liveness, needed, with_call_records)


def prepare_for_watch_expression(spec: ir.Spec, expr: ir.Expr) -> ir.Spec:
    """The spec that computes an expression along a run. It has no other ghost state, whose updates may be undefined."""
    read = Analysis(spec).variables_read(expr)
    asserting = partial(without_assertions, but=[p.name for p in spec.properties if p.asserted in read])
    needed = partial(without_history, constraints=(expr,), errors=HistoryErrors.OF_SENDS)
    return apply_passes(spec, asserting, without_safety, without_liveness, needed)


def _bind_instance(decl: ir.InstanceDecl, *passes: Callable[..., ir.Spec]) -> list[Pass]:
    return [partial(each, decl=decl) for each in passes]


def apply_passes(spec: ir.Spec, *passes: Pass) -> ir.Spec:
    for each in passes:
        spec = each(spec)
    return spec
