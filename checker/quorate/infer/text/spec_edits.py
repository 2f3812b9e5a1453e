"""Edits of a spec's own file that add and remove lemmas, and change the premises of `proof` lines.

A declaration of a base is changed by a `replace` in the spec's own file.
"""

import re
from collections.abc import Iterable, Sequence
from collections.abc import Set as AbstractSet

from quorate.infer.text.formulas import INDENT, fill_lines
from quorate.language import ir
from quorate.language.elaborate.steps import qualified_step_name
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
    new_proofs: int
    """How many of the `proofs` are new."""


class SpecEditor:
    """Collects the changes of the `proof` lines of a spec from which some lemmas are `removed`."""

    def __init__(self, spec: ir.Spec, removed: AbstractSet[str]) -> None:
        self._source, self._removed = spec.source, removed
        self._all = compose(spec.source, {base.name: base for base in spec.bases}.__getitem__)[0].items
        self._own = parse(spec.source)[0].items
        self._stepless = {p.name for p in spec.properties if p.asserted} | {p.name for p in spec.liveness}
        """The properties whose `proof` covers steps without naming one."""
        self._added: dict[_Key, list[str]] = {}
        self._deleted: set[_Key] = set()
        self._written: list[str] = []

    def replace_proof(self, name: str, bodies: Iterable[Sequence[str]]) -> None:
        """Give a liveness property a `proof` with each of these bodies, in place of those that it has."""
        self._deleted.add((name, ""))
        self._written += ("\n".join([f"proof {name}", *lines]) for lines in bodies)

    def update_proof(self, name: str, step: str, premises: Iterable[str]) -> None:
        """Add premises to the `proof` that covers a step, or to a new one. Without premises, delete it."""
        if names := list(premises):
            written = {_key(item) for item in self._all if isinstance(item, s.ProofItem)} - self._deleted
            keys = [(name, step), (name, s.EVERY_STEP), *([(name, "")] if name in self._stepless else [])]
            self._added.setdefault(next(filter(written.__contains__, keys), keys[0]), []).extend(names)
        else:
            self._deleted.add((name, step))

    def build_edits(self, lemmas: Sequence[str]) -> SpecEdits:
        """The edits, with these declarations added."""
        edits, gone, emptied = self._without_lemmas()
        new, shown, dropped = list[str](), list[str](), list[str]()
        added = dict(self._added)
        for item in (item for item in self._all if isinstance(item, s.ProofItem)):
            key = _key(item)
            kept = [] if key in self._deleted else [p for p in item.premises if p.name.text not in gone]
            whole = {premise.name.text for premise in kept if premise.arguments is None}
            more = [name for name in dict.fromkeys(added.pop(key, [])) if name not in whole]
            rest = key not in self._deleted and (item.unfolded or item.induction or item.ranking)
            if item.name.text in gone or not (kept or more or rest):
                edits += self._without_proof(item)
                dropped += [] if item.name.text in gone else [_head(key)]
            elif more or len(kept) < len(item.premises):
                same = len(kept) == len(item.premises)
                changes = (
                    [_append_premises(item, more)]
                    if same
                    else _rewrite_proof(item, [*(p.span.text for p in kept), *more])
                )
                shown.append(_text_after(item.span, changes))
                if item.span.source is self._source:
                    edits += changes
                else:
                    shown[-1] = f"replace {shown[-1]}"
                    new.append(shown[-1])
        fresh = ["\n".join([f"proof {_head(key)}", *_from_lines(names)]) for key, names in added.items()]
        fresh += self._written
        edits += self._insertions([*emptied, *lemmas], [*new, *fresh])
        return SpecEdits(_merge_edits(edits), (*shown, *fresh), tuple(dropped), len(fresh))

    def _without_lemmas(self) -> tuple[list[Edit], set[str], list[str]]:
        """The edits that remove lemmas, the names that then no longer exist, and new declarations.

        The proofs of a base can mention a lemma of that base, so it is replaced by one that claims nothing.
        """
        edits, gone, emptied = list[Edit](), set[str](), list[str]()
        for item in self._all:
            if isinstance(item, s.PropertyItem) and item.name is not None and item.name.text in self._removed:
                own = item.span.source is self._source
                edits += _comment_out(item.span) if own else []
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
        return _comment_out(item.span)

    def _insertions(self, lemmas: Sequence[str], proofs: Sequence[str]) -> list[Edit]:
        """The edits that add lemmas after the last lemma or non-instance, and proofs after these and the last proof."""
        items = [item.item if isinstance(item, s.ReplaceItem) else item for item in self._own]
        private = [i for i, item in enumerate(items) if isinstance(item, s.PrivateProofItem)]
        items = items[min(private, default=0) :]  # a lemma above that line could not mention what is below it
        known: list[s.Tree] = [item for item in items if isinstance(item, s.PropertyItem) and item.kind == "lemma"]
        before = (known or [item for item in items if not isinstance(item, s.InstanceItem)])[-1].span
        last = [before, *(i.span for i in items if isinstance(i, s.ProofItem) and i.span.line > before.line)][-1]
        places = ((before, lemmas), (last, proofs))
        return [
            Edit(_end_of_declaration(span), "".join(f"\n\n{text}" for text in texts)) for span, texts in places if texts
        ]


def _key(item: s.ProofItem) -> _Key:
    return item.name.text, qualified_step_name(item.step) if item.step else ""


def _head(key: _Key) -> str:
    return " by ".join(filter(None, key))


def _with_commas(names: Iterable[str]) -> list[str]:
    *others, last = dict.fromkeys(names)
    return [*(f"{name}," for name in others), last]


def _from_lines(names: Iterable[str]) -> list[str]:
    return fill_lines(_with_commas(names), f"{INDENT}from ", 2 * INDENT)


def _point(source: Source, line: int, column: int) -> Span:
    return Span(source, line, column, line, column)


def _end_of_declaration(span: Span) -> Span:
    """The end of a declaration, after the indented comments that follow it."""
    source, line = span.source, span.end_line
    while re.match(r"\s+#", source.line(line + 1)):
        line += 1
    return _point(source, line, len(source.line(line)) + 1)


def _comment_out(span: Span) -> list[Edit]:
    lines = range(span.line, span.end_line + 1)
    return [Edit(_point(span.source, line, 1), "# ") for line in lines if span.source.line(line).strip()]


def _indentation(line: str) -> str:
    return line[: len(line) - len(line.lstrip())]


def _append_premises(item: s.ProofItem, names: Sequence[str]) -> Edit:
    """The edit that adds premises after the last one."""
    source, span = item.span.source, item.span
    if not item.premises:
        indent = _indentation(source.line(span.end_line)) or INDENT
        return Edit(
            _end_of_declaration(span),
            "\n" + "\n".join(fill_lines(_with_commas(names), f"{indent}from ", indent + INDENT)),
        )
    first, last = item.premises[0].span, item.premises[-1].span
    later = _indentation(source.line(first.line)) + INDENT
    text = "\n".join(fill_lines(["", *_with_commas(names)], " " * last.end_column, later))[last.end_column :]
    return Edit(_point(source, last.end_line, last.end_column), f",{text}")


def _rewrite_proof(item: s.ProofItem, premises: Sequence[str]) -> list[Edit]:
    """The edits that write a `proof` again with other premises. The comments within it move above it."""
    source, span = item.span.source, item.span
    names = f"({', '.join(word.text for word in item.names)})" if item.names else ""
    lines = [f"proof {_head(_key(item))}{names}", *(_from_lines(premises) if premises else ())]
    for keyword, words in (("unfolding", item.unfolded), ("induction on", item.induction)):
        lines += [f"{INDENT}{keyword} {', '.join(word.text for word in words)}"] if words else []
    lines += [INDENT + line.span.text for line in item.ranking]
    comments = (re.search("#.*", source.line(number)) for number in range(span.line, span.end_line))
    above = [Edit(_point(source, span.line, 1), f"{found[0]}\n") for found in comments if found]
    return [*above, Edit(span, "\n".join(lines))]


def _text_after(span: Span, edits: Sequence[Edit]) -> str:
    """The text of a declaration after edits within it."""
    source = span.source
    lines = edited(source, _merge_edits(edits)).lines
    text = "\n".join(lines[span.line - 1 : len(lines) - (len(source.lines) - span.end_line)])
    return re.sub(r"(?m)^replace\s+", "", text)


def _merge_edits(edits: Iterable[Edit]) -> tuple[Edit, ...]:
    """The edits in order of position. Those that touch become one, so that no editor can change their order."""
    found: list[Edit] = []
    for edit in sorted(edits, key=lambda edit: (edit.span.line, edit.span.column)):
        if found and (found[-1].span.end_line, found[-1].span.end_column) == (edit.span.line, edit.span.column):
            found[-1] = Edit(found[-1].span.to(edit.span), found[-1].text + edit.text)
        else:
            found.append(edit)
    return tuple(found)
