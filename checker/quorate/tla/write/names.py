"""The names of the spec. They are the author's, unless the language reserves them or they would clash."""

from __future__ import annotations

import itertools
import re
from collections.abc import Callable, Collection, Hashable

from quorate.language.element_names import is_element_name
from quorate.language.syntax.keywords import BINARY, CONDITIONAL, PREFIX, TYPES, VALUES, word_set

_FOR_FIELDS = BINARY | PREFIX | CONDITIONAL | VALUES | TYPES | word_set("old let pick require send skip elif where")
_RESERVED = _FOR_FIELDS | word_set(
    """size length append max min head tail subsets keys merge updated sum fold reach choose sent flying copies taken
    any is for by from fair strongly sync inherited assert always eventually initially leads to assuming stopped reaches
    synced queued ahead positions moved crashes timeouts partitions messages check view engine expect allow constraint
    crash lose on no slow without majority case Deadlock Undefined Range"""
)


def identifier(word: str) -> str:
    name = re.sub(r"\W+", "_", word, flags=re.ASCII).strip("_")[:60] or "blank"
    return name if name[0].isalpha() else f"_{name}"


def field_name(field: str | int) -> str:
    """Different fields get different names."""
    if isinstance(field, int):
        return ("first", "second", "third")[field - 1] if field <= 3 else f"item{field}"
    if not re.fullmatch(r"[A-Za-z]\w*", field, re.ASCII):
        return "_" + re.sub(r"[^A-Za-z0-9]", lambda found: f"_{ord(found[0]):x}_", field) + "_"
    return f"{field}_" if field.rstrip("_") in _FOR_FIELDS | {"next", "prev", "case"} else field


class Names:
    """`authors` has the words of the modules, which invented names avoid."""

    def __init__(self, authors: Collection[str]) -> None:
        self._authors, self._global, self._bound = authors, set(_RESERVED), set[str]()
        self._of: dict[Hashable, str] = {}
        self.sorts: list[str] = []

    def own(self, key: Hashable, word: str, *, may_share: Collection[str] = ()) -> str:
        """The name of a declaration of the author. If it must change, it becomes no other word of the author."""

        def is_free(name: str) -> bool:
            return (name in may_share or self._is_free(name)) and (name == word or name not in self._authors)

        if key not in self._of:
            self._of[key] = self._declare(word, is_free)
        return self._of[key]

    def value(self, key: Hashable, word: str) -> str:
        """The name of a value, which must not look like an element of a sort."""
        return self.own(
            key, f"{word}_value" if key not in self._of and is_element_name(identifier(word), self.sorts) else word
        )

    def invented(self, word: str, suffix: str = "") -> str:
        """A new name. The suffix is added if the word is taken."""

        def is_free(name: str) -> bool:
            return self._is_free(name) and name not in self._authors

        return self._declare(word if is_free(identifier(word)) else word + suffix, is_free)

    def bound(self, word: str, visible: Collection[str]) -> str:
        name = _first(word, lambda name: name not in self._global and name not in visible)
        self._bound.add(name)
        return name

    def _is_free(self, name: str) -> bool:
        return name not in self._global and name not in self._bound

    def _declare(self, word: str, is_free: Callable[[str], bool]) -> str:
        self._global.add(name := _first(word, is_free))
        return name


def _first(word: str, is_free: Callable[[str], bool]) -> str:
    name = identifier(word)
    first = f"{name}_" if name in _RESERVED else name
    return next(filter(is_free, itertools.chain([first], (f"{name}_{n}" for n in itertools.count(2)))))
