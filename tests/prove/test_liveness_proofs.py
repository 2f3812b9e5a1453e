"""Proofs of liveness properties by rankings."""

import re

import pytest
from quorate.prove.liveness.plan import add_liveness_obligations
from quorate.prove.planning.obligations import plan_obligations
from quorate.prove.solver.finite_scope import FiniteCheck, UnsatCore, uniform_scope
from quorate.report.text.proof import report
from quorate.report.text.style import Style
from quorate.verdict import Assurance, Status

from tests.edits import replaced
from tests.prove.fair_runs import Runs
from tests.prove.proving import SPECS, failed, spec, verdict, without_lemma
from tests.prove.random_rankings import Generator, LabelGenerator

LAMP = """
spec Lamp
state on: Bool = false
action turn_on
    fair
    require not on
    on := true
"""
PROVED = """
proof GoesOn
    decreases {b in Bool | b and not on}
"""
SPIN_LOCK = (SPECS / "spin_lock.spec").read_text(encoding="ascii")
TICKET_LOCK = (SPECS / "ticket_lock_liveness.spec").read_text(encoding="ascii")


def why(text: str, name: str) -> str:
    """Why a liveness property is not proved."""
    found = verdict(text, timeout=2.0)
    (result,) = [p for p in found.properties if p.name == name]
    assert result.status is Status.UNKNOWN
    assert found.assurance is Assurance.INCONCLUSIVE
    return result.message


@pytest.mark.slow
@pytest.mark.parametrize("step", ["enter", "leave"])
def test_proof_fails_without_fairness(step: str) -> None:
    """`quorate ci` proves the spec as it is."""
    found = verdict(replaced(TICKET_LOCK, (f"fair {step}\n", "")), timeout=2.0)
    assert failed(found) == ["EveryoneEnters: a fair step is enabled and makes the ranking smaller"]


# --- conditions that are checked before the proof


def test_liveness_alone_is_enough_for_a_proof() -> None:
    found = verdict(LAMP + "liveness GoesOn\n    eventually on\n" + PROVED)
    assert found.assurance is Assurance.PROVED
    assert "GoesOn relies on fairness, for each choice of the parameters: turn_on" in found.notes


def test_property_without_a_ranking_is_not_proved() -> None:
    assert "no `proof` with `decreases`" in why(LAMP + "liveness GoesOn\n    eventually on\n", "GoesOn")


def test_a_synchronous_network_is_refused() -> None:
    text = """
spec Ping
sort Node
message Ping from Node to Node
network synchronous
role Node
    durable on: Bool = false
    action start
        send Ping to self
    on Ping(m)
        on := true
liveness GoesOn
    forall n in Node: sent Ping from n leads to n.on
proof GoesOn
    decreases {b in Bool | b and not n.on}
"""
    assert "do not support `synchronous`" in why(text, "GoesOn")


def test_assumptions_that_are_never_true_prove_nothing() -> None:
    text = LAMP + "liveness GoesOn\n    assuming on and not on\n    eventually on\n" + PROVED
    assert "no run was found that satisfies `assuming`" in why(text, "GoesOn")


def test_infinite_sets_of_sets_are_refused() -> None:
    text = (
        LAMP
        + """
order Number from zero
state count: Number = zero
state seen: Set[Set[Number]] = {}
action go_on
    count := count.next
liveness GoesOn
    eventually on
proof GoesOn
    decreases {s in Set[Number] | s in seen and not on}
"""
    )
    assert "infinitely many" in why(text, "GoesOn")


# --- fair choices

WALKERS = """
spec Walkers
sort Walker
enum Place = home, road, inn
state at: Map[Walker, Place] = [w in Walker -> home]
state lamp: Bool = false
action leave(pace in 1..2, w in Walker)
    require at[w] == home
    at[w] := road
action arrive(w in {v in Walker | at[v] == road})
    at[w] := inn
action blink(w in Walker)
    lamp := not lamp
FAIRNESS
liveness Arrives
    forall w in Walker: eventually at[w] == inn
proof Arrives
    decreases {b in Bool | at[w] == home}, {b in Bool | at[w] != inn}
"""


@pytest.mark.costly(per_commit=3)
@pytest.mark.slow
@pytest.mark.parametrize(
    ("fairness", "is_proved"),
    [
        ("forall w in Walker: fair any leave(_, w) or arrive(w)", True),
        ("forall w in Walker: fair any leave(_, w) or arrive(w) or blink(w)", False),
        ("forall w in Walker: fair any leave(_, w) or arrive(w) or (blink(w) where at[w] == inn)", True),
        ("forall w in Walker: fair any leave(_, w) or arrive(w) or (blink(w) where lamp == old(lamp))", True),
        ("forall w in Walker: fair any leave(_, w) or arrive(w) where lamp", False),
        ("forall w in Walker: fair any leave(_, w)", False),
        ("forall w in Walker: fair any leave(2, w) or arrive(w)\nfair any leave or blink", True),
        ("fair any leave or arrive", False),  # the other walkers do not shrink this ranking
    ],
)
def test_fair_choice_helps_if_each_enabled_member_does(fairness: str, is_proved: bool) -> None:
    found = verdict(replaced(WALKERS, ("FAIRNESS", fairness)))
    assert (found.assurance is Assurance.PROVED) is is_proved
    assert is_proved or any(o.failure is not None for o in found.obligations)


@pytest.mark.slow
def test_fair_choice_stays_helpful_although_its_members_take_turns() -> None:
    text = replaced(
        LAMP,
        ("    fair\n    require not on\n", "    require not on and side == left\n"),
        ("action turn_on", "state left: Bool = false\naction flip\n    left := not left\naction turn_on(side in Bool)"),
    )
    text += "fair any turn_on\nliveness GoesOn\n    eventually on\n" + PROVED
    assert verdict(text).assurance is Assurance.PROVED
    assert "stays helpful after flip" in why(replaced(text, ("fair any", "fair")), "GoesOn")


# --- labels


def workflow(length: int) -> str:
    steps = (
        f"action step{i}(j in Job)\n    fair\n    require at[j] == p{i}\n    at[j] := p{i + 1}\n" for i in range(length)
    )
    return (
        f"spec Workflow\nsort Job\nenum Phase = {', '.join(f'p{i}' for i in range(length + 1))}\n"
        f"state at: Map[Job, Phase] = [j in Job -> p0]\n{''.join(steps)}"
        f"liveness Ends\n    forall j in Job: eventually at[j] == p{length}\n"
        f"proof Ends\n    decreases {', '.join(f'{{b in Bool | at[j] == p{i}}}' for i in range(length))}\n"
    )


@pytest.mark.slow
def test_obligations_for_the_solver_grow_linearly_with_the_labels() -> None:
    plans = (add_liveness_obligations(plan_obligations(spec(workflow(length)))) for length in (4, 8, 12))
    few, more, most = (sum(not o.decided for o in plan.obligations) for plan in plans)
    assert most - more == more - few


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize(
    "step",
    [
        "require at[j] == p2\n    at[j] := p0",
        "require at[k] == p2\n    at[j] := p0",
        "require at[k] == p4\n    at[j] := p5",
        "require at[j] == p4 or j == k\n    at[j] := p5",
        "require at[k] == p4\n    at[j] := p5\n    at[k] := p4",
    ],
)
def test_step_that_takes_a_job_off_its_way_breaks_the_proof(step: str) -> None:
    text = replaced(workflow(4), ("p3, p4", "p3, p4, p5"))
    text = replaced(text, ("{b in Bool | at[j] == p0}", "{b in Bool | at[j] != p4}, {b in Bool | at[j] == p0}"))
    text += "    while at[j] != p5\n"
    assert verdict(text).assurance is Assurance.PROVED
    assert "has a counterexample" in why(f"{text}action jump(j in Job, k in Job)\n    {step}\n", "Ends")


# --- kinds of messages in one queue

RELAY = """
spec Relay
message Noise from Source to Sink
message Note from Source to Sink
network fifo, breaking
single role Source
    fault crash
    durable is_sent: Bool = false
    action chat
        require not is_sent
        send Noise to Sink
    action tell
        require not is_sent
        is_sent := true
        send Note to Sink
single role Sink
    durable has_note: Bool = false
    on Noise
        has_note := has_note
    on Note
        has_note := true
fair handlers
liveness Arrives
    forall s in Source: s.is_sent and flying Note leads to Sink.has_note or not flying Note
proof Arrives
    decreases {b in Bool | not Sink.has_note}, {m in flying Noise, i in 1..copies(m) | true}
"""


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize(
    ("edits", "reason"),
    [
        ([], ""),
        ([("require not is_sent\n        send Noise", "send Noise")], "set 2 does not grow by Source.chat"),
        ([(" or not flying Note", "")], "the premise stays true after Source.crash"),
        ([("flying Noise, i", "flying Note, i")], "a fair step is enabled"),
    ],
)
def test_step_changes_only_the_sets_of_its_kinds_of_messages(edits: list[tuple[str, str]], reason: str) -> None:
    text = replaced(RELAY, *edits)
    assert reason in why(text, "Arrives") if reason else verdict(text).assurance is Assurance.PROVED


@pytest.mark.costly
@pytest.mark.slow
def test_interval_for_each_node_is_finite() -> None:
    text = replaced(RELAY, ("single role Sink", "sort Sink\nrole Sink"), ("action chat", "action chat(k in Sink)"))
    text = text.replace("Noise to Sink", "Noise to k").replace("Note to Sink", "Note to each k in Sink")
    text = (
        text.partition("liveness")[0] + "liveness Drains\n    Source.is_sent leads to not flying Note\nproof Drains\n"
    )
    sets = ", ".join(f"{{k in Sink, i in 1..copies(flying {kind} to k) | true}}" for kind in ("Noise", "Note"))
    assert verdict(f"{text}    decreases {sets}\n").assurance is Assurance.PROVED
    assert "a fair step is enabled" in why(f"{text}    decreases {sets.replace('Noise', 'Note')}\n", "Drains")


# --- strong fairness


def test_lock_needs_strong_fairness() -> None:
    assert verdict(SPIN_LOCK).assurance is Assurance.PROVED


@pytest.mark.slow
@pytest.mark.parametrize(
    ("old", "new", "reason"),
    [
        ("phase[p] == waiting leads to phase[p] == inside or is_free", "eventually is_free", "which is true once"),
        ("phase[p] == inside or is_free\n", "phase[p] == inside or is_free\n    assuming no arrive\n", "missing here"),
        ("proof LockIsFree\n    decreases {q in Process | phase[q] == inside}\n", "", "has no `proof`"),
        (
            "decreases {q in Process | phase[q] == inside}",
            "decreases {q in Process | phase[q] == outside}",
            "depends on",
        ),
        (
            "phase[p] == inside or is_free\n",
            "phase[p] == inside or is_free\n    assuming is_free\n",
            "assumption 1 of LockIsFree is true",
        ),
    ],
)
def test_other_property_must_show_that_the_step_is_enabled(old: str, new: str, reason: str) -> None:
    assert reason in why(replaced(SPIN_LOCK, (old, new)), "EveryoneEnters")


# --- reports


def test_counterexample_shows_the_missing_lemma() -> None:
    text = without_lemma(TICKET_LOCK, "EachNumberIsHeld")
    found = verdict(text)
    (broken,) = [o for o in found.obligations if o.failure is not None]
    assert (broken.kind, broken.property) == ("helpful", "EveryoneEnters")
    shown = report(found, Style())
    assert "EveryoneEnters: no fair step makes the ranking smaller" in shown
    assert "ticket[p0] == 1" in shown


def test_step_that_writes_what_the_ranking_reads_must_make_it_smaller() -> None:
    """In the counterexample, the step reaches the goal, but the set is already empty."""
    text = replaced(
        LAMP, ("action", "state warm: Bool = false\naction"), ("on := true", "on := true\n    warm := true")
    )
    text += "liveness GoesOn\n    eventually on\nproof GoesOn\n    decreases {b in Bool | b and not warm}\n"
    (broken,) = [o for o in verdict(text).obligations if o.failure is not None]
    assert (broken.kind, broken.property) == ("helpful", "GoesOn")


@pytest.mark.slow
def test_counterexample_names_the_helpful_step_and_its_node() -> None:
    text = replaced(
        WALKERS, ("FAIRNESS", "fair leave\nfair arrive"), ("== home\n", "== home and lamp == (pace == 2)\n")
    )
    shown = report(verdict(text), Style())
    assert "Arrives: blink interferes with the helpful step leave" in shown
    assert re.search(r"leave with pace = [12], w = w0 is no longer helpful", shown)


def test_counterexample_shows_the_step_that_makes_the_ranking_larger() -> None:
    text = replaced(TICKET_LOCK, (" and ticket[q] == now_serving", ""))
    (broken,) = [o for o in verdict(text).obligations if o.failure is not None]
    assert (broken.kind, broken.action) == ("ranking", "draw")
    assert broken.failure is not None
    assert [step.action for step in broken.failure.trace.steps] == ["draw"]


# --- comparison with a direct definition of fair runs


@pytest.mark.costly(per_commit=5)
@pytest.mark.slow
@pytest.mark.parametrize("seed", range(136))
def test_random_false_property_has_an_obligation_that_fails(seed: int) -> None:
    generator = Generator(seed) if seed < 116 else LabelGenerator(seed)
    of = spec(generator.spec(claims=10, choices=2 * (100 <= seed < 122)))
    runs = Runs(of)
    false = {p.name for p in of.liveness if runs.violate(p)}
    obligations = add_liveness_obligations(plan_obligations(of))
    check = FiniteCheck(uniform_scope(obligations, 2), 5.0)
    try:
        for o in obligations.obligations:
            if o.about in false and not isinstance(check.decide((*o.givens, *o.hypotheses), o.goal, False), UnsatCore):
                false.remove(o.about)
    finally:
        check.close()
    assert not false
