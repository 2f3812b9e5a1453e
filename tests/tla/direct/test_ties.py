"""A tie costs the images of one state. The verdict is that of a search without symmetry."""

from collections import Counter
from contextlib import nullcontext
from dataclasses import replace

import pytest
from quorate.cli import run
from quorate.native.disk.storage import Storage
from quorate.search.answer import End
from quorate.search.options import Options
from quorate.support.budget import Budget
from quorate.support.machine import memory_used
from quorate.tla.direct.check import DirectCheck
from quorate.tla.direct.disk import checkpoints, search
from quorate.tla.direct.evaluator import acceleration
from quorate.tla.direct.evaluator.acceleration import CompileMode
from quorate.tla.direct.search import once, orbits
from quorate.tla.request import Request

from tests.catalogue import THOROUGH
from tests.edits import replaced
from tests.tla.direct.symmetric_modules import summary
from tests.tla.direct.tied_modules import random_tied_module
from tests.tla.importing import direct_verdict_of, result_of, was_repeated, written

pytestmark = pytest.mark.compiler

_ALL = Options(threads=2, stop_at_first=False, ends_early=False)
_PLAIN = replace(_ALL, symmetry=False)
_SIZES = [(3, None), (3, None), (5, 5), (3, None), (6, 4)]  # the nodes, and the depth
_ROOM = 128  # as in the other tests on disk, since each size is compiled


def results_of(verdict):
    """An error ends a search, so the other results then depend on the order of its states."""
    errors = [each for each in verdict.properties if each.is_error]
    return [(each.name, each.status, each.trace and len(each.trace.steps)) for each in errors or verdict.properties]


def is_merged(verdict):
    return any("is symmetric in" in each for each in verdict.notes)


@pytest.fixture
def on_disk(monkeypatch, tmp_path):
    """Checks a module on disk. Unless it `begins_in_memory`, it has no room there."""
    monkeypatch.setattr(checkpoints.Checkpoints, "_estimate_capacity", lambda _: _ROOM)
    monkeypatch.setattr(search, "MIN_CAPACITY", _ROOM)
    monkeypatch.setattr("os.fsync", lambda _: None)

    def check(path, options=_ALL, directory="states", *, begins_in_memory=False, replaces_tlc=False, **storage):
        with monkeypatch.context() as patch:
            if not begins_in_memory:
                patch.setattr(search, "run_search", lambda *_, **__: nullcontext((None, End.MEMORY)))
            checker = DirectCheck(Request(path, replaces_tlc=replaces_tlc))
            return checker.check(options, storage=Storage(tmp_path / directory, **storage))

    return check


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("first", range(0, 600 if THOROUGH else 30, 30))
def test_random_modules_with_a_declared_symmetry_have_the_results_of_a_plain_search(first, tmp_path):
    kinds = Counter()
    for seed in range(first, first + 30):
        size, depth = _SIZES[seed % len(_SIZES)]
        path = written(tmp_path, random_tied_module(seed, is_declared=True, size=size))
        verdict = direct_verdict_of(path, options := replace(_ALL, depth=depth))
        assert results_of(verdict) == results_of(direct_verdict_of(path, replace(_PLAIN, depth=depth))), seed
        kinds[kind := "repeated" if was_repeated(verdict) else "added" if verdict.census.upper_bound else "equal"] += 1
        if kind == "equal" and not verdict.violations:
            assert summary(verdict)[1:4] == summary(direct_verdict_of(path, options, replaces_tlc=True))[1:4], seed
    assert len(kinds) == 3


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("first", range(0, 600 if THOROUGH else 30, 30))
def test_random_modules_with_a_found_symmetry_have_the_counts_of_a_plain_search(first, tmp_path, monkeypatch):
    kinds = Counter()
    for seed in range(first, first + 30):
        monkeypatch.setattr(orbits, "MIN_STATES", [0, 3, 20][seed % 3])
        size, depth = _SIZES[seed % len(_SIZES)]
        path = written(tmp_path, random_tied_module(seed, is_declared=False, size=size))
        verdict = direct_verdict_of(path, replace(_ALL, depth=depth))
        assert summary(verdict) == summary(direct_verdict_of(path, replace(_PLAIN, depth=depth))), seed
        kinds[is_merged(verdict)] += 1
    assert len(kinds) == 2


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize("is_declared", [False, True])
@pytest.mark.parametrize("first", range(0, 200 if THOROUGH else 8, 8))
def test_random_modules_on_disk_have_the_results_of_a_plain_search(first, is_declared, on_disk, tmp_path, monkeypatch):
    monkeypatch.setattr(orbits, "MIN_STATES", 3)
    for seed in range(first, first + 8):
        path = written(tmp_path, random_tied_module(seed, is_declared=is_declared))
        on_disk(path, replace(_ALL, depth=3), str(seed), begins_in_memory=True, interval=0.0)
        verdict, plain = on_disk(path, _ALL, str(seed), resume=True), direct_verdict_of(path, _PLAIN)
        facts = results_of if is_declared else summary
        assert facts(verdict) == facts(plain), seed


COUNTERS = r"""EXTENDS Integers, Sequences, FiniteSets, FiniteSetsExt, TLC
CONSTANT S
VARIABLES f, last
Best == CHOOSE s \in S : \A t \in S : f[t] <= f[s]
Init == f = [s \in S |-> 0] /\ last = 0
Grow(s) == f[s] < 2 /\ f' = [f EXCEPT ![s] = @ + 1] /\ UNCHANGED last
Read == last' = f[Best] /\ UNCHANGED f
Next == Read \/ \E s \in S : Grow(s)
Inv == last <= f[Best]
Swaps == Permutations(S)
-- CONSTANT S = {a, b, c} INVARIANT Inv SYMMETRY Swaps"""

LEADER = r"""CONSTANT S
VARIABLES idle, slow, boss
Init == idle = S /\ slow = {} /\ boss = {}
Stall(s) == slow = {} /\ slow' = {s} /\ UNCHANGED <<idle, boss>>
Promote == slow # {} /\ boss = {} /\ boss' = {CHOOSE s \in idle : TRUE} /\ UNCHANGED <<idle, slow>>
Next == Promote \/ \E s \in S : Stall(s)
Inv == Cardinality(boss) < 2
Swaps == Permutations(S)
-- CONSTANT S = {a, b, c} INVARIANT Inv SYMMETRY Swaps"""

_GENERATED = pytest.param(CompileMode.AT_ONCE, marks=pytest.mark.slow)


@pytest.mark.parametrize("mode", [CompileMode.NEVER, _GENERATED], ids=["evaluated", "generated"])
def test_a_harmless_tie_keeps_the_counts_of_tlc(mode, tmp_path, monkeypatch):
    monkeypatch.setattr(acceleration, "COMPILE_MODE", mode)
    verdict = direct_verdict_of(path := written(tmp_path, COUNTERS))
    assert summary(verdict) == summary(direct_verdict_of(path, replaces_tlc=True))
    assert (result_of(verdict), verdict.notes, verdict.assumes_view) == ("25", (), False)


@pytest.mark.parametrize("early", [0, 10])
def test_a_harmless_tie_keeps_a_found_symmetry(early, tmp_path, monkeypatch):
    monkeypatch.setattr(orbits, "MIN_STATES", early)
    verdict = direct_verdict_of(path := written(tmp_path, replaced(COUNTERS, (" SYMMETRY Swaps", ""))), _ALL)
    assert is_merged(verdict) and summary(verdict) == summary(direct_verdict_of(path, _PLAIN))


@pytest.mark.parametrize("early", [0, 3, 10])
def test_a_choice_among_equal_values_ends_a_found_symmetry(early, tmp_path, monkeypatch):
    """Only the first step has a tie, and each permutation keeps its state."""
    monkeypatch.setattr(orbits, "MIN_STATES", early)
    first = r"last = 0 /\ last' = 1 /\ f' = [f EXCEPT ![Best] = 1]"
    edits = (r"last' = f[Best] /\ UNCHANGED f", first), (r"f[s] < 2 /\ ", r"last = 1 /\ f[s] < 2 /\ ")
    verdict = direct_verdict_of(written(tmp_path, replaced(COUNTERS, *edits, (" SYMMETRY Swaps", ""))))
    assert (result_of(verdict), is_merged(verdict)) == ("19", False)


def test_the_count_is_an_upper_bound_if_a_tie_adds_steps(tmp_path, capsys):
    assert run(["check", written(tmp_path, LEADER), "--jobs=1"]) == 0
    output = " ".join(capsys.readouterr().out.split())
    assert "all of at most 4 reachable states up to symmetry of S" in output and "repeated" not in output


@pytest.mark.parametrize("mode", [CompileMode.NEVER, _GENERATED], ids=["evaluated", "generated"])
@pytest.mark.parametrize(
    ("edit", "result"),
    [
        (("Cardinality(boss) < 2", r"boss \subseteq slow"), "violated"),
        (("Cardinality(boss) < 2", r"boss \cap slow = {}"), "violated"),
        (("Cardinality(boss) < 2", r"slow \subseteq {CHOOSE s \in idle : TRUE}"), "violated"),
        (("Cardinality(boss) < 2", r"slow \subseteq FoldSet(LAMBDA s, r : {s}, {}, idle)"), "violated"),
        ((r"boss = {} /\ boss'", r"<<TRUE>>[Cardinality(slow \cup {CHOOSE s \in idle : TRUE})] /\ boss'"), "error"),
    ],
)
def test_a_tie_hides_no_finding(edit, result, mode, tmp_path, monkeypatch):
    monkeypatch.setattr(acceleration, "COMPILE_MODE", mode)
    text = replaced(LEADER, ("CONSTANT S\n", "EXTENDS Integers, FiniteSets, FiniteSetsExt, TLC\nCONSTANT S\n"), edit)
    assert result_of(direct_verdict_of(written(tmp_path, text))) == result


@pytest.mark.parametrize("test", ["=", "#"])
def test_a_tie_hides_no_deadlock(test, tmp_path):
    promote = (
        r"boss = {} /\ boss' = {CHOOSE s \in idle : TRUE}",
        rf"slow {test} {{CHOOSE s \in idle : TRUE}} /\ boss' = {{}}",
    )
    text = replaced(LEADER, promote) + " CHECK_DEADLOCK TRUE"
    assert result_of(direct_verdict_of(written(tmp_path, text))) == "deadlock"


TOKEN = r"""EXTENDS Integers, FiniteSets, TLC
CONSTANT S
VARIABLES up, token, bad
Primary == CHOOSE s \in up : TRUE
Backup == CHOOSE s \in up \ {Primary} : TRUE
RECURSIVE Mark(_), Differs(_)
Mark(k) == IF k = 0 THEN bad' = (token # Primary) ELSE Mark(k - 1)
Differs(k) == IF k = 0 THEN token' = token /\ token # Primary ELSE Differs(k - 1)
Serve == token = Primary /\ token' \in S /\ UNCHANGED <<up, bad>>
Forward == token = Backup /\ token' = Primary /\ UNCHANGED <<up, bad>>
Init == up = S /\ token \in S /\ bad = FALSE
Next == STEP
Inv == ~bad
Swaps == Permutations(S)
-- CONSTANT S = {a, b, c, d, e} INVARIANT Inv SYMMETRY Swaps CHECK_DEADLOCK TRUE"""


@pytest.mark.parametrize("step", ["Mark(Cardinality(up))", "bad' = (ENABLED Differs(Cardinality(up)))"])
def test_a_tie_in_a_recursive_action_hides_no_violation(step, tmp_path):
    text = replaced(TOKEN, ("STEP", step + r" /\ UNCHANGED <<up, token>>"))
    assert result_of(direct_verdict_of(written(tmp_path, text))) == "violated"


def test_an_image_that_lacks_the_steps_of_two_tied_actions_is_a_deadlock(tmp_path):
    text = replaced(TOKEN, ("STEP", r"Serve \/ Forward"))
    assert result_of(direct_verdict_of(written(tmp_path, text))) == "deadlock"


@pytest.mark.parametrize("chosen", ["Pick", r"(CHOOSE s \in idle : TRUE)"])
def test_a_remembered_result_shows_its_tie_again(chosen, tmp_path):
    """The memo of the choice reads only `idle`. Its tie is harmless in the first state, and not later."""
    text = replaced(
        LEADER,
        ("Init ==", "Pick == CHOOSE s \\in idle : \\A t \\in idle : {s, t} \\subseteq S\nInit =="),
        ("Cardinality(boss) < 2", rf"slow \subseteq {{{chosen}}}"),
        (r"Promote \/ ", ""),
    )
    assert result_of(direct_verdict_of(written(tmp_path, text))) == "violated"


STEADY = r"""CONSTANT S
VARIABLES idle, boss, changes
Init == idle = S /\ boss = {} /\ changes = 0
Next == /\ boss' = {CHOOSE s \in idle : TRUE} /\ UNCHANGED idle
        /\ changes' = IF boss' = boss THEN changes ELSE changes + 1
Inv == changes < 3
Swaps == Permutations(S)
-- CONSTANT S = {a, b} SYMMETRY Swaps"""


def test_a_violation_that_only_added_steps_reach_does_not_count(tmp_path):
    verdict = direct_verdict_of(written(tmp_path, STEADY + " INVARIANT Inv"))
    assert result_of(verdict) == "2" and was_repeated(verdict)


@pytest.mark.costly
def test_added_steps_do_not_make_a_search_endless(tmp_path, monkeypatch):
    monkeypatch.setattr(once, "_FIRST_PROBE", 100)
    verdict = direct_verdict_of(written(tmp_path, STEADY), Options(threads=1, states=100_000))
    assert result_of(verdict) == "2" and was_repeated(verdict)


@pytest.mark.costly
@pytest.mark.slow
def test_a_search_whose_added_steps_fill_the_memory_is_repeated(tmp_path, monkeypatch):
    monkeypatch.setattr(once, "_FIRST_PROBE", 1 << 40)
    options = Options(threads=1, budget=Budget(None, memory_used() + 2**25))
    verdict = direct_verdict_of(written(tmp_path, STEADY), options)
    assert result_of(verdict) == "2" and was_repeated(verdict)


def test_a_view_gets_no_added_steps(tmp_path):
    text = replaced(LEADER, ("Swaps ==", "View == <<slow, boss>>\nSwaps ==")) + " VIEW View"
    assert was_repeated(direct_verdict_of(written(tmp_path, text)))


@pytest.mark.slow
def test_a_state_with_too_many_images_leaves_its_tie_open(tmp_path):
    text = r"""CONSTANT S
VARIABLES order, left
Init == order = <<>> /\ left = S
Next == left # {} /\ LET s == CHOOSE s \in left : TRUE IN order' = Append(order, s) /\ left' = left \ {s}
Swaps == Permutations(S)
-- CONSTANT S = {a, b, c, d, e, f, g, h, i} SYMMETRY Swaps"""
    verdict = direct_verdict_of(written(tmp_path, text))
    assert result_of(verdict) == "10" and was_repeated(verdict)


@pytest.mark.costly
@pytest.mark.slow
def test_a_job_with_very_many_ties_forgets_them_all(tmp_path):
    many = r"(\A i \in 1..70000 : \A t \in S : (CHOOSE s \in idle : i > 0) \in S \cup {t} \cup slow)"
    invariant = "Cardinality(boss) < 2", many + r" /\ slow \subseteq {CHOOSE s \in idle : TRUE}"
    text = replaced(LEADER, invariant, (r"Promote \/ ", ""))
    assert result_of(direct_verdict_of(written(tmp_path, text))) == "violated"


_TAKE = r"IF T = {} THEN BASE ELSE LET s == CHOOSE s \in T : TRUE r == Reduce(T \ {s}) IN "


def reducing(base, step, invariant, sections=" SYMMETRY Swaps"):
    """A `Print` keeps the search from evaluating images, so only a recursion without an order keeps the symmetry."""
    recursion = f"RECURSIVE Reduce(_)\nReduce(T) == {_TAKE.replace('BASE', base)}{step}\nInit =="
    inv = "last <= f[Best]", rf"({invariant}) /\ (last = 0 \/ PrintT(last))"
    return replaced(COUNTERS, ("Init ==", recursion), (r"Read \/ ", ""), inv, (" SYMMETRY Swaps", sections))


@pytest.mark.parametrize(
    ("base", "step", "has_order"),
    [
        ("0", "f[s] + r", False),
        ("0", "r + 2 * f[s]", False),
        ("{}", r"{f[s]} \cup r", False),
        ("{}", r"r \cup {f[s]}", False),
        ("0", "IF f[s] > r THEN f[s] ELSE r", False),
        ("9", "IF r <= f[s] THEN r ELSE f[s]", False),
        ("0", "f[s] - r", True),
        ("0", "f[s] * Cardinality(T) + r", True),
        ("0", "f[s] * r + r", True),
        ("0", "IF f[s] > r THEN f[s] ELSE 0", True),
        ("0", r"f[s] + Reduce(T \ {s, Best})", True),
        ("0", "f[s] * 100000000 + r", True),
    ],
)
def test_only_a_recursion_without_an_order_has_no_tie(base, step, has_order, tmp_path):
    verdict = direct_verdict_of(written(tmp_path, reducing(base, step, "Reduce(S) = Reduce(S)")))
    assert (result_of(verdict), was_repeated(verdict)) == ("27" if has_order else "10", has_order)


@pytest.mark.parametrize("value", ["0", "2"])
def test_the_choice_of_a_sum_has_its_tie_in_another_recursion(value, tmp_path):
    first = "RECURSIVE First(_)\nFirst(T) == IF T = {} THEN First(S) ELSE f[CHOOSE s \\in T : TRUE]\nInv =="
    text = reducing("0", "f[s] + r", rf"{{f[s] : s \in S}} # 0..2 \/ First(S) + Reduce(S) # {value} + 3")
    assert result_of(direct_verdict_of(written(tmp_path, replaced(text, ("Inv ==", first))))) == "violated"


@pytest.mark.slow
@pytest.mark.parametrize(("text", "states"), [(COUNTERS, "25"), (LEADER, "4")], ids=["equal steps", "added steps"])
@pytest.mark.parametrize("begins_in_memory", [False, True])
def test_a_resumed_search_keeps_its_symmetry(text, states, begins_in_memory, on_disk, tmp_path):
    path = written(tmp_path, text)
    on_disk(path, replace(_ALL, depth=2), begins_in_memory=begins_in_memory, interval=0.0)
    verdict = on_disk(path, resume=True)
    assert (result_of(verdict), was_repeated(verdict), verdict.census.upper_bound) == (states, False, text is LEADER)


@pytest.mark.slow
def test_the_ties_that_tlc_has_stored_are_open(on_disk, tmp_path):
    path = written(tmp_path, replaced(LEADER, ("Cardinality(boss) < 2", r"boss \subseteq slow")))
    assert not on_disk(path, replace(_ALL, depth=2), replaces_tlc=True).violations
    assert result_of(on_disk(path, resume=True)) == "violated"
