"""The comparison of engines finds planted faults, which would cause wrong verdicts."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.fuzz.campaign import Campaign
from tests.fuzz.planted import FAULTS, planted
from tests.fuzz.solvers import solving_here

FOUND = Path(__file__).parent / "found"


@pytest.fixture(autouse=True)
def solvers() -> Iterator[None]:
    with solving_here():
        yield


@pytest.mark.parametrize("name", FAULTS)
@pytest.mark.slow
def test_fault_is_found_in_its_spec(name: str) -> None:
    text = (FOUND / f"{name}.spec").read_text(encoding="utf-8")
    with planted(name):
        findings = (Campaign(0).examine(text, check) for check in (FAULTS[name].check, "proofs_hold", "export_agrees"))
        found = next(filter(None, findings), None)
    assert found and found.what not in ("NameError", "AttributeError"), "the planted text may have an old name"


@pytest.mark.costly(per_commit=3)
@pytest.mark.slow
@pytest.mark.parametrize("name", FAULTS)
def test_fault_is_found_in_a_random_spec(name: str) -> None:
    fault = FAULTS[name]
    assert Campaign(0, [fault.check]).compare(fault.number, fault.kind) is None
    with planted(name):
        found = Campaign(0, [fault.check]).compare(fault.number, fault.kind)
    how = f"`python -m tests.fuzz --plant {name} --check {fault.check} --seconds 3600` finds another"
    assert found, f"random specs have changed, and spec {fault.number} does not show the fault. {how}"
