"""The size of a spec after expansion of definitions, procedures, `let`, assigned values and branches.

A definition that uses another one twice doubles its size, so a short spec can be too large for code that expands it.
Searches do not expand it, and have only the limits of `evaluation_size`.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from typing import assert_never

from quorate.language import ir
from quorate.language.analyses.liveness import liveness_formulas
from quorate.language.traverse import children
from quorate.source import Diagnostic, Span, SpecError

MAX_OPERATIONS = 50_000
"""For a definition, a clause or a step after expansion. The largest step in `specs/` has 2,400."""

MAX_PROOF_OPERATIONS = 1_000_000
"""The same if each `LetIn` is expanded too. Only the prover does this, because its formulas have no such names."""

MAX_PATHS = 5_000
"""Paths through the branches of a step."""

MAX_ANALYSED_OPERATIONS = 5_000
"""Operations of an expression that is expanded only to make a search faster."""

UseCounts = Counter[int | str]
"""The number of uses of each bound name (by uid) and variable in an expression. Other operations count as uses of
"".
"""

_ONE: UseCounts = Counter({"": 1})

type ValueSizes = Mapping[int | str, int]
"""The expanded size of the values of bound names (by uid) and of assigned variables."""


def expanded_size_errors(spec: ir.Spec, *, in_formulas: bool = False) -> tuple[Diagnostic, ...]:
    """An error for each declaration that is too large, but not for declarations that use it."""
    sizes = _SizeChecker(spec, in_formulas)
    sizes.measure_declarations()
    return tuple(sizes.problems)


def require_expandable(spec: ir.Spec) -> None:
    """Raise SpecError if a declaration is too large to expand."""
    if spec.oversized:
        raise SpecError(spec.oversized)


def expansion_obstacle(spec: ir.Spec) -> str | None:
    """One clause about the first declaration that is too large to expand, or None."""
    return spec.oversized[0].message if spec.oversized else None


def described_formulas(spec: ir.Spec) -> Iterator[tuple[str, ir.Expr]]:
    """The formulas of all properties, each with the words for it in an error."""
    yield from ((f"this clause of `{each.name}`", clause) for each in spec.properties for clause in each.clauses)
    yield from (("this formula", formula) for formula in liveness_formulas(spec))


class _TooLarge(Exception):
    pass


class ExpandedSizes:
    """Computes the sizes of the expressions and steps of a spec, without expanding them."""

    def __init__(self, spec: ir.Spec, in_formulas: bool = False) -> None:
        self.spec, self.in_formulas = spec, in_formulas
        self.max_operations = MAX_PROOF_OPERATIONS if in_formulas else MAX_OPERATIONS
        self.declared = {d.name: d for d in spec.definitions}
        self.procedures = {p.name: p for p in spec.procedures}
        self.expressions: dict[int, tuple[ir.Expr, UseCounts]] = {}  # by identity
        self.refused: set[str] = set()

    def size(self, expr: ir.Expr) -> int:
        """The number of operations after the expansion of definitions."""
        return self.use_counts(expr).total()

    def is_small(self, expr: ir.Expr) -> bool:
        """Whether it pays to expand an expression for an optimisation."""
        return self.size(expr) <= MAX_ANALYSED_OPERATIONS

    def may_expand(self, part: ir.Expr | ir.ActionDecl | ir.ProcedureDecl) -> bool:
        """Whether a part may be expanded. If the loaded spec may, so may all that passes have made of it."""
        return not self.spec.oversized or (
            self.size(part) <= self.max_operations if isinstance(part, ir.Node) else self.fits(part)
        )

    def check_expandable(self, part: ir.Expr | ir.ActionDecl | ir.ProcedureDecl) -> None:
        """Raise SpecError if a part may not be expanded."""
        if not self.may_expand(part):
            raise SpecError(self.spec.oversized)

    def fits(
        self, step: ir.ActionDecl | ir.ProcedureDecl, operations: int = MAX_OPERATIONS, paths: int = MAX_PATHS
    ) -> bool:
        """Whether a body, and each value in it, expands to at most this size."""
        ghost_updates = step.ghost_updates if isinstance(step, ir.ActionDecl) else ()
        values: dict[int | str, int] = {}
        try:
            size, ways = self.measure_block((*step.body, *ghost_updates), values)
        except _TooLarge:
            return False
        return max([size, *values.values()]) <= operations and ways <= paths

    # --- expressions

    def definition_use_counts(self, name: str) -> UseCounts:
        return self.use_counts(self.declared[name].body)

    def use_counts(self, expr: ir.Expr) -> UseCounts:
        if id(expr) not in self.expressions:
            self.expressions[id(expr)] = expr, self._count_uses(expr)
        return self.expressions[id(expr)][1]

    def _count_uses(self, expr: ir.Expr) -> UseCounts:
        match expr:
            case ir.Local(uid=uid):
                return Counter({uid: 1})
            case ir.Read(name=name):
                return Counter({name: 1})
            case ir.Call(name=name, arguments=arguments):
                return self.substitute_use_counts(
                    self.definition_use_counts(name), zip(self.declared[name].parameters, arguments, strict=True)
                )
            case ir.LetIn(binder, value, body) if self.in_formulas and binder.uid in self.use_counts(body):
                return self.substitute_use_counts(self.use_counts(body), [(binder, value)])
            case _:
                uses = _ONE.copy()
                for part in children(expr):
                    uses.update(self.use_counts(part))
                return uses

    def substitute_use_counts(self, body: UseCounts, values: Iterable[tuple[ir.Binder, ir.Expr]]) -> UseCounts:
        uses = body + _ONE
        for name, value in values:
            times = uses.pop(name.uid, 0)
            uses.update({key: times * count for key, count in self.use_counts(value).items()})
        return uses

    def check_size(self, operations: int) -> int:
        if operations > self.max_operations:
            raise _TooLarge
        return operations

    def size_with_values(self, expr: ir.Expr, known: ValueSizes) -> int:
        """The number of operations after expansion of these names and variables. Raises _TooLarge."""
        return self.check_size(sum(count * known.get(key, 1) for key, count in self.use_counts(expr).items()))

    def size_without_values(self, expr: ir.Expr, known: ValueSizes) -> int:
        """The number of operations without expansion. Raises _TooLarge if it is too large after expansion."""
        self.size_with_values(expr, known)
        return self.use_counts(expr).total()

    # --- statements

    def measure_block(self, statements: Iterable[ir.Statement], known: dict[int | str, int]) -> tuple[int, int]:
        """The number of operations and of paths in the statements. Adds the names and variables that they set to
        `known`.
        """
        operations, paths = 0, 1
        for statement in statements:
            more, ways = self.measure_statement(statement, known)
            operations, paths = self.check_size(operations + more), paths * ways
        return operations, paths

    def measure_statement(self, statement: ir.Statement, known: dict[int | str, int]) -> tuple[int, int]:
        match statement:
            case ir.Assign(target, value) | ir.Let(ir.Binder(uid=target), value):
                known[target] = self.size_with_values(value, known)
                return self.use_counts(value).total(), 1
            case ir.Require(value) | ir.Within(value):
                return self.size_without_values(value, known), 1
            case ir.Pick(binder, where):
                return 1 + sum(self.size_without_values(e, known) for e in (binder.domain, where) if e is not None), 1
            case ir.Invoke(name, arguments):
                found = self.procedures[name]
                for parameter, argument in zip(found.parameters, arguments, strict=True):
                    known[parameter.uid] = self.size_with_values(argument, known)
                return (1, 1) if name in self.refused else self.measure_block(found.body, known)
            case ir.Choice(branches, otherwise):
                operations, paths = 1 + sum(self.size_without_values(test, known) for test, _ in branches), 0
                before = dict(known)
                for inner in (otherwise, *(body for _, body in branches)):
                    own = dict(before)
                    more, ways = self.measure_block(inner, own)
                    operations, paths = self.check_size(operations + more), paths + ways
                    known.update({key: max(size, known.get(key, 1)) for key, size in own.items()})
                return operations, paths
            case _:
                assert_never(statement)


class _SizeChecker(ExpandedSizes):
    """Computes the size of each declaration. One that is too large is reported, and counts as small in others."""

    def __init__(self, spec: ir.Spec, in_formulas: bool) -> None:
        super().__init__(spec, in_formulas)
        self.problems: list[Diagnostic] = []

    def measure_declarations(self) -> None:
        for definition in self.spec.definitions:
            self.definition_use_counts(definition.name)
        for procedure in self.spec.procedures:
            self.measure_body(procedure.name, procedure.body, procedure.span)
        for action in self.spec.actions:
            self.measure_body(action.qualified, (*action.body, *action.ghost_updates), action.span)
        for what, formula in described_formulas(self.spec):
            if self.size(formula) > self.max_operations:
                self.report_too_large(what, formula.span)

    def report_too_large(self, what: str, span: Span) -> None:
        message = f"{what} expands to more than {self.max_operations:,} operations{' in a proof' * self.in_formulas}"
        hint = "definitions and names that use others more than once grow exponentially: use each only once"
        self.problems.append(Diagnostic("Q0417", message, span, hint))

    def definition_use_counts(self, name: str) -> UseCounts:
        uses = super().definition_use_counts(name)
        if name not in self.refused and uses.total() > self.max_operations:
            self.refused.add(name)
            self.report_too_large(f"`{name}`", self.declared[name].span)
        return _ONE if name in self.refused else uses

    def measure_body(self, name: str, statements: tuple[ir.Statement, ...], span: Span) -> None:
        try:
            _, paths = self.measure_block(statements, {})
        except _TooLarge:
            self.refused.add(name)
            self.report_too_large(f"`{name}`", span)
            return
        if paths > MAX_PATHS:
            self.refused.add(name)
            message = f"`{name}` has more than {MAX_PATHS:,} paths through its branches"
            hint = "use conditional expressions instead of `if` statements: `x := if … then … else x`"
            self.problems.append(Diagnostic("Q0417", message, span, hint))
