"""Finds and loads the abstract specs that the refinements of a file name."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from os.path import abspath
from pathlib import Path

from quorate.language import ir
from quorate.language.analyses.expanded_size import require_expandable
from quorate.language.syntax import tree as s
from quorate.language.syntax.compose import Reader, base_file
from quorate.source import Diagnostic, Risky, Source, SpecError
from quorate.support.nesting import stack_limit


def load_abstract_specs(
    file: s.File, refining: Sequence[Source], read: Reader, load: Callable[[Source], ir.Spec]
) -> tuple[dict[str, ir.Spec], tuple[Diagnostic, ...]]:
    """The abstract spec of each refinement by its name, and the errors of those that cannot be loaded.

    `refining` has the source of the file, after those whose refinements have led to it.
    """
    found: dict[str, ir.Spec] = {}
    errors: list[Diagnostic] = []
    for item in file.items:
        if isinstance(item, s.RefinementItem):
            try:
                found.setdefault(item.name.text, _load_abstract_spec(item.abstract, refining, read, load))
            except SpecError as error:
                errors += error.diagnostics
    return found, tuple(errors)


def _load_abstract_spec(
    word: s.Word, refining: Sequence[Source], read: Reader, load: Callable[[Source], ir.Spec]
) -> ir.Spec:
    name = base_file(word, word.span.source)
    if abspath(name) in (abspath(source.name) for source in refining):
        around = " refines ".join(f"`{Path(source.name).stem}`" for source in refining)
        hint: str = Risky(f"{around} refines `{word.text}`: remove one of these refinements")
        raise SpecError([Diagnostic("Q0460", f"`{word.text}` refines itself", word.span, hint)])
    try:
        source = read(name)
    except SpecError as error:
        hint = f"the abstract spec must be the file `{name}`: its path starts at the directory of this spec"
        if (first := error.diagnostics[0]).code == "Q0703":
            hint = first.hint or hint
        messages = (f"`{word.text}` cannot be refined: {each.message}" for each in error.diagnostics)
        raise SpecError([Diagnostic("Q0460", message, word.span, hint) for message in messages]) from None
    try:
        require_expandable(abstract := load(source))
        return abstract
    except RecursionError:
        if len(refining) > 1:
            raise
        message = f"the chain of refinements is too long: {stack_limit()}"
        raise SpecError([Diagnostic("Q0460", message, word.span, "refine a later spec of it directly")]) from None
    except SpecError as error:
        note = ("the file is refined here", word.span)
        raise SpecError([replace(each, notes=(*each.notes, note)) for each in error.diagnostics]) from None


def unchecked_liveness_errors(spec: ir.Spec, abstracts: Mapping[str, ir.Spec]) -> Iterator[Diagnostic]:
    """Yield an error for each liveness property of an abstract spec that is neither inherited nor stated again."""
    stated = {p.name for p in spec.liveness}
    for refinement in spec.refinements:
        for p in abstracts[refinement.name].liveness:
            if p.name not in refinement.inherited and (name := p.name.rpartition(".")[2]) not in stated:
                message = f"`{p.name}` of the abstract spec cannot be checked: it names steps, or needs ghost state"
                hint = f"state it in this spec as `liveness {name}`"
                yield Diagnostic("Q0815", message, refinement.span, hint, (("it is declared here", p.span),))
