"""The uses of names, as the elaborator resolves them. They are also recorded in a spec with errors."""

from collections.abc import Collection
from dataclasses import dataclass, field, replace
from typing import Literal, NamedTuple

from quorate.language.syntax import tree as s
from quorate.language.types import Type
from quorate.source import Span

type Namespace = Literal["name", "step", "property", "instance", "spec", "local", "element", "label"]


class Entity(NamedTuple):
    """The meaning of a name in one spec. A replacement is the same entity as the declaration that it replaces.

    `owner` is the role, record or message of a member, or the sort of an element. `binder` is the position where a
    local name is bound.
    """

    namespace: Namespace
    name: str
    owner: str = ""
    binder: Span | None = None


class Alternatives(NamedTuple):
    """The names that are allowed in place of an unknown one.

    `what` describes them, such as `name` for values, or `type`. After a dot, `owner` is the type that has them.
    """

    names: Collection[str]
    what: str = ""
    owner: str = ""


@dataclass
class NameUses:
    """The entity at each resolved name, the types of entities, and the alternatives to each unknown name.

    `aliases` has the written entity for a generated one, such as the parameter for a field of a late request.
    `positions` has the position in its process of each pause that a formula names.
    """

    entities: dict[Span, Entity] = field(default_factory=dict)
    types: dict[Entity, Type] = field(default_factory=dict)
    alternatives: dict[Span, Alternatives] = field(default_factory=dict)
    aliases: dict[Entity, Entity] = field(default_factory=dict)
    positions: dict[Span, int] = field(default_factory=dict)

    def record(
        self, word: s.Word | s.Name, namespace: Namespace = "name", owner: str = "", type_: Type | None = None
    ) -> None:
        """Record a use of a name that is not local."""
        self._add(word, Entity(namespace, word.text, owner), type_)

    def record_local(self, word: s.Word | s.Name, binder: Span, type_: Type | None) -> None:
        """Record a use of a local name, or the position where it is bound."""
        self._add(word, Entity("local", word.text, binder=binder), type_)

    def record_numbered(self, word: s.Word, binder: Span, type_: Type | None) -> None:
        """Record a use of a pause or a local of a thread. In `put_2`, only `put` is the name that `binder` has."""
        name, _, number = word.text.rpartition("_")
        if number.isdecimal() and name.rpartition("::")[2] == binder.text.rpartition("::")[2]:
            word = s.Word(replace(word.span, end_column=word.span.end_column - len(f"_{number}")), name)
        self.record_local(word, binder, type_)

    def record_step_name(self, target: tuple[s.Word, ...]) -> None:
        """Record the words in the name of a step: `prepare`, `lose Vote`, `Server.start` or `Server.on Vote`."""
        role = target[0].text if len(target) > 1 else ""
        if role:
            self.record(target[0])
        *before, last = target[-1].text.split()
        if len(target) == 3 and target[1].text == "sync":  # the first field of a `buffered` line
            self.record(target[-1], owner=role)
        elif before or len(target) == 3:
            self.record(s.Word(target[-1].span, last))
        else:
            self.record(target[-1], "step", role)

    def _add(self, word: s.Word | s.Name, entity: Entity, type_: Type | None) -> None:
        entity = self.aliases.get(entity, entity)
        self.entities[word.span.of_word(word.text)] = entity
        if type_ is not None:
            self.types.setdefault(entity, type_)
