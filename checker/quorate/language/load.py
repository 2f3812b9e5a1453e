"""Loads a spec file: parses, composes, elaborates and checks it."""

from collections import deque
from collections.abc import Callable, Iterable, Mapping
from dataclasses import replace
from functools import cached_property
from pathlib import Path
from typing import Literal

from quorate.language.analyses.evaluation_size import evaluation_size_errors
from quorate.language.analyses.expanded_size import expanded_size_errors
from quorate.language.elaborate.spec import elaborate, make_expression_elaborator
from quorate.language.ir import Entries, Expr, OfSize, Refinement, Spec
from quorate.language.lint import lint_warnings
from quorate.language.misread import merged_message_errors, shadowed_member_errors
from quorate.language.name_uses import NameUses
from quorate.language.passes.sparse_maps.selection import has_sparse_maps, rewrite_expression, with_sparse_maps
from quorate.language.refinement.abstract_specs import load_abstract_specs, unchecked_liveness_errors
from quorate.language.syntax.added_invariants import named_invariants, with_invariants
from quorate.language.syntax.ambiguous_words import ambiguous_word_errors
from quorate.language.syntax.components import hint_bound_type, note_use
from quorate.language.syntax.compose import Reader, compose
from quorate.language.syntax.parser import parse, parse_expression, read_source
from quorate.language.syntax.tree import File
from quorate.language.types import Type
from quorate.source import Diagnostic, Severity, Source, SpecError
from quorate.support.frozen import frozen

_RECENT_TRANSLATIONS = deque[Spec](maxlen=4)
"""The latest translations of modules for proofs, as they are written. They are large, and read no other file."""


@frozen
class LoadedSpec:
    """A spec without errors, and the warnings about it. In the spec as it is `written`, every map is total."""

    written: Spec
    warnings: tuple[Diagnostic, ...]

    @cached_property
    def spec(self) -> Spec:
        """The spec for exploration, with sparse maps."""
        return with_sparse_maps(self.written)

    @property
    def sources(self) -> tuple[Source, ...]:
        """The sources of the spec and of all specs that it extends, uses or refines."""
        return (self.spec.source, *self.spec.bases)


def load(
    path: str | Path, network: Literal["declared", "set"] = "declared", invariants: Iterable[str] = ()
) -> LoadedSpec:
    """Read and check a spec file. Raises SpecError with all diagnostics if there are errors.

    For `network`, see `elaborate`, and for `invariants`, see `with_invariants`.
    """
    return load_source(with_invariants(read_source(path), invariants), network)


def load_source(
    source: Source, network: Literal["declared", "set"] = "declared", read: Reader = read_source
) -> LoadedSpec:
    """Like `load`, for a source already in memory. `read` returns the sources that it extends or refines."""
    loaded = load_composed(*compose(source, read), network, read=read)
    if source.is_for_proof and network == "declared":
        _RECENT_TRANSLATIONS.append(loaded.written)
    return loaded


def load_composed(
    file: File,
    problems: tuple[Diagnostic, ...],
    network: Literal["declared", "set"],
    uses: NameUses | None = None,
    read: Reader = read_source,
    refining: tuple[Source, ...] = (),
) -> LoadedSpec:
    """Like `load`, for the result of `compose`. The uses of names are recorded in `uses`, also if there are errors.

    `refining` has the specs whose refinements have led to this one.
    """
    path = (*refining, file.source)
    for component in {each.alone.source.name: each for each in file.components}.values():
        try:
            load_composed(component.alone, (), "declared", None, read, path)
        except SpecError as error:
            raise SpecError(note_use(error.diagnostics, component.item)) from None
    abstracts, unloaded = load_abstract_specs(
        file, path, read, lambda source: load_composed(*compose(source, read), "declared", None, read, path).written
    )
    syntax_errors = [each for each in problems if each.severity is Severity.ERROR]
    spec, errors = elaborate(file, network, uses, abstracts)
    errors += evaluation_size_errors(spec) if spec is not None else ()
    if spec is not None and not (syntax_errors or errors or unloaded):
        errors = (
            *ambiguous_word_errors(file),
            *shadowed_member_errors(spec),
            *merged_message_errors(spec),
            *unchecked_liveness_errors(spec, abstracts),
        )
    if spec is None or syntax_errors or errors or unloaded:
        hinted = {hint_bound_type(error, file.components) for error in (*syntax_errors, *errors)}
        own_errors = sorted(hinted, key=lambda diagnostic: diagnostic.order)
        assert own_errors or unloaded, "a part of the spec was left out without an error"
        raise SpecError((*unloaded, *(_with_extension_note(diagnostic, file) for diagnostic in own_errors)))
    spec = replace(spec, oversized=expanded_size_errors(spec))
    all_warnings = (*problems, *lint_warnings(spec))
    return LoadedSpec(spec, tuple(warning for warning in all_warnings if _is_in_source(warning, file.source)))


def reload(spec: Spec, network: Literal["declared", "set"], text: str | None = None) -> Spec:
    """Loads a spec again from its sources, with another `network` or another text."""
    return reload_with_warnings(spec, network, text).spec


def reload_with_warnings(spec: Spec, network: Literal["declared", "set"], text: str | None = None) -> LoadedSpec:
    """Like `reload`, but return the whole result of loading, which also has the spec as it is written."""
    texts = {source.name: source for source in spec.bases}
    source = spec.source if text is None else replace(spec.source, text=text)
    return load_source(source, network, texts.__getitem__)


def reload_with_invariants(spec: Spec, invariants: Iterable[str]) -> LoadedSpec:
    """A loaded spec with more invariants. Raises SpecError."""
    return reload_with_warnings(replace(spec, source=with_invariants(spec.source, invariants)), "declared")


def requested_invariants(spec: Spec) -> frozenset[str]:
    """The properties that were added or named from outside the file. No success may leave one of them open."""
    added, named = spec.source.invariants, named_invariants(spec.source)
    return frozenset(p.name for p in spec.properties if p.name in named or p.span.source in added)


def with_total_maps(spec: Spec) -> Spec:
    """A loaded spec with total maps in place of its sparse ones."""
    if not has_sparse_maps(spec):
        return spec
    recent = (each for each in _RECENT_TRANSLATIONS.copy() if each.source is spec.source)
    return next(recent, None) or reload_with_warnings(spec, "declared").written


def parse_constant_value(spec: Spec, name: str, text: str) -> Expr | Entries | OfSize:
    """The value that the line `name = text` of an instance gives to a constant. Raises SpecError."""
    read = {source.name: source for source in spec.bases}.__getitem__
    unused = "_".join(["set", *(each.name for each in spec.instances)])
    own, problems = parse(Source("--set", f"spec Setting\ninstance {unused}\n    {name} = {' '.join(text.split())}\n"))
    file, _ = compose(spec.source, read)
    loaded = load_composed(replace(file, items=(*file.items, *own.items)), problems, "declared", read=read)
    return dict(loaded.written.instances[-1].constants)[name]


def load_abstract_spec(spec: Spec, refinement: Refinement) -> Spec:
    """The abstract spec of a refinement, from the sources that the spec was loaded with."""
    texts = {source.name: source for source in spec.bases}
    return load_source(refinement.abstract, read=texts.__getitem__).written


def make_expression_reader(spec: Spec, sizes: Mapping[str, int]) -> Callable[[str | Source, Type | None], Expr]:
    """A function that reads expressions about an instance with these sizes, such as `a0.promised < 1`.

    It takes the text and the wanted type, or None for any type. It raises SpecError with all errors in the text.
    """
    texts = {source.name: source for source in spec.bases}
    file, _ = compose(spec.source, texts.__getitem__)
    elaborated = make_expression_elaborator(file, sizes)

    def read(text: str | Source, wanted: Type | None) -> Expr:
        tree = parse_expression(Source("expression", text) if isinstance(text, str) else text)
        return rewrite_expression(spec, elaborated(tree, wanted))

    return read


def _is_in_source(diagnostic: Diagnostic, source: Source) -> bool:
    return diagnostic.span is None or diagnostic.span.source in (source, *source.invariants)


def _with_extension_note(diagnostic: Diagnostic, file: File) -> Diagnostic:
    """Adds a note to an error in a base or a component: the error may be a consequence of its use."""
    qualifier = diagnostic.span.source.qualifier if diagnostic.span is not None else ""
    for component in file.components:
        if qualifier.startswith(f"{component.item.name.text}::"):
            diagnostic = note_use([diagnostic], component.item)[0]
            if component.item.span.source is file.source:
                return diagnostic
    if _is_in_source(diagnostic, file.source) or file.head is None:
        return diagnostic
    note = ("the file is extended here", file.head.span)
    return replace(diagnostic, notes=(*diagnostic.notes, note))
