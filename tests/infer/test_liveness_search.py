"""The search for whole proofs of liveness. Each design has a broken twin, which must stay unproved."""

from pathlib import Path

import pytest
from quorate.cli.output.spec_files import apply_changes
from quorate.infer import liveness
from quorate.infer.answers import find_lemmas
from quorate.infer.rankings.proposals import ProofProposer, Proposal
from quorate.language.load import load, with_total_maps
from quorate.prove.options import ProofOptions
from quorate.verdict import Status
from quorate.verdict.repair import ProofRepair

from tests.catalogue import ROOT
from tests.edits import replaced
from tests.prove.proving import spec

DESIGNS = ROOT / "bench" / "live_designs"

RETRIES = """\
spec Retries
constant most: Int
assume most >= 1
state tries: 0..most = 0
state done: Bool = false
action attempt
    fair
    require tries < most
    tries := tries + 1
action finish
    fair
    require tries == most
    done := true
liveness Ends
    eventually done
instance once
    most = 1
"""

REVIEW = """\
spec Review
constant careful: Bool
state reviewed: Bool = false
state done: Bool = false
action review
    fair
    require careful
    reviewed := true
action finish
    fair
    require reviewed or not careful
    done := true
liveness Ends
    eventually done
instance hasty
    careful = false
"""


def inferred(text: str) -> ProofRepair:
    found = find_lemmas(spec(text), ProofOptions(jobs=1, cache=False), None)
    assert apply_changes(text.encode(), found.edits).decode() == found.text
    return found


def message(found: ProofRepair) -> str:
    (row,) = (p for p in found.final_verdict.properties if p.status is not Status.HOLDS)
    return row.message


def proposal(path: Path) -> Proposal | None:
    of = with_total_maps(load(path).spec)
    return ProofProposer(of, of.liveness[0], of.liveness[0].clauses[0], lambda: None).propose()


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize(
    ("design", "part"),
    [
        ("seen/queue_tenant_rotation", "in 1..length(ring) | t in ring"),
        ("held_out/outbox_chat_fanout", "n - Chat.cursor"),
        ("held_out/retry_token_refresh", "while Client.phase == posting or"),
        ("seen/token_refresh", "flying"),
    ],
)
def test_a_ranking_fits_a_design_and_none_fits_its_broken_twin(design: str, part: str) -> None:
    found = proposal(DESIGNS / f"{design}.spec")
    assert found is not None and part in "\n".join(found.lines)
    assert proposal(DESIGNS / f"{design}_broken.spec") is None


@pytest.mark.slow
@pytest.mark.compiler
def test_a_failed_obligation_shows_a_step_that_the_instance_lacks() -> None:
    found = inferred(REVIEW)
    assert found.proved and "| not reviewed}" in found.text
    assert not inferred(replaced(REVIEW, ("    fair\n    require careful", "    require careful"))).proved


@pytest.mark.slow
@pytest.mark.compiler
def test_a_ranking_that_fits_only_the_instance_is_not_written() -> None:
    text = replaced(RETRIES, ("require tries == most", "require tries == most and most < 2"))
    found = inferred(text)
    assert not found.proved and found.text == text
    assert "a ranking fits the states of small instances, but" in message(found)


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.compiler
def test_each_clause_gets_a_proof_and_a_wrong_one_becomes_a_comment() -> None:
    wrong = "proof Ends\n    decreases {b in Bool | done}\n"
    text = replaced(
        RETRIES,
        ("most = 1", "most = 3"),
        ("eventually done\n", f"eventually done\n    eventually tries == most\n{wrong}{wrong}"),
    )
    found = inferred(text)
    assert found.proved and found.text.count("\nproof Ends\n") == found.text.count("\n# proof Ends\n") == 2
    assert not inferred(replaced(text, ("    fair\n    require tries ==", "    require tries =="))).proved


LOCKED = """\
spec Locked
sort Process
enum Label = waiting, reading, writing, done
state pc: Map[Process, Label] = [p in Process -> waiting]
state is_locked: Bool = false
state readers: Set[Process] = {}
action acquire(p in Process)
    require pc[p] == waiting and not is_locked
    is_locked := true
    pc[p] := reading
action read(p in Process)
    require pc[p] == reading
    readers := readers union {p}
    pc[p] := writing
action release(p in Process)
    require pc[p] == writing
    is_locked := false
    pc[p] := done
forall p in Process: fair any acquire(p) or read(p) or release(p)
liveness Ends
    eventually forall p in Process: pc[p] == done
instance two
    Process = 2
    allow deadlock
"""


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.compiler
def test_processes_are_ranked_by_their_labels_and_a_lock_has_a_holder() -> None:
    found = inferred(LOCKED)
    assert found.proved and "readers" not in found.text.partition("proof Ends")[2]
    assert "is_locked => exists p in Process: pc[p] == reading or pc[p] == writing" in found.text
    assert not inferred(replaced(LOCKED, ("    is_locked := false\n", ""))).proved


@pytest.mark.costly
def test_the_search_asks_for_an_instance() -> None:
    assert "needs a small instance" in message(inferred(RETRIES.partition("instance")[0]))


def test_a_search_that_runs_out_of_time_keeps_the_proof_of_safety(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(liveness, "_MIN_SECONDS", 0.0)
    found = inferred(replaced(RETRIES, ("liveness", "invariant Counted\n    done => tries == most\nliveness")))
    assert [p.name for p in found.proved_properties] == ["Counted"]
    assert found.verdict.cut == "time" and "gets a tenth of the time limit" in message(found)
