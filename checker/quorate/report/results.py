"""The results of a command, from which all report formats are generated.

A result is a verdict with its file and instance, or the reason why there is no verdict.
"""

import posixpath
from collections.abc import Iterable
from typing import Literal

from quorate.report.text.style import Style
from quorate.source import Diagnostic, is_option
from quorate.support.frozen import frozen
from quorate.verdict import Assurance, Conformance, Outcome, Place, PropertyResult, Verdict
from quorate.verdict.check import COMPLETE, Entry, checklist, unchecked
from quorate.verdict.program import ProgramVerdict
from quorate.verdict.repair import ProofRepair

PLAIN = Style(100)
"""The style of text in files: no colours."""

KNOWN_GAP = "known failure"
"""The words for an undecided result that a baseline excuses."""


@frozen
class Result:
    """The result for one instance, one proof, or one file with errors.

    `file` is the path of the spec as the user gave it. `name` is the name of the instance, `proof`, or empty for a
    file. `place` is the declaration of the instance. `message` gives the reason if there is no verdict or it is too
    weak. `known` has the failures that the configuration lists as known. `cached` results come from an earlier run.
    `digest` is the digest of the spec, and `repair` what a search for lemmas has found. The verdict about a `log` is
    made from that result. The result about a `program` has a log only if a run deviates.
    """

    file: str
    name: str
    kind: Literal["instance", "proof", "file"]
    outcome: Outcome
    verdict: Verdict | None = None
    diagnostics: tuple[Diagnostic, ...] = ()
    message: str = ""
    place: Place | None = None
    cached: bool = False
    known: tuple[str, ...] = ()
    digest: str = ""
    repair: ProofRepair | None = None
    log: Conformance | None = None
    program: ProgramVerdict | None = None
    accepted: frozenset[Assurance] = COMPLETE | {Assurance.BOUNDED}
    """The assurances that the user is content with."""
    assume_delivery: tuple[str, ...] = ()
    """In a project, the liveness properties that hold with fair handlers in a network that can lose their messages."""

    @property
    def entries(self) -> tuple[Entry, ...]:
        return () if self.verdict is None else checklist(self.verdict, self.known)

    @property
    def unchecked_entries(self) -> tuple[Entry, ...]:
        """The entries that a success must warn about."""
        if self.verdict is None or self.outcome not in (Outcome.PASSED, Outcome.KNOWN):
            return ()
        return unchecked(self.verdict, self.known, self.accepted)

    @property
    def denies_warnings(self) -> bool:
        """Whether this is the failure that `deny-warnings` adds for a file."""
        return self.kind == "file" and self.outcome is Outcome.VIOLATED

    @property
    def label(self) -> str:
        """The outcome in words."""
        is_gap = self.outcome is Outcome.KNOWN and self.verdict is not None and not self.verdict.failures
        return KNOWN_GAP if is_gap else self.outcome.value

    @property
    def title(self) -> str:
        """The name in a list: `specs/paxos.spec small`."""
        return f"{self.file} {self.name}".rstrip()

    @property
    def seconds(self) -> float:
        """The duration of the check, also if the result is cached."""
        timed = self.verdict if self.program is None else self.program
        return timed.seconds if timed is not None else 0.0

    def is_new(self, violation: PropertyResult) -> bool:
        """Whether a violation is not listed as known."""
        return violation.name not in self.known


@frozen
class Report:
    """All results of one command in order, and warnings about its files.

    `root` is the root of the repository and `base` the path from there to the working directory; if they are empty,
    paths are reported as given. `started` is a time in ISO 8601. `is_project`: it is the report of `quorate ci`.
    """

    results: tuple[Result, ...]
    warnings: tuple[Diagnostic, ...] = ()
    exit_code: int = 0
    version: str = "unknown"
    root: str = ""
    base: str = ""
    started: str = ""
    is_project: bool = False

    def path(self, file: str) -> str:
        """A path relative to the root of the repository, with `/` as separator; unchanged if it is outside."""
        path = posixpath.normpath(posixpath.join(self.base, file.replace("\\", "/")))
        return path.removeprefix(f"{self.root}/") if self.root else path


def verdict_result(verdict: Verdict, file: str = "") -> Result:
    """The result for a single verdict. Without `file`, the path comes from the places in the verdict."""
    kind: Literal["instance", "proof"] = "proof" if verdict.graph is not None else "instance"
    name = "proof" if kind == "proof" else verdict.instance
    return Result(file or _guess_file(verdict), name, kind, verdict.outcome, verdict)


def _guess_file(verdict: Verdict) -> str:
    places = [p.place for p in verdict.properties] + [a.place for a in verdict.census.actions]
    return next((place.file for place in places if place is not None), f"{verdict.spec}.spec")


def interrupted_result(file: str, name: str, kind: Literal["instance", "proof"]) -> Result:
    """The result of a check that was interrupted before it had a verdict."""
    return Result(file, name, kind, Outcome.INTERRUPTED, message="interrupted before the first result")


def out_of_budget_result(file: str, name: str, kind: Literal["instance", "proof", "file"], why: str) -> Result:
    """The result of a check that ran out of time or memory before it had a verdict."""
    return Result(file, name, kind, Outcome.BUDGET, message=why)


def invalid_result(diagnostics: Iterable[Diagnostic], file: str = "", name: str = "") -> Result:
    """The result for a file, or an instance of it, that has errors."""
    found = tuple(diagnostics)
    named = next((d.span.source.name for d in found if d.span is not None and not is_option(d.span.source.name)), "")
    kind: Literal["instance", "file"] = "instance" if name else "file"
    message = found[0].message if found else "the file has errors"
    return Result(file or named, name, kind, Outcome.INVALID, None, found, message)
