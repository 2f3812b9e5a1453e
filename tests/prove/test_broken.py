"""Mutants of proved specs are not proved: the prover finds a counterexample to induction for each."""

from pathlib import Path

import pytest
from quorate.language.load import load, load_source
from quorate.prove.options import ProofOptions
from quorate.prove.planning.obligations import plan_obligations
from quorate.prove.planning.selection import select_obligations
from quorate.prove.prove import build_full_plan
from quorate.prove.solver.budget import Budget

from tests.catalogue import by_spec, sample
from tests.mutants import MUTANTS, is_proved, load_mutant
from tests.prove.proving import changed, plan_safety, refutations

OPTIONS = ProofOptions(timeout=10.0, jobs=1, budget=Budget(shrink=0.0, explore=0.0))

BROKEN_AT = {
    "raft_membership_skips_commit_in_own_term": "OwnEntryIsCommitted by Server.change_membership",
    "raft_membership_allows_no_members": "ChangeIsNotEmpty by Server.change_membership",
    "raft_membership_commits_missing_entry": "MayCommit by Server.advance_commit",
    "raft_membership_counts_non_members_for_commit": "MayCommit by Server.advance_commit",
    "raft_membership_counts_votes_of_non_members": "HasWon by Server.become_leader",
    "raft_membership_decreases_commit_index": "CommitIndexIncreases by Server.advance_commit",
    "raft_membership_followers_change_members": "LogEnds by Server.change_membership",
    "raft_membership_removed_leader_stays": "RemovedLeaderStepsDown by Server.advance_commit",
    "raft_membership_removes_two_servers_at_once": "ChangeIsOneStep by Server.change_membership",
    "raft_membership_skips_wait_for_last_change": "ParentIsCommitted by Server.change_membership",
    "raft_joint_consensus_allows_no_members": "ChangeIsNotEmpty by Server.change_membership",
    "raft_joint_consensus_changes_during_a_change": "ParentIsCommitted by Server.change_membership",
    "raft_joint_consensus_followers_change_members": "LogEnds by Server.change_membership",
    "raft_joint_consensus_leaves_before_commit": "ParentIsCommitted by Server.leave_joint_consensus",
    "raft_joint_consensus_leaves_without_entering": "ChangeIsOneStep by Server.leave_joint_consensus",
    "raft_joint_consensus_new_members_decide_alone": "HasWon by Server.become_leader",
    "raft_joint_consensus_old_members_decide_alone": "HasWon by Server.become_leader",
    "raft_complete_followers_send_snapshots": "SentSnapshotIsOfTheLeader by Server.send_snapshot",
    "raft_complete_installs_older_snapshot": "SnapshotsGrow by Server.on InstallSnapshot",
    "raft_complete_skips_members_in_snapshot": "SavedMembersAreCommitted by Server.on InstallSnapshot",
    "raft_complete_snapshot_keeps_old_members": "SavedMembersAreCommitted by Server.take_snapshot",
    "raft_complete_snapshots_uncommitted_entries": "SnapshotIsCommitted by Server.take_snapshot",
    "raft_etcd_appends_without_leading": "EntryIsOfALeader by Server.client_request",
    "raft_etcd_applies_uncommitted_change": "MembersAreCommitted by Server.apply_change",
    "raft_etcd_campaigns_with_unapplied_changes": "AtMostOneChangeBehind by Server.start_election",
    "raft_etcd_commits_without_majority": "MayCommit by Server.advance_commit",
    "raft_etcd_leads_without_majority": "HasWon by Server.become_leader",
    "raft_etcd_restores_uncommitted_change": "MembersAreCommitted by Server.restore_members",
    "raft_etcd_skips_pending_change_check": "EarlierChangesAreCommitted by Server.change_membership",
    "raft_etcd_commits_with_half": "MayCommit by Server.advance_commit",
    "raft_membership_commits_with_half": "MayCommit by Server.advance_commit",
    "raft_joint_consensus_commits_without_old_members": "MayCommit by Server.advance_commit",
    "raft_commit_index_resets_without_crash": "OnlyACrashLowersCommit by Server.forget_commit",
}
"""For mutants of the longest proofs: a property, and the step that breaks it. The first is the bug of 2015."""

BROKEN = [path for path in MUTANTS if path.stem not in BROKEN_AT and is_proved(load_mutant(path).base)]


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("path", sample(3, by_spec(BROKEN)))
def test_mutant_is_not_proved(path: Path) -> None:
    """Only the obligations that the mutation changes are tried. The others are proved for the original spec."""
    mutant = load_mutant(path)
    obligations = plan_safety(mutant.source)
    results = refutations(obligations, changed(obligations, mutant.base), OPTIONS)
    assert next(results, None) is not None, "it should have a counterexample to induction"


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("path", sample(11, by_spec(next(p for p in MUTANTS if p.stem == n) for n in BROKEN_AT)))
def test_proof_of_a_mutant_fails_at_the_mutated_step(path: Path) -> None:
    only = (BROKEN_AT[path.stem],)
    obligations = select_obligations(build_full_plan(load_source(load_mutant(path).source).spec, only=only), only)
    failures = refutations(obligations, [o for o in obligations.obligations if not o.decided], OPTIONS)
    assert next(failures, None) is not None, "it should have a counterexample to induction"


def test_two_plans_of_a_spec_have_equal_obligations(tmp_path: Path) -> None:
    """Also with a set in a message, which gets a sort of its own."""
    path = tmp_path / "groups.spec"
    path.write_text(
        "spec Groups\nnetwork duplicating, reordering\nsort Node\nmessage Group(members: Set[Node])\n"
        "action tell(n in Node)\n    send Group({n})\n"
        "invariant NotEmpty\n    forall g in Set[Node]: sent Group(g) => g != {}\n"
    )
    obligations = plan_obligations(load(path, "set").spec)
    assert obligations.evaluator.signature.collection_sorts
    assert changed(obligations, path) == []
