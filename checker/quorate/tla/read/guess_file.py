"""Splits a file of guessed lemmas into definitions and conjuncts, so that an error in one spoils no other.

The file can be a module, a part of one, or Markdown with such parts. It is split by its lines and their indentation,
because the parser does not recover from an error.
"""

import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from textwrap import dedent

from tree_sitter import Node

from quorate.source import Source, Span
from quorate.support.frozen import frozen
from quorate.tla.errors import BadModule, TooLarge
from quorate.tla.read.lexical import STRING, Places, Text, separate_comments
from quorate.tla.read.nesting import check_nesting
from quorate.tla.read.parsing import parse_code

_MAX_SPLIT_DEPTH = 20  # a conjunction that is nested deeper is one guess
_MAX_OPEN_COMMENTS = 20

_FENCE = re.compile(r"\s*(?:```+|~~~+)\s*([\w+]*)[^`]*")
_OTHER_LANGUAGES = frozenset({"sh", "bash", "shell", "console", "cfg", "json", "python"})
_MODULE_HEADER, _MODULE_END = re.compile(r"\s*-{4,}\s*MODULE\b"), re.compile(r"\s*={4,}")
_DECORATION = re.compile(r"\s*(?:-{3,}|={4,}|#+\s)")
_LIST_MARKER = re.compile(r"\s*(?:(?:[-*+\u2022]|\d+[.)])\s+)?(?:`(?P<code>[^`]+)`(?P<remark>.*))?")
_DEFINITION = re.compile(r"(?:LOCAL\s+)?(?P<name>\w+)\s*(?P<parameters>\([\w\s,()]*\)|\[[^\n]*?\])?\s*(?:==(?!=)|≜)")
_DECLARATION = re.compile(
    r"(?:(?:LOCAL\s+)?INSTANCE|EXTENDS|CONSTANTS?|VARIABLES?|ASSUME|ASSUMPTION|AXIOM|RECURSIVE|THEOREM|LEMMA|COROLLARY"
    r"|PROPOSITION|PROOF|BY|OBVIOUS|OMITTED|QED|USE|HIDE|SPECIFICATION|INIT|NEXT|INVARIANTS?|PROPERTY|PROPERTIES)\b"
    r"|<\d+>"
)
_BULLET = re.compile(r"/\\|\u2227")
_CONTINUES = re.compile(r"\\/|=>|<=>|[)\]}=\u2228⇒]|>>|(?:THEN|ELSE|IN)\b")
_GOES_ON = re.compile(r"(?:/\\|\\/|=>|[=:,(\[{\u2227\u2228⇒≜]|\b(?:IF|THEN|ELSE|LET|IN))\s*$")
_NAME = re.compile(rf"{STRING}|(?<!\.)\.\s*\w+|\\[a-zA-Z]+|\w+\s*(?:\|->|↦)|(\w+)")


@frozen
class Excerpt:
    """The part of a file between two offsets of its code."""

    file: Text
    start: int
    end: int

    @property
    def code(self) -> str:
        return self.file.code[self.start : self.end]

    @property
    def span(self) -> Span:
        return Places(self.file.source).span(self.start, self.end)

    @property
    def column(self) -> int:
        return self.start - self.file.code.rfind("\n", 0, self.start) - 1

    @property
    def placed_code(self) -> str:
        """The code in its lines and columns of the file."""
        return "\n" * self.file.code.count("\n", 0, self.start) + " " * self.column + self.code

    @property
    def text(self) -> str:
        """The text with its comments. Its lines keep their relative indentation, on which lists depend."""
        return dedent(" " * self.column + self.file.source.text[self.start : self.end])

    @property
    def names(self) -> set[str]:
        """The names that it mentions, other than those of fields."""
        return {*_NAME.findall(self.code)} - {""}

    def slice(self, start: int, end: int | None = None) -> Excerpt:
        """Return the part between two offsets of this one, without the blanks around it."""
        code = self.code[start:end]
        first = self.start + start + len(code) - len(code.lstrip())
        return Excerpt(self.file, first, first + len(code.strip()))


@frozen
class Unit:
    """A definition with its `name`, a declaration with its `keyword`, or else a formula.

    `body` is the formula, or the right side of a definition. `error` says why the unit cannot be read.
    """

    whole: Excerpt
    body: Excerpt
    name: str = ""
    has_parameters: bool = False
    keyword: str = ""
    error: str = ""


def read_units(source: Source) -> Iterator[Unit]:
    """Yield the units of a file in their order. Around modules and fenced code, only definitions and lists count."""
    blocks = [*_split_blocks(source.lines)]
    has_code = any(is_code for _, _, is_code in blocks)
    for first, last, is_code in blocks:
        text, errors = _remove_comments(Source(source.name, "\n" * first + "\n".join(source.lines[first:last])))
        is_prose = has_code and not is_code
        yield from () if is_prose else errors
        for unit in _split_units(text):
            if not is_prose or unit.name or _BULLET.match(unit.whole.code):
                yield unit


def _split_blocks(lines: tuple[str, ...] | list[str]) -> Iterator[tuple[int, int, bool]]:
    """Yield the range of lines of each block, and whether it is in a module or between fences."""
    first, in_module = 0, False
    language: str | None = None
    for number, line in enumerate([*lines, "```"]):
        fence = _FENCE.fullmatch(line)
        if fence or _MODULE_HEADER.match(line) or (in_module and _MODULE_END.match(line)):
            if language not in _OTHER_LANGUAGES:
                yield first, number, in_module or language is not None
            first, in_module = number + 1, bool(_MODULE_HEADER.match(line))
            if fence:
                language = fence[1].lower() if language is None else None


def _remove_comments(source: Source) -> tuple[Text, list[Unit]]:
    """Return the code, and a unit for each comment that does not end. Such a comment ends with its line.

    The last one that is allowed takes the rest of the text with it.
    """
    errors = list[Unit]()
    while True:
        try:
            return separate_comments(source), errors
        except BadModule as error:
            assert error.span is not None
            start = Places(source).offset(error.span.line, error.span.column)
            opening = Excerpt(Text(source, source.text, ()), start, start + 2)
            why, rest = f"{error.message}; {error.hint}", source.text[start + 2 :]
            if len(errors) + 1 == _MAX_OPEN_COMMENTS:
                why, rest = f"{_MAX_OPEN_COMMENTS} comments do not end, so the rest is not read; {error.hint}", ""
            errors.append(Unit(opening, opening, error=why))
            source = Source(source.name, f"{source.text[:start]}\\*{rest}")


def _split_units(text: Text) -> Iterator[Unit]:
    current: Excerpt | None = None
    indent = offset = 0
    for line in text.code.split("\n"):
        excerpt = Excerpt(text, offset, offset + len(line)).slice(0)
        offset += len(line) + 1
        if not excerpt.code:
            continue
        if current and _continues(current, indent, excerpt):
            current = replace(current, end=excerpt.end)
            continue
        if current:
            yield _classify(current)
        indent, marker = excerpt.column, _LIST_MARKER.match(excerpt.code)
        assert marker is not None
        current = excerpt.slice(*marker.span("code")) if marker["code"] else excerpt.slice(marker.end())
        if _DECORATION.match(line):
            current = None
    if current:
        yield _classify(current)


def _continues(unit: Excerpt, indent: int, line: Excerpt) -> bool:
    """Whether a line belongs to the unit before it, which begins at this indentation."""
    if re.match(r"-{3,}|={4,}", line.code) or unit.file.code[unit.end : unit.end + 1] == "`":
        return False
    if _DEFINITION.match(line.code):
        is_in_let = len(re.findall(r"\bLET\b", unit.code)) > len(re.findall(r"\bIN\b", unit.code))
        return line.column > indent and is_in_let
    if line.column > indent:
        return True
    if _BULLET.match(line.code):
        if not (head := _DEFINITION.match(unit.code)):
            return unit.code.endswith((":", "=>")) and not _BULLET.match(unit.code)
        body = unit.slice(head.end())
        return not body.code or (body.column == line.column and bool(_BULLET.match(body.code)))
    return not _DECLARATION.match(line.code) and bool(_CONTINUES.match(line.code) or _GOES_ON.search(unit.code))


def _classify(whole: Excerpt) -> Unit:
    if keyword := _DECLARATION.match(whole.code):
        return Unit(whole, whole, keyword=keyword[0])
    if head := _DEFINITION.match(whole.code):
        return Unit(whole.slice(head.start("name")), whole.slice(head.end()), head["name"], bool(head["parameters"]))
    return Unit(whole, whole)


def split_conjuncts(formula: Excerpt, depth: int = 0) -> Iterator[Excerpt]:
    """Yield the conjuncts of a formula. The items of a list are found even if some have a syntax error."""
    if depth == _MAX_SPLIT_DEPTH:
        yield formula
        return
    for item in _split_list(formula):
        parts = [*_split_infix(item)]
        inner = (each for part in parts for each in split_conjuncts(part, depth + 1))
        yield from parts if parts == [item] == [formula] else inner


def _split_list(formula: Excerpt) -> list[Excerpt]:
    """Return the items if the whole formula is a bulleted conjunction, and else only the formula."""
    if not (first := _BULLET.match(formula.code)):
        return [formula]
    starts, ends = [first.end()], list[int]()
    for line in re.finditer(r"\n( *)(?=\S)", formula.code):
        if len(line[1]) <= formula.column:
            if len(line[1]) < formula.column or not (bullet := _BULLET.match(formula.code, line.end())):
                return [formula]
            starts.append(bullet.end())
            ends.append(line.start())
    return [formula.slice(start, end) for start, end in zip(starts, [*ends, None], strict=True)]


def _split_infix(formula: Excerpt) -> Iterator[Excerpt]:
    """Yield the operands of `a /\\ b /\\ …`, and else only the formula."""
    head = "---- MODULE Guess ----\nGuess ==\n" + " " * formula.column
    code, todo = f"{head}{formula.code}\n====", list[Node]()
    with suppress(TooLarge):
        check_nesting(replace(formula.file, code=formula.placed_code))
        if not (tree := parse_code(code)).has_error and len(units := tree.named_children[0].named_children) == 5:
            todo += units[3].children_by_field_name("definition")
    if not (todo and _is_conjunction(todo[0])):
        yield formula
        return
    while todo:
        if _is_conjunction(node := todo.pop()):
            todo += node.named_children[-1], node.named_children[0]
        else:
            yield formula.slice(*(len(code.encode()[:byte].decode()) - len(head) for byte in node.byte_range))


def _is_conjunction(node: Node) -> bool:
    return node.type == "bound_infix_op" and node.named_children[1].type == "land"
