"""The check that a private proof changes neither the protocol nor a property: a file means the same without it.

It elaborates a file again, so it is made before a proof, and not each time that a file is loaded.
"""

from dataclasses import replace
from functools import lru_cache
from pathlib import Path

from quorate.language import ir
from quorate.language.analyses.meaning import meaning_differences
from quorate.language.load import load_composed, load_source
from quorate.language.syntax import tree as s
from quorate.language.syntax.compose import Reader, combine_parsed_files, parse_base, source_with_bases
from quorate.language.syntax.inherited_proofs import private_proof_index, without_private_proof, without_proof
from quorate.language.syntax.parser import parse_head
from quorate.source import Diagnostic, Source, Span, SpecError


def check_private_proofs(spec: ir.Spec) -> None:
    """Raises SpecError (Q0221) if a private proof in the spec, or in what it builds on, changes a meaning."""
    sources = (spec.source, *spec.bases)
    texts = tuple((source.name, source.text) for source in sources)
    abstracts = [refinement.abstract for refinement in spec.refinements]
    for source in sources if any(map(_inherits_proof, sources)) else (spec.source, *abstracts):
        if "private" in source.text and (problem := _changed_meaning_error(source.name, texts)):
            raise SpecError([problem])


def _inherits_proof(source: Source) -> bool:
    head = parse_head(source)
    return head is not None and head.extends is not None and head.extends.with_proof is not None


@lru_cache(maxsize=32)
def _changed_meaning_error(name: str, texts: tuple[tuple[str, str], ...]) -> Diagnostic | None:
    """The error for what the private proof in this file changes, if anything. `texts` has the files by their names."""
    read = {path: Source(path, text) for path, text in texts}.__getitem__
    source = read(name)
    file, _ = parse_base(name, source.text)
    private = file.items[private_proof_index(file) :]
    if not private:
        return None
    start = private[0].span
    try:
        public = _load_empty_extension(file, read)
    except SpecError:
        try:
            public = _load_without_private_proof(file, read)
        except SpecError as error:
            notes = tuple((each.message, each.span) for each in error.diagnostics[:1] if each.span is not None)
            message = "the spec is incomplete without its private proof"
            return Diagnostic("Q0221", message, start, "move what it needs above `private proof`", notes)
    changes = list(
        meaning_differences(_keep_only_private_lemmas(load_source(source, read=read).written, start), public)
    )
    below = ((what, span) for what, spans in changes for span in spans if _is_below(span, start))
    for what, span in (*below, *((what, start) for what, _ in changes)):
        notes = () if span is start else (("the proof begins here", start),)
        hint = "the protocol or a property depends on it: move the change above `private proof`"
        return Diagnostic("Q0221", f"a private proof cannot change {what}", span, hint, notes)
    return None


def _keep_only_private_lemmas(spec: ir.Spec, start: Span) -> ir.Spec:
    """The spec without instances, and with only the lemmas and proofs below the line `private proof`."""
    return replace(
        spec,
        properties=tuple(p for p in spec.properties if p.kind != "lemma" or _is_below(p.span, start)),
        proofs=tuple(p for p in spec.proofs if _is_below(p.span, start)),
        step_proofs=tuple(p for p in spec.step_proofs if _is_below(p.span, start)),
        rankings=tuple(r for r in spec.rankings if _is_below(r.span, start)),
        instances=(),
    )


def _is_below(span: Span, line: Span) -> bool:
    return span.source.name == line.source.name and span.line > line.line


def _load_empty_extension(file: s.File, read: Reader) -> ir.Spec:
    """The spec that an extension of the file is, if it adds nothing."""
    path, head = Path(file.source.name), file.head
    assert head is not None
    extends = s.Extends(head.span, (s.Word(head.name.span, path.stem),))
    empty = s.File(Source(str(path.with_name(f"+{path.name}")), ""), (replace(head, extends=extends),))
    return _load_combined_files([*_parse_bases(file, read), file, empty], read)


def _load_without_private_proof(file: s.File, read: Reader) -> ir.Spec:
    """The spec without its private proof, except for the new declarations that the other lines name."""
    bases = _parse_bases(file, read)
    return _load_combined_files([*bases, without_private_proof(file, bases)], read)


def _parse_bases(file: s.File, read: Reader) -> list[s.File]:
    return [parse_base(base.name, base.text)[0] for base in reversed(source_with_bases(file.source, read)[1:])]


def _load_combined_files(files: list[s.File], read: Reader) -> ir.Spec:
    whole, problems = combine_parsed_files([(file, ()) for file in files], read)
    return load_composed(without_proof(whole), problems, "declared", read=read).written
