"""Proofs of liveness are about orders without an end, so no ranking may be finite only because an order ends."""

from __future__ import annotations

import pytest
from quorate.language.endless import endless_orders
from quorate.prove.liveness.finiteness import Finiteness
from quorate.verdict import Assurance, Status

from tests.prove.proving import SPECS, spec, verdict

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

BY_PARAMETER = DUEL.replace("prepare(p in Proposer)", "prepare(p in Proposer, b in Ballot)").replace(
    "pick b in Ballot where", "require"
)

REJECTED = {
    "pick": (DUEL, "may be infinite, since Ballot has no end; bound `b`"),
    "parameter": (BY_PARAMETER, "since Ballot has no end"),
    "no zero": (DUEL.replace(" from zero", "").replace("Ballot = zero", "Ballot = any"), "since Ballot has no end"),
    "least": (DUEL.replace("pick b in Ballot where", "let b = min b in Ballot where"), "since Ballot has no end"),
    "next": (CLOCK.replace(" <= last", ""), "since T has no end"),
    "max": (CLOCK.replace("last", "(max u in T)"), "`max` in line 12 may have no value"),
    "max in a definition": (CLOCK + "define last = max u in T where u >= x\n", "`max` in line 13"),
    "max in the state": (CLOCK + "state last: T = max u in T\n", "`max` in line 13"),
    "assumed end": (
        CLOCK + "constant last: T\nassume Ends\n    forall t in T: t <= last\n",
        "assumes that T has an end",
    ),
    "hint": (CLOCK + "    least m, n in {t in T | x <= t} by n <= m\nconstant last: T\n", "bound `m`"),
}


@pytest.mark.parametrize(("text", "reason"), REJECTED.values(), ids=REJECTED)
def test_a_proof_cannot_use_the_end_of_an_order(text: str, reason: str) -> None:
    found = verdict(text)
    assert found.assurance is Assurance.INCONCLUSIVE
    assert found.properties[-1].status is Status.UNKNOWN and reason in found.properties[-1].message


def test_a_last_ballot_can_be_assumed() -> None:
    text = DUEL.replace("b > highest}", "highest < b <= last}") + "constant last: Ballot\n"
    assert verdict(text).assurance is Assurance.INCONCLUSIVE
    assumed = text.replace("liveness Chosen\n", "liveness Chosen\n    assuming highest <= last\n")
    assert verdict(assumed).assurance is Assurance.PROVED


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
state by_whom: Map[T, Node?] = [t in T -> none]
action tick(n in Node)
    x := x.next
    seen := seen union {x}
    later := {t in T | t > x}
    marked[x] := true
    flipped := [t in T -> true]
    by_whom[x] := n
    send Note(x) from n
define below(t in T) = t < x
liveness L
    eventually false
proof L
    decreases """

FINITE = [
    *("t < x", "x >= t", "not (t > x)", "below(t)", "t == x or t in seen", "t in seen minus rest", "marked[t]"),
    *("by_whom[t] != none", "sent Note(t)", "exists n in Node: t <= at[n]", "exists u in T: t < u and u <= x"),
]
INFINITE = [
    *("t > x", "t != x", "not below(t)", "t < x or t in rest", "t in later", "t in given", "t not in seen"),
    *("not marked[t]", "flipped[t]", "by_whom[t] == none", "not sent Note(t)", "exists u in T: t < u", "t <= t.next"),
    *("forall n in Node where at[n] != none: t < x", "x == zero => t < x"),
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
    assert (not Finiteness(loaded).unbounded(found.binders, found.where)) is finite


@pytest.mark.parametrize(
    ("name", "orders"),
    [("paxos", {"Ballot"}), ("bakery", {"Number"}), ("ricart_agrawala", {"Stamp"}), ("ring_election", set())],
)
def test_orders_of_nodes_and_of_their_identities_are_finite(name: str, orders: set[str]) -> None:
    assert endless_orders(spec((SPECS / f"{name}.spec").read_text(encoding="ascii"))) == orders
