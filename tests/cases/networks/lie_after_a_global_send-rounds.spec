# A lie does not wait for a message from outside of roles. Variant: rounds.
#
# command: check

spec T

sort Node
constant faulty: Set[Node]
message Val(v: 0..1) from Node to Node
network synchronous
role Node
    fault byzantine where self in faulty
    durable fooled: Bool = false
    action tick
        skip
    on Val(m)
        fooled := m.v == 1
initially
    forall n, m in Node: send Val(0) from n to m
invariant I
    forall n in Node: not n.fooled
instance two
    Node = 2
    faulty = {n1}
    allow deadlock
    expect violated I after 3 steps
