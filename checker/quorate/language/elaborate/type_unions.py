"""Elaboration of `type U = A | B`: an enum with a case for each member, whose only field has the same name."""

from collections import Counter
from collections.abc import Collection, Container

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.formulas.members import INDEXED, NUMBERS, SETS
from quorate.language.elaborate.type_trees import check_storable, elaborate_type
from quorate.language.element_names import element_position, element_prefixes
from quorate.language.syntax import tree as s

_INDISTINGUISHABLE_KINDS = (NUMBERS | t.Bool, SETS, INDEXED)  # among the values of a verdict, `true` equals 1


def enter_union(ex: Expressions, item: s.TypeItem, enum: t.Enum, unions: Container[t.Type]) -> None:
    """Add the record of a union, and the `enum` of its cases. `unions` are all those of the spec."""
    name, members = item.name, dict[str, t.Type]()
    for tree in item.members:
        type_ = elaborate_type(ex, tree)
        check_storable(ex.report, type_, tree.span, f"the union `{name.text}`")
        if isinstance(type_, t.Option):
            hint = f"delete the `?`, and write `{name.text}?` where the value can be none"
            ex.report.error("Q0321", "an option cannot be a member of a union", tree.span, hint)
        if type_ in unions:
            ex.report.error("Q0321", "a union cannot be a member of a union", tree.span, "list its members here")
        if _case_name(type_) == t.CASE:
            ex.report.error("Q0204", f"`{t.CASE}` is reserved in a union", tree.span, "rename this type")
        for other in members.values():
            if other == type_ or any(isinstance(other, k) and isinstance(type_, k) for k in _INDISTINGUISHABLE_KINDS):
                message = f"values of `{t.show(other)}` and `{t.show(type_)}` cannot be told apart"
                ex.report.error("Q0321", message, tree.span, "put one of them in a record, or use an enum with fields")
        members[_case_name(type_)] = type_
    _report_equal_names(ex, item, members.values())
    fields: dict[str, t.Type] = {t.CASE: enum, **{case: t.Option(type_) for case, type_ in members.items()}}
    cases = tuple((member,) for member in members.items())
    ex.symbols.enums[enum.name] = ir.EnumDecl(enum.name, name.span, tuple(members))
    ex.symbols.records[name.text] = ir.UnionDecl(name.text, name.span, tuple(fields.items()), cases, untagged=True)


def _report_equal_names(ex: Expressions, item: s.TypeItem, members: Collection[t.Type]) -> None:
    """Report a value of an enum that runs would show like one of another member."""
    names = {t.show(member) for member in members}
    enums = (enum for name, enum in ex.symbols.enums.items() if name.removesuffix(f".{t.CASE}") in names)
    for value, count in Counter(value for enum in enums for value in enum.values).items():
        if count > 1:
            message = f"`{value}` is a value of several members of `{item.name.text}`"
            ex.report.error("Q0321", message, item.name.span, "rename it in one of the enums")
        for sort, prefix in element_prefixes(ex.symbols.sort_names()).items():
            if sort in names and element_position(value, prefix) is not None:
                message = f"`{value}` is also the name of an element of `{sort}`"
                ex.report.error("Q0321", message, item.name.span, "rename this value of the enum")


def _case_name(member: t.Type) -> str:
    """The declared name of the type, or else `Bool`, `Int`, `Set`, `Seq` or `Map`."""
    return t.show(t.erase_ranges(member)).partition("[")[0]
