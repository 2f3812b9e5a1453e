"""The proofs of the specs succeed with every seed, and fail without any of their lemmas."""

import re
from collections.abc import Mapping
from typing import Any

import pytest
from quorate.prove.solver.process.worker_pool import SolverProcess
from quorate.verdict import Assurance

from tests.catalogue import one_in, sample, seeds
from tests.prove.proving import SPECS, until_refuted, verdict, without_lemma

LONG = {
    "raft",
    "raft_complete",
    "raft_joint_consensus",
    "raft_membership",
    "raft_pre_vote",
    "raft_read_index",
    "raft_snapshots",
    "zab",
    "zab_election",
    "zab_sync",
}
"""Specs with long proofs, which only `quorate ci` runs."""

ONE_SEED = {
    "abd_register",
    "chain_replication",
    "dynamo",
    "fast_paxos",
    "floodset_proof",
    "learning_switch",
    "multi_paxos",
    "viewstamped_replication",
}
"""Specs whose proofs take many seconds; they are tested with one seed. So are those that add liveness to another."""

WHOLE_ONLY = {"abd_register", "dynamo", "fast_paxos", "floodset_proof", "viewstamped_replication"}
"""Specs for which the search for a counterexample without some lemma takes too long."""

LEMMA = re.compile(r"^lemma (\w+)", re.MULTILINE)
TEXTS = {path.stem: path.read_text(encoding="ascii") for path in sorted(SPECS.glob("*.spec")) if path.stem not in LONG}
PROVED = [name for name, text in TEXTS.items() if LEMMA.search(text)]
LEMMAS = [(name, lemma) for name in PROVED if name not in WHOLE_ONLY for lemma in LEMMA.findall(TEXTS[name])]

FACTS = 10
"""The most facts that a reader can understand at a glance."""

QUESTIONS = 500
"""The most solver requests for one lemma. Most lemmas need fewer than 100, each of a few hundredths of a second."""


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "seed"),
    [(n, s) for n in PROVED for s in seeds(range(1, 2 if n in ONE_SEED or n.endswith("_liveness") else 11), 3)],
)
def test_proof_succeeds_with_every_seed(name: str, seed: int) -> None:
    assert verdict(TEXTS[name], seed=seed).assurance is Assurance.PROVED


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize(("name", "lemma"), sample(2, one_in(50, LEMMAS[::-1])))
def test_missing_lemma_gives_a_small_counterexample(name: str, lemma: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """Every lemma is needed. Without it, a few solver requests find a state that only this lemma excludes."""
    requests: list[object] = []
    ask = SolverProcess.ask

    def counted(child: SolverProcess, request: Mapping[str, Any], seconds: float) -> dict[str, Any]:
        requests.append(request["op"])
        return ask(child, request, seconds)

    monkeypatch.setattr(SolverProcess, "ask", counted)
    found = until_refuted(without_lemma(TEXTS[name], lemma), FACTS)
    assert len(requests) < QUESTIONS
    assert found.assurance is Assurance.INCONCLUSIVE
    failures = [o.failure for o in found.obligations if o.failure is not None]
    assert min((len(failure.relevant) for failure in failures), default=None) in range(FACTS + 1)
    assert all(failure.reachable is not True for failure in failures), (
        "the protocol is correct with or without the lemma"
    )


def test_a_negative_literal_is_no_contradiction():
    text = "spec S\nstate x: -9..9 = -7\naction a\n    skip\ninvariant I\n    x == -7\n"
    assert verdict(text).assurance is Assurance.PROVED
