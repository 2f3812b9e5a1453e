"""The sets of a ranking as formulas: which elements leave or enter them in a step."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import cache, partial

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import conjuncts
from quorate.prove.liveness.footprints import Footprint, read_footprint
from quorate.prove.liveness.simplify import simplify_quantifiers
from quorate.prove.logic import terms as t
from quorate.prove.logic.environment import Environment
from quorate.prove.logic.evaluate import SymbolicEvaluator
from quorate.prove.logic.terms import Term
from quorate.support.frozen import frozen


@frozen
class _Condition:
    """One of the conditions for an element to be in a set, and what it reads."""

    reads: Footprint
    holds: Callable[[Environment], Term]


class RankingSetFormulas:
    """Formulas about sets of tuples. `writes` is the footprint of a step: only that can differ after it."""

    def __init__(self, e: SymbolicEvaluator) -> None:
        self.e = e
        self._membership_conditions = cache(self._find_conditions)

    def read_variables(self, each: ir.RankingSet) -> frozenset[str]:
        """The variables on which the set depends."""
        parts = filter(None, (each.where, *(b.domain for b in each.binders)))
        return frozenset[str]().union(*map(self.e.analysis.variables_read, parts))

    def footprint(self, each: ir.RankingSet) -> Footprint:
        return frozenset().union(*(condition.reads for condition in self._membership_conditions(each)))

    def contains(self, each: ir.RankingSet, env: Environment) -> Term:
        """The formula stating that the set contains the elements that `env` binds."""
        return t.and_(*(condition.holds(env) for condition in self._membership_conditions(each)))

    def loses_element_formula(
        self, each: ir.RankingSet, before: Environment, after: Environment, writes: Footprint
    ) -> Term:
        """The formula stating that an element of the set in one state is not in it in another."""
        conditions = self._membership_conditions(each)
        changed = [condition for condition in conditions if not condition.reads.isdisjoint(writes)]

        def lost(inner: Environment) -> Term:
            later = replace(inner, state=after.state)
            still = t.and_(*(condition.holds(later) for condition in changed))
            return t.and_(*(condition.holds(inner) for condition in conditions), t.not_(still))

        return simplify_quantifiers(self._exists(each.binders, before, lost)) if changed else t.FALSE

    def _exists(self, binders: Sequence[ir.Binder], env: Environment, body: Callable[[Environment], Term]) -> Term:
        """The formula stating that `body` is true for some values of the types of the names.

        It also has the cases in which a name is at an end of its interval. They imply the general case, so the meaning
        is the same. But a number that leaves an interval is often an end, and the solver does not guess a sum.
        """
        if not binders:
            return body(env)
        first, rest = binders[0], partial(self._exists, binders[1:], body=body)
        ends = (first.domain.low, first.domain.high) if isinstance(first.domain, ir.Interval) else ()
        cases = [rest(env.bind(first.uid, self.e.value(end, env))) for end in ends]
        return t.or_(*cases, self.e.quantify_over("exists", [unrestricted_binder(first)], env, rest))

    def _find_conditions(self, each: ir.RankingSet) -> list[_Condition]:
        def reads(expr: ir.Expr | None) -> Footprint:
            return read_footprint(self.e.analysis, [expr and self.e.analysis.inline_calls(expr)])

        found = [_Condition(reads(b.domain), partial(self.in_domain_formula, b)) for b in each.binders]
        parts = () if each.where is None else conjuncts(each.where)
        return [*found, *(_Condition(reads(part), partial(self.e.truth, part)) for part in parts)]

    def in_domain_formula(self, binder: ir.Binder, env: Environment) -> Term:
        """The formula stating that the value of a name is in its domain."""
        return self.e.member(binder, env.locals[binder.uid], env)


def unrestricted_binder(binder: ir.Binder) -> ir.Binder:
    """The name with any value of its type."""
    return replace(binder, type=ty.erase_ranges(binder.type), domain=None)
