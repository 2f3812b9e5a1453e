"""Features do not depend on the names of nodes, and on everything else in their aspects."""

from __future__ import annotations

from collections import Counter

import pytest
from quorate.hunt.features import Aspect, Reading, leaves
from quorate.native.compiler.lower.encoding import encoding_of
from quorate.native.compiler.nodes import nodes_of

from tests.explore.exploring import interpreter_of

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


def described(node, **fields):
    """The values of the leaves of a node that has these fields, with their aspects."""
    encoding = encoding_of(interpreter_of(SPEC).instance, 8)
    given, layout = NOTHING | fields, encoding.layout
    values = [given[v.short_name] for v in encoding.instance.spec.variables]
    state = [
        value if field.name == "leader" else (value,) * 3 for field, value in zip(layout.fields, values, strict=True)
    ]
    packed, found = int.from_bytes(encoding.layout.encode(state), "little"), Counter()
    for leaf in leaves(encoding.instance.spec, encoding.layout, nodes_of(encoding)):
        value = packed >> leaf.at & (1 << leaf.width) - 1
        if leaf.node == node and value >= leaf.skip:
            value = (value - leaf.skip) // leaf.divisor % leaf.modulus if leaf.modulus else value
            read = {Reading.VALUE: value, Reading.EQUALS: value == leaf.operand, Reading.MEMBERS: value.bit_count()}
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
