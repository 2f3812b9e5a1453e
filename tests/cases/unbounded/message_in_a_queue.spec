# A message with a number beyond the bound is not sent.
#
# command: check
# states: 3
# status Deadlock: holds
# command: prove
# assurance: proved
spec Unbounded
type Count = 0..
message Ping(hops: Count) from Node to Node
network fifo
single role Node
    durable last: Count? = none
    action start
        require last == none
        last := 0
        send Ping(1) to Node
    on Ping(m)
        last := m.hops
        send Ping(m.hops + 2) to Node
invariant Natural
    Node.last != -1
instance small
    Count <= 3
