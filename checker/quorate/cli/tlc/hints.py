"""Adapts advice that was written for `quorate check` to the options of `quorate tlc`."""

import re

_SPELLINGS = {"`--config`": "`-config`", "`--library DIR`": "`-DTLA-Library=DIR`"}
_OPTION_OF_CHECK = re.compile(r"`--(?!algorithm|fair)[a-z]")  # those two begin an algorithm in PlusCal
_BEFORE_CLAUSE = re.compile(r"(?=; |, or )")


def adapt_advice(text: str) -> str:
    """Return a hint or a note with TLC's spelling of options, and without the clauses about options that TLC lacks."""
    for option, spelling in _SPELLINGS.items():
        text = text.replace(option, spelling)
    kept = "".join(clause for clause in _BEFORE_CLAUSE.split(text) if not _OPTION_OF_CHECK.search(clause))
    return re.sub(r"^[;,] (or )?", "", kept)
