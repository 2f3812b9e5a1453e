"""Compiled code skips properties whose bits it has seen, and nodes that a step cannot affect. No answer changes."""

from random import Random

import pytest
from quorate.native.compiler.program import generate
from quorate.native.kernels import FIRST_CAPACITY
from quorate.search.options import Options

from tests.catalogue import one_in
from tests.native.agreeing import both, question_of
from tests.search.exploring import first, spec_of

SYSTEM = """
sort Node
constant wanted: Bool
message Told(flag: Bool) from Node
message Asked from Node to Node
network lossy, duplicating, reordering
state shared: Bool = false
state unread: Bool = false
role Node
    durable count: 0..2 = 0
    action increment
        require count < 2
        count := count + 1
    action tell
        require count > 0
        send Told(count == 2)
    action ask(other in Node)
        require count == 2
        send Asked to other
action share
    require exists n in Node: n.count == 1
    shared := true
action hide
    require shared
    unread := true
instance two
    Node = 2
    allow deadlock
"""
OWN = ("n.count == 1", "n.count == 2", "sent Told(true) from n", "sent Told(false) from n", "sent Asked from n to n")
OTHER = ("shared", "sent Asked to n", "sent Told(true)", "(forall m in Node: m.count > 0)")


def random_invariants(random: Random) -> str:
    """Return invariants that each exclude one combination of facts, so that most are violated in few states."""
    facts = (*OWN, "wanted", "sent Asked from n", *random.sample(OTHER, random.randrange(3)))
    lines = []
    for number in range(30):
        chosen = [random.choice(("", "", "not ")) + f"({fact})" for fact in random.sample(facts, random.randint(2, 4))]
        quantifier = random.choice(("forall", "forall", "exists"))
        lines.append(f"invariant I{number}\n    {quantifier} n in Node: not ({' and '.join(chosen)})\n")
    return "".join(lines)


def test_random_invariants_have_footprints() -> None:
    spec = spec_of(SYSTEM + random_invariants(Random(0)))
    assert "FOOTPRINTS" in generate(question_of(spec, first(spec), Options()), FIRST_CAPACITY, False).text


@pytest.mark.costly(per_commit=2)
@pytest.mark.parametrize("seed", one_in(6, range(6)))
def test_each_violation_is_found_at_the_same_depth(seed: int) -> None:
    spec = spec_of(SYSTEM + random_invariants(Random(seed)))
    interpreted, compiled = both(spec, first(spec), stop_at_first=False)
    assert compiled == interpreted and len(compiled.runs) > 10


def test_a_clause_is_not_evaluated_for_a_node_of_another_sort() -> None:
    spec = spec_of("""
        sort Client
        sort Server
        state asked: Map[Client, Bool] = [c in Client -> false]
        state up: Map[Server, Bool] = [s in Server -> true]
        action ask(c in Client)
            asked[c] := true
        invariant Both
            forall c in Client: asked[c] or not asked[c]
            forall s in Server: up[s]
        instance small
            Client = 3
            Server = 1
        """)
    interpreted, compiled = both(spec, first(spec))
    assert compiled == interpreted and not compiled.runs


@pytest.mark.slow
def test_the_footprint_of_a_node_includes_what_it_reads_of_other_nodes() -> None:
    """Only `finish` leads to a violation, and the node's own values have occurred before without one."""
    spec = spec_of("""
        sort Node
        state early: Map[Node, Bool] = [n in Node -> false]
        state done: Map[Node, Bool] = [n in Node -> false]
        action begin(n in Node)
            require forall m in Node: not done[m]
            early[n] := true
        action finish(n in Node)
            done[n] := true
        invariant NobodyOvertakes
            forall n in Node: not done[n] or early[n] or forall m in Node: not early[m]
        instance two
            Node = 2
        """)
    interpreted, compiled = both(spec, first(spec))
    assert compiled == interpreted and compiled.runs
