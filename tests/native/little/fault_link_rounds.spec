spec Link

sort Node

message Tell(value: 0..1) from Node to Node

network synchronous

role Node
    fault partition
    fault link where known == 0
    fault stop

    durable known: 0..1 = 0
    durable told: Bool = false

    action tell
        require not told
        told := true
        send Tell(1) to each n in Node where n != self

    on Tell(m)
        known := m.value

step NothingComesAcross
    forall n in Node: n.known == 1 and old(n.known) == 0 => exists m in Node: m != n and old(m.reaches(n))

invariant BothWays
    forall n, m in Node: n.reaches(m) <=> m.reaches(n)

reachable Apart
    exists n, m in Node: n.told and m.known == 0 and not n.reaches(m) and n.known == 1

instance three
    Node = 3
    partitions <= 2
    crashes <= 1
    allow deadlock
