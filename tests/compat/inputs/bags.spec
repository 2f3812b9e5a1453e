# States with a bag, a set as a list, negative integers and a limit.
spec Bags

sort Node

message Token(worth: 0..2) from Node to Node

network reordering

role Node
    durable balance: -2..4 = 0
    durable seen: Set[0..9999] = {}

    timeout give(n in Node)
        require balance > -2
        balance := balance - 1
        send Token(1) to n

    on Token(m)
        balance := balance + m.worth
        seen := seen union {1000 * (balance + 2)}

invariant NoMoreThanAll
    forall n in Node: n.balance <= 2

reachable Rich
    exists n in Node: 3000 in n.seen

instance two
    Node = 2
    timeouts <= 4
    allow deadlock
