"""Finds and parses modules: the user's files, and the `library/` with the standard and community modules."""

import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cache
from importlib.resources import files
from importlib.resources.abc import Traversable
from pathlib import Path

from tree_sitter import Node

from quorate.files import may_be_file
from quorate.source import Source, Span, SpecError
from quorate.support.frozen import frozen_by_identity
from quorate.tla.errors import BadModule, MissingModule, TooLarge, Unsupported
from quorate.tla.pluscal.loading import read_module
from quorate.tla.pluscal.mismatch import Mismatch
from quorate.tla.pluscal.origins import Origins, span_in_code
from quorate.tla.pluscal.reading import AlgorithmNames, Reading, UntranslatedAlgorithm
from quorate.tla.read import toolbox
from quorate.tla.read.lexical import Text, module_starts, read_source, separate_comments
from quorate.tla.read.long_forms import continues_chain, distinct_parts
from quorate.tla.read.nesting import MAX_CHAIN_LENGTH, MAX_TREE_DEPTH, check_nesting
from quorate.tla.read.one_line import on_one_line
from quorate.tla.read.parsing import locate_byte, parse_code
from quorate.tla.read.precedence import misread_prefix, precedence_conflict

_STANDARD_MODULES = frozenset({"Naturals", "Integers", "Sequences", "FiniteSets", "TLC", "TLAPS"})
"""TLC does not use the definitions in a user's copy of these modules."""
_PARTLY_BUILT_IN = frozenset({"Reals", "Bags", "TLCExt"})
OF_APALACHE = frozenset({"Apalache", "Variants"})
"""TLC has neither a copy of these modules of the library nor Java code for them, so a user's copy is used as it is."""

_WITHOUT_OPERATORS = {
    "Integers": "Naturals",
    **dict.fromkeys(("Naturals", "Reals", "Sequences", "TLAPS"), "Integers"),
    **dict.fromkeys(("NaturalsInduction", "WellFoundedInduction"), "Integers"),
    **dict.fromkeys(("Randomization", "Json", "CSV", "SVG", "GraphViz", "Toolbox"), "Integers"),
    **dict.fromkeys(("Statistics", "ShiViz", "HTML", "CBOR", "DifferentialEquations"), "Integers"),
    **dict.fromkeys(("FiniteSetTheorems", "FunctionTheorems"), "Functions, FiniteSets"),
    **{f"{base}Theorems": base for base in ("FiniteSetsExt", "SequencesExt", "Bags")},
    "GraphTheorems": "Graphs",
    "QuorumTheorems": "Quorum, Integers, FiniteSets",
    "FoldsTheorems": "Folds, FiniteSets",
    "SequenceTheorems": "Sequences, Functions, FiniteSets",
}
"""The modules that need no file, because their operators are built in, only for proofs, or not supported.

Each is read as an empty module that extends the modules in its value.
"""

PROOF_NODE_TYPES = frozenset({"terminal_proof", "non_terminal_proof", "use_or_hide"})


@frozen_by_identity
class Module:
    """The syntax tree of a module, without comments.

    `added_lines`: the number of lines before the source in the parsed code, such as the header around an expression.
    `origins`: maps the places in a translation of PlusCal to those in its algorithm.
    `mismatch`: how the translation in the file differs from its algorithm, if it does.
    `names`: the names that the translation of the algorithm generates or changes.
    `termination`: the place of the PlusCal option `termination`, if the algorithm has it.
    `untranslated`: an algorithm without a marked translation in the file.
    """

    name: str
    text: Text
    node: Node
    in_library: bool
    added_lines: int = 0
    origins: Origins | None = None
    mismatch: Mismatch | None = None
    names: AlgorithmNames | None = None
    termination: Span | None = None
    untranslated: UntranslatedAlgorithm | None = None

    @property
    def is_nested(self) -> bool:
        return self.node.parent is not None and self.node.parent.type == "module"

    @property
    def is_in_java(self) -> bool:
        """Whether it is in TLC's library. A call of its operators is a value, and is never expanded as an action."""
        return self.in_library and self.name not in OF_APALACHE

    def contains(self, span: Span) -> bool:
        span = span_in_code(span)
        (first, _), (last, _) = (locate_byte(self.text.code, byte) for byte in self.node.byte_range)
        return first < span.line + self.added_lines <= last + 1 and span.source is self.text.source

    def byte_offset(self, line: int, column: int) -> int:
        """Return the number of bytes in its code before a place of its source."""
        *before, last_line = _encoded_lines(self.text.code)[: line + self.added_lines]
        return sum(map(len, before)) + len(before) + len(last_line.decode()[: column - 1].encode())

    def span(self, node: Node) -> Span:
        """Return the place of a node in the source, or in the algorithm if the node comes from PlusCal."""
        line, column = locate_byte(self.text.code, node.start_byte)
        end_line, end_column = locate_byte(self.text.code, node.end_byte)
        source, first = self.text.source, 1 - self.added_lines
        start, end = (line + first, column + 1), (end_line + first, end_column + 1)
        if self.added_lines:
            start, end = (
                min(max(point, (1, 1)), (len(source.lines), len(source.lines[-1]) + 1)) for point in (start, end)
            )
        span = Span(source, *start, *end)
        return self.origins.locate(span) if self.origins else span


class Modules:
    """The `root` module, and all that it uses, by name. Raises SpecError if one is missing or invalid.

    `libraries`: further directories with modules.
    `translated`: the names of the modules whose PlusCal algorithm is translated in memory.
    `retranslate`: also translate each algorithm whose file has a different translation.
    `prefers_copies`: for a model of the Toolbox, read the copies in its folder first, as TLC does. Otherwise a copy is
    read only if there is no other module of its name.
    """

    def __init__(
        self,
        path: str,
        libraries: Sequence[str] = (),
        *,
        retranslate: bool = False,
        translated: Sequence[str] = (),
        prefers_copies: bool = False,
    ) -> None:
        self._path, self._retranslate, self._translated = path, retranslate, translated
        self.untranslated: dict[Module, UntranslatedAlgorithm] = {}
        self._requested_names: dict[Module, str] = {}
        self._libraries, self._prefers_copies = libraries, prefers_copies
        self.directories = [Path(path).parent, *map(Path, libraries)]
        if not prefers_copies and (edited := toolbox.spec_directory(path)):
            self.directories = [edited, *map(Path, libraries), Path(path).parent]
        self.by_name: dict[str, Module] = {}
        self._added: list[Module] = []
        self._bases: dict[Module, frozenset[Module]] = {}
        self.used_by_library: set[Module] = set()
        """The user's modules that the library extends, and those that they use. TLC's library may not export them."""
        self.root = self._add_file(read_source(path), Path(path).stem, in_library=False)
        self._load_imports(self.root, (self.root.name,))

    def with_translations(self, modules: Iterable[Module]) -> Modules:
        """Read all again, and also translate the algorithms of these modules."""
        translated = [*self._translated, *(self._requested_names[module] for module in modules)]
        return self._read_again(translated, retranslate=self._retranslate)

    def with_algorithms(self) -> Modules:
        """Read all again, with the algorithms in place of stale translations."""
        return self._read_again(self._translated, retranslate=True)

    def _read_again(self, translated: Sequence[str], *, retranslate: bool) -> Modules:
        return Modules(
            self._path,
            self._libraries,
            retranslate=retranslate,
            translated=translated,
            prefers_copies=self._prefers_copies,
        )

    @property
    def local_instances(self) -> list[Span]:
        """Each unnamed `LOCAL INSTANCE` in the user's modules."""
        users_modules = (module for module in self.by_name.values() if not module.in_library)
        instances = (
            (module, node) for module in users_modules for node in _nodes_outside_proofs(module.node, "instance")
        )
        return [
            module.span(node) for module, node in instances if node.parent and node.parent.type == "local_definition"
        ]

    def has_users_file(self, name: str) -> bool:
        return self._find_file(name) is not None

    def _find_file(self, name: str) -> Path | None:
        is_model = name == toolbox.MODEL  # a saved proof extends the one beside it
        directories = [Path(self._path).parent, *self.directories] if is_model else self.directories
        return next(filter(may_be_file, (directory / f"{name}.tla" for directory in directories)), None)

    def find_users_module(self, name: str) -> Module | None:
        """Return the user's module that SANY reads, even if the library replaces it. None if missing or invalid."""
        if name in self.by_name and not self.by_name[name].in_library:
            return self.by_name[name]
        if path := self._find_file(name):
            with suppress(SpecError):
                return parse_file(read_source(str(path)), name, in_library=False)[0]
        return None

    def bases(self, module: Module) -> frozenset[Module]:
        """Return a module of the user and all that it extends, also indirectly."""
        if module not in self._bases:
            inherited = (
                self.bases(self.by_name[text_of(name)]) for name in _extended_names(module) if not module.in_library
            )
            self._bases[module] = frozenset([module]).union(*inherited)
        return self._bases[module]

    def exporters(self, module: Module) -> Iterator[Module]:
        """Yield a module of the user and all whose names it has, by `EXTENDS` or by an `INSTANCE` without a name."""
        for base in sorted((x for x in self.bases(module) if not x.in_library), key=lambda x: x.name):
            yield base
            for node in (unit for unit in base.node.named_children if unit.type == "instance"):
                yield from self.exporters(self.by_name[text_of(node.named_children[0])])

    def one_line_text(self, span: Span) -> str:
        """Return the text of a span on one line, without comments."""
        module = next(candidate for candidate in (*self.by_name.values(), *self._added) if candidate.contains(span))
        span = span_in_code(span)
        start = module.byte_offset(span.line, span.column)
        end = module.byte_offset(span.end_line, span.end_column)
        return on_one_line(module.text.code.encode(), module.node, start, end)

    def add_definition(self, name: str, text: Text, head: str) -> Module:
        """Add and return a module that only defines a name: in the line `head`, and then the text. Raises a Refusal."""
        check_nesting(text)
        text = replace(text, code=f"---- MODULE {name} ----\n{head}\n{text.code}\n====")
        _check_syntax_tree(whole := Module(name, text, parse_code(text.code), False, 2))
        module, *others = (replace(whole, node=node) for node in whole.node.named_children)
        units = [node.type for node in module.node.named_children[3:]]
        if (
            others
            or units not in (["operator_definition", "double_line"], ["function_definition", "double_line"])
            or any(_nodes_outside_proofs(module.node, "instance"))
        ):
            raise BadModule("this is not a plain expression of TLA+", whole.span(whole.node), "define it in the module")
        self._added.append(module)
        return module

    def _add_file(self, source: Source, name: str, *, in_library: bool) -> Module:
        """Parse a file, register its module and the nested ones, and return the module."""
        translate = name in self._translated
        modules = parse_file(source, name, in_library=in_library, translate=translate, retranslate=self._retranslate)
        self._requested_names[modules[0]] = name
        if modules[0].untranslated:
            self.untranslated[modules[0]] = modules[0].untranslated
        self.by_name.update((module.name, module) for module in modules)
        return modules[0]

    def _load_imports(self, module: Module, path: tuple[str, ...]) -> None:
        """Load all that a module extends or instantiates. `path` has the names of the modules that lead to it."""
        for use in imported_names(module):
            name, span = text_of(use), module.span(use)
            if name in path and not module.in_library:
                raise BadModule(f"the module `{name}` uses itself", span, "break the cycle: " + ", ".join(path))
            if name not in self.by_name:
                source, in_library = self._find_source(name, span)
                if (imported := self._add_file(source, name, in_library=in_library)).name != name:
                    raise BadModule(f"`{source.name}` has the module `{imported.name}`", span, f"name it `{name}`")
                self._load_imports(imported, (*path, name))
            if not self.by_name[name].in_library and any(self.by_name[user].in_library for user in path):
                self.used_by_library.add(self.by_name[name])

    @property
    def has_unknown_operators(self) -> bool:
        """Whether a module of the library has operators whose names Quorate does not know."""
        names = (name for name, module in self.by_name.items() if module.in_library)
        return any(name.endswith(("Theorems", "Induction")) for name in names)

    def _find_source(self, name: str, span: Span) -> tuple[Source, bool]:
        """Return the source of a module, and whether it is in the library. Raises a Refusal."""
        if name not in _STANDARD_MODULES and (path := self._find_file(name)):
            if name in _PARTLY_BUILT_IN:
                message = f"TLC uses only some definitions of `{path}`"
                raise Unsupported(message, span, "rename your module, or remove it to get the standard one")
            return read_source(str(path)), False
        if starts := module_starts(self.root.text.source, name):
            if starts[1:] or _is_in_library_of_tlc(name) or name in _WITHOUT_OPERATORS:
                message = f"the module `{name}` in `{self.root.text.source.name}` is not the only one of that name"
                raise Unsupported(message, span, "rename it, because TLC can take the other")
            return self.root.text.source, False
        if name in _WITHOUT_OPERATORS:
            return Source(name, f"---- MODULE {name} ----\nEXTENDS {_WITHOUT_OPERATORS[name]}\n===="), True
        if (file := library_file(name)).is_file():
            return Source(f"{name}.tla", file.read_text(encoding="utf-8")), True
        raise MissingModule(name, span)


def parse_file(
    source: Source, name: str, *, in_library: bool, translate: bool = False, retranslate: bool = False
) -> list[Module]:
    """Return the module of this name, or else the first one, and then its nested modules. Raises a Refusal."""
    if not (starts := module_starts(source, re.escape(name)) or module_starts(source)):
        hint = "begin it with `---- MODULE Name ----`"
        raise BadModule(f"`{source.name}` has no module", Span(source, 1, 1, 1, 1), hint)
    text = separate_comments(source, starts[0])
    check_nesting(text)
    reading = Reading(text) if in_library else read_module(text, translate=translate, retranslate=retranslate)
    whole = replace(parse_reading(reading), in_library=in_library, untranslated=reading.untranslated)
    nodes = _nodes_outside_proofs(whole.node, "module")
    return [replace(whole, name=text_of(node.children_by_field_name("name")[0]), node=node) for node in nodes]


def parse_reading(reading: Reading) -> Module:
    """Return the syntax tree of a whole file. Raises a Refusal."""
    text = reading.text
    tree = parse_code(text.code)
    _check_syntax_tree(
        whole := Module(
            text.source.name,
            text,
            tree,
            False,
            origins=reading.origins,
            mismatch=reading.mismatch,
            names=reading.names,
            termination=reading.termination,
        )
    )
    return whole


def library_file(name: str) -> Traversable:
    return files("quorate.tla") / "library" / f"{name}.tla"


def _is_in_library_of_tlc(name: str) -> bool:
    return name not in OF_APALACHE and library_file(name).is_file()


def _extended_names(module: Module) -> list[Node]:
    return [name for clause in _nodes_outside_proofs(module.node, "extends") for name in clause.named_children]


def imported_names(module: Module) -> list[Node]:
    """Return the names of the modules that a module extends or instantiates."""
    instances = _nodes_outside_proofs(module.node, "instance")
    return _extended_names(module) + [instance.named_children[0] for instance in instances]


def may_have_instance(node: Node) -> bool:
    return b"INSTANCE" in (node.text or b"")


def text_of(node: Node) -> str:
    return (node.text or b"").decode()


@cache
def _encoded_lines(code: str) -> list[bytes]:
    return code.encode().split(b"\n")


def _nodes_outside_proofs(node: Node, kind: str) -> Iterator[Node]:
    todo = [node]
    while todo:
        if (node := todo.pop()).type == kind:
            yield node
        may_contain = node.type in ("source_file", "module") or (kind == "instance" and may_have_instance(node))
        if may_contain and node.type not in PROOF_NODE_TYPES:
            todo += reversed(node.named_children)


def _check_syntax_tree(file: Module) -> None:
    """Refuse a syntax error outside of proofs. The parser goes on after one, and can misread what follows."""
    todo, errors = [(file.node, 0, 0)], list[Node]()
    while todo:
        node, depth, links = todo.pop()
        if depth > MAX_TREE_DEPTH:
            hint = "name a part of it with a definition"
            raise TooLarge(f"this expression is nested more than {MAX_TREE_DEPTH} levels deep", file.span(node), hint)
        if links > MAX_CHAIN_LENGTH:
            hint = "split it into several definitions"
            raise TooLarge(f"this chain has more than {MAX_CHAIN_LENGTH:,} operators", file.span(node), hint)
        if node.is_error or node.is_missing:
            errors.append(node)
        if not errors and not node.has_error and (symbols := precedence_conflict(node)):
            message = "`{}` and `{}` have a precedence conflict".format(*map(text_of, symbols))
            raise BadModule(message, file.span(symbols[1]), "add parentheses around the part that applies first")
        if not errors and not node.has_error and (prefix := misread_prefix(node)):
            message = f"`{text_of(prefix)}` applies to more than the parentheses after it, which is not supported"
            raise Unsupported(message, file.span(prefix), "put its whole operand in parentheses, as in `~((a) = b)`")
        if node.type not in PROOF_NODE_TYPES:
            for child in reversed(node.children if node.has_error else distinct_parts(node)):
                todo.append((child, depth, links + 1) if continues_chain(node, child) else (child, depth + 1, links))
    if errors or file.node.children[0].type != "module":
        first = next((error for error in errors if not any(c.has_error for c in error.children)), file.node)
        if first.is_missing:
            raise BadModule("something is missing here", file.span(first), f"complete it; `{first.type}` would fit")
        whole = ("header_line", "extends", "single_line", "assumption", "theorem", "instance", "double_line")
        parts = [child for child in first.children if not child.type.endswith(("_definition", "_declaration", *whole))]
        place = parts[-1] if first.start_byte <= file.node.children[0].start_byte and parts else first
        raise BadModule("this is not valid TLA+", file.span(place), "look for a missing operand, bracket or `==`")
