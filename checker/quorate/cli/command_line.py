"""The arguments of the running command, with changes, for advice that can be pasted."""

import sys
from collections.abc import Collection, Sequence

import click


def current_arguments() -> list[str]:
    """The arguments after `quorate`."""
    return list(click.get_current_context().obj or sys.argv[1:])


def arguments_with(*words: str, without: Collection[str] = ()) -> list[str]:
    """The arguments with more options, and `without` some options and their values."""
    return edit_arguments(current_arguments(), words, without)


def edit_arguments(whole: Sequence[str], words: Sequence[str] = (), without: Collection[str] = ()) -> list[str]:
    """Like `arguments_with`, for these arguments."""
    end = whole.index("--") if "--" in whole else len(whole)
    pairs = zip(["", *whole], whole[:end], strict=False)
    kept = [word for before, word in pairs if before not in without and word.partition("=")[0] not in without]
    return [*kept, *words, *whole[end:]]
