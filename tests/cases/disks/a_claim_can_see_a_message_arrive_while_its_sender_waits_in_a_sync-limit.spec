# A claim can see a message arrive while its sender waits in a sync. Variant: limit.
#
# command: check
# status P: violated

spec Limit

message Go from B to A
message Ping from A to B
message Note from B to C
network fifo, breaking

single role A
    durable pinged: Bool = false
    durable x: 0..2 = 0
    action ping
        require not pinged and x == 0
        pinged := true
        send Ping to B
    on Go
        x := 1
        sync
        x := 2

single role B
    durable went: Bool = false
    durable got: Bool = false
    action go
        require not went and not got
        went := true
        send Go to A
    on Ping
        got := true
        send Note to C
        send Note to C

single role C
    on Note
        require false

invariant P
    not (A.x == 1 and B.got)

instance i
    messages <= 2
    crashes <= 1
    allow deadlock
