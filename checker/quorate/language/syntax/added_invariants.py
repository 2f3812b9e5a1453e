"""Invariants from outside a file (`--invariant`), which become its last declarations.

They belong to the `Source` of the spec, so an engine that loads the spec again cannot lose them.
"""

import re
import shlex
from collections.abc import Container, Iterable
from dataclasses import replace
from itertools import combinations, count

from quorate.language.element_names import element_position, element_prefixes
from quorate.language.syntax import tree as s
from quorate.language.syntax.parser import parse_expression
from quorate.source import Diagnostic, Source, Span, SpecError


def with_invariants(source: Source, texts: Iterable[str]) -> Source:
    """The source with more invariants. Each text is a formula, or the name of an invariant or lemma of the spec."""
    added = (Source("--invariant", text.strip(), host=source) for text in texts)
    return replace(source, invariants=(*source.invariants, *added))


def named_invariants(source: Source) -> set[str]:
    """The added invariants that are only a name."""
    return {formula.text for formula in map(parse_expression, source.invariants) if isinstance(formula, s.Name)}


def declare_invariants(file: s.File) -> s.File:
    """A composed file with the invariants of its source, which all of its instances check. Raises SpecError."""
    added, sees = file.source.invariants, file.sees
    if not added:
        return file
    assert sees is not None, "the file is not composed"
    unedited = added[0].host or file.source  # a repair can mention the new names, and must not change them
    used = {word for source in (unedited, *file.bases, *added) for word in re.findall(r"\w+", source.text)}
    unused = (name for n in count(1) if (name := f"Invariant{n}") not in used)
    items, names = list(file.items), []
    for formula in map(parse_expression, added):
        if isinstance(formula, s.Name) and _names_declared_invariant(formula, file):
            names.append(s.Word(formula.span, formula.text))
        else:
            names.append(s.Word(formula.span, next(unused)))
            items.append(s.PropertyItem(formula.span, "invariant", names[-1], (formula,)))
    last = len(file.source.lines) + 1
    end = Span(file.source, last, 1, last, 1)
    return replace(
        file,
        items=tuple(_add_check_line(item, tuple(names)) for item in items),
        sees=lambda place, name: sees(end if place.source in added else place, name),
    )


def quantifier_hint(added: Source, sorts: Iterable[str], declared: Container[str]) -> str:
    """The hint for an added invariant that names elements: the same formula about any distinct elements."""
    trees = list(s.walk(parse_expression(added)))
    bound = {tree.text for tree in trees if isinstance(tree, s.Word)}
    free = sorted({tree.text for tree in trees if isinstance(tree, s.Name) and tree.text not in declared} - bound)
    sort_of = {
        n: sort
        for sort, prefix in element_prefixes(sorts).items()
        for n in free
        if element_position(n, prefix) is not None
    }
    reason = "an invariant cannot name an element, because symmetry and proofs treat all elements of a sort alike"
    if not sort_of:
        return f"{reason}; use a quantifier"
    binders = ", ".join(f"{name} in {sort}" for name, sort in sort_of.items())
    distinct = " and ".join(f"{a} != {b}" for a, b in combinations(sort_of, 2) if sort_of[a] == sort_of[b])
    text = " ".join(added.text.split())
    formula = f"forall {binders}: " + (f"{distinct} => ({text})" if distinct else text)
    return f"{reason}; state it for each one: `--invariant {shlex.quote(formula)}`"


def _names_declared_invariant(name: s.Name, file: s.File) -> bool:
    """Whether the name is that of an invariant or lemma. Raises SpecError (Q0744) for another kind of property."""
    after_steps = list(s.walk(tuple(item for item in s.walk(file.items) if isinstance(item, s.AfterItem))))
    for item in s.walk(file.items):
        match item:
            case s.AssertStatement(name=s.Word(_, text)) if text == name.text and item not in after_steps:
                message = f"`{text}` is an assertion of a step, which is always checked"
                raise SpecError([Diagnostic("Q0744", message, name.span, f"remove `--invariant {text}`")])
            case s.PropertyItem(kind="invariant" | "lemma", name=word) | s.AssertStatement(name=word):
                if word is not None and word.text == name.text:
                    return True
            case s.PropertyItem(name=s.Word() as word) | s.LivenessItem(name=word) if word.text == name.text:
                message = f"the property `{name.text}` is not an invariant or a lemma"
                hint = "write a condition on one state, or name the property in the `check` line of the instance"
                raise SpecError([Diagnostic("Q0744", message, name.span, hint, (("it is declared here", word.span),))])
    return False


def _add_check_line(item: s.Declaration, names: tuple[s.Word, ...]) -> s.Declaration:
    if isinstance(item, s.InstanceItem) and any(isinstance(line, s.CheckLine) for line in item.lines):
        return replace(item, lines=(*item.lines, s.CheckLine(names[0].span, names)))
    return item
