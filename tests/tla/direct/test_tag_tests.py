"""A loop that passes over the records with another tag has the results, errors and warnings of a plain one."""

import random

import pytest
from quorate.search.options import Options
from quorate.tla.direct.check import DirectCheck
from quorate.tla.direct.encoding import program, tags
from quorate.tla.direct.evaluator import acceleration
from quorate.tla.direct.evaluator.acceleration import CompileMode
from quorate.tla.direct.search import orbits
from quorate.tla.request import Request

from tests.catalogue import THOROUGH
from tests.tla.direct.symmetric_modules import summary
from tests.tla.importing import direct_verdict_of, result_of, written

pytestmark = pytest.mark.compiler

# The first step evaluates the literals of each loop, and only then can a loop pass over a record.
_MODULE = r"""VARIABLES x, S
Init == x = 0 /\ S = {{[t |-> "a", v |-> 1], [t |-> "a", v |-> 2], [t |-> "a", v |-> 3], [t |-> "b", v |-> 4]}}
Next == x < 3 /\ S' = (IF x = 1 THEN S \cup {{{late}}} ELSE S) /\ ({step})
"""
_OTHER = '[t |-> "c", v |-> 5]'
_ON = "x' = x + 1"


@pytest.fixture(autouse=True)
def _without_generated_code(monkeypatch):
    monkeypatch.setattr(acceleration, "COMPILE_MODE", CompileMode.NEVER)


@pytest.fixture
def found_tests(monkeypatch):
    """Has the tag test of each loop that was encoded, or None."""
    found = []
    monkeypatch.setattr(program, "find_tag_test", lambda *given: found.append(tags.find_tag_test(*given)) or found[-1])
    return found


@pytest.mark.parametrize(
    ("step", "late", "has_test", "result"),
    [
        (rf'\E m \in S : m.t = "b" /\ {_ON}', _OTHER, True, "4"),
        (rf'\E m \in S : m.t = "b" /\ {_ON}', "[u |-> 1, v |-> 5]", True, "error"),
        (rf'\E m \in S : m.t = "b" /\ {_ON}', '[t |-> "a", u |-> 1, v |-> 5]', True, "4"),
        (rf'\E m \in S : m.t = "b" /\ {_ON}', "[a |-> 1, t |-> 1, v |-> 5]", True, "error"),
        (rf'\E m \in S : m.t = "b" /\ {_ON}', "<<1, 2, 3>>", True, "error"),
        (rf'(\E m \in S : 1 \div (2 - x) < 5 /\ m.t = "z" /\ {_ON}) \/ {_ON}', _OTHER, True, "error"),
        (rf'\E m \in S : 1 \div (5 - m.v) < 5 /\ m.t = "b" /\ {_ON}', _OTHER, False, "error"),
        (rf'\E m \in S : \E k \in {{1 \div (5 - m.v)}} : m.t = "b" /\ {_ON}', _OTHER, False, "error"),
        (rf'\E m \in S : (m.t = "z" /\ {_ON}) \/ (m.v = 3 /\ {_ON})', _OTHER, False, "4"),
        (rf"\E k \in {{2, 3}} : \E m \in S : m.v = k /\ k = 3 /\ {_ON}", _OTHER, True, "4"),
        (rf"\E m \in S : \E k \in {{3}} : m.v = k /\ {_ON}", _OTHER, False, "4"),
        (rf'Cardinality({{m \in S : m.t = "b" /\ m.v > x}}) = 1 /\ {_ON}', _OTHER, True, "4"),
        (rf'(\A m \in S : m.t = "c" => m.v < x) /\ {_ON}', _OTHER, True, "3"),
        (rf'(\A m \in S : IF m.t = "b" THEN TRUE ELSE m.v + x < 7) /\ {_ON}', _OTHER, False, "3"),
        (rf'(\A m \in S : m.t = "a" /\ x >= 0) \/ {_ON}', _OTHER, False, "4"),
    ],
)
def test_a_loop_keeps_its_steps_and_errors(step, late, has_test, result, found_tests, tmp_path):
    verdict = direct_verdict_of(written(tmp_path, _MODULE.format(step=step, late=late)))
    assert (any(found_tests), result_of(verdict)) == (has_test, result)


_RANDOM_MODULE = r"""CONSTANT P
VARIABLES x, S
Init == x = 0 /\ S = {{[t |-> "a", p |-> p] : p \in P}}
Send == x < 3 /\ x' = x + 1 /\ \E p \in P : \E new \in {{{sent}}} : S' = S \cup {{new}}
Take == {take}
Next == Send \/ Take
Inv == {invariant}
-- INVARIANT Inv CONSTANT P = {{p1, p2}}"""
_RECORDS = ('[t |-> "b", p |-> p]', '[t |-> "c", p |-> p, n |-> x]', '[a |-> x, t |-> "b", p |-> p]')
_ODD_RECORDS = ("[p |-> p]", "[t |-> 1, p |-> p, z |-> 0]", "[t |-> p, p |-> p]", '[t |-> {"b"}, p |-> p, y |-> 0]')
_GUARDS = ("x > 0", "x # 2", r"1 \div (3 - x) < 2", "m.p # q", "m.p = q", 'm.t = "b"', 'm.t = "c"', 'm.t = "a"')


def random_module(seed):
    chance = random.Random(seed)

    def guards():
        return r" /\ ".join(chance.sample(_GUARDS, chance.randint(1, 3)))

    def names():
        return chance.choice([r"m \in S, q \in P", r"q \in P, m \in S"])

    def step():
        return rf"\E {names()} : {guards()} /\ S' = S \ {{m}} /\ x' = x"

    invariants = (
        rf"\A {names()} : {guards()} => Cardinality(S) < 5",
        rf"(\E {names()} : {guards()}) \/ Cardinality(S) < 4",
        rf"\A q \in P : Cardinality({{m \in S : {guards()}}}) < 4",
        rf"(ENABLED ({step()})) \/ Cardinality(S) < 5",
    )
    sent = [*chance.sample(_RECORDS, 2), *chance.sample(_ODD_RECORDS, chance.random() < 0.3)]
    return _RANDOM_MODULE.format(sent=", ".join(sent), take=step(), invariant=chance.choice(invariants))


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("first", range(0, 400 if THOROUGH else 20, 20))
def test_random_loops_have_the_results_of_plain_ones(first, tmp_path, monkeypatch):
    monkeypatch.setattr(orbits, "MIN_STATES", 0)

    def check(path, find_tag_test):
        monkeypatch.setattr(program, "find_tag_test", find_tag_test)
        direct = DirectCheck(Request(path))
        verdict = direct.check(Options(threads=1, stop_at_first=False))
        return result_of(verdict), summary(verdict), verdict.notes, [each.code for each in direct.warnings]

    results = set()
    for seed in range(first, first + 20):
        path = written(tmp_path, random_module(seed))
        found = check(path, tags.find_tag_test)
        assert found == check(path, lambda *_: None), seed
        results.add("holds" if found[0].isdigit() else found[0])
    assert {"holds", "error"} <= results
