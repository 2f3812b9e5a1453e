"""Types as they are written in a spec: names, constructors and ranges, and where values of a type can be used."""

from collections.abc import Container
from dataclasses import replace
from typing import assert_never

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.context import Diagnostics, Scope, Symbols, TypeName
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.syntax import habits
from quorate.language.syntax import tree as s
from quorate.source import Span

BUILTIN_TYPES: dict[str, t.Type] = {"Bool": t.Bool(), "Int": t.Int()}


def elaborate_type(ex: Expressions, tree: s.TypeTree, scope: Scope | None = None) -> t.Type:
    """The type that a type tree denotes. `scope` has the bound names, which the bounds of ranges cannot use."""
    type_ = _resolve_type(ex, tree, scope or Scope())
    _check_map_key_types(ex.symbols, type_, tree.span)
    return type_


def unbounded_type(ex: Expressions, name: s.Word, tree: s.UnboundedType) -> t.Range:
    """The range that ends at the bound of this name. Without a least value, it starts at the negated bound."""
    high = ir.Read(name.text, type=t.Int(), span=name.span, origin=ir.Origin.BOUND)
    if tree.low is not None:
        return t.Range(_elaborate_range_bound(ex, tree.low, Scope()), high)
    return t.Range(ir.Binary("-", ir.Const(0, type=t.Int(), span=tree.span), high, type=t.Int(), span=tree.span), high)


def _unbounded_type_hint(name: str, values: str = "0..", least: int = 0) -> str:
    return f"declare `type {name} = {values}`, and add `{name} <= {least + 3}` to each instance"


def named_type(symbols: Symbols, word: s.Word) -> t.Type:
    """The type of this name, which may be a kind of messages."""
    if word.text in BUILTIN_TYPES:
        return BUILTIN_TYPES[word.text]
    symbol = symbols.resolve(word)
    any_type = "use a sort, order, enum, record or quorum, `Bool` or `Int`"
    match symbol:
        case TypeName(type_):
            return type_
        case ir.MessageDecl(name):
            return t.Message(name)
        case None if word.text in _ARITY:
            form, _ = _ARITY[word.text]
            symbols.report.error("Q0205", f"`{word.text}` needs type arguments", word.span, f"write `{form}`")
        case None if word.text.lower() in ("nat", "natural", "uint", "unsigned") and word.text not in symbols.broken:
            hint = f"write a range, such as `0..3`, or {_unbounded_type_hint(word.text)}; "
            hint += "for a constant `N`, write `Int` and add the line `assume N >= 0`"
            symbols.report.error("Q0205", f"unknown type `{word.text}`", word.span, hint)
        case None:
            types = [name for name, known in symbols.names.items() if isinstance(known, TypeName)]
            symbols.fail_unknown_name(word, "type", [*types, *BUILTIN_TYPES, *_ARITY], "Q0205", any_type, habits.TYPES)
        case _:
            note = ("it is declared here", symbol.span)
            symbols.report.error("Q0205", f"`{word.text}` is not a type", word.span, any_type, note)


def _resolve_type(ex: Expressions, tree: s.TypeTree, scope: Scope) -> t.Type:
    """The type that a type tree denotes. Reports invalid types."""
    match tree:
        case s.NamedType(span, name):
            return named_type(ex.symbols, s.Word(span, name))
        case s.OptionType(span, item):
            inner = _resolve_type(ex, item, scope)
            if isinstance(inner, t.Option):
                ex.report.error("Q0311", "an option cannot contain another option", span, "write one `?`")
            return t.Option(inner)
        case s.RangeType(_, low, high):
            return t.Range(
                *ex.report.run_both(
                    lambda: _elaborate_range_bound(ex, low, scope), lambda: _elaborate_range_bound(ex, high, scope)
                )
            )
        case s.UnboundedType(span, first):
            least = first.value if isinstance(first, s.Number) else 0
            hint = f"write `Count` here, {_unbounded_type_hint('Count', span.text, least)}"
            ex.report.error("Q0323", f"the unbounded type `{span.text}` needs a name of its own", span, hint)
        case s.GenericType(span, name, arguments):
            return _resolve_generic_type(ex, span, name, arguments, scope)
        case _:
            assert_never(tree)


_ARITY = {"Map": ("Map[K, V]", 2), "Set": ("Set[T]", 1), "Seq": ("Seq[I, T]", 2)}


def _resolve_generic_type(
    ex: Expressions, span: Span, name: str, trees: tuple[s.TypeTree, ...], scope: Scope
) -> t.Type:
    symbols, report = ex.symbols, ex.report
    if name not in _ARITY:
        if name in symbols.names:
            report.error("Q0205", f"`{name}` does not take type arguments", span, f"write `{name}`")
        symbols.fail_unknown_name(
            s.Word(span, name), "type with parameters", list(_ARITY), "Q0205", habits=habits.TYPES
        )
    form, count = _ARITY[name]
    if len(trees) != count:
        queue = f"for any length, write `Seq[Length, {trees[-1].span.text}]`, {_unbounded_type_hint('Length')}"
        message = f"`{form}` takes {count} type argument{'s' * (count > 1)}, got {len(trees)}"
        report.error("Q0303", message, span, queue if name == "Seq" else None)
    if name == "Set":
        return t.Set(_resolve_type(ex, trees[0], scope))
    first, second = report.run_both(
        lambda: _resolve_type(ex, trees[0], scope), lambda: _resolve_type(ex, trees[1], scope)
    )
    if name == "Map":
        return t.Map(first, second)
    if not _is_valid_index_type(symbols, first):
        hint = "use an order declared `from zero`, a range `0..n`, or a `type Length = 0..`"
        message = f"`{t.show(first)}` cannot be the index type of a sequence"
        report.error("Q0311", message, trees[0].span, hint)
    return t.Seq(first, second)


def _is_valid_index_type(symbols: Symbols, index: t.Type) -> bool:
    match index:
        case t.Order(name):
            return symbols.orders[name].from_zero
        case t.Range(low, _):
            return isinstance(low, ir.Const) and low.value == 0
        case _:
            return False


def _check_map_key_types(symbols: Symbols, type_: t.Type, span: Span) -> None:
    """Report maps whose keys contain unbounded integers or messages. The fields of records cannot have these."""
    for key in (part.key for part in t.types_in(type_) if isinstance(part, t.Map)):
        if any(isinstance(part, t.Int | t.Message) for part in t.types_in(key)):
            hint = "use a range instead of `Int`, and a record or an enum instead of a message"
            symbols.report.error("Q0311", f"`{t.show(key)}` cannot be the key type of a map", span, hint)


def check_storable(report: Diagnostics, type_: t.Type, span: Span, what: str) -> None:
    """Report a type whose values cannot be part of a state: unbounded integers and messages."""
    for part in t.types_in(type_):
        if isinstance(part, t.Int):
            hint = (
                f"write a range, such as `0..N`, instead of `Int`. Or write `Count`, {_unbounded_type_hint('Count')}; "
                "`type Count = ..` also has negative numbers"
            )
            report.error("Q0309", f"{what} cannot hold an `Int`", span, hint)
        if isinstance(part, t.Message):
            hint = f"store the fields of `{part.name}` that you need in a record"
            report.error("Q0309", f"{what} cannot hold a message", span, hint)


# --- constant integers ------------------------------------------------------------------------------


def _elaborate_range_bound(ex: Expressions, tree: s.ExprTree, scope: Scope) -> ir.Expr:
    return constant_integer(ex, tree, scope, "a bound of a range")


def constant_integer(ex: Expressions, tree: s.ExprTree, scope: Scope, what: str) -> ir.Expr:
    """An integer made of numbers, constants and sizes of sorts. `what` describes its purpose in error messages."""
    for part in (each for each in s.walk(tree) if isinstance(each, s.Name)):
        if part.text in ex.symbols.abbreviations:
            ex.symbols.uses.record(part)
    tree = expand_abbreviations(ex.symbols, tree, scope.local_names)
    match _first_nonconstant_part(ex, tree, scope):
        case None:
            return ex.check(tree, t.Int(), Scope())
        case s.Name(span, text):
            hint = "use a larger range with constant bounds, and select its elements with `where`"
            ex.report.error("Q0409", f"{what} cannot depend on `{text}`", span, hint)
        case other:
            hint = "use integers, constants, sizes of sorts, and arithmetic on these"
            ex.report.error("Q0409", f"{what} must be constant", other.span, hint)


def is_constant(ex: Expressions, tree: s.ExprTree, scope: Scope) -> bool:
    """Whether the expression can be a bound of a type. An element of an order cannot."""
    tree = expand_abbreviations(ex.symbols, tree, scope.local_names)
    constant = ex.symbols.names.get(tree.text) if isinstance(tree, s.Name) else None
    is_element = isinstance(constant, ir.ConstantDecl) and isinstance(constant.type, t.Order)
    return not is_element and _first_nonconstant_part(ex, tree, scope) is None


def expand_abbreviations(symbols: Symbols, tree: s.ExprTree, bound: Container[str] = (), depth: int = 4) -> s.ExprTree:
    """The arithmetic with the expression of each `define` in place of its name. Types are needed before definitions."""
    match tree:
        case s.Name(span, text) if text in symbols.abbreviations and text not in bound and depth > 0:
            body = expand_abbreviations(symbols, symbols.abbreviations[text], (), depth - 1)
            return body if isinstance(body, s.Name) else replace(body, span=span)
        case s.Unary():
            return replace(tree, operand=expand_abbreviations(symbols, tree.operand, bound, depth))
        case s.BinaryOperation(left=left, right=right):
            return replace(
                tree,
                left=expand_abbreviations(symbols, left, bound, depth),
                right=expand_abbreviations(symbols, right, bound, depth),
            )
        case _:
            return tree


def _first_nonconstant_part(ex: Expressions, tree: s.ExprTree, scope: Scope) -> s.ExprTree | None:
    """The first part that a constant integer cannot have."""
    match tree:
        case s.Number():
            return None
        case s.Name(_, text) if text not in scope.local_names and text not in ex.symbols.variable_and_definition_names:
            return None
        case s.Unary(_, "-", operand):
            return _first_nonconstant_part(ex, operand, scope)
        case s.BinaryOperation(_, "+" | "-" | "*" | "/" | "%", left, right):
            return _first_nonconstant_part(ex, left, scope) or _first_nonconstant_part(ex, right, scope)
        case s.Apply(_, s.Word(text="size"), (s.Name(text=name),)) if (
            name not in ex.symbols.variable_and_definition_names and name not in scope.local_names
        ):
            return None
        case _:
            return tree
