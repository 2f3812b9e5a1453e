"""The names that are visible while a formula is written, and its text."""

from collections.abc import Collection, Hashable, Iterator
from contextlib import contextmanager
from enum import IntEnum
from typing import NamedTuple

from quorate.tla.translate.typed.terms import Local, Term
from quorate.tla.write.layout import Doc, Group
from quorate.tla.write.names import Names


class Precedence(IntEnum):
    BINDER, IMPLIES, OR, AND, NOT, COMPARE, SUM, PRODUCT, PREFIX, ATOM = range(10)


class Code(NamedTuple):
    """The text of an expression. If it `needs_type`, it has the intended type only where the context asks for that."""

    doc: Doc
    precedence: Precedence = Precedence.ATOM
    needs_type: bool = False

    def as_operand(self, precedence: Precedence) -> Doc:
        """Return the text, in parentheses if it binds less tightly than this precedence."""
        return self.doc if self.precedence >= precedence else Group("(", self.doc, ")")


class Scope:
    """The names that are bound at the place that is being written.

    In a formula about a step, a variable stands for its new value, and `old` gives the other.
    """

    def __init__(self, names: Names) -> None:
        self._names = names
        self.bound: dict[Hashable, str] = {}
        self.is_step = False
        self._hidden: list[str] = []

    def bind(self, name: Local | Term, word: str = "") -> str:
        """Name a value until the end of the enclosing `block`."""
        self.bound[name] = text = self._names.bound_name(word or name.word, self._hidden)  # type: ignore[union-attr]
        self._hidden.append(text)
        return text

    def unbind_readers(self, assigned: Collection[str]) -> None:
        """Unbind each named term that reads one of these variables, because it has another value from here on."""
        stale = [key for key in self.bound if isinstance(key, Term) and not key.reads.isdisjoint(assigned)]
        self.bound = {name: text for name, text in self.bound.items() if name not in stale}

    def as_local(self, named: Term) -> Term:
        """Return a named term that is bound as a name that definitions can capture."""
        name = Local(named.data.word, named.type)
        self.bound[name] = self.bound[named]
        return name.term

    @contextmanager
    def block(self, *, is_step: bool | None = None, is_new: bool = False) -> Iterator[None]:
        """Open a block whose names end with it. One that `is_new` does not see the outer names."""
        before = self.bound, self._hidden, self.is_step
        self.bound, self._hidden = ({}, []) if is_new else ({**self.bound}, [*self._hidden])
        self.is_step = self.is_step and not is_new if is_step is None else is_step
        try:
            yield
        finally:
            self.bound, self._hidden, self.is_step = before
