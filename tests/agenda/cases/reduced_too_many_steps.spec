# exit 1: the shortest violation has two steps.
spec ReducedTooManySteps
sort Node
role Node
    durable c: 0..3 = 0
    action go
        c := (c + 1) % 4
invariant Low
    forall n in Node: n.c < 2
instance i
    Node = 2
    engine reduced
    expect violated Low after 99 steps
