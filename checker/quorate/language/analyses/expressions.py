"""Static analysis of expressions: variables read, totality, and simplification.

Results are conservative. Nothing is evaluated, so they hold for instances of every size.
"""

from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import cached_property, partial

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expanded_size import ExpandedSizes
from quorate.language.constructs import groups
from quorate.language.ir import build
from quorate.language.traverse import (
    children,
    free_uids,
    rewrite_bottom_up,
    substitute,
    subterms,
    walk_with_callees,
    with_fresh_uids,
)

_ALWAYS_DEFINED = groups.TOTAL | groups.CONTROL | groups.SENT | groups.IN_TRANSIT


class Totality:
    """Finds the expressions that are always defined, so that they can be copied, moved or left out.

    It needs no finished spec: `body_of` looks up a definition, and `has_range` is like the function of this name.
    """

    def __init__(self, body_of: Callable[[str], ir.Expr], has_range: Callable[[ty.Type], bool]) -> None:
        self._body_of, self._has_range = body_of, has_range
        self._total: dict[str, bool] = {}
        self._defined: dict[int, ir.Expr] = {}  # total expressions by identity, since control paths share their parts

    def is_total(self, *exprs: ir.Expr | None) -> bool:
        """Whether none of the expressions has a partial operation, directly or through definitions.

        A lookup in a map counts as partial if its keys contain integers, since a key may be out of range.
        """
        todo, seen = [expr for expr in exprs if expr is not None], {}
        while todo:
            here = todo.pop()
            if id(here) not in self._defined and id(here) not in seen:
                if not self.is_total_root(here):
                    return False
                seen[id(here)] = here
                todo += children(here)
        self._defined |= seen
        return True

    def is_total_root(self, expr: ir.Expr) -> bool:
        """Whether the expression is defined if its operands are."""
        match expr:
            case ir.Extreme() | ir.Recur():
                return False
            case ir.Divide(right=divisor):
                return isinstance(divisor, ir.Const) and divisor.value > 0
            case ir.At() | ir.WithAt():
                return isinstance(expr.operand.type, ty.Map) and not self._has_range(expr.operand.type.key)
            case ir.Call():
                if expr.name not in self._total:
                    self._total[expr.name] = self.is_total(self._body_of(expr.name))
                return self._total[expr.name]
            case _:
                return _ALWAYS_DEFINED.has_root(expr)


class Analysis(Totality):
    """Analyses of the expressions of one spec. Caches results for its definitions."""

    def __init__(self, spec: ir.Spec) -> None:
        self.spec = spec
        self.definitions = {definition.name: definition for definition in spec.definitions}
        self.variables = frozenset(variable.name for variable in spec.variables)
        self._reads: dict[str, frozenset[str]] = {}
        super().__init__(self.body_of, partial(has_range, spec=spec))

    @cached_property
    def expansion(self) -> ExpandedSizes:
        return ExpandedSizes(self.spec)

    def body_of(self, definition: str) -> ir.Expr:
        return self.definitions[definition].body

    def variables_read(self, expr: ir.Expr) -> frozenset[str]:
        """The state variables, without constants, on which the value may depend, directly or through definitions."""
        found: set[str] = set()
        for part in subterms(expr):
            if isinstance(part, ir.Read):
                found.add(part.name)
            elif isinstance(part, ir.Call):
                found |= self.definition_reads(part.name)
        return self.variables & found

    def definition_reads(self, name: str) -> frozenset[str]:
        """The state variables that a definition's body reads."""
        if name not in self._reads:
            self._reads[name] = self.variables_read(self.definitions[name].body)
        return self._reads[name]

    def unfold_call(self, call: ir.Call) -> ir.Expr:
        """The body of the definition with these arguments, and new uids for bound names.

        Raises SpecError if the call is too large to expand.
        """
        self.expansion.check_expandable(call)
        definition = self.definitions[call.name]
        values = {b.uid: argument for b, argument in zip(definition.parameters, call.arguments, strict=True)}
        return substitute(with_fresh_uids(definition.body), values)

    def is_arithmetic(self, name: str) -> bool:
        """Whether a definition computes an integer from integers and constants."""
        definition = self.definitions[name]
        types = {ty.erase_ranges(definition.type), *(ty.erase_ranges(each.type) for each in definition.parameters)}
        return bool(definition.parameters) and types == {ty.Int()} and not self.definition_reads(name)

    def inline_calls(self, expr: ir.Expr, is_kept: Callable[[str], bool] = lambda _: False) -> ir.Expr:
        """The expression with the calls replaced by the bodies of definitions, except those that are kept."""

        def unfold(e: ir.Expr) -> ir.Expr:
            return (
                self.inline_calls(self.unfold_call(e), is_kept) if isinstance(e, ir.Call) and not is_kept(e.name) else e
            )

        return rewrite_bottom_up(expr, unfold)

    def narrow_subset_binder(self, binder: ir.Binder, where: ir.Expr | None) -> ir.Binder:
        """For `s in Set[T] where s subset e`, a binder that ranges only over the subsets of `e`."""
        match binder, where and next(conjuncts(where)):
            case ir.Binder(type=ty.Set(item), domain=None), ir.Binary("subset", ir.Local() as part, whole) if (
                part.uid == binder.uid and binder.uid not in free_uids(whole) and self.is_total(whole)
            ):
                span = whole.span
                if has_range(item, self.spec):  # `e` can have integers that the type does not have
                    one = ir.Binder("item", item, None, span)
                    whole = replace(build.set_where(one, build.compare(build.use(one), "in", whole)), type=whole.type)
                return replace(binder, domain=ir.Subsets(whole, type=ty.Set(binder.type), span=span))
            case _:
                return binder

    def field_names(self, type_: ty.Type) -> tuple[str, ...]:
        """The names of the fields of a record or message type, in order of layout."""
        assert isinstance(type_, ty.Record | ty.Message)
        return tuple(name for name, _ in ty.fields(self.spec, type_))

    # --- simplification

    def simplify_root(self, expr: ir.Expr) -> ir.Expr:
        """The expression after simplifying its root: access to fields of new values, and operations on constants.

        Does not remove operands that may be undefined.
        """
        match expr:
            case ir.At():
                return self._simplify_lookup(expr)
            case ir.FieldOf():
                return self._simplify_field(expr)
            case ir.Unwrap(operand=ir.Lift() as lifted):
                return lifted.operand
            case ir.Not(operand=ir.Const() as constant):
                return replace(constant, value=not constant.value, span=expr.span)
            case ir.Not(operand=ir.Not() as inner):
                return inner.operand
            case ir.If(condition=ir.Const() as constant):
                return expr.then if constant.value else expr.otherwise
            case ir.And() | ir.Or():
                return _simplify_junction(expr)
            case ir.Binary(operator="==" | "!="):
                return self._simplify_equality(expr)
            case ir.Binary(operator="=>", left=ir.Const() as constant):
                return expr.right if constant.value else replace(constant, value=True, span=expr.span)
            case _:
                return expr

    def _simplify_lookup(self, expr: ir.At) -> ir.Expr:
        """`x[k := e][k]` is `e`. If the keys may be different, the result is an `if`."""
        operand = expr.operand
        if not isinstance(operand, ir.WithAt) or not self.is_total(operand) or not self.is_total(expr.key):
            return expr
        below = self.simplify_root(ir.At(operand.operand, expr.key, type=expr.type, span=expr.span))
        same = self.simplify_root(ir.Binary("==", operand.key, expr.key, type=ty.Bool(), span=expr.span))
        return self.simplify_root(ir.If(same, operand.value, below, type=expr.type, span=expr.span))

    def _simplify_field(self, expr: ir.FieldOf) -> ir.Expr:
        match expr.operand:
            case ir.Construct() as built if self.is_total(built):
                return built.fields[self.field_names(built.type).index(expr.field)]
            case ir.WithField() as changed if self.is_total(changed):
                if changed.field == expr.field:
                    return changed.value
                return self.simplify_root(replace(expr, operand=changed.operand))
            case ir.If() as choice if self.is_total(choice):
                then = self.simplify_root(replace(expr, operand=choice.then))
                otherwise = self.simplify_root(replace(expr, operand=choice.otherwise))
                return replace(choice, then=then, otherwise=otherwise, type=expr.type)
            case _:
                return expr

    def _simplify_equality(self, expr: ir.Binary) -> ir.Expr:
        """Simplifies a comparison of identical expressions or of two constants."""
        positive = expr.operator == "=="
        left, right = expr.left, expr.right
        if left == right and self.is_total(left):
            return ir.Const(positive, type=expr.type, span=expr.span)
        if _are_evidently_different(left, right):
            return ir.Const(not positive, type=expr.type, span=expr.span)
        if isinstance(left, ir.Lift) and isinstance(right, ir.Lift):
            return self.simplify_root(replace(expr, left=left.operand, right=right.operand))
        return expr


def has_assertions(spec: ir.Spec) -> bool:
    """Whether a step has an `assert` that is not a lemma."""
    return any(
        isinstance(part, ir.Let) and ir.is_assertion(part.value) for part in walk_with_callees(spec, spec.actions)
    )


def conjuncts(expr: ir.Expr) -> Iterator[ir.Expr]:
    """The parts of a conjunction, from left to right."""
    if isinstance(expr, ir.And):
        for item in expr.items:
            yield from conjuncts(item)
    else:
        yield expr


def _simplify_junction(expr: ir.And | ir.Or) -> ir.Expr:
    """Removes neutral constants, and all items after a constant that decides the result."""
    neutral = isinstance(expr, ir.And)
    kept: list[ir.Expr] = []
    for item in expr.items:
        if isinstance(item, ir.Const):
            if bool(item.value) is neutral:
                continue
            return replace(expr, items=(*kept, item)) if kept else item
        kept.append(item)
    if not kept:
        return ir.Const(neutral, type=expr.type, span=expr.span)
    return kept[0] if len(kept) == 1 else replace(expr, items=tuple(kept))


def _are_evidently_different(left: ir.Expr, right: ir.Expr) -> bool:
    match left, right:
        case (ir.Const(), ir.Const()):
            return left.value != right.value
        case (ir.NoneValue(), ir.Lift(operand=ir.Const() | ir.Local())) | (
            ir.Lift(operand=ir.Const() | ir.Local()),
            ir.NoneValue(),
        ):
            return True
        case _:
            return False


def has_range(type_: ty.Type, spec: ir.Spec) -> bool:
    """Whether the type contains a range, so that an assigned value can be out of range."""
    parts = ty.component_types(type_, spec)
    values = parts[1:] if isinstance(type_, ty.Map | ty.Seq) else parts  # without keys and positions
    is_limited = isinstance(type_, ty.Range) or ty.is_unbounded_sequence(type_)
    return is_limited or any(has_range(part, spec) for part in values)
