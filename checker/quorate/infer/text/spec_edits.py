"""Edits of a spec's own file that add and remove lemmas, and change the premises of `proof` lines.

A declaration of a base is changed by a `replace` in the spec's own file.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from collections.abc import Set as AbstractSet

from quorate.infer.text.formulas import INDENT, WIDTH, filled
from quorate.language import ir
from quorate.language.elaborate.steps import full_name
from quorate.language.syntax import tree as s
from quorate.language.syntax.compose import compose
from quorate.language.syntax.parser import parse
from quorate.source import Diagnostic, Edit, Source, Span, SpecError, edited
from quorate.support.frozen import frozen

_Key = tuple[str, str]  # a property, and a step or nothing


@frozen
class SpecEdits:
    """Edits that do not overlap, the text of each `proof` that they add or change, and the heads of those they drop."""

    edits: tuple[Edit, ...]
    proofs: tuple[str, ...]
    dropped: tuple[str, ...]


class SpecEditor:
    """Collects the changes of the `proof` lines of a spec from which some lemmas are `removed`."""

    def __init__(self, spec: ir.Spec, removed: AbstractSet[str]) -> None:
        self._source, self._removed = spec.source, removed
        self._all = compose(spec.source, {base.name: base for base in spec.bases}.__getitem__)[0].items
        self._own = parse(spec.source)[0].items
        self._added: dict[_Key, list[str]] = {}
        self._deleted: set[_Key] = set()

    def use(self, name: str, step: str, premises: Iterable[str]) -> None:
        """Add premises to a `proof`, which may be new. Without premises, delete it."""
        if names := list(premises):
            self._added.setdefault((name, step), []).extend(names)
        else:
            self._deleted.add((name, step))

    def result(self, lemmas: Sequence[str]) -> SpecEdits:
        """The edits, with these declarations added."""
        edits, gone, emptied = self._without_lemmas()
        new, shown, dropped = list[str](), list[str](), list[str]()
        added = dict(self._added)
        for item in (item for item in self._all if isinstance(item, s.ProofItem)):
            key = item.name.text, full_name(item.step) if item.step else ""
            old = [word.text for word in item.premises]
            kept = [] if key in self._deleted else [name for name in old if name not in gone]
            names = list(dict.fromkeys([*kept, *added.pop(key, [])]))
            if item.name.text in gone or (old and not names and not item.ranking):
                edits += self._without_proof(item)
                dropped += [] if item.name.text in gone else [_head(key)]
            elif names != list(dict.fromkeys(old)):
                changes = _with_premises(item, names)
                shown.append(_text_after(item.span, changes))
                if item.span.source is self._source:
                    edits += changes
                else:
                    shown[-1] = f"replace {shown[-1]}"
                    new.append(shown[-1])
        fresh = ["\n".join([f"proof {_head(key)}", *_from(names)]) for key, names in added.items()]
        edits += self._insertions([*emptied, *lemmas], [*new, *fresh])
        return SpecEdits(_merged(edits), (*shown, *fresh), tuple(dropped))

    def _without_lemmas(self) -> tuple[list[Edit], set[str], list[str]]:
        """The edits that remove lemmas, the names that then no longer exist, and new declarations.

        The proofs of a base can mention a lemma of that base, so it is replaced by one that claims nothing.
        """
        edits, gone, emptied = list[Edit](), set[str](), list[str]()
        for item in self._all:
            if isinstance(item, s.PropertyItem) and item.name is not None and item.name.text in self._removed:
                own = item.span.source is self._source
                edits += _commented_out(item.span) if own else []
                if own and item.span.column == 1:
                    gone.add(item.name.text)
                else:
                    emptied.append(f"replace lemma {item.name.text}\n{INDENT}true")
        return edits, gone, emptied

    def _without_proof(self, item: s.ProofItem) -> list[Edit]:
        if item.span.source is not self._source or item.span.column > 1:
            message = f"the inherited `proof {item.name.text}` cannot be removed"
            hint = "remove it from the base, or extend the base `without proof`"
            raise SpecError([Diagnostic("Q0715", message, item.name.span, hint)])
        return _commented_out(item.span)

    def _insertions(self, lemmas: Sequence[str], proofs: Sequence[str]) -> list[Edit]:
        """Lemmas follow the last lemma, or else all but the instances. Proofs follow these and the last proof."""
        items = [item.item if isinstance(item, s.ReplaceItem) else item for item in self._own]
        known = [item for item in items if isinstance(item, s.PropertyItem) and item.kind == "lemma"]
        before = (known or [item for item in items if not isinstance(item, s.InstanceItem)])[-1].span
        last = [before, *(i.span for i in items if isinstance(i, s.ProofItem) and i.span.line > before.line)][-1]
        places = ((before, lemmas), (last, proofs))
        return [Edit(_after(span), "".join(f"\n\n{text}" for text in texts)) for span, texts in places if texts]


def _head(key: _Key) -> str:
    return " by ".join(filter(None, key))


def _listed(names: Iterable[str]) -> list[str]:
    *others, last = dict.fromkeys(names)
    return [*(f"{name}," for name in others), last]


def _from(names: Iterable[str]) -> list[str]:
    return filled(_listed(names), f"{INDENT}from ", 2 * INDENT)


def _point(source: Source, line: int, column: int) -> Span:
    return Span(source, line, column, line, column)


def _after(span: Span) -> Span:
    """The end of a declaration, after the indented comments that follow it."""
    source, line = span.source, span.end_line
    while re.match(r"\s+#", source.line(line + 1)):
        line += 1
    return _point(source, line, len(source.line(line)) + 1)


def _commented_out(span: Span) -> list[Edit]:
    lines = range(span.line, span.end_line + 1)
    return [Edit(_point(span.source, line, 1), "# ") for line in lines if span.source.line(line).strip()]


def _with_premises(item: s.ProofItem, names: Sequence[str]) -> list[Edit]:
    """The edits that give a `proof` these premises. If it only gains some, the old ones stay as they are."""
    source, old = item.span.source, list(dict.fromkeys(word.text for word in item.premises))
    if not old:
        second = source.line(item.span.end_line)
        indent = second[: len(second) - len(second.lstrip())] or INDENT
        head = _point(source, item.span.line, len(source.line(item.span.line)) + 1)
        return [Edit(head, "\n" + "\n".join(filled(_listed(names), f"{indent}from ", indent + INDENT)))]
    first, last = item.premises[0].span, item.premises[-1].span
    row = source.line(first.line)
    later = row[: len(row) - len(row.lstrip())] + INDENT
    if list(names[: len(old)]) == old:
        width = min(WIDTH, last.end_column)
        text = "\n".join(filled(["", *_listed(names[len(old) :])], " " * width, later))[width:]
        return [Edit(_point(source, last.end_line, last.end_column), f",{text}")]
    comments = [found[0] for n in range(first.line, last.line) if (found := re.search("#.*", source.line(n)))]
    text = "\n".join(filled(_listed(names), " " * (first.column - 1), later)).lstrip()
    above = [Edit(_point(source, item.span.line, 1), f"{comment}\n") for comment in comments]
    return [*above, Edit(first.to(last), text)]


def _text_after(span: Span, edits: Sequence[Edit]) -> str:
    """The text of a declaration after edits within it."""
    source = span.source
    lines = edited(source, _merged(edits)).lines
    text = "\n".join(lines[span.line - 1 : len(lines) - (len(source.lines) - span.end_line)])
    return re.sub(r"(?m)^replace\s+", "", text)


def _merged(edits: Iterable[Edit]) -> tuple[Edit, ...]:
    """The edits in order of position. Those that touch become one, so that no editor can change their order."""
    found: list[Edit] = []
    for edit in sorted(edits, key=lambda edit: (edit.span.line, edit.span.column)):
        if found and (found[-1].span.end_line, found[-1].span.end_column) == (edit.span.line, edit.span.column):
            found[-1] = Edit(found[-1].span.to(edit.span), found[-1].text + edit.text)
        else:
            found.append(edit)
    return tuple(found)
