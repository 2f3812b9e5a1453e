"""Finds where a checked formula has the old name of a label or variable that a translation of PlusCal has renamed.

The old name then means something else, so the formula can hold by accident. It is allowed only in a set that also lists
the new name, and as a string if neither the formula nor the algorithm reads `pc`.
"""

from __future__ import annotations

from collections.abc import Callable, Container, Iterable, Iterator, Sequence
from contextlib import suppress

from quorate.source import Diagnostic, Span
from quorate.tla.configuration import Setting
from quorate.tla.errors import Refusal
from quorate.tla.pluscal.reading import Renaming
from quorate.tla.resolve.expressions import Definition, Expr, Op
from quorate.tla.resolve.model import Model

_CONTROL_VARIABLES = "pc", "stack"


def find_old_names(model: Model, left_out: Container[str]) -> list[Diagnostic]:
    """Return an error at each place where the algorithm, or a formula that the model uses, has an old name."""
    modules, config = model.modules, model.config
    algorithms = [module for module in modules.by_name.values() if module.names]
    own = [module for module in algorithms if module in modules.bases(modules.root)] or algorithms
    if not (renamings := [renaming for module in own if module.names for renaming in module.names.renamings]):
        return []

    def is_generated(definition: Definition) -> bool:
        span = definition.span
        return any(span and x.names and definition.name in x.names.generated and x.contains(span) for x in algorithms)

    places = {renaming.foreign_use: renaming for renaming in renamings if renaming.foreign_use}
    is_control_read = any(renaming.is_control_read for renaming in renamings)
    words = [word for word in (*config.invariants, *config.properties) if word.text not in left_out]
    words += (*config.constraints, *config.action_constraints, *config.postcondition)
    words += filter(None, (config.specification, config.init, config.next))
    for word in words:
        with suppress(Refusal):  # the check reports it
            formula = _Formula(model.formula_named(word).expr, is_generated, is_control_read=is_control_read)
            places.update(formula.find_mentions(renamings))
            places.update(_find_in_settings(config.settings if formula.has_labels else (), renamings))
    return [renaming.error_at(span) for span, renaming in places.items()]


def _find_in_settings(settings: Iterable[Setting], renamings: Sequence[Renaming]) -> Iterator[tuple[Span, Renaming]]:
    """Yield the constants whose configured value has an old label."""
    for setting in settings:
        for renaming in renamings:
            if renaming.is_label and renaming.old in setting.words and renaming.new not in setting.words:
                yield setting.name.span, renaming


class _Formula:
    """A formula with all that it calls. Only the definitions that the user has written can have an old name."""

    def __init__(self, root: Expr, is_generated: Callable[[Definition], bool], *, is_control_read: bool) -> None:
        self._is_generated = is_generated
        called = (part.data for part in _walk([root], lambda _: False) if isinstance(part.data, Definition))
        self._bodies = [body for x in dict.fromkeys(called) if not is_generated(x) for body in _body_of(x)]
        parts = _walk(self._bodies, is_generated)
        self.has_labels = is_control_read or any(
            _is_variable(part) and _name_of(part) in _CONTROL_VARIABLES for part in parts
        )

    def find_mentions(self, renamings: Sequence[Renaming]) -> Iterator[tuple[Span, Renaming]]:
        for body in self._bodies:
            yield from self._mentions_in(body, renamings)

    def _mentions_in(self, expr: Expr, renamings: Sequence[Renaming]) -> Iterator[tuple[Span, Renaming]]:
        """Yield the old names in an expression, without the definitions that it calls."""
        for renaming in renamings:
            if expr.span and _name_of(expr) == renaming.old and self._may_mean(expr, renaming):
                yield expr.span, renaming
        listed = set(map(_name_of, expr.args)) if expr.op is Op.SET else set()
        is_field = expr.op is Op.APPLY and expr.args[1].op is Op.LITERAL
        for part in expr.args[:1] if is_field else expr.args:
            yield from self._mentions_in(part, [renaming for renaming in renamings if renaming.new not in listed])

    def _may_mean(self, expr: Expr, renaming: Renaming) -> bool:
        if expr.op is Op.LITERAL:
            return renaming.is_label and self.has_labels
        is_action = isinstance(expr.data, Definition) and self._is_generated(expr.data)
        return renaming.is_variable != is_action and (is_action or _is_variable(expr))


def _walk(roots: Iterable[Expr], is_skipped: Callable[[Definition], bool]) -> Iterator[Expr]:
    """Yield the expressions, their parts, and those of the definitions that they call."""
    todo, seen = [*roots], set[Expr]()
    while todo:
        if (part := todo.pop()) not in seen:
            seen.add(part)
            yield part
            todo += part.args
            if isinstance(part.data, Definition) and not is_skipped(part.data):
                todo += _body_of(part.data)


def _body_of(definition: Definition) -> list[Expr]:
    """Return its body, or nothing if that cannot be read."""
    with suppress(Refusal):
        return [definition.body]
    return []


def _is_variable(expr: Expr) -> bool:
    return expr.op is Op.VARIABLE or (isinstance(expr.data, Definition) and expr.data.is_variable)


def _name_of(expr: Expr) -> str | None:
    """Return the text of a string, or the name of a variable or of a called definition."""
    if isinstance(expr.data, Definition):
        return expr.data.name
    return expr.data if expr.op in (Op.LITERAL, Op.VARIABLE) and isinstance(expr.data, str) else None
