"""What is known of a process before its body is elaborated. Formulas in any step can use this."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Literal

from quorate.language import ir
from quorate.language import types as t
from quorate.language.syntax import tree as s
from quorate.source import Span
from quorate.support.frozen import frozen

type PauseKey = tuple[Span, ...]
"""The uses of procedures that lead to a pause, and then the pause itself."""


@frozen
class Pause:
    """A `call` or `wait` of a process. A call has this `position` and the next.

    `word` is the place of its label, or else of the name of its procedure.
    """

    name: str
    label: str | None
    kind: Literal["call", "wait"]
    position: int
    span: Span
    word: Span

    @property
    def positions(self) -> range:
        return range(self.position, self.position + 1 + (self.kind == "call"))


@dataclass
class ProcessHead:
    """A process, with the variable of its positions and those that it declares.

    `parameters` begin with the node. `describe` elaborates the body at its first use.
    """

    item: s.ActionItem
    role: str
    parameters: tuple[ir.Binder, ...]
    position: ir.VariableDecl
    position_type: t.Enum
    pauses: Mapping[PauseKey, Pause]
    variables: Mapping[str, ir.VariableDecl]
    describe: Callable[[ProcessHead], ir.Process]

    @property
    def name(self) -> str:
        return self.item.name.text

    @property
    def qualified(self) -> str:
        return self.position.name


def without_qualifier(name: str) -> str:
    """The last part of a name from a component. Positions and locals have no qualifier."""
    return name.rpartition("::")[2]


def unused_name(base: str, taken: set[str]) -> str:
    """`base`, or else `base_2` and so on. The result is added to the names that are taken."""
    name, number = base, 1
    while name in taken:
        number += 1
        name = f"{base}_{number}"
    taken.add(name)
    return name
