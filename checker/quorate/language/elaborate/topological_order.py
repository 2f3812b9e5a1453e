"""Topological order of definitions, and cycles among them."""

from collections.abc import Collection, Mapping
from graphlib import CycleError, TopologicalSorter

MAX_CYCLES = 20  # cycles reported in one run


def sort_topologically(needs: Mapping[str, Collection[str]]) -> tuple[list[str], list[list[str]]]:
    """The names in topological order, without those on cycles, and the cycles.

    In a cycle, each name needs the next, and the last needs the first. The search ends after `MAX_CYCLES` cycles.
    """
    rest = {name: [other for other in others if other in needs] for name, others in needs.items()}
    places = {name: place for place, name in enumerate(needs)}
    cycles: list[list[str]] = []
    while len(cycles) < MAX_CYCLES:
        try:
            return [*TopologicalSorter(rest).static_order()], cycles
        except CycleError as error:
            found: list[str] = error.args[1]
            cycle = found[:0:-1]  # `found` lists each name before those that need it, and the first again at the end
            start = cycle.index(min(cycle, key=places.__getitem__))
            cycles.append(cycle[start:] + cycle[:start])
            rest = {n: [o for o in others if o not in cycle] for n, others in rest.items() if n not in cycle}
    return [], cycles


def format_cycle(cycle: list[str], verb: str) -> str:
    """A cycle as text for a message, such as "`a` needs `b` needs `a`"."""
    return f" {verb} ".join(f"`{name}`" for name in [*cycle, cycle[0]])
