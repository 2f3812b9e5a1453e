"""Upper limits that the assumptions of a spec put on the size of a sort or an order.

A finite scope cannot show such a limit, because a larger one may satisfy the assumptions again. So each is proved.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import closing
from itertools import combinations

from quorate.language import types as ty
from quorate.prove.counting.first_order import unknown_totals
from quorate.prove.counting.sums import totals
from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import LogicVariable
from quorate.prove.logic.terms import Term
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.planning.obligations import ProofPlan
from quorate.prove.solver.budget import patience, steps
from quorate.prove.solver.process.worker_pool import SolverProcess
from quorate.prove.solver.smtlib import Writer
from quorate.prove.solver.strategies import ENCODINGS

_SECONDS = 0.2  # of work for each limit


def size_limits(plan: ProofPlan, facts: Sequence[Assumption]) -> Iterator[tuple[str, int]]:
    """The sorts and orders of which the facts allow at most one or two elements, each with that number."""
    sorts: list[ty.Sort | ty.Order] = [ty.Sort(s.name) for s in plan.spec.sorts if not s.single]
    sorts += [ty.Order(o.name) for o in plan.spec.orders]
    with closing(SolverProcess()) as child:
        for sort in sorts:
            if _follows(child, plan, facts, _at_most(sort, 2)):
                yield sort.name, 1 if _follows(child, plan, facts, _at_most(sort, 1)) else 2


def are_refuted(plan: ProofPlan, facts: Sequence[Assumption]) -> bool:
    """Whether the solver shows that the facts allow no size at all."""
    with closing(SolverProcess()) as child:
        return _follows(child, plan, facts, t.FALSE)


def has_sum(plan: ProofPlan, fact: Assumption) -> bool:
    """Whether the fact has a sum, or counts integers like one. In a finite scope, it can have very many results."""
    return any(x.op == "sum" for x in totals([fact.formula])) or exceeds_scopes(plan, fact)


def exceeds_scopes(plan: ProofPlan, fact: Assumption) -> bool:
    """Whether the fact needs a total over integers, of which a finite scope may lack some terms."""
    over_integers = any(v.sort == t.INT for x in totals([fact.formula]) for v in x.bound)
    return over_integers and bool(unknown_totals(fact.formula, plan.vocabulary))


def _at_most(sort: ty.Sort | ty.Order, most: int) -> Term:
    """The limit in terms of elements, or of `size`. The two are equivalent, but not for the solver."""
    elements = [t.var(LogicVariable("a", i), sort) for i in range(most + 1)]
    two_are_equal = t.forall(elements, t.or_(*(t.eq(a, b) for a, b in combinations(elements, 2))))
    return t.or_(two_are_equal, t.le(t.built_in("size", sort), t.integer(most)))


def _follows(child: SolverProcess, plan: ProofPlan, facts: Sequence[Assumption], goal: Term) -> bool:
    encoding = ENCODINGS["pairs of sums" if any(has_sum(plan, fact) for fact in facts) else "plain"]
    script = Writer(plan.vocabulary, encoding.style).script(facts, goal)
    limit = steps(_SECONDS)
    return child.ask(encoding.request(script, limit), patience(limit))["answer"] == "unsat"
