"""Families of quorums that intersect only where the spec says so.

If each kind has the majorities, all kinds are alike, and clauses that confuse them are true in the sample.
"""

import random
from collections.abc import Mapping
from dataclasses import replace
from itertools import combinations_with_replacement, permutations, product

from quorate.interpret.evaluate import Evaluator
from quorate.interpret.evaluation_errors import CutOff, EvaluationError
from quorate.interpret.instance import Instance
from quorate.interpret.interpreter import state_readers
from quorate.language import ir

QUORUMS = 3
"""The most quorums of one kind. Three can meet in pairs without a common member."""
TRIES = 48
"""The random choices of which the best is taken."""

type _Families = Mapping[str, tuple[frozenset[int], ...]]


def sparse_families(instance: Instance, rng: random.Random) -> tuple[tuple[str, ir.Listed], ...]:
    """Minimal quorums for the first valuation of an instance, whose kinds differ in many ways."""
    best = max((_random_minimal_families(instance, rng) for _ in range(TRIES)), key=_count_differences)
    return tuple((name, ir.Listed(tuple(tuple(sorted(each)) for each in family))) for name, family in best.items())


def _random_minimal_families(instance: Instance, rng: random.Random) -> _Families:
    """Start with quorums of all elements, and remove members in random order as far as the spec allows."""
    domains = instance.valuations[0].domains
    families = {q.name: (frozenset(range(domains.size(q.of))),) * QUORUMS for q in instance.spec.quorums}
    members = [(name, i, member) for name, family in families.items() for i in range(QUORUMS) for member in family[i]]
    for name, i, member in rng.sample(members, len(members)):
        family = families[name]
        fewer = families | {name: (*family[:i], family[i] - {member}, *family[i + 1 :])}
        if len(family[i]) > 1 and _is_allowed(instance, fewer):
            families = fewer
    return families


def _is_allowed(instance: Instance, families: _Families) -> bool:
    spec = instance.spec
    meeting = ((families[quorum.name], families[other]) for quorum in spec.quorums for other in quorum.meets)
    if not all(a & b for pair in meeting for a, b in product(*pair)):
        return False
    distinct = {name: tuple(dict.fromkeys(family)) for name, family in families.items()}
    evaluator = Evaluator(
        replace(instance.valuations[0].domains, families=distinct, _listed={}), state_readers(instance)
    )
    state = (*(None for _ in spec.variables), 0)
    try:
        return all(evaluator.compile(c)(state, {}) for p in spec.properties if p.kind == "assume" for c in p.clauses)
    except EvaluationError, CutOff, IndexError:  # a constant may be a quorum that has merged with another
        return False


def _count_differences(families: _Families) -> int:
    """How many of these claims are false: some two or three kinds always meet; one kind always contains another."""
    choices = (each for count in (2, 3) for each in combinations_with_replacement(families.values(), count))
    meeting = [all(frozenset.intersection(*quorums) for quorums in product(*kinds)) for kinds in choices]
    containing = [all(any(b <= a for b in inner) for a in outer) for outer, inner in permutations(families.values(), 2)]
    return [*meeting, *containing].count(False)
