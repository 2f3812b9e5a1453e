"""Elaboration of sums, folds, sequence comprehensions and `reach`."""

from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.context import NeedsType, Scope
from quorate.language.elaborate.formulas.binders import (
    Iteration,
    bind_iteration,
    bind_one,
    binder_use,
    check_unshadowed,
)
from quorate.language.elaborate.formulas.coercions import lift_to_type, read_type, short_text, strip_option
from quorate.language.elaborate.formulas.collections import infer_item
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.formulas.operators import as_set
from quorate.language.elaborate.formulas.tested_options import scope_assuming
from quorate.language.ir import build
from quorate.language.syntax import tree as s
from quorate.language.traverse import children, free_uids, with_fresh_uids


def elaborate_sum(ex: Expressions, tree: s.Sum, scope: Scope) -> ir.Expr:
    """`sum x in D, y in E where P: e`, as one fold for each name."""
    names = bind_iteration(ex, tree.bindings, scope)
    where, term = ex.report.run_both(
        lambda: ex.check_optional_boolean(tree.where, names.scope),
        lambda: ex.check(tree.body, t.Int(), scope_assuming(names.scope, tree.where)),
    )
    where, term = where and names.substitute_items(ex, where), names.substitute_items(ex, term)
    zero = ir.Const(0, type=t.Int(), span=tree.span)
    for binder in reversed(names.binders):
        so_far = ir.Binder("total", t.Int(), None, tree.span)
        more = ir.Binary("+", build.use(so_far), term, type=t.Int(), span=tree.span)
        term, where = ir.Fold("sum", (binder, so_far), zero, where, more, type=t.Int(), span=tree.span), None
    return term


def elaborate_fold(ex: Expressions, tree: s.Fold, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    """`fold x in D from a = initial: body`"""
    names = _bind_ordered_name(ex, tree.binding, scope, "`fold`", "write `sum`, a quantifier or a set comprehension")
    initial = infer_item(ex, tree.initial, scope, wanted)
    check_unshadowed(ex, tree.accumulator, names.scope)
    accumulator = ir.Binder(tree.accumulator.text, initial.type, None, tree.accumulator.span)
    inner = ex.symbols.bind(tree.accumulator, binder_use(accumulator, accumulator.span), names.scope)
    body = names.substitute_items(ex, ex.check(tree.body, initial.type, inner))
    binders, chained = (names.binders[0], accumulator), not _is_accumulator_only_combined(body, accumulator.uid)
    return ir.Fold("fold", binders, initial, None, body, chained, type=initial.type, span=tree.span)


def _is_accumulator_only_combined(body: ir.Expr, accumulator: int) -> bool:
    """Whether the accumulator is only an operand of operations that evaluate all operands and are always defined."""
    match body:
        case ir.If(condition) if accumulator in free_uids(condition):
            return False
        case ir.If() | ir.Local() | ir.Lift() | ir.FieldOf() | ir.WithField() | ir.Construct() | ir.Not():
            pass
        case ir.Binary(operator="+" | "-" | "*" | "union" | "intersect" | "minus" | "==" | "!=" | "<=>"):
            pass
        case _:
            return accumulator not in free_uids(body)
    return all(_is_accumulator_only_combined(child, accumulator) for child in children(body))


def elaborate_sequence_comprehension(ex: Expressions, tree: s.SeqImage, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    """`[e for x in D where P]`. The result has the positions that the context wants, or else those of `D`."""
    names = _bind_ordered_name(ex, tree.binding, scope, "`[… for …]`", "for a set, write `{… for …}`")
    context = strip_option(wanted)
    index, hint = (
        (context.index, context.item) if isinstance(context, t.Seq) else (_index_type_for(names.written[0]), None)
    )
    if index is None:
        raise NeedsType("[…]", tree.span)
    where, item = ex.report.run_both(
        lambda: ex.check_optional_boolean(tree.where, names.scope),
        lambda: infer_item(ex, tree.item, scope_assuming(names.scope, tree.where), hint),
    )
    type_ = t.Seq(index, item.type)
    so_far = ir.Binder("items", type_, None, tree.span)
    longer = ir.Append(build.use(so_far), names.substitute_items(ex, item), type=type_, span=tree.span)
    empty, where = ir.SeqLiteral((), type=type_, span=tree.span), where and names.substitute_items(ex, where)
    return ir.Fold("for", (names.binders[0], so_far), empty, where, longer, type=type_, span=tree.span)


def _index_type_for(source: ir.Binder) -> t.Type | None:
    """Positions that are enough for all values of a name, if its domain tells them."""
    match source.domain, source.type:
        case ir.Node(type=t.Seq(index)), _:
            return index
        case ir.Interval(low=ir.Const(value=1), high=ir.Length(operand=ir.Node(type=t.Seq(index)))), _:
            return index
        case None, t.Range(ir.Const(value=1) as one, high):
            return t.Range(replace(one, value=0), high)
        case _:
            return None


def _bind_ordered_name(ex: Expressions, binding: s.Binding, scope: Scope, what: str, hint: str) -> Iteration:
    """One name whose values have an order. An arbitrary order would distinguish the elements of a sort."""
    names = bind_iteration(ex, (binding,), scope)
    if not has_order(names.binders[0]):
        message = f"{what} needs a sequence, integers or an order, but `{short_text(binding.domain.span)}` has no order"
        ex.report.error("Q0305", message, binding.domain.span, hint)
    return names


def has_order(binder: ir.Binder) -> bool:
    """Whether the values of the name are integers or elements of an order."""
    return isinstance(binder.type, t.Int | t.Range | t.Order)


def elaborate_reach(ex: Expressions, tree: s.Reach, scope: Scope) -> ir.Expr:
    """`reach x in S by successors`. The successors are a set, one value, or an option."""
    binder, inner = bind_one(ex, tree.binding, scope, "`reach` binds one name")
    if binder.domain is None:
        hint = "start from a set of elements, such as `{root}`"
        ex.report.error("Q0306", "`reach` cannot start from a whole type", tree.binding.domain.span, hint)
    type_ = t.Set(binder.type)
    successors = ex.require_known_type(lambda: ex.infer(tree.successors, inner, type_))
    successors = as_set(ex, successors) if isinstance(successors.type, t.Quorum) else successors
    if lift_to_type(successors, type_) is None:
        successors = _singleton_or_empty_set(ex, successors, type_)
    return ir.Closure(replace(binder, domain=as_set(ex, binder.domain)), successors, type=type_, span=tree.span)


def _singleton_or_empty_set(ex: Expressions, value: ir.Expr, type_: t.Set) -> ir.Expr:
    """The set with this value, or the empty set for none."""
    span = value.span
    if lift_to_type(value, type_.item) is value:
        return build.set_of(type_, [value], span)
    if lift_to_type(value, t.Option(type_.item)) is None:
        ex.fail_type_mismatch(value, t.show(type_))
    absent = build.compare(value, "==", ir.NoneValue(type=value.type, span=span))
    content = ir.Unwrap(with_fresh_uids(value), type=read_type(type_.item), span=span)
    return ir.If(absent, build.set_of(type_, [], span), build.set_of(type_, [content], span), type=type_, span=span)
