"""Regression tests for unsound proofs: specs that are false or undefined on an instance, but were once proved."""

from __future__ import annotations

from pathlib import Path

import pytest
from quorate.explore.check import check
from quorate.explore.problem import Options
from quorate.prove.prove import for_proof
from quorate.prove.solver.budget import Budget
from quorate.source import SpecError
from quorate.support.budget import UNLIMITED
from quorate.verdict import Assurance

from tests.prove.proving import failed, spec, verdict

RANGES = {
    # The domain of a `pick` contains an integer outside the range of its element type.
    "pick": """
state s: Set[0..1] = {}
action a
    pick k in s union {2}
    seen := k == 2
""",
    # The same for a parameter.
    "parameter": """
state s: Set[0..1] = {}
action a(k in s union {2})
    seen := k == 2
""",
    # A record contains an integer outside the range of its field.
    "field_of_a_parameter": """
record R(x: 0..1)
action a(r in {R(2)})
    seen := r.x == 2
""",
    "field_in_a_quantifier": """
record R(x: 0..1)
action a
    seen := exists r in {R(2)}: r.x == 2
""",
    "field_in_a_comprehension": """
record R(x: 0..1)
action a
    seen := 2 in {r.x for r in {R(2)}}
""",
    "field_of_a_greatest_element": """
record R(x: 0..1)
action a
    seen := (max r in {R(2)} by r.x).x == 2
""",
    # Sets, maps and sequences inside elements contain integers outside their ranges.
    "set_in_a_set": """
state s: Set[Set[0..1]] = {}
action a(t in s union {{2}})
    seen := 2 in t
""",
    "map_in_a_set": """
state s: Set[Map[Node, 0..1]] = {}
action a(m in s union {[n in Node -> 2]})
    seen := exists n in Node: m[n] == 2
""",
    "sequence_in_a_set": """
state s: Set[Seq[0..1, 0..1]] = {}
action a(t in s union {[2]})
    seen := t == [2]
""",
    # The type of a parameter of a definition or procedure does not limit its value.
    "parameter_of_a_definition": """
define is_big(x in 0..1) = x > 1
action a
    seen := is_big(2)
""",
    "parameter_of_a_procedure": """
procedure p(x in 0..1)
    seen := x > 1
action a
    p(2)
""",
    "option": """
action a(k in {2})
    let o = if seen then none else k
    seen := o == 2
""",
}


@pytest.mark.parametrize("name", RANGES)
def test_computed_values_may_be_outside_the_range_of_their_type(name: str) -> None:
    text = RANGES[name]
    must_not_be_proved(f"state seen: Bool = false\n{text}\ninvariant NotSeen\n    not seen\n")


UNDEFINED = {
    # If orders are integers, `x.prev < x` is true for zero; if they are not, it implies that x is not zero.
    "previous_in_a_lemma": """
state x: Place = zero
lemma HasPrevious
    x.prev < x
""",
    "next_in_an_invariant": """
state x: Place = any
invariant HasNext
    x < x.next
""",
    "next_in_a_step_property": """
state x: Place = any
action go(y in Place)
    x := y
step HasNext
    old(x) < old(x).next
""",
    "previous_in_an_assumption": """
constant c: Place
assume HasPrevious
    c.prev < c
invariant NotZero
    c != zero
""",
    "next_in_an_assumption": """
assume HasNext
    forall x in Place: x < x.next
invariant Fine
    true
""",
    "next_in_an_initial_value": """
state next: Map[Place, Place] = [x in Place -> x.next]
invariant Fine
    true
""",
    "append_in_an_invariant": """
state log: Seq[Place, Node] = any
invariant HasRoom
    forall n in Node: length(log) < length(append(log, n))
""",
    # The domain of a `pick` or parameter is evaluated, even if it is empty for every value of `o`.
    "domain_of_a_pick": """
state o: Set[Node]? = none
action a
    pick n in the o minus the o
    skip
invariant Fine
    true
""",
    "domain_of_a_parameter": """
state o: Set[Node]? = none
action a(n in the o minus the o)
    skip
invariant Fine
    true
""",
    "domain_of_a_second_name": """
state o: Set[Node]? = none
invariant NoneInCommon
    forall m in Node, n in the o minus the o: m == n
""",
    # The end of a prefix must not be negative.
    "prefix_with_a_negative_end": """
state log: Seq[0..1, Node] = []
action cut(i in 0..1)
    log := log[..i - 1]
invariant Fine
    true
""",
    # Keys that are records must be within the ranges of their fields.
    "key_that_is_a_record": """
record R(x: 0..1)
state m: Map[R, Bool] = [r in R -> true]
action a
    m[R(2)] := false
invariant Fine
    true
""",
    # An assigned value must be defined and in range even if it is overwritten.
    "overwritten_value": """
state o: Node? = none
state x: Node? = none
action a
    x := the o
    x := none
invariant Fine
    true
""",
    "overwritten_value_out_of_range": """
state x: 0..1 = 0
action a
    x := 2
    x := 1
invariant Fine
    true
""",
    # The end of an order disables a step only if no undefined operation comes before it.
    "undefined_before_the_end_of_an_order": """
state x: Place = zero
action a(last in Place)
    require forall y in Place: y <= last
    require x.prev == last.next
invariant Fine
    true
""",
}


@pytest.mark.parametrize("name", UNDEFINED)
def test_undefined_operations_are_not_proved(name: str) -> None:
    must_not_be_proved(UNDEFINED[name])


def test_picks_with_the_same_name_are_independent() -> None:
    """A procedure and its caller both pick a `value`, and the two values can differ."""
    must_not_be_proved("""
constant first: Node
state x: Node? = none
procedure check_first
    pick value in Node
    require value == first
action a
    check_first()
    pick value in Node
    x := value
invariant OnlyFirst
    x == none or x == first
""")


STEPS = {
    # The loss of a message changes only the network.
    "loss": """
network lossy, reordering
role Node
    durable on: Bool = false
    action go
        on := not on
        send Ping to self
    on Ping(m)
        on := not on
step Switches
    exists n in Node: n.on != old(n.on)
""",
    # A Byzantine node sends a message again that was already received.
    "repeated_lie": """
network reordering
constant liars: Set[Node]
role Node
    fault byzantine where self in liars
    durable on: Bool = false
    on Ping(m)
        on := not on
step SwitchesOrSends
    (exists n in Node: n.on != old(n.on)) or {m.from for m in sent Ping} != old({m.from for m in sent Ping})
""",
    # A crash breaks the channels of a node without volatile fields.
    "crash": """
network fifo, breaking
role Node
    fault crash
    durable on: Bool = false
    action go
        on := not on
        send Ping to self
    on Ping(m)
        on := not on
step Switches
    exists n in Node: n.on != old(n.on)
""",
}


@pytest.mark.parametrize(
    ("name", "action"), [("loss", "lose Ping"), ("repeated_lie", "Node.lie Ping"), ("crash", "Node.crash")]
)
def test_steps_that_only_change_the_network_must_be_proved(name: str, action: str) -> None:
    open_ = must_not_be_proved(
        f"message Ping from Node to Node\n{STEPS[name]}", sizes="Node = 2", limits="messages <= 1"
    )
    assert len(open_) == 1 and open_[0].endswith(f"by {action}")


@pytest.mark.parametrize(
    "network",
    [
        "lossy, duplicating, reordering",
        "reordering",
        "lossy, reordering",
        "lossy, fifo",
        "fifo, breaking",
        "synchronous",
    ],
)
def test_proofs_cover_all_network_steps(network: str) -> None:
    """Every kind of step that an instance has is also part of the proof, for all faults and networks."""
    of = spec(f"""
spec Faulty
sort Node
constant liars: Set[Node]
message Ping from Node to Node
network {network}
role Node
    fault {"crash" if "breaking" in network else "stop"}
    fault byzantine where self in liars
    fault partition
    fault link
    action go
        send Ping to self
    on Ping(m)
        skip
action idle
    skip
invariant Fine
    true
""")
    assert {a.qualified for a in of.actions} <= {a.qualified for a in for_proof(of).actions}


def must_not_be_proved(body: str, sizes: str = "Node = 2\n    Place = 2", limits: str = "") -> list[str]:
    """Check that the spec is refuted on an instance and not proved, and return the obligations that are not proved."""
    order = "order Place from zero\n" if "Place" in sizes else ""
    text = f"spec Unsound\nsort Node\n{order}{body}\ninstance small\n    {sizes}\n    {limits}\n    allow deadlock\n"
    of = spec(text)
    try:
        assert check(of, of.instances[0], Options(budget=UNLIMITED.turn(60))).assurance is Assurance.VIOLATED
    except SpecError as error:  # undefined constants or initial values prevent exploration
        assert all(d.code.startswith("Q06") for d in error.diagnostics)
    found = verdict(text, timeout=0.5, budget=Budget(shrink=0.0, explore=0.0))
    assert found.assurance is not Assurance.PROVED
    assert failed(found)
    return failed(found)


def test_text_of_a_spec_cannot_inject_solver_commands() -> None:
    """The name of a type contains the text of its ranges, including comments."""
    bound = "(1 + # | 0) (assert false) (declare-sort |x\n    0)"
    text = f"""
message Table(on: Map[0..{bound}, Bool]) from Node
network lossy, duplicating, reordering
role Node
    durable seen: Bool = false
    action tell
        send Table([i in 0..(1 + 0) -> true])
    on Table(m)
        seen := m.on[0]
invariant NotSeen
    forall n in Node: not n.seen
"""
    must_not_be_proved(text, sizes="Node = 2")


@pytest.mark.parametrize(
    ("name", "failure"),
    [("unused_argument", "stop: line 12 is defined"), ("later_assignment_first", "remember: line 14 is defined")],
)
def test_all_that_a_step_evaluates_must_be_defined(name, failure):
    text = (Path(__file__).parent.parent / "fuzz" / "found" / f"{name}.spec").read_text(encoding="utf-8")
    assert failed(verdict(text)) == [failure]
