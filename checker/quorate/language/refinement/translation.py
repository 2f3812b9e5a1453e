"""Copies parts of an abstract spec into the spec that refines it."""

from collections.abc import Mapping
from dataclasses import dataclass, field, fields, is_dataclass, replace
from typing import Any, cast

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.expressions import Analysis
from quorate.language.ir import build
from quorate.language.refinement.names import name_in_refinement
from quorate.source import Source, Span


@dataclass
class AbstractSpecTranslator:
    """The meaning of the named types and the constants of an abstract spec, for the refinement `name`.

    A definition `f` is copied to `name.f` at its first use. The copy gets the variables that it reads as further
    parameters, so one copy serves the states before and after a step.
    """

    name: str
    abstract: Analysis
    types: dict[t.Type, t.Type] = field(default_factory=dict)
    constants: dict[str, ir.Expr] = field(default_factory=dict)
    definitions: list[ir.DefinitionDecl] = field(default_factory=list)
    _started: set[str] = field(default_factory=set)

    def name_of_copy(self, name: str) -> str:
        """The name of the copy of a declaration."""
        return name_in_refinement(self.name, name)

    def copy[Part](self, part: Part, state: Mapping[str, ir.Expr] | None = None) -> Part:
        """A part of the abstract spec, with new uids, and with these expressions for its variables."""
        return cast(Part, self._copy(part, state or {}, {}))

    def _copy(self, part: Any, state: Mapping[str, ir.Expr], uids: dict[int, int]) -> Any:
        match part:
            case tuple():
                return tuple(self._copy(item, state, uids) for item in part)
            case t.Sort() | t.Order() | t.Quorum() | t.Enum() | t.Record():
                return self.types[part]
            case ir.Read(name=name):
                return self.constants[name] if name in self.constants else _with_span(state[name], part.span)
        if isinstance(part, Span | Source) or not is_dataclass(type(part)):
            return part
        copied = replace(part, **{f.name: self._copy(getattr(part, f.name), state, uids) for f in fields(part)})
        match copied:
            case ir.Binder(uid=uid) | ir.Local(uid=uid):
                return replace(copied, uid=uids.setdefault(uid, ir.new_uid()))
            case ir.Call(name=name, arguments=arguments):
                self._copy_definition_once(name)
                read = (_with_span(state[variable.name], variable.span) for variable in self._variables_read_by(name))
                return replace(copied, name=self.name_of_copy(name), arguments=(*arguments, *read))
        return copied

    def _variables_read_by(self, definition: str) -> list[ir.VariableDecl]:
        return [v for v in self.abstract.spec.variables if v.name in self.abstract.definition_reads(definition)]

    def _copy_definition_once(self, name: str) -> None:
        if name in self._started:
            return
        self._started.add(name)
        state = {
            v.name: ir.Binder(v.short_name, t.erase_ranges(self.copy(v.type)), None, v.span)
            for v in self._variables_read_by(name)
        }
        copied = self.copy(self.abstract.definitions[name], {name: build.use(b) for name, b in state.items()})
        parameters = (*copied.parameters, *state.values())
        self.definitions.append(replace(copied, name=self.name_of_copy(name), parameters=parameters))


def _with_span(expr: ir.Expr, span: Span) -> ir.Expr:
    """The expression at the place of the variable that it stands for, so that explanations quote the abstract spec."""
    return replace(expr, span=span)
