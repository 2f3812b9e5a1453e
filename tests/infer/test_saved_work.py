"""The work around a search for lemmas stays small, and no shortcut proves a mutant."""

from dataclasses import replace
from unittest import mock

import pytest
from quorate.infer.repair import repair
from quorate.infer.search.fallbacks import Fallbacks
from quorate.infer.search.sizes import ScopeSizes
from quorate.infer.verifier import Verifier
from quorate.interpret.metered import instantiate_metered
from quorate.language import types as ty
from quorate.prove.options import Effort, ProofOptions, Recall
from quorate.prove.prove import build_full_plan, prove
from quorate.prove.solver.budget import Budget
from quorate.prove.solver.queries import QuerySession
from quorate.refute import growing
from quorate.verdict import Assurance, Status

from tests.edits import replaced
from tests.infer.test_lemma_search import OPTIONS
from tests.infer.test_strengthening import search_for
from tests.prove.proving import spec

FAIL_FAST = Effort(portfolio=False, fail_fast=True)
PLAIN = ProofOptions(
    explore=0.0, cache=False, jobs=1, effort=Effort(portfolio=False), budget=Budget(shrink=0.0, explore=0.0)
)
CALLS = """
spec Calls
order Peer
message Call from Peer to Peer
message Reply from Peer to Peer
network fifo
role Peer
    durable awaited: Set[Peer] = {}
    durable surprised: Bool = false
    action call(p in Peer)
        require p not in awaited
        awaited := awaited union {p}
        send Call to p
    on Call(m)
        send Reply to m.from
    on Reply(m)
        surprised := m.from not in awaited
        awaited := awaited minus {m.from}
invariant Calm
    forall p in Peer: not p.surprised
"""
METERS = """
spec Meters
sort Meter
state used: Map[Meter, 0..3] = [m in Meter -> 0]
state billed: Map[Meter, 0..3] = [m in Meter -> 0]
action use(m in Meter)
    require used[m] < 3
    used[m] := used[m] + 1
action bill
    billed := [m in Meter -> max(billed[m], used[m] - 1)]
invariant Each
    forall m in Meter: billed[m] <= used[m]
invariant Total
    (sum m in Meter: billed[m]) <= sum m in Meter: used[m]
"""
COUNTED = """
state units: 0..3*size(Meter) = 0
invariant Counted
    units == sum m in Meter: used[m]
"""
WITH_COUNTER = replaced(METERS, ("action bill", "    units := units + 1\naction bill")) + COUNTED
FALSE = "invariant Unused\n    forall m in Meter: used[m] == 0\n"


def obligations(text, **options):
    return {o.name: o for o in prove(spec(text), replace(PLAIN, **options)).obligations}


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.compiler
def test_turns_on_a_link_need_no_spurious_run(monkeypatch):
    monkeypatch.setattr(Verifier, "change_network", lambda *_: False)
    monkeypatch.setattr(Verifier, "fragile_obligations", lambda _: [])
    found = repair(spec(replaced(CALLS, ("order Peer", "sort Peer"))), OPTIONS)
    assert found.proved and "not ahead(" in found.patch.text
    mutant = replaced(found.patch.text, ("        require p not in awaited\n", ""))
    assert prove(spec(mutant), replace(PLAIN, effort=FAIL_FAST)).assurance is not Assurance.PROVED


def test_ordered_nodes_and_other_orders_grow_separately_and_queues_stay_short():
    scopes = ScopeSizes(build_full_plan(spec(CALLS + "order Time\n"), in_transit=True)).first_scopes()
    assert [(s.sizes[ty.Order("Peer")], s.sizes[ty.Order("Time")]) for s in scopes] == [(2, 4), (3, 3)]
    assert {max(s.integers) for s in scopes} == {2}


def test_sums_are_first_compared_term_by_term():
    name = "Total by bill"
    assert obligations(METERS, only=(name,))[name].how == "termwise sums, without sums"
    assert obligations(replaced(METERS, ("used[m] - 1", "1")), only=(name,))[name].status is Status.VIOLATED


@pytest.mark.parametrize(("more", "status"), [("", Status.HOLDS), (FALSE, Status.UNKNOWN)], ids=["true", "false"])
def test_a_trial_proof_leaves_hard_obligations_only_after_a_failure(more, status):
    only = ("Counted by use", *["Unused by use"] * bool(more))
    assert obligations(WITH_COUNTER + more, effort=FAIL_FAST, only=only)["Counted by use"].status is status


def test_a_trial_proof_finds_a_failure_of_a_later_step_before_it_proves_hard_obligations():
    text = replaced(WITH_COUNTER, ("action bill\n", "action bill\n    units := 0\n"))
    found = obligations(text, effort=FAIL_FAST, only=("Counted by use", "Counted by bill"))
    assert (found["Counted by use"].status, found["Counted by bill"].status) == (Status.UNKNOWN, Status.VIOLATED)


def test_a_failed_query_is_not_repeated_but_a_proof_is():
    options = {"only": ("Counted by use",), "recall": Recall(failed_queries={})}
    obligations(WITH_COUNTER, **options)
    with mock.patch.object(QuerySession, "ask_solver", autospec=True, side_effect=QuerySession.ask_solver) as ask:
        obligations(WITH_COUNTER, **options)
    assert {call.args[2].encoding for call in ask.call_args_list if not call.args[2].incremental} == {"sums"}


def test_an_undecided_invariant_is_derived_only_from_properties_that_imply_it():
    undecided = mock.Mock(property="Total", kind="kept")
    for text, derived in ((METERS, ["Total"]), (replaced(METERS, ("billed[m] <= used[m]", "billed[m] <= 2")), [])):
        with search_for(text) as search:
            fallbacks = Fallbacks(search)
            fallbacks.derive_invariants([undecided])
            assert [each.name for each in fallbacks.additions().proofs] == derived


def test_the_hunt_makes_up_no_instance_whose_constants_take_long_to_list():
    text = METERS + "constant rate: Map[Meter, 0..9]\nassume forall m, n in Meter: rate[m] + rate[n] < 15\n"
    assert growing.ShortSearches(spec(text), 0).usable_instances(["Each"])
    assert not growing.ShortSearches(spec(text), 0, listing_work=100).usable_instances(["Each"])
    assert growing.ShortSearches(spec(text + "instance two\n    Meter = 2\n"), 0, listing_work=100).usable_instances(
        ["Each"]
    )


def test_the_hunt_does_not_try_to_list_more_after_it_has_given_up():
    text = METERS + "constant rate: Map[Meter, 0..9]\nassume forall m, n in Meter: rate[m] + rate[n] < 15\n"
    searches = growing.ShortSearches(spec(text + "instance two\n    Meter = 2\n"), 0, listing_work=100)
    (decl,) = searches.usable_instances(["Each"])
    with mock.patch("quorate.hunt.growing.instantiate_metered", side_effect=instantiate_metered) as listing:
        assert searches.grow_instance(decl) == searches.grow_instance(decl, {"Meter": 2}) == decl
    assert listing.call_count == 1


@pytest.mark.slow
@pytest.mark.compiler
def test_a_violation_beyond_the_sample_is_found_in_a_declared_instance():
    rising = "".join(f"forall s{i + 1} in seen: s{i} < s{i + 1} => " for i in range(6))
    text = f"""spec Slots
order Slot from zero
state seen: Set[Slot] = {{}}
action add(s in Slot)
    seen := seen union {{s}}
invariant Few
    forall s0 in seen: {rising}false
instance nine
    Slot = 9
"""
    found = repair(spec(text), replace(OPTIONS, hunt=False, proof=replace(OPTIONS.proof, timeout=0.5)))
    assert found.verdict.assurance is Assurance.VIOLATED
