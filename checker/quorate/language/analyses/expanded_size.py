"""Limits on the size of a spec after expansion of definitions, procedures, `let`, assigned values and records.

A definition that uses another one twice doubles its size, so a short spec can expand to more operations than an engine
can evaluate. The first declaration that is too large is reported.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from typing import TypeAlias, assert_never

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.liveness import formulas
from quorate.language.traverse import children
from quorate.source import Diagnostic, Span

MOST_OPERATIONS = 50_000
"""For a definition, a clause or a step after expansion. The largest step in `specs/` has 2,400."""

MOST_IN_FORMULAS = 1_000_000
"""The same if each `LetIn` is expanded too. Only the prover does this, because its formulas have no such names."""

MOST_PATHS = 5_000
"""Paths through the branches of a step."""

MOST_FIELDS = 10_000
"""For a record, including the fields of records in it."""

MOST_SETS = 5
"""Nesting depth of sets. With one more level, the number of values of a type is too large to compute."""

Uses: TypeAlias = Counter[int | str]
"""The number of uses of each bound name (by uid) and variable in an expression. Other operations count as uses of
"".
"""

_ONE: Uses = Counter({"": 1})

Known: TypeAlias = Mapping[int | str, int]
"""The expanded size of the values of bound names (by uid) and of assigned variables."""


def too_large(spec: ir.Spec, *, in_formulas: bool = False) -> tuple[Diagnostic, ...]:
    """An error for each declaration that is too large, but not for declarations that use it."""
    sizes = _Sizes(spec, in_formulas)
    sizes.measure()
    return tuple(sizes.problems)


class _TooLarge(Exception):
    pass


class _Sizes:
    """Computes the size of each declaration. One that is too large is reported, and counts as small in others."""

    def __init__(self, spec: ir.Spec, in_formulas: bool) -> None:
        self.spec, self.in_formulas = spec, in_formulas
        self.most = MOST_IN_FORMULAS if in_formulas else MOST_OPERATIONS
        self.problems: list[Diagnostic] = []
        self.declared = {d.name: d for d in spec.definitions}
        self.procedures = {p.name: p for p in spec.procedures}
        self.records = {r.name: r for r in spec.records}
        self.definitions: dict[str, Uses] = {}
        self.expressions: dict[int, Uses] = {}  # by identity
        self.refused: set[str] = set()  # procedures
        self.fields: dict[str, int] = {}
        self.nested: dict[str, int] = {}  # nesting depth of sets, by record

    def measure(self) -> None:
        for record in self.spec.records:
            self.record(record.name)
        stored: list[ir.VariableDecl | ir.ConstantDecl] = [*self.spec.variables, *self.spec.constants]
        for decl in stored:
            if self.sets(decl.type) > MOST_SETS:
                self.report_nesting(decl.span)
        for definition in self.spec.definitions:
            self.definition(definition.name)
        for procedure in self.spec.procedures:
            self.measure_body(procedure.name, procedure.body, procedure.span)
        for action in self.spec.actions:
            self.measure_body(action.qualified, (*action.body, *action.ghost_updates), action.span)
        for property_ in self.spec.properties:
            for clause in property_.clauses:
                if self.uses(clause).total() > self.most:
                    self.report(f"this clause of `{property_.name}`", clause.span)
        for formula in formulas(self.spec):
            if self.uses(formula).total() > self.most:
                self.report("this formula", formula.span)

    def report(self, what: str, span: Span) -> None:
        message = f"{what} expands to more than {self.most:,} operations{' in a proof' * self.in_formulas}"
        hint = "definitions and names that use others more than once grow exponentially: use each only once"
        self.problems.append(Diagnostic("Q0417", message, span, hint))

    # --- expressions

    def definition(self, name: str) -> Uses:
        """The uses in a definition. One that is too large is reported, and counts as a single operation."""
        if name not in self.definitions:
            found = self.declared[name]
            uses = self.uses(found.body)
            if uses.total() > self.most:
                self.report(f"`{name}`", found.span)
                uses = _ONE
            self.definitions[name] = uses
        return self.definitions[name]

    def uses(self, expr: ir.Expr) -> Uses:
        found = self.expressions.get(id(expr))
        if found is None:
            found = self.expressions[id(expr)] = self._uses(expr)
        return found

    def _uses(self, expr: ir.Expr) -> Uses:
        match expr:
            case ir.Local(uid=uid):
                return Counter({uid: 1})
            case ir.Read(name=name):
                return Counter({name: 1})
            case ir.Call(name=name, arguments=arguments):
                return self.expanded(self.definition(name), zip(self.declared[name].parameters, arguments, strict=True))
            case ir.LetIn(binder, value, body) if self.in_formulas and binder.uid in self.uses(body):
                return self.expanded(self.uses(body), [(binder, value)])
            case _:
                if isinstance(expr, ir.SetLiteral | ir.SetOf) and self.sets(expr.type) == MOST_SETS + 1:
                    self.report_nesting(expr.span)
                uses = _ONE.copy()
                for part in children(expr):
                    uses.update(self.uses(part))
                return uses

    def expanded(self, body: Uses, values: Iterable[tuple[ir.Binder, ir.Expr]]) -> Uses:
        uses = body + _ONE
        for name, value in values:
            times = uses.pop(name.uid, 0)
            uses.update({key: times * count for key, count in self.uses(value).items()})
        return uses

    def checked(self, operations: int) -> int:
        if operations > self.most:
            raise _TooLarge
        return operations

    def written_out(self, expr: ir.Expr, known: Known) -> int:
        """The number of operations after expansion of these names and variables. Raises _TooLarge."""
        return self.checked(sum(count * known.get(key, 1) for key, count in self.uses(expr).items()))

    def as_is(self, expr: ir.Expr, known: Known) -> int:
        """The number of operations without expansion. Raises _TooLarge if it is too large after expansion."""
        self.written_out(expr, known)
        return self.uses(expr).total()

    # --- statements

    def measure_body(self, name: str, statements: tuple[ir.Statement, ...], span: Span) -> None:
        try:
            _, paths = self.block(statements, {})
        except _TooLarge:
            self.refused.add(name)
            self.report(f"`{name}`", span)
            return
        if paths > MOST_PATHS:
            self.refused.add(name)
            message = f"`{name}` has more than {MOST_PATHS:,} paths through its branches"
            hint = "use conditional expressions instead of `if` statements: `x := if … then … else x`"
            self.problems.append(Diagnostic("Q0417", message, span, hint))

    def block(self, statements: Iterable[ir.Statement], known: dict[int | str, int]) -> tuple[int, int]:
        """The number of operations and of paths in the statements. Adds the names and variables that they set to
        `known`.
        """
        operations, paths = 0, 1
        for statement in statements:
            more, ways = self.statement(statement, known)
            operations, paths = self.checked(operations + more), paths * ways
        return operations, paths

    def statement(self, statement: ir.Statement, known: dict[int | str, int]) -> tuple[int, int]:
        match statement:
            case ir.Assign(target, value) | ir.Let(ir.Binder(uid=target), value):
                known[target] = self.written_out(value, known)
                return self.uses(value).total(), 1
            case ir.Require(value) | ir.Within(value):
                return self.as_is(value, known), 1
            case ir.Pick(binder, where):
                return 1 + sum(self.as_is(e, known) for e in (binder.domain, where) if e is not None), 1
            case ir.Invoke(name, arguments):
                found = self.procedures[name]
                for parameter, argument in zip(found.parameters, arguments, strict=True):
                    known[parameter.uid] = self.written_out(argument, known)
                return (1, 1) if name in self.refused else self.block(found.body, known)
            case ir.Choice(branches, otherwise):
                operations, paths = 1 + sum(self.as_is(test, known) for test, _ in branches), 0
                before = dict(known)
                for inner in (otherwise, *(body for _, body in branches)):
                    own = dict(before)
                    more, ways = self.block(inner, own)
                    operations, paths = self.checked(operations + more), paths + ways
                    known.update({key: max(size, known.get(key, 1)) for key, size in own.items()})
                return operations, paths
            case _:
                assert_never(statement)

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
