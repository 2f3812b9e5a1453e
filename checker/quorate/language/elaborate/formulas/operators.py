"""Elaboration of operators: logic, arithmetic, sets and comparisons, and unification of the types of two operands."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from typing import NoReturn, assert_never

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.context import Failed, NeedsType, Scope, TypeName
from quorate.language.elaborate.formulas import members, tested_options
from quorate.language.elaborate.formulas.binders import item_type, local
from quorate.language.elaborate.formulas.coercions import brief, conversion, fits, lifted, plain, value_of
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.formulas.positions import items, positions
from quorate.language.elaborate.formulas.sequence_bounds import alike, resized, widened
from quorate.language.elaborate.formulas.tested_options import assuming
from quorate.language.ir import build
from quorate.language.syntax import tree as s
from quorate.language.traverse import freshened
from quorate.source import Risky, Span


def unary(ex: Expressions, tree: s.Unary, scope: Scope) -> ir.Expr:
    """`not x`, `-x`, `the x`."""
    match tree.operator:
        case "not":
            return ir.Not(type=t.Bool(), span=tree.span, operand=ex.boolean(tree.operand, scope))
        case "-":
            operand = _numeric(ex, _operand(ex, tree.operand, scope), "-")
            zero = ir.Const(type=t.Int(), span=tree.span, value=0)
            return ir.Binary(type=t.Int(), span=tree.span, operator="-", left=zero, right=operand)
        case "the":
            operand = ex.value(tree.operand, scope)
            if not isinstance(operand.type, t.Option):
                message = f"`{brief(operand.span)}` has the type `{t.show(operand.type)}`, which is not an option"
                ex.report.error("Q0301", message, tree.span, "delete `the`")
            return ir.Unwrap(type=value_of(operand.type.item), span=tree.span, operand=operand)
        case _:
            assert_never(tree.operator)


def operation(ex: Expressions, tree: s.BinaryOperation, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    """`=>`, `<=>`, arithmetic, and the operations of sets."""
    operator, span = tree.operator, tree.span
    match operator:
        case "=>" | "<=>":
            inner = assuming(scope, tree.left) if operator == "=>" else scope
            left, right = ex.report.both(lambda: ex.boolean(tree.left, scope), lambda: ex.boolean(tree.right, inner))
            return ir.Binary(type=t.Bool(), span=span, operator=operator, left=left, right=right)
        case "+":
            return _plus(ex, tree, scope, plain(wanted))
        case "-" | "*" | "/" | "%":
            left, right = _integers(ex, lambda: _operand(ex, tree.left, scope), tree, scope)
            if operator in ("/", "%"):
                return ir.Divide("/" if operator == "/" else "%", left, right, type=t.Int(), span=span)
            return ir.Binary(type=t.Int(), span=span, operator=operator, left=left, right=right)
        case "union" | "intersect" | "minus":
            hint = wanted if isinstance(wanted, t.Set) else None
            left, right = (as_set(ex, e) for e in _operands(ex, tree.left, tree.right, scope, hint))
            if hint is not None:
                left, right = (members.included(ex.symbols, each, hint) or each for each in (left, right))
            left, right = _unified(ex, left, right)
            return ir.Binary(type=left.type, span=span, operator=operator, left=left, right=right)
        case _:
            raise AssertionError(operator)


def _plus(ex: Expressions, tree: s.BinaryOperation, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    """The sum of two integers, or the concatenation of two sequences."""
    hint = wanted if isinstance(wanted, t.Seq) else t.Int()
    try:
        left = widened(members.as_kind(ex.symbols, ex.infer(tree.left, scope, hint), t.Seq | t.Range), hint)
    except NeedsType:
        right = tested_options.content(ex.symbols, ex.infer(tree.right, scope, hint))
        left = ex.check(tree.left, right.type, scope)
    except Failed:
        with suppress(Failed, NeedsType):  # to report its errors as well
            ex.infer(tree.right, scope, hint)
        raise
    else:
        if isinstance(left.type, t.Seq):
            right = tested_options.content(ex.symbols, ex.complete(lambda: ex.infer(tree.right, scope, left.type)))
        else:
            _, right = _integers(ex, lambda: left, tree, scope)
    if not isinstance(left.type, t.Seq):
        return ir.Binary("+", _numeric(ex, left, "+"), right, type=t.Int(), span=tree.span)
    left, right = alike(left, right)
    assert isinstance(left.type, t.Seq)
    if not fits(right.type, left.type):
        item = f"for a sequence with this item, write `[{brief(right.span)}]`"
        ex.mismatch(right, t.show(left.type), item if fits(right.type, left.type.item) else None)
    return ir.Concat(left, right, type=left.type, span=tree.span)


def _integers(
    ex: Expressions, first: Callable[[], ir.Expr], tree: s.BinaryOperation, scope: Scope
) -> tuple[ir.Expr, ir.Expr]:
    """Both operands as integers. Two sets or two elements of an order are one mistake: the operator."""
    left, right = ex.report.both(first, lambda: _operand(ex, tree.right, scope))
    if any(isinstance(left.type, kind) and isinstance(right.type, kind) for kind in (t.Set | t.Quorum, t.Order)):
        also = _missing_the(left, right) + _missing_the(right, left)
        return _numeric(ex, left, tree.operator, also), _numeric(ex, right, tree.operator)
    return ex.report.both(lambda: _numeric(ex, left, tree.operator), lambda: _numeric(ex, right, tree.operator))


def _operand(ex: Expressions, tree: s.ExprTree, scope: Scope) -> ir.Expr:
    return ex.complete(lambda: ex.infer(tree, scope, t.Int()))


def _missing_the(listed: ir.Expr, other: ir.Expr) -> str:
    """An addition to a hint, for the items of a set literal that can be none, unlike the items of the other set."""
    if not (isinstance(listed, ir.SetLiteral) and isinstance(other.type, t.Set)):
        return ""
    optional = (each for each in listed.items if not isinstance(each, ir.Lift) and each.span.text != "none")
    return "".join(
        f", and `the {brief(each.span)}` where it has a value"
        for each in optional
        if isinstance(each.type, t.Option) and fits(each.type.item, other.type.item)
    )


def _numeric(ex: Expressions, expr: ir.Expr, operator: str, also: str = "") -> ir.Expr:
    expr = members.as_kind(ex.symbols, expr, members.NUMBERS)
    match expr.type:
        case t.Int():
            return expr
        case t.Order():
            ex.mismatch(expr, "Int", "for elements of an order, use `.next` and `.prev`")
        case t.Set() | t.Quorum() if operator in ("+", "-", "*"):
            word = {"+": "union", "-": "minus", "*": "intersect"}[operator]
            ex.mismatch(expr, "Int", f"for sets, write `{word}`{also}")
        case t.Seq() if operator == "+":
            ex.mismatch(expr, "Int", "to put an item before a sequence, write `[x] + s`")
        case _:
            ex.mismatch(expr, "Int", conversion(expr.type, t.Int(), brief(expr.span)))


def as_set(ex: Expressions, expr: ir.Expr) -> ir.Expr:
    """The value as a set. A quorum is converted to the set of its members."""
    expr = members.as_kind(ex.symbols, expr, members.SETS)
    match expr.type:
        case t.Set():
            return expr
        case t.Quorum(name):
            binder = ir.Binder("member", ex.symbols.quorums[name].of, expr, expr.span)
            item = local(binder, expr.span)
            return ir.SetOf(type=t.Set(binder.type), span=expr.span, binders=(binder,), where=None, item=item)
        case t.Int():
            ex.mismatch(expr, "Set", "for numbers, use `+`, `-` and `*`")
        case _:
            ex.mismatch(expr, "Set", f"for a set with this element, write `{{{brief(expr.span)}}}`")


def conditional(ex: Expressions, tree: s.Conditional, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    """`if c then a else b`. If one branch is none, the other is lifted to an option."""
    condition, branches = ex.report.both(
        lambda: ex.boolean(tree.condition, scope),
        lambda: pair(ex, tree.then, tree.otherwise, scope, wanted, tree.condition),
    )
    yes, no = branches
    return ir.If(type=yes.type, span=tree.span, condition=condition, then=yes, otherwise=no, written=tree.span)


# --- two operands of one type -----------------------------------------------------------------------


def pair(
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
    first, second = _operands(ex, left, right, scope, wanted, condition)
    if wanted is not None:
        first, second = (members.included(ex.symbols, each, wanted) or each for each in (first, second))
    elif lifted(first, second.type) is None and lifted(second, first.type) is None:
        first = ex.infer(left, assuming(scope, condition), second.type)  # its items may have to be lifted to options
    return _unified(ex, first, second)


def _operands(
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
    on_left, on_right = assuming(scope, condition), assuming(scope, condition, False)
    first: ir.Expr | None = None
    missing: NeedsType | None = None
    try:
        first = ex.infer(left, on_left, wanted)
    except NeedsType as needs:
        missing = needs
    except Failed:
        with suppress(Failed, NeedsType):  # to report its errors as well
            ex.infer(right, on_right, wanted)
        raise
    try:
        second = ex.infer(right, on_right, wanted if wanted is not None or first is None else _beside(ex, first))
    except NeedsType as needs:
        if first is None:
            raise
        second = ex.infer(right, on_right, _beside(ex, first, needs))
    if first is None:
        first = ex.infer(left, on_left, _beside(ex, second, missing))
    return first, second


def _beside(ex: Expressions, other: ir.Expr, missing: NeedsType | None = None) -> t.Type:
    """The type that one operand suggests for the other. Next to a value, `none` is an option of its type."""
    match other.type:
        case t.Quorum(name):
            return t.Set(ex.symbols.quorums[name].of)
        case type_ if missing is not None and missing.text == "none" and not isinstance(type_, t.Option):
            return t.Option(type_)
        case type_:
            return type_


def _unified(ex: Expressions, first: ir.Expr, second: ir.Expr) -> tuple[ir.Expr, ir.Expr]:
    first, second = alike(first, second)
    if (same := lifted(second, first.type)) is not None:
        return first, same
    if (same := lifted(first, second.type)) is not None:
        return same, second
    if (both := members.joined(ex.symbols, first.type, second.type)) is not None:
        one, other = (members.included(ex.symbols, each, both) for each in (first, second))
        if one is not None and other is not None:
            return one, other
    _different(ex, first, second)


def _different(ex: Expressions, first: ir.Expr, second: ir.Expr) -> NoReturn:
    one, other = t.show(first.type), t.show(second.type)
    message = f"this has the type `{other}`, but `{brief(first.span)}` has the type `{one}`"
    hint = conversion(second.type, first.type, brief(second.span)) or conversion(
        first.type, second.type, brief(first.span)
    )
    ex.report.error("Q0301", message, second.span, hint)


# --- comparisons ------------------------------------------------------------------------------------


def comparison(ex: Expressions, tree: s.Comparison, scope: Scope) -> ir.Expr:
    """The conjunction of a chain of comparisons. Inner operands of the chain occur in two of them."""
    operands, operators = tree.operands, tree.operators
    inner = scope if len(operators) == 1 else ex.doubled(scope, tree.span)
    if tree.is_range and (value := _of_union(ex, operands[1], inner)) is not None:
        return _union_in_range(ex, tree, value, inner)
    chain = [*zip(operands, operators, operands[1:], strict=False)]
    links = list(ex.report.each(lambda link: _compare(ex, *link, inner), chain))
    if tree.is_range and isinstance(first := links[0], ir.Binary):
        low, item = first.left, first.right
        if not ex.symbols.total(low) and not ex.symbols.total(item):  # their order matters
            links[0] = replace(first, operator=">=", left=item, right=low)
    return links[0] if len(links) == 1 else ir.And(type=t.Bool(), span=tree.span, items=tuple(links))


def _of_union(ex: Expressions, tree: s.ExprTree, scope: Scope) -> ir.Expr | None:
    """The expression, if its type is a union of types or an option of one."""
    with suppress(NeedsType):
        if members.exist(ex.symbols) and members.of(ex.symbols, plain((value := ex.infer(tree, scope)).type)):
            return value
    return None


def _union_in_range(ex: Expressions, tree: s.Comparison, value: ir.Expr, scope: Scope) -> ir.Expr:
    """`u in low..high`. It is false for the members that are not numbers."""
    case = members.of_kind(ex.symbols, plain(value.type), members.NUMBERS) or ex.mismatch(value, "Int")
    number = members.content(ex.symbols, value, case)
    low, high = ex.checks([(bound, number.type) for bound in tree.operands[::2]], scope)
    within = build.compare(low, "<=", number), build.compare(freshened(number), "<=", high)
    return ir.And((members.test(ex.symbols, value, case), *within), type=t.Bool(), span=tree.span)


def _compare(ex: Expressions, left: s.ExprTree, operator: str, right: s.ExprTree, scope: Scope) -> ir.Expr:
    span = left.span.to(right.span)
    match operator:
        case "in" | "not in":
            member = _membership(ex, span, left, right, scope)
            return member if operator == "in" else ir.Not(type=t.Bool(), span=span, operand=member)
        case "subset":
            first, second = _operands(ex, left, right, scope, None)
            first, second = _unified(ex, as_set(ex, first), as_set(ex, second))
            return ir.Binary(type=t.Bool(), span=span, operator="subset", left=first, right=second)
        case "==" | "!=":
            first, second = _compared(ex, left, right, scope)
            return ir.Binary(type=t.Bool(), span=span, operator=operator, left=first, right=second)
        case "<" | "<=" | ">" | ">=":
            first, second = _compared(ex, left, right, scope)
            first, second = (members.as_ordered(ex.symbols, each) for each in (first, second))
            if not t.is_ordered(first.type):
                unordered(ex, first.type, span, operator)
            return ir.Binary(type=t.Bool(), span=span, operator=operator, left=first, right=second)
        case _:
            raise AssertionError(operator)


def _compared(ex: Expressions, left: s.ExprTree, right: s.ExprTree, scope: Scope) -> tuple[ir.Expr, ir.Expr]:
    first, second = pair(ex, left, right, scope)
    for one, other in ((first, second), (second, first)):
        if isinstance(one, ir.NoneValue) and isinstance(other, ir.Lift):
            type_ = t.show(other.operand.type)
            message = f"`{brief(other.span)}` is never none: its type is `{type_}`, not `{type_}?`"
            ex.report.error("Q0301", message, left.span.to(right.span), Risky("delete this comparison"))
    return first, second


def unordered(ex: Expressions, type_: t.Type, span: Span, operator: str = "") -> NoReturn:
    """Report a comparison of values without an order."""
    hint = "only integers, elements of an `order`, and options of these can be compared"
    if isinstance(type_, t.Set | t.Quorum):
        hint = "to compare sets, write `subset`"
    elif isinstance(type_, t.Enum) and operator:
        hint = "use a range or an `order` instead of the `enum`"
    elif isinstance(type_, t.Record) and operator:
        sign = operator[0]
        hint = f"compare the fields in turn: `a.x {sign} b.x or a.x == b.x and a.y {operator} b.y`"
    ex.report.error("Q0305", f"values of type `{t.show(type_)}` are not ordered", span, hint)


def named_type_of(ex: Expressions, tree: s.ExprTree, scope: Scope) -> t.Type | None:
    """The type that a name denotes, or None for other expressions."""
    if isinstance(tree, s.Name) and tree.text not in scope.names:
        symbol = ex.symbols.lookup(tree)
        return symbol.type if isinstance(symbol, TypeName) else None
    return None


def _membership(ex: Expressions, span: Span, left: s.ExprTree, right: s.ExprTree, scope: Scope) -> ir.Expr:
    named, value = named_type_of(ex, right, scope), _of_union(ex, left, scope)
    is_alias = (
        isinstance(right, s.Name) and isinstance(known := ex.symbols.names.get(right.text), TypeName) and known.alias
    )
    if named and not (value or is_alias or isinstance(ex.value(left, scope).type, t.Option)):
        hint = Risky("delete this test: every value is in its type")
        message = f"`{brief(right.span)}` is a type, not a set"
        ex.report.error("Q0209", message, right.span, hint)
    try:
        container = ex.infer(right, scope, None if value is None else t.Set(value.type))
        container = tested_options.content(ex.symbols, container)
    except NeedsType:
        item = ex.value(left, scope)
        container = ex.complete(lambda: ex.infer(right, scope, t.Set(item.type)))
    except Failed:
        with suppress(Failed, NeedsType):
            ex.infer(left, scope)
        raise
    if (case := members.of_kind(ex.symbols, container.type, members.SETS | t.Seq)) is None:
        return _contains(ex, span, left, container, scope)
    inside = _contains(ex, span, left, members.content(ex.symbols, container, case), scope)
    return ir.And((members.test(ex.symbols, container, case), inside), type=t.Bool(), span=span)


def _contains(ex: Expressions, span: Span, left: s.ExprTree, container: ir.Expr, scope: Scope) -> ir.Expr:
    wanted = item_type(ex, container)
    item = widened(ex.complete(lambda: ex.infer(left, scope, wanted)), wanted)
    if not isinstance(wanted, t.Option):
        for case, member in members.of(ex.symbols, plain(item.type)).items():
            if fits(member, wanted):
                own = members.content(ex.symbols, item, case)
                tests = members.test(ex.symbols, item, case), _has_item(ex, span, container, own)
                return ir.And(tests, type=t.Bool(), span=span)
    if (both := members.joined(ex.symbols, wanted, item.type)) is not None:
        item = members.included(ex.symbols, item, both) or item
    if lifted(item, wanted) is None and (converted := _as_set_of(ex, container, item.type)) is not None:
        return ir.Binary("in", item, converted, type=t.Bool(), span=span)
    if lifted(item, wanted) is None and (both or members.of(ex.symbols, plain(wanted))):  # it could be undefined
        ex.mismatch(item, t.show(wanted))
    return _has_item(ex, span, container, ex.converted(item, wanted))


def _has_item(ex: Expressions, span: Span, container: ir.Expr, item: ir.Expr) -> ir.Expr:
    if isinstance(container, ir.Subsets):
        return ir.Binary("subset", item, container.operand, type=t.Bool(), span=span)
    if isinstance(container.type, t.Seq):
        position, there = positions(ex, container)
        same = ir.Binary("==", there, item, type=t.Bool(), span=span)
        return ir.Quantified("exists", (position,), None, same, type=t.Bool(), span=span)
    return ir.Binary("in", item, container, type=t.Bool(), span=span)


def _as_set_of(ex: Expressions, container: ir.Expr, wanted: t.Type) -> ir.Expr | None:
    """The set of the elements as options or as longer sequences; None if they cannot be converted."""
    whole, span = items(ex, container) if isinstance(container.type, t.Seq) else container, container.span
    each = ir.Binder("member", item_type(ex, container), whole, span)
    image = members.included(ex.symbols, resized(local(each, span), wanted), wanted)
    if image is None:
        return None
    if isinstance(whole, ir.SetLiteral):
        return ir.SetLiteral(tuple(ex.converted(one, wanted) for one in whole.items), type=t.Set(wanted), span=span)
    return ir.SetOf((each,), None, image, type=t.Set(wanted), span=span)
