"""Each bug occurs in its plans, while the correct model passes. The tests in `tests/conform` check that it is found."""

import pytest

from models.protocols import PROTOCOLS
from models.simulate import shrunk
from models.simulator import simulate
from tests.models.bugs import BUGS, Bug


def named(bug: Bug) -> str:
    return bug.name


@pytest.mark.costly(per_commit=3)
@pytest.mark.slow
@pytest.mark.parametrize("bug", BUGS, ids=named)
def test_a_bug_occurs_in_its_plans(bug: Bug) -> None:
    for plan in bug.plans:
        broken, healthy = (
            simulate(plan, protocol, record=True, continue_after_failure=True)
            for protocol in (bug.protocol, PROTOCOLS[plan.protocol])
        )
        assert healthy.failure is None
        if bug.shows_in == "trace":
            assert broken.trace != healthy.trace
        else:
            assert broken.history != healthy.history


def test_a_failing_run_is_reduced() -> None:
    (bug,) = (bug for bug in BUGS if bug.name == "skips log check")
    first = simulate(bug.plans[0], bug.protocol)
    assert first.failure and first.failure.startswith("agreement")
    small = shrunk(first, bug.protocol, tries=150)
    assert small.failure and small.failure.startswith("agreement")
    assert small.trace
    assert small.events < first.events
    assert (len(small.plan.faults), small.plan.operations) < (len(first.plan.faults), first.plan.operations)
    assert simulate(small.plan, bug.protocol).failure == small.failure
