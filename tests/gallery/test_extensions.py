"""A spec of the gallery that gains a proof gives its extensions the same names as before."""

import pytest
from quorate.source import Source

from tests.catalogue import ROOT, spec_of


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize("base", ["raft_membership", "raft_joint_consensus", "raft_complete", "real/raft_etcd"])
def test_an_extension_has_the_definitions_of_raft_and_nothing_of_the_private_proof(base):
    path = ROOT / "specs" / base
    spec = spec_of(Source(str(path.with_name("mine.spec")), f"spec Mine extends {path.name}\n"))
    names = {d.name for d in spec.definitions}
    assert {"escaped", "committable"} <= names
    assert "may_commit" not in names
    assert not [p.name for p in spec.properties if p.kind == "lemma"]
