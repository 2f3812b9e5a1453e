"""Observers: variables that turn a clause about initial states or about steps into one about states.

They would multiply the states for all other clauses, so each such clause gets a spec of its own. No step depends on an
observer, so this spec has the same fair runs.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analysis import Analysis
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.language.ir import build
from quorate.language.order_bounds import false_past_the_end, passed_orders
from quorate.language.round_ends import without_flag
from quorate.language.specialise import if_changed
from quorate.language.traverse import reached, substitute, unused_uids

ALLOWED = Allowlist(
    "the check of `taken` and `initially`",
    groups.CORE | groups.SENT | groups.IN_TRANSIT | groups.ROUNDS | groups.FAULTS | groups.DISKS | groups.LIVENESS,
)

CHOSEN = "chosen "
"""The prefix of the variable for a bound name. Without it, the name could be that of the counter of a limit."""

_TOGGLE = "steps taken"


def needs_observers(clause: ir.LeadsTo) -> bool:
    return clause.initially is not None or bool(clause.taken)


def obstacle(spec: ir.Spec, decl: ir.InstanceDecl) -> str | None:
    """The first construct for which there are no observers."""
    for part in reached(spec, [clause.taken for property_ in spec.liveness for clause in property_.clauses]):
        if isinstance(part, ir.Recursive | ir.Closure) and passed_orders(spec, part):
            return "an argument of `taken` repeats an operation that can pass the end of an order"
    return ALLOWED.obstacle(spec, decl)


def by_graphs(spec: ir.Spec) -> Iterator[ir.Spec]:
    """Specs that have all liveness clauses between them, in a form without `initially` and `taken`."""
    plain = (replace(p, clauses=tuple(c for c in p.clauses if not needs_observers(c))) for p in spec.liveness)
    if shared := tuple(property_ for property_ in plain if property_.clauses):
        yield replace(spec, liveness=shared)
    for property_ in spec.liveness:
        for clause in filter(needs_observers, property_.clauses):
            observed, simple = _observed(spec, clause)
            yield replace(observed, liveness=(replace(property_, clauses=(simple,)),), rankings=())


def _observed(spec: ir.Spec, clause: ir.LeadsTo) -> tuple[ir.Spec, ir.LeadsTo]:
    """Each bound name becomes a variable that starts with any value and keeps it. Its type must have all its values."""
    names: dict[int, ir.Expr] = {
        b.uid: ir.Read(CHOSEN + b.name, type=t.erased(b.type), span=b.span) for b in clause.binders
    }
    chosen = (ir.VariableDecl(CHOSEN + b.name, b.span, b.type, None, "observer") for b in clause.binders)
    formulas = [build.compare(build.use(b), "in", b.domain) for b in clause.binders if b.domain is not None]
    formulas += [] if clause.initially is None else [clause.initially]
    initially = (*spec.initially, *(substitute(formula, names) for formula in formulas))
    spec = replace(spec, variables=(*spec.variables, *chosen), initially=initially)
    premise = None if clause.premise is None else substitute(clause.premise, names)
    simple = ir.LeadsTo((), premise, substitute(clause.goal, names), clause.span, clause.form)
    if clause.form == "always":  # each run can stop, so a violation needs no fair run within the bounds
        unfair = tuple(replace(action, fairness=None) for action in spec.actions)
        never = replace(simple, premise=build.not_(simple.goal), goal=build.truth(False, clause.span))
        return replace(spec, actions=unfair), never
    return _with_toggle(spec, simple, clause.taken, names) if clause.taken else (spec, simple)


def _with_toggle(
    spec: ir.Spec, clause: ir.LeadsTo, steps: tuple[ir.StepMatch, ...], names: Mapping[int, ir.Expr]
) -> tuple[ir.Spec, ir.LeadsTo]:
    """Each of these steps negates a truth value, so the goal is that this value changes.

    No step has an argument past the end of an order. Such an argument must not disable the step that is compared to it.
    """
    span, analysis, uids = clause.span, Analysis(spec), unused_uids((spec, clause, steps))
    toggle = ir.Read(_TOGGLE, type=t.Bool(), span=span)

    def toggling(action: ir.ActionDecl) -> ir.ActionDecl:
        matches = [substitute(step.where, names) for step in steps if step.action == action.qualified]
        if not matches:
            return action
        is_match = build.any_of([false_past_the_end(match, analysis, uids) for match in matches])
        negated = ir.Choice(((is_match, (ir.Assign(_TOGGLE, build.not_(toggle), span),)),), (), span)
        return replace(action, body=if_changed(without_flag(spec), action, (negated,)))

    variable = ir.VariableDecl(_TOGGLE, span, t.Bool(), build.truth(False, span), "observer")
    observed = replace(spec, variables=(*spec.variables, variable), actions=tuple(map(toggling, spec.actions)))
    if clause.premise is None:
        return observed, replace(clause, goal=build.any_of([clause.goal, toggle]))
    before = ir.Binder("before", next(unused_uids(observed)), t.Bool(), None, span)
    premise = build.all_of([clause.premise, build.compare(toggle, "==", build.use(before))])
    return observed, ir.LeadsTo((before,), premise, build.compare(toggle, "!=", build.use(before)), span)
