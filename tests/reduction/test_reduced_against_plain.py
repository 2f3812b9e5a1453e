"""The reduced search agrees with the plain one: on random protocols, on the gallery, and on mutants.

With `QUORATE_THOROUGH`, this takes all specs and mutants, and not only a few.
"""

from dataclasses import replace
from pathlib import Path

import pytest
from quorate.check.engines import engine
from quorate.language import ir
from quorate.language.load import load_source
from quorate.reduction.native.engine import search
from quorate.reduction.native.task import Reductions
from quorate.reduction.over_approximation import over_approximate
from quorate.reduction.split import split
from quorate.search.answer import End
from quorate.search.capabilities import Unavailable
from quorate.search.check import check
from quorate.search.options import Options
from quorate.source import SpecError
from quorate.verdict import Assurance, Status

from tests.catalogue import PROTOCOLS, THOROUGH, loaded
from tests.fuzz.campaign import Campaign
from tests.fuzz.case import Case
from tests.fuzz.checks.reduction import EACH, OPTIONS, disagreement, question, searches
from tests.fuzz.guard_specs import guards_text
from tests.fuzz.planted_reductions import REDUCTION_FAULTS, planted_reduction
from tests.fuzz.protocol_specs import protocol_text
from tests.mutants import MUTANTS, load_mutant

pytestmark = [
    pytest.mark.slow,
    pytest.mark.optimised,
    pytest.mark.compiler,
]

NUMBERS = sorted({fault.number for fault in REDUCTION_FAULTS.values() if fault.kind == "protocols"})


@pytest.mark.costly
@pytest.mark.parametrize("number", range(40) if THOROUGH else NUMBERS)
def test_random_protocols_agree(number: int) -> None:
    campaign = Campaign(0)
    assert campaign.compare(number, "protocols") is None
    assert campaign.checked["reductions_agree"] > campaign.unsupported["reductions_agree"]


@pytest.mark.costly
@pytest.mark.parametrize("number", range(40 if THOROUGH else 2))
def test_random_aggregates_agree(number: int) -> None:
    campaign = Campaign(0)
    assert campaign.compare(number, "aggregates") is None
    assert campaign.checked["summaries_agree"] > campaign.unsupported["summaries_agree"]


def test_random_protocols_exercise_each_reduction() -> None:
    case = Case(protocol_text(0, REDUCTION_FAULTS["dead_only_for_now"].number))
    results = searches(over_approximate(question(case.spec, case.decl)), (Reductions.NONE, *EACH))
    assert all(result.end is End.COMPLETE for result in results.values())
    assert [each for each in EACH if results[each].stored >= results[Reductions.NONE].stored] == []


GUARDS = [REDUCTION_FAULTS[name].number for name in ("each_guard_closes", "one_watcher_is_enough")]


@pytest.mark.parametrize("number", range(40) if THOROUGH else GUARDS)
def test_random_guards_agree(number: int) -> None:
    campaign = Campaign(0)
    assert campaign.compare(number, "guards") is None
    assert campaign.checked["reductions_agree"] > campaign.unsupported["reductions_agree"]


WITHOUT = {
    "tests of nodes": lambda parts: replace(parts, lifetimes=tuple(e for e in parts.lifetimes if not e.at_node)),
    "tests of the centre": lambda parts: replace(parts, lifetimes=tuple(e for e in parts.lifetimes if not e.in_centre)),
    "delayed steps": lambda parts: replace(parts, delayable=frozenset()),
}


@pytest.mark.costly
@pytest.mark.parametrize("reduction", WITHOUT)
def test_random_guards_exercise_each_reduction(reduction: str) -> None:
    def saves_states(number: int) -> bool:
        case = Case(guards_text(0, number))
        parts = split(asked := question(case.spec, case.decl))
        fewer = WITHOUT[reduction](parts)
        return fewer != parts and search(asked, parts, OPTIONS).stored < search(asked, fewer, OPTIONS).stored

    assert any(map(saves_states, range(40)))


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("name", REDUCTION_FAULTS)
def test_a_planted_fault_is_found(name: str) -> None:
    fault = REDUCTION_FAULTS[name]
    with planted_reduction(name):
        found = Campaign(0).compare(fault.number, fault.kind)
    how = f"`python -m tests.fuzz --plant {name} --kind {fault.kind} --seconds 600` finds another"
    assert found and found[0].what.startswith(("misses", "invents")), f"this spec does not show the fault. {how}"


def few(paths: list[Path], names: set[str]) -> list[object]:
    return [pytest.param(path, id=path.stem) for path in paths if THOROUGH or path.stem in names]


SAFETY = [path for path in PROTOCOLS if "\nliveness " not in path.read_text(encoding="ascii")]

REFUSED = {
    "byzantine_generals": "`synchronous` network",
    "ewd998_messages": "`WhiteProbeReturns` reads the messages in transit",
    "floodset": "`synchronous` network",
    "floodset_proof": "`synchronous` network",
}


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("path", few(SAFETY, {"election", "paxos", "paxos_proposers", "two_phase_commit"}))
def test_the_gallery_agrees(path: Path) -> None:
    """Lemmas are left out, because they make most messages exact."""
    spec = loaded(path).spec
    decl = spec.instances[0]
    only = tuple(p.name for p in spec.properties if p.kind != "lemma" and p.name in (decl.only or [p.name]))
    declared = question(spec, replace(decl, only=only, expected=()))
    if path.stem in REFUSED:
        with pytest.raises(Unavailable, match=REFUSED[path.stem]):
            over_approximate(declared)
        return
    asked = over_approximate(declared)
    assert disagreement(asked, searches(asked, (Reductions.NONE, *EACH, Reductions.ALL), most=10_000)) is None


BEYOND = {"raft_pysyncobj_sends_entries_without_leading", "zab_election_keeps_old_votes"}
"""Without their limit on messages, the search finds a run that exceeds it, or has too many states."""

SOME_MUTANTS = {"paxos_ignores_votes", "sharded_store_accepts_duplicates", "zab_delivers_on_propose"}


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("path", few(list(MUTANTS), SOME_MUTANTS))
def test_a_mutant_is_caught(path: Path) -> None:
    spec = load_source(load_mutant(path).source).spec
    (decl,) = spec.instances
    wanted = {expected.name for expected in decl.expected if isinstance(expected, ir.ExpectViolated)}
    if spec.network and spec.network.synchronous:
        with pytest.raises(SpecError, match="`synchronous` network"):
            check(spec, decl, engine=engine("reduced"))
        return
    if path.stem.startswith("ewd998_messages") and "Safra" in (decl.only or ["Safra"]):
        with pytest.raises(SpecError, match="`Safra` reads the messages in transit"):
            check(spec, decl, engine=engine("reduced"))
        return
    verdict = check(spec, decl, Options(threads=1, states=1_000_000), engine=engine("reduced"))
    if verdict.assurance is Assurance.INCONCLUSIVE and path.stem in BEYOND:
        assert {result.status for result in verdict.properties if result.name in wanted} == {Status.UNKNOWN}
        return
    # Another violation can come first, and ends the search.
    assert any(result.status is Status.VIOLATED for result in verdict.properties), verdict.reason
