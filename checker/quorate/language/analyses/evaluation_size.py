"""Limits for every spec: the size of its types, and the operations of one evaluation, with one round of each loop.

A definition that evaluates another one twice takes twice as long, so a short spec can need more time for one state than
any engine has. The first declaration that is too large is reported.
"""

from collections.abc import Iterable, Iterator

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.expanded_size import MAX_OPERATIONS, described_formulas
from quorate.language.traverse import children, expressions
from quorate.source import Diagnostic, Span

MAX_FIELDS = 10_000
"""For a record, including the fields of records in it."""

MAX_SET_DEPTH = 5
"""Nesting depth of sets. With one more level, the number of values of a type is too large to compute."""


def evaluation_size_errors(spec: ir.Spec) -> tuple[Diagnostic, ...]:
    """An error for each declaration that is too large, but not for declarations that use it."""
    return tuple(_CostChecker(spec).problems)


class _CostChecker:
    def __init__(self, spec: ir.Spec) -> None:
        self.problems: list[Diagnostic] = []
        self.definitions = {d.name: d for d in spec.definitions}
        self.procedures = {p.name: p for p in spec.procedures}
        self.records = {r.name: r for r in spec.records}
        self.costs: dict[int, int] = {}  # of expressions and declarations, by identity
        self.field_counts: dict[str, int] = {}
        self.set_depths: dict[str, int] = {}  # nesting depth of sets, by record
        for record in spec.records:
            self.count_fields(record.name)
        stored: list[ir.VariableDecl | ir.ConstantDecl] = [*spec.variables, *spec.constants]
        for decl in stored:
            if self.set_depth(decl.type) > MAX_SET_DEPTH:
                self.report_nesting(decl.span)
        for declarations in (spec.definitions, spec.procedures):
            for each in declarations:
                self.call_cost(each)
        for action in spec.actions:
            self.check_cost(
                self.block_cost((*action.body, *action.ghost_updates)), f"`{action.qualified}`", action.span
            )
        for what, formula in described_formulas(spec):
            self.check_cost(self.expression_cost(formula), what, formula.span)

    def check_cost(self, operations: int, what: str, span: Span) -> int:
        """The operations of a declaration. If they are too many, it is reported, and counts as one."""
        if operations <= MAX_OPERATIONS:
            return operations
        message = f"one evaluation of {what} can take more than {MAX_OPERATIONS:,} operations"
        hint = "declarations that call others more than once grow exponentially: call each only once"
        self.problems.append(Diagnostic("Q0417", message, span, hint))
        return 1

    def call_cost(self, called: ir.DefinitionDecl | ir.ProcedureDecl) -> int:
        if id(called) not in self.costs:
            cost = (
                self.expression_cost(called.body)
                if isinstance(called, ir.DefinitionDecl)
                else self.block_cost(called.body)
            )
            self.costs[id(called)] = self.check_cost(cost, f"`{called.name}`", called.span)
        return self.costs[id(called)]

    def expression_cost(self, expr: ir.Expr) -> int:
        if id(expr) not in self.costs:
            parts = [*map(self.expression_cost, children(expr))]
            match expr:
                case ir.If():
                    parts[1:] = [max(parts[1:])]
                case ir.Call(name):
                    parts.append(self.call_cost(self.definitions[name]))
                case ir.SetLiteral() | ir.SetOf() if self.set_depth(expr.type) == MAX_SET_DEPTH + 1:
                    self.report_nesting(expr.span)
            self.costs[id(expr)] = 1 + sum(parts)
        return self.costs[id(expr)]

    def block_cost(self, body: Iterable[ir.Statement]) -> int:
        cost = 0
        for statement in body:
            cost += sum(map(self.expression_cost, expressions(statement)))
            if isinstance(statement, ir.Invoke):
                cost += 1 + self.call_cost(self.procedures[statement.procedure])
            elif isinstance(statement, ir.Choice):
                cost += max(map(self.block_cost, (statement.otherwise, *(inner for _, inner in statement.branches))))
        return cost

    # --- types

    def set_depth(self, type_: t.Type) -> int:
        """The nesting depth of sets in a type, including those in records."""
        if isinstance(type_, t.Record):
            name = type_.name
            if name not in self.set_depths:
                self.set_depths[name] = max((self.set_depth(item) for _, item in self.records[name].fields), default=0)
            return self.set_depths[name]
        return isinstance(type_, t.Set) + max(map(self.set_depth, t.component_types(type_)), default=0)

    def report_nesting(self, span: Span) -> None:
        message = f"sets are nested more than {MAX_SET_DEPTH} deep"
        self.problems.append(Diagnostic("Q0417", message, span, "use one set of records instead of inner sets"))

    def count_fields(self, name: str) -> int:
        """The number of fields that are not records themselves."""
        if name not in self.field_counts:
            found = self.records[name]
            count = sum(
                self.count_fields(part) if part else 1
                for _, type_ in found.fields
                for part in _record_names_of_leaves(type_)
            )
            if count > MAX_FIELDS:
                message = f"`{name}` has more than {MAX_FIELDS:,} fields, including those of records in it"
                self.problems.append(Diagnostic("Q0417", message, found.span, "delete fields that can be computed"))
                count = 1
            self.field_counts[name] = count
        return self.field_counts[name]


def _record_names_of_leaves(type_: t.Type) -> Iterator[str]:
    """The names of the records in a type, and an empty string for each other part."""
    parts = (type_.item,) if isinstance(type_, t.Seq) else t.component_types(type_)
    if not parts:
        yield type_.name if isinstance(type_, t.Record) else ""
    for part in parts:
        yield from _record_names_of_leaves(part)
