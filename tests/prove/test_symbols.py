"""A name in a spec never means anything else in the logic, nor in the text that solvers read."""

from itertools import product
from typing import get_args

import pytest
import z3
from quorate.language import types as ty
from quorate.prove.logic import symbols as s
from quorate.prove.logic import terms as t
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.solver.smtlib import ScriptWriter, Style
from quorate.prove.solver.smtlib_names import sort_name, symbol_name
from quorate.verdict import Assurance

from tests.edits import replaced
from tests.prove.proving import verdict

WORDS = ["x", "x0", "0", "1", "", "goal", "abs", "Int", "flag", "x 1", "x+1", "x%201", "x.f", "x .f", "|", "\\", "é\n"]
NOTHING = s.Vocabulary({}, {}, frozenset())


def sorts():
    named = [kind(word) for kind in (ty.Sort, ty.Order, ty.Quorum, ty.Enum) for word in WORDS]
    return [t.BOOL, t.INT, *named, *(s.CollectionSort(ty.Set(ty.Sort("x")), number) for number in (0, 1))]


def selections():
    x, p = (t.var(s.LogicVariable(series, 0), t.INT) for series in "xp")
    ranks = [None, *(t.Rank(*fields) for fields in product(("max", "min"), (t.TRUE, t.le(p, x)), (x, p)))]
    return [t.Selection((p,), (x,), member, rank) for member in (t.le(x, p), t.le(p, x)) for rank in ranks]


def symbols(all_sorts):
    moments, numbers = (None, 0, 1), (0, 1)
    owners = [
        *(s.SpecVariable(*fields) for fields in product(WORDS, moments)),
        *(s.Parameter(*fields) for fields in product(WORDS, numbers, moments)),
        *(s.BoundName(*fields) for fields in product(WORDS, WORDS)),
        *map(s.FairParameter, WORDS),
        *map(s.Arbitrary, WORDS),
        *map(s.FoldedDefinition, WORDS),
        *map(s.SampleElement, numbers),
        *all_sorts[-2:],
    ]
    assert {type(owner) for owner in owners} == set(get_args(s.Owner))
    paths = [
        (),
        ("flag",),
        ("value", "flag"),
        ("present",),
        (s.FieldName("flag"),),
        (s.FieldName("f"),),
        (s.FieldName("1"),),
    ]
    origins = [s.NegatedGoal(), *(s.Fact(*fields) for fields in product(WORDS, numbers))]
    return [
        *(s.Uninterpreted(*fields) for fields in product(owners, paths)),
        *(s.BuiltIn(*fields) for fields in product(get_args(s.BuiltInKind), all_sorts)),
        *(s.Auxiliary(*fields) for fields in product(("le", "top", "mark"), all_sorts)),
        *(s.Element(*fields) for fields in product(numbers, all_sorts)),
        *(s.Skolem(*fields) for fields in product(origins, numbers)),
        *map(s.Membership, all_sorts),
        *(t.Choice(*fields) for fields in product(selections(), (None, *numbers))),
        *map(t.Paths, selections()),
        *(s.CountingSymbol(*fields) for fields in product(("passes", "level", "size"), WORDS, (None, *numbers))),
        *(s.LogicVariable(*fields) for fields in product("vuxap", numbers)),
    ]


def test_different_sorts_and_symbols_have_different_names_that_no_solver_uses() -> None:
    all_sorts = sorts()
    all_symbols = symbols(all_sorts)
    assert {type(symbol) for symbol in all_symbols} == {s.LogicVariable, *get_args(t.Symbol)}
    names = [*map(sort_name, all_sorts[2:]), *map(symbol_name, all_symbols)]
    assert len(set(names)) == len(names)
    for text in names:
        assert " " in text and text.isascii() and text.isprintable() and not {"|", "\\"} & set(text[1:-1])


def answer(vocabulary, style, facts, goal):
    solver = z3.Solver()
    solver.from_string(ScriptWriter(vocabulary, style).write_script([Assumption(*each) for each in facts], goal).text)
    return solver.check()


@pytest.mark.parametrize("style", [Style("free"), Style("int")], ids=["free", "int"])
def test_the_next_element_is_greater_in_every_style(style: Style) -> None:
    index = ty.Order("Index")
    x = t.app(s.Uninterpreted(s.SpecVariable("x")), (), index)
    after = t.built_in("next", index, x)
    goes_on = [("guard", t.built_in("continues", index, x))]
    vocabulary = s.Vocabulary({index: True}, {}, frozenset({index}))
    assert answer(vocabulary, style, goes_on, t.lt(x, after)) == z3.unsat
    assert answer(vocabulary, style, goes_on, t.lt(after, x)) != z3.unsat


@pytest.mark.parametrize("style", [Style("free"), Style("int")], ids=["free", "int"])
@pytest.mark.parametrize("kind", ["next", "previous"])
def test_an_end_of_an_order_can_be_its_own_neighbour_in_every_style(style: Style, kind: str) -> None:
    index = ty.Order("Index")
    x = t.app(s.Uninterpreted(s.SpecVariable("x")), (), index)
    vocabulary = s.Vocabulary({index: True}, {}, frozenset({index}))
    assert answer(vocabulary, style, [], t.not_(t.eq(t.built_in(kind, index, x), x))) != z3.unsat


@pytest.mark.parametrize("label", ["guard 1", "goal"])
def test_facts_with_the_same_name_have_different_witnesses(label: str) -> None:
    x = t.var(s.LogicVariable("v", 0), ty.Sort("Node"))
    red = t.app(s.Uninterpreted(s.SpecVariable("red")), (x,), t.BOOL)
    facts = [(label, t.exists((x,), red)), (label, t.exists((x,), t.not_(red)))]
    assert answer(NOTHING, Style(), facts, t.forall((x,), red)) == z3.sat


CAPTURE = """spec Capture
state NAME: 0..3 = 0
state seen: Set[0..3] = {}
action count
    require NAME < 3
    NAME := NAME + 1
action note
    seen := seen union {NAME}
invariant OnlyZero
    forall k in seen: k == 0
"""

SPOILED = """spec Spoiled
sort Node
constant first: Node
state up: Set[Node] = {first}
state bad: Set[Node] = {}
action spoil(n in Node)
    require n not in up
    bad := bad union {n}
invariant NAME
    (exists n in Node: n in up) and (forall n in Node: n not in bad)
"""

BOUNDED = """spec Bounded
state NAME: Map[0..2, 0..2] = [k in 0..2 -> 0]
action put(k in 0..2)
    NAME[k] := k
invariant AtMostKey
    forall k in 0..2: NAME[k] <= k
"""


@pytest.mark.parametrize(("text", "word", "steps"), [(CAPTURE, "x0", 2), (SPOILED, "goal", 1)], ids=["x0", "goal"])
def test_a_name_that_the_prover_uses_does_not_make_a_false_property_provable(text: str, word: str, steps: int) -> None:
    found = verdict(replaced(text, ("NAME", word)), explore=1.0)
    assert found.assurance is Assurance.VIOLATED
    assert [len(p.trace.steps) for p in found.properties if p.trace] == [steps]


@pytest.mark.parametrize("word", ["abs", "div", "distinct", "select"])
def test_a_variable_can_have_the_name_of_a_function_of_the_solver(word: str) -> None:
    assert verdict(replaced(BOUNDED, ("NAME", word))).assurance is Assurance.PROVED
