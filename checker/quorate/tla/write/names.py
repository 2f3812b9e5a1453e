"""The names of the spec. They are the author's, unless the language reserves them or they would collide."""

import itertools
import re
from collections.abc import Callable, Collection, Hashable

from quorate.language.element_names import is_element_name
from quorate.language.syntax.keywords import BINARY, CONDITIONAL, PREFIX, TYPES, VALUES, word_set

_RESERVED_FOR_FIELDS = (
    BINARY | PREFIX | CONDITIONAL | VALUES | TYPES | word_set("old let pick require send skip elif where")
)
_RESERVED = _RESERVED_FOR_FIELDS | word_set(
    """size length append max min head tail subsets keys merge updated sum fold reach choose sent flying copies taken
    any is for by from fair strongly sync inherited assert always eventually initially leads to assuming stopped reaches
    synced queued ahead positions moved crashes timeouts partitions messages check view engine expect allow constraint
    crash lose on no slow without majority case Deadlock Undefined Range"""
)


def to_identifier(word: str) -> str:
    name = re.sub(r"\W+", "_", word, flags=re.ASCII).strip("_")[:60] or "blank"
    return name if name[0].isalpha() else f"_{name}"


def field_name(field: str | int) -> str:
    """Return the name in the spec for a field or a position of a tuple. Different fields get different names."""
    if isinstance(field, int):
        return ("first", "second", "third")[field - 1] if field <= 3 else f"item{field}"
    if not re.fullmatch(r"[A-Za-z]\w*", field, re.ASCII):
        return "_" + re.sub(r"[^A-Za-z0-9]", lambda symbol: f"_{ord(symbol[0]):x}_", field) + "_"
    return f"{field}_" if field.rstrip("_") in _RESERVED_FOR_FIELDS | {"next", "prev", "case"} else field


class Names:
    """Gives out the unique names of a spec. `authors` has the words of the modules, which invented names avoid."""

    def __init__(self, authors: Collection[str]) -> None:
        self._authors = authors
        self._global = set(_RESERVED)
        self._bound = set[str]()
        self._by_key: dict[Hashable, str] = {}
        self.sorts: list[str] = []

    def declared_name(self, key: Hashable, word: str, *, may_share: Collection[str] = ()) -> str:
        """Return the name for a declaration of the author.

        If it must change, it becomes no other word of the author.
        """

        def is_free(name: str) -> bool:
            return (name in may_share or self._is_free(name)) and (name == word or name not in self._authors)

        if key not in self._by_key:
            self._by_key[key] = self._declare(word, is_free)
        return self._by_key[key]

    def value(self, key: Hashable, word: str) -> str:
        """Return the name of a value, which must not look like an element of a sort."""
        return self.declared_name(
            key,
            f"{word}_value" if key not in self._by_key and is_element_name(to_identifier(word), self.sorts) else word,
        )

    def invent(self, word: str, suffix: str = "") -> str:
        """Return a new name. The suffix is added if the word is taken."""

        def is_free(name: str) -> bool:
            return self._is_free(name) and name not in self._authors

        return self._declare(word if is_free(to_identifier(word)) else word + suffix, is_free)

    def bound_name(self, word: str, visible: Collection[str]) -> str:
        """Return a name for a bound variable that hides no global or `visible` one."""
        name = _first_free_name(word, lambda name: name not in self._global and name not in visible)
        self._bound.add(name)
        return name

    def _is_free(self, name: str) -> bool:
        return name not in self._global and name not in self._bound

    def _declare(self, word: str, is_free: Callable[[str], bool]) -> str:
        self._global.add(name := _first_free_name(word, is_free))
        return name


def _first_free_name(word: str, is_free: Callable[[str], bool]) -> str:
    name = to_identifier(word)
    first = f"{name}_" if name in _RESERVED else name
    return next(filter(is_free, itertools.chain([first], (f"{name}_{n}" for n in itertools.count(2)))))
