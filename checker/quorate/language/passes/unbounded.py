"""The bounds of unbounded types (`analyses.unbounded`), as a test before each assignment that can exceed one.

Expressions have no bound. A search counts the steps that these tests cut. A proof has them as guards, and covers each
value of the bounds. Each test compares a bound with finitely many values that do not depend on it, so a large enough
bound passes it.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from functools import partial
from itertools import dropwhile, pairwise, takewhile
from typing import Literal, TypeAlias

from quorate.bounds import Limit
from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.defaults import has_default
from quorate.language.analyses.endless import node_orders
from quorate.language.analyses.expressions import Analysis, conjuncts
from quorate.language.analyses.failures import Ranges
from quorate.language.analyses.order_bounds import false_past_the_end
from quorate.language.analyses.preconditions import Preconditions, given
from quorate.language.analyses.ranges import is_some
from quorate.language.analyses.unbounded import bounds_in, can_disable, given_bounds, unbounded_in, unbounded_types
from quorate.language.canonical import canonical_form
from quorate.language.ir import build
from quorate.language.passes.map_changes import has_unbounded_keys, with_plain_map_changes
from quorate.language.traverse import (
    Body,
    children,
    everything,
    expressions,
    free,
    freshened,
    map_body,
    map_branches,
    reached,
    rebuild,
    renamed_body,
    statements,
    subterms,
)
from quorate.source import Diagnostic, SpecError

_Conditions: TypeAlias = tuple[ir.Expr, ...]

_MOST_CONDITIONS = 256  # each `if` around an update can double them


def with_bounds(spec: ir.Spec, decl: ir.InstanceDecl) -> ir.Spec:
    """The spec whose steps are cut at the bounds of an instance. `instantiate` reports a missing one."""
    for limit in given_bounds(spec, decl):
        spec = _Cuts(spec, limit.name, limit).applied()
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


def cut_by_ghosts(spec: ir.Spec) -> list[ir.ActionDecl]:
    """The actions whose ghost updates can exceed a bound."""
    rooms = [_Room(spec, name) for name in unbounded_types(spec)]
    return [a for a in spec.actions if any(room.to_run(each) for room in rooms for each in statements(a.ghost_updates))]


def cutting_ghosts(spec: ir.Spec) -> list[ir.Read]:
    """The ghost variables in updates that can exceed a bound. Without them, an instance would have more runs."""
    updates = (each for action in cut_by_ghosts(spec) for each in statements(action.ghost_updates))
    names = {each.variable for each in updates if isinstance(each, ir.Assign)}
    return [build.read(v) for v in spec.variables if v.name in names]


def cutting_outputs(spec: ir.Spec) -> list[ir.Read]:
    """The sets of sent messages that no handler receives, and whose fields can exceed a bound."""
    rooms = [_Room(spec, name) for name in unbounded_types(spec)]
    sends = (each for each in everything((spec.actions, spec.procedures) if rooms else ()) if isinstance(each, ir.Send))
    names = {each.variable for each in sends if any(room.to_run(each) for room in rooms)}
    handled = {action.message for action in spec.actions if action.handles}
    outputs = (v for v in spec.variables if v.name in names and v.message not in handled)
    return [build.read(v) for v in outputs]


def without_ghost_cuts(spec: ir.Spec) -> ir.Spec:
    """The spec, unless a ghost update can exceed a bound. Raises SpecError then: the cut would hide fair loops."""
    for ghost in cutting_ghosts(spec) if spec.liveness else ():
        message = f"liveness depends on `{ghost.name}`, whose `after` block can exceed the bound of an unbounded type"
        hint = "give the ghost its initial value in its declaration, and read it only in safety properties"
        raise SpecError([Diagnostic("Q0323", message, ghost.span, hint)])
    return spec


def with_any_bounds(spec: ir.Spec) -> ir.Spec:
    """The spec for a proof: its steps stay within the bounds, which are large enough for the initial values."""
    spec = with_plain_map_changes(spec) if spec.source.is_for_proof else spec
    for name in unbounded_types(spec):  # these come first, because the other assumptions evaluate initial values
        spec = _assuming(spec, f"keys in {name}", _Room(spec, name).for_initial_keys())
    for name in unbounded_types(spec):
        cuts = _Cuts(spec, name, None)
        spec = _assuming(cuts.applied(), f"bound of {name}", cuts.room.at_start(for_proof=True))
    return _with_equal_bounds(spec) if spec.source.is_for_proof else spec


def _with_equal_bounds(spec: ir.Spec) -> ir.Spec:
    """So a quantifier over one type reaches the values that are stored in another."""
    names = unbounded_types(spec)

    def equalised(decl: ir.InstanceDecl) -> ir.InstanceDecl:
        most = ir.Const(max((each.most for each in given_bounds(spec, decl)), default=0), type=t.Int(), span=decl.span)
        return replace(decl, constants=tuple((name, most if name in names else own) for name, own in decl.constants))

    bounds = [ir.Read(name, type=t.Int(), span=spec.span, origin=ir.Origin.BOUND) for name in names]
    spec = replace(spec, instances=tuple(map(equalised, spec.instances)))
    return _assuming(spec, "equal bounds", (build.compare(a, "==", b) for a, b in pairwise(bounds)))


def with_room(spec: ir.Spec) -> ir.Spec:
    """The spec as it is loaded. It assumes that each bound has room for the least value and for the constants."""
    for name in unbounded_types(spec):
        spec = _assuming(spec, f"bound of {name}", _Room(spec, name).at_start(for_proof=False))
    return spec


def _assuming(spec: ir.Spec, name: str, clauses: Iterable[ir.Expr]) -> ir.Spec:
    added = ir.Property(name, spec.span, "assume", tuple(dict.fromkeys(clauses)), origin=ir.Origin.BOUND)
    others = (each for each in spec.properties if each.name != name)
    return replace(spec, properties=(*others, added)) if added.clauses else spec


class _Messages(Preconditions):
    """The conditions of the messages that an expression adds to a bag or a queue."""

    def __init__(self, analysis: Analysis, to_store: Callable[[ir.Expr, t.Type], _Conditions]) -> None:
        super().__init__(analysis)
        self._to_store = to_store

    def needs(self, operation: ir.Expr) -> _Conditions:
        match operation:
            case ir.BagWith(_, new) | ir.BagWithAll(_, new) | ir.Enqueue(_, new):
                return self._to_store(new, new.type)
            case _:
                return ()

    def unhandled(self, expr: ir.Expr) -> _Conditions:
        raise AssertionError(f"a `send` cannot be a part of `{expr.span.text}`")


class _Room:
    """The conditions under which the bound of one type is large enough for the values that are stored."""

    def __init__(self, spec: ir.Spec, name: str) -> None:
        self.spec, self.name, self.ranges, self.analysis = spec, name, Ranges(spec), Analysis(spec)
        self._messages = _Messages(self.analysis, self.to_store)

    def at_start(self, *, for_proof: bool) -> Iterator[ir.Expr]:
        """The conditions on constants: the type has a value, and initial values fit.

        An instance needs fewer: its bound is not negative, and a literal that does not fit is reported.
        """
        for part in everything(replace(self.spec, instances=())):
            match part:
                case t.Range(low, high) if self.name in bounds_in(high):
                    if for_proof or not has_default(part, ()):
                        yield build.compare(low, "<=", high)
                case ir.VariableDecl(type=type_, initial=ir.Node() as value):
                    is_constant = not self.analysis.reads(value)
                    if for_proof or (is_constant and any(isinstance(x, ir.Read | ir.Call) for x in subterms(value))):
                        yield from (freshened(c) for c in self.to_store(value, type_) if not self.analysis.reads(c))

    def for_initial_keys(self) -> Iterator[ir.Expr]:
        """The conditions on constants under which the maps in initial values have room for their keys."""
        for value in filter(None, (each.initial for each in self.spec.variables)):
            yield from (freshened(each) for each in self._to_change_maps(value) if not self.analysis.reads(each))

    def to_run(self, statement: ir.Statement) -> _Conditions:
        """The conditions of a statement, without those of the statements in it."""
        values = expressions(statement) if isinstance(statement, ir.Assign | ir.Let) else ()
        keys = tuple(x for each in values if has_unbounded_keys(self.spec, each) for x in self._to_change_maps(each))
        if not isinstance(statement, ir.Assign):
            return keys
        type_ = next(v.type for v in self.spec.variables if v.name == statement.variable)
        return *keys, *self._messages.conditions(statement.value), *self.to_store(statement.value, type_)

    def _to_change_maps(self, value: ir.Expr) -> Iterator[ir.Expr]:
        """The conditions of the keys at which it may change a map. For a key without any, a step can be undefined."""
        parts = [*subterms(self.analysis.inlined(value))]
        changes = (each for each in parts if isinstance(each, ir.WithAt))
        keys = {
            canonical_form(x.key): (x.key, x.operand.type.key) for x in changes if isinstance(x.operand.type, t.Map)
        }
        for part in parts:
            match part:
                case ir.MapOf(ir.Binder(sparse=True, type=item), ir.If(ir.Binary("in", _, among))):
                    keys[canonical_form(among)] = among, t.Set(item)
        for key, type_ in keys.values():
            if free(key) <= free(value) and self.analysis.total(key):
                yield from self.to_store(key, type_)

    def to_update(self, updates: Body, later: _Conditions = ()) -> _Conditions:
        """The conditions of ghost updates, and the `later` ones, in terms of the state before the updates."""
        for update in reversed(updates):
            if len(later) > _MOST_CONDITIONS:
                message = f"these ghost updates can exceed the bound of `{self.name}` in too many ways"
                raise SpecError([Diagnostic("Q0417", message, update.span, "assign each ghost variable only once")])
            if later:
                self.analysis.expansion.require(build.all_of(later))
            match update:
                case ir.Assign(name, value):
                    later = tuple(_assigned(self.analysis.inlined(each), name, value) for each in later)
                case ir.Let(binder, value):
                    named = partial(ir.LetIn, binder, value, type=t.Bool(), span=update.span)
                    later = tuple(named(each) if binder.uid in free(each) else each for each in later)
                case ir.Choice(branches, otherwise):
                    changed = {part.variable for part in everything(update) if isinstance(part, ir.Assign)}
                    own = tuple(each for each in later if self.analysis.reads(each) & changed)
                    found = self.to_update(otherwise, own)
                    for test, block in reversed(branches):
                        found = (*given(test, self.to_update(block, own)), *given(build.not_(test), found))
                    later = (*found, *(each for each in later if not self.analysis.reads(each) & changed))
            later = (*self.to_run(update), *later)
        return later

    def to_store(self, value: ir.Expr, type_: t.Type) -> _Conditions:
        """The conditions for the numbers and lengths in a value that do not come from a place of the same type."""
        if self.name not in unbounded_in(type_, self.spec) or self.ranges.fits(value, type_):
            return ()
        own = self.inside(_length(value), type_.index) if isinstance(type_, t.Seq) else self.inside(value, type_)
        match value, type_:
            case ir.WithAt(whole, _, new), t.Map(_, item) | t.Seq(_, item) if self.ranges.fits(whole, type_):
                return self.to_store(new, item)
            case ir.Append(whole, new), t.Seq(_, item):
                return *own, *self.to_store(whole, type_), *self.to_store(new, item)
            case ir.Prefix(whole) | ir.Suffix(whole), _ if self.ranges.fits(whole, type_):
                return ()
            case ir.Binary("union", left, right) | ir.Concat(left, right), _:
                return *own, *self.to_store(left, type_), *self.to_store(right, type_)
            case ir.SetLiteral(items) | ir.SeqLiteral(items), t.Set(item) | t.Seq(_, item):
                return *own, *(condition for each in items for condition in self.to_store(each, item))
            case _:
                return *own, *self._of_parts(value, type_, self.to_store)

    def away_from_bound(self, value: ir.Expr, type_: t.Type) -> _Conditions:
        """The conditions that no number or length in a value has reached the bound."""
        own = self.inside(_length(value), type_.index, "<") if isinstance(type_, t.Seq) else ()
        return *own, *self.inside(value, type_, "<"), *self._of_parts(value, type_, self.away_from_bound)

    def inside(self, number: ir.Expr, type_: t.Type, operator: Literal["<", "<="] = "<=") -> _Conditions:
        """The comparisons of a number with those ends of a range that are the bound."""
        if not isinstance(type_, t.Range):
            return ()
        ends = (type_.low, type_.low, number), (type_.high, number, type_.high)
        return tuple(build.compare(left, operator, right) for end, left, right in ends if self.name in bounds_in(end))

    def _of_parts(self, value: ir.Expr, type_: t.Type, of: Callable[[ir.Expr, t.Type], _Conditions]) -> _Conditions:
        span = value.span
        match type_:
            case t.Option(item):
                return given(is_some(value), of(ir.Unwrap(value, type=t.erased(item), span=span), item))
            case t.Record() | t.Message():
                parts = ((ir.FieldOf(value, f, type=t.erased(x), span=span), x) for f, x in t.fields(self.spec, type_))
                return tuple(condition for part, x in parts for condition in of(self.analysis.simplified(part), x))
            case t.Set(item):
                each = ir.Binder("x", t.erased(item), value, span)
                return tuple(build.quantified("forall", (each,), c) for c in of(build.use(each), item))
            case t.Map(key, item) | t.Seq(key, item):
                each = ir.Binder("x", key, None, span)
                place = replace(build.use(each), type=t.erased(key))
                found = of(ir.At(value, place, type=t.erased(item), span=span), item)
                if isinstance(type_, t.Seq):
                    is_first = build.compare(ir.Const(0, type=place.type, span=span), "<", place)
                    found = given(build.all_of([is_first, build.compare(place, "<=", _length(value))]), found)
                return tuple(build.quantified("forall", (each,), condition) for condition in found)
            case _:
                return ()  # `_Messages` has those that enter a bag or a queue


def _length(sequence: ir.Expr) -> ir.Expr:
    """The length of a sequence, if possible without building it."""
    assert isinstance(sequence.type, t.Seq)
    type_, span = t.erased(sequence.type.index), sequence.span
    match sequence:
        case ir.Append(whole):
            return ir.Binary("+", _length(whole), ir.Const(1, type=type_, span=span), type=type_, span=span)
        case ir.Concat(left, right):
            return ir.Binary("+", _length(left), _length(right), type=type_, span=span)
        case ir.SeqLiteral(items):
            return ir.Const(len(items), type=type_, span=span)
        case _:
            return ir.Length(sequence, type=type_, span=span)


def _assigned(expr: ir.Expr, variable: str, value: ir.Expr) -> ir.Expr:
    if isinstance(expr, ir.Read) and expr.name == variable:
        return value
    return expr if isinstance(expr, ir.Old) else rebuild(expr, [_assigned(x, variable, value) for x in children(expr)])


def _may_pass_last_node(spec: ir.Spec, root: object) -> bool:
    """Whether a part of a step may need a node after the last one. Unlike other ends, this really disables it."""
    if not (nodes := node_orders(spec)):
        return False
    moves = (x for x in reached(spec, root) if isinstance(x, ir.Next | ir.Append | ir.Concat | ir.SeqLiteral))
    orders = (x.type.index if isinstance(x.type, t.Seq) else x.type for x in moves)
    return any(isinstance(each, t.Order) and each.name in nodes for each in orders)


def _may_be_disabled(spec: ir.Spec, body: Body) -> bool:
    return can_disable(spec, body) or _may_pass_last_node(spec, body)


def _followed_by(rest: Body, block: Body) -> Body:
    return *block, *renamed_body(rest, {})


def _evaluated_first(statement: ir.Statement) -> list[ir.Expr]:
    """The expressions that a statement evaluates before it chooses a value or runs a block."""
    values = [*expressions(statement)]
    match statement:
        case ir.Choice() if values:
            return [build.any_of(values)]
        case ir.Pick(binder):
            return [] if binder.domain is None else [binder.domain]
        case _:
            return values


def _before_guards(spec: ir.Spec, body: Body) -> Iterator[ir.Statement]:
    """The statements of a block, and of the blocks in it, after which one of the same block may disable the step."""
    for i, statement in enumerate(body):
        if _may_be_disabled(spec, body[i + 1 :]):
            yield statement
        elif isinstance(statement, ir.Choice):
            for block in (*(block for _, block in statement.branches), statement.otherwise):
                yield from _before_guards(spec, block)


class _Cuts:
    """Adds the tests for one type. Without a `limit`, they are guards."""

    def __init__(self, spec: ir.Spec, name: str, limit: Limit | None) -> None:
        self.spec, self.limit, self.room = spec, limit, _Room(spec, name)
        self.guarded = {
            part.procedure
            for body in (*(each.body for each in spec.actions), *(each.body for each in spec.procedures))
            for statement in _before_guards(spec, body)
            for part in reached(spec, (statement,))
            if isinstance(part, ir.Invoke)
        }
        """The procedures after which a guard may still disable the step."""

    def applied(self) -> ir.Spec:
        procedures = tuple(replace(p, body=self._called(p)) for p in self.spec.procedures)
        actions = tuple(map(self._action, self.spec.actions))
        return replace(self.spec, actions=actions, procedures=procedures)

    def _called(self, procedure: ir.ProcedureDecl) -> Body:
        return self._block(procedure.body, is_guarded=procedure.name in self.guarded)

    def _action(self, action: ir.ActionDecl) -> ir.ActionDecl:
        body = self._block(action.body)
        for parameter in action.parameters if action.prevents_deadlock else ():
            body = self._after_choice(parameter, body)
        return replace(action, body=(*body, *self._tests(self.room.to_update(action.ghost_updates))))

    def _tests(self, conditions: Iterable[ir.Expr], origin: ir.Origin | None = None) -> Iterator[ir.Statement]:
        """The tests pass at the end of an order, which the statement after them then meets."""
        for each in conditions:
            test = build.negated(false_past_the_end(build.not_(freshened(each)), self.room.analysis))
            span = test.span
            yield ir.Require(test, span) if self.limit is None else ir.Within(test, self.limit, span, origin=origin)

    def _block(self, body: Body, *, is_guarded: bool = False) -> Body:
        """`is_guarded`: a guard after the block may disable the step, so it is open whether a cut step is enabled."""
        done: Body = ()
        for statement in reversed(self._with_rest_inside(body)):
            origin = ir.Origin.GUESSED_CUT if is_guarded or _may_pass_last_node(self.spec, statement) else None
            match statement:
                case ir.Pick(binder, where, span):
                    if where is not None and self._is_whole(binder):
                        done = (*self._block((ir.Require(where, span),)), *done)  # each choice has its own test
                        statement = replace(statement, where=None)
                    done = self._after_choice(binder, done)
                case ir.Choice():
                    statement = map_branches(statement, partial(self._block, is_guarded=is_guarded))
            done = (*self._tests(self.room.to_run(statement), origin), statement, *done)
            is_guarded = is_guarded or _may_be_disabled(self.spec, (statement,))
        return done

    def _with_rest_inside(self, body: Body) -> Body:
        """An equivalent block in which a step past the last node is in the block of each `pick` before it."""
        for i, statement in enumerate(body if self.limit is not None else ()):
            picks = (x for x in reached(self.spec, statement) if isinstance(x, ir.Pick) and self._is_whole(x.binder))
            rest = body[i + 1 :]
            if isinstance(statement, ir.Choice | ir.Invoke) and any(picks) and _may_pass_last_node(self.spec, rest):
                if isinstance(statement, ir.Invoke):
                    return self._with_rest_inside((*body[:i], *self._inlined(statement, with_tests=False), *rest))
                return *body[:i], map_branches(statement, partial(_followed_by, rest))
        return body

    def _is_whole(self, binder: ir.Binder) -> bool:
        return binder.domain is None and self.room.name in unbounded_in(binder.type, self.spec)

    def _after_choice(self, binder: ir.Binder, body: Body) -> Body:
        """The statements after a choice, in which a value at the bound also stands for those beyond it.

        A guard that fails for it, but may hold for them, cuts the step. Otherwise there would be a false deadlock.
        Each test fails only if the statement after it disables the step, so no step is lost.
        """
        if self.limit is None or not self._is_whole(binder):
            return body
        is_away = build.all_of(self.room.away_from_bound(build.use(binder), binder.type))
        dependent: set[int | str] = {binder.uid}

        def depends(root: object) -> bool:
            names = (x for x in reached(self.spec, root) if isinstance(x, ir.Local | ir.Read))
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
                    uid, is_limit = binder.uid, isinstance(binder.type, t.Range) and not bounds_in(binder.type.low)
                case ir.Binary("==", ir.Local(uid=uid), other) | ir.Binary("==", other, ir.Local(uid=uid)):
                    is_limit = isinstance(binder.type, t.Range) and self.room.ranges.fits(other, binder.type)
                case ir.Binary("in", ir.Local(uid=uid), other):
                    is_limit = self.room.ranges.fits(other, t.Set(binder.type))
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
                for value in _evaluated_first(statement) if varies else ():
                    if _may_pass_last_node(self.spec, value):
                        exists = false_past_the_end(build.compare(value, "==", freshened(value)), self.room.analysis)
                        done += self._tests([build.any_of([is_away, exists])], origin)
                match statement:
                    case ir.Require(condition):
                        parts = [*conjuncts(condition)]
                        open_ = (i for i, part in enumerate(parts) if avoidable or not stays_false(part))
                        tests = (build.any_of([is_away, *map(build.not_, parts[:i]), parts[i]]) for i in open_)
                        done += (*self._tests(tests, origin), statement)
                    case ir.Pick(other, where, span) if varies:
                        dependent.add(other.uid)
                        has_choice = build.quantified("exists", (other,), build.truth(True, span))
                        done += self._tests([build.any_of([is_away, has_choice])], origin)
                        done.append(replace(statement, where=None))
                        done += cut(() if where is None else (ir.Require(where, span),), avoidable=avoidable)
                    case ir.Choice():
                        done.append(map_branches(statement, partial(cut, avoidable=varies)))
                    case ir.Invoke() if varies or depends(statement):
                        done += cut(self._inlined(statement), avoidable=avoidable)
                    case ir.Let(ir.Binder(uid=name)) | ir.Assign(name) if varies:
                        dependent.add(name)
                        done.append(statement)
                    case _:
                        done.append(statement)
            return tuple(done)

        return cut(body, avoidable=False) if _may_be_disabled(self.spec, body) else body

    def _inlined(self, call: ir.Invoke, *, with_tests: bool = True) -> Body:
        called = next(each for each in self.spec.procedures if each.name == call.procedure)
        self.room.analysis.expansion.require(called)
        given = map(partial(ir.Let, span=call.span), called.parameters, call.arguments)
        return renamed_body((*given, *(self._called(called) if with_tests else called.body)), {})
