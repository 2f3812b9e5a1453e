"""Specialises a spec for an instance: limits become counters, and unused ghost state is removed.

The result is a spec, so all exploration engines use the same transformations. Proofs for all sizes do not use them.
"""

from __future__ import annotations

import itertools
from collections.abc import Iterable, Iterator
from dataclasses import replace
from functools import reduce
from typing import assert_never

from quorate.bounds import Constraint, Limit
from quorate.language import ir
from quorate.language import types as t
from quorate.language.analysis import Analysis
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.language.endless import reached
from quorate.language.liveness import formulas, without_liveness
from quorate.language.traverse import everything, free, freshened, statements, subterms
from quorate.source import Span


def for_instance(spec: ir.Spec, instance: ir.InstanceDecl) -> ir.Spec:
    """The spec with the properties and limits of the instance, and without state that does not affect them."""
    if instance.only is not None:
        wanted = {*instance.only}
        kept = tuple(p for p in spec.properties if p.name in wanted or p.kind in ("assume", "terminal"))
        liveness = tuple(p for p in spec.liveness if p.name in wanted)
        rankings = tuple(r for r in spec.rankings if r.name in wanted)
        spec = replace(spec, properties=kept, liveness=liveness, rankings=rankings)
    if not spec.liveness:
        spec = without_liveness(spec)
    return with_bounds(without_history(spec, instance.constraints), instance)


# --- history ----------------------------------------------------------------------------------------


ALLOWED = Allowlist(
    "the removal of unused ghost state",
    groups.CORE | groups.SENT | groups.IN_TRANSIT | groups.ROUNDS | groups.FAULTS | groups.DISKS | groups.LIVENESS,
)


def without_history(spec: ir.Spec, constraints: tuple[ir.Expr, ...] = ()) -> ir.Spec:
    """The spec without ghost state and sets of sent messages on which no property, step or constraint depends."""
    if why_history_is_kept(spec, constraints):
        return spec
    history = _History(spec, constraints)
    return _without_variables(spec, history, history.names - history.needed())


def why_history_is_kept(spec: ir.Spec, constraints: tuple[ir.Expr, ...]) -> str | None:
    """The reason why `without_history` removes nothing, if the spec has such state and a construct is not `ALLOWED`."""
    return ALLOWED.obstacle(spec, constraints) if any(_is_history(spec, v) for v in spec.variables) else None


def without_assertions(spec: ir.Spec) -> ir.Spec:
    """The spec without the `assert`s in its ghost updates."""
    dropped = frozenset(p.asserted for p in spec.properties if p.asserted)
    spec = replace(spec, properties=tuple(p for p in spec.properties if not p.asserted))
    return _without_variables(spec, _History(spec, ()), dropped)


def _without_variables(spec: ir.Spec, history: _History, dropped: frozenset[str]) -> ir.Spec:
    if not dropped:
        return spec
    analysis = Analysis(spec)
    return replace(
        spec,
        variables=tuple(v for v in spec.variables if v.name not in dropped),
        actions=tuple(
            replace(
                a, body=history.without(a.body, dropped), history=_needed(history.without(a.history, dropped), set())
            )
            for a in spec.actions
        ),
        procedures=tuple(replace(p, body=history.without(p.body, dropped)) for p in spec.procedures),
        definitions=tuple(d for d in spec.definitions if not analysis.definition_reads(d.name) & dropped),
    )


class _History:
    """History variables (ghost state and sets of sent messages) and their dependencies.

    `sources` maps each history variable to the variables from which it is computed, and `locals` does so for names
    bound by `let`. `read` has all variables that other parts of the spec read.
    """

    def __init__(self, spec: ir.Spec, constraints: Iterable[ir.Expr]) -> None:
        self.names = frozenset(v.name for v in spec.variables if _is_history(spec, v))
        self.sources: dict[str, set[str]] = {name: set() for name in self.names}
        self.locals: dict[int, frozenset[str]] = {}
        self.read: set[str] = set()
        self._analysis = Analysis(spec)
        for property_ in spec.properties:
            for clause in property_.clauses:
                self.read |= self._reads(clause)
        for formula in (*formulas(spec), *spec.initially, *constraints):
            self.read |= self._reads(formula)
        for action in spec.actions:
            for binder in action.parameters:
                self._choose(binder)
        for body in (*(a.body + a.history for a in spec.actions), *(p.body for p in spec.procedures)):
            self._collect(body, frozenset())

    def needed(self) -> frozenset[str]:
        """The history variables on which other parts of the spec depend, directly or indirectly."""
        needed = set[str]()
        todo = [name for name in self.read if name in self.names]
        while todo:
            name = todo.pop()
            if name not in needed:
                needed.add(name)
                todo += self.sources[name] & self.names
        return frozenset(needed)

    def _reads(self, expr: ir.Expr) -> frozenset[str]:
        bound = (self.locals.get(uid, frozenset()) for uid in free(expr))
        return self._analysis.reads(expr).union(*bound)

    def _choose(self, binder: ir.Binder) -> None:
        if binder.domain is not None:
            self.read |= self._reads(binder.domain)

    def _collect(self, body: Iterable[ir.Statement], conditions: frozenset[str]) -> None:
        """Add the dependencies of a body. `conditions` has the variables in the conditions of enclosing branches."""
        for statement in body:
            match statement:
                case ir.Assign(variable, value):
                    target = self.sources[variable] if variable in self.names else self.read
                    target |= self._reads(value) | conditions
                case ir.Choice(branches, otherwise):
                    tests = conditions.union(*(self._reads(test) for test, _ in branches))
                    for _, inner in branches:
                        self._collect(inner, tests)
                    self._collect(otherwise, tests)
                case ir.Require(condition) | ir.Within(condition, _):
                    self.read |= self._reads(condition) | conditions
                case ir.Let(binder, value):
                    self.locals[binder.uid] = self._reads(value)
                case ir.Pick(binder, where):
                    self._choose(binder)
                    self.read |= conditions
                    if where is not None:
                        self.read |= self._reads(where)
                case ir.Invoke(_, arguments):
                    self.read |= conditions.union(*map(self._reads, arguments))
                case _:
                    assert_never(statement)

    def without(self, body: tuple[ir.Statement, ...], dropped: frozenset[str]) -> tuple[ir.Statement, ...]:
        """The body without assignments to dropped variables, names that depend on them, and empty choices."""
        kept: list[ir.Statement] = []
        for statement in body:
            match statement:
                case ir.Assign(variable, _) if variable in dropped:
                    pass
                case ir.Let(binder, _) if self.locals[binder.uid] & dropped:
                    pass
                case ir.Choice(branches, otherwise, span):
                    tests = frozenset[str]().union(*(self._reads(test) for test, _ in branches))
                    inner = tuple((test, self.without(part, dropped)) for test, part in branches)
                    rest = self.without(otherwise, dropped)
                    choice = ir.Choice(inner, rest, span)
                    if not tests & dropped and (choice == statement or not _idle((choice,))):
                        kept.append(choice)
                case _:
                    kept.append(statement)
        return tuple(kept)


def _needed(updates: tuple[ir.Statement, ...], used: set[int]) -> tuple[ir.Statement, ...]:
    """Ghost updates without the names that no later one uses; `used` collects the names that these use."""
    kept: list[ir.Statement] = []
    for update in reversed(updates):
        match update:
            case ir.Let(binder, value) if binder.uid in used:
                used |= free(value)
                kept.append(update)
            case ir.Assign(_, value):
                used |= free(value)
                kept.append(update)
            case ir.Choice(branches, otherwise, span):
                rest = _needed(otherwise, used)
                inner = tuple((test, _needed(body, used)) for test, body in branches)
                if rest or any(body for _, body in inner):
                    used.update(*(free(test) for test, _ in branches))
                    kept.append(ir.Choice(inner, rest, span))
            case _:
                pass
    return tuple(reversed(kept))


def _idle(body: tuple[ir.Statement, ...]) -> bool:
    """Whether the body only binds names."""
    return all(isinstance(statement, ir.Choice | ir.Let) for statement in statements(body))


def _is_history(spec: ir.Spec, variable: ir.VariableDecl) -> bool:
    remembered = spec.network is not None and spec.network.kind != "set" and variable.kind == "sent"
    return variable.kind in ("ghost", "queued") or remembered


# --- limits -----------------------------------------------------------------------------------------


LIMITED = {"crashes": ("crash", "stop"), "timeouts": ("timeout",), "partitions": ("partition",)}
"""For each limit of an instance on steps, the kinds of actions that it counts."""


def with_bounds(spec: ir.Spec, instance: ir.InstanceDecl, *, changes_only: bool = False) -> ir.Spec:
    """The spec with the constraints and the limits of the instance. For `changes_only`, see `with_limits`."""
    return with_limits(with_constraints(spec, instance.constraints), dict(instance.limits), changes_only=changes_only)


def with_constraints(spec: ir.Spec, constraints: tuple[ir.Expr, ...]) -> ir.Spec:
    """The spec without the initial states in which a constraint is false. Steps into such states are cut."""
    if not constraints:
        return spec
    analysis, uids = Analysis(spec), unused_uids((spec, constraints))

    def within(constraint: ir.Expr) -> ir.Within:
        bound = Constraint(" ".join(constraint.span.text.split()))
        return ir.Within(freshened(constraint, uids), bound, constraint.span)

    def constrained(action: ir.ActionDecl) -> ir.ActionDecl:
        changed = written(spec, action)
        return replace(action, body=(*action.body, *(within(c) for c in constraints if analysis.reads(c) & changed)))

    return replace(spec, actions=tuple(map(constrained, spec.actions)), initially=(*spec.initially, *constraints))


def written(spec: ir.Spec, action: ir.ActionDecl) -> set[str]:
    """The variables that the body of an action may assign."""
    return {part.variable for part in reached(spec, action.body) if isinstance(part, ir.Assign)}


def unused_uids(part: object) -> Iterator[int]:
    """Uids for new bound names, which no name in this part of a spec has."""
    return itertools.count(1 + max((each.uid for each in everything(part) if isinstance(each, ir.Binder)), default=0))


def with_limits(spec: ir.Spec, limits: dict[str, int], *, changes_only: bool = False) -> ir.Spec:
    """The spec with counters for limited steps, and with a bounded number of messages.

    With `changes_only`, a limit does not apply to a fair step that changes nothing, which must not count as enabled.
    """
    for name, kinds in LIMITED.items():
        if name in limits:
            spec = _counted(spec, name, kinds, limits[name], changes_only)
    if "messages" in limits:
        spec = _few_messages(spec, limits["messages"])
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
    for variable in (v for v in spec.variables if v.name in assigned and v.kind != "ghost"):
        now = ir.Read(variable.name, type=t.erased(variable.type), span=span)
        binder = ir.Binder("before", next(uids), now.type, None, span)
        old = ir.Local(binder.name, binder.uid, type=now.type, span=span)
        before.append(ir.Let(binder, now, span))
        differences.append(ir.Binary("!=", old, now, type=t.Bool(), span=span))
    changed = ir.Or((*differences, ir.Const(False, type=t.Bool(), span=span)), type=t.Bool(), span=span)
    return (*before, *action.body, ir.Choice(((changed, then),), (), span))


def _few_messages(spec: ir.Spec, most: int) -> ir.Spec:
    """The spec without steps that lead to more than `most` messages.

    Counts messages that are in transit or wait for a sync, or messages sent if the network does not distinguish them.
    """
    names = {v.name for v in _counted_messages(spec)}

    def bounded(action: ir.ActionDecl) -> ir.ActionDecl:
        total = message_count(spec, action.span)
        if total is None or not names & _adds(action.body, spec):
            return action
        few = ir.Binary(type=t.Bool(), span=action.span, operator="<=", left=total, right=_integer(most, action.span))
        return replace(action, body=(*action.body, ir.Within(few, Limit("messages", most), action.span)))

    return replace(spec, actions=tuple(map(bounded, spec.actions)))


def _counted_messages(spec: ir.Spec) -> list[ir.VariableDecl]:
    growing = spec.network is not None and spec.network.kind == "set"
    network = [v for v in spec.variables if v.holds_messages and (v.kind == "sent") is growing]
    store = t.Queue if spec.network is not None and spec.network.kind == "fifo" else t.Bag
    queued = (v for v in spec.variables if v.kind == "queued")
    return network + [v for v in queued if any(isinstance(part, store) for part in t.types_in(v.type))]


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
