spec SameRole                       # nodes that send to each other and to themselves, on queues that change twice in a step

order Hop from zero
sort Node

message Token(hops: Hop) from Node to Node
message Ack from Node to Node

network fifo

role Node
    durable seen: Set[Hop] = {}
    volatile waiting: Bool = false

    action start
        require not waiting
        waiting := true
        send Token(zero) to self

    on Token(m)
        pick next in Node
        seen := seen union {m.hops}
        if next == self
            send Ack to m.from
        else
            send Token(m.hops.next) to next
            send Ack to self

    on Ack(m)
        if m.from == self
            waiting := false

reachable Far
    exists n in Node, h in n.seen: h > zero and not n.waiting

invariant Sane
    forall n in Node: size(n.seen) <= size(Hop)

instance two
    Node = 2
    Hop = 2
    messages <= 3
    allow deadlock
