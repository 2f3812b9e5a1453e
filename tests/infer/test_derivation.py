"""The clauses that are derived from sends and writes: one case for each rule."""

from functools import cache

import pytest
from quorate.infer.clauses.source import ClauseSource
from quorate.infer.text.formulas import clause_texts
from quorate.infer.text.patch import make_patch
from quorate.language.load import load, load_source
from quorate.prove.prove import spec_with_proof_network
from quorate.source import Source

from bench.inference import SPECS
from tests.edits import replaced

pytestmark = pytest.mark.compiler

LEASES = """
spec Leases
sort Node
order Round from zero
quorum Most of Node
message Ask(round: Round) from Node
message Yes(round: Round) from Node to Node
network lossy, duplicating, reordering
role Node
    durable round: Round = zero
    durable backs: Node? = none
    durable backers: Set[Node] = {}
    durable owns: Bool = false
    action ask
        round := round.next
        backs := self
        backers := {self}
        owns := false
        send Ask(round)
    on Ask(m)
        require round < m.round
        round := m.round
        backs := m.from
        backers := {}
        owns := false
        send Yes(round) to m.from
    on Yes(m)
        require m.round == round
        backers := backers union {m.from}
    action take(q in Most)
        require q subset backers
        owns := true
"""

COUNTED = replaced(LEASES, ("take(q in Most)", "take"), ("q subset backers", "2 * size(backers) > size(Node)"))

TALLY = """
spec Tally
sort Node
enum Mode = idle, busy
type Count = 0..
state mode: Map[Node, Mode] = [n in Node -> idle]
state count: Count = 0
action enter(n in Node)
    require mode[n] == idle
    mode[n] := busy
    count := count + 1
action leave(n in Node)
    require mode[n] == busy
    mode[n] := idle
    count := count - 1
"""

JOURNAL = """
spec Journal
sort Item
order Slot from zero
state end: Slot = zero
state journal: Map[Slot, Item?] = [s in Slot -> none]
state items: Seq[Slot, Item] = []
state backup: Seq[Slot, Item] = []
action write(x in Item)
    end := end.next
    journal[end] := x
    items := append(items, x)
action save
    backup := items
"""


@cache
def derived(text):
    spec = spec_with_proof_network(load_source(Source("test.spec", text)).spec)
    lines = clause_texts(spec, [clause.formula for clause in ClauseSource(spec).derived_candidates])
    return [line.partition(": ")[2] or line for line in lines]


@pytest.mark.parametrize(
    "clause",
    [
        pytest.param("sent Ask(m.round) from m.to", id="a guard"),
        pytest.param("m.round <= m.from.round", id="a write that is weakened"),
        pytest.param("m.from.round == m.round => m.from.backs == m.to", id="while the node has not moved on"),
        pytest.param("m.round == n.round and m.from == n.from => m.to == n.to", id="messages that agree"),
        pytest.param("n in p.backers and n != p => sent Yes(p.round) from n to p", id="without another writer"),
        pytest.param(
            "n.owns => exists q in Most: forall p in q: n == p or sent Yes(n.round) from p to n", id="chaining"
        ),
    ],
)
def test_a_clause_is_derived_from(clause):
    assert clause in derived(LEASES)


def test_a_fact_that_does_not_stay_true_is_left_out():
    assert not {"m.from.round == m.round", "m.from.backs == m.to"}.intersection(derived(LEASES))


@pytest.mark.slow
def test_a_set_that_is_counted_is_a_quorum():
    assert "n.owns => size(Node) < 2 * size({p in Node | n == p or sent Yes(n.round) from p to n})" in derived(COUNTED)


@pytest.mark.slow
@pytest.mark.parametrize(
    "clause",
    [
        "zero < s <= end => journal[s] != none",
        "length(backup) <= length(items)",
        "zero < s <= length(backup) => s <= length(items) and items[s] == backup[s]",
    ],
)
def test_a_fact_about_a_log_covers_its_prefix(clause):
    assert clause in derived(JOURNAL)


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("name", ["refinement/paxos_consensus", "chain_replication", "floodset"])
def test_all_derived_clauses_can_be_written_as_lemmas(name):
    spec = load(SPECS / f"{name}.spec").spec
    clauses = [clause.formula for clause in ClauseSource(spec_with_proof_network(spec)).derived_candidates]
    patch = make_patch(spec, clauses)
    assert clauses and set(patch.names) <= {p.name for p in patch.spec.properties}


def test_no_clause_compares_a_number_with_itself():
    clauses = derived(TALLY)
    assert clauses and not [each for each in clauses if each.rpartition("=>")[2].count("count") > 1]
