# A step property sees that a lie is taken again.
#
# command: check
# status Once: violated
# steps Once: 2
# command: prove
# status Once: not holds

spec Lie
sort Node
constant faulty: Set[Node]
message M from Node to S
network fair lossy, duplicating, reordering
role Node
    fault byzantine where self in faulty
single role S
    durable got: Bool = false
    on M
        require false
        got := true
step Once
    (taken Node.lie M) => old(not sent M)
instance one
    Node = 1
    faulty = {n0}
    allow deadlock
