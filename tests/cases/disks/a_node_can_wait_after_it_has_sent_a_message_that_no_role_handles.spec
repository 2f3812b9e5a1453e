# A node can wait after it has sent a message that no role handles.
#
# command: check

spec Logged
sort A
sort B
message M from A to B
message Log from A
network fifo, breaking
role A
    durable phase: 0..3 = 0
    action ask
        require phase == 0
        phase := 1
        send M to each b in B
    action log
        require phase == 1
        phase := 2
        send Log
        sync
        phase := 3
role B
    durable got: Bool = false
    on M
        got := true
step NotInBetween
    forall a in A, b in B: b.got and not old(b.got) and sent Log => a.phase == 3
instance one
    A = 1
    B = 1
    crashes <= 1
    allow deadlock
    expect violated NotInBetween after 3 steps
