# A handler that waits receives the reply in time.
#
# command: check
# status Answered: holds

spec Late
sort Node
message Reply from Node to Node
network fair lossy, duplicating, reordering
role Node
    durable waiting: Bool = false
    durable answered: Bool = false
    action ask
        fair
        require not waiting and not answered
        waiting := true
        send Reply to self
    timeout give_up
        fair
        require waiting
        waiting := false
    on Reply
        require waiting
        answered := true
liveness Answered
    forall n in Node: eventually n.answered
instance one
    Node = 1
    allow deadlock
