"""The bounds of unbounded types (`analyses.unbounded`), as a test before each assignment that can exceed one.

Expressions have no bound. A search counts the steps that these tests cut. A proof has them as guards, and covers each
value of the bounds. Each test compares a bound with finitely many values that do not depend on it, so a large enough
bound passes it.
"""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from functools import partial
from itertools import dropwhile, pairwise, takewhile
from typing import Literal

from quorate.bounds import Limit
from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.defaults import has_default
from quorate.language.analyses.expressions import Analysis, conjuncts
from quorate.language.analyses.failures import RangeAnalysis
from quorate.language.analyses.order_bounds import guard_against_order_ends
from quorate.language.analyses.preconditions import Preconditions, assume_premise
from quorate.language.analyses.ranges import has_value_formula
from quorate.language.analyses.unbounded_orders import node_orders
from quorate.language.analyses.unbounded_types import (
    can_disable,
    instance_type_bounds,
    type_bounds_read,
    unbounded_types,
    unbounded_types_in,
)
from quorate.language.canonical import canonical_form
from quorate.language.ir import build
from quorate.language.passes.map_changes import has_unbounded_keys, with_plain_map_changes
from quorate.language.traverse import (
    Body,
    body_with_fresh_uids,
    children,
    expressions,
    free_uids,
    map_body,
    map_branches,
    rebuild,
    statements,
    statements_with_callees,
    subterms,
    walk_parts,
    walk_with_callees,
    with_fresh_uids,
)
from quorate.source import Diagnostic, SpecError

type _Conditions = tuple[ir.Expr, ...]

_MAX_CONDITIONS = 256  # each `if` around an update can double them


def with_bounds(spec: ir.Spec, decl: ir.InstanceDecl) -> ir.Spec:
    """The spec whose steps are cut at the bounds of an instance. `instantiate` reports a missing one."""
    for limit in instance_type_bounds(spec, decl):
        spec = _BoundTestInserter(spec, limit.name, limit).add_tests_to_spec()
    return spec


def without_guessed_cuts(spec: ir.Spec) -> ir.Spec:
    """A result of `with_bounds` in which a cut disables its step, unless a greater bound is sure to have it."""

    def kept(statement: ir.Statement) -> Body:
        if isinstance(statement, ir.Within) and statement.origin is ir.Origin.GUESSED_CUT:
            return (ir.Require(statement.condition, statement.span),)
        return (statement,)

    actions = tuple(replace(a, body=map_body(a.body, kept)) for a in spec.actions)
    procedures = tuple(replace(p, body=map_body(p.body, kept)) for p in spec.procedures)
    return replace(spec, actions=actions, procedures=procedures)


def actions_cut_by_ghost_updates(spec: ir.Spec) -> list[ir.ActionDecl]:
    """The actions whose ghost updates can exceed a bound."""
    capacities = [_CapacityConditions(spec, name) for name in unbounded_types(spec)]
    return [
        a
        for a in spec.actions
        if any(capacity.statement_conditions(each) for capacity in capacities for each in statements(a.ghost_updates))
    ]


def ghosts_that_may_exceed_bounds(spec: ir.Spec) -> list[ir.Read]:
    """The ghost variables in updates that can exceed a bound. Without them, an instance would have more runs."""
    updates = (each for action in actions_cut_by_ghost_updates(spec) for each in statements(action.ghost_updates))
    names = {each.variable for each in updates if isinstance(each, ir.Assign)}
    return [build.read(v) for v in spec.variables if v.name in names]


def outputs_that_may_exceed_bounds(spec: ir.Spec) -> list[ir.Read]:
    """The sets of sent messages that no handler receives, and whose fields can exceed a bound."""
    capacities = [_CapacityConditions(spec, name) for name in unbounded_types(spec)]
    sends = (
        each for each in walk_parts((spec.actions, spec.procedures) if capacities else ()) if isinstance(each, ir.Send)
    )
    names = {each.variable for each in sends if any(capacity.statement_conditions(each) for capacity in capacities)}
    handled = {action.message for action in spec.actions if action.is_handler}
    outputs = (v for v in spec.variables if v.name in names and v.message not in handled)
    return [build.read(v) for v in outputs]


def reject_ghost_cuts(spec: ir.Spec) -> ir.Spec:
    """The spec, unless a ghost update can exceed a bound. Raises SpecError then: the cut would hide fair loops."""
    for ghost in ghosts_that_may_exceed_bounds(spec) if spec.liveness else ():
        message = f"liveness depends on `{ghost.name}`, whose `after` block can exceed the bound of an unbounded type"
        hint = "give the ghost its initial value in its declaration, and read it only in safety properties"
        raise SpecError([Diagnostic("Q0323", message, ghost.span, hint)])
    return spec


def with_symbolic_bounds(spec: ir.Spec) -> ir.Spec:
    """The spec for a proof: its steps stay within the bounds, which are large enough for the initial values."""
    spec = with_plain_map_changes(spec) if spec.source.is_for_proof else spec
    for name in unbounded_types(spec):  # these come first, because the other assumptions evaluate initial values
        spec = _with_assumption(spec, f"keys in {name}", _CapacityConditions(spec, name).initial_key_conditions())
    for name in unbounded_types(spec):
        cuts = _BoundTestInserter(spec, name, None)
        spec = _with_assumption(
            cuts.add_tests_to_spec(), f"bound of {name}", cuts.capacity.initial_conditions(for_proof=True)
        )
    return _with_equal_bounds(spec) if spec.source.is_for_proof else spec


def with_untested_bounds(spec: ir.Spec) -> ir.Spec:
    """Like `with_symbolic_bounds` for the translation of a module, but its steps can leave the bounds."""
    plain = with_plain_map_changes(spec)
    with_assumptions = with_symbolic_bounds(replace(plain, actions=(), procedures=()))
    return replace(with_assumptions, actions=plain.actions, procedures=plain.procedures)


def _with_equal_bounds(spec: ir.Spec) -> ir.Spec:
    """Assume that all bounds are equal, so that a quantifier over one type reaches the values stored in another."""
    names = unbounded_types(spec)

    def equalised(decl: ir.InstanceDecl) -> ir.InstanceDecl:
        most = ir.Const(
            max((each.most for each in instance_type_bounds(spec, decl)), default=0), type=t.Int(), span=decl.span
        )
        return replace(decl, constants=tuple((name, most if name in names else own) for name, own in decl.constants))

    bounds = [ir.Read(name, type=t.Int(), span=spec.span, origin=ir.Origin.BOUND) for name in names]
    spec = replace(spec, instances=tuple(map(equalised, spec.instances)))
    return _with_assumption(spec, "equal bounds", (build.compare(a, "==", b) for a, b in pairwise(bounds)))


def assume_sufficient_bounds(spec: ir.Spec) -> ir.Spec:
    """The spec as it is loaded.

    It assumes that each bound is large enough for the least value and for the constants.
    """
    for name in unbounded_types(spec):
        spec = _with_assumption(
            spec, f"bound of {name}", _CapacityConditions(spec, name).initial_conditions(for_proof=False)
        )
    return spec


def _with_assumption(spec: ir.Spec, name: str, clauses: Iterable[ir.Expr]) -> ir.Spec:
    added = ir.Property(name, spec.span, "assume", tuple(dict.fromkeys(clauses)), origin=ir.Origin.BOUND)
    others = (each for each in spec.properties if each.name != name)
    return replace(spec, properties=(*others, added)) if added.clauses else spec


class _MessageCapacity(Preconditions):
    """The conditions of the messages that an expression adds to a bag or a queue."""

    def __init__(self, analysis: Analysis, to_store: Callable[[ir.Expr, t.Type], _Conditions]) -> None:
        super().__init__(analysis)
        self._to_store = to_store

    def root_conditions(self, operation: ir.Expr) -> _Conditions:
        match operation:
            case ir.BagWith(_, new) | ir.BagWithAll(_, new) | ir.Enqueue(_, new):
                return self._to_store(new, new.type)
            case _:
                return ()

    def fallback_conditions(self, expr: ir.Expr) -> _Conditions:
        raise AssertionError(f"a `send` cannot be a part of `{expr.span.text}`")


class _CapacityConditions:
    """The conditions under which the bound of one type is large enough for the values that are stored."""

    def __init__(self, spec: ir.Spec, name: str) -> None:
        self.spec, self.name, self.ranges, self.analysis = spec, name, RangeAnalysis(spec), Analysis(spec)
        self._messages = _MessageCapacity(self.analysis, self.storage_conditions)

    def initial_conditions(self, *, for_proof: bool) -> Iterator[ir.Expr]:
        """The conditions on constants: the type has a value, and initial values fit.

        An instance needs fewer: its bound is not negative, and a literal that does not fit is reported.
        """
        for part in walk_parts(replace(self.spec, instances=())):
            match part:
                case t.Range(low, high) if self.name in type_bounds_read(high):
                    if for_proof or not has_default(part, ()):
                        yield build.compare(low, "<=", high)
                case ir.VariableDecl(type=type_, initial=ir.Node() as value):
                    is_constant = not self.analysis.variables_read(value)
                    if for_proof or (is_constant and any(isinstance(x, ir.Read | ir.Call) for x in subterms(value))):
                        yield from (
                            with_fresh_uids(_with_map_built_once(c, value))
                            for c in self.storage_conditions(value, type_)
                            if not self.analysis.variables_read(c)
                        )

    def initial_key_conditions(self) -> Iterator[ir.Expr]:
        """The conditions on constants under which the maps in initial values have all their keys within the bound."""
        for value in filter(None, (each.initial for each in self.spec.variables)):
            yield from (
                with_fresh_uids(each)
                for each in self._changed_key_conditions(value)
                if not self.analysis.variables_read(each)
            )

    def statement_conditions(self, statement: ir.Statement) -> _Conditions:
        """The conditions of a statement, without those of the statements in it."""
        values = expressions(statement) if isinstance(statement, ir.Assign | ir.Let) else ()
        keys = tuple(
            x for each in values if has_unbounded_keys(self.spec, each) for x in self._changed_key_conditions(each)
        )
        if not isinstance(statement, ir.Assign):
            return keys
        type_ = next(v.type for v in self.spec.variables if v.name == statement.variable)
        return *keys, *self._messages.conditions(statement.value), *self.storage_conditions(statement.value, type_)

    def _changed_key_conditions(self, value: ir.Expr) -> Iterator[ir.Expr]:
        """The conditions of the keys at which it may change a map. For a key without any, a step can be undefined."""
        parts = [*subterms(self.analysis.inline_calls(value))]
        changes = (each for each in parts if isinstance(each, ir.WithAt))
        keys = {
            canonical_form(x.key): (x.key, x.operand.type.key) for x in changes if isinstance(x.operand.type, t.Map)
        }
        for part in parts:
            match part:
                case ir.MapOf(ir.Binder(sparse=True, type=item), ir.If(ir.Binary("in", _, among))):
                    keys[canonical_form(among)] = among, t.Set(item)
        for key, type_ in keys.values():
            if free_uids(key) <= free_uids(value) and self.analysis.is_total(key):
                yield from self.storage_conditions(key, type_)

    def ghost_update_conditions(self, updates: Body, later: _Conditions = ()) -> _Conditions:
        """The conditions of ghost updates, and the `later` ones, in terms of the state before the updates."""
        for update in reversed(updates):
            if len(later) > _MAX_CONDITIONS:
                message = f"these ghost updates can exceed the bound of `{self.name}` in too many ways"
                raise SpecError([Diagnostic("Q0417", message, update.span, "assign each ghost variable only once")])
            if later:
                self.analysis.expansion.check_expandable(build.all_of(later))
            match update:
                case ir.Assign(name, value):
                    later = tuple(_substitute_variable(self.analysis.inline_calls(each), name, value) for each in later)
                case ir.Let(binder, value):
                    named = partial(ir.LetIn, binder, value, type=t.Bool(), span=update.span)
                    later = tuple(named(each) if binder.uid in free_uids(each) else each for each in later)
                case ir.Choice(branches, otherwise):
                    changed = {part.variable for part in walk_parts(update) if isinstance(part, ir.Assign)}
                    own = tuple(each for each in later if self.analysis.variables_read(each) & changed)
                    found = self.ghost_update_conditions(otherwise, own)
                    for test, block in reversed(branches):
                        found = (
                            *assume_premise(test, self.ghost_update_conditions(block, own)),
                            *assume_premise(build.not_(test), found),
                        )
                    later = (*found, *(each for each in later if not self.analysis.variables_read(each) & changed))
            later = (*self.statement_conditions(update), *later)
        return later

    def storage_conditions(self, value: ir.Expr, type_: t.Type) -> _Conditions:
        """The conditions for the numbers and lengths in a value that do not come from a place of the same type."""
        if self.name not in unbounded_types_in(type_, self.spec) or self.ranges.is_in_range(value, type_):
            return ()
        own = (
            self.compare_with_bound(_length_expression(value), type_.index)
            if isinstance(type_, t.Seq)
            else self.compare_with_bound(value, type_)
        )
        match value, type_:
            case ir.WithAt(whole, _, new), t.Map(_, item) | t.Seq(_, item) if self.ranges.is_in_range(whole, type_):
                return self.storage_conditions(new, item)
            case ir.Append(whole, new), t.Seq(_, item):
                return *own, *self.storage_conditions(whole, type_), *self.storage_conditions(new, item)
            case ir.Prefix(whole) | ir.Suffix(whole), _ if self.ranges.is_in_range(whole, type_):
                return ()
            case ir.Binary("union", left, right) | ir.Concat(left, right), _:
                return *own, *self.storage_conditions(left, type_), *self.storage_conditions(right, type_)
            case ir.SetLiteral(items) | ir.SeqLiteral(items), t.Set(item) | t.Seq(_, item):
                return *own, *(condition for each in items for condition in self.storage_conditions(each, item))
            case _:
                return *own, *self._conditions_of_parts(value, type_, self.storage_conditions)

    def below_bound_conditions(self, value: ir.Expr, type_: t.Type) -> _Conditions:
        """The conditions that no number or length in a value has reached the bound."""
        own = self.compare_with_bound(_length_expression(value), type_.index, "<") if isinstance(type_, t.Seq) else ()
        return (
            *own,
            *self.compare_with_bound(value, type_, "<"),
            *self._conditions_of_parts(value, type_, self.below_bound_conditions),
        )

    def compare_with_bound(self, number: ir.Expr, type_: t.Type, operator: Literal["<", "<="] = "<=") -> _Conditions:
        """The comparisons of a number with those ends of a range that are the bound."""
        if not isinstance(type_, t.Range):
            return ()
        ends = (type_.low, type_.low, number), (type_.high, number, type_.high)
        return tuple(
            build.compare(left, operator, right) for end, left, right in ends if self.name in type_bounds_read(end)
        )

    def _conditions_of_parts(
        self, value: ir.Expr, type_: t.Type, of: Callable[[ir.Expr, t.Type], _Conditions]
    ) -> _Conditions:
        span = value.span
        match type_:
            case t.Option(item):
                return assume_premise(
                    has_value_formula(value), of(ir.Unwrap(value, type=t.erase_ranges(item), span=span), item)
                )
            case t.Record() | t.Message():
                parts = (
                    (ir.FieldOf(value, f, type=t.erase_ranges(x), span=span), x) for f, x in t.fields(self.spec, type_)
                )
                return tuple(condition for part, x in parts for condition in of(self.analysis.simplify_root(part), x))
            case t.Set(item):
                each = ir.Binder("x", t.erase_ranges(item), value, span)
                return tuple(build.quantified("forall", (each,), c) for c in of(build.use(each), item))
            case t.Map(key, item) | t.Seq(key, item):
                each = ir.Binder("x", key, None, span)
                place = replace(build.use(each), type=t.erase_ranges(key))
                found = of(ir.At(value, place, type=t.erase_ranges(item), span=span), item)
                if isinstance(type_, t.Seq):
                    is_first = build.compare(ir.Const(0, type=place.type, span=span), "<", place)
                    found = assume_premise(
                        build.all_of([is_first, build.compare(place, "<=", _length_expression(value))]), found
                    )
                return tuple(build.quantified("forall", (each,), condition) for condition in found)
            case _:
                return ()  # `_MessageCapacity` has those that enter a bag or a queue


def _with_map_built_once(condition: ir.Expr, value: ir.Expr) -> ir.Expr:
    """The same condition on the entries of a value. It gives a map a name, or else each key would build it again."""
    if not isinstance(value.type, t.Map):
        return condition
    name = ir.Binder("entries", value.type, None, value.span)

    def use_name(expr: ir.Expr) -> ir.Expr:
        return build.use(name) if expr is value else rebuild(expr, [*map(use_name, children(expr))])

    body = use_name(condition)
    return condition if body is condition else ir.LetIn(name, value, body, type=t.Bool(), span=condition.span)


def _length_expression(sequence: ir.Expr) -> ir.Expr:
    """The length of a sequence, if possible without building it."""
    assert isinstance(sequence.type, t.Seq)
    type_, span = t.erase_ranges(sequence.type.index), sequence.span
    match sequence:
        case ir.Append(whole):
            return ir.Binary("+", _length_expression(whole), ir.Const(1, type=type_, span=span), type=type_, span=span)
        case ir.Concat(left, right):
            return ir.Binary("+", _length_expression(left), _length_expression(right), type=type_, span=span)
        case ir.SeqLiteral(items):
            return ir.Const(len(items), type=type_, span=span)
        case _:
            return ir.Length(sequence, type=type_, span=span)


def _substitute_variable(expr: ir.Expr, variable: str, value: ir.Expr) -> ir.Expr:
    if isinstance(expr, ir.Read) and expr.name == variable:
        return value
    return (
        expr
        if isinstance(expr, ir.Old)
        else rebuild(expr, [_substitute_variable(x, variable, value) for x in children(expr)])
    )


def _may_pass_last_node(spec: ir.Spec, root: object) -> bool:
    """Whether a part of a step may need a node after the last one. Unlike other ends, this really disables it."""
    if not (nodes := node_orders(spec)):
        return False
    moves = (x for x in walk_with_callees(spec, root) if isinstance(x, ir.Next | ir.Append | ir.Concat | ir.SeqLiteral))
    orders = (x.type.index if isinstance(x.type, t.Seq) else x.type for x in moves)
    return any(isinstance(each, t.Order) and each.name in nodes for each in orders)


def _may_be_disabled(spec: ir.Spec, body: Body) -> bool:
    return can_disable(spec, body) or _may_pass_last_node(spec, body)


def _append_fresh_copy(rest: Body, block: Body) -> Body:
    return *block, *body_with_fresh_uids(rest, {})


def _expressions_evaluated_first(statement: ir.Statement) -> list[ir.Expr]:
    """The expressions that a statement evaluates before it chooses a value or runs a block."""
    values = [*expressions(statement)]
    match statement:
        case ir.Choice() if values:
            return [build.any_of(values)]
        case ir.Pick(binder):
            return [] if binder.domain is None else [binder.domain]
        case _:
            return values


def _statements_before_guards(spec: ir.Spec, body: Body) -> Iterator[ir.Statement]:
    """The statements of a block, and of the blocks in it, after which one of the same block may disable the step."""
    for i, statement in enumerate(body):
        if _may_be_disabled(spec, body[i + 1 :]):
            yield statement
        elif isinstance(statement, ir.Choice):
            for block in (*(block for _, block in statement.branches), statement.otherwise):
                yield from _statements_before_guards(spec, block)


class _BoundTestInserter:
    """Adds the tests for one type. Without a `limit`, they are guards."""

    def __init__(self, spec: ir.Spec, name: str, limit: Limit | None) -> None:
        self.spec, self.limit, self.capacity = spec, limit, _CapacityConditions(spec, name)
        self.guarded = {
            part.procedure
            for body in (*(each.body for each in spec.actions), *(each.body for each in spec.procedures))
            for statement in _statements_before_guards(spec, body)
            for part in statements_with_callees(spec, (statement,))
            if isinstance(part, ir.Invoke)
        }
        """The procedures after which a guard may still disable the step."""

    def add_tests_to_spec(self) -> ir.Spec:
        procedures = tuple(replace(p, body=self._procedure_body_with_tests(p)) for p in self.spec.procedures)
        actions = tuple(map(self._add_tests_to_action, self.spec.actions))
        return replace(self.spec, actions=actions, procedures=procedures)

    def _procedure_body_with_tests(self, procedure: ir.ProcedureDecl) -> Body:
        return self._add_tests_to_block(procedure.body, is_guarded=procedure.name in self.guarded)

    def _add_tests_to_action(self, action: ir.ActionDecl) -> ir.ActionDecl:
        body = self._add_tests_to_block(action.body)
        for parameter in action.parameters if action.prevents_deadlock else ():
            body = self._add_tests_after_choice(parameter, body)
        return replace(
            action, body=(*body, *self._test_statements(self.capacity.ghost_update_conditions(action.ghost_updates)))
        )

    def _test_statements(
        self, conditions: Iterable[ir.Expr], origin: ir.Origin | None = None
    ) -> Iterator[ir.Statement]:
        """The tests pass at the end of an order, which the statement after them then meets."""
        for each in conditions:
            test = build.negate(guard_against_order_ends(build.not_(with_fresh_uids(each)), self.capacity.analysis))
            span = test.span
            yield ir.Require(test, span) if self.limit is None else ir.Within(test, self.limit, span, origin=origin)

    def _add_tests_to_block(self, body: Body, *, is_guarded: bool = False) -> Body:
        """`is_guarded`: a guard after the block may disable the step, so it is open whether a cut step is enabled."""
        done: Body = ()
        for statement in reversed(self._move_rest_into_branches(body)):
            origin = ir.Origin.GUESSED_CUT if is_guarded or _may_pass_last_node(self.spec, statement) else None
            match statement:
                case ir.Pick(binder, where, span):
                    if where is not None and self._ranges_over_whole_type(binder):
                        done = (
                            *self._add_tests_to_block((ir.Require(where, span),)),
                            *done,
                        )  # each choice has its own test
                        statement = replace(statement, where=None)
                    done = self._add_tests_after_choice(binder, done)
                case ir.Choice():
                    statement = map_branches(statement, partial(self._add_tests_to_block, is_guarded=is_guarded))
            done = (*self._test_statements(self.capacity.statement_conditions(statement), origin), statement, *done)
            is_guarded = is_guarded or _may_be_disabled(self.spec, (statement,))
        return done

    def _move_rest_into_branches(self, body: Body) -> Body:
        """An equivalent block in which a step past the last node is in the block of each `pick` before it."""
        for i, statement in enumerate(body if self.limit is not None else ()):
            picks = (
                x
                for x in statements_with_callees(self.spec, (statement,))
                if isinstance(x, ir.Pick) and self._ranges_over_whole_type(x.binder)
            )
            rest = body[i + 1 :]
            if isinstance(statement, ir.Choice | ir.Invoke) and any(picks) and _may_pass_last_node(self.spec, rest):
                if isinstance(statement, ir.Invoke):
                    return self._move_rest_into_branches(
                        (*body[:i], *self._inline_call(statement, with_tests=False), *rest)
                    )
                return *body[:i], map_branches(statement, partial(_append_fresh_copy, rest))
        return body

    def _ranges_over_whole_type(self, binder: ir.Binder) -> bool:
        return binder.domain is None and self.capacity.name in unbounded_types_in(binder.type, self.spec)

    def _add_tests_after_choice(self, binder: ir.Binder, body: Body) -> Body:
        """The statements after a choice, in which a value at the bound also stands for those beyond it.

        A guard that fails for it, but may hold for them, cuts the step. Otherwise there would be a false deadlock.
        Each test fails only if the statement after it disables the step, so no step is lost.
        """
        if self.limit is None or not self._ranges_over_whole_type(binder):
            return body
        is_away = build.all_of(self.capacity.below_bound_conditions(build.use(binder), binder.type))
        dependent: set[int | str] = {binder.uid}

        def depends(root: object) -> bool:
            names = (x for x in walk_with_callees(self.spec, root) if isinstance(x, ir.Local | ir.Read))
            return any((x.uid if isinstance(x, ir.Local) else x.name) in dependent for x in names)

        def grows(term: ir.Expr) -> bool:
            """Whether a term is the chosen number plus a value that does not depend on it."""
            match term:
                case ir.Binary("+", left, right) if not depends(left):
                    return grows(right)
                case ir.Binary("+" | "-", left, right):
                    return grows(left) and not depends(right)
                case _:
                    return isinstance(term, ir.Local) and term.uid == binder.uid and isinstance(binder.type, t.Range)

        def becomes_true(guard: ir.Expr) -> bool:
            match guard:
                case ir.Binary(">" | ">=", term, other) | ir.Binary("<" | "<=", other, term):
                    return grows(term) and not depends(other)
                case _:
                    return False

        def stays_false(guard: ir.Expr) -> bool:
            match guard:
                case ir.Binary("<" | "<=", term, other) | ir.Binary(">" | ">=", other, term) if grows(term):
                    uid = binder.uid
                    is_limit = isinstance(binder.type, t.Range) and not type_bounds_read(binder.type.low)
                case ir.Binary("==", ir.Local(uid=uid), other) | ir.Binary("==", other, ir.Local(uid=uid)):
                    is_limit = isinstance(binder.type, t.Range) and self.capacity.ranges.is_in_range(other, binder.type)
                case ir.Binary("in", ir.Local(uid=uid), other):
                    is_limit = self.capacity.ranges.is_in_range(other, t.Set(binder.type))
                case _:
                    return not depends(guard)
            return not depends(guard) or (is_limit and uid == binder.uid and not depends(other))

        first = [*takewhile(lambda statement: isinstance(statement, ir.Require), body)]
        guards = (guard for statement in first for x in expressions(statement) for guard in conjuncts(x))
        is_passed = all(map(becomes_true, dropwhile(lambda guard: not depends(guard), guards)))
        is_certain = is_passed and not can_disable(self.spec, body[len(first) :])
        is_certain = is_certain and not _may_pass_last_node(self.spec, body)
        origin = None if is_certain else ir.Origin.GUESSED_CUT

        def cut(block: Body, *, avoidable: bool) -> Body:
            """`avoidable`: a greater value may take another branch, and so avoid each of these guards."""
            done: list[ir.Statement] = []
            for statement in block:
                varies = avoidable or depends([*expressions(statement)])
                for value in _expressions_evaluated_first(statement) if varies else ():
                    if _may_pass_last_node(self.spec, value):
                        exists = guard_against_order_ends(
                            build.compare(value, "==", with_fresh_uids(value)), self.capacity.analysis
                        )
                        done += self._test_statements([build.any_of([is_away, exists])], origin)
                match statement:
                    case ir.Require(condition):
                        parts = [*conjuncts(condition)]
                        open_ = (i for i, part in enumerate(parts) if avoidable or not stays_false(part))
                        tests = (build.any_of([is_away, *map(build.not_, parts[:i]), parts[i]]) for i in open_)
                        done += (*self._test_statements(tests, origin), statement)
                    case ir.Pick(other, where, span) if varies:
                        dependent.add(other.uid)
                        has_choice = build.quantified("exists", (other,), build.boolean(True, span))
                        done += self._test_statements([build.any_of([is_away, has_choice])], origin)
                        done.append(replace(statement, where=None))
                        done += cut(() if where is None else (ir.Require(where, span),), avoidable=avoidable)
                    case ir.Choice():
                        done.append(map_branches(statement, partial(cut, avoidable=varies)))
                    case ir.Invoke() if varies or depends(statement):
                        done += cut(self._inline_call(statement), avoidable=avoidable)
                    case ir.Let(ir.Binder(uid=name)) | ir.Assign(name) if varies:
                        dependent.add(name)
                        done.append(statement)
                    case _:
                        done.append(statement)
            return tuple(done)

        return cut(body, avoidable=False) if _may_be_disabled(self.spec, body) else body

    def _inline_call(self, call: ir.Invoke, *, with_tests: bool = True) -> Body:
        called = next(each for each in self.spec.procedures if each.name == call.procedure)
        self.capacity.analysis.expansion.check_expandable(called)
        given = map(partial(ir.Let, span=call.span), called.parameters, call.arguments)
        return body_with_fresh_uids(
            (*given, *(self._procedure_body_with_tests(called) if with_tests else called.body)), {}
        )
