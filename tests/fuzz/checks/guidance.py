"""Hints: an obligation that is proved with them has no counterexample without them."""

from contextlib import closing

from quorate.prove.failures.counterexample import confirm_counterexample
from quorate.prove.prove import build_full_plan
from quorate.prove.solver.budget import seconds_to_steps
from quorate.prove.solver.finite_scope import FiniteCheck, FiniteModel, uniform_scope
from quorate.prove.solver.phases import Query
from quorate.prove.solver.profile import Profile
from quorate.prove.solver.queries import ObligationWork, QuerySession, QueryWriter

from tests.fuzz.case import Case, Finding

QUERIES = [Query(encoding, "all", 0.02) for encoding in ("marks", "more triggers", "plain")]


def hints_prove_nothing_false(case: Case) -> Finding | None:
    plan = build_full_plan(case.spec)
    with closing(FiniteCheck(uniform_scope(plan, 2), 1.0)) as check:
        session = QuerySession(QueryWriter(plan, Profile()), check.child)
        for o in plan.obligations:
            if o.unguided is None:
                case.skip("an obligation has no hints")
                continue
            model = check.decide(o.unguided.facts, o.unguided.goal, smallest=False)
            is_false = (
                isinstance(model, FiniteModel)
                and confirm_counterexample(plan, o.unguided, model, check.grounder) is not None
            )
            if is_false and session.first_proof(ObligationWork(o, seconds_to_steps(0.1)), QUERIES) is not None:
                return Finding("", o.kind, f"`{o.name}` is proved with its hints, but has a counterexample")
    return None
