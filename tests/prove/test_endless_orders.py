"""Proofs of liveness are about orders without an end, so no ranking may be finite only because an order ends."""

from pathlib import Path
from unittest import mock

import pytest
import z3
from quorate.language.analyses.finiteness import Finiteness
from quorate.language.analyses.unbounded_orders import unbounded_orders
from quorate.prove.liveness.orders import finite_only_properties
from quorate.prove.options import ProofOptions
from quorate.prove.prove import build_full_plan, prove
from quorate.prove.solver.smtlib import ScriptWriter, Style
from quorate.verdict import Assurance, Status, Verdict, show

from tests.edits import replaced
from tests.prove.proving import SPECS, failed, spec, verdict

DUEL = """
spec Duel
sort Proposer
order Ballot from zero
state highest: Ballot = zero
state owner: Proposer? = none
state chosen: Bool = false
action prepare(p in Proposer)
    fair
    require not chosen and owner != p
    pick b in Ballot where b > highest
    highest := b
    owner := p
action accept(p in Proposer)
    fair
    require not chosen and owner == p
    chosen := true
liveness Chosen
    owner != none leads to chosen
proof Chosen
    decreases {b in Ballot | b > highest}
"""

CLOCK = """
spec Clock
order T from zero
state x: T = zero
state done: Bool = false
action tick
    fair
    x := x.next
liveness Finishes
    eventually done
proof Finishes
    decreases {t in T | x < t <= last}
"""


@pytest.mark.parametrize(
    ("clause", "is_vacuous"),
    [
        ("(forall t in T: t <= x) leads to done", True),
        ("forall u in T: (not exists t in T: u < t) leads to done", True),
        ("(forall t in T: x <= t) leads to done", False),
    ],
)
def test_a_premise_that_needs_a_last_element_is_called_vacuous(clause: str, is_vacuous: bool) -> None:
    text = replaced(CLOCK, ("eventually done", clause), ("{t in T | x < t <= last}", "{b in Bool | not done}"))
    found = verdict(text + "    while true\naction finish\n    fair\n    done := true\n")
    assert found.assurance is (Assurance.INCONCLUSIVE if is_vacuous else Assurance.PROVED)
    assert [(p.vacuous, "unless T has an end" in p.message) for p in found.properties] == [(is_vacuous, is_vacuous)]


STATE = """
spec Sets
sort Node
order T from zero
record Pair(low: T, high: T)
message Note(t: T) from Node
network lossy, duplicating, reordering
constant given: Set[T]
state x: T = zero
state at: Map[Node, T?] = [n in Node -> none]
state seen: Set[T] = {}
state rest: Set[T] = {t in T | true}
state later: Set[T] = {}
state marked: Map[T, Bool] = [t in T -> false]
state flipped: Map[T, Bool] = [t in T -> false]
state cells: Map[T, Map[Node, Bool]] = [t in T -> [n in Node -> false]]
state copies: Map[T, Map[Node, Bool]] = [t in T -> [n in Node -> false]]
constant chief: Node
state by_whom: Map[T, Node?] = [t in T -> none]
action tick(n in Node)
    x := x.next
    seen := seen union {x}
    later := {t in T | t > x}
    marked[x] := true
    flipped := [t in T -> true]
    by_whom[x] := n
    cells[x][n] := true
    copies[x][n] := true
    copies := [t in T -> copies[x]]
    send Note(x) from n
define below(t in T) = t < x
liveness L
    eventually false
proof L
    decreases """

FINITE = [
    *("t < x", "x >= t", "not (t > x)", "below(t)", "t == x or t in seen", "t in seen minus rest", "marked[t]"),
    *("by_whom[t] != none", "sent Note(t)", "exists n in Node: t <= at[n]", "exists u in T: t < u and u <= x"),
    "cells[t][chief]",
]
INFINITE = [
    *("t > x", "t != x", "not below(t)", "t < x or t in rest", "t in later", "t in given", "t not in seen"),
    *("not marked[t]", "flipped[t]", "by_whom[t] == none", "not sent Note(t)", "exists u in T: t < u", "t <= t.next"),
    *("forall n in Node where at[n] != none: t < x", "x == zero => t < x", "copies[t][chief]"),
]


@pytest.mark.parametrize(
    ("each", "finite"),
    [
        *((f"t in T | {condition}", condition in FINITE) for condition in FINITE + INFINITE),
        ("s in T, t in T | s < t and t < x", True),
        ("s in T, t in T | s <= t and t <= s", False),
        ("p in Pair | p.low < x and p.high < x", True),
        ("p in Pair | p.low < x", False),
        ("m in sent Note | true", True),
    ],
)
def test_the_form_of_a_set_shows_whether_it_is_finite(each: str, finite: bool) -> None:
    loaded = spec(f"{STATE}{{{each}}}\n")
    (found,) = loaded.rankings[0].sets
    assert (not Finiteness(loaded, {"T"}).unbounded_binders(found.binders, found.where)) is finite


@pytest.mark.parametrize(
    ("name", "orders"),
    [("paxos", {"Ballot"}), ("bakery", {"Number"}), ("ricart_agrawala", {"Stamp"}), ("ring_election", set())],
)
def test_orders_of_nodes_and_of_their_identities_are_finite(name: str, orders: set[str]) -> None:
    assert unbounded_orders(spec((SPECS / f"{name}.spec").read_text(encoding="ascii"))) == orders


# --- the facts that a proof uses

LAST_TERM = """
spec Jumps
order T from zero
state x: T = zero
state done: Bool = false
action jump(t in T)
    x := t.next
action finish
    fair
    require ends
    done := true
constant ends: Bool
assume Ends
    forall t in T: (forall u in T: u <= t) => ends
explicit lemma Named
    forall t in T: (forall u in T: u <= t) => ends
lemma HasEnd
    ends
proof HasEnd from Named(max u in T)
"""
STATED = replaced(
    LAST_TERM,
    ("\n    ends\n", "\n    exists t in T: forall u in T: u <= t\n"),
    (
        "Named\n    forall t in T: (forall u in T: u <= t) => ends",
        "Named\n    forall t in T: (forall u in T: u <= t) => exists m in T: forall u in T: u <= m",
    ),
)
FINISHES = "liveness Finishes\n    eventually done\nproof Finishes\n    decreases {b in Bool | not done}\n"


def test_the_encoding_as_integers_has_an_end_only_without_liveness() -> None:
    """Each query must leave open whether there is a last element, even with the limit as a term to try."""

    def proves_an_end(text: str) -> bool:
        of = build_full_plan(spec(text))
        (goal,) = (f.formula for f in of.invariants if f.source == "HasEnd")
        solver = z3.Then("qe", "smt").solver()
        solver.from_string(ScriptWriter(of.vocabulary, Style("int", marks=False)).write_script((), goal).text)
        return solver.check() == z3.unsat

    assert proves_an_end(STATED) and not proves_an_end(STATED + FINISHES)


@pytest.mark.parametrize(
    ("assumed", "is_endless"),
    [
        ("forall t in T: f[t] <= t", True),
        pytest.param("forall s, t in T: f[s] == f[t] => s == t", False, marks=pytest.mark.slow),
    ],
)
def test_assumptions_about_all_elements_are_allowed(assumed: str, is_endless: bool) -> None:
    text = replaced(CLOCK, ("eventually done", "eventually x >= last"), ("x < t <=", "x <= t <="))
    found = verdict(f"{text}constant last: T\nconstant f: Map[T, T]\nassume A\n    {assumed}\n")
    assert found.assurance is Assurance.PROVED
    assert ("liveness is proved for T without an end" in found.notes) is is_endless


def rows(found: Verdict) -> dict[str, str]:
    return {p.name: "proved" if p.status is Status.HOLDS else p.message for p in found.properties}


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(
    "text",
    [
        LAST_TERM,
        replaced(LAST_TERM, ("Named(max u in T)", "Named(top)")) + "define top = max u in T where u >= x\n",
        (
            replaced(LAST_TERM, ("lemma HasEnd", "explicit lemma HasEnd"))
            + "lemma Copy\n    ends\nproof Copy from HasEnd\n"
        ),
    ],
    ids=["hint", "definition", "other lemma"],
)
def test_liveness_cannot_rest_on_a_lemma_about_finite_orders(text: str) -> None:
    found = rows(verdict(text + FINISHES))
    assert found.pop("Finishes").startswith("it depends on HasEnd, whose proof needs a last element: `max` in line")
    assert set(found.values()) == {"proved"}


def refining(tmp_path: Path, abstract: str, text: str) -> Verdict:
    (tmp_path / "abstract.spec").write_text(abstract)
    concrete = spec(f"{text}refinement R of abstract\n{FINISHES}", str(tmp_path / "concrete.spec"))
    return prove(concrete, ProofOptions(timeout=1.0, explore=0.0, cache=False, jobs=1))


STEPS = LAST_TERM.partition("explicit")[0]


def test_liveness_cannot_inherit_a_lemma_about_finite_orders(tmp_path: Path) -> None:
    found = rows(refining(tmp_path, replaced(LAST_TERM, ("lemma HasEnd", "invariant HasEnd")), STEPS))
    assert found["R.HasEnd"] == "proved" and "needs finitely many elements of T" in found["Finishes"]


def test_an_abstract_spec_cannot_count_an_endless_order(tmp_path: Path) -> None:
    abstract = "spec A\nsort T\nstate s: Set[T] = {}\ninvariant Few\n    2 * size(s) < size(T)\n"
    (tmp_path / "abstract.spec").write_text(abstract)
    text = f"{STEPS}state s: Set[T] = {{}}\nrefinement R of abstract\n{FINISHES}"
    assert list(finite_only_properties(spec(text, str(tmp_path / "concrete.spec")))) == ["R.Few"]


def test_an_abstract_spec_is_proved_without_ends(tmp_path: Path) -> None:
    (tmp_path / "abstract.spec").write_text(STEPS + "invariant Above\n    x >= zero\n")
    text = STEPS + "refinement R of abstract\n"
    for own, endless in ((text, set()), (text + FINISHES, {"T"})):
        with mock.patch("quorate.prove.prove.Discharger", side_effect=KeyError) as made, pytest.raises(KeyError):
            prove(spec(own, str(tmp_path / "concrete.spec")), ProofOptions(cache=False))
        assert {order.name for order in made.call_args.args[0].vocabulary.unbounded} == endless


def test_ghost_code_does_not_make_an_order_end():
    assert unbounded_orders(spec(DUEL + "after accept\n    assert Some: size(Ballot) > 0\n")) == {"Ballot"}


def test_a_counterexample_shows_no_step_that_only_reaches_the_end_of_an_order() -> None:
    found = verdict("""
spec S
order Time from zero
state now: Time = zero
state done: Bool = false
state blocked: Bool = false
action finish
    fair
    require not blocked
    now := now.next
    done := true
action rescue
    fair
    require blocked
    done := true
action disturb(block in Bool)
    require now == zero
    if block
        blocked := true
    else
        now := now.next
liveness Done
    eventually done
proof Done
    decreases {b in Bool | b and not done}
""")
    (failure,) = (o.failure for o in found.obligations if o.failure is not None)
    assert [show(value) for _, value in failure.trace.steps[0].arguments] == ["true"]


BYSTANDER = """
spec Bystander
sort Node
order Version from zero
state wanted: Map[Node, Version] = [n in Node -> zero]
state base: Map[Node, Version] = [n in Node -> zero]
state busy: Map[Node, Bool] = [n in Node -> false]
action begin(n in Node)
    busy[n] := true
action give_up(n in Node)
    busy[n] := false
action propose(n in Node)
    fair
    require busy[n]
    wanted[n] := base[n].next
    busy[n] := false
action learn(n in Node)
    base[n] := wanted[n]
liveness Ends
    forall n in Node: busy[n] leads to not busy[n]
proof Ends
    decreases {b in Bool | busy[n]}
"""


@pytest.mark.slow
def test_step_of_another_node_at_the_end_of_an_order_need_not_stay_helpful() -> None:
    assert verdict(BYSTANDER).assurance is Assurance.PROVED


@pytest.mark.slow
@pytest.mark.parametrize(
    "edit",
    [
        ("base[n].next\n    busy[n] := false", "base[n].next"),
        ("    require busy[n]\n", "    require busy[n] and base[n].next > wanted[n]\n"),
    ],
)
def test_step_that_moves_on_in_an_order_must_still_help(edit: tuple[str, str]) -> None:
    assert failed(verdict(replaced(BYSTANDER, edit))) == ["Ends: a fair step is enabled and makes the ranking smaller"]
