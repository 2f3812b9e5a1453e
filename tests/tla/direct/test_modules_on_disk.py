"""A module on disk has the verdicts and the counts that it has in memory, also after a kill."""

import json
import signal
import subprocess
import sys
import time
from contextlib import nullcontext
from dataclasses import replace
from itertools import chain, repeat

import pytest
from quorate.native.disk.local import shard
from quorate.native.disk.storage import Storage
from quorate.search.answer import End
from quorate.search.options import Options
from quorate.source import SpecError
from quorate.support.budget import Budget
from quorate.tla.direct.check import DirectCheck
from quorate.tla.direct.disk import checkpoints, flat, search
from quorate.tla.direct.search import orbits, safety
from quorate.tla.request import Request
from quorate.verdict import Assurance

from tests.catalogue import THOROUGH
from tests.tla.direct.random_modules import random_module
from tests.tla.direct.symmetric_modules import LARGE_CONSTANTS, random_symmetric_module, summary
from tests.tla.importing import direct_verdict_of, models, result_of, was_repeated, written

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

ROOM = 128
LOGS = r"""CONSTANT Node, Most
VARIABLES log, seen, tag, count
Init == log = [n \in Node |-> <<>>] /\ seen = {} /\ tag = "" /\ count = -20000000
Next == \E n \in Node, v \in {-1, 2} :
    /\ Len(log[n]) < Most /\ log' = [log EXCEPT ![n] = Append(@, v)]
    /\ seen' = {[by |-> m, size |-> Len(log'[m]), name |-> "n" \o ToString(Len(log'[m]))] : m \in Node}
    /\ tag' = "t" \o ToString(count + 1) /\ count' = count + 1
Symmetry == Permutations(Node)
Sizes == [n \in Node |-> Len(log[n])]
Short == \E n \in Node : Len(log[n]) < 2 \/ log[n][2] = 2
-- CONSTANT Node = {a, b, c} Most = 3
"""
TIE = r"""CONSTANT Node
VARIABLES n, first
Init == n = 0 /\ first = CHOOSE each \in Node : TRUE
Next == n < 9 /\ n' = n + 1 /\ UNCHANGED first
Symmetry == Permutations(Node)
Once == n # 5 \/ (CHOOSE each \in Node : n > 0) = first
-- CONSTANT Node = {a, b} SYMMETRY Symmetry INVARIANT Once"""


@pytest.fixture
def from_memory(monkeypatch, tmp_path):
    """Checks a module with a directory. All tests use one size of states, since each is compiled."""
    monkeypatch.setattr(checkpoints.Checkpoints, "_estimate_capacity", lambda _: ROOM)
    monkeypatch.setattr(search, "MIN_CAPACITY", ROOM)

    def check(text, options=None, directory="states", **storage):
        path = written(tmp_path, text)
        options = options or Options(threads=2)
        return DirectCheck(Request(path)).check(options, storage=Storage(tmp_path / directory, **storage))

    return check


@pytest.fixture
def on_disk(from_memory, monkeypatch):
    """The same without any room in memory."""
    monkeypatch.setattr(search, "run_search", lambda *_, **__: nullcontext((None, End.MEMORY)))
    return from_memory


def facts(verdict):
    lengths = [(each.status, each.trace and len(each.trace.steps)) for each in verdict.properties]
    return lengths, verdict.violations or (verdict.census.states, verdict.census.transitions)


@pytest.mark.costly
def test_each_construct_has_its_result(on_disk):
    for model in models("direct/constructs.txt"):
        assert result_of(on_disk(model.text, directory=model.name)) == model.result, model.name


@pytest.mark.costly
def test_random_modules_have_the_counts_and_the_lengths_of_memory(on_disk, tmp_path):
    for seed in range(20):
        theirs = facts(direct_verdict_of(written(tmp_path, random_module(seed))))
        ours = facts(on_disk(random_module(seed), directory=str(seed)))
        assert ours[0] == theirs[0] and (ours[0][0][1] is not None or ours == theirs), seed


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(
    ("section", "states"), [("", 15**3), ("SYMMETRY Symmetry", 15 * 16 * 17 // 6), ("VIEW Sizes", 4**3)]
)
def test_a_resumed_search_has_the_count_in_a_new_heap(section, states, on_disk):
    text = f"{LOGS}-- {section}\n"
    assert on_disk(text, Options(depth=4, threads=1)).assurance is Assurance.BOUNDED
    verdict = on_disk(f"(* a comment *)\n{text}", resume=True)
    assert result_of(verdict) == str(states) and verdict.notes[0].startswith("resumed from a checkpoint")


def test_liveness_after_a_checkpoint_without_dropped_initial_states_keeps_its_limit(on_disk, monkeypatch):
    text = r"""VARIABLE x
Next == x' = IF x < 4 THEN x + 1 ELSE x
Spec == x \in {0, 9} /\ [][Next]_x /\ WF_x(Next)
Small == x < 5
Ends == <>(x = 4)
-- SPECIFICATION Spec PROPERTY Ends CONSTRAINT Small
"""
    on_disk(text, Options(depth=2))
    restore = search.DiskSearch._restore_checkpoint

    def restore_without_bounds(*arguments):
        stored = restore(*arguments)
        return replace(stored, totals=replace(stored.totals, bounds=()))

    monkeypatch.setattr(search.DiskSearch, "_restore_checkpoint", restore_without_bounds)
    verdict = on_disk(text, resume=True)
    (found,) = (each for each in verdict.properties if each.kind == "liveness")
    assert not verdict.census.bounds and found.only_within_bounds


@pytest.mark.parametrize("section", ["", "SYMMETRY Symmetry"])
def test_a_run_is_a_shortest_one(section, on_disk):
    (result,) = on_disk(f"{LOGS}-- {section} INVARIANT Short").violations
    assert len(result.trace.steps) == 6


def test_a_tie_before_a_checkpoint_repeats_the_search_without_symmetry(on_disk):
    assert not was_repeated(on_disk(TIE, Options(depth=4), directory="early"))
    assert was_repeated(on_disk(TIE, Options(depth=7)))
    assert was_repeated(on_disk(TIE, resume=True))


@pytest.mark.parametrize(
    ("old", "new"), [("Most = 3", "Most = 2"), ("{-1, 2}", "{-1, 3}"), ("= 3\n", "= 3 VIEW Sizes\n")]
)
def test_another_model_is_not_resumed(old, new, on_disk):
    on_disk(LOGS, Options(depth=2))
    with pytest.raises(SpecError, match="cannot be resumed"):
        on_disk(LOGS.replace(old, new), resume=True)


def test_another_added_invariant_is_not_resumed(on_disk, tmp_path):
    def check(invariant):
        request = Request(written(tmp_path, LOGS), invariants=[invariant])
        return DirectCheck(request).check(Options(depth=2), storage=Storage(tmp_path / "states", resume=True))

    assert check("count < 0").assurance is check("count < 0").assurance is Assurance.BOUNDED
    with pytest.raises(SpecError, match="cannot be resumed"):
        check("count < -19999999")


def test_a_full_disk_loses_no_checkpoint(on_disk):
    stopped = on_disk(LOGS, space=40_000, interval=0.0)
    assert (stopped.assurance, stopped.cut) == (Assurance.INCONCLUSIVE, "disk")
    verdict = on_disk(LOGS, resume=True)
    assert result_of(verdict) == str(15**3) and verdict.notes[0].startswith("resumed from a checkpoint")


def test_a_state_without_room_starts_the_search_again(on_disk, monkeypatch):
    monkeypatch.setattr(search, "MIN_CAPACITY", ROOM // 2)
    assert result_of(on_disk("VARIABLE s\nInit == s = <<>>\nNext == Len(s) < 90 /\\ s' = Append(s, 1)")) == "91"


@pytest.mark.costly
def test_the_heap_is_emptied_when_it_is_full(on_disk, monkeypatch):
    loads, load = [], flat.FlatEvaluator._reload
    monkeypatch.setattr(flat.FlatEvaluator, "_reload", lambda self: loads.append(load(self)))
    opened = flat.FlatModel.open_evaluator
    monkeypatch.setattr(flat.FlatModel, "open_evaluator", lambda self, _: opened(self, shard.SMALLEST_HEAP // 8))
    assert result_of(on_disk(LOGS.replace("Most = 3", "Most = 5"))) == str(63**3)
    assert len(loads) > 2


def test_a_search_that_fits_into_memory_writes_no_states(from_memory, tmp_path):
    assert result_of(from_memory(LOGS.replace("Most = 3", "Most = 5"))) == str(63**3)
    assert not [*tmp_path.glob("states/*.index")]


@pytest.mark.parametrize("section", ["", "SYMMETRY Symmetry", "VIEW Sizes"])
def test_the_disk_continues_a_checkpoint_from_memory(section, from_memory, monkeypatch, tmp_path):
    monkeypatch.setattr(checkpoints, "_MAX_BATCH", 16 * ROOM)
    text = f"{LOGS}-- {section}\n"
    whole = direct_verdict_of(written(tmp_path, text)).census
    from_memory(text, Options(depth=6, threads=2), interval=0.0)
    verdict = from_memory(text, resume=True)
    assert verdict.notes[0].startswith("resumed from a checkpoint")
    assert (verdict.census.states, verdict.census.transitions) == (whole.states, whole.transitions)
    assert sum(each.discovered for each in verdict.census.actions) == whole.states - 1


@pytest.mark.parametrize("section", ["", "SYMMETRY Symmetry"])
def test_runs_lead_through_the_levels_from_memory(section, from_memory, tmp_path):
    """A state, a step and a step beyond the constraint are violations before the checkpoint. `Short` is after it."""
    text = rf"""{LOGS}Early == Cardinality(seen) < 1 \/ count < -19999998
Slow == [][count' < -19999997]_count
Within == \A n \in Node : Len(log[n]) < 3
Inside == Within
-- {section} INVARIANT Early Inside Short PROPERTY Slow CONSTRAINT Within"""
    options = Options(threads=2, stop_at_first=False)
    from_memory(text, replace(options, depth=5), interval=0.0)
    verdict = from_memory(text, options, resume=True)
    lengths = {each.name: len(each.trace.steps) for each in verdict.violations}
    assert verdict.notes[0].startswith("resumed") and lengths == {"Early": 2, "Slow": 3, "Inside": 3, "Short": 6}


def test_a_tie_in_memory_is_part_of_the_checkpoint(from_memory):
    from_memory(TIE, Options(depth=8), interval=0.0)
    verdict = from_memory(TIE, resume=True)
    assert verdict.notes[0].startswith("resumed") and was_repeated(verdict)


def test_an_interrupt_saves_the_search_in_memory(from_memory, tmp_path):
    def interrupt(now):
        if now.depth > 3:
            raise KeyboardInterrupt

    text = LOGS.replace("Most = 3", "Most = 50")
    check = DirectCheck(Request(written(tmp_path, text)))
    verdict = check.check(Options(threads=1), interrupt, storage=Storage(tmp_path / "states"))
    assert verdict.cut == "interrupted"
    assert from_memory(text, Options(budget=Budget(0.5)), resume=True).notes[0].startswith("resumed")


def test_a_search_with_full_memory_moves_to_disk(from_memory, monkeypatch):
    limits_of = safety.settings_from_options
    monkeypatch.setattr(safety, "settings_from_options", lambda *given: replace(limits_of(*given), memory=600_000))
    verdict = from_memory(LOGS.replace("Most = 3", "Most = 4"))
    assert result_of(verdict) == str(31**3) and "MiB" in verdict.notes[-1]


def test_a_search_moves_to_disk_if_its_checkpoints_fall_behind(from_memory, monkeypatch):
    monkeypatch.setattr(checkpoints, "MAX_LEVELS", 2)
    times = chain(repeat(0.0, 5), repeat(1e6))
    monkeypatch.setattr(checkpoints, "Stopwatch", type("Clock", (), {"seconds": property(lambda _: next(times))}))
    verdict = from_memory(LOGS)
    assert result_of(verdict) == str(15**3) and "MiB" in verdict.notes[-1]


def test_checkpoints_from_memory_get_more_room(from_memory, monkeypatch):
    monkeypatch.setattr(checkpoints.Checkpoints, "_estimate_capacity", lambda _: ROOM // 2)
    text = "VARIABLE s\nInit == s = <<>>\nNext == Len(s) < 90 /\\ s' = Append(s, 1)"
    assert result_of(from_memory(text, interval=0.0)) == result_of(from_memory(text, resume=True)) == "91"


def test_a_finished_search_with_checkpoints_can_be_replaced(from_memory):
    assert result_of(from_memory(LOGS, interval=0.0)) == result_of(from_memory(LOGS)) == str(15**3)


def test_a_full_disk_ends_a_search_in_memory(from_memory):
    assert from_memory(LOGS, space=40_000, interval=0.0).cut == "disk"
    assert result_of(from_memory(LOGS, resume=True)) == str(15**3)


def command(tmp_path, *options):
    path = written(tmp_path, LOGS.replace("Most = 3", "Most = 5"))
    return [sys.executable, "-m", "quorate", "check", path, "--disk", str(tmp_path / "states"), "--json", *options]


@pytest.mark.costly
def test_a_killed_command_is_resumed(tmp_path):
    with subprocess.Popen(command(tmp_path, "--checkpoint", "0.1"), stdout=subprocess.DEVNULL) as process:
        while process.poll() is None and len([*tmp_path.glob("states/*.index")]) < 12:
            time.sleep(0.01)
        process.kill()
    assert process.returncode == -signal.SIGKILL
    (verdict,) = json.loads(subprocess.run(command(tmp_path, "--resume"), capture_output=True).stdout)["verdicts"]
    assert (verdict["assurance"], verdict["census"]["states"]) == ("exhaustive", 63**3)


def test_a_resumed_search_has_a_deadlock_that_the_first_one_did_not_ask_for(from_memory):
    text = r"""VARIABLE n
Init == n = 0
Next == (n >= 0 /\ n' = (n + 1) % 10) \/ (n = 0 /\ n' = -1)
Inv == n < 10
-- INVARIANT Inv CHECK_DEADLOCK TRUE"""
    assert not from_memory(text, Options(threads=1, depth=6, deadlock=False), interval=0.0).violations
    verdict = from_memory(text, resume=True)
    assert verdict.notes[0].startswith("resumed") and len(verdict.violations[0].trace.steps) == 1


@pytest.mark.parametrize("section", ["CONSTRAINT Small", "VIEW Number"])
def test_a_run_passes_a_step_to_a_large_state_that_is_not_stored(section, from_memory):
    text = rf"""VARIABLES n, extra
Init == n = 0 /\ extra = {{}}
Next == (n = 1 /\ extra' = 1..300 /\ n' = n) \/ (n' = (n + 1) % 10 /\ extra' = extra)
Small == Cardinality(extra) < 3
Number == n
Inv == n # 8
-- INVARIANT Inv {section}"""
    from_memory(text, Options(threads=1, depth=5), interval=0.0)
    assert len(from_memory(text, resume=True).violations[0].trace.steps) == 8


def test_a_long_search_is_saved_at_its_depth(from_memory, monkeypatch):
    monkeypatch.setattr(search, "SECONDS_WORTH_SAVING", 0)
    from_memory(LOGS, Options(threads=1, depth=4))
    verdict = from_memory(LOGS, resume=True)
    assert result_of(verdict) == str(15**3) and verdict.notes[0].startswith("resumed")


def test_a_checkpoint_does_not_finish_the_step_that_a_limit_has_cut(tmp_path):
    text = r"""VARIABLE n
Init == n = 0
Next == n' = n + 1 /\ (n < 3 \/ \A a, b, c \in 1..9000 : a + b + c + n > 0)"""
    check = DirectCheck(Request(written(tmp_path, text)))
    check.check(Options(threads=1, depth=1))  # it compiles the evaluator
    verdict = check.check(Options(threads=1, budget=Budget(seconds=2)), storage=Storage(tmp_path / "states"))
    assert verdict.cut == "time"


# --- a found symmetry -------------------------------------------------------------------------------

_ALL = Options(threads=2, stop_at_first=False, ends_early=False)


def is_merged(verdict):
    return any("is symmetric in" in each for each in verdict.notes)


@pytest.fixture
def resumed(from_memory, monkeypatch, tmp_path):
    """Searches some levels in memory and the others on disk, and compares the result with that of a plain search."""
    monkeypatch.setattr(orbits, "MIN_STATES", 3)

    def check(text, depth, options=_ALL, directory="states"):
        from_memory(text, replace(options, depth=depth), directory, interval=0.0)
        verdict = from_memory(text, options, directory, resume=True)
        assert summary(verdict) == summary(direct_verdict_of(written(tmp_path, text), replace(options, symmetry=False)))
        return verdict

    return check


@pytest.mark.costly
@pytest.mark.parametrize("first", range(0, 300 if THOROUGH else 10, 10))
def test_random_modules_with_a_symmetry_have_the_results_of_a_plain_search(first, resumed):
    verdicts = (
        resumed(random_symmetric_module(seed), 3, replace(_ALL, depth=6), str(seed))
        for seed in range(first, first + 10)
    )
    assert sum(is_merged(each) and each.notes[0].startswith("resumed") for each in verdicts)


@pytest.mark.costly
def test_random_modules_with_a_large_group_have_the_results_of_a_plain_search(resumed):
    seeds = range(100 if THOROUGH else 5)
    verdicts = (resumed(random_symmetric_module(x, LARGE_CONSTANTS), 2, replace(_ALL, depth=3), str(x)) for x in seeds)
    assert sum(is_merged(each) and each.notes[0].startswith("resumed") for each in verdicts)


@pytest.mark.parametrize(("nodes", "states"), [(36, 2**36), (60, None)])
def test_the_orbits_on_disk_can_be_huge(nodes, states, from_memory, monkeypatch):
    monkeypatch.setattr(orbits, "MIN_STATES", 3)
    text = rf"""CONSTANT Node
VARIABLE up
Init == up = {{}}
Next == \E n \in Node \ up : up' = up \cup {{n}}
-- CONSTANT Node = {{{", ".join(f"n{i}" for i in range(nodes))}}}"""
    from_memory(text, replace(_ALL, depth=4), interval=0.0)
    verdict = from_memory(text, _ALL, resume=True)
    assert verdict.census.depth == nodes and is_merged(verdict)
    assert verdict.census.states == states if states else verdict.census.symmetry


NODES = r"""CONSTANT Node
VARIABLES f, last
Init == f = [n \in Node |-> 0] /\ last \in Node
Next == \E n \in Node : f[n] < 3 /\ f' = [f EXCEPT ![n] = @ + 1] /\ last' = n
Again == [][last' = last]_<<f, last>>
Twice == [][f[last'] = 0 \/ last' = last]_<<f, last>>
Inv == {invariant}
-- CONSTANT Node = {{"a", "bb", "ccc"}} INVARIANT Inv PROPERTIES Again Twice"""


def test_runs_lead_through_the_orbits_on_disk(resumed, monkeypatch):
    monkeypatch.setattr(orbits, "MIN_STATES", 30)  # `Again` and `Twice` are violated before that
    verdict = resumed(NODES.format(invariant=r"\E n \in Node : f[n] < 2"), 5)
    assert is_merged(verdict) and "MiB" in verdict.notes[1] and len(verdict.violations) == 3


@pytest.mark.parametrize(
    "late",
    [
        r"f[CHOOSE n \in Node : f[n] > 0] # VALUE",
        r"\A n \in Node : Len(n) = 2 => f[n] # VALUE",
        r"\E n \in Node : <<TRUE>>[IF f[n] = VALUE THEN 2 ELSE 1]",
    ],
)
@pytest.mark.parametrize("value", ["1", "3"])
def test_a_symmetry_that_breaks_on_disk_is_given_up(late, value, resumed):
    invariant = r"{f[k] : k \in Node} = 1..3 => " + late.replace("VALUE", value)
    verdict = resumed(NODES.format(invariant=invariant), 4)
    assert not is_merged(verdict) and any(each.name == "Inv" or each.is_error for each in verdict.violations)


def test_a_constant_with_a_tie_that_is_first_needed_on_disk_hides_no_violation(resumed):
    invariant = r"{f[k] : k \in Node} = 1..3 => f[CHOOSE n \in Node : TRUE] # 2"
    assert not is_merged(resumed(NODES.format(invariant=invariant), 4))


def test_a_resumed_search_keeps_the_states_that_it_began_with(from_memory, monkeypatch):
    monkeypatch.setattr(orbits, "MIN_STATES", 3)
    text, plain = NODES.format(invariant="TRUE"), replace(_ALL, symmetry=False)
    from_memory(text, replace(plain, depth=4), "plain", interval=0.0)
    whole = from_memory(text, _ALL, "plain", resume=True)
    assert whole.notes[0].startswith("resumed") and not is_merged(whole)
    from_memory(text, replace(_ALL, depth=4), "merged", interval=0.0)
    with pytest.raises(SpecError, match="cannot be resumed"):
        from_memory(text, plain, "merged", resume=True)


def test_orbits_without_room_start_again_on_disk(resumed, monkeypatch):
    monkeypatch.setattr(checkpoints.Checkpoints, "_estimate_capacity", lambda _: ROOM // 2)
    text = r"""CONSTANT Node
VARIABLES s, n
Init == s = <<>> /\ n \in Node
Next == Len(s) < 90 /\ s' = Append(s, 1) /\ n' \in Node \ {n}
-- CONSTANT Node = {a, b, c}"""
    assert is_merged(resumed(text, 4))
