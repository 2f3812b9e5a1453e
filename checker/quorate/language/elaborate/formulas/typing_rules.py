"""The typing rule of each kind of expression, in one match."""

from typing import assert_never

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.context import Scope
from quorate.language.elaborate.formulas import collections, iteration, name_resolution, operators, unions
from quorate.language.elaborate.formulas.binders import bind_all, range_set
from quorate.language.elaborate.formulas.coercions import strip_option
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.formulas.tested_options import scope_assuming, short_circuit_scopes
from quorate.language.elaborate.processes.formulas import elaborate_thread_formula
from quorate.language.elaborate.system import messages
from quorate.language.syntax import tree as s


def apply_typing_rule(ex: Expressions, tree: s.ExprTree, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    """The typed form of an expression; `wanted` is the type that the context expects, where there is one."""
    if ex.symbols.processes and (about_thread := elaborate_thread_formula(ex, tree, scope)) is not None:
        return about_thread
    match tree:
        case s.Number(span, value):
            return ir.Const(type=t.Int(), span=span, value=value)
        case s.Name():
            return name_resolution.elaborate_name(ex, tree, scope, wanted)
        case s.Dot():
            return name_resolution.elaborate_dot(ex, tree, scope, wanted)
        case s.Apply():
            return name_resolution.elaborate_application(ex, tree, scope, wanted)
        case s.Method():
            return name_resolution.elaborate_method_call(ex, tree, scope)
        case s.Subscript(span, operand, key):
            return collections.elaborate_subscript(ex, span, operand, key, scope)
        case s.Slice():
            return collections.elaborate_prefix(ex, tree, scope, wanted)
        case s.Suffix():
            return collections.elaborate_suffix(ex, tree, scope, wanted)
        case s.Is():
            return unions.elaborate_is(ex, tree, scope)
        case s.SeqImage():
            return iteration.elaborate_sequence_comprehension(ex, tree, scope, wanted)
        case s.Sum():
            return iteration.elaborate_sum(ex, tree, scope)
        case s.Fold():
            return iteration.elaborate_fold(ex, tree, scope, wanted)
        case s.Reach():
            return iteration.elaborate_reach(ex, tree, scope)
        case s.Unary():
            return operators.elaborate_unary(ex, tree, scope)
        case s.BinaryOperation():
            return operators.elaborate_binary(ex, tree, scope, wanted)
        case s.Connective(span, operator, items):
            node = ir.And if operator == "and" else ir.Or
            parts = ex.report.run_for_each(
                lambda part: ex.check_boolean(*part), [*short_circuit_scopes(scope, items, operator == "and")]
            )
            return node(parts, type=t.Bool(), span=span)
        case s.Comparison():
            return operators.elaborate_comparison_chain(ex, tree, scope)
        case s.Conditional():
            return operators.elaborate_conditional(ex, tree, scope, wanted)
        case s.Quantifier():
            return _elaborate_quantifier(ex, tree, scope)
        case s.SetFilter() | s.SetImage():
            return collections.elaborate_set_comprehension(ex, tree, scope, wanted)
        case s.RangeSet():
            return range_set(ex, tree, scope)
        case s.MapImage(span, binding, value):
            return collections.elaborate_map_comprehension(ex, span, binding, value, scope, wanted)
        case s.SetDisplay() | s.SeqDisplay():
            return collections.elaborate_collection_literal(ex, tree, scope, strip_option(wanted))
        case s.Extremum():
            return collections.elaborate_extremum(ex, tree, scope)
        case s.Choose():
            return collections.elaborate_choose(ex, tree, scope)
        case s.Taken(span):
            if scope.taken is None or scope.inside_old:
                hint = "use it outside of `old` in a `step` property or a constraint, or as a whole goal of liveness"
                ex.report.error("Q0434", "`taken` is not allowed here", span, hint)
            return scope.taken(tree, scope)
        case s.Sent():
            return messages.elaborate_sent(ex, tree, scope)
        case s.SentDomain(span, word, flying) if wanted == t.Bool():  # as a condition: was any sent?
            return messages.elaborate_sent(ex, s.Sent(span, word, None, None, None, flying), scope)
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


def _elaborate_quantifier(ex: Expressions, tree: s.Quantifier, scope: Scope) -> ir.Expr:
    binders, inner = bind_all(ex, tree.bindings, scope)
    where, body = ex.report.run_both(
        lambda: ex.check_optional_boolean(tree.where, inner),
        lambda: ex.check_boolean(tree.body, scope_assuming(inner, tree.where)),
    )
    return ir.Quantified(type=t.Bool(), span=tree.span, kind=tree.kind, binders=binders, where=where, body=body)
