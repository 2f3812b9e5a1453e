"""The removal of history variables that nothing reads: ghost state, and sets of sent messages."""

from collections.abc import Collection, Iterable
from dataclasses import replace
from enum import Enum, auto
from functools import cached_property
from typing import assert_never

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.failures import RangeAnalysis, definedness_test
from quorate.language.analyses.liveness import liveness_formulas, monitored_steps
from quorate.language.analyses.ranges import nonempty_type_conditions
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.language.traverse import (
    assigned_variables,
    expressions,
    free_uids,
    map_body,
    map_branches,
    statements,
    without_unused_lets,
)


class HistoryErrors(Enum):
    """The undefined operations and values out of range that remain when a history variable is removed."""

    OF_SENDS = auto()  # only undefined operations in messages, and no variable stays for an assertion
    UNSTORED = auto()  # also those in ghost updates, unless they depend on a removed variable
    ALL = auto()  # a variable is removed only if no error can depend on it


ALLOWED = Allowlist(
    "the removal of unused ghost state",
    groups.CORE | groups.SENT | groups.IN_TRANSIT | groups.ROUNDS | groups.FAULTS | groups.DISKS | groups.LIVENESS,
)


def without_history(
    spec: ir.Spec,
    constraints: tuple[ir.Expr, ...] = (),
    errors: HistoryErrors = HistoryErrors.UNSTORED,
    *,
    fair_runs: bool = False,
) -> ir.Spec:
    """The spec without ghost state and sets of sent messages on which no property, step or constraint depends.

    The same steps are enabled or pass a bound, because what can fail in a message is still evaluated. For
    `fair_runs`, the same fair steps also change the state, and a field of a message still has to be in its range:
    no search for safety tests this beyond the bounds.
    """
    if why_history_is_kept(spec, constraints):
        return spec
    names = frozenset(v.name for v in spec.variables if _is_history(spec, v))
    history = _HistoryDependencies(spec, names, constraints, errors, fair_runs)
    return _without_variables(spec, history, history.names - history.needed_variables())


def influential_variables(spec: ir.Spec, names: frozenset[str], monitored: tuple[ir.Expr, ...]) -> frozenset[str]:
    """Those of these variables on which a step, an error, a property, a `monitored` value or any other variable may
    depend after the initial state."""
    return _HistoryDependencies(
        replace(spec, initially=()), names, monitored, HistoryErrors.ALL, fair_runs=False
    ).needed_variables()


def why_history_is_kept(spec: ir.Spec, constraints: tuple[ir.Expr, ...]) -> str | None:
    """The reason why `without_history` removes nothing, if the spec has such state and a construct is not `ALLOWED`."""
    return ALLOWED.obstacle(spec, constraints) if any(_is_history(spec, v) for v in spec.variables) else None


def without_assertions(spec: ir.Spec, but: Collection[str] = ()) -> ir.Spec:
    """The spec without the named `assert`s in its ghost updates, except for those with these names."""
    dropped = frozenset(p.asserted for p in spec.properties if p.asserted and p.name not in but)
    if not dropped:
        return spec
    total = Analysis(spec).is_total

    def kept(update: ir.Statement) -> list[ir.Statement]:
        return [] if isinstance(update, ir.Assign) and update.variable in dropped else [update]

    def without(action: ir.ActionDecl) -> ir.ActionDecl:
        rest = map_body(action.ghost_updates, kept)
        if rest == action.ghost_updates:
            return action
        return replace(action, ghost_updates=without_unused_lets(rest, lambda value: not total(value)))

    return replace(
        spec,
        properties=tuple(p for p in spec.properties if p.asserted not in dropped),
        variables=tuple(v for v in spec.variables if v.name not in dropped),
        actions=tuple(map(without, spec.actions)),
    )


def _without_variables(spec: ir.Spec, history: _HistoryDependencies, dropped: frozenset[str]) -> ir.Spec:
    if not dropped:
        return spec
    analysis = Analysis(spec)

    def without(action: ir.ActionDecl) -> ir.ActionDecl:
        checked = history.errors is not HistoryErrors.OF_SENDS
        updates = history.remove_variables_from_body(action.ghost_updates, dropped, checked)
        updates = without_unused_lets(updates, lambda value: history.must_evaluate(value, checked))
        return replace(
            action, body=history.remove_variables_from_body(action.body, dropped, True), ghost_updates=updates
        )

    open_ = [v for v in spec.variables if v.name in dropped and v.initial is None]
    possible = (formula for v in open_ for formula in nonempty_type_conditions(v.type, spec, v.span))
    return replace(
        spec,
        variables=tuple(v for v in spec.variables if v.name not in dropped),
        initially=(*spec.initially, *possible),  # without a value for a variable, there is no initial state
        actions=tuple(map(without, spec.actions)),
        procedures=tuple(
            replace(p, body=history.remove_variables_from_body(p.body, dropped, True)) for p in spec.procedures
        ),
        definitions=tuple(d for d in spec.definitions if not analysis.definition_reads(d.name) & dropped),
    )


class _HistoryDependencies:
    """History variables (ghost state and sets of sent messages) and their dependencies.

    `sources` maps each history variable to the variables from which it is computed, and `locals` does so for names
    bound by `let`. `read` has all variables that other parts of the spec read. In statements that
    are `checked`, these parts include all that can fail.
    """

    def __init__(
        self,
        spec: ir.Spec,
        names: frozenset[str],
        constraints: Iterable[ir.Expr],
        errors: HistoryErrors,
        fair_runs: bool,
    ) -> None:
        self.errors = errors
        self._keeps_ranges = errors is HistoryErrors.ALL or fair_runs
        self.names = names
        self.sources: dict[str, set[str]] = {name: set() for name in self.names}
        self.locals: dict[int, frozenset[str]] = {}
        self.read: set[str] = set()
        self._spec, self._analysis = spec, Analysis(spec)
        self._types = {v.name: v.type for v in spec.variables}
        self._redundant_sets = _sent_sets_also_in_transit(spec)
        for variable in (v for v in spec.variables if v.name in self.names and errors is HistoryErrors.ALL):
            if not self._is_declaration_error_free(variable):
                self.read.add(variable.name)
        for property_ in spec.properties:
            for clause in property_.clauses:
                self.read |= self._variables_read(clause)
        for formula in (*liveness_formulas(spec), *spec.initially, *constraints):
            self.read |= self._variables_read(formula)
        watched = [step for property_ in spec.liveness for step in monitored_steps(property_)]
        for action in spec.actions:
            if any(step.applies_to(action) for step in watched) or (fair_runs and action.fairness is not None):
                # it counts only if it changes something, which may be just the sent messages
                self.read |= assigned_variables(spec, action) - self._redundant_sets
            self.read.update(
                *(self._variables_read(each.domain) for each in action.parameters if each.domain is not None)
            )
            self._collect_dependencies(action.body, frozenset(), True)
            self._collect_dependencies(action.ghost_updates, frozenset(), errors is HistoryErrors.ALL)
        for procedure in spec.procedures:
            self._collect_dependencies(procedure.body, frozenset(), True)

    @cached_property
    def _ranges(self) -> RangeAnalysis:
        return RangeAnalysis(self._spec)

    @cached_property
    def _initial_ranges(self) -> RangeAnalysis:
        return RangeAnalysis(self._spec, initially=True)

    def _is_declaration_error_free(self, variable: ir.VariableDecl) -> bool:
        """Whether the bounds in the type are certainly defined, and the initial value is defined and in range."""
        ranges = (part for part in t.types_in(variable.type, self._spec) if isinstance(part, t.Range))
        if not all(self._analysis.is_total(bound) for part in ranges for bound in (part.low, part.high)):
            return False
        match variable.initial, variable.type:
            case None, _:
                return True
            case ir.SeqLiteral(items=()), t.Seq(t.Range(zero) as positions):  # its length must be a position
                return self._initial_ranges.is_in_range(zero, positions)
            case ir.SeqLiteral(items=()), _:
                return True
            case initial, type_:
                return self._analysis.is_total(initial) and self._initial_ranges.is_in_range(initial, type_)

    def needed_variables(self) -> frozenset[str]:
        """The history variables on which other parts of the spec depend, directly or indirectly."""
        needed = set[str]()
        todo = [name for name in self.read if name in self.names]
        while todo:
            name = todo.pop()
            if name not in needed:
                needed.add(name)
                todo += self.sources[name] & self.names
        return frozenset(needed)

    def _variables_read(self, expr: ir.Expr) -> frozenset[str]:
        bound = (self.locals.get(uid, frozenset()) for uid in free_uids(expr))
        return self._analysis.variables_read(expr).union(*bound)

    def _collect_dependencies(self, body: Iterable[ir.Statement], conditions: frozenset[str], checked: bool) -> None:
        """Add the dependencies of a body. `conditions` has the variables in the conditions of enclosing branches."""
        for statement in body:
            match statement:
                case ir.Assign(variable, value):
                    target = self.sources[variable] if variable in self.names else self.read
                    target |= self._variables_read(value) | conditions
                    if checked and variable in self.names - self._redundant_sets:
                        self._keep_reads_if_partial(definedness_test(self._analysis, value), conditions)
                        if self._keeps_ranges and not self._ranges.is_in_range(value, self._types[variable]):
                            self.read.add(variable)
                case ir.Choice(branches, otherwise):
                    tests = conditions.union(*(self._variables_read(test) for test, _ in branches))
                    for test, inner in branches:
                        self._keep_reads_if_partial(test if checked else None, tests)
                        self._collect_dependencies(inner, tests, checked)
                    self._collect_dependencies(otherwise, tests, checked)
                case ir.Require() | ir.Within() | ir.Pick() | ir.Invoke():
                    self.read |= conditions.union(*map(self._variables_read, expressions(statement)))
                case ir.Let(binder, value):
                    self.locals[binder.uid] = self._variables_read(value)
                    is_claim = ir.is_assertion(value) and self.errors is not HistoryErrors.OF_SENDS
                    self._keep_reads_if_partial(value if checked or is_claim else None, conditions)
                case _:
                    assert_never(statement)

    def _keep_reads_if_partial(self, expr: ir.Expr | None, conditions: frozenset[str]) -> None:
        """Keep what it takes to evaluate an expression, if it can fail."""
        if expr is not None and not self._analysis.is_total(expr):
            self.read |= self._variables_read(expr) | conditions

    def must_evaluate(self, value: ir.Expr, checked: bool) -> bool:
        """Whether a value is evaluated even if nothing uses it."""
        return not self._analysis.is_total(value) if checked else ir.is_assertion(value)

    def _has_no_effect(self, choice: ir.Choice, checked: bool) -> bool:
        """Whether the branches only bind names, and nothing in them can fail."""
        return all(
            isinstance(part, ir.Choice | ir.Let)
            and not any(self.must_evaluate(each, checked) for each in expressions(part))
            for part in statements((choice,))
        )

    def remove_variables_from_body(
        self, body: tuple[ir.Statement, ...], dropped: frozenset[str], checked: bool
    ) -> tuple[ir.Statement, ...]:
        """The body without assignments to dropped variables, names that depend on them, and empty choices."""
        kept: list[ir.Statement] = []
        for statement in body:
            match statement:
                case ir.Assign(variable, value, span) if variable in dropped:
                    test = (
                        definedness_test(self._analysis, value)
                        if checked and variable not in self._redundant_sets
                        else None
                    )
                    if test is not None and not self._variables_read(test) & dropped:
                        kept.append(ir.Let(ir.Binder("defined", t.Bool(), None, span), test, span))
                case ir.Let(binder, _) if self.locals[binder.uid] & dropped:
                    pass
                case ir.Choice(branches):
                    tests = frozenset[str]().union(*(self._variables_read(test) for test, _ in branches))
                    choice = map_branches(
                        statement, lambda part: self.remove_variables_from_body(part, dropped, checked)
                    )
                    if not tests & dropped and (choice == statement or not self._has_no_effect(choice, checked)):
                        kept.append(choice)
                case _:
                    kept.append(statement)
        return tuple(kept)


def _sent_sets_also_in_transit(spec: ir.Spec) -> frozenset[str]:
    """The sets of sent messages of kinds that are also in transit. A `send` evaluates its message for that first."""
    stores = (v.type for v in spec.variables if v.kind in ("flying", "channels"))
    carried = {part.name for store in stores for part in t.types_in(store) if isinstance(part, t.Message)}
    return frozenset(v.name for v in spec.variables if v.kind == "sent" and v.message in carried)


def _is_history(spec: ir.Spec, variable: ir.VariableDecl) -> bool:
    remembered = variable.kind == "sent" and spec.network_of(variable.message).kind != "set"
    return variable.kind in ("ghost", "queued") or remembered
