"""The declarations that a place in a spec sees: those of its own file and its bases, and none of an extension.

Only these can hide the names that a block gets without writing them, such as the message `m` of a handler.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property

from quorate.language.syntax import tree as s
from quorate.language.syntax.inherited_proofs import private_proof_index
from quorate.source import Span

ACTION_ANY = "action any"
"""The name under which a place sees an action `any`, which decides what `after any` means."""


def single_role_marker(role: str) -> str:
    """The name under which a place sees that a role has only one node."""
    return f"single role {role}"


@dataclass
class VisibleNames:
    """The names in the parsed `files` of a spec. `merged` combines one of them with its own bases.

    A place in one of the `components` sees only the declarations of that component.
    """

    files: Sequence[s.File]
    merged: Callable[[s.File], s.File]
    components: Sequence[s.Component]
    _seen: dict[tuple[str, int], frozenset[str]] = field(default_factory=dict)

    def sees(self, place: Span, name: str) -> bool:
        """Whether the name is declared for this place. A line above `private proof` does not see what is below it."""
        if place.source.qualifier:
            return any(sees(place, name) for each in self.components if (sees := each.qualified.sees))
        if name not in self.all_declared_names:
            return False
        file = next((file for file in self.files if file.source.name == place.source.name), self.files[-1])
        start = private_proof_index(file)
        is_private = any(item.span.line < place.line for item in file.items[start:])
        end = len(file.items) if is_private else start
        if (key := (file.source.name, end)) not in self._seen:
            self._seen[key] = frozenset(dict(declared_names(self.merged(replace(file, items=file.items[:end])).items)))
        return name in self._seen[key]

    @cached_property
    def all_declared_names(self) -> frozenset[str]:
        """The names that any of the files declares."""
        return frozenset(name for file in self.files for name, _ in declared_names(file.items))


def declared_names(items: Iterable[s.Tree]) -> Iterator[tuple[str, s.Word]]:
    """The names of types, values and procedures. A member of a role is `Role.name`, a field of a message `M.name`."""
    for item in items:
        match item:
            case s.ReplaceItem(_, new):
                yield from declared_names([new])
            case s.RoleItem(_, role, members, single):
                yield from [(role.text, role), (single_role_marker(role.text), role)] if single else []
                yield from ((f"{role.text}.{name}", word) for name, word in declared_names(members))
            case s.FaultItem(_, kind) if kind.text == "stop":
                yield "stopped", kind
            case s.MessageItem(_, message, fields, _, receiver):
                yield message.text, message
                yield from ((f"{message.text}.{each.name.text}", each.name) for each in fields)
                if receiver is not None:
                    yield f"{message.text}.to", receiver
            case s.ActionItem(_, "action" | "timeout", s.Word(_, "any") as name):
                yield ACTION_ANY, name
            case s.EnumItem():
                yield from ((word.text, word) for word in (item.name, *item.values))
            case (
                s.SortItem() | s.OrderItem() | s.QuorumItem() | s.RecordItem() | s.ConstantItem() | s.VariableItem()
                | s.TypeItem() | s.DefineItem() | s.ActionItem(_, "procedure" | "process")
            ):  # fmt: skip
                yield item.name.text, item.name
