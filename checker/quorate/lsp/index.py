"""The index of one spec: its diagnostics, and the meaning of each name in it and in its bases."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import field
from functools import cached_property, lru_cache
from pathlib import Path

from quorate.language import types as t
from quorate.language.ir import Spec
from quorate.language.load import load_composed
from quorate.language.name_uses import Entity, NameUses
from quorate.language.syntax import tree as s
from quorate.language.syntax.compose import combine
from quorate.language.syntax.parser import parse
from quorate.lsp.outline import OutlineEntry, flattened, outline
from quorate.source import Diagnostic, Source, Span, SpecError
from quorate.support.frozen import frozen_by_identity

CACHED = 32
"""The number of syntax trees and of indexes that are kept."""

parsed = lru_cache(CACHED)(parse)


@frozen_by_identity
class Index:
    """`files` has the syntax tree of the spec, followed by those of its bases. `spec` is None if there are errors."""

    files: tuple[s.File, ...]
    diagnostics: tuple[Diagnostic, ...]
    spec: Spec | None = None
    uses: NameUses = field(default_factory=NameUses)

    @property
    def source(self) -> Source:
        return self.files[0].source

    @property
    def sources(self) -> tuple[Source, ...]:
        return tuple(file.source for file in self.files)

    @cached_property
    def outline(self) -> tuple[OutlineEntry, ...]:
        return outline(self.files[0])

    @cached_property
    def entries(self) -> tuple[OutlineEntry, ...]:
        """The declarations and members of all files. A replacement comes after the declaration that it replaces."""
        return tuple(entry for file in reversed(self.files) for entry in flattened(outline(file)))

    @cached_property
    def declarations(self) -> dict[Entity, OutlineEntry]:
        return {entry.entity: entry for entry in self.entries if entry.entity is not None}

    @cached_property
    def occurrences(self) -> dict[Span, Entity]:
        """The entity of each name that is declared or used."""
        declared = {entry.span: entry.entity for entry in self.entries if entry.entity is not None}
        roles = {entry.span: Entity("name", entry.span.text) for entry in self.entries if entry.kind == "role"}
        # The elaborator also resolves names that it has generated.
        written = {span: entity for span, entity in self.uses.entities.items() if span.text == entity.name}
        return written | roles | declared

    def at(self, line: int, column: int) -> tuple[Span, Entity] | None:
        """The name at a position of the spec, or directly before it."""
        names = self._by_line.get(line, ())
        return next(((span, entity) for span, entity in names if span.column <= column <= span.end_column), None)

    def definition(self, entity: Entity) -> Span | None:
        """The declaration of an entity. For a generated one, such as `m.from` or `a0`, that of its owner."""
        if entity.binder is not None:
            return entity.binder
        entry = self.declarations.get(entity) or self.declarations.get(Entity("name", entity.owner))
        return entry.span if entry is not None else None

    def signature(self, entity: Entity) -> str:
        """The head of the declaration of an entity, with its type."""
        entry, type_ = self.declarations.get(entity), self.uses.types.get(entity)
        typed = f": {t.show(type_)}" if type_ is not None else ""
        if entry is None:
            return entity.name + typed
        return entry.signature + (typed if entry.kind == "define" else "")

    @cached_property
    def _by_line(self) -> dict[int, list[tuple[Span, Entity]]]:
        found: dict[int, list[tuple[Span, Entity]]] = {}
        for span, entity in (*self.occurrences.items(), *self._bases()):
            if span.source is self.source:
                found.setdefault(span.line, []).append((span, entity))
        return found

    def _bases(self) -> Iterator[tuple[Span, Entity]]:
        """The names of files after `extends`, each with the spec in that file."""
        head = self.files[0].head
        heads = {Path(file.source.name).stem: file.head for file in self.files[1:]}
        for word in head.extends.bases if head is not None and head.extends is not None else ():
            if (base := heads.get(stem := Path(word.text).name)) is not None:
                yield word.span, Entity("spec", base.name.text, stem)


@lru_cache(CACHED)
def index_of(sources: tuple[Source, ...]) -> Index:
    """The index of the first source. The others are its bases, the nearest first."""
    results, uses = [parsed(source) for source in sources], NameUses()
    files = tuple(file for file, _ in results)
    try:
        loaded = load_composed(*combine(results[::-1]), "declared", uses)
    except SpecError as error:
        return Index(files, error.diagnostics, None, uses)
    return Index(files, loaded.warnings, loaded.spec, uses)
