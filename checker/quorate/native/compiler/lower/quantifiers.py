"""Quantifiers, minimum and maximum.

A condition is tested as soon as its names are bound. If it requires that a message was sent, the loop goes over the
sent messages instead of all possible ones. Only conditions that are defined in all states are moved, because their
order does not matter.
"""

from dataclasses import dataclass, field, replace

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import has_range
from quorate.language.traverse import free_uids, subterms
from quorate.native.compiler import code_tree as c
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.lower.choices import (
    Opening,
    all_choice_loops,
    choice_loops,
    exists,
    loop_over_items,
    nest_body,
)
from quorate.native.compiler.lower.context import LoweringContext
from quorate.native.compiler.lower.values import (
    LoweredValue,
    assignment,
    bind_name,
    compare_values,
    equal,
    with_statements,
)

MIN_SAVED_VALUES = 6
"""If the elements of a set determine names with at least this many possible values, the loop goes over the set."""


def lower_quantifier(lower: LoweringContext, expr: ir.Quantified) -> c.Term:
    """The truth value of a quantifier. If its body can be undefined, the body is evaluated for all choices."""
    binders, guards, rest = _split_quantifier(lower, expr)
    plan = _LoopPlan(lower, binders, guards)
    plan.create_loops()
    sign = c.negation if expr.kind == "forall" else lambda term: term
    sought = c.TRUE if rest is None else sign(lower.condition(rest))
    return sign(exists(plan.openings, sought, partial=not lower.is_total(expr), every=lower.may_fail(expr)))


def _split_quantifier(
    lower: LoweringContext, expr: ir.Quantified
) -> tuple[list[ir.Binder], list[ir.Expr], ir.Expr | None]:
    """The binders, guards and remaining body of a quantifier. The guards are defined in all states.

    `forall` means that the guards imply the body, and `exists` that guards and body hold. Without a body, the guards
    describe a counterexample to `forall`, or a witness of `exists`. Directly nested quantifiers of the same kind are
    merged.
    """
    binders, guards = list(expr.binders), list[ir.Expr]()
    rest: ir.Expr | None = _body_with_where(expr)
    while rest is not None:
        match rest:
            case ir.Binary(operator="=>", left=left, right=right) if expr.kind == "forall" and lower.is_total(left):
                guards += left.items if isinstance(left, ir.And) else (left,)
                rest = right
            case ir.And(items=items) if expr.kind == "exists" and lower.is_total(items[0]):
                guards.append(items[0])
                rest = items[1] if len(items) == 2 else replace(rest, items=items[1:])
            case ir.Quantified() if rest.kind == expr.kind and lower.is_total(*(b.domain for b in rest.binders)):
                binders += rest.binders
                rest = _body_with_where(rest)
            case _ if expr.kind == "exists" and lower.is_total(rest):
                guards.append(rest)
                rest = None
            case _ if any(conclusion_goes_first(lower, rest, guard) for guard in guards):
                guards.append(ir.Not(rest, type=ty.Bool(), span=rest.span))
                rest = None
            case _:
                break
    return binders, guards, rest


def _body_with_where(expr: ir.Quantified) -> ir.Expr:
    """The body, combined with the `where` condition."""
    if expr.where is None:
        return expr.body
    if expr.kind == "forall":
        return ir.Binary("=>", expr.where, expr.body, type=ty.Bool(), span=expr.span)
    return ir.And((expr.where, expr.body), type=ty.Bool(), span=expr.span)


type _Pattern = ir.Expr | tuple[ir.Expr | None, ...]


@dataclass
class _LoopPlan:
    """Creates loops for the remaining binders, and tests each pending guard as soon as possible."""

    lower: LoweringContext
    left: list[ir.Binder]
    pending: list[ir.Expr]
    openings: list[Opening] = field(default_factory=list)

    def create_loops(self) -> None:
        """Create all loops."""
        self.test_ready_guards()
        while self.left:
            if not self.try_loop_over_set():
                unbound = self.unbound
                at = next(i for i, b in enumerate(self.left) if b.domain is None or not free_uids(b.domain) & unbound)
                self.openings += choice_loops(self.lower, self.left.pop(at))
            self.test_ready_guards()

    @property
    def unbound(self) -> frozenset[int]:
        return frozenset(binder.uid for binder in self.left)

    @property
    def may_fail(self) -> bool:
        """Whether a remaining domain can be undefined. Then no guard can be tested before it."""
        return not self.lower.is_total(*(binder.domain for binder in self.left))

    def test_ready_guards(self) -> None:
        """Test the guards whose names are bound, cheap ones first."""
        if self.may_fail:
            return
        unbound = self.unbound
        ready = [guard for guard in self.pending if not free_uids(guard) & unbound]
        self.pending = [guard for guard in self.pending if guard not in ready]
        self.openings += [c.IfStatement(self.lower.condition(guard), ()) for guard in sorted(ready, key=_cost)]

    # --- choices taken from sets

    def try_loop_over_set(self) -> bool:
        """If a guard tests membership in a set, loop over the set and take the values of names from its elements.

        Returns False, and does nothing, if this would not save enough iterations.
        """
        if self.may_fail or (len(self.left) == 1 and self.has_mask(self.left[0])):
            return False
        for guard in self.pending:
            found = self.set_and_pattern(guard)
            if found is not None:
                whole, pattern = found
                self.pending.remove(guard)
                openings, item = loop_over_items(self.lower.set_value(whole), "item")
                self.openings += openings
                self.match(pattern, item)
                return True
        return False

    def has_mask(self, binder: ir.Binder) -> bool:
        """Whether a word has one bit for each choice, so that conditions can become bit masks."""
        shape = self.lower.encoding.shape_of(binder.type)
        return isinstance(shape, sh.FiniteShape) and shape.size <= 62

    def set_and_pattern(self, guard: ir.Expr) -> tuple[ir.Expr, _Pattern] | None:
        """The set in which a guard requires an element, and the pattern that the element must match."""
        match _inline_guard(self.lower, guard):
            case ir.SentMatch(messages=ir.Read() as whole, fields=fields):
                pattern: _Pattern = fields
            case ir.Binary(operator="in", left=left, right=ir.Read() | ir.At() | ir.Local() as whole):
                pattern = left
            case _:
                return None
        shape = self.lower.encoding.shape_of(whole.type)
        if not isinstance(shape, sh.Collection) or has_range(whole.type, self.lower.encoding.analysis.spec):
            return None
        names = None if free_uids(whole) & self.unbound else self.names_in(pattern, shape.item)
        spared = 1
        for binder in self.left:
            part = self.lower.encoding.shape_of(binder.type)
            if names is not None and binder.uid in names and part is not None:
                spared *= sh.size(part)
        return (whole, pattern) if spared >= MIN_SAVED_VALUES else None

    def names_in(self, pattern: _Pattern, shape: sh.Shape) -> frozenset[int] | None:
        """The unbound names that matching the pattern binds; None if it cannot be matched."""
        if isinstance(pattern, tuple):
            assert isinstance(shape, sh.Tuple)
            found = frozenset[int]()
            for (_, part), each in zip(shape.fields, pattern, strict=True):
                names = frozenset[int]() if each is None else self.names_in(each, part)
                if names is None:
                    return None
                found |= names
            return found
        match pattern:
            case ir.Local(uid=uid) if uid in self.unbound:
                binder = next(b for b in self.left if b.uid == uid)
                matches = binder.domain is None and self.lower.encoding.shape_of(binder.type) == shape
                return frozenset((uid,)) if matches else None
            case ir.Lift(operand=operand) if isinstance(shape, sh.Optional):
                return self.names_in(operand, shape.item)
            case ir.Construct(fields=fields) if isinstance(shape, sh.Tuple):
                return self.names_in(fields, shape)
            case _:
                return None if free_uids(pattern) & self.unbound else frozenset()

    def match(self, pattern: _Pattern, value: LoweredValue) -> None:
        """Test that the value matches the pattern, and bind the unbound names in the pattern."""
        if isinstance(pattern, tuple):
            assert isinstance(value.shape, sh.Tuple)
            names, unbound = [name for name, _ in value.shape.fields], self.unbound
            given = [(name, each) for name, each in zip(names, pattern, strict=True) if each is not None]
            for name, each in sorted(given, key=lambda pair: not free_uids(pair[1]).isdisjoint(unbound)):  # tests first
                self.match(each, value.field(name))
            return
        match pattern:
            case ir.Local(uid=uid, name=name) if uid in self.unbound:
                self.left = [binder for binder in self.left if binder.uid != uid]
                self.lower.names[uid] = self.bind_name(value, name)
            case ir.Lift(operand=operand) if free_uids(operand) & self.unbound:
                value = self.bind_name(value, "option")
                self.openings.append(c.IfStatement(value.is_some, ()))
                self.match(operand, value.content)
            case ir.Construct(fields=fields) if free_uids(pattern) & self.unbound:
                self.match(fields, self.bind_name(value, "record"))
            case _:
                self.openings.append(c.IfStatement(equal(value, self.lower.value(pattern)), ()))

    def bind_name(self, value: LoweredValue, name_hint: str) -> LoweredValue:
        let, value = bind_name(value, name_hint)
        self.openings += let
        return value


def _inline_guard(lower: LoweringContext, guard: ir.Expr) -> ir.Expr:
    """The guard, with the body of the definition if it is a call with simple arguments."""
    while isinstance(guard, ir.Call) and all(isinstance(a, ir.Local | ir.Const) for a in guard.arguments):
        if not lower.is_inlined(guard):
            break
        guard = lower.encoding.analysis.unfold_call(guard)
    return guard


def conclusion_goes_first(lower: LoweringContext, conclusion: ir.Expr, premise: ir.Expr) -> bool:
    """Whether to test the conclusion of an implication first: only the premise needs a loop, and both are defined."""
    return _cost(conclusion) < _cost(premise) == 2 and lower.is_total(conclusion, premise)


def _cost(guard: ir.Expr) -> int:
    """A rough cost: 0 for comparisons, 1 for membership in sets of messages, 2 for loops."""
    if any(
        isinstance(e, ir.Quantified | ir.SetOf | ir.Extreme | ir.Fold | ir.Closure | ir.Call) for e in subterms(guard)
    ):
        return 2
    return int(any(isinstance(e, ir.SentMatch) for e in subterms(guard)))


# --- extremes --------------------------------------------------------------------------------------


def lower_extreme(lower: LoweringContext, expr: ir.Extreme) -> LoweredValue:
    """The element with the greatest or least key. It is undefined unless there is exactly one."""
    openings = all_choice_loops(lower, [expr.binder], expr.where)
    value = lower.names[expr.binder.uid]
    let, key = bind_name(lower.value(expr.key), "key")
    found, tied, best_key = c.Name("found", c.BOOL), c.Name("tied", c.BOOL), c.Name("best", c.type_of(key.term))
    best = c.Name(expr.kind, c.ROW if value.is_wide else c.type_of(value.term))
    better = compare_values(key, ">" if expr.kind == "max" else "<", LoweredValue(key.shape, best_key))
    body: c.Body = (
        *let,
        c.IfStatement(
            c.disjunction(c.negation(found), better),
            (c.Assign(found, c.TRUE), c.Assign(tied, c.FALSE), c.Assign(best_key, key.term), assignment(best, value)),
            (c.IfStatement(c.operation("==", key.term, best_key), (c.Assign(tied, c.TRUE),)),),
        ),
    )
    variables = [c.Declare(name, c.ZERO) for name in (found, tied, best_key)]
    variables.append(c.Declare(best, c.ZERO, sh.bits(value.shape) if value.is_wide else 0))
    result = lower.defined_if(c.conjunction(found, c.negation(tied)), LoweredValue(value.shape, best))
    return with_statements([*variables, *nest_body(openings, body)], result)
