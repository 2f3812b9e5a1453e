"""Advice for a ranking that is not proved: a reachable state in which it fails, so that no lemma can help."""

from contextlib import suppress

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter, State
from quorate.interpret.reads import bindings
from quorate.language import ir
from quorate.language.passes.pipelines import prepare_for_stepping
from quorate.prove.liveness.claim import LivenessClaim, claims_of
from quorate.prove.liveness.counterexample import RankingInState
from quorate.prove.liveness.samples import sample_reachable_states
from quorate.search.liveness.fair_steps import Enabled
from quorate.source import SpecError
from quorate.support.budget import Budget

_CHECKED_STATES = 500  # of each instance


def find_ranking_flaw(spec: ir.Spec, property_: ir.Liveness, seconds: float) -> str:
    """A sentence about a reachable state or step in which the ranking fails. Empty if none is found in time."""
    budget = Budget(seconds)
    for claim in claims_of(spec, property_.name).values() if seconds > 0 else ():
        for decl in (each for each in spec.instances if each.only is None or property_.name in each.only):
            with suppress(SpecError, EvaluationError), budget.suppress_own_stop():  # `check` reports these errors
                interpreter = Interpreter(instantiate(prepare_for_stepping(spec, decl), decl))
                if flaw := _find_flaw(claim, interpreter, budget):
                    return (
                        f"in a reachable state of the instance {decl.name}, {flaw}, so a lemma cannot repair the proof"
                    )
    return ""


def _find_flaw(claim: LivenessClaim, interpreter: Interpreter, budget: Budget) -> str:
    states = dict(sample_reachable_states(interpreter, _CHECKED_STATES, budget.check))
    for names in bindings(interpreter, claim.clause.binders, next(iter(states)), {}) if states else ():
        ranking = RankingInState(claim, interpreter, names)
        for state, enabled in states.items():
            budget.check()
            if flaw := _describe_flaw(ranking, state, enabled):
                return flaw
    return ""


def _describe_flaw(ranking: RankingInState, state: State, enabled: Enabled) -> str:
    claim = ranking.claim
    if not ranking.is_goal_pending(state) or not ranking.satisfies_assumptions(state):
        return ""
    for taken, _ in enabled.steps:
        action = ranking.interpreter.spec.actions[taken.action].qualified
        is_ranked = action not in claim.liveness.excluded and not ranking.is_true(claim.clause.goal, taken.state)
        is_ranked = is_ranked and ranking.satisfies_assumptions(taken.state)
        if is_ranked and (growth := ranking.explain_growth(state, taken.state)) is not None:
            return f"`{action}` makes `{' '.join(growth.text.removesuffix(' grows').split())}` larger"
    if claim.ranking.strong is None and not enabled.cut and not ranking.helpful_steps(state):
        return "no fair step always makes the ranking smaller"
    return ""
