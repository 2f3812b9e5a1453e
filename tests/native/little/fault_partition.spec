spec Partition

sort Node
sort Client
constant fixed: Node

message Ask from Client to Node
message Tell(value: 0..1) from Node to Client

network reordering

role Node
    fault partition where self != fixed

    on Ask(m)
        send Tell(1) to m.from

role Client
    fault partition
    durable asked: Set[Node] = {}
    durable got: Bool = false
    durable lost: Bool = false

    action ask(n in Node)
        require n not in asked
        asked := asked union {n}
        send Ask to n

    on Tell(m)
        got := true

action give_up(c in Client, n in Node)
    require not c.reaches(n) and n in c.asked and n != fixed
    c.lost := true

step NothingComesAcross
    forall c in Client: c.got and not old(c.got) => exists n in Node: old(n.reaches(c))

invariant BothWays
    forall c in Client, n in Node: c.reaches(n) <=> n.reaches(c)

reachable Lost
    exists c in Client: c.lost and c.got

instance two
    Node = 2
    Client = 2
    fixed = n0
    partitions <= 2
    messages <= 2
    allow deadlock
