"""Theorems that a configuration lists, and properties of the form `Spec => P`.

A theorem is about all behaviours, but a search sees only those of the configured `Spec`. So, as in TLC, a theorem can
be checked only if it says `Spec => P`. Such a formula is read as `P`, so that its safety is checked on finite runs.
"""

from collections.abc import Container

from quorate.source import Span
from quorate.tla.errors import BadConfiguration
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Definition, Expr, Op


def theorem_error(name: str, span: Span | None) -> BadConfiguration:
    hint = "list its conclusion instead, or a theorem `Spec => P` under `PROPERTY`, where `Spec` is the `SPECIFICATION`"
    return BadConfiguration(f"`{name}` is a theorem that a check of this configuration cannot confirm", span, hint)


class PropertyReader:
    """Replaces each conjunct `Spec => P` of one property by `P`. `theorems` has the places of the named theorems."""

    def __init__(self, specification: Closure | None, theorems: Container[Span | None], listed_at: Span) -> None:
        self._specification, self._theorems, self._listed_at = specification, theorems, listed_at
        self._read: dict[Definition, Definition] = {}

    def read(self, expr: Expr) -> Expr:
        """Return the formula to check. Raises BadConfiguration for a theorem of another form."""
        if self._assumes_specification(expr):
            return self.read(expr.args[1])
        args, data = expr.args, expr.data
        if expr.op is Op.AND:
            args = tuple(self.read(each) for each in args)
        elif expr.op is Op.FORALL:
            args = *args[:-1], self.read(args[-1])
        elif expr.op is Op.CALL and isinstance(data, Definition):
            data = self._read_definition(data)
        return expr if args == expr.args and data is expr.data else Expr(expr.op, args, expr.span, data, expr.binds)

    def _read_definition(self, old: Definition) -> Definition:
        if old.span in self._theorems and not self._assumes_specification(old.body):
            raise theorem_error(old.name, self._listed_at)
        if old not in self._read:
            self._read[old] = old  # for a recursive call
            if (body := self.read(old.body)) is not old.body:
                self._read[old] = Definition(old.name, old.parameters, lambda: body, old.span, old.local)
        return self._read[old]

    def _assumes_specification(self, expr: Expr) -> bool:
        if expr.op is not Op.IMPLIES or self._specification is None:
            return False
        return _resolve_aliases(expr.args[0]) is _resolve_aliases(self._specification.expr)


def _resolve_aliases(expr: Expr) -> Expr:
    """Follow the definitions without parameters that an expression only names."""
    seen = set[Definition]()
    while expr.op is Op.CALL and not expr.args and isinstance(expr.data, Definition) and expr.data not in seen:
        seen.add(expr.data)
        expr = expr.data.body
    return expr
