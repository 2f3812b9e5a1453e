"""The cache of goals: what a clause says after a control path, as long as neither the clause nor the protocol changes.

There is a goal for each clause and path, so they are most of the work of a plan. After the edit of a lemma, only its
own goals are translated. The transitions that they need are functions of Python, which no cache can keep. A goal from
the cache is validated like any other.
"""

import copyreg
import pickle
from collections.abc import Callable, Sequence
from functools import cache
from io import BytesIO
from pathlib import Path as Directory
from typing import Any

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.canonical import digest_with_callees, protocol_digest
from quorate.language.control_paths import Path
from quorate.prove.logic.symbols import CollectionSort, LogicVariable, Uninterpreted
from quorate.prove.logic.terms import Selection, Term
from quorate.prove.logic.values import Signature
from quorate.source import Source
from quorate.support.memo import Memo


class CachedGoals:
    """The goals for the `paths` of the spec of a `signature`, in a cache `directory`."""

    def __init__(self, directory: Directory, signature: Signature, paths: Sequence[Path]) -> None:
        self._signature, self._memo = signature, Memo(directory, "goals", protocol_digest(signature.spec))
        self._numbers = {id(path): number for number, path in enumerate(paths)}
        self._digests: dict[int, tuple[ir.Expr, str]] = {}  # by identity

    def find_goal(self, kind: str, clause: ir.Expr, path: Path, translate: Callable[[], Term]) -> Term:
        """Return the goal of a `kind`, such as the truth of the clause, and `translate` it only if it is new."""
        if id(clause) not in self._digests:
            self._digests[id(clause)] = clause, digest_with_callees(self._signature.spec, clause)
        key = kind, self._digests[id(clause)][1], self._numbers[id(path)]
        if stored := self._memo.get(key):
            goal: Term = _GoalReader(stored, self._signature).load()
            return goal
        _GoalWriter(written := BytesIO()).dump(goal := translate())
        self._memo.put(key, written.getvalue())
        return goal

    def save(self) -> None:
        self._memo.save()


class _GoalWriter(pickle.Pickler):
    """Writes a term without what only one process knows: its hashes, and the numbers that its signature has given."""

    dispatch_table = copyreg.dispatch_table | {
        Selection: lambda s: (Selection, (s.parameters, s.variables, s.member, s.rank)),
        Uninterpreted: lambda symbol: (Uninterpreted, (symbol.owner, symbol.path)),
    }

    def persistent_id(self, part: Any) -> object:
        if type(part) is LogicVariable and part.series == "v":
            return part.number
        if type(part) is CollectionSort:
            return part.type
        return "source" if type(part) is Source else None  # the end of a range has a position


class _GoalReader(pickle.Unpickler):
    """Reads a term as if this signature had translated it. Its variables are fresh, so no later one is captured."""

    def __init__(self, stored: bytes, signature: Signature) -> None:
        super().__init__(BytesIO(stored))
        self._signature = signature
        self._rename = cache(lambda _: signature.fresh_name())

    def persistent_load(self, part: int | str | ty.Set | ty.Map | ty.Seq) -> object:
        if isinstance(part, str):
            return self._signature.spec.source
        return self._rename(part) if isinstance(part, int) else self._signature.collection_sort(part)
