"""Proofs about sizes, compared with all states of one to six nodes. All variables of the spec are sets of nodes."""

from __future__ import annotations

from collections.abc import Iterator, Set
from dataclasses import replace
from itertools import combinations_with_replacement

from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter, State
from quorate.source import SpecError
from quorate.verdict import Status

from tests.fuzz.case import Case, Finding

NODES = range(1, 7)


def counts_hold(case: Case) -> Finding | None:
    """A proved invariant is true whichever nodes are in which sets."""
    proved = {p.name for p in case.prove().properties if p.status is Status.HOLDS}
    for name, where in violations(case, proved):
        return Finding("counting", "", f"prove: `{name}` holds\ninterpreter: it is false {where}")
    case.proved |= proved
    return None


def violations(case: Case, names: Set[str]) -> Iterator[tuple[str, str]]:
    """Those of the named invariants that are false in some state, each with the first such state."""
    left = {p.name: p.clauses for p in case.spec.properties if p.name in names}
    for size in NODES if left else ():
        try:
            instance = instantiate(case.spec, replace(case.decl, sizes=(("Node", size),)))
        except SpecError:
            continue  # no constants satisfy the assumptions
        interpreter = Interpreter(instance)
        holds = {name: interpreter.predicate(clauses) for name, clauses in left.items()}
        for number, world in enumerate(instance.worlds):
            faulty = len(constant := world.constants.get("faulty", ()))
            for state in (
                _states(len(case.spec.variables), faulty, size, number) if max(constant, default=-1) < faulty else ()
            ):
                for name in [name for name in left if not holds[name](state)]:
                    del left[name]
                    yield name, f"with {size} nodes and {dict(world.constants)} in {state[:-1]}"


def _states(sets: int, faulty: int, size: int, world: int) -> Iterator[State]:
    """All states up to a renaming of nodes, if the first nodes are the faulty ones."""
    regions = range(2**sets)
    for first in combinations_with_replacement(regions, faulty):
        for rest in combinations_with_replacement(regions, size - faulty):
            inside = (frozenset(n for n, region in enumerate(first + rest) if region >> i & 1) for i in range(sets))
            yield (*inside, world)
