# Crashes at a sync are fair if they disable a weakly fair step. Variant: rounds.
#
# command: check

spec T

sort Node
network synchronous
message Note from Node to Node
role Node
    volatile ready: Bool = false
    durable done: Bool = false
    action finish
        fair
        require true
        sync
        done := true
    on Note
        skip
action prepare(n in Node)
    fair
    n.ready := true
liveness L
    forall n in Node: eventually n.done
instance one
    Node = 1
    expect violated L
