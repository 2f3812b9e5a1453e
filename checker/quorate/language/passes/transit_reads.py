"""Steps that read the messages in transit without taking one, and their form for the set of all sent messages.

Each message in transit was sent. So a step that only needs some message to be in transit is also possible with `sent`
in place of `flying`, and has the same effect. Only the uses that are listed here are replaced. With another one, a
proof keeps the declared network, and the reduced search refuses the spec.
"""

from collections.abc import Iterator
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.expressions import Analysis
from quorate.language.traverse import map_body, walk_with_callees


def transit_variables_read(spec: ir.Spec, action: ir.ActionDecl) -> frozenset[str]:
    """The bags and queues that a step reads with `flying`, `copies`, `ahead` or `positions`."""
    return frozenset(peek.store.name for peek in _transit_reads(spec, action) if isinstance(peek.store, ir.Read))


def _transit_reads(spec: ir.Spec, action: ir.ActionDecl) -> Iterator[ir.InTransit]:
    if action.role is None or action.is_handler:  # the handler of a late request runs a global procedure
        yield from (
            part for part in walk_with_callees(spec, (action.parameters, action.body)) if isinstance(part, ir.InTransit)
        )


def reads_noticing_repeated_lies(spec: ir.Spec, kind: str) -> Iterator[ir.InTransit]:
    """The reads of a kind of lies by which a step may notice that no two equal ones are in transit.

    In a bag, the second lie can be sent as soon as the first is gone. A step that only needs some message to be in
    transit is then enabled as before, and the moment between them enables no further step. In a queue, the second lie
    would get behind other messages.
    """
    rest = spec if spec.network_of(kind).kind == "fifo" else replace_transit_reads_by_sent(spec)
    return (
        peek for action in rest.actions for peek in _transit_reads(rest, action) if peek.type == t.Bag(t.Message(kind))
    )


def replace_transit_reads_by_sent(spec: ir.Spec) -> ir.Spec:
    """The spec whose steps read `sent` wherever this allows all steps that `flying` allows."""
    if not any(transit_variables_read(spec, action) for action in spec.actions):
        return spec
    weaker = _GuardWeakener(spec)
    actions = (
        replace(a, parameters=weaker.binders(a.parameters), body=weaker.weaken_body(a.body)) for a in spec.actions
    )
    procedures = (replace(p, body=weaker.weaken_body(p.body)) for p in spec.procedures)
    return replace(spec, actions=tuple(actions), procedures=tuple(procedures))


class _GuardWeakener:
    """Makes guards weaker and domains larger.

    A disjunction and a loop must be total, because the change decides which of their parts are evaluated.
    """

    def __init__(self, spec: ir.Spec) -> None:
        self.analysis = Analysis(spec)

    def weaken_body(self, body: tuple[ir.Statement, ...]) -> tuple[ir.Statement, ...]:
        return map_body(body, lambda statement: [self._weaken_statement(statement)])

    def binders(self, binders: tuple[ir.Binder, ...]) -> tuple[ir.Binder, ...]:
        return tuple(replace(each, domain=each.domain and self._weaken_expression(each.domain)) for each in binders)

    def _weaken_statement(self, statement: ir.Statement) -> ir.Statement:
        match statement:
            case ir.Require(condition):
                return replace(statement, condition=self._weaken_expression(condition))
            case ir.Pick(binder, where) if where is None or self.analysis.is_total(where):
                return replace(
                    statement, binder=self.binders((binder,))[0], where=where and self._weaken_expression(where)
                )
            case _:
                return statement

    def _weaken_expression(self, expr: ir.Expr) -> ir.Expr:
        """A consequence of a formula, or a superset of a set."""
        if not any(isinstance(part, ir.InTransit) for part in walk_with_callees(self.analysis.spec, expr)):
            return expr
        match expr:
            case ir.BagItems(ir.InTransit(_, fields), type=t.Set(t.Message(kind))) if not any(fields):
                return ir.Read(f"sent {kind}", type=expr.type, span=expr.span)
            case ir.And(items):
                return replace(expr, items=tuple(map(self._weaken_expression, items)))
            case ir.Binary("in" | "=>", _, right):
                return replace(expr, right=self._weaken_expression(right))
            case _ if not self.analysis.is_total(expr):
                return expr
            case ir.Or(items):
                return replace(expr, items=tuple(map(self._weaken_expression, items)))
            case ir.Quantified("exists", binders, where, body):
                where = where and self._weaken_expression(where)
                return replace(expr, binders=self.binders(binders), where=where, body=self._weaken_expression(body))
            case ir.Quantified("forall", _, _, body):
                return replace(expr, body=self._weaken_expression(body))
            case ir.Call():
                return self._weaken_expression(self.analysis.inline_calls(expr))
            case _:
                return expr
