"""A proof abstracts the recursions and choices that it does not support. It loses no step, and says so."""

import json
import re
from dataclasses import replace
from itertools import islice

import pytest
from quorate.cli import run
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.language.passes.pipelines import prepare_for_stepping
from quorate.proof_driver.prover import NO_OBSERVER
from quorate.proof_driver.scopes import prove_with_algorithm
from quorate.proof_driver.translation import ModuleTranslation
from quorate.prove.options import Effort, ProofOptions
from quorate.search.options import Options
from quorate.source import SpecError
from quorate.tla.errors import Difference, Unsupported
from quorate.tla.importing import samples
from quorate.tla.importing.decoding import Decoder
from quorate.tla.importing.importer import Import
from quorate.tla.request import ForImport, Request
from quorate.tla.translate import translation
from quorate.tla.translate.typed import logic
from quorate.verdict import Assurance, Status

from tests.catalogue import THOROUGH
from tests.edits import replaced
from tests.fuzz.solvers import solving_here
from tests.tla.importing import direct_verdict_of, written
from tests.tla.random_proofs import random_module_to_abstract

pytestmark = pytest.mark.slow

OPTIONS = ProofOptions(timeout=5.0, explore=0.0, cache=False, jobs=1)
BRIEF = replace(
    OPTIONS, effort=Effort(portfolio=False, fail_fast=True), budget=replace(OPTIONS.budget, shrink=0.0, explore=0.0)
)

HEAD = r"""CONSTANT Node
VARIABLES on, off, n
RECURSIVE Fill(_), Mark(_), Down(_)
Down(k) == IF k < 0 THEN {k} ELSE {k} \cup Down(k - 2)
Fill(S) == IF off \subseteq S THEN S ELSE Fill(S \cup off)
Mark(k) == IF k > 0 THEN Mark(k - 2) ELSE [at |-> k]
"""
START = r"on = Node /\ off = {} /\ n = 0"
APART = r"on \cap off = {}"
MOVE = r"\E x \in Node : LET all == Fill({x}) IN on' = on \ all /\ off' = off \cup all /\ n' = n"
PICK = r"on # {} /\ off' = (CHOOSE s \in SUBSET Node : s \cap on = {}) /\ UNCHANGED <<on, n>>"


def module(step, claim=APART, start=START):
    return f"{HEAD}Init == {start}\nNext == {step}\nInv == {claim}\n-- CONSTANT Node = {{a, b}} INVARIANT Inv"


def prove(directory, text, options=OPTIONS):
    with solving_here():
        return prove_with_algorithm(ModuleTranslation(Request(written(directory, text))), options)


def counts_if(guard):
    return rf"{guard} /\ n' = 1 /\ UNCHANGED <<on, off>>"


PROVED = {
    "a recursion in two assignments": (module(MOVE), (r"on \ all", r"on \ Fill({})")),
    "a choice": (module(PICK), (r"s \cap on = {}", r"s # {}")),
    "a choice in a branch": (
        module(r"off' = (IF on = Node THEN {} ELSE CHOOSE s \in {Node \ on} : s # {}) /\ on' = on /\ n' = n"),
        ("on = Node THEN", "on = {} THEN"),
    ),
    "a negated guard": (module(counts_if(r"~(Fill(on) = {})"), "n <= 1"), ("n <= 1", "n = 0")),
    "a quantifier": (module(counts_if(r"~(\E x \in Node : Fill({x}) = {})"), "n <= 1"), ("n <= 1", "n = 0")),
    "ENABLED": (module(counts_if(r"~ENABLED (Fill(on) = {} /\ n' = 2)"), "n <= 1"), ("n <= 1", "n = 0")),
    "the set of a parameter": (
        module(r"\E x \in Fill(on) : on' = on \ {x} /\ off' = off \cup {x} /\ n' = n"),
        (r"on \ {x}", "on"),
    ),
    "a number in a record": (
        module(r"n' = (IF Mark(n + 1).at < 0 THEN 1 ELSE 0) /\ UNCHANGED <<on, off>>", "n <= 1"),
        ("n <= 1", "n = 0"),
    ),
    "a number in a chosen record": (
        module(counts_if(r"(CHOOSE x \in {[at |-> n - 1, by |-> on]} : TRUE).at < 0"), "n <= 1"),
        ("n <= 1", "n = 0"),
    ),
    "an element of an unknown set": (
        module(r"LET x == CHOOSE y \in Fill(Node) : TRUE IN on' = on \ {x} /\ off' = off \cup {x} /\ n' = n"),
        (r"on \ {x}", "on"),
    ),
    "the least of an unknown set": (
        module(
            r"n' = (IF (CHOOSE x \in Down(n) : \A y \in Down(n) : x <= y) < 0 THEN 1 ELSE 0) /\ UNCHANGED <<on, off>>",
            "n <= 1",
        ),
        ("n <= 1", "n = 0"),
    ),
    "a filter": (
        module(r"on' = {x \in on : Fill({x}) # {}} /\ UNCHANGED <<off, n>>", start=r"on = {} /\ off = Node /\ n = 0"),
        (r"{x \in on :", r"{x \in Node :"),
    ),
    "the domain of a function": (
        module(r"off' = DOMAIN ([x \in off |-> Fill({x})] @@ <<>>) /\ UNCHANGED <<on, n>>"),
        (r"[x \in off", r"[x \in on"),
    ),
    "a power": (
        module(r"n' = (IF 2 ^ (n * n) > 4 THEN 4 ELSE 2 ^ (n * n)) /\ UNCHANGED <<on, off>>", "n <= 4"),
        ("n <= 4", "n <= 3"),
    ),
    "a set of functions": (
        module(r"\E f \in [Node -> off] : off' = {f[x] : x \in Node} /\ UNCHANGED <<on, n>>"),
        ("-> off", "-> on"),
    ),
    "an initial choice": (
        module(MOVE, start=r"on = {} /\ off = (CHOOSE s \in SUBSET Node : s # {}) /\ n = 0", claim="off # {}"),
        ("s # {})", "s = {})"),
    ),
    "an initial condition": (
        module(MOVE, start=r"off = {} /\ on \in SUBSET Node /\ Fill(on) # {} /\ n = 0"),
        (APART, "on = {}"),
    ),
}


@pytest.mark.costly(per_commit=4)
@pytest.mark.parametrize("name", PROVED)
def test_a_module_is_proved_and_its_mutant_is_not(name, tmp_path):
    text, mistake = PROVED[name]
    assert prove(tmp_path, text).assurance is Assurance.PROVED
    assert prove(tmp_path, replaced(text, mistake), BRIEF).assurance is not Assurance.PROVED


def test_only_a_set_with_elements_has_a_positive_size(tmp_path):
    text = r"""CONSTANT Node
VARIABLES groups, n
Init == groups = {} /\ n = 0
Next == \E s \in SUBSET Node : groups' = groups \cup {s} /\ n' = Cardinality(groups)
Inv == n > 0 => groups # {}
-- CONSTANT Node = {a, b} INVARIANT Inv"""
    assert prove(tmp_path, text).assurance is Assurance.PROVED
    assert prove(tmp_path, replaced(text, ("n > 0 => groups # {}", "n <= 1")), BRIEF).assurance is not Assurance.PROVED


@pytest.mark.parametrize(
    "step",
    [
        r"off' = (CHOOSE s \in SUBSET Node : s # s \cup off) /\ n' = 1 /\ on' = on",
        counts_if(r"(n = 0 => (CHOOSE s \in SUBSET off : s # {}) # {})"),
        counts_if(r"(\A x \in off : (CHOOSE s \in SUBSET off : s # {}) # {})"),
    ],
)
def test_a_choice_without_a_value_removes_no_step(step, tmp_path):
    verdict = prove(tmp_path, module(step, "n = 0"), BRIEF)
    assert verdict.assurance is not Assurance.PROVED
    assert all(result.status is not Status.HOLDS for result in verdict.properties)


@pytest.mark.parametrize(
    "formula", [r"\E f \in [Node -> 0..(k + 1)] : \A x \in Node : f[x] > k", "[Node -> {k + 1}] # {}"]
)
def test_functions_that_grow_with_a_name_from_nat_remove_no_step(formula, tmp_path):
    step = rf"n > 5 /\ (\A k \in Nat : {formula}) /\ off' = on /\ UNCHANGED <<on, n>>"
    text = module(rf"({step}) \/ (n < 9 /\ n' = n + 1 /\ UNCHANGED <<on, off>>)")
    assert prove(tmp_path, text, BRIEF).assurance is not Assurance.PROVED


def test_an_initial_recursion_below_zero_is_refused_with_its_place(tmp_path):
    text = r"""VARIABLES left, trips
RECURSIVE Trips(_)
Trips(k) == IF k <= 0 THEN 0 ELSE 1 + Trips(k - 2)
Init == left = 5 /\ trips = Trips(left)
Next == UNCHANGED <<left, trips>>
Inv == left <= 5
-- INVARIANT Inv"""
    with pytest.raises(Unsupported, match="becomes negative") as refusal:
        prove(tmp_path, text)
    assert refusal.value.span is not None


def test_a_property_is_not_abstracted(tmp_path):
    with pytest.raises(SpecError, match="do not support recursion"):
        prove(tmp_path, module(MOVE, "Fill(on) = Node"))


def test_only_a_proof_is_abstracted(tmp_path):
    path = written(tmp_path, module(MOVE))
    for request in (
        Request(path),
        Request(path, purpose=ForImport()),
        Request(path, purpose=ForImport(unbounded=True)),
    ):
        assert "decreases" in Import(request).loaded.spec.source.text
    assert "decreases" not in ModuleTranslation(Request(path)).spec.source.text


def test_the_exact_translation_is_compared(tmp_path, monkeypatch):
    monkeypatch.setattr(logic, "negation", lambda term: term)
    with pytest.raises(Difference):
        ModuleTranslation(Request(written(tmp_path, module(counts_if("Fill(on) # {}")))))


# --- reports ----------------------------------------------------------------------------------------


@pytest.fixture
def quorate(tmp_path, capfd):
    def command(line, text):
        name, *options = line.split()
        code = run([name, written(tmp_path, text), "--jobs", "1", "--no-cache", *options])
        return code, " ".join(capfd.readouterr().out.split())

    return command


@pytest.mark.parametrize("command", ["prove", "infer"])
def test_a_verdict_says_what_is_not_covered(command, quorate):
    code, said = quorate(command, module(MOVE))
    assert code == 0 and "not covered: errors in formulas with `Fill`" in said
    assert "the proof does not know the value of `Fill` at" in said


def test_the_json_says_so_too(quorate):
    assert '"errors in formulas with `Fill`"' in quorate("prove --json", module(MOVE))[1]


@pytest.mark.parametrize("command", ["prove", "infer"])
def test_a_run_is_a_violation_only_if_the_module_has_it(command, quorate):
    step = r"off' = Fill(Node) /\ n' = 1 /\ on' = on"
    code, said = quorate(command, module(step, r"n = 1 => off # {}"))
    assert code == 4 and "is violated" not in said and "is not preserved" not in said
    assert "probably because the proof does not know the value of `Fill` at" in said
    code, said = quorate(command, module(step, "n = 0").replace("Fill(Node)", "Fill(off)"))
    assert code == 1 and "Inv is violated after 1 step" in said


SHARED = r"""VARIABLES x, y
Bump == y' = 1 /\ x' = x
Try == Bump \/ (x' = 0 /\ y' = y)
Early == x > 1 /\ Try
Next == Try \/ Early
Init == x = 0 /\ y = 0
Inv == x = 0
-- INVARIANT Inv"""


def test_an_action_is_never_enabled_only_if_none_of_its_uses_is(quorate):
    code, said = quorate("prove --json", SHARED)
    assert code == 0 and "Bump_2" not in said and "Bump is not enabled" not in said and json.loads(said)
    code, said = quorate("prove", replaced(SHARED, ("Bump == ", r"Bump == x = 1 /\ ")))
    assert said.count("Bump is not enabled in any state") == 1 and "Bump_2" not in said


# --- assumptions ------------------------------------------------------------------------------------

ASSUMING = r"""CONSTANTS N, Limit
RECURSIVE Steps(_), Paths(_)
Steps(k) == IF k <= 0 THEN 0 ELSE 1 + Steps(k - 1)
Paths(k) == IF k <= 1 THEN 1 ELSE Paths(k - 1) + Paths(k - 2)
Valid == N >= 1 /\ ASSUMED <= Limit
ASSUME Valid
VARIABLE x
Init == x = 0
Next == x' = VALUE
Inv == x <= Limit
-- CONSTANTS N = 3 Limit = 5 INVARIANT Inv"""


@pytest.mark.parametrize(("assumed", "value", "limit"), [("Paths(N)", "Paths(N)", "N = 3"), ("Steps(N)", "1", "")])
def test_an_assumption_with_a_recursion_is_used(assumed, value, limit, tmp_path):
    text = replaced(ASSUMING, ("ASSUMED", assumed), ("VALUE", value))
    verdict = prove(tmp_path, text)
    assert verdict.assurance is Assurance.PROVED and verdict.size_limit.removeprefix("it assumes ") == limit
    assert prove(tmp_path, replaced(text, ("x <= Limit", "x < Limit")), BRIEF).assurance is not Assurance.PROVED


def test_an_unused_assumption_is_named_and_no_counterexample_breaks_it(tmp_path):
    verdict = prove(tmp_path, replaced(ASSUMING, ("ASSUMED", "Paths(N)"), ("VALUE", "1")))
    assert verdict.assurance is Assurance.INCONCLUSIVE and "N >= 1" in verdict.scope.assumptions
    assert any(note.startswith("the proof does not use the assumption at") for note in verdict.notes)
    assert not any(obligation.failure for obligation in verdict.obligations)


# --- many initial states ----------------------------------------------------------------------------

MANY = r"""CONSTANT Nil
VARIABLES f, x
Init == f \in [1..9 -> {Nil, 0, 1, 2}] /\ (x = 0 \/ x = 1) /\ f[1] # 0
Next == UNCHANGED <<f, x>>
Inv == x <= 1
-- CONSTANT Nil = Nil INVARIANT Inv"""


@pytest.fixture
def unlisted(monkeypatch):
    monkeypatch.setattr(samples, "_MAX_INITIAL", 20)
    monkeypatch.setattr(samples, "_MAX_INITIAL_ON_DEMAND", 20)


@pytest.mark.usefixtures("unlisted")
def test_a_proof_does_not_list_all_initial_states(tmp_path):
    assert ModuleTranslation(Request(written(tmp_path, MANY))).is_compared


@pytest.mark.usefixtures("unlisted")
def test_the_sample_has_initial_states_of_a_late_branch(tmp_path, monkeypatch):
    def without_last_branch(*arguments, **options):
        start = translate_init(*arguments, **options)
        return replace(start, conditions=[(x.args[0] if x.reads == {"x"} else x, at) for x, at in start.conditions])

    translate_init = translation.translate_init
    monkeypatch.setattr(translation, "translate_init", without_last_branch)
    text = replaced(MANY, (r"/\ (x = 0 \/ x = 1) ", ""), ("Init == ", r"Init == (x = 0 \/ x = 1) /\ "))
    with pytest.raises(SpecError, match="at most 20 initial states"):  # the samples differ, so it needs them all
        ModuleTranslation(Request(written(tmp_path, text)))


# --- random modules ---------------------------------------------------------------------------------


def count_kept_steps(proof):
    """Assert that the spec has the first initial states and steps of the module, and return how many steps."""
    spec, runs, reference = proof.spec, proof.runs, proof.module.reference
    interpreter = Interpreter(instantiate(prepare_for_stepping(spec, spec.instances[0]), spec.instances[0]))
    decoder, domains = Decoder(runs.written, runs.translation), interpreter.instance.valuations[0].domains
    names = [runs.written.variables[variable.name] for variable in interpreter.spec.variables]
    types = [variable.type for variable in interpreter.spec.variables]

    def encode(state):
        own_types = map(runs.translation.ty.variable_type, names)
        return (
            *(decoder.encode(state[x], *pair, domains) for x, *pair in zip(names, own_types, types, strict=True)),
            0,
        )

    states, count = [*reference.initial_states()], 0
    assert all(interpreter.is_initial(encode(state)) for state in states)
    for state in islice(states, 16):
        successors = [*reference.successors(state)]
        missing = {*map(encode, successors)}
        for step in interpreter.enabled_steps(encode(state)):
            missing.discard(step.state)
            if not missing:
                break
        assert not missing, state
        states += (after for after in successors if after not in states)
        count += len(successors)
    return count


@pytest.mark.parametrize("first", range(0, 300 if THOROUGH else 10, 10))
def test_the_abstraction_of_a_random_module_has_its_steps(first, tmp_path):
    counts = []
    for seed in range(first, first + 10):
        text = re.sub(r"(I\d) == .*", r"\1 == TRUE", random_module_to_abstract(seed))  # a claim can imply a range
        proof = ModuleTranslation(Request(written(tmp_path, text)))
        with solving_here():
            proof.drop_range_guesses(BRIEF, NO_OBSERVER)
        counts.append(count_kept_steps(proof) if proof.runs.translation.abstracted else 0)
    assert sum(counts) > 20


@pytest.mark.compiler
@pytest.mark.parametrize("first", range(0, 200 if THOROUGH else 5, 5))
def test_no_search_violates_what_is_proved_about_an_abstraction(first, tmp_path):
    proved_count = 0
    for seed in range(first, first + 5):
        verdict = prove(tmp_path, random_module_to_abstract(seed), BRIEF)
        proved = {result.name for result in verdict.properties if result.status is Status.HOLDS}
        searched = direct_verdict_of(str(tmp_path / "Main.tla"), Options(threads=1, stop_at_first=False))
        assert not proved & {result.name for result in searched.violations}, seed
        proved_count += len(proved)
    assert proved_count or THOROUGH
