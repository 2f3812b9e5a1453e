"""A replicated log: entries at indices from 1, of which a snapshot may have replaced the first ones."""

from dataclasses import dataclass, replace
from typing import Any


class Numbered:
    """Items at the indices after `base`, up to `last`."""

    __slots__ = ()
    entries: tuple[Any, ...]

    @property
    def base(self) -> int:
        return 0

    @property
    def last(self) -> int:
        return self.base + len(self.entries)

    def __getitem__(self, index: int) -> Any:
        if not self.base < index <= self.last:
            raise IndexError(f"there is no item at {index}")
        return self.entries[index - self.base - 1]


@dataclass(frozen=True, slots=True)
class Entry:
    """A command for the state machine, or a membership change. In a change, `members` is the new membership."""

    term: int
    value: str
    members: tuple[str, ...] | None = None

    def shown(self) -> dict[str, object]:
        if self.members is not None:
            return {"term": self.term, "members": set(self.members)}
        return {"term": self.term, "value": self.value}


@dataclass(frozen=True, slots=True)
class Log(Numbered):
    """An immutable log. `base` is the last index that the snapshot covers, and `base_term` is the term of its entry."""

    entries: tuple[Entry, ...] = ()
    base: int = 0
    base_term: int = 0

    def term_at(self, index: int) -> int:
        """Return the term of the entry at `index`, or 0 if there is no entry."""
        if self.base < index <= self.last:
            return self.entries[index - self.base - 1].term
        return self.base_term if index == self.base else 0

    def between(self, after: int, upto: int) -> tuple[Entry, ...]:
        """Return the entries after `after`, up to `upto`."""
        return self.entries[after - self.base : upto - self.base]

    def with_entries(self, after: int, entries: tuple[Entry, ...]) -> Log:
        """Return the log up to `after`, followed by only these entries."""
        return replace(self, entries=(*self.entries[: after - self.base], *entries))

    def compacted(self, upto: int) -> Log:
        """Return the log without the entries up to `upto`, which a snapshot covers."""
        return Log(self.entries[upto - self.base :], upto, self.term_at(upto))
