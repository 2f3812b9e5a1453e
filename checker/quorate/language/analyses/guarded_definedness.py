"""Expressions that are always defined, because a test protects each use of an option: `x != none and x.term > t`.

Unlike the parts of a total expression, these parts are not defined alone. So they must stay in their order.
"""

from collections.abc import Sequence

from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.language.traverse import binders, children, free_uids

type Options = frozenset[ir.Expr]
"""Options that are known to have a value."""


class GuardedDefinedness:
    """Decides whether expressions of one spec are always defined. Caches results for its definitions."""

    def __init__(self, analysis: Analysis) -> None:
        self._analysis = analysis
        self._definitions: dict[str, bool] = {}

    def is_defined(self, expr: ir.Expr, known: Options = frozenset()) -> bool:
        """Whether the expression has a value in all states in which the `known` options have one."""
        if self._analysis.is_total(expr):
            return True
        bound = {binder.uid for binder in binders(expr)}  # a copy of an expression can bind the same names again
        known = frozenset(option for option in known if bound.isdisjoint(free_uids(option)))
        match expr:
            case ir.Unwrap(operand=option):
                return option in known and self.is_defined(option, known)
            case ir.And(items=items) | ir.Or(items=items):
                return self._are_defined_in_order(items, known, goes_on=isinstance(expr, ir.And))
            case ir.Binary(operator="=>", left=left, right=right):
                return self._are_defined_in_order((left, right), known, goes_on=True)
            case ir.If(condition=test, then=then, otherwise=otherwise):
                branches = ((then, True), (otherwise, False))
                return all(
                    self._are_defined_in_order((test, branch), known, goes_on=outcome) for branch, outcome in branches
                )
            case ir.Quantified(where=where, body=body) | ir.SetOf(where=where, item=body):
                domains = (binder.domain for binder in expr.binders if binder.domain is not None)
                inside = (body,) if where is None else (where, body)
                return all(self.is_defined(d, known) for d in domains) and self._are_defined_in_order(
                    inside, known, goes_on=True
                )
            case ir.Call(name=name, arguments=arguments):
                if name not in self._definitions:
                    self._definitions[name] = self.is_defined(self._analysis.definitions[name].body)
                return self._definitions[name] and all(self.is_defined(each, known) for each in arguments)
            case ir.Old(operand=operand):  # the tests were about another state
                return self.is_defined(operand)
            case _:
                return self._analysis.is_total_root(expr) and all(
                    self.is_defined(each, known) for each in children(expr)
                )

    def _are_defined_in_order(self, items: Sequence[ir.Expr], known: Options, *, goes_on: bool) -> bool:
        """Whether all items are defined, if each is evaluated only after the earlier ones had the value `goes_on`."""
        for item in items:
            if not self.is_defined(item, known):
                return False
            known |= _options_with_value(item, goes_on)
        return True


def _options_with_value(test: ir.Expr, outcome: bool) -> Options:
    """The options that have a value if the test has this outcome."""
    match test:
        case ir.Not(operand=operand):
            return _options_with_value(operand, not outcome)
        case ir.And(items=items) | ir.Or(items=items) if outcome is isinstance(test, ir.And):
            return frozenset().union(*(_options_with_value(item, outcome) for item in items))
        case ir.Binary("==" | "!=" as operator, option, ir.NoneValue()) | ir.Binary(
            "==" | "!=" as operator, ir.NoneValue(), option
        ) if outcome is (operator == "!="):
            return frozenset((option,))
        case _:
            return frozenset()
