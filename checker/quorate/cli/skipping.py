"""The options of `check` that skip deadlocks or liveness, which can take much longer than the other properties."""

from collections.abc import Collection, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from quorate.cli.errors import usage_error

if TYPE_CHECKING:
    from quorate.verdict import PropertyResult, Verdict

_OPTIONS = {"deadlock": "--no-deadlock", "liveness": "--no-liveness"}


def advice_to_skip(open_: Collection[PropertyResult]) -> str:
    """Return a sentence with the options that skip all of these undecided properties, or else an empty text."""
    kinds = [*dict.fromkeys(each.kind for each in open_)]
    if not kinds or not _OPTIONS.keys() >= {*kinds}:
        return ""
    verb, it = ("is", "it") if len(kinds) == 1 else ("are", "them")
    return f"only {' and '.join(kinds)} {verb} still open; `{' '.join(_OPTIONS[kind] for kind in kinds)}` skips {it}"


def note_skipped_liveness(verdict: Verdict, skipped: Sequence[str]) -> Verdict:
    """Return a verdict with a note on the properties that are skipped, if there are any."""
    from quorate.verdict import Outcome
    from quorate.verdict.notes import gap_note

    if skipped and verdict.outcome is Outcome.NOTHING:
        raise usage_error("Q0713", f"`--no-liveness` skips all properties of `{verdict.instance}`", "remove the option")
    note = gap_note(f"not checked, because of `--no-liveness`: {', '.join(skipped)}")
    return replace(verdict, notes=(*verdict.notes, note)) if skipped else verdict
