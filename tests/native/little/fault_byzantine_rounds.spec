spec ByzantineRounds

sort Node

constant faulty: Set[Node]

message Vote(value: 0..1) from Node to Node
message Sure from Node to Node

network synchronous

role Node
    durable heard: Set[0..1] = {}
    durable votes: 0..2 = 0
    fault byzantine where self in faulty

    action vote
        require votes < 2
        votes := votes + 1
        send Vote(1) to each n in Node where n != self

    on Vote(m)
        require m.value not in heard
        heard := heard union {m.value}

    on Sure(m)
        require votes == 1
        votes := 2

invariant Honest
    forall n in Node: sent Sure() from n => n in faulty

reachable Lies
    exists n, m in Node: n.heard == {0, 1} and m.heard == {0} and n.votes == 1 and m.votes == 2

instance three
    Node = 3
    faulty = {n0}
    allow deadlock
