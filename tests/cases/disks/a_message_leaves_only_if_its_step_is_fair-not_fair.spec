# A message leaves only if its step is fair. Variant: not fair.
#
# command: check
# status Claim: holds

spec Steps
sort Node
message Done from Node
network lossy, duplicating, reordering
role Node
    durable a: Bool = false
    durable b: Bool = false
    buffered a
    timeout go
        require not a
        a := true
        send Done after sync
invariant Claim
    forall n in Node: true
instance one
    Node = 1
    allow deadlock
    crashes <= 0
    expect violated Leaves
liveness Leaves
    assuming no Node.crash
    forall n in Node: synced(n.a) leads to sent Done() from n
