# A message leaves only if its step is fair. Variant: fair.
#
# command: check
# status Claim: holds
# status Leaves: holds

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
liveness Leaves
    assuming no Node.crash
    forall n in Node: synced(n.a) leads to sent Done() from n
fair Node.send Done
