"""Algorithms on directed graphs whose nodes are numbers."""

from collections.abc import Iterable, Iterator, Mapping


def strong_components(graph: Mapping[int, Iterable[int]]) -> Iterator[list[int]]:
    """The strongly connected components, each after those that it leads to (Tarjan's algorithm, without recursion)."""
    low: dict[int, int] = {}
    stack: list[int] = []
    for root in graph:
        if root in low:
            continue
        low[root] = 0
        stack.append(root)
        path = [(root, 0, iter(graph[root]))]
        while path:
            node, place, others = path[-1]
            for other in others:
                if other not in low:
                    low[other] = len(stack)
                    path.append((other, len(stack), iter(graph[other])))
                    stack.append(other)
                    break
                if low[other] < low[node]:
                    low[node] = low[other]
            else:
                path.pop()
                if low[node] == place:
                    yield (component := stack[place:])
                    low.update(dict.fromkeys(component, len(graph)))
                    del stack[place:]
                else:
                    low[path[-1][0]] = min(low[path[-1][0]], low[node])
