"""`deprecated` lines: names that a base keeps for its older extensions.

They are resolved before the files are merged. A spec that does not use such a name is the same as without the line.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, TypeAlias

from quorate.language.syntax import tree as s
from quorate.language.syntax.parser import parse_expression
from quorate.language.syntax.visible_names import declared
from quorate.support.frozen import frozen

_WITH_PROPERTY_NAMES = (
    s.Extends, s.LeftOutProof, s.PropertyItem, s.LivenessItem, s.ProofItem, s.Premise, s.ByStrongLine, s.CheckLine,
    s.ExpectLine,
)  # fmt: skip


@frozen
class _Proof:
    """The proof of a property by one step, or within a state. Without `step`, any proof of it."""

    of: str
    step: tuple[s.Word, ...] | None = None


_Name: TypeAlias = str | _Proof


def resolved(files: Sequence[s.File]) -> list[s.File]:
    """The files in the order of merging, with the deprecated declarations that they use, and without the others."""
    if not any(isinstance(item, s.DeprecatedItem | s.FormerNameItem) for file in files for item in file.items):
        return list(files)
    files = list(_with_present_names(files))
    used = _used(files)

    def kept(item: s.Declaration) -> Iterator[s.Declaration]:
        if not isinstance(item, s.DeprecatedItem):
            yield item
        elif used & _titles(item):
            yield item.item

    return [replace(file, items=tuple(each for item in file.items for each in kept(item))) for file in files]


def _with_present_names(files: Sequence[s.File]) -> Iterator[s.File]:
    present: dict[str, str] = {}
    for file in files:
        present |= {item.name.text: item.present.text for item in file.items if isinstance(item, s.FormerNameItem)}
        items = tuple(item for item in file.items if not isinstance(item, s.FormerNameItem))
        own = set(_declared(items)) if present else set()
        free = {former: name for former, name in present.items() if former not in own}
        yield replace(file, items=tuple(_renamed(i, present if isinstance(i, s.SpecHead) else free) for i in items))
        present = free


def _renamed(tree: Any, present: Mapping[str, str]) -> Any:
    """A declaration, or a part of one, with other names for properties. Formulas do not have such names."""
    if isinstance(tree, s.Word) and tree.text in present:
        return replace(tree, text=present[tree.text])
    if isinstance(tree, tuple):
        return tuple(_renamed(each, present) for each in tree)
    if isinstance(tree, s.InstanceItem):
        return replace(tree, lines=_renamed(tree.lines, present))
    if isinstance(tree, s.SpecHead):
        return replace(tree, extends=_renamed(tree.extends, present))
    if present and isinstance(tree, (*_WITH_PROPERTY_NAMES, s.ReplaceItem)):
        return replace(tree, **{field: _renamed(value, present) for field, value in vars(tree).items()})
    return tree


def _used(files: Sequence[s.File]) -> set[_Name]:
    """The names that are used where no other declaration has them, and those that their declarations use."""
    known, used = set[_Name](), set[_Name]()
    for file in files:
        items = [item for item in file.items if not isinstance(item, s.DeprecatedItem)]
        used |= set(_mentioned(file.head)) - known  # a file can leave out a name, and then declare it
        known.update(_declared(items))
        for tree in (*items, *map(parse_expression, file.source.invariants)):
            role = f"{tree.name.text}." if isinstance(tree, s.RoleItem) else ""
            role = f"{tree.target[0].text}." if isinstance(tree, s.AfterItem) else role
            used |= {name for name in _mentioned(tree) if name not in known and f"{role}{name}" not in known}
    rest = [item for file in files for item in file.items if isinstance(item, s.DeprecatedItem)]
    while more := {name for item in rest if used & _titles(item) for name in _mentioned(item)} - known - used:
        used |= more
    return used


def _titles(line: s.DeprecatedItem) -> set[_Name]:
    """The names that refer to a deprecated declaration. A proof comes with its lemma."""
    item = line.item.item if isinstance(line.item, s.ReplaceItem) else line.item
    return {*_declared([item]), *([item.name.text] if isinstance(item, s.ProofItem) else [])}


def _declared(items: Iterable[s.Tree]) -> Iterator[_Name]:
    """The new names of these declarations. A replacement has none."""
    for item in items:
        match item:
            case s.ProofItem(_, name, step):
                yield from (_Proof(name.text), _Proof(name.text, step))
            case s.PropertyItem(name=s.Word() as name) | s.LivenessItem(name=name) | s.RefinementItem(name=name):
                yield name.text
            case s.DeprecatedItem():
                pass
            case _:
                yield from (text for text, _ in declared([] if isinstance(item, s.ReplaceItem) else [item]))
                yield from (a.name.text for a in s.walk(item) if isinstance(a, s.AssertStatement) and a.name)


def _mentioned(item: s.Tree | None) -> Iterator[_Name]:
    """The names in a declaration that can refer to a lemma, a definition or a proof."""
    trees = list(s.walk(item))
    fields = {id(tree.name) for tree in trees if isinstance(tree, s.Dot | s.Method)}
    bound = {tree.text for tree in trees if isinstance(tree, s.Word) and id(tree) not in fields}
    for tree in trees:
        match tree:
            case s.Name(_, text) if text not in bound:
                yield text
            case s.ReplaceItem(_, s.ProofItem(_, name, step)):
                yield _Proof(name.text, step)
            case s.LeftOutProof(_, s.Word(_, text)):
                yield _Proof(text)
            case _ if isinstance(tree, (*_WITH_PROPERTY_NAMES, s.Apply, s.DefineItem, s.FoldedItem)):
                parts = (part for value in vars(tree).values() for part in (value if type(value) is tuple else [value]))
                yield from (part.text for part in parts if isinstance(part, s.Word))
