"""The typing rule of each kind of expression, in one match."""

from __future__ import annotations

from typing import assert_never

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.context import Scope
from quorate.language.elaborate.formulas import collections, iteration, name_resolution, operators, unions
from quorate.language.elaborate.formulas.binders import bind_all, range_set
from quorate.language.elaborate.formulas.coercions import plain
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.formulas.tested_options import assuming, in_turn
from quorate.language.elaborate.system import messages
from quorate.language.syntax import tree as s


def typed(ex: Expressions, tree: s.ExprTree, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    """The typed form of an expression; `wanted` is the type that the context expects, where there is one."""
    match tree:
        case s.Number(span, value):
            return ir.Const(type=t.Int(), span=span, value=value)
        case s.Name():
            return name_resolution.name(ex, tree, scope, wanted)
        case s.Dot():
            return name_resolution.dot(ex, tree, scope, wanted)
        case s.Apply():
            return name_resolution.apply(ex, tree, scope, wanted)
        case s.Method():
            return name_resolution.method(ex, tree, scope)
        case s.Subscript(span, operand, key):
            return collections.subscript(ex, span, operand, key, scope)
        case s.Slice():
            return collections.prefix(ex, tree, scope, wanted)
        case s.Suffix():
            return collections.suffix(ex, tree, scope, wanted)
        case s.Is():
            return unions.test(ex, tree, scope)
        case s.SeqImage():
            return iteration.sequence_of(ex, tree, scope, wanted)
        case s.Sum():
            return iteration.total(ex, tree, scope)
        case s.Fold():
            return iteration.fold(ex, tree, scope, wanted)
        case s.Reach():
            return iteration.reach(ex, tree, scope)
        case s.Unary():
            return operators.unary(ex, tree, scope)
        case s.BinaryOperation():
            return operators.operation(ex, tree, scope, wanted)
        case s.Connective(span, operator, items):
            node = ir.And if operator == "and" else ir.Or
            parts = ex.report.each(lambda part: ex.boolean(*part), [*in_turn(scope, items, operator == "and")])
            return node(parts, type=t.Bool(), span=span)
        case s.Comparison():
            return operators.comparison(ex, tree, scope)
        case s.Conditional():
            return operators.conditional(ex, tree, scope, wanted)
        case s.Quantifier():
            return _quantified(ex, tree, scope)
        case s.SetFilter() | s.SetImage():
            return collections.set_of(ex, tree, scope, wanted)
        case s.RangeSet():
            return range_set(ex, tree, scope)
        case s.MapImage(span, binding, value):
            return collections.map_image(ex, span, binding, value, scope, wanted)
        case s.SetDisplay() | s.SeqDisplay():
            return collections.display(ex, tree, scope, plain(wanted))
        case s.Extremum():
            return collections.extremum(ex, tree, scope)
        case s.Choose():
            return collections.choose(ex, tree, scope)
        case s.Taken(span):
            if scope.taken is None or scope.inside_old:
                hint = "use it outside of `old` in a `step` property or a constraint, or as a whole goal of liveness"
                ex.report.error("Q0434", "`taken` is not allowed here", span, hint)
            return scope.taken(tree, scope)
        case s.Sent():
            return messages.sent(ex, tree, scope)
        case s.SentDomain(span, word, flying) if wanted == t.Bool():  # as a condition: was any sent?
            return messages.sent(ex, s.Sent(span, word, None, None, None, flying), scope)
        case s.SentDomain(span, word, flying):
            return messages.message_set(ex, span, word, scope, flying)
        case s.MapDisplay(span, entries):
            hint = "for `[a -> x, b -> y]`, write `[k in K -> if k == a then x else y]`, with the keys' type as `K`"
            hint += "; to change one entry, write `updated(m, k, v)`"
            if len(entries) == 1 and not isinstance(wanted, t.Map):
                hint += "; for an implication, write `=>`"
            ex.report.error("Q0101", "the entries of a map cannot be listed here", span, hint)
        case s.Labelled(_, label):
            hint = "only records, messages, definitions, procedures and steps take their arguments by name"
            ex.report.error("Q0101", "this argument cannot have a name", label.span, hint)
        case s.Wildcard(span):
            ex.report.error("Q0312", "`_` is allowed only as an argument of `sent M(…)`", span, "write a value")
        case _:
            assert_never(tree)


def _quantified(ex: Expressions, tree: s.Quantifier, scope: Scope) -> ir.Expr:
    binders, inner = bind_all(ex, tree.bindings, scope)
    where, body = ex.report.both(
        lambda: ex.optional(tree.where, inner), lambda: ex.boolean(tree.body, assuming(inner, tree.where))
    )
    return ir.Quantified(type=t.Bool(), span=tree.span, kind=tree.kind, binders=binders, where=where, body=body)
