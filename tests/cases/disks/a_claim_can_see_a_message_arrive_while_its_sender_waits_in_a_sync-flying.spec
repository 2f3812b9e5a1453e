# A claim can see a message arrive while its sender waits in a sync. Variant: flying.
#
# command: check
# status Claim: violated

spec Waiting
message Go from A to B
message Note from B to A
network fifo, breaking
single role A
    durable asked: Bool = false
    durable heard: Bool = false
    action ask
        require not asked
        asked := true
        send Go to B
    on Note
        heard := true
single role B
    durable told: Bool = false
    durable x: 0..2 = 0
    action tell
        require not told and x == 0
        told := true
        send Note to A
    on Go
        x := 1
        sync
        x := 2
invariant Claim
    B.x == 1 => not flying Note
instance one
    crashes <= 1
    allow deadlock
