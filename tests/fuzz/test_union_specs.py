"""A spec with a union of types behaves like the same spec with a written enum."""

from dataclasses import replace

import pytest
import quorate
from quorate.search.check import check

from tests.fuzz.case import ALL_FINDINGS
from tests.fuzz.union_specs import twins


def summary(text: str) -> object:
    spec = quorate.loads(text).typed
    found = check(spec, spec.instances[0], replace(ALL_FINDINGS, depth=5))
    results = [(p.name, p.status, p.trace and len(p.trace.steps)) for p in found.properties]
    return found.census.states, [action.taken for action in found.census.actions], results


@pytest.mark.parametrize("number", range(6))
def test_a_union_agrees_with_a_written_enum(number: int) -> None:
    union, enum = twins(0, number)
    assert summary(union) == summary(enum)
