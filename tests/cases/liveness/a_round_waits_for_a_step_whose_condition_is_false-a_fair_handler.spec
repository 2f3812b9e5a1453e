# A round waits for a step whose condition is false. Variant: a fair handler.
#
# command: check
# status Ends: holds

spec Counts
sort Node
message Tick to Node
network synchronous
role Node
    durable count: 0..2 = 0
    action step

        require count < 2
        count := count + 1
        send Tick to self
    on Tick
        strongly fair where count == 0
        skip
liveness Ends
    forall n in Node: eventually n.count == 2
instance two
    Node = 2
    allow deadlock
