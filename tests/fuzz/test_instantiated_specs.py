"""Instances prove most true obligations of random specs and no false one."""

from collections import Counter
from contextlib import suppress

import pytest
from quorate.source import SpecError

from tests.catalogue import seeds
from tests.fuzz.campaign import KINDS
from tests.fuzz.case import Case
from tests.fuzz.checks.instantiation import answers
from tests.fuzz.solvers import solving_here

pytestmark = pytest.mark.slow


def outcomes(kind, seed, count=8):
    """The number of obligations, by whether they are proved and whether they are false."""
    found = Counter()
    for number in range(count):
        with solving_here(), suppress(SpecError):
            found.update((proved, false) for _, proved, false in answers(Case(KINDS[kind][0](seed, number))))
    return found


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("seed", seeds(range(6), 1))
@pytest.mark.parametrize("kind", ["safety", "quantifiers", "extremes"])
def test_instances_prove_most_true_obligations_and_no_false_one(kind, seed):
    found = outcomes(kind, seed)
    assert found[True, True] == 0 < found[False, True]
    assert found[True, False] > found[False, False]
