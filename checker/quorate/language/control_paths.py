"""Control paths: the body of an action as guards on the state before the step, and parallel updates.

Native code and the prover share this lowering. The interpreter does not use it, so comparing them tests it. Paths do
not depend on the sizes of an instance.
"""

from collections.abc import Mapping
from dataclasses import field, replace
from typing import assert_never

from quorate.bounds import Constraint, Limit
from quorate.language.analyses.expressions import Analysis, has_range
from quorate.language.ir import (
    ActionDecl,
    Assign,
    At,
    Binder,
    Call,
    Choice,
    Const,
    Construct,
    Expr,
    FieldOf,
    Invoke,
    Let,
    Lift,
    Local,
    NoneValue,
    Old,
    Pick,
    Read,
    Require,
    Spec,
    Statement,
    WithAt,
    WithField,
    Within,
    build,
    new_uid,
)
from quorate.language.traverse import children, expressions, free_uids, rebuild, rewrite_bottom_up, statements, subterms
from quorate.source import Span
from quorate.support.frozen import frozen


@frozen
class Guard:
    """A condition for taking the path. For `is_ghost`, see `Path`."""

    condition: Expr
    span: Span = field(compare=False, repr=False)
    is_ghost: bool = False


@frozen
class Bound:
    """Like a guard, but steps that it disables are counted under the instance's limit `bound`."""

    condition: Expr
    bound: Limit | Constraint
    span: Span = field(compare=False, repr=False)


@frozen
class Define:
    """A local name for a value, which is evaluated here even if it is not used. For `is_ghost`, see `Path`."""

    binder: Binder
    value: Expr
    span: Span = field(compare=False, repr=False)
    is_ghost: bool = False


@frozen
class Choose:
    """One step for each value of the binder for which `where` holds."""

    binder: Binder
    where: Expr | None
    span: Span = field(compare=False, repr=False)


@frozen
class Check:
    """The value assigned to `variable` must be defined and in range before the next item is evaluated.

    Occurs only if a later item can disable the step or fail. For `is_ghost`, see `Path`.
    """

    variable: str
    value: Expr
    span: Span = field(compare=False, repr=False)
    is_ghost: bool = False


type Branch = tuple[str, Span]
"""A branch that was taken: the text of its condition or negated condition, and its position."""

type Item = Guard | Bound | Define | Choose | Check


@frozen
class Update:
    """The change of one variable in a step.

    `variable` has `value` after the step. `span` is its last assignment. For `is_ghost`, see `Path`.
    """

    variable: str
    value: Expr
    span: Span = field(compare=False, repr=False)
    is_ghost: bool = False


@frozen
class Path:
    """A path through the body of an action, which `action` names by its qualified name.

    All expressions read the state before the step, parameters, and locals of earlier items. Updates are parallel, with
    at most one for each variable. `label` describes the `branches` taken, and is empty if there are none. Only the
    conditions in `limits`, which are bounds of an instance at the end of a body, read the state after the step.
    They are always defined. In the order of items and updates, the first failure is the one that the interpreter meets.

    Items and updates with `is_ghost` come from ghost updates, which run after all guards have been passed. In them, a
    step past the end of an order is an undefined operation. In other items, it disables the step.
    """

    action: str
    parameters: tuple[Binder, ...]
    items: tuple[Item, ...]
    updates: tuple[Update, ...]
    label: str
    span: Span = field(compare=False, repr=False)
    limits: tuple[Bound, ...] = ()
    branches: tuple[Branch, ...] = field(default=(), compare=False, repr=False)

    @property
    def writes(self) -> frozenset[str]:
        """The variables that the path assigns."""
        return frozenset(update.variable for update in self.updates)


def control_paths_of(spec: Spec, action: ActionDecl) -> tuple[Path, ...]:
    """All paths of an action, in order of its branches, without those that have a constant false condition.

    Raises SpecError if the action is too large to expand.
    """
    lowering = _SymbolicExecutor(spec, action)
    lowering.analysis.expansion.check_expandable(action)
    body = lowering.execute_body(action.body, _PathState({}, {}, (), (), ()))
    done = [end for at in body for end in lowering.execute_body(action.ghost_updates, replace(at, is_ghost=True))]
    return tuple(
        Path(
            action.qualified,
            action.parameters,
            end.items,
            tuple(Update(name, *written, name in lowering.ghosts) for name, written in end.written.items()),
            "; ".join(text for text, _ in end.branches),
            end.branches[-1][1] if end.branches else action.span,
            end.limits,
            end.branches,
        )
        for end in done
    )


# --- lowering ---------------------------------------------------------------------------------------


@frozen
class _PathState:
    """The symbolic state at one point of a path: values of names and written variables, and the items so far.

    `pending` has the written variables whose values must be checked before an item that may disable the step.
    `is_ghost` is true in ghost updates.
    """

    names: Mapping[int, Expr]
    written: Mapping[str, tuple[Expr, Span]]
    pending: tuple[str, ...]
    items: tuple[Item, ...]
    branches: tuple[Branch, ...]
    limits: tuple[Bound, ...] = ()
    is_ghost: bool = False


type _Unfinished = tuple[tuple[Statement, ...], _PathState]
"""Statements that are left to execute, and the progress before them."""


class _SymbolicExecutor:
    """Executes statements symbolically.

    Each method takes the path's state before a statement and returns that after it.
    """

    def __init__(self, spec: Spec, action: ActionDecl) -> None:
        self.analysis = Analysis(spec)
        self.procedures = {procedure.name: procedure for procedure in spec.procedures}
        self.has_range_by_variable = {v.name: has_range(v.type, spec) for v in spec.variables}
        self.ghosts = frozenset(v.name for v in spec.variables if v.kind == "ghost")
        # A bound can be evaluated after the step only if nothing that follows it can fail.
        self.bounds_come_last = not any(map(self.may_fail, statements(action.ghost_updates)))
        self.has_parameter_domains = any(binder.domain is not None for binder in action.parameters)

    def execute_body(self, body: tuple[Statement, ...], start: _PathState) -> tuple[_PathState, ...]:
        """All paths through the statements."""
        done: list[_PathState] = []
        unfinished = [(body, start)]
        while unfinished:
            left, at = unfinished.pop()
            if left:
                unfinished += reversed(self.execute_statement(left[0], left[1:], at))
            else:
                done.append(at)
        return tuple(done)

    def execute_statement(self, statement: Statement, rest: tuple[Statement, ...], at: _PathState) -> list[_Unfinished]:
        """Executes one statement. Returns for each path through it the statements that are left, and the progress."""
        match statement:
            case Require(condition, span):
                passed = self.add_guard(condition, span, at)
                return self.end_at_false_guard(at, span) if passed is None else [(rest, passed)]
            case Within(condition, bound, span) if not rest and self.can_check_after_step(condition):
                return [(rest, replace(at, limits=(*at.limits, Bound(condition, bound, span))))]
            case Within(condition, bound, span):
                at, value = self.lower_expression(condition, at)
                return [(rest, _with_item(self.add_pending_checks(at), Bound(value, bound, span)))]
            case Let(binder, value, span):
                return [(rest, self.bind_name(binder, value, span, at))]
            case Pick(binder, where, span):
                return [(rest, self.execute_pick(binder, where, span, at))]
            case Assign(variable, value, span):
                return [(rest, self.execute_assignment(variable, value, span, at))]
            case Choice():
                return self.execute_choice(statement, rest, at)
            case Invoke(procedure, arguments, span):
                declared = self.procedures[procedure]
                for parameter, argument in zip(declared.parameters, arguments, strict=True):
                    at = self.bind_name(parameter, argument, span, at)
                return [(declared.body + rest, at)]
            case _:
                assert_never(statement)

    def can_check_after_step(self, bound: Expr) -> bool:
        """Whether a bound at the end of the body cannot fail, and has the same value after the step."""
        if any(isinstance(part, Old) for part in subterms(bound)):
            return False
        is_same = not free_uids(bound) and self.ghosts.isdisjoint(self.analysis.variables_read(bound))
        return self.bounds_come_last and is_same and self.analysis.is_total(bound)

    def may_fail(self, update: Statement) -> bool:
        """Whether a ghost update may have an undefined operation or a value out of range, outside of its branches."""
        assert isinstance(update, Assign | Choice | Let), "ghost updates neither choose nor guard"
        has_limits = isinstance(update, Assign) and self.has_range_by_variable[update.variable]
        return has_limits or not self.analysis.is_total(*expressions(update))

    def add_guard(self, condition: Expr, span: Span, at: _PathState) -> _PathState | None:
        """Adds a guard. Returns None if it is the constant false."""
        at, value = self.lower_expression(condition, at)
        if isinstance(value, Const):
            return at if value.value else None
        return _with_item(self.add_pending_checks(at), Guard(value, span, at.is_ghost))

    def end_at_false_guard(self, at: _PathState, span: Span) -> list[_Unfinished]:
        """A path that ends at a guard which is false by form, if something comes before that may be undefined."""
        if not at.items and not at.pending and not self.has_parameter_domains:
            return []
        false = build.boolean(False, span)
        return [((), replace(_with_item(self.add_pending_checks(at), Guard(false, span, at.is_ghost)), written={}))]

    def execute_choice(self, choice: Choice, rest: tuple[Statement, ...], at: _PathState) -> list[_Unfinished]:
        ways: list[_Unfinished] = []
        for condition, body in choice.branches:
            text = condition.span.text
            taken = self.add_guard(condition, condition.span, _with_branch(at, text, condition.span))
            if taken is not None:
                ways.append((body + rest, taken))
            negated = build.not_(condition)
            skipped = self.add_guard(negated, condition.span, _with_branch(at, f"not ({text})", condition.span))
            if skipped is None:
                return ways
            at = skipped
        return [*ways, (choice.otherwise + rest, at)]

    def bind_name(self, binder: Binder, value: Expr, span: Span, at: _PathState) -> _PathState:
        """Binds a name. Small total values are substituted; others become a `Define` with a fresh uid."""
        at, lowered = self.lower_expression(value, at)
        if self.is_atom(lowered):
            return replace(at, names={**at.names, binder.uid: lowered})
        fresh = replace(binder, uid=new_uid(), domain=None)
        if not self.analysis.is_total(lowered):
            at = self.add_pending_checks(at)
        local = Local(binder.name, fresh.uid, type=binder.type, span=lowered.span)
        named = replace(at, names={**at.names, binder.uid: local})
        return _with_item(named, Define(fresh, lowered, span, at.is_ghost))

    def execute_pick(self, binder: Binder, where: Expr | None, span: Span, at: _PathState) -> _PathState:
        domain = None
        binder = self.analysis.narrow_subset_binder(binder, where)
        if binder.domain is not None:
            at, domain = self.lower_expression(binder.domain, at)
        fresh = replace(binder, uid=new_uid(), domain=domain)
        at = replace(self.add_pending_checks(at), names={**at.names, binder.uid: build.use(fresh)})
        condition = None
        if where is not None:
            at, condition = self.lower_expression(where, at)
        return _with_item(at, Choose(fresh, condition, span))

    def execute_assignment(self, variable: str, value: Expr, span: Span, at: _PathState) -> _PathState:
        at, lowered = self.lower_expression(value, at)
        if variable in at.pending:
            at = self.add_pending_checks(at)
        fallible = self.has_range_by_variable[variable] or not self.analysis.is_total(lowered)
        written = {name: w for name, w in at.written.items() if name != variable}
        pending = (*at.pending, variable) if fallible else at.pending
        return replace(at, written={**written, variable: (lowered, span)}, pending=pending)

    def add_pending_checks(self, at: _PathState, count: int | None = None) -> _PathState:
        """Adds checks of the first `count` pending values, or of all, before an item that may disable the step."""
        due = at.pending[:count]
        checks = tuple(Check(name, *at.written[name], name in self.ghosts) for name in due)
        return replace(at, items=at.items + checks, pending=at.pending[len(due) :])

    # --- expressions

    def lower_expression(self, expr: Expr, at: _PathState) -> tuple[_PathState, Expr]:
        """The expression in terms of the state before the step, and the progress with the names that it uses."""
        opened = self._inline_calls_reading(expr, frozenset(at.written))
        for variable in sorted({e.name for e in subterms(opened) if isinstance(e, Read) and e.name in at.written}):
            at = self._name_parts_of_update(variable, at)
        return at, self._substitute_state(opened, at)

    def _inline_calls_reading(self, expr: Expr, written: frozenset[str]) -> Expr:
        """Replaces calls of definitions that read written variables by their bodies."""

        def unfold(e: Expr) -> Expr:
            if isinstance(e, Call) and self.analysis.definition_reads(e.name) & written:
                partial = [argument for argument in e.arguments if not self.analysis.is_total(argument)]
                return build.evaluate_after(partial, self._inline_calls_reading(self.analysis.unfold_call(e), written))
            return e

        return rewrite_bottom_up(expr, unfold) if written else expr

    def _substitute_state(self, expr: Expr, at: _PathState) -> Expr:
        match expr:
            case Old():
                return self._substitute_state(expr.operand, replace(at, written={}))
            case Local():
                return at.names.get(expr.uid, expr)
            case Read() if expr.name in at.written:
                return at.written[expr.name][0]
            case _:
                return self.analysis.simplify_root(
                    rebuild(expr, [self._substitute_state(c, at) for c in children(expr)])
                )

    def _name_parts_of_update(self, variable: str, at: _PathState) -> _PathState:
        """Adds names for the large parts of a written value that will be read.

        A part that may fail must not be evaluated before the earlier assignments, nor before the key that it is for.
        """
        value, span = at.written[variable]
        names: list[Define] = []
        small = self._replace_large_parts(value, variable, names)
        if variable in at.pending and not all(self.analysis.is_total(name.value) for name in names):
            at = self.add_pending_checks(at, at.pending.index(variable) + (not self.analysis.is_total(small)))
        return replace(at, items=(*at.items, *names), written={**at.written, variable: (small, span)})

    def _replace_large_parts(self, value: Expr, name: str, names: list[Define]) -> Expr:
        """The value with locals in place of its large parts, whose definitions are added to `names`."""
        match value:
            case WithAt() | WithField() | Construct() | Lift():
                return rebuild(value, [self._replace_large_parts(child, name, names) for child in children(value)])
            case _ if self.is_atom(value):
                return value
            case _:
                binder = Binder(name, value.type, None, value.span)
                names.append(Define(binder, value, value.span, name in self.ghosts))
                return build.use(binder)

    def is_atom(self, value: Expr) -> bool:
        """Whether the value is cheap to duplicate and cannot fail."""
        match value:
            case Const() | NoneValue() | Local() | Read():
                return True
            case Lift() | FieldOf():
                return self.is_atom(value.operand)
            case At():
                return self.analysis.is_total(value) and self.is_atom(value.operand) and self.is_atom(value.key)
            case _:
                return False


def _with_item(at: _PathState, item: Item) -> _PathState:
    return replace(at, items=(*at.items, item))


def _with_branch(at: _PathState, text: str, span: Span) -> _PathState:
    return replace(at, branches=(*at.branches, (text, span)))
