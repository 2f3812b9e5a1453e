"""A direct check does no needless work, and keeps its limits."""

import subprocess
import sys

import pytest
from quorate.search.options import Options
from quorate.support.budget import Budget, Stopped
from quorate.tla.direct.check import DirectCheck
from quorate.tla.direct.evaluator.interface import Runtime
from quorate.tla.direct.search import liveness
from quorate.tla.errors import TooLarge
from quorate.tla.request import Request
from quorate.verdict import Status

from tests.tla.importing import direct_verdict_of, result_of, written

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

_SETS = "EXTENDS Integers, FiniteSets, FiniteSetsExt, TLC\nVARIABLE x\n"
_CLOCK = r"""VARIABLES hour, day
Tick == hour' = (hour + 1) % 3 /\ day' = IF hour = 2 THEN (day + 1) % Days ELSE day
Spec == hour = 0 /\ day = 0 /\ [][Tick]_<<hour, day>> /\ WF_hour(Tick)
Hour == hour
Noon == []<>(hour = 1)
Steps == []<><<hour' = 0>>_hour
Rests == <>[](hour = 0)
Nested == [](hour = 0 => <>(hour = 1 /\ <>(hour = 2)))
-- SPECIFICATION Spec
"""
_HUGE = r"(0..2050) \X (0..2050) \X (0..2050)"


@pytest.fixture
def own_searches(monkeypatch):
    """Has an entry for each search of the states that liveness has made for itself."""
    made, searched = [], liveness.run_search
    monkeypatch.setattr(liveness, "run_search", lambda *given, **named: made.append(given) or searched(*given, **named))
    return made


@pytest.mark.parametrize(
    ("sections", "searches"),
    [("PROPERTY Noon Steps Rests", 0), ("PROPERTY Noon Nested Steps Rests", 1), ("PROPERTY Noon Steps VIEW Hour", 1)],
)
def test_liveness_uses_the_states_that_are_stored(sections, searches, own_searches, tmp_path):
    verdict = direct_verdict_of(written(tmp_path, f"CONSTANT Days\n{_CLOCK}-- CONSTANT Days = 2 {sections}"))
    violated = [each.name for each in verdict.properties if each.status is not Status.HOLDS]
    assert (violated, len(own_searches)) == (["Rests"] * ("Rests" in sections), searches)


def test_liveness_says_that_it_ignores_a_view(tmp_path):
    path = written(tmp_path, f"CONSTANT Days\n{_CLOCK}-- CONSTANT Days = 5 PROPERTY Noon VIEW Hour")
    verdict = direct_verdict_of(path)
    assert verdict.census.states == 3
    assert "ignores `VIEW Hour`, which could hide one, and took 15 states of its own" in verdict.notes[-2]


@pytest.mark.costly
def test_an_endless_search_without_the_view_recommends_a_constraint(tmp_path):
    def interrupt(now):
        if now.stage == "fair runs without `VIEW Hour`":
            raise KeyboardInterrupt

    path = written(tmp_path, f"CONSTANT Days\n{_CLOCK}-- CONSTANT Days = 1000000000 PROPERTY Noon VIEW Hour")
    verdict = DirectCheck(Request(path)).check(Options(threads=1), interrupt)
    assert "was stopped after" in verdict.notes[-1] and "`CONSTRAINT`" in verdict.notes[-1]


@pytest.mark.parametrize(
    ("among", "states"),
    [
        ("kSubset(2, 1..40)", 780),
        ("kSubset(39, 1..40)", 40),
        ("kSubset(0, 1..40)", 1),
        (r"kSubset(41, 1..40) \cup kSubset(-1, 1..40) \cup {{}}", 1),
        (r"{s \in SUBSET (1..40) : 1 + 1 = Cardinality(s) /\ 7 \in s}", 39),
        (r"{s \in SUBSET (1..4) : Cardinality(s) = Cardinality(s \cap {1, 2})}", 4),
    ],
)
def test_subsets_of_one_size_are_listed_alone(among, states, tmp_path):
    text = f"{_SETS}Init == x = {{}}\nNext == x = {{}} /\\ x' \\in {among}\n"
    assert direct_verdict_of(written(tmp_path, text)).census.transitions == states


@pytest.mark.parametrize(
    "step",
    [
        r"\E s \in kSubset(2, 1..40) : x' = s",
        r"x' = CHOOSE s \in SUBSET (1..40) : SumSet(s) = 79",
        r"LET All == SUBSET (1..40) IN x' = CHOOSE s \in All : SumSet(s) = 79",
    ],
)
def test_a_run_through_many_subsets_is_replayed(step, tmp_path):
    text = f"{_SETS}Init == x = {{}}\nNext == {step}\nInv == x # {{39, 40}}\n-- INVARIANT Inv"
    assert len(direct_verdict_of(written(tmp_path, text)).violations[0].trace.steps) == 1


@pytest.mark.parametrize(
    ("among", "test", "is_tie"),
    [
        ("Node", "s = x", False),
        ("Node", "Cardinality(s) >= Cardinality(x)", True),
        ("Node", r"s = x \/ s = Node", True),
        (r"(Node \cup {<<i>> : i \in 1..30})", r"s = x \/ Cardinality(s) = 33", True),
    ],
)
def test_a_choice_of_a_subset_notices_each_tie(among, test, is_tie, tmp_path):
    text = rf"""{_SETS}CONSTANT Node
Init == x = {{}}
Next == \E n \in Node : x' = x \cup {{n}}
Inv == Cardinality(CHOOSE s \in SUBSET {among} : {test}) = Cardinality(x)
Symmetry == Permutations(Node)
-- CONSTANT Node = {{a, b, c}} SYMMETRY Symmetry INVARIANT Inv"""
    verdict = direct_verdict_of(written(tmp_path, text), replaces_tlc=True)
    assert (result_of(verdict), verdict.assumes_view) == ("4", is_tie)


@pytest.mark.parametrize(
    ("kinds", "states", "is_listed"),
    [
        ("{[to : Node], [to : Node, size : 0..9]}", 3, False),
        (r"{[to : Node, size : 0..n] \cup [to : Node] : n \in 1..9}", 3, False),
        ("{[to : {First}], [to : Node \\ {First}], [size : 0..9]}", 3, True),
        ("{[to : Node], [to : {First}, size : 0..9]}", 4, True),
    ],
)
def test_a_symmetry_lists_a_union_only_if_its_parts_are_not_symmetric(kinds, states, is_listed, monkeypatch, tmp_path):
    values, constant = [], Runtime.evaluate_constant
    monkeypatch.setattr(Runtime, "evaluate_constant", lambda *given: values.append(constant(*given)) or values[-1])
    text = rf"""{_SETS}CONSTANT Node, First
Init == x = {{}}
Next == \E n \in Node : x' = x \cup {{[to |-> n]}}
Inv == x \subseteq UNION {kinds}
Symmetry == Permutations(Node)
-- CONSTANT Node = {{a, b}} First = a SYMMETRY Symmetry INVARIANT Inv"""
    assert result_of(direct_verdict_of(written(tmp_path, text))) == str(states)
    assert any("size" in repr(each) for each in values) == is_listed


def test_the_reference_gives_up_on_steps_that_are_too_many(monkeypatch, tmp_path):
    monkeypatch.setattr("quorate.tla.direct.results.findings._WORK_AT_LIMIT", 1000)
    with pytest.raises(TooLarge):
        direct_verdict_of(written(tmp_path, f"{_SETS}Init == x = <<0, 0, 0>>\nNext == x' \\in {_HUGE}"))


def test_a_long_assumption_ends_at_the_time_limit(tmp_path):
    text = f"{_SETS}ASSUME ({_HUGE}) \\subseteq ({_HUGE})\nInit == x = 0\nNext == x' = x"
    check = DirectCheck(Request(written(tmp_path, text)))
    with pytest.raises(Stopped):
        check.check(Options(budget=Budget(0.5)))


def _peak_of_check(path, *options, before=""):
    """The exit code of a command, and its most memory in MiB. On Linux, `ru_maxrss` includes that of the parent."""
    script = f"""import resource, sys
{before}
from quorate.cli import main
try:
    main()
finally:
    if sys.platform == "linux":
        print(int(open("/proc/self/status").read().partition("VmHWM:")[2].split()[0]) >> 10)
    else:
        print(resource.getrusage(resource.RUSAGE_SELF).ru_maxrss >> 20)"""
    done = subprocess.run([sys.executable, "-c", script, "check", path, *options], capture_output=True, text=True)
    return done.returncode, int(done.stdout.split()[-1])


@pytest.mark.parametrize("limit", ["RLIMIT_AS", "RLIMIT_DATA"])
def test_a_limit_on_addresses_leaves_room_for_a_search(limit, tmp_path):
    path = written(tmp_path, "VARIABLE x\nInit == x = 0\nNext == x' = (x + 1) % 3\nInv == x < 3\n-- INVARIANT Inv")
    assert _peak_of_check(path, "--jobs", "2", before=f"resource.setrlimit(resource.{limit}, (3 << 30,) * 2)")[0] == 0


def test_a_value_that_doubles_stays_within_the_memory(tmp_path):
    path = written(tmp_path, "VARIABLE x\nInit == x = <<1>>\nNext == x' = x \\o x\nInv == x # <<>>\n-- INVARIANT Inv")
    code, peak = _peak_of_check(path, "--jobs", "1", "--memory", "250M")
    assert code == 4 and peak < 275


@pytest.mark.parametrize("form", ["{FILTER}", r"{SUBSET s : s \in FILTER}"])
def test_a_symmetry_lists_a_set_that_has_a_filter(form, tmp_path):
    family = form.replace("FILTER", r'{t \in SUBSET Node : \A n \in t : ToString(n) = "a"}')
    text = rf"""{_SETS}CONSTANT Node
Init == x = {{}}
Next == \E n \in Node : x' = x \cup {{n}}
Inv == x = Node \/ \E sets \in {family} : x \in sets
Symmetry == Permutations(Node)
-- CONSTANT Node = {{a, b}} SYMMETRY Symmetry INVARIANT Inv"""
    assert result_of(direct_verdict_of(written(tmp_path, text))) == "violated"


@pytest.mark.parametrize("first", [r"CHOOSE y \in S : TRUE", r"FoldSet(LAMBDA y, z : y, 0, S)"])
def test_a_symmetry_lists_a_set_whose_elements_depend_on_an_order(first, tmp_path):
    text = rf"""{_SETS}CONSTANT Node
First(S) == {first}
Init == x = {{}}
Next == \E n \in Node : x' = {{n}}
Inv == \E t \in {{SUBSET {{First(Node \ {{n}})}} : n \in Node}} : x \in t
Symmetry == Permutations(Node)
-- CONSTANT Node = {{a, b, c}} SYMMETRY Symmetry INVARIANT Inv"""
    assert result_of(direct_verdict_of(written(tmp_path, text))) == "violated"
