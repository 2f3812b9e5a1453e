"""The specs at one moment: the texts in the editor, and otherwise the files on disk."""

import os
from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import field
from functools import lru_cache
from pathlib import Path

from quorate.language.syntax import tree as s
from quorate.language.syntax.compose import base_file, source_with_bases, with_named_files
from quorate.language.syntax.parser import parse_head, parse_named_files, read_source, source_of
from quorate.lsp.index import Index, index_of, parse_cached
from quorate.lsp.modules import ModuleIndex, index_module, is_of_tla
from quorate.source import Diagnostic, Source, SpecError, has_spec_suffix
from quorate.support.frozen import frozen

_shared = lru_cache(256)(Source)
"""The same object for the same name and text. Sources are compared by identity, also as keys of caches."""

_head = lru_cache(256)(parse_head)
_named_files = lru_cache(256)(parse_named_files)


@frozen
class Workspace:
    """The current specs. `texts` has the open documents by name: the absolute path of a file, or else a URI."""

    texts: Mapping[str, str] = field(default_factory=dict)

    def with_text(self, name: str, text: str) -> Workspace:
        return Workspace({**self.texts, name: text})

    def without_text(self, name: str) -> Workspace:
        return Workspace({other: text for other, text in self.texts.items() if other != name})

    def read(self, name: str) -> Source:
        """The current text of a spec. Raises SpecError if it cannot be read."""
        if name in self.texts:
            return _shared(name, source_of(name, self.texts[name].encode(errors="replace")).text)
        if not os.path.isabs(name) or not os.path.isfile(name):  # reading from a pipe would block
            raise SpecError([Diagnostic("Q0701", f"there is no file `{name}`")])
        return _shared(name, read_source(name).text)

    def any_index(self, name: str) -> Index | ModuleIndex:
        """The index of a spec, a module or a configuration."""
        return index_module(name, self.texts) if is_of_tla(name) else self.index(name)

    def index(self, name: str) -> Index:
        """The index of a spec. If the spec or a base cannot be read, the index has that error."""
        try:
            source = self.read(name)
        except SpecError as error:
            return Index((s.File(Source(name, ""), ()),), error.diagnostics)
        try:
            sources = source_with_bases(source, self.read)
            return index_of(sources, with_named_files(sources, self.read))
        except SpecError as error:
            file, problems = parse_cached(source)
            return Index((file,), (*error.diagnostics, *problems))

    def with_extensions(self, names: Iterable[str]) -> set[str]:
        """These specs, and all that extend, use or refine one of them, directly or not."""
        found: set[str] = set()
        bases: dict[str, set[str]] = {}
        more = set(names)
        while more:
            found |= more
            for directory in {Path(name).parent for name in more if os.path.isabs(name)}:
                bases |= {name: self._bases(name) for name in self._specs_near(directory) - bases.keys()}
            more = {name for name, own in bases.items() if own & found} - found
        return found

    def _specs_near(self, directory: Path) -> set[str]:
        """The specs that can extend one in this directory: those in it, and in its subdirectories."""
        found = self._specs_in(directory)
        with suppress(OSError):
            found.update(*map(self._specs_in, directory.iterdir()))
        return found

    def _specs_in(self, directory: Path) -> set[str]:
        found = {name for name in self.texts if Path(name).parent == directory}
        with suppress(OSError):
            found |= {str(path) for path in directory.iterdir() if has_spec_suffix(path)}
        return found

    def _bases(self, name: str) -> set[str]:
        try:
            head = _head(source := self.read(name))
        except SpecError:
            return set()
        words = head.extends.bases if head is not None and head.extends is not None else ()
        return {base_file(word, source) for word in (*words, *_named_files(source))}
