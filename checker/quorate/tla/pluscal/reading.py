"""The text of a module as it is checked."""

from typing import Protocol

from quorate.source import Diagnostic, Span
from quorate.support.frozen import frozen
from quorate.tla.pluscal.mismatch import Mismatch
from quorate.tla.pluscal.origins import Origins
from quorate.tla.read.lexical import Text

DEFAULT_VALUE = "defaultInitValue"
"""The constant that a variable without an initial value starts with."""


class UntranslatedAlgorithm(Protocol):
    """An algorithm without a translation between markers."""

    @property
    def names(self) -> set[str]:
        """The names that its translation would declare."""


@frozen
class Renaming:
    """A name of the algorithm that is `new` in the translation. `kind` is a noun, and `owner` declares it.

    `foreign_use` is a place where a routine uses the `old` name of a variable without declaring it.
    """

    kind: str
    old: str
    new: str
    owner: str
    is_variable: bool
    foreign_use: Span | None

    @property
    def description(self) -> str:
        owner = f" of {self.owner}" if self.owner else ""
        return f"{self.kind} {self.old}{owner} is named {self.new}"

    def error_at(self, mention: Span) -> Diagnostic:
        message = f"`{self.old}` does not mean what it seems to: in the translation, the {self.description}"
        hint = f"rename that {self.kind} to `{self.new}` in the algorithm, and use the new name where you mean it"
        return Diagnostic("Q1132", message, mention, hint)


@frozen
class AlgorithmNames:
    """The `renamings` of a translation, and its `generated` names, which are not those of a `define` block."""

    renamings: tuple[Renaming, ...]
    generated: frozenset[str]


@frozen
class Reading:
    """The `text` with its translation.

    It has `origins` and `names` if the steps of that are the steps of the algorithm. `termination` is the place of this
    option, if the algorithm has it.
    """

    text: Text
    origins: Origins | None = None
    mismatch: Mismatch | None = None
    untranslated: UntranslatedAlgorithm | None = None
    names: AlgorithmNames | None = None
    termination: Span | None = None
