"""Observers: variables that turn a clause about initial states or about steps into one about states.

They would multiply the states for all other clauses, so each such clause gets a spec of its own. No step depends on an
observer, so this spec has the same fair runs.
"""

from collections.abc import Callable, Iterator
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.liveness import match_any_step, monitored_steps
from quorate.language.analyses.order_bounds import passed_orders
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.language.ir import build
from quorate.language.passes.recurrences import recurrences_as_fairness
from quorate.language.passes.slow_turns import with_partial_synchrony
from quorate.language.passes.step_tests import StepTests
from quorate.language.traverse import substitute, walk_with_callees

ALLOWED = Allowlist(
    "the check of `taken` and `initially`",
    groups.CORE | groups.SENT | groups.IN_TRANSIT | groups.ROUNDS | groups.FAULTS | groups.DISKS | groups.LIVENESS,
)

CHOSEN = "chosen "
"""The prefix of the variable for a bound name. Without it, the name could be that of the counter of a limit."""

_TOGGLE = "steps taken"


def needs_observers(clause: ir.LeadsTo) -> bool:
    return clause.initially is not None or bool(clause.taken or clause.trigger)


def has_observed_assumptions(property_: ir.Liveness) -> bool:
    return bool(property_.assumed_of_steps or property_.recurring)


def property_needs_observers(property_: ir.Liveness) -> bool:
    return has_observed_assumptions(property_) or any(map(needs_observers, property_.clauses))


def observers_obstacle(spec: ir.Spec, decl: ir.InstanceDecl) -> str | None:
    """The first construct for which there are no observers."""
    for part in walk_with_callees(
        spec, [step.where for property_ in spec.liveness for step in monitored_steps(property_)]
    ):
        if isinstance(part, ir.Recursive | ir.Closure) and passed_orders(spec, part):
            return "an argument of `taken` repeats an operation that can pass the end of an order"
    return ALLOWED.obstacle(spec, decl)


def split_liveness(spec: ir.Spec) -> Iterator[ir.Spec]:
    """Specs that have all liveness clauses between them, with formulas about states only, and without recurrences."""
    for property_ in (each for each in spec.liveness if each.slow):
        yield from split_liveness(with_partial_synchrony(spec, property_))
    spec = replace(spec, liveness=tuple(each for each in spec.liveness if not each.slow))
    parts = (replace(p, clauses=tuple(c for c in p.clauses if not needs_observers(c))) for p in spec.liveness)
    plain = [property_ for property_ in parts if property_.clauses]
    if shared := tuple(property_ for property_ in plain if not has_observed_assumptions(property_)):
        yield replace(spec, liveness=shared)
    for property_ in filter(has_observed_assumptions, plain):
        yield recurrences_as_fairness(_with_only_property(spec, property_))
    for property_ in spec.liveness:
        for clause in filter(needs_observers, property_.clauses):
            yield _spec_for_clause(property_, *_with_chosen_names(spec, clause))


def _spec_for_clause(property_: ir.Liveness, spec: ir.Spec, clause: ir.LeadsTo) -> ir.Spec:
    false, repeated = build.boolean(False, clause.span), None
    if clause.form == "always":
        spec, clause = _without_fairness(spec, clause)
    elif clause.form == "eventually always" and clause.taken:  # no run may take these steps infinitely often
        repeated = ir.Recurrence((), false, clause.taken, clause.span)
        clause = ir.LeadsTo((), clause.premise, false, clause.span)
    elif clause.trigger:
        spec, clause = _with_last_step(spec, clause)
    elif clause.taken:
        spec, clause = _with_toggle(spec, clause)
    return recurrences_as_fairness(_with_only_property(spec, replace(property_, clauses=(clause,))), repeated)


def _with_only_property(spec: ir.Spec, property_: ir.Liveness) -> ir.Spec:
    """The spec with only this property, whose `assumed_of_steps` become an assumption about states.

    Each step that violates them negates a variable, which starts with any value. A run has finitely many such steps
    exactly if, for one of these values, the variable is true from some point on.
    """
    if property_.assumed_of_steps:
        steps = [match_any_step(build.not_(each)) for each in property_.assumed_of_steps]
        flag = _read_flag("steps assumed", spec)
        spec = _add_observer(spec, flag, StepTests(spec, steps).toggle_flag_on_match, starts_false=False)
        property_ = replace(property_, assumed=(*property_.assumed, flag), assumed_of_steps=())
    return replace(spec, liveness=(property_,), rankings=())


def _with_chosen_names(spec: ir.Spec, clause: ir.LeadsTo) -> tuple[ir.Spec, ir.LeadsTo]:
    """The spec and clause with a constant observer for each bound name, whose type must have all its values."""
    names: dict[int, ir.Expr] = {
        b.uid: ir.Read(CHOSEN + b.name, type=t.erase_ranges(b.type), span=b.span) for b in clause.binders
    }
    origin = ir.Origin.CHOSEN
    chosen = (ir.VariableDecl(CHOSEN + b.name, b.span, b.type, None, "observer", origin=origin) for b in clause.binders)
    formulas = [build.compare(build.use(b), "in", b.domain) for b in clause.binders if b.domain is not None]
    formulas += [] if clause.initially is None else [clause.initially]
    initially = (*spec.initially, *(substitute(formula, names) for formula in formulas))
    spec = replace(spec, variables=(*spec.variables, *chosen), initially=initially)

    def fixed(steps: tuple[ir.StepMatch, ...]) -> tuple[ir.StepMatch, ...]:
        return tuple(
            ir.StepMatch(s.action, substitute(s.where, names), s.condition and substitute(s.condition, names))
            for s in steps
        )

    premise, goal = clause.premise and substitute(clause.premise, names), substitute(clause.goal, names)
    simple = ir.LeadsTo((), premise, goal, clause.span, clause.form)
    return spec, replace(simple, taken=fixed(clause.taken), trigger=fixed(clause.trigger))


def _read_flag(name: str, spec: ir.Spec) -> ir.Read:
    return ir.Read(name, type=t.Bool(), span=spec.span)


def _add_observer(
    spec: ir.Spec,
    flag: ir.Read,
    writing: Callable[[ir.ActionDecl, ir.Read], ir.ActionDecl],
    *,
    starts_false: bool = True,
    origin: ir.Origin | None = None,
) -> ir.Spec:
    """The spec with one more observer, and with actions that write it."""
    initial = build.boolean(False, flag.span) if starts_false else None
    variable = ir.VariableDecl(flag.name, flag.span, t.Bool(), initial, "observer", origin=origin)
    return replace(spec, variables=(*spec.variables, variable), actions=tuple(writing(a, flag) for a in spec.actions))


def _without_fairness(spec: ir.Spec, clause: ir.LeadsTo) -> tuple[ir.Spec, ir.LeadsTo]:
    """The spec and clause for `always`. Each run can stop, so a violation needs no fair run within the bounds."""
    missed = build.not_(clause.goal)
    if clause.taken:
        missed = _read_flag(_TOGGLE, spec)
        spec = _add_observer(spec, missed, StepTests(spec, clause.taken).toggle_flag_on_match, origin=ir.Origin.TOGGLE)
    unfair = tuple(replace(action, fairness=None) for action in spec.actions)
    return replace(spec, actions=unfair), ir.LeadsTo(
        (), missed, build.boolean(False, clause.span), clause.span, "always"
    )


def _with_last_step(spec: ir.Spec, clause: ir.LeadsTo) -> tuple[ir.Spec, ir.LeadsTo]:
    """The spec and clause with variables for whether the last step was the trigger, and whether it was the goal."""
    triggered, goal = _read_flag("trigger taken", spec), clause.goal
    spec = _add_observer(spec, triggered, StepTests(spec, clause.trigger).record_match_in_flag)
    if clause.taken:
        goal = _read_flag("goal taken", spec)
        spec = _add_observer(spec, goal, StepTests(spec, clause.taken).record_match_in_flag)
    return spec, ir.LeadsTo((), build.all_of([triggered, *filter(None, [clause.premise])]), goal, clause.span)


def _with_toggle(spec: ir.Spec, clause: ir.LeadsTo) -> tuple[ir.Spec, ir.LeadsTo]:
    """The spec in which each step of the goal negates a variable, and the clause that this variable changes."""
    span, toggle = clause.span, _read_flag(_TOGGLE, spec)
    observed = _add_observer(spec, toggle, StepTests(spec, clause.taken).toggle_flag_on_match, origin=ir.Origin.TOGGLE)
    if clause.premise is None:
        return observed, replace(clause, goal=build.any_of([clause.goal, toggle]), taken=())
    before = ir.Binder("before", t.Bool(), None, span)
    premise = build.all_of([clause.premise, build.compare(toggle, "==", build.use(before))])
    return observed, ir.LeadsTo((before,), premise, build.compare(toggle, "!=", build.use(before)), span)
