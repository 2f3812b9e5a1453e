"""Lexical analysis: lexemes, logical lines, and blocks by indentation.

Errors at this level are reported here and repaired, so that the parser does not report them again. Keywords are
recognised by the parser, except for a few that decide where a line ends.
"""

import re
import unicodedata
from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field, replace
from itertools import islice
from typing import Literal, cast

from quorate.language.syntax.habits import EQUIVALENTS, SYMBOLS, add_habit_advice
from quorate.language.syntax.keywords import BINARY, word_set
from quorate.language.syntax.look_alikes import look_alike_errors, replace_look_alikes
from quorate.source import Diagnostic, Edit, Fix, Risky, Source, Span, replacing
from quorate.support.frozen import frozen

MAX_NESTING = 100  # brackets within brackets, and blocks within blocks
MAX_DIGITS = 18  # a number fits 64 bits
MAX_LEXEMES = 20_000  # in one logical line

LexemeKind = Literal["word", "number", "symbol", "directory"]


@frozen
class Lexeme:
    """A word, number or symbol of the text, or the directory of another spec."""

    kind: LexemeKind
    text: str
    span: Span


@dataclass(slots=True)
class LogicalLine:
    """A logical line with the lines indented below it.

    In `column`, tab stops are every four columns. `reported` is true if an error in the line has been reported.
    """

    column: int
    lexemes: list[Lexeme] = field(default_factory=list)
    reported: bool = False
    children: list[LogicalLine] = field(default_factory=list)

    @property
    def last(self) -> LogicalLine:
        """The last line of its block, or the line itself."""
        line = self
        while line.children:
            line = line.children[-1]
        return line

    @property
    def ends_with_on_timeout(self) -> bool:
        return [lexeme.text for lexeme in self.lexemes[-2:]] == ["on", "timeout"]

    def walk(self) -> Iterator[LogicalLine]:
        """This line and all below it; blocks are at most `MAX_NESTING` deep."""
        yield self
        for child in self.children:
            yield from child.walk()


def read_lines(source: Source) -> tuple[tuple[LogicalLine, ...], tuple[Diagnostic, ...]]:
    """The top-level lines of a source, each with its block, and the errors in lexemes, brackets and indentation."""
    diagnostics = list(look_alike_errors(source))
    every = [_lex_row(source, number, diagnostics) for number in range(1, len(source.lines) + 1)]
    rows = [row for row in every if row.lexemes]
    tabs = _tab_indentation_error(rows)
    lines = _nest_by_indentation(_logical_lines(rows, diagnostics), diagnostics if tabs is None else [])
    return tuple(lines), (*diagnostics, *([] if tabs is None else [tabs]))


def read_head(source: Source) -> LogicalLine | None:
    """The first top-level line, with at most the first line of its block. Does not read further."""
    rows = (row for number in range(1, len(source.lines) + 1) if (row := _lex_row(source, number, [])).lexemes)
    lines = _nest_by_indentation(islice(_logical_lines(rows, []), 2), [])
    return lines[0] if lines else None


# --- lexemes ----------------------------------------------------------------------------------------

_MARK = "\ufeff"  # byte order mark
_LEXEME = re.compile(
    r"""(?P<word>[A-Za-z_][A-Za-z0-9_]*(?:::[A-Za-z_][A-Za-z0-9_]*)*)
      | (?P<number>[0-9][A-Za-z0-9_]*)
      | (?P<alias><<>>|\[\]<>|~>|===|!==|=<(?!=)|<>|/=|\|\|)
      | (?P<symbol><=>|=>|==|!=|<=|>=|:=|->|\.\./?|/(?![/*\\])|[-+*%<>=:,.?|(){}\[\]])
      | (?P<blank>[ \t\r\f\v]+|\A\ufeff)
      | (?P<comment>\#.*)
      | (?P<foreign_comment>(?://|/\*|\\\*).*)
      | (?P<alien>"[^"]*"?|(?<=[A-Za-z0-9_)\]])'|'[^']*'?|&&?|/\\|\\/|\\[A-Za-z]+
                 |[^\x00-\x7f]+|[\x00-\x1f\x7f]+|.)""",
    re.VERBOSE | re.DOTALL,
)
_DIRECTORY = r"(?<![\w./-])(?P<directory>(?:\.\./)*(?:(?!\.\./)[A-Za-z0-9_.-]+/)+|(?:\.\./)+)(?![/*])"
_LEXEME_OR_DIRECTORY = re.compile(f"{_DIRECTORY}|{_LEXEME.pattern}", _LEXEME.flags)
_NAMES_FILES = re.compile(r"\ufeff?(spec|component|(replace\s+)?refinement)\s+\w+\s+(extends|of)\b")
_LONGEST_HEAD = 50  # lines
_SYMBOLS_OF_STEPS = {";": ";", "→": "->"}  # reports print them in the steps of processes


@dataclass(slots=True)
class _Row:
    """The lexemes of one line of text; `column` is that of the first, with tabs widened."""

    column: int = 1
    lexemes: list[Lexeme] = field(default_factory=list)
    reported: bool = False


def _lex_row(source: Source, number: int, diagnostics: list[Diagnostic]) -> _Row:
    """The lexemes of a line. Foreign symbols are reported, and replaced by their equivalent."""
    row = _Row()
    text = replace_look_alikes(source.line(number))
    known: set[str] = set()  # the same mistake is reported once for each line
    lexeme = _LEXEME_OR_DIRECTORY if "/" in text and _may_contain_file_paths(source, number) else _LEXEME
    for match in islice(lexeme.finditer(text), 3 * MAX_LEXEMES):  # enough to detect a line that is too long
        kind = match.lastgroup
        if kind == "blank" or kind == "comment":
            continue
        found, start = match.group(), match.start()
        span = Span(source, number, start + 1, number, start + 1 + len(found))
        if kind == "foreign_comment":
            diagnostics.append(_foreign_symbol_error(found[:2], replace(span, end_column=span.column + 2)))
            continue
        if not row.lexemes:
            row.column = len(text[:start].lstrip(_MARK).expandtabs(4)) + 1
        if kind in ("word", "symbol", "directory"):
            row.lexemes.append(Lexeme(cast(LexemeKind, kind), found, span))
            continue
        if found in _SYMBOLS_OF_STEPS and is_step_of_scenario(source, number):
            row.lexemes.append(Lexeme("symbol", _SYMBOLS_OF_STEPS[found], span))
            continue
        if found not in known and (problem := _lexeme_error(kind, found, span)) is not None:
            row.reported = True
            diagnostics.append(problem)
            known.add(found)
        row.lexemes.append(Lexeme("number" if kind == "number" else "symbol", EQUIVALENTS.get(found, found), span))
    return row


def is_step_of_scenario(source: Source, number: int) -> bool:
    """Whether the line is in the block of a `scenario`, and is not an assertion."""
    lines = (source.line(above).partition("#")[0].rstrip() for above in range(number, 0, -1))
    own = next(lines)
    head = next((line for line in lines if line and _indentation(line) < _indentation(own)), "")
    return re.fullmatch(r"\s+scenario\s+\w+", head) is not None and re.match(r"\s*assert\b", own) is None


def _indentation(line: str) -> int:
    return len(line) - len(line.lstrip())


def _may_contain_file_paths(source: Source, number: int) -> bool:
    """Whether the line begins or continues an `extends`, a component or a refinement. There, `/` does not divide."""
    for above in range(number, max(0, number - _LONGEST_HEAD), -1):
        code = source.line(above).partition("#")[0].rstrip()
        if above < number and code and not code.endswith(","):
            break
        if _NAMES_FILES.match(code):
            return True
    return False


def _tab_indentation_error(rows: list[_Row]) -> Diagnostic | None:
    """One error for all tabs in the indentation."""
    firsts = [row.lexemes[0].span for row in rows]
    tabs = [span for span in firsts if "\t" in span.source.line(span.line)[: span.column - 1]]
    if not tabs:
        return None
    also = {1: "", 2: " (and another line of this file)"}.get(len(tabs), f" (and {len(tabs) - 1} others of this file)")
    column = tabs[0].source.line(tabs[0].line).index("\t") + 1
    span = Span(tabs[0].source, tabs[0].line, column, tabs[0].line, column + 1)
    mixed = any(" " in span.source.line(span.line)[: span.column - 1] for span in firsts)  # the width of a tab matters
    hint = "indent with spaces only, four for each level"
    fix = Fix("Indent with spaces", tuple(map(_tabs_to_spaces_edit, tabs)), safe=not mixed)
    return Diagnostic("Q0102", f"this line is indented with a tab{also}", span, hint, fixes=(fix,))


def _tabs_to_spaces_edit(first: Span) -> Edit:
    """The edit that replaces the tabs before the first lexeme of a line."""
    indentation = first.source.line(first.line)[: first.column - 1]
    return Edit(Span(first.source, first.line, 1, first.line, first.column), indentation.expandtabs(4))


def _lexeme_error(kind: str | None, text: str, span: Span) -> Diagnostic | None:
    match kind:
        case "number" if not re.fullmatch(r"[0-9]+(_[0-9]+)*", text):
            return Diagnostic(
                "Q0103", f"`{_shorten(text)}` is neither a number nor a name", span, "names start with a letter"
            )
        case "number" if len(text.replace("_", "").lstrip("0")) > MAX_DIGITS:
            return Diagnostic("Q0108", f"this number has more than {MAX_DIGITS} digits", span, "use a smaller number")
        case "alien" | "alias":
            return _foreign_symbol_error(text, span)
        case _:
            return None


def _foreign_symbol_error(text: str, span: Span) -> Diagnostic:
    if text[0] in "\"'":
        message = "primed variables are not supported" if text == "'" else "strings are not supported"
        return add_habit_advice(Diagnostic("Q0103", message, span), SYMBOLS, span)
    if text.isprintable():
        message = f"`{_shorten(text)}` is not a symbol of the language"
        return add_habit_advice(Diagnostic("Q0103", message, span, _ASCII), SYMBOLS, span)
    odd = next(character for character in text if not character.isprintable())
    name = unicodedata.name(odd, f"control character {ord(odd)}").lower()
    return Diagnostic(
        "Q0103", f"there is an invisible character here ({name})", span, "delete it, or replace it by a space"
    )


_ASCII = "outside comments, a spec consists of ASCII letters, digits and operators"


def _shorten(text: str) -> str:
    return text if len(text) <= 30 else text[:30] + "…"


# --- logical lines ----------------------------------------------------------------------------------

_PAIRS = {"(": ")", "[": "]", "{": "}"}


# A line continues if it ends with one of the first set, or the next one starts with one of the second. `-` and `else`
# depend on the context, see `_continues_line`.
_GOES_ON_AFTER = BINARY | word_set("<=> => == != < <= > >= := = -> .. + - * / % , | : not where then")
_GOES_ON_BEFORE = BINARY | word_set("<=> => == != < <= > >= := = -> .. + * / % , | : ) ] } where")
# These words can also be names, so they continue only a line of `liveness`, and only into one that is indented further.
_BEFORE_TEMPORAL_OPERAND = word_set("always eventually initially assuming requiring leads")
_REPLACE_TYPE = ["replace", "type"]
_CLAUSE_HEADS = word_set("invariant lemma step reachable terminal liveness assume")
_HEADS = _CLAUSE_HEADS | word_set(
    "role on action timeout procedure process after proof instance scenario if elif else while for"
)
# Keywords that start a declaration or statement if a word follows them. Such a line ends an unclosed bracket.
_LINE_START_KEYWORDS = word_set(
    """spec sort order quorum enum record message network constant assume state ghost durable volatile fault role
    on action timeout procedure define after invariant lemma step reachable terminal liveness proof instance require
    let pick send"""
)


@dataclass(slots=True)
class _PendingLine:
    """The current logical line, its open brackets, and its numbers of `if`, `then` and `else`."""

    line: LogicalLine
    is_in_liveness: bool = False
    brackets: list[Lexeme] = field(default_factory=list)
    count: Counter[str] = field(default_factory=Counter)


def _logical_lines(rows: Iterable[_Row], diagnostics: list[Diagnostic]) -> Iterator[LogicalLine]:
    now = _PendingLine(LogicalLine(1))
    for row in rows:
        if not _continues_line(now, row):
            yield from _finish_line(now, diagnostics)
            now = _PendingLine(LogicalLine(row.column), row.column > 1 and _is_part_of_liveness(now))
        now.line.reported |= row.reported
        for lexeme in row.lexemes:
            _append_lexeme(now, lexeme, diagnostics)
        _drop_colon(now, diagnostics)
    yield from _finish_line(now, diagnostics)


def _is_part_of_liveness(now: _PendingLine) -> bool:
    """Whether the line is the head of a `liveness` property, or is in its block."""
    words = [lexeme.text for lexeme in now.line.lexemes[:2]] if now.line.column == 1 else []
    return now.is_in_liveness or words[:1] == ["liveness"] or words == ["replace", "liveness"]


def _leading_keyword(line: list[Lexeme]) -> str:
    """The first word of a line, other than `deprecated`, the `explicit` of a lemma and the `single` of a role."""
    texts = [lexeme.text for lexeme in line[:2]]
    if texts[0] == "deprecated" and texts[-1] in ("define", "explicit", "lemma", "proof", "replace"):
        return _leading_keyword(line[1:])
    return texts[1] if texts in (["explicit", "lemma"], ["single", "role"]) else texts[0]


def _continues_line(now: _PendingLine, row: _Row) -> bool:
    """Whether the row continues the logical line before it."""
    line, lexemes = now.line.lexemes, row.lexemes
    if not line:
        return False
    head, last, first = _leading_keyword(line), line[-1].text, lexemes[0].text
    following = lexemes[1] if len(lexemes) > 1 else None
    deeper = row.column > now.line.column
    if now.brackets:
        return deeper or following is None or following.kind != "word" or first not in _LINE_START_KEYWORDS
    if last == ".." and not deeper and (head in ("type", "constant") or [x.text for x in line[:2]] == _REPLACE_TYPE):
        return False  # an unbounded type
    if last in _GOES_ON_AFTER and not (len(line) > 1 and line[-2].text == "."):
        return True
    if last == "else" and len(line) > 1:
        return True
    if [lexeme.text for lexeme in line[-2:]] == ["leads", "to"]:
        return True
    if now.is_in_liveness and deeper and last in _BEFORE_TEMPORAL_OPERAND:
        return True
    match first:
        case "-":
            return deeper and head not in _CLAUSE_HEADS
        case "not":
            return following is not None and following.text == "in"
        case "then":
            return now.count["if"] > now.count["then"]
        case "else":
            return now.count["then"] > now.count["else"]
        case "with" | "without" | "except" if head == "spec":
            return deeper
        case "requiring" if head == "assuming":
            return deeper
        case "leads":
            return following is not None and following.text == "to"
        case _:
            return first in _GOES_ON_BEFORE


def _append_lexeme(now: _PendingLine, lexeme: Lexeme, diagnostics: list[Diagnostic]) -> None:
    """Adds a lexeme to the line. Reports and drops a closing bracket without an opening one."""
    if lexeme.text in _PAIRS:
        now.brackets.append(lexeme)
        if len(now.brackets) == MAX_NESTING + 1:
            message = f"brackets are nested more than {MAX_NESTING} deep"
            _report_once(now, Diagnostic("Q0105", message, lexeme.span, _NAME_A_PART), diagnostics)
    elif lexeme.text in _PAIRS.values():
        opened = now.brackets.pop() if now.brackets else None
        if opened is None:
            hint: str = Risky("delete it, or add the opening bracket")
            _report_once(
                now, Diagnostic("Q0109", f"`{lexeme.text}` has no opening bracket", lexeme.span, hint), diagnostics
            )
            return
        if _PAIRS[opened.text] != lexeme.text:
            message = f"`{lexeme.text}` does not match `{opened.text}`"
            notes = ((f"`{opened.text}` is opened here", opened.span),)
            hint = f"write `{_PAIRS[opened.text]}` here"
            _report_once(now, Diagnostic("Q0109", message, lexeme.span, hint, notes), diagnostics)
    if len(now.line.lexemes) == MAX_LEXEMES:
        message = f"this line has more than {MAX_LEXEMES} symbols, including its continuation"
        _report_once(now, Diagnostic("Q0105", message, lexeme.span, _NAME_A_PART), diagnostics)
    now.line.lexemes.append(lexeme)
    if lexeme.text in ("if", "then", "else"):
        now.count[lexeme.text] += 1


def _report_once(now: _PendingLine, diagnostic: Diagnostic, diagnostics: list[Diagnostic]) -> None:
    """Reports an error in the line, unless one has been reported before."""
    if not now.line.reported:
        diagnostics.append(diagnostic)
    now.line.reported = True


_NAME_A_PART = "split it up: name a part with `define` or `let`"


def _drop_colon(now: _PendingLine, diagnostics: list[Diagnostic]) -> None:
    """Reports and drops a colon at the end of a block's head, so that the block can be parsed."""
    line = now.line.lexemes
    if now.brackets or not line or line[-1].text != ":":
        return
    texts = [lexeme.text for lexeme in line]
    is_head = _leading_keyword(line) in _HEADS or texts[-3:-1] == ["on", "timeout"]
    if is_head and _takes_no_colon(texts):
        message = "a colon is not allowed before a block"
        colon = line.pop().span
        fixes = replacing(colon, "", safe=True)
        diagnostics.append(Diagnostic("Q0110", message, colon, "delete the colon", fixes=fixes))


def _takes_no_colon(head: list[str]) -> bool:
    """Whether no binder in the head of a block can explain a colon at its end."""
    binders = ("forall", "exists", "sum", "fold") if head[0] in ("while", "for") else ("forall", "exists")
    return not any(text in binders for text in head)


def _finish_line(now: _PendingLine, diagnostics: list[Diagnostic]) -> Iterator[LogicalLine]:
    """The logical line, unless it is empty."""
    if now.brackets:
        opened = now.brackets[-1]
        hint = f"add the missing `{_PAIRS[opened.text]}`"
        _report_once(now, Diagnostic("Q0109", f"`{opened.text}` is never closed", opened.span, hint), diagnostics)
    if now.line.lexemes:
        yield now.line


# --- blocks -----------------------------------------------------------------------------------------


def _nest_by_indentation(lines: Iterable[LogicalLine], diagnostics: list[Diagnostic]) -> list[LogicalLine]:
    """Attaches each line to the last line before it with less indentation. Returns the lines without such a parent."""
    top: list[LogicalLine] = []
    path: list[LogicalLine] = []
    for line in lines:
        while path and path[-1].column >= line.column:
            path.pop()
        siblings = path[-1].children if path else top
        problem = _indentation_error(line, path, siblings)
        diagnostics.extend([] if problem is None else [problem])
        line.reported |= problem is not None or len(path) == MAX_NESTING
        siblings.append(line)
        if len(path) < MAX_NESTING:
            path.append(line)
    return top


def _indentation_error(line: LogicalLine, path: list[LogicalLine], siblings: list[LogicalLine]) -> Diagnostic | None:
    span = line.lexemes[0].span
    if len(path) == MAX_NESTING:
        if siblings and siblings[-1].reported:
            return None
        message = f"blocks are nested more than {MAX_NESTING} deep"
        return Diagnostic("Q0105", message, span, "move a part of it into a `procedure`")
    if not path and line.column > 1:
        hint = "remove the indentation: declarations start at the left margin"
        return Diagnostic("Q0102", "this line is indented, but is not in a block", span, hint)
    if siblings and siblings[0].column != line.column:
        message = f"this line starts at column {line.column}, but its block starts at column {siblings[0].column}"
        return Diagnostic("Q0102", message, span, "indent all lines of a block alike")
    return None
