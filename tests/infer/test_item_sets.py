"""Clauses about each record of a set, where each node has such a set of its own."""

import random

import pytest
from quorate.infer.clauses.blocks import StateBlock, pack_states
from quorate.infer.clauses.gates import Gate
from quorate.infer.clauses.grammar.vocabulary import ClauseGrammar, CubeLiteral
from quorate.infer.clauses.source import ClauseSource
from quorate.infer.text.formulas import clause_text, clause_texts
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.language import types as ty

from tests.infer.test_clause_source import changed, circuit_of, spec_of, texts

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

ORDERS = """
spec Orders
sort Node
order Session from zero
enum Level = off, standby, master
record Order(source: Level, target: Level, session: Session)
state session: Map[Node, Session] = []
state plan: Map[Node, Order?] = []
state inbox: Map[Node, Set[Order]] = []
action renew(n in Node)
    session[n] := session[n].next
action start(n in Node)
    plan[n] := Order(off, standby, session[n])
action promote(n in Node)
    plan[n] := Order(standby, master, session[n])
action dispatch(n in Node)
    require plan[n] != none
    inbox[n] := inbox[n] union {the plan[n]}
instance two
    Node = 2
    Session = 3
"""

SHELVES = """
spec Shelves
sort Node
enum Kind = small, large
record Box(kind: Kind, owner: Node)
record Shelf(is_open: Bool, boxes: Set[Box])
state shelves: Map[Node, Map[2..4, Shelf]] = [n in Node -> [i in 2..4 -> Shelf(false, {})]]
state floor: Map[Node, 2..4] = [n in Node -> 2]
action put(n in Node, i in 2..4, k in Kind, owner in Node)
    shelves[n][i] := Shelf(n == owner, shelves[n][i].boxes union {Box(k, owner)})
    floor[owner] := i
instance two
    Node = 2
"""


def test_one_clause_covers_all_cases_of_the_records_in_the_set_of_each_node():
    source = ClauseSource(spec_of(ORDERS))
    found = texts(source, changed(source, inbox=(frozenset(), frozenset({(0, 1, 2)}))))
    assert "forall n in Node, o in inbox[n]: o.session <= session[n]" in found
    assert not [each for each in found if "Order(off, standby" in each]


def test_a_derived_fact_that_is_true_in_each_case_of_a_record_names_no_case():
    source = ClauseSource(spec_of(ORDERS))
    derived = clause_texts(source.spec, [each.formula for each in source.derived_candidates])
    assert [each for each in derived if "plan[n].session <= session[n]" in each] == [
        "forall n in Node: plan[n] != none => plan[n].session <= session[n]"
    ]


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(("text", "record"), [(ORDERS, "Order"), (SHELVES, "Box")], ids=["one key", "two keys"])
def test_an_atom_about_items_is_true_where_the_interpreter_finds_its_clause_false(text, record):
    circuit, chance = circuit_of(text), random.Random(0)
    gates, grammar, spec = circuit.gates, ClauseGrammar(circuit.gates), circuit.tables.spec
    interpreter = Interpreter(instantiate(spec, spec.instances[0]))
    states = [next(interpreter.initial())]
    for _ in range(20):
        states.append(chance.choice([after for _, after in interpreter.expand(states[-1]).steps]))
    block = StateBlock(circuit, *pack_states(circuit.tables, interpreter.instance, *states))
    about = [(i, each) for i, each in enumerate(grammar.families) if ty.Record(record) in each.pattern.phrase.holes]
    truths = set()
    for number, family in about[:200]:
        holes, is_true = family.pattern.phrase.holes, chance.random() < 0.5
        formula = grammar.formula(holes, [CubeLiteral(number, tuple(range(len(holes))), is_true)])
        gate = gates.and_gate(family.guard, family.gate if is_true else gates.not_gate(family.gate))
        for register, type_ in enumerate(holes):
            gate = gates.gate(Gate.SOME, register, grammar.domain(type_), gate)
        found = int.from_bytes(block.violations(gates.not_gate(gate)), "little")
        expected = [not interpreter.holds([formula], state) for state in states]
        assert [bool(found >> i & 1) for i in range(len(states))] == expected, clause_text(spec, formula)
        truths.update(expected)
    assert truths == {False, True}


def test_two_items_with_equal_keys_range_over_one_set():
    grammar, order = ClauseGrammar(circuit_of(ORDERS).gates), ty.Record("Order")
    pairs = [i for i, each in enumerate(grammar.families) if each.pattern.phrase.holes == (order, order)]
    formulas = [grammar.formula((order, order), [CubeLiteral(i, (0, 1), True)]) for i in pairs]
    assert "forall n in Node, o, a in inbox[n]: false" in clause_texts(spec_of(ORDERS), formulas)
