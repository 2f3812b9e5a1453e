"""The scope of a liveness property that no run of an instance violates: all fair runs, or those within the bounds.

Take a run of the system without limits and with longer orders. It begins in an initial state of the instance, and has
the same steps and formulas, until a bound stops one of its steps. This needs that there is no constraint, and that the
spec meets the end of an order only in this way. So if no bound stops a step before the run has satisfied the property,
the instance has each run that violates it.

For example, a client gives up after two attempts, and the instance has `timeouts <= 2`. The limit never stops a step,
so `eventually answered or failed` holds on all fair runs. With `timeouts <= 1`, this argument does not apply.
"""

from collections.abc import Collection, Iterator

from quorate.bounds import EQUAL_LIES, Bound, Constraint, EndOf
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.liveness import monitored_steps
from quorate.language.analyses.order_bounds import passed_orders
from quorate.language.analyses.unbounded_orders import (
    enumerated_types,
    node_types,
    stepped_orders,
    without_unused_parts,
)
from quorate.language.analyses.unbounded_types import type_bounds_read, unbounded_types, unbounded_types_in
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.language.passes.lies import has_equal_lies_bound
from quorate.language.traverse import walk_with_callees
from quorate.search.liveness.queries import FairRuns

ALLOWED = Allowlist(
    "the test for bounds that do not matter",
    groups.CORE | groups.SENT | groups.IN_TRANSIT | groups.ROUNDS | groups.FAULTS | groups.DISKS | groups.LIVENESS,
)
"""Of these, only `observed_bounds` has constructs that depend on the size of an order and do not stop a step."""


def bound_names(spec: ir.Spec, decl: ir.InstanceDecl, met: Collection[Bound] = ()) -> list[str]:
    """Return the orders, limits and constraints of an instance that can exclude runs.

    `met` has all bounds that stop a step.
    """
    nodes, stepped = node_types(spec), stepped_orders(spec)
    orders = (o.name for o in spec.orders if o.name in stepped or ty.Order(o.name) not in nodes)
    named = [*orders, *unbounded_types(spec), *(name for name, _ in decl.limits)]
    stopping = {
        bound.order if isinstance(bound, EndOf) else bound.name for bound in met if not isinstance(bound, Constraint)
    }
    others = [EQUAL_LIES.name] * has_equal_lies_bound(spec) + ["constraints"] * bool(decl.constraints)
    effective = stopping | observed_bounds(spec, decl)
    return [*(name for name in named if name in effective), *others] or named


def observed_bounds(spec: ir.Spec, decl: ir.InstanceDecl, but: Collection[int] = ()) -> set[str]:
    """Return the orders and unbounded types whose bounds matter even if they stop no step.

    An order of nodes is not among them, since it is finite.
    """
    arguments = [step.where for p in spec.liveness for step in monitored_steps(p)]  # past the end, they match no step
    whole = (
        *enumerated_types(spec, (without_unused_parts(spec), decl.constants, decl.quorums), but),
        *passed_orders(spec, arguments),
    )
    parts = {part for type_ in whole for part in ty.types_in(type_, spec)} - node_types(spec)
    names = {
        name for part in parts for name in ([part.name] if isinstance(part, ty.Order) else unbounded_types_in(part))
    }
    return names.union(_limiting_constants(spec, decl))


def _limiting_constants(spec: ir.Spec, decl: ir.InstanceDecl) -> Iterator[str]:
    """Yield the unbounded types whose bounds may exclude some values of open constants.

    These are the values that give a variable a large initial value.
    """
    constants = {c.name for c in spec.constants if c.origin is not ir.Origin.BOUND}
    if constants.difference(name for name, value in decl.constants if isinstance(value, ir.Expr | ir.Entries)):
        for clause in (c for p in spec.properties if p.origin is ir.Origin.BOUND for c in p.clauses):
            parts = [*walk_with_callees(spec, clause)]
            is_indirect = any(isinstance(x, ty.Record | ty.Message | ty.Quorum) for x in parts)  # in a declaration
            if is_indirect or any(isinstance(x, ir.Read) and x.name in constants for x in parts):
                yield from type_bounds_read(clause)


def bounds_only_stop_steps(spec: ir.Spec, decl: ir.InstanceDecl, but: Collection[int] = ()) -> bool:
    """Return whether the only effect of each bound is to stop steps.

    The values of the names with the uids `but` do not count.
    """
    return not (decl.constraints or ALLOWED.obstacle(spec, decl) or observed_bounds(spec, decl, but))


def is_stopped_by_bound(runs: FairRuns, clause: ir.LeadsTo) -> bool:
    """Return whether a bound stops a run that can still violate the clause.

    Only `eventually` is satisfied once and for all: a premise can also become true beyond the bound.
    """
    return runs.meets_bound(clause if clause.premise is None and clause.form == "eventually" else None)
