"""Finds where a checked formula has the old name of a label or variable that a translation of PlusCal has renamed.

The old name then means something else, so the formula can hold by accident. A string counts only if it may be compared
with the renamed label. A definition that also has the new name was written with the renaming in mind.
"""

from collections.abc import Callable, Container, Iterable, Iterator, Sequence
from contextlib import suppress

from quorate.source import Diagnostic, Span
from quorate.tla.errors import Refusal
from quorate.tla.pluscal.reading import Renaming
from quorate.tla.resolve.expressions import Definition, Expr, Op
from quorate.tla.resolve.model import Model
from quorate.tla.resolve.value_flow import ValueFlow


def find_old_names(model: Model, left_out: Container[str]) -> list[Diagnostic]:
    """Return an error at each place where the algorithm, or a formula that the model uses, has an old name."""
    renamings = [x for module in model.modules.by_name.values() if module.names for x in module.names.renamings]
    if not renamings:
        return []
    formulas = _Formulas(model, left_out)
    places: dict[Span | None, Renaming] = {}
    for renaming in renamings:
        uses = [renaming.foreign_use, *formulas.find_uses(renaming)]
        if renaming.kind in ("label", "procedure"):
            uses += formulas.find_strings(renaming)
        places.update(dict.fromkeys(uses, renaming))
    errors = (renaming.error_at(span) for span, renaming in places.items() if span)
    return sorted(errors, key=lambda error: error.order)


class _Formulas:
    """The definitions that a model uses, each with its parts."""

    def __init__(self, model: Model, left_out: Container[str]) -> None:
        self._model = model
        self._algorithms = [module for module in model.modules.by_name.values() if module.names]
        self._parts = [*_walk(_used_formulas(model, left_out), lambda _: False)]
        self._flow = ValueFlow(part for part in self._parts if _is_readable(part))
        self._bodies = _group_by_definition(self._parts)
        generated = (part for each, parts in self._bodies.items() if self._is_generated(each) for part in parts)
        self._own_labels = {(key, text.data) for key, text in _label_tests(generated) if not _is_quoted(text)}
        self._has_procedures = any(x.names and "stack" in x.names.generated for x in self._algorithms)

    def _is_generated(self, definition: Definition) -> bool:
        span = None if definition.is_variable else definition.span  # `WITH pc <- …` is the user's text
        return any(
            span and x.names and definition.name in x.names.generated and x.contains(span) for x in self._algorithms
        )

    def find_uses(self, renaming: Renaming) -> Iterator[Span | None]:
        """Yield the places of the variable or the action that has the old name."""

        def is_of_kind(part: Expr) -> bool:
            is_action = isinstance(part.data, Definition) and self._is_generated(part.data)
            return _is_variable(part) if renaming.is_variable else is_action

        for definition, parts in self._bodies.items():
            if not self._is_generated(definition):
                uses = [part for part in parts if _name_of(part) in (renaming.old, renaming.new) and is_of_kind(part)]
                if renaming.new not in map(_name_of, uses):
                    yield from (use.span for use in uses)

    def find_strings(self, renaming: Renaming) -> Iterator[Span | None]:
        """Yield the places of the old name as a string or a field, where it may be compared with the new one."""
        labels = {self._flow.class_of(part) for part in self._parts if _has_text(part, renaming.new)}
        for definition, parts in self._bodies.items():
            if self._is_generated(definition):
                parts = [part for part in parts if part.op is not Op.LITERAL or _is_quoted(part)]
            yield from (part.span for part in self._select_mistakes(renaming, parts, labels))
        for definition, (setting, _) in self._model.originals.items():
            has_only_old = renaming.old in setting.words and renaming.new not in setting.words
            if has_only_old and self._flow.class_of(definition.body) in labels:
                yield setting.name.span

    def _select_mistakes(self, renaming: Renaming, parts: Sequence[Expr], labels: Container[object]) -> Iterator[Expr]:
        """Yield the old labels in one definition, except for those that are evidently meant."""
        texts = [part for part in parts if self._flow.class_of(part) in labels]
        old, new = ([part for part in texts if _has_text(part, name)] for name in (renaming.old, renaming.new))
        lists = [part.args for part in texts if part.op is Op.SET] + [(part,) for part in texts]
        listed = {x for each in lists if not ({*each}.isdisjoint(old) or {*each}.isdisjoint(new)) for x in each}
        among_others = {text for each in lists if len(each) > 1 for text in each}
        knows_renaming = not among_others.issuperset(new)  # a list of labels says nothing about the other places
        processes = {text: key for key, text in _label_tests(parts)}
        for part in (part for part in old if part not in listed):
            is_renamed_there = (processes.get(part), renaming.new) in self._own_labels
            is_kept_there = (processes.get(part), renaming.old) in self._own_labels and not self._has_procedures
            if is_renamed_there or not (is_kept_there or knows_renaming):
                yield part


def _group_by_definition(parts: Iterable[Expr]) -> dict[Definition, list[Expr]]:
    """Return the parts of each called definition. Those of a `LET` or a `LAMBDA` belong to the one around it."""
    called = dict.fromkeys(part.data for part in parts if isinstance(part.data, Definition))
    bodies = {each: [*_walk(_body_of(each), lambda inner: inner.is_variable or not inner.local)] for each in called}
    nested = {part for each, body in bodies.items() if not each.local for part in body}
    return {each: body for each, body in bodies.items() if not (each.local and nested.issuperset(body))}


def _label_tests(parts: Iterable[Expr]) -> Iterator[tuple[object, Expr]]:
    """Yield the process and the string of each `pc[1] = "a"` or `pc[Main] \\in {"a", "b"}`."""
    for part in (part for part in parts if part.op in (Op.EQUAL, Op.IN)):
        for entry, other in (part.args, part.args[::-1]):
            if entry.op is Op.APPLY and _is_variable(entry.args[0]) and _name_of(entry.args[0]) == "pc":
                key, texts = entry.args[1], other.args if other.op is Op.SET else [other]
                if key.op in (Op.LITERAL, Op.CALL) and not key.args and not key.facts.free:
                    yield from ((key.data, text) for text in texts if text.op is Op.LITERAL)


def _has_text(expr: Expr, text: str) -> bool:
    """Whether it is this string, or a record with this field."""
    return text in expr.data if expr.op in (Op.RECORD, Op.RECORDS) else expr.op is Op.LITERAL and expr.data == text


def _is_quoted(literal: Expr) -> bool:
    """Whether the algorithm has it as a string. One that the translation writes for a label has the label's place."""
    return literal.span is not None and literal.span.text.startswith('"')


def _is_readable(expr: Expr) -> bool:
    return not isinstance(expr.data, Definition) or bool(_body_of(expr.data))


def _used_formulas(model: Model, left_out: Container[str]) -> Iterator[Expr]:
    config = model.config
    words = [word for word in (*config.invariants, *config.properties, *config.possible) if word.text not in left_out]
    words += (*config.constraints, *config.action_constraints, *config.postcondition)
    words += filter(None, (config.specification, config.init, config.next))
    for word in words:
        with suppress(Refusal):  # the check reports it
            yield model.formula_named(word).expr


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
