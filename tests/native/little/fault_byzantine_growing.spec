spec ByzantineGrowing

sort Node

constant faulty: Set[Node]

message Vote(value: 0..1) from Node to Node

network lossy, duplicating, reordering

role Node
    durable seen: Bool = false
    volatile asked: Bool = false
    fault byzantine where self in faulty

    action vote(n in Node)
        require n != self and not asked
        asked := true
        send Vote(1) to n

    on Vote(m)
        seen := true

invariant Honest
    forall n in Node: sent Vote(0) from n => n in faulty

reachable Lies
    exists n in Node: sent Vote(0) from n

instance two
    Node = 2
    faulty = {n0}
    allow deadlock
