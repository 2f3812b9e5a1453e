# Reliable broadcast: a source sends a value, and either all correct nodes deliver it or none does,
# even if some nodes are Byzantine. The source itself may be faulty and send different values to
# different nodes, so nodes compare what they received. Fewer than a third of the nodes are faulty.
#
# After Bracha, "Asynchronous Byzantine Agreement Protocols" (Information and Computation 75(2),
# 1987), and Srikanth and Toueg, "Simulating Authenticated Broadcasts to Derive Simple Fault-
# Tolerant Algorithms" (Distributed Computing 2(2), 1987). Each message eventually reaches all
# nodes, and no node can send one in the name of another.

spec ReliableBroadcast

sort Node
sort Value
quorum Quorum of Node                   # all but f of n nodes
quorum Some of Node meets Quorum        # more than f of them

constant source: Node
constant faulty: Set[Node]

# What n > 3f implies, expressed with quorums.
assume QuorumsMeetInTheRight
    forall p, q in Quorum: exists n in p: n in q and n not in faulty

assume SomeAreRight
    forall s in Some: exists n in s: n not in faulty

assume QuorumsHaveSomeRight
    forall q in Quorum: exists s in Some: forall n in s: n in q and n not in faulty

message Initial(value: Value) from Node
message Echo(value: Value) from Node
message Ready(value: Value) from Node

network lossy, duplicating, reordering

# --- the protocol ---------------------------------------------------------------------------------

role Node
    fault byzantine where self in faulty

    durable said: Bool = false
    durable echoed: Value? = none
    durable ready_for: Value? = none
    durable delivered: Value? = none

    action say(v in Value)
        require self == source and not said
        said := true
        send Initial(v)

    # Echo the first value from the source, and ignore any later one.
    on Initial(m)
        require m.from == source and echoed == none
        echoed := m.value
        send Echo(m.value)

# The messages that a node waits for go to all nodes. It has received them when it takes the step.
action get_ready(n in Node, v in Value, q in Quorum)
    require n not in faulty and n.ready_for == none
    require forall m in q: sent Echo(v) from m
    n.ready_for := v
    send Ready(v) from n

# A node that lacks the echoes can follow the ready messages, if at least one sender is correct.
action follow(n in Node, v in Value, s in Some)
    require n not in faulty and n.ready_for == none
    require forall m in s: sent Ready(v) from m
    n.ready_for := v
    send Ready(v) from n

action deliver(n in Node, v in Value, q in Quorum)
    require n not in faulty and n.delivered == none
    require forall m in q: sent Ready(v) from m
    n.delivered := v

# --- properties -----------------------------------------------------------------------------------

define right(n in Node) = n not in faulty

invariant Agreement
    forall n, m in Node: right(n) and right(m) and n.delivered != none and m.delivered != none =>
        n.delivered == m.delivered

# If the source is correct, nodes deliver only a value that it has sent.
invariant Unforgeability
    forall n in Node, v in Value: right(source) and right(n) and n.delivered == v =>
        sent Initial(v) from source

invariant OneInitial
    forall v, w in Value:
        right(source) and sent Initial(v) from source and sent Initial(w) from source => v == w

invariant ReadyForTheSame
    forall n, m in Node, v, w in Value:
        right(n) and right(m) and sent Ready(v) from n and sent Ready(w) from m => v == w

# When one node delivers, enough correct nodes are ready for the others to follow.
invariant OthersCanFollow
    forall n in Node, v in Value: right(n) and n.delivered == v =>
        exists s in Some: forall m in s: right(m) and sent Ready(v) from m

step DeliversOnce
    forall n in Node: right(n) and old(n.delivered) != none => n.delivered == old(n.delivered)

reachable AllDeliver
    forall n in Node: right(n) => n.delivered != none

reachable SourceSendsDifferentValues
    exists n, m in Node: right(n) and right(m) and n.echoed != none and m.echoed != none
        and n.echoed != m.echoed

reachable SomeoneFollows
    exists n in Node, v in Value: right(n) and n.ready_for == v and n.echoed != v

# --- proof ----------------------------------------------------------------------------------------

lemma SaidWasRemembered
    forall v in Value: right(source) and sent Initial(v) from source => source.said

lemma EchoIsKnown
    forall n in Node, v in Value: right(n) and sent Echo(v) from n => n.echoed == v

lemma EchoIsOfTheSource
    forall n in Node, v in Value: right(n) and sent Echo(v) from n => sent Initial(v) from source

lemma ReadyIsKnown
    forall n in Node, v in Value: right(n) and sent Ready(v) from n => n.ready_for == v

lemma ReadyHasEchoes
    forall n in Node, v in Value: right(n) and sent Ready(v) from n =>
        exists q in Quorum: forall m in q: sent Echo(v) from m

lemma DeliveredIsReady
    forall n in Node, v in Value: right(n) and n.delivered == v =>
        exists q in Quorum: forall m in q: sent Ready(v) from m

proof Agreement
    from DeliveredIsReady, ReadyIsKnown

proof ReadyForTheSame
    from ReadyHasEchoes, EchoIsKnown

proof Unforgeability
    from DeliveredIsReady, ReadyHasEchoes, EchoIsOfTheSource

# --- instances ------------------------------------------------------------------------------------

instance source_is_right
    Node = 4
    Value = 2
    Quorum = 3 of Node
    Some = 2 of Node
    source = n1
    faulty = {n0}
    allow deadlock
    expect states 8928
    expect unreachable SourceSendsDifferentValues

instance source_lies
    Node = 4
    Value = 2
    Quorum = 3 of Node
    Some = 2 of Node
    source = n0
    faulty = {n0}
    allow deadlock
    expect states 5800
