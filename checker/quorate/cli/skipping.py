"""The options of `check` that skip deadlocks or liveness, which can take much longer than the other properties."""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from quorate.cli.errors import usage_error

if TYPE_CHECKING:
    from quorate.language.ir import InstanceDecl, Spec
    from quorate.verdict import PropertyResult, Verdict

_OPTIONS = {"deadlock": "--no-deadlock", "liveness": "--no-liveness"}


def advice_to_skip(open_: Collection[PropertyResult]) -> str:
    """Return a sentence with the options that skip all of these undecided properties, or else an empty text."""
    kinds = [*dict.fromkeys(each.kind for each in open_)]
    if not kinds or not _OPTIONS.keys() >= {*kinds}:
        return ""
    verb, it = ("is", "it") if len(kinds) == 1 else ("are", "them")
    return f"only {' and '.join(kinds)} {verb} still open; `{' '.join(_OPTIONS[kind] for kind in kinds)}` skips {it}"


def check_without_liveness(check: Callable[[Spec, InstanceDecl], Verdict], spec: Spec, decl: InstanceDecl) -> Verdict:
    """Return the verdict about the other properties of an instance, with a note on those that are skipped."""
    from quorate.language.analyses.liveness import checked_liveness
    from quorate.language.ir import ExpectViolated
    from quorate.language.passes.claims import without_liveness

    skipped = [each.name for each in checked_liveness(spec, decl)]
    expected = tuple(each for each in decl.expected if not (isinstance(each, ExpectViolated) and each.name in skipped))
    return note_skipped_liveness(check(without_liveness(spec), replace(decl, expected=expected)), skipped)


def note_skipped_liveness(verdict: Verdict, skipped: Sequence[str]) -> Verdict:
    """Return a verdict with a note on the properties that are skipped, if there are any."""
    from quorate.verdict import Outcome

    if skipped and verdict.outcome is Outcome.NOTHING:
        raise usage_error("Q0713", f"`--no-liveness` skips all properties of `{verdict.instance}`", "remove the option")
    note = f"not checked, because of `--no-liveness`: {', '.join(skipped)}"
    return replace(verdict, notes=(*verdict.notes, note)) if skipped else verdict
