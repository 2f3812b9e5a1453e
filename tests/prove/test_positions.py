"""The law of the first and the last position proves lemmas about them, and is stated only where they exist."""

import pytest
from quorate.prove.counting import positions
from quorate.prove.logic import terms as t
from quorate.prove.logic.choices import make_choice, may_be_unbounded
from quorate.prove.logic.symbols import LogicVariable, SpecVariable, Uninterpreted, Vocabulary
from quorate.prove.prove import build_full_plan
from quorate.prove.validation.cross_check import FalseProof
from quorate.prove.validation.validate import validate_plan
from quorate.verdict import Assurance

from tests.edits import replaced
from tests.fuzz.solvers import solving_here
from tests.prove.proving import spec, verdict

ANNOUNCE = """
spec Announce
sort Value
type Count = 0..
state log: Seq[Count, Value] = []
state announced: Set[Value] = {}
state applied: Set[Value] = {}
action write(v in Value)
    if v not in log
        announced := announced union {v}
    log := append(log, v)
action apply(i in 1..length(log))
    applied := applied union {log[i]}
invariant Safe
    applied subset announced
lemma Extremes
    forall i in 1..length(log): (CLAIM) => log[i] in announced
"""
FIRST = "forall j in 1..length(log): j < i => log[j] != log[i]"
CLAIMS = [
    FIRST,
    "forall j in 1..i-1: log[j] != log[i]",
    "not exists j in 1..length(log): log[j] == log[i] and i > j",
    "forall j in 1..length(log): log[j] == log[i] => i <= j",
    "forall j in i+1..length(log): log[j] != log[i]",
]
MISTAKE = ("if v not in log", "if log == []")


@pytest.mark.slow
@pytest.mark.parametrize("claim", CLAIMS)
def test_a_lemma_about_first_or_last_positions_is_enough(claim):
    with solving_here():
        assert verdict(replaced(ANNOUNCE, ("CLAIM", claim))).assurance is Assurance.PROVED


@pytest.mark.slow
def test_positions_can_be_an_order():
    text = replaced(
        ANNOUNCE,
        ("type Count = 0..", "order Count from zero"),
        ("apply(i in 1..length(log))", "apply(i in Count)\n    require zero < i and i <= length(log)"),
        ("i in 1..length(log): (", "i in Count where zero < i and i <= length(log): ("),
        ("CLAIM", "forall j in Count: zero < j and j < i => log[j] != log[i]"),
    )
    with solving_here():
        assert verdict(text).assurance is Assurance.PROVED


@pytest.mark.slow
@pytest.mark.parametrize("claim", [FIRST, f"i == 1 and ({FIRST})"])
def test_a_mutant_is_not_proved(claim):
    with solving_here():
        assert verdict(replaced(ANNOUNCE, ("CLAIM", claim), MISTAKE), timeout=1.0).assurance is not Assurance.PROVED


@pytest.mark.slow
def test_the_validation_finds_a_wrong_law(monkeypatch):
    monkeypatch.setattr(positions, "make_choice", lambda j, c, rank: make_choice(j, t.le(t.integer(2), *j), rank))
    with solving_here(), pytest.raises(FalseProof, match="the formulas of the proof differ from the spec"):
        validate_plan(build_full_plan(spec(replaced(ANNOUNCE, ("CLAIM", FIRST)))))


X, Y, Z = (t.var(LogicVariable("v", n), t.INT) for n in range(3))
ZERO, TEN = t.integer(0), t.integer(10)


def item(x):
    return t.app(Uninterpreted(SpecVariable("item")), (x,), t.INT)


@pytest.mark.parametrize(
    ("side", "limit", "count"),
    [
        (t.lt(Y, X), t.le(ZERO, Y), 1),
        (t.lt(Y, X), t.le(Y, TEN), 0),
        (t.lt(Y, X), t.TRUE, 0),
        (t.lt(Y, X), t.le(item(Y), Y), 0),
        (t.lt(X, Y), t.lt(Y, TEN), 1),
        (t.lt(X, Y), t.le(ZERO, Y), 0),
    ],
)
def test_only_a_limited_set_of_integers_gets_the_law(side, limit, count):
    premise = t.forall([X], t.exists([Y], t.and_(limit, side, t.eq(item(Y), item(X)))))
    laws = positions.PositionLaws(Vocabulary({}, {}, frozenset(), frozenset()))
    assert len(laws.laws_for([premise])) == count
    assert not laws.laws_for([t.not_(premise)])


def voted(position):
    return t.app(Uninterpreted(SpecVariable("voted")), (position, Z), t.BOOL)


@pytest.mark.parametrize(
    ("condition", "count"),
    [
        (t.exists([Z], voted(Y)), 0),
        (t.forall([Z], t.not_(voted(Y))), 0),
        (t.forall([Z], t.iff(voted(Y), voted(X))), 1),  # two positions have the same set
    ],
)
def test_a_law_that_would_need_further_witnesses_is_left_out(condition, count):
    premise = t.forall([X], t.exists([Y], t.and_(t.le(ZERO, Y), t.lt(Y, X), condition)))
    assert len(positions.PositionLaws(Vocabulary({}, {}, frozenset(), frozenset())).laws_for([premise])) == count


@pytest.mark.parametrize(
    ("member", "has_greatest"),
    [
        (t.or_(t.eq(X, TEN), t.eq(item(ZERO), X)), True),
        (t.or_(t.eq(X, TEN), t.le(ZERO, X)), False),
        (t.eq(X, item(X)), False),
        (t.not_(t.eq(X, TEN)), False),
        (t.not_(t.le(X, TEN)), False),
        (t.exists([Y], t.and_(t.le(ZERO, Y), t.le(Y, TEN), t.eq(X, item(Y)))), True),
        (t.exists([Y], t.and_(t.le(Y, TEN), t.eq(X, item(Y)))), False),
        (t.exists([Y], t.and_(t.le(ZERO, Y), t.le(Y, X), t.eq(X, item(Y)))), False),
        (t.exists([Y, Z], t.and_(t.le(ZERO, Y), t.le(Y, Z), t.le(Z, Y), t.eq(X, item(Y)))), False),
        (t.forall([Y], t.or_(t.le(X, Y), t.le(Y, X))), False),
    ],
)
def test_a_set_has_a_greatest_integer_only_if_its_form_shows_a_limit(member, has_greatest):
    assert may_be_unbounded(make_choice([X], member, t.Rank("max", t.TRUE, X)).selection) is not has_greatest
