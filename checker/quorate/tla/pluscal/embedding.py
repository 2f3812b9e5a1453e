"""Compares the algorithm of a module with its translation, or puts a new translation in place."""

import re
from collections.abc import Iterable
from dataclasses import replace
from functools import cache, cached_property
from itertools import accumulate

from tree_sitter import Node

from quorate.source import Source, Span
from quorate.tla.errors import BadAlgorithm, Refusal, TooLarge
from quorate.tla.pluscal.comparison import Form, declared_names, declared_variables, module_at, normal_units
from quorate.tla.pluscal.layout import Block
from quorate.tla.pluscal.mismatch import Mismatch
from quorate.tla.pluscal.options import FairnessOption, Options, read_options
from quorate.tla.pluscal.origins import Origins, Position
from quorate.tla.pluscal.parser import parse_algorithm
from quorate.tla.pluscal.reading import DEFAULT_VALUE, AlgorithmNames, Reading, Renaming
from quorate.tla.pluscal.syntax import Algorithm
from quorate.tla.pluscal.tokens import Token, read_tokens
from quorate.tla.pluscal.translator import has_done_step, never_terminates, translate
from quorate.tla.read.lexical import Comment, Text
from quorate.tla.read.nesting import check_nesting
from quorate.tla.read.parsing import locate_byte, parse_code
from quorate.tla.read.precedence import misread_prefix, precedence_conflict

_BEHAVIOUR_NAMES = frozenset({"Init", "Next", "Spec"})
_GENERATED_NAMES = _BEHAVIOUR_NAMES | {"pc", "stack", "vars", "ProcSet", "Terminating", "Termination", DEFAULT_VALUE}
_HEADER = "---- MODULE Translation ----\n"


class EmbeddedAlgorithm:
    """An algorithm at its `header`. `markers` has the lines of `BEGIN TRANSLATION` and `END TRANSLATION`.

    If it is not clear that this text is the algorithm, it is treated as one with the `header_error`.
    """

    def __init__(
        self,
        text: Text,
        header: Span,
        offset: int,
        comment: Comment | None,
        markers: tuple[int, int] | None,
        header_error: BadAlgorithm | None,
    ) -> None:
        self.header, self.markers = header, markers
        self._text, self._offset, self._comment, self._header_error = text, offset, comment, header_error
        self._code_lines = text.code.split("\n")
        self._translate = cache(lambda options: translate(self._algorithm, options))

    @cached_property
    def _algorithm(self) -> Algorithm:
        if self._header_error:
            raise self._header_error
        return parse_algorithm(self.tokens)

    @cached_property
    def _module(self) -> Node:
        line = self.markers[0] if self.markers else self.header.line
        return module_at(parse_code(self._text.code), self._byte_of_row(line) - 1)

    def _byte_of_row(self, row: int) -> int:
        return sum(len(line.encode()) + 1 for line in self._code_lines[:row])

    @cached_property
    def tokens(self) -> list[Token]:
        """The tokens of the algorithm, up to the end of its comment."""
        return list(read_tokens(self._text.source, self._offset))

    @property
    def words(self) -> list[str]:
        return [token.text for token in self.tokens]

    @cached_property
    def names(self) -> set[str]:
        """The names that its translation declares. For an invalid algorithm, all that it may be meant to declare."""
        try:
            return declared_names(self._parse_translation(read_options(self._text.source))[1])
        except Refusal:
            return {*_GENERATED_NAMES, *self.words}

    @property
    def has_marked_translation(self) -> bool:
        return bool(self.markers and "".join(self._code_lines[self.markers[0] : self.markers[1] - 1]).strip())

    @cached_property
    def has_translation(self) -> bool:
        """Whether the module has a translation of the algorithm.

        A module with the algorithm's variables is taken for one. Without markers, so is one with a behaviour.
        """
        if self.has_marked_translation or (not self.markers and _BEHAVIOUR_NAMES & declared_names(self._module)):
            return True
        variables = declared_variables(self._module)
        return bool(variables and variables & self.names)

    # --- a new translation --------------------------------------------------------------------------

    def translate(self) -> Block:
        """Return a new translation with the options of the file. Raises a Refusal."""
        return self._translate(read_options(self._text.source)).block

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
        """Return the module's text with a new translation in place. The file does not change. Raises a Refusal."""
        reading = self.insert_translation_without_names()
        return replace(reading, names=self._describe_names(read_options(self._text.source), self.names))

    def insert_translation_without_names(self) -> Reading:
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

    @property
    def renamings(self) -> list[Renaming]:
        """The names that a new translation changes. Raises a Refusal."""
        return self._translate(read_options(self._text.source)).renamings

    def _describe_names(self, options: Options, translated: Iterable[str]) -> AlgorithmNames:
        """Return the renamings, and those names of the translation that the user has not defined."""
        generated = frozenset(translated) | (self.names & {"Terminating"})  # a normal form lacks this one
        if definitions := self._algorithm.definitions:
            generated -= declared_names(_parse_block(definitions.lay_out(), definitions.items[-1].span))
        return AlgorithmNames(tuple(self._translate(options).renamings), generated)

    def _check_nesting(self, block: Block) -> None:
        try:
            check_nesting(Text(Source(self._text.source.name, block.text), block.text, ()))
        except TooLarge as error:
            error.restate(f"in the translation of this algorithm, {error.message}", self.header)
            raise

    # --- the translation in the file ----------------------------------------------------------------

    @cached_property
    def _written_units(self) -> dict[str, Form]:
        if not self.markers:
            return normal_units(self._module)
        return normal_units(self._module, range(*map(self._byte_of_row, (self.markers[0], self.markers[1] - 1))))

    @property
    def is_current(self) -> bool:
        """Whether the file has the translation that its own options give. Raises a Refusal."""
        return not self._differing_units(self._written_units, self._expected_units(read_options(self._text.source))[1])

    def compare(self) -> Reading:
        """Compare the translation in the file with the algorithm. If they agree, map its places to the algorithm."""
        written = self._written_units
        try:
            options = self._infer_options(written)
            block, expected = self._expected_units(options)
            different = self._differing_units(written, expected)
            names = self._describe_names(options, (unit.split()[-1] for unit in expected))
            if different == ["Spec"] and options.fairness is None:
                for fairness in FairnessOption:
                    if not self._differing_units(written, self._expected_units(replace(options, fairness=fairness))[1]):
                        mismatch = Mismatch(self.header, fairness=fairness)
                        return Reading(self._text, self._map_leaves(written, expected, block), mismatch, names=names)
        except Refusal as error:
            fix = error.hint if error is self._header_error else None
            return Reading(self._text, mismatch=Mismatch(error.span or self.header, error=error.message, fix=fix))
        if different:
            return Reading(self._text, mismatch=self._mismatch_in(different[0], expected, block))
        return Reading(self._text, self._map_leaves(written, expected, block), names=names)

    def _infer_options(self, written: dict[str, Form]) -> Options:
        """Add what the command line or the version of `pcal` may have caused, as far as it changes no verdict.

        These are labels without which the algorithm is invalid, a constant `pc`, and a last step that is never enabled.
        """
        options = replace(read_options(self._text.source), adds_labels=True)
        has_idle_step = never_terminates(self._algorithm) and "Next" in written and '"Done"' in written["Next"].text
        return replace(
            options,
            keeps_pc=options.keeps_pc or "variable_declaration pc" in written,
            has_done_step=has_idle_step or has_done_step(self._algorithm, options),
        )

    def _parse_translation(self, options: Options) -> tuple[Block, Node]:
        block = self._translate(options).block
        self._check_nesting(block)
        return block, _parse_block(block, self.header)

    def _expected_units(self, options: Options) -> tuple[Block, dict[str, Form]]:
        block, module = self._parse_translation(options)
        return block, normal_units(module)

    def _differing_units(self, written: dict[str, Form], expected: dict[str, Form]) -> list[str]:
        """Return the names of the units in which two translations differ.

        Only some versions of `pcal` define `Termination` for an algorithm that never ends, so one side can lack it.
        """
        return [
            name
            for name in ({**expected, **written} if self.markers else expected)
            if (
                written[name].text != expected[name].text
                if name in written and name in expected
                else name != "Termination"
            )
        ]

    def _mismatch_in(self, name: str, expected: dict[str, Form], block: Block) -> Mismatch:
        origin_of = _origin_by_byte(block)
        leaves = expected[name].leaves if name in expected else ()
        span = next((origin_of[leaf.start_byte] for leaf in leaves if leaf.start_byte in origin_of), self.header)
        return Mismatch(span, name=name.split()[-1] if "(" not in name else "")

    def _map_leaves(self, written: dict[str, Form], expected: dict[str, Form], block: Block) -> Origins:
        """Return the place in the algorithm of each token of the written units that are as expected."""
        origin_of = _origin_by_byte(block)
        pairs = (
            pair
            for name, form in expected.items()
            if name in written and written[name].text == form.text
            for pair in zip(written[name].leaves, form.leaves, strict=True)
        )
        origins = sorted(
            (
                (self._position(leaf), origin_of[twin.start_byte])
                for leaf, twin in pairs
                if twin.start_byte in origin_of
            ),
            key=lambda entry: entry[0],
        )
        return Origins(tuple(position for position, _ in origins), tuple(span for _, span in origins), self.header)

    def _position(self, node: Node) -> Position:
        row, column = locate_byte(self._text.code, node.start_byte)
        return row + 1, column + 1


def _origin_by_byte(block: Block) -> dict[int, Span]:
    """Return the origins by their bytes in the module of `_parse_block`."""
    lines = _code_of(block).split("\n")
    starts = [*accumulate((len(line.encode()) + 1 for line in lines), initial=len(_HEADER))]
    return {starts[row] + len(lines[row][:column].encode()): span for row, column, span in block.origins()}


def _code_of(block: Block) -> str:
    return re.sub(r"(?m)^\\\*.*", "", block.text)


def _parse_block(block: Block, end: Span) -> Node:
    """Return a module of definitions. Raises BadAlgorithm at the origin of a syntax error, or else at the `end`."""
    node = tree = parse_code(f"{_HEADER}{_code_of(block)}\n====")
    if tree.has_error:
        message, hint = "an expression is not valid TLA+", "look for a missing operand, bracket or `;`"
        while inner := [child for child in node.children if child.has_error]:
            node = inner[0]
    elif operator := _find_ambiguous_operator(tree):
        message, hint = "it is not clear what this operator applies to", "put its operands in parentheses"
        node = operator
    else:
        return module_at(tree)
    origins = _origin_by_byte(block).items() if node.start_byte else ()
    raise BadAlgorithm(message, next((span for byte, span in origins if byte >= node.start_byte), end), hint)


def _find_ambiguous_operator(tree: Node) -> Node | None:
    """Return an operator whose operands in the tree may not be those that TLA+ gives it."""
    nodes = [tree]
    for node in nodes:
        if operator := symbols[1] if (symbols := precedence_conflict(node)) else misread_prefix(node):
            return operator
        nodes += node.named_children
    return None
