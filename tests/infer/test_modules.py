"""`infer` finds the lemmas of modules in the usual idioms of TLA+, and proves none of their mutants.

Each module of `modules.txt` has a pattern that its lemmas must match in its heading, and a mutant after `!!`.
"""

import random
import re

import pytest
import quorate as api
from quorate.infer.clauses.blocks import LoadedCircuit
from quorate.infer.clauses.gates import GateList
from quorate.infer.clauses.instances import small_instances
from quorate.infer.clauses.large_numbers import encode_number
from quorate.infer.clauses.source import ClauseSource
from quorate.infer.clauses.tables import Tables
from quorate.infer.repair import repair
from quorate.infer.text.formulas import clause_texts
from quorate.prove.prove import spec_for_every_size
from quorate.tla.importing.importer import Import
from quorate.tla.request import ForProof, Request
from quorate.verdict import Assurance

from tests.catalogue import SPECS
from tests.edits import replaced
from tests.infer.test_lemma_search import OPTIONS
from tests.prove.proving import spec
from tests.tla.importing import models, written

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

MODULES = {each.name: each for each in models("../infer/modules.txt")}

BALLOTS = r"""CONSTANTS Node, Value, Quorum
ASSUME \A p, q \in Quorum : p \cap q # {}
VARIABLES msgs, joined, last
Init == msgs = {} /\ joined = [n \in Node |-> -1] /\ last = [n \in Node |-> -1]
Join(n, b) == /\ b > joined[n] /\ joined' = [joined EXCEPT ![n] = b] /\ UNCHANGED last
              /\ msgs' = msgs \cup {[type |-> "joined", from |-> n, ballot |-> b, last |-> last[n]]}
Vote(n, b, v) == /\ b >= joined[n] /\ joined' = [joined EXCEPT ![n] = b] /\ last' = [last EXCEPT ![n] = b]
                 /\ msgs' = msgs \cup {[type |-> "voted", from |-> n, ballot |-> b, value |-> v]}
Next == \E n \in Node, b \in Nat : Join(n, b) \/ \E v \in Value : Vote(n, b, v)
Inv == \A n \in Node : last[n] <= joined[n]
-- INVARIANT Inv CONSTANTS Node = {a, b, c} Value = {v, w} Quorum = {{a, b}, {a, c}, {b, c}}"""


def infer(directory, text):
    return api.load(written(directory, re.sub(r"(?m)^!! .*", "", text))).infer(jobs=1)


def proof_spec(directory, text):
    request = Request(written(directory, text), purpose=ForProof())
    return spec_for_every_size(Import(request).loaded.spec)[0]


@pytest.mark.costly
@pytest.mark.parametrize("name", MODULES)
def test_the_lemmas_of_a_module_are_found(name, tmp_path):
    found = infer(tmp_path, MODULES[name].text)
    assert found.repaired.assurance is Assurance.PROVED
    assert re.search(MODULES[name].result, found.lemmas[0].text)


@pytest.mark.costly(per_commit=2)
@pytest.mark.parametrize("name", MODULES)
def test_a_mutant_of_a_module_is_not_repaired(name, tmp_path):
    text, old, new = re.fullmatch(r"(?s)(.*)\n!! (.*) ==> ?(.*?)\s*", MODULES[name].text).groups()
    found = infer(tmp_path, replaced(text, (old, new)))
    assert found.repaired is None and [each.name for each in found.verdict.violations] == ["Inv"]


@pytest.mark.costly
def test_a_map_whose_keys_are_options_is_in_the_candidates():
    text = """\
spec Roles
sort Client
enum Stage = waiting, using, done
state stage: Map[Client?, Stage] = [p in Client? -> waiting]
state granted: Set[Client] = {}
state used: Set[Client] = {}

action grant(c in Client)
    require stage[none] == waiting
    granted := granted union {c}

action close
    stage[none] := done

action enter(c in Client)
    require c in granted
    stage[c] := using

action use(c in Client)
    require stage[c] == using
    used := used union {c}

invariant Allowed
    used subset granted
"""
    found = repair(spec(text), OPTIONS)
    assert found.proved and "stage[" in found.patch.lemmas[0].text
    assert not repair(spec(replaced(text, ("    require c in granted\n", ""))), OPTIONS).proved


@pytest.mark.costly
@pytest.mark.optimised
def test_paxos_is_repaired_with_assumed_quorums():
    text = next(each for each in SPECS if each.name == "paxos.spec").read_text().partition("\nlemma ")[0]
    assumed = "constant Quorum: Set[Set[Acceptor]]\nassume forall p, q in Quorum: p intersect q != {}"
    assert repair(spec(replaced(text, ("quorum Quorum of Acceptor", assumed))), OPTIONS).proved


def test_assumed_quorums_are_chosen_and_not_listed(tmp_path):
    """Four nodes have 65,536 families of sets."""
    circuit = LoadedCircuit(GateList(Tables(proof_spec(tmp_path, BALLOTS))))
    majorities, lopsided, *_ = instances = [*small_instances(circuit, random.Random(0))]
    assert all("Quorum" in dict(each.decl.constants) for each in instances)
    assert {len(quorum) for quorum in majorities.valuations[0].constants["Quorum"]} == {2}
    assert {len(quorum) for quorum in lopsided.valuations[0].constants["Quorum"]} == {1, 2}


@pytest.mark.costly
def test_a_reported_vote_bounds_the_votes_before_the_report(tmp_path):
    source = ClauseSource(proof_spec(tmp_path, BALLOTS))
    texts = clause_texts(
        source.spec, [each.formula for each in source.derived_candidates if source.survives_sample(each)]
    )
    assert any(re.search(r"(\S+\.ballot) < (\S+)\.ballot => \1 <= \2\.last$", text) for text in texts)


def test_large_literals_keep_their_order_in_cells():
    landmarks = [500, 1000, 1001]
    cells = [encode_number(number, landmarks) for number in (-1001, -1000, -500, -111, 0, 111, 500, 1000, 1001)]
    assert cells == sorted({*cells}) and max(cells) < 128
    assert encode_number(501, landmarks) is None and encode_number(127, []) == 127
