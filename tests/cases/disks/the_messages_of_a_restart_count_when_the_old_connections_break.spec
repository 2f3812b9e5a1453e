# The messages of a restart count when the old connections break.
#
# command: check
# status Few: holds
# status Noted: reached
# engines: native

spec Limit
message Note from S to C
message Hi from S to C
network fifo, breaking
single role C
    durable noted: Bool = false
    on Note
        noted := true
    on Hi
        skip
single role S
    durable v: 0..2 = 0
    action work
        require v == 0
        v := 1
        send Note to C
        sync
        v := 2
    on restart
        send Hi to C
        send Hi to C
        send Hi to C
invariant Few
    copies(flying Hi) <= 1
reachable Noted
    C.noted and S.v == 1
instance one
    crashes <= 1
    messages <= 1
    allow deadlock
