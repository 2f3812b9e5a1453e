"""The direct check of random modules agrees with plain searches by the reference evaluator."""

import pytest
from quorate.search.options import Options
from quorate.tla.direct.check import DirectCheck
from quorate.tla.direct.evaluator import acceleration
from quorate.tla.direct.evaluator.acceleration import CompileMode
from quorate.tla.errors import TooLarge, Unsupported
from quorate.tla.loading import LoadedModule, allow_deep_calls
from quorate.tla.request import Request
from quorate.verdict import Assurance, Status

from tests.catalogue import THOROUGH
from tests.tla.direct.partial_code import omit_at_random
from tests.tla.direct.random_modules import random_module, random_possible_module, random_temporal_module
from tests.tla.importing import direct_verdict_of, written

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

_ALL = Options(threads=2, stop_at_first=False)


def levels_of(reference):
    seen, level = set(), {(*each.values(),): each for each in reference.initial_states()}
    while level:
        seen.update(level)
        yield level.values()
        after = (new for each in level.values() for new in reference.successors(each))
        level = {row: each for each in after if (row := (*each.values(),)) not in seen}


def choose_code(monkeypatch, timing, seed):
    if timing is CompileMode.IF_IT_PAYS:  # as it is in a long search
        omit_at_random(monkeypatch, seed)
    else:
        monkeypatch.setattr(acceleration, "COMPILE_MODE", timing)


def batches(size, thorough, generated):
    """Seeds for the evaluator, and for whole and partial code from the first state. In CI, these get fewer."""
    whole = [range(first, first + size) for first in range(0, thorough if THOROUGH else size, size)]
    cases = [(CompileMode.NEVER, each) for each in whole]
    for timing in CompileMode.AT_ONCE, CompileMode.IF_IT_PAYS:
        cases += ((timing, each) for each in (whole[:8] if THOROUGH else [range(generated)]))
    return [pytest.param(timing, seeds, id=f"{timing.name.lower()}-{seeds[0]}") for timing, seeds in cases]


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(("timing", "seeds"), batches(30, 240, generated=8))
def test_states_and_violations_are_those_of_the_reference(timing, seeds, tmp_path, monkeypatch):
    choose_code(monkeypatch, timing, seeds[0])
    depths = set()
    for seed in seeds:
        path = written(tmp_path, random_module(seed))
        verdict, reference = direct_verdict_of(path, _ALL), LoadedModule(Request(path)).reference
        with allow_deep_calls(path):
            levels = [[reference.holds("Inv", each) for each in level] for level in levels_of(reference)]
        depth = next((number for number, level in enumerate(levels) if not all(level)), None)
        (result,) = verdict.properties
        assert (len(result.trace.steps) if result.trace else None) == depth, seed
        assert depth is not None or verdict.census.states == sum(map(len, levels)), seed
        depths.add(depth is None)
    assert depths == {True, False}


def shortest_witnesses(reference):
    """The numbers of steps to `State` and to `Step`, within the constraint."""
    lengths, seen = {}, set()
    queue = [(each, 0) for each in reference.initial_states()]
    for state, depth in queue:  # the list grows
        if (row := (*state.values(),)) in seen or not reference.holds("Within", state):
            continue
        seen.add(row)
        if reference.holds("State", state):
            lengths.setdefault("State", depth)
        for after in reference.successors(state):
            queue.append((after, depth + 1))
            if reference.holds("Within", after) and reference.holds("Step", state, after):
                lengths.setdefault("Step", depth + 1)
    return lengths, len(seen)


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(("timing", "seeds"), batches(30, 240, generated=6))
def test_witnesses_are_those_of_the_reference(timing, seeds, tmp_path, monkeypatch):
    choose_code(monkeypatch, timing, seeds[0])
    statuses = set()
    for seed in seeds:
        path = written(tmp_path, random_possible_module(seed))
        with allow_deep_calls(path):
            lengths, states = shortest_witnesses(LoadedModule(Request(path)).reference)
        if not states:
            continue
        verdict = direct_verdict_of(path, _ALL)
        results = [each for each in verdict.properties if each.kind == "reachable"]
        assert {each.name: len(each.trace.steps) for each in results if each.trace} == lengths, seed
        assert verdict.census.states == states, seed
        statuses.update(each.status for each in results)
    assert statuses == {Status.REACHED, Status.UNREACHED}


def lassos_of(reference, longest):
    runs = [[each] for each in reference.initial_states()]
    for run in runs:  # the list grows
        yield run, len(run) - 1
        for value in {each["x"] for each in reference.successors(run[-1])} - {run[-1]["x"]}:
            yield from ((run, start) for start, each in enumerate(run) if each["x"] == value)
            runs += [[*run, {"x": value}]] * (len(run) < longest)


@pytest.mark.costly
@pytest.mark.parametrize(("timing", "seeds"), batches(40, 2000, generated=6))
def test_a_temporal_property_that_holds_has_no_short_counterexample(timing, seeds, tmp_path, monkeypatch):
    """The check itself replays each violation."""
    choose_code(monkeypatch, timing, seeds[0])
    statuses = []
    for seed in seeds:
        path = written(tmp_path, random_temporal_module(seed))
        try:
            verdict, reference = direct_verdict_of(path, _ALL), LoadedModule(Request(path)).reference
        except TooLarge:  # the automaton of a deeply nested formula
            continue
        assert verdict.assurance in (Assurance.EXHAUSTIVE, Assurance.VIOLATED), seed
        statuses.append(status := verdict.properties[0].status)
        for run, start in lassos_of(reference, 6) if status is Status.HOLDS else ():
            assert reference.violated_fairness(run, start) or reference.satisfies("P", run, start), (seed, run, start)
    assert {*statuses} == {Status.HOLDS, Status.VIOLATED} and len(statuses) > len(seeds) * 7 // 8


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(("timing", "seeds"), batches(30, 600, generated=8))
def test_a_sample_with_draws_has_the_states_and_fair_runs_of_the_reference(timing, seeds, tmp_path, monkeypatch):
    choose_code(monkeypatch, timing, seeds[0])
    assurances = set()
    for seed in seeds:
        path = written(tmp_path, random_temporal_module(seed, has_draws=True))
        try:
            check = DirectCheck(Request(path, seed=seed))
            verdict, reference = check.check(_ALL), check.module.reference
        except TooLarge, Unsupported:  # also if the property has an action with a draw
            continue
        assurances.add(verdict.assurance)
        with check.module.host.repeating_draws(reference.variables):
            assert verdict.census.states == sum(map(len, levels_of(reference))), seed
            for run, start in () if verdict.violations else lassos_of(reference, 6):
                assert reference.violated_fairness(run, start) or reference.satisfies("P", run, start), (seed, run)
    assert assurances >= {Assurance.VIOLATED, Assurance.SAMPLED}
