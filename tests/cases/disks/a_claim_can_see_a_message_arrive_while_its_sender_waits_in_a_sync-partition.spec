# A claim can see a message arrive while its sender waits in a sync. Variant: partition.
#
# command: check
# status P: violated

spec Part

message Ping from A to B
network fifo, breaking

single role A
    fault partition where x == 1
    durable pinged: Bool = false
    durable x: 0..2 = 0
    action ping
        require not pinged and x == 0
        pinged := true
        send Ping to B
    action write
        require x == 0
        x := 1
        sync
        x := 2

single role B
    fault partition where not got
    durable got: Bool = false
    on Ping
        got := true

single role C
    durable idle: Bool = true

invariant P
    not (B.got and A.reaches(B) and not B.reaches(C))

instance i
    allow deadlock
