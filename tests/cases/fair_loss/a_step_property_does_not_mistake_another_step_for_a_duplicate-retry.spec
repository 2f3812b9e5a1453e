# A step property does not mistake another step for a duplicate. Variant: retry.
#
# command: check
# status OnlyRetryOrHandle: violated

spec Cons
sort Node
message M from Node to Node
network fair lossy, duplicating, reordering
role Node
    durable got: Bool = false
    timeout retry
        fair
        send M to self
    on M(q)
        got := true
step OnlyRetryOrHandle
    taken Node.retry or Node.on M
action idle
    require sent M
    skip
reachable R
    exists n in Node: n.got
instance a
    Node = 1
