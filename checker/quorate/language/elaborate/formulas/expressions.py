"""Elaboration of expressions: the typed form of subexpressions, conversions to a wanted type, and the nesting limit.

Type inference is bidirectional: `none`, `zero`, `{}` and `[]` take their type from the enclosing expression. The rule
for each kind of expression is in `typing_rules`.
"""

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace
from typing import NoReturn

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.context import (
    MAX_DEPTH,
    Definition,
    ElaborationFailed,
    EnumValue,
    NeedsType,
    Note,
    Procedure,
    Scope,
    StateAccesses,
    Symbols,
)
from quorate.language.elaborate.formulas import members, tested_options
from quorate.language.elaborate.formulas.coercions import conversion_hint, read_type, short_text
from quorate.language.syntax import tree as s
from quorate.source import Span, replacing

type TypingRules = Callable[[Expressions, s.ExprTree, Scope, t.Type | None], ir.Expr]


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
        """The expression converted to the wanted type.

        Reports a type error and raises ElaborationFailed if it does not fit.
        """
        return self.convert_to_type(self.require_known_type(lambda: self.infer(tree, scope, wanted)), wanted, *notes)

    def convert_to_type(self, expr: ir.Expr, wanted: t.Type, *notes: Note) -> ir.Expr:
        """Like `check`, for a typed expression."""
        result = members.convert_value(self.symbols, expr, wanted)
        result = result or members.convert_value(
            self.symbols, tested_options.unwrap_if_tested(self.symbols, expr), wanted
        )
        if result is None:
            hint = conversion_hint(expr.type, wanted, short_text(expr.span))
            self.fail_type_mismatch(expr, t.show(read_type(wanted)), hint, *notes)
        return result

    def check_each(self, pairs: Sequence[tuple[s.ExprTree, t.Type]], scope: Scope, *notes: Note) -> tuple[ir.Expr, ...]:
        """Each expression converted to its wanted type. All are checked before ElaborationFailed is raised."""
        return self.report.run_for_each(lambda pair: self.check(pair[0], pair[1], scope, *notes), pairs)

    def report_argument_errors(self, arguments: Sequence[s.ExprTree], scope: Scope) -> None:
        """Resolve the names in arguments whose number is wrong, and report their own errors."""
        for tree in (each.value if isinstance(each, s.Labelled) else each for each in arguments):
            if not isinstance(tree, s.Wildcard):
                with suppress(ElaborationFailed, NeedsType):
                    self.infer(tree, replace(scope, reads=StateAccesses()))

    def check_boolean(self, tree: s.ExprTree, scope: Scope) -> ir.Expr:
        return self.check(tree, t.Bool(), scope)

    def check_optional_boolean(self, tree: s.ExprTree | None, scope: Scope) -> ir.Expr | None:
        return None if tree is None else self.check_boolean(tree, scope)

    def infer_without_context(self, tree: s.ExprTree, scope: Scope) -> ir.Expr:
        """The expression with the type that it has without context."""
        return self.require_known_type(lambda: self.infer(tree, scope))

    def require_known_type(self, run: Callable[[], ir.Expr]) -> ir.Expr:
        """The result of `run`. Reports an expression whose type is still unknown."""
        try:
            return run()
        except NeedsType as missing:
            if missing.instead is not None:
                message = f"`{missing.text}` is not {missing.instead.what}"
                text = missing.instead.text
                fixes = replacing(missing.span, text, safe=True)
                self.report.add("Q0302", message, missing.span, f"write `{text}`", fixes=fixes)
                raise ElaborationFailed from None
            if isinstance(case := self.symbols.names.get(missing.text), EnumValue):
                forms = " or ".join(f"`{each.type.name}.{missing.text}`" for each in (case, *case.others))
                message = f"several enums have `{missing.text}`, and none of them is expected here"
                self.report.error("Q0302", message, missing.span, f"write {forms}")
            message = f"the type of `{missing.text}` is unknown here"
            self.report.error(
                "Q0302", message, missing.span, "use it where its type is known, for example in an assignment"
            )

    # --- common errors ---------------------------------------------------------

    def fail_type_mismatch(self, expr: ir.Expr, wanted: str, hint: str | None = None, *notes: Note) -> NoReturn:
        message = f"expected `{wanted}`, got `{t.show(expr.type)}`"
        self.report.error("Q0301", message, expr.span, hint, *notes)

    def fail_wrong_arity(self, name: str, parameters: Sequence[str], given: int, span: Span, *notes: Note) -> NoReturn:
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
        self.record_depth(tree.span, 1)
        if scope.tested and tree in scope.tested:
            self.symbols.tested_option_spans.add(tree.span)
        self.depth += 1
        try:
            return self._rules(self, tree, scope, members.wanted_member_type(self.symbols, tree, wanted))
        finally:
            self.depth -= 1

    def record_depth(self, span: Span, levels: int) -> None:
        """Record that operations are nested `levels` deeper at this position. Report the first that is too deep."""
        self.deepest = max(self.deepest, self.depth + levels)
        if self.depth + levels > MAX_DEPTH:
            if not self.too_deep:
                hint = "shorten the chain of definitions and procedures that use each other"
                self.report.add("Q0417", f"operations are nested more than {MAX_DEPTH} deep", span, hint)
            self.too_deep = True
            raise ElaborationFailed

    @contextmanager
    def measure_depth(self, unit: Definition | Procedure) -> Iterator[None]:
        """Measure the depth of a definition or procedure during its elaboration, and record whether it failed."""
        unit.is_in_progress = True
        outer, self.deepest = self.deepest, self.depth
        try:
            yield
        except ElaborationFailed:
            unit.failed = True
            raise
        finally:
            unit.is_in_progress = False
            unit.depth = self.deepest - self.depth
            self.deepest = max(outer, self.deepest)

    def scope_for_duplicated_operand(self, scope: Scope, span: Span) -> Scope:
        """The scope of an expression that will occur twice in the typed form."""
        if scope.copies >= MAX_COPIES:
            message = f"this expression expands to more than {MAX_COPIES} copies of its operands"
            hint = "name the operands with `let` or `define`: `a < b < c` duplicates them"
            self.report.error("Q0417", message, span, hint)
        return replace(scope, copies=2 * scope.copies)


MAX_COPIES = 64
