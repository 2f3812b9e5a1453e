"""Forms whose plain translation would mean something else. Each has its meaning in TLA+, or is refused at its place."""

from contextlib import nullcontext
from pathlib import Path

import pytest
from quorate.check.instance import check_instance
from quorate.language.load import load_source
from quorate.search.options import Options
from quorate.source import Source, SpecError
from quorate.tla.errors import BadConfiguration, TooLarge, Undefined, Unsupported
from quorate.tla.importing import samples
from quorate.tla.importing.comparison import Difference
from quorate.tla.importing.importer import Import
from quorate.tla.read.configuration import parse_configuration
from quorate.tla.read.modules import Modules
from quorate.tla.reference import Evaluator
from quorate.tla.request import ForImport, Request
from quorate.tla.translate.behaviour.initial import _Extremes
from quorate.tla.values.forms import Function, Order, is_same
from quorate.verdict import Verdict

from tests.tla.importing import direct_verdict_of, result_of, run_search, verdict_of, written

COUNTER = "VARIABLE x\nInit == x = 0\nNext == x < 2 /\\ x' = x + 1\n"


def outcome(directory: Path, text: str) -> str:
    """The result, or the text of the module at which it is refused."""
    try:
        return result_of(verdict_of(written(directory, text)))
    except SpecError as error:
        (found,) = error.diagnostics
        assert found.code in ("Q1103", "Q1104") and found.span, found
        return f"refused: {found.span.text}"


# --- views, constraints and steps in temporal formulas ----------------------------------------------


@pytest.mark.parametrize("view", ["<<>>", "<< <<>>, <<>> >>"])
def test_an_empty_view_leaves_one_state(view: str, tmp_path: Path) -> None:
    assert outcome(tmp_path, f"{COUNTER}V == {view}\n-- VIEW V") == "1"


@pytest.mark.parametrize(("formula", "states"), [("On", "1"), ("~On", "3"), ("FALSE", "1"), ("x' \\in {}", "1")])
def test_a_constant_action_constraint_cuts_only_steps(formula: str, states: str, tmp_path: Path) -> None:
    text = f"CONSTANT On\n{COUNTER}Cut == {formula}\n-- CONSTANT On = FALSE ACTION_CONSTRAINT Cut"
    assert outcome(tmp_path, text) == states


@pytest.mark.parametrize(
    ("formula", "result"),
    [
        ("[](<<x' = 1>>_x => <>(x = 0))", "3"),
        ("<<Next>>_x ~> x = 0", "violated"),
        (r"\A i \in 0..1 : []([x # i]_x \/ <>(x = i))", "3"),
        ("<<Next>>_x ~> <<x' = 2>>_x", "3"),
    ],
)
def test_the_state_before_a_step_can_answer_it(formula: str, result: str, tmp_path: Path) -> None:
    text = f"{COUNTER}Spec == Init /\\ [][Next]_x /\\ WF_x(Next)\nP == {formula}\n-- SPECIFICATION Spec PROPERTY P"
    assert outcome(tmp_path, text) == result


@pytest.mark.parametrize(
    ("formula", "is_vacuous"),
    [
        ("[](<<x' = 1>>_x => <>(x = 0))", False),
        ("<<Next>>_x ~> x < 2", False),
        ("<<x' = 2>>_x ~> x = 2", False),
        ("<<Next>>_x ~> TRUE", False),
        ("<<x' = 7>>_x ~> x = 0", True),
    ],
)
def test_a_premise_is_vacuous_only_without_its_step(formula: str, is_vacuous: bool, tmp_path: Path) -> None:
    verdict = verdict_of(written(tmp_path, f"{COUNTER}P == {formula}\n-- PROPERTY P"))
    assert (result_of(verdict), bool(verdict.census.vacuous)) == ("3", is_vacuous)


@pytest.mark.parametrize(("formula", "is_vacuous"), [
    ("WF_x(Next)", False),
    ("~<>(x = 7)", False), ("~<>~(x < 7)", False), ("[][](x < 7)", False), ("[]~<>(x = 7)", False),
    (r"\A n \in 7..8 : ~<>(x = n)", False), (r"~\E n \in 7..8 : <>(x = n)", False),
    (r"\A n \in 7..8 : n > 7 => ~<>(x = n)", False), ("<>(x = 7) => FALSE", False), ("x = 7 ~> FALSE", False),
    ("x = 0 ~> TRUE", False), ("<>TRUE", False),
    ("<>[](x < 7) => ~<>(x = 7)", False), ("~<><<x' = 7>>_x", False),
    ("x = 7 ~> x = 0", True), (r"[](x # 7 \/ <>(x = 0))", True), ("1 > 2 => <>(x = 7)", True),
    (r"\A n \in 7..8 : x = n ~> x = 0", True), (r"~<>(x = 8) /\ (x = 7 ~> x = 0)", True),
])  # fmt: skip
@pytest.mark.compiler
def test_only_a_property_with_a_false_premise_is_vacuous(formula: str, is_vacuous: bool, tmp_path: Path) -> None:
    text = f"{COUNTER}Spec == Init /\\ [][Next]_x /\\ WF_x(Next)\nP == {formula}\n-- SPECIFICATION Spec PROPERTY P"
    verdict = direct_verdict_of(written(tmp_path, text))
    assert (result_of(verdict), any(each.vacuous for each in verdict.properties)) == ("3", is_vacuous)


# --- conjuncts of the specification -----------------------------------------------------------------

SPEC = COUNTER + "Can(A) == ENABLED A\nMore == {}\nSpec == Init /\\ [][Next]_x /\\ More\n-- SPECIFICATION Spec"


@pytest.mark.parametrize(
    ("conjunct", "result"),
    [
        (r"Can(x = 1 /\ Next)", "refused: More"),
        ("x' = x", "refused: More"),
        ("[](x < 2)", "refused: [](x < 2)"),
        ("~<>(x = 2)", "refused: ~<>(x = 2)"),
        (r"\A i \in {1} : x = i /\ WF_x(Next)", r"refused: \A i \in {1} : x = i /\ WF_x(Next)"),
        (r"\A i \in {1} : [][x' = i]_x", r"refused: \A i \in {1} : [][x' = i]_x"),
        ("ENABLED Next", "3"),
        (r"<>(x = 2) /\ (x = 0 ~> x = 1) /\ [](x = 0 => <>(x = 1))", "3"),
        (r"\E i \in {1, 2} : IF i = 1 THEN SF_x(Next) ELSE TRUE", "3"),
    ],
)
def test_a_check_of_safety_ignores_only_liveness(conjunct: str, result: str, tmp_path: Path) -> None:
    assert outcome(tmp_path, SPEC.format(conjunct)) == result


def test_a_refused_conjunct_can_be_left_out(tmp_path: Path) -> None:
    assert result_of(verdict_of(written(tmp_path, SPEC.format("[](x < 2)")), without=["More"])) == "3"


# --- names ------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    "text",
    [
        "VARIABLE n1\nInit == n1 = A\nNext == n1' = B",
        "VARIABLE x\nn1 == IF A \\in {B} THEN A ELSE B\nInit == x = A\nNext == x' = n1",
        "VARIABLE x\nInit == x = A\nNext == x' = B /\\ LET n1 == {x, A} IN x \\in n1",
        "VARIABLE x\nn1(a) == {a, x}\nInit == x = A\nNext == x' \\in n1(B)",
        "VARIABLE x\nn1 == 0..1\nInit == x \\in n1\nNext == A # B /\\ x' \\in n1",
        "VARIABLE x\nInit == x = A\nn1 == x' = B\nn0 == x' = A\nNext == n0 \\/ n1",
        "VARIABLE x\nInit == x = A\nNext == x' = B\nn1 == x \\in {A, B}\n-- INVARIANT n1",
        "VARIABLE x\nInit == x = A\nNext == \\E n1 \\in {B} : x' = n1",
    ],
)
def test_a_name_can_look_like_an_element_of_a_sort(text: str, tmp_path: Path) -> None:
    assert outcome(tmp_path, f"CONSTANTS Node, A, B\n{text}\n-- CONSTANTS Node = {{a, b}} A = a B = b") == "2"


# --- ENABLED ----------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("formula", "result"),
    [
        (r"~ENABLED <<\A i \in {1} : y' = y>>_y", "1"),
        (r"~ENABLED <<\A i \in {x} : Keep(y)>>_y", "1"),
        (r"~ENABLED (UNCHANGED y /\ <<x' = x>>_<<x, y>>)", "1"),
        (r"ENABLED ((<<TRUE>>_x \/ x = 1) /\ Next)", "refused: <<TRUE>>_x"),
        (r"ENABLED (~UNCHANGED x /\ Next)", "refused: ~UNCHANGED x"),
        ("ENABLED ~Keep(y)", "refused: ~Keep(y)"),
        ('ENABLED (IF (y = "a")\' THEN FALSE ELSE TRUE)', 'refused: (y = "a")\''),
    ],
)
def test_enabled_assumes_nothing_about_an_open_variable(formula: str, result: str, tmp_path: Path) -> None:
    text = 'VARIABLES x, y\nInit == x = 0 /\\ y = "a"\nNext == UNCHANGED <<x, y>>\nKeep(v) == v\' = v\n'
    assert outcome(tmp_path, f"{text}Inv == {formula}\n-- INVARIANT Inv") == result


@pytest.mark.parametrize("rest", ["x = 0", "UNCHANGED y", "y' = 1"])
def test_a_subscript_needs_all_its_values_directly_after_its_action(rest: str, tmp_path: Path) -> None:
    text = "VARIABLES x, y\nInit == x = 0 /\\ y = 0\nNext == UNCHANGED <<x, y>>\n"
    with pytest.raises(SpecError, match=r"gives `y` no value|`y'` is read before it has a value"):
        verdict_of(written(tmp_path, f"{text}Inv == ENABLED (<<x' = x>>_<<x, y>> /\\ {rest})\n-- INVARIANT Inv"))


@pytest.mark.parametrize(
    ("formula", "result"),
    [
        (r"ENABLED (b' = b + 1 /\ b < 1)", "1"),
        ("ENABLED <<b' = b /\\ a' = 1>>_<<a, b>>", "1"),
        (r"Can(b' = 1 /\ b > 0)", "refused: ENABLED A"),
        ("Can(a' = a)", "refused: ENABLED A"),
    ],
)
def test_enabled_in_an_instance_with_a_parameter(formula: str, result: str, tmp_path: Path) -> None:
    text = "VARIABLES f, z\nInit == f = <<0, 0>> /\\ z = 0\nNext == UNCHANGED <<f, z>>\n"
    text += "I(i) == INSTANCE Part WITH a <- f[i], b <- z\nInv == \\A i \\in 1..2 : I(i)!It\n-- INVARIANT Inv\n"
    text += f"++ Part\nEXTENDS Integers\nVARIABLES a, b\nCan(A) == ENABLED A\nIt == {formula}"
    assert outcome(tmp_path, text) == result


@pytest.mark.parametrize(
    ("value", "action"),
    [
        ("0", r"a' = 1 /\ Deep(1)' = 1"),
        ("Node", r"a' = {} /\ Same' = {}"),
        (r"[i \in 1..2 |-> 0]", r"a' = <<1, 1>> /\ a[1]' = 1"),
        (r"[i \in SUBSET {1} |-> 0]", r"a' = [i \in SUBSET {1} |-> 1] /\ a[{}]' = 1"),
        ("SUBSET {1}", r"a' = {{2}} /\ ({2} \in a)'"),
        ("SUBSET {x}", r"a' = {{7}} /\ ({7} \in Same)'"),
        (r"Cardinality({i \in 1..2000 : i > 5})", r"a' = 1 /\ Same' = 1"),
    ],
)
def test_enabled_can_change_a_variable_whatever_it_stands_for(value: str, action: str, tmp_path: Path) -> None:
    text = f"CONSTANT Node\n{COUNTER}I == INSTANCE Part WITH a <- {value}\nInv == I!It\n"
    text += "-- INVARIANT Inv CONSTANT Node = {p, q}\n++ Part\nEXTENDS Integers\nVARIABLE a\nSame == a\n"
    text += f"RECURSIVE Deep(_)\nDeep(n) == IF n = 0 THEN a ELSE Deep(n - 1)\nIt == ENABLED ({action})"
    assert outcome(tmp_path, text) == "3"


@pytest.mark.parametrize(("inner", "result"), [("(ENABLED (a = 7))'", "3"), ("K!Can(a = 7)'", "refused: ENABLED p")])
def test_only_its_own_enabled_can_be_within_that_of_an_instance(inner: str, result: str, tmp_path: Path) -> None:
    text = f"{COUNTER}I == INSTANCE Part WITH a <- x\nInv == I!It\n-- INVARIANT Inv\n"
    text += f"++ Part\nVARIABLE a\nK == INSTANCE Other WITH b <- a\nIt == ENABLED (a' = 7 /\\ {inner})\n"
    assert outcome(tmp_path, text + "++ Other\nVARIABLE b\nCan(p) == ENABLED p") == result


@pytest.mark.parametrize(
    ("formula", "place"),
    [
        ("I!Helped", "ENABLED B"),
        ("I!Fair", "WF_v(B)"),
        ("I!Can(I!A)", "ENABLED B"),
        ("I!Can(x' = 1)", "ENABLED B"),
        ("I!Passed(x)", "ENABLED B"),
        (r"I!Direct /\ I!Passed(1)", "ENABLED B"),
        (r"I!Direct /\ I!Reaches(1)", None),
    ],
)
def test_an_instance_has_only_its_own_enabled(formula: str, place: str | None, tmp_path: Path) -> None:
    text = f"{COUNTER}I == INSTANCE Part WITH a <- x, b <- x\nP == {formula}\n-- PROPERTY P\n"
    text += "++ Part\nVARIABLES a, b\nLOCAL INSTANCE Tools\nA == a' = 1 /\\ b' = 2\nDirect == ENABLED A\n"
    text += "Helped == En(A)\nFair == Weak(A, a)\nCan(B) == ENABLED B\nPassed(v) == Can(a' = v)\n"
    text += "Reaches(v) == ENABLED (a' = v /\\ b' = 2)\n++ Tools\nEn(B) == ENABLED B\nWeak(B, v) == WF_v(B)"
    assert outcome(tmp_path, text) == (f"refused: {place}" if place else "3")
    modules = Modules(str(tmp_path / "Main.tla"))
    reference = Evaluator(modules, parse_configuration(Source("Main.cfg", ""), {}), Order([]))
    with pytest.raises(Unsupported, match="within an instance") if place else nullcontext():
        assert reference.satisfies("P", [{"x": 0}], 0)


# --- CHOOSE -----------------------------------------------------------------------------------------

LISTED = r"""CONSTANTS Early, Z, A, Late
VARIABLE x
Init == x = 0
Next == UNCHANGED x
RECURSIVE Listed(_)
Listed(S) == IF S = {} THEN <<>> ELSE LET e == CHOOSE e \in S : TRUE IN <<e>> \o Listed(S \ {e})
Inv == Listed(IF x = 0 THEN All ELSE {}) = Listed(All)
-- INVARIANT Inv CONSTANTS Early = Early Z = {z1, z2} A = {a1} Late = Late
"""


@pytest.mark.parametrize(
    ("values", "result"),
    [
        ("{<<2>>, <<1, 1>>, 0 :> 1, 3 :> 0}", "1"),
        (r"A \cup Z \cup {Early}", "1"),
        (r"[by : Z \cup {Late}]", "1"),
        ("{[p |-> 1, q |-> 2], [r |-> 2], <<1, 2, 3>>}", "1"),
        (r"[IF x = 0 THEN Z \cup {Early, Late} ELSE {} -> {1}]", "1"),
        ("{<<0 :> 1>>, <<2 :> 0>>}", "1"),
        (r"Z \cup {Early, Late}", "1"),
    ],
)
def test_choose_has_one_order_for_constants_and_states(values: str, result: str, tmp_path: Path) -> None:
    assert outcome(tmp_path, LISTED.replace("Inv ==", f"All == {values}\nInv ==")) == result


def test_a_fold_without_an_order_is_refused_at_its_set(tmp_path: Path) -> None:
    text = f"EXTENDS Integers, TLC, FiniteSetsExt\n{COUNTER}All == {{<<TRUE>>, <<x + 2>>}}\n"
    text += "Inv == FoldSet(LAMBDA e, s : {y \\in s : x < 9} \\cup {e}, {}, All) # {}\n-- INVARIANT Inv"
    assert outcome(tmp_path, text) == "refused: All"
    assert outcome(tmp_path, text.replace("{y \\in s : x < 9}", "s")) == "3"


def test_choose_among_all_functions_takes_the_least(tmp_path: Path) -> None:
    text = f'{COUNTER}RECURSIVE F(_)\nF(S) == CHOOSE f \\in [S -> {{"b", "a"}}]: f[0] # f[2] \\/ (FALSE /\\ F(S) = f)\n'
    assert outcome(tmp_path, text + 'Inv == F(0..2) = (0 :> "a" @@ 1 :> "a" @@ 2 :> "b")\n-- INVARIANT Inv') == "3"


# --- the environment --------------------------------------------------------------------------------

LIMITED = """EXTENDS Integers, {}
VARIABLE x
Env == [LIMIT |-> "12"]
Init == x = 0
Next == x < {} /\\ x' = x + 1
++ Setup
LOCAL INSTANCE IOUtils
Limit == IF "LIMIT" \\in DOMAIN IOEnv THEN atoi(IOEnv.LIMIT) ELSE 2
"""


@pytest.mark.parametrize(
    ("modules", "limit", "home"),
    [("IOUtils", "atoi(IOEnv.LIMIT)", ""), ("Setup", "Limit", "[IOUtils]"), ("Setup, IOUtils", "Limit", "[IOUtils]")],
)
def test_the_environment_needs_a_value(modules: str, limit: str, home: str, tmp_path: Path) -> None:
    text = LIMITED.format(modules, limit)
    assert outcome(tmp_path, text) == "refused: IOEnv"
    assert outcome(tmp_path, f"{text}-- CONSTANT IOEnv <- {home} Env") == "13"


def test_an_initial_value_from_the_environment_gets_the_same_hint(tmp_path: Path) -> None:
    with pytest.raises(Unsupported) as raised:
        verdict_of(written(tmp_path, LIMITED.format("Setup", "2").replace("x = 0", "x = Limit")))
    assert "IOEnv <- Env" in raised.value.hint


def test_an_unused_environment_needs_no_value(tmp_path: Path) -> None:
    assert outcome(tmp_path, LIMITED.format("Setup", "2")) == "3"


# --- numbers and Booleans ---------------------------------------------------------------------------


def test_liveness_does_not_take_a_number_for_a_boolean(tmp_path: Path) -> None:
    text = (
        "Init == x = <<>> /\\ n = 0\nTick == n < 300 /\\ n' = n + 1 /\\ x' = x\n"
        "A == n = 300 /\\ n' = n /\\ x' = <<1>>\nB == n = 300 /\\ n' = n /\\ x' = <<TRUE>>\n"
        "Next == Tick \\/ A \\/ B\nSpec == Init /\\ [][Next]_<<n, x>> /\\ WF_n(Tick) /\\ WF_x(B)\n"
        "Live == <>(x = <<1>>)\n-- SPECIFICATION Spec PROPERTY Live"
    )
    with pytest.raises(Undefined, match="compares a Boolean with a number"):
        verdict_of(written(tmp_path, f"VARIABLES n, x\n{text}"))


@pytest.mark.parametrize(
    "text",
    [
        "Init == n = 0 /\\ x \\in {TRUE, 1, 5}\nNext == UNCHANGED <<n, x>>",
        "Init == n = 0 /\\ (x = FALSE \\/ x = 0 \\/ x = 5)\nNext == UNCHANGED <<n, x>>",
    ],
)
def test_a_number_is_not_taken_for_a_boolean(text: str, tmp_path: Path) -> None:
    with pytest.raises(Unsupported, match="Boolean"):
        verdict_of(written(tmp_path, f"VARIABLES n, x\n{text}"))


@pytest.mark.parametrize("values", ["S = {1, TRUE}", "S = {{0}, {FALSE}}", "S = 1 S = TRUE"])
def test_a_configuration_does_not_merge_a_number_and_a_boolean(values: str, tmp_path: Path) -> None:
    with pytest.raises(BadConfiguration):
        verdict_of(written(tmp_path, f"CONSTANT S\n{COUNTER}-- CONSTANT {values}"))


@pytest.mark.parametrize("one", [lambda v: v, lambda v: (2, v), lambda v: frozenset({v}), lambda v: Function({v: 5})])
def test_the_same_values_have_the_same_kinds(one) -> None:
    assert is_same(one(1), one(1)) and not is_same(one(1), one(True)) and not is_same(one(False), one(0))


# --- fairness outside of the next-state action ------------------------------------------------------


@pytest.mark.parametrize(
    ("next_", "fairness", "warns"),
    [
        (r"(x = 0 /\ Inc) \/ (x = 1 /\ x' = 3)", "WF_x(Inc)", True),
        (r"x = 0 /\ Inc", "SF_x(Inc)", True),
        ("Inc", "WF_x(Inc)", False),
        ("Inc", r"WF_x(x = 0 /\ Inc)", False),
        ("Inc", "Renamed!Fair", False),
        ("Doubled!Step", "Doubled!Fair", True),
    ],
)
def test_an_import_warns_about_weaker_fairness(next_: str, fairness: str, warns: bool, tmp_path: Path) -> None:
    text = "VARIABLE x\nRenamed == INSTANCE One WITH a <- x\nDoubled == INSTANCE Two WITH a <- x, b <- x\n"
    text += f"Inc == Renamed!Step\nNext == {next_}\nSpec == x = 0 /\\ [][Next]_x /\\ {fairness}\nLive == <>(x = 3)\n"
    text += "-- SPECIFICATION Spec PROPERTY Live\n++ One\nEXTENDS Integers\nVARIABLE a\n"
    text += "Step == a < 2 /\\ a' = a + 1\nFair == WF_a(Step)\n++ Two\nVARIABLES a, b\n"
    module = Import(
        Request(written(tmp_path, text + "Step == a' = 1 /\\ b' = 2\nFair == WF_a(Step)"), purpose=ForImport())
    )
    assert [each.code for each in module.warnings] == ["Q1111"] * warns
    assert ("# This may be weaker" in module.loaded.spec.span.source.text) == warns


@pytest.mark.parametrize(
    ("subscript", "outside"),
    [("<<x, y>>", ""), ("<<x, I!vars>>", ""), ("<<x>>", "y"), ("I!vars", "x"), ("<<x, y = x>>", "y"), ("0", "xy")],
)
def test_a_variable_outside_of_the_subscript_gets_a_warning_and_an_assumption(subscript, outside, tmp_path):
    text = "VARIABLES x, y\nI == INSTANCE One WITH a <- y\nInv == ~y\n"
    text += f"Spec == x = FALSE /\\ y = FALSE /\\ [][x' = ~x /\\ y' = y]_({subscript})\n"
    path = written(tmp_path, text + "-- SPECIFICATION Spec INVARIANT Inv\n++ One\nVARIABLE a\nvars == <<a>>")
    assert [each.code for each in Import(Request(path)).warnings] == ["Q1112"] * len(outside)
    lines = Import(Request(path, purpose=ForImport())).loaded.spec.source.lines
    assert [x for x in lines if x.startswith("assume")] == [f"assume {x}_changes_only_in_steps" for x in outside]


# --- guessed ranges ---------------------------------------------------------------------------------


@pytest.fixture
def few_listed(monkeypatch) -> None:
    monkeypatch.setattr(samples, "_MAX_INITIAL", 20)


MANY = "VARIABLE x\nInit == x \\in {}\nNext == x' = x\nInv == {} < 1400\n-- INVARIANT Inv"


@pytest.mark.parametrize(
    ("among", "part"),
    [
        (r"(0..1500) \X [{} -> {}]", "x[1]"),
        (r"[c : 0..1500, q : UNION {[1..n -> {}] : n \in 0..2}]", "x.c"),
        (r"[c : 0..1500, q : UNION {[1..n -> SUBSET {}] : n \in 1..1}]", "x.c"),
        (r"{p \in (0..1500) \X (SUBSET [{} -> 1..0]) : p[2] # {}}", "x[1]"),
    ],
)
@pytest.mark.usefixtures("few_listed")
def test_an_empty_part_hides_no_initial_value(among: str, part: str, tmp_path: Path) -> None:
    assert outcome(tmp_path, MANY.format(among, part)) == "violated"


@pytest.mark.parametrize(
    ("among", "part"),
    [("0..1500", "x"), (r"[c : 0..1500, d : BOOLEAN]", "x.c"), (r"{p \in [1..2 -> 0..50] : p[2] < 2}", "x[1]")],
)
@pytest.mark.usefixtures("few_listed")
def test_the_last_initial_states_must_fit(among: str, part: str, tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setattr(_Extremes, "find", lambda self, among: [])
    with pytest.raises(Difference, match="only one of them starts"):
        verdict_of(written(tmp_path, MANY.format(among, part)))


CHOICES = "VARIABLES x, y\nInit == x \\in 1..30 /\\ ({})\nNext == UNCHANGED <<x, y>>\n"
PICK = 'RECURSIVE Pick(_)\nPick(n) == IF n = 0 THEN y = "none" ELSE y = n \\/ Pick(n - 1)\n'
EVEN = "RECURSIVE Even(_)\nEven(n) == IF n < 2 THEN n = 0 ELSE Even(n - 2)\n"
TWO = '[{"a", "b"} -> BOOLEAN]'


@pytest.mark.parametrize(
    ("init", "result"),
    [
        ("Pick(6)", "210"),
        ("Pick(x)", "refused: Pick(n - 1)"),
        (r"Even(x) /\ y = 0", "15"),
        (r'y = 0 \/ \A i \in {1} : y = "none"', "60"),
        (rf'IF x = 25 THEN y \in {TWO} ELSE y = [k \in {{"a", "b"}} |-> FALSE]', "33"),
        (rf"y \in {TWO} \/ FALSE", "120"),
        (rf"y \in [f : {TWO}] \/ y = 0", "150"),
        (rf"y \in {TWO} \X {{1}} \/ y = 0", "150"),
        (rf"y \in UNION {{[1..n -> {TWO}] : n \in 0..1}}", "150"),
        (r"IF x = 25 THEN y \in SUBSET {} ELSE y = {}", "30"),
        (r"y \subseteq {}", "30"),
        (r"y \subseteq {{}}", "60"),
        (r'y \in [next : {"nil"} \cup [next : {"nil"}]]', r'refused: [next : {"nil"} \cup [next : {"nil"}]]'),
        (r"y = 0 \/ y \in [val : {{}, {[val |-> {}]}}]", r"refused: [val : {{}, {[val |-> {}]}}]"),
    ],
)
@pytest.mark.usefixtures("few_listed")
def test_the_initial_states_are_those_of_the_module(init: str, result: str, tmp_path: Path) -> None:
    text = CHOICES.format(init).replace("Init ==", f"{PICK}{EVEN}Init ==")
    text += 'Inv == {"a", "c"} # {IF x = 0 THEN "b" ELSE "c"}\n-- INVARIANT Inv'  # `c` joins the enum of the keys
    assert outcome(tmp_path, text) == result


@pytest.mark.parametrize(
    ("init", "is_plain"),
    [
        (r'y \in [a : SUBSET {"p", "q"}, b : [1..2 -> {0, "none"}] \X BOOLEAN] /\ x # 7', True),
        (r"y \in {x = 3, FALSE}", True),
        (r"y = x + 1", False),
        (r"y = 0 \/ y = 1", False),
        (r"y \in UNION {[1..n -> BOOLEAN] : n \in 0..1}", False),
    ],
)
@pytest.mark.usefixtures("few_listed")
def test_only_a_plain_init_is_sampled(init: str, is_plain: bool, tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setattr(samples, "_MAX_INITIAL_ON_DEMAND", 25)
    with nullcontext() if is_plain else pytest.raises(TooLarge, match="initial states"):
        assert int(result_of(verdict_of(written(tmp_path, CHOICES.format(init))))) > 25


@pytest.mark.parametrize(("init", "wrong"), [(r"y = 0 \/ y = 1", "x != 25"), (r"y \in BOOLEAN", "x != 30")])
@pytest.mark.usefixtures("few_listed")
def test_a_lost_initial_state_is_noticed(init: str, wrong: str, tmp_path: Path, monkeypatch) -> None:
    def load_changed(source: Source):
        return load_source(Source(source.name, source.text.replace("initially\n", f"initially\n    {wrong}\n")))

    monkeypatch.setattr("quorate.tla.importing.importer.load_source", load_changed)
    with pytest.raises(Difference, match="only one of them starts"):
        Import(Request(written(tmp_path, CHOICES.format(init))))


@pytest.mark.parametrize(
    ("among", "part", "states"),
    [
        ("[0..y -> BOOLEAN]", "f", "6"),
        ("[a : [0..y -> BOOLEAN]]", "f.a", "6"),
        ("[1..1 -> [0..y -> BOOLEAN]]", "f[1]", "6"),
        ("[{<<i, 0>> : i \\in 0..y} -> BOOLEAN]", "f", "6"),
        ("[0..y -> BOOLEAN] \\X {7}", "f[1]", "6"),
        ("UNION {[1..n -> [0..y -> BOOLEAN]] : n \\in {1}}", "f[1]", "6"),
        ("(SUBSET [0..y -> {TRUE}]) \\ {{}}", "(CHOOSE g \\in f : TRUE)", "2"),
    ],
)
def test_an_initial_function_has_its_whole_domain(among: str, part: str, states: str, tmp_path: Path) -> None:
    init = f"y \\in 0..3 /\\ f \\in {among} /\\ Cardinality(DOMAIN {part}) <= 2"
    assert outcome(tmp_path, f"VARIABLES y, f\nInit == {init}\nNext == UNCHANGED <<y, f>>") == states


@pytest.mark.parametrize(
    "step",
    [
        r"f' \in [0..y -> BOOLEAN]",
        r"\E g \in [0..y -> BOOLEAN] : f' = g",
        r"\E r \in [a : [0..y -> BOOLEAN]] : f' = r.a",
        r"\E s \in [1..1 -> [0..y -> BOOLEAN]] : f' = s[1]",
    ],
)
def test_a_new_function_has_its_whole_domain(step: str, tmp_path: Path) -> None:
    text = "VARIABLES n, f\nInit == n = 0 /\\ f = (0 :> TRUE)\nNext == n < 300 /\\ n' = n + 1 /\\ "
    assert outcome(tmp_path, f"{text}LET y == 5 * (n \\div 299) IN {step}") == str(1 + 2 * 299 + 2**6)


@pytest.mark.parametrize("start", [0, 70])
def test_no_range_covers_what_follows_a_violation(start: int, tmp_path: Path) -> None:
    step = f"IF x < {start} THEN x' = x + 1 /\\ y' = y ELSE x' = x /\\ y' = 2 * y"
    text = f"VARIABLES x, y\nInit == x = 0 /\\ y = 2\nNext == {step}\nInv == y < 100\n-- INVARIANT Inv"
    assert outcome(tmp_path, text) == "violated"


def test_one_search_widens_the_ranges_that_later_steps_need(tmp_path: Path) -> None:
    step = "x < 80 /\\ x' = x + 1 /\\ y' = (IF x = 70 THEN 500 ELSE y) /\\ z' = (IF x = 75 THEN 900 ELSE z)"
    module = Import(Request(written(tmp_path, f"VARIABLES x, y, z\nInit == x = 0 /\\ y = 0 /\\ z = 0\nNext == {step}")))
    verdicts: list[Verdict] = []

    def search(spec, decl) -> Verdict:
        verdicts.append(check_instance(spec, decl, Options(threads=1), None))
        return verdicts[-1]

    assert (result_of(run_search(module, search)), len(verdicts)) == ("81", 2)


@pytest.mark.parametrize(("condition", "states"), [("TRUE", "15"), ("Len(s) = 3 /\\ s[3] = 9", "4")])
def test_ranges_cover_all_initial_sequences(condition: str, states: str, tmp_path: Path) -> None:
    among = "UNION {[1..n -> {-4, 9}] : n \\in 0..3}"
    assert outcome(tmp_path, f"VARIABLE x\nInit == x \\in {{s \\in {among}: {condition}}}\nNext == x' = x") == states


@pytest.mark.parametrize(
    "step",
    [
        r"y' = y /\ \A v \in Values : FALSE",
        r"y' = y /\ 1 \notin Values",
        r"y' = y \/ \E v \in Values : y' = {v}",
        r"y' = {Cardinality(Values)}",
        r"y' = {v + 1 : v \in Values}",
        r"y' = UNION {m.typo : m \in Late}",
        r"y' = [m \in Late |-> m.typo]",
        r"y' = DOMAIN ([v \in Values |-> 0] @@ (1 :> 1))",
        r"y' = y /\ Values \subseteq BOOLEAN",
        r"y' = {Len([i \in 1..Cardinality(Late) |-> Head(<<>>)])}",
        r"y' = Collected(Late)",
        r"y' = y \ (Values \cup Values \cup Values)",
        r"y' = y /\ \A s \in {Values} : \A v \in s : FALSE",
        r"y' = {Cardinality([{1} -> Values])}",
    ],
)
def test_undefined_items_do_not_make_an_empty_set(step: str, tmp_path: Path) -> None:
    text = "VARIABLES x, y\nLate == IF x = 70 THEN {[value |-> 1]} ELSE {}\nValues == {m.typo : m \\in Late}\n"
    text += "RECURSIVE Collected(_)\nCollected(S) == IF S = {} THEN {} ELSE\n"
    text += "  LET m == CHOOSE e \\in S : TRUE IN {m.typo} \\cup Collected(S \\ {m})\n"
    text += f"Init == x = 0 /\\ y = {{0}}\nNext == x < 80 /\\ x' = x + 1 /\\ ({step})"
    in_functions = r"y' = [m \in Late |-> m.typo]", r"y' = {Len([i \in 1..Cardinality(Late) |-> Head(<<>>)])}"
    assert outcome(tmp_path, text) == ("perhaps an error" if step in in_functions else "error")
    assert outcome(tmp_path, text.replace("x < 80", "x < 2")) == "3"


@pytest.mark.parametrize(
    "step",
    [
        r"y' = Wrapped(IF x = 70 THEN Wrapped(0) ELSE 0)",
        r"y' = IF x = 70 THEN <<y>> ELSE y",
        r"y' = y /\ UNCHANGED Wrapped(IF x = 70 THEN y ELSE 0).item",
        r"y' = y /\ ENABLED (y' = Wrapped(y) /\ y'.item # 0)",
        r"y' = y /\ y \in UNION {{Wrapped(IF i = 70 THEN y ELSE 0).item} : i \in {x}}",
    ],
)
def test_a_type_that_would_be_recursive_is_refused(step: str, tmp_path: Path) -> None:
    text = "VARIABLES x, y\nWrapped(v) == [item |-> v]\nInit == x = 0 /\\ y = Wrapped(0)\n"
    assert outcome(tmp_path, f"{text}Next == x < 80 /\\ x' = x + 1 /\\ {step}").startswith("refused")


REPLIES = r"""VARIABLES x, msgs
Reply(m) == [type |-> "reply", to |-> m]
Send(m) == IF m \in msgs THEN UNCHANGED msgs ELSE msgs' = msgs \cup {m}
Init == x = 0 /\ msgs = {[type |-> "ask"], Reply([type |-> "ask"])}
Next == x < 80 /\ x' = x + 1 /\ \E m \in msgs : (m.type = "ask" \/ x = 70) /\ """


@pytest.mark.parametrize(
    "step",
    [
        "Send(Reply(m))",
        r"LET r == Reply(m) IN msgs' = msgs \cup {r}",
        r'UNCHANGED msgs /\ DOMAIN Reply(m).to = {"type"}',
        r"""(UNCHANGED msgs \/ ("to" \in DOMAIN Reply(m).to /\ msgs' = {}))""",
    ],
)
def test_a_reply_can_contain_its_request_but_no_reply(step: str, tmp_path: Path) -> None:
    assert outcome(tmp_path, REPLIES.replace("x < 80", "x < 2") + step) == "3"
    assert outcome(tmp_path, REPLIES + step).startswith("refused")


LATE_VALUES = r"""VARIABLES n, a, b, q, msgs
RECURSIVE Find(_, _), Add(_, _), Can(_)
Can(k) == IF k = 0 THEN n = 300 ELSE ENABLED (n' = n + 1 /\ Can(k - 1)')
Emptied == [k \in (IF n = 300 THEN {} ELSE {"e"}) |-> 1]
Find(k, default) == IF k < 0 THEN default ELSE IF k = 0 THEN "bad" ELSE Find(k - 1, default)
Add(k, v) == IF k <= 0 THEN n' = v ELSE Add(k - 1, v + 1)
Init == n = 0 /\ a = "x" /\ b = "yy" /\ q = <<>> /\ msgs = {[id |-> 1], [to |-> [id |-> 1]]}
Next == n < 300 /\ n' = n + 1 /\ UNCHANGED <<a, b, q, msgs>>
"""


@pytest.mark.parametrize(
    ("formula", "result"),
    [
        ("n = 299 => ~Can(1)", "refused"),
        ("Len(IF DOMAIN Emptied = {} THEN Append(Emptied, 1) ELSE <<1, 2>>) = 2", "violated"),
        ("n = 300 => Len(a) = Len(b)", "refused"),
        (r'n = 300 => a \o "!" = b \o "!"', "refused"),
        (r"n = 300 => ~ENABLED \E m \in msgs : ~([to |-> m] \in msgs \/ m \in [id : Int]) /\ n' = n", "refused"),
        (r"~ENABLED (Add(IF n = 300 THEN 6 ELSE 0, n) /\ n' # n)", "refused"),
        ('(IF n = 300 THEN Find(n - 298, Head(q)) ELSE "ok") = "ok"', "violated"),
        (r'(IF n = 300 THEN DOMAIN [i \in {"c"} |-> Head(q)] ELSE {"d"}) \subseteq {"d"}', "refused"),
    ],
)
def test_a_part_without_a_translation_is_not_folded_away(formula: str, result: str, tmp_path: Path) -> None:
    assert outcome(tmp_path, f"{LATE_VALUES}Inv == {formula}\n-- INVARIANT Inv CHECK_DEADLOCK FALSE").startswith(result)


def test_a_variable_of_an_instance_can_get_another_domain_within_enabled(tmp_path: Path) -> None:
    can = r"Can == ENABLED (v' = [i \in {1, 2} |-> {}] /\ 2 \in (DOMAIN v)')"
    (tmp_path / "Table.tla").write_text(f"---- MODULE Table ----\nVARIABLE v\n{can}\n====")
    text = LATE_VALUES + r"I == INSTANCE Table WITH v <- [i \in {1} |-> {}]"
    assert outcome(tmp_path, f"{text}\nInv == n = 299 => ~I!Can\n-- INVARIANT Inv").startswith("violated")


def test_a_recursion_through_enabled_is_refused(tmp_path: Path) -> None:
    text = r"""VARIABLE x
RECURSIVE May(_)
May(k) == IF k = 0 THEN x' # 300 ELSE ENABLED (x' = 0 /\ May(k - 1))
Init == x = 0
Next == x < 400 /\ x' = x + 1 /\ May(1)"""
    assert outcome(tmp_path, text) == "refused: May(k - 1)"


@pytest.mark.parametrize(
    ("start", "columns"),
    [("(* \U0001f600 *) ", 9), ('(* "\t" *) ', 13), ('"\t" # "" => ', 18), ('(* " *) "\U0001f600\t" # "" => ', 26)],
)
def test_a_bullet_has_the_column_that_tlc_counts(start: str, columns: int, tmp_path: Path) -> None:
    def result(indent: int) -> str:
        return outcome(
            tmp_path, f"{COUNTER}Inv ==\n{start}/\\ x = 7 => x = 8\n{' ' * indent}/\\ x = 9\n-- INVARIANT Inv"
        )

    assert (result(columns), result(columns + 1)) == ("violated", "3")


def test_a_recursion_within_a_fold_over_strings_is_refused(tmp_path: Path) -> None:
    text = f'EXTENDS Integers, FiniteSetsExt\n{COUNTER}Both == {{"a", "b"}}\nRECURSIVE R(_)\n'
    text += "R(n) == IF n <= 0 THEN 1 ELSE FoldSet(LAMBDA e, a : a * 2 + R(n - 1), 0, Both)\nInv == R(x) > 0\n"
    assert outcome(tmp_path, text + "-- INVARIANT Inv") == "refused: Both"


def test_a_word_after_tabs_has_its_place_in_the_configuration() -> None:
    (word,) = parse_configuration(Source("M.cfg", "INIT\tInit\nNEXT\tNext\nINVARIANT\n\tSafe\n"), {}).invariants
    assert (word.span.line, word.span.text) == (4, "Safe")


def test_a_configuration_can_name_a_model_value_that_no_module_declares(tmp_path: Path) -> None:
    assert outcome(tmp_path, f"{COUNTER}-- CONSTANT spare = spare") == "3"


@pytest.mark.slow
@pytest.mark.parametrize(("table", "entry", "key"), [("[{}]", "r{0} |-> {0}", '"r{}"'), ("<<{}>>", "{}", "{}")])
def test_a_long_table_takes_a_computed_key(table: str, entry: str, key: str, tmp_path: Path) -> None:
    text = f"Table == {table.format(', '.join(map(entry.format, range(1, 121))))}\nVARIABLE x\nInit == x = 0\n"
    text += f"Next == \\E k \\in {{{', '.join(map(key.format, (1, 60, 61, 120)))}}}: x' = Table[k]\n"
    assert outcome(tmp_path, text + "Inv == x \\in {0, 1, 60, 61, 120}\n-- INVARIANT Inv") == "5"


@pytest.mark.parametrize(
    ("use", "result"),
    [
        ("INSTANCE Inner\nV == W", "violated"),
        ("I == INSTANCE Inner\nV == I!W", "violated"),
        ("V == 9", "3"),
    ],
)
def test_a_nested_module_sees_the_definitions_before_it(use: str, result: str, tmp_path: Path) -> None:
    text = f"EXTENDS Integers\n{COUNTER}Head(s) == s[2]\n---- MODULE Inner ----\nW == Head(<<9, 1>>)\n====\n"
    assert outcome(tmp_path, f"{text}{use}\nInv == x <= V\n-- INVARIANT Inv") == result


def test_an_appended_module_cannot_have_the_name_of_a_library(tmp_path: Path) -> None:
    text = f"EXTENDS Integers, FiniteSetsExt\n{COUNTER}====\n---- MODULE FiniteSetsExt ----\nMax(S) == 9\n"
    assert outcome(tmp_path, text) == "refused: FiniteSetsExt"


def test_of_two_libraries_with_one_operator_the_first_counts(tmp_path: Path) -> None:
    text = f"EXTENDS Integers, Graphs, UndirectedGraphs\n{COUNTER}"
    text += "Inv == ~AreConnectedIn(0, x + 1, [node |-> 0..3, edge |-> {<<0, 2>>}])\n-- INVARIANT Inv"
    assert outcome(tmp_path, text) == "violated"


# --- names that several modules have ----------------------------------------------------------------

BASE = "++ M\nF == 2\nG == F\n"
WITH_CONSTANT = "++ M\nCONSTANT c\nF == c\n++ N\nINSTANCE M WITH c <- 2\nG == F\n"


@pytest.mark.parametrize(
    ("head", "setting", "modules", "result"),
    [
        ("\nLOCAL INSTANCE M", "F <- H", BASE, "refused: INSTANCE M"),
        ("\nINSTANCE M", "F <- H", BASE, "violated"),
        (", M\nI == INSTANCE N", "c = 0 F <- H", WITH_CONSTANT, "refused: INSTANCE M WITH c <- 2"),
        (", SequencesExt, M", "a = a", BASE + "++ Functions\nG == 9\n", "refused: G == F"),
        (", Bags", "a = a", "++ Bags\nG == 1\n", "refused: Bags"),
        (
            ", C, M\nI == INSTANCE M",
            "F <- H",
            BASE + "++ C\nLOCAL INSTANCE P WITH c <- 1\n++ P\nCONSTANT c\nF == c\n",
            "violated",
        ),
    ],
)
def test_a_name_has_the_meaning_that_tlc_gives_it(head, setting, modules, result, tmp_path: Path) -> None:
    text = f"EXTENDS Integers{head}\n{COUNTER}H == 1\nInv == x <= G\n-- INVARIANT Inv CONSTANT {setting}\n{modules}"
    assert outcome(tmp_path, text.replace("<= G", "<= I!G") if "I ==" in head else text) == result


def test_a_setting_within_an_instance_is_not_ignored(tmp_path: Path) -> None:
    with pytest.raises(BadConfiguration, match="`I!F` is not a constant"):
        verdict_of(written(tmp_path, f"{COUNTER}I == INSTANCE M\n-- CONSTANT I!F = 1\n{BASE}"))


def test_two_appended_modules_cannot_have_one_name(tmp_path: Path) -> None:
    text = f"EXTENDS Integers, A\n{COUNTER}====\n\\* ---- MODULE A ----\n====\n---- MODULE A ----\n"
    assert outcome(tmp_path, text) == "refused: A"


@pytest.mark.parametrize("setting", ["Nat = {1}", "Nat = [Naturals] {1}", "Fact = FALSE"])
def test_a_value_that_tlc_can_ignore_is_refused(setting: str, tmp_path: Path) -> None:
    with pytest.raises(BadConfiguration, match=r"can ignore|is an assumption"):
        verdict_of(written(tmp_path, f"EXTENDS Naturals\n{COUNTER}ASSUME Fact == TRUE\n-- CONSTANT {setting}"))


@pytest.mark.parametrize("bases", ["Naturals, A", "A, Naturals"])
def test_a_name_that_is_both_local_and_public_is_refused(bases: str, tmp_path: Path) -> None:
    text = f"EXTENDS {bases}\n{COUNTER}++ A\nLOCAL F == 1\nINSTANCE M\n{BASE}"
    assert outcome(tmp_path, text) == "refused: INSTANCE M"


@pytest.mark.parametrize(("base", "name"), [("Bitwise", "Not"), ("TLC", "RandomElement"), ("Json", "ToJson")])
def test_the_name_of_an_operator_that_only_tlc_has_gets_a_warning(base: str, name: str, tmp_path: Path) -> None:
    path = written(tmp_path, f"EXTENDS Integers, {base}, A\n{COUNTER}++ A\n{name}(a) == a")
    assert [(each.code, each.span.line) for each in Import(Request(path)).warnings] == [("Q1110", 2)]


@pytest.mark.parametrize("left", ["a ^ b", r"a \leq b", "a .. b", "-. a"])
def test_an_own_arithmetic_operator_gets_a_warning(left: str, tmp_path: Path) -> None:
    path = written(tmp_path, f"EXTENDS Integers, A\nVARIABLE x\nInit == x = 0\nNext == x' = x\n++ A\n{left} == a")
    assert [each.code for each in Import(Request(path)).warnings] == ["Q1110"]


@pytest.mark.parametrize(("declared", "is_exported"), [("RECURSIVE F(_)\n", True), ("", False)])
def test_a_local_definition_is_exported_if_it_is_recursive(declared: str, is_exported: bool, tmp_path: Path) -> None:
    others = f"++ A\n{declared}LOCAL F(n) == FALSE\n++ B\nF(n) == TRUE"
    text = f"EXTENDS Integers, A, B\n{COUNTER}Inv == F(x)\n-- INVARIANT Inv\n{others}"
    assert bool(verdict_of(written(tmp_path, text)).violations) == is_exported


@pytest.mark.parametrize(
    ("setting", "words"),
    [
        ("IsStronglyConnected <- T", "`IsStronglyConnected` of the library is not supported"),
        ("Roots <- [Graphs] T", "`Roots` of the library is not supported"),
        ("Cardinality <- T", "`Cardinality` of the library is not supported"),
        ("Path = 1", "`Path` of the library is not supported"),
        ("Seq <- [Integers] T", "`Integers` has no `Seq`"),
    ],
)
def test_a_setting_for_most_operators_of_the_library_is_refused(setting: str, words: str, tmp_path: Path) -> None:
    text = f"EXTENDS Integers, Graphs, UndirectedGraphs\n{COUNTER}T(g) == TRUE\n-- CONSTANT {setting}"
    with pytest.raises(SpecError, match=words):
        verdict_of(written(tmp_path, text))


def test_an_operator_that_only_tlc_has_hides_that_of_a_later_module(tmp_path: Path) -> None:
    rest = f"{COUNTER}Inv == <<x>> \\notin SimplePath([node |-> {{9}}, edge |-> {{}}])\n-- INVARIANT Inv"
    assert not verdict_of(written(tmp_path, f"EXTENDS Integers, Graphs, UndirectedGraphs\n{rest}")).violations
    with pytest.raises(SpecError, match="`SimplePath` is not supported"):
        verdict_of(written(tmp_path, f"EXTENDS Integers, UndirectedGraphs, Graphs\n{rest}"))


@pytest.mark.parametrize("name", ["Randomization", "Compiled"])
def test_a_module_that_tlc_can_replace_by_java_code_gets_a_warning(name: str, tmp_path: Path) -> None:
    (tmp_path / "Compiled.class").touch()
    path = written(tmp_path, f"EXTENDS Integers, {name}\n{COUNTER}++ {name}\nIsInjective(f) == TRUE")
    assert [(each.code, each.span.text) for each in Import(Request(path)).warnings] == [("Q1110", name)]


@pytest.mark.parametrize(
    ("fairness", "result"),
    [("i # j => WF_x(Set(i, j))", "9"), ("i < j => WF_x(Set(i, j))", "violated"), ("j > 5 => WF_x(Next)", "violated")],
)
def test_fairness_can_have_a_constant_premise(fairness: str, result: str, tmp_path: Path) -> None:
    text = rf"""VARIABLE x
Set(i, j) == x[i] = 0 /\ x' = [x EXCEPT ![i] = j]
Next == \E i, j \in 1..2 : Set(i, j)
Spec == x = [i \in 1..2 |-> 0] /\ [][Next]_x /\ \A i, j \in 1..2 : {fairness}
Done == <>(x[1] # 0 /\ x[2] # 0)
-- SPECIFICATION Spec PROPERTY Done"""
    assert outcome(tmp_path, text) == result


@pytest.mark.parametrize(
    ("formula", "result"),
    [
        ("<>(x = 1 ~> x = 7)", "3"),
        ("<>(x = 2 ~> x = 7)", "violated"),
        ("x = 0 ~> (x = 2 ~> x = 1)", "violated"),
        ("x = 7 ~> (x = 2 ~> x = 1)", "3"),
        (r"\A i \in 0..2 : x = i ~> (x = i ~> x = 2)", "3"),
        ("<>(<<Next>>_x ~> x = 7)", "refused: <>(<<Next>>_x ~> x = 7)"),
    ],
)
def test_leads_to_can_begin_to_hold_later(formula: str, result: str, tmp_path: Path) -> None:
    text = f"{COUNTER}Spec == Init /\\ [][Next]_x /\\ WF_x(Next)\nP == {formula}\n-- SPECIFICATION Spec PROPERTY P"
    assert outcome(tmp_path, text) == result


def test_a_built_in_replacement_is_refused_at_its_name(tmp_path: Path) -> None:
    assert outcome(tmp_path, f"CONSTANT C\n{COUNTER}-- CONSTANT C <- Nat") == "refused: Nat"
