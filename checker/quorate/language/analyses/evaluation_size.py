"""Limits for every spec: the size of its types, and the operations of one evaluation, with one round of each loop.

A definition that evaluates another one twice takes twice as long, so a short spec can need more time for one state than
any engine has. The first declaration that is too large is reported.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.expanded_size import MOST_OPERATIONS, conditions
from quorate.language.traverse import children, expressions
from quorate.source import Diagnostic, Span

MOST_FIELDS = 10_000
"""For a record, including the fields of records in it."""

MOST_SETS = 5
"""Nesting depth of sets. With one more level, the number of values of a type is too large to compute."""


def too_costly(spec: ir.Spec) -> tuple[Diagnostic, ...]:
    """An error for each declaration that is too large, but not for declarations that use it."""
    return tuple(_Costs(spec).problems)


class _Costs:
    def __init__(self, spec: ir.Spec) -> None:
        self.problems: list[Diagnostic] = []
        self.definitions = {d.name: d for d in spec.definitions}
        self.procedures = {p.name: p for p in spec.procedures}
        self.records = {r.name: r for r in spec.records}
        self.costs: dict[int, int] = {}  # of expressions and declarations, by identity
        self.fields: dict[str, int] = {}
        self.nested: dict[str, int] = {}  # nesting depth of sets, by record
        for record in spec.records:
            self.record(record.name)
        stored: list[ir.VariableDecl | ir.ConstantDecl] = [*spec.variables, *spec.constants]
        for decl in stored:
            if self.sets(decl.type) > MOST_SETS:
                self.report_nesting(decl.span)
        for declarations in (spec.definitions, spec.procedures):
            for each in declarations:
                self.call(each)
        for action in spec.actions:
            self.checked(self.block((*action.body, *action.ghost_updates)), f"`{action.qualified}`", action.span)
        for what, formula in conditions(spec):
            self.checked(self.value(formula), what, formula.span)

    def checked(self, operations: int, what: str, span: Span) -> int:
        """The operations of a declaration. If they are too many, it is reported, and counts as one."""
        if operations <= MOST_OPERATIONS:
            return operations
        message = f"one evaluation of {what} can take more than {MOST_OPERATIONS:,} operations"
        hint = "declarations that call others more than once grow exponentially: call each only once"
        self.problems.append(Diagnostic("Q0417", message, span, hint))
        return 1

    def call(self, called: ir.DefinitionDecl | ir.ProcedureDecl) -> int:
        if id(called) not in self.costs:
            cost = self.value(called.body) if isinstance(called, ir.DefinitionDecl) else self.block(called.body)
            self.costs[id(called)] = self.checked(cost, f"`{called.name}`", called.span)
        return self.costs[id(called)]

    def value(self, expr: ir.Expr) -> int:
        if id(expr) not in self.costs:
            parts = [*map(self.value, children(expr))]
            match expr:
                case ir.If():
                    parts[1:] = [max(parts[1:])]
                case ir.Call(name):
                    parts.append(self.call(self.definitions[name]))
                case ir.SetLiteral() | ir.SetOf() if self.sets(expr.type) == MOST_SETS + 1:
                    self.report_nesting(expr.span)
            self.costs[id(expr)] = 1 + sum(parts)
        return self.costs[id(expr)]

    def block(self, body: Iterable[ir.Statement]) -> int:
        cost = 0
        for statement in body:
            cost += sum(map(self.value, expressions(statement)))
            if isinstance(statement, ir.Invoke):
                cost += 1 + self.call(self.procedures[statement.procedure])
            elif isinstance(statement, ir.Choice):
                cost += max(map(self.block, (statement.otherwise, *(inner for _, inner in statement.branches))))
        return cost

    # --- types

    def sets(self, type_: t.Type) -> int:
        """The nesting depth of sets in a type, including those in records."""
        if isinstance(type_, t.Record):
            name = type_.name
            if name not in self.nested:
                self.nested[name] = max((self.sets(item) for _, item in self.records[name].fields), default=0)
            return self.nested[name]
        return isinstance(type_, t.Set) + max(map(self.sets, t.component_types(type_)), default=0)

    def report_nesting(self, span: Span) -> None:
        message = f"sets are nested more than {MOST_SETS} deep"
        self.problems.append(Diagnostic("Q0417", message, span, "use one set of records instead of inner sets"))

    def record(self, name: str) -> int:
        """The number of fields that are not records themselves."""
        if name not in self.fields:
            found = self.records[name]
            count = sum(self.record(part) if part else 1 for _, type_ in found.fields for part in _records(type_))
            if count > MOST_FIELDS:
                message = f"`{name}` has more than {MOST_FIELDS:,} fields, including those of records in it"
                self.problems.append(Diagnostic("Q0417", message, found.span, "delete fields that can be computed"))
                count = 1
            self.fields[name] = count
        return self.fields[name]


def _records(type_: t.Type) -> Iterator[str]:
    """The names of the records in a type, and an empty string for each other part."""
    parts = (type_.item,) if isinstance(type_, t.Seq) else t.component_types(type_)
    if not parts:
        yield type_.name if isinstance(type_, t.Record) else ""
    for part in parts:
        yield from _records(part)
