"""Constants of an instance: every part of a value must be valid for the constant's type."""

import pytest
from quorate.interpret.instance import instantiate
from quorate.source import SpecError

from tests.edits import replaced
from tests.search.exploring import codes_of, first, spec_of

NAMING = """
sort Node
order Rank from zero
record Pair(node: Node, more: Set[Node])
constant c: {type}
state s: Bool = false
action flip
    s := not s
invariant Known
    s or c == c
instance few
    Node = 3
    Rank = 2
    c = {value}
"""

UNKNOWN = [
    ("Node", "n3"),
    ("Node?", "n3"),
    ("Set[Node]", "{n3}"),
    ("Set[Node]", "{n0, n3}"),
    ("Set[Rank]", "{0, 2}"),
    ("Set[Node?]", "{none, n3}"),
    ("Set[Set[Node]]", "{{n0}, {n1, n3}}"),
    ("Pair", "Pair(n3, {})"),
    ("Set[Pair]", "{Pair(n0, {n1}), Pair(n1, {n4})}"),
    ("Set[0..2]", "{1, 3}"),
    ("Seq[0..2, Node]", "[n0, n3]"),
    ("Seq[0..2, 0..2]", "[3]"),
]


# Regression: with three nodes, `liars = {n3}` was accepted and disabled all faults.
@pytest.mark.parametrize(("type_", "value"), UNKNOWN)
def test_constant_with_unknown_element_is_rejected(type_: str, value: str) -> None:
    assert codes_of(NAMING.format(type=type_, value=value)) == ["Q0507"]


def test_set_with_elements_beyond_a_smaller_size_is_rejected() -> None:
    spec = spec_of(NAMING.format(type="Set[Node]", value="{n2}"))
    instantiate(spec, first(spec))
    with pytest.raises(SpecError) as error:
        instantiate(spec, first(spec), {"Node": "2"})
    assert [d.code for d in error.value.diagnostics] == ["Q0507"]


MAPS = """
sort Node
enum Kind = a, b
constant weight: Map[Node, 0..3]
constant likes: Map[1..2, Map[Kind, Node?]]
state s: Bool = false
action flip
    s := not s
invariant Known
    s or forall n in Node: weight[n] < 3 and likes[1][a] != likes[2][a]
instance few
    Node = 2
"""


def test_map_constant_is_given_by_keys() -> None:
    given = "    weight = [n1 -> 1, n0 -> 2]\n    likes = [1 -> [a -> n0, b -> none], 2 -> [a -> n1, b -> n1]]\n"
    spec = spec_of(MAPS + given)
    (world,) = instantiate(spec, first(spec)).valuations
    assert world.constants == {"weight": (2, 1), "likes": ((0, None), (1, 1))}


def test_map_constant_may_have_one_value_for_all_keys() -> None:
    spec = spec_of(MAPS + "    weight = [n in Node -> 2]\n")
    assert {world.constants["weight"] for world in instantiate(spec, first(spec)).valuations} == {(2, 2)}


@pytest.mark.parametrize(
    "given", ["[n0 -> 1]", "[n0 -> 1, n2 -> 1]", "[n0 -> 1, n1 -> 1, n0 -> 2]", "[n0 -> 1, n1 -> 4]"]
)
def test_invalid_map_constant_is_rejected(given: str) -> None:
    assert codes_of(f"{MAPS}    weight = {given}\n") == ["Q0507"]


CHOSEN = """
sort Node
constant liars: Set[Node]
constant most: Int
state last: Node? = none
action speak(n in Node)
    require n not in liars
    last := n
invariant LiarsAreSilent
    forall n in liars: last != n
instance any_two
    Node = 4
    most = 2
    liars = most of Node
    allow deadlock
"""


def test_constant_given_by_size_ranges_over_all_sets_of_that_size() -> None:
    spec = spec_of(CHOSEN)
    instance = instantiate(spec, first(spec))
    assert [set(world.constants["liars"]) for world in instance.valuations] == [
        {0, 1}, {0, 2}, {0, 3}, {1, 2}, {1, 3}, {2, 3},
    ]  # fmt: skip
    assert ("liars", "most of Node") in instance.sizes and instance.open == {"liars"}


@pytest.mark.parametrize(
    ("line", "code"), [("5 of Node", "Q0511"), ("2 of Nodes", "Q0212"), ("size({1}) of Node", "Q0409")]
)
def test_impossible_set_size_is_rejected(line: str, code: str) -> None:
    assert codes_of(replaced(CHOSEN, ("most of Node", line))) == [code]
