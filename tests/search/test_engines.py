"""The choice of an engine, and the wording of its verdict, follow from what it preserves and accepts."""

from dataclasses import replace

import pytest
import quorate
from quorate.check.engines import LimitReached, Refusal, Stage, StageName, automatic_engine, engine
from quorate.search.answer import End
from quorate.search.capabilities import Preserves, Unavailable
from quorate.search.interpreted.reference import INTERPRETER, interpreter_up_to
from quorate.search.options import Options
from quorate.support.work import TooCostly
from quorate.verdict import Outcome, Status
from quorate.verdict.check import unchecked

from tests.edits import replaced
from tests.native.agreeing import question_of
from tests.search.exploring import first, result, spec_of, verdict_of

COUNTER = """
state x: 0..2 = 0
action up
    require x < 2
    x := x + 1
invariant Low
    x < 2 or x == 2
"""
NEEDS = {
    Preserves.COUNTS: "instance i\n    allow deadlock\n    expect states 3\n",
    Preserves.SHORTEST_RUNS: (
        "invariant Zero\n    x == 0\ninstance i\n    allow deadlock\n    expect violated Zero after 2 steps\n"
    ),
    Preserves.DEADLOCKS: "",
    Preserves.FAIRNESS: "liveness Done\n    eventually x == 2\ninstance i\n    allow deadlock\n",
}


def first_of(*engines):
    return automatic_engine(stages=[Stage(StageName.COMPILED, each) for each in engines])


def without(lost):
    return replace(INTERPRETER, name="partial", preserves=~lost)


@pytest.mark.parametrize("needed", NEEDS)
@pytest.mark.parametrize("lost", NEEDS)
def test_an_engine_is_passed_over_only_if_it_loses_what_is_needed(needed, lost):
    verdict = verdict_of(COUNTER + NEEDS[needed], engine=first_of(without(lost), INTERPRETER))
    assert verdict.engine == ("interpreter" if lost is needed else "partial")


def test_a_verdict_claims_nothing_that_its_engine_loses():
    counts, runs, deadlocks, fairness = (verdict_of(COUNTER + NEEDS[lost], engine=without(lost)) for lost in NEEDS)
    assert (counts.expectations[0].met, counts.outcome) == (None, Outcome.UNKNOWN)
    assert [(e.met, e.found) for e in runs.expectations] == [(False, "violated after 1 steps")]
    assert [p.name for p in deadlocks.properties] == ["Low"]
    assert [each.item.name for each in unchecked(deadlocks)] == ["Deadlock"]
    assert (result(fairness, "Done").status, fairness.outcome) == (Status.UNKNOWN, Outcome.UNKNOWN)
    assert result(fairness, "Done").message == "not checked: the engine `partial` does not check liveness"


def test_a_choice_never_takes_over_claims_of_the_engines_that_it_did_not_choose():
    verdict = verdict_of(COUNTER + "instance i\n", engine=first_of(without(Preserves.DEADLOCKS)))
    assert [p.name for p in verdict.properties] == ["Low"] and unchecked(verdict)[0].item.name == "Deadlock"


def raising(error):
    def explore(*_):
        raise error

    return replace(INTERPRETER, explore=explore)


def test_a_stage_has_an_answer_or_reaches_its_limit_or_refuses():
    spec = spec_of(
        replaced(COUNTER, ("0..2", "0..99"), ("require x < 2", "require x < 99"), ("x == 2", "x >= 2"))
        + "instance i\n    allow deadlock\n"
    )
    problem = question_of(spec, first(spec), Options())

    def search(name, by, **options):
        return Stage(name, by).search(problem, Options(**options), None)

    assert search(StageName.TRIAL, INTERPRETER).end is End.COMPLETE
    assert isinstance(search(StageName.TRIAL, interpreter_up_to(9)), LimitReached)
    assert isinstance(search(StageName.TRIAL, raising(TooCostly())), LimitReached)
    assert search(StageName.TRIAL, INTERPRETER, states=9).end is End.STATES
    assert search(StageName.INTERPRETER, interpreter_up_to(9)).end is End.STATES
    assert search(StageName.COMPILED, raising(Unavailable("why"))) == Refusal("why")


@pytest.mark.parametrize(("trial", "boundaries"), [(INTERPRETER, 0), (raising(TooCostly()), 1)])
def test_the_boundary_comes_only_if_the_brief_stages_have_no_answer(trial, boundaries):
    seen, stages = [], [Stage(StageName.TRIAL, trial), Stage(StageName.COMPILED, INTERPRETER)]
    verdict = verdict_of(COUNTER + "instance i\n    allow deadlock\n", engine=automatic_engine(seen.append, stages))
    assert (len(seen), verdict.census.states, verdict.notes) == (boundaries, 3, ())


# --- symmetry reduction is used, or the verdict says why not ------------------------------------------

LAMPS = """
sort Node
constant broken: Set[Node]
state lit: Set[Node] = {}
action light(n in Node)
    require n not in broken
    lit := lit union {n}
invariant Whole
    lit intersect broken == {}
instance i
    allow deadlock
"""
THREE = LAMPS + "    Node = 3\n    broken = {}\n"


@pytest.mark.compiler
@pytest.mark.parametrize(("symmetry", "states"), [(True, 4), (None, 8), (False, 8)])
def test_a_small_instance_is_reduced_if_that_is_asked_for(symmetry, states):
    verdict = quorate.loads("spec Lamps\n" + THREE).check(symmetry=symmetry)
    assert (verdict.census.states, verdict.notes) == (states, ())


@pytest.mark.compiler
@pytest.mark.parametrize(
    ("name", "text", "reason"),
    [
        ("auto", THREE + "    expect states 8\n", ": `expect states` is the number of states without it"),
        ("interpreter", THREE, ": the engine `interpreter` does not support it"),
        ("auto", COUNTER + "instance i\n    allow deadlock\n", ": no sort with several elements"),
        ("auto", LAMPS + "    Node = 2\n    broken = {n0}\n", " for `Node`: every renaming changes `broken`"),
        ("plain", LAMPS + "    Node = 4\n    broken = 1 of Node\n", " for `Node`: a renaming must keep each possible"),
        ("auto", LAMPS + "    Node = 8\n    broken = {n0}\n", " for `Node`: it supports at most 7 elements of a sort"),
    ],
)
def test_the_verdict_says_why_symmetry_reduction_is_not_used(name, text, reason):
    asked, default = (verdict_of(text, engine=engine(name), symmetry=symmetry) for symmetry in (True, None))
    assert asked.outcome is Outcome.PASSED and asked.census == default.census and not asked.census.symmetry
    assert len(asked.notes) == 1 and asked.notes[0].startswith(f"symmetry reduction is not used{reason}")
    assert default.notes == ()


@pytest.mark.compiler
def test_the_api_accepts_hash_compaction():
    verdict = quorate.loads("spec Lamps\n" + THREE).check(engine="plain", hash_compact=True, symmetry=False)
    assert verdict.census.states == 8
    assert verdict.notes[0].endswith(f"the expected number of missed states is {8 * 7 / 2 / 2**64:.1g}")
