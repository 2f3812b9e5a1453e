"""Elaboration of expressions: the typed form of subexpressions, conversions to a wanted type, and the nesting limit.

Type inference is bidirectional: `none`, `zero`, `{}` and `[]` take their type from the enclosing expression. The rule
for each kind of expression is in `typing_rules`.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace
from typing import NoReturn, TypeAlias

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.context import (
    MAX_DEPTH,
    Definition,
    EnumValue,
    Failed,
    NeedsType,
    Note,
    Procedure,
    Reads,
    Scope,
    Symbols,
)
from quorate.language.elaborate.formulas import members, tested_options
from quorate.language.elaborate.formulas.coercions import brief, conversion, value_of
from quorate.language.syntax import tree as s
from quorate.source import Span, replacing

TypingRules: TypeAlias = "Callable[[Expressions, s.ExprTree, Scope, t.Type | None], ir.Expr]"


class Expressions:
    """Elaborates the expressions of one file. Definitions are elaborated at their first use."""

    def __init__(self, symbols: Symbols, rules: TypingRules) -> None:
        self.symbols = symbols
        self._rules = rules
        self.report = symbols.report
        self.depth = 0  # of the current operation, including the definitions that use it
        self.deepest = 0  # the greatest depth since this was last reset
        self.too_deep = False

    # --- entry points -------------------------------------------------------------------------------

    def check(self, tree: s.ExprTree, wanted: t.Type, scope: Scope, *notes: Note) -> ir.Expr:
        """The expression converted to the wanted type. Reports a type error and raises Failed if it does not fit."""
        return self.converted(self.complete(lambda: self.infer(tree, scope, wanted)), wanted, *notes)

    def converted(self, expr: ir.Expr, wanted: t.Type, *notes: Note) -> ir.Expr:
        """Like `check`, for a typed expression."""
        result = members.converted(self.symbols, expr, wanted)
        result = result or members.converted(self.symbols, tested_options.content(self.symbols, expr), wanted)
        if result is None:
            hint = conversion(expr.type, wanted, brief(expr.span))
            self.mismatch(expr, t.show(value_of(wanted)), hint, *notes)
        return result

    def checks(self, pairs: Sequence[tuple[s.ExprTree, t.Type]], scope: Scope, *notes: Note) -> tuple[ir.Expr, ...]:
        """Each expression converted to its wanted type. All are checked before Failed is raised."""
        return self.report.each(lambda pair: self.check(pair[0], pair[1], scope, *notes), pairs)

    def unmatched(self, arguments: Sequence[s.ExprTree], scope: Scope) -> None:
        """Resolve the names in arguments whose number is wrong, and report their own errors."""
        for tree in (each.value if isinstance(each, s.Labelled) else each for each in arguments):
            if not isinstance(tree, s.Wildcard):
                with suppress(Failed, NeedsType):
                    self.infer(tree, replace(scope, reads=Reads()))

    def boolean(self, tree: s.ExprTree, scope: Scope) -> ir.Expr:
        return self.check(tree, t.Bool(), scope)

    def optional(self, tree: s.ExprTree | None, scope: Scope) -> ir.Expr | None:
        return None if tree is None else self.boolean(tree, scope)

    def value(self, tree: s.ExprTree, scope: Scope) -> ir.Expr:
        """The expression with the type that it has without context."""
        return self.complete(lambda: self.infer(tree, scope))

    def complete(self, run: Callable[[], ir.Expr]) -> ir.Expr:
        """The result of `run`. Reports an expression whose type is still unknown."""
        try:
            return run()
        except NeedsType as missing:
            if missing.instead is not None:
                message = f"`{missing.text}` is not {missing.instead.what}"
                text = missing.instead.text
                fixes = replacing(missing.span, text, safe=True)
                self.report.add("Q0302", message, missing.span, f"write `{text}`", fixes=fixes)
                raise Failed from None
            if isinstance(case := self.symbols.names.get(missing.text), EnumValue):
                forms = " or ".join(f"`{each.type.name}.{missing.text}`" for each in (case, *case.others))
                message = f"several enums have `{missing.text}`, and none of them is expected here"
                self.report.error("Q0302", message, missing.span, f"write {forms}")
            message = f"the type of `{missing.text}` is unknown here"
            self.report.error(
                "Q0302", message, missing.span, "use it where its type is known, for example in an assignment"
            )

    # --- common errors ---------------------------------------------------------

    def mismatch(self, expr: ir.Expr, wanted: str, hint: str | None = None, *notes: Note) -> NoReturn:
        message = f"expected `{wanted}`, got `{t.show(expr.type)}`"
        self.report.error("Q0301", message, expr.span, hint, *notes)

    def arity(self, name: str, parameters: Sequence[str], given: int, span: Span, *notes: Note) -> NoReturn:
        """Report a wrong number of arguments. `parameters` has the names of the parameters."""
        listed = ", ".join(f"`{p}`" for p in parameters)
        count = len(parameters)
        takes = "no arguments" if count == 0 else f"{count} argument{'s' * (count > 1)} ({listed})"
        message = f"`{name}` takes {takes}, got {given or 'none'}"
        is_of_set = name in ("max", "min") and given == 1
        self.report.error("Q0303", message, span, f"for a set S, write `{name} x in S`" if is_of_set else None, *notes)

    # --- depth --------------------------------------------------------------------------------------

    def infer(self, tree: s.ExprTree, scope: Scope, wanted: t.Type | None = None) -> ir.Expr:
        """The typed expression. `wanted` is the expected type, which the result may not have."""
        self.reach(tree.span, 1)
        if scope.tested and tree in scope.tested:
            self.symbols.tested.add(tree.span)
        self.depth += 1
        try:
            return self._rules(self, tree, scope, members.suggested(self.symbols, tree, wanted))
        finally:
            self.depth -= 1

    def reach(self, span: Span, levels: int) -> None:
        """Record that operations are nested `levels` deeper at this position. Report the first that is too deep."""
        self.deepest = max(self.deepest, self.depth + levels)
        if self.depth + levels > MAX_DEPTH:
            if not self.too_deep:
                hint = "shorten the chain of definitions and procedures that use each other"
                self.report.add("Q0417", f"operations are nested more than {MAX_DEPTH} deep", span, hint)
            self.too_deep = True
            raise Failed

    @contextmanager
    def measured(self, unit: Definition | Procedure) -> Iterator[None]:
        """Measure the depth of a definition or procedure during its elaboration, and record whether it failed."""
        unit.working = True
        outer, self.deepest = self.deepest, self.depth
        try:
            yield
        except Failed:
            unit.failed = True
            raise
        finally:
            unit.working = False
            unit.depth = self.deepest - self.depth
            self.deepest = max(outer, self.deepest)

    def doubled(self, scope: Scope, span: Span) -> Scope:
        """The scope of an expression that will occur twice in the typed form."""
        if scope.copies >= MAX_COPIES:
            message = f"this expression expands to more than {MAX_COPIES} copies of its operands"
            hint = "name the operands with `let` or `define`: `a < b < c` duplicates them"
            self.report.error("Q0417", message, span, hint)
        return replace(scope, copies=2 * scope.copies)


MAX_COPIES = 64
