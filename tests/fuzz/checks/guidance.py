"""Hints: an obligation that is proved with them has no counterexample without them."""

from __future__ import annotations

from contextlib import closing

from quorate.prove.failures.counterexample import confirmed
from quorate.prove.prove import planned
from quorate.prove.solver.budget import steps
from quorate.prove.solver.finite_scope import FiniteCheck, FiniteModel, scope
from quorate.prove.solver.phases import Query
from quorate.prove.solver.profile import Profile
from quorate.prove.solver.queries import ObligationWork, QuerySession, QueryWriter

from tests.fuzz.case import Case, Finding

QUERIES = [Query(encoding, "all", 0.02) for encoding in ("marks", "more triggers", "plain")]


def hints_prove_nothing_false(case: Case) -> Finding | None:
    plan = planned(case.spec)
    with closing(FiniteCheck(scope(plan, 2), 1.0)) as check:
        session = QuerySession(QueryWriter(plan, Profile()), check.child)
        for o in plan.obligations:
            if o.unguided is None:
                case.skip("an obligation has no hints")
                continue
            model = check.decide(o.unguided.facts, o.unguided.goal, smallest=False)
            is_false = isinstance(model, FiniteModel) and confirmed(plan, o.unguided, model, check.grounder) is not None
            if is_false and session.first_proof(ObligationWork(o, steps(0.1)), QUERIES) is not None:
                return Finding("", o.kind, f"`{o.name}` is proved with its hints, but has a counterexample")
    return None
