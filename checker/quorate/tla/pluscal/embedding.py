"""Finds the algorithm of a module and its translation, and compares the two or puts a new translation in place."""

from __future__ import annotations

import re
from dataclasses import replace
from functools import cached_property

from tree_sitter import Node

from quorate.source import Source, Span
from quorate.tla.errors import BadAlgorithm, Refusal, TooLarge
from quorate.tla.lexical import Comment, Places, Text
from quorate.tla.nesting import check_nesting
from quorate.tla.parsing import parse_code
from quorate.tla.pluscal.comparison import Form, normal_units
from quorate.tla.pluscal.layout import Block
from quorate.tla.pluscal.mismatch import Mismatch
from quorate.tla.pluscal.options import FairnessOption, Options, read_options
from quorate.tla.pluscal.origins import Origins, Position
from quorate.tla.pluscal.parser import parse_algorithm
from quorate.tla.pluscal.reading import HEADER, Reading
from quorate.tla.pluscal.syntax import Algorithm
from quorate.tla.pluscal.tokens import read_tokens
from quorate.tla.pluscal.translator import translate

_PLAIN_START = re.compile(r"\s+\w+\s*(?:[{;]|\\\*|\(\*|(?:variables?|define|macro|procedure|process|fair|begin)\b)")
_BEGIN = re.compile(r"\s*(?:\\\*|\(\*)[\s*]*BEGIN\s+TRANSLATION")
_END = re.compile(r"\s*(?:\\\*|\(\*)[\s*]*END\s+TRANSLATION")
_OWN_BEHAVIOUR = re.compile(r"^\s*(?:Init|Next|Spec)\s*(?:==|≜)", re.MULTILINE)
_VARIABLES = re.compile(r"\bVARIABLES?\s+(\w+(?:\s*,\s*\w+)*)")


def find_algorithm(text: Text) -> EmbeddedAlgorithm | None:
    """Return the first algorithm in a comment of the module.

    If the module has the markers of a translation, the algorithm can also be outside of it, or have an unusual start.
    """
    source = text.source
    places, markers = Places(source), _find_markers(text)
    code_lines = [number for number, line in enumerate(text.code.split("\n"), 1) if line.strip()]
    candidates = list[tuple[tuple[bool, bool], EmbeddedAlgorithm]]()
    for header in HEADER.finditer(source.text):
        span = places.span(*header.span())
        before = source.line(span.line)[: span.column - 1]
        is_in_sentence = not (re.fullmatch(r"[\s(*]*", before) or _PLAIN_START.match(source.text, header.end()))
        comment = next((comment for comment in text.comments if _contains(comment.span, span)), None)
        is_outside = not code_lines[0] <= span.line <= code_lines[-1]
        if "\\*" not in before and ((comment and not is_in_sentence) or (markers and (comment or is_outside))):
            algorithm = EmbeddedAlgorithm(text, span, header.start() + 2, comment, markers)
            candidates.append(((is_in_sentence, is_outside), algorithm))
    return min(candidates, key=lambda candidate: candidate[0])[1] if candidates else None


def _contains(outer: Span, inner: Span) -> bool:
    return (outer.line, outer.column) <= (inner.line, inner.column) < (outer.end_line, outer.end_column)


def _find_markers(text: Text) -> tuple[int, int] | None:
    begin = None
    for comment in (comment for comment in text.comments if not comment.trailing):
        if begin is None and _BEGIN.match(comment.text):
            begin = comment.span.end_line
        elif begin is not None and begin < comment.span.line and _END.match(comment.text):
            return begin, comment.span.line
    return None


class EmbeddedAlgorithm:
    """An algorithm at its `header`. `markers` has the lines of `BEGIN TRANSLATION` and `END TRANSLATION`."""

    def __init__(
        self, text: Text, header: Span, offset: int, comment: Comment | None, markers: tuple[int, int] | None
    ) -> None:
        self.header, self.markers = header, markers
        self._text, self._offset, self._comment = text, offset, comment
        self._code_lines = text.code.split("\n")

    @cached_property
    def _algorithm(self) -> Algorithm:
        return parse_algorithm(read_tokens(self._text.source, self._offset))

    @property
    def has_translation(self) -> bool:
        """Without markers, a module with its own behaviour, or with the algorithm's variables, is taken for one."""
        if self.markers:
            return any(line.strip() for line in self._code_lines[self.markers[0] : self.markers[1] - 1])
        if _OWN_BEHAVIOUR.search(self._text.code):
            return True
        declared = set(re.findall(r"\w+", " ".join(_VARIABLES.findall(self._text.code))))
        try:
            return not declared.isdisjoint(["pc", *(binding.name.text for binding in self._algorithm.variables)])
        except Refusal:
            return bool(declared)

    # --- a new translation --------------------------------------------------------------------------

    def translate(self) -> Block:
        """Raises a Refusal."""
        return translate(self._algorithm, read_options(self._text.source))

    def replaced_rows(self) -> range:
        """Return the rows, from 0, that a new translation replaces. Raises BadAlgorithm if there is no place for it."""
        if self.markers:
            return range(self.markers[0], self.markers[1] - 1)
        if self.has_translation:
            message = "it is not clear which definitions are the translation of this algorithm"
            hint = "put them between the lines `\\* BEGIN TRANSLATION` and `\\* END TRANSLATION`"
            raise BadAlgorithm(message, self.header, hint)
        assert self._comment is not None
        end = self._comment.span
        line = end.end_line
        for comment in self._text.comments:  # one that begins where the last one ends
            line = comment.span.end_line if comment.span.line == line else line
        if self._code_lines[line - 1][end.end_column - 1 if line == end.end_line else 0 :].strip():
            place = Span(end.source, end.end_line, end.end_column - 2, end.end_line, end.end_column)
            raise BadAlgorithm("the translation has no place after this comment", place, "start a new line after it")
        return range(line, line)

    def insert_translation(self) -> Reading:
        block, rows = self.translate(), self.replaced_rows()
        self._check_nesting(block)
        if definitions := self._algorithm.definitions:  # an error at their end would be found in the next definition
            _parse_block(definitions.lay_out(), definitions.items[-1].span)
        new_lines = _code_of(block).split("\n")
        code = "\n".join([*self._code_lines[: rows.start], *new_lines, *self._code_lines[rows.stop :]])
        extra_lines = len(new_lines) - len(rows)
        comments = [comment for comment in self._text.comments if comment.span.line <= rows.start]
        for comment in (comment for comment in self._text.comments if comment.span.line > rows.stop):
            span = comment.span
            moved = replace(span, line=span.line + extra_lines, end_line=span.end_line + extra_lines)
            comments.append(replace(comment, span=moved))
        origins = {(rows.start + row + 1, column + 1): span for row, column, span in block.origins()}
        inserted = range(rows.start + 1, rows.start + 1 + len(new_lines))
        located = Origins(tuple(origins), tuple(origins.values()), self.header, inserted, extra_lines)
        return Reading(Text(self._text.source, code, tuple(comments)), located)

    def _check_nesting(self, block: Block) -> None:
        try:
            check_nesting(Text(Source(self._text.source.name, block.text), block.text, ()))
        except TooLarge as error:
            error.restate(f"in the translation of this algorithm, {error.message}", self.header)
            raise

    # --- the translation in the file ----------------------------------------------------------------

    def compare(self) -> Reading:
        """Compare the translation in the file with the algorithm. If they agree, map its places to the algorithm."""
        rows = range(self.markers[0], self.markers[1] - 1) if self.markers else None
        written = normal_units(parse_code(self._text.code), rows)
        try:
            options = self._infer_options(written)
            block, expected = self._expected_units(options)
            different = self._differences(written, expected)
            if different == ["Spec"] and options.fairness is None:
                for fairness in FairnessOption:
                    if not self._differences(written, self._expected_units(replace(options, fairness=fairness))[1]):
                        mismatch = Mismatch(self.header, fairness=fairness)
                        return Reading(self._text, self._map_leaves(written, expected, block), mismatch)
        except Refusal as error:
            return Reading(self._text, mismatch=Mismatch(error.span or self.header, error=error.message))
        if different:
            return Reading(self._text, mismatch=self._describe(different[0], expected, block))
        return Reading(self._text, self._map_leaves(written, expected, block))

    def _infer_options(self, written: dict[str, Form]) -> Options:
        """Add what the command line or the version of `pcal` may have caused, as far as it changes no behaviour."""
        options = replace(read_options(self._text.source), adds_labels=True)
        if options.has_done_step is None:
            options = replace(options, has_done_step="Next" in written and '"Done"' in written["Next"].text)
        words = set(re.findall(r"\w+", self._comment.text if self._comment else ""))
        if options.label_root == Options().label_root and self._comment and f"{options.label_root}1" not in written:
            added = (name for name in written if re.fullmatch(r"\w*\D1", name) and name not in words)
            options = replace(options, label_root=next(added, f"{options.label_root}1")[:-1])
        return replace(options, keeps_pc=options.keeps_pc or "variable_declaration pc" in written)

    def _expected_units(self, options: Options) -> tuple[Block, dict[str, Form]]:
        block = translate(self._algorithm, options)
        self._check_nesting(block)
        return block, normal_units(_parse_block(block, self.header))

    def _differences(self, written: dict[str, Form], expected: dict[str, Form]) -> list[str]:
        names = {**expected, **written} if self.markers else expected
        return [
            name
            for name in names
            if name not in written or name not in expected or written[name].text != expected[name].text
        ]

    def _describe(self, name: str, expected: dict[str, Form], block: Block) -> Mismatch:
        origin_of = _origin_by_point(block)
        leaves = expected[name].leaves if name in expected else ()
        span = next((origin_of[leaf.start_point] for leaf in leaves if leaf.start_point in origin_of), self.header)
        return Mismatch(span, name=name.split()[-1] if "(" not in name else "")

    def _map_leaves(self, written: dict[str, Form], expected: dict[str, Form], block: Block) -> Origins:
        origin_of = _origin_by_point(block)
        pairs = (
            pair
            for name, form in expected.items()
            if written[name].text == form.text
            for pair in zip(written[name].leaves, form.leaves, strict=True)
        )
        origins = sorted(
            (
                (self._position(leaf), origin_of[twin.start_point])
                for leaf, twin in pairs
                if twin.start_point in origin_of
            ),
            key=lambda entry: entry[0],
        )
        return Origins(tuple(position for position, _ in origins), tuple(span for _, span in origins), self.header)

    def _position(self, node: Node) -> Position:
        row, byte = node.start_point
        return row + 1, len(self._code_lines[row].encode()[:byte].decode()) + 1


def _origin_by_point(block: Block) -> dict[tuple[int, int], Span]:
    """Return the origins by the parser's row and byte, in a module that has one line before the block."""
    lines = block.text.split("\n")
    return {(row + 1, len(lines[row][:column].encode())): span for row, column, span in block.origins()}


def _code_of(block: Block) -> str:
    return re.sub(r"(?m)^\\\*.*", "", block.text)


def _parse_block(block: Block, end: Span) -> Node:
    """Parse definitions. Raises BadAlgorithm at the origin of a syntax error, or else at the `end`."""
    node = tree = parse_code(f"---- MODULE Translation ----\n{_code_of(block)}\n====")
    if not tree.has_error:
        return tree
    while inner := [child for child in node.children if child.has_error]:
        node = inner[0]
    origins = _origin_by_point(block).items() if node.start_byte else ()
    span = next((span for point, span in origins if point >= node.start_point), end)
    raise BadAlgorithm("an expression is not valid TLA+", span, "look for a missing operand, bracket or `;`")
