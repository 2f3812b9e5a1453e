"""Verdicts of exploration: the status of properties, the scope, expectations, vacuity, and checks of engines."""

from dataclasses import replace
from typing import Any, Literal

import pytest
from quorate.check.engines import engine
from quorate.interpret.replay import NotARun
from quorate.search.answer import DEADLOCK, ERROR, Answer, End, SearchFinding
from quorate.search.capabilities import Preserves
from quorate.search.check import check
from quorate.search.engine import Engine
from quorate.search.interpreted.reference import explore
from quorate.search.options import Options
from quorate.search.problem import Problem
from quorate.source import SpecError
from quorate.verdict import Assurance, Outcome, Status, Verdict

from tests.edits import replaced
from tests.search.exploring import codes_of, first, result, spec_of, verdict_of

COUNTER = """
state x: 0..5 = 0
action up
    require x < 5
    x := x + 1
action reset
    require x == 5
    x := 0
"""


def statuses(verdict: Verdict) -> dict[str, Status]:
    return {p.name: p.status for p in verdict.properties}


def test_complete_search_decides_all_properties() -> None:
    verdict = verdict_of(
        COUNTER
        + """
invariant Small
    x <= 5
invariant Tiny
    x < 9
step Moves
    x != old(x)
reachable Top
    x == 5
reachable Beyond
    x > 5
instance i
    expect states 6
    expect unreachable Beyond
"""
    )
    assert statuses(verdict) == {
        "Small": Status.HOLDS,
        "Tiny": Status.HOLDS,
        "Moves": Status.HOLDS,
        "Top": Status.REACHED,
        "Beyond": Status.UNREACHED,
        "Deadlock": Status.HOLDS,
    }
    assert verdict.assurance is Assurance.EXHAUSTIVE
    assert [e.met for e in verdict.expectations] == [True, True]
    assert verdict.failures == ()
    census = verdict.census
    assert (census.states, census.transitions, census.depth, census.frontier) == (6, 6, 5, 0)
    assert [(a.name, a.taken, a.discovered) for a in census.actions] == [("up", 5, 5), ("reset", 1, 0)]
    top = result(verdict, "Top").trace
    assert top is not None and len(top.steps) == 5


def test_violation_ends_the_search_and_leaves_the_rest_unknown() -> None:
    verdict = verdict_of(COUNTER + "invariant Low\n    x < 3\ninvariant Small\n    x <= 5\nreachable Top\n    x == 5\n")
    assert statuses(verdict) == {
        "Low": Status.VIOLATED,
        "Small": Status.UNKNOWN,
        "Top": Status.UNKNOWN,
        "Deadlock": Status.UNKNOWN,
    }
    assert verdict.assurance is Assurance.VIOLATED
    trace = result(verdict, "Low").trace
    assert trace is not None
    assert [state[0] for state in trace.states] == [0, 1, 2, 3]
    assert verdict.census.frontier == 1


def test_step_property_can_refer_to_the_previous_state() -> None:
    verdict = verdict_of(COUNTER + "step Grows\n    old(x) <= x\n")
    broken = result(verdict, "Grows")
    assert broken.status is Status.VIOLATED
    assert broken.trace is not None
    assert [state[0] for state in broken.trace.states] == [0, 1, 2, 3, 4, 5, 0]
    assert broken.trace.steps[-1].action == "reset"


# --- deadlock ---------------------------------------------------------------------------------------

STUCK = "state x: 0..2 = 0\naction up\n    require x < 2\n    x := x + 1\ninvariant I\n    x <= 2\n"


def test_deadlock_is_reported_unless_allowed() -> None:
    verdict = verdict_of(STUCK)
    assert result(verdict, "Deadlock").status is Status.VIOLATED
    assert statuses(verdict_of(STUCK + "terminal\n    x == 2\n"))["Deadlock"] is Status.HOLDS
    assert statuses(verdict_of(STUCK + "terminal\n    x == 1\n"))["Deadlock"] is Status.VIOLATED
    for allowed in ("allow deadlock", "check I"):
        assert statuses(verdict_of(STUCK + f"instance i\n    {allowed}\n")) == {"I": Status.HOLDS}
    assert statuses(verdict_of(STUCK, deadlock=False)) == {"I": Status.HOLDS}
    assert statuses(verdict_of(STUCK + "instance i\n    check Deadlock\n")) == {"Deadlock": Status.VIOLATED}


def test_end_of_an_order_is_not_a_deadlock() -> None:
    text = "order T\nstate t: T = any\naction tick\n    t := t.next\ninstance i\n    T = 3\n"
    verdict = verdict_of(text)
    assert statuses(verdict) == {"Deadlock": Status.HOLDS}
    assert verdict.census.bounds == (("end of T", 1),)


# --- incomplete searches ----------------------------------------------------------------------------


def test_depth_limit_gives_a_bounded_verdict() -> None:
    text = COUNTER + "invariant I\n    x < 5\nreachable R\n    x == 4\n"
    verdict = verdict_of(text, depth=3)
    assert (verdict.assurance, verdict.depth_bound) == (Assurance.BOUNDED, 3)
    assert statuses(verdict)["R"] is Status.UNKNOWN
    assert verdict.census.states == 4
    assert verdict_of(text, depth=5).assurance is Assurance.VIOLATED
    assert verdict_of(COUNTER, depth=6).assurance is Assurance.EXHAUSTIVE


def answering(end: End) -> Engine:
    """An engine that completes the search, but reports that it was stopped."""

    def engine(problem: Problem, options: Options, progress: Any) -> Answer:
        answer = explore(problem, options)
        return Answer(end, *(getattr(answer, name) for name in list(answer.__dataclass_fields__)[1:10]))

    return Engine("test", engine, Preserves.EVERYTHING)


@pytest.mark.parametrize("end", [End.TIME, End.MEMORY, End.INTERRUPTED])
def test_incomplete_search_is_inconclusive(end: End) -> None:
    verdict = verdict_of(
        COUNTER + "invariant I\n    x <= 5\nreachable R\n    x > 5\ninstance i\n    expect states 6\n",
        engine=answering(end),
    )
    assert verdict.assurance is Assurance.INCONCLUSIVE
    assert verdict.reason
    assert set(statuses(verdict).values()) == {Status.UNKNOWN}
    assert [e.met for e in verdict.expectations] == [None]
    assert verdict.engine == "test"


def test_too_many_states_fail_the_expectation_even_if_incomplete() -> None:
    verdict = verdict_of(COUNTER + "instance i\n    expect states 5\n", engine=answering(End.TIME))
    assert [e.met for e in verdict.expectations] == [False]


# --- undefined operations ---------------------------------------------------------------------------


def test_undefined_operation_has_a_trace() -> None:
    verdict = verdict_of(
        COUNTER
        + "state last: 0..5? = none\naction take\n    require x == 2\n    x := the last\ninvariant I\n    x <= 5\n"
    )
    broken = result(verdict, "Undefined")
    assert (broken.kind, broken.status, broken.code) == ("undefined", Status.VIOLATED, "Q0601")
    assert broken.message.endswith(" (in `take`)")
    assert broken.trace is not None and len(broken.trace.steps) == 2
    assert broken.place is not None and broken.place.text.strip() == "x := the last"
    assert statuses(verdict)["I"] is Status.UNKNOWN


def test_out_of_range_value_is_a_range_violation() -> None:
    verdict = verdict_of("state x: 0..2 = 0\naction up\n    x := x + 1\n")
    broken = result(verdict, "Range")
    assert (broken.kind, broken.code) == ("range", "Q0609")
    assert broken.trace is not None and len(broken.trace.steps) == 2
    assert "3" in broken.message and "0..2" in broken.message


@pytest.mark.parametrize("kind", ["invariant", "lemma", "reachable", "step", "terminal"])
def test_undefined_operation_in_a_property_is_a_violation(kind: str) -> None:
    guard = "x == 2 and" if kind == "reachable" else "x < 2 or"
    rest = "state o: 0..5? = none\n" + f"{kind} P\n    {guard} (the o) == 0\n"
    verdict = verdict_of(STUCK + rest)
    broken = result(verdict, "Undefined")
    assert broken.code == "Q0601"
    assert broken.trace is not None and len(broken.trace.steps) == 2


def test_no_property_holds_if_an_operation_is_undefined() -> None:
    text = (
        COUNTER
        + "state o: 0..5? = none\naction take\n    x := the o\ninvariant I\n    x <= 5\nreachable R\n    x > 5\n"
    )
    verdict = verdict_of(text, stop_at_first=False)
    assert verdict.census.frontier == 0
    assert statuses(verdict) == {
        "I": Status.UNKNOWN,
        "R": Status.UNKNOWN,
        "Deadlock": Status.UNKNOWN,
        "Undefined": Status.VIOLATED,
    }


@pytest.mark.parametrize(
    ("text", "code"),
    [
        ("state x: 0..2 = 3\naction a\n    skip\n", "Q0609"),
        ("constant c: 0..3\nstate x: 1..c = any\naction a\n    skip\ninstance i\n    c = 0\n", "Q0512"),
        ("sort N\nconstant c: N?\nstate x: N = the c\naction a\n    skip\ninstance i\n    N = 1\n", "Q0601"),
    ],
)
def test_undefined_initial_value_is_an_error(text: str, code: str) -> None:
    assert codes_of(text) == [code]


# --- expectations -----------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("line", "met", "failures"),
    [
        ("expect violated Low", True, []),
        ("expect violated Low after 3 steps", True, []),
        ("expect violated Low after 4 steps", False, ["Low"]),
        ("expect violated Small", None, ["Low"]),
        ("expect unreachable Top", None, ["Low"]),
    ],
)
def test_only_expected_violations_pass(line: str, met: bool | None, failures: list[str]) -> None:
    text = COUNTER + "invariant Low\n    x < 3\ninvariant Small\n    x <= 5\nreachable Top\n    x == 5\n"
    verdict = verdict_of(text + f"instance i\n    {line}\n")
    assert [e.met for e in verdict.expectations] == [met]
    assert [p.name for p in verdict.failures] == failures


def test_missing_expected_violation_fails() -> None:
    verdict = verdict_of(COUNTER + "invariant Small\n    x <= 5\ninstance i\n    expect violated Small\n")
    assert [e.met for e in verdict.expectations] == [False]


def test_search_continues_until_all_expected_violations_are_found() -> None:
    text = COUNTER + "invariant A\n    x < 2\ninvariant B\n    x < 4\ninvariant C\n    x < 5\n"
    lines = "instance i\n    expect violated A after 2 steps\n    expect violated B after 4 steps\n"
    verdict = verdict_of(text + lines)
    assert [e.met for e in verdict.expectations] == [True, True]
    assert [p.name for p in verdict.failures] == ["C"]


def test_deadlock_can_be_expected() -> None:
    verdict = verdict_of(STUCK + "instance i\n    expect violated Deadlock after 2 steps\n")
    assert [e.met for e in verdict.expectations] == [True]
    assert verdict.failures == ()


def test_reached_property_fails_expect_unreachable() -> None:
    verdict = verdict_of(COUNTER + "reachable Top\n    x == 5\ninstance i\n    expect unreachable Top\n")
    assert [e.met for e in verdict.expectations] == [False]


def test_undefined_step_is_shown_with_its_choices() -> None:
    text = "state x: 0..3? = none\naction a(i in 0..1, j in {the x} union {i})\n    require i == 1\n    x := i\n"
    assert result(verdict_of(text), "Undefined").message.endswith(" (in `a` with i = 0)")
    text = "state x: 0..3? = none\naction a(i in 1..2)\n    pick j in 1..2\n    x := i + (the x)\n"
    assert result(verdict_of(text), "Undefined").message.endswith(" (in `a` with i = 1)")


@pytest.mark.compiler
def test_symmetry_reduction_is_reported_with_the_count() -> None:
    text = "sort A\nsort B\nstate a: Set[A] = {}\nstate b: B? = none\naction put(x in A)\n    require x not in a\n"
    text += "    a := a union {x}\naction set(y in B)\n    b := y\ninstance i\n    A = 2\n    B = 3\n"
    for symmetry, sorts, states in ((True, ("A", "B"), 6), (False, (), 16)):
        census = verdict_of(text, engine=engine("plain"), symmetry=symmetry).census
        assert (census.symmetry, census.states) == (sorts, states)


# --- vacuity ----------------------------------------------------------------------------------------


def vacuous(properties: str) -> list[str]:
    return [clause.text for clause in verdict_of(COUNTER + properties).census.vacuous]


@pytest.mark.parametrize(
    ("clause", "found"),
    [
        ("x == 9 => x == 0", ["x == 9 => x == 0"]),
        ("x == 3 => x > 0", []),
        ("forall i in 0..9: x == i => i == 7 => i == 8", ["i == 7 => i == 8"]),
        ("forall i in 0..9: x == i => i == 4 => i < 5", []),
        ("forall i in 0..9 where i == x + 9: i < 99", []),
        ("forall i in 0..9 where i == x + 10: i < 99", ["forall i in 0..9 where i == x + 10: i < 99"]),
        ("x <= 5 and (x > 7 => x == 0)", ["x > 7 => x == 0"]),
        ("claim(3)", []),
        ("claim(8)", ["x == n => n > 0"]),
        ("forall i in 1..3: claim(i)", []),
        ("not (x == 9 => x == 0) or true", []),
    ],
)
def test_vacuous_implications_are_reported(clause: str, found: list[str]) -> None:
    assert vacuous(f"define claim(n in 0..9) = x == n => n > 0\ninvariant I\n    {clause}\n") == found


@pytest.mark.parametrize("clauses", ["o != none and ((the o) == 7 => x == 0)", "o != none\n    (the o) == 7 => x == 0"])
def test_vacuity_check_respects_earlier_guards(clauses: str) -> None:
    lose = "state o: 0..9? = 1\naction drop\n    o := none\n"
    verdict = verdict_of(COUNTER + lose + f"invariant I\n    {clauses}\n", stop_at_first=False)
    assert statuses(verdict) == {"I": Status.VIOLATED, "Deadlock": Status.HOLDS}


def test_vacuity_is_reported_only_after_a_complete_search() -> None:
    text = COUNTER + "invariant I\n    x == 5 => x > 0\n"
    assert verdict_of(text, depth=2).census.vacuous == ()
    assert verdict_of(text + "invariant Low\n    x < 2\n").census.vacuous == ()


def test_unused_actions_have_a_count_of_zero() -> None:
    verdict = verdict_of(COUNTER + "action never\n    require x > 5\n    x := 0\n")
    assert [(a.name, a.taken) for a in verdict.census.actions if a.taken == 0] == [("never", 0)]


# --- replay of runs that engines report -------------------------------------------------------------


def claiming(*found: SearchFinding) -> Engine:
    """An engine that claims to have found something."""

    def engine(problem: Problem, options: Options, progress: Any) -> Answer:
        return Answer(End.FOUND, 1, 0, 0, 0, (0, 0), (0, 0), {}, found)

    return Engine("claims", engine, Preserves.EVERYTHING)


@pytest.mark.parametrize(
    "found",
    [
        SearchFinding(0, ((0, 0), (2, 0))),  # no such step
        SearchFinding(0, ((1, 0), (2, 0), (3, 0))),  # not an initial state
        SearchFinding(0, ((0, 0), (1, 0))),  # the invariant holds
        SearchFinding(DEADLOCK, ((0, 0),)),  # there is a step
        SearchFinding(ERROR, ((0, 0),)),  # no operation is undefined
    ],
)
def test_invalid_run_of_an_engine_is_rejected(found: SearchFinding) -> None:
    spec = spec_of(COUNTER + "invariant Low\n    x < 3\n")
    with pytest.raises(NotARun):
        check(spec, first(spec), engine=claiming(found))


def test_valid_run_of_an_engine_is_accepted() -> None:
    spec = spec_of(COUNTER + "invariant Low\n    x < 3\n")
    run = tuple((i, 0) for i in range(4))
    verdict = check(spec, first(spec), engine=claiming(SearchFinding(0, run)))
    assert statuses(verdict)["Low"] is Status.VIOLATED


# --- expected violations do not end the search ------------------------------------------------------

TWO = COUNTER + "invariant A\n    x != 2\ninvariant B\n    x != 4\n"
ENGINES = ["interpreter", pytest.param("plain", marks=pytest.mark.compiler)]


@pytest.mark.parametrize("name", ENGINES)
def test_expected_violation_does_not_hide_a_later_one(name: Literal["interpreter", "plain"]) -> None:
    """Regression: the search ended with the expected violation of A, and the result was "violated as expected"."""
    verdict = verdict_of(TWO + "instance i\n    expect violated A after 2 steps\n", engine=engine(name))
    assert [e.met for e in verdict.expectations] == [True]
    assert [(p.name, len(p.trace.steps)) for p in verdict.failures if p.trace] == [("B", 4)]
    assert verdict.outcome is Outcome.VIOLATED


@pytest.mark.parametrize("name", ENGINES)
def test_search_ends_when_all_checked_properties_are_found(name: Literal["interpreter", "plain"]) -> None:
    """An instance that demonstrates one bug does not need to explore the rest of a large state space."""
    lines = "instance i\n    check B, Three\n    expect violated B after 4 steps\n"
    verdict = verdict_of(TWO + "reachable Three\n    x == 3\n" + lines, engine=engine(name))
    assert (verdict.assurance, verdict.unchecked) == (Assurance.VIOLATED, ("no errors",))  # left to the follow-up
    assert verdict.census.states == 5
    later = verdict_of(TWO + "reachable Five\n    x == 5\n" + replaced(lines, ("Three", "Five")), engine=engine(name))
    assert statuses(later)["Five"] is Status.REACHED


def test_incomplete_search_after_an_expected_violation_is_inconclusive() -> None:
    """Regression: properties that were undecided after an expected violation counted as success."""
    text = TWO + "instance i\n    expect violated A\n"
    verdict = verdict_of(text, depth=3)
    assert (verdict.assurance, verdict.depth_bound) == (Assurance.BOUNDED, 3)
    cut = replace(verdict, assurance=Assurance.INCONCLUSIVE, cut="time")
    assert cut.outcome is Outcome.BUDGET


def test_the_variable_without_an_initial_value_is_named() -> None:
    text = "constant N: Int\nstate ok: Bool = any\nstate slot: 1..N = any\ninvariant I\n    ok\ninstance i\n    N = 0\n"
    with pytest.raises(SpecError, match="`slot` has no possible initial value"):
        verdict_of(text)


@pytest.mark.parametrize("limit", [2, 9])
def test_an_error_is_not_the_expected_violation_of_a_property_with_its_name(limit) -> None:
    text = f"""
state x: 0..3 = 0
action up
    x := x + 1
invariant Range
    x < {limit}
invariant Other
    x >= 0
instance one
    expect violated Range
"""
    assert [p.kind for p in verdict_of(text).failures] == ["range"]
