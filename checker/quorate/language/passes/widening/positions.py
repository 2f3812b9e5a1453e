"""Clauses about the progress of a counter, such as `forall v in Offset: written >= v leads to applied >= v`.

In a run that violates this one, `written` has at some time a value for which the goal is never true again.

* So a step can *mark* this value at that time, and the clause needs no name for all values.
* There is also a least number, the *pin*, for which the goal is finally always false. The pin is at most that value,
  and it is 0, or the goal is true again and again for the number before it. So a window around the pin shows where the
  reader is stuck, however far the writer is ahead.

Any other clause gets a pin if some variable is bounded in each of its runs: the least number that the variable finally
stays below. A variable is bounded if the property excludes all steps that assign it, or if it finally does not exceed
the pin of such a variable. Of a map, the least entry counts. A map with excluded steps uses its greatest entry instead,
so that it has a pin even if it has no keys.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import partial
from typing import Literal, NamedTuple

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.counters import counter_in
from quorate.language.analyses.endless import node_orders
from quorate.language.analyses.expressions import Analysis, conjuncts
from quorate.language.analyses.ranges import is_some
from quorate.language.ir import build
from quorate.language.passes.widening.allowed import has_no_numbers
from quorate.language.passes.widening.sums import PINS
from quorate.language.traverse import children, free, freshened, rebuild, substitute, written

_MIRRORED = {"==": "==", "<": ">", "<=": ">="}
_Goal = Callable[[ir.Expr], ir.Expr]


class _Progress(NamedTuple):
    """A clause: after the `premise`, the goal becomes true for the number that `value` had then.

    `reaches` is the goal for a number. If there is a `passes`, that is the goal, and equals `reaches` for the next one.
    """

    type: t.Type
    premise: ir.Expr
    value: ir.Expr
    reaches: _Goal
    passes: _Goal | None


def sufficient_specs(spec: ir.Spec, clause: ir.LeadsTo) -> Iterator[tuple[ir.Spec, ...]]:
    """Groups of specs. The clause holds if all of one group do. A spec with `PINS` needs a window around them."""
    frozen, simple = _with_fixed_names(spec, clause)
    if progress := _progress(frozen, simple):
        pin, before = map(build.read, _pins(spec, progress.type))
        is_due = build.all_of(
            [progress.premise, build.compare(progress.value, ">=", before if progress.passes else pin)]
        )
        never = ir.LeadsTo((), freshened(is_due), build.truth(False, spec.span), spec.span)
        yield (_pinned(frozen, never, progress.type, progress.reaches),)
        yield (_marked(frozen, progress),)
    else:
        yield (_stating(spec, clause),)
        yield from _with_bounded_variables(spec, clause)


def _with_bounded_variables(spec: ir.Spec, clause: ir.LeadsTo) -> Iterator[tuple[ir.Spec, ir.Spec]]:
    """For each variable that may be bounded: the clause with its pin, and the claim that it is bounded."""
    excluded = spec.liveness[0].excluded
    assigned = [(action.qualified in excluded, written(spec, action)) for action in spec.actions]
    counters = [v for v in spec.variables if _is_counter(spec, _entries(v.type))]
    ending = [v for v in counters if {ends for ends, names in assigned if v.name in names} == {True}]
    for type_, bounded in {_entries(v.type): v for v in ending}.items():
        for variable in (v for v in counters if _entries(v.type) == type_ and v not in ending):
            exceeds = _each_entry(build.read(variable), ">", build.read(_pins(spec, type_)[0]))
            below = ir.LeadsTo((), None, build.not_(exceeds), spec.span, "eventually always")
            yield (
                _pinned(spec, clause, type_, partial(_each_entry, build.read(variable), ">=")),
                _pinned(spec, below, type_, partial(_each_entry, build.read(bounded), ">=", kind="exists")),
            )


def _with_fixed_names(spec: ir.Spec, clause: ir.LeadsTo) -> tuple[ir.Spec, ir.LeadsTo]:
    """The spec and clause with a variable that never changes for each name of a node or a similar value.

    Only the parts that `_progress` accepts are changed.
    """
    if any(b.domain for b in clause.binders):
        return spec, clause
    fixed = (b for b in clause.binders if has_no_numbers(spec, b.type))
    added = {b.uid: ir.VariableDecl(f"fixed name {i}", b.span, b.type, None, "state") for i, b in enumerate(fixed)}
    names = {uid: build.read(each) for uid, each in added.items()}
    return replace(spec, variables=(*spec.variables, *added.values())), replace(
        clause,
        binders=tuple(b for b in clause.binders if b.uid not in added),
        premise=clause.premise and substitute(clause.premise, names),
        goal=substitute(clause.goal, names),
        taken=tuple(
            replace(each, condition=each.condition and substitute(each.condition, names)) for each in clause.taken
        ),
    )


def _progress(spec: ir.Spec, clause: ir.LeadsTo) -> _Progress | None:
    """A clause that implies this one, if this one has a name for a counter, or the goal `x > old(x)`."""
    if clause.premise is None or clause.form != "eventually" or clause.initially or clause.trigger:
        return None
    analysis = Analysis(spec)
    if not analysis.total(clause.premise, clause.goal, *(each.condition for each in clause.taken)):
        return None  # the new clause evaluates them less often, which could hide an error
    match clause.binders, clause.taken:
        case (ir.Binder(domain=None) as name,), () if _is_counter(spec, name.type):
            return _for_each(name, *(_unfolded(analysis, x, name) for x in (clause.premise, clause.goal)))
        case (), (ir.StepMatch(None, ir.Const(True), ir.Binary(">" | "!=", x, ir.Old(earlier))),) if x == earlier:
            root = x
            while isinstance(root, ir.At):
                root = root.operand
            for variable in (v for v in spec.variables if isinstance(root, ir.Read) and v.name == root.name):
                if _is_counter(spec, type_ := _entries(variable.type)) and x.type == t.erased(type_):
                    return _Progress(
                        type_, clause.premise, x, partial(_each_entry, x, ">="), partial(_each_entry, x, ">")
                    )
    return None


def _for_each(name: ir.Binder, premise: ir.Expr, goal: ir.Expr) -> _Progress | None:
    """The premise must fix the name. It may also bound it from above, if the goal is harder for greater numbers."""
    limits = [found for each in conjuncts(premise) if (found := _limit(each, name))]
    if not limits:
        return None
    value, operator = min(limits, key=lambda each: each[1] != "==")
    tests = [build.truth(True, premise.span)]
    if isinstance(value.type, t.Option):
        tests, value = [is_some(value)], build.unwrapped(value)
    tests += (
        substitute(x, {name.uid: value}) for x in conjuncts(premise) if operator == "==" or name.uid not in free(x)
    )
    used = set[str | None]()

    def compared(x: ir.Expr, by: ir.BinaryOperator) -> ir.Expr:
        if name.uid not in free(x):
            return x
        if isinstance(x, ir.And | ir.Or):
            return rebuild(x, [compared(each, by) for each in x.items])
        if isinstance(x, ir.Quantified) or (isinstance(x, ir.Binary) and x.operator == "=>"):
            *others, last = children(x)
            if not any(name.uid in free(each) for each in others):
                return rebuild(x, [*others, compared(last, by)])
        found = _limit(x, name)
        used.add(found[1] if found else None)
        return _each_entry(found[0], by, build.use(name)) if found else x

    def of(formula: ir.Expr) -> _Goal:
        return lambda number: freshened(substitute(formula, {name.uid: number}))

    reaches, passes, premise = of(compared(goal, ">=")), of(compared(goal, ">")), build.all_of(tests)
    if used <= {">=", ">"}:
        return _Progress(name.type, premise, value, reaches, passes if ">" in used and operator != ">" else None)
    return _Progress(name.type, premise, value, of(goal), None) if operator == "==" else None


def _limit(x: ir.Expr, name: ir.Binder) -> tuple[ir.Expr, str] | None:
    """The value and the operator, if the formula is `value == name`, `value >= name` or `value > name`."""
    if isinstance(x, ir.Binary):
        for value, operator, own in ((x.left, x.operator, x.right), (x.right, _MIRRORED.get(x.operator, ""), x.left)):
            match own:
                case ir.Local(uid=name.uid) | ir.Lift(ir.Local(uid=name.uid)) if name.uid not in free(value):
                    return (value, operator) if operator in _MIRRORED.values() else None
    return None


def _unfolded(analysis: Analysis, x: ir.Expr, name: ir.Binder) -> ir.Expr:
    if name.uid not in free(x):
        return x
    if isinstance(x, ir.Call):
        return _unfolded(analysis, analysis.unfolded(x), name)
    return rebuild(x, [_unfolded(analysis, each, name) for each in children(x)])


def _marked(spec: ir.Spec, progress: _Progress) -> ir.Spec:
    span, option = spec.span, t.Option(t.erased(progress.type))
    variable = ir.VariableDecl("the mark", span, t.Option(progress.type), ir.NoneValue(type=option, span=span), "state")
    mark = replace(build.read(variable), type=option)
    guard = ir.Require(freshened(build.all_of([build.not_(is_some(mark)), progress.premise])), span)
    body = guard, ir.Assign(mark.name, ir.Lift(freshened(progress.value), type=option, span=span), span)
    step = ir.ActionDecl("set the mark", span, "action", None, (), body)
    goal = build.all_of([is_some(mark), (progress.passes or progress.reaches)(build.unwrapped(mark))])
    clause = ir.LeadsTo((), None, goal, span)
    marked = replace(spec, variables=(*spec.variables, variable), actions=(*spec.actions, step))
    return _stating(marked, clause, assumed=(is_some(mark),))


def _pinned(spec: ir.Spec, clause: ir.LeadsTo, type_: t.Type, reaches: _Goal) -> ir.Spec:
    """The spec with the runs in which the pin is the least number that is finally never reached."""
    pins = _pins(spec, type_)
    pin, before = map(build.read, pins)
    is_first = build.compare(pin, "==", ir.Const(0, type=pin.type, span=spec.span))
    again = ir.Recurrence((), build.any_of([is_first, reaches(before)]), (), spec.span)
    return _stating(replace(spec, variables=(*spec.variables, *pins)), clause, (build.not_(reaches(pin)),), (again,))


def _pins(spec: ir.Spec, type_: t.Type) -> list[ir.VariableDecl]:
    return [
        ir.VariableDecl(x, spec.span, type_, ir.Const(0, type=t.erased(type_), span=spec.span), "state") for x in PINS
    ]


def _stating(
    spec: ir.Spec, clause: ir.LeadsTo, assumed: tuple[ir.Expr, ...] = (), recurring: tuple[ir.Recurrence, ...] = ()
) -> ir.Spec:
    """The spec with only this clause, and with more assumptions."""
    (old,) = spec.liveness
    new = replace(old, clauses=(clause,), assumed=old.assumed + assumed, recurring=old.recurring + recurring)
    return replace(spec, liveness=(new,), rankings=())


def _is_counter(spec: ir.Spec, type_: t.Type) -> bool:
    return isinstance(type_, t.Order | t.Range) and counter_in(type_) not in (None, *node_orders(spec))


def _entries(type_: t.Type) -> t.Type:
    return _entries(type_.value) if isinstance(type_, t.Map) else type_


def _each_entry(
    value: ir.Expr, operator: ir.BinaryOperator, number: ir.Expr, kind: Literal["forall", "exists"] = "forall"
) -> ir.Expr:
    """The comparison of a number, an option or each entry of a map with a number. `kind` combines the entries."""
    if isinstance(value.type, t.Map):
        key = ir.Binder("key", value.type.key, None, value.span)
        return build.quantified(kind, [key], _each_entry(build.at(value, build.use(key)), operator, number, kind))
    is_option = isinstance(value.type, t.Option)
    return build.compare(value, operator, ir.Lift(number, type=value.type, span=value.span) if is_option else number)
