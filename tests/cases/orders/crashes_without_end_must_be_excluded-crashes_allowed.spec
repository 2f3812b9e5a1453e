# Crashes without end must be excluded. Variant: crashes allowed.
#
# command: check
# outcome: violated
# status L: violated
# says L: `assuming no Node.crash`

spec T

sort Node
role Node
    volatile ready: Bool = false
    durable done: Bool = false
    action prepare
        fair
        ready := true
    action finish
        fair
        require ready
        done := true
liveness L
    forall n in Node: eventually n.done
instance one
    Node = 1
    crashes <= 1
    allow deadlock
