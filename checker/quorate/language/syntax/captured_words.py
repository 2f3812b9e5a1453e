"""Built-in words that a spec may also declare, such as `tail`. The declaration then takes over all their uses.

This can change a base, or a protocol from within its private proof, although nothing says `replace`.
"""

from collections.abc import Iterable, Iterator, Sequence

from quorate.language.syntax import tree as s
from quorate.language.syntax.inherited_proofs import private_proof_index
from quorate.language.syntax.visible_names import VisibleNames, declared_names
from quorate.source import Diagnostic, Severity

_TOLERATED = frozenset({"ahead", "keys", "merge", "positions", "queued", "updated"})
"""Specs of earlier releases may use these above the private proof that declares them, so that is only a warning.
`language.private_proofs` refuses the proof if the spec is also valid with the built-in word, and then differs."""

_WORDS = _TOLERATED | {"any", "copies", "head", "moved", "reaches", "restart", "subsets", "synced", "tail"}


def captured_word_diagnostics(files: Sequence[s.File], visible: VisibleNames) -> Iterator[Diagnostic]:
    """Reports the words that have another meaning in the whole spec than at their own place.

    `files` are those that the last one inherits. Its head gets the messages about its bases.
    """
    if _WORDS.isdisjoint(name.rpartition(".")[2] for name in visible.all_declared_names):
        return
    last, items = files[-1], [item for file in files for item in file.items]
    head = last.head.span if last.head is not None else None
    words = dict(declared_names(items))
    private = {name for file in files for name, _ in declared_names(file.items[private_proof_index(file) :])}
    reported: set[str] = set()
    for use, names in _built_in_word_uses(items, [item.name.text for item in items if isinstance(item, s.RoleItem)]):
        before = [name for name in names if visible.sees(use.span, name)]
        now = [name for name in names if name in words]
        if bool(before) == bool(now) or (name := (now or before)[0]) in reported:
            continue
        reported.add(name)
        notes = ((f"here it is the {'built-in' if now else 'declared'} one", use.span),)
        message = f"the declaration of `{use.text}` changes the meaning of this built-in word"
        if not now:
            message = f"`{use.text}` is not inherited, so a base gets the built-in word"
            hint = "inherit it, or declare it again"
            yield Diagnostic("Q0218", message, head or use.span, hint, notes, severity=Severity.WARNING)
            continue
        place = (words[name].span if words[name].span.source is last.source else head) or use.span
        if name not in private:
            yield Diagnostic("Q0817", f"{message} in a base", place, "rename it", notes)
        elif use.text in _TOLERATED:
            message += " above `private proof`"
            yield Diagnostic("Q0218", message, place, "rename it", notes, severity=Severity.WARNING)
        else:
            yield Diagnostic("Q0221", f"{message} above `private proof`", words[name].span, "rename it", notes)


def _built_in_word_uses(items: Iterable[s.Tree], roles: Sequence[str]) -> Iterator[tuple[s.Word | s.Name, list[str]]]:
    """The uses of the words, each with the qualified names of the declarations that it can mean."""
    for item in items:
        for tree in s.walk(item):
            match tree:
                case s.Name(_, "any"):
                    yield tree, ["any", *(f"{role}.any" for role in _role_of(item))]
                case s.Apply(_, word) if word.text in _WORDS:
                    yield word, [word.text, *(f"{role}.{word.text}" for role in _role_of(item))]
                case s.HandlerItem(_, word) if word.text in _WORDS:
                    yield word, [word.text]
                case s.Method(_, _, s.Word(text="reaches" | "queued") as word) | s.Dot(
                    _, _, s.Word(text="moved") as word
                ):
                    yield from ((word, [f"{role}.{word.text}"]) for role in roles)


def _role_of(item: s.Tree) -> list[str]:
    """The role whose members the declaration can name without a node, if there is one."""
    match item:
        case s.ReplaceItem(_, new):
            return _role_of(new)
        case s.RoleItem(_, name):
            return [name.text]
        case s.AfterItem(target=(role, _, *_)) | s.FairItem(target=(role, _, *_)) | s.ProofItem(step=(role, _, *_)):
            return [role.text]
        case _:
            return []
