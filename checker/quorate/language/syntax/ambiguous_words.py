"""Errors for words that the grammar reads in one way, although a declaration suggests another."""

from collections.abc import Iterator

from quorate.language.syntax import tree as s
from quorate.language.syntax.visible_names import declared_names
from quorate.source import Diagnostic


def ambiguous_word_errors(file: s.File) -> Iterator[Diagnostic]:
    """Reports `initially x` before a block, and `= any`, if the composed file declares that word."""
    members = (member for item in file.items if isinstance(item, s.RoleItem) for member in item.members)
    for item in (*file.items, *members):
        match item:
            case s.InitiallyItem(_, s.Word() as name) if name.text in map(_value_name, file.items):
                message = f"`{name.text}` is the name of this block here, and not a formula"
                yield Diagnostic("Q0817", message, name.span, "move it into the block, or give the block another name")
            case s.VariableItem(initial=None) if _may_be_named_any(file, item.type):
                message = f"`{item.name.text}` starts with any value, and not with the `any` that the spec declares"
                yield Diagnostic("Q0817", message, item.name.span, "rename the declared `any`")


def _value_name(item: s.Tree) -> str | None:
    return item.name.text if isinstance(item, s.VariableItem | s.ConstantItem | s.DefineItem) else None


def _may_be_named_any(file: s.File, type_: s.TypeTree) -> bool:
    """Whether a value named `any` is declared that may have this type."""
    named = (item for item in file.items if isinstance(item, s.TypeItem))
    names = {part.name for part in s.walk((type_, *named)) if isinstance(part, s.NamedType)}
    fitting = (item for item in file.items if not isinstance(item, s.EnumItem) or item.name.text in names)
    return any(name == "any" for name, _ in declared_names(fitting))
