"""Liveness properties of instances: fairness, assumptions, bounds, and the runs that violate them."""

from random import Random
from typing import Literal

import pytest
from quorate.check.engines import engine
from quorate.language.load import load_source
from quorate.native.fair_runs import NativeRuns, native_runs
from quorate.report.results import PLAIN
from quorate.report.text.exploration import render_result
from quorate.search.check import check
from quorate.search.interpreted.reference import reference_runs
from quorate.search.liveness.check import LivenessResults, check_liveness
from quorate.search.liveness.fair_steps import FairSteps
from quorate.search.options import Options
from quorate.source import Source
from quorate.support.budget import Budget
from quorate.verdict import Assurance, Outcome, PropertyResult, Status, Verdict

from tests.catalogue import one_in
from tests.edits import replaced
from tests.pages import read
from tests.search.exploring import first, result, spec_of, verdict_of
from tests.search.random_liveness import random_spec, symmetric_spec

LOCK = """
sort Process
enum Phase = outside, waiting, inside
state phase: Map[Process, Phase] = [p in Process -> outside]
action ask(p in Process)
    require phase[p] == outside
    phase[p] := waiting
action enter(p in Process)
    strongly fair
    require phase[p] == waiting and forall q in Process: phase[q] != inside
    phase[p] := inside
action leave(p in Process)
    fair
    require phase[p] == inside
    phase[p] := outside
liveness EachEnters
    forall p in Process: phase[p] == waiting leads to phase[p] == inside
instance two
    Process = 2
"""

COUNTER = """
order Number from zero
state n: Number = zero
state done: Bool = false
action count
    fair
    require not done
    n := n.next
liveness Ends
    eventually done
instance small
    Number = 4
    allow deadlock
"""


def liveness(verdict: Verdict) -> PropertyResult:
    (found,) = (p for p in verdict.properties if p.kind == "liveness")
    return found


def loop(found: PropertyResult) -> tuple[int, int]:
    """Return the number of steps before the loop, and in it."""
    assert found.status is Status.VIOLATED and found.trace is not None and found.trace.loop_from is not None
    return found.trace.loop_from, len(found.trace.steps) - found.trace.loop_from


def test_the_advice_about_fairness_repairs_the_spec() -> None:
    unfair = replaced(LOCK, ("    fair\n    require phase[p] == inside", "    require phase[p] == inside"))
    assert liveness(verdict_of(unfair + "fair leave\n")).status is Status.HOLDS
    assert "weaken the condition after" in liveness(verdict_of(unfair + "fair leave where false\n")).message


def test_a_run_can_stop_where_no_enabled_step_is_fair() -> None:
    verdict = verdict_of(replaced(LOCK, ("    fair\n    require phase[p] == inside", "    require phase[p] == inside")))
    found = liveness(verdict)
    assert loop(found) == (3, 0)
    assert found.message == (
        "`leave(p1)` is enabled in the last state, but not fair; "
        "only if the real system always takes it in the end, without an outside request or a fault, "
        "add the line `fair leave` at the end of the spec"
    )
    text = render_result(found, verdict, PLAIN)
    assert "EachEnters is violated if the run stops after 3 steps" in text and "with p = p0" in text


def test_a_violation_can_be_expected() -> None:
    text = replaced(LOCK, ("strongly fair", "fair"))
    assert verdict_of(f"{text}    expect violated EachEnters").outcome is Outcome.PASSED
    assert verdict_of(f"{text}    expect violated EachEnters after 4 steps").outcome is Outcome.PASSED
    assert verdict_of(f"{LOCK}    expect violated EachEnters").outcome is Outcome.VIOLATED


def test_a_step_beyond_a_bound_is_enabled_but_never_taken() -> None:
    """A run that stops only because the instance ends is no violation, but it is not checked either."""
    assert liveness(verdict_of(COUNTER)).status is Status.VIOLATED  # the count goes on forever
    verdict = verdict_of(replaced(COUNTER, ("eventually done", "eventually size({k in Number | k < n}) == 40")))
    assert liveness(verdict).message.startswith("each fair run goes beyond the bounds of the instance: the end of")
    assert liveness(verdict).status is Status.UNKNOWN and verdict.outcome is Outcome.UNKNOWN
    assert loop(liveness(verdict_of(replaced(COUNTER, ("    fair\n", ""))))) == (0, 0)
    ending = replaced(
        COUNTER, ("    n := n.next", "    if n == zero\n        n := n.next\n    else\n        done := true")
    )
    assert liveness(verdict_of(ending)).status is Status.HOLDS


def test_a_bound_can_disable_a_step_before_its_parameters_are_chosen() -> None:
    text = """
        order Number from zero
        state n: Number = zero
        action count(k in {n.next})
            fair
            n := k
        liveness Ends
            eventually false
        instance one
            Number = 2
        """
    trace = liveness(verdict_of(text)).trace
    assert trace is not None and trace.loop_from is None and trace.repeats is not None  # it does not stop at the end


def test_vacuous_properties_are_reported() -> None:
    found = verdict_of(
        replaced(
            LOCK,
            (
                "liveness EachEnters\n",
                "liveness EachEnters\n    assuming no leave\n    assuming exists p in Process: phase[p] == inside\n",
            ),
        )
    )
    assert liveness(found).message == "no fair run satisfies the assumptions" and found.outcome is Outcome.UNKNOWN
    found = verdict_of(
        replaced(LOCK, ("phase[p] == waiting leads", "phase[p] == waiting and phase[p] == inside leads"))
    )
    assert [clause.text[-37:] for clause in found.census.vacuous] == ["== inside leads to phase[p] == inside"]


def test_a_search_that_was_cut_short_decides_nothing() -> None:
    for options in ({"depth": 1}, {"budget": Budget(0)}):
        verdict = verdict_of(LOCK, **options)
        assert liveness(verdict).status is Status.UNKNOWN and verdict.outcome is not Outcome.PASSED


def test_an_undefined_formula_is_an_error_in_the_spec() -> None:
    text = """
        order Number from zero
        state n: Number = zero
        action count
            fair
            n := n.next
        liveness Ends
            always eventually n.next != zero
        instance two
            Number = 2
        """
    verdict = verdict_of(text)
    assert liveness(verdict).status is Status.UNKNOWN and verdict.assurance is Assurance.VIOLATED
    assert [(p.name, p.code) for p in verdict.failures] == [("Undefined", "Q0607")]


def test_each_value_of_a_constant_is_checked() -> None:
    text = """
        sort Process
        constant lazy: Process
        state woken: Set[Process] = {}
        action wake(p in Process)
            fair where p != lazy
            woken := woken union {p}
        liveness AllWake
            forall p in Process: eventually p in woken
        liveness OthersWake
            forall p in Process where p != lazy: eventually p in woken
        instance three
            Process = 3
        """
    verdict = verdict_of(text, stop_at_first=False, deadlock=False)
    assert result(verdict, "OthersWake").status is Status.HOLDS
    found = result(verdict, "AllWake")
    assert loop(found)[1] == 0 and found.trace is not None
    assert found.trace.constants[0][1] == found.clauses[0].witnesses[0][1]


@pytest.mark.parametrize("only", ["EachEnters", "OneInside"])
def test_an_instance_can_select_its_properties(only: str) -> None:
    spec = spec_of(
        replaced(LOCK, ("instance two", "invariant OneInside\n    true\ninstance two")) + f"    check {only}\n"
    )
    verdict = check(spec, spec.instances[0], Options())
    assert [p.name for p in verdict.properties] == [only] and verdict.outcome is Outcome.PASSED


# --- compiled code ----------------------------------------------------------------------------------


def answers(found: LivenessResults) -> list[object]:
    """Return each answer, with the length of the path to the loop, and whether the run stops."""
    traces = [
        (p.trace.loop_from, len(p.trace.steps) == p.trace.loop_from) if p.trace else None for p in found.properties
    ]
    names = [(p.name, p.status, "" if p.trace else p.message) for p in found.properties]
    return [*zip(names, traces, strict=True), found.vacuous]


@pytest.mark.costly
@pytest.mark.parametrize("seed", range(20))
@pytest.mark.slow
def test_compiled_code_agrees_with_the_reference(seed: int) -> None:
    spec = load_source(Source("random.spec", random_spec(Random(seed)))).spec
    reference = check_liveness(spec, first(spec), lambda steps, _: reference_runs(steps, Options()))
    options = Options(threads=1 + seed % 2)
    native = check_liveness(spec, first(spec), lambda steps, _: native_runs(steps.interpreter, options))
    assert answers(native) == answers(reference)


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("seed", one_in(6, range(6)))
def test_symmetry_reduction_agrees_with_the_reference(seed: int) -> None:
    spec = load_source(Source("random.spec", symmetric_spec(Random(seed)))).spec
    reference = check_liveness(spec, first(spec), lambda steps, _: reference_runs(steps, Options()))
    reduced = check_liveness(spec, first(spec), lambda steps, _: native_runs(steps.interpreter, Options()))
    assert answers(reduced) == answers(reference)


@pytest.mark.slow
@pytest.mark.parametrize(("fairness", "status"), [("strongly fair", Status.HOLDS), ("fair", Status.VIOLATED)])
def test_symmetry_reduction_follows_the_process_that_waits(fairness: str, status: Status) -> None:
    """Some process always enters, and in canonical states it has the name of one that has waited."""
    spec, stored = spec_of(replaced(LOCK, ("strongly fair", fairness), ("Process = 2", "Process = 16"))), []

    def runs_of(steps: FairSteps, _: int | None) -> NativeRuns:
        runs = native_runs(steps.interpreter, Options())
        stored.append(runs.search.counts().states)
        return runs

    assert [p.status for p in check_liveness(spec, first(spec), runs_of).properties] == [status]
    assert stored == [3 * 16 + 2 * 15]  # the phase of one process, and how many others wait, if none or one is inside


def test_what_compiled_code_does_not_support_is_left_to_the_interpreter() -> None:
    text = f"""{LOCK}
quorum Majority of Process
liveness SomeoneIsOutside
    forall m in Majority: always eventually exists p in m: phase[p] != inside
"""
    verdict = verdict_of(text, engine=engine("plain"), stop_at_first=False)
    assert verdict.outcome is Outcome.PASSED
    assert "liveness was checked by the interpreter" in verdict.notes[0]


# --- the properties of example specs ----------------------------------------------------------------


def extended(name: str, text: str, engine_name: Literal["interpreter", "plain"]) -> PropertyResult:
    """Return the answer for a spec that extends one of the repository."""
    spec = load_source(Source(f"{name}_liveness.spec", f"spec Liveness extends {name}\n{text}"), read=read).spec
    return liveness(check(spec, spec.instances[-1], Options(stop_at_first=False), engine=engine(engine_name)))


TICKET_LOCK = """
fair enter
fair leave
liveness EveryoneEnters
    forall p in Process: phase[p] == waiting leads to phase[p] == inside
instance live
    Process = 3
    Number = 5
    check EveryoneEnters
"""

PETERSON = """
fair climb(p) where level[p] > 0
fair announce
fair look
fair pass
fair leave
liveness EveryoneEnters
    forall p in 1..N: level[p] > 0 leads to phase[p] == critical
instance live
    N = 3
    check EveryoneEnters
"""


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize("engine_name", ["interpreter", "plain"])
def test_locks_are_free_from_starvation(engine_name: Literal["interpreter", "plain"]) -> None:
    assert extended("ticket_lock", TICKET_LOCK, engine_name).status is Status.HOLDS
    assert extended("peterson", PETERSON, engine_name).status is Status.HOLDS


@pytest.mark.parametrize("line", ["fair enter", "fair leave"])
def test_a_ticket_lock_needs_each_fair_step(line: str) -> None:
    found = extended("ticket_lock", replaced(TICKET_LOCK, (line, "")), "interpreter")
    assert found.trace is not None and loop(found)[1] == 0
    assert f"`{line.split()[1]}(" in found.message


@pytest.mark.parametrize("engine_name", ["interpreter", "plain"])
@pytest.mark.slow
def test_a_process_starves_in_the_filter_lock_if_another_stops_climbing(
    engine_name: Literal["interpreter", "plain"],
) -> None:
    lazy = replaced(PETERSON, ("fair climb(p) where level[p] > 0\n", ""))
    assert loop(extended("peterson", lazy, engine_name)) == (5, 0)
