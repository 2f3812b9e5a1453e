"""Built-in words that a spec may also declare, such as `tail`. The declaration then takes over all their uses.

That can change a base, or a protocol from within its private proof, although nothing says `replace`.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from quorate.language.syntax import tree as s
from quorate.language.syntax.inherited_proofs import private_from
from quorate.language.syntax.visible_names import declared
from quorate.source import Diagnostic, Severity

_WORDS = frozenset({"any", "copies", "head", "moved", "reaches", "restart", "subsets", "synced", "tail"})


def captures(files: Sequence[s.File], head: s.Extends | None) -> Iterator[Diagnostic]:
    """Reports the declarations that take over a word from an earlier file, or from above `private proof`.

    `head` is that of the last file. It gets the warnings about its bases, which would not be shown at their own place.
    """
    if _WORDS.isdisjoint(word.text for file in files for word in declared(file.items)):
        return
    uses: dict[str, s.Word | s.Name] = {}
    known: set[str] = set()
    for file in files:
        start = private_from(file)
        for items, is_private in ((file.items[:start], False), (file.items[start:], True)):
            names = {word.text: word for word in declared(items) if word.text in _WORDS - known}
            for word in (word for word in names.values() if word.text in uses):
                notes = (("here it is the built-in one", uses[word.text].span),)
                message = f"the declaration of `{word.text}` changes the meaning of this built-in word"
                if is_private:
                    yield Diagnostic("Q0221", f"{message} above `private proof`", word.span, "rename it", notes)
                else:
                    where = word.span if file is files[-1] or head is None else head.span
                    yield Diagnostic(
                        "Q0218", f"{message} in a base", where, "rename it", notes, severity=Severity.WARNING
                    )
            known |= names.keys()
            uses = {word.text: word for word in _used(items) if word.text in _WORDS - known} | uses


def _used(items: tuple[s.Declaration, ...]) -> Iterator[s.Word | s.Name]:
    for tree in s.walk(items):
        match tree:
            case s.Name(_, "any"):
                yield tree
            case s.Apply(_, word) | s.HandlerItem(_, word) | s.Method(_, _, word):
                yield word
            case s.Dot(_, _, word) if word.text == "moved":
                yield word
