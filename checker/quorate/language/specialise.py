"""Specialises a spec for an instance: limits become counters, and unused ghost state is removed.

The result is a spec, so all exploration engines use the same transformations. Proofs for all sizes do not use them.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from functools import reduce

from quorate.bounds import Constraint, Limit
from quorate.language import ir
from quorate.language import types as t
from quorate.language.analysis import Analysis
from quorate.language.constraints import on_states, on_steps, or_unchanged, step_conditions
from quorate.language.early_lies import with_early_lies
from quorate.language.history import HistoryErrors, without_assertions, without_history
from quorate.language.liveness import without_liveness
from quorate.language.one_crash import for_one_crash
from quorate.language.order_bounds import false_past_the_end
from quorate.language.traverse import freshened, reached, statements, subterms, unused_uids
from quorate.language.views import applied_view, visible_ghosts
from quorate.source import Span


def for_instance(
    spec: ir.Spec, instance: ir.InstanceDecl, errors: HistoryErrors = HistoryErrors.UNSTORED, *, fair_runs: bool = False
) -> ir.Spec:
    """The spec with the properties and limits of the instance, and without state that does not affect them."""
    if instance.only is not None:
        wanted = {*instance.only}
        spec = without_assertions(spec, but=wanted)
        kept = tuple(p for p in spec.properties if p.name in wanted or p.kind in ("assume", "terminal"))
        liveness = tuple(p for p in spec.liveness if p.name in wanted)
        rankings = tuple(r for r in spec.rankings if r.name in wanted)
        spec = replace(spec, properties=kept, liveness=liveness, rankings=rankings)
    if not spec.liveness:
        spec = without_liveness(spec)
    if dict(instance.limits).get("crashes") in (0, 1):
        spec = for_one_crash(spec)
    formulas = (*instance.formulas, *step_conditions(spec, instance))
    small = without_history(spec, formulas, errors, fair_runs=fair_runs)
    view = applied_view(with_constraints(small, on_steps(instance.constraints)), instance)
    if view is not None and view.doubt is not None:
        small = without_history(spec, (*formulas, *visible_ghosts(spec, instance.view)), errors, fair_runs=fair_runs)
    return with_bounds(small, instance)


# --- limits -----------------------------------------------------------------------------------------


LIMITED = {"crashes": ("crash", "stop"), "timeouts": ("timeout",), "partitions": ("partition",)}
"""For each limit of an instance on steps, the kinds of actions that it counts."""


def with_bounds(spec: ir.Spec, instance: ir.InstanceDecl, *, changes_only: bool = False) -> ir.Spec:
    """The spec with the constraints and the limits of the instance. For `changes_only`, see `with_limits`."""
    spec = with_early_lies(spec, instance)
    return with_limits(with_constraints(spec, instance.constraints), dict(instance.limits), changes_only=changes_only)


def with_constraints(spec: ir.Spec, constraints: tuple[ir.Expr, ...]) -> ir.Spec:
    """The spec without the initial states in which a constraint is false. Steps that violate one are cut."""
    if not constraints:
        return spec
    analysis, uids = Analysis(spec), unused_uids((spec, constraints))

    def within(constraint: ir.Expr) -> ir.Within:
        bound = Constraint(" ".join(constraint.span.text.split()))
        return ir.Within(false_past_the_end(freshened(constraint, uids), analysis, uids), bound, constraint.span)

    def constrained(action: ir.ActionDecl) -> ir.ActionDecl:
        changed = written(spec, action)
        tests = [each for each in on_states(constraints) if analysis.reads(each) & changed]
        tests += [
            or_unchanged(each, (v for v in spec.variables if v.name in changed)) for each in on_steps(constraints)
        ]
        return replace(action, body=(*action.body, *map(within, tests)))

    return replace(
        spec, actions=tuple(map(constrained, spec.actions)), initially=(*spec.initially, *on_states(constraints))
    )


def written(spec: ir.Spec, action: ir.ActionDecl) -> set[str]:
    """The variables that the body of an action may assign."""
    return {part.variable for part in reached(spec, action.body) if isinstance(part, ir.Assign)}


def with_limits(spec: ir.Spec, limits: dict[str, int], *, changes_only: bool = False) -> ir.Spec:
    """The spec with counters for limited steps, and with a bounded number of messages.

    With `changes_only`, a limit does not apply to a fair step that changes nothing, which must not count as enabled.
    """
    for name, kinds in LIMITED.items():
        if name in limits:
            spec = _counted(spec, name, kinds, limits[name], changes_only)
    if "messages" in limits:
        spec = _few_messages(spec, limits["messages"], changes_only)
    return spec


def _integer(value: int, span: Span) -> ir.Expr:
    return ir.Const(type=t.Int(), span=span, value=value)


def _counted(spec: ir.Spec, name: str, kinds: tuple[str, ...], most: int, changes_only: bool) -> ir.Spec:
    """The spec with a counter of steps of these kinds, which cannot exceed `most`."""
    if not any(a.kind in kinds for a in spec.actions):
        return spec
    span = spec.span
    type_ = t.Range(_integer(0, span), _integer(most, span))
    counter = ir.VariableDecl(name, span, type_, _integer(0, span), "limit")

    def counting(action: ir.ActionDecl) -> ir.ActionDecl:
        if action.kind not in kinds and action.interrupts not in kinds:
            return action
        now = ir.Read(type=t.Int(), span=action.span, name=name)
        few = ir.Binary(type=t.Bool(), span=action.span, operator="<", left=now, right=_integer(most, action.span))
        more = ir.Binary(type=t.Int(), span=action.span, operator="+", left=now, right=_integer(1, action.span))
        bound = ir.Within(few, Limit(name, most), action.span)
        count = (bound, ir.Assign(name, more, action.span))
        if changes_only and action.fairness is not None:
            return replace(action, body=if_changed(spec, action, count))
        return replace(action, body=(*action.body, *count))

    return replace(spec, variables=(*spec.variables, counter), actions=tuple(map(counting, spec.actions)))


def if_changed(spec: ir.Spec, action: ir.ActionDecl, then: tuple[ir.Statement, ...]) -> tuple[ir.Statement, ...]:
    """The body of the action, followed by more statements if it has changed a variable."""
    span, assigned, uids = action.span, written(spec, action), unused_uids(spec)
    before, differences = [], []
    for variable in (v for v in spec.variables if v.name in assigned and v.is_of_system):
        now = ir.Read(variable.name, type=t.erased(variable.type), span=span)
        binder = ir.Binder("before", next(uids), now.type, None, span)
        old = ir.Local(binder.name, binder.uid, type=now.type, span=span)
        before.append(ir.Let(binder, now, span))
        differences.append(ir.Binary("!=", old, now, type=t.Bool(), span=span))
    changed = ir.Or((*differences, ir.Const(False, type=t.Bool(), span=span)), type=t.Bool(), span=span)
    return (*before, *action.body, ir.Choice(((changed, then),), (), span))


def _few_messages(spec: ir.Spec, most: int, changes_only: bool) -> ir.Spec:
    """The spec without steps that lead to more than `most` messages.

    Counts messages that are in transit or wait for a sync, or messages sent if the network does not distinguish them.
    """
    counted = _counted_messages(spec)
    names = {v.name for v in counted}
    # Only initial messages can exceed the limit in a state from which a step changes nothing.
    may_exceed = any(v.initial is None or ir.Construct in map(type, reached(spec, v.initial)) for v in counted)

    def bounded(action: ir.ActionDecl) -> ir.ActionDecl:
        total = message_count(spec, action.span)
        if total is None or not names & _adds(action.body, spec):
            return action
        few = ir.Binary(type=t.Bool(), span=action.span, operator="<=", left=total, right=_integer(most, action.span))
        bound = ir.Within(few, Limit("messages", most), action.span)
        if changes_only and may_exceed and action.fairness is not None:
            return replace(action, body=if_changed(spec, action, (bound,)))
        return replace(action, body=(*action.body, bound))

    return replace(spec, actions=tuple(map(bounded, spec.actions)))


def _counted_messages(spec: ir.Spec) -> list[ir.VariableDecl]:
    def is_counted(variable: ir.VariableDecl) -> bool:
        if variable.message is None:
            return variable.holds_messages
        return (variable.kind == "sent") is (spec.network_of(variable.message).kind == "set")

    def is_store(type_: t.Type) -> bool:
        """A message that waits for a `fifo` network is in a bag and in a queue."""
        if isinstance(type_, t.Bag):
            return spec.network_of(t.show(type_.item)).kind != "fifo"
        return isinstance(type_, t.Queue)

    queued = (v for v in spec.variables if v.kind == "queued" and any(map(is_store, t.types_in(v.type))))
    return [*filter(is_counted, spec.variables), *queued]


def message_count(spec: ir.Spec, span: Span) -> ir.Expr | None:
    """The number that `messages <= n` limits. None if the spec has no messages."""
    counts = [_count(variable, span) for variable in _counted_messages(spec)]
    return reduce(lambda a, b: ir.Binary("+", a, b, type=t.Int(), span=span), counts) if counts else None


def _count(variable: ir.VariableDecl, span: Span) -> ir.Expr:
    read = ir.Read(type=variable.type, span=span, name=variable.name)
    if isinstance(variable.type, t.Set):
        return ir.Size(type=t.Int(), span=span, operand=read)
    return ir.QueueLength(type=t.Int(), span=span, operand=read)


def _adds(body: Iterable[ir.Statement], spec: ir.Spec) -> set[str]:
    """The network variables to which the body may add messages."""
    found: set[str] = set()
    for statement in statements(body):
        match statement:
            case ir.Assign(variable, ir.Binary(operator="union")):
                found.add(variable)
            case ir.Assign(variable, value):
                if any(isinstance(e, ir.BagWith | ir.BagWithAll | ir.Enqueue) for e in subterms(value)):
                    found.add(variable)
            case ir.Invoke(name, _):
                found |= _adds(next(p.body for p in spec.procedures if p.name == name), spec)
    return found
