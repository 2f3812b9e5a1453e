"""A liveness property holds on all fair runs only if no bound of the instance can hide a violation."""

import json
from unittest.mock import patch

import pytest
from quorate.check.engines import engine
from quorate.report.findings import collect_findings
from quorate.report.formats.github import markdown_summary
from quorate.report.formats.gitlab import gitlab
from quorate.report.formats.json import report_to_json
from quorate.report.formats.junit import junit
from quorate.report.formats.sarif import sarif
from quorate.report.html.page import html
from quorate.report.results import PLAIN, Report, verdict_result
from quorate.report.text.verdicts import answer, report
from quorate.search.liveness.proving import scope
from quorate.search.liveness.proving.abstraction.check import Failure
from quorate.search.liveness.proving.over_approximation import OverApproximation
from quorate.verdict import Outcome, Status

from tests.edits import replaced
from tests.fuzz.case import Case
from tests.fuzz.checks.liveness import larger_bounds_agree
from tests.search.exploring import result, verdict_of


def job(claim: str = "eventually done", more: str = "", bound: str = "") -> str:
    """One step finishes a job. Only afterwards, a clock runs into its bound. A guard reads the clock."""
    return f"""
order Time from zero
state clock: Time = zero
state opened: Time = zero
state done: Bool = false
action finish
    fair
    require not done
    require opened in {{zero, clock}}
    clock := clock.next
    done := true
action tick
    require done
    clock := clock.next
{more}
liveness L
    {claim}
instance small
    Time = 3
    allow deadlock
    {bound}
"""


NO_TICKS = replaced(job("clock == zero leads to done"), ("require done", "require false"))

ALL_RUNS = {
    "a bound after the goal": job(),
    "no step at a bound": NO_TICKS,
    "a limit after the goal": job(more="timeout ring\n    require done\n    clock := zero", bound="timeouts <= 1"),
    "an unused count": job(more="define room = size(Time)\ninvariant Room\n    room > 0"),
}

WITHIN = {
    "a premise after the bound": job("done leads to done"),
    "again and again": job("always eventually done"),
    "forever": job("eventually always done"),
    "always": job("initially true: always done or clock == zero"),
    "a step that is not fair": job(more="action hurry\n    require clock == zero\n    clock := clock.next.next.next"),
    "a limit of 0": job(more="timeout ring\n    clock := clock.next", bound="timeouts <= 0"),
    "a constraint on initial states": job(more="state x: Bool = any", bound="constraint not x"),
    "a choice": job(more="action jump(t in Time)\n    require t < clock\n    clock := t"),
    "a quantifier": job("eventually done or forall t in Time: t <= clock"),
    "a name of the clause": job("forall t in Time: eventually done"),
    "a count": job("eventually done and size(Time) < 9"),
    "a constant": job(more="constant deadline: Time"),
    "an initial value": job(more="state start: Time = any"),
}


def cases(texts):
    return pytest.mark.parametrize(
        ("text", "name"),
        [pytest.param(text, "interpreter", id=about) for about, text in texts.items()]
        + [
            pytest.param(texts[about], "plain", id=f"{about}, native", marks=pytest.mark.slow) for about in [*texts][:6]
        ],
    )


@cases(ALL_RUNS)
def test_a_property_holds_on_all_runs_if_no_bound_stops_a_run_before_its_goal(text: str, name: str) -> None:
    verdict = verdict_of(text, engine(name))
    assert not result(verdict, "L").only_within_bounds and "holds on all fair runs" in report(verdict, PLAIN)


WITHOUT_ABSTRACTION = patch.object(OverApproximation, "abstract_failure", lambda *_: Failure.COARSE)


@pytest.mark.parametrize("about", WITHIN)
def test_the_abstraction_lifts_a_bound_unless_the_spec_sees_it(about: str) -> None:
    is_lifted = about in (*[*WITHIN][:6], "a name of the clause")
    assert result(verdict_of(WITHIN[about]), "L").only_within_bounds != is_lifted


@cases(WITHIN)
@WITHOUT_ABSTRACTION
def test_any_other_property_holds_only_within_the_bounds(text: str, name: str) -> None:
    verdict = verdict_of(text, engine(name))
    assert verdict.outcome is Outcome.PASSED and result(verdict, "L").only_within_bounds
    assert "all fair runs" not in report(verdict, PLAIN)


@pytest.mark.parametrize("about", [*WITHIN][:6])
def test_a_clock_that_nothing_reads_is_no_bound(about: str) -> None:
    found = result(verdict_of(replaced(WITHIN[about], ("    require opened in {zero, clock}\n", ""))), "L")
    assert found.status is Status.HOLDS and not found.only_within_bounds


def test_a_premise_that_is_never_true_within_the_bounds_gets_both_remarks() -> None:
    verdict = verdict_of(
        replaced(job("done and clock == zero leads to false"), ("    require opened in {zero, clock}\n", ""))
    )
    assert result(verdict, "L").message.endswith("because of a bound; only within the bounds of Time")
    rules = {finding.rule for finding in collect_findings(Report((verdict_result(verdict, "a.spec"),)))}
    assert {"vacuous-liveness", "only-within-bounds"} <= rules


def test_the_random_comparison_does_not_excuse_a_bound_that_is_reached(monkeypatch: pytest.MonkeyPatch) -> None:
    stall = "action stall\n    require clock == zero.next.next\n    clock := clock.next\n    done := false"
    text = "spec Stall" + replaced(job("eventually always done", stall), ("require not done", "require clock == zero"))
    assert result(verdict_of(text.removeprefix("spec Stall")), "L").status is Status.VIOLATED
    assert not larger_bounds_agree(Case(text))
    monkeypatch.setattr(scope, "is_stopped_by_bound", lambda *_: False)
    assert larger_bounds_agree(Case(text)).said.startswith("`L` holds on all fair runs")


def test_each_format_shows_the_scope() -> None:
    verdict = verdict_of(WITHIN["a choice"])
    whole, said = Report((verdict_result(verdict, "a.spec"),)), "only within the bounds of Time"
    assert answer(verdict)[0].endswith(f"; L: {said}") and f"liveness  holds {said}" in report(verdict, PLAIN)
    for text in (
        json.dumps(report_to_json(whole)),
        junit(whole),
        sarif(whole),
        gitlab(whole),
        markdown_summary(whole),
        html(whole),
    ):
        assert said in text
    assert [finding.level for finding in collect_findings(whole)] == ["note"]  # so `deny-warnings` passes


@pytest.mark.parametrize("initial", ["start", "first", "start + 0", "rows"])
def test_a_bound_that_excludes_values_of_an_open_constant_is_named(initial):
    text = f"""
type Count = 0..
constant start: 0..3
define first = start
record Row(n: 0..start)
define rows = size({{r in Row | r.n > 0}})
state left: Count = {initial}
action work
    fair
    require left > 0 and left != 3
    left := left - 1
liveness L
    eventually left == 0
instance small
    Count <= 2
    allow deadlock
"""
    assert result(verdict_of(text), "L").status is Status.VIOLATED  # for `start = 3`
    with patch("quorate.search.liveness.check.LargerInstances.find_violation", return_value=None):
        shown = " ".join(report(verdict_of(text), PLAIN).split())
    assert "only within the bounds of Count" in shown
    assert "only within the limit Count <= 2" in shown


@pytest.mark.parametrize(("line", "is_named"), [("1 of Node", True), ("{n1}", False)])
def test_a_constant_that_an_instance_only_narrows_is_open(line, is_named):
    verdict = verdict_of(f"""
sort Node
type Count = 0..
constant slow: Set[Node]
constant boss: Node
state delay: Count = if boss in slow then 5 else 0
state done: Bool = false
action go
    fair
    require delay < 4
    done := true
liveness L
    eventually done
instance small
    Node = 2
    slow = {line}
    boss = n0
    Count <= 3
""")
    assert ("only within the bounds of Count" in " ".join(report(verdict, PLAIN).split())) is is_named
