"""The conditions under which no operation of an expression fails. A guard protects what follows it.

The prover has its own version of this rule, for formulas (`prove.logic.definedness`).
"""

from abc import ABC, abstractmethod
from collections.abc import Iterable, Sequence
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.constructs import groups
from quorate.language.ir import build
from quorate.language.traverse import children, free_uids, substitute, subterms, with_fresh_uids

_STRICT = groups.TOTAL | groups.PARTIAL | groups.CHOOSE | groups.SENT | groups.IN_TRANSIT
"""The operations that evaluate all their operands."""


class Preconditions(ABC):
    """Computes conditions from the `root_conditions` of each operation. Operands that are not evaluated need none."""

    def __init__(self, analysis: Analysis) -> None:
        self.analysis = analysis
        self._failing: dict[str, bool] = {}

    @abstractmethod
    def root_conditions(self, operation: ir.Expr) -> tuple[ir.Expr, ...]:
        """The conditions of the outermost operation alone."""

    @abstractmethod
    def fallback_conditions(self, expr: ir.Expr) -> tuple[ir.Expr, ...]:
        """The conditions of an expression that may fail and has no rule here, such as a recursion or a closure."""

    def may_fail(self, expr: ir.Expr) -> bool:
        """Whether an operation needs a condition, in the expression or in a definition that it uses."""
        return any(
            self.root_conditions(e) or (isinstance(e, ir.Call) and self._may_fail_in(e.name)) for e in subterms(expr)
        )

    def _may_fail_in(self, definition: str) -> bool:
        if definition not in self._failing:
            self._failing[definition] = self.may_fail(self.analysis.body_of(definition))
        return self._failing[definition]

    def conditions(self, expr: ir.Expr) -> tuple[ir.Expr, ...]:
        """Conditions that are all true if no operation fails in the evaluation of the expression."""
        if not self.may_fail(expr):
            return ()
        match expr:
            case ir.And(items=items):
                return self._short_circuit_conditions(items, items)
            case ir.Or(items=items):
                return self._short_circuit_conditions(items, [build.not_(item) for item in items])
            case ir.Binary(operator="=>", left=left, right=right):
                return (*self.conditions(left), *assume_premise(left, self.conditions(right)))
            case ir.If(condition=test, then=then, otherwise=other):
                branches = (
                    *assume_premise(test, self.conditions(then)),
                    *assume_premise(build.not_(test), self.conditions(other)),
                )
                return (*self.conditions(test), *branches)
            case ir.Quantified(_, binders, where, body) | ir.SetOf(binders, where, body):
                return self._loop_conditions(binders, where, body)
            case ir.MapOf(binder=binder, body=body):
                return self._loop_conditions((binder,), None, body)
            case ir.Extreme(binder=binder, where=where, key=key):
                return self._loop_conditions((binder,), where, key)
            case ir.Old(operand=operand):
                return tuple(map(build.old, self.conditions(operand)))
            case ir.Fold():
                return self._fold_conditions(expr)
            case ir.LetIn(binder, value, body):
                inner = self.conditions(body)
                named = (replace(expr, body=c, type=c.type) if binder.uid in free_uids(c) else c for c in inner)
                return (*self.conditions(value), *named)
            case ir.Call(arguments=arguments):
                passed = tuple(c for argument in arguments for c in self.conditions(argument))
                return (*passed, *self.conditions(self.analysis.unfold_call(expr)))
            case _ if _STRICT.has_root(expr):
                return (*(c for child in children(expr) for c in self.conditions(child)), *self.root_conditions(expr))
            case _:
                return self.fallback_conditions(expr)

    def _short_circuit_conditions(self, items: Sequence[ir.Expr], passed: Sequence[ir.Expr]) -> tuple[ir.Expr, ...]:
        """The conditions of items that are evaluated in order, each only if those before it have `passed`."""
        found: list[ir.Expr] = []
        for i, item in enumerate(items):
            conditions = self.conditions(item)
            found += assume_premise(build.all_of(passed[:i]), conditions) if i else conditions
        return tuple(found)

    def _fold_conditions(self, expr: ir.Fold) -> tuple[ir.Expr, ...]:
        """The conditions for each element. There, the accumulator is the fold over the smaller elements."""
        element, accumulator = expr.binders
        conditions = self._loop_conditions((element,), expr.where, expr.body)
        if any(isinstance(e, ir.Old) and accumulator.uid in free_uids(e) for c in conditions for e in subterms(c)):
            return self.fallback_conditions(expr)  # the smaller fold would read the wrong state
        if any(accumulator.uid in free_uids(condition) for condition in conditions):
            copy = with_fresh_uids(expr)
            assert isinstance(copy, ir.Fold)
            smaller = ir.Binary("<", build.use(copy.binders[0]), build.use(element), type=ty.Bool(), span=expr.span)
            so_far = replace(copy, where=build.all_of([smaller, *filter(None, [copy.where])]))
            conditions = tuple(substitute(condition, {accumulator.uid: so_far}) for condition in conditions)
        return (*self.conditions(expr.initial), *conditions)

    def _loop_conditions(
        self, binders: tuple[ir.Binder, ...], where: ir.Expr | None, body: ir.Expr
    ) -> tuple[ir.Expr, ...]:
        first, rest = binders[0], binders[1:]
        domain = () if first.domain is None else self.conditions(first.domain)
        if rest:
            inner = self._loop_conditions(rest, where, body)
        elif where is None:
            inner = self.conditions(body)
        else:
            inner = (*self.conditions(where), *assume_premise(where, self.conditions(body)))
        return (*domain, *(build.quantified("forall", (first,), condition) for condition in inner))


def assume_premise(premise: ir.Expr, conditions: Iterable[ir.Expr]) -> tuple[ir.Expr, ...]:
    """The conditions of something that is evaluated only if the premise is true."""
    return tuple(ir.Binary("=>", premise, c, type=ty.Bool(), span=c.span) for c in conditions)
