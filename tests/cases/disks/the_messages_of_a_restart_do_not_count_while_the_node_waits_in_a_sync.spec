# The messages of a restart do not count while the node waits in a sync.
#
# command: check
# status NoteMeansDone: violated
# steps NoteMeansDone: 2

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
invariant NoteMeansDone
    C.noted => S.v == 2
instance one
    crashes <= 1
    messages <= 1
    allow deadlock
