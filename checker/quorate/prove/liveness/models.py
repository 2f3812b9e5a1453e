"""Whether the assumptions of a liveness proof can be true if orders have no end. If not, the proof would be vacuous.

A finite structure cannot show this, so a solver looks for one in which these orders are the natural numbers.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from collections.abc import Set as AbstractSet
from dataclasses import replace

from quorate.language import types as ty
from quorate.prove.counting.first_order import SizeRemover, unknown_totals
from quorate.prove.counting.plan import with_counting
from quorate.prove.counting.regions import finite_sort
from quorate.prove.counting.sums import Reach, totals
from quorate.prove.liveness.orders import needing_an_end, without_ends
from quorate.prove.logic import terms as t
from quorate.prove.logic.choices import with_axioms
from quorate.prove.logic.values import NotInLogic
from quorate.prove.planning.assumptions import Assumption, Basis
from quorate.prove.planning.obligations import AssumedEnd, ProofPlan
from quorate.prove.solver.budget import patience, steps
from quorate.prove.solver.process.requests import SolverAnswer
from quorate.prove.solver.process.worker_pool import SolverProcess
from quorate.prove.solver.smtlib import Style, Writer
from quorate.prove.solver.strategies import ENCODINGS

_SECONDS = 0.2  # of work for a structure
_BRIEFLY = 0.02  # for a contradiction with the invariants, which are too many to look for a structure


def for_assumptions(plan: ProofPlan, assumed: Sequence[Assumption]) -> ProofPlan:
    """The plan without the laws of sums, if they would give an assumption a meaning that a structure lacks.

    Raises NotInLogic if an assumption or initial condition has a sum, or `assumed` has a size that is like one.
    """
    vocabulary = plan.vocabulary
    for fact in (*plan.axioms, *plan.initial, *plan.ranges, *assumed):
        unknown = unknown_totals(fact.formula, vocabulary)
        is_like_a_sum = fact in assumed and not all(finite_sort(x.bound, vocabulary) for x in unknown)
        if is_like_a_sum or any(x.op == "sum" for x in totals([fact.formula])):
            raise NotInLogic(f"proofs of liveness do not support the `sum` or `size` in `{fact.name}`")
        if unknown:
            plan = replace(plan, vocabulary=replace(vocabulary, laws_of_sums=False))
    return plan


def assumed_end(plan: ProofPlan, assumed: Sequence[Assumption], child: SolverProcess) -> AssumedEnd | None:
    """Whether the spec's assumptions, its initial states or the `assumed` formulas need a last element."""
    groups = ((*plan.axioms, *plan.initial), (*plan.axioms, *plan.ranges, *assumed))
    doubtful = (facts for facts in groups if any(_sees_all(plan, fact) for fact in facts))
    answers = {_answer(plan, facts, child, _SECONDS)["answer"] for facts in doubtful}
    if not answers or "unsat" in answers:
        return "certainly" if answers else None
    is_open = answers != {"sat"} or bool(assumed and totals(fact.formula for fact in plan.invariants))
    finite_only = needing_an_end(plan.spec)
    invariants = (fact for fact in plan.invariants if fact.source not in finite_only)
    core = _answer(plan, (*groups[1], *invariants), child, _SECONDS if is_open else _BRIEFLY).get("used", ())
    if any(fact.name in core and _sees_all(plan, fact) for fact in (*plan.axioms, *assumed)):
        return "certainly"
    return "possibly" if is_open else None


def needs_an_end(plan: ProofPlan, facts: Sequence[Assumption], child: SolverProcess) -> bool:
    """Whether the solver shows that the facts are never true without a last element."""
    return any(_sees_all(plan, fact) for fact in facts) and assumed_end(plan, facts, child) == "certainly"


def unknown_counts(plan: ProofPlan, endless: AbstractSet[str]) -> Iterator[str]:
    """The reasons why a structure would say nothing: a solver gets an unknown integer for the size of a set."""
    for fact in (*plan.axioms, *plan.initial, *plan.ranges) if endless else ():
        whole = with_axioms(fact.formula)
        sorts = {v.sort for x in t.subterms(whole) if x.op in t.TOTALS for v in x.bound}
        if orders := [name for name in endless if ty.Order(name) in sorts]:
            sizes = SizeRemover(without_ends(plan, endless).vocabulary, generous=False)
            sizes.without_sizes(whole)
            if sizes.obstacle:
                yield f"a `size` or `sum` in `{fact.name}` may give {min(orders)} an end; proofs {sizes.obstacle}"


def _sees_all(plan: ProofPlan, fact: Assumption) -> bool:
    """Whether the truth of a fact may change when an endless order gets more elements."""
    return any(v.sort in plan.vocabulary.endless for x in t.subterms(with_axioms(fact.formula)) for v in x.bound)


def _answer(plan: ProofPlan, facts: Sequence[Assumption], child: SolverProcess, seconds: float) -> SolverAnswer:
    """The solver's answer, with all that a proof knows about sizes. A structure may still have impossible ones."""
    style, limit = Style("naturals", marks=False, witnesses=False), steps(seconds)

    def ask(style: Style, *more: Assumption) -> SolverAnswer:
        script = Writer(plan.vocabulary, style).script((*facts, *more), t.FALSE)
        return child.ask(ENCODINGS["default solver"].request(script, limit, fresh=True), patience(limit))

    def answers() -> Iterator[SolverAnswer]:
        alone = replace(plan, initial=tuple(facts), invariants=(), transitions=(), obligations=())
        yield ask(style, *(fact for fact in with_counting(alone).axioms if fact.basis is Basis.COUNTING))
        yield ask(replace(style, sizes=True))
        yield ask(replace(style, sums=Reach.PAIRS))
        yield ask(replace(style, sums=Reach.TRIPLES))

    if (plain := ask(style))["answer"] == "unsat" or not totals(fact.formula for fact in facts):
        return plain
    return next((each for each in answers() if each["answer"] == "unsat"), SolverAnswer(answer="unknown"))
