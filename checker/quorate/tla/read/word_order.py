"""The order in which TLC sorts strings and model values, which decides the value of a `CHOOSE`.

TLC gives each word a rank when it first reads it. It reads the values of the configuration, then the parser's own
words, then the tokens of each module in the order of loading. Last come the strings of each module, after those of the
modules that it imports.
"""

import json
import re
from collections.abc import Iterator, Mapping
from dataclasses import replace
from functools import cache
from importlib.resources import files
from typing import Any, NamedTuple

from quorate.tla.read.configuration import Configuration
from quorate.tla.read.lexical import STRING
from quorate.tla.read.module_words import ModuleWords, read_words
from quorate.tla.read.modules import Modules
from quorate.tla.values.forms import Order, WordOrder

TRACE_MODULE = "_TLCTrace"
"""TLC adds it to the root's `EXTENDS`, unless it runs with `-noGenerateSpecTE`. That can change the ranks."""

_PARSER_WORDS = ("STRING", "FALSE", "TRUE", "BOOLEAN", "SUBSET", "UNION", "DOMAIN", "ENABLED", "UNCHANGED")
PLAIN_WORD = re.compile(
    r"(?!N_|Formal_|NewParam|Token |Not a node|LAMBDA|null(?:ODN|OpArg|LabelNode))(?:\w[\w .,:/-]*)?", re.ASCII
)
"""Matches the words whose rank can be known. The ranks of symbols and of SANY's internal names are not recorded."""

_LAZY_UNION = re.compile(r"\bUNION\b(?!\s*\{)|\bUNION\s*\{[^:]*(?:\\in\b|∈)|\bFlattenSet\b")
"""A union whose operand is not plainly a list of sets or `{e : x \\in S}`. TLC may not sort its elements."""

_WORDS = {WordOrder.TLC: "words.json", WordOrder.EARLIER_TLC: "earlier_words.json"}
"""The files with the words of TLC's library: at the pinned commits, and in an earlier version that users still have."""


def choose_order(modules: Modules, config: Configuration, kind: WordOrder, root: str | None = None) -> Order:
    return text_order(modules, config) if kind is WordOrder.TEXT else tlc_order(modules, config, root, kind)


def tlc_order(
    modules: Modules, config: Configuration, root: str | None = None, kind: WordOrder = WordOrder.TLC
) -> Order:
    """Return the order of TLC with `-noGenerateSpecTE`. Its `other_ranks` are those that TLC can have instead.

    `root`: the module that TLC is started with, if that is not the root of `modules`. The words that TLC does not read
    from there come last.
    """

    def rank(library: Mapping[str, Any], *added_modules: str) -> dict[str, bool]:
        ranks = _Loader(modules, root or modules.root.name, library).rank_words(config, *added_modules)
        later = _Loader(modules, modules.root.name, library).rank_words(config) if root else {}
        return ranks | {word: False for word in later if word not in ranks}

    own, other = (_read_data(file) for _, file in sorted(_WORDS.items(), key=lambda item: item[0] is not kind))
    ranks, completed = rank(own), {**own, **other}
    others = [
        {word: place for place, (word, is_known) in enumerate(each.items(), 1) if is_known}
        for each in (rank(own, TRACE_MODULE), rank(completed), rank(completed, TRACE_MODULE))
    ]
    known = (word for word, is_known in ranks.items() if is_known and all(word in each for each in others))
    other_ranks = {word: tuple(each[word] for each in others) for word in known}
    code = "\n".join(module.text.code for module in modules.by_name.values() if not module.in_library)
    has_lazy_unions, has_k_subsets = bool(_LAZY_UNION.search(code)), bool(re.search(r"\bkSubset\b", code))
    return Order(ranks, other_ranks, has_lazy_unions=has_lazy_unions, has_k_subsets=has_k_subsets, kind=kind)


def text_order(modules: Modules, config: Configuration) -> Order:
    """Return the legacy order, in which words rank by their first occurrence in the configuration and the modules.

    A search on disk that an earlier release began must keep this order. `library/former_words.json` has the words of
    that release's library.
    """
    library = _read_data("former_words.json")
    texts = (library.get(name, "") if x.in_library else x.text.code for name, x in modules.by_name.items())
    return Order(word.strip('"') for text in (config.code, *texts) for word in re.findall(rf"{STRING}|\w+", text))


def _recorded_words(library: Mapping[str, Any], name: str) -> ModuleWords | None:
    """Return the words of a module in the jar of TLC or of the CommunityModules.

    The `library` has the result of `read_words` for each, with only the plain strings.
    `python -m tests.tla.recorded_words` writes it.
    """
    if (entry := library.get(name)) is None:
        return None
    extends, instances, tokens = ((*entry[key].split(),) for key in ("extends", "instances", "tokens"))
    return ModuleWords(extends, instances, tokens, (*entry["strings"],))


@cache
def _read_data(name: str) -> Mapping[str, Any]:
    data: Mapping[str, Any] = json.loads((files("quorate.tla") / "library" / name).read_text(encoding="utf-8"))
    return data


class _Import(NamedTuple):
    """The module `importer` extends or instantiates the module `name`."""

    importer: str
    name: str
    is_instance: bool


class _Loader:
    """Simulates the order in which SANY, the parser of TLC, loads the files of a model."""

    def __init__(self, modules: Modules, root: str, library: Mapping[str, Any]) -> None:
        self._modules, self._root, self._library = modules, root, library
        self._words: dict[str, ModuleWords] = {}
        self._file_of: dict[str, str] = {}
        self._unknown: set[str] = set()
        self._read_file(self._root)

    def rank_words(self, config: Configuration, *added_modules: str) -> dict[str, bool]:
        """Return the words in their order, each with whether its rank is known."""
        root = self._words[self._root]
        self._words[self._root] = replace(root, extends=(*root.extends, *added_modules))
        imports = self._resolve_imports()
        ranks = dict.fromkeys(config.words, True)
        is_complete = True

        def add(words: tuple[str, ...], unordered: tuple[str, ...] = ()) -> None:
            for word in words:
                if word not in ranks:
                    ranks[word] = is_complete and word not in unordered and bool(PLAIN_WORD.fullmatch(word))

        add(_PARSER_WORDS)
        for name in dict.fromkeys([self._root, *(imported.name for imported in imports)]):
            is_complete &= name not in self._unknown
            add(self._words[name].tokens)
        for name in self._order_of_analysis(self._root, imports, set()):
            add(self._words[name].strings, self._words[name].unordered)
        return ranks

    def _read_file(self, name: str) -> None:
        if name in self._words:
            return
        module = self._modules.find_users_module(name)
        words = read_words(module) if module else _recorded_words(self._library, name)
        if words is None or (module is None and self._modules.has_users_file(name)):
            self._unknown.add(name)
        todo = [(name, words or ModuleWords())]
        for inner_name, inner in todo:  # the list grows
            self._words[inner_name], self._file_of[inner_name] = inner, name
            todo += inner.nested

    def _resolve_imports(self) -> list[_Import]:
        """Return the imports in the order in which they are resolved. Each `EXTENDS` goes before any `INSTANCE`."""
        resolved: dict[_Import, None] = {}
        while True:
            reachable = [*self._reachable_imports(self._root, resolved, set())]
            missing = [imported for imported in reachable if imported not in resolved]
            if not missing:
                return [*resolved]
            first = min(missing, key=lambda imported: imported.is_instance)
            resolved[first] = None
            self._read_file(first.name)

    def _reachable_imports(self, name: str, resolved: Mapping[_Import, None], seen: set[str]) -> Iterator[_Import]:
        """Yield the imports of a module, then those of each module that it has loaded or contains."""
        if name in seen:
            return
        seen.add(name)
        words = self._words[name]
        imports = [_Import(name, other, False) for other in words.extends]
        imports += (_Import(name, other, True) for other in words.instances)
        yield from imports
        for other in (*(imported.name for imported in imports if imported in resolved), *dict(words.nested)):
            yield from self._reachable_imports(other, resolved, seen)

    def _order_of_analysis(self, file: str, imports: list[_Import], seen: set[str]) -> Iterator[str]:
        """Yield the files that a file extends, then those that it instantiates, and then the file."""
        if file in seen:
            return
        seen.add(file)
        direct = (imported for imported in imports if self._file_of[imported.importer] == file)
        for imported in sorted(direct, key=lambda imported: imported.is_instance):
            yield from self._order_of_analysis(self._file_of[imported.name], imports, seen)
        yield file
