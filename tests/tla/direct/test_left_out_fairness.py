"""`--without` leaves out fairness in the evaluator and in the reference, and changes nothing about safety."""

import pytest
from quorate.check.modules import ModuleInstance
from quorate.cli import run
from quorate.search.options import Options
from quorate.tla.errors import BadConfiguration, Unsupported
from quorate.tla.request import Request
from quorate.verdict import Status

from tests.tla.importing import result_of, written

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

_FLAGS = r"""VARIABLES a, b
vars == <<a, b>>
P == {1, 2}
Init == a = {} /\ b = {}
A(p) == a' = a \cup {p} /\ UNCHANGED b
B(p) == b' = b \cup {p} /\ UNCHANGED a
AnyA == \E p \in P : A(p)
AnyB == \E p \in P : B(p)
Next == AnyA \/ AnyB
Weak(X) == WF_vars(X)
FairA == Weak(AnyA)
FairB == Weak(AnyB)
Fair == FairA /\ FairB
Each(p) == WF_vars(A(p)) /\ SF_vars(B(p))
Both(F, G) == F /\ G
When(c, F) == c => F
ForAll(F(_)) == \A p \in P : F(p)
Other == WF_vars(AnyA)
I == INSTANCE Part
Base == Init /\ [][Next]_vars /\ FairA
Spec == FORMULA
AllA == <>(a = P)
AllB == <>(b = P)
Assumed == FairA => AllA
-- SPECIFICATION Spec PROPERTY AllA AllB Assumed
++ Part
VARIABLES a, b
Fill == a # {1, 2} /\ a' = a \cup {IF 1 \in a THEN 2 ELSE 1} /\ UNCHANGED b
Fills == WF_a(Fill)
"""


def checked(path, *without):
    return ModuleInstance(Request(path, without=without)).check(Options(threads=1, stop_at_first=False)).verdict


def flags(tmp_path, fairness, settings=""):
    formula = fairness if "Base" in fairness else rf"Init /\ [][Next]_vars /\ {fairness}"
    return written(tmp_path, f"-- {settings}\n" + _FLAGS.replace("FORMULA", formula))


@pytest.mark.parametrize(
    ("fairness", "name", "violated"),
    [
        ("Fair", "FairA", "AllA"),
        ("Fair", "Fair", "AllA AllB"),
        ("Fair", "Spec", "AllA AllB"),
        (r"Base /\ FairB", "Base", "AllA"),
        (r"WF_vars(AnyA) /\ FairB", "AnyA", "AllA"),
        (r"\A p \in P : Each(p)", "B", "AllB"),
        (r"\A p \in P, q \in {1} : p >= q => Each(p)", "A", "AllA"),
        (r"\A p \in P : Both(FairA, Each(p))", "Each", "AllB"),
        (r"IF P = {} THEN TRUE ELSE Fair", "FairB", "AllB"),
        (r"CASE P = {} -> TRUE [] P # {} -> Fair", "FairB", "AllB"),
        (r"When(P # {}, Fair)", "FairB", "AllB"),
        (r"FairB /\ (\E p \in P : FairA \/ Other)", "Other", "AllA"),
        (r"I!Fills /\ FairB", "Fills", "AllA"),
        (r"I!Fills /\ FairB", "Fill", "AllA"),
        (r"(LET Own == FairA IN Own) /\ FairB", "Own", "AllA"),
    ],
)
def test_only_the_named_fairness_is_left_out(fairness, name, violated, tmp_path):
    verdict = checked(flags(tmp_path, fairness), name)
    assert [each.name for each in verdict.violations] == violated.split()
    assert {each.status for each in verdict.properties if each.name not in violated} == {Status.HOLDS}
    assert f"`{name}` of the module is left out" in " ".join(verdict.notes)


def test_the_name_of_a_possible_action_leaves_its_fairness(tmp_path):
    verdict = checked(flags(tmp_path, r"WF_vars(AnyA) /\ FairB", "_POSSIBLE AnyA"), "AnyA")
    assert {each.status for each in verdict.properties} == {Status.HOLDS}


def test_a_replaced_definition_keeps_its_name(tmp_path):
    path = flags(tmp_path, "Fair", "CONSTANT FairB <- Other")
    assert [each.name for each in checked(path, "FairA", "FairB").violations] == ["AllA", "AllB"]


@pytest.mark.parametrize(("fairness", "name"), [("Fair", "Other"), ("Fair", "Init"), ("(FairA => FairB)", "FairA")])
def test_a_name_that_leaves_out_nothing_is_refused(fairness, name, tmp_path):
    with pytest.raises(BadConfiguration, match=f"`--without {name}` names no property and no fairness"):
        checked(flags(tmp_path, fairness), name)


@pytest.mark.parametrize(
    ("fairness", "name"),
    [
        (r"WF_vars(AnyA) /\ FairA", "AnyA"),
        (r"FairA /\ []FairA", "FairA"),
        (r"FairA /\ (FairA <=> FairB)", "FairA"),
        (r"Each(1) /\ ForAll(Each)", "Each"),
        (r"WF_vars(A(1)) /\ ~~Each(1)", "A"),
    ],
)
def test_a_name_is_refused_if_a_copy_of_its_fairness_would_stay(fairness, name, tmp_path):
    with pytest.raises(Unsupported, match=f"`--without {name}` cannot leave out this use"):
        checked(flags(tmp_path, fairness), name)


@pytest.mark.parametrize("copy", ["Weak(Next)", "(IF x = 0 THEN WF_x(Next) ELSE TRUE)"])
def test_a_proof_does_not_rely_on_a_copy_of_the_fairness(copy, tmp_path, capsys):
    text = "VARIABLE x\nNext == x = 0 /\\ x' = 1\nWeak(X) == WF_x(X)\nL == <>(x = 1)\nLRanking == 1 - x\n"
    text += f"Spec == x = 0 /\\ [][Next]_x /\\ WF_x(Next) /\\ {copy}\n-- SPECIFICATION Spec PROPERTY L"
    assert run(["prove", written(tmp_path, text), "--without", "Next"]) == 2
    assert "cannot leave out this use of `Next`" in capsys.readouterr().err


@pytest.mark.parametrize("command", ["check", "prove", "import"])
def test_a_copy_of_the_fairness_within_a_recursion_is_refused(command, tmp_path, capsys):
    text = "VARIABLE x\nNext == x = 0 /\\ x' = 1\nL == <>(x = 1)\nLRanking == 1 - x\n"
    text += "RECURSIVE F(_)\nF(n) == IF n = 0 THEN TRUE ELSE WF_x(Next) /\\ F(n - 1)\n"
    text += "Spec == x = 0 /\\ [][Next]_x /\\ WF_x(Next) /\\ F(2)\n-- SPECIFICATION Spec PROPERTY L"
    assert run([command, written(tmp_path, text), "--without", "Next"]) == 2
    assert ("defined by themselves" if command == "prove" else "a recursive temporal") in capsys.readouterr().err


_TWO_STEPS = r"""VARIABLES a, b
I == INSTANCE Part
Step == a = 0 /\ a' = 1 /\ UNCHANGED b
Both(Fair, Rest) == Fair /\ Rest
Fair == WF_<<a, b>>(Step)
Spec == a = 0 /\ b = 0 /\ [][Step \/ I!Step]_<<a, b>> /\ Fair /\ Both(WF_<<a, b>>(I!Step), TRUE)
L == <>(b = 1)
LRanking == IF b = 1 THEN 0 ELSE 1
-- SPECIFICATION Spec PROPERTY L CHECK_DEADLOCK FALSE
++ Part
VARIABLES a, b
Step == b # 1 /\ b' = 1 /\ UNCHANGED a
"""


@pytest.mark.parametrize("command", ["check", "hunt", "prove", "import"])
def test_a_name_of_two_definitions_is_refused(command, tmp_path, capsys):
    assert run([command, written(tmp_path, _TWO_STEPS), "--without", "Step"]) == 2
    assert "`--without Step` names two different definitions" in capsys.readouterr().err


def test_a_parameter_with_the_same_name_keeps_its_fairness(tmp_path):
    assert run(["prove", written(tmp_path, _TWO_STEPS), "--without", "Fair"]) == 0


_ROUNDS = r"""VARIABLE n
Init == n = 0
Next == n < 3 /\ (n + 1) * 1000000000 > n /\ n' = n + 1
Fair == FORMULA
Spec == Init /\ [][Next]_n /\ Fair
Small == n <= 3
-- SPECIFICATION Spec INVARIANT Small
"""


def test_an_overflow_is_an_error_without_the_fairness_too(tmp_path):
    assert result_of(checked(written(tmp_path, _ROUNDS.replace("FORMULA", "WF_n(Next)")), "Fair")) == "error"


def test_a_conjunct_that_is_not_supported_can_be_left_out(tmp_path):
    path = written(tmp_path, _ROUNDS.replace("FORMULA", "[](n < 2)"))
    with pytest.raises(Unsupported, match="this conjunct"):
        checked(path)
    assert result_of(checked(path, "Fair")) == "error"
