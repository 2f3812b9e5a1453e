"""Simulations and graphs of modules run in C, without a thread for each step."""

import threading
from dataclasses import replace

import pytest
from quorate.check.modules import ModuleInstance
from quorate.native.walks.walker import Walks as CompiledWalks
from quorate.search.options import Options
from quorate.search.walks import Walks
from quorate.support.budget import Budget, Stopped
from quorate.tla.direct.check import DirectCheck
from quorate.tla.direct.evaluator import acceleration
from quorate.tla.direct.walks import simulation
from quorate.tla.effects.printing import on_print
from quorate.tla.request import Request
from quorate.verdict import Assurance

from tests.tla.direct.random_modules import random_module
from tests.tla.importing import direct_verdict_of, result_of, written

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

_COUNTER = "VARIABLE x\nInit == x = 0\nNext == x' = x + 1\n"
_WORDS = r"""VARIABLE s
Init == s = <<>>
Add(k) == s' = Append(s, {k})
Drop == s # <<>> /\ s' = Tail(s)
Next == Drop \/ \E k \in 1..4 : Add(k)
Short == Len(s) < 9
-- INVARIANT Short
"""
_ENDLESS_STEP = "VARIABLE x\nInit == x = 0\nNext == (\\A a, b, c \\in 1..9999 : a + b + c > x) /\\ x' = x\n"


def simulate(path, walks, **options):
    return DirectCheck(Request(path)).simulate(walks, Options(**options))


@pytest.fixture
def started_threads(monkeypatch):
    threads, start = [], threading.Thread.start
    monkeypatch.setattr(threading.Thread, "start", lambda self: threads.append(start(self)))
    return threads


@pytest.mark.parametrize(
    ("text", "result", "steps"),
    [
        (_COUNTER + "Inv == x < 5\n-- INVARIANT Inv", "violated", 5),
        (_COUNTER + "Low == x < 5\nP == [][x < 4]_x\n-- PROPERTY P CONSTRAINT Low", "violated", 5),
        (_COUNTER + "Inv == 1 \\div (3 - x) >= 0\n-- INVARIANT Inv", "error", 3),
        (_COUNTER + "Inv == x > 0\nOne == 1\n-- INVARIANT Inv VIEW One", "violated", 0),
        (_COUNTER + 'Inv == TLCGet("level") < 3\n-- INVARIANT Inv', "violated", 2),
        ("VARIABLE x\nInit == x = 0\nNext == x < 2 /\\ x' = x + 1\n-- CHECK_DEADLOCK TRUE", "deadlock", 2),
    ],
)
def test_a_walk_finds_each_kind_of_failure(text, result, steps, tmp_path):
    verdict = simulate(written(tmp_path, text), Walks(1, 9))
    assert (result_of(verdict), len(verdict.failures[0].trace.steps)) == (result, steps)


@pytest.mark.parametrize("seed", range(6))
def test_walks_in_a_random_module_find_only_what_a_check_finds(seed, tmp_path):
    path = written(tmp_path, random_module(seed))
    whole = direct_verdict_of(path, Options(threads=1, stop_at_first=False, ends_early=False))
    sample = simulate(path, Walks(200, 20, seed), stop_at_first=False)
    assert {each.name for each in sample.violations} <= {each.name for each in whole.violations}
    assert sample.assurance in (Assurance.SAMPLED, Assurance.VIOLATED) and sample.census.states <= whole.census.states


def test_a_seed_repeats_the_walks_with_generated_code_and_with_emptied_heaps(tmp_path, monkeypatch):
    def walk(seed):
        verdict = simulate(written(tmp_path, _WORDS), Walks(20, 30, seed), stop_at_first=False)
        return verdict.violations[0].trace.states, [each.taken for each in verdict.census.actions]

    first, prepare = walk(1), CompiledWalks.prepare_simulation
    monkeypatch.setattr(acceleration, "COMPILE_MODE", acceleration.CompileMode.AT_ONCE)
    monkeypatch.setattr(
        CompiledWalks, "prepare_simulation", lambda self, task, numbers, *rest: prepare(self, task, numbers[:3], *rest)
    )
    assert walk(1) == first != walk(2)


@pytest.mark.parametrize("mode", [acceleration.CompileMode.NEVER, acceleration.CompileMode.AT_ONCE])
def test_a_walk_finds_the_only_arguments_that_have_a_step(mode, tmp_path, monkeypatch):
    monkeypatch.setattr(acceleration, "COMPILE_MODE", mode)
    text = "VARIABLE x\nInit == x = 0\nStep(a, b) == 12 * a + b = x /\\ x' \\in {x, x + 1}\n"
    text += "Next == \\E a \\in 0..5 : \\E b \\in 0..11 \\cup {} : Step(a, b) \\/ \\E c \\in {} : x' = c\n"
    (deadlock,) = simulate(written(tmp_path, text + "-- CHECK_DEADLOCK TRUE"), Walks(1, 99)).failures
    assert len(deadlock.trace.steps) == 72


@pytest.mark.parametrize("other", ["\\E k \\in 0..9 : x' = x + 1 + 0 \\div k", "Fail \\/ Up \\/ Down"])
def test_a_walk_that_passes_an_undefined_step_is_replayed(other, tmp_path):
    text = "VARIABLE x\nInit == x = 0\nFail == x' = 1 \\div (x - 1)\nUp == x' = x + 1\nDown == x' = x + 2\n"
    path = written(tmp_path, f"{text}Next == {other}\nLow == x < 4\n-- INVARIANT Low")
    assert {result_of(simulate(path, Walks(9, 9, seed))) for seed in range(8)} <= {"error", "violated"}


def test_a_walk_takes_the_steps_of_one_constant_argument(tmp_path):
    lines = []
    printer = on_print.set(lambda _, line: lines.append(line) or True)
    text = "VARIABLE x\nInit == x = 0\nNext == \\E k \\in 1..99 : x' = k /\\ PrintT(k)"
    simulate(written(tmp_path, text), Walks(1, 3))
    on_print.reset(printer)
    assert 1 <= len(lines) <= 4


def test_a_simulation_says_when_it_stops_counting_states(tmp_path, monkeypatch):
    whole = simulate(path := written(tmp_path, _COUNTER), Walks(2, 9))
    monkeypatch.setattr(simulation, "MAX_COUNTED_STATES", 4)
    part = simulate(path, Walks(2, 9))
    assert [(x.census.states, x.census.transitions) for x in (whole, part)] == [(10, 18), (4, 18)]
    assert ["than were counted" in " ".join(x.notes) for x in (whole, part)] == [False, True]


def test_the_threads_of_a_simulation_and_a_graph_do_not_grow_with_their_steps(tmp_path, started_threads):
    path = written(tmp_path, _COUNTER + "Low == x < 500\nInv == x >= 0\n-- CONSTRAINT Low INVARIANT Inv")
    assert simulate(path, Walks(2, 400)).census.transitions == 800
    assert len(ModuleInstance(Request(path)).state_graph("--dot", 1000, Options(), None).edges) == 499
    assert len(started_threads) < 30


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("text", [_COUNTER, _ENDLESS_STEP])
def test_a_limit_ends_a_simulation_and_a_graph(text, tmp_path):
    path, options = written(tmp_path, text), Options()
    simulate(path, Walks(0, 0))  # the limit is not for the compiler
    assert simulate(path, Walks(1 << 50, 9), budget=Budget(0.5)).cut == "time"
    with pytest.raises(Stopped):
        ModuleInstance(Request(path)).state_graph("--dot", 1 << 50, replace(options, budget=Budget(0.5)), None)
