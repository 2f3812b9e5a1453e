"""Model-guided instantiation. Proofs use it only for hard obligations, so this check gives it all of them."""

from collections.abc import Iterator
from contextlib import closing

from quorate.prove.failures.counterexample import confirm_counterexample
from quorate.prove.planning.obligations import Obligation
from quorate.prove.prove import build_full_plan
from quorate.prove.solver.budget import seconds_to_steps
from quorate.prove.solver.finite_scope import FiniteCheck, FiniteModel, uniform_scope
from quorate.prove.solver.phases import Query
from quorate.prove.solver.profile import Profile
from quorate.prove.solver.queries import ObligationWork, QuerySession, QueryWriter

from tests.fuzz.case import Case, Finding

QUERY = Query("instances", "all", 0.05)


def answers(case: Case) -> Iterator[tuple[Obligation, bool, bool]]:
    """Each obligation, whether instances prove it, and whether it has a counterexample."""
    plan, limit = build_full_plan(case.spec), seconds_to_steps(QUERY.seconds)
    with closing(FiniteCheck(uniform_scope(plan, 2), 1.0)) as check:
        session = QuerySession(QueryWriter(plan, Profile()), check.child)
        for o in (o.unguided or o for o in plan.obligations if not o.decided):
            model = check.decide(o.facts, o.goal, smallest=False)
            is_false = (
                isinstance(model, FiniteModel) and confirm_counterexample(plan, o, model, check.grounder) is not None
            )
            yield o, session.prove_from_facts(ObligationWork(o, limit), o.facts, QUERY, limit) is not None, is_false


def instances_prove_nothing_false(case: Case) -> Finding | None:
    for o, is_proved, is_false in answers(case):
        if is_proved and is_false:
            return Finding("", o.kind, f"`{o.name}` is proved by instances, but has a counterexample")
    return None
