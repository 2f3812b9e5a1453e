"""The arguments of the running command, with changes, for advice that can be pasted."""

from __future__ import annotations

import sys
from collections.abc import Collection

import click


def given() -> list[str]:
    """The arguments after `quorate`."""
    return list(click.get_current_context().obj or sys.argv[1:])


def adding(*words: str, without: Collection[str] = ()) -> list[str]:
    """The arguments with more options, and `without` some options and their values."""
    whole = given()
    end = whole.index("--") if "--" in whole else len(whole)
    pairs = zip(["", *whole], whole[:end], strict=False)
    kept = [word for before, word in pairs if before not in without and word.partition("=")[0] not in without]
    return [*kept, *words, *whole[end:]]
