"""The cache of verdicts.

The key of a verdict is a digest of everything that it depends on: the sources of the spec, the options, and this
program. Inconclusive verdicts are not cached, so those checks run again. A damaged or unwritable cache is ignored.
"""

from __future__ import annotations

import json
import os
from contextlib import suppress
from dataclasses import asdict
from functools import cached_property
from pathlib import Path
from typing import Any

from quorate.ci.digests import digest, digest_of
from quorate.ci.jobs import Outline
from quorate.source import Diagnostic, Severity
from quorate.support.cache_directory import Untrusted, directory, trusted
from quorate.support.host import solver_version
from quorate.verdict import Assurance, Outcome, Place, Verdict

_MOST = 5_000  # entries kept; the least recently used are deleted first
_PACKAGE = Path(__file__).parent.parent


def is_answer(verdict: Verdict) -> bool:
    """Whether a verdict is final: the check was complete, so running it again would give the same verdict."""
    settled = verdict.assurance not in (Assurance.INCONCLUSIVE, Assurance.SAMPLED)
    return settled and not verdict.cut and verdict.outcome in (Outcome.PASSED, Outcome.VIOLATED)


def distrusted() -> tuple[Diagnostic, ...]:
    """A warning (Q0735) if the user's cache directory is not used because others may have written to it."""
    try:
        trusted("verdicts")
    except Untrusted as error:
        hint = "set `QUORATE_CACHE` to a directory of your own outside of the repository"
        return (Diagnostic("Q0735", str(error), hint=hint, severity=Severity.WARNING),)
    except (OSError, RuntimeError):  # an unwritable cache is ignored
        return ()
    return ()


class VerdictCache:
    """A cache in a directory of JSON files. Without a directory, it is always empty."""

    def __init__(self, place: Path | None) -> None:
        self.place = place

    @staticmethod
    def default() -> VerdictCache:
        """The cache in the user's cache directory. It is always empty if that directory cannot be trusted."""
        return VerdictCache(directory("verdicts"))

    def key(self, *parts: object) -> str:
        """The key of an entry that depends on these parts and on this program."""
        return digest(self._program, *(repr(part) for part in parts))

    @cached_property
    def _program(self) -> str:
        """The digest of this program and of the solver's version.

        It includes the source files, because the version does not change during development.
        """
        sources = sorted(p for p in _PACKAGE.rglob("*") if p.suffix in (".py", ".lark", ".c", ".h"))
        return digest(solver_version(), *(digest_of(path) for path in sources))

    def verdict(self, key: str) -> Verdict | None:
        """The verdict with this key, or None."""
        from quorate.report.formats.json import NotAVerdict, verdict_from_json

        data = self._read(key)
        try:
            return None if data is None else verdict_from_json(data)
        except NotAVerdict:
            return None

    def keep_verdict(self, key: str, verdict: Verdict) -> None:
        """Stores a verdict, if it is final."""
        from quorate.report.formats.json import verdict_to_json

        if is_answer(verdict):
            self._write(key, verdict_to_json(verdict))

    def outline(self, key: str) -> Outline | None:
        """The outline with this key, or None."""
        match self._read(key):
            case {"sources": list(sources), "instances": list(instances), "proves": bool(proves)}:
                with suppress(TypeError, ValueError):
                    return Outline(
                        tuple((str(name), str(value)) for name, value in sources),
                        tuple((str(name), Place(**place)) for name, place in instances),
                        proves,
                    )
        return None

    def keep_outline(self, key: str, outline: Outline) -> None:
        instances = [[name, asdict(place)] for name, place in outline.instances]
        self._write(key, {"sources": outline.sources, "instances": instances, "proves": outline.proves})

    def _read(self, key: str) -> Any:
        if self.place is None:
            return None
        path = self.place / f"{key}.json"
        try:
            data = json.loads(path.read_bytes())
            os.utime(path)  # the time of the last use
        except (OSError, ValueError, RecursionError):
            return None
        return data

    def _write(self, key: str, data: Any) -> None:
        """Writes an entry atomically."""
        if self.place is None:
            return
        with suppress(OSError):
            self.place.mkdir(parents=True, exist_ok=True)
            draft = self.place / f".{key}.{os.getpid()}"
            draft.write_text(json.dumps(data), encoding="utf-8")
            draft.replace(self.place / f"{key}.json")

    def tidy(self) -> None:
        """Deletes the least recently used entries, if there are too many."""
        if self.place is None:
            return
        with suppress(OSError):
            entries = sorted(self.place.glob("*.json"), key=lambda path: path.stat().st_mtime)
            for path in entries[:-_MOST]:
                path.unlink(missing_ok=True)
