"""The index of one spec: its diagnostics, and the meaning of each name in it and in its bases."""

import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import field, replace
from functools import cached_property, lru_cache, partial
from pathlib import Path

from quorate.language import types as t
from quorate.language.ir import Spec
from quorate.language.load import load_composed
from quorate.language.name_uses import Entity, NameUses
from quorate.language.syntax import tree as s
from quorate.language.syntax.compose import base_file, combine_parsed_files, source_with_bases
from quorate.language.syntax.parser import parse
from quorate.lsp.outline import OutlineEntry, outline
from quorate.source import Diagnostic, Source, Span, SpecError
from quorate.support.frozen import frozen_by_identity

CACHE_SIZE = 32
"""The number of syntax trees and of indexes that are kept."""

_NAMES = (s.Word, s.Name)

parse_cached = lru_cache(CACHE_SIZE)(parse)


@frozen_by_identity
class Index:
    """The index of a spec. `files` has its syntax tree, then those of its bases. `spec` is None if there are errors.

    `needed` has the sources of all these files, and of the specs that they use or refine.
    """

    files: tuple[s.File, ...]
    diagnostics: tuple[Diagnostic, ...]
    spec: Spec | None = None
    uses: NameUses = field(default_factory=NameUses)
    needed: tuple[Source, ...] = ()
    components: tuple[s.Component, ...] = ()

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
        files = (*(each.qualified for each in self.components), *reversed(self.files))
        declared = (entry for file in files for entry in outline(file))
        return tuple(self._resolve_owner(each) for entry in declared for each in entry.walk())

    def _resolve_owner(self, entry: OutlineEntry) -> OutlineEntry:
        """The entry, with its enum as the owner of a value that several enums have."""
        shared = self.uses.entities.get(entry.span) if entry.kind == "value" else None
        return entry if shared is None else replace(entry, entity=shared)

    @cached_property
    def declarations(self) -> dict[Entity, OutlineEntry]:
        return {entry.entity: entry for entry in self.entries if entry.entity is not None}

    @cached_property
    def occurrences(self) -> dict[Span, Entity]:
        """The entity of each name that is declared or used."""
        declared = {entry.span: entry.entity for entry in self.entries if entry.entity is not None}
        roles = {entry.span: Entity("name", entry.label.split()[-1]) for entry in self.entries if entry.kind == "role"}
        # The elaborator also resolves names that it has generated.
        written = {span: entity for span, entity in self.uses.entities.items() if _is_written(span, entity)}
        written = {span: entity for span, entity in written.items() if "." not in entity.name}
        found = written | roles | declared
        # A formula names a pause by the word on its line: a label, or the name of a procedure.
        pauses = {span: found[e.binder] for span, e in written.items() if e.binder in found}
        found |= {span: entity for span, entity in pauses.items() if _is_written(span, entity)}
        return found | dict((*self._refined_names(), *self._left_out_names(), *self._bound_names()))

    def _bound_names(self) -> Iterator[tuple[Span, Entity]]:
        """The types in the lines of components, which the elaborator does not see."""
        for component in self.components:
            alone = Index((component.alone,), ())
            for line in (line for line in component.item.lines if line.name.span not in self._constant_spans):
                yield from alone._link_external_use(line.name.span, Entity("name", line.name.text))
                yield line.value.span, Entity("name", line.value.span.text)

    @cached_property
    def _constant_spans(self) -> set[Span]:
        """The places where a line declares a constant of a component, by binding it."""
        return {entry.span for entry in self.entries if entry.kind == "define"}

    def _left_out_names(self) -> Iterator[tuple[Span, Entity]]:
        """The names after `without`. The elaborator does not see their declarations."""
        heads = (file.head.extends for file in self.files if file.head is not None and file.head.extends is not None)
        words = (each if isinstance(each, s.Word) else each.of for head in heads for each in head.left_out)
        for word in filter(None, words):
            *roles, name = _dotted_parts(word.span)
            yield from ((role, Entity("name", role.text)) for role in roles)
            meanings = (Entity("name", name.text, "".join(role.text for role in roles)), Entity("property", name.text))
            yield from ((name, entity) for entity in meanings if entity in self.declarations)

    @cached_property
    def abstracts(self) -> dict[str, Index]:
        """The declarations of the abstract spec of each refinement, by the name of the refinement."""
        read, found = partial(_find_source, self.needed), {}
        for item in self._refinements:
            with suppress(SpecError):
                sources = source_with_bases(read(base_file(item.abstract, item.span.source)), read)
                found[item.name.text] = Index(tuple(parse_cached(each)[0] for each in sources), (), needed=self.needed)
        return found

    @cached_property
    def _refinements(self) -> list[s.RefinementItem]:
        items = (item for file in reversed(self.files) for item in file.items)
        declared = (item.item if isinstance(item, s.ReplaceItem) else item for item in items)
        return [item for item in declared if isinstance(item, s.RefinementItem)]

    def _refined_names(self) -> Iterator[tuple[Span, Entity]]:
        """The names of abstract specs in mappings and in names of properties, such as `Log.Agreement`."""
        for item in self._refinements:
            if (abstract := self.abstracts.get(item.name.text)) is not None:
                for line in item.lines:
                    for word, owner in zip(line.target, ("", line.target[0].text), strict=False):
                        yield from abstract._link_external_use(word.span, Entity("name", word.text, owner))
                for span in (each.span.of_word(each.text) for each in s.walk(item.lines) if isinstance(each, _NAMES)):
                    if (copied := self.uses.entities.get(span)) is not None and copied not in self.declarations:
                        yield from abstract._link_external_use(span, copied)
        for span, entity in self.uses.entities.items():
            if entity.namespace == "property" and "." in entity.name and span.text == entity.name:
                first, *parts = _dotted_parts(span)
                yield first, Entity("property", first.text)
                abstract = self.abstracts.get(first.text)
                for part in parts:
                    if abstract is not None:
                        yield from abstract._link_external_use(part, Entity("property", part.text))
                        abstract = abstract.abstracts.get(part.text)

    def _link_external_use(self, use: Span, entity: Entity) -> Iterator[tuple[Span, Entity]]:
        """A use in another spec and the declaration in this one, with an entity that only these two specs share."""
        if (entry := self.declarations.get(entity)) is not None:
            yield from ((span, entity._replace(binder=entry.span)) for span in (use, entry.span))

    def name_at(self, line: int, column: int) -> tuple[Span, Entity] | None:
        """The name at a position of the spec, or directly before it. In `put_2`, the name is `put`."""
        names = self._names_by_line.get(line, ())
        return next(((span, entity) for span, entity in names if span.column <= column <= _end_of_word(span)), None)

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
    def _names_by_line(self) -> dict[int, list[tuple[Span, Entity]]]:
        found: dict[int, list[tuple[Span, Entity]]] = {}
        for span, entity in (*self.occurrences.items(), *self._base_references()):
            if span.source is self.source:
                found.setdefault(span.line, []).append((span, entity))
        return found

    def _base_references(self) -> Iterator[tuple[Span, Entity]]:
        """The names of files after `extends`, in components and in refinements, each with the spec in that file."""
        head = self.files[0].head
        heads = {Path(file.source.name).stem: file.head for file in self.files[1:]}
        for word in head.extends.bases if head is not None and head.extends is not None else ():
            if (base := heads.get(stem := Path(word.text).name)) is not None:
                yield word.span, Entity("spec", base.name.text, stem)
        for item in self._refinements:
            if (abstract := self.abstracts.get(item.name.text)) is not None and (base := abstract.files[0].head):
                yield item.abstract.span, Entity("spec", base.name.text, binder=base.name.span)
        for component in self.components:
            if base := component.alone.head:
                yield component.item.file.span, Entity("spec", base.name.text, binder=base.name.span)


def _is_written(span: Span, entity: Entity) -> bool:
    """Whether the span has the name of the entity. Within a component, it lacks the qualifier."""
    return f"::{entity.name}".endswith(f"::{span.text}")


def _end_of_word(name: Span) -> int:
    """The column after a name and its number, if it has one, as in `put_2`."""
    number = re.match(r"_\d+", name.source.line(name.end_line)[name.end_column - 1 :])
    return name.end_column + (number.end() if number else 0)


def _dotted_parts(name: Span) -> Iterator[Span]:
    """The words in a name with dots."""
    for word in re.finditer(r"\w+", name.text):
        yield replace(name, column=name.column + word.start(), end_column=name.column + word.end())


def _find_source(sources: tuple[Source, ...], name: str) -> Source:
    """The source with this name. Raises SpecError if there is none."""
    for source in sources:
        if source.name == name:
            return source
    raise SpecError([Diagnostic("Q0701", f"there is no file `{name}`")])


@lru_cache(CACHE_SIZE)
def index_of(sources: tuple[Source, ...], needed: tuple[Source, ...]) -> Index:
    """The index of the first source. The others are its bases, the nearest first. For `needed`, see `Index`."""
    results = [parse_cached(source) for source in sources]
    files = tuple(file for file, _ in results)
    uses = _deprecated_uses(files, needed)
    read, components = partial(_find_source, needed), tuple[s.Component, ...]()
    try:
        whole, problems = combine_parsed_files(results[::-1], read)
        components = whole.components
        loaded = load_composed(whole, problems, "declared", uses, read)
    except SpecError as error:
        return Index(files, error.diagnostics, None, uses, needed, components)
    return Index(files, loaded.warnings, loaded.written, uses, needed, components)


def _deprecated_uses(files: tuple[s.File, ...], needed: tuple[Source, ...]) -> NameUses:
    """The names in the `deprecated` lines of the first file, which the spec itself omits."""
    own, uses = files[0], NameUses()
    if any(isinstance(item, s.DeprecatedItem) for item in own.items):
        items = tuple(item.item if isinstance(item, s.DeprecatedItem) else item for item in own.items)
        with suppress(SpecError):
            read = partial(_find_source, needed)
            whole = combine_parsed_files([(file, ()) for file in (*files[:0:-1], replace(own, items=items))], read)
            load_composed(*whole, "declared", uses, read)
    for item in own.items:
        if isinstance(item, s.FormerNameItem):
            uses.record(item.present, "property")
    return uses
