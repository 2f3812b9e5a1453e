"""Finds where a checked formula has the old name of a label or variable that a translation of PlusCal has renamed.

The old name then means something else, so the formula can hold by accident. The names of labels and procedures are
values only in `pc` and `stack`. If the user's text reads either, each string and field may be compared with one, so no
flow of values is analysed.
"""

from __future__ import annotations

from collections.abc import Callable, Container, Iterable, Iterator, Sequence
from contextlib import suppress

from quorate.source import Diagnostic, Span
from quorate.tla.errors import Refusal
from quorate.tla.pluscal.reading import Renaming
from quorate.tla.resolve.expressions import Definition, Expr, Op
from quorate.tla.resolve.model import Model

_CONTROL_VARIABLES = frozenset({"pc", "stack"})


def find_old_names(model: Model, left_out: Container[str]) -> list[Diagnostic]:
    """Return an error at each place where the algorithm, or a formula that the model uses, has an old name."""
    modules = model.modules
    algorithms = [module for module in modules.by_name.values() if module.names]
    if not (renamings := [renaming for module in algorithms if module.names for renaming in module.names.renamings]):
        return []

    def is_generated(definition: Definition) -> bool:
        span = None if definition.is_variable else definition.span  # `WITH pc <- …` is the user's text
        return any(span and x.names and definition.name in x.names.generated and x.contains(span) for x in algorithms)

    called = (part.data for part in _walk(_used_formulas(model, left_out), lambda _: False))
    written = (x for x in dict.fromkeys(x for x in called if isinstance(x, Definition)) if not is_generated(x))
    parts = [*_walk((body for definition in written for body in _body_of(definition)), lambda _: True)]
    words = {text: span for module in algorithms if module.names for text, span in module.names.words.items()}
    variables = {_name_of(part) for part in parts if _is_variable(part)}
    has_instance = not modules.bases(modules.root).issuperset(algorithms)  # its `pc` can have any name
    has_labels = has_instance or not _CONTROL_VARIABLES.isdisjoint([*variables, *words])
    places: dict[Span | None, Renaming] = {}
    for renaming in renamings:
        uses = [renaming.foreign_use, *_find_uses(renaming, parts, is_generated)]
        if has_labels and renaming.kind in ("label", "procedure"):
            uses += _find_strings(renaming, parts)
            uses += (setting.name.span for setting in model.config.settings if renaming.old in setting.words)
            uses.append(words.get(f'"{renaming.old}"'))
        places.update(dict.fromkeys(uses, renaming))
    errors = (renaming.error_at(span) for span, renaming in places.items() if span)
    return sorted(errors, key=lambda error: error.order)


def _used_formulas(model: Model, left_out: Container[str]) -> Iterator[Expr]:
    config = model.config
    words = [word for word in (*config.invariants, *config.properties) if word.text not in left_out]
    words += (*config.constraints, *config.action_constraints, *config.postcondition)
    words += filter(None, (config.specification, config.init, config.next))
    for word in words:
        with suppress(Refusal):  # the check reports it
            yield model.formula_named(word).expr


def _find_uses(
    renaming: Renaming, parts: Iterable[Expr], is_generated: Callable[[Definition], bool]
) -> Iterator[Span | None]:
    """Yield the places of the variable or the action that has the old name."""
    for part in (part for part in parts if _name_of(part) == renaming.old):
        is_action = isinstance(part.data, Definition) and is_generated(part.data)
        if _is_variable(part) if renaming.is_variable else is_action:
            yield part.span


def _find_strings(renaming: Renaming, parts: Sequence[Expr]) -> Iterator[Span | None]:
    """Yield the places of the old name as a string or a field, but not in a set that also lists the new one."""
    sets = (part.args for part in parts if part.op is Op.SET and renaming.new in map(_name_of, part.args))
    listed = {element for elements in sets for element in elements}
    for part in parts:
        is_string = part.op is Op.LITERAL and part.data == renaming.old and part not in listed
        if is_string or (part.op is Op.RECORD and renaming.old in part.data):
            yield part.span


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
