"""The comments of a spec, as comments of the declarations in TLA+."""

import re
from collections.abc import Iterable, Iterator
from itertools import chain, takewhile
from typing import get_args

from quorate.language import ir
from quorate.source import Span, printable

_SECTION = re.compile(r"-{3}.*-{3}")


class Comments:
    """The comments of one spec. A generated declaration has the place of a written one, but not its comments."""

    def __init__(self, spec: ir.Spec) -> None:
        self._spec = spec
        written = (v for v in spec.variables if v.kind in get_args(ir.DeclaredKind))
        types = (*spec.sorts, *spec.orders, *spec.quorums, *spec.records, *spec.enums, *spec.messages)
        steps = sorted(spec.actions, key=lambda action: action.interrupts is not None)
        self._owners: dict[object, ir.Declared] = {}
        for each in chain([spec], spec.roles, types, spec.constants, written, spec.definitions, steps, spec.claims):
            self._owners.setdefault(_line_key(each.span), each)

    def for_declaration(self, declared: ir.Declared) -> list[str]:
        return comment_lines(declared.span) if self._owners.get(_line_key(declared.span)) is declared else []

    def module_comments(self) -> Iterator[str]:
        """The comments of the spec, and of its parts that the module does not declare."""
        spec = self._spec
        parts = [(role.span, _as_tla(_leading_comments(role.span))) for role in spec.roles]
        network = [each.span for each in spec.networks if each.span is not None]
        parts += [(span, comment_lines(span)) for span in (*network, *(each.span for each in spec.procedures))]
        if about := _as_tla(_leading_comments(spec.span)):
            yield from ("\\*", *about)
        for span, lines in parts:
            if lines and self._owners.get(_line_key(span)) is not spec:
                yield from ("\\*", *_as_tla([f"`{_code_part(span.source.line(span.line))}`:"]), *lines)

    def init_comments(self) -> list[str]:
        starts = {_line_key(formula.span): formula.span for formula in self._spec.initially}
        heads = {_line_key(head): head for head in map(_start_of_initially, starts.values()) if head is not None}
        return [line for head in heads.values() for line in comment_lines(head)]


def comment_lines(span: Span) -> list[str]:
    """The comments above the declaration that starts in this line, and those in it, each with its line of code."""
    return _as_tla([*_leading_comments(span), *_inner_comments(span)])


def without_comments(text: str) -> str:
    return re.sub(r"\\\*.*", "", text)


def _leading_comments(span: Span) -> list[str]:
    """The comments since the previous line of code, without the titles of sections."""
    above = takewhile(lambda line: not _code_part(line), map(span.source.line, range(span.line - 1, 0, -1)))
    texts = [_comment_part(line) for line in (*reversed([*above]), span.source.line(span.line))]
    text = "\n".join(each for each in texts if not _SECTION.fullmatch(each)).strip("\n")
    return re.sub(r"\n{3,}", "\n\n", text).split("\n") if text else []


def _inner_comments(span: Span) -> Iterator[str]:
    depth, waiting = _indent_width(span.source.line(span.line)), list[str]()
    for line in span.source.lines[span.line :]:
        if _code_part(line) and _indent_width(line) <= depth:
            return
        waiting += filter(None, [_comment_part(line)])
        if _code_part(line) and waiting:
            yield from (f"`{_code_part(line)}`:", *(f"    {text}" for text in waiting))
            waiting = []


def _start_of_initially(formula: Span) -> Span | None:
    """The line with the keyword of a formula, if the user wrote one."""
    for number in range(formula.line, 0, -1):
        line = formula.source.line(number)
        if re.match(r"initially\b", _code_part(line)):
            return Span(formula.source, number, 1, number, 1)
        if _code_part(line) and not _indent_width(line):
            break
    return None


def _as_tla(texts: Iterable[str]) -> list[str]:
    return [f"\\* {text}".rstrip() for text in texts]


def _line_key(span: Span) -> object:
    return span.source, span.line


def _code_part(line: str) -> str:
    return " ".join(line.partition("#")[0].split())


def _comment_part(line: str) -> str:
    return printable(line.partition("#")[2].expandtabs(4).removeprefix(" ").rstrip())


def _indent_width(line: str) -> int:
    return len(line.expandtabs(4)) - len(line.expandtabs(4).lstrip())
