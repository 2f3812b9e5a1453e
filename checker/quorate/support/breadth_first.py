"""Breadth-first traversal of a graph that the caller discovers as it goes. It knows nothing of states or properties."""

from collections.abc import Hashable, Iterable, Iterator


class BreadthFirst[Node: Hashable]:
    """The `nodes` found so far in their order, with their `numbers` and `depths`.

    A loop over it gets each node with its depth, level by level, and calls `add` for the successors that it wants. So
    the caller decides what is evaluated, in which order, and when to stop.
    """

    def __init__(self, starts: Iterable[Node] = ()) -> None:
        self.nodes: list[Node] = []
        self.numbers: dict[Node, int] = {}
        self.depths: list[int] = []
        self._parents: list[int | None] = []
        for node in starts:
            self.add(node)

    def __iter__(self) -> Iterator[tuple[Node, int]]:
        return zip(self.nodes, self.depths, strict=True)  # both lists grow during the loop

    def __len__(self) -> int:
        return len(self.nodes)

    def __contains__(self, node: Node) -> bool:
        return node in self.numbers

    def add(self, node: Node, parent: Node | None = None) -> bool:
        """Add a successor of `parent`, or else a start. Return whether it is new."""
        if node in self.numbers:
            return False
        parent_number = None if parent is None else self.numbers[parent]
        self._parents.append(parent_number)
        self.depths.append(0 if parent_number is None else self.depths[parent_number] + 1)
        self.numbers[node] = len(self.nodes)
        self.nodes.append(node)
        return True

    def path_to(self, node: Node) -> tuple[Node, ...]:
        """Return the path by which a node was first found, from its start."""
        path = [node]
        number = self._parents[self.numbers[node]]
        while number is not None:
            path.append(self.nodes[number])
            number = self._parents[number]
        return tuple(reversed(path))
