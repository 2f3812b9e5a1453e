"""Parts of steps, several fairness conditions, `assuming always eventually`, and `old` in liveness."""

import pytest
from quorate.verdict import Status

from tests.prove.proving import verdict as proof_of
from tests.search.exploring import codes_of, result, verdict_of

DIAL = """
state n: 0..2 = 0
action turn
    pick k in 0..2
    n := k
"""


def claiming(lines: str, text: str = DIAL) -> str:
    return f"{text}\nliveness L\n    " + lines.replace("; ", "\n    ") + "\n"


@pytest.mark.parametrize(
    ("fairness", "lines", "holds"),
    [
        ("", "eventually n == old(n)", False),
        ("", "initially true: always n != old(n)", True),
        ("", "initially true: always n > old(n)", False),
        ("", "n == old(n) + 2 leads to n == 2", True),
        ("", "n == old(n) + 2 leads to n > old(n)", True),
        ("", "n == 2 leads to n > old(n)", False),
        ("", "eventually always n > old(n)", False),
        ("", "assuming n < old(n); eventually always n > old(n)", True),
        ("", "assuming n < old(n); eventually always n == 0", False),
        ("", "forall i in 1..5 where i > 9: eventually n == old(n) + i", True),
        ("", "assuming always eventually n == 1; always eventually taken turn", False),
        ("", "assuming forall i in 0..1: always eventually n == i; always eventually taken turn", True),
        ("", "assuming forall i in 0..2 where i < 2: always eventually n == i; eventually n == 2", False),
        ("", "assuming always eventually taken (turn where n == 2); always eventually n == 2", True),
        ("fair turn", "always eventually n > old(n)", True),
        ("fair any (turn where n == 0)", "eventually n != 0", True),
        ("fair any (turn where n == 0)", "always eventually taken turn", False),
        ("fair any (turn where n == 0) or (turn where n > 0)", "always eventually taken turn", True),
        ("fair any (turn where n == 2 and old(n) < 2)", "eventually n == 2", True),
        ("fair any (turn where n == old(n) + 2)\nfair turn", "eventually n == 2", False),
        ("strongly fair any (turn where n == old(n) + 2)", "eventually n == 2", False),
        ("strongly fair any (turn where n == old(n) + 2)\nfair turn", "eventually n == 2", True),
    ],
)
def test_a_line_has_its_documented_meaning(fairness: str, lines: str, holds: bool) -> None:
    found = result(verdict_of(claiming(lines, DIAL + fairness)), "L")
    assert (found.status, found.vacuous) == (Status.HOLDS if holds else Status.VIOLATED, False)


def test_assumptions_that_no_fair_run_satisfies_leave_the_property_unknown() -> None:
    verdict = verdict_of(claiming("assuming n > old(n); assuming always eventually taken turn; eventually false"))
    assert result(verdict, "L").message == "no fair run satisfies the assumptions"
    assert result(verdict, "L").status is Status.UNKNOWN


def test_the_verdict_names_the_assumptions_about_steps() -> None:
    verdict = verdict_of(claiming("assuming n >= 0; assuming always eventually taken turn; eventually true"))
    assert {"L assumes, from some point on: `n >= 0`", "L assumes `always eventually taken turn`"} <= {*verdict.notes}


def test_a_counterexample_satisfies_the_assumptions_with_steps_of_the_spec() -> None:
    lines = "assuming forall i in 0..2: always eventually taken (turn where n == i); eventually false"
    trace = result(verdict_of(claiming(lines)), "L").trace
    assert len({*trace.states[trace.loop_from :]}) == 3 and {step.action for step in trace.steps} == {"turn"}


TERMS = """
order Term from zero
state t: Term = zero
action tick
    t := t.next
instance i
    Term = 3
"""


def test_an_assumption_can_need_a_run_beyond_the_bounds() -> None:
    found = result(verdict_of(claiming("assuming always eventually t > old(t); eventually false", TERMS)), "L")
    assert found.status is Status.VIOLATED and found.trace.repeats.forever


@pytest.mark.parametrize(
    ("text", "code"),
    [
        (DIAL + "fair turn where n > old(n)", "Q0433"),
        (claiming("eventually taken (turn where g)", DIAL + "ghost g: Bool = true"), "Q0404"),
        (claiming("assuming always eventually n == 1; initially true: always n == 0"), "Q0424"),
        (claiming("assuming forall i in 0..n: always eventually n == i; eventually n == 0"), "Q0409"),
    ],
)
def test_a_misplaced_formula_is_an_error(text: str, code: str) -> None:
    assert codes_of(text) == [code]


@pytest.mark.parametrize(
    "lines",
    ["eventually always n > old(n)", "n > old(n) leads to true", "assuming always eventually n == 0; eventually true"],
)
def test_a_proof_steps_aside_for_only_this_property(lines: str) -> None:
    verdict = proof_of(f"spec T{claiming(lines)}proof L\n    decreases {{i in 0..2 | i < n}}\ninvariant I\n    n < 3\n")
    assert "proofs do not support" in result(verdict, "L").message and result(verdict, "I").status is Status.HOLDS


def test_the_advice_does_not_ask_for_a_part_that_the_loop_takes():
    flip = "state n: 0..1 = 0\naction flip\n    fair\n    n := 1 - n\nfair any (flip where n > old(n))\n"
    found = result(verdict_of(claiming("eventually always n == 0", flip)), "L")
    assert found.status is Status.VIOLATED and "strongly" not in found.message
