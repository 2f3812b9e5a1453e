"""Results of a costly function, which the next command can reuse."""

import marshal
import zlib
from collections.abc import Hashable
from pathlib import Path
from typing import Any

from quorate.support.digests import digest, program_digest
from quorate.support.store import Store


class Memo:
    """Results by their arguments, in one entry of a cache directory. Both must be plain values, for `marshal`.

    The `context` has all else that they depend on, apart from this program.
    """

    def __init__(self, place: Path | None, *context: str) -> None:
        self._store, self._name = Store(place), digest(program_digest(), *context)
        stored = self._store.get(self._name)
        self._stored: dict[Hashable, Any] = marshal.loads(zlib.decompress(stored)) if stored else {}
        self._used: dict[Hashable, Any] = {}

    def get(self, arguments: Hashable) -> Any:
        """Return the result of an earlier command, or None."""
        if (result := self._stored.get(arguments)) is not None:
            self._used[arguments] = result
        return result

    def put(self, arguments: Hashable, result: object) -> None:
        self._used[arguments] = result

    def save(self) -> None:
        """Store the new results. Those that this command has not used are dropped then, so an entry does not grow."""
        if self._used.keys() - self._stored.keys():
            self._store.put(self._name, zlib.compress(marshal.dumps(self._used), level=1))
