"""Each line in the report of a module's proof is true, and the last one says what the proof does not cover."""

import pytest
from quorate.cli import run
from quorate.tla.loading import LoadedModule
from quorate.tla.request import Request

from tests.tla.importing import without_usual_remarks, written

pytestmark = pytest.mark.slow


@pytest.fixture
def quorate(tmp_path, capfd):
    def command(verb, text, *options):
        code = run([verb, written(tmp_path, text), "--jobs=1", *options])
        return code, " ".join(capfd.readouterr().out.split())

    return command


WRAP = r"""VARIABLES epoch, previous
Epoch == Nat
Small == 0..3
Init == epoch = 1 /\ previous = 0
Next == previous' = epoch /\ epoch' = IF epoch + 1 \in Epoch THEN epoch + 1 ELSE 0
Grows == previous < epoch
Low == epoch < 2
-- INVARIANT Grows """
LOG = r"""VARIABLES log, full
Short(S) == {<<>>} \cup {<<e>> : e \in S}
Init == log = <<>> /\ full = FALSE
Next == IF Append(log, 1) \in Seq({1}) THEN log' = <<1>> /\ full' = full ELSE full' = TRUE /\ log' = log
Roomy == ~full /\ log \in Seq({1})
-- INVARIANT Roomy CONSTANT Seq <- Short"""
ONCE = "VARIABLE x\nInit == x = 0\nNext == x = 0 /\\ x' = 1\nInv == x < 2\nZero == x = 0\n-- INVARIANT Inv "
OMITS = r"""VARIABLES x, y
Init == x = 0 /\ y = 0
Next == x < 3000 /\ x' = x + 1 /\ y' = y
Step == IF x = 2900 THEN x' = x + 1 ELSE Next
Inv == x < 3000 => ENABLED <<Step>>_<<x, y>>
-- INVARIANT Inv"""
UNFAIR = r"""VARIABLES x, y
Init == x = FALSE /\ y = FALSE
Set == x' = TRUE
Spec == Init /\ [][Set /\ UNCHANGED y]_<<x, y>> /\ WF_<<x, y>>(Set)
Stays == ~y => [](~y)
-- SPECIFICATION Spec PROPERTY Stays"""
KINDS = r"""CONSTANT Worker
VARIABLES n, owner
Init == n = 0 /\ owner \in Worker
Next == n < 3000 /\ n' = n + 1 /\ UNCHANGED owner
Inv == n = 2000 => owner # <<>>
-- INVARIANT Inv CONSTANT Worker = """
PAIR = "CONSTANTS A, B\nVARIABLE x\nInit == x = 0\nNext == x' = x\n-- INVARIANT Inv\n"


@pytest.mark.compiler
@pytest.mark.parametrize(
    ("text", "options", "uncovered"),
    [
        (WRAP + "CONSTANT Epoch <- Small", [], "the setting Epoch <- Small"),
        (WRAP + "CONSTANT Nat <- Small", [], "the setting Nat <- Small"),
        (WRAP + "CONSTANT Epoch = {0, 1, 2}", [], "the value that the configuration gives to Epoch"),
        (LOG, [], "the setting Seq <- Short"),
        (ONCE + "CHECK_DEADLOCK TRUE", [], "deadlocks"),
        (ONCE + "Zero", ["--without=Zero"], "Zero"),
        (ONCE + "CONSTRAINT Bound\nBound == 1 \\div (1 - x) > 0", [], "errors in Bound"),
        (OMITS, [], "whether `Step` gives `y` a value"),
        (UNFAIR, [], "errors in fairness"),
        (UNFAIR.replace("[](~y)", r"\A n \in {} : [](x = n)"), [], "errors in fairness"),
    ],
    ids=[
        "definition",
        "Nat",
        "value",
        "Seq",
        "deadlock",
        "without",
        "constraint",
        "omission",
        "fairness",
        "no goal",
    ],
)
def test_the_last_line_names_what_the_configuration_violates(text, options, uncovered, quorate):
    assert quorate("check", text)[0] == 1
    code, said = quorate("prove", text, *options)
    assert (
        code == 0
        and f"proved for every size; not covered: {uncovered} what the proof relies on" in without_usual_remarks(said)
    )


@pytest.mark.compiler
@pytest.mark.parametrize(
    ("step", "uncovered"),
    [
        ("x' = x + 1000000 /\\ y' = y", "errors in unused values, 32-bit overflow"),
        (
            "x' = x + 1 /\\ y' = IF x = 3000 THEN \"done\" ELSE 0",
            "comparisons of different kinds, errors in unused values, 32-bit overflow",
        ),
    ],
)
def test_the_last_line_names_the_errors_that_only_tlc_has(step, uncovered, quorate):
    text = f"VARIABLES x, y\nInit == x = 0 /\\ y = 0\nNext == {step}\nInv == x >= 0 /\\ y # 7\n-- INVARIANT Inv"
    assert quorate("check", text)[0] == 1
    assert f"proved for every size; not covered: {uncovered} what" in quorate("prove", text)[1]


@pytest.mark.parametrize(
    ("invariant", "settings"),
    [
        ("A # {}", "A = {} B = {b}"),
        (r"A \cap B = {}", "A = {a, b} B = {b, c}"),
        (r"A \cap B = {}", "A = {a} B = {a}"),
        (r"A \cap B = {}", "A = {a, b} B = {b}"),
        (r"B \notin A", "A = {a, B} B = B"),
        ("A # B", "A = a B = a"),
    ],
)
def test_empty_or_overlapping_model_values_are_not_assumed_away(invariant, settings, quorate):
    assert quorate("prove", f"{PAIR}Inv == x = 0 /\\ {invariant}\n-- CONSTANTS {settings}")[0] == 1


@pytest.mark.compiler
def test_a_search_with_small_numbers_neither_excludes_a_run_nor_suggests_a_false_lemma(quorate):
    text = r"""CONSTANT Worker
VARIABLES tries, rude, inside
Init == tries = 0 /\ rude = {} /\ inside = {}
Wait(w) == /\ w \notin inside /\ tries' = tries + 1 /\ UNCHANGED inside
           /\ rude' = IF tries > 20 THEN rude \cup {w} ELSE rude
Enter(w) == (inside = {} \/ w \in rude) /\ inside' = inside \cup {w} /\ UNCHANGED <<tries, rude>>
Next == \E w \in Worker : Wait(w) \/ Enter(w)
Mutex == \A v, w \in inside : v = w
Few == tries < 25
-- INVARIANT Mutex CONSTRAINT Few CONSTANT Worker = {w1}"""
    code, said = quorate("prove", text)
    assert code == 4 and "it is unknown whether this state is reachable" in said
    assert "no run of this size" not in said and "try:" not in said and "suggestions" not in said


def test_a_run_against_another_clause_is_a_run_against_the_property(quorate):
    text = r"""CONSTANT Bug
VARIABLES a, b, c
Init == a = FALSE /\ b = FALSE /\ c = FALSE
Spread == Bug /\ b /\ a' = TRUE /\ UNCHANGED <<b, c>>
Break == Bug /\ c' = TRUE /\ UNCHANGED <<a, b>>
Next == Spread \/ Break
Inv == ~a /\ ~c
-- INVARIANT Inv CONSTANT Bug = FALSE"""
    code, said = quorate("prove", text, "--full", "--no-hunt")
    assert code == 1 and "not preserved by Spread" in said and "no run of this size" not in said


def test_a_violation_names_the_step_of_its_run(quorate):
    text = r"""CONSTANTS Node, CanForce
VARIABLES ready, leaders
Init == ready = {} /\ leaders = {}
Promote(n) == n \in ready /\ leaders' = leaders \cup {n} /\ UNCHANGED ready
Prepare(n) == ready = {} /\ leaders = {} /\ ~CanForce /\ ready' = {n} /\ UNCHANGED leaders
Force(n) == CanForce /\ leaders' = leaders \cup {n} /\ UNCHANGED ready
Next == \E n \in Node : Promote(n) \/ Prepare(n) \/ Force(n)
OneLeader == \A m, n \in leaders : m = n
-- INVARIANT OneLeader CONSTANTS Node = {a} CanForce = TRUE"""
    code, said = quorate("prove", text)
    assert code == 1 and "not preserved by Force" in said and "step: Force" in said and "Promote" not in said


def test_an_obligation_that_does_not_follow_needs_a_lemma_and_no_more_work(quorate):
    text = r"""CONSTANTS Nil, Spare
VARIABLES entry, copy, gone
Init == entry = Nil /\ copy = Nil /\ gone = FALSE
Make == entry = Nil /\ entry' = [sealed |-> FALSE] /\ UNCHANGED <<copy, gone>>
Seal == entry # Nil /\ entry' = [sealed |-> TRUE] /\ copy' = "kept" /\ UNCHANGED gone
Purge == entry # Nil /\ entry.sealed /\ entry' = Nil /\ gone' = TRUE /\ UNCHANGED copy
Next == Make \/ Seal \/ Purge
Inv == /\ gone => copy = "kept"
       /\ entry = Nil \/ DOMAIN entry = {"sealed"}
       /\ copy = "kept" \/ entry = Nil \/ entry = [sealed |-> FALSE]
-- INVARIANT Inv CONSTANTS Nil = Nil Spare = {s}"""
    said = quorate("prove", text)[1]
    assert "means: it does not follow from its premises" in said and "--solver-limit" not in said


@pytest.mark.parametrize(
    ("lines", "line"),
    [
        ([r"\/ /\ \/ a", r"      \/ b", r"   /\ c", r"\/ a"], r"((a \/ b) /\ c) \/ a"),
        ([r"/\ a => b  \* why", r"/\ c"], r"(a => b) /\ c"),
        ([r"/\ \E v \in {} : a", r"/\ c"], r"(\E v \in {} : a) /\ c"),
        ([r"/\ a = IF b THEN a ELSE c", r"/\ ~b"], r"(a = IF b THEN a ELSE c) /\ ~b"),
        ([r"a /\ \/ b", r"     \/ c"], r"a /\ (b \/ c)"),
        ([r"~ /\ b", r"  /\ c"], r"~ (b /\ c)"),
        ([r"  /\ a", r"  /\ b => c", r"=> c"], r"(a /\ (b => c)) => c"),
        ([r'∧ "a  b" = "é"', r"∧ ∨ a", r"  ∨ b"], r'"a  b" = "é" ∧ (a ∨ b)'),  # noqa: RUF001
    ],
)
def test_a_formula_on_one_line_keeps_its_meaning(lines, line, tmp_path):
    body = "\n".join(f"    {each}" for each in lines)
    text = f"VARIABLES a, b, c\nInit == a = b\nNext == a' = b\nInv ==\n{body}\n\nOther == TRUE\n-- INVARIANT Inv"
    model = LoadedModule(Request(written(tmp_path, text))).model
    assert model.modules.one_line_text(model.root.find("Inv").body.span) == line


@pytest.mark.parametrize(("workers", "is_named"), [('{"w1", "w2"}', True), ("{1, 2}", True), ("{w1, w2}", False)])
def test_identifiers_keep_their_kind_in_a_comparison(workers, is_named, quorate):
    code, said = quorate("prove", KINDS + workers)
    assert code == 0 and ("comparisons of different kinds" in said) is is_named


@pytest.mark.compiler
@pytest.mark.parametrize(("value", "claim"), [(100_000, "N * N >= 0"), (-(2**31), r"-y >= 0 \/ y >= 0")])
def test_the_last_line_names_an_overflow_of_a_constant_or_a_negation(value, claim, quorate):
    text = rf"""CONSTANT N
VARIABLES x, y
Init == x = 0 /\ y = N
Next == x' \in 0..20000 /\ x = 0 /\ y' = y
Inv == x = 17777 => {claim}
-- INVARIANT Inv CONSTANT N = {value}"""
    assert quorate("check", text)[0] == 1
    code, said = quorate("prove", text)
    assert code == 0 and "32-bit overflow" in said


UNUSED = r"""VARIABLES x, y
Init == x = 0 /\ y = 0
Late(bad) == IF x = 3000 THEN bad ELSE 1
Next == (x < 3000 /\ x' = x + 1 /\ y' = y) \/ (STEP)
Inv == x >= 0
-- INVARIANT Inv"""


@pytest.mark.compiler
@pytest.mark.parametrize(
    "step",
    [
        r"y' = <<1>>[Late(2)] /\ x < 3000 /\ x' = x",
        r"y' = Late(Cardinality(3)) /\ x < 3000 /\ x' = x",
        r"x \in Int \cup {1 \div Late(0)} /\ UNCHANGED <<x, y>>",
        r'x = 3000 /\ (y \in Int \/ y > "a") /\ UNCHANGED <<x, y>>',
        r"PrintT(1 \div Late(0)) /\ UNCHANGED <<x, y>>",
    ],
)
def test_the_last_line_names_errors_in_unused_values(step, quorate):
    text = UNUSED.replace("STEP", step)
    assert quorate("check", text)[0] == 1
    code, said = quorate("prove", text)
    assert code == 0 and "not covered: errors in unused values" in said


@pytest.mark.compiler
@pytest.mark.parametrize(
    "value", ['{x, "a"}', r'{x} \cup {"a"}', '{[val |-> x], [val |-> "none"]}', '("a" :> 1) @@ (x :> 1)']
)
def test_the_last_line_names_a_collection_of_different_kinds(value, quorate):
    text = "EXTENDS Integers, TLC\n" + UNUSED.replace("STEP", rf"x = 3000 /\ x' = x /\ y' = {value}")
    assert quorate("check", text)[0] == 1
    code, said = quorate("prove", text)
    assert code == 0 and "not covered: comparisons of different kinds" in said


@pytest.mark.compiler
@pytest.mark.parametrize("test", [r'x \in Nat \ {"none"}', r'"a" \notin Nat \cap Int', r'"a" \notin UNION {Nat, {1}}'])
def test_the_last_line_names_different_kinds_within_an_infinite_set(test, quorate):
    text = UNUSED.replace("STEP", rf"x = 3000 /\ {test} /\ UNCHANGED <<x, y>>")
    assert quorate("check", text)[0] == 1
    code, said = quorate("prove", text)
    assert code == 0 and "not covered: comparisons of different kinds" in said


@pytest.mark.compiler
def test_the_last_line_names_an_assumption_that_is_not_checked(quorate):
    text = r"""CONSTANT N
ASSUME \A k \in Nat : k > 10 => N # k
VARIABLE x
Init == x = 0
Next == x < 3000 /\ x' = x + 1
Inv == x = 3000 => N # 50
-- INVARIANT Inv CONSTANT N = 50"""
    assert quorate("check", text)[0] == 1
    assert r"proved, but it assumes (\A k \in Nat : k > 10 => N # k) and N \in Int;" in quorate("prove", text)[1]


@pytest.mark.parametrize(("sign", "code"), [(">=", 4), ("<=", 1)])
def test_the_safety_of_a_property_is_proved_beside_liveness_that_is_false(sign, code, quorate):
    text = rf"""VARIABLE x
Init == x = 0
Next == x < 3 /\ x' = x + 1
Mixed == <>[](x = 4) /\ [][x' {sign} x]_x
-- PROPERTY Mixed"""
    assert quorate("prove", text)[0] == code
