"""Elaboration of operators: logic, arithmetic, sets and comparisons, and unification of the types of two operands."""

from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from typing import NoReturn, assert_never

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.context import ElaborationFailed, NeedsType, Scope, TypeName
from quorate.language.elaborate.formulas import members, tested_options
from quorate.language.elaborate.formulas.binders import binder_use, item_type
from quorate.language.elaborate.formulas.coercions import (
    conversion_hint,
    lift_to_type,
    read_type,
    short_text,
    strip_option,
    types_match,
)
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.formulas.ordering import compare_in_order
from quorate.language.elaborate.formulas.positions import item_set, position_binder_and_item
from quorate.language.elaborate.formulas.sequence_bounds import (
    convert_sequence_bound,
    unify_sequence_bounds,
    widen_sequence_bound,
)
from quorate.language.elaborate.formulas.tested_options import scope_assuming
from quorate.language.ir import build
from quorate.language.syntax import tree as s
from quorate.language.traverse import with_fresh_uids
from quorate.source import Risky, Span


def elaborate_unary(ex: Expressions, tree: s.Unary, scope: Scope) -> ir.Expr:
    """`not x`, `-x`, `the x`."""
    match tree.operator:
        case "not":
            return ir.Not(type=t.Bool(), span=tree.span, operand=ex.check_boolean(tree.operand, scope))
        case "-":
            operand = _require_integer(ex, _infer_arithmetic_operand(ex, tree.operand, scope), "-")
            zero = ir.Const(type=t.Int(), span=tree.span, value=0)
            return ir.Binary(type=t.Int(), span=tree.span, operator="-", left=zero, right=operand)
        case "the":
            operand = ex.infer_without_context(tree.operand, scope)
            if not isinstance(operand.type, t.Option):
                message = f"`{short_text(operand.span)}` has the type `{t.show(operand.type)}`, which is not an option"
                ex.report.error("Q0301", message, tree.span, "delete `the`")
            return ir.Unwrap(type=read_type(operand.type.item), span=tree.span, operand=operand)
        case _:
            assert_never(tree.operator)


def elaborate_binary(ex: Expressions, tree: s.BinaryOperation, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    """`=>`, `<=>`, arithmetic, and the operations of sets."""
    operator, span = tree.operator, tree.span
    match operator:
        case "=>" | "<=>":
            inner = scope_assuming(scope, tree.left) if operator == "=>" else scope
            left, right = ex.report.run_both(
                lambda: ex.check_boolean(tree.left, scope), lambda: ex.check_boolean(tree.right, inner)
            )
            return ir.Binary(type=t.Bool(), span=span, operator=operator, left=left, right=right)
        case "+":
            return _elaborate_plus(ex, tree, scope, strip_option(wanted))
        case "-" | "*" | "/" | "%":
            left, right = _integer_operands(ex, lambda: _infer_arithmetic_operand(ex, tree.left, scope), tree, scope)
            if operator in ("/", "%"):
                return ir.Divide("/" if operator == "/" else "%", left, right, type=t.Int(), span=span)
            return ir.Binary(type=t.Int(), span=span, operator=operator, left=left, right=right)
        case "union" | "intersect" | "minus":
            hint = wanted if isinstance(wanted, t.Set) else None
            left, right = (as_set(ex, e) for e in _infer_operands(ex, tree.left, tree.right, scope, hint))
            if hint is not None:
                left, right = (members.widen_to_type(ex.symbols, each, hint) or each for each in (left, right))
            left, right = _unify_operands(ex, left, right)
            return ir.Binary(type=left.type, span=span, operator=operator, left=left, right=right)
        case _:
            raise AssertionError(operator)


def _elaborate_plus(ex: Expressions, tree: s.BinaryOperation, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    """The sum of two integers, or the concatenation of two sequences."""
    hint = wanted if isinstance(wanted, t.Seq) else t.Int()
    try:
        left = widen_sequence_bound(
            members.narrow_to_kind(ex.symbols, ex.infer(tree.left, scope, hint), t.Seq | t.Range), hint
        )
    except NeedsType:
        right = tested_options.unwrap_if_tested(ex.symbols, ex.infer(tree.right, scope, hint))
        left = ex.check(tree.left, right.type, scope)
    except ElaborationFailed:
        with suppress(ElaborationFailed, NeedsType):  # to report its errors as well
            ex.infer(tree.right, scope, hint)
        raise
    else:
        if isinstance(left.type, t.Seq):
            right = tested_options.unwrap_if_tested(
                ex.symbols, ex.require_known_type(lambda: ex.infer(tree.right, scope, left.type))
            )
        else:
            _, right = _integer_operands(ex, lambda: left, tree, scope)
    if not isinstance(left.type, t.Seq):
        return ir.Binary("+", _require_integer(ex, left, "+"), right, type=t.Int(), span=tree.span)
    left, right = unify_sequence_bounds(left, right)
    assert isinstance(left.type, t.Seq)
    if not types_match(right.type, left.type):
        item = f"for a sequence with this item, write `[{short_text(right.span)}]`"
        ex.fail_type_mismatch(right, t.show(left.type), item if types_match(right.type, left.type.item) else None)
    return ir.Concat(left, right, type=left.type, span=tree.span)


def _integer_operands(
    ex: Expressions, first: Callable[[], ir.Expr], tree: s.BinaryOperation, scope: Scope
) -> tuple[ir.Expr, ir.Expr]:
    """Both operands as integers. Two sets or two elements of an order are one mistake: the operator."""
    left, right = ex.report.run_both(first, lambda: _infer_arithmetic_operand(ex, tree.right, scope))
    if any(isinstance(left.type, kind) and isinstance(right.type, kind) for kind in (t.Set | t.Quorum, t.Order)):
        also = _missing_the_hint(left, right) + _missing_the_hint(right, left)
        return _require_integer(ex, left, tree.operator, also), _require_integer(ex, right, tree.operator)
    return ex.report.run_both(
        lambda: _require_integer(ex, left, tree.operator), lambda: _require_integer(ex, right, tree.operator)
    )


def _infer_arithmetic_operand(ex: Expressions, tree: s.ExprTree, scope: Scope) -> ir.Expr:
    return ex.require_known_type(lambda: ex.infer(tree, scope, t.Int()))


def _missing_the_hint(listed: ir.Expr, other: ir.Expr) -> str:
    """An addition to a hint, for the items of a set literal that can be none, unlike the items of the other set."""
    if not (isinstance(listed, ir.SetLiteral) and isinstance(other.type, t.Set)):
        return ""
    optional = (each for each in listed.items if not isinstance(each, ir.Lift) and each.span.text != "none")
    return "".join(
        f", and `the {short_text(each.span)}` where it has a value"
        for each in optional
        if isinstance(each.type, t.Option) and types_match(each.type.item, other.type.item)
    )


def _require_integer(ex: Expressions, expr: ir.Expr, operator: str, also: str = "") -> ir.Expr:
    expr = members.narrow_to_kind(ex.symbols, expr, members.NUMBERS)
    match expr.type:
        case t.Int():
            return expr
        case t.Order():
            ex.fail_type_mismatch(expr, "Int", "for elements of an order, use `.next` and `.prev`")
        case t.Set() | t.Quorum() if operator in ("+", "-", "*"):
            word = {"+": "union", "-": "minus", "*": "intersect"}[operator]
            ex.fail_type_mismatch(expr, "Int", f"for sets, write `{word}`{also}")
        case t.Seq() if operator == "+":
            ex.fail_type_mismatch(expr, "Int", "to put an item before a sequence, write `[x] + s`")
        case _:
            ex.fail_type_mismatch(expr, "Int", conversion_hint(expr.type, t.Int(), short_text(expr.span)))


def as_set(ex: Expressions, expr: ir.Expr) -> ir.Expr:
    """The value as a set. A quorum is converted to the set of its members."""
    expr = members.narrow_to_kind(ex.symbols, expr, members.SETS)
    match expr.type:
        case t.Set():
            return expr
        case t.Quorum(name):
            binder = ir.Binder("member", ex.symbols.quorums[name].of, expr, expr.span)
            item = binder_use(binder, expr.span)
            return ir.SetOf(type=t.Set(binder.type), span=expr.span, binders=(binder,), where=None, item=item)
        case t.Int():
            ex.fail_type_mismatch(expr, "Set", "for numbers, use `+`, `-` and `*`")
        case _:
            ex.fail_type_mismatch(expr, "Set", f"for a set with this element, write `{{{short_text(expr.span)}}}`")


def elaborate_conditional(ex: Expressions, tree: s.Conditional, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    """`if c then a else b`. If one branch is none, the other is lifted to an option."""
    condition, branches = ex.report.run_both(
        lambda: ex.check_boolean(tree.condition, scope),
        lambda: elaborate_same_type_pair(ex, tree.then, tree.otherwise, scope, wanted, tree.condition),
    )
    yes, no = branches
    return ir.If(type=yes.type, span=tree.span, condition=condition, then=yes, otherwise=no, written=tree.span)


# --- two operands of one type -----------------------------------------------------------------------


def elaborate_same_type_pair(
    ex: Expressions,
    left: s.ExprTree,
    right: s.ExprTree,
    scope: Scope,
    wanted: t.Type | None = None,
    condition: s.ExprTree | None = None,
) -> tuple[ir.Expr, ir.Expr]:
    """Two expressions that must have the same type. Each can give the other its type, or be lifted to an option.

    With a `condition`, they are its branches.
    """
    first, second = _infer_operands(ex, left, right, scope, wanted, condition)
    if wanted is not None:
        first, second = (members.widen_to_type(ex.symbols, each, wanted) or each for each in (first, second))
    elif lift_to_type(first, second.type) is None and lift_to_type(second, first.type) is None:
        first = ex.infer(
            left, scope_assuming(scope, condition), second.type
        )  # its items may have to be lifted to options
    return _unify_operands(ex, first, second)


def _infer_operands(
    ex: Expressions,
    left: s.ExprTree,
    right: s.ExprTree,
    scope: Scope,
    wanted: t.Type | None,
    condition: s.ExprTree | None = None,
) -> tuple[ir.Expr, ir.Expr]:
    """Both operands, each inferred with the wanted type or that of the other. Raises NeedsType if neither has a
    type.
    """
    on_left, on_right = scope_assuming(scope, condition), scope_assuming(scope, condition, False)
    first: ir.Expr | None = None
    missing: NeedsType | None = None
    try:
        first = ex.infer(left, on_left, wanted)
    except NeedsType as needs:
        missing = needs
    except ElaborationFailed:
        with suppress(ElaborationFailed, NeedsType):  # to report its errors as well
            ex.infer(right, on_right, wanted)
        raise
    try:
        second = ex.infer(
            right, on_right, wanted if wanted is not None or first is None else _type_for_other_operand(ex, first)
        )
    except NeedsType as needs:
        if first is None:
            raise
        second = ex.infer(right, on_right, _type_for_other_operand(ex, first, needs))
    if first is None:
        first = ex.infer(left, on_left, _type_for_other_operand(ex, second, missing))
    return first, second


def _type_for_other_operand(ex: Expressions, other: ir.Expr, missing: NeedsType | None = None) -> t.Type:
    """The type that one operand suggests for the other. Next to a value, `none` is an option of its type."""
    match other.type:
        case t.Quorum(name):
            return t.Set(ex.symbols.quorums[name].of)
        case type_ if missing is not None and missing.text == "none" and not isinstance(type_, t.Option):
            return t.Option(type_)
        case type_:
            return type_


def _unify_operands(ex: Expressions, first: ir.Expr, second: ir.Expr) -> tuple[ir.Expr, ir.Expr]:
    first, second = unify_sequence_bounds(first, second)
    if (same := lift_to_type(second, first.type)) is not None:
        return first, same
    if (same := lift_to_type(first, second.type)) is not None:
        return same, second
    if (both := members.join_types(ex.symbols, first.type, second.type)) is not None:
        one, other = (members.widen_to_type(ex.symbols, each, both) for each in (first, second))
        if one is not None and other is not None:
            return one, other
    _fail_different_types(ex, first, second)


def _fail_different_types(ex: Expressions, first: ir.Expr, second: ir.Expr) -> NoReturn:
    one, other = t.show(first.type), t.show(second.type)
    message = f"this has the type `{other}`, but `{short_text(first.span)}` has the type `{one}`"
    hint = conversion_hint(second.type, first.type, short_text(second.span)) or conversion_hint(
        first.type, second.type, short_text(first.span)
    )
    ex.report.error("Q0301", message, second.span, hint)


# --- comparisons ------------------------------------------------------------------------------------


def elaborate_comparison_chain(ex: Expressions, tree: s.Comparison, scope: Scope) -> ir.Expr:
    """The conjunction of a chain of comparisons. Inner operands of the chain occur in two of them."""
    operands, operators = tree.operands, tree.operators
    inner = scope if len(operators) == 1 else ex.scope_for_duplicated_operand(scope, tree.span)
    if tree.is_range and (value := _infer_if_union(ex, operands[1], inner)) is not None:
        return _union_in_range(ex, tree, value, inner)
    chain = [*zip(operands, operators, operands[1:], strict=False)]
    links = list(ex.report.run_for_each(lambda link: _elaborate_comparison(ex, *link, inner), chain))
    if tree.is_range and isinstance(first := links[0], ir.Binary):
        low, item = first.left, first.right
        if not ex.symbols.is_total(low) and not ex.symbols.is_total(item):  # their order matters
            links[0] = replace(first, operator=">=", left=item, right=low)
    return links[0] if len(links) == 1 else ir.And(type=t.Bool(), span=tree.span, items=tuple(links))


def _infer_if_union(ex: Expressions, tree: s.ExprTree, scope: Scope) -> ir.Expr | None:
    """The expression, if its type is a union of types or an option of one."""
    with suppress(NeedsType):
        if members.has_type_unions(ex.symbols) and members.union_members(
            ex.symbols, strip_option((value := ex.infer(tree, scope)).type)
        ):
            return value
    return None


def _union_in_range(ex: Expressions, tree: s.Comparison, value: ir.Expr, scope: Scope) -> ir.Expr:
    """`u in low..high`. It is false for the members that are not numbers."""
    case = members.case_of_kind(ex.symbols, strip_option(value.type), members.NUMBERS) or ex.fail_type_mismatch(
        value, "Int"
    )
    number = members.project_to_member(ex.symbols, value, case)
    low, high = ex.check_each([(bound, number.type) for bound in tree.operands[::2]], scope)
    within = build.compare(low, "<=", number), build.compare(with_fresh_uids(number), "<=", high)
    return ir.And((members.is_member_formula(ex.symbols, value, case), *within), type=t.Bool(), span=tree.span)


def _elaborate_comparison(ex: Expressions, left: s.ExprTree, operator: str, right: s.ExprTree, scope: Scope) -> ir.Expr:
    span = left.span.to(right.span)
    match operator:
        case "in" | "not in":
            member = _elaborate_membership(ex, span, left, right, scope)
            return member if operator == "in" else ir.Not(type=t.Bool(), span=span, operand=member)
        case "subset":
            first, second = _infer_operands(ex, left, right, scope, None)
            first, second = _unify_operands(ex, as_set(ex, first), as_set(ex, second))
            return ir.Binary(type=t.Bool(), span=span, operator="subset", left=first, right=second)
        case "==" | "!=":
            first, second = _comparison_operands(ex, left, right, scope)
            return ir.Binary(type=t.Bool(), span=span, operator=operator, left=first, right=second)
        case "<" | "<=" | ">" | ">=":
            first, second = _comparison_operands(ex, left, right, scope)
            first, second = (members.narrow_to_ordered(ex.symbols, each) for each in (first, second))
            return compare_in_order(ex, first, operator, second, span)
        case _:
            raise AssertionError(operator)


def _comparison_operands(ex: Expressions, left: s.ExprTree, right: s.ExprTree, scope: Scope) -> tuple[ir.Expr, ir.Expr]:
    first, second = elaborate_same_type_pair(ex, left, right, scope)
    for one, other in ((first, second), (second, first)):
        if isinstance(one, ir.NoneValue) and isinstance(other, ir.Lift):
            type_ = t.show(other.operand.type)
            message = f"`{short_text(other.span)}` is never none: its type is `{type_}`, not `{type_}?`"
            ex.report.error("Q0301", message, left.span.to(right.span), Risky("delete this comparison"))
    return first, second


def named_type_of(ex: Expressions, tree: s.ExprTree, scope: Scope) -> t.Type | None:
    """The type that a name denotes, or None for other expressions."""
    if isinstance(tree, s.Name) and tree.text not in scope.names:
        symbol = ex.symbols.lookup(tree)
        return symbol.type if isinstance(symbol, TypeName) else None
    return None


def _elaborate_membership(ex: Expressions, span: Span, left: s.ExprTree, right: s.ExprTree, scope: Scope) -> ir.Expr:
    named, value = named_type_of(ex, right, scope), _infer_if_union(ex, left, scope)
    is_alias = (
        isinstance(right, s.Name) and isinstance(known := ex.symbols.names.get(right.text), TypeName) and known.alias
    )
    if named and not (value or is_alias or isinstance(ex.infer_without_context(left, scope).type, t.Option)):
        hint = Risky("delete this test: every value is in its type")
        message = f"`{short_text(right.span)}` is a type, not a set"
        ex.report.error("Q0209", message, right.span, hint)
    try:
        container = ex.infer(right, scope, None if value is None else t.Set(value.type))
        container = tested_options.unwrap_if_tested(ex.symbols, container)
    except NeedsType:
        item = ex.infer_without_context(left, scope)
        container = ex.require_known_type(lambda: ex.infer(right, scope, t.Set(item.type)))
    except ElaborationFailed:
        with suppress(ElaborationFailed, NeedsType):
            ex.infer(left, scope)
        raise
    if (case := members.case_of_kind(ex.symbols, container.type, members.SETS | t.Seq)) is None:
        return _convert_and_test_membership(ex, span, left, container, scope)
    inside = _convert_and_test_membership(ex, span, left, members.project_to_member(ex.symbols, container, case), scope)
    return ir.And((members.is_member_formula(ex.symbols, container, case), inside), type=t.Bool(), span=span)


def _convert_and_test_membership(
    ex: Expressions, span: Span, left: s.ExprTree, container: ir.Expr, scope: Scope
) -> ir.Expr:
    wanted = item_type(ex, container)
    item = widen_sequence_bound(ex.require_known_type(lambda: ex.infer(left, scope, wanted)), wanted)
    if not isinstance(wanted, t.Option):
        for case, member in members.union_members(ex.symbols, strip_option(item.type)).items():
            if types_match(member, wanted):
                own = members.project_to_member(ex.symbols, item, case)
                tests = members.is_member_formula(ex.symbols, item, case), _membership_formula(ex, span, container, own)
                return ir.And(tests, type=t.Bool(), span=span)
    if (both := members.join_types(ex.symbols, wanted, item.type)) is not None:
        item = members.widen_to_type(ex.symbols, item, both) or item
    if lift_to_type(item, wanted) is None and (converted := _convert_elements(ex, container, item.type)) is not None:
        return ir.Binary("in", item, converted, type=t.Bool(), span=span)
    if lift_to_type(item, wanted) is None and (
        both or members.union_members(ex.symbols, strip_option(wanted))
    ):  # it could be undefined
        ex.fail_type_mismatch(item, t.show(wanted))
    return _membership_formula(ex, span, container, ex.convert_to_type(item, wanted))


def _membership_formula(ex: Expressions, span: Span, container: ir.Expr, item: ir.Expr) -> ir.Expr:
    if isinstance(container, ir.Subsets):
        return ir.Binary("subset", item, container.operand, type=t.Bool(), span=span)
    if isinstance(container.type, t.Seq):
        position, there = position_binder_and_item(ex, container)
        same = ir.Binary("==", there, item, type=t.Bool(), span=span)
        return ir.Quantified("exists", (position,), None, same, type=t.Bool(), span=span)
    return ir.Binary("in", item, container, type=t.Bool(), span=span)


def _convert_elements(ex: Expressions, container: ir.Expr, wanted: t.Type) -> ir.Expr | None:
    """The set of the elements as options or as longer sequences; None if they cannot be converted."""
    whole, span = item_set(ex, container) if isinstance(container.type, t.Seq) else container, container.span
    each = ir.Binder("member", item_type(ex, container), whole, span)
    image = members.widen_to_type(ex.symbols, convert_sequence_bound(binder_use(each, span), wanted), wanted)
    if image is None:
        return None
    if isinstance(whole, ir.SetLiteral):
        return ir.SetLiteral(
            tuple(ex.convert_to_type(one, wanted) for one in whole.items), type=t.Set(wanted), span=span
        )
    return ir.SetOf((each,), None, image, type=t.Set(wanted), span=span)
