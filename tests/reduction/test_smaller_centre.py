"""Links, constraints on each node and limits of zero stay out of the centre, and no verdict changes."""

import pytest
import quorate
from quorate.reduction.counters import without_idle_counters
from quorate.reduction.links import with_working_links
from quorate.reduction.local_constraints import with_local_constraints
from quorate.reduction.locality import locality
from quorate.reduction.over_approximation import over_approximate
from quorate.search.interpreted.sample import EnginesDiffer
from quorate.search.problem import Problem
from quorate.verdict import Status, Verdict

from tests.catalogue import THOROUGH
from tests.fuzz.campaign import Campaign
from tests.fuzz.case import Case
from tests.fuzz.checks.reduction import question
from tests.fuzz.protocol_specs import bounded_text


def compiled(test):
    return pytest.mark.slow(pytest.mark.compiler(test))


def text(*lines: str, fault: str = "", more: str = "") -> str:
    return f"""spec Counting
sort Node
message Count(value: 0..3) from Node
network lossy, duplicating, reordering
role Node
    {fault}
    durable count: 0..3 = 0
    volatile heard: Set[Node] = {{}}
    timeout raise
        require count < 3
        count := count + 1
        send Count(count)
    on Count(m)
        require m.value == count and m.from != self and m.from not in heard
        heard := heard union {{m.from}}
invariant Heard
    forall a, b in Node: b in a.heard => b.count > 0
{more}
instance two
    Node = 2
    allow deadlock
""" + "".join(f"    {line}\n" for line in lines)


def asked(source: str) -> Problem:
    case = Case(source)
    return over_approximate(question(case.spec, case.decl))


def reduced(source: str, **options) -> Verdict:
    return quorate.loads(source).check(engine="reduced", threads=1, **options)


def statuses(verdict: Verdict) -> dict[str, Status]:
    return {p.name: p.status for p in verdict.properties}


def never_taken(verdict: Verdict) -> list[str]:
    return [action.name for action in verdict.census.actions if not action.taken]


# --- links

RESET = "action reset(a, b in Node)\n    {}\n        a.heard := {{}}"


@pytest.mark.parametrize(
    ("more", "line"),
    [
        ("action reset(a, b in Node)\n    require not a.reaches(b)\n    a.heard := {}", ""),
        (RESET.format("if a.reaches(b)"), ""),
        ("define up(a, b in Node) = a.reaches(b)\nreachable Down\n    exists a, b in Node: not up(a, b)", ""),
        ("after Node.raise(n)\n    assert Up: forall b in Node: n.reaches(b)", ""),
        ("", "constraint forall a, b in Node: a.reaches(b) or a.count < 2"),
    ],
)
def test_links_that_are_observed_remain(more: str, line: str) -> None:
    problem = asked(text(line, fault="fault link", more=more))
    assert with_working_links(problem) is problem


@compiled
def test_links_that_only_delay_messages_cost_no_states() -> None:
    verdict = reduced(text("partitions <= 2", fault="fault partition where count > 0\n    fault link"))
    assert verdict.census.states == reduced(text()).census.states
    assert statuses(verdict) == {"Heard": Status.HOLDS} and never_taken(verdict) == []


MOVES = "step Moves\n    exists a in Node: a.count != old(a.count) or a.heard != old(a.heard) or {}"


@compiled
@pytest.mark.parametrize(
    ("fault", "unless", "last"),
    [
        ("fault partition where count == 1", "a.count != 1", "partition"),
        ("fault link where count == 0", "a.count < 3", "Node.mend Node"),
    ],
)
def test_a_fault_of_a_link_can_violate_a_step_property(fault: str, unless: str, last: str) -> None:
    verdict = reduced(text("crashes <= 0", fault=fault, more=MOVES.format(unless)))
    (violation,) = verdict.violations
    assert (violation.name, violation.trace.steps[-1].action) == ("Moves", last)


@compiled
def test_a_repair_that_cannot_happen_violates_nothing() -> None:
    source = text("crashes <= 0", fault="fault partition where count == 3", more=MOVES.format("a.count == 3"))
    verdict = reduced(source)
    assert statuses(verdict)["Moves"] is Status.HOLDS and verdict.census.reduced


@compiled
def test_limits_of_zero_are_reported_with_the_steps_that_they_forbid() -> None:
    watch = "invariant Up\n    forall a, b in Node: a.reaches(b)"
    verdict = reduced(text("crashes <= 0", "partitions <= 0", fault="fault partition", more=watch))
    assert never_taken(verdict) == ["Node.crash", "partition", "heal"] and statuses(verdict)["Up"] is Status.HOLDS
    assert [bound for bound, _ in verdict.census.bounds] == ["crashes <= 0", "partitions <= 0"]


@compiled
def test_no_run_passes_a_constraint_that_is_undefined() -> None:
    cuts, undefined = "forall n in Node: n.heard == {}", "forall n in Node: 2 / (2 - n.count) > 0"
    low = "invariant Low\n    forall n in Node: n.count < 2"
    found = statuses(reduced(text(f"constraint {cuts}", f"constraint {undefined}", more=low), stop_at_first=False))
    assert (found["Undefined"], found["Low"]) == (Status.VIOLATED, Status.UNKNOWN)


@compiled
def test_a_constraint_is_evaluated_after_a_partition_that_a_limit_forbids() -> None:
    constraint = "constraint forall a, b in Node: a.reaches(b) or 3 / (3 - a.count) > 0"
    assert (
        statuses(reduced(text("partitions <= 0", constraint, fault="fault partition")))["Undefined"] is Status.VIOLATED
    )


# --- constraints


@pytest.mark.parametrize(
    ("constraint", "is_local"),
    [
        ("forall a in Node: a.count < 3", True),
        ("low and forall b, a in Node where a != b: b in a.heard => a.count < 2", True),
        ("forall a, b in Node: a.count + b.count < 5", False),
        ("forall a in {x in Node | x.count > 0}: a.count < 3", False),
        ("exists a in Node: a.count < 3", False),
    ],
)
def test_only_a_constraint_on_each_node_leaves_its_fields_local(constraint: str, is_local: bool) -> None:
    problem = asked(text(f"constraint {constraint}", more="define low = forall n in Node: n.count < 3"))
    assert ("Node.count" in locality(with_local_constraints(problem).interpreter.spec).local) is is_local


@compiled
def test_one_step_out_of_a_constraint_is_checked_but_not_two() -> None:
    more = "invariant None3\n    forall a in Node: a.count < 3\ninvariant Not2x3\n    exists a in Node: a.count < 3"
    verdict = reduced(text("constraint forall a in Node: a.count < 3", more=more), stop_at_first=False)
    assert statuses(verdict) == {"Heard": Status.HOLDS, "None3": Status.VIOLATED, "Not2x3": Status.HOLDS}
    assert verdict.census.reduced and not [note for note in verdict.notes if "is not reduced" in note]


OUTSIDE = """spec Outside
sort Node
state live: Set[1..2] = {{}}
state load: Map[0..3, 0..3] = [i in 0..3 -> 0]
role Node
    durable ticks: 0..3 = 0
    action tick
        ticks := ticks + 1
action open(i in 1..2)
    live := live union {{i}}
action put(i in {domain})
    require load[i] < 3
    load[i] := load[i] + 1
invariant Spare
    load[0] < 3 and load[3] < 3
instance two
    Node = 2
    allow deadlock
    constraint forall n in Node: n.ticks <= 2
    constraint forall i in 1..2: load[i] <= 1
"""


@compiled
@pytest.mark.parametrize("domain", ["live union {0}", "live union {3}", "if live == {} then live else {0}"])
def test_a_constraint_does_not_apply_to_a_parameter_outside_of_its_range(domain) -> None:
    assert statuses(reduced(OUTSIDE.format(domain=domain))) == {"Spare": Status.VIOLATED}


@compiled
def test_the_sample_of_the_declared_instance_notices_a_constraint_that_is_too_strong(monkeypatch) -> None:
    monkeypatch.setattr("quorate.reduction.local_constraints.in_range_conditions", lambda *_: ())
    with pytest.raises(EnginesDiffer, match="`Spare` is violated"):
        reduced(OUTSIDE.format(domain="live union {0}"))


# --- counters

SHORT_CUT = """spec ShortCut
sort Node
state door: 0..2 = 0
role Node
    durable at: 0..2 = 0
    timeout jump
        require at < 2
        at := at + 1
action open
    require door < 2
    door := door + 1
action walk(n in Node)
    require door == 2 and n.at == 0
    n.at := 1
invariant NeverThere
    forall n in Node: n.at < 2
instance one
    Node = 1
    timeouts <= 1
    allow deadlock
"""


@compiled
def test_a_state_is_expanded_again_if_it_is_reached_with_a_lower_count() -> None:
    (violation,) = reduced(SHORT_CUT).violations
    assert [step.action for step in violation.trace.steps] == ["open", "open", "walk", "Node.jump"]


@compiled
def test_crashes_that_lead_to_known_states_cost_none() -> None:
    few, many = (reduced(text(f"crashes <= {most}")) for most in (2, 200))
    assert few.census.states == many.census.states and many.census.bounds == ()


# --- random protocols

NUMBERS = (3, 4, 13)


@pytest.mark.costly(per_commit=1)
@compiled
@pytest.mark.parametrize("number", range(60) if THOROUGH else NUMBERS)
def test_random_protocols_agree(number: int) -> None:
    campaign = Campaign(0)
    assert campaign.compare(number, "bounded") is None
    assert THOROUGH or campaign.checked["smaller_centres_agree"] > campaign.unsupported["smaller_centres_agree"]


@pytest.mark.slow
@pytest.mark.parametrize("transformation", [with_working_links, with_local_constraints, without_idle_counters])
def test_each_transformation_applies_to_random_protocols(transformation) -> None:
    problems = (asked(bounded_text(0, number)) for number in NUMBERS)
    assert any(transformation(problem) is not problem for problem in problems)


@compiled
def test_the_comparison_notices_links_that_are_removed_although_observed(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("quorate.reduction.links._Links.occur_in", lambda *_: False)
    found = Campaign(0).compare(56, "bounded")
    assert found and "`with_working_links` loses" in found[0].what
