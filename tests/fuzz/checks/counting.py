"""Proofs about sizes, compared with all states of one to six nodes. All variables of the spec are sets of nodes."""

from collections.abc import Iterator, Set
from dataclasses import replace
from itertools import combinations_with_replacement
from random import Random

from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter, State
from quorate.language import types as ty
from quorate.prove.counting.first_order import SizeRemover, has_count
from quorate.prove.counting.linear import sum_to_term
from quorate.prove.counting.thresholds import unknown_size
from quorate.prove.logic import terms as t
from quorate.prove.logic.structure import FiniteStructure
from quorate.prove.logic.symbols import CountingSymbol, Sort
from quorate.prove.logic.terms import Name
from quorate.prove.options import Effort
from quorate.prove.planning.obligations import plan_obligations
from quorate.prove.solver.grounding import FiniteScope
from quorate.source import SpecError
from quorate.verdict import Status

from tests.fuzz.case import Case, Finding

NODES = range(1, 7)


def counts_hold(case: Case) -> Finding | None:
    """A proved invariant is true whichever nodes are in which sets."""
    verdict = case.prove(effort=Effort(portfolio=False))
    proved = {p.name for p in verdict.properties if p.status is Status.HOLDS}
    for name, where in violations(case, proved):
        return Finding("counting", "", f"prove: `{name}` holds\ninterpreter: it is false {where}")
    case.proved |= proved
    return case.proved_by(verdict)


def violations(case: Case, names: Set[str]) -> Iterator[tuple[str, str]]:
    """Those of the named invariants that are false in some state, each with the first such state."""
    left = {p.name: p.clauses for p in case.spec.properties if p.name in names}
    for size in NODES if left else ():
        try:
            instance = instantiate(case.spec, replace(case.decl, sizes=(("Node", size),)))
        except SpecError:
            case.skip("in some size, no constants satisfy the assumptions")
            continue
        interpreter = Interpreter(instance)
        holds = {name: interpreter.predicate(clauses) for name, clauses in left.items()}
        for number, world in enumerate(instance.valuations):
            faulty = world.constants.get("faulty", frozenset())
            if faulty != frozenset(range(len(faulty))):
                continue
            for state in _states(len(case.spec.variables), len(faulty), size, number):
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


def sizes_are_removed_exactly(case: Case) -> Finding | None:
    """Each comparison of sizes has the value of its translation, if a hidden sort has all its elements."""
    planned, random = plan_obligations(case.spec), Random(case.text)
    parts = (x for fact in (*planned.axioms, *planned.invariants) for x in t.subterms(fact.formula))
    for comparison in (x for x in parts if x.op in ("le", "eq") and has_count(x)):
        for formula in (comparison, t.not_(comparison)):
            sizes = SizeRemover(planned.vocabulary)
            translated = sizes.remove_sizes(formula)
            for nodes in (1, 2, 2, 3, 3, 4):
                structure, env = _RandomSets(nodes, sizes, random), dict.fromkeys(formula.free, 0)
                if (expected := structure.truth(formula, env)) != structure.truth(translated, env):
                    return Finding(
                        "sizes", "", f"a comparison is {expected}, unlike its translation: {structure.chosen}"
                    )
    return None


class _RandomSets(FiniteStructure):
    """Random sets and integers. The digits of a hidden element say in how many of its levels each node is."""

    def __init__(self, nodes: int, sizes: SizeRemover, random: Random) -> None:
        self.nodes, self.random = nodes, random
        self.thresholds = {each.key: each for each in sizes.thresholds}
        self.counts = {unknown_size(count).name: count for count in sizes.constant_sets}
        hidden = {each.hidden_sort: (len(each.steps) + 1) ** nodes for each in sizes.thresholds}
        self.scope = FiniteScope({ty.Sort("Node"): nodes, **hidden}, ())
        self.chosen: dict[tuple[Name, tuple[int, ...]], int] = {}

    def symbol_value(self, name: Name, values: tuple[int, ...], sort: Sort) -> int:
        match name:
            case CountingSymbol("size"):
                return self.value(self.counts[name], {})
            case CountingSymbol("level", key, int(level)):
                return int(self.digit(key, *values) > level)
            case CountingSymbol("passes", key):
                threshold = self.thresholds[key]
                total = sum(sum(threshold.steps[: self.digit(key, values[0], n)]) for n in range(self.nodes))
                return int(total >= self.value(sum_to_term(threshold.bound), {}))
            case _:
                return self.chosen.setdefault((name, values), self.random.randint(0, 1))

    def digit(self, key: str, quorum: int, node: int) -> int:
        base = len(self.thresholds[key].steps) + 1
        return quorum // base**node % base
