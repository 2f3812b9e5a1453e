# A step property does not mistake another step for a duplicate. Variant: both.
#
# command: check
# status NeverBoth: holds

spec Both
sort Node
message M from Node to Node
network fair lossy, duplicating, reordering
role Node
    durable got: Bool = false
    timeout retry
        send M to self
    on M(q)
        got := true
step NeverBoth
    not ((taken Node.retry) and (taken Node.on M))
reachable R
    exists n in Node: n.got
instance a
    Node = 1
