"""The breadth-first traversal that the small searches share."""

from quorate.support.breadth_first import BreadthFirst

EDGES = {0: [1, 2], 1: [3, 0], 2: [3, 4], 3: [5], 4: [], 5: [5], 6: [4]}


def test_each_node_comes_once_with_its_depth_and_a_shortest_path() -> None:
    nodes = BreadthFirst([0, 6, 0])
    visited = []
    for node, depth in nodes:
        visited.append((node, depth))
        for successor in EDGES[node]:
            nodes.add(successor, node)
    assert visited == [(0, 0), (6, 0), (1, 1), (2, 1), (4, 1), (3, 2), (5, 3)]
    assert (nodes.path_to(5), nodes.path_to(4), nodes.path_to(6)) == ((0, 1, 3, 5), (6, 4), (6,))


def test_a_known_node_keeps_its_number_and_its_parent() -> None:
    nodes = BreadthFirst("ab")
    assert [nodes.add("c", "a"), nodes.add("c", "b"), nodes.add("a", "c")] == [True, False, False]
    assert (nodes.numbers, nodes.path_to("c")) == ({"a": 0, "b": 1, "c": 2}, ("a", "c"))
