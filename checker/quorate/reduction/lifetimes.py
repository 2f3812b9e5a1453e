"""Lifetimes: tests whether a step or a goal can still read a sent message. If none can, the centre drops it.

A *reading* is a place that looks at the sent messages of a kind, with conditions on a message and on the parameters of
the action. If one of them is false, the steps with these parameters are the same with and without the message, and so
are their bounds and undefined operations. Only these are conditions:

* the fields that a `sent` asks for, and the total conditions with which a loop over sent messages begins;
* a guard that is evaluated before the reading, or that is among the total guards with which the action begins.

A condition reads no variable that the step may have assigned before. To leave one out only keeps more messages. So each
test uses those that it can decide for the whole future, and counts an undefined value as true:

* The test of a node uses its own fields. The search evaluates it in all states that the node can still reach.
* The test of the centre uses *closing* guards, such as `not sent Accept(b, _)`: more messages never make them true. No
  message is ever taken back, so they stay false. The kinds that they read are never dropped.

A state without messages that fail a test therefore has the same steps and findings as the state with them, and so have
the successors. The docstring of the package has the rest of the argument.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import field, replace
from functools import partial
from itertools import takewhile

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis, conjuncts
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.language.ir import build
from quorate.language.traverse import (
    assigned_variables,
    children,
    expressions,
    free_uids,
    substitute,
    subterms,
    with_fresh_uids,
)
from quorate.reduction.locality import Locality
from quorate.reduction.native.actions import acting_node, field_equalities, handled_message
from quorate.reduction.native.task import Lifetime
from quorate.reduction.polarity import SentUse, is_monotone
from quorate.search.engine import GOALS
from quorate.search.problem import Goal
from quorate.support.frozen import frozen

ALLOWED = Allowlist("the lifetimes of messages", groups.CORE | groups.SENT | groups.FAULTS | groups.DISKS | GOALS)


@frozen
class _MessageRead:
    """A use of sent messages, with conditions on the message, the acting node of a `role`, and the `parameters`."""

    kind: str
    role: ty.Type | None
    parameters: tuple[ir.Binder, ...]
    constant: tuple[ir.Expr, ...]
    local: tuple[ir.Expr, ...]
    closing: tuple[ir.Expr, ...]


def lifetimes(spec: ir.Spec, goals: Sequence[Goal], places: Locality, uses: Sequence[SentUse]) -> tuple[Lifetime, ...]:
    """The lifetimes of the kinds that have one. There are none if a construct is not `ALLOWED`."""
    if not any(isinstance(use.owner, ir.ActionDecl) for use in uses) or ALLOWED.obstacle(spec, *goals):
        return ()
    analysis, readings = Analysis(spec), list[_MessageRead]()
    for action, owner in zip(spec.actions, places.owners, strict=True):
        if own := [use for use in uses if use.owner is action]:
            awaited = {use.kind for use in own if use.cause is None}
            readings += _ReadCollector(analysis, places.local).reads_in_action(action, owner, awaited)
    for goal in goals:
        readings += _ReadCollector(analysis).reads_in_goal(goal)
    kinds = {v.name: v.message for v in spec.variables if v.kind == "sent"}
    found = [_lifetime([r for r in readings if r.kind == kind]) for kind in dict.fromkeys(r.kind for r in readings)]
    closers = {
        kinds[name] for each in found if each.in_centre is not None for name in analysis.variables_read(each.in_centre)
    }
    return tuple(each for each in found if each.message not in closers and (each.at_node or each.in_centre))


def _lifetime(readings: Sequence[_MessageRead]) -> Lifetime:
    def test(guards: Callable[[_MessageRead], tuple[ir.Expr, ...]]) -> ir.Expr | None:
        """The test with these guards. None if it would never change, or if some reading has no condition."""
        if not any(map(guards, readings)) or not all(guards(r) or _selects_messages(r) for r in readings):
            return None
        cases = dict.fromkeys(_exists(r.parameters, (*r.constant, *guards(r))) for r in readings)
        return with_fresh_uids(build.any_of([*cases]))

    role = next((r.role for r in readings if r.local), None)
    at_node = test(lambda r: r.local if r.role == role else ())
    return Lifetime(readings[0].kind, role if at_node else None, at_node, test(lambda r: r.closing))


def _selects_messages(reading: _MessageRead) -> bool:
    """Whether a reading is only about some messages, whatever its parameters are."""
    return any(not free_uids(condition) and _is_about(reading.kind, condition) for condition in reading.constant)


def _is_about(kind: str, condition: ir.Expr) -> bool:
    return handled_message(kind, condition.span) in subterms(condition)


def _exists(parameters: Sequence[ir.Binder], conditions: Sequence[ir.Expr]) -> ir.Expr:
    body = build.all_of(conditions)
    used = [parameter for parameter in parameters if parameter.uid in free_uids(body)]
    return build.quantified("exists", used, body) if used else body


@frozen
class _Context:
    """The facts at a place, in terms of the state before the step: true conditions, and the values of names."""

    given: tuple[ir.Expr, ...] = ()
    names: Mapping[int, ir.Expr] = field(default_factory=dict)


class _ReadCollector:
    """Collects the readings of one action or goal. `local`: the variables of nodes that conditions may read."""

    def __init__(self, analysis: Analysis, local: frozenset[str] = frozenset()) -> None:
        self.analysis, self.local = analysis, local
        self.kinds = {v.name: v.message for v in analysis.spec.variables if v.kind == "sent" and v.message is not None}
        self.node: ir.Binder | None = None
        self.parameters: tuple[ir.Binder, ...] = ()
        self.closers: set[str] = set()
        self.assigned: set[str] = set()
        self.readings: list[_MessageRead] = []

    def reads_in_goal(self, goal: Goal) -> list[_MessageRead]:
        for clause in goal.clauses:
            self.visit_expr(clause, _Context())
        return self.readings

    def reads_in_action(self, action: ir.ActionDecl, owner: int | None, awaited: set[str]) -> list[_MessageRead]:
        """The readings of an action. The `awaited` kinds enable it and are worth dropping, so they close nothing."""
        sends = assigned_variables(self.analysis.spec, action)
        self.closers = {name for name, kind in self.kinds.items() if kind not in awaited or name in sends}
        self.node = None if owner is None else action.parameters[owner]
        self.parameters = tuple(
            replace(p, domain=None) for p in action.parameters if p.domain is None or p is self.node
        )
        guards = takewhile(lambda statement: isinstance(statement, ir.Require), action.body)
        first = self.leading_conjuncts(action.parameters, (e for guard in guards for e in expressions(guard)))
        chosen = action.parameters[:-1] if action.is_handler else action.parameters
        self.visit_domains(chosen, first, _Context())
        self.visit_body((*action.body, *action.ghost_updates), self.assume(_Context(), first))
        return self.readings

    def leading_conjuncts(self, binders: Sequence[ir.Binder], conditions: Iterable[ir.Expr | None]) -> list[ir.Expr]:
        """The first conjuncts. A false one rejects a choice of the binders before anything can be undefined."""
        if not self.analysis.is_total(*(binder.domain for binder in binders)):
            return []
        parts = (part for condition in conditions if condition is not None for part in conjuncts(condition))
        return [*takewhile(self.analysis.is_total, parts)]

    def is_as_before(self, expr: ir.Expr) -> bool:
        """Whether the expression has the value here that it has in the state before the step."""
        return self.assigned.isdisjoint(self.analysis.variables_read(expr)) and not any(
            isinstance(part, ir.Old | ir.Recur) for part in subterms(expr)
        )

    def assume(self, context: _Context, conditions: Iterable[ir.Expr]) -> _Context:
        parts = (part for condition in conditions for part in conjuncts(condition) if self.is_as_before(part))
        return replace(context, given=(*context.given, *(substitute(part, context.names) for part in parts)))

    def visit_body(self, body: Iterable[ir.Statement], context: _Context) -> None:
        for statement in body:
            match statement:
                case ir.Send(messages=new):
                    self.visit_expr(new, context)
                case ir.Assign(name, value) if name in self.kinds:
                    self.add_read(name, _Context())
                    self.visit_expr(value, context)
                case ir.Pick(binder, where):
                    self.visit_domains((binder,), self.leading_conjuncts((binder,), (where,)), context)
                    self.visit_all((where,), context)
                case _:
                    self.visit_all(expressions(statement), context)
            context = self.context_after(statement, context)

    def context_after(self, statement: ir.Statement, context: _Context) -> _Context:
        """Walk the statements in a statement. Returns what is known after it."""
        match statement:
            case ir.Require(condition):
                return self.assume(context, (condition,))
            case ir.Let(binder, value) if self.is_as_before(value):
                return replace(context, names={**context.names, binder.uid: substitute(value, context.names)})
            case ir.Assign(name):
                self.assigned.add(name)
            case ir.Choice(branches, otherwise):
                for condition, inner in branches:
                    self.visit_body(inner, self.assume(context, (condition,)))
                self.visit_body(otherwise, context)
            case ir.Invoke(name):
                self.visit_body(next(p.body for p in self.analysis.spec.procedures if p.name == name), context)
        return context

    def visit_all(self, exprs: Iterable[ir.Expr | None], context: _Context) -> None:
        for expr in exprs:
            if expr is not None:
                self.visit_expr(expr, context)

    def visit_expr(self, expr: ir.Expr, context: _Context) -> None:
        if self.analysis.variables_read(expr).isdisjoint(self.kinds):
            return
        match expr:
            case ir.Read(name):
                self.add_read(name, context)
            case ir.SentMatch(ir.Read(name), fields) | ir.Binary("in", ir.Construct(fields), ir.Read(name)) if (
                name in self.kinds
            ):
                self.visit_all(fields, context)
                self.add_read(
                    name, self.assume(context, field_equalities(self.analysis.spec, self.kinds[name], fields))
                )
            case ir.And() | ir.Binary(operator="=>"):
                for item in children(expr):
                    self.visit_expr(item, context)
                    context = self.assume(context, (item,))
            case ir.Quantified("exists", binders, where, body):
                self.visit_loop(binders, (where, body), (where, body), context)
            case ir.Quantified("forall", binders, where, ir.Binary("=>", premise) as body):
                self.visit_loop(binders, (where, premise), (where, body), context)
            case ir.Quantified(_, binders, where, body) | ir.SetOf(binders, where, body):
                self.visit_loop(binders, (where,), (where, body), context)
            case ir.Extreme(_, binder, where, key):
                self.visit_loop((binder,), (where,), (where, key), context)
            case ir.Call(arguments=arguments):
                self.visit_all((*arguments, self.analysis.unfold_call(expr)), context)
            case _:
                self.visit_all(children(expr), context)

    def visit_loop(
        self,
        binders: Sequence[ir.Binder],
        filters: Iterable[ir.Expr | None],
        inner: Iterable[ir.Expr | None],
        context: _Context,
    ) -> None:
        self.visit_domains(binders, self.leading_conjuncts(binders, filters), context)
        self.visit_all(inner, context)

    def visit_domains(self, binders: Sequence[ir.Binder], filters: Sequence[ir.Expr], context: _Context) -> None:
        """Add the readings in the domains. A choice of the binders counts only if the filters are true."""
        for binder in binders:
            if isinstance(binder.domain, ir.Read) and binder.domain.name in self.kinds:
                message = {binder.uid: handled_message(self.kinds[binder.domain.name], binder.span)}
                self.add_read(binder.domain.name, self.assume(context, (substitute(e, message) for e in filters)))
            else:
                self.visit_all((binder.domain,), context)

    def add_read(self, name: str, context: _Context) -> None:
        known = {parameter.uid for parameter in self.parameters}
        conditions = [*dict.fromkeys(condition for condition in context.given if free_uids(condition) <= known)]
        reads = self.analysis.variables_read
        closing = filter(partial(self.is_closing, name), conditions)
        constant = [condition for condition in conditions if not reads(condition)]
        local: list[ir.Expr] = []
        if self.node is not None:
            node = {self.node.uid: acting_node(self.node.type, self.node.span)}
            own = [c for c in conditions if reads(c) <= self.local and (reads(c) or self.node.uid in free_uids(c))]
            local = [substitute(condition, node) for condition in own]
        role = None if self.node is None else self.node.type
        self.readings.append(
            _MessageRead(self.kinds[name], role, self.parameters, (*constant,), (*local,), (*closing,))
        )

    def is_closing(self, name: str, condition: ir.Expr) -> bool:
        reads = self.analysis.variables_read(condition)
        return (
            bool(reads)
            and reads <= self.closers - {name}
            and self.analysis.is_total(condition)
            and is_monotone(self.analysis, build.not_(condition))
        )
