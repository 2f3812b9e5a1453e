"""The candidates for lemmas: clauses that are false in a given state and true in sampled reachable states."""

import random
import subprocess
from dataclasses import replace
from functools import cache

import pytest
from quorate.infer.clauses import sampling
from quorate.infer.clauses.blocks import LoadedCircuit, StateBlock, pack_states
from quorate.infer.clauses.conjectures import Conjecture
from quorate.infer.clauses.gates import GateList
from quorate.infer.clauses.grammar.vocabulary import ClauseGrammar, CubeLiteral
from quorate.infer.clauses.instances import small_instances
from quorate.infer.clauses.source import ClauseSource, ObservedState
from quorate.infer.clauses.tables import Tables
from quorate.infer.clauses.wiring import CircuitTranslator
from quorate.infer.text.formulas import clause_text
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.language import ir
from quorate.language.load import load_source, with_total_maps
from quorate.native import build
from quorate.source import Source

LOCK = """
spec Lock
sort Node
message Grant to Node
state free: Bool = true
state holds: Map[Node, Bool] = [n in Node -> false]
state owner: Node? = none
network lossy, duplicating, reordering
action take(n in Node)
    require free
    free := false
    holds[n] := true
    owner := n
    send Grant to n
action give(n in Node)
    require holds[n]
    holds[n] := false
    free := true
invariant Exclusion
    forall m, n in Node: holds[m] and holds[n] => m == n
invariant NeverHeld
    forall n in Node: not holds[n]
instance two
    Node = 2
"""


# It has each kind of value, and is only meant to be evaluated.
VALUES = """
spec Values
sort Node
order Time from zero
quorum Majority of Node
enum Slot = empty, full(node: Node, time: Time)
record Stamp(node: Node, time: Time)
constant boss: Node
message Note(last: Stamp?, urgent: Bool) from Node
network lossy, duplicating, reordering
state slot: Slot = empty
state stamps: Set[Stamp] = {}
state log: Seq[Time, Node] = []
state level: Map[Node, -1..1] = [n in Node -> 0]
state chosen: Majority? = none
state awake: Set[Node] = {}
define latest(t in Time) = forall s in stamps: s.time <= t
action stamp(n in Node, t in Time, q in Majority)
    require latest(t) and n in q and size(awake) + level[n] >= 0
    stamps := stamps union {Stamp(n, t)}
    slot := full(n, t)
    log := append(log, n)
    chosen := q
    awake := (awake union {n}) minus {boss}
    level[n] := if n == boss then -1 else 1
    send Note(if t == zero then none else Stamp(n, t), n == boss) from n
instance two
    Node = 2
    Time = 3
"""

RING = """
spec Ring
sort Node
sort Keeper
constant beyond: Map[Node, Map[Node, Set[Node]]]
define between(a in Node, b in Node, c in Node) = c in beyond[a][b]
assume OneKeeper
    forall k, l in Keeper: k == l
assume Cyclic
    forall a, b, c in Node: between(a, b, c) => between(b, c, a) and not between(a, c, b)
    forall a, b, c in Node: a != b and a != c and b != c => between(a, b, c) or between(a, c, b)
state lit: Bool = false
action flip
    lit := not lit
"""


def spec_of(text: str) -> ir.Spec:
    return load_source(Source("test.spec", text)).spec


@cache
def lock() -> ClauseSource:
    return ClauseSource(spec_of(LOCK))


def circuit_of(text: str) -> LoadedCircuit:
    return LoadedCircuit(GateList(Tables(spec_of(text))))


def changed(source: ClauseSource, **values: object) -> ObservedState:
    """The first initial state of the first instance, with other values for some variables."""
    instance = instantiate(source.spec, source.spec.instances[0])
    first = next(Interpreter(instance).initial())
    state = [values.get(v.name.replace(" ", "_"), old) for v, old in zip(source.spec.variables, first, strict=False)]
    return source.prepare_state(instance, (*state, first[-1]))


def texts(source: ClauseSource, *states: ObservedState, **options) -> list[str]:
    found = source.search_exclusions(states[0], states[1:], **options).found
    return [clause_text(source.spec, each.conjecture.formula) for each in found]


@pytest.mark.slow
def test_the_clause_that_excludes_an_unreachable_state_is_found():
    state = changed(lock(), holds=(True, False), owner=0, sent_Grant=frozenset({(0,)}))
    assert texts(lock(), state)[0] == "forall n in Node: free => not holds[n]"


def test_no_clause_excludes_a_reachable_state():
    assert texts(lock(), changed(lock())) == []


def test_a_formula_survives_if_it_is_true_in_all_sampled_states():
    true, false = (Conjecture(p.name, p.clauses[0], 0) for p in lock().spec.properties)
    assert lock().survives_sample(true) and not lock().survives_sample(false)


def test_the_same_seed_gives_the_same_clauses():
    sources = ClauseSource(spec_of(LOCK), 7), ClauseSource(spec_of(LOCK), 7)
    first, second = (texts(each, changed(each, holds=(True, True))) for each in sources)
    assert first == second != []


def test_clauses_that_are_known_or_false_in_an_accepted_state_are_not_returned():
    source = ClauseSource(spec_of(LOCK))
    state = changed(source, holds=(True, True), free=False)
    found = [each.conjecture for each in source.search_exclusions(state).found]
    assert found and not any(source.holds(each, state) for each in found)
    assert found[0] not in [each.conjecture for each in source.search_exclusions(state, without={found[0]}).found]
    source.mark_reachable(state)
    assert not source.search_exclusions(state).found and not any(map(source.survives_sample, found))


def test_the_other_states_that_a_clause_excludes_are_listed():
    held = {"owner": 0, "sent_Grant": frozenset({(0,)})}
    states = changed(lock(), holds=(True, False), **held), changed(lock()), changed(lock(), holds=(False, True))
    assert lock().search_exclusions(states[0], states[1:]).found[0].also == {1}


def test_clauses_about_the_cause_of_a_failure_come_before_cheaper_ones():
    spec = spec_of(LOCK + "state idle: Bool = true\n")
    source, about = ClauseSource(spec), (spec.properties[0].clauses[0], spec.actions[0])
    state = changed(source, holds=(True, False), owner=0, sent_Grant=frozenset({(0,)}), idle=False)
    assert texts(source, state)[0] == "idle"
    assert texts(source, state, about=about)[0] == "forall n in Node: free => not holds[n]"


def test_variables_that_clauses_cannot_mention_are_named():
    text = LOCK + "record Pair(a: Node, b: 0..9)\nstate linked: Map[Pair, Bool] = [p in Pair -> false]\n"
    assert circuit_of(text).tables.left_out == ["linked"]


def test_the_states_in_the_world_of_a_counterexample_refute_clauses():
    text = "spec Rare\nsort Key\nconstant keys: Set[Key]\nstate open: Bool = false\n"
    text += "action unlock\n    require size(keys) == 5\n    open := true\ninvariant Shut\n    not open\n"
    spec = spec_of(text + "instance five\n    Key = 5\n")
    source, five = ClauseSource(spec), instantiate(spec, spec.instances[0])
    clauses = [Conjecture(f"copy {i}", spec.properties[0].clauses[0], 0) for i in range(3)]
    assert all(map(source.survives_sample, clauses))
    source.sample_instance(replace(five, valuations=tuple(w for w in five.valuations if len(w.constants["keys"]) == 5)))
    assert not any(map(source.survives_sample, clauses)) and texts(source, changed(source)) == []


def test_definitions_that_clauses_cannot_call_are_named():
    text = LOCK + "define held = fold i in 0..1 from n = 0: if free then n + i else n\n"
    assert ClauseGrammar(circuit_of(text).gates).left_out == ["held"]


def test_instances_are_as_large_as_the_assumptions_allow_and_satisfy_them():
    instance = next(small_instances(circuit_of(RING), random.Random(0)))
    assert dict(instance.decl.sizes) == {"Node": 3, "Keeper": 1}  # `beyond` has 2^27 values
    interpreter, assumed = Interpreter(instance), [clause for p in instance.spec.properties for clause in p.clauses]
    assert len(instance.valuations) == 2 and all(interpreter.holds(assumed, state) for state in interpreter.initial())


NUMBERS = """
spec Numbers
sort Node
state place: Map[Node, -4..4] = [n in Node -> -3]
state marks: Map[0..2, Bool] = [i in 0..2 -> false]
define lap(x in Int) = max k in -4..4 where k * 3 <= x or k == -4
define is_marked(x in -4..4) = marks[x % 3] == (x / 3 % 2 == 0)
action move(n in Node, x in -4..4)
    place[n] := x
    marks[x % 3] := not is_marked(lap(x))
instance two
    Node = 2
"""


@pytest.mark.parametrize("text", [VALUES, NUMBERS], ids=["values", "numbers"])
def test_each_atom_is_defined_and_has_the_value_that_the_interpreter_gives_it(text):
    circuit, chance = circuit_of(text), random.Random(0)
    grammar, spec = ClauseGrammar(circuit.gates), circuit.tables.spec
    interpreter = Interpreter(instantiate(spec, spec.instances[0]))
    states = list(interpreter.initial())
    for _ in range(12):
        states += chance.sample([after for _, after in interpreter.expand(chance.choice(states)).steps] or states, 1)
    packed = [pack_states(circuit.tables, interpreter.instance, state) for state in states]
    blocks = [[StateBlock(circuit, packing, count * state) for count in (1, 2)] for packing, state in packed]
    truths = set()
    for number in chance.sample(range(len(grammar.families)), min(300, len(grammar.families))):
        holes = grammar.families[number].pattern.phrase.holes
        formula = grammar.formula(holes, [CubeLiteral(number, tuple(range(len(holes))), chance.random() < 0.5)])
        gate = CircuitTranslator(circuit.gates, {}).wire(formula)
        for state, (single, double) in zip(states, blocks, strict=True):
            truths.add(truth := interpreter.holds([formula], state))
            assert (single.violations(gate)[0], double.violations(gate)[0]) == ((0, 0) if truth else (1, 3))
    assert truths == {False, True}


def test_the_core_compiles_without_warnings():
    command = [*build.find_compiler().command, "-Wall", "-Wextra", "-Werror", "-fsyntax-only", f"-I{build.SOURCES}"]
    subprocess.run([*command, build.SOURCES.parents[1] / "infer" / "clauses" / "runtime" / "core.c"], check=True)


PLANS = """
spec Plans
sort Node
state planned: Map[Node, Node?] = []
state ready: Bool = false
action plan(main in Map[Node, Node], spare in Map[Node, Node])
    require main == spare
    forall n in Node: planned[n] := main[n]
action prepare
    ready := true
instance four
    Node = 4
"""


@pytest.mark.compiler
def test_an_action_with_very_many_choices_gets_limited_work(monkeypatch):
    attempts, spec = 5, load_source(Source("plans.spec", PLANS)).spec
    monkeypatch.setattr(sampling, "WORK", attempts * 4**8)
    circuit = LoadedCircuit(GateList(Tables(spec)))
    sample = sampling.InstanceSample(circuit, instantiate(spec, spec.instances[0]), random.Random(0))
    sample.sample_more(1000)
    assert 2 < sample.count <= 2 * (1 + attempts)


MIXED = """
spec Mixed
sort Node
type Key = 2..4 | Node
state level: Map[Key, 0..2] = [k in Key -> 0]
state asked: Map[Set[Node], Bool] = []
state met: Map[Node, Map[Set[Node], Bool]] = []
state named: Map[Set[Node?], Bool] = []
action lift(n in Node)
    level[n] := 1
    level[3] := 2
    asked[{n}] := true
    met[n][Node minus {n}] := true
invariant Right
    level[2] == 0 and level[4] == 0 and level[3] != 1
    forall n in Node: level[n] == 0 or level[n] == 1 and level[3] == 2
    forall n in Node: asked[{n}] <=> level[n] == 1
    forall n in Node, s in subsets(Node): met[n][s] <=> level[n] == 1 and s == Node minus {n}
invariant Wrong
    forall n in Node: not met[n][Node minus {n}]
    level[3] == 0
    forall k in Key: level[k] != 1
instance two
    Node = 2
"""


@pytest.mark.slow
def test_sparse_maps_are_sampled_and_those_with_unions_or_sets_as_keys_are_read():
    source = ClauseSource(with_total_maps(spec_of(MIXED)))
    clauses = [clause for p in source.spec.properties for clause in p.clauses]
    survivals = [source.survives_sample(Conjecture(str(i), x, 0)) for i, x in enumerate(clauses)]
    assert survivals == 4 * [True] + 3 * [False]
    assert "candidates cannot mention `named`" in source.notes


LINKS = """
spec Links
sort Node
enum Lane = fast, slow
record Link(source: Node, lane: Lane, target: Node)
constant Chiefs: Set[Node]
state chief: Node = any
state is_up: Map[Link, Bool] = [k in Link -> false]
initially
    chief in Chiefs
action connect(n in Node)
    require n != chief
    is_up[Link(chief, slow, n)] := true
invariant Right
    forall k in Link: is_up[k] => k.source == chief and k.lane == slow and k.target != chief
invariant Wrong
    forall n in Node: not is_up[Link(chief, slow, n)]
instance two
    Node = 2
    Chiefs = {n0}
"""


@pytest.mark.slow
def test_a_map_with_records_as_keys_is_read():
    source = ClauseSource(with_total_maps(spec_of(LINKS)))
    clauses = [clause for p in source.spec.properties for clause in p.clauses]
    assert [source.survives_sample(Conjecture(str(i), x, 0)) for i, x in enumerate(clauses)] == [True, False]


def test_a_world_without_initial_states_has_no_sample():
    spec = spec_of(LINKS)
    assert sampling.interpreted_sample(instantiate(spec, spec.instances[0], {"Chiefs": "{}"}), random.Random(0)) == []


def test_a_definition_with_a_map_as_its_parameter_is_called_with_a_variable():
    text = LOCK + "define alone(n in Node, m in Map[Node, Bool]) = forall k in Node: m[k] => k == n\n"
    assert ClauseGrammar(circuit_of(text).gates).left_out == []
