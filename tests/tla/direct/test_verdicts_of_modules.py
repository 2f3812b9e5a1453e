"""What a direct check assumes, refuses and warns about, and how it ends early."""

import pytest
from quorate.search.options import Options
from quorate.support.budget import Budget
from quorate.support.machine import memory_used
from quorate.tla.direct.check import DirectCheck
from quorate.tla.direct.model import lowering
from quorate.tla.direct.model.graph import Code
from quorate.tla.direct.results.replay import Replay
from quorate.tla.direct.search import safety
from quorate.tla.errors import Difference, Undefined, Unsupported
from quorate.tla.request import Request
from quorate.verdict import Assurance, Status

from tests.tla.importing import direct_verdict_of, result_of, was_repeated, written

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

_SETS = r"""EXTENDS Integers, FiniteSets, FiniteSetsExt, TLC
CONSTANTS Node, First
VARIABLE on
Init == on = {}
Next == \E n \in Node : on' = on \cup {n}
Symmetry == Permutations(Node)
-- CONSTANTS Node = {a, b, c} First = a SYMMETRY Symmetry INVARIANT Inv
Inv == """
_SECOND = r"FoldSet(LAMBDA n, r : <<r[1] + 1, IF r[1] = 1 THEN {n} ELSE r[2]>>, <<0, {}>>, Node \cup on)[2]"
_COUNTER = "VARIABLE x\nNext == x' = x + 1\nSpec == x = 0 /\\ [][Next]_x /\\ WF_x(Next)\n"


@pytest.mark.parametrize(
    ("invariant", "states", "assumed"),
    [
        ("Cardinality(on) < 4", 4, ""),
        ("FoldSet(LAMBDA n, sum : sum + 1, 0, on) < 4", 4, ""),
        ('ToString(Cardinality(on)) # ""', 4, ""),
        (r"First \in on \/ on # Node", 6, ""),
        (r"on = {} \/ (CHOOSE n \in on : TRUE) \in on", 4, "SYMMETRY Symmetry"),
        (f"on # {_SECOND} \\/ on # {{}}", 4, "SYMMETRY Symmetry"),
        (r'\A n \in on : ToString(n) # ""', 4, "SYMMETRY Symmetry"),
    ],
)
def test_only_tlc_assumes_a_symmetry_if_order_or_names_can_matter(invariant, states, assumed, tmp_path):
    path = written(tmp_path, _SETS + invariant)
    checked, reads_names = direct_verdict_of(path), "ToString(n)" in invariant
    assert (result_of(checked), checked.assumes_view) == ("8" if reads_names else str(states), False)
    assert was_repeated(checked) == reads_names
    verdict = direct_verdict_of(path, replaces_tlc=True)
    assert (result_of(verdict), verdict.view, verdict.assumes_view) == (str(states), assumed, bool(assumed))


@pytest.mark.parametrize("node", ["a", "b", "c"])
def test_symmetry_hides_no_violation_that_a_constant_names(node, tmp_path):
    path = written(tmp_path, _SETS.replace("First = a", f"First = {node}") + "on # {First}")
    assert result_of(direct_verdict_of(path)) == "violated"


def test_symmetry_does_not_take_one_for_true(tmp_path):
    table = r"C == [n \in Node |-> <<IF n = First THEN 1 ELSE TRUE>>]"
    text = _SETS.replace("Inv == ", table + "\nInv == ") + r"\A n \in on : DOMAIN C[n] = {1}"
    assert result_of(direct_verdict_of(written(tmp_path, text))) == "6"


@pytest.mark.parametrize(
    "text",
    [
        r"""RECURSIVE Can(_, _)
Can(A, n) == IF n = 0 THEN (x' \in 0..1 /\ A) \cdot (x' = x + 100) ELSE Can(A, n - 1)
Spec == x \in 0..99 /\ [][x = 77 /\ x' = 100 /\ Can(x' < 1, 1)]_x
P == [](x < 100)""",
        r"""Spec == x \in 0..99 /\ [][x' = x]_x
P == ENABLED (((x' = 1 \/ x' = 2) /\ x' = 3) \cdot (x' = 0)) \/ <>(x # 77)""",
    ],
)
def test_a_composition_gives_the_primed_variables_new_values(text, tmp_path):
    path = written(tmp_path, f"VARIABLE x\n{text}\n-- SPECIFICATION Spec PROPERTY P")
    assert result_of(direct_verdict_of(path)) == "violated"


def test_a_view_is_an_assumption_and_hides_no_fair_run(tmp_path):
    text = "VARIABLES x, y\nSpec == x = 0 /\\ y = 0 /\\ [][x' = x /\\ y' = 1]_<<x, y>>\nView == x\nP == <>[](y = 0)"
    path = written(tmp_path, text + "\n-- SPECIFICATION Spec VIEW View PROPERTY P")
    assert result_of(direct_verdict_of(path)) == "violated"
    assert direct_verdict_of(path, without=("P",)).view == "VIEW View"


@pytest.mark.parametrize(
    "formula", [r'<>(x = CHOOSE s \in {"+", "-"} : TRUE)', r'\A p \in {CHOOSE s \in {"+", "-"} : TRUE} : <>(x = p)']
)
def test_a_tie_in_a_temporal_formula_is_a_warning(formula, tmp_path):
    spec = 'Spec == x = "a" /\\ [][x\' = "b"]_x /\\ WF_x(x\' = "b")'
    text = f"VARIABLE x\n{spec}\nP == {formula}\n-- SPECIFICATION Spec PROPERTY P"
    check = DirectCheck(Request(written(tmp_path, text)))
    check.check(Options(threads=1))
    assert [each.code for each in check.warnings] == ["Q1108"]


@pytest.mark.parametrize("limit", ["states", "depth", "time"])
def test_a_search_that_is_cut_short_decides_no_liveness(limit, tmp_path):
    path = written(tmp_path, _COUNTER + "P == <>(x < 0)\n-- SPECIFICATION Spec PROPERTY P")
    direct_verdict_of(path, Options(states=1))  # compiles the kernel
    limits = {"budget": Budget(1, None)} if limit == "time" else {limit: 50}
    verdict = direct_verdict_of(path, Options(threads=2, **limits))
    assert [each.status for each in verdict.properties] == [Status.UNKNOWN]
    assert verdict.assurance is not Assurance.EXHAUSTIVE


@pytest.mark.costly
def test_values_count_towards_the_limit_of_memory(tmp_path):
    text = "VARIABLE x\nInit == x = <<0>>\nNext == x' = [i \\in 1..20000 |-> x[1] + i]"
    path = written(tmp_path, text)
    direct_verdict_of(path, Options(states=1))  # compiles the kernel
    budget = Budget(None, memory_used() + 2**29)  # the limit is for the process, with all that other tests have left
    verdict = direct_verdict_of(path, Options(threads=1, budget=budget))
    assert verdict.cut == "memory" and 0 < verdict.census.states < 2**29 // 80_000


def test_liveness_is_unknown_if_each_fair_run_leaves_the_constraint(tmp_path):
    text = _COUNTER + "Low == x < 3\nP == <>(x < 0)\n-- SPECIFICATION Spec PROPERTY P CONSTRAINT Low"
    assert [each.status for each in direct_verdict_of(written(tmp_path, text)).properties] == [Status.UNKNOWN]


@pytest.mark.parametrize("conjunct", ["[](x < 2)", "~<>(x = 2)", r"\A i \in {1} : [][x' < 2]_x"])
@pytest.mark.parametrize("more", ["", "\nP == <>(x = 0)\n-- PROPERTY P"])
def test_a_conjunct_that_may_exclude_finite_runs_is_not_ignored(conjunct, more, tmp_path):
    text = f"{_COUNTER}Whole == Spec /\\ {conjunct}\nInv == x < 3\n-- SPECIFICATION Whole INVARIANT Inv{more}"
    with pytest.raises(Unsupported, match="this conjunct"):
        direct_verdict_of(written(tmp_path, text))


@pytest.mark.parametrize("setting", ["v <- [M] Outer", "G <- [M] Guard"])
def test_enabled_in_an_instance_takes_no_variable_from_a_setting(setting, tmp_path):
    text = "VARIABLE x\nI == INSTANCE M\nOuter == x\nGuard == x < 2\nInit == x = 0\nNext == I!Can /\\ x' = x + 1\n"
    text += f"-- CONSTANT {setting}\n++ M\nVARIABLE x\nv == x\nG == x = 0\nCan == ENABLED <<G /\\ x' = 1>>_v\n"
    with pytest.raises(Unsupported, match="within an instance"):
        direct_verdict_of(written(tmp_path, text))


def test_a_pattern_must_fit_an_element_of_an_unlisted_set(tmp_path):
    text = "VARIABLE x\nInit == x = 0\nNext == <<1, 2, x>> \\in {<<a, b>> \\in Seq(Nat) : a < b} /\\ x' = 1"
    assert result_of(direct_verdict_of(written(tmp_path, text))) == "perhaps an error"


def test_enabled_cannot_choose_the_next_level(tmp_path):
    text = "VARIABLE x\nInit == x = 0\nNext == x' = 1 /\\ ENABLED (x' = 1 /\\ TLCGet(\"level\")' = 7)"
    with pytest.raises(Unsupported, match="cannot be primed"):
        direct_verdict_of(written(tmp_path, text))


def test_the_random_runs_of_a_sample_expand_each_state_once(tmp_path, monkeypatch):
    expanded, successors = [], Replay.successors
    monkeypatch.setattr(Replay, "successors", lambda replay, row: expanded.append(row) or successors(replay, row))
    text = "VARIABLE x\nSpec == x = 0 /\\ [][x' = (x + 1) % 5]_x\nP == <>(x = 0)\n-- SPECIFICATION Spec PROPERTY P"
    assert result_of(direct_verdict_of(written(tmp_path, text))) == "5"
    assert 5 <= len(expanded) <= 3 * 5  # for the samples of safety and of liveness, and for the replay of one behaviour


def test_a_model_can_have_only_assumptions(tmp_path):
    path = written(tmp_path, "CONSTANT N\nASSUME \\A i \\in 1..200000 : i # N")
    (tmp_path / "Main.cfg").write_text("CONSTANT N = 0")
    assert [(each.name, each.status) for each in direct_verdict_of(path).properties] == [("ASSUME", Status.HOLDS)]
    with pytest.raises(Undefined, match="assumption is false"):
        direct_verdict_of(path, overrides={"N": "150000"})


@pytest.mark.parametrize(
    ("guard", "checked", "message"),
    [
        ("x <= 2", "", "other steps than the module"),
        ("x < 3", "Inv == ~(x <= 3) \\/ x < 3\n-- INVARIANT Inv", "missed a violation"),
        ("x < 3", "Inv == x <= 3\n-- INVARIANT Inv", "does not violate"),
        ("x < 3", "P == <>(x <= 0)\n-- PROPERTY P", "does not violate"),
        ("x < 3", "P == <>~(3 <= 3 + x * 0)\n-- PROPERTY P", "missed a fair run"),
    ],
)
def test_the_reference_notices_a_wrong_operator(guard, checked, message, tmp_path, monkeypatch):
    monkeypatch.setitem(lowering._SIGNS, "<=", Code.LESS)
    text = f"VARIABLE x\nSpec == x = 0 /\\ [][{guard} /\\ x' = x + 1]_x\n{checked}\n-- SPECIFICATION Spec"
    with pytest.raises(Difference, match=message):
        direct_verdict_of(written(tmp_path, text))


@pytest.mark.parametrize(
    "text",
    [
        'Next == x\' = "a" /\\ UNCHANGED x',
        'Next == x\' = "a"\nP == [][UNCHANGED x \\/ TRUE]_x\n-- PROPERTY P',
        'Next == x\' = "a"\nSpec == Init /\\ [][Next]_x /\\ WF_x(Next)\nP == <>TRUE\n-- SPECIFICATION Spec PROPERTY P',
    ],
)
def test_unchanged_warns_about_values_of_different_kinds(text, tmp_path):
    check = DirectCheck(Request(written(tmp_path, f"VARIABLE x\nInit == x = 0\n{text}"), replaces_tlc=True))
    check.check(Options(threads=1))
    assert {each.code for each in check.warnings} - {"Q1152"} == {"Q1113"}  # the first action is disabled


def test_an_undefined_subscript_is_an_error_also_in_a_step_that_changes_nothing(tmp_path):
    text = "VARIABLE x\nInit == x = 0\nNext == x' = x\nP == [][x' # x]_(1 \\div x)\n-- PROPERTY P"
    assert direct_verdict_of(written(tmp_path, text)).violations[0].is_error


@pytest.mark.parametrize(
    ("value", "among", "warns"),
    [
        ("2 :> 0", "Seq({0})", True),
        ("[a |-> 0]", r"{0} \X {0}", True),
        ("<<0>>", "[a : {0}, b : {0}]", True),
        ("<<>>", "[a : {0}, b : {0}]", False),
        ("[c |-> 0]", "[a : {0}, b : {0}]", False),
        ("<<0>>", r"{0} \X {0}", False),
    ],
)
def test_a_function_of_another_form_than_a_set_gets_a_warning(value, among, warns, tmp_path):
    text = f"VARIABLE x\nInit == x = ({value})\nNext == x' = x\nInv == x \\notin {among}\n-- INVARIANT Inv"
    check = DirectCheck(Request(written(tmp_path, text)))
    assert not check.check(Options(threads=1)).violations and bool(check.warnings) == warns


def test_an_ignored_deadlock_is_not_read(tmp_path, monkeypatch):
    read, run_to = [], safety.FinishedSearch.run_to
    monkeypatch.setattr(
        safety.FinishedSearch, "run_to", lambda search, finding: read.append(finding) or run_to(search, finding)
    )
    direct_verdict_of(written(tmp_path, "VARIABLE x\nInit == x = 0\nNext == x = 0 /\\ x' = 1"))
    assert read and safety.DEADLOCK not in read


@pytest.mark.parametrize(
    "total", ["SumSet({2147483647, x})", "ProductSet({65536, 65536 * x})", "SumFunction(<<2^30, 2^30, x>>)"]
)
def test_an_overflow_within_the_library_decides_nothing(total, tmp_path):
    text = f"EXTENDS Integers, FiniteSetsExt, Functions\nVARIABLE x\nInit == x = 2\nNext == x' = {total} % 2"
    verdict = direct_verdict_of(written(tmp_path, text))
    assert verdict.assurance is Assurance.INCONCLUSIVE and "more than 32 bits" in verdict.reason
