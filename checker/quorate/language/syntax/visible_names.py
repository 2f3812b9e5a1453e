"""The declarations that a place in a spec sees: those of its own file and its bases, and none of an extension.

Only these can hide the names that a block gets without writing them, such as the message `m` of a handler.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property

from quorate.language.syntax import tree as s
from quorate.language.syntax.inherited_proofs import private_from
from quorate.source import Span


@dataclass
class VisibleNames:
    """The names in the parsed `files` of a spec. `merged` combines one of them with its own bases."""

    files: Sequence[s.File]
    merged: Callable[[s.File], s.File]
    _seen: dict[tuple[str, int], frozenset[str]] = field(default_factory=dict)

    def sees(self, place: Span, name: str) -> bool:
        """Whether the name is declared for this place. A line above `private proof` does not see what is below it."""
        if name not in self._anywhere:
            return False
        file = next(file for file in self.files if file.source.name == place.source.name)
        start = private_from(file)
        is_private = any(item.span.line < place.line for item in file.items[start:])
        end = len(file.items) if is_private else start
        if (key := (file.source.name, end)) not in self._seen:
            self._seen[key] = frozenset(_qualified(self.merged(replace(file, items=file.items[:end])).items))
        return name in self._seen[key]

    @cached_property
    def _anywhere(self) -> frozenset[str]:
        return frozenset(name for file in self.files for name in _qualified(file.items))


def _qualified(items: Iterable[s.Tree]) -> Iterator[str]:
    """The declared names. Members of roles are `Role.name`, and fields of messages `Message.name`."""
    for item in items:
        match item:
            case s.ReplaceItem(_, new):
                yield from _qualified([new])
            case s.RoleItem(_, role, members):
                yield from (f"{role.text}.{name}" for name in _qualified(members))
            case s.FaultItem(_, kind) if kind.text == "stop":
                yield "stopped"
            case s.MessageItem(_, message, fields, _, receiver):
                names = [*(each.name.text for each in fields), *(["to"] if receiver is not None else [])]
                yield from (message.text, *(f"{message.text}.{name}" for name in names))
            case _:
                yield from (word.text for word in declared([item]))


def declared(items: Iterable[s.Tree]) -> Iterator[s.Word]:
    """The names of the types, values and procedures that these declarations introduce, also inside of roles."""
    for item in items:
        match item:
            case s.ReplaceItem(_, new):
                yield from declared([new])
            case s.RoleItem():
                yield from declared(item.members)
            case s.EnumItem():
                yield from (item.name, *item.values)
            case (
                s.SortItem() | s.OrderItem() | s.QuorumItem() | s.RecordItem() | s.MessageItem() | s.ConstantItem()
                | s.VariableItem() | s.DefineItem() | s.ActionItem(_, "procedure")
            ):  # fmt: skip
                yield item.name
