"""The view of an instance as a search applies it, and the argument that it hides no behaviour.

Suppose that hidden variables are read only to compute other hidden variables, by updates that cannot fail. Then two
states with one view have the same steps, to states with the same views, and agree on every checked formula. So equality
of views is a bisimulation, and one state of each view is enough. This is also why unused ghost state can be removed.
"""

from collections.abc import Collection
from dataclasses import replace

from quorate.language import ir
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.language.passes.constraints import applied_step_constraints, step_constraints, with_constraints
from quorate.language.passes.history import HistoryErrors, influential_variables, without_history
from quorate.language.passes.unbounded import ghosts_that_may_exceed_bounds, outputs_that_may_exceed_bounds
from quorate.language.types import erase_ranges
from quorate.support.frozen import frozen

ALLOWED = Allowlist(
    "the analysis of views",
    groups.CORE | groups.SENT | groups.IN_TRANSIT | groups.ROUNDS | groups.FAULTS | groups.DISKS,
)


@frozen
class AppliedView:
    """States of one valuation count as one if they agree on the variables at the positions `visible`, and on `values`.

    `unsoundness_reason` says why the view may hide behaviour. It is None if the view is shown to hide none.
    """

    text: str
    visible: tuple[int, ...]
    values: tuple[ir.Expr, ...]
    unsoundness_reason: str | None


def hidden_variables(spec: ir.Spec, view: ir.View | None) -> frozenset[str]:
    """The variables of a result of `prepare_for_instance` that a view hides.

    The copy of a field on disk goes with it.
    """
    named = () if view is None else view.hidden
    return frozenset(v.name for v in spec.variables if (v.copy_of or v.name) in named)


def _visible_ghosts(spec: ir.Spec, view: ir.View | None) -> tuple[ir.Expr, ...]:
    """The ghost variables that are not hidden. An assumed view stores them: one may stand in for a hidden one."""
    hidden = hidden_variables(spec, view)
    return tuple(_read(v) for v in spec.variables if v.kind == "ghost" and v.name not in hidden)


def _read(variable: ir.VariableDecl) -> ir.Expr:
    return ir.Read(variable.name, type=erase_ranges(variable.type), span=variable.span)


def applied_view(spec: ir.Spec, decl: ir.InstanceDecl) -> AppliedView | None:
    """The view for a result of `prepare_for_instance`. None if it hides no variable that is stored."""
    if decl.view is None or not (hidden := hidden_variables(spec, decl.view)):
        return None
    formulas = (*decl.constraints, *decl.view.values)
    unsoundness_reason = ALLOWED.obstacle(spec, formulas)
    if unsoundness_reason is None and (names := influential_variables(spec, hidden, formulas)):
        listed = ", ".join(f"`{v.name}`" for v in spec.variables if v.name in names)
        unsoundness_reason = f"{listed} may affect a step, a formula, or an error such as a value out of range"
    visible = tuple(i for i, v in enumerate(spec.variables) if v.name not in hidden)
    return AppliedView(" ".join(decl.view.span.text.split()), visible, decl.view.values, unsoundness_reason)


def without_unread_history(
    spec: ir.Spec, decl: ir.InstanceDecl, errors: HistoryErrors, kept: Collection[str] = (), *, fair_runs: bool = False
) -> ir.Spec:
    """The result of `without_history` for the formulas of an instance. An assumed view keeps its visible ghosts.

    `fair_runs` have no view, and no ghost stays for its bound. Their bounds come later, so messages stay for theirs.
    """
    formulas = (
        *decl.formulas,
        *applied_step_constraints(spec, decl),
        *(_read(v) for v in spec.variables if v.name in kept),
    )
    if fair_runs:
        return without_history(spec, (*formulas, *outputs_that_may_exceed_bounds(spec)), errors, fair_runs=True)
    formulas = (*formulas, *ghosts_that_may_exceed_bounds(spec))
    small = without_history(spec, formulas, errors)
    view = applied_view(with_constraints(small, replace(decl, constraints=step_constraints(decl.constraints))), decl)
    if view is None or view.unsoundness_reason is None:
        return small
    return without_history(spec, (*formulas, *_visible_ghosts(spec, decl.view)), errors)
