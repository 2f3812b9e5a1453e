"""The selection of clauses, on a search whose pool is given."""

from contextlib import closing
from unittest import mock

from quorate.infer.clauses.conjectures import Conjecture
from quorate.infer.search import scopes
from quorate.infer.search.fallbacks import Fallbacks
from quorate.infer.search.goals import Goals
from quorate.infer.search.strengthening import AttemptLimits, StrengtheningSearch
from quorate.prove.prove import build_full_plan
from quorate.prove.solver.finite_scope import uniform_scope

from tests.prove.proving import spec

ALARM = """
spec Alarm
state a: Bool = false
state b: Bool = false
state c: Bool = false
state rings: Bool = false
action swap
    let before = a
    a := b or c
    b := before
action ring
    require a and c
    rings := true
step Silent
    rings == old(rings)
"""


def search_for(text):
    return closing(StrengtheningSearch(Goals(build_full_plan(spec(text))), mock.Mock, lambda _: None))


def test_clauses_that_only_need_each_other_are_removed_together():
    formulas = spec(ALARM + "lemma Pool\n    not a\n    not b\n    not c\n").properties[-1].clauses
    with search_for(ALARM) as search:
        Fallbacks(search)
        search.require(o for o in search.goals.plan.obligations if not o.decided)
        search.offer(Conjecture(name, formulas[cost], cost) for cost, name in enumerate("abc"))
        search._dropped = set()  # otherwise the attempt itself reduces the clauses
        assert search.run_attempt(AttemptLimits(0, 1, 1)) is None and len(search.needed_clauses()) == 3
        search.reduce()
        assert [each.key for each in search.needed_clauses()] == ["c"] and search.is_closed


def test_the_proof_of_a_step_property_does_not_name_it_as_a_premise():
    with search_for(ALARM + "invariant Quiet\n    not rings\n") as search:
        fallbacks = Fallbacks(search)
        fallbacks.narrowed |= {("Silent", "ring"), ("Quiet", "ring")}
        assert [each.name for each in fallbacks.additions().proofs] == ["Quiet"]


def test_a_clause_is_bypassed_only_if_later_ones_replace_it():
    text = ALARM.replace("b := before", "b := b and before")
    formulas = spec(text + "lemma Pool\n    not a\n    not b\n    not c\n").properties[-1].clauses
    a, _, c = pool = [Conjecture(name, formulas[cost], cost) for cost, name in enumerate("abc")]
    with search_for(text) as search:
        Fallbacks(search)
        search.require(o for o in search.goals.plan.obligations if not o.decided)
        search.offer(pool)
        search._dropped = set()  # otherwise the attempt itself reduces the clauses
        assert search.run_attempt(AttemptLimits(0, 1, 1)) is None and search.needed_clauses() == pool
        assert not search._try_bypass(c) and search._try_bypass(a) and search.needed_clauses() == [c]


def with_pool(search, *offered):
    Fallbacks(search)
    search.require(o for o in search.goals.plan.obligations if not o.decided)
    search.offer(offered)
    return search


def pool_of(text, *clauses):
    formulas = spec(text + "lemma Pool\n" + "".join(f"    {clause}\n" for clause in clauses)).properties[-1].clauses
    return [Conjecture(clause, formulas[cost], cost) for cost, clause in enumerate(clauses)]


def test_an_inductive_clause_of_the_pool_replaces_a_cheaper_one_without_a_search():
    cheap, inductive = pool_of(ALARM, "not a", "not c")
    source = mock.Mock(work_seconds=1.0, is_shallow=False, **{"derived_exclusions.return_value": ()})
    with closing(StrengtheningSearch(Goals(build_full_plan(spec(ALARM))), lambda: source, lambda _: None)) as search:
        search._try_bypass = lambda _: False
        assert with_pool(search, cheap, inductive).run_attempt(AttemptLimits(0, 1, 1)) is None
        assert search.needed_clauses() == [inductive] and search.counterexamples == 1
    source.search_exclusions.assert_not_called()


def test_a_bypassed_clause_does_not_count_as_a_search_of_the_grammar():
    first, last = pool_of(ALARM, "not a", "not c")
    source = mock.Mock(work_seconds=0.0, is_shallow=False, **{"derived_exclusions.return_value": ()})
    with closing(StrengtheningSearch(Goals(build_full_plan(spec(ALARM))), lambda: source, lambda _: None)) as search:

        def bypass(clause):
            search.reject([clause])
            return True

        causes = [last, first]

        def add_cause(solver, *_):
            search.pools.add(solver, [causes.pop()])
            return True

        search._try_bypass, search.pools.add_causes = bypass, add_cause
        assert with_pool(search).run_attempt(AttemptLimits(0, 1, 1, uses_causes=True)) is None
        assert search.needed_clauses() == [last] and search.counterexamples == 3


def test_a_separate_attempt_that_fails_leaves_the_earlier_choices():
    (clause,) = pool_of(ALARM, "not c")
    with search_for(ALARM) as search:
        assert with_pool(search, clause).run_attempt(AttemptLimits(0, 1, 1)) is None
        search._state_to_exclude = lambda *_: None
        assert search.run_separate_attempt(AttemptLimits(0, 1, 1)) is not None
        assert search.needed_clauses() == [clause] and search.is_closed


def test_a_time_limit_can_end_the_grounding_of_a_goal(monkeypatch):
    monkeypatch.setattr(scopes, "_SLICE_SECONDS", 1e-6)
    goals, calls = Goals(plan := build_full_plan(spec(ALARM))), []
    (goal,) = (goals.obligation_goal(o) for o in plan.obligations if o.action == "ring")
    with closing(scopes.ScopeSolver(goals, uniform_scope(plan, 2), calls.append)) as solver:
        assert solver.follows(goal, []) is False
    assert set(calls) == {goal}
