"""A stuck state and the first levels of a graph show real violations of liveness, and clear nothing."""

from dataclasses import replace
from random import Random

import pytest
from quorate.check import engines
from quorate.search.answer import End
from quorate.search.engine import empty_answer
from quorate.search.interpreted.reference import INTERPRETER
from quorate.search.liveness import unfinished
from quorate.search.progress import Growth, Progress
from quorate.support.budget import Stopped
from quorate.verdict import Assurance, Status

from tests.catalogue import THOROUGH
from tests.edits import replaced
from tests.search.exploring import result, verdict_of
from tests.search.random_liveness import random_spec

pytestmark = pytest.mark.slow

COUNTER = """
state n: 0..200 = 0
state jammed: Bool = false
state spin: Bool = false
action count
    fair
    require n < 200 and not jammed
    n := n + 1
action jam
    require n == 20
    jammed := true
liveness Ends
    eventually n == 200
instance small
    allow deadlock
"""
_ENDS = "eventually n == 200"
_NO_JAM = "require n == 20", "require false"
_LOOP = "action jam", "action turn\n    fair\n    require jammed\n    spin := not spin\naction jam"
_CUT = "allow deadlock", "allow deadlock\n    constraint n < 40"


def _explore_as_large(problem, options, progress):
    plain = replace(problem, if_large=None)
    search = lambda each: INTERPRETER.explore(each, options, progress)  # noqa: E731
    return problem.if_large(plain, search) if problem.if_large else search(plain)


LARGE = replace(INTERPRETER, explore=_explore_as_large, first_runs=engines.EVALUATOR.first_runs)


@pytest.mark.parametrize("claim", [_ENDS, f"always {_ENDS}", "eventually always n > 25", "n > 3 leads to n == 200"])
def test_a_stuck_state_ends_the_search(claim):
    verdict = verdict_of(replaced(COUNTER, (_ENDS, claim)), LARGE)
    assert (verdict.assurance, result(verdict, "Ends").trace.loop_from) == (Assurance.VIOLATED, 21)
    assert verdict.census.states < 30


@pytest.mark.parametrize(
    "edits",
    [
        [(_ENDS, "eventually n == 3")],
        [(_ENDS, f"assuming not jammed\n    {_ENDS}")],
        [_NO_JAM, _CUT],
        [_NO_JAM, ("action count", "timeout count"), ("allow deadlock", "allow deadlock\n    timeouts <= 5")],
    ],
    ids=["reached before", "assumed", "constraint", "limit"],
)
def test_a_state_that_shows_no_violation_changes_nothing(edits):
    text = replaced(COUNTER, *edits)
    verdict, whole = verdict_of(text, LARGE), verdict_of(text)
    assert not verdict.violations and (verdict.properties, verdict.census) == (whole.properties, whole.census)


@pytest.mark.compiler
@pytest.mark.parametrize(
    ("edits", "depth", "status"),
    [
        ([], 21, Status.VIOLATED),
        ([], 20, Status.UNKNOWN),
        ([_LOOP], 23, Status.VIOLATED),
        ([_NO_JAM], 50, Status.UNKNOWN),
    ],
)
def test_a_limit_gets_a_test_in_which_the_last_states_do_not_stop(edits, depth, status):
    engine = replace(LARGE, explore=INTERPRETER.explore)
    assert result(verdict_of(replaced(COUNTER, *edits), engine, depth=depth), "Ends").status is status


@pytest.mark.compiler
def test_a_loop_in_the_first_levels_ends_a_long_search():
    def explore(problem, options, progress):
        states = unfinished.SHARE * unfinished.FIRST_TEST_STATES
        progress(Progress(states - 1, 0, 0, 0, 0.0, growth=Growth((), 0.0, 0)))
        with pytest.raises(Stopped, check=lambda stop: stop.limit == "superseded"):
            progress(Progress(states, 0, 0, 0, 0.0, growth=Growth((), 0.0, 0)))
        return empty_answer(problem, End.SUPERSEDED)

    verdict = verdict_of(replaced(COUNTER, _LOOP), replace(LARGE, explore=explore))
    assert (verdict.assurance, verdict.cut, result(verdict, "Ends").status) == (Assurance.VIOLATED, "", Status.VIOLATED)


@pytest.mark.costly
@pytest.mark.compiler
def test_the_tests_find_only_violations_that_the_whole_graph_has():
    early = 0
    for seed in range(1000 if THOROUGH else 10):
        text = random_spec(Random(seed)).removeprefix("spec Random\n")
        whole = {each.name for each in verdict_of(text, stop_at_first=False).violations}
        stopped, bounded = verdict_of(text, LARGE), verdict_of(text, LARGE, depth=2, stop_at_first=False)
        assert {each.name for each in (*stopped.violations, *bounded.violations)} <= whole, seed
        assert bool(stopped.violations) is bool(whole), seed
        early += bool(stopped.census.frontier and any(each.kind == "liveness" for each in stopped.violations))
    assert early
