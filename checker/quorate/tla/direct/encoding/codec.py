"""Converts between the values of Python and the words of the evaluator's heap; see heap.h."""

import ctypes
import struct
from array import array
from collections.abc import Callable, Iterable, Mapping, Sequence
from enum import IntEnum
from itertools import repeat
from typing import Any

from quorate.tla.direct.encoding.image import FALSE, FIRST_ATOM, FIRST_NUMBER, FIRST_STORED, ZERO
from quorate.tla.errors import TooLarge
from quorate.tla.values.forms import Atom, Function, InexactNumber, ModelValue, Order, Value, entries

_MAX_NESTING = 1000  # reports need several calls of Python for each level
_MAX_PARTS = 20_000_000  # the heap shares equal parts of a value, but Python visits each of them


class _Form(IntEnum):
    SET = 1
    SEQUENCE = 2
    FUNCTION = 3
    TEXT = 4
    LARGE_NUMBER = 5


_FORMS = {form.value: form for form in _Form}  # a call or an attribute of an `Enum` is slow
_FUNCTION = _Form.FUNCTION.value


class Codec:
    """Converts values to heap words and back.

    `atoms` are in the order of their words. `checked` returns the word of a query, and raises if that has failed.
    """

    def __init__(
        self, library: ctypes.CDLL, atoms: Sequence[Atom], order: Order, checked: Callable[[int], int]
    ) -> None:
        self._c, self._atoms, self._order, self._checked = library, atoms, order, checked
        self._words: dict[Value, int] = {atom: word for word, atom in enumerate(atoms, FIRST_ATOM)}
        self._unit: int = library.module_unit()
        self._inexact: dict[str, InexactNumber] = {}
        self.clear_cache()

    def clear_cache(self) -> None:
        """Drop the cached values. Call this once words may have been freed, or the heap is replaced."""
        self._heap: Any = None  # a pointer to its words
        self._values: dict[int, Value] = {}
        self._sizes: dict[int, int] = {}
        self._depths: dict[int, int] = {}

    def _store(self, form: _Form, words: Iterable[int]) -> int:
        listed = array("I", words)
        return self._checked(self._c.module_store(form, listed.tobytes(), len(listed)))

    def word_of(self, value: Value) -> int:
        match value:
            case bool():
                return FALSE + value
            case int() if FIRST_NUMBER <= value + ZERO < FIRST_STORED:
                return value + ZERO
            case int():
                return self._store(_Form.LARGE_NUMBER, struct.unpack("II", struct.pack("q", value)))
            case InexactNumber():
                self._inexact.setdefault(value.key, value)
                return self._store(_Form.LARGE_NUMBER, [0, 0, *map(ord, value.key)])
            case ModelValue():
                return self._words[value]
            case str():
                return self._words.get(value) or self._store(_Form.TEXT, map(ord, value))
            case frozenset():
                return self._store(_Form.SET, map(self.word_of, self._order.sorted(value)))
            case tuple():
                return self._store(_Form.SEQUENCE, map(self.word_of, value))
        values = [self.word_of(entries(value)[key]) for key in self._order.sorted(value)]
        return self._store(_Form.FUNCTION, [*values, self.word_of(frozenset(value))])

    def items(self, word: int) -> list[int]:
        """Return the words after the header of a stored value. A function has one more than its length."""
        heap, start = self._heap or self._locate_heap(), word * self._unit + 1
        header = heap[start - 1]
        items: list[int] = heap[start : start + (header >> 3) + (header & 7 == _FUNCTION)]
        return items

    def members(self, word: int) -> list[int] | None:
        """Return the words of the elements of a set, or None for another value."""
        return self.items(word) if self._form_of(word) is _Form.SET else None

    def entries(self, word: int) -> dict[int, int] | None:
        """Return the words of the keys and values of a function or a sequence, or None for another value."""
        match self._form_of(word):
            case _Form.SEQUENCE:
                return dict(enumerate(self.items(word), ZERO + 1))
            case _Form.FUNCTION:
                *values, domain = self.items(word)
                return dict(zip(self.items(domain), values, strict=True))
        return None

    def word_of_set(self, members: Iterable[int]) -> int:
        """Return the word of a set. A program must be loaded."""
        listed = array("I", members)
        return self._checked(self._c.module_store_set(listed.tobytes(), len(listed)))

    def word_of_function(self, table: Mapping[int, int]) -> int:
        """Return the word of the function with these `entries`. A program must be loaded."""
        positions = range(ZERO + 1, ZERO + 1 + len(table))
        if all(key in positions for key in table):
            return self._store(_Form.SEQUENCE, map(table.__getitem__, positions))
        domain = self.word_of_set(table)
        return self._store(_Form.FUNCTION, [*map(table.__getitem__, self.items(domain)), domain])

    def _form_of(self, word: int) -> _Form | None:
        return _FORMS[(self._heap or self._locate_heap())[word * self._unit] & 7] if word >= FIRST_STORED else None

    def _locate_heap(self) -> Any:
        self._heap = self._c.module_header(0)
        return self._heap

    def value_of(self, word: int) -> Value:
        """Return the value of a word. Raises TooLarge if it is too deep or has too many parts."""
        if word < FALSE:
            return self._atoms[word - FIRST_ATOM]
        if word < FIRST_STORED:
            return word - ZERO if word >= FIRST_NUMBER else word > FALSE
        if word not in self._values:
            items = self.items(word)
            form = _FORMS[self._heap[word * self._unit] & 7]
            self._values[word] = self._decode_stored(form, items)
            parts = items if form <= _FUNCTION else ()
            self._sizes[word] = 1 + sum(map(self._sizes.get, parts, repeat(1)))
            self._depths[word] = 1 + max(map(self._depths.get, parts, repeat(0)), default=0)
            if self._depths[word] > _MAX_NESTING:
                message = f"a value is nested more than {_MAX_NESTING:,} levels deep"
                raise TooLarge(message, None, "keep a chain in a sequence, or limit it with a `CONSTRAINT`")
            if self._sizes[word] > _MAX_PARTS:
                raise TooLarge(f"a value has more than {_MAX_PARTS:,} parts", None, "limit it with a `CONSTRAINT`")
        return self._values[word]

    def _decode_stored(self, form: _Form, items: list[int]) -> Value:
        match form:
            case _Form.SET:
                return frozenset(map(self.value_of, items))
            case _Form.SEQUENCE:
                return tuple(map(self.value_of, items))
            case _Form.FUNCTION:
                return Function(zip(map(self.value_of, self.items(items[-1])), map(self.value_of, items), strict=False))
            case _Form.TEXT:
                return "".join(map(chr, items))
            case _Form.LARGE_NUMBER if key := "".join(map(chr, items[2:])):
                return self._inexact.get(key) or InexactNumber(key, key, "in a file")
            case _Form.LARGE_NUMBER:
                return int(struct.unpack("q", struct.pack("II", *items))[0])
