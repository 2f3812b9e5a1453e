"""Resolution of names in expressions: bound names, fields, constants, variables, and calls of definitions."""

from dataclasses import replace
from typing import NoReturn, assert_never

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.context import (
    BrokenName,
    Definition,
    ElaborationFailed,
    EnumValue,
    Member,
    NeedsType,
    Procedure,
    RecursiveDefinition,
    Role,
    Scope,
    TypeName,
)
from quorate.language.elaborate.formulas import collections, foreign_calls, members, unions
from quorate.language.elaborate.formulas.arguments import Arguments
from quorate.language.elaborate.formulas.binders import bind_value_parameters, binder_use, check_enumerable, self_binder
from quorate.language.elaborate.formulas.coercions import (
    conversion_hint,
    read_type,
    short_text,
    strip_option,
    types_match,
)
from quorate.language.elaborate.formulas.copies import copy_expression, evaluate_partial_operands_first
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.formulas.operators import named_type_of
from quorate.language.elaborate.role_hints import member_outside_role_hint
from quorate.language.elaborate.system import messages
from quorate.language.elaborate.system.connectivity import Links
from quorate.language.elaborate.system.disks import Disks
from quorate.language.elaborate.system.rounds import Rounds
from quorate.language.elaborate.type_trees import elaborate_type
from quorate.language.element_names import is_element_name
from quorate.language.name_uses import Alternatives
from quorate.language.syntax import habits
from quorate.language.syntax import tree as s
from quorate.language.syntax.added_invariants import quantifier_hint
from quorate.language.syntax.qualified_names import is_private_name
from quorate.language.traverse import subterms, with_fresh_uids
from quorate.source import Span

# --- bare names -------------------------------------------------------------------------------------


def elaborate_name(ex: Expressions, tree: s.Name, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    """The value of a name. `wanted` gives `none` and `zero` their type."""
    text, span = tree.text, tree.span
    match text:
        case "true" | "false":
            return ir.Const(type=t.Bool(), span=span, value=text == "true")
        case "none":
            if not isinstance(wanted, t.Option):
                raise NeedsType(text, span)
            return ir.NoneValue(type=read_type(wanted), span=span)
        case "zero":
            return _elaborate_zero(ex, span, strip_option(wanted))
    if (bound := scope.names.get(text)) is not None:
        ex.symbols.uses.record_local(tree, bound.span, bound.expr.type if bound.expr is not None else None)
        if bound.expr is None:
            raise ElaborationFailed
        if bound.variable is not None:
            scope.reads.record_access("state", span)
        return replace(bound.expr, span=span)
    if text == "self":
        hint = "`self` is available in the steps and definitions of a role; elsewhere, use a parameter"
        ex.report.error("Q0416", "`self` is not allowed outside of roles", span, hint)
    if is_private_name(span, text) and text != "Bool":
        _require_in_component(ex, tree, scope)
    if scope.role is not None and (member := ex.symbols.lookup_member(tree, scope.role)) is not None:
        return _elaborate_role_member(ex, s.Word(span, text), span, member, scope, scope.node)
    return _elaborate_global_name(ex, tree, scope, wanted)


def _require_in_component(ex: Expressions, tree: s.Name, scope: Scope) -> None:
    """Report a name that its component does not declare, such as a parameter that a replaced step has lost."""
    names = [tree.text, *([f"{scope.role.name}.{tree.text}"] if scope.role is not None else [])]
    if not any(ex.symbols.sees(tree.span, name) for name in names):
        hint = "if you have replaced a step, keep the names of its parameters, or replace these lines too"
        ex.report.error("Q0201", f"`{tree.text}` is not declared in this component", tree.span, hint)


def _elaborate_zero(ex: Expressions, span: Span, wanted: t.Type | None) -> ir.Expr:
    match wanted:
        case t.Order(order):
            if not ex.symbols.orders[order].from_zero:
                hint = f"declare it as `order {order} from zero`"
                ex.report.error("Q0310", f"the order `{order}` has no least element", span, hint)
            return ir.Const(type=wanted, span=span, value=0)
        case t.Int() | t.Range():
            return ir.Const(type=t.Int(), span=span, value=0)
        case _:
            raise NeedsType("zero", span)


def _elaborate_global_name(ex: Expressions, tree: s.Name, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    text, span = tree.text, tree.span
    symbol = ex.symbols.resolve(tree)
    match symbol:
        case EnumValue():
            return _elaborate_enum_case(
                ex, span, s.Word(span, text), unions.resolve_case(ex, tree, symbol, wanted), (), scope
            )
        case ir.ConstantDecl():
            return ir.Read(type=read_type(symbol.type), span=span, name=text)
        case ir.VariableDecl():
            scope.reads.record_access("state", span)
            is_shared = text in ex.symbols.shared
            scope.reads.record_access("ghost" if symbol.kind == "ghost" else "shared" if is_shared else "outside", span)
            return ir.Read(type=read_type(symbol.type), span=span, name=text)
        case Definition():
            return elaborate_call(ex, span, symbol, (), scope, node=None)
        case TypeName(type_, single=True) if not isinstance(strip_option(wanted), t.Set) and (
            wanted is not None or ex.symbols.is_single_node(tree)
        ):
            is_own = scope.role is not None and scope.role.type == type_ and "self" in scope.names
            return replace(scope.node, span=span) if is_own else ir.Const(0, type=type_, span=span)
        case TypeName(type_):
            return _type_as_set(ex, tree, type_, wanted)
        case None if text == "Bool":
            return _type_as_set(ex, tree, t.Bool(), wanted)
        case ir.MessageDecl():
            hint = f"write `sent {text}(…)` for whether it was sent, `sent {text}` for the set of those sent"
            ex.report.error("Q0209", f"`{text}` is a kind of message, not a value", span, hint)
        case Procedure():
            _fail_procedure_as_value(ex, text, span)
        case None:
            fail_undeclared_name(ex, s.Word(span, text), "name", scope)
        case _:
            assert_never(symbol)


def _type_as_set(ex: Expressions, tree: s.Name, type_: t.Type, wanted: t.Type | None) -> ir.Expr:
    """The name of a type as the set of its values."""
    if isinstance(type_, t.Message) or not isinstance(strip_option(wanted), t.Set | None):
        hint = f"name one of its values, with `pick x in {tree.text}` in a step or `exists x in {tree.text}: …`"
        ex.report.error("Q0209", f"`{tree.text}` is a type, not a value", tree.span, hint)
    check_enumerable(ex, type_, tree.span)
    each = ir.Binder("member", type_, None, tree.span)
    return ir.SetOf((each,), None, binder_use(each, tree.span), type=t.Set(type_), span=tree.span)


def _fail_procedure_as_value(ex: Expressions, text: str, span: Span) -> NoReturn:
    hint = "call it as a statement, or declare an expression with `define`"
    known = (ex.symbols.names.get(text), *(role.members.get(text) for role in ex.symbols.roles.values()))
    if any(isinstance(each, Procedure) and each.item.result is not None for each in known):
        hint = f"give its result a name in a line of its own: `let x = {text}(…)`, or `let x = call {text}(…)`"
        hint += "; a property needs a `define` instead"
        ex.report.error("Q0304", f"the procedure `{text}` cannot be part of an expression", span, hint)
    ex.report.error("Q0304", f"`{text}` is a procedure and has no value", span, hint)


def _process_with_label(ex: Expressions, text: str) -> str | None:
    heads = ex.symbols.processes.values()
    return next((head.name for head in heads if any(pause.label == text for pause in head.pauses.values())), None)


def fail_undeclared_name(ex: Expressions, word: s.Word, what: str, scope: Scope) -> NoReturn:
    """Report an undeclared name. `what` is "name" or "definition"."""
    symbols = ex.symbols
    owner = next((role for role in symbols.roles.values() if word.text in role.members), None)
    sorts = symbols.sort_names()
    otherwise = ""
    if owner is not None:
        otherwise = member_outside_role_hint(symbols, owner, word.text, scope)
    elif word.text in ("always", "eventually"):
        otherwise = f"`{word.text}` can only start a line of a `liveness` property; within it, write `P leads to Q`"
    elif word.text in symbols.not_values:
        otherwise = f"`{word.text}` is {symbols.not_values[word.text]}, which has no value"
    elif thread := _process_with_label(ex, word.text):
        otherwise = f"`{word.text}` is a position of `{thread}`, and not a value: write `….{thread} is {word.text}`"
    elif what == "name" and is_element_name(word.text, sorts):
        otherwise = "elements have names only in instances: use a quantifier, or declare a constant"
        if word.span.source.host is not None:
            otherwise = quantifier_hint(word.span.source, sorts, symbols.names)
    of_role = [n for n, known in scope.members.items() if not isinstance(known, Procedure)]
    if what == "name":
        values = EnumValue | ir.ConstantDecl | ir.VariableDecl | Definition
        near = [*scope.names, *(n for n, known in symbols.names.items() if isinstance(known, values))]
    else:
        called = symbols.names.items()
        near = [*collections.BUILTIN_FUNCTIONS, *collections.OVERRIDABLE_FUNCTIONS]
        near += [n for n, known in called if isinstance(known, Definition | TypeName)]
    symbols.fail_unknown_name(
        word, what, () if otherwise else [*of_role, *near], "Q0201", otherwise, () if otherwise else habits.VALUES
    )


# --- after a dot ------------------------------------------------------------------------------------


def elaborate_dot(ex: Expressions, tree: s.Dot, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    """A field of a record, message or node, a case of an enum, or the next or previous element of an order.

    An option is unwrapped first.
    """
    word, span = tree.name, tree.span
    if case := ex.symbols.lookup_case(word.as_case(), named_type_of(ex, tree.operand, scope)):
        return _elaborate_enum_case(ex, span, word, case, (), scope)
    neighbour = word.text in ("next", "prev")
    base = (
        ex.infer(tree.operand, scope, strip_option(wanted))
        if neighbour
        else elaborate_dot_operand(ex, tree.operand, word, scope)
    )
    if isinstance(base.type, t.Set | t.Seq | t.Map):
        message = f"a value of type `{t.show(base.type)}` has no field `{word.text}`"
        foreign_calls.report_if_foreign_call(ex, "Q0206", message, word, span, (tree.operand,), scope)
    return _elaborate_name_after_dot(ex, span, unwrap_if_option(base), word, scope)


def _elaborate_name_after_dot(ex: Expressions, span: Span, base: ir.Expr, word: s.Word, scope: Scope) -> ir.Expr:
    word = _word_after(base.type, word)
    match base.type:
        case t.Record() if (union := unions.union_declaration(ex, base.type)) is not None and union.untagged:
            return _elaborate_union_field(ex, span, base, word, union, scope)
        case t.Record() | t.Message():
            return elaborate_field(ex, span, base, word)
        case t.Order() if word.text == "next":
            return ir.Next(type=base.type, span=span, operand=base)
        case t.Order() if word.text == "prev":
            return ir.Previous(type=base.type, span=span, operand=base)
        case t.Sort(role) | t.Order(role) if role in ex.symbols.roles:
            if (moved := _elaborate_moved(ex, ex.symbols.roles[role], word, scope, base)) is not None:
                return replace(moved, span=span)
            member = require_role_member(ex, ex.symbols.roles[role], word)
            return _elaborate_role_member(ex, word, span, member, scope, base)
        case _:
            fail_no_such_field(ex, base.type, word)


def _word_after(type_: t.Type, word: s.Word) -> s.Word:
    """The name that a word has after a value of this type and a dot."""
    return word.in_role(type_.name) if isinstance(type_, t.Sort | t.Order) else word


def _elaborate_union_field(
    ex: Expressions, span: Span, base: ir.Expr, word: s.Word, union: ir.UnionDecl, scope: Scope
) -> ir.Expr:
    """`u.field` for the members that have the field, or `u.Member`. It is undefined for the other members."""
    names = {case: _names_after_dot(ex, member) for case, member in union.members.items()}
    having = [case for case in names if _word_after(union.members[case], word).text in names[case]]
    if (named := unions.member_named(ex, union, word.as_case())) is not None:
        if having:
            message = f"`{word.text}` is both a member of `{union.name}` and a field of `{having[0]}`"
            ex.report.error("Q0322", message, word.span, "rename the field")
        return replace(members.project_to_member(ex.symbols, base, named), span=span)
    if not having:
        known = Alternatives(
            [*dict.fromkeys(name for own in (*names.values(), names) for name in own)], owner=union.name
        )
        ex.symbols.fail_with_suggestion(
            word, known, "Q0206", f"no member of `{union.name}` has a field `{word.text}`", ""
        )
    *others, found = (
        _elaborate_name_after_dot(
            ex, span, members.project_to_member(ex.symbols, copy_expression(ex, base), case), word, scope
        )
        for case in having
    )
    for case, value in zip(having, others, strict=False):
        if not types_match(value.type, found.type):
            message = f"the field `{word.text}` has different types in `{case}` and `{having[-1]}`"
            ex.report.error(
                "Q0322", message, word.span, f"name the member: `{short_text(base.span)}.{case}.{word.text}`"
            )
        type_ = found.type if value.type == found.type else t.erase_ranges(found.type)
        found = ir.If(members.is_member_formula(ex.symbols, base, case), value, found, type=type_, span=span)
    return found


def _names_after_dot(ex: Expressions, type_: t.Type) -> list[str]:
    if isinstance(type_, t.Record):
        return [name for name, _ in fields_of(ex, type_)]
    role = ex.symbols.role_of(type_)
    return [*(role.members if role else ()), *(("next", "prev") if isinstance(type_, t.Order) else ())]


def elaborate_dot_operand(ex: Expressions, tree: s.ExprTree, member: s.Word, scope: Scope) -> ir.Expr:
    """The value before a dot. `zero` is the first node of the role that has this member."""
    if not (isinstance(tree, s.Name) and tree.text == "zero"):
        value = ex.infer_without_context(tree, scope)
        if isinstance(tree, s.Name) and isinstance(value.type, t.Set) and named_type_of(ex, tree, scope):
            return ex.infer(tree, scope, value.type.item)  # an error, unless an extension makes the role single
        return value
    roles = [role for role in ex.symbols.roles.values() if isinstance(role.type, t.Order)]
    having = [role for role in roles if member.in_role(role.name).text in role.members] or roles
    if len(having) > 1:
        hint = f"write `(min n in {having[0].name})` for the first node of `{having[0].name}`"
        ex.report.error("Q0302", "the type of `zero` is unknown here", tree.span, hint)
    return ex.check(tree, having[0].type, scope) if having else ex.infer_without_context(tree, scope)


def _elaborate_moved(ex: Expressions, role: Role, word: s.Word, scope: Scope, node: ir.Expr) -> ir.Expr | None:
    """`n.moved`: whether a node has taken its action in this round. None without rounds, or if the role has this
    field.
    """
    if word.text != "moved" or word.text in role.members or not Rounds(ex.symbols).is_synchronous:
        return None
    record_node_access(node, role, scope, word.span)
    return Rounds(ex.symbols).moved_condition(role, node)


def unwrap_if_option(expr: ir.Expr) -> ir.Expr:
    """The value in an option. Other values are returned unchanged."""
    if not isinstance(expr.type, t.Option):
        return expr
    return ir.Unwrap(type=read_type(expr.type.item), span=expr.span, operand=expr)


def fail_no_such_field(ex: Expressions, type_: t.Type, word: s.Word) -> NoReturn:
    """Report a field that the value does not have."""
    hint = ""
    match type_:
        case t.Int() if word.text in ("next", "prev"):
            hint = f"for integers, write `{'+' if word.text == 'next' else '-'} 1`"
        case t.Sort(sort):
            hint = f"declare fields in a `role {sort}`"
        case t.Map() | t.Seq():
            hint = "select an entry first: `…[k]`"
    message = f"a value of type `{t.show(type_)}` has no field `{word.text}`"
    allowed = [name for name in ("next", "prev") if isinstance(type_, t.Order) and name != word.text]
    ex.symbols.fail_with_suggestion(word, Alternatives(allowed, owner=t.show(type_)), "Q0206", message, hint)


def fields_of(ex: Expressions, type_: t.Record | t.Message) -> tuple[tuple[str, t.Type], ...]:
    """The fields of a record or message, including `from` and `to`.

    Raises ElaborationFailed if the declaration has an error.
    """
    known = ex.symbols.records if isinstance(type_, t.Record) else ex.symbols.messages
    if (decl := known.get(type_.name)) is None:
        raise ElaborationFailed
    return decl.layout if isinstance(decl, ir.MessageDecl) else decl.fields


def elaborate_field(ex: Expressions, span: Span, base: ir.Expr, word: s.Word) -> ir.Expr:
    """A field of a record or message."""
    assert isinstance(base.type, t.Record | t.Message)
    if (union := unions.union_declaration(ex, base.type)) is not None:
        return unions.elaborate_case_field(ex, span, base, word, union)
    fields = dict(fields_of(ex, base.type))
    if word.text in fields:
        ex.symbols.uses.record(word, owner=base.type.name, type_=fields[word.text])
        return ir.FieldOf(type=read_type(fields[word.text]), span=span, operand=base, field=word.text)
    kind = "record" if isinstance(base.type, t.Record) else "message"
    listed = ", ".join(f"`{n}`" for n in fields)
    otherwise = f"it has {listed}" if listed else "it has no fields"
    if kind == "message" and word.text in ("from", "to"):
        otherwise = f"declare its {'sender' if word.text == 'from' else 'receiver'}: `message … {word.text} …`"
    message = f"the {kind} `{base.type.name}` has no field `{word.text}`"
    ex.symbols.fail_with_suggestion(word, Alternatives(fields, owner=base.type.name), "Q0206", message, otherwise)


def require_role_member(ex: Expressions, role: Role, word: s.Word) -> Member:
    symbol = ex.symbols.lookup_member(word, role)
    if symbol is not None:
        return symbol
    near = [n for n, known in role.members.items() if not isinstance(known, Procedure)]
    note = ("the role is here", role.item.name.span)
    if word.text in ex.symbols.broken:
        raise ElaborationFailed
    message = f"the role `{role.name}` has no field `{word.text}`"
    ex.symbols.fail_with_suggestion(word, Alternatives(near, owner=role.name), "Q0206", message, "", note)


def is_self(node: ir.Expr, role: Role | None, scope: Scope) -> bool:
    """Whether the node, one of this role, is `self`."""
    return role is not None and scope.role is role and isinstance(node, ir.Local) and node.name == "self"


def record_node_access(node: ir.Expr, role: Role, scope: Scope, span: Span) -> None:
    scope.reads.record_access("state", span)
    if not is_self(node, role, scope):
        scope.reads.record_access("nodes", span)


def _elaborate_role_member(
    ex: Expressions, word: s.Word, span: Span, symbol: Member, scope: Scope, node: ir.Expr
) -> ir.Expr:
    """The field of a node, or the value of a definition without parameters."""
    match symbol:
        case ir.VariableDecl():
            assert isinstance(symbol.type, t.Map) and symbol.role is not None
            record_node_access(node, ex.symbols.roles[symbol.role], scope, span)
            if symbol.kind == "ghost":
                scope.reads.record_access("ghost", span)
            whole = ir.Read(type=symbol.type, span=span, name=symbol.name)
            return ir.At(type=read_type(symbol.type.value), span=span, operand=whole, key=node)
        case Definition():
            return elaborate_call(ex, span, symbol, (), scope, node)
        case BrokenName():
            raise ElaborationFailed
        case Procedure():
            _fail_procedure_as_value(ex, word.text, span)
        case _:
            assert_never(symbol)


# --- with arguments ---------------------------------------------------------------------------------


def elaborate_application(ex: Expressions, tree: s.Apply, scope: Scope, wanted: t.Type | None) -> ir.Expr:
    """`f(…)`: a built-in function, a definition, or a record."""
    word, span, arguments = tree.name, tree.span, tree.arguments
    if (built_in := _find_built_in(ex, word.text, scope)) is not None:
        run, parameters = built_in
        if len(arguments) != len(parameters):
            ex.report_argument_errors(arguments, scope)
            ex.fail_wrong_arity(word.text, parameters, len(arguments), span)
        return run(ex, collections.BuiltinCall(span, word.text, arguments), scope, wanted)
    symbol = ex.symbols.lookup(word, scope.role)
    if word.text in scope.names:
        message = f"`{word.text}` is a bound name, which does not take arguments"
        ex.report.error("Q0304", message, word.span, f"to read a map or sequence, write `{word.text}[…]`")
    if isinstance(symbol, EnumValue):
        symbol = unions.resolve_case(ex, word, symbol, wanted)
    match symbol:
        case Definition():
            node = scope.node if symbol.role is not None else None
            return elaborate_call(ex, span, symbol, arguments, scope, node)
        case EnumValue(t.Record()):
            return _elaborate_enum_case(ex, span, word, symbol, arguments, scope)
        case TypeName() if members.union_members(ex.symbols, symbol.type):
            if len(arguments) != 1:
                ex.fail_wrong_arity(word.text, ["value"], len(arguments), span)
            return replace(ex.check(arguments[0], symbol.type, scope), span=span)
        case TypeName() if unions.union_declaration(ex, symbol.type) is not None:
            ex.report.error("Q0304", f"`{word.text}` is an enum", word.span, "write one of its cases")
        case TypeName(t.Record() as type_):
            return _elaborate_record(ex, span, type_, symbol.span, arguments, scope)
        case BrokenName():
            raise ElaborationFailed
        case ir.MessageDecl():
            hint = f"write `sent {word.text}(…)` in a formula, `send {word.text}(…)` in a step"
            ex.report.error("Q0304", f"`{word.text}` is a kind of message, not a value", word.span, hint)
        case Procedure():
            _fail_procedure_as_value(ex, word.text, word.span)
        case None if word.text == "reaches" and scope.role is not None:
            return elaborate_reaches(ex, span, scope.node, arguments, scope)
        case None if word.text == "queued" and scope.role is not None:
            scope.reads.record_access("state", span)
            return messages.elaborate_queued(ex, span, scope.node, arguments)
        case None if word.text == "copies":
            return messages.elaborate_copies(ex, tree, scope)
        case None if word.text == "ahead":
            return messages.elaborate_ahead(ex, tree, scope)
        case None if word.text == "positions":
            return messages.elaborate_positions(ex, tree, scope)
        case None if word.text == "synced":
            if len(arguments) != 1:
                ex.fail_wrong_arity("synced", ["expression"], len(arguments), span)
            operand = ex.infer(arguments[0], scope, wanted)
            if scope.recursive is not None and any(isinstance(part, ir.Recur) for part in subterms(operand)):
                scope.recursive.synced.append(span)
            return Disks(ex.symbols).elaborate_synced(operand, span)
        case None:
            if word.text not in ex.symbols.broken | ex.symbols.variable_and_definition_names:
                message = f"unknown definition `{word.text}`"
                foreign_calls.report_if_foreign_call(ex, "Q0201", message, word, span, arguments, scope)
            fail_undeclared_name(ex, word, "definition", scope)
        case _:
            note = ("it is declared here", symbol.span)
            hint = f"to read a map or sequence, write `{word.text}[…]`"
            ex.report.error("Q0304", f"`{word.text}` does not take arguments", word.span, hint, note)


def _find_built_in(ex: Expressions, name: str, scope: Scope) -> collections.BuiltinFunction | None:
    """The built-in function with this name. A variable `head` does not hide `head(s)`, but a definition does."""
    match scope.members.get(name) or ex.symbols.names.get(name):
        case Definition() | TypeName(t.Record()) | EnumValue(t.Record()) | BrokenName():
            return collections.BUILTIN_FUNCTIONS.get(name)
        case _:
            return collections.BUILTIN_FUNCTIONS.get(name) or collections.OVERRIDABLE_FUNCTIONS.get(name)


def _elaborate_enum_case(
    ex: Expressions, span: Span, word: s.Word, case: EnumValue, arguments: tuple[s.ExprTree, ...], scope: Scope
) -> ir.Expr:
    if isinstance(case.type, t.Enum):
        if arguments:
            ex.fail_wrong_arity(word.text, (), len(arguments), span)
        return ir.Const(case.position, type=case.type, span=span)
    return unions.construct_case(
        ex, case, ex.check_each(unions.case_arguments(ex, case, word, arguments, span), scope), span
    )


def _elaborate_record(
    ex: Expressions, span: Span, type_: t.Record, declared: Span, arguments: tuple[s.ExprTree, ...], scope: Scope
) -> ir.Expr:
    fields = fields_of(ex, type_)
    note = (f"`{type_.name}` is declared here", declared)
    arguments = Arguments(ex, type_.name, arguments, span, scope, (note,)).match_to_fields(fields)
    values = ex.check_each([(a, wanted) for a, (_, wanted) in zip(arguments, fields, strict=True)], scope, note)
    return ir.Construct(type=type_, span=span, fields=values)


def elaborate_method_call(ex: Expressions, tree: s.Method, scope: Scope) -> ir.Expr:
    """`n.d(…)`: a definition of a role, evaluated for a node. `E.c(…)`: a case of an enum."""
    if case := ex.symbols.lookup_case(tree.name.as_case(), named_type_of(ex, tree.operand, scope)):
        return _elaborate_enum_case(ex, tree.span, tree.name, case, tree.arguments, scope)
    node, word = unwrap_if_option(elaborate_dot_operand(ex, tree.operand, tree.name, scope)), tree.name
    node = members.narrow_to_kind(ex.symbols, node, t.Sort | t.Order)
    role = ex.symbols.role_of(node.type)
    if role is None:
        message = f"a value of type `{t.show(node.type)}` does not have definitions"
        foreign_calls.report_if_foreign_call(
            ex, "Q0304", message, word, tree.span, (tree.operand, *tree.arguments), scope
        )
        ex.report.error("Q0304", message, word.span, "only nodes of a role have definitions: `n.d(…)`")
    word = word.in_role(role.name)
    if word.text == "reaches" and word.text not in role.members:
        return elaborate_reaches(ex, tree.span, node, tree.arguments, scope)
    if word.text == "queued" and word.text not in role.members:
        record_node_access(node, role, scope, tree.span)
        return messages.elaborate_queued(ex, tree.span, node, tree.arguments)
    symbol = require_role_member(ex, role, word)
    match symbol:
        case Definition():
            return elaborate_call(ex, tree.span, symbol, tree.arguments, scope, node)
        case BrokenName():
            raise ElaborationFailed
        case Procedure():
            _fail_procedure_as_value(ex, word.text, word.span)
        case _:
            note = ("it is declared here", symbol.span)
            ex.report.error("Q0304", f"`{word.text}` does not take arguments", word.span, f"write `.{word.text}`", note)


def elaborate_reaches(
    ex: Expressions, span: Span, node: ir.Expr, arguments: tuple[s.ExprTree, ...], scope: Scope
) -> ir.Expr:
    """`n.reaches(m)`: whether the link from one node to another works in the current state."""
    if len(arguments) != 1:
        ex.fail_wrong_arity("reaches", ["node"], len(arguments), span)
    other = unwrap_if_option(ex.infer_without_context(arguments[0], scope))
    if not isinstance(other.type, t.Sort | t.Order) or other.type.name not in ex.symbols.roles:
        message = f"a value of type `{t.show(other.type)}` is not a node"
        ex.report.error("Q0301", message, other.span, "use an element of a sort that has a `role`")
    scope.reads.record_access("state", span)
    scope.reads.record_access("links", span)
    if not ex.symbols.is_total(other):  # the test of a link takes the receiver first
        other = evaluate_partial_operands_first(ex, [node], other)
    found = Links(ex.symbols).reaches_condition(node, other, span)
    if found is None:
        message = f"a `{t.show(node.type)}` always reaches a `{t.show(other.type)}`"
        hint = f"to let links fail, add `fault partition` to `role {t.show(node.type)}`"
        ex.report.error("Q0421", message, span, hint)
    return found


# --- definitions ------------------------------------------------------------------------------------


def elaborate_call(
    ex: Expressions,
    span: Span,
    definition: Definition,
    arguments: tuple[s.ExprTree, ...],
    scope: Scope,
    node: ir.Expr | None,
) -> ir.Expr:
    """A call of a definition. `node` is the node for a definition of a role."""
    again = scope.recursive.head if scope.recursive is not None and scope.recursive.definition is definition else None
    decl = again or elaborate_definition(ex, definition, span)
    ex.record_depth(span, definition.depth)
    scope.reads.add_callee_accesses(definition.reads, span)
    if node is not None and (again or definition.reads.state) and not is_self(node, definition.role, scope):
        scope.reads.record_access("nodes", span)
    first = () if node is None else (node,)
    parameters = decl.parameters[len(first) :]
    note = (f"`{definition.item.name.text}` is declared here", definition.span)
    arguments = Arguments(ex, definition.item.name.text, arguments, span, scope, (note,)).match_to_parameters(
        parameters
    )
    values = ex.check_each([(a, p.type) for a, p in zip(arguments, parameters, strict=True)], scope, note)
    if again is not None:
        return ir.Recur((*first, *values), with_fresh_uids(again.body), type=decl.type, span=span)
    return ir.Call(type=decl.type, span=span, name=decl.name, arguments=(*first, *values))


def elaborate_definition(ex: Expressions, definition: Definition, use: Span) -> ir.DefinitionDecl:
    """The elaborated definition. Reports recursion at the use that closes the cycle."""
    if definition.decl is not None:
        return definition.decl
    if definition.failed:
        raise ElaborationFailed
    if definition.is_in_progress:
        note = ("the definition is here", definition.span)
        message = f"`{definition.item.name.text}` is defined in terms of itself"
        hint = "to let a definition call itself directly, give it a type and a line `decreases …`"
        ex.report.error("Q0406", message, use, hint, note)
    with ex.measure_depth(definition):
        scope = Scope(role=definition.role, reads=definition.reads)
        node, scope = self_binder(definition.role, scope)
        parameters, scope = bind_value_parameters(ex, definition.item.parameters, scope)
        item, parameters = definition.item, (*node, *parameters)
        result = None if item.result is None else elaborate_type(ex, item.result)
        if item.measure is not None:
            parameters, body = _elaborate_recursive_body(ex, definition, parameters, result, scope)
        else:
            body = ex.infer_without_context(item.body, scope) if result is None else ex.check(item.body, result, scope)
        if item.is_constant:
            _check_bound_constant(ex, definition, result)
        role = definition.role.name if definition.role is not None else ""
        ex.symbols.uses.record(item.name, owner=role, type_=body.type)
        definition.decl = ir.DefinitionDecl(definition.qualified, definition.span, parameters, body.type, body)
    return definition.decl


def _check_bound_constant(ex: Expressions, definition: Definition, type_: t.Type | None) -> None:
    """Report a value for a constant of a component that reads the state, or is a number outside its range."""
    name, value = definition.item.name.text, definition.item.body
    if (state := definition.reads.state) is not None:
        message = f"the constant `{name}` cannot depend on the state"
        ex.report.error("Q0409", message, state.at, "use numbers, constants and sorts", *state.notes)
    match value:
        case s.Number(_, number):
            pass
        case s.Unary(_, "-", s.Number(_, negated)):
            number = -negated
        case _:
            return
    match type_:
        case t.Range(ir.Const(value=low), ir.Const(value=high)) if not low <= number <= high:
            message = f"the constant `{name}` cannot be {number}"
            ex.report.error("Q0222", message, value.span, f"use a number from {low} to {high}")


def _elaborate_recursive_body(
    ex: Expressions, definition: Definition, inner: tuple[ir.Binder, ...], result: t.Type | None, scope: Scope
) -> tuple[tuple[ir.Binder, ...], ir.Expr]:
    """The parameters and the body of a definition with a measure. `inner` are the parameters in `scope`."""
    item = definition.item
    assert item.measure is not None
    if result is None:
        hint = "write it before the `=`, as in `define f(n in Int): Int = …`"
        ex.report.error("Q0302", f"the recursive definition `{item.name.text}` needs a type", item.name.span, hint)
    measure = ex.infer_without_context(item.measure, scope)
    if not isinstance(measure.type, t.Int | t.Order):
        ex.fail_type_mismatch(measure, "Int", conversion_hint(measure.type, t.Int(), short_text(measure.span)))
    head = ir.DefinitionDecl(definition.qualified, definition.span, inner, read_type(result), measure)
    body = ex.check(item.body, result, replace(scope, recursive=(opened := RecursiveDefinition(definition, head))))
    if opened.synced and Disks(ex.symbols).with_disk_values(body) != body:
        message = f"`synced` cannot contain a call of `{item.name.text}` within this definition"
        ex.report.error("Q0430", message, opened.synced[0], "write a second definition for the values on the disk")
    outer = tuple(ir.Binder(binder.name, binder.type, None, binder.span) for binder in inner)
    arguments = tuple(binder_use(binder, binder.span) for binder in outer)
    return outer, ir.Recursive(arguments, inner, measure, body, type=head.type, span=item.body.span)
