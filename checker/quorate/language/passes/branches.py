"""A copy of a spec in which each step records the written branches that it takes.

The copy has one more variable for each branch, its flag. An engine takes the steps of the copy beside the real ones,
reads the flags after each step that completes, and forgets the new state. So the copy cannot change a result.

Copies of a text, as in a crash within a step, have the same position, and so they are one branch.
"""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import assert_never

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.preconditions import Preconditions
from quorate.language.analyses.written_branches import WrittenBranch, WrittenBranches
from quorate.language.ir import build
from quorate.language.traverse import binders, free_uids, subterms, walk_parts, walk_with_callees, with_fresh_uids
from quorate.source import Span
from quorate.support.frozen import frozen


@frozen
class SpecWithBranchFlags:
    """A spec whose last variables are the flags of the `branches`. A step assigns only those that it can reach."""

    spec: ir.Spec
    branches: tuple[WrittenBranch, ...]
    inexact: frozenset[WrittenBranch]
    """The branches that a step may take without setting the flag."""

    def flags_of_action(self, action: ir.ActionDecl) -> dict[str, int]:
        """The flags that an action of this spec can set, each with the number of its branch."""
        assigned = {part.variable for part in walk_with_callees(self.spec, action) if isinstance(part, ir.Assign)}
        return {_flag_name(i): i for i in range(len(self.branches)) if _flag_name(i) in assigned}


def with_branch_flags(spec: ir.Spec) -> SpecWithBranchFlags:
    """The spec with a flag for each branch in its actions and procedures."""
    marker, false = _BranchInstrumenter(spec), build.boolean(False, spec.span)
    actions = tuple(map(marker.instrument_action, spec.actions))
    procedures = tuple(replace(each, body=marker.instrument_body(each.body)) for each in spec.procedures)
    flags = (ir.VariableDecl(_flag_name(i), spec.span, t.Bool(), false, "ghost") for i in marker.numbers.values())
    spec = replace(spec, variables=(*spec.variables, *flags), actions=actions, procedures=procedures)
    found = SpecWithBranchFlags(spec, tuple(marker.numbers), frozenset(marker.inexact))

    def cleared(action: ir.ActionDecl) -> ir.ActionDecl:
        return replace(
            action, body=(*(ir.Assign(f, false, action.span) for f in found.flags_of_action(action)), *action.body)
        )

    return replace(found, spec=replace(spec, actions=tuple(map(cleared, actions))))


def _flag_name(number: int) -> str:
    return f"branch {number}"


class _BranchInstrumenter:
    def __init__(self, spec: ir.Spec) -> None:
        self.numbers: dict[WrittenBranch, int] = {}
        self.inexact: set[WrittenBranch] = set()
        self._analysis = Analysis(spec)
        self._written = WrittenBranches(spec)

    def instrument_action(self, action: ir.ActionDecl) -> ir.ActionDecl:
        first = self._flag_statements_for_values(binder.domain for binder in action.parameters)
        return replace(
            action,
            body=(*first, *self.instrument_body(action.body)),
            ghost_updates=self.instrument_body(action.ghost_updates),
        )

    def instrument_body(self, body: Iterable[ir.Statement]) -> tuple[ir.Statement, ...]:
        return tuple(each for statement in body for each in self._instrument_statement(statement))

    def _instrument_statement(self, statement: ir.Statement) -> tuple[ir.Statement, ...]:
        match statement:
            case ir.Within():
                return (statement,)
            case ir.Require(value, _, (span, number)):
                entered = self._written.statement_branches(span)[number : number + 1]
                return (statement, *map(self._set_flag_statement, entered), *self._flag_statements_for_values([value]))
            case ir.Require(value) | ir.Let(_, value):
                return (statement, *self._flag_statements_for_values([value]))
            case ir.Pick(binder, where):
                return (statement, *self._flag_statements_for_values([binder.domain, where]))
            case ir.Assign(_, value):
                return (*self._flag_statements_for_values([value]), statement)
            case ir.Invoke(_, arguments):
                return (*self._flag_statements_for_values(arguments), statement)
            case ir.Choice():
                return (self._instrument_choice(statement),)
            case _:
                assert_never(statement)

    def _instrument_choice(self, choice: ir.Choice) -> ir.Choice:
        tests = [test for test, _ in choice.branches]
        own = list(map(self._set_flag_statement, self._written.statement_branches(choice.span)))
        *bodies, otherwise = (
            (*own[i : i + 1], *self._flag_statements_for_values(tests[: i + 1]), *self.instrument_body(body))
            for i, body in enumerate((*(body for _, body in choice.branches), choice.otherwise))
        )
        return ir.Choice(tuple(zip(tests, bodies, strict=True)), otherwise, choice.span)

    def _set_flag_statement(self, branch: WrittenBranch) -> ir.Assign:
        return ir.Assign(self._flag_of(branch), build.boolean(True, branch.span), branch.span)

    def _flag_of(self, branch: WrittenBranch) -> str:
        return _flag_name(self.numbers.setdefault(branch, len(self.numbers)))

    def _flag_statements_for_values(self, values: Iterable[ir.Expr | None]) -> Iterator[ir.Statement]:
        """Statements that set the flag of each branch that the evaluation of these values takes."""
        for value in filter(None, values):
            ifs = (part for part in subterms(value) if isinstance(part, ir.If))
            places = {each: part.written for part in ifs for each in self._written.expression_branches(part)}
            for branch, place in places.items():
                flag, avoidance = self._flag_of(branch), _BranchAvoidance(self._analysis, branch, place, value)
                conditions = [with_fresh_uids(each) for each in avoidance.conditions(value)]
                if not avoidance.is_exact:
                    self.inexact.add(branch)
                    continue
                taken = ir.Binder("taken", t.Bool(), None, value.span)
                before = ir.Read(flag, type=t.Bool(), span=value.span)
                yield ir.Let(taken, build.not_(build.all_of(conditions)), value.span)
                yield ir.Assign(flag, build.any_of([before, build.use(taken)]), value.span)


class _BranchAvoidance(Preconditions):
    """The conditions under which the evaluation of an expression does not take a branch of the `if` at `place`."""

    def __init__(self, analysis: Analysis, branch: WrittenBranch, place: Span | None, whole: ir.Expr) -> None:
        super().__init__(analysis)
        self._branch, self._place, self.is_exact = branch, place, True
        self._skips_keys = any(isinstance(part, t.Entry) for part in walk_parts(whole))  # of a sparse map

    def root_conditions(self, operation: ir.Expr) -> tuple[ir.Expr, ...]:
        if not isinstance(operation, ir.If) or operation.written != self._place:
            return ()
        return (build.not_(operation.condition) if self._branch.kind == "then" else operation.condition,)

    def may_fail(self, expr: ir.Expr) -> bool:
        return any(map(self.root_conditions, subterms(expr)))

    def fallback_conditions(self, expr: ir.Expr) -> tuple[ir.Expr, ...]:
        self.is_exact = False
        return ()

    def conditions(self, expr: ir.Expr) -> tuple[ir.Expr, ...]:
        if self._skips_keys and binders(expr) and self.may_fail(expr):
            return self.fallback_conditions(expr)
        if isinstance(expr, ir.Call):
            return tuple(each for argument in expr.arguments for each in self.conditions(argument))
        return self.root_conditions(expr) or super().conditions(expr)

    def _fold_conditions(self, expr: ir.Fold) -> tuple[ir.Expr, ...]:
        element, accumulator = expr.binders
        conditions = self._loop_conditions((element,), expr.where, expr.body)
        if any(accumulator.uid in free_uids(each) for each in conditions):
            return self.fallback_conditions(expr)
        return (*self.conditions(expr.initial), *conditions)
