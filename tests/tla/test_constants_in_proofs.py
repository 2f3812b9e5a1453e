"""The constants of a module in its proof: none, many that differ, and those of which `infer` must assume more."""

import re
from pathlib import Path

import pytest
import quorate as api
from quorate.cli import run
from quorate.proof_driver import by_search
from quorate.proof_driver.by_search import prove_by_search
from quorate.proof_driver.scopes import prove_with_algorithm
from quorate.proof_driver.translation import ModuleTranslation
from quorate.prove.options import ProofOptions
from quorate.tla.proof_mapping.assumptions import propose_conjuncts, propose_fixed_factors
from quorate.tla.request import Request

from tests.edits import replaced
from tests.tla.importing import written

pytestmark = [pytest.mark.slow, pytest.mark.compiler]

OPTIONS = ProofOptions(explore=0.0, cache=False, jobs=1)
DIAL = r"""VARIABLE x
Init == x = 1
Next == x' = (x * 3) % 26
Low == x < 9
Inv == x # 5
-- INVARIANT Inv"""
GATES = r"""CONSTANTS Gate, g1, g2, g3, g4, g5
VARIABLES step, at
Init == step = 0 /\ at \in Gate
Next == \/ step = 0 /\ at \notin {g1, g2, g3} /\ at # g4 /\ step' = 1 /\ at' = at
        \/ step = 1 /\ step' = 2 /\ at' = at
Inv == step = 2 => at = g5 \/ at # g1
-- CONSTANTS Gate = {g1, g2, g3, g4, g5} g1 = g1 g2 = g2 g3 = g3 g4 = g4 g5 = g5 INVARIANT Inv"""
TANK = r"""CONSTANTS Top, Mark, Other
VARIABLE level
Init == level = Mark
Next == level' = IF level < Top THEN level + 1 ELSE Mark
Inv == level <= Top
-- CONSTANTS Top = 5 Mark = 2 Other = 3 INVARIANT Inv"""


def searched(directory, text, **request):
    return prove_by_search(ModuleTranslation(Request(written(directory, text), **request)), OPTIONS)


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("command", ["infer Main.tla", "prove Main.tla", "ci"])
def test_a_search_proves_a_module_without_constants_but_not_its_mutant(command, tmp_path, monkeypatch, capfd):
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("GITHUB_ACTIONS", raising=False)
    Path(".git").mkdir()
    Path("quorate.toml").write_text('[[module]]\npath = "Main.tla"\nassurance = "proved"\n')
    written(tmp_path, DIAL)
    assert run([*command.split(), "--jobs=1"]) == 0 and "proved for every size" in capfd.readouterr().out
    written(tmp_path, replaced(DIAL, ("# 5", "# 9")))
    assert run([*command.split(), "--jobs=1"]) != 0


@pytest.mark.parametrize(
    "edits",
    [
        [("INVARIANT", "CONSTRAINT Low INVARIANT")],
        [("INVARIANT", "ACTION_CONSTRAINT Low INVARIANT")],
        [("INVARIANT", "VIEW Low INVARIANT")],
        [("INVARIANT", "CONSTANT Three = 3 INVARIANT"), ("x * 3", "x * Three"), ("Init ==", "Three == 5\nInit ==")],
        [("INVARIANT", "CONSTANT N = 26 INVARIANT"), ("% 26", "% N"), ("Init ==", "CONSTANT N\nInit ==")],
        [("INVARIANT", "CONSTANT Nat <- One INVARIANT"), ("Init == x = 1", "One == {1}\nInit == x \\in Nat")],
        [("(x * 3) % 26", "x + 3")],
    ],
    ids=["constraint", "action constraint", "view", "definition", "number", "Nat", "infinite"],
)
def test_a_search_of_a_part_of_the_behaviours_is_not_a_proof(edits, tmp_path):
    assert searched(tmp_path, replaced(DIAL, *edits)) is None


def test_a_search_that_reaches_its_limit_is_not_a_proof(tmp_path, monkeypatch):
    monkeypatch.setattr(by_search, "_MAX_STATES", 10)
    assert searched(tmp_path, replaced(DIAL, ("(x * 3) % 26", "(x + 3) % 3000"))) is None


@pytest.mark.parametrize("formula", ["[](x # 7) /\\ <>(x = 7)", "[][x' > x]_x", "x = 3", "[]<>(x = 7)"])
def test_a_search_does_not_pass_with_a_false_property(formula, tmp_path):
    text = replaced(DIAL, ("Inv ==", f"Claim == {formula}\nInv =="), ("INVARIANT", "PROPERTY Claim INVARIANT"))
    verdict = searched(tmp_path, text)
    assert verdict is None or verdict.outcome is api.Outcome.UNKNOWN


@pytest.mark.parametrize(
    ("claim", "section"), [("Inv == x # 5 /\\ A # B", "INVARIANT"), ("Inv == <>(x = 3 /\\ A # B)", "PROPERTY")]
)
def test_a_search_names_the_model_values_that_the_assumptions_let_be_equal(claim, section, tmp_path):
    text = replaced(
        DIAL,
        ("VARIABLE", "CONSTANTS A, B, C\nASSUME A # C\nVARIABLE"),
        ("Inv == x # 5", f"Spec == Init /\\ [][Next]_x /\\ WF_x(Next)\n{claim}"),
        ("INVARIANT", f"SPECIFICATION Spec CONSTANTS A = A B = B C = C {section}"),
    )
    limit = searched(tmp_path, text).size_limit
    assert "A # B" in limit and "A # C" not in limit


def test_a_search_names_what_it_does_not_prove(tmp_path):
    text = replaced(DIAL, ("Inv ==", "Ends == <>(x = 7)\nInv =="), ("INVARIANT", "PROPERTY Ends INVARIANTS Low"))
    verdict = searched(tmp_path, text, without=["Low"])
    assert verdict.reason == "no proof of Ends" and verdict.outcome is api.Outcome.UNKNOWN
    assert verdict.scope.uncovered == ("Low",) and "all its 3 states" in verdict.scope.sizes[0]
    assert searched(tmp_path, DIAL, lemmas=["x > 0"]) is None


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(
    ("text", "assumed", "mistake"),
    [
        (GATES, [], ("{g1, g2, g3} /", "{g2, g3} /")),
        (TANK, ["Mark <= Top"], ("level < Top", "level <= Top")),
        (replaced(TANK, ("<= Top", r"<= Top /\ Mark \in 0..Top")), [r"Mark \in 0..Top"], ("Mark = 2", "Mark = -1")),
    ],
    ids=["distinct", "order", "conjunct"],
)
def test_infer_follows_the_configuration_and_does_not_prove_a_mutant(text, assumed, mistake, tmp_path):
    found = api.load(written(tmp_path, text)).infer()
    assert found.proved and [*found.assumptions] == assumed
    assert all(each in found.repaired.size_limit for each in assumed)
    assert not api.load(written(tmp_path, replaced(text, mistake))).infer().proved


def test_a_note_names_the_run_that_an_order_excludes(tmp_path):
    found = api.load(written(tmp_path, TANK)).infer()
    assert any(re.fullmatch(r"without the assumptions, a run with .* violates Inv", x) for x in found.repaired.notes)


@pytest.mark.costly
def test_only_true_conjuncts_that_the_root_can_read_are_proposed(tmp_path):
    text = r"""CONSTANTS A, B
VARIABLE x
Part == INSTANCE Other WITH C <- A
Above(n) == n > 1
Init == x = A + B
Next == x' = x
Inv == x > 0 /\ A < B /\ A = B /\ Above(B) /\ Part!Sane /\ LET d == B - A IN d > 0
-- CONSTANTS A = 1 B = 2 INVARIANT Inv
++ Other
EXTENDS Naturals
CONSTANT C
Sane == C > 0"""
    proof = ModuleTranslation(Request(written(tmp_path, text)))
    assert [each.formula for each in propose_conjuncts(proof.runs, proof.module)] == ["A < B", "Above(B)"]


def test_a_conjunct_with_an_infinite_set_is_not_assumed(tmp_path):
    text = replaced(TANK, ("level <= Top\n", "level <= Top /\\ Mark < Top /\\ \\A n \\in Nat : n # Top\n"))
    proof = ModuleTranslation(Request(written(tmp_path, text)))
    assert [each.formula for each in propose_conjuncts(proof.runs, proof.module)] == ["Mark < Top"]


STALE = r"""---- MODULE Stale ----
EXTENDS Integers
CONSTANT N
(* --algorithm count
variables x = 0, z = 0;
begin
Loop: while TRUE do await x <= N; z := COPY; x := x + 1; end while;
end algorithm; *)
\* BEGIN TRANSLATION
VARIABLES x, z
vars == <<x, z>>
Init == x = 0 /\ z = 0
Next == x < N /\ z' = x /\ x' = x + 1
Spec == Init /\ [][Next]_vars
\* END TRANSLATION
Low == z <= N
===="""


@pytest.mark.parametrize("copy", ["x", "IF N = 0 THEN 5 ELSE x"])
def test_a_repair_must_prove_the_algorithm_and_its_stale_translation(copy, tmp_path):
    (tmp_path / "Stale.tla").write_text(STALE.replace("COPY", copy))
    (tmp_path / "Stale.cfg").write_text("SPECIFICATION Spec CONSTANT N = 3 INVARIANT Low")
    found = api.load(tmp_path / "Stale.tla").infer(jobs=1)
    assert (found.proved, bool(found.proved_properties)) == (copy == "x",) * 2


@pytest.mark.parametrize(
    ("step", "fixed"), [("level % Top", ["Top = 5"]), ("level * Other", ["Other = 3"]), ("2 * Top + (Mark % 2)", [])]
)
def test_only_numbers_of_nonlinear_terms_are_fixed(step, fixed, tmp_path):
    proof = ModuleTranslation(Request(written(tmp_path, replaced(TANK, ("level + 1", step)))))
    assert [each.formula for each in propose_fixed_factors(proof.runs)] == fixed


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(
    ("assumptions", "section", "is_one_instance"),
    [
        (["Top = 5", "Mark = 2", "Other = 3"], "", True),
        (["Top = 5", "Mark = 2", "Other = 3"], " CONSTRAINT Inv", False),
        (["Top = 5", "Mark = 2", "Other = Other"], "", False),
    ],
)
def test_a_proof_for_fixed_constants_says_that_it_is_only_a_check(assumptions, section, is_one_instance, tmp_path):
    text = replaced(TANK, ("level + 1", "level + Other - Other + 1")) + section
    verdict = prove_with_algorithm(
        ModuleTranslation(Request(written(tmp_path, text), assumptions=assumptions)), OPTIONS
    )
    assert verdict.outcome is api.Outcome.PASSED
    assert any("no more than a complete `quorate check`" in note for note in verdict.notes) == is_one_instance


SCAN = r"""CONSTANTS Top, Last
ASSUME Top \in Nat
VARIABLES s, i
Index == Nat
Init == s \in Seq(Nat) /\ i = 1
Next == i <= Len(s) /\ i' = i + 1 /\ UNCHANGED s
Inside == i \in Nat /\ i <= Len(s) + 1
Small == 0..Top
Few == 1..Last
Short(S) == UNION {[1..n -> S] : n \in 0..2}
-- CONSTANTS Top = 3 Last = 3 Nat <- Small Seq <- Short INVARIANT Inside"""


@pytest.mark.parametrize(
    ("edits", "bound"),
    [([], "Top = 3"), ([("i \\in Nat", "i \\in Index"), ("Seq <-", "Index <- Few Seq <-")], "Last = 3")],
    ids=["Nat", "definition"],
)
def test_a_proof_keeps_the_bound_of_a_setting_that_it_keeps(edits, bound, tmp_path):
    proof = ModuleTranslation(Request(written(tmp_path, replaced(SCAN, *edits))))
    verdict = prove_with_algorithm(proof, ProofOptions(cache=False, jobs=1))
    assert not verdict.violations and bound in verdict.size_limit


@pytest.mark.parametrize(
    ("definitions", "claim", "setting", "limit"),
    [
        (r"None == CHOOSE v : v \notin 1..Top", r"None \notin 1..Top", "None = 0", "None = 0"),
        ("Most == 3", "Most > 0", "Most = 5", "Most = 5"),
        ("Ids == 1..2", "Cardinality(Ids) = 2", "Ids = {c, d}", "Cardinality(Ids) = 2"),
        ("Later == {n \\in Nat : n > x}\nFew == {n \\in 0..Top : n > x}", r"2 \in Later", "Later <- Few", "Top = 2"),
        ("Ids == 1..Top", r"Ids \subseteq 1..Top", "Ids = {1, 2}", "Top = 2"),
    ],
    ids=["chosen", "number", "set", "bound", "operand"],
)
def test_a_proof_keeps_the_value_of_a_replaced_definition(definitions, claim, setting, limit, tmp_path):
    text = f"CONSTANT Top\nVARIABLE x\n{definitions}\nInit == x = 0\nNext == x' = x\nInv == x = 0 /\\ {claim}\n"
    proof = ModuleTranslation(Request(written(tmp_path, f"{text}-- CONSTANTS Top = 2 {setting} INVARIANT Inv")))
    verdict = prove_with_algorithm(proof, OPTIONS)
    assert verdict.outcome is api.Outcome.PASSED and limit in verdict.size_limit


@pytest.mark.parametrize(
    ("definitions", "claim", "setting", "limit"),
    [
        (r"Inf == CHOOSE n : n \notin 0..Top", r"Inf \notin 0..Top", "Inf = 100", "Top = 2"),
        ("Ids == 0..Top\nInf == CHOOSE n : n \\notin Ids", r"Inf \notin Ids", "Inf = 100", "Top = 2"),
        (r"Inf == CHOOSE n \in Nat : n > Top", "Inf > Top", "Inf = 100", "Top = 2"),
        ("Total == Cardinality(Node)", "Cardinality(Node) <= Total", "Total = 2", "Cardinality(Node) = 2"),
        ("Total == Cardinality(Name)", r"Cardinality(Name) <= Total", "Total = 2", "Name_is_as_configured"),
        (r"Inf == CHOOSE n : n \notin 0..Top", r"Inf \notin 0..Top", "Inf = Inf", ""),
        (r"None == CHOOSE n : n \notin Node", r"None \notin Node /\ Top < Top + 1", "None = 0", ""),
        (r"First == CHOOSE n \in Node : TRUE", r"First \in Node", "First = a", ""),
    ],
    ids=["unbounded", "through_definition", "among_numbers", "size", "size_of_strings", "fresh", "other", "element"],
)
def test_a_proof_keeps_the_constants_on_which_a_replaced_value_depends(definitions, claim, setting, limit, tmp_path):
    steps = f"Init == x = 0\nNext == x' = x\nInv == x = 0 /\\ {claim}\n"
    settings = f'Top = 2 Node = {{a, b}} Name = {{"p", "q"}} {setting}'
    text = f"CONSTANTS Top, Node, Name\nVARIABLE x\n{definitions}\n{steps}-- CONSTANTS {settings} INVARIANT Inv"
    verdict = prove_with_algorithm(ModuleTranslation(Request(written(tmp_path, text))), OPTIONS)
    assert verdict.outcome is api.Outcome.PASSED
    assert " ".join(re.findall(r"(?:Top|Cardinality\(\w+\)) = 2|Name_\w+", verdict.size_limit)) == limit


@pytest.mark.parametrize(
    ("definitions", "claim", "setting", "expected"),
    [
        ("Start == x = N\nFixed == x = 2", "x <= N", "Start <- Fixed", 4),
        ("Start == x = 0\nFixed == x = 2", "x <= Cardinality(Node)", "Start <- Fixed", 4),
        ("Start == x = N\nFixed == x = 2 * N - 2", "x <= N", "Start <- Fixed", 4),
        ("Start == x = N\nFixed == x = 3", "x <= N", "Start <- Fixed", 1),
        ("Start == x = 2\nNone == CHOOSE v : v \\notin Node", "x <= N", "None = None", 1),
    ],
    ids=["number", "size", "partly", "configured", "model_value"],
)
def test_a_replacement_gives_no_violation_for_other_constants(definitions, claim, setting, expected, tmp_path, capsys):
    steps = f"Init == Start\nNext == x' = x\nInv == {claim}\n"
    text = f"CONSTANTS N, Node\nVARIABLE x\n{definitions}\n{steps}-- CONSTANTS N = 2 Node = {{a, b}} {setting}"
    code = run(["prove", written(tmp_path, f"{text} INVARIANT Inv"), "--jobs", "1", "--no-cache"])
    assert code == expected
    assert ("replacement of Start" in " ".join(capsys.readouterr().out.split())) == (code == 4)
