"""A lemma is unused only if no spec of the report needs it."""

from quorate.report.findings import spec_warnings
from quorate.report.results import verdict_result
from quorate.verdict import Assurance, Place, ProofGraph, PropertyResult, Status, Verdict

LEMMA = PropertyResult("Helper", "lemma", Status.HOLDS, Place("base.spec", 5, 1, "lemma Helper"))
GOAL = PropertyResult("Safe", "invariant", Status.HOLDS, Place("top.spec", 2, 1, "invariant Safe"))


def proof(file, properties, graph):
    return verdict_result(Verdict("A", "", "z3", Assurance.PROVED, properties, graph=graph), file)


def test_a_lemma_that_an_extension_needs_is_not_reported():
    base = proof("base.spec", (LEMMA,), ProofGraph(unused=("Helper",)))
    for premises, reported in (((), ["Helper"]), (("Helper",), [])):
        top = proof("top.spec", (LEMMA, GOAL), ProofGraph(needs=(("Safe", premises),)))
        assert [finding.about for finding in spec_warnings([base, top])] == reported
