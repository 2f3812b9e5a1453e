"""Elaboration of expressions over maps, sequences and sets, and of built-in functions."""

from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from typing import NoReturn

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.defaults import has_default
from quorate.language.analyses.unbounded_types import unbounded_types_in
from quorate.language.elaborate.context import NeedsType, Scope, SuggestedValue
from quorate.language.elaborate.formulas import maps, members, operators, ordering, tested_options
from quorate.language.elaborate.formulas.binders import bind_all, bind_one, binder_use
from quorate.language.elaborate.formulas.coercions import read_type, short_text, strip_option
from quorate.language.elaborate.formulas.copies import evaluate_partial_operands_first, share_operands
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.formulas.sequence_bounds import widen_sequence_bound
from quorate.language.elaborate.formulas.tested_options import scope_assuming
from quorate.language.ir import build
from quorate.language.syntax import tree as s
from quorate.language.traverse import with_fresh_uids
from quorate.source import Span
from quorate.support.frozen import frozen

# --- lookups ----------------------------------------------------------------------------------------


def elaborate_subscript(ex: Expressions, span: Span, operand: s.ExprTree, key: s.ExprTree, scope: Scope) -> ir.Expr:
    """`m[k]`, `s[i]`"""
    base = members.narrow_to_kind(ex.symbols, ex.infer_without_context(operand, scope), members.INDEXED)
    match base.type:
        case t.Map(index, item) | t.Seq(index, item):
            position = ex.check(key, index, scope)
            return ir.At(type=read_type(item), span=span, operand=base, key=position)
        case _:
            fail_not_indexable(ex, base.type, operand.span)


def fail_not_indexable(ex: Expressions, type_: t.Type, span: Span) -> NoReturn:
    """Report a lookup in a value that is not a map or sequence."""
    hint = "only maps and sequences can be indexed"
    if isinstance(type_, t.Option) and isinstance(type_.item, t.Map | t.Seq):
        hint = f"it can be none: write `(the {short_text(span)})[…]`"
    elif isinstance(type_, t.Set | t.Quorum):
        hint = "to test membership, write `x in s`"
    ex.report.error("Q0308", f"a value of type `{t.show(type_)}` cannot be indexed", span, hint)


def _infer_sequence(ex: Expressions, tree: s.ExprTree, scope: Scope, wanted: t.Type | None = None) -> ir.Expr:
    expr = members.narrow_to_kind(ex.symbols, ex.infer(tree, scope, wanted), members.INDEXED)
    if not isinstance(expr.type, t.Seq):
        is_set = isinstance(expr.type, t.Set | t.Quorum)
        ex.fail_type_mismatch(expr, "Seq", "for the number of elements of a set, write `size(…)`" if is_set else None)
    return expr


def elaborate_prefix(ex: Expressions, tree: s.Slice, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    """`s[..i]`"""
    sequence = _infer_sequence(ex, tree.operand, scope, wanted)
    assert isinstance(sequence.type, t.Seq)
    end = ex.check(tree.end, sequence.type.index, scope)
    return ir.Prefix(type=sequence.type, span=tree.span, operand=sequence, end=end)


def elaborate_suffix(ex: Expressions, tree: s.Suffix, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    """`s[i..]`, and `s[i..j]` as the suffix of `s[..j]`."""
    sequence = _infer_sequence(ex, tree.operand, scope, wanted)
    assert isinstance(sequence.type, t.Seq)
    type_, bounds = sequence.type, (tree.start,) if tree.end is None else (tree.start, tree.end)
    start, *end = ex.check_each([(bound, type_.index) for bound in bounds], scope)
    if end:
        sequence = ir.Prefix(sequence, evaluate_partial_operands_first(ex, [start], end[0]), type=type_, span=tree.span)
    return ir.Suffix(sequence, start, type=type_, span=tree.span)


# --- comprehensions and literals ---------------------------------------------------------------------


def elaborate_set_comprehension(
    ex: Expressions, tree: s.SetFilter | s.SetImage, scope: Scope, wanted: t.Type | None
) -> ir.Expr:
    """`{x in D | P}`, `{e for x in D where P}`"""
    if isinstance(tree, s.SetFilter):
        binder, inner = bind_one(ex, tree.binding, scope, "`{x in D | …}` binds one name")
        chosen = ex.check_boolean(tree.condition, inner)
        item = binder_use(binder, binder.span)
        return ir.SetOf(type=t.Set(binder.type), span=tree.span, binders=(binder,), where=chosen, item=item)
    binders, inner = bind_all(ex, tree.bindings, scope)
    context = strip_option(wanted)
    hint = context.item if isinstance(context, t.Set) else None
    test, image = ex.report.run_both(
        lambda: ex.check_optional_boolean(tree.where, inner),
        lambda: infer_item(ex, tree.item, scope_assuming(inner, tree.where), hint),
    )
    return ir.SetOf(type=t.Set(image.type), span=tree.span, binders=binders, where=test, item=image)


def infer_item(ex: Expressions, tree: s.ExprTree, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    """An item of a set, map or sequence, lifted to an option if one is wanted."""
    expr = ex.infer(tree, scope, wanted)
    return expr if wanted is None else members.widen_to_type(ex.symbols, expr, wanted) or expr


def elaborate_map_comprehension(
    ex: Expressions, span: Span, binding: s.Binding, value: s.ExprTree, scope: Scope, wanted: t.Type | None
) -> ir.Expr:
    """`[k in K -> e]`"""
    binder, inner = bind_one(ex, binding, scope, "`[k in K -> …]` binds one name")
    context = strip_option(wanted)
    body = infer_item(ex, value, inner, context.value if isinstance(context, t.Map) else None)
    match binder, context:
        case ir.Binder(type=t.Range(low, high), domain=None), t.Map(t.Range() as keys, values) if (
            keys != binder.type and has_default(values, ex.symbols.orders.values())
        ):
            binder = replace(binder, domain=ir.Interval(low, high, type=t.Set(t.Int()), span=binding.domain.span))
    if binder.domain is not None:
        return maps.map_over_set(ex, binder, body, context, span)
    return ir.MapOf(type=t.Map(binder.type, body.type), span=span, binder=binder, body=body)


def elaborate_collection_literal(
    ex: Expressions, tree: s.SetDisplay | s.SeqDisplay, scope: Scope, wanted: t.Type | None
) -> ir.Expr:
    """`{a, b}`, `[a, b]`. The type of a set comes from the context, or else from its items."""
    match tree, wanted:
        case s.SeqDisplay(span, items), t.Seq(index, item):
            item = _widen_to_item_unions(ex, item, items, scope)
            return ir.SeqLiteral(
                type=t.Seq(index, item), span=span, items=ex.check_each([(i, item) for i in items], scope)
            )
        case s.SetDisplay(span, items), t.Set(item):
            item = _widen_to_item_unions(ex, item, items, scope)
            return ir.SetLiteral(type=t.Set(item), span=span, items=ex.check_each([(i, item) for i in items], scope))
        case s.SeqDisplay(span, ()), t.Map():
            return maps.empty_map(ex, wanted, span)
        case s.SetDisplay(span, ()), t.Map() | t.Seq():
            kind = "map" if isinstance(wanted, t.Map) else "sequence"
            raise NeedsType("{}", span, SuggestedValue("[]", f"an empty {kind}"))
        case s.SeqDisplay(span, ()), t.Set():
            raise NeedsType("[]", span, SuggestedValue("{}", "an empty set"))
        case s.SeqDisplay(span, items), _:
            raise NeedsType("[…]" if items else "[]", span)
        case s.SetDisplay(span, items), _:
            type_ = _widen_to_item_unions(ex, _common_item_type(ex, items, scope, span), items, scope)
            return ir.SetLiteral(type=t.Set(type_), span=span, items=ex.check_each([(i, type_) for i in items], scope))
    raise AssertionError(tree)


def _widen_to_item_unions(ex: Expressions, type_: t.Type, items: tuple[s.ExprTree, ...], scope: Scope) -> t.Type:
    """The type, or the union of an item if it has the type as a member. So `s == {u}` is defined for every `u`."""
    for item in items if members.has_type_unions(ex.symbols) else ():
        with suppress(NeedsType):
            type_ = members.join_types(ex.symbols, type_, ex.infer(item, scope, type_).type) or type_
    return type_


def _common_item_type(ex: Expressions, items: tuple[s.ExprTree, ...], scope: Scope, span: Span) -> t.Type:
    """The type of the first item that has a type without context, or an option of it if another item is one."""
    missing = NeedsType("{}", span)
    types: list[t.Type] = []
    for item in items:
        try:
            types.append(ex.infer(item, scope).type)
        except NeedsType as needs:
            missing = needs
    if not types:
        raise missing
    option = t.Option(types[0])
    lift = missing.text == "none" or any(t.erase_ranges(other) == t.erase_ranges(option) for other in types)
    return option if lift and not isinstance(types[0], t.Option) else types[0]


def elaborate_extremum(ex: Expressions, tree: s.Extremum, scope: Scope) -> ir.Expr:
    """`max x in D where P by key`"""
    binder, inner = bind_one(ex, tree.binding, scope, f"`{tree.kind}` binds one name")
    where, key = ex.report.run_both(
        lambda: ex.check_optional_boolean(tree.where, inner),
        lambda: (
            binder_use(binder, binder.span)
            if tree.key is None
            else ex.infer_without_context(tree.key, scope_assuming(inner, tree.where))
        ),
    )
    if tree.key is None and not (ordering.has_order(ex, key.type) or isinstance(key.type, t.Set | t.Enum)):
        hint = f"add an ordered key: `{tree.kind} {binder.name} in … by {binder.name}.…`"
        ex.report.error("Q0305", f"values of type `{t.show(key.type)}` are not ordered", key.span, hint)
    ordering.require_order(ex, key.type, key.span)
    return _extreme_by_keys(tree, binder, where, ordering.sort_keys(ex, key))


def _extreme_by_keys(tree: s.Extremum, binder: ir.Binder, where: ir.Expr | None, keys: list[ir.Expr]) -> ir.Expr:
    """Each key decides among the elements that have the best value of all earlier keys."""
    kind, span, (key, *later) = tree.kind, tree.span, keys
    if not later:
        return ir.Extreme(kind, binder, where, key, type=read_type(binder.type), span=span)
    values = with_fresh_uids(ir.SetOf((binder,), where, key, type=t.Set(key.type), span=span))
    value = ir.Binder("value", key.type, values, span)

    def among_best(best: ir.Expr) -> ir.Expr:
        is_best = build.compare(key, "==", best)
        return _extreme_by_keys(tree, binder, is_best if where is None else build.all_of([where, is_best]), later)

    return build.let("best", ir.Extreme(kind, value, None, build.use(value), type=key.type, span=span), among_best)


def elaborate_choose(ex: Expressions, tree: s.Choose, scope: Scope) -> ir.Expr:
    """`choose x in D where P`"""
    binder, inner = bind_one(ex, tree.binding, scope, "`choose` binds one name")
    where, item = ex.check_optional_boolean(tree.where, inner), binder_use(binder, binder.span)
    candidates = ir.SetOf((binder,), where, item, type=t.Set(binder.type), span=tree.span)
    return ir.First(candidates, type=item.type, span=tree.span)


# --- built-in functions -----------------------------------------------------------------------------


@frozen
class BuiltinCall:
    """A call of a built-in function."""

    span: Span
    name: str
    arguments: tuple[s.ExprTree, ...]


def _elaborate_size(ex: Expressions, use: BuiltinCall, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    if (type_ := operators.named_type_of(ex, use.arguments[0], scope)) is not None:
        if isinstance(type_, t.Range) and not unbounded_types_in(type_):
            return _size_of_range(type_, use.span)
        if not isinstance(type_, t.Sort | t.Order | t.Enum):
            message = f"`size` does not accept the type `{t.show(type_)}`"
            ex.report.error("Q0314", message, use.arguments[0].span, "use it with a sort, an order, an enum, or a set")
        return ir.SizeOf(type=t.Int(), span=use.span, of=type_)
    operand = members.narrow_to_kind(ex.symbols, ex.infer_without_context(use.arguments[0], scope), members.SETS)
    match operand.type:
        case t.Set() | t.Quorum():
            return ir.Size(type=t.Int(), span=use.span, operand=operand)
        case t.Seq():
            ex.fail_type_mismatch(operand, "Set", "for the length of a sequence, write `length(…)`")
        case _:
            ex.fail_type_mismatch(operand, "Set")


def _size_of_range(type_: t.Range, span: Span) -> ir.Expr:
    zero, one = (ir.Const(value, type=t.Int(), span=span) for value in (0, 1))
    distance = ir.Binary("-", type_.high, type_.low, type=t.Int(), span=span)
    count = ir.Binary("+", distance, one, type=t.Int(), span=span)
    return ir.If(build.compare(type_.high, ">=", type_.low), count, zero, type=t.Int(), span=span)


def _elaborate_length(ex: Expressions, use: BuiltinCall, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    operand = ex.require_known_type(lambda: _infer_sequence(ex, use.arguments[0], scope))
    assert isinstance(operand.type, t.Seq)
    return ir.Length(type=read_type(operand.type.index), span=use.span, operand=operand)


def _elaborate_append(ex: Expressions, use: BuiltinCall, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    operand = widen_sequence_bound(_infer_sequence(ex, use.arguments[0], scope, wanted), wanted)
    assert isinstance(operand.type, t.Seq)
    item = ex.check(use.arguments[1], operand.type.item, scope)
    return ir.Append(type=operand.type, span=use.span, operand=operand, item=item)


def _elaborate_head(ex: Expressions, use: BuiltinCall, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    operand = ex.require_known_type(lambda: _infer_sequence(ex, use.arguments[0], scope))
    assert isinstance(operand.type, t.Seq)
    index = operand.type.index
    first: ir.Expr = ir.Const(1, type=t.Int(), span=use.span)
    if isinstance(index, t.Order):
        first = ir.Next(ir.Const(0, type=index, span=use.span), type=index, span=use.span)
    return ir.At(operand, first, type=read_type(operand.type.item), span=use.span)


def _elaborate_tail(ex: Expressions, use: BuiltinCall, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    operand = _infer_sequence(ex, use.arguments[0], scope, wanted)
    return ir.Suffix(operand, ir.Const(2, type=t.Int(), span=use.span), type=operand.type, span=use.span)


def _elaborate_subsets(ex: Expressions, use: BuiltinCall, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    operand = operators.as_set(ex, ex.infer_without_context(use.arguments[0], scope))
    return ir.Subsets(operand, type=t.Set(operand.type), span=use.span)


def _elaborate_keys(ex: Expressions, use: BuiltinCall, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    return maps.key_set(
        ex,
        members.narrow_to_kind(ex.symbols, ex.infer_without_context(use.arguments[0], scope), members.INDEXED),
        use.span,
    )


def _elaborate_merge(ex: Expressions, use: BuiltinCall, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    left, right = use.arguments
    return maps.merge_maps(
        ex, *operators.elaborate_same_type_pair(ex, left, right, scope, strip_option(wanted)), use.span
    )


def _elaborate_updated(ex: Expressions, use: BuiltinCall, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    whole = members.narrow_to_kind(ex.symbols, ex.infer(use.arguments[0], scope, strip_option(wanted)), members.INDEXED)
    if not isinstance(whole.type, t.Map | t.Seq):
        fail_not_indexable(ex, whole.type, whole.span)
    key, value = ex.check_each([*zip(use.arguments[1:], t.component_types(whole.type), strict=True)], scope)
    return ir.WithAt(whole, key, value, type=whole.type, span=use.span)


def _elaborate_old(ex: Expressions, use: BuiltinCall, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    if not scope.old:
        hint = "use `old(…)` in `step`, `after` and liveness formulas; for a definition `d`, write `old(d)` there"
        ex.report.error("Q0407", "`old` is not allowed here", use.span, hint)
    if scope.inside_old:
        ex.report.error("Q0407", "`old` cannot be nested", use.span, "delete the inner `old`")
    operand = ex.infer(use.arguments[0], replace(scope, inside_old=True, tested=frozenset()), wanted)
    return ir.Old(type=operand.type, span=use.span, operand=operand)


def _elaborate_max_or_min(ex: Expressions, use: BuiltinCall, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    left, right = use.arguments
    first, second = operators.elaborate_same_type_pair(ex, left, right, scope, wanted)
    first, second = (members.narrow_to_ordered(ex.symbols, each) for each in (first, second))
    operator: ir.BinaryOperator = ">=" if use.name == "max" else "<="

    def chosen(a: ir.Expr, b: ir.Expr) -> ir.Expr:
        test = ordering.compare_in_order(ex, a, operator, b, use.span)
        return ir.If(test, with_fresh_uids(a), with_fresh_uids(b), type=a.type, span=use.span)

    if all(tested_options.has_value(ex.symbols, each) for each in (first, second)):
        ex.symbols.tested_option_spans.add(use.span)
    return share_operands(first, second, chosen)


type BuiltinFunction = tuple[Callable[[Expressions, BuiltinCall, Scope, t.Type | None], ir.Expr], tuple[str, ...]]
"""The elaboration of a function, and the names of its parameters."""

BUILTIN_FUNCTIONS: dict[str, BuiltinFunction] = {
    "size": (_elaborate_size, ("set",)),
    "length": (_elaborate_length, ("sequence",)),
    "append": (_elaborate_append, ("sequence", "item")),
    "old": (_elaborate_old, ("expression",)),
    "max": (_elaborate_max_or_min, ("a", "b")),
    "min": (_elaborate_max_or_min, ("a", "b")),
}

OVERRIDABLE_FUNCTIONS: dict[str, BuiltinFunction] = {
    "head": (_elaborate_head, ("sequence",)),
    "tail": (_elaborate_tail, ("sequence",)),
    "subsets": (_elaborate_subsets, ("set",)),
    "keys": (_elaborate_keys, ("map",)),
    "merge": (_elaborate_merge, ("map", "other")),
    "updated": (_elaborate_updated, ("map", "key", "value")),
}
"""The built-in functions that a spec can replace with its own."""
