"""`prove` answers a failing proof of a module from the states near reachable ones, before it translates the module."""

import json
import re
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pytest
from quorate.cli import run
from quorate.cli.output import proof_progress
from quorate.proof_driver import modules
from quorate.proof_driver.modules import ModuleProver
from quorate.proof_driver.prover import Diagnosis, Observer
from quorate.prove.options import ProofOptions
from quorate.prove.prove import build_full_plan
from quorate.report.text.proof import report
from quorate.report.text.style import Style
from quorate.source import SpecError
from quorate.tla.direct.near.answers import find_counterexamples, load_for_search
from quorate.tla.direct.near.stepper import CountingStepper
from quorate.tla.request import Request
from quorate.verdict import Assurance, Status

from tests.edits import replaced
from tests.proof_driver.lease import CONFIG, LEASE, write_lease
from tests.tla.importing import models, written

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

OPTIONS = ProofOptions(jobs=1, explore=0.0, cache=False)
PROVED = {each.name: each.text for each in models("proofs.txt") if each.result.startswith("proved")}
SERVED = r"""CONSTANT Node
VARIABLES asked, served, billed
Init == asked = {} /\ served = {} /\ billed = {}
Ask(n) == asked' = asked \cup {n} /\ UNCHANGED <<served, billed>>
Serve(n) == n \in asked /\ served' = served \cup {n} /\ UNCHANGED <<asked, billed>>
Bill(n) == n \in served /\ billed' = billed \cup {n} /\ UNCHANGED <<asked, served>>
Next == \E n \in Node : Ask(n) \/ Serve(n) \/ Bill(n)
vars == <<asked, served, billed>>
Spec == Init /\ [][Next]_vars /\ WF_vars(Next)
Fair == billed \subseteq asked
Typed == asked \subseteq Node /\ served \subseteq Node /\ billed \subseteq Node
-- CONSTANT Node = {a, b} SPECIFICATION Spec
"""


def request_for(directory, text):
    path = written(directory, re.sub(r"(?m)^(\?\?|!!) .*\n?", "", text))
    return Request(path, lemmas=tuple(re.findall(r"(?m)^\?\? (.*)", text)))


def search(directory, text, seed=0):
    return find_counterexamples(load_for_search(request_for(directory, text)), seed)


def names(obligations):
    return [o.name for o in obligations]


@pytest.fixture
def prove(tmp_path, monkeypatch, capfd):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("COLUMNS", "160")
    write_lease(tmp_path)

    def command(line=""):
        code = run(["prove", "Lease.tla", "--jobs", "1", "--no-cache", *line.split()])
        return code, *capfd.readouterr()

    return command


@pytest.fixture
def untranslated(monkeypatch):
    monkeypatch.setattr(modules, "ModuleTranslation", lambda *_, **__: pytest.fail("the module is translated"))


# --- the command ------------------------------------------------------------------------------------


@pytest.mark.costly
def test_a_counterexample_has_its_state_and_its_edit(prove, untranslated):
    code, out, _ = prove("--watch grants")
    assert code == 4 and "Mutex is not preserved by Enter" in out
    assert re.search(r"holder = \{\w\}\n +grants = \{\w\}", out)
    assert re.search(r"no lemma forbids `\w \\in (holder|grants)` in this state", out)
    assert "unknown: not proved: 1 obligation has a counterexample to induction; the solver was not asked" in out


def test_a_false_lemma_gets_a_shortest_run_and_hides_no_counterexample(prove, untranslated):
    code, out, _ = prove("--lemma First --lemma Idle --lemma Begun --json --brief")
    runs = json.loads(out)["results"][0]["runs"]
    assert code == 1 and [each["kind"] for each in runs] == ["counterexample", *["induction"] * 3]
    assert runs[0]["failed"][0]["property"] == "First" and len(runs[0]["steps"]) == 5


def test_a_false_lemma_hides_no_proof(prove):
    code, out, _ = prove("--lemma First --lemma Idle --lemma Single")
    assert code == 1 and re.search(r"Mutex +invariant +proved for every size", out)


@pytest.mark.parametrize("option", ["--full", "--only Mutex", "--proof-graph graph.dot"])
def test_some_options_ask_the_solver(option, prove):
    code, out, _ = prove(f"--no-hunt {option}")
    assert code == 4 and "Mutex is not preserved by Enter" in out and "was not asked" not in out


def test_the_report_for_a_browser_has_the_edit(prove, untranslated):
    assert prove("--html run.html")[0] == 4 and "no lemma forbids" in Path("run.html").read_text()


def test_a_long_proof_prints_the_first_counterexample_of_the_solver(prove, monkeypatch):
    monkeypatch.setattr(proof_progress, "FIRST_PLAIN_SECONDS", 0)
    _, _, err = prove("--only Mutex")
    assert err.count("the first counterexample") == 1 and "In a state that satisfies all assumptions" in err


def test_an_error_of_the_translation_is_still_reported(prove):
    Path("Lease.cfg").write_text(replaced(CONFIG, ("INVARIANT Mutex", "")))
    code, out, _ = prove("--json")
    assert code == 2 and "has no property of safety to prove" in json.loads(out)["diagnostics"][0]["message"]


@pytest.mark.costly
def test_the_answer_does_not_depend_on_the_hashes_of_python(tmp_path):
    command = [
        sys.executable,
        "-m",
        "quorate",
        "prove",
        write_lease(tmp_path),
        "--lemma",
        "Idle",
        "--json",
        "--brief",
    ]
    outputs = []
    for seed in "12":
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("PYTHONHASHSEED", seed)
            outputs.append(json.loads(subprocess.run(command, capture_output=True, check=False).stdout))
    assert outputs[0]["results"][0]["runs"] == outputs[1]["results"][0]["runs"] != []


# --- the prover -------------------------------------------------------------------------------------


def test_a_module_that_changes_before_its_translation_is_refused(tmp_path):
    prover = ModuleProver(Request(write_lease(tmp_path)), is_lazy=True)
    write_lease(tmp_path, replaced(LEASE, (r"\A m, n \in holder : m = n", "TRUE")))
    with pytest.raises(SpecError, match="changed while the command was running"):
        prover.prove(OPTIONS)


@pytest.mark.parametrize(
    "text",
    [
        r"""CONSTANTS Node, Value, Nil
VARIABLES reg, owner
Init == reg = <<Nil, Nil, Nil>> /\ owner = Nil
Write == \E n \in Node, v \in Value : reg' = <<n, v, reg[2]>> /\ UNCHANGED owner
Next == Write \/ (owner' = reg[1] /\ UNCHANGED reg)
Inv == owner \in Node \cup {Nil}
-- CONSTANTS Node = {n1, n2} Value = {v1, v2} Nil = Nil INVARIANT Inv""",
        r"""CONSTANT N
ASSUME N \in Nat /\ N >= 10
VARIABLES x, y
Init == x = 10 /\ y = 10
Next == x < N /\ x' = x + 1 /\ y' = y + 1
Inv == y <= N
Behind == y >= 0 /\ x >= 0 /\ \A k \in Nat : k < y => k < x
-- CONSTANT N = 13 INVARIANTS Inv Behind""",
    ],
    ids=["items of a tuple", "large numbers"],
)
def test_no_edit_leaves_the_types_or_the_premises_of_a_proof(text, tmp_path):
    assert not search(tmp_path, text).open


def test_a_module_without_constants_is_still_proved_by_its_search(tmp_path):
    text = "VARIABLES x, y\nInit == x = 0 /\\ y = 0\nNext == x' = 1 - x /\\ y' = 1 - y\nInv == x = 1 => y = 1\n"
    request = request_for(tmp_path, text + "-- INVARIANT Inv")
    assert names(find_counterexamples(load_for_search(request)).open) == ["Inv by Next"]
    assert (
        ModuleProver(request, is_lazy=True).prove(OPTIONS, Diagnosis(search="or solver")).assurance is Assurance.PROVED
    )


def test_a_counterexample_that_the_solver_misses_is_kept(tmp_path, monkeypatch):
    solve = modules.prove_with_algorithm

    def leave_undecided(*arguments):
        verdict = solve(*arguments)
        undecided = (replace(o, status=Status.UNKNOWN, failure=None) if o.failure else o for o in verdict.obligations)
        return replace(verdict, obligations=tuple(undecided))

    monkeypatch.setattr(modules, "prove_with_algorithm", leave_undecided)
    verdict = ModuleProver(Request(write_lease(tmp_path))).prove(OPTIONS, Diagnosis(search="before solver"))
    (failed,) = (o for o in verdict.obligations if o.status is not Status.HOLDS)
    assert failed.name == "Mutex by Enter" and failed.failure.edits


def test_an_interrupted_proof_names_its_open_obligations(tmp_path):
    class Interrupting(Observer):
        def on_obligation(self, progress):
            raise KeyboardInterrupt

    request = Request(write_lease(tmp_path), lemmas=("Idle", "Single"))
    verdict = ModuleProver(request).prove(OPTIONS, observer=Interrupting())
    assert verdict.cut == "interrupted" and re.search(
        r"open: .*Mutex by Enter", " ".join(report(verdict, Style(100)).split())
    )


def test_an_interrupt_ends_the_search(tmp_path):
    def interrupt():
        raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        find_counterexamples(load_for_search(Request(write_lease(tmp_path))), tick=interrupt)


# --- the search -------------------------------------------------------------------------------------


@pytest.mark.parametrize("name", PROVED)
def test_nothing_is_found_in_a_module_that_the_solver_proves(name, tmp_path):
    found = search(tmp_path, PROVED[name])
    assert (found.false, found.open) == ((), ())


@pytest.mark.parametrize(
    "more",
    [
        "-- INVARIANT Typed",
        "Guarded == Node # {} => [](served \\subseteq asked)\n-- INVARIANT Fair PROPERTY Guarded",
        "Always == [](served \\subseteq asked)\n-- INVARIANT Fair PROPERTY Always",
        "Larger == \\E k \\in Nat : k > Cardinality(asked)\nSmall == 0..1\n-- INVARIANT Larger CONSTANT Nat <- Small",
    ],
)
def test_nothing_is_found_that_a_premise_or_a_larger_number_excludes(more, tmp_path):
    found = search(tmp_path, SERVED + more)
    assert (found.false, found.open) == ((), ())


def test_an_error_in_an_unused_value_is_not_a_failure(tmp_path):
    idle = "Idle == served' = {Head(<<>>)} /\\ FALSE /\\ UNCHANGED <<asked, billed>>\nNext == Idle \\/"
    found = search(tmp_path, replaced(SERVED, ("Next ==", idle)) + "-- INVARIANT Typed")
    assert (found.false, found.open) == ((), ())


def test_a_failure_that_the_reference_does_not_confirm_is_dropped(tmp_path, monkeypatch):
    load = CountingStepper.__init__

    def forget_lemma(stepper, *arguments):
        load(stepper, *arguments)
        stepper.stop_testing(0)

    monkeypatch.setattr(CountingStepper, "__init__", forget_lemma)
    assert search(tmp_path, SERVED + "-- INVARIANT Fair\n?? served \\subseteq asked").open == ()


@pytest.mark.parametrize(
    "more",
    [
        "",
        "Swaps == Permutations(Node)\n-- SYMMETRY Swaps",
        "Seen == asked\n-- VIEW Seen",
        "Few == Cardinality(asked) < 2\n-- CONSTRAINT Few",
        'Short == TLCGet("level") < 6\n-- CONSTRAINT Short',
        "Counted == TLCSet(1, 2) /\\ RandomElement(1..3) > 0\n-- CONSTRAINT Counted",
        "Done == <>(billed = Node)\n-- PROPERTY Done",
        "Stays == <>(billed = Node) /\\ [](billed # {} => [](billed # {}))\n-- PROPERTY Stays",
    ],
)
def test_other_sections_do_not_hide_a_counterexample(more, tmp_path):
    (failed,) = search(tmp_path, f"{SERVED}-- INVARIANT Fair\n{more}").open
    assert failed.name == "Fair by Bill" and len(failed.failure.edits) == 1


def test_a_step_beyond_a_constraint_refutes_a_lemma(tmp_path):
    found = search(tmp_path, SERVED + "Few == Cardinality(asked) < 2\n-- INVARIANT Typed CONSTRAINT Few\n?? Few")
    assert names(found.false) == ["Few by Ask"] and len(found.false[0].failure.run.steps) == 2


def test_conjuncts_have_the_names_of_the_prover_and_a_false_one_leaves_the_others(tmp_path):
    parts = (
        "All == (asked = {} => billed = {}) /\\ \\A n \\in billed : asked # {} => n \\in asked /\\ (n \\notin served)\n"
    )
    request = request_for(tmp_path, f"{SERVED}{parts}-- INVARIANT All")
    found = find_counterexamples(load_for_search(request))
    assert (names(found.false), sorted(names(found.open))) == (["All.3 by Bill"], ["All.1 by Bill", "All.2 by Bill"])
    planned = {
        o.name: o.place.source.line(o.place.line) for o in build_full_plan(ModuleProver(request).spec).obligations
    }
    assert "n in asked" in planned["All.2 by Bill"] and "served" in planned["All.3 by Bill"]


def test_a_conjunct_is_confirmed_although_a_later_one_needs_it(tmp_path):
    text = "CONSTANT N\nVARIABLE q\nInit == q = <<N>>\nNext == q # <<>> /\\ q' = Tail(q)\n"
    found = search(tmp_path, text + "Inv == q # <<>> /\\ Head(q) = N\n-- CONSTANT N = 1 INVARIANT Inv")
    assert names(found.false) == ["Inv.1 by Next"]


@pytest.mark.parametrize(("formula", "kind"), [("billed' \\subseteq asked", "open"), ("billed' = {}", "false")])
def test_an_action_property_is_tested(formula, kind, tmp_path):
    found = search(tmp_path, f"{SERVED}Steps == [][{formula}]_billed\n-- PROPERTY Steps")
    assert names(getattr(found, kind)) == names((*found.false, *found.open)) == ["Steps by Bill"]


@pytest.mark.parametrize(("condition", "code"), [("n \\in asked", 4), ("billed = {}", 1)])
def test_an_assertion_is_tested(condition, code, tmp_path, capfd, untranslated):
    text = replaced(SERVED, ("/\\ billed' =", f'/\\ Assert({condition}, "unfair") /\\ billed\' ='))
    assert run(["prove", request_for(tmp_path, text + "-- INVARIANT Typed").path]) == code
    assert "Bill: the assertion in line 8 can be false" in capfd.readouterr().out


def test_initial_states_are_drawn_from_a_large_set(tmp_path):
    text = "CONSTANT N\nVARIABLE s\nInit == s \\in SUBSET (1..N)\nNext == UNCHANGED s\nInv == Cardinality(s) < 9\n"
    assert names(search(tmp_path, text + "-- CONSTANT N = 60 INVARIANT Inv").false) == ["Inv initially"]


def test_an_action_with_countless_choices_hides_no_other(tmp_path):
    many = "Many == asked = {} /\\ \\E i, j, k, l \\in 1..999 : i + j < -k - l /\\ UNCHANGED <<asked, served, billed>>"
    text = replaced(SERVED, ("Next ==", f"{many}\nNext == Many \\/")) + "Bare == asked = {}\n-- INVARIANT Bare"
    assert names(search(tmp_path, text).false) == ["Bare by Ask"]
