"""`deprecated` lines: names that a base keeps for its older extensions.

They are resolved before the files are merged. A spec that does not use such a name is the same as without the line.
A name is looked up in its own file and the bases of that file only. A deprecated declaration that is used becomes an
ordinary one, so elaboration reports any other declaration of its name.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from os.path import normpath
from typing import Any

from quorate.language.syntax import tree as s
from quorate.language.syntax.parser import parse_expression
from quorate.language.syntax.visible_names import declared_names
from quorate.source import Diagnostic, Severity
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


type _Name = str | _Proof
_Line = s.DeprecatedItem | s.FormerNameItem


def resolve_deprecated_names(
    files: Sequence[s.File], lines: Mapping[str, frozenset[str]], problems: list[Diagnostic]
) -> list[s.File]:
    """The files in the order of merging, with the deprecated declarations that they use, and without the others.

    `lines` maps the path of each file to the paths of the file itself and all its bases.
    """
    if not any(isinstance(item, _Line) for file in files for item in file.items):
        return list(files)
    names = _DeclarationIndex(files, lines, problems)
    files = [names.with_present_names(file) for file in files]
    items = [item for file in files for item in file.items]
    rest = [(item, _referring_names(item)) for item in items if isinstance(item, s.DeprecatedItem)]
    used = {
        name
        for item in items
        if not isinstance(item, _Line)
        for name in names.deprecated_names_used(item, names.visible_paths(item))
    }
    for text in files[-1].source.invariants:
        used |= names.deprecated_names_used(parse_expression(text), frozenset(lines))
    while more := [item for item, titles in rest if used & titles]:
        rest = [(item, titles) for item, titles in rest if not used & titles]
        used.update(*(names.deprecated_names_used(item, names.visible_paths(item)) for item in more))

    def kept(item: s.Declaration) -> Iterator[s.Declaration]:
        if not isinstance(item, _Line):
            yield item
        elif isinstance(item, s.DeprecatedItem) and used & _referring_names(item):
            yield item.item

    return [replace(file, items=tuple(each for item in file.items for each in kept(item))) for file in files]


class _DeclarationIndex:
    """The declarations of all files by their names. A scope has the paths of the files that one place sees."""

    def __init__(
        self, files: Sequence[s.File], lines: Mapping[str, frozenset[str]], problems: list[Diagnostic]
    ) -> None:
        self.lines, self.problems = lines, problems
        self.declarations: dict[_Name, list[s.Tree]] = {}
        for item in (item for file in files for item in file.items):
            for name in set(_declared_names(item)):
                self.declarations.setdefault(name, []).append(item)

    def visible_paths(self, item: s.Tree) -> frozenset[str]:
        """The files that an item sees. The head sees only the bases: a file can leave out a name, and declare it."""
        line = self.lines[_path(item)]
        return line - {_path(item)} if isinstance(item, s.SpecHead) else line

    def declarations_of(self, name: _Name, scope: frozenset[str]) -> list[s.Tree]:
        """The declarations of a name. An ordinary one hides the deprecated ones of its own file and its bases."""
        found = [item for item in self.declarations.get(name, ()) if _path(item) in scope]
        hidden = {path for item in found if not isinstance(item, _Line) for path in self.lines[_path(item)]}
        return [item for item in found if not isinstance(item, _Line) or _path(item) not in hidden]

    def deprecated_names_used(self, tree: s.Tree, scope: frozenset[str]) -> set[_Name]:
        """The names in the tree that can mean a deprecated declaration."""
        role = tree.name.text if isinstance(tree, s.RoleItem) else ""
        role = tree.target[0].text if isinstance(tree, s.AfterItem) else role
        names = (name for name in set(_mentioned_names(tree)) if not self.declarations_of(f"{role}.{name}", scope))
        return {
            name for name in names if any(isinstance(i, s.DeprecatedItem) for i in self.declarations_of(name, scope))
        }

    def with_present_names(self, file: s.File) -> s.File:
        for item in file.items:
            if isinstance(item, s.FormerNameItem):
                self._check_former_name_line(item)
        return replace(
            file, items=tuple(self._replace_former_names(item, self.visible_paths(item)) for item in file.items)
        )

    def _check_former_name_line(self, line: s.FormerNameItem) -> None:
        name = line.present.text
        found = self.declarations_of(name, self.visible_paths(line))
        if not any(name in _property_names(item) for item in found):
            newer = (f"write `{item.present.text}`" for item in found if isinstance(item, s.FormerNameItem))
            hint = next(newer, "name a property of this file or of its bases")
            severity = Severity.ERROR if found else Severity.WARNING  # `infer` may have deleted a false lemma
            message = f"`{name}` is not the present name of a property"
            self.problems.append(Diagnostic("Q0201", message, line.present.span, hint, severity=severity))

    def _replace_former_names(self, tree: Any, scope: frozenset[str]) -> Any:
        """A declaration, or a part of one, with the present names of properties. Formulas do not have such names."""
        if isinstance(tree, s.Word):
            return self._current_name(tree, scope)
        if isinstance(tree, tuple):
            return tuple(self._replace_former_names(each, scope) for each in tree)
        if isinstance(tree, s.InstanceItem):
            return replace(tree, lines=self._replace_former_names(tree.lines, scope))
        if isinstance(tree, s.SpecHead):
            return replace(tree, extends=self._replace_former_names(tree.extends, scope))
        if isinstance(tree, (*_WITH_PROPERTY_NAMES, s.ReplaceItem, s.DeprecatedItem)):
            return replace(
                tree, **{field: self._replace_former_names(value, scope) for field, value in vars(tree).items()}
            )
        return tree

    def _current_name(self, word: s.Word, scope: frozenset[str]) -> s.Word:
        found = self.declarations_of(word.text, scope)
        places = {item.present.text if isinstance(item, s.FormerNameItem) else word.text: item.span for item in found}
        if len(places) > 1:
            message = f"`{word.text}` can mean {' or '.join(f'`{name}`' for name in places)}"
            notes = tuple((f"here it means `{name}`", span) for name, span in places.items())
            hint = "write the present name of the property, or rename the other declaration"
            self.problems.append(Diagnostic("Q0202", message, word.span, hint, notes))
        return replace(word, text=next(iter(places), word.text))


def _path(item: s.Tree) -> str:
    return normpath(item.span.source.name)


def _referring_names(line: s.DeprecatedItem) -> set[_Name]:
    """The names that refer to a deprecated declaration. A proof comes with its lemma."""
    item = line.item.item if isinstance(line.item, s.ReplaceItem) else line.item
    return {*_declared_names(item), *([item.name.text] if isinstance(item, s.ProofItem) else [])}


def _declared_names(item: s.Tree) -> Iterator[_Name]:
    """The new names of a declaration. A replacement has none, apart from those of its assertions."""
    match item:
        case s.ProofItem(_, name, step):
            yield from (_Proof(name.text), _Proof(name.text, step))
        case s.FormerNameItem():
            yield item.name.text
        case s.DeprecatedItem():
            yield from _declared_names(item.item)
        case _:
            yield from (text for text, _ in declared_names([] if isinstance(item, s.ReplaceItem) else [item]))
            yield from _property_names(item)


def _property_names(item: s.Tree) -> Iterator[str]:
    match item:
        case s.PropertyItem(name=s.Word() as name) | s.LivenessItem(name=name) | s.RefinementItem(name=name):
            yield name.text
        case s.DeprecatedItem():
            yield from _property_names(item.item)
        case _:
            yield from (a.name.text for a in s.walk(item) if isinstance(a, s.AssertStatement) and a.name)


def _mentioned_names(item: s.Tree) -> Iterator[_Name]:
    """The names in a declaration that can refer to a lemma, a definition or a proof."""
    trees = list(s.walk(item))
    fields = {id(tree.name) for tree in trees if isinstance(tree, s.Dot | s.Method)}
    fields |= {id(tree.label) for tree in trees if isinstance(tree, s.Labelled)}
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
