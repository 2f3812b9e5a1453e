# exit 1: there is a deadlock, which the reduced search cannot find.
spec ReducedDeadlock
sort Node
role Node
    durable c: 0..3 = 0
    action go
        require c == 0
        c := 1
invariant Low
    forall n in Node: n.c < 2
instance i
    Node = 2
    engine reduced
