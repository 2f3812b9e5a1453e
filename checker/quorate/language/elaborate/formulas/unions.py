"""Elaboration of the values of an `enum` with fields: cases, tests and fields. They are records (`ir.UnionDecl`)."""

from collections.abc import Sequence
from dataclasses import replace
from typing import NoReturn

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.context import BrokenName, ElaborationFailed, EnumValue, NeedsType, Scope, TypeName
from quorate.language.elaborate.formulas import members
from quorate.language.elaborate.formulas.arguments import Arguments
from quorate.language.elaborate.formulas.coercions import lift_to_type, read_type, strip_option
from quorate.language.elaborate.formulas.copies import evaluate_partial_operands_first
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.ir import build
from quorate.language.name_uses import Alternatives
from quorate.language.syntax import habits
from quorate.language.syntax import tree as s
from quorate.language.traverse import with_fresh_uids
from quorate.source import Diagnostic, Span


def union_declaration(ex: Expressions, type_: t.Type) -> ir.UnionDecl | None:
    """The declaration of the type, if it is an enum with fields."""
    found = ex.symbols.records.get(type_.name) if isinstance(type_, t.Record) else None
    return found if isinstance(found, ir.UnionDecl) else None


def resolve_case(ex: Expressions, word: s.Word | s.Name, known: EnumValue, wanted: t.Type | None) -> EnumValue:
    """The case that a name means. If several enums have it, the wanted type decides."""
    if not known.others:
        return known
    if (
        case := ex.symbols.lookup_case(
            word, strip_option(wanted), *members.union_members(ex.symbols, strip_option(wanted)).values()
        )
    ) is None:
        raise NeedsType(word.text, word.span)
    return case


def case_arguments(
    ex: Expressions, case: EnumValue, word: s.Word, given: Sequence[s.ExprTree], span: Span
) -> list[tuple[s.ExprTree, t.Type]]:
    """The argument and the type of each field of a case."""
    union = union_declaration(ex, case.type)
    if union is None:
        if isinstance(ex.symbols.names.get(t.show(case.type)), BrokenName):
            raise ElaborationFailed
        ex.report.error(
            "Q0301", f"`{word.text}` is a case of an enum, not an integer", span, "use a number or a constant"
        )
    fields = union.cases[case.position]
    note = (f"`{word.text}` is declared here", case.span)
    trees = Arguments(ex, word.text, given, span, notes=(note,)).match_to_fields(fields, union.name)
    return [(tree, type_) for tree, (_, type_) in zip(trees, fields, strict=True)]


def construct_case(ex: Expressions, case: EnumValue, values: Sequence[ir.Expr], span: Span) -> ir.Expr:
    """The value of a case with these fields. The record can have them in another order, that of an earlier case."""
    union = union_declaration(ex, case.type)
    assert union is not None
    given = {name: value for (name, _), value in zip(union.cases[case.position], values, strict=True)}
    partial = [name for name, value in given.items() if not ex.symbols.is_total(value)]
    in_order = partial == [name for name, _ in union.fields if name in partial]
    early = [] if in_order else [given[name] for name in partial[:-1]]
    fields = [evaluate_partial_operands_first(ex, early, ir.Const(case.position, type=union.fields[0][1], span=span))]
    for name, option in union.fields[1:]:
        value = lift_to_type(given[name], option) if name in given else None
        fields.append(value or ir.NoneValue(type=read_type(option), span=span))
    return ir.Construct(tuple(fields), type=case.type, span=span)


def elaborate_case_field(ex: Expressions, span: Span, base: ir.Expr, word: s.Word, union: ir.UnionDecl) -> ir.Expr:
    """A field. It is undefined in the cases that do not have it."""
    types = {name: type_ for case in union.cases for name, type_ in case}
    if word.text not in types:
        message, listed = f"no case of `{union.name}` has a field `{word.text}`", ", ".join(f"`{n}`" for n in types)
        ex.symbols.fail_with_suggestion(
            word, Alternatives(types, owner=union.name), "Q0206", message, f"they have {listed}"
        )
    type_ = read_type(types[word.text])
    ex.symbols.uses.record(word, owner=union.name, type_=types[word.text])
    stored = ir.FieldOf(base, word.text, type=read_type(dict(union.fields)[word.text]), span=span)
    having = [position for position, case in enumerate(union.cases) if word.text in dict(case)]
    if not isinstance(type_, t.Option):
        return ir.Unwrap(stored, type=type_, span=span)
    has_it = build.any_of([_is_case_formula(with_fresh_uids(base), union, position, span) for position in having])
    undefined = ir.Unwrap(with_fresh_uids(stored), type=type_.item, span=span)
    return ir.If(has_it, stored, ir.Lift(undefined, type=type_, span=span), type=type_, span=span)


def elaborate_is(ex: Expressions, tree: s.Is, scope: Scope) -> ir.Expr:
    """`x is case`. It is false for none."""
    value, word, span = ex.infer_without_context(tree.operand, scope), tree.case, tree.span
    type_ = strip_option(value.type) or value.type
    union = union_declaration(ex, type_)
    enum = type_ if union is None else union.fields[0][1]
    if not isinstance(enum, t.Enum):
        message = f"`is` needs a value of an enum, got `{t.show(type_)}`"
        _fail_is_for_equality(ex, Diagnostic("Q0301", message, value.span, "write `==`"), tree)
    cases = ex.symbols.enums[enum.name].values
    if word.text in ("None", "none") and word.text not in cases and word.text not in ex.symbols.names:
        message = f"`{word.text}` is not a case of `{t.show(type_)}`"
        _fail_is_for_equality(ex, Diagnostic("Q0201", message, word.span, "write `== none`"), tree)
    if union is not None and union.untagged:
        if (case := member_named(ex, union, word)) is None:
            message, listed = f"`{word.text}` is not a member of `{union.name}`", ", ".join(f"`{n}`" for n in cases)
            hint = f"use one of {listed}, or compare with a value by `==`"
            ex.symbols.fail_with_suggestion(word, Alternatives(cases), "Q0201", message, hint)
        return replace(members.is_member_formula(ex.symbols, value, case), span=span)
    if word.text not in cases:
        message, listed = f"`{word.text}` is not a case of `{t.show(type_)}`", ", ".join(f"`{n}`" for n in cases)
        ex.symbols.fail_with_suggestion(word, Alternatives(cases), "Q0201", message, f"use one of {listed}")
    if ex.symbols.lookup_case(word, type_) is None:  # the enum is that of an abstract spec
        ex.symbols.uses.record(word)
    if not isinstance(value.type, t.Option):
        return _is_case_formula(value, union, cases.index(word.text), span, word)
    present = build.compare(value, "!=", ir.NoneValue(type=value.type, span=span))
    content = ir.Unwrap(with_fresh_uids(value), type=type_, span=value.span)
    return ir.And(
        (present, _is_case_formula(content, union, cases.index(word.text), span, word)), type=t.Bool(), span=span
    )


def _fail_is_for_equality(ex: Expressions, error: Diagnostic, tree: s.Is) -> NoReturn:
    """Report an `is` that stands for `==`."""
    forms = habits.IDENTITY if tree.case.text in ex.symbols.names else (*habits.IS_NONE, *habits.IDENTITY)
    tests_type = isinstance(ex.symbols.names.get(tree.case.text), TypeName)
    ex.report.diagnostics.append(
        error if tests_type else habits.add_habit_advice(error, forms, tree.span.of_word("is"))
    )
    raise ElaborationFailed


def member_named(ex: Expressions, union: ir.UnionDecl, word: s.Word) -> str | None:
    """The case of the member that a word names: by a name of its type, or as `Int`, `Set`, `Seq` or `Map`."""
    named = ex.symbols.names.get(word.text)
    for case, member in union.members.items():
        if member == named.type if isinstance(named, TypeName) else case == word.text:
            ex.symbols.lookup(word)
            return case
    return None


def _is_case_formula(
    value: ir.Expr, union: ir.UnionDecl | None, position: int, span: Span, word: s.Word | None = None
) -> ir.Expr:
    case = value if union is None else ir.FieldOf(value, t.CASE, type=union.fields[0][1], span=value.span)
    name = ir.Const(position, type=case.type, span=span if word is None else word.span)
    return ir.Binary("==", case, name, type=t.Bool(), span=span)
