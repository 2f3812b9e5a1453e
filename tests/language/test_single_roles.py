"""A single role has one node in instances, proofs, refinements and traces."""

import json
from pathlib import Path

import pytest
import quorate
from quorate.conform.conformance import conform
from quorate.interpret.instance import instantiate
from quorate.source import SpecError
from quorate.verdict import Conforms, Outcome

from tests.edits import replaced

DATABASE = """\
spec OneDatabase

sort Client

message Claim from Client to Db
message Granted from Db to Client

network lossy, duplicating, reordering

single role Db
    durable owner: Client? = none

    on Claim(m)
        require owner == none
        owner := m.from
        send Granted to m.from

role Client
    durable owns: Bool = false

    action claim
        send Claim to Db

    on Granted
        owns := true

invariant OneOwner
    forall a, b in Client: a.owns and b.owns => a == b

reachable Owned
    Db.owner != none

instance two
    Client = 2
"""
LEMMAS = """\
lemma Known
    forall c in Client: c.owns or sent Granted to c => Db.owner == c
    size(Db) == 1 and size({d in Db | d.owner != none}) <= 1
"""


def test_a_run_shows_the_node_by_its_name() -> None:
    (violation,) = quorate.loads(replaced(DATABASE, ("require owner == none", "skip"))).check().violations
    assert {step.node for step in violation.trace.steps} == {"Db", "c0", "c1"}


@pytest.mark.slow
def test_a_proof_knows_that_there_is_one_node() -> None:
    assert quorate.loads(DATABASE + LEMMAS).prove(jobs=1).outcome is Outcome.PASSED


def test_another_size_cannot_be_set() -> None:
    spec = quorate.loads(DATABASE).typed
    with pytest.raises(SpecError, match="cannot have 2 nodes"):
        instantiate(spec, spec.instances[0], {"Db": "2"})


def test_the_name_does_not_give_other_nodes_its_fields() -> None:
    with pytest.raises(SpecError, match="another node's state"):
        quorate.loads(replaced(DATABASE, ("owns := true", "owns := Db.owner == self")))


def test_only_a_single_role_refines_a_single_role(tmp_path: Path) -> None:
    role = "role Db\n    durable full: Bool = false\n    action fill\n        full := true\n"
    (tmp_path / "one.spec").write_text(f"spec One\nsingle {role}step Stays\n    old(Db.full) => Db.full\n")
    (tmp_path / "many.spec").write_text(f"spec Many\nsort Db\n{role}refinement R of one\n")
    (tmp_path / "fixed.spec").write_text("spec Fixed extends many\nsingle role Db\n")
    with pytest.raises(SpecError, match="has one node, but `Db` can have more"):
        quorate.load(tmp_path / "many.spec")
    assert quorate.load(tmp_path / "fixed.spec").check().outcome is Outcome.PASSED


def test_a_trace_has_one_name_for_the_node(tmp_path: Path) -> None:
    def answer(name: str) -> Conforms:
        claim = {"node": "alice", "action": "claim", "sent": [{"id": "1", "type": "Claim", "to": "postgres"}]}
        events = [claim, {"node": name, "action": "on Claim", "received": "1"}]
        (path := tmp_path / "run.ndjson").write_text("".join(json.dumps(event) + "\n" for event in events))
        return conform(quorate.loads(DATABASE).typed, [str(path)]).answer

    assert answer("postgres") is Conforms.YES
    with pytest.raises(SpecError, match="second node"):
        answer("replica")
