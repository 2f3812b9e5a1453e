"""The arguments of a record, a message, a pattern or a call, by position or by name: `Window(3, high: 1)`."""

from collections.abc import Collection, Iterator, Sequence

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.context import Note, Scope
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.syntax import tree as s
from quorate.source import Risky, Span
from quorate.support.frozen import frozen

_Trees = tuple[s.ExprTree, ...]


class LeftOut(s.Wildcard):
    """An argument that is not written. In a pattern, it matches any value."""


@frozen
class Arguments:
    """The arguments that `name` gets at `span`. With a `scope`, an error in them is followed by their own errors.

    The `optional` ones can be `LeftOut`. In a pattern, all can, if one argument has a name.
    """

    ex: Expressions
    name: str
    given: Sequence[s.ExprTree]
    span: Span
    scope: Scope | None = None
    notes: tuple[Note, ...] = ()
    optional: Collection[str] = ()
    is_pattern: bool = False

    def match_to_fields(self, fields: Sequence[tuple[str, t.Type]], owner: str | None = None) -> _Trees:
        """One argument for each field, in their order. `owner` is the enum of a case."""
        types = dict(fields)
        for label in self._labels():
            if label.text in types:
                self.ex.symbols.uses.record(label, owner=owner or self.name, type_=types[label.text])
        return self._match_to_names([*types], "field")

    def match_to_parameters(self, parameters: Sequence[ir.Binder]) -> _Trees:
        """One argument for each parameter, in their order."""
        binders = {each.name: each for each in parameters}
        for label in self._labels():
            if binder := binders.get(label.text):
                self.ex.symbols.uses.record_local(label, binder.span, binder.type)
        return self._match_to_names([each.name for each in parameters], "parameter")

    def _labels(self) -> Iterator[s.Word]:
        return (each.label for each in self.given if isinstance(each, s.Labelled))

    def _match_to_names(self, names: Sequence[str], what: str) -> _Trees:
        """An argument without a name belongs to the name at its own position."""
        ex, has_labels = self.ex, any(self._labels())
        optional = names if self.is_pattern and has_labels else self.optional
        has_wrong_count = not len(names) - len(optional) <= len(self.given) <= len(names)
        if has_wrong_count and self.scope is not None:
            ex.report_argument_errors(self.given, self.scope)
        found: dict[int, s.ExprTree] = {}
        for position, argument in enumerate(self.given):
            if isinstance(argument, s.Labelled):
                position = self._position_of_label(argument.label, names, what)
            if position in found:
                message = f"`{self.name}` gets its {what} `{names[position]}` twice"
                hint = "give each argument its own name, or write them all in order without names"
                ex.report.error("Q0303", message, argument.span, hint, *self.notes)
            if position < len(names):
                found[position] = argument.value if isinstance(argument, s.Labelled) else argument
        missing = [name for position, name in enumerate(names) if position not in found and name not in optional]
        if missing and (has_labels or optional):
            message = f"`{self.name}` needs a value for {', '.join(f'`{name}`' for name in missing)}"
            hint = f"add `{', '.join(f'{name}: …' for name in missing)}`"
            ex.report.error("Q0303", message, self.span, hint, *self.notes)
        if has_wrong_count:
            ex.fail_wrong_arity(self.name, names, len(self.given), self.span, *self.notes)
        return tuple(found.get(position, LeftOut(self.span)) for position in range(len(names)))

    def _position_of_label(self, label: s.Word, names: Sequence[str], what: str) -> int:
        if label.text not in names:
            hint = (
                f"its {what}s are {', '.join(f'`{name}`' for name in names)}"
                if names
                else Risky("delete this argument")
            )
            self.ex.report.error("Q0303", f"`{self.name}` has no {what} `{label.text}`", label.span, hint, *self.notes)
        return names.index(label.text)
