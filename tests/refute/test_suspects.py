"""The hunt after a failed proof, and the hunt that `ci` makes in an instance that should be correct."""

import subprocess
import sys
from dataclasses import replace
from functools import cache
from pathlib import Path

import pytest
import quorate
from quorate.hunt.growing import second_element_advice
from quorate.infer.hunting import seconds_at_end, seconds_due
from quorate.prove.options import ProofOptions
from quorate.prove.prove import prove
from quorate.prove.solver.budget import Budget as ProofBudget
from quorate.refute import growing, suspects
from quorate.report.findings import PLAIN
from quorate.report.text.proof import report
from quorate.support.budget import UNLIMITED, Budget
from quorate.verdict import Outcome

from tests.edits import replaced
from tests.hunt.test_hunted_instances import UNEXPECTED, command  # noqa: F401 (a fixture)

pytestmark = pytest.mark.compiler

# Each counter gives out different tickets, but two counters give out the same ones.
TICKETS = """\
spec Tickets
sort Counter
sort Client
order Ticket from zero

state last: Map[Counter, Ticket] = [k in Counter -> zero]
state held: Map[Client, Ticket] = [c in Client -> zero]

action serve(k in Counter, c in Client)
    last[k] := last[k].next
    held[c] := last[k]

invariant Different
    forall a in Client, b in Client: a != b and held[a] != zero => held[a] != held[b]

instance small
    Counter = 1
    Client = 2
    Ticket = 3
"""
ONE = "assume forall x in Counter, y in Counter: x == y"


@cache
def failed_proof() -> quorate.Verdict:
    """A verdict with an open obligation of `Different`. Without the assumption, the prover finds the run by itself."""
    return prove(quorate.loads(TICKETS + ONE).typed, ProofOptions(explore=0.0, budget=ProofBudget(0.0, 0.0), jobs=1))


def hunted(text: str, budget: Budget = UNLIMITED) -> quorate.Verdict:
    return suspects.with_hunt(quorate.loads(text).typed, failed_proof(), budget, threads=1)


def test_a_run_with_one_more_element_is_found_without_a_compiler(monkeypatch):
    monkeypatch.setattr(growing, "hunt", None)
    verdict = hunted(TICKETS)
    assert [(p.name, len(p.trace.steps)) for p in verdict.violations] == [("Different", 2)]
    assert dict(verdict.sizes) == {"Counter": "2", "Client": "2", "Ticket": "3"}
    assert "-i small --set=Counter=2" in verdict.notes[0] and ONE in verdict.notes[1]


def test_the_advice_binds_no_name_of_the_spec():
    spec = quorate.loads("spec S\nsort K\nenum Tag = a, b, x\nstate tag: Tag = a\n").typed
    (note,) = second_element_advice(spec, [("K", 2)])
    assert "assume forall y in K, z in K: y == z" in note


def test_an_instance_that_the_assumptions_exclude_is_not_hunted_in():
    assert hunted(TICKETS + ONE).outcome is Outcome.UNKNOWN


def test_a_spec_without_instances_is_hunted_in():
    assert hunted(TICKETS.partition("instance")[0]).outcome is Outcome.VIOLATED


def test_a_hunt_without_time_is_reported_as_cut_short():
    assert hunted(TICKETS, Budget(0.0)).outcome is Outcome.BUDGET


def test_a_successful_proof_does_not_hunt(monkeypatch):
    monkeypatch.setattr(suspects, "find_refutation", None)
    text = replaced(TICKETS, ("a != b and held[a] != zero => held[a] != held[b]", "a == b => held[a] == held[b]"))
    assert quorate.loads(text).prove(jobs=1).outcome is Outcome.PASSED


ONE_TICKET = "lemma OneTicket\n    forall c in Client, k in Counter: held[c] == zero or held[c] == last[k]\n"


def test_a_false_lemma_does_not_hide_the_violation_of_a_property():
    verdict = quorate.loads(TICKETS + ONE_TICKET).prove(jobs=1)
    false = [(p.name, p.trace and len(p.trace.steps)) for p in verdict.violations]
    assert false == [("Different", 2), ("OneTicket", None)]
    assert "OneTicket is violated\n" in report(verdict, PLAIN)  # not with the sizes of the other run


SERVED = """\
spec ExpectedLiveness
sort Node
state free: Bool = true
state inside: Set[Node] = {}
action enter(n in Node)
    fair
    require free
    free := false
    inside := inside union {n}
action leave(n in inside)
    fair
    free := true
    inside := inside minus {n}
invariant Alone
    forall m, n in inside: m == n
liveness Served
    forall n in Node: always eventually n in inside
reachable In
    inside != {}
instance two
    Node = 2
    expect violated Served
"""


@pytest.mark.parametrize(("expects", "outcome"), [(True, Outcome.UNKNOWN), (False, Outcome.VIOLATED)])
def test_a_violation_of_liveness_does_not_end_the_proof_of_safety(expects, outcome):
    spec = quorate.loads(SERVED if expects else replaced(SERVED, ("    expect violated Served\n", ""))).typed
    proof = prove(spec, ProofOptions(explore=600.0, budget=ProofBudget(0.0, 0.0), jobs=1, cache=False))
    assert proof.outcome is Outcome.UNKNOWN and [o.name for o in proof.obligations if o.failure] == ["Alone by enter"]
    assert suspects.with_hunt(spec, proof, UNLIMITED, threads=1).outcome is outcome


def test_a_false_lemma_is_shown_if_the_properties_survive():
    verdict = quorate.loads(TICKETS + ONE_TICKET + ONE).prove(jobs=1)
    assert [(p.name, len(p.trace.steps)) for p in verdict.violations] == [("OneTicket", 2)]


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.optimised
def test_figure_8_of_raft_is_found_beyond_the_declared_instances():
    text = (Path(__file__).parents[2] / "specs" / "raft.spec").read_text()
    spec = quorate.loads(replaced(text, ("require has(n, term)", "require log[n] != none"))).typed
    searches = growing.ShortSearches(replace(spec, instances=spec.instances[:1]), seed=0, threads=1)
    found = suspects.find_refutation(searches, ["LeaderCompleteness"], UNLIMITED)
    assert [p.name for p in found.violations] == ["LeaderCompleteness"]
    assert "--set=Term=" in found.notes[0] and "--set=timeouts=" in found.notes[0]
    assert "not proved, apart from lemmas: ElectionSafety," in report(found, PLAIN)


def test_the_turns_beside_a_search_for_lemmas_take_a_fifth_of_the_time():
    hunted = 0.0
    for searched in range(200):
        hunted += seconds_due(searched + hunted, hunted)
        assert searched / 8 - 1 <= hunted <= searched / 4 + 1e-9
    assert seconds_at_end(20.0, hunted=1.0) == 3.0


# The counters open only after a long code, so no short search finds the run.
LOCKED = replaced(
    TICKETS,
    ("    last[k] :=", "    require right == 25\n    last[k] :="),
    (
        "invariant",
        """state right: 0..25 = 0
state noise: 0..1000000 = 0

action press(key in 0..3)
    require right < 25 and noise < 500000
    right := if key == 3 then right + 1 else 0
    noise := if key == 0 then 2 * noise + 1 else if key == 1 then 2 * noise else noise

invariant""",
    ),
)


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("verb", ["prove", "infer"])
def test_the_commands_show_a_deep_run_in_a_larger_instance(command, verb):  # noqa: F811
    code, out = command(LOCKED, verb, "safe.spec", "--jobs=1")
    assert code == 1 and "Different is violated after 27 steps" in out and ONE in out


@pytest.mark.costly
@pytest.mark.slow
def test_the_hunt_can_be_turned_off(command, monkeypatch):  # noqa: F811
    monkeypatch.setattr(suspects, "find_refutation", None)
    code, out = command(TICKETS + ONE, "prove", "safe.spec", "--jobs=1", "--no-hunt")
    assert code == 4 and "counterexample to induction" in out


CORRECT = UNEXPECTED + "    check Bounded\n"
SAMPLED = 'hunt = 2\nassurance = "sampled"'


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "settings", "code", "said"),
    [
        (CORRECT, SAMPLED, 0, "no violation in the sample"),
        (CORRECT, "hunt = 2", 4, "sampled by a hunt, but the settings require exhaustive"),
        (CORRECT, 'hunt = 100000\nassurance = "sampled"\ntimeout = 1', 4, "out of time"),
        (UNEXPECTED, SAMPLED, 1, "violated: Closed"),
        (CORRECT, 'hunt = "1m"', 2, ""),
    ],
    ids=["passes", "weak", "late", "violated", "wrong"],
)
def test_ci_hunts_in_an_instance_that_should_be_correct(command, tmp_path, text, settings, code, said):  # noqa: F811
    (tmp_path / "quorate.toml").write_text(settings)
    found, out = command(text, "ci", "--jobs=1")
    assert found == code and said in out and "holds" not in out and "\nproved" not in out


@pytest.mark.costly
@pytest.mark.slow
def test_pytest_skips_what_a_sample_does_not_decide(tmp_path):
    (tmp_path / "safe.spec").write_text(CORRECT + "    expect states 5\n")
    (tmp_path / "quorate.toml").write_text(SAMPLED)
    arguments = [sys.executable, "-m", "pytest", "safe.spec"]
    assert (
        "= 1 passed, 3 skipped in"
        in subprocess.run(arguments, cwd=tmp_path, capture_output=True, text=True, timeout=600).stdout
    )
