"""Loads a spec file: parses, composes, elaborates and checks it."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import replace
from functools import cached_property
from pathlib import Path
from typing import Literal

from quorate.language.analyses.evaluation_size import too_costly
from quorate.language.analyses.expanded_size import too_large
from quorate.language.elaborate.spec import elaborate, elaborate_expressions
from quorate.language.ir import Entries, Expr, OfSize, Refinement, Spec
from quorate.language.lint import warnings
from quorate.language.name_uses import NameUses
from quorate.language.passes.sparse_maps.selection import has_sparse_maps, rewrite_expression, with_sparse_maps
from quorate.language.refinement.abstract_specs import abstract_specs, not_inherited
from quorate.language.syntax.added_invariants import named_invariants, with_invariants
from quorate.language.syntax.compose import Reader, compose
from quorate.language.syntax.parser import parse, parse_expression, read_source
from quorate.language.syntax.tree import File
from quorate.language.syntax.two_readings import two_readings
from quorate.language.types import Type
from quorate.source import Diagnostic, Severity, Source, SpecError
from quorate.support.frozen import frozen


@frozen
class Loaded:
    """A spec without errors, and the warnings about it. In the spec as it is `written`, every map is total."""

    written: Spec
    warnings: tuple[Diagnostic, ...]

    @cached_property
    def spec(self) -> Spec:
        """The spec for exploration, with sparse maps."""
        return with_sparse_maps(self.written)

    def with_warnings(self, warnings: tuple[Diagnostic, ...]) -> Loaded:
        """A copy that shares the `spec`, which takes long to compute."""
        copy = Loaded(self.written, warnings)
        vars(copy)["spec"] = self.spec
        return copy

    @property
    def sources(self) -> tuple[Source, ...]:
        """The sources of the spec and of all specs that it extends or refines."""
        return (self.spec.source, *self.spec.bases)


def load(path: str | Path, network: Literal["declared", "set"] = "declared", invariants: Iterable[str] = ()) -> Loaded:
    """Read and check a spec file. Raises SpecError with all diagnostics if there are errors.

    For `network`, see `elaborate`, and for `invariants`, see `with_invariants`.
    """
    return load_source(with_invariants(read_source(path), invariants), network)


def load_source(source: Source, network: Literal["declared", "set"] = "declared", read: Reader = read_source) -> Loaded:
    """Like `load`, for a source already in memory. `read` returns the sources that it extends or refines."""
    return load_composed(*compose(source, read), network, read=read)


def load_composed(
    file: File,
    problems: tuple[Diagnostic, ...],
    network: Literal["declared", "set"],
    uses: NameUses | None = None,
    read: Reader = read_source,
    refining: tuple[Source, ...] = (),
) -> Loaded:
    """Like `load`, for the result of `compose`. The uses of names are recorded in `uses`, also if there are errors.

    `refining` has the specs whose refinements have led to this one.
    """
    path = (*refining, file.source)
    abstracts, unloaded = abstract_specs(
        file, path, read, lambda source: load_composed(*compose(source, read), "declared", None, read, path).written
    )
    syntax_errors = [each for each in problems if each.severity is Severity.ERROR]
    spec, errors = elaborate(file, network, uses, abstracts)
    errors += too_costly(spec) if spec is not None else ()
    if spec is None or syntax_errors or errors or unloaded:
        found = sorted({*syntax_errors, *errors}, key=lambda diagnostic: diagnostic.order)
        assert found or unloaded, "a part of the spec was left out without an error"
        raise SpecError((*unloaded, *(_with_extension(diagnostic, file) for diagnostic in found)))
    spec = replace(spec, oversized=too_large(spec))
    remarks = (*problems, *two_readings(file), *warnings(spec), *not_inherited(spec, abstracts))
    return Loaded(spec, tuple(warning for warning in remarks if _is_in(warning, file.source)))


def reload(spec: Spec, network: Literal["declared", "set"], text: str | None = None) -> Spec:
    """Loads a spec again from its sources, with another `network` or another text."""
    return reloaded(spec, network, text).spec


def reloaded(spec: Spec, network: Literal["declared", "set"], text: str | None = None) -> Loaded:
    """Like `reload`, with the spec as it is written."""
    texts = {source.name: source for source in spec.bases}
    source = spec.source if text is None else replace(spec.source, text=text)
    return load_source(source, network, texts.__getitem__)


def extended(spec: Spec, invariants: Iterable[str]) -> Loaded:
    """A loaded spec with more invariants. Raises SpecError."""
    return reloaded(replace(spec, source=with_invariants(spec.source, invariants)), "declared")


def requested_invariants(spec: Spec) -> frozenset[str]:
    """The properties that were added or named from outside the file. No success may leave one of them open."""
    added, named = spec.source.invariants, named_invariants(spec.source)
    return frozenset(p.name for p in spec.properties if p.name in named or p.span.source in added)


def as_written(spec: Spec) -> Spec:
    """A loaded spec with total maps in place of its sparse ones."""
    return reloaded(spec, "declared").written if has_sparse_maps(spec) else spec


def setting(spec: Spec, name: str, text: str) -> Expr | Entries | OfSize:
    """The value that the line `name = text` of an instance gives to a constant. Raises SpecError."""
    read = {source.name: source for source in spec.bases}.__getitem__
    unused = "_".join(["set", *(each.name for each in spec.instances)])
    own, problems = parse(Source("--set", f"spec Setting\ninstance {unused}\n    {name} = {' '.join(text.split())}\n"))
    file, _ = compose(spec.source, read)
    loaded = load_composed(replace(file, items=(*file.items, *own.items)), problems, "declared", read=read)
    return dict(loaded.written.instances[-1].constants)[name]


def abstract_of(spec: Spec, refinement: Refinement) -> Spec:
    """The abstract spec of a refinement, from the sources that the spec was loaded with."""
    texts = {source.name: source for source in spec.bases}
    return load_source(refinement.abstract, read=texts.__getitem__).written


def expressions_about(spec: Spec, sizes: Mapping[str, int]) -> Callable[[str | Source, Type | None], Expr]:
    """A function that reads expressions about an instance with these sizes, such as `a0.promised < 1`.

    It takes the text and the wanted type, or None for any type. It raises SpecError with all errors in the text.
    """
    texts = {source.name: source for source in spec.bases}
    file, _ = compose(spec.source, texts.__getitem__)
    elaborated = elaborate_expressions(file, sizes)

    def read(text: str | Source, wanted: Type | None) -> Expr:
        tree = parse_expression(Source("expression", text) if isinstance(text, str) else text)
        return rewrite_expression(spec, elaborated(tree, wanted))

    return read


def _is_in(diagnostic: Diagnostic, source: Source) -> bool:
    return diagnostic.span is None or diagnostic.span.source in (source, *source.invariants)


def _with_extension(diagnostic: Diagnostic, file: File) -> Diagnostic:
    """Adds a note to an error in a base: the error may be a consequence of the extension."""
    if _is_in(diagnostic, file.source) or file.head is None:
        return diagnostic
    note = ("the file is extended here", file.head.span)
    return replace(diagnostic, notes=(*diagnostic.notes, note))
