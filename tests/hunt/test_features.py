"""Features do not depend on the names of nodes, and on everything else in their aspects."""

from collections import Counter

import pytest
from quorate.hunt.features import Aspect, LeafMode, state_leaves
from quorate.native.compiler.lower.encoding import encoding_of
from quorate.native.compiler.nodes import nodes_of

from tests.search.exploring import interpreter_of

SPEC = """
sort Node
record Vote(by: Node, round: 0..2)
state leader: Node? = none
role Node
    durable vote: Vote? = none
    volatile heard: Set[Node] = {}
    volatile match: Map[Node, 0..3] = [n in Node -> 0]
    action wait
        skip
instance i
    Node = 3
"""
NOTHING = {"leader": None, "vote": None, "heard": frozenset(), "match": (0, 0, 0)}


def number_in(packed, leaf):
    """The value of a leaf in a packed state, or None if it is part of an empty option."""
    value = packed >> leaf.at & (1 << leaf.width) - 1
    for digit in leaf.digits:
        if value < digit.skip:
            return None
        value = (value - digit.skip) // digit.weight % digit.base
    return value


def described(node, **fields):
    """The values of the leaves of a node that has these fields, with their aspects."""
    encoding = encoding_of(interpreter_of(SPEC).instance, 8)
    given, layout = NOTHING | fields, encoding.layout
    values = [given[v.short_name] for v in encoding.instance.spec.variables]
    state = [
        value if field.name == "leader" else (value,) * 3 for field, value in zip(layout.fields, values, strict=True)
    ]
    packed, found = int.from_bytes(encoding.layout.encode(state), "little"), Counter()
    for leaf in state_leaves(encoding.instance.spec, encoding.layout, nodes_of(encoding)):
        if leaf.node == node and (value := number_in(packed, leaf)) is not None:
            read = {LeafMode.VALUE: value, LeafMode.EQUALS: value == leaf.operand, LeafMode.MEMBERS: value.bit_count()}
            found[leaf.aspect, leaf.path, read[leaf.reading]] += 1
    return found


@pytest.mark.parametrize(
    ("name", "of_first", "renamed", "different", "aspect"),
    [
        ("leader", 0, 2, 1, Aspect.VOLATILE),
        ("vote", (0, 1), (2, 1), (1, 1), Aspect.DURABLE),
        ("vote", (1, 1), (0, 1), (1, 2), Aspect.DURABLE),
        ("heard", frozenset({0, 1}), frozenset({2, 0}), frozenset({1, 2}), Aspect.PEERS),
        ("heard", frozenset({1}), frozenset({0}), frozenset({1, 2}), Aspect.PEERS),
        ("match", (3, 1, 2), (2, 1, 3), (1, 3, 2), Aspect.PEERS),
    ],
)
def test_nodes_that_differ_only_in_names_look_alike(name, of_first, renamed, different, aspect):
    first = described(0, **{name: of_first})
    assert first == described(2, **{name: renamed})
    assert {key[0] for key in described(0, **{name: different}) - first} == {aspect}


LOGS = """
order Term from zero
order Index
record Entry(term: Term, sure: Bool)
record Write(log: Map[Index, Entry?], last: Index)
state write: Write? = none
action wait
    skip
instance i
    Term = 6
    Index = 2
"""


@pytest.mark.parametrize(
    ("write", "terms"),
    [(None, [None, None]), (((None, (4, True)), 1), [None, 4]), ((((5, False), (0, True)), 0), [5, 0])],
)
def test_terms_count_by_rank_within_nested_values_and_positions_do_not(write, terms):
    encoding = encoding_of(interpreter_of(LOGS).instance, 8)
    packed = int.from_bytes(encoding.layout.encode([write]), "little")
    found = state_leaves(encoding.instance.spec, encoding.layout, nodes_of(encoding), ranks=True)
    assert [number_in(packed, leaf) for leaf in found if leaf.reading is LeafMode.RANK] == terms


def test_a_sequence_can_count_only_by_the_rank_of_its_length():
    text = LOGS.replace("order Index", "order Index from zero").replace("Map[Index, Entry?]", "Seq[Index, Entry]")
    encoding = encoding_of(interpreter_of(text.replace("Index = 2", "Index = 4")).instance, 8)
    packed = int.from_bytes(encoding.layout.encode([(((5, True), (4, False)), 3)]), "little")
    found = state_leaves(encoding.instance.spec, encoding.layout, nodes_of(encoding), ranks=True, lengths=True)
    assert [number_in(packed, leaf) for leaf in found if leaf.reading is LeafMode.RANK] == [2, 3]
    assert not any("sure" in leaf.path for leaf in found)
