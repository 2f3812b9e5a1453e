# A step property does not mistake another step for a duplicate. Variant: handler.
#
# command: check
# status LiesAreNew: holds

spec LieHandler
sort Node
constant faulty: Set[Node]
message M from Node to Node
network fair lossy, duplicating, reordering
role Node
    fault byzantine where self in faulty
    durable got: Bool = false
    on M(q)
        got := true
step LiesAreNew
    (taken Node.lie M) => sent M != old(sent M)
reachable R
    exists n in Node: n.got
instance a
    Node = 2
    faulty = {n0}
    allow deadlock
