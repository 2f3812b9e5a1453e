"""The branches of each `if` that the user wrote. They come from the syntax tree, so no rewriting can lose one."""

from typing import Literal

from quorate.language import ir
from quorate.language.syntax import tree as s
from quorate.source import Span
from quorate.support.frozen import frozen

_STEPS = (s.ActionItem, s.HandlerItem, s.AfterItem, s.ExtendItem, s.FaultItem, s.GuardItem)


@frozen
class WrittenBranch:
    """A branch of an `if` statement or expression, which begins at `span`.

    For an `else`, `condition` is the last one before it. `no else` is the way past a statement without one.
    """

    kind: Literal["if", "elif", "then", "else", "no else"]
    condition: Span
    span: Span


class WrittenBranches:
    """The branches of a spec and of those that it extends. `in_steps` has those of steps and procedures.

    Some of these are `in_ghost_code`, which is an `after` block.
    """

    def __init__(self, spec: ir.Spec) -> None:
        from quorate.language.syntax.compose import compose  # an engine of the portfolio starts without the parser

        file, _ = compose(spec.source, {source.name: source for source in spec.bases}.__getitem__)
        trees = tuple(s.walk(file.items))
        steps = tuple(tree for tree in trees if isinstance(tree, _STEPS))
        self._at = {_place(tree.span): found for tree in trees if (found := _branches(tree))}
        self.in_steps = tuple(branch for tree in s.walk(steps) for branch in _branches(tree))
        after = tuple(tree for tree in steps if isinstance(tree, s.AfterItem))
        self.in_ghost_code = frozenset(branch for tree in s.walk(after) for branch in _branches(tree))

    def statement_branches(self, span: Span) -> tuple[WrittenBranch, ...]:
        """All branches in order, or none if the statement is generated."""
        found = self._at.get(_place(span), ())
        return found if found and found[0].kind == "if" else ()

    def expression_branches(self, expr: ir.Expr) -> tuple[WrittenBranch, ...]:
        """Both branches, if the expression is an `if` that the user wrote."""
        return self._at.get(_place(expr.written), ()) if isinstance(expr, ir.If) and expr.written else ()


def _place(span: Span) -> tuple[object, ...]:
    """A key that is the same if the file is parsed again, as it is for a spec from another process."""
    return span.source.name, span.source.qualifier, span.line, span.column, span.end_line, span.end_column


def _branches(tree: s.Tree) -> tuple[WrittenBranch, ...]:
    if isinstance(tree, s.Conditional):
        test = tree.condition.span
        return WrittenBranch("then", test, test), WrittenBranch("else", test, test)
    if not isinstance(tree, s.IfStatement):
        return ()
    tests = [condition.span for condition, _ in tree.branches]
    found = [WrittenBranch("elif" if i else "if", each, each) for i, each in enumerate(tests)]
    if tree.otherwise:
        return (*found, WrittenBranch("else", tests[-1], _else_keyword_span(tree)))
    return (*found, WrittenBranch("no else", tests[-1], tests[-1]))


def _else_keyword_span(tree: s.IfStatement) -> Span:
    """The position of the word `else`, which the tree does not keep."""
    span, body = tree.span, tree.otherwise[0].span
    for number in range(span.line, span.end_line):
        if span.source.line(number).startswith(" " * (span.column - 1) + "else"):
            return Span(span.source, number, span.column, number, span.column + len("else"))
    return body
