# A flood of messages is undecided.
#
# command: check
# status L: unknown
# says L: more messages

spec T

sort Node
message Noise from Node to Node
network reordering
role Node
    durable ready: Bool = false
    durable done: Bool = false
    action prepare
        fair
        require not ready
        ready := true
        send Noise to self
        send Noise to self
    on Noise(m)
        fair
        require ready
        ready := false
    action finish
        fair
        require ready
        done := true
liveness L
    forall n in Node: eventually n.done
instance one
    Node = 1
    messages <= 3
    allow deadlock
