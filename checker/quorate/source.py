"""Sources, spans and diagnostics.

All stages keep a `Span` for each part of a spec, so that diagnostics can show the line that the user wrote.
"""

import difflib
import re
from collections.abc import Iterable
from dataclasses import field
from enum import Enum
from functools import cached_property
from os import PathLike, fspath

from quorate.support.digests import digest
from quorate.support.frozen import frozen, frozen_by_identity

SUFFIXES = (".spec", ".quorate")
"""The suffixes of spec files. Unrelated programs also use `.spec`."""


class Severity(Enum):
    ERROR = "error"
    WARNING = "warning"


POSITION = {"position": True}
"""The metadata of a field that, like `span`, only says where something was written."""


def has_spec_suffix(name: str | PathLike[str]) -> bool:
    """Whether a file is named like a spec, in any letter case."""
    return fspath(name).lower().endswith(SUFFIXES)


INSTANCE_OF_MODULES = "model"
"""The instance of a module of TLA+ whose configuration has the module's name."""


def is_module(name: str | PathLike[str]) -> bool:
    """Whether a file is named like a module of TLA+."""
    return fspath(name).lower().endswith(".tla")


def is_configuration(name: str | PathLike[str]) -> bool:
    """Whether a file is named like a configuration of TLC."""
    return fspath(name).lower().endswith(".cfg")


def is_option(name: str) -> bool:
    """Whether a source of this name is the value of an option, and not a file."""
    return name in ("--invariant", "--watch", "--set")


def printable(text: str) -> str:
    """One line of text without control characters, which could manipulate the terminal or start a new line."""
    return "".join(c if c.isprintable() else "?" for c in text)


@frozen_by_identity
class Source:
    """The text of a file, and the name of the file for messages.

    `invariants` are given for a spec from outside the file, and count as if it declared them. The `host` of each
    is the spec as it was then, before any edit.

    A spec that `is_for_proof` is the translation of a module that only proofs use. They cover all bounds of its
    unbounded types, and the translator has made sure that large ones are exact. So these types can be anywhere.

    A text of TLA+ has the columns of TLC's parser, so its blanks can differ from those that are `written` in the file.

    Each use of a file as a component has a source of its own. Its `qualifier`, such as `leases::`, begins its names.
    """

    name: str
    text: str
    invariants: tuple[Source, ...] = field(default=(), compare=False, repr=False)
    host: Source | None = field(default=None, compare=False, repr=False)
    is_for_proof: bool = field(default=False, compare=False, repr=False)
    written: Source | None = field(default=None, compare=False, repr=False)
    qualifier: str = field(default="", compare=False, repr=False)

    @cached_property
    def lines(self) -> tuple[str, ...]:
        return tuple(self.text.split("\n"))

    def line(self, number: int) -> str:
        """The line with this number, from 1, or an empty string after the end."""
        return self.lines[number - 1] if 0 < number <= len(self.lines) else ""


def digests(sources: Iterable[Source]) -> tuple[tuple[str, str], ...]:
    """The names and digests of sources. Uses the texts in memory, because the files may have changed."""
    return tuple((source.name, digest(source.text)) for source in sources)


@frozen
class Span:
    """A range of a source. Lines and columns count from 1, and the end column is exclusive."""

    source: Source = field(repr=False)
    line: int
    column: int
    end_line: int
    end_column: int

    @property
    def place(self) -> str:
        """`file:line:column`, as editors understand it."""
        return f"{self.source.name}:{self.line}:{self.as_written.column}"

    @property
    def as_written(self) -> Span:
        """The same range in the characters of the file, in which a tab is one column."""
        if (file := self.source.written) is None:
            return self
        start = _matching_column(self.source.line(self.line), file.line(self.line), self.column)
        end = _matching_column(self.source.line(self.end_line), file.line(self.end_line), self.end_column - 1) + 1
        return Span(file, self.line, start, self.end_line, end)

    @property
    def text(self) -> str:
        """Its text, with line breaks, the comments before them, and repeated blanks replaced by one blank."""
        lines = list(self.source.lines[self.line - 1 : self.end_line])
        if not lines:
            return ""
        lines[-1] = lines[-1][: self.end_column - 1]
        lines[0] = lines[0][self.column - 1 :]
        lines[:-1] = (line.partition("#")[0] for line in lines[:-1])
        return " ".join(" ".join(lines).split())

    def to(self, end: Span) -> Span:
        """The span from the start of this one to the end of `end`."""
        return Span(self.source, self.line, self.column, end.end_line, end.end_column)

    def of_word(self, word: str) -> Span:
        """The span of the last occurrence of a word in this span, such as `x` in `(x)`, or else the whole span."""
        if self.line == self.end_line and self.end_column - self.column == len(word):
            return self
        pattern = re.compile(rf"\b{re.escape(word)}\b")
        for number in range(self.end_line, self.line - 1, -1):
            code = self.source.line(number).partition("#")[0]
            start = self.column - 1 if number == self.line else 0
            end = self.end_column - 1 if number == self.end_line else len(code)
            if found := list(pattern.finditer(code, start, end)):
                return Span(self.source, number, found[-1].start() + 1, number, found[-1].end() + 1)
        return self


def _matching_column(line: str, written: str, column: int) -> int:
    """The column of a character in a line that differs only in its blanks. A blank keeps its distance to the left."""
    if line == written:
        return column
    before = line[:column].rstrip()
    ends = [0, *(match.end() for match in re.finditer(r"\S", written))]
    visible = min(len("".join(before.split())), len(ends) - 1)
    return min(ends[visible] + column - len(before), len(written) + 1)


@frozen
class Edit:
    """The replacement of a span by a text."""

    span: Span
    text: str


UNSAFE = "this may change the meaning"


class Risky(str):
    """A hint that may change the meaning of the spec, such as a deletion or a guess, and that has no fix to say so."""


@frozen
class Fix:
    """A correction that an editor can apply. Its edits are in one source, and do not overlap.

    A `safe` fix only respells what was written, so a tool can apply it unseen. Any other may change the meaning.
    """

    title: str
    edits: tuple[Edit, ...]
    safe: bool = False


def replacing(span: Span, text: str | None, *, safe: bool) -> tuple[Fix, ...]:
    """The fix that replaces a span by a text, or no fix for None. Blanks separate a word from adjacent words."""
    if text is None:
        return ()
    title = f"Replace `{span.text}` with `{text}`" if text else f"Delete `{span.text}`"
    before = span.source.line(span.line)[: span.column - 1][-1:]
    after = span.source.line(span.end_line)[span.end_column - 1 :][:1]
    left, right = (" " if re.fullmatch(r"\w\w", pair) else "" for pair in (before + text[:1], text[-1:] + after))
    return (Fix(title, (Edit(span, left + text + right),), safe),)


def edited(source: Source, edits: Iterable[Edit]) -> Source:
    """The source after these edits, which must not overlap."""
    lines = list(source.lines)
    for edit in sorted(edits, key=lambda edit: (edit.span.line, edit.span.column), reverse=True):
        span = edit.span
        before, after = lines[span.line - 1][: span.column - 1], lines[span.end_line - 1][span.end_column - 1 :]
        lines[span.line - 1 : span.end_line] = [before + edit.text + after]
    return Source(source.name, "\n".join(lines))


@frozen
class Diagnostic:
    """An error or warning: a `message` of one sentence, its position `span`, and a `hint` for a fix.

    `span` is None for errors that are not in a spec, such as those of the command line. `notes` refer to other
    positions, such as a first declaration. `fixes` are alternative corrections for editors.
    """

    code: str
    message: str
    span: Span | None = None
    hint: str | None = None
    notes: tuple[tuple[str, Span], ...] = ()
    severity: Severity = Severity.ERROR
    fixes: tuple[Fix, ...] = ()

    @property
    def may_change_meaning(self) -> bool:
        """Whether the hint, or one of the fixes, can give the spec another meaning than the one that was written."""
        return isinstance(self.hint, Risky) or not all(fix.safe for fix in self.fixes)

    @property
    def help(self) -> str | None:
        """The hint as it is shown, with its warning."""
        return f"{self.hint} ({UNSAFE})" if self.may_change_meaning else self.hint

    @property
    def order(self) -> tuple[str, int, int, int, int, str, str]:
        """The sort key: the position, then the text, so that the order is deterministic."""
        span = self.span
        place = (span.line, span.column, span.end_line, span.end_column) if span is not None else (0, 0, 0, 0)
        return (span.source.name if span is not None else "", *place, self.code, self.message)

    def render(self) -> str:
        """The diagnostic as plain text, with the line of the source and carets under the span."""
        head = f"{self.severity.value}[{self.code}]: {printable(self.message)}"
        parts = [head]
        if self.span is not None:
            parts.append(_excerpt(self.span))
        for text, span in self.notes:
            parts.append(f"note: {printable(text)}\n{_excerpt(span)}")
        if self.help:
            parts.append(f"help: {printable(self.help)}")
        return "\n".join(parts)


class SpecError(Exception):
    """Raised by a stage that cannot continue, with all its diagnostics in order of position."""

    def __init__(self, diagnostics: Iterable[Diagnostic]) -> None:
        self.diagnostics = tuple(diagnostics)
        super().__init__("; ".join(d.message for d in self.diagnostics))

    def __reduce__(self) -> tuple[type[SpecError], tuple[tuple[Diagnostic, ...]]]:
        return SpecError, (self.diagnostics,)  # for pickle, which passes the message to the constructor by default


def did_you_mean(name: str, candidates: Iterable[str]) -> str | None:
    """A hint with the most similar candidate, or None if none is similar."""
    close = most_similar(name, candidates)
    return f"did you mean `{close}`?" if close else None


def most_similar(name: str, candidates: Iterable[str]) -> str | None:
    """The most similar candidate, or None if none is similar."""
    return next(iter(difflib.get_close_matches(name, sorted(set(candidates)), n=1, cutoff=0.6)), None)


_MAX_SHOWN = 160


def _excerpt(span: Span) -> str:
    text = span.source.line(span.line).expandtabs(1)
    last = span.end_column if span.end_line == span.line else len(text) + 1
    start = span.column - 1
    if len(text) > _MAX_SHOWN:
        left = max(0, start - _MAX_SHOWN // 2)
        text, start, last = text[left : left + _MAX_SHOWN], start - left, last - left
    width = max(1, min(last - 1, len(text)) - start)
    gutter = " " * len(str(span.line))
    place, line = printable(span.place), printable(text)
    return f"{gutter}--> {place}\n{gutter} |\n{span.line} | {line}\n{gutter} | {' ' * start}{'^' * width}"
