"""Bugs in the models are found, and the report names the cause: the guard, the field, or the read."""

from dataclasses import replace
from pathlib import Path

import pytest
from quorate.conform.conformance import conform
from quorate.harness.faults import Partition
from quorate.history.check import check_history
from quorate.verdict import Conforms, Consistency

from bench import runs
from models.plan import Plan
from models.protocols import PROTOCOLS
from models.simulator import Run, simulate
from tests.models.bugs import BUGS

ROOT = Path(__file__).parent.parent.parent


NAMED = {
    "forgets its vote": ("restart", "voted_for was"),
    "forgets its term": ("restart", "term was"),
    "skips log check": ("Server.on RequestVote", "voted_for would be none"),
    "commits entry of older term": ("Server.advance_commit", "has(n, term)"),
    "commits without majority": ("Server.advance_commit", "forall s in q: s == self or matched[s] >= n"),
    "keeps the suffix": ("Server.on AppendEntries", "would be none"),
    "truncates too much": ("Server.on AppendEntries", "the trace has none"),
    "skips previous entry check": ("Server.on AppendEntries", "would be none"),
    "snapshots uncommitted entries": ("Server.take_snapshot", "saved < i <= known"),
    "forgets snapshot term": ("Server.on InstallSnapshot", "saved_term would be"),
    "discards the suffix": ("Server.on InstallSnapshot", "the trace has none"),
    "loses its promise": ("restart", "promised was"),
    "loses its vote": ("restart", "voted was"),
    "votes against its promise": ("Acceptor.on Accept", "promised <= m.ballot"),
    "proposes its own value": ("propose", "heard == {} or v == (max vote in heard by vote.ballot).value"),
    "forgets reported votes": ("Ballot.on Promise", "the trace has none"),
    "proposes first reported vote": ("Ballot.on Promise", ".latest["),
    "skips synchronisation": ("Server.establish", "forall s in q: acked[s] != none"),
    "prefers its own history": ("Server.on AckEpoch", "best would be"),
    "forgets its epoch": ("Server.crash", "accepted would be"),
    "commits without quorum": ("Server.advance_commit", "forall s in q: acked[s] >= i"),
    "counts old votes": ("Server.on Notification", "votes[s1] would be none"),
    "votes by id": ("Server.on Notification", ".vote would be Vote("),
    "elects without quorum": ("Server.elect", "forall s in q: votes[s] == vote"),
    "joins without quorum": ("Server.join", "forall n in q: others[n] != none and agree(the others[n], its)"),
}
"""For each bug: the action in which it is found, and the guard that blocked it or the expected effect."""

BY_NAME = {bug.name: bug for bug in BUGS}


@pytest.mark.costly(per_commit=9)
@pytest.mark.slow
@pytest.mark.parametrize("name", NAMED)
def test_conformance_names_the_cause(name: str, tmp_path: Path) -> None:
    bug = BY_NAME[name]
    for plan in bug.plans:
        run = simulate(plan, bug.protocol, record=True, continue_after_failure=True)
        answer = conform(runs.spec(run.trace[0]["spec"]), [runs.write_lines(run.trace, tmp_path / "trace.ndjson")])
        assert answer.answer is Conforms.NO and answer.fault is not None
        action, expected = NAMED[name]
        obstacles = [o for o in answer.fault.obstacles if o.action == action]
        texts = [t for o in obstacles for t in (*o.differences, *((o.clause.text,) if o.clause else ()))]
        assert any(expected in text for text in texts), answer.fault.obstacles


def history(run: Run, path: Path, level: str = "linearizable") -> Consistency:
    return check_history(runs.write_lines(run.history, path / "history.ndjson"), "kv", level)


@pytest.mark.slow
@pytest.mark.parametrize("bug", [b for b in BUGS if b.shows_in == "history"], ids=lambda b: b.name)
def test_histories_name_the_cause(bug, tmp_path: Path) -> None:  # type: ignore[no-untyped-def]
    for plan in bug.plans:
        healthy = history(simulate(plan, PROTOCOLS[plan.protocol], record=True, continue_after_failure=True), tmp_path)
        broken = history(simulate(plan, bug.protocol, record=True, continue_after_failure=True), tmp_path)
        assert healthy.answer == "consistent"
        assert broken.answer == "inconsistent"
        (fault,) = [operation for operation in broken.part if operation.at_fault]
        assert fault.text.startswith(("read ", "cas ")) and len(broken.part) <= 12


def test_there_are_at_least_a_dozen_bugs() -> None:
    assert len({*NAMED, *(bug.name for bug in BUGS if bug.shows_in == "history")}) >= 12


# --- consistency or availability ------------------------------------------------------------------
#
# The leader is cut off from the other servers, but not from the clients. It cannot answer reads that go through the
# log. Local reads are answered on both sides, but the answers may be outdated.

CUT = Plan("raft", 0, clients=2, readers=1, operations=40, keys=1, faults=(Partition(400, 900, frozenset({"s0"})),))


def under_partition(local_reads: bool, seed: int) -> Run:
    return simulate(
        replace(CUT, seed=seed, local_reads=local_reads), PROTOCOLS["raft"], record=True, continue_after_failure=True
    )


@pytest.mark.slow
def test_consistent_or_available(tmp_path: Path) -> None:
    stale, strong_reads, weak_reads = [], 0, 0
    for seed in range(12):
        strong, weak = under_partition(False, seed), under_partition(True, seed)
        assert history(strong, tmp_path).answer == "consistent"
        answer = history(weak, tmp_path)
        stale += [o.text for o in answer.part if o.at_fault]
        strong_reads += answered_while_cut(strong)
        weak_reads += answered_while_cut(weak)
    assert len(stale) >= 3 and all(text.startswith("read ") for text in stale)
    assert weak_reads > strong_reads


def answered_while_cut(run: Run) -> int:
    """Return the number of reads that are answered while the leader is cut off."""
    cut = CUT.faults[0]
    assert isinstance(cut, Partition)
    return sum(
        line["type"] == "ok" and line["f"] == "read" and cut.at * 1e6 <= line["time"] <= (cut.at + cut.lasts) * 1e6
        for line in run.history
    )
