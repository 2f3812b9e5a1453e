"""The cache of verdicts.

The key of a verdict is a digest of everything that it depends on: the sources of the spec, the options, and this
program. Inconclusive verdicts are not cached, so those checks run again. A damaged or unwritable cache is ignored.
"""

import json
from collections.abc import Collection
from pathlib import Path
from typing import Any

from quorate.report.formats.json import decode, encode, verdict_from_json, verdict_to_json
from quorate.report.formats.ordered_nodes import with_node_places
from quorate.source import Diagnostic, Severity
from quorate.support.cache_directory import UntrustedCache, directory, require_trusted
from quorate.support.digests import digest, program_digest
from quorate.support.store import Store
from quorate.verdict import Assurance, ObligationResult, Outcome, Verdict
from quorate.verdict.check import unchecked


def is_final(verdict: Verdict, known: Collection[str] = ()) -> bool:
    """Whether a verdict is final: the check was complete, so running it again would give the same verdict.

    One with unchecked entries is not, because a follow-up covers more where it can be compiled.
    """
    if unchecked(verdict, known) or (verdict.look is not None and verdict.look.cut):
        return False
    settled = verdict.assurance not in (Assurance.INCONCLUSIVE, Assurance.SAMPLED)
    return settled and not verdict.cut and verdict.outcome in (Outcome.PASSED, Outcome.VIOLATED)


def untrusted_cache_warnings() -> tuple[Diagnostic, ...]:
    """A warning (Q0735) if the user's cache directory is not used because others may have written to it."""
    try:
        require_trusted("verdicts")
    except UntrustedCache as error:
        hint = "set `QUORATE_CACHE` to a directory of your own outside of the repository"
        return (Diagnostic("Q0735", str(error), hint=hint, severity=Severity.WARNING),)
    except OSError, RuntimeError:  # an unwritable cache is ignored
        return ()
    return ()


class VerdictCache:
    """A cache in a directory. Without a directory, it is always empty."""

    def __init__(self, place: Path | None) -> None:
        self.place, self.store = place, Store(place)

    @staticmethod
    def default() -> VerdictCache:
        """The cache in the user's cache directory. It is always empty if that directory cannot be trusted."""
        return VerdictCache(directory("verdicts"))

    def key(self, *parts: object) -> str:
        """The key of an entry that depends on these parts and on this program."""
        return digest(program_digest(), *(repr(part) for part in parts))

    def load_verdict(self, key: str) -> Verdict | None:
        """The verdict with this key, or None."""
        data = self.read(key)
        return None if data is None else verdict_from_json(data)

    def store_verdict(self, key: str, verdict: Verdict, known: Collection[str] = ()) -> None:
        """Stores a verdict, if it is final. `known` names the violations of a baseline."""
        if is_final(verdict, known):
            self.write(key, verdict_to_json(verdict))

    def load_failure(self, key: str) -> ObligationResult | None:
        """The failed proof obligation with this key, or None."""
        data = self.read(key)
        return None if data is None else decode(ObligationResult, data)

    def store_failure(self, key: str, failed: ObligationResult) -> None:
        self.write(key, with_node_places(encode(failed)))

    def read(self, key: str) -> Any:
        """The JSON value with this key, or None."""
        content = self.store.get(key)
        return None if content is None else json.loads(content)

    def write(self, key: str, data: Any) -> None:
        self.store.put(key, json.dumps(data).encode())
