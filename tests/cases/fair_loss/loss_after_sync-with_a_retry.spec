# A message that waits for a sync is lost and repeated like others. Variant: with a retry.
#
# command: check
# status Answered: holds

spec Retry
sort Node
message Ask from Node to Node
message Answer from Node to Node
network fair lossy, duplicating, reordering
role Node
    durable asked: Bool = false
    durable served: Bool = false
    durable answered: Bool = false
    buffered served
    action ask
        fair
        require not answered
        asked := true
        send Ask to self
    on Ask(m)
        served := true
        send Answer to m.from after sync
    on Answer
        answered := true
liveness Answered
    forall n in Node: eventually n.answered
instance one
    Node = 1
    allow deadlock
    crashes <= 0
fair Node.send Answer
