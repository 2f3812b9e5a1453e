spec Stop

sort Node

constant faulty: Set[Node]

message Vote(value: 0..1) from Node to Node

network lossy, duplicating, reordering

role Node
    durable seen: Bool = false
    volatile asked: Bool = false
    fault crash where not seen
    fault stop where self in faulty

    action vote(n in Node)
        require n != self and not asked
        asked := true
        send Vote(1) to n

    on Vote(m)
        seen := true

action look(n in Node)
    require n.stopped
    n.seen := false

invariant StoppedStay
    forall n in Node: n.stopped => n in faulty

step NoReturn
    forall n in Node: old(n.stopped) => n.stopped

reachable Stops
    exists n in Node: n.stopped and n.seen

instance two
    Node = 2
    faulty = {n0}
    crashes <= 1
    allow deadlock
