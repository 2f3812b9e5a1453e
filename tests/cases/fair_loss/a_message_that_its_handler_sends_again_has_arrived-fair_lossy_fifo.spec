# A message that its handler sends again has arrived. Variant: fair lossy, fifo.
#
# command: check

spec Late
sort Node
message Reply from Node to Node
network fair lossy, fifo
role Node
    durable waiting: Bool = false
    durable answered: Bool = false
    action ask
        fair
        require not waiting and not answered
        waiting := true
    timeout give_up
        fair
        require waiting
        waiting := false
    on Reply
        if waiting
            answered := true
        else
            send Reply to self
liveness Answered
    forall n in Node: always eventually n.answered or not flying Reply
instance one
    Node = 1
    allow deadlock
    expect violated Answered
initially
    forall n in Node: send Reply from n to n
