"""A mistake in a module is reported as what it is, and each line about a run is true."""

import re
from random import Random

import pytest
from quorate.check.modules import ModuleInstance
from quorate.report.text.exploration import answer
from quorate.search.options import Options
from quorate.source import SpecError
from quorate.tla.errors import Refusal
from quorate.tla.importing.importer import Import
from quorate.tla.request import ForProof, Request
from quorate.verdict import Outcome, Status

from tests.catalogue import THOROUGH
from tests.export.tlc import outcome
from tests.tla.importing import direct_verdict_of, remove_compiler, result_of, written

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

_TWO = r"""VARIABLES x, y
vars == <<x, y>>
Init == x = 0 /\ y = 0
Wait == x = 0 /\ x' = 1 /\ y' = y
Send(k) == x = k /\ x' = x + 1
Next == (Wait \/ \E k \in 1..2 : Send(k)) /\ y' = y
"""
_COUNTER = "VARIABLE x\nInit == x = 0\nNext == x < 3 /\\ x' = x + 1\n"


def checked(directory, text, **request):
    return (
        ModuleInstance(Request(written(directory, text), **request))
        .check(Options(threads=1, stop_at_first=False))
        .verdict
    )


def error_of(verdict):
    (error,) = (each for each in verdict.violations if each.is_error)
    return error


_FAIRNESS = [
    "WF_vars(Send(1))",
    "SF_vars(Send(2))",
    r"WF_vars(Wait) /\ WF_vars(Send(1))",
    r"WF_vars(Next) /\ \A k \in 1..2 : WF_vars(Send(k))",
    r"WF_vars(Wait \/ \E k \in 1..2 : Send(k))",
    "WF_<<x + y>>(Send(1))",
    r"\A k \in 0..2 : k > 1 => WF_vars(Send(k))",
]


@pytest.mark.parametrize(
    ("fairness", "claim"),
    [
        *((each, "P == <>(x >= 0)\n-- PROPERTY P") for each in _FAIRNESS),
        ("WF_vars(Next)", "P == WF_vars(Send(2))\n-- PROPERTY P"),
        ("WF_vars(Next)", "P == <>(x = 1) \\/ []<>ENABLED <<Send(2)>>_vars\n-- PROPERTY P"),
        ("WF_vars(Next)", "P == ENABLED <<Send(2)>>_vars \\/ TRUE\n-- INVARIANT P"),
        ("WF_vars(Next)", "P == ENABLED (<<Send(2)>>_vars /\\ y' = y) \\/ TRUE\n-- INVARIANT P"),
    ],
)
def test_an_action_must_give_each_variable_of_its_subscript_a_value(fairness, claim, tmp_path):
    text = f"{_TWO}Spec == Init /\\ [][Next]_vars /\\ {fairness}\n{claim} SPECIFICATION Spec"
    error = error_of(checked(tmp_path, text))
    assert error.message.startswith("`Send` gives `y` no value") and error.place.line == 7


def test_an_action_of_an_instance_must_give_each_of_its_variables_a_value(tmp_path):
    text = f"{_TWO}I == INSTANCE M WITH a <- x, b <- y\nSpec == Init /\\ [][Next]_vars /\\ WF_vars(Next)\nP == I!Fair\n"
    text += "-- SPECIFICATION Spec PROPERTY P\n++ M\nVARIABLES a, b\nGo == a = 0 /\\ a' = 1\nFair == WF_<<a, b>>(Go)\n"
    assert error_of(checked(tmp_path, text)).message.startswith("`Go` gives `b` no value")


@pytest.mark.parametrize("fairness", ["WF_x(Send(1))", "WF_vars(Send(7))", "WF_vars(Send(1) /\\ UNCHANGED y)"])
def test_a_variable_may_be_left_out_where_tlc_does_not_need_it(fairness, tmp_path):
    text = f"{_TWO}Spec == Init /\\ [][Next]_vars /\\ {fairness}\nP == <>(x >= 0) /\\ (ENABLED Send(1) ~> x = 2)\n"
    verdict = checked(tmp_path, text + "-- SPECIFICATION Spec PROPERTY P")
    assert not any(each.is_error for each in verdict.properties)
    assert verdict.properties[0].status is (Status.VIOLATED if "7" in fairness else Status.HOLDS)


@pytest.mark.parametrize(
    ("fair", "claim"),
    [
        ("Step", "<>(x = 1)"),
        ("Next", "WF_<<x, y>>(Step)"),
        ("Next", "WF_<<x, y>>(Step) => <>(x = 1)"),
        ("Next", r"[](\A i \in 1..2 : Can(i))"),
        ("Next", r"[](CanNow(Next) \/ CanNow(Step))"),
    ],
)
@pytest.mark.parametrize(("last", "warns"), [("", True), (" /\\ UNCHANGED y", False)])
def test_a_translation_warns_of_an_omission_beyond_its_samples(fair, claim, last, warns, tmp_path):
    text = f"""VARIABLES x, y
Step == IF x < 5000 THEN x' = x + 1 /\\ y' = y ELSE x' = 0{last}
Next == x' = (x + 1) % 5001 /\\ y' = y
Spec == x = 0 /\\ y = 0 /\\ [][Next]_<<x, y>> /\\ WF_<<x, y>>({fair})
Can(i) == i > 0 /\\ ENABLED <<Step>>_<<x, y>>
Able(A) == ENABLED <<A>>_<<x, y>>
CanNow(B) == Able(y = 0 /\\ B)
Low == x <= 5000
P == {claim}
-- SPECIFICATION Spec PROPERTY P CONSTRAINT Low"""
    warnings = Import(Request(written(tmp_path, text))).warnings
    messages = [each.message for each in warnings if "weaker fairness" not in each.message]
    assert messages == ["`Step` may give `y` no value, on which TLC stops"] * warns


@pytest.mark.parametrize(
    "relation",
    [
        r"Wait \/ Send(1)",
        r"\E k \in 0..2 : (k = 0 /\ Wait) \/ Pass(k)",
        r"x < 5 /\ (Wait \/ Send(1))",
        "\\/ Wait\n         \\/ LET Go == Send(1) IN Go",
    ],
)
def test_a_variable_without_a_value_names_its_action(relation, tmp_path):
    text = f"{_TWO}Pass(k) == k > 0 /\\ Send(k)\nSteps == {relation}\nSpec == Init /\\ [][Steps]_vars\n"
    error = error_of(checked(tmp_path, text + "-- SPECIFICATION Spec"))
    name, line = ("Pass", 9) if "Pass" in relation else ("Send", 7)
    assert (error.message, error.place.line) == (f"`{name}` gives `y` no value", line)


@pytest.mark.parametrize(
    ("assumption", "message"),
    [
        (r"\A s \in SUBSET (1..20) : Cardinality(s) < 3", "assumption is false"),
        (r'TLCGet("config").worker = 1 /\ N > 1', "assumption is false"),
        ("M > 1", "`M` is not defined"),
        (r"N = 1 \/ M > 1", "`M` is not defined"),
        ("Large", "`Limt` is not defined"),
        ("Named == Twice(N, N) > 1", "does not take 2 arguments"),
    ],
)
def test_a_wrong_assumption_is_an_error(assumption, message, tmp_path):
    text = f"CONSTANT N\nLarge == N > Limt\nTwice(a) == 2 * a\nASSUME {assumption}\n{_COUNTER}-- CONSTANT N = 1"
    with pytest.raises(Refusal, match=message):
        checked(tmp_path, text)
    with pytest.raises(Refusal, match=message):
        Import(Request(written(tmp_path, text), purpose=ForProof()))


def test_an_assumption_with_a_missing_operator_of_the_library_leaves_the_result_unknown(tmp_path):
    module = ModuleInstance(Request(written(tmp_path, f"ASSUME JavaTime > 0\n{_COUNTER}")))
    assert "cannot be evaluated" in result_of(module.check(Options(threads=1)).verdict)
    assert [each.code for each in module.warnings] == ["Q1109"]


@pytest.mark.parametrize("lacks_compiler", [False, True])
def test_a_false_assertion_is_called_that(lacks_compiler, tmp_path, monkeypatch):
    if lacks_compiler:
        remove_compiler(monkeypatch)
    path = written(tmp_path, _COUNTER.replace("x < 3", 'Assert(x < 2, "too high")'))
    verdict = ModuleInstance(Request(path)).check(Options(threads=1)).verdict
    assert answer(verdict)[0] == "violated: failed assertion after 2 steps"


@pytest.mark.parametrize(
    "formula",
    [r"[](x < 2) /\ [][x' # 2]_x", r"[][x' # 2]_x /\ [](x < 2)", r"\A i \in {2} : [](x < i) /\ [][x' # 2]_x"],
)
def test_each_part_of_a_property_shows_its_own_clause(formula, tmp_path):
    verdict = checked(tmp_path, f"{_COUNTER}P == {formula}\n-- PROPERTY P")
    clauses = {each.name: each.clauses[0].text for each in verdict.violations}
    assert clauses["P_step"] == "[][x' # 2]_x" and clauses["P_invariant"].startswith("[](x < ")


@pytest.mark.parametrize(
    ("formula", "section"),
    [
        ("[](First(x < 2, <>(x = 5)))", "PROPERTY"),
        ("[](Second([]TRUE, x < 2))", "PROPERTY"),
        ("First(x < 2, <>(x = 5))", "INVARIANT"),
        (r"\A i \in {2} : [](First(x < i, x = 1 ~> x = 2))", "PROPERTY"),
    ],
)
def test_an_argument_that_is_not_used_can_be_temporal(formula, section, tmp_path):
    text = f"{_COUNTER}First(a, b) == a\nSecond(a, b) == First(b, a)\nP == {formula}\n-- {section} P"
    assert [len(each.trace.steps) for each in checked(tmp_path, text).violations] == [2]


def test_the_premise_of_a_violated_invariant_is_not_called_vacuous(tmp_path):
    text = f"{_COUNTER}Inv == x = 0 => x = 1\nIdle == x = 7 => x = 1\n-- INVARIANT Inv Idle"
    assert [each.text for each in checked(tmp_path, text).census.vacuous] == ["x = 7 => x = 1"]


@pytest.mark.parametrize("section", ["CONSTRAINT Bound", "ACTION_CONSTRAINT After"])
def test_the_run_to_an_undefined_constraint_ends_where_it_is_undefined(section, tmp_path):
    verdict = checked(tmp_path, f"{_COUNTER}Bound == 6 \\div (2 - x) > 0\nAfter == Bound'\n-- {section}")
    assert len(error_of(verdict).trace.steps) == 2


def test_a_property_needs_no_form_that_a_spec_has(tmp_path):
    text = f"{_COUNTER}P == ~(x = 1 ~> x = 0)\n-- PROPERTY P\n"
    with pytest.raises(Refusal, match="would not have TLC's value"):
        checked(tmp_path, text + 'Idle == TLCGet("queue") = 0\n-- CONSTRAINT Idle')
    module = ModuleInstance(Request(written(tmp_path, text)))
    assert result_of(module.check(Options(threads=1)).verdict) == "violated"
    assert result_of(module.sample(1, Options(threads=1))) == "violated"


@pytest.mark.parametrize(
    "setting", ["vars <- MoreVars", "Init <- MoreInit", "Next <- MoreNext", "Spec <- MoreSpec", "Inv <- MoreInv"]
)
def test_a_setting_that_contains_itself_exceeds_a_limit(setting, tmp_path):
    text = f"""{_COUNTER}vars == <<x>>
Spec == Init /\\ [][Next]_vars
Inv == x < 9
MoreVars == <<vars, x>>
MoreInit == Init /\\ TRUE
MoreNext == Next \\/ FALSE
MoreSpec == Spec /\\ WF_x(Next)
MoreInv == Inv /\\ TRUE
-- SPECIFICATION Spec INVARIANT Inv CONSTANT {setting}"""
    path = written(tmp_path, text)
    if setting.startswith(("vars", "Spec")):
        with pytest.raises(SpecError) as refusal:
            assert not ModuleInstance(Request(path)).warnings
        assert refusal.value.diagnostics[0].code == "Q1106"
    else:  # only the search meets the limit
        verdict = ModuleInstance(Request(path)).check(Options(threads=1)).verdict
        assert verdict.outcome is Outcome.UNKNOWN and "this recursion is too deep" in verdict.reason


@pytest.mark.parametrize(
    ("formula", "section", "is_depth"),
    [
        ("Level < 4", "CONSTRAINT", True),
        (r"x < 50 /\ 3 >= Level", "CONSTRAINT", True),
        (r"Level \in 1..3", "CONSTRAINT", True),
        ("~(Level - 1 > 2)", "CONSTRAINT", True),
        ("IF Level < 4 THEN TRUE ELSE FALSE", "CONSTRAINT", True),
        ("Level' < 4", "ACTION_CONSTRAINT", True),
        (r"Level \in 1..3 \/ Level = 5", "CONSTRAINT", False),
        ("Level # 4", "CONSTRAINT", False),
        (r'Print(TLCGet("stats"), Level + 1) \in 1..4', "CONSTRAINT", False),
        ("0 - Level > -4", "CONSTRAINT", False),
        (r"Level < 4 /\ x < Level + 9", "CONSTRAINT", False),
        ("Level < 4", "INVARIANT Shallow CONSTRAINT", False),
    ],
)
def test_an_upper_bound_on_the_level_is_a_depth(formula, section, is_depth, tmp_path):
    text = f"""VARIABLE x
Level == TLCGet("level")
Init == x = 0
Next == x' = x + 1 \\/ x' = x + 2
Shallow == Level < 9
Short == {formula}
-- {section} Short"""
    verdict = checked(tmp_path, text + "\nInv == x < 99\n-- INVARIANT Inv")
    assert (verdict.census.states, bool(verdict.view)) == (5, not is_depth)
    assert ("depth 2, within the depth that `Short` allows" in answer(verdict)[0]) == is_depth


@pytest.mark.parametrize(("deadlock", "limit"), [("FALSE", "Next"), ("TRUE", "")])
def test_a_bound_on_the_level_within_next_can_hide_a_deadlock(deadlock, limit, tmp_path):
    text = 'VARIABLE x\nInit == x = 0\nNext == TLCGet("level") < 9 /\\ x\' = 1 - x\nInv == x < 2\n'
    verdict = checked(tmp_path, text + f"-- INVARIANT Inv CHECK_DEADLOCK {deadlock}")
    assert (verdict.depth_limit, [each.kind for each in verdict.violations]) == (limit, [] if limit else ["deadlock"])


def test_a_run_with_a_deep_recursion_is_repeated(tmp_path):
    text = f"total[n \\in Nat] == IF n = 0 THEN 0 ELSE 1 + total[n - 1]\n{_COUNTER}Inv == total[1500 + x] < 1503"
    assert result_of(direct_verdict_of(written(tmp_path, text + "\n-- INVARIANT Inv"))) == "violated"


# --- random mistakes --------------------------------------------------------------------------------


def module_with_mistakes(seed):
    """Return a text whose branches may leave out `y`, and whose `ASSUME` may be wrong, and whether TLC stops on it."""
    chance = Random(seed)
    actions = {
        name: [(chance.randrange(4), chance.randrange(4), chance.random() < 0.8) for _ in range(chance.randint(1, 3))]
        for name in "ABC"
    }
    assumption = chance.choice(["N = 1"] * 10 + ["N = 2", "M = 1", r"N = 1 \/ M = 1", r"\A i \in 1..N : i > 1"])
    observed, subscript = chance.choice(["A", "B", r"A \/ C", r"C \/ B"]), chance.choice(["vars"] * 3 + ["x"])
    condition, enabled = f"{chance.choice('WS')}F_{subscript}({observed})", f"ENABLED <<{observed}>>_{subscript}"
    fairness, claim = chance.choice(
        [
            (condition, "P == <>(x = 3)\n-- PROPERTY P"),
            (f"WF_vars(Next) /\\ {condition}", "P == x = 1 ~> x = 0\n-- PROPERTY P"),
            ("WF_vars(Next)", f"P == {condition}\n-- PROPERTY P"),
            ("WF_vars(Next)", f"P == {enabled} \\/ TRUE\n-- INVARIANT P"),
        ]
    )
    definitions = "".join(
        f"{name} == "
        + " \\/ ".join(f"(x = {a} /\\ x' = {b}" + " /\\ y' = y" * keeps + ")" for a, b, keeps in edges)
        + "\n"
        for name, edges in actions.items()
    )
    text = f"""CONSTANT N
ASSUME {assumption}
VARIABLES x, y
vars == <<x, y>>
{definitions}Next == (A \\/ B \\/ C) /\\ y' = y
Spec == x = 0 /\\ y = 0 /\\ [][Next]_vars /\\ {fairness}
{claim} SPECIFICATION Spec CONSTANT N = 1"""
    reachable = [0]
    for state in reachable:  # the list grows
        reachable += {b for edges in actions.values() for a, b, _ in edges if a == state} - {*reachable}
    tried = [edge for name in re.findall("[ABC]", observed) for edge in actions[name]]
    first_outcomes = [
        next((keeps for a, b, keeps in tried if a == x and (a != b or not keeps)), True) for x in reachable
    ]
    return text, assumption != "N = 1" or (subscript == "vars" and not all(first_outcomes))


def outcome_of(path):
    try:
        verdict = ModuleInstance(Request(path)).check(Options(threads=1)).verdict
    except Refusal:
        return "error"
    return "holds" if (result := result_of(verdict)).isdigit() else result


@pytest.mark.costly
@pytest.mark.parametrize("first", range(0, 600 if THOROUGH else 60, 60))
def test_a_random_module_is_an_error_exactly_if_it_has_a_mistake(first, tmp_path):
    outcomes = set()
    for seed in range(first, first + 60):
        text, has_mistake = module_with_mistakes(seed)
        outcomes.add(outcome := outcome_of(written(tmp_path, text)))
        assert (outcome == "error") == has_mistake, text
    assert outcomes == {"error", "holds", "violated"}


@pytest.mark.costly(per_commit=11)
@pytest.mark.slow
@pytest.mark.parametrize("seed", range(60))
def test_tlc_has_the_same_outcome_for_a_random_mistake(seed, oracle, tmp_path):
    path = written(tmp_path, module_with_mistakes(seed)[0])
    theirs = oracle.tlc(path, lambda output: "error" if "Unknown operator" in output else outcome(output))
    assert outcome_of(path) == ("holds" if theirs.isdigit() else theirs)
