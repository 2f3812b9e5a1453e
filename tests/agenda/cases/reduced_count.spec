# exit 0: the plain search counts the states.
spec ReducedCount
sort Node
role Node
    durable c: 0..3 = 0
    action go
        c := (c + 1) % 4
invariant Low
    forall n in Node: n.c < 4
instance i
    Node = 2
    engine reduced
    expect states 16
