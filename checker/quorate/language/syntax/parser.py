"""The parser: reads a file and returns its syntax tree.

It finds all syntax errors in one run. Each declaration is parsed separately; if one fails, the parts of its block are
parsed separately. Names are resolved later, by the elaborator.
"""

import io
import os
import re
import shlex
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field, replace
from functools import lru_cache
from pathlib import Path
from typing import Any, cast

import lark
from lark import Lark, Token, UnexpectedToken

from quorate.files import STANDARD_INPUT, decode_text, read_bytes
from quorate.language.syntax import tree as s
from quorate.language.syntax.chains import balance_chains
from quorate.language.syntax.errors import explain_parse_failure
from quorate.language.syntax.failure import ParseFailure
from quorate.language.syntax.keywords import BINARY, CONDITIONAL, PREFIX, word_set
from quorate.language.syntax.logical_lines import Lexeme, LogicalLine, read_head, read_lines
from quorate.language.syntax.soft_keywords import is_label_of_pause, is_step_name, is_used_as_name
from quorate.language.syntax.tree_builder import Builder, Leaf
from quorate.source import Diagnostic, Source, Span, SpecError, did_you_mean, has_spec_suffix, is_module
from quorate.support import prebuilt
from quorate.support.cache_directory import directory
from quorate.support.digests import digest
from quorate.support.frozen import frozen
from quorate.support.store import Store

MAX_BYTES = 4 * 1024 * 1024
MAX_DEPTH = 100  # nesting of operations and statements; later stages recurse over the tree
MAX_ERRORS = 100  # reported for one file
_GRAMMAR_FILE = Path(__file__).with_name("grammar.lark")
_NAMES_FILE = re.compile(r"^(component|(replace\s+)?refinement)\b", re.MULTILINE)


def read_source(path: str | os.PathLike[str]) -> Source:
    """The text of a file, with line ends as `\\n`.

    Raises SpecError (Q0701 to Q0705, Q1020) if the file cannot be read as text.
    """
    name = os.fspath(path)
    try:
        content = read_bytes(name, MAX_BYTES)
    except SpecError as error:
        raise SpecError(
            replace(each, hint=_nearby_files_hint(name)) if each.code == "Q0701" else each for each in error.diagnostics
        ) from None
    if is_module(name) and b"MODULE" in content and not re.search(rb"(?m)^spec ", content):
        hint = (
            f"write a spec with `quorate import {shlex.quote(name)}`; `quorate explain Q1107` lists what takes a module"
        )
        raise _unreadable_file_error("Q1107", f"`{name}` is a module of TLA+, and this needs a spec", hint)
    return source_of("<stdin>" if name == STANDARD_INPUT else name, content)


def source_of(name: str, content: bytes) -> Source:
    """The source with this content. Raises SpecError (Q0703, Q0704) if it is not text, or larger than `MAX_BYTES`."""
    if len(content) > MAX_BYTES:
        raise _unreadable_file_error(
            "Q0704", f"`{name}` is larger than {MAX_BYTES >> 20} MiB", "check that it is a spec"
        )
    return Source(name, decode_text(name, content))


def _unreadable_file_error(code: str, message: str, hint: str) -> SpecError:
    return SpecError([Diagnostic(code, message, hint=hint)])


def _nearby_files_hint(name: str) -> str:
    try:
        specs = sorted(path.name for path in Path(name).parent.iterdir() if has_spec_suffix(path))[:8]
    except OSError, ValueError:
        specs = []
    return f"the directory contains {', '.join(f'`{spec}`' for spec in specs)}" if specs else "check the path"


def parse(source: Source) -> tuple[s.File, tuple[Diagnostic, ...]]:
    """The items of a source that could be parsed, and the syntax errors in order of position."""
    lines, diagnostics = read_lines(source)
    work = _ParseErrors(list(diagnostics))
    items = tuple(item for item in _parse_units(_group_into_units(lines, "item"), "item", work) if item is not None)
    work.diagnostics.extend(_head_problems(source, lines))
    found = sorted(work.diagnostics, key=lambda diagnostic: diagnostic.order)
    return s.File(source, items, frozenset(work.broken)), tuple(found[:MAX_ERRORS])


def parse_expression(source: Source) -> s.ExprTree:
    """The expression that the source consists of. Raises SpecError with its syntax errors."""
    lines, diagnostics = read_lines(source)
    work = _ParseErrors(list(diagnostics))
    found = [tree for tree in _parse_units(_group_into_units(lines, "clause"), "clause", work) if tree is not None]
    if len(found) != 1 and not work.diagnostics:
        work.diagnostics.append(Diagnostic("Q0101", "expected a single expression", Span(source, 1, 1, 1, 1)))
    if work.diagnostics:
        raise SpecError(sorted(work.diagnostics, key=lambda diagnostic: diagnostic.order))
    return cast(s.ExprTree, found[0])


def parse_head(source: Source) -> s.SpecHead | None:
    """The first line of a source, or None if it is not `spec` and a name."""
    line = read_head(source)
    tree = _parse_unit([line], "item", _ParseErrors([])) if line is not None else None
    return tree if isinstance(tree, s.SpecHead) else None


def parse_named_files(source: Source) -> list[s.Word]:
    """The files that a source names in its refinements and components."""
    lines = read_lines(source)[0] if _NAMES_FILE.search(source.text) else ()
    heads = (LogicalLine(line.column, line.lexemes) for line in lines if _keyword(line) in ("refinement", "component"))
    trees = (_parse_unit([head], "item", _ParseErrors([])) for head in heads)
    items = (tree.item if isinstance(tree, s.ReplaceItem) else tree for tree in trees)
    naming = (item for item in items if isinstance(item, s.ComponentItem | s.RefinementItem))
    return [item.file if isinstance(item, s.ComponentItem) else item.abstract for item in naming]


def _head_problems(source: Source, lines: tuple[LogicalLine, ...]) -> Iterator[Diagnostic]:
    """Reports a file that does not start with its only `spec NAME`."""
    hint = "start the file with `spec` and a name, such as `spec Paxos`"
    if not lines:
        yield Diagnostic("Q0107", "the file contains no declarations", Span(source, 1, 1, 1, 1), hint)
        return
    heads = [line for line in lines if line.lexemes[0].text == "spec"]
    if not heads and did_you_mean(lines[0].lexemes[0].text, ["spec"]) is None:
        yield Diagnostic("Q0107", "the file does not start with `spec` and a name", lines[0].lexemes[0].span, hint)
    if not heads:
        return
    if heads[0] is not lines[0]:
        yield Diagnostic("Q0107", "`spec` is not the first declaration", heads[0].lexemes[0].span, "move it to the top")
    for again in heads[1:]:
        notes = (("the first is here", heads[0].lexemes[0].span),)
        yield Diagnostic(
            "Q0107", "this file has a second `spec`", again.lexemes[0].span, "move it to a file of its own", notes
        )


def allowed_keywords(start: str, after: Iterable[str] = ()) -> frozenset[str]:
    """The keywords with which a part of a spec can begin: an `item`, `member`, `statement`, or a line of a block.

    With `after`, those with which it can continue after these keywords.
    """
    grammar = _grammar()
    parser: Any = grammar.lark.parse_interactive(start=start)
    for word in after:
        if not word.isalpha() or grammar.terminals.get(word) not in parser.accepts():
            return frozenset()
        parser.feed_token(cast(Token, Leaf(grammar.terminals[word], word, Span(Source("", word), 1, 1, 1, 1))))
    return _alphabetic_terminals(grammar.spellings.get(name, "") for name in parser.accepts())


def block_start_rule(start: str, keyword: str) -> str | None:
    """The kind of the lines below a part that begins with this keyword, or None if it has no block.

    See `allowed_keywords`.
    """
    return _INNER.get(start, {}).get(keyword)


def all_keywords() -> frozenset[str]:
    """Every word of the grammar. Most of them are keywords only in some places, and names elsewhere."""
    return _alphabetic_terminals(_grammar().terminals)


def _alphabetic_terminals(terminals: Iterable[str]) -> frozenset[str]:
    return frozenset(text for text in terminals if text.isalpha())


# --- units: lines that are parsed separately ---------------------------------------------------------------

type Unit = list[LogicalLine]  # one line with its block; or an `if` with its `elif`s and `else`

_INNER = {
    "item": dict.fromkeys(("action", "timeout", "procedure", "after", "extend"), "statement")
    | dict.fromkeys(("invariant", "lemma", "step", "reachable", "terminal", "assume"), "clause")
    | {"role": "member", "liveness": "liveness_line", "proof": "premise_line", "instance": "instance_line"}
    | {"initially": "initial_line", "refinement": "refinement_line", "component": "component_line"},
    "member": dict.fromkeys(("on", "action", "timeout", "procedure", "process", "extend"), "statement"),
    "statement": dict.fromkeys(("if", "elif", "else", "while", "for"), "statement"),
    "instance_line": {"scenario": "scenario_line"},
}
_STUBS = {
    "statement": ["skip"], "clause": ["true"], "liveness_line": ["eventually", "true"], "premise_line": ["from", "it"],
    "initial_line": ["true"], "scenario_line": ["assert", "true"],
}  # fmt: skip


@dataclass
class _ParseErrors:
    """The errors found so far in a file, and the names in its broken parts."""

    diagnostics: list[Diagnostic]
    broken: set[str] = field(default_factory=set)


def _group_into_units(lines: Iterable[LogicalLine], start: str) -> list[Unit]:
    units: list[Unit] = []
    for line in lines:
        if start == "statement" and units and line.lexemes[0].text in ("elif", "else") and _is_if(units[-1]):
            units[-1].append(line)
        else:
            units.append([line])
    return units


def _keyword(line: LogicalLine) -> str:
    """The keyword of the declaration in a line."""
    texts = [lexeme.text for lexeme in line.lexemes[:3]]
    return next((text for text in texts if text not in ("deprecated", "replace", "explicit", "single")), texts[0])


def _is_if(unit: Unit) -> bool:
    return unit[0].lexemes[0].text == "if" and unit[-1].lexemes[0].text in ("if", "elif")


def _parse_units(units: Iterable[Unit], start: str, work: _ParseErrors) -> Iterator[Any]:
    """The tree of each unit, or None.

    After a head without its block, unknown lines are not reported: they may be the block without its indentation.
    """
    orphans = False
    for unit in units:
        before = len(work.diagnostics)
        tree = _parse_unit(unit, start, work)
        new = work.diagnostics[before:]
        if orphans and all(diagnostic.code == "Q0106" for diagnostic in new):
            del work.diagnostics[before:]
        orphans = tree is None and (orphans or any(diagnostic.code == "Q0112" for diagnostic in new))
        yield tree


def _parse_unit(unit: Unit, start: str, work: _ParseErrors) -> Any:
    """The tree of a unit, or None if it has errors. A role with a correct head keeps its correct members."""
    problem: tuple[Diagnostic, ...] = ()
    enough = len(work.diagnostics) >= MAX_ERRORS
    if not enough and not any(line.reported for top in unit for line in top.walk()):
        try:
            return _parse_unit_strictly(unit, start)
        except SpecError as error:
            problem = error.diagnostics
    rest = unit if enough else [_without_broken_parts(line, start, work) for line in unit]
    if any(kept is not line for kept, line in zip(rest, unit, strict=True)):
        problem = ()
        if not any(line.reported for line in rest):
            try:
                tree = _parse_unit_strictly(rest, start)
                if isinstance(tree.item if isinstance(tree, s.ReplaceItem) else tree, s.RoleItem):
                    return tree
            except SpecError as error:
                problem = error.diagnostics
    work.diagnostics.extend(problem)
    lexemes = (lexeme for top in unit for line in top.walk() for lexeme in line.lexemes)
    work.broken.update(lexeme.text for lexeme in lexemes if lexeme.kind == "word")
    return None


def _without_broken_parts(line: LogicalLine, start: str, work: _ParseErrors) -> LogicalLine:
    """The line without the parts of its block that have errors. Returns the same object if there are none."""
    inner = start if start == "statement" and line.ends_with_on_timeout else block_start_rule(start, _keyword(line))
    if inner is None:
        return line
    units = _group_into_units(line.children, inner)
    trees = list(_parse_units(units, inner, work))
    sound = [unit for unit, tree in zip(units, trees, strict=True) if tree is not None]
    if len(sound) == len(units):
        return line
    children = [child for unit in sound for child in unit]
    if not children and inner in _STUBS:
        first = line.children[0]
        stub = [Lexeme("word", text, first.lexemes[0].span) for text in _STUBS[inner]]
        children = [LogicalLine(first.column, stub)]
    return LogicalLine(line.column, line.lexemes, line.reported, children)


# --- one unit ---------------------------------------------------------------------------------------


@dataclass(slots=True)
class _Symbol:
    """A lexeme or layout token as input of the parser."""

    leaf: Leaf
    line: LogicalLine
    index: int


def _symbols_with_layout(lines: Iterable[LogicalLine]) -> Iterator[_Symbol]:
    """The lexemes of lines and their blocks, with the layout tokens of the grammar between them."""
    for line in lines:
        for index, lexeme in enumerate(line.lexemes):
            kind, text = ("symbol", "../") if lexeme.kind == "directory" else (lexeme.kind, lexeme.text)
            yield _Symbol(Leaf(kind, text, lexeme.span), line, index)
        count = len(line.lexemes)
        yield _Symbol(Leaf("_NL", "", _span_at_line_end(line)), line, count)
        if line.children:
            first = line.children[0].lexemes[0].span
            before = Span(first.source, first.line, first.column, first.line, first.column)
            yield _Symbol(Leaf("_INDENT", "", before), line, count)
            yield from _symbols_with_layout(line.children)
            yield _Symbol(Leaf("_DEDENT", "", _span_at_line_end(line.last)), line, count)


def _span_at_line_end(line: LogicalLine) -> Span:
    """The empty span at the end of a line."""
    last = line.lexemes[-1].span
    return Span(last.source, last.end_line, last.end_column, last.end_line, last.end_column)


def _parse_unit_strictly(unit: Unit, start: str) -> Any:
    """The tree of a whole unit. Raises SpecError with the first error in it."""
    symbols = list(_symbols_with_layout(unit))
    last = symbols[-1]
    symbols.append(_Symbol(Leaf("$END", "", last.leaf.span), last.line, last.index))
    tree, stopped = _run_parser(symbols, start)
    if stopped is not None:
        raise SpecError([explain_parse_failure(_build_failure(symbols, stopped, start))])
    if _find_too_deep_node(tree) and (deep := _find_too_deep_node(tree := balance_chains(tree, MAX_DEPTH))):
        message = f"operations are nested more than {MAX_DEPTH} deep"
        raise SpecError([Diagnostic("Q0105", message, deep, "split it up: name a part with `define` or `let`")])
    return tree


def _run_parser(symbols: list[_Symbol], start: str) -> tuple[Any, int | None]:
    """The tree of the symbols, or the position of the first that the grammar does not allow."""
    grammar = _grammar()
    parser: Any = grammar.lark.parse_interactive(start=start)
    tree: Any = None
    for position in range(len(symbols)):
        try:
            tree = parser.feed_token(cast(Token, grammar.classify_symbol(symbols, position, parser.choices())))
        except UnexpectedToken:
            return None, position
    return tree, None


def _build_failure(symbols: list[_Symbol], stopped: int, start: str) -> ParseFailure:
    """The failure at a position, with the tokens that the parser would have accepted there."""
    grammar = _grammar()
    parser: Any = grammar.lark.parse_interactive(start=start)
    for position in range(stopped):
        parser.feed_token(cast(Token, grammar.classify_symbol(symbols, position, parser.choices())))
    expected = frozenset(grammar.spellings.get(name, name) for name in parser.accepts()) - {"LABEL"}
    symbol = symbols[stopped]
    head = symbols[stopped - 1].line if stopped else symbol.line
    found = symbol.leaf.text or symbol.leaf.type
    return ParseFailure(found, symbol.leaf.span, symbol.line.lexemes, symbol.index, head.lexemes, expected, start)


def _find_too_deep_node(tree: object) -> Span | None:
    """The position of a node that is nested too deeply, if there is one. Does not recurse."""
    todo: list[tuple[object, int]] = [(tree, 0)]
    while todo:
        node, depth = todo.pop()
        if isinstance(node, tuple):
            todo.extend((item, depth) for item in node)
        elif isinstance(node, s.Tree):
            if depth > MAX_DEPTH:
                return node.span
            todo.extend([(part, depth + 1) for name, part in vars(node).items() if name != "span"])
    return None


# --- the grammar ------------------------------------------------------------------------------------

_STARTS = [
    "item", "member", "statement", "clause", "liveness_line", "premise_line", "instance_line", "initial_line",
    "refinement_line", "component_line", "scenario_line",
]  # fmt: skip
# Words that can be names of fields only.
_RESERVED = BINARY | PREFIX | CONDITIONAL | word_set("elif where")


@frozen
class _Grammar:
    """The parser of `grammar.lark`, its terminals by their text, and their texts by terminal."""

    lark: Lark
    terminals: dict[str, str]
    spellings: dict[str, str]

    def classify_symbol(self, symbols: list[_Symbol], position: int, choices: dict[str, Any]) -> Leaf:
        """The symbol as a terminal. A word is a keyword where the parser accepts that keyword, otherwise a name."""
        leaf = symbols[position].leaf
        match leaf.type:
            case "word" | "number" | "symbol" if "STEP_PART" in choices:
                is_keyword = self.terminals.get(leaf.text) in choices and not is_step_name(
                    leaf, symbols[position + 1].leaf
                )
                return Leaf(self.terminals[leaf.text] if is_keyword else "STEP_PART", leaf.text, leaf.span)
            case "word" if "LABEL" in choices and _is_label(symbols, position):
                return Leaf("LABEL", leaf.text, leaf.span)
            case "word" if leaf.text not in self.terminals:
                return Leaf("NAME", leaf.text, leaf.span)
            case "word":
                following = symbols[position + 1].leaf
                before = symbols[position - 1].leaf.text if position else ""
                keyword = self.terminals[leaf.text]
                if keyword not in choices:
                    field = before == "." or (before in ("(", ",") and following.text == ":")
                    keyword = keyword if leaf.text in _RESERVED and not field else "NAME"
                elif "NAME" in choices and is_used_as_name(
                    before, (symbols[i].leaf for i in range(position, len(symbols)))
                ):
                    keyword = "NAME"
                return Leaf(keyword, leaf.text, leaf.span)
            case "number":
                return Leaf("NUMBER", leaf.text, leaf.span)
            case "symbol":
                return Leaf(self.terminals[leaf.text], leaf.text, leaf.span)
            case _:
                return leaf


def _is_label(symbols: list[_Symbol], position: int) -> bool:
    """Whether a word names an argument or a pause, in a place that allows a label."""
    following = [symbol.leaf for symbol in symbols[position + 1 : position + 3]]
    is_argument = position > 0 and symbols[position - 1].leaf.text in ("(", ",")
    return following[0].text == ":" if is_argument else is_label_of_pause(symbols[position].leaf, following)


@lru_cache(maxsize=1)
def _grammar() -> _Grammar:
    parser = Lark.load(io.BytesIO(_find_or_build_tables()))
    terminals = {str(terminal.pattern.value): terminal.name for terminal in parser.terminals}
    return _Grammar(parser, terminals, {name: text for text, name in terminals.items()})


def prebuild_tables() -> None:
    """Add the tables to the prebuilt files."""
    (prebuilt.DIRECTORY / _tables_name()).write_bytes(_build_tables())


def _find_or_build_tables() -> bytes:
    name = _tables_name()
    if file := prebuilt.find(name):
        return file.read_bytes()
    store = Store(directory())
    if not (tables := store.get(name)):
        store.put(name, tables := _build_tables())
    return tables


def _tables_name() -> str:
    """The tables are plain data for one version of Lark, and for all versions of Python."""
    key = f"{lark.__version__} {Builder.__module__}.{Builder.__qualname__} {_STARTS}"
    return f"grammar-{digest(key, _GRAMMAR_FILE.read_bytes())}.bin"


def _build_tables() -> bytes:
    """Return Lark's pickle of the tables. Building them takes ten times as long as loading them."""
    buffer = io.BytesIO()
    Lark(
        _GRAMMAR_FILE.read_text(encoding="utf-8"), parser="lalr", lexer="basic", start=_STARTS, keep_all_tokens=True,
        maybe_placeholders=True, transformer=Builder(),
    ).save(buffer)  # fmt: skip
    return buffer.getvalue()
