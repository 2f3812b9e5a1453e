"""The search in specs with `proof` lines, assertions, folded definitions and refinements."""

from dataclasses import replace

import pytest
from quorate.infer import verifier
from quorate.infer.repair import repair
from quorate.infer.results import RepairOptions
from quorate.language.load import load
from quorate.prove.options import ProofOptions
from quorate.prove.prove import prove
from quorate.verdict import Assurance, Status

pytestmark = [pytest.mark.slow, pytest.mark.compiler]

ABSTRACT = """
spec Abs
sort N
state a: Set[N] = {}
state c: Set[N] = {}
action one(n in N)
    a := a union {n}
action three(n in a)
    c := c union {n}
invariant Sub
    c subset a
"""

STAGES = """
spec Base
sort N
state a: Set[N] = {}
state b: Set[N] = {}
state c: Set[N] = {}
action one(n in N)
    a := a union {n}
action two(n in a)
    b := b union {n}
action three(n in b)
    c := c union {n}
reachable R
    c != {}
lemma L
    c subset b
instance two_nodes
    N = 2
"""

ENDINGS = {
    "equivalent invariants": "invariant P\n    c subset a\ninvariant Q\n    forall n in c: n in a",
    "the proof of an assertion": "after three(n)\n    assert A: n in a\nproof A from L",
    "a proof for every step": "invariant P\n    c subset a\nproof P by every step from P",
    "a folded definition": "define ok(n in N) = n in c => n in a\nfolded ok\ninvariant P\n    forall n in N: ok(n)",
    "an inherited invariant": "refinement Ref of abstract\n    N = N\n    a = a\n    c = c",
}


def repaired(directory, ending):
    (directory / "abstract.spec").write_text(ABSTRACT)
    (directory / "stages.spec").write_text(f"{STAGES}{ending}\n")
    return repair(load(directory / "stages.spec").spec, RepairOptions(ProofOptions(jobs=1, cache=False)))


@pytest.mark.costly
@pytest.mark.parametrize("case", ENDINGS)
def test_the_missing_lemma_is_found_beside(case, tmp_path):
    found = repaired(tmp_path, ENDINGS[case])
    assert found.proved and "n in b => n in a" in found.patch.text


def test_a_new_proof_line_that_stays_undecided_is_taken_back(tmp_path, monkeypatch):
    def weak(spec, *arguments):
        found = prove(spec, *arguments)
        open_ = tuple(replace(o, status=Status.UNKNOWN) for o in found.obligations if o.kind == "derived")
        return replace(found, assurance=Assurance.INCONCLUSIVE, obligations=open_) if open_ else found

    assert repaired(tmp_path, "invariant P\n    c subset a").patch.proofs
    monkeypatch.setattr(verifier, "prove", weak)
    found = repaired(tmp_path, "invariant P\n    c subset a")
    assert found.proved and not found.patch.proofs


@pytest.mark.parametrize(
    "ending",
    [
        "after three(n)\n    assert Bad: n not in a",
        "lemma Bad\n    a == {}\ninstance i\n    N = 1\n    check Bad",
    ],
)
def test_a_false_lemma_that_cannot_be_removed_ends_the_search_with_its_run(ending, tmp_path):
    found = repaired(tmp_path, f"invariant P\n    c subset a\n{ending}")
    assert ([p.name for p in found.verdict.violations], found.patch, found.counterexamples) == (["Bad"], None, 0)


def test_no_lemma_mentions_the_hidden_variable_of_an_assertion(tmp_path):
    found = repaired(tmp_path, "state flag: Bool = false\nafter three(n)\n    assert A: not flag")
    assert found.proved and [lemma.name for lemma in found.patch.lemmas] == ["NeverFlag"]
