"""The change of a spec's text that adds lemmas, as a value: the edits, and the spec that results from them."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import field, replace
from difflib import SequenceMatcher

from quorate.infer.text.formulas import ClauseText, format_clause
from quorate.infer.text.implications import to_implication
from quorate.infer.text.lemma_names import lemma_name
from quorate.infer.text.naming_style import NamingStyle
from quorate.infer.text.spec_edits import SpecEditor, SpecEdits
from quorate.language import ir
from quorate.language.load import reload
from quorate.source import Edit, Span, edited
from quorate.support.frozen import frozen
from quorate.verdict.repair import NewLemma


@frozen
class Premises:
    """`proof NAME [by ACTION] from NAMES`. A number stands for the lemma with the new clause of this index.

    If the spec has this line, the names are added to it. Without names, the line is deleted.
    """

    name: str | int
    names: tuple[str | int, ...]
    action: str = ""


@frozen
class Patch(SpecEdits):
    """A spec after `edits` of its own file."""

    spec: ir.Spec = field(repr=False)
    names: tuple[str, ...]
    """For each new clause, the name of its lemma."""
    lemmas: tuple[NewLemma, ...]

    @property
    def text(self) -> str:
        return self.spec.source.text


def make_patch(
    spec: ir.Spec, clauses: Sequence[ir.Expr], proofs: Sequence[Premises] = (), removed: Sequence[str] = ()
) -> Patch:
    """The spec with lemmas for these closed formulas, with these `proof` lines, and without the `removed` lemmas.

    Only the spec's own file changes. What is removed becomes a comment, so that no text of the user is lost. Raises
    SpecError (Q0715) if a `proof` of a base must be deleted.
    """
    style = NamingStyle(spec)
    implications = [to_implication(style, clause) for clause in clauses]
    texts = [format_clause(style, each) for each in implications]
    names, lemmas = [""] * len(clauses), list[NewLemma]()
    taken = {word for source in (spec.source, *spec.bases) for word in re.findall(r"\w+", source.text)}
    for group in _group_by_premises(texts, {line.name for line in proofs if isinstance(line.name, int)}):
        name = lemma_name(spec, [implications[i] for i in group], taken)
        taken.add(name)
        for i in group:
            names[i] = name
        lines = [line for text in _join_conclusions([texts[i] for i in group]) for line in text.lines()]
        lemmas.append(NewLemma(name, "\n".join([f"lemma {name}", *lines])))

    def resolved(name: str | int) -> str:
        return name if isinstance(name, str) else names[name]

    editor = SpecEditor(spec, frozenset(removed))
    families = {action.qualified: action.family_name for action in spec.actions}
    for line in proofs:
        editor.update_proof(resolved(line.name), families.get(line.action, line.action), map(resolved, line.names))
    result = editor.build_edits([lemma.text for lemma in lemmas])
    new = reload(spec, "declared", edited(spec.source, result.edits).text)
    return Patch(result.edits, result.proofs, result.dropped, result.new_proofs, new, tuple(names), tuple(lemmas))


def with_liveness_proofs(spec: ir.Spec, name: str, bodies: Iterable[Sequence[str]]) -> Patch:
    """The spec in which the clauses of a liveness property have proofs with these lines. Raises SpecError."""
    editor = SpecEditor(spec, frozenset())
    editor.replace_proof(name, bodies)
    result = editor.build_edits(())
    new = reload(spec, "declared", edited(spec.source, result.edits).text)
    return Patch(result.edits, result.proofs, result.dropped, result.new_proofs, new, (), ())


def chain_patches(spec: ir.Spec, patches: Sequence[Patch]) -> Patch:
    """One patch of the spec for several, of which each changes the result of the one before it."""
    old, new = spec.source.lines, patches[-1].spec.source.lines
    edits = []
    for tag, first, last, start, stop in SequenceMatcher(None, old[1:], new[1:], autojunk=False).get_opcodes():
        if tag != "equal":  # each line comes with the line break before it
            span = Span(spec.source, first + 1, len(old[first]) + 1, last + 1, len(old[last]) + 1)
            edits.append(Edit(span, "".join(f"\n{line}" for line in new[start + 1 : stop + 1])))
    return Patch(
        tuple(edits),
        tuple(text for patch in patches for text in patch.proofs),
        tuple(head for patch in patches for head in patch.dropped),
        sum(patch.new_proofs for patch in patches),
        patches[-1].spec,
        tuple(name for patch in patches for name in patch.names),
        tuple(lemma for patch in patches for lemma in patch.lemmas),
    )


def _group_by_premises(texts: Sequence[ClauseText], alone: set[int]) -> Iterable[list[int]]:
    """The indexes of the clauses with equal premises. A clause with a `proof` of its own stays `alone`."""
    groups: dict[object, list[int]] = {}
    for i, text in enumerate(texts):
        groups.setdefault(i if i in alone else text.premises or text, []).append(i)
    return groups.values()


def _join_conclusions(texts: Sequence[ClauseText]) -> list[ClauseText]:
    """`P => A and B` for `P => A` and `P => B`. A conclusion that extends to the right keeps its own line."""
    found: dict[object, ClauseText] = {}
    for text in dict.fromkeys(texts):
        conjunction = len(text.conclusions) == 1 or text.connective == "and"
        simple = conjunction and not re.search(r":|\b(if|by)\b", text.conclusions[-1])
        key = text.head if simple else text
        if (known := found.get(key)) is not None:
            text = replace(
                known, conclusions=tuple(dict.fromkeys(known.conclusions + text.conclusions)), connective="and"
            )
        found[key] = text
    return list(found.values())
