"""The engines that take turns with the plain search, and the questions that they get."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from zlib import crc32

from quorate.check import engines
from quorate.language import ir
from quorate.language.passes.claims import without_liveness
from quorate.search.check import check
from quorate.search.interpreted.history_errors import stored_for_errors
from quorate.search.problem import Options
from quorate.search.progress import OnProgress
from quorate.support.frozen import frozen
from quorate.verdict import Status, Verdict


@frozen
class Member:
    """An engine of the portfolio. Only the `statuses` that it can establish are believed.

    Each of the `stages` has the kinds of properties for one question. A stage begins when those before it are decided.
    Each question also has the open properties of the kinds that are `incidental`.
    """

    name: str
    solve: Callable[[ir.Spec, ir.InstanceDecl, Options, OnProgress], Verdict]
    stages: tuple[frozenset[str], ...]
    statuses: frozenset[Status]
    incidental: frozenset[str] = frozenset()

    @property
    def is_exhaustive(self) -> bool:
        """Whether it can show that a property holds. Otherwise it may go on forever."""
        return Status.HOLDS in self.statuses


@frozen
class Question:
    """The properties of an instance that a member must decide. It stops at the first new violation, to report it."""

    member: Member
    spec: ir.Spec
    decl: ir.InstanceDecl
    names: tuple[str, ...]
    options: Options

    def answer(self, progress: OnProgress) -> Verdict:
        """Raises SpecError or Unavailable if the member cannot work on this instance."""
        decl = replace(self.decl, only=self.names, expected=(), implied_deadlock=len(self.names) > 1)
        # The names depend on time, so they must not decide which errors are looked for.
        stored = stored_for_errors(without_liveness(self.spec), self.decl, self.options)
        options = replace(self.options, stop_at_first=True, unread_ghosts=stored)
        return self.member.solve(self.spec, decl, options, progress)


def _reduce(spec: ir.Spec, decl: ir.InstanceDecl, options: Options, progress: OnProgress) -> Verdict:
    return check(spec, decl, options, progress, engine=engines.REDUCED)


def _hunt(spec: ir.Spec, decl: ir.InstanceDecl, options: Options, progress: OnProgress) -> Verdict:
    from quorate.hunt.hunt import hunt
    from quorate.hunt.rounds import Hunt

    return hunt(spec, decl, Hunt(seed_of(spec.name, decl.name)), options, progress)


def seed_of(spec: str, instance: str) -> int:
    """The seed of the hunt in a check."""
    return crc32(f"{spec} {instance}".encode())


_SAFETY = frozenset({"invariant", "step"})
_CLAIMS = _SAFETY | {"reachable"}
_DEADLOCK = frozenset({"deadlock"})
_FINDINGS = frozenset({Status.VIOLATED, Status.REACHED})

REDUCED = Member(
    "reduced",
    _reduce,
    (_SAFETY, _CLAIMS, _CLAIMS | {"lemma"}, _DEADLOCK),
    _FINDINGS | {Status.HOLDS, Status.UNREACHED},
    incidental=_DEADLOCK,
)
"""Witnesses and lemmas come late, because they often read the sent messages, which prevents the reduction of those. So
does the deadlock check, unless an earlier search decides it."""

HUNT = Member("hunt", _hunt, (_CLAIMS | {"lemma", "deadlock", "liveness"},), _FINDINGS)
