"""Refinements on instances: steps, initial states, inherited properties, and the explanation of a violation."""

import pytest
from quorate.report.text.exploration import render_result
from quorate.report.text.style import Style
from quorate.source import SpecError
from quorate.verdict import Assurance, Verdict

from tests.edits import replaced
from tests.refinement.pairs import COUNTER, checked, loaded, violated

HALVES = """
    state halves: 0..8 = {start}
    action go
        require halves < {end}
        halves := halves + {by}
    refinement R of abstract
        count = halves / 2
"""


def halves(start: str = "0", end: int = 6, by: int = 1) -> str:
    return HALVES.format(start=start, end=end, by=by)


def explanation(verdict: Verdict) -> list[str]:
    (result,) = (p for p in verdict.violations if p.name == "R")
    return [" ".join(line.split()) for line in render_result(result, verdict, Style()).split("\n\n")[-1].splitlines()]


def test_steps_may_stutter_and_add_no_states() -> None:
    verdict = checked(halves())
    assert (verdict.assurance, verdict.census.states, violated(verdict)) == (Assurance.EXHAUSTIVE, 7, {})
    assert [p.name for p in verdict.properties] == ["R", "R.initially", "R.Small"]


def test_a_violation_shows_the_image_and_the_guard() -> None:
    verdict = checked(halves(end=8))
    assert violated(verdict) == {"R": 8, "R.Small": 8}
    assert explanation(verdict) == [
        "fails: no step of `abstract` changes the image like this concrete.spec:7",
        "count: before = 3, after = 4",
        "fails: `add` requires count < 3 abstract.spec:5",
        "count >= 3: count = 3",
    ]


def test_a_violation_is_reported_if_an_image_that_does_not_decide_it_is_undefined() -> None:
    abstract = "state a: 0..3 = 0\nstate b: 0..3 = 0\naction add\n    require a < 3\n    a := a + 1\n    b := 1\n"
    concrete = """
        state x: 0..3 = 0
        state some: Set[0..3] = {0}
        action jump
            x := 2
            some := {}
        refinement R of abstract
            a = x
            b = max w in some
    """
    assert violated(checked(concrete, abstract))["R"] == 1


def test_two_abstract_steps_at_once_are_a_violation() -> None:
    verdict = checked(halves(end=4, by=4))
    assert violated(verdict) == {"R": 1}
    assert explanation(verdict)[2:] == [
        "fails: `add` gives count another value abstract.spec:6",
        "with count afterwards = 1",
    ]


def test_an_abstract_step_leaves_other_variables_alone() -> None:
    both = "state count: 0..3 = 0\nstate on: Bool = false\naction go\n    count := 1\n    on := true\n"
    verdict = checked(both + "refinement R of abstract", COUNTER + "    state on: Bool = false\n")
    assert explanation(verdict)[-1] == "fails: `add` does not change on abstract.spec:4"


def test_the_closest_choice_is_shown_with_the_domain_that_excludes_it() -> None:
    head = "sort Node\nstate asked: Set[Node] = {}\nstate done: Set[Node] = {}\n"
    finish = "action finish(n in {})\n    done := done union {{n}}\n"
    concrete = head + finish.format("Node") + "refinement R of abstract"
    verdict = checked(concrete, head + finish.format("asked"), "Node = 3")
    assert explanation(verdict)[1:4] == [
        "done: before = {}, after = {n0}",
        "fails: `finish` requires n in asked abstract.spec:5",
        "with n = n0",
    ]


@pytest.mark.parametrize(("start", "wrong"), [("1", False), ("2", True), ("any", True)])
def test_initial_states_must_have_initial_images(start: str, wrong: bool) -> None:
    assert violated(checked(halves(start), instance="check R")).get("R.initially") == (0 if wrong else None)


@pytest.mark.parametrize(("ours", "theirs", "wrong"), [(3, 1, False), (4, 1, True), (4, 2, False)])
def test_both_specs_can_have_initial_conditions(ours: int, theirs: int, wrong: bool) -> None:
    abstract = replaced(COUNTER, ("= 0", "= any")) + f"    initially count <= {theirs}\n"
    verdict = checked(halves("any") + f"    initially halves <= {ours}\n", abstract)
    assert violated(verdict) == ({"R.initially": 0} if wrong else {})


def test_an_image_must_stay_in_range() -> None:
    abstract = "state count: 0..3 = 0\naction add\n    count := count + 1\n"
    assert violated(checked(halves(end=8), abstract)) == {"R": 8}


@pytest.mark.parametrize(("most", "wrong"), [("size(Node)", False), ("size(Node) - 1", True), ("9", True)])
def test_constants_must_satisfy_ranges_and_assumptions(most: str, wrong: bool) -> None:
    abstract = "constant most: 0..5\nassume most >= 2\nstate on: Bool = false\n"
    concrete = f"sort Node\nstate on: Bool = false\nrefinement R of abstract\n    most = {most}"
    assert violated(checked(concrete, abstract, "Node = 2")) == ({"R.initially": 0} if wrong else {})


def test_an_abstract_step_past_the_end_of_an_order_is_disabled() -> None:
    clock = "order Time from zero\nstate now: Time = zero\naction tick\n    now := now.next\n"
    reset = "action reset\n    require forall t in Time: t <= now\n    now := zero\n"
    assert violated(checked(clock + reset + "refinement R of abstract", clock + reset, "Time = 3")) == {}
    assert violated(checked(clock + reset + "refinement R of abstract", clock, "Time = 3")) == {"R": 3}


def test_a_stored_choice_is_not_enumerated() -> None:
    """There are 2^40 maps."""
    head = "state bits: Map[1..40, Bool] = [i in 1..40 -> false]\n"
    abstract = head + "action grow(more in Map[1..40, Bool])\n    require more[1] and not more[4]\n    bits := more\n"
    concrete = head + "action grow\n    pick n in 1..4 where not bits[n]\n    bits := [i in 1..40 -> i <= n]\n"
    verdict = checked(concrete + "refinement R of abstract", abstract)
    assert violated(verdict) == {"R": 1} and "requires more[1] and not more[4]" in " ".join(explanation(verdict))


def test_a_stored_choice_must_be_in_its_range() -> None:
    head = "record Box(item: 0..3)\nstate box: Box? = none\naction put(n in 0..{})\n    box := Box(n)\n"
    assert violated(checked(head.format(2) + "refinement R of abstract", head.format(2))) == {}
    assert violated(checked(head.format(3) + "refinement R of abstract", head.format(2))) == {"R": 1}


def test_types_of_the_abstract_spec_can_be_used_and_their_names_can_clash() -> None:
    abstract = """
        enum Phase = idle, busy
        enum Job = nothing, work(phase: Phase)
        state job: Job = nothing
        action start
            require job is nothing
            job := work(idle)
        action run
            require job == work(idle)
            job := work(busy)
    """
    concrete = """
        enum Phase = off, busy, warm, idle
        state phase: Phase = off
        action go
            phase := if phase == off then idle else if phase == idle then warm else busy
        refinement R of abstract
            job = if phase == off then nothing else work(if phase == busy then busy else idle)
    """
    assert violated(checked(concrete, abstract)) == {}
    assert violated(checked(replaced(concrete, ("phase == busy", "phase != busy")), abstract)) == {"R": 1}


def test_fields_of_roles_and_crashes_are_mapped_by_name() -> None:
    role = "sort {0}\nrole {0}\n    {1} on: Bool = false\n    action push\n        on := true\n"
    concrete = role.format("Lamp", "volatile") + "refinement R of abstract\n    Node = Lamp"
    assert violated(checked(concrete, role.format("Node", "volatile"), "Lamp = 2")) == {}
    assert violated(checked(concrete, role.format("Node", "durable"), "Lamp = 2")) == {"R": 2}


def test_abstract_ghost_state_is_left_out_unless_it_is_mapped() -> None:
    abstract = COUNTER + "    ghost moved: Bool = false\n    after add\n        moved := true\n"
    abstract += "    invariant Moved\n        count > 0 => moved\n"
    assert [p.name for p in checked(halves(), abstract).properties] == ["R", "R.initially", "R.Small"]
    assert violated(checked(halves() + "        moved = halves > 1\n", abstract)) == {}
    assert violated(checked(halves() + "        moved = halves > 2\n", abstract)) == {"R": 2, "R.Moved": 2}


def test_recursive_definitions_read_the_image() -> None:
    abstract = replaced(COUNTER, ("count < 3", "above(2) < 5"))
    abstract += "    define above(n in 0..2): 0..9 = if n == 0 then count else 1 + above(n - 1)\n        decreases n\n"
    assert violated(checked(halves(), abstract)) == {}
    assert violated(checked(halves(end=8), abstract, "check R")) == {"R": 8}


def test_refinements_form_chains() -> None:
    quarters = replaced(halves(end=15), ("halves", "quarters"), ("0..8", "0..16"), ("count", "halves"))
    verdict = checked(quarters + "        \n", replaced(halves(end=8), ("abstract", "top")), top=COUNTER)
    assert [p.name for p in verdict.properties] == ["R", "R.initially", "R.R.Small"] and not violated(verdict)


FULL = COUNTER + "    liveness Fills\n        eventually count == 3\n"


@pytest.mark.parametrize(("fair", "end", "holds"), [("fair go", 6, True), ("fair go", 5, False), ("", 6, False)])
def test_abstract_liveness_is_checked_with_the_fair_steps_of_this_spec(fair: str, end: int, holds: bool) -> None:
    verdict = checked(halves(end=end) + f"    {fair}\n", FULL)
    assert [p.name for p in verdict.violations] == ([] if holds else ["R.Fills"])


@pytest.mark.parametrize("line", ["assuming no add\n        eventually true", "always eventually taken add"])
def test_liveness_about_abstract_steps_must_be_stated_again(line: str) -> None:
    abstract = COUNTER + f"    liveness Goes\n        {line}\n"
    with pytest.raises(SpecError, match="`Goes` of the abstract spec cannot be checked"):
        loaded(halves(), abstract)
    found = loaded(halves() + "    liveness Goes\n        eventually true\n", abstract)
    assert [p.name for p in found.spec.liveness] == ["Goes"]
