"""Whether the assumptions of a liveness proof can be true if orders have no end. If not, the proof would be vacuous.

A finite structure cannot show this, so a solver looks for one in which these orders are the natural numbers.
"""

from __future__ import annotations

from collections.abc import Sequence

from quorate.prove.assumptions import Assumption
from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import Choice
from quorate.prove.obligations import AssumedEnd, ProofPlan
from quorate.prove.solver.budget import patience, steps
from quorate.prove.solver.process.requests import Prove
from quorate.prove.solver.process.worker_pool import Child
from quorate.prove.solver.smtlib import Style, Writer
from quorate.prove.solver.strategies import ENCODINGS

_SECONDS = 0.2  # of work for a structure
_BRIEFLY = 0.02  # for a contradiction with the invariants, which are too many to look for a structure


def assumed_end(plan: ProofPlan, assumed: Sequence[Assumption], child: Child) -> AssumedEnd | None:
    """Whether the spec's assumptions, its initial states or the `assumed` formulas need a last element."""
    groups = ((*plan.axioms, *plan.initial), (*plan.axioms, *plan.ranges, *assumed))
    answers = {_answer(plan, facts, child, _SECONDS) for facts in groups if any(_sees_all(plan, f) for f in facts)}
    if not answers or "unsat" in answers:
        return "certainly" if answers else None
    is_open = answers != {"sat"}
    if _answer(plan, (*groups[1], *plan.invariants), child, _SECONDS if is_open else _BRIEFLY) == "unsat":
        return "certainly"
    return "possibly" if is_open else None


def _sees_all(plan: ProofPlan, fact: Assumption) -> bool:
    """Whether the truth of a fact can change when an endless order gets more elements."""
    endless, parts = plan.vocabulary.endless, t.subterms(fact.formula)
    return bool(endless) and any((x.op == "var" and x.sort in endless) or isinstance(x.name, Choice) for x in parts)


def _answer(plan: ProofPlan, facts: Sequence[Assumption], child: Child, seconds: float) -> str:
    style, limit = Style("naturals", marks=False, witnesses=False), steps(seconds)
    script = Writer(plan.vocabulary, style).script([(f.name, f.formula) for f in facts], t.FALSE)
    request = Prove(
        op="prove",
        declarations=script.declarations,
        assertions=script.assertions,
        options=ENCODINGS["default solver"].options(0),
        simple=False,
        shallow=False,
        thorough=False,
        fresh=True,
        steps=limit,
    )
    return child.ask(request, patience(limit))["answer"]
