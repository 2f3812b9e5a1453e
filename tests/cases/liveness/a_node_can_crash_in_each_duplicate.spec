# A node can crash in each duplicate.
#
# command: check
# engines: native
# status Rests: violated

spec Flips
sort Node
constant always_fair: Bool
message Ping to Node
network fair lossy, duplicating, reordering
role Node
    durable ready: Bool = false
    durable torn: Bool = false
    durable done: Bool = false
    action flip
        fair
        require ready or torn
        ready := not ready
        torn := false
    on Ping
        fair where ready
        if ready
            done := true
        else
            torn := true
            sync
            torn := false
initially
    forall n in Node: send Ping to n
liveness Rests
    forall n in Node: eventually always n.done or not n.ready
instance one
    Node = 1
    always_fair = true
    allow deadlock
