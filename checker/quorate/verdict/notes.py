"""Notes that keep advice apart from facts. Advice is about the text of a spec, which a user of TLA+ does not have.

Verdicts and results have notes as texts. Such a text remembers its notes until it is stored in a file.
"""

from dataclasses import replace

from quorate.support.frozen import frozen


@frozen
class Note:
    """A `fact` that a check has found, and the `advice` that follows from it. Either can be empty.

    If the advice is to add an `assumption`, this is its formula. It `is_gap` if the verdict does not cover the fact.
    """

    fact: str
    advice: str = ""
    assumption: str = ""
    is_gap: bool = False


class _NoteText(str):
    notes: tuple[Note, ...]


def note_text(*parts: Note | str) -> str:
    """One text with these notes, and the notes of these texts: `fact; advice; fact`."""
    notes = tuple(note for part in parts for note in (notes_in(part) if isinstance(part, str) else (part,)))
    text = _NoteText("; ".join(clause for note in notes for clause in (note.fact, note.advice) if clause))
    text.notes = notes
    return text


def gap_note(fact: str) -> str:
    """The note about something that a verdict does not cover, which `Verdict.not_covered` then has."""
    return note_text(Note(fact, is_gap=True))


def is_gap_note(text: str) -> bool:
    return any(note.is_gap for note in notes_in(text))


def notes_in(text: str) -> tuple[Note, ...]:
    """The notes of a `note_text`. Any other text is one fact."""
    return text.notes if isinstance(text, _NoteText) else (Note(text),)


def prefix_fact(prefix: str, text: str) -> str:
    """The text with a prefix, which becomes part of its first fact."""
    first, *others = notes_in(text)
    return note_text(replace(first, fact=prefix + first.fact), *others)
