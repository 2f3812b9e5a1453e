# A resend without effect is not enabled if the initial messages exceed the limit.
#
# command: check

spec T

sort Node
message Note(value: Bool) to Node
network lossy, duplicating, reordering
role Node
    durable done: Bool = false
    action resend
        fair
        send Note(true) to self
    on Note
        done := true
initially
    forall n in Node: send Note(false) to n
    forall n in Node: send Note(true) to n
liveness L
    forall n in Node: eventually n.done
instance one
    Node = 1
    messages <= 1
    expect violated L
