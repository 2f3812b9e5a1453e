"""The search for lemmas: each kind of obligation, edits of a proved spec, wrong protocols, and random specs."""

import re
from dataclasses import replace
from pathlib import Path

import pytest
from quorate.infer import verifier
from quorate.infer.repair import repair
from quorate.infer.results import Repair, RepairOptions
from quorate.infer.search import attempts
from quorate.infer.search.strengthening import AttemptLimits
from quorate.language.load import load_source
from quorate.prove.options import ProofOptions
from quorate.prove.prove import prove
from quorate.source import Source
from quorate.verdict import Assurance, Status

from bench.inference import PROTOCOLS, raft_part, without_proof
from tests.catalogue import one_in, sample
from tests.edits import replaced
from tests.mutants import MUTANTS, load_mutant

pytestmark = pytest.mark.compiler

OPTIONS = RepairOptions(ProofOptions(jobs=1, cache=False))

LOCK = """\
spec Lock

sort Client

state free: Bool = true
state granted: Set[Client] = {}
state holders: Set[Client] = {}

action grant(c in Client)
    require free
    free := false
    granted := granted union {c}

action enter(c in granted)
    granted := granted minus {c}
    holders := holders union {c}

action leave(c in holders)
    holders := holders minus {c}
    free := true

invariant Exclusive
    forall c, d in Client: c in holders and d in holders => c == d

instance two
    Client = 2
"""

PROVED_LOCK = f"""{LOCK}
lemma OneGrant
    forall c, d in Client: c in granted and d in granted => c == d

lemma Alone
    free => granted == {{}} and holders == {{}}
    granted == {{}} or holders == {{}}
"""

STAGES = """\
spec Stages

state a: Bool = false
state b: Bool = false
state c: Bool = false

action first
    a := true
action second
    require a
    b := true
action third
    require b
    c := true

lemma SecondIsLate
    b => a
lemma ThirdIsLate
    c => b
invariant InOrder
    c => a
"""

PARTIAL = """\
spec Partial

sort Job

state busy: Bool = false
state job: Job? = none
state done: Set[Job] = {}
state running: 0..1 = 0

action start(j in Job)
    require not busy
    busy := true
    job := j
    running := running + 1

action finish
    require busy
    done := done union {the job}
    busy := false
    running := 0

step DoneStays
    old(done) subset done

instance two
    Job = 2
"""


def repaired(text: str, options: RepairOptions = OPTIONS) -> Repair:
    return repair(load_source(Source("test.spec", text)).spec, options)


def proved_text(found: Repair) -> str:
    """The patched text, after a proof that shares nothing with the search."""
    assert found.proved
    assert found.patch is not None
    spec = load_source(Source("test.spec", found.patch.text)).spec
    assert prove(spec, OPTIONS.proof).assurance is Assurance.PROVED
    return found.patch.text


def test_a_proved_spec_is_left_alone() -> None:
    found = repaired(PROVED_LOCK)
    assert (found.proved, found.patch, found.counterexamples) == (True, None, 0)


def test_the_lemmas_of_a_lock_are_found() -> None:
    """One of its candidates is a fact of a goal, too."""
    assert "c in granted and d in granted => c == d" in proved_text(repaired(LOCK))


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(
    ("line", "complete"),
    [
        ("proof InOrder\n    from ThirdIsLate", "from ThirdIsLate, SecondIsLate"),
        ("proof InOrder by third\n    from InOrder", "from InOrder, SecondIsLate"),
    ],
)
def test_a_proof_gets_the_premise_that_it_lacks(line: str, complete: str) -> None:
    found = repaired(f"{STAGES}{line}\n")
    assert complete in proved_text(found)
    assert found.patch is not None
    assert not found.patch.lemmas


def test_a_proof_does_not_become_circular() -> None:
    lines = "lemma Copy\n    c => a\nproof Copy\n    from InOrder\nproof InOrder\n    from ThirdIsLate\n"
    assert "from ThirdIsLate, SecondIsLate" in proved_text(repaired(STAGES + lines))


def test_lemmas_show_that_steps_are_defined_and_in_range() -> None:
    before = prove(load_source(Source("test.spec", PARTIAL)).spec, OPTIONS.proof)
    assert {o.kind for o in before.obligations if o.status is Status.VIOLATED} == {"defined", "range"}
    proved_text(repaired(PARTIAL))


def test_an_invariant_that_the_lemmas_imply_is_derived_from_them():
    found = repaired(replaced(STAGES, ("lemma SecondIsLate\n    b => a\n", "")))
    assert "proof InOrder\n    from BMeansA, ThirdIsLate" in proved_text(found)


def test_new_lemmas_are_proved_again_from_an_empty_cache_with_another_seed(monkeypatch):
    calls = []

    def recorded(spec, options, progress, hints):
        calls.append((options.seed, set(options.only), hints))
        return prove(spec, options, progress, hints)

    monkeypatch.setattr(verifier, "prove", recorded)
    found = repaired(LOCK)
    names = {"Exclusive", *found.patch.names}
    assert [call[:2] for call in calls[-2:]] == [(0, set()), (1, names)]
    assert len({id(hints) for *_, hints in calls[-2:]}) == 2
    assert not any("not repeated" in note for note in found.verdict.notes)


@pytest.mark.costly
@pytest.mark.slow
def test_a_proof_that_fails_with_another_seed_has_a_note(monkeypatch):
    def unlucky(spec, options, progress, hints):
        found = prove(spec, options, progress, hints)
        undecided = tuple(replace(o, status=Status.UNKNOWN) for o in found.obligations)
        return replace(found, obligations=undecided) if options.seed else found

    monkeypatch.setattr(verifier, "prove", unlucky)
    found = repaired(LOCK)
    assert proved_text(found) and sum("not repeated" in note for note in found.verdict.notes) == 1


@pytest.mark.costly
@pytest.mark.slow
def test_a_search_that_stalls_starts_again(monkeypatch):
    monkeypatch.setattr(attempts, "ATTEMPTS", (AttemptLimits(0, 1, 0), *attempts.ATTEMPTS))
    monkeypatch.setattr(attempts, "_WITH_CAUSES", AttemptLimits(0, 1, 0))
    assert "lemma" in proved_text(repaired((PROTOCOLS / "sharded_kv.spec").read_text()))


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.optimised
@pytest.mark.parametrize("name", ["flexible_paxos", "learning_switch_quad"])
def test_two_kinds_of_quorums_and_four_variables_of_a_sort_get_their_lemmas(name):
    assert "lemma" in proved_text(repaired((PROTOCOLS / f"{name}.spec").read_text()))


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.optimised
def test_election_safety_of_raft_is_proved_from_nothing():
    assert "exists q in Majority" in proved_text(repaired(raft_part("election").text))


@pytest.mark.costly
@pytest.mark.slow
def test_the_solver_finds_the_constants_that_refute_a_candidate():
    found = repaired((PROTOCOLS / "database_chain.spec").read_text())
    assert "aborted" in proved_text(found) and len(found.patch.names) <= 4


@pytest.mark.slow
def test_an_explicit_lemma_is_no_hypothesis_of_a_candidate():
    text = "spec S\nstate y: Bool = false\nstate z: Bool = false\naction go\n    y := z\n"
    assert repaired(f"{text}invariant Safe\n    not y\nexplicit lemma Z\n    not z\n").proved


def test_a_search_without_time_claims_nothing() -> None:
    found = repaired(LOCK, replace(OPTIONS, total=0.0))
    assert (found.proved, found.patch, found.cut) == (False, None, "time")


@pytest.mark.slow
def test_an_edit_makes_a_clause_false_and_the_proof_goes_on_without_it() -> None:
    keeps_grant = replaced(PROVED_LOCK, ("    granted := granted minus {c}\n", ""))
    found = repaired(replaced(keeps_grant, ("    free := true\n", "    free := true\n    granted := {}\n")))
    assert [(p.name, p.trace is not None) for p in found.false] == [("Alone", True)]
    assert not re.search(r"^lemma Alone$", proved_text(found), re.MULTILINE)


@pytest.mark.slow
def test_a_new_field_and_step_get_their_lemmas() -> None:
    release = "    leaving := true\n\nstate leaving: Bool = false\n\naction release\n    require leaving\n"
    found = repaired(
        replaced(PROVED_LOCK, ("    free := true\n", f"{release}    leaving := false\n    free := true\n"))
    )
    assert re.search(r"leaving =>|=> not leaving", proved_text(found))
    assert not found.false


@pytest.mark.slow
def test_a_wrong_protocol_without_an_instance_is_not_repaired() -> None:
    found = repaired(replaced(LOCK, ("    require free\n", "")).partition("instance")[0])
    assert found.patch is None
    assert [p.name for p in found.verdict.violations] == ["Exclusive"]


SMALL = ("election_", "lock_epochs_", "ticket_lock_", "two_phase_commit_")


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize("path", sample(4, one_in(24, (path for path in MUTANTS if path.name.startswith(SMALL)))))
def test_a_mutant_gets_a_run_and_no_lemma(path: Path) -> None:
    spec = load_source(load_mutant(path).source).spec
    expected = re.findall(r"expect violated (\w+)", spec.source.text)
    assert any(p.name in expected and p.kind in ("invariant", "step") for p in spec.properties)
    found = repair(spec, OPTIONS)
    assert (found.proved, found.patch, found.counterexamples) == (False, None, 0)
    assert any(p.kind != "lemma" and p.trace is not None for p in found.verdict.violations)


@pytest.mark.costly
@pytest.mark.slow
def test_the_lemmas_do_not_depend_on_the_cache_or_the_number_of_solvers() -> None:
    text, cached = without_proof("ticket_lock").text, RepairOptions(ProofOptions(jobs=2))
    first, second, third = (repaired(text, options).patch for options in (OPTIONS, cached, cached))
    assert first is not None and second is not None and third is not None
    assert first.lemmas
    assert first.text == second.text == third.text


HANDOVER = """
spec Handover
sort Buyer
sort Seller
type Party = Buyer | Seller
record Payment(party: Party)
record Signature(party: Party)
record Notice(is_urgent: Bool)
type Letter = Payment | Signature | Notice
state mail: Set[Letter] = {}
state seen: Set[Party] = {}
state paid: Map[Buyer, Bool] = [b in Buyer -> false]
action pay(b in Buyer)
    paid[b] := true
    mail := mail union {Payment(b)}
action sign(s in Seller)
    mail := mail union {Signature(s)}
action look(p, q in Party)
    require Payment(p) in mail and Signature(q) in mail
    seen := seen union {p, q}
action close
    require seen == {b for b in Buyer} union {s for s in Seller}
    mail := mail union {Notice(true)}
invariant Typed
    forall l in mail: l is Signature => l.Signature.party is Seller
invariant AllPaid
    Notice(true) in mail => forall b in Buyer: paid[b]
instance small
    Buyer = 2
    Seller = 2
"""


@pytest.mark.costly
@pytest.mark.slow
def test_a_lemma_can_construct_a_member_of_a_union():
    found = repair(load_source(Source("handover.spec", HANDOVER)).spec, OPTIONS)
    assert found.proved
    mutant = replaced(found.patch.text, ("mail and Signature(q)", "mail or Signature(q)"))
    assert prove(load_source(Source("handover.spec", mutant)).spec, OPTIONS.proof).violations
