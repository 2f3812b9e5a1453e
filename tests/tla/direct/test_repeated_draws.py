"""In a search, both evaluators draw the same values, and the draws of one step are independent."""

import pytest
from quorate.search.options import Options
from quorate.tla.direct.check import DirectCheck
from quorate.tla.request import Request
from quorate.tla.values.forms import ExactKey
from quorate.verdict import Assurance

from tests.tla.importing import written

pytestmark = pytest.mark.compiler

MODULE = r"""EXTENDS Integers, Sequences, FiniteSets, TLC, Randomization
CONSTANT Node
VARIABLES n, x, y
Init == n = 0 /\ x = 0 /\ y = 0
{}
Same == x = y
-- CONSTANT Node = {{a, b, c}}"""
STEP = r"n < 6 /\ n' = n + 1"


def loaded(tmp_path, steps, seed, checks=""):
    return DirectCheck(Request(written(tmp_path, MODULE.format(steps) + checks), seed=seed))


@pytest.mark.parametrize(
    "steps",
    [
        rf"Next == {STEP} /\ \E i \in Node : x' = RandomElement(-2..2) /\ y' = i",
        rf"""Next == {STEP} /\ \E i \in 1..2 : x' = RandomElement(Node)
            /\ y' = [k \in Node |-> <<RandomSubset(i, {{"", "p", "q" \o "r"}}), [f |-> 2^30, g |-> n > 2]>>]""",
        rf"""Put(i, S) == \E <<j, k>> \in {{<<1, i>>, <<2, i>>}} : x' \in RandomSubset(j, S) /\ y' = k
Next == {STEP} /\ \E i \in Node : ENABLED Put(i, {{1, 2, 3}}) /\ Put(i, {{1, 2, 3}})""",
        rf"""RECURSIVE Try(_)
Try(i) == IF i > 0 /\ RandomElement(BOOLEAN) THEN Try(i - 1) ELSE x' = i
Next == {STEP} /\ \E i \in 1..2 : Try(4 + i) /\ y' = {{RandomElement(1..3) : j, k \in 1..2}}""",
    ],
    ids=["numbers", "all kinds of values", "parameters and patterns", "recursion"],
)
def test_both_evaluators_draw_the_same_graph(steps, tmp_path):
    sizes = set()
    for seed in range(3):
        check = loaded(tmp_path, steps, seed)
        verdict, reference = check.check(Options(threads=2)), check.module.reference
        states = [*reference.initial_states()]
        seen = {ExactKey((*states[0].values(),))}
        with check.module.host.repeating_draws(reference.variables):
            for after in (after for state in states for after in [*reference.successors(state)]):
                if (key := ExactKey((*after.values(),))) not in seen:
                    seen.add(key)
                    states.append(after)
        assert (verdict.engine, verdict.assurance, verdict.census.states) == ("native", Assurance.SAMPLED, len(states))
        sizes.add(len(states))
    assert len(sizes) > 1


@pytest.mark.parametrize(
    ("step", "is_same"),
    [
        (r"x' = RandomElement(1..9) /\ y' = RandomElement(1..9)", False),
        (r"LET f == [i \in 1..2 |-> RandomElement(1..9)] IN x' = f[1] /\ y' = f[2]", False),
        (r"\A i \in 1..2 : Put(i)", False),
        (r"x' = Pick(1..9) /\ y' = Pick(1..9)", False),
        (r"LET r == RandomElement(1..9) IN x' = r /\ y' = r", True),
    ],
)
def test_only_a_name_for_a_draw_repeats_its_value(step, is_same, tmp_path):
    helpers = "Pick(S) == RandomElement(S)\nPut(i) == LET r == RandomElement(1..9) IN IF i = 1 THEN x' = r ELSE y' = r"
    verdict = loaded(tmp_path, f"{helpers}\nNext == {STEP} /\\ {step}", 1, " INVARIANT Same").check(Options())
    assert verdict.assurance is (Assurance.SAMPLED if is_same else Assurance.VIOLATED)
