"""Specs for which no abstraction may claim that the property holds. Each is false, undefined or too large."""

import pytest

from tests.search.exploring import spec_of
from tests.search.test_abstraction import holds_abstractly

SPECS = {
    "late_receipt": """
type Count = 0..
message M(v: Count) to Srv
network reordering
single role Srv
    durable a: Count = 0
    durable b: Count = 1
    durable cur: Count = 0
    durable done: Bool = false
    action s
        fair
        cur := if cur == a then b else a
        send M(cur) to Srv
    on M(m)
        strongly fair
        if m.v == cur
            done := true
liveness L
    eventually Srv.done
instance i
    Count <= 1
    messages <= 1
    allow deadlock
""",
    "recurring_loss": """
message M to Srv
network lossy, reordering
single role Srv
    durable done: Bool = false
    action s
        send M to Srv
    on M
        skip
liveness L
    assuming always eventually taken lose M
    eventually Srv.done
instance i
    messages <= 2
    allow deadlock
""",
    "names_of_a_recurring_loss": """
type Count = 0..
message M from Cl to Srv
network lossy, fifo, breaking
single role Cl
    volatile out: Bool = false
    durable n: Count = 0
    action s
        require not out
        out := true
        send M to Srv
    action inc
        n := n + 1
    action reset
        fair
        require n <= 20
        n := 0
single role Srv
    on M
        skip
liveness L
    assuming forall b in Bool: always eventually taken lose M
    always eventually Cl.n == 0
instance i
    Count <= 3
    allow deadlock
""",
    "computed_parameter": """
type Count = 0..
state n: Count = 2
state done: Bool = false
action flip
    fair
    n := if n == 2 then 3 else 2
action go(x in {if n < 3 then n else 1})
    fair
    done := true
liveness L
    eventually done
instance i
    Count <= 3
    allow deadlock
""",
    "pool_ahead_in_a_queue": """
message A from Cl to Srv
message B from Cl to Srv
message Ack from Srv to Cl
network fifo for A, B
network reordering
fair handlers
single role Cl
    durable started: Bool = false
    durable put: 0..2 = 0
    action start
        fair
        require not started
        started := true
        put := 2
        send A to Srv
        send A to Srv
    on Ack
        put := (put + 1) % 3
        send A to Srv
        forall i in 1..5: send B to Srv
single role Srv
    fault crash
    durable got: 0..2 = 0
    durable done: Bool = false
    on A
        got := (got + 1) % 3
        send Ack to Cl
        sync
        done := true
    on B
        skip
liveness L
    assuming Cl.put != Srv.got
    eventually Srv.done
instance i
    messages <= 13
    allow deadlock
""",
    "message_that_resends_itself": """
message Ping to Srv
message Z to Srv
network fair lossy, reordering for Ping
network lossy, duplicating, reordering
single role Srv
    durable started: Bool = false
    durable flag: Bool = false
    durable bad: Bool = false
    action start
        require not started
        started := true
        send Ping to Srv
    timeout t
        require started and not flag
        flag := true
    action clear
        fair
        bad := false
    on Ping
        if flag
            flag := false
            bad := true
        send Ping to Srv
    on Z
        fair
        skip
liveness L
    assuming slow timeouts
    eventually always not Srv.bad
instance i
    timeouts <= 0
    allow deadlock
""",
    "name_outside_its_range": """
constant S: Set[0..1]
state done: Set[0..3] = {}
action go(k in 0..1)
    fair
    done := done union {k}
action late(k in 0..3)
    done := done union {k}
liveness L
    forall k in S union {3}: initially true: eventually k in done
instance i
    S = {0, 1}
    allow deadlock
""",
    "set_of_maps": """
order Term from zero
state s: Set[Map[Term, Bool]] = {[k in Term -> false], [k in Term -> true]}
state t: Term = zero
state done: Bool = false
action tick
    t := t.next
action go
    fair
    require size(s) == 1
    done := true
liveness L
    eventually done
instance i
    Term = 2
    allow deadlock
""",
    "set_of_sets": """
order Term from zero
state seen: Set[Term] = {}
state snaps: Set[Set[Term]] = {{}}
state t: Term = zero
state done: Bool = false
action tick
    seen := seen union {t}
    t := t.next
action go
    fair
    require size(snaps) == 1
    done := true
liveness L
    eventually done
instance i
    Term = 2
    allow deadlock
""",
    "range_of_a_disabled_send": """
type Count = 0..
message M(v: 0..3) to Srv
network reordering
single role Srv
    durable n: Count = 0
    durable done: Bool = false
    action inc
        n := n + 1
    action s
        send M(n) to Srv
        require n == 0
    action fin
        fair
        done := true
    on M(m)
        skip
liveness L
    eventually Srv.done
instance i
    Count <= 3
    messages <= 2
    allow deadlock
""",
    "many_regions": """
type Count = 0..
message M(v: Map[0..11, Count]) to Srv
network lossy, duplicating, reordering
single role Srv
    durable n: Count = 0
    durable done: Bool = false
    action inc
        n := n + 1
    action s
        send M([i in 0..11 -> n + 1]) to Srv
    action fin
        fair
        done := true
    on M(m)
        skip
liveness L
    always eventually Srv.done
instance i
    Count <= 2
    allow deadlock
""",
    "endless_closure": """
order Term from zero
state t: Term = zero
define z: Term = zero
state done: Bool = false
action tick
    t := t.next
action probe
    require t > zero.next
    require size(reach x in {z} by (if x == zero then t else x.next)) > 0
action fin
    fair
    done := true
liveness L
    always eventually done
instance i
    Term = 3
    allow deadlock
""",
    "negative_constant_counter": """
type Count = 0..
type Delta = ..
state x: Delta = -1
state n: Count = 0
action tick
    fair
    n := n + 1
liveness L
    eventually x >= 0
instance i
    Count <= 3
    Delta <= 3
""",
    "negative_field": """
type Count = 0..
type Lo = -3..
record R(a: Lo, b: Bool)
state r: R = R(-2, true)
state n: Count = 0
action tick
    fair
    n := n + 1
liveness L
    eventually r.a >= 0
instance i
    Lo <= 2
    Count <= 2
""",
    "undefined_goal_of_an_idle_arrival": """
type Count = 0..
message M from A to B
network fair lossy, duplicating, reordering
single role A
    durable n: Count = 0
    durable last: Count? = none
    action tick
        fair
        n := n + 1
        if n == 3
            send M to B
single role B
    on M
        skip
liveness L
    eventually taken (B.on M where the A.last > 0) or (A.tick where A.n == 3)
reachable R
    A.n > 0
instance i
    Count <= 2
    allow deadlock
""",
    "choice_of_a_sparse_map": """
type Count = 0..
sort Node
state a: Map[Set[Node], Count] = []
state b: Map[Set[Node], Count] = []
state n: Count = 0
state done: Bool = false
action tick
    n := n + 1
    a[{}] := n
action fin
    fair
    require (choose m in {a, b}) == b
    done := true
liveness L
    eventually done
instance i
    Node = 1
    Count <= 3
""",
    "full_map_in_an_assumption": """
order O from zero
define none_done = [k in O -> false]
constant full: Bool
assume full == (updated(updated(none_done, zero, true), zero.next, true) == [k in O -> true])
state o: O = zero
action step_on
    o := o.next
liveness L
    eventually full
instance i
    O = 2
    allow deadlock
""",
    "full_map_in_an_initial_value": """
order O from zero
type Count = 0..
state full: Bool = updated(updated([k in O -> false], zero, true), zero.next, true) == [k in O -> true]
state o: O = zero
state n: Count = 0
action step_on
    o := o.next
action tick
    fair
    n := n + 1
liveness L
    n > 1 leads to n > 1
    n > 1000 leads to full
instance i
    O = 2
    Count <= 3
    allow deadlock
""",
    "bad_key_before_the_last_node": """
type Count = 0..
order Node from zero
role Node
    durable up: Bool = true
state log: Seq[Count, Node] = []
action add
    log := append(log, zero)
action bad(k in Node)
    require length(log) > 6 and k > zero
    log[length(log) + 1] := k.next
state b: Bool = false
action flip
    fair
    b := not b
liveness L
    always eventually b
instance i
    Count <= 3
    Node = 2
    allow deadlock
""",
    "open_constant_in_a_record": """
type Count = 0..
constant K: 0..2
record R(f: 0..K)
define n = size({r in R | true})
state c: Count = n
state done: Bool = false
action go
    fair
    require c < 2
    done := true
action inc
    require done
    c := c + 1
liveness L
    eventually done
instance i
    allow deadlock
    Count <= 1
""",
    "huge_number": """
type Count = 0..
define A = 1000000000 * 1000000000
define B = A * A * A * A * A * A
state c: Count = 0
state done: Bool = false
action inc
    c := c + 1
action go
    fair
    require c < B * B * B
    done := true
liveness L
    eventually done
instance i
    allow deadlock
    Count <= 3
""",
    "huge_interval": """
type Count = 0..
state c: Count = 0
state d: Count = 0
state x: 0..1 = 0
state done: Bool = false
define n = 1000000000 * 1000000000
action inc
    c := c + 1
action cp
    require d < c
    d := c
action go
    fair
    done := true
action other
    require d > 5000
    require exists i in x..n * 100: i >= 0
    done := true
liveness L
    c > d leads to done
instance i
    allow deadlock
    Count <= 3
""",
}


@pytest.mark.parametrize("name", SPECS)
def test_the_property_is_not_claimed(name):
    assert not holds_abstractly(spec_of(SPECS[name]), work=100_000)
