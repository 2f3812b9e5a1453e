"""Enabling conditions: for an action, a formula that is true only in states in which it prevents a deadlock.

In such a state, some step of the action is taken, is disabled by a bound of the instance, or is undefined. The formula
is always defined. It need not be true in all such states: a guard that cannot be evaluated before the step counts as
false.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.unbounded_orders import node_orders
from quorate.language.ir import build
from quorate.language.traverse import free_uids, substitute, walk_with_callees, with_fresh_uids
from quorate.source import Span
from quorate.support.frozen import frozen


def enabling_conditions(spec: ir.Spec) -> Iterator[tuple[str, ir.Expr]]:
    """The qualified name and the condition of each action that has one, and those of the `terminal` properties.

    The formulas call no definition.
    """
    start = _StepPoint(Analysis(spec), {}, frozenset())
    found = [
        (action.qualified, start.choice_condition(action.parameters, action.body, action.span))
        for action in spec.actions
        if action.prevents_deadlock and not _may_pass_the_last_node(spec, action)
    ]
    terminal = [start.value_before_step(build.all_of(p.clauses)) for p in spec.properties if p.kind == "terminal"]
    if None not in terminal:  # otherwise the test of a state without steps may be undefined
        found += [("terminal", each) for each in terminal]
    for name, condition in found:
        if condition is not None:
            yield name, with_fresh_uids(start.analysis.inline_calls(condition))


def _may_pass_the_last_node(spec: ir.Spec, action: ir.ActionDecl) -> bool:
    """Whether it has a `next` of a node, or a sequence indexed by nodes. A step past the last node does not count."""
    nodes = {ty.Order(name) for name in node_orders(spec)}
    return any(
        (isinstance(part, ir.Next) and part.type in nodes) or (isinstance(part, ty.Seq) and part.index in nodes)
        for part in walk_with_callees(spec, (action, spec.records, spec.messages))
    )


@frozen
class _StepPoint:
    """A point in a step. The bound `names` have these values, in terms of the state before the step, and the variables
    in `written` may have changed. Its methods give None where they know no formula."""

    analysis: Analysis
    names: Mapping[int, ir.Expr | None]
    written: frozenset[str]

    def value_before_step(self, expr: ir.Expr) -> ir.Expr | None:
        """The value of an expression here, in terms of the state before the step."""
        known = {uid: value for uid, value in self.names.items() if value is not None}
        if (
            self.analysis.is_total(expr)
            and not self.analysis.variables_read(expr) & self.written
            and free_uids(expr) <= known.keys()
        ):
            return substitute(expr, known)
        return None

    def choice_condition(
        self, binders: Sequence[ir.Binder], body: Sequence[ir.Statement], span: Span
    ) -> ir.Expr | None:
        """The condition that the body passes for some values of these names."""
        if not binders:
            return self.body_condition(body, span)
        first, *others = binders
        domain = first.domain and self.value_before_step(first.domain)
        inner = self._bind({first.uid: build.use(first)}).choice_condition(others, body, span)
        if inner is None or (domain is None and first.domain is not None):
            return None
        return build.quantified("exists", (replace(first, domain=domain),), inner)

    def body_condition(self, body: Sequence[ir.Statement], span: Span) -> ir.Expr | None:
        """The condition that no `require` or `pick` in the body disables the step."""
        here, conditions = self, list[ir.Expr | None]()
        for i, statement in enumerate(body):
            match statement:
                case ir.Pick(binder, where):
                    test = [] if where is None else [ir.Require(where, span)]
                    conditions.append(here.choice_condition((binder,), (*test, *body[i + 1 :]), span))
                    break
                case ir.Require(condition):
                    conditions.append(here.value_before_step(condition))
                case ir.Let(binder, value):
                    here = here._bind({binder.uid: here.value_before_step(value)})
                case _:
                    parts = [*walk_with_callees(self.analysis.spec, statement)]
                    if any(isinstance(part, ir.Require | ir.Pick) for part in parts):
                        conditions.append(here._call_condition(statement) if isinstance(statement, ir.Invoke) else None)
                    written = {part.variable for part in parts if isinstance(part, ir.Assign)}
                    here = replace(here, written=here.written | written)
        known = [each for each in conditions if each is not None]
        return build.all_of(known or [build.boolean(True, span)]) if len(known) == len(conditions) else None

    def _call_condition(self, call: ir.Invoke) -> ir.Expr | None:
        procedure = next(p for p in self.analysis.spec.procedures if p.name == call.procedure)
        given = {
            b.uid: self.value_before_step(each) for b, each in zip(procedure.parameters, call.arguments, strict=True)
        }
        return self._bind(given).body_condition(procedure.body, call.span)

    def _bind(self, names: Mapping[int, ir.Expr | None]) -> _StepPoint:
        return replace(self, names={**self.names, **names})
