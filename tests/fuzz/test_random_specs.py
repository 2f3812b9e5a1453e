"""All engines agree on random specs, and on specs for which they once disagreed."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from quorate.language.load import load_source
from quorate.source import Source, SpecError

from tests.catalogue import seeds
from tests.fuzz.accounts import Engine, Pair
from tests.fuzz.campaign import KINDS, LIVENESS, OUTCOMES, SAFETY, Campaign
from tests.fuzz.case import Case
from tests.fuzz.features import Feature
from tests.fuzz.generate import spec_text
from tests.fuzz.shrink import shrunk
from tests.fuzz.solvers import solving_here

FOUND = sorted((Path(__file__).parent / "found").glob("*.spec"))


@pytest.fixture(autouse=True)
def solvers() -> Iterator[None]:
    with solving_here():
        yield


def compare(seed: int, specs: int, kind: str = "safety", first: int = 0) -> Campaign:
    campaign = Campaign(seed)
    for number in range(first, first + specs):
        found = campaign.compare(number, kind)
        assert found is None, f"{kind} spec {number} of seed {seed}: {found[0].said}"
    return campaign


@pytest.mark.slow
def test_engines_agree() -> None:
    campaign = compare(seed=0, specs=5)
    assert all(campaign.outcomes[outcome] for outcome in OUTCOMES)


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("seed", seeds(range(1, 9), 2))
@pytest.mark.parametrize("first", [0, 10, 20])
def test_engines_agree_on_many_specs(seed: int, first: int) -> None:
    compare(seed, specs=10, first=first)


@pytest.mark.costly
@pytest.mark.slow
def test_proved_rankings_hold() -> None:
    campaign = Campaign(1, ["rankings_hold", "export_agrees"])
    for number in range(30):
        assert campaign.compare(number, "liveness") is None, number
    assert all(campaign.outcomes[outcome] for outcome in OUTCOMES)


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("first", [0, 3], ids=["by kind", "slow"])
def test_proved_rankings_hold_with_changing_messages_and_slow_steps(first: int) -> None:
    campaign = compare(seed=0, specs=1, kind="polls", first=first)
    assert campaign.outcomes["proved"] and not campaign.refused


@pytest.mark.costly
@pytest.mark.slow
def test_proved_rankings_hold_on_each_network() -> None:
    campaign = compare(seed=0, specs=5, kind="requests")
    assert campaign.outcomes["proved"] and campaign.outcomes["violated"] and not campaign.refused


@pytest.mark.costly
@pytest.mark.slow
def test_engines_agree_on_fair_lossy_links() -> None:
    campaign = compare(seed=1, specs=12, kind="links")
    assert campaign.outcomes["violated"] and not campaign.refused and not campaign.unsupported.total()


@pytest.mark.costly
@pytest.mark.slow
def test_unbounded_types_agree_with_wide_ranges() -> None:
    campaign = compare(seed=1, specs=6, kind="unbounded", first=1)
    assert campaign.checked["wide_ranges_agree"] and not campaign.refused


@pytest.mark.slow
def test_engines_agree_on_computed_bounds_of_ranges() -> None:
    campaign = compare(seed=1, specs=8, kind="ranges")
    assert campaign.checked["induction_agrees"] and not campaign.refused and not campaign.unsupported.total()


@pytest.mark.costly
@pytest.mark.slow
def test_engines_agree_on_the_order_of_queues() -> None:
    campaign = Campaign(0, ["compiled_code_agrees", "export_agrees"])
    assert [campaign.compare(number, "queues") for number in (0, 2, 4)] == [None] * 3
    assert all(campaign.accounts.decided[each][Pair({Feature.QUEUE_ORDER})] for each in (Engine.NATIVE, Engine.EXPORT))


@pytest.mark.costly
@pytest.mark.slow
def test_names_change_no_proof() -> None:
    campaign = compare(seed=1, specs=40, kind="quantifiers")
    assert campaign.checked["names_for_solvers"] - campaign.unsupported["names_for_solvers"] > 30


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("kind", ["counting", "counters", "sums"])
def test_proofs_about_sizes_hold(kind: str) -> None:
    campaign = compare(seed=1, specs=4, kind=kind)
    assert campaign.outcomes["proved"] and campaign.outcomes["violated"] and not campaign.unsupported.total()


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize(
    ("kind", "numbers"), [("extremes", (5, 11, 13)), ("arguments", (2, 12, 19, 30)), ("mappings", (1, 24, 44))]
)
def test_proofs_with_partial_operations_and_mappings_hold(kind: str, numbers: tuple[int, ...]) -> None:
    """Most of these specs have a false claim that a wrong translation would prove."""
    campaign = Campaign(0, ["easy_proofs_hold", "mappings_agree"] if kind == "mappings" else ["proofs_hold"])
    assert [campaign.compare(number, kind) for number in numbers] == [None] * len(numbers)
    assert campaign.outcomes["proved"] and not campaign.refused and not campaign.unsupported.total()


@pytest.mark.costly
@pytest.mark.slow
def test_exported_formulas_agree() -> None:
    campaign = compare(seed=1, specs=30, kind="formulas")
    assert campaign.checked["names_for_tla"] - campaign.unsupported["names_for_tla"] > 20


@pytest.mark.slow
@pytest.mark.parametrize("path", FOUND, ids=lambda path: path.stem)
def test_engines_agree_where_they_did_not(path: Path) -> None:
    case, campaign = Case(path.read_text(encoding="utf-8")), Campaign(0)
    checks = [check.__name__ for check, period in (LIVENESS if case.spec.liveness else SAFETY).items() if period == 1]
    for check in (*checks, "export_agrees", *(["cuts_prove_nothing"] if case.spec.liveness else [])):
        assert campaign.check(check, case) is None


@pytest.mark.costly(per_commit=3)
@pytest.mark.slow
@pytest.mark.parametrize(
    ("kind", "specs"),
    [
        ("safety", 40),
        ("liveness", 20),
        ("formulas", 10),
        ("counting", 10),
        ("counters", 4),
        ("sums", 4),
        ("extremes", 10),
        ("arguments", 10),
    ],
)
def test_most_specs_have_no_errors(kind: str, specs: int) -> None:
    refused = 0
    for number in range(specs):
        try:
            load_source(Source("random.spec", KINDS[kind][0](2, number)))
        except SpecError:
            refused += 1
    assert refused <= max(1, specs * 3 / 40)


def test_specs_depend_on_the_seed_only() -> None:
    assert spec_text(3, 4) == spec_text(3, 4) != spec_text(3, 5)


def test_a_failing_spec_is_made_small() -> None:
    text = spec_text(0, 5)
    small = shrunk(text, lambda attempt: "instance i" in attempt)
    assert "instance i" in small and len(small.splitlines()) < 5


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("seed", [1, 2])
def test_engines_agree_on_liveness(seed: int) -> None:
    campaign = compare(seed, specs=20, kind="liveness")
    assert all(campaign.outcomes[outcome] for outcome in OUTCOMES)
    assert all(campaign.checked[name] > campaign.unsupported[name] for name in campaign.checked)


@pytest.mark.costly
@pytest.mark.slow
def test_engines_agree_on_disks() -> None:
    campaign = Campaign(1, ["steps_agree", "proofs_hold", "compiled_code_agrees"])
    for number in (47, 48):  # two small specs with syncs, messages that wait, and `on restart`
        assert campaign.compare(number, "disks") is None, number
    assert {"state synced", "state queued"} <= campaign.constructs.keys()
