"""`prove` and `infer` take a module: what they prove, what they do not, and in which words they say it."""

import json
import re
from pathlib import Path

import pytest
import quorate as api
from quorate.cli import run
from quorate.proof_driver.scopes import prove_with_algorithm
from quorate.proof_driver.translation import ModuleTranslation
from quorate.prove.options import ProofOptions
from quorate.report.text.proof import answer
from quorate.search.options import Options
from quorate.source import SpecError
from quorate.tla.request import Request
from quorate.verdict import Assurance, Status

from tests.catalogue import THOROUGH
from tests.fuzz.solvers import solving_here
from tests.tla.importing import direct_verdict_of, models, without_usual_remarks, written
from tests.tla.random_proofs import INSTANCES, random_module_to_prove

pytestmark = pytest.mark.slow

MODELS = {each.name: each for each in models("proofs.txt")}
MUTANTS = [(name, *x) for name, each in MODELS.items() for x in re.findall(r"(?m)^!! (.*?) ==> (.*)", each.text)]
LOCK, QUORUMS = MODELS["a_lock_for_any_nodes"].text, MODELS["quorums_that_intersect"].text


def module(directory, text):
    return written(directory, re.sub(r"(?m)^(\?\?|!!) .*\n?", "", text))


def proof(directory, text):
    request = Request(module(directory, text), lemmas=tuple(re.findall(r"(?m)^\?\? (.*)", text)))
    with solving_here():
        return prove_with_algorithm(
            ModuleTranslation(request), ProofOptions(timeout=5.0, explore=0.0, cache=False, jobs=1)
        )


@pytest.fixture
def quorate(tmp_path, monkeypatch, capfd):
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("GITHUB_ACTIONS", raising=False)
    Path(".git").mkdir()

    def command(line, text=None):
        if text is not None:
            module(tmp_path, text)
        return run(line.split()), " ".join(" ".join(capfd.readouterr()).split())

    return command


@pytest.mark.costly(per_commit=10)
@pytest.mark.parametrize("name", MODELS)
def test_a_module_is_proved(name, tmp_path):
    assert without_usual_remarks(answer(proof(tmp_path, MODELS[name].text))[0]) == MODELS[name].result
    assert any(each == name for each, _, _ in MUTANTS)


@pytest.mark.costly(per_commit=2)
@pytest.mark.parametrize(("name", "old", "new"), MUTANTS)
def test_its_mutant_is_not(name, old, new, tmp_path):
    assert MODELS[name].text.index(old) < MODELS[name].text.index("!!")
    found = proof(tmp_path, MODELS[name].text.replace(old, new, 1))
    assert found.assurance is not Assurance.PROVED
    assert any(each.status is not Status.HOLDS for each in found.properties)


@pytest.mark.costly
@pytest.mark.compiler
@pytest.mark.parametrize("first", range(0, 400 if THOROUGH else 20, 20))
def test_no_search_violates_what_is_proved_about_a_random_module(first, tmp_path):
    statuses = set()
    for seed in range(first, first + 20):
        found = proof(tmp_path, random_module_to_prove(seed))
        statuses |= {each.status for each in found.properties}
        proved = {each.name for each in found.properties if each.status is Status.HOLDS}
        for sizes in INSTANCES if proved and not found.size_limit else ():
            options = Options(threads=1, stop_at_first=False)
            searched = direct_verdict_of(str(tmp_path / "Main.tla"), options, overrides=sizes)
            assert not proved & {each.name for each in searched.violations}, (seed, sizes)
    assert Status.HOLDS in statuses and len(statuses) > 1


@pytest.mark.parametrize(
    ("text", "assumed"),
    [
        (r"ASSUME {n \in Nat : n > 10 /\ n < N} = {}" "\nInv == x <= 11", None),
        (
            "RECURSIVE T(_)\nT(n) == IF n = 0 THEN 0 ELSE n + T(n - 1)\n"
            r"ASSUME \A k \in Nat : N # T(k)"
            "\nInv == x # 4",
            None,
        ),
        (r"ASSUME \E n \in Nat : n > 5 /\ N + 5 = n" "\nInv == x = 2", None),
        ("Inv == ToString(Left) = ToString(Right)", "Left"),
    ],
)
def test_what_the_translation_evaluates_is_not_proved_for_other_constants(text, assumed, tmp_path):
    head = "CONSTANTS N, S, Left, Right\nVARIABLE x\nInit == x = N\nNext == x' = x\n"
    try:
        found = proof(tmp_path, f"{head}{text}\n-- CONSTANTS N = 2 S = {{a, b}} Left = a Right = a INVARIANT Inv")
    except SpecError:
        assert assumed is None
    else:
        assert found.assurance is not Assurance.PROVED or (assumed or "N") in found.size_limit


@pytest.mark.parametrize(
    ("whole", "part", "is_dropped"),
    [
        ("Nat", "0..2", True),
        (r"Nat \ {0}", "1..2", True),
        (r"{n \in Int : n < 2} \cup {7}", "{-1, 7}", True),
        ("Nat", "-1..2", False),
        (r"Nat \ {0}", "0..2", False),
        (r"{n \in Nat : n < 2}", "0..5", False),
    ],
)
def test_only_a_part_of_an_infinite_set_is_no_assumption(whole, part, is_dropped, tmp_path):
    text = f"VARIABLE x\nAll == {whole}\nFew == {part}\nInit == x = 0\nNext == \\E n \\in All : x' = x\nInv == x = 0\n"
    found = proof(tmp_path, text + "-- CONSTANT All <- Few INVARIANT Inv")
    assert ("all of All, which the configuration limits" in found.scope.sizes) == is_dropped
    assert found.size_limit == ("" if is_dropped else "it assumes All_is_Few")


def test_a_small_nat_is_dropped_also_beside_a_local_instance(tmp_path):
    text = "EXTENDS Naturals, Lib\nVARIABLE x\nFew == 0..2\nInit == x = 0\nNext == x' \\in Nat\nInv == x >= Least\n"
    found = proof(
        tmp_path, text + "-- CONSTANT Nat <- Few INVARIANT Inv\n++ Lib\nLOCAL INSTANCE Naturals\nLeast == 1 - 1"
    )
    assert without_usual_remarks(answer(found)[0]) == "proved for every size; not covered: the setting Nat <- Few"


def test_a_model_value_that_the_types_tell_apart_is_in_the_scope(tmp_path):
    text = "CONSTANTS S, Nil\nVARIABLE x\nInit == x \\in S\nNext == x' \\in S\nInv == x # Nil\n"
    found = proof(tmp_path, text + "-- CONSTANTS S = {a, b} Nil = Nil INVARIANT Inv")
    assert "Nil: different from all other values" in found.scope.assumptions
    chosen = "CONSTANT S\nNil == CHOOSE v : v \\notin S\nNone == CHOOSE v : v \\notin S"
    text = text.replace("CONSTANTS S, Nil", chosen).replace("x # Nil", "x # Nil /\\ Nil # None")
    found = proof(tmp_path, text + "-- CONSTANTS S = {a, b} Nil = Nil None = None INVARIANT Inv")
    assert "None_is_replaced" in found.size_limit


@pytest.mark.parametrize(
    "init", [r"s \subseteq Nat", r"s = {} \/ s \in SUBSET Nat", r"\E k \in {1} : s \in SUBSET Nat"]
)
def test_the_scope_excludes_an_infinite_initial_value(init, tmp_path):
    found = proof(tmp_path, f"VARIABLE s\nInit == {init}\nNext == s' = s\nInv == IsFiniteSet(s)\n-- INVARIANT Inv")
    assert "s: finite in the initial state" in found.scope.assumptions
    assert "infinite initial values of s" in found.scope.uncovered


def test_a_constant_does_not_turn_a_formula_into_liveness(tmp_path):
    text = "CONSTANT B\nVARIABLE x\nInit == x = B\nNext == x' = x\nP == [](x \\/ B)\n-- CONSTANT B = TRUE PROPERTY P"
    (result,) = proof(tmp_path, text).properties
    assert result.kind == "invariant" and result.status is not Status.HOLDS
    with pytest.raises(SpecError, match="this conjunct"):
        proof(tmp_path, text + " SPECIFICATION Spec\nSpec == Init /\\ [][Next]_x /\\ []B")


@pytest.mark.parametrize("test", [r"DOMAIN ((n + 1) :> x) # {}", r"(n + 2) \in DOMAIN [k \in 2..(n + 2) |-> x]"])
def test_a_key_beyond_each_bound_leaves_a_property_open(test, tmp_path):
    step = f"x' = IF N > 5 /\\ (\\A n \\in Nat : {test}) THEN 1 ELSE x"
    text = f"CONSTANT N\nVARIABLE x\nInit == x = 0\nNext == {step}\nInv == x = 0\n-- CONSTANT N = 1 INVARIANT Inv"
    assert [each.status for each in proof(tmp_path, text).properties] == [Status.UNKNOWN]


@pytest.mark.parametrize(
    "step",
    [
        r"y > 0 /\ (\A n \in Nat : (n + 1) \in DOMAIN [i \in n..(n + 1) |-> 0]) /\ x' = -4",
        r"x' = (IF y > 0 THEN 7 \div (4 - N) ELSE x)",
    ],
)
def test_a_step_that_only_the_translation_cannot_take_leaves_a_property_open(step, tmp_path):
    text = rf"""CONSTANT N
ASSUME N \in {{1, 6}}
VARIABLES x, y
Init == x = -1 /\ y = 0
Next == (N > 5 /\ y' = 1 /\ x' = x) \/ ({step} /\ y' = y)
False == y * y * y <= 0
Inv == x # -4
-- CONSTANT N = 1 INVARIANTS Inv False"""
    assert Status.HOLDS not in [each.status for each in proof(tmp_path, text).properties]


@pytest.mark.parametrize(
    "init",
    [
        r'(N <= 5 /\ x = "idle") \/ N > 5',
        'IF N <= 5 THEN x = "idle" ELSE x # "idle"',
        'N <= 5 => x = "idle"',
        r'x = "idle" \/ (N > 5 /\ x \notin STRING)',
    ],
)
def test_a_branch_of_init_without_a_value_is_an_assumption(init, tmp_path):
    text = f'CONSTANT N\nVARIABLE x\nInit == {init}\nNext == UNCHANGED x\nInv == x = "idle"\n'
    assert "Init_gives_each_variable_a_value" in proof(tmp_path, text + "-- CONSTANT N = 1 INVARIANT Inv").size_limit


def test_the_type_of_a_variable_does_not_decide_a_test_before_its_assignment(tmp_path):
    text = "CONSTANT N\nVARIABLE x\nInit == x = 0\nNext == x' = x \\/ (N > 5 /\\ x' \\notin Int)\nInv == x = 0\n"
    with pytest.raises(SpecError, match="before it has a value"):
        proof(tmp_path, text + "-- CONSTANT N = 1 INVARIANT Inv")


@pytest.mark.parametrize(
    "formula", [r"\A n \in Nat : \E m \in Nat : m > n /\ m > N", r"~IsFiniteSet({n \in Nat : n >= N})"]
)
@pytest.mark.parametrize("assumed", ["", "ASSUME N > 0 \\/ Endless\n"])
def test_an_infinite_set_is_refused_also_after_an_assumption_with_it(formula, assumed, tmp_path):
    text = f"CONSTANT N\nVARIABLE x\nEndless == {formula}\n{assumed}Init == x = 0\nInv == x = 0\n"
    with pytest.raises(SpecError, match="infinite"):
        proof(tmp_path, text + "Next == x' = IF Endless THEN 1 ELSE 0\n-- CONSTANT N = 1 INVARIANT Inv")


def test_a_property_of_the_initial_state_is_not_listed_like_an_invariant(tmp_path):
    found = proof(tmp_path, "VARIABLE x\nInit == x = 0\nNext == x' = x + 1\nP == x = 0\n-- PROPERTY P")
    assert [(each.name, each.status) for each in found.properties] == [("P_initially", Status.HOLDS)]


def test_the_scope_says_which_arm_of_a_case_counts(tmp_path):
    text = "VARIABLE x\nInit == x = 0\nNext == CASE x < 1 -> x' = 0 [] x < 2 -> x' = 1\nInv == x = 0\n-- INVARIANT Inv"
    assert "a CASE takes its first true arm, as in TLC" in proof(tmp_path, text).scope.assumptions


def test_a_property_holds_until_a_step_may_be_undefined(quorate):
    text = r"""VARIABLES log, at, seen
Init == log = <<1>> /\ at = 1 /\ seen = 0
Next == seen' = log[at] /\ at' = at + 1 /\ log' = Append(log, 1)
Inv == at > 0
Within == at = Len(log)
-- INVARIANT Inv"""
    code, said = quorate("prove Main.tla --no-cache", text)
    assert code == 4 and "Inv invariant proved, but a step may be undefined" in said
    assert quorate("prove Main.tla --lemma Within")[0] == 0


def test_a_counterexample_to_induction_is_in_the_words_of_the_module(quorate):
    code, said = quorate("prove Main.tla --watch Cardinality(held)", LOCK)
    assert code == 4 and ".spec" not in said
    for part in ("free = TRUE", "watch Cardinality(held): 2", r"\A a, b \in held : a = b at Main.tla:9", "Take(n: "):
        assert part in said
    assert quorate("prove Main.tla --lemma Idle")[0] == 0


def test_the_lemmas_of_infer_prove_the_module(quorate, capfd, tmp_path):
    module(tmp_path, text := LOCK.replace("Idle == free => held = {}\n", "", 1))
    assert run(["infer", "Main.tla", "--json"]) == 4
    (lemma,) = json.loads(capfd.readouterr().out)["repairs"][0]["lemmas"]
    assert quorate("prove Main.tla --lemma Lemmas", f"{text}\n{lemma['text']}")[0] == 0


def test_an_assumption_is_proposed_and_not_made(quorate):
    text = re.sub("ASSUME .*\n", "", QUORUMS)
    code, said = quorate("prove Main.tla --lemma Lemmas", text)
    (assumption,) = re.findall(r"ASSUME \\A .*? # \{\}", said)
    assert code != 0
    assert quorate("prove Main.tla --lemma Lemmas", text.replace("VARIABLES", f"{assumption}\nVARIABLES"))[0] == 0


def test_liveness_stays_open(quorate):
    text = LOCK.replace("INVARIANT Inv", "INVARIANT Inv PROPERTY Live") + "\nLive == <>~free"
    code, said = quorate("prove Main.tla --lemma Idle", text)
    assert code == 4 and "`--without Live`" in said
    assert quorate("prove Main.tla --lemma Idle --without Live")[0] == 0


@pytest.mark.compiler
def test_ci_proves_a_module_with_the_lemmas_of_its_settings(quorate):
    settings = '[[module]]\npath = "Main.tla"\nassurance = "proved"\n'
    Path("quorate.toml").write_text(settings)
    assert quorate("ci", LOCK)[0] != 0
    Path("quorate.toml").write_text(settings + 'lemmas = ["Idle"]\n')
    assert quorate("ci")[0] == 0
    assert quorate("ci", LOCK.replace("Take(n) == free /\\", "Take(n) ==", 1))[0] != 0


def test_the_api_proves_and_infers(tmp_path):
    loaded = api.load(module(tmp_path, LOCK))
    assert loaded.prove().assurance is Assurance.INCONCLUSIVE
    assert loaded.with_lemmas("Idle").prove().assurance is Assurance.PROVED
    assert loaded.infer().repaired.assurance is Assurance.PROVED
