"""The cache of proofs: the strategy, seed and hypotheses that proved an obligation, and a digest of the proved text.

An entry counts as a proof only if the text for the solver, the solver's version and the prover's source are unchanged.
Otherwise it is a hint: its strategy and hypotheses are tried first.
"""

from __future__ import annotations

import json
import os
from functools import cache
from hashlib import blake2b
from pathlib import Path

from quorate.support.cache_directory import directory
from quorate.support.frozen import frozen
from quorate.support.host import solver_version

_MOST = 20_000  # entries kept; the oldest are removed first


@frozen
class Hint:
    """`hypotheses`: the facts that the query had. `used`: those in its unsat core. `proved`: the seal of its text."""

    strategy: str
    seed: int
    hypotheses: tuple[str, ...]
    used: tuple[str, ...] = ()
    proved: str = ""


def digest(text: str) -> str:
    return blake2b(text.encode(), digest_size=16).hexdigest()


@cache
def program() -> str:
    """The digest of the solver's version and the prover's source, which a proof depends on besides its text."""
    package = Path(__file__).parents[2]
    sources = sorted(path for folder in ("language", "prove") for path in (package / folder).rglob("*.py"))
    found = blake2b(solver_version().encode(), digest_size=16)
    for path in sources:
        found.update(blake2b(path.read_bytes()).digest())
    return found.hexdigest()


def seal(text: str) -> str:
    """The digest of a text and of the program that proves it."""
    return digest(program() + text)


class HintCache:
    """The hints in one file, to which several proofs may add at once. A damaged or unwritable file counts as empty."""

    def __init__(self, path: Path | None) -> None:
        self.path = path
        self.hints = _stored(path)
        self.added: dict[str, Hint] = {}

    @staticmethod
    def default() -> HintCache:
        """The hints in the user's cache directory."""
        place = directory()
        return HintCache(place / "proofs.json" if place is not None else None)

    def get(self, key: str) -> Hint | None:
        return self.hints.get(key)

    def put(self, key: str, hint: Hint) -> None:
        if self.hints.get(key) != hint:
            self.added.pop(key, None)
            self.hints[key] = self.added[key] = hint

    def save(self) -> None:
        """Add the new hints to those in the file, which is replaced atomically."""
        if self.path is None or not self.added:
            return
        others = {key: hint for key, hint in _stored(self.path).items() if key not in self.added}
        kept = list((others | self.added).items())[-_MOST:]
        text = json.dumps({key: [h.strategy, h.seed, list(h.hypotheses), list(h.used), h.proved] for key, h in kept})
        try:
            scratch = self.path.with_suffix(f".{os.getpid()}")
            scratch.write_text(text)
            scratch.replace(self.path)
        except OSError:
            return


def _stored(path: Path | None) -> dict[str, Hint]:
    """The hints in a file, the oldest first."""
    if path is None:
        return {}
    try:
        return {
            key: Hint(str(name), int(seed), tuple(map(str, given)), tuple(map(str, used)), str(proved))
            for key, (name, seed, given, used, proved) in json.loads(path.read_text()).items()
        }
    except (OSError, ValueError, TypeError, AttributeError):
        return {}
