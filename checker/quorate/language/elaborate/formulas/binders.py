"""Elaboration of bound names: their domains and types, and the rule against shadowing."""

from collections.abc import Mapping
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.defaults import has_default
from quorate.language.elaborate.context import RESERVED, Definition, ElaborationFailed, Role, Scope, TypeName
from quorate.language.elaborate.formulas import members, positions
from quorate.language.elaborate.formulas.coercions import conversion_hint, read_type, short_text
from quorate.language.elaborate.formulas.copies import copy_expression
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.type_trees import BUILTIN_TYPES, elaborate_type, is_constant, named_type
from quorate.language.ir import build
from quorate.language.syntax import habits
from quorate.language.syntax import tree as s
from quorate.language.traverse import free_uids, rewrite_bottom_up, substitute, with_fresh_uids
from quorate.source import Span, replacing
from quorate.support.frozen import frozen

Binders = tuple[ir.Binder, ...]


def binder_use(binder: ir.Binder, span: Span) -> ir.Expr:
    """A use of the bound name."""
    return ir.Local(type=read_type(binder.type), span=span, name=binder.name, uid=binder.uid)


# --- binding ----------------------------------------------------------------------------------------


def bind_all(
    ex: Expressions, bindings: tuple[s.Binding, ...], scope: Scope, *, keep_sequences: bool = False
) -> tuple[Binders, Scope]:
    """The binders of the names in order, and the scope that contains them.

    An error in a domain is reported. Its names are then bound to an unknown value, and have no binders.
    """
    binders: list[ir.Binder] = []
    for binding in bindings:
        try:
            type_, over = _elaborate_domain(ex, binding.domain, scope)
            if over is not None and isinstance(over.type, t.Seq) and not keep_sequences:
                over = positions.item_set(ex, over)
        except ElaborationFailed:
            scope = bind_as_unknown(binding.names, scope)
            continue
        for word in binding.names:
            scope = _bind_name(ex, word, type_, over, binders, scope)
    return tuple(binders), scope


def bind_one(ex: Expressions, binding: s.Binding, scope: Scope, what: str) -> tuple[ir.Binder, Scope]:
    """The binder of a construct that binds one name. `what` is the error message if there are more."""
    if len(binding.names) != 1:
        extra = binding.names[1].span.to(binding.names[-1].span)
        ex.report.error("Q0307", what, extra, "bind one name; to combine several, write `{e for x, y in D}`")
    binders, inner = bind_all(ex, (binding,), scope)
    if not binders:
        raise ElaborationFailed
    return binders[0], inner


@frozen
class Iteration:
    """Names that take each item of a sequence in turn, also equal ones, or each element of a set.

    For a sequence, the binder is the position, and `items` has the item by the uid of the name in `scope`.
    `written` are the binders of these names.
    """

    binders: Binders
    items: Mapping[int, ir.Expr]
    written: Binders
    scope: Scope

    def substitute_items(self, ex: Expressions, expr: ir.Expr) -> ir.Expr:
        """An expression of the scope, in terms of the binders."""
        if not self.items:
            return expr
        return copy_expression(ex, substitute(rewrite_bottom_up(expr, self._hoist_items_out_of_old), self.items))

    def _hoist_items_out_of_old(self, expr: ir.Expr) -> ir.Expr:
        """For `old(…)`, the same value with the items looked up before it, and not in the old state."""
        for binder in self.written if isinstance(expr, ir.Old) else ():
            if binder.uid in self.items and binder.uid in free_uids(expr):
                item = ir.Binder(binder.name, binder.type, None, expr.span)
                body = substitute(expr, {binder.uid: build.use(item)})
                expr = ir.LetIn(item, build.use(binder), body, type=expr.type, span=expr.span)
        return expr


def bind_iteration(ex: Expressions, bindings: tuple[s.Binding, ...], scope: Scope) -> Iteration:
    """The names of a sum, a fold or a `send`. Raises ElaborationFailed if one has an error."""
    written, inner = bind_all(ex, bindings, scope, keep_sequences=True)
    if len(written) < sum(len(binding.names) for binding in bindings):
        raise ElaborationFailed
    found = Iteration((), {}, written, inner)
    for binder in written:
        over = None if binder.domain is None else found.substitute_items(ex, binder.domain)
        if over is not None and isinstance(over.type, t.Seq):
            position, item = positions.position_binder_and_item(ex, over)
            found = replace(found, binders=(*found.binders, position), items={**found.items, binder.uid: item})
        else:
            found = replace(found, binders=(*found.binders, replace(binder, domain=over)))
    return found


def _bind_name(
    ex: Expressions, word: s.Word, type_: t.Type, over: ir.Expr | None, binders: list[ir.Binder], scope: Scope
) -> Scope:
    try:
        check_unshadowed(ex, word, scope)
    except ElaborationFailed:
        return scope if word.text in scope.names else scope.bind(word.text, None, word.span)
    if over is not None and binders and over is binders[-1].domain:
        over = with_fresh_uids(over)
    binder = ir.Binder(word.text, type_, over, word.span)
    binders.append(binder)
    return ex.symbols.bind(word, binder_use(binder, word.span), scope, type_)


def bind_as_unknown(words: tuple[s.Word, ...], scope: Scope) -> Scope:
    """The scope with these names bound to an unknown value. Their uses are not reported."""
    for word in words:
        scope = scope.bind(word.text, None, word.span)
    return scope


def check_unshadowed(ex: Expressions, word: s.Word, scope: Scope) -> None:
    """Report a bound name that is reserved or shadows another one."""
    if ex.symbols.report_if_reserved(word):
        raise ElaborationFailed
    if first := scope.names.get(word.text) or ex.symbols.find_clashing_symbol(word, scope.members):
        note = ("it is declared here", first.span)
        ex.report.error("Q0203", f"`{word.text}` is already declared", word.span, "choose another name", note)


def self_binder(role: Role | None, scope: Scope) -> tuple[Binders, Scope]:
    """The node parameter of a member of a role, bound as `self`."""
    if role is None:
        return (), scope
    binder = ir.Binder("self", role.type, None, role.item.name.span)
    return (binder,), scope.bind("self", binder_use(binder, binder.span), binder.span)


def bind_value_parameters(ex: Expressions, bindings: tuple[s.Binding, ...], scope: Scope) -> tuple[Binders, Scope]:
    """Parameters of definitions and procedures: names with a type, including Int and kinds of messages.

    Raises ElaborationFailed if a type has an error, because uses could not be checked.
    """
    binders: list[ir.Binder] = []
    for binding in bindings:
        type_ = _parameter_type(ex, binding.domain)
        for word in binding.names:
            scope = _bind_name(ex, word, type_, None, binders, scope)
    if len(binders) < sum(len(binding.names) for binding in bindings):
        raise ElaborationFailed
    return tuple(binders), scope


def _parameter_type(ex: Expressions, tree: s.DomainTree) -> t.Type:
    message = f"`{short_text(tree.span)}` is not a type"
    match tree:
        case s.Name(span, text) if not isinstance(
            ex.symbols.names.get(text), ir.VariableDecl | ir.ConstantDecl | Definition
        ):
            return named_type(ex.symbols, s.Word(span, text))
        case s.NamedType() | s.GenericType() | s.OptionType() | s.RangeType():
            return elaborate_type(ex, tree)
        case s.SentDomain(_, word):
            hint = f"for a message as parameter, write `in {word.text}`"
            ex.report.error("Q0313", message, tree.span, hint)
        case _:
            hint = "write the type here, and check membership in the body"
            ex.report.error("Q0313", message, tree.span, hint)


# --- domains ----------------------------------------------------------------------------------------


def _elaborate_domain(ex: Expressions, tree: s.DomainTree, scope: Scope) -> tuple[t.Type, ir.Expr | None]:
    """The domain after `in`: the type of its elements, and the set, quorum or sequence, or None for a whole type."""
    match tree:
        case s.RangeType() if not (is_constant(ex, tree.low, scope) and is_constant(ex, tree.high, scope)):
            expr = _elaborate_varying_range(ex, tree, scope)
            return item_type(ex, expr), expr
        case s.RangeType() | s.NamedType() | s.OptionType() | s.GenericType() | s.UnboundedType():
            type_ = elaborate_type(ex, tree, scope)
        case s.Name(span, text) if text not in scope.names and (text in BUILTIN_TYPES or _is_type(ex, text)):
            type_ = named_type(ex.symbols, s.Word(span, text))
        case s.Name(span, text) if not _is_known_name(ex, text, scope):
            near = [*scope.names, *scope.members, *ex.symbols.names, *BUILTIN_TYPES]
            ex.symbols.fail_unknown_name(s.Word(span, text), "type or set", near, "Q0201", habits=habits.TYPES)
        case _:
            expr = members.narrow_to_kind(ex.symbols, ex.infer_without_context(tree, scope), members.SETS | t.Seq)
            return item_type(ex, expr), expr
    check_enumerable(ex, type_, tree.span)
    return type_, None


def range_set(ex: Expressions, tree: s.RangeSet, scope: Scope) -> ir.Expr:
    """`low..high` as the set of its elements."""
    for bound in (tree.low, tree.high):
        if isinstance(bound, s.BinaryOperation) and bound.operator in ("union", "minus", "intersect"):
            message = f"a range beside `{bound.operator}` needs parentheses"
            ex.report.error("Q0101", message, tree.span, "write `(low..high)`")
    each = ir.Binder("member", *_elaborate_domain(ex, s.RangeType(tree.span, tree.low, tree.high), scope), tree.span)
    item = binder_use(each, tree.span)
    return ir.SetOf((each,), None, item, type=t.Set(item.type), span=tree.span)


def _elaborate_varying_range(ex: Expressions, tree: s.RangeType, scope: Scope) -> ir.Expr:
    """`low..high` with bounds that vary: integers, or elements of an order."""
    high = members.narrow_to_kind(
        ex.symbols, ex.require_known_type(lambda: ex.infer(tree.high, scope, t.Int())), members.NUMBERS
    )
    if isinstance(high.type, t.Order):
        return positions.order_interval(ex, ex.check(tree.low, high.type, scope), "<=", high)
    if not isinstance(high.type, t.Int):
        ex.fail_type_mismatch(high, "Int", conversion_hint(high.type, t.Int(), short_text(high.span)))
    return ir.Interval(ex.check(tree.low, t.Int(), scope), high, type=t.Set(t.Int()), span=tree.span)


def _is_type(ex: Expressions, name: str) -> bool:
    return isinstance(ex.symbols.names.get(name), TypeName | ir.MessageDecl)


def _is_known_name(ex: Expressions, name: str, scope: Scope) -> bool:
    return name in scope.names or name in scope.members or name in ex.symbols.names or name in RESERVED


def check_enumerable(ex: Expressions, type_: t.Type, span: Span) -> None:
    for part in t.types_in(type_):
        if isinstance(part, t.Int):
            ex.report.error("Q0306", "`Int` is infinite", span, "write a range, such as `0..N`")
        if isinstance(part, t.Message):
            hint = f"write `in sent {part.name}`"
            ex.report.error("Q0306", f"`{part.name}` is a kind of message, not a set", span, hint)


def item_type(ex: Expressions, expr: ir.Expr) -> t.Type:
    """The type of the elements of a set, quorum or sequence. Reports other values."""
    match expr.type:
        case t.Set(item) | t.Seq(_, item):
            return item
        case t.Quorum(name):
            return ex.symbols.quorums[name].of
        case t.Map(_, value) if has_default(value, ex.symbols.orders.values()):
            absent = "`none`" if isinstance(value, t.Option) else "the default"
            hint = f"write `keys({short_text(expr.span)})` for the keys whose value is not {absent}"
            safe = isinstance(value, t.Option) and "keys" not in ex.symbols.variable_and_definition_names
            fixes = replacing(expr.span, f"keys({expr.span.text})", safe=safe)
            ex.report.add("Q0306", "a map is not a set", expr.span, hint, fixes=fixes)
            raise ElaborationFailed
        case t.Map(key, value):
            hint = f"it has a value for every `{t.show(key)}`; if keys can be absent, "
            hint += f"declare the values as `{t.show(value)}?`, and write `keys({short_text(expr.span)})`"
            ex.report.error("Q0306", "a map is not a set", expr.span, hint)
        case t.Int():
            hint = "write a range, such as `0..N` for a constant `N`"
            ex.report.error("Q0306", "an integer is not a set", expr.span, hint)
        case _:
            message = f"a value of type `{t.show(expr.type)}` is not a set"
            ex.report.error("Q0306", message, expr.span, "use a set, a quorum or a type")
