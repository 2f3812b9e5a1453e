# An unread message also cuts the runs for liveness, so this one is found only beyond the bound.
#
# command: check
# status Returns: violated
# says Returns: found beyond the bounds of this instance
spec Unbounded
type Count = 0..
message Out(v: Count) from Node
network reordering
single role Node
    durable x: 0..1 = 0
    action leave
        x := 1
        send Out(x + 2)
liveness Returns
    Node.x == 1 leads to Node.x == 0
instance small
    Count <= 2
