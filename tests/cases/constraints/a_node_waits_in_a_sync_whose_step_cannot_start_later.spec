# A node waits in a sync whose step cannot start later.
#
# command: check

spec T

message M from C to D
message Last from C to D
network fifo, breaking
single role C
    durable asked: Bool = false
    action ask
        require not asked
        asked := true
        send M to D
    action finish
        require asked
        send Last to D
single role D
    fault crash
    durable begun: Bool = false
    durable got: Bool = false
    durable missed: Bool = false
    durable saved: Bool = false
    buffered saved
    action begin
        begun := true
        saved := true
        sync
    on M
        got := true
    on Last
        missed := not got
invariant NoGap
    not (D.missed and D.begun and not D.saved)
instance i
    crashes <= 1
    messages <= 2
    allow deadlock
    constraint old(C.asked) => D.begun == old(D.begun)
    expect violated NoGap after 5 steps
